package dev.assent.cli.tx;

import dev.assent.cli.Command;
import dev.assent.cli.CommandFailedException;
import dev.assent.cli.ExitCode;
import dev.assent.cli.Json;
import dev.assent.cli.admin.NodeOptions;
import dev.assent.cli.tx.TxAction.Target;
import dev.assent.coordinator.admin.client.AdminChannels;
import dev.assent.coordinator.util.Problem;
import dev.assent.proto.v1.BranchView;
import dev.assent.proto.v1.TransactionView;
import java.util.List;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/** Base class of the commands that change one transaction, or all that match a filter. */
abstract class TxActionCommand extends Command {
    private static final int MAX_FAILURES_SHOWN = 10;

    private final TxAction action;

    @Mixin
    private NodeOptions nodes = new NodeOptions();

    @Mixin
    private FilterOptions filter = new FilterOptions();

    @Parameters(
            index = "0",
            arity = "0..1",
            paramLabel = "XID",
            description = "The transaction ID. Omit it to act on all transactions that match the filter options.")
    private String xid = "";

    @Option(
            names = "--reason",
            paramLabel = "TEXT",
            description = "The reason, for the audit log. At most 500 characters. Required.")
    private String reason = "";

    @Option(
            names = "--confirm",
            paramLabel = "N",
            description =
                    "With a filter: act if at most this many match. Without it, the command only prints the number.")
    private int confirmed = -1;

    @Option(
            names = "--if-version",
            paramLabel = "VERSION",
            description =
                    "With an ID: act only if the transaction still has this version from ./assent tx show --json.")
    private String version = "";

    TxActionCommand(TxAction action) {
        this.action = action;
    }

    /** Returns the branch that the user specified, or an empty string. */
    String branch() {
        return "";
    }

    /** Returns the error for a transaction to which the action does not apply. */
    abstract Problem notApplicable(TransactionView view);

    /** Returns the targets in a transaction that the user specified. */
    List<Target> targets(TransactionView view) {
        return action.targets(view).stream()
                .filter(target ->
                        branch().isEmpty() || target.branch().getBranch().equals(branch()))
                .toList();
    }

    /** Reports the result of the action on one transaction. */
    ExitCode report(Target target, TransactionClient client) {
        TransactionView after = client.view(xid);
        String what = action.isOnBranch() ? "Branch " + target.branch().getBranch() : "Transaction " + xid;
        String state = action == TxAction.ROLLBACK ? "aborted" : action == TxAction.SETTLE ? "settled" : "abandoned";
        print(
                TransactionFormatter.json(after),
                what + " is " + state + ".\n" + action.effect(target) + TransactionFormatter.commands(after));
        return ExitCode.OK;
    }

    @Override
    protected final ExitCode run() {
        if (xid.isEmpty() == filter.values().isEmpty()) {
            throw usageError(
                    xid.isEmpty()
                            ? "No transaction is specified."
                            : "A transaction ID and a filter exclude each other.",
                    "Specify either a transaction ID, or filter options such as --resource.");
        }
        if (!xid.isEmpty() || confirmed >= 0) {
            ActionPlan.checkReason(reason);
        }
        try (AdminChannels channels = nodes.connect(TransactionClient.DEADLINE)) {
            TransactionClient client = new TransactionClient(channels, nodes.addresses(), nodes.certificate());
            return xid.isEmpty() ? runInBulk(client) : runOnOne(client);
        }
    }

    /** The user has not seen the view that this method reads, so only a version that the user gave is a condition. */
    private ExitCode runOnOne(TransactionClient client) {
        TransactionView view = client.view(xid);
        List<Target> targets = targets(view.toBuilder().setVersion(version).build());
        if (targets.isEmpty()) {
            throw new CommandFailedException(ExitCode.FAILED, notApplicable(view));
        } else if (targets.size() > 1) {
            throw usageError(
                    "Several branches of " + xid + " qualify: "
                            + targets.stream()
                                    .map(Target::branch)
                                    .map(BranchView::getBranch)
                                    .toList() + ".",
                    "Specify one of them after the transaction ID.");
        }
        action.send(client, targets.get(0), reason);
        return report(targets.get(0), client);
    }

    private ExitCode runInBulk(TransactionClient client) {
        ActionPlan plan = ActionPlan.of(action, filter, client);
        int count = plan.targets().size();
        String more = plan.isComplete() ? "" : "\nMore may match. Repeat the command afterward.";
        ObjectNode object = Json.object().put("matched", count).put("complete", plan.isComplete());
        if (count > 0 && count > confirmed) {
            print(
                    object.put("done", 0),
                    "The filter selects " + action.count(count) + ". Nothing was changed.\n"
                            + String.join("\n", plan.effects()) + more + "\nTo proceed, add --confirm " + count
                            + (reason.isBlank() ? " --reason \"…\"" : ""));
            return ExitCode.USAGE;
        } else if (count == 0) {
            print(
                    object.put("done", 0),
                    "The filter selects nothing to which " + action.command() + " applies." + more);
            return ExitCode.OK;
        }
        ActionPlan.Result result = plan.run(client, reason);
        ArrayNode failures = object.put("done", result.done()).putArray("failures");
        StringBuilder text = new StringBuilder("Done for " + result.done() + " of " + action.count(count) + ".");
        for (ActionPlan.Failure failure : result.failures()) {
            String id = failure.target().seen().getXid();
            failures.addObject()
                    .put("xid", id)
                    .put("error", failure.error().problem().what());
            if (failures.size() <= MAX_FAILURES_SHOWN) {
                text.append("\n")
                        .append(id)
                        .append(": ")
                        .append(failure.error().problem().what());
            }
        }
        print(object, text + more);
        return result.failures().isEmpty() ? ExitCode.OK : ExitCode.FAILED;
    }
}
