package dev.assent.cli.console;

import dev.assent.cli.CommandFailedException;
import dev.assent.cli.ExitCode;
import dev.assent.cli.tx.ActionPlan;
import dev.assent.cli.tx.FilterOptions;
import dev.assent.cli.tx.TxAction;
import dev.assent.coordinator.util.Problem;
import dev.assent.proto.v1.TransactionView;
import dev.assent.protocol.rpc.Request;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * Builds the two pages of an operator's action. The first shows the targets and the effect, and keeps them as a plan.
 * The second runs exactly that plan, once. Thread-safe.
 */
final class ActionPages {
    private static final int MAX_PLANS = 8;
    private static final int MAX_ROWS = 5;

    private record Pending(ActionPlan plan, String back) {}

    private final ClusterWatcher cluster;
    private final Map<String, Pending> pending = new LinkedHashMap<>();

    ActionPages(ClusterWatcher cluster) {
        this.cluster = cluster;
    }

    Model confirm(Map<String, String> query) {
        TxAction action = Arrays.stream(TxAction.values())
                .filter(known -> known.command().equals(query.get("do")))
                .findFirst()
                .orElseThrow(() -> refused("This action does not exist.", "Choose an action on a transaction's page."));
        String xid = query.getOrDefault("xid", "");
        FilterOptions filter = FilterOptions.of(query);
        if (xid.isEmpty() && filter.values().isEmpty()) {
            throw refused("No transaction is selected.", "Open a transaction, or filter the list first.");
        }
        ActionPlan plan =
                xid.isEmpty() ? ActionPlan.of(action, filter, cluster.client()) : planForOne(action, xid, query);
        if (plan.targets().isEmpty()) {
            throw refused(
                    "The action no longer applies, because the state has changed.",
                    "Go back to see the current state.");
        }
        String back = xid.isEmpty()
                ? Model.link("/transactions", filter.values())
                : Model.link("/transaction", Map.of("xid", xid));
        String arguments = xid.isEmpty()
                ? filter.values().entrySet().stream()
                                .map(it -> "--" + it.getKey() + " " + quoted(it.getValue()))
                                .collect(Collectors.joining(" "))
                        + " --confirm " + plan.targets().size()
                : (xid + " " + plan.targets().get(0).branch().getBranch()).strip();
        List<TransactionView> views =
                plan.targets().stream().map(TxAction.Target::seen).distinct().toList();
        return Model.page(
                        "confirm",
                        action.label() + " " + action.count(plan.targets().size()))
                .with("plan", keep(new Pending(plan, back)))
                .with("isRisky", action != TxAction.RETRY)
                .with("effects", plan.effects())
                .with(
                        "rows",
                        views.stream()
                                .limit(MAX_ROWS)
                                .map(TransactionPages::row)
                                .toList())
                .with("more", views.size() > MAX_ROWS ? Model.number(views.size() - MAX_ROWS) : "")
                .with("incomplete", !plan.isComplete())
                .with("command", "./assent tx " + action.command() + " " + arguments + " --reason \"…\"")
                .with("maxReason", Request.MAX_REASON_LENGTH)
                .with("back", back);
    }

    /** Quotes a value for a shell, because a link from another person may have supplied it. */
    private static String quoted(String value) {
        return value.matches("[\\w./:-]+") ? value : "'" + value.replace("'", "'\\''") + "'";
    }

    private ActionPlan planForOne(TxAction action, String xid, Map<String, String> query) {
        TransactionView view = cluster.client().view(xid);
        boolean isUnchanged = query.getOrDefault("version", view.getVersion()).equals(view.getVersion());
        return new ActionPlan(
                action,
                action.targets(view).stream()
                        .filter(it -> isUnchanged && it.branch().getBranch().equals(query.getOrDefault("branch", "")))
                        .toList(),
                true);
    }

    private synchronized String keep(Pending plan) {
        if (pending.size() >= MAX_PLANS) {
            pending.remove(pending.keySet().iterator().next());
        }
        String id = ConsoleGuard.secret();
        pending.put(id, plan);
        return id;
    }

    private synchronized Pending take(String id) {
        Pending plan = pending.remove(id);
        if (plan == null) {
            throw refused(
                    "This confirmation was already used, or has expired.",
                    "Check the audit log, and start the action again if necessary.");
        }
        return plan;
    }

    Model run(Map<String, String> form) {
        String reason = form.getOrDefault("reason", "").strip();
        ActionPlan.checkReason(reason);
        Pending confirmed = take(form.getOrDefault("plan", ""));
        ActionPlan plan = confirmed.plan();
        ActionPlan.Result result = plan.run(cluster.client(), reason);
        boolean isDone = result.failures().isEmpty();
        String all = plan.action().count(plan.targets().size());
        return Model.page("result", plan.action().label() + " " + all)
                .with("tone", isDone ? "good" : "bad")
                .with(
                        "summary",
                        isDone
                                ? "Done for " + all + "."
                                : "Done for " + Model.number(result.done()) + " of " + all + ".")
                .with("effects", result.done() > 0 ? plan.effects() : List.of())
                .with(
                        "failures",
                        result.failures().stream()
                                .limit(MAX_ROWS * 10L)
                                .map(it -> TransactionPages.row(it.target().seen())
                                        .with("error", it.error().problem().what()))
                                .toList())
                .with("back", confirmed.back());
    }

    private static CommandFailedException refused(String what, String remedy) {
        return new CommandFailedException(ExitCode.FAILED, new Problem(what, "", remedy));
    }
}
