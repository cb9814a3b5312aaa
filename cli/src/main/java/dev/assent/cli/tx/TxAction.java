package dev.assent.cli.tx;

import dev.assent.cli.CommandFailedException;
import dev.assent.cli.ExitCode;
import dev.assent.coordinator.util.Problem;
import dev.assent.proto.v1.AbandonRequest;
import dev.assent.proto.v1.BranchView;
import dev.assent.proto.v1.Outcome;
import dev.assent.proto.v1.RetryRequest;
import dev.assent.proto.v1.RollbackRequest;
import dev.assent.proto.v1.SettleRequest;
import dev.assent.proto.v1.TransactionView;
import java.util.List;
import java.util.Locale;
import java.util.Set;

/** An operator's action on a transaction: when it applies, what it does to the data, and how it is sent. */
public enum TxAction {
    RETRY("Retry"),
    ROLLBACK("Roll back"),
    ABANDON("Abandon"),
    SETTLE("Settle");

    private static final Set<String> UNDECIDED = Set.of("ACTIVE", "PREPARING");

    private final String label;

    TxAction(String label) {
        this.label = label;
    }

    /**
     * The object of an action.
     *
     * @param seen the transaction as the operator saw it
     * @param branch the default instance for an action on the whole transaction
     */
    public record Target(TransactionView seen, BranchView branch) {}

    /** Returns the action as an imperative, for headings and buttons. */
    public String label() {
        return label;
    }

    /** Returns the name of the {@code tx} subcommand. */
    public String command() {
        return name().toLowerCase(Locale.ROOT);
    }

    /** Returns whether the action applies to single branches instead of the whole transaction. */
    public boolean isOnBranch() {
        return this == ABANDON || this == SETTLE;
    }

    /** Returns a number of this action's targets, with the noun. */
    public String count(long targets) {
        String noun =
                isOnBranch() ? (targets == 1 ? "branch" : "branches") : (targets == 1 ? "transaction" : "transactions");
        return String.format(Locale.ROOT, "%,d %s", targets, noun);
    }

    /** Returns the parts of a transaction to which the action applies. */
    public List<Target> targets(TransactionView view) {
        if (isOnBranch()) {
            return view.getBranchesList().stream()
                    .filter(this == ABANDON ? BranchStates::isUnacknowledged : BranchStates::isUnsettled)
                    .map(branch -> new Target(view, branch))
                    .toList();
        }
        boolean applies = this == ROLLBACK
                ? UNDECIDED.contains(view.getState())
                : view.getBranchesList().stream().anyMatch(BranchStates::isUnacknowledged);
        return applies ? List.of(new Target(view, BranchView.getDefaultInstance())) : List.of();
    }

    /** Describes what the action does to the data, in sentences that are true before and after it. */
    public String effect(Target target) {
        return switch (this) {
            case RETRY ->
                "The leader resends the decision now instead of after its backoff. The outcome does not change.";
            case ROLLBACK ->
                "None of its changes will be committed. Connected branches release their locks now, and the"
                        + " others when their service reconnects. The initiator receives your reason.";
            case ABANDON -> abandonEffect(target);
            case SETTLE ->
                "No data changes: settling only records that you have repaired the data. "
                        + settleEffect(target.branch());
        };
    }

    private static String abandonEffect(Target target) {
        if (BranchStates.isTcc(target.branch())) {
            return "Neither its Confirm nor its Cancel will run. Anything that its Try reserved stays reserved, so"
                    + " correct this in the service's data.";
        }
        return "No data changes, and the coordinator stops waiting. "
                + (target.seen().hasCause()
                        ? "The branch rolls back if its database becomes available again."
                        : "The branch commits if its database becomes available again. If the database is lost, apply"
                                + " the branch's changes to its replacement, then settle the branch.");
    }

    private static String settleEffect(BranchView branch) {
        if (!BranchStates.isAbandoned(branch)) {
            return "The branch's data stays as you leave it in its database.";
        }
        return (BranchStates.isTcc(branch)
                        ? "If its service returns, it still runs Confirm or Cancel as decided."
                        : "The branch counts as committed, and still commits if its database returns.")
                + " Make sure that the changes are not applied twice.";
    }

    /**
     * Sends the action. The leader refuses it if the transaction has changed since it was seen.
     *
     * @throws CommandFailedException if the action was refused, or its result is unknown
     */
    void send(TransactionClient client, Target target, String reason) {
        String xid = target.seen().getXid();
        String version = target.seen().getVersion();
        String branch = target.branch().getBranch();
        switch (this) {
            case RETRY ->
                client.send(
                        xid,
                        stub -> stub.retry(RetryRequest.newBuilder()
                                .setReason(reason)
                                .setXid(xid)
                                .setIfVersion(version)
                                .build()));
            case ABANDON ->
                client.send(
                        xid,
                        stub -> stub.abandon(AbandonRequest.newBuilder()
                                .setXid(xid)
                                .setIfVersion(version)
                                .setBranch(branch)
                                .setReason(reason)
                                .build()));
            case SETTLE ->
                client.send(
                        xid,
                        stub -> stub.settle(SettleRequest.newBuilder()
                                .setXid(xid)
                                .setIfVersion(version)
                                .setBranch(branch)
                                .setReason(reason)
                                .build()));
            case ROLLBACK ->
                checkAborted(
                        xid,
                        client.send(
                                        xid,
                                        stub -> stub.rollback(RollbackRequest.newBuilder()
                                                .setXid(xid)
                                                .setIfVersion(version)
                                                .setByOperator(true)
                                                .setReason(reason)
                                                .build()))
                                .getResult()
                                .getOutcome());
        }
    }

    private static void checkAborted(String xid, Outcome outcome) {
        if (outcome != Outcome.ABORTED) {
            throw new CommandFailedException(
                    ExitCode.FAILED,
                    new Problem(
                            "Transaction " + xid + " is not aborted: its outcome is " + outcome + ".",
                            "A decision is never reversed.",
                            "Run ./assent tx show " + xid));
        }
    }
}
