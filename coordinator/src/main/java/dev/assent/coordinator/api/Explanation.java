package dev.assent.coordinator.api;

import dev.assent.api.BranchId;
import dev.assent.api.ResourceName;
import dev.assent.protocol.AbortCause;
import dev.assent.protocol.AbortText;
import dev.assent.protocol.coordinator.TransactionView;
import dev.assent.protocol.coordinator.TransactionView.BranchView;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * States what a transaction waits for or how it ended, and what to do. The node writes the text, so that every client
 * shows the same words.
 *
 * @param advice empty if an operator has nothing to do
 */
record Explanation(String text, String advice) {
    private static final int MAX_NAMED_RESOURCES = 3;

    /** Explains the most urgent fact: wrong data first, then a wait, then the outcome. */
    static Explanation of(TransactionView view) {
        return first(view, "HEURISTIC_ROLLED_BACK")
                .or(() -> first(view, "HEURISTIC_COMMITTED"))
                .map(Explanation::heuristic)
                .or(() -> unacknowledged(view))
                .or(() -> first(view, "ABANDONED").map(branch -> abandoned(view, branch)))
                .orElseGet(() -> ofState(view));
    }

    /** Returns whether the transaction needs an operator's attention. */
    static boolean isStuck(TransactionView view) {
        return hasWaitedLong(view)
                || view.branches().stream()
                        .anyMatch(it ->
                                it.state().startsWith("HEURISTIC") || it.state().equals("ABANDONED"));
    }

    private static boolean hasWaitedLong(TransactionView view) {
        return view.history().filter(TransactionView.History::isStuck).isPresent();
    }

    private static Explanation ofState(TransactionView view) {
        boolean isLate = hasWaitedLong(view);
        return switch (view.state()) {
            case "ACTIVE" ->
                new Explanation(
                        "Waits for the application to commit or roll back.",
                        view.history()
                                        .filter(it -> it.ageNanos() > 5_000_000_000L)
                                        .isEmpty()
                                ? ""
                                : "It aborts at its timeout. If its locks block other work, roll it back now.");
            case "PREPARING" ->
                new Explanation(
                        "Waits for the vote of " + resources(in(view, "ENLISTED")) + ".",
                        isLate ? "It aborts at the prepare timeout. Check that service and its database." : "");
            case "DECIDING" ->
                new Explanation(
                        "Waits for a majority of the nodes to write the decision to disk.",
                        isLate ? "Check the cluster's status for a node that is down or whose disk hangs." : "");
            case "PRECOMMITTING" ->
                new Explanation(
                        "Waits for a quorum of its branches to accept the three-phase commit.",
                        isLate ? "Start the services and databases of " + resources(view.branches()) + "." : "");
            case "COMMITTING", "ENDING", "COMMITTED" -> committed(view);
            case "ABORTING", "ABORTED" ->
                view.cause()
                        .map(Explanation::aborted)
                        .orElse(new Explanation(
                                "Aborted, and no node keeps the cause any longer.",
                                "Search the initiator's log for the transaction ID."));
            case "EXPIRED" ->
                new Explanation(
                        "The outcome is no longer retained.",
                        "Compare the databases to find out whether it committed.");
            default ->
                new Explanation(
                        "The coordinator has received no message about this transaction.",
                        "Check the ID. A transaction appears when its first branch enlists.");
        };
    }

    /** Names an abandoned TCC branch even after its service has acknowledged the abandonment. */
    private static Explanation committed(TransactionView view) {
        return view.history().stream()
                .flatMap(history -> history.events().stream())
                .filter(event -> event.step() == TransactionView.Step.ABANDONED)
                .flatMap(event -> event.branch().stream())
                .filter(BranchId::isTcc)
                .findFirst()
                .map(branch -> new Explanation(
                        "Committed, but an operator abandoned its branch in " + branch.resource()
                                + ", so its Confirm may not have run.",
                        "Check the reservation in " + branch.resource() + ", and correct it if it remains."))
                .orElse(new Explanation("Committed, and no branch is pending.", ""));
    }

    private static Explanation aborted(AbortCause cause) {
        String advice = AbortText.advice(cause.kind(), cause.branch());
        return new Explanation(
                AbortText.sentence("Aborted: " + AbortText.cause(cause.kind(), cause.branch(), cause.detail())),
                advice.isEmpty() ? "Run the work again only after this cause is removed." : advice);
    }

    private static Explanation heuristic(BranchView branch) {
        ResourceName resource = branch.branch().resource();
        return branch.state().equals("HEURISTIC_COMMITTED")
                ? new Explanation(
                        "Aborted, but its branch in " + resource
                                + " was committed manually, so only those changes were kept.",
                        "Undo the changes in " + resource + ", then settle the branch.")
                : new Explanation(
                        "Committed, but its branch in " + resource
                                + " was rolled back manually, so those changes are missing.",
                        "Reapply the changes in " + resource + ", then settle the branch.");
    }

    private static Explanation abandoned(TransactionView view, BranchView branch) {
        ResourceName resource = branch.branch().resource();
        String text = outcome(view) + ", and an operator abandoned its branch in " + resource;
        return branch.branch().isTcc()
                ? new Explanation(
                        text + ", so its reservation remains.",
                        "Correct the reservation in " + resource
                                + ". If that service never returns, settle the branch.")
                : new Explanation(
                        text + ", which still completes if that database returns.",
                        "If the database is lost, apply the changes to its replacement, then settle the branch.");
    }

    private static Optional<Explanation> unacknowledged(TransactionView view) {
        List<BranchView> waiting = in(view, "UNACKNOWLEDGED");
        if (waiting.isEmpty()
                || (view.cause().isPresent()
                        && !hasWaitedLong(view)
                        && failing(waiting).isEmpty())) {
            return Optional.empty();
        }
        String start = outcome(view) + ", and waits for ";
        List<BranchView> unserved = waiting.stream()
                .filter(it -> view.unserved().contains(it.branch().resource()))
                .toList();
        if (!unserved.isEmpty()) {
            return Optional.of(new Explanation(
                    start + resources(unserved) + ", which has no running instance.",
                    "Start the service of " + resources(unserved)
                            + ", which then completes the branch. Abandon the branch only if its database is"
                            + " permanently lost."));
        }
        return failing(waiting)
                .map(branch -> failure(view, branch, start))
                .or(() -> Optional.of(new Explanation(
                        start + resources(waiting) + " to acknowledge.",
                        hasWaitedLong(view)
                                ? "The service is connected, so check its log, and that its database is running."
                                : "")));
    }

    private static Optional<BranchView> failing(List<BranchView> waiting) {
        return waiting.stream().filter(it -> !it.note().isEmpty()).findFirst();
    }

    private static Explanation failure(TransactionView view, BranchView branch, String start) {
        boolean isCommit = view.cause().isEmpty();
        ResourceName resource = branch.branch().resource();
        String step = branch.branch().isTcc() ? (isCommit ? "Confirm" : "Cancel") : (isCommit ? "commit" : "rollback");
        return new Explanation(
                AbortText.sentence(start + resource + ", whose " + step + " " + branch.note()),
                branch.branch().isTcc()
                        ? "Fix that error, then retry. If the " + step
                                + " can never succeed, abandon the branch and correct the data."
                        : "Make the database of " + resource + " available. Its service then completes the branch.");
    }

    private static String outcome(TransactionView view) {
        return view.cause().map(cause -> "Aborted (" + cause.kind() + ")").orElse("Committed");
    }

    private static List<BranchView> in(TransactionView view, String state) {
        return view.branches().stream().filter(it -> it.state().equals(state)).toList();
    }

    private static Optional<BranchView> first(TransactionView view, String state) {
        return in(view, state).stream().findFirst();
    }

    private static String resources(List<BranchView> branches) {
        List<String> names = branches.stream()
                .map(it -> it.branch().resource().toString())
                .distinct()
                .toList();
        String shown = names.stream().limit(MAX_NAMED_RESOURCES).collect(Collectors.joining(", "));
        return names.size() > MAX_NAMED_RESOURCES
                ? shown + " and " + (names.size() - MAX_NAMED_RESOURCES) + " more"
                : shown;
    }
}
