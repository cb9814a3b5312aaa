package dev.assent.protocol.coordinator;

import dev.assent.api.AbortReason;
import dev.assent.api.BranchId;
import dev.assent.api.ResourceName;
import dev.assent.api.TransactionId;
import dev.assent.protocol.AbortCause;
import dev.assent.protocol.Vote;
import dev.assent.protocol.coordinator.TransactionView.BranchView;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Builds {@link TransactionView}s for operators. */
final class TransactionViewFactory {
    private TransactionViewFactory() {}

    static TransactionView of(TransactionId xid, LeaderState leader, TransactionStepContext context) {
        TransactionTable.Entry inMemory = leader.transactions().find(xid);
        return inMemory != null
                ? of(inMemory, true, context)
                : ofLoggedStatus(xid, context.history().find(xid), true, leader, context);
    }

    static TransactionView of(TransactionTable.Entry entry, boolean withEvents, TransactionStepContext context) {
        return of(entry.transaction(), Optional.ofNullable(entry.timeline()), withEvents, context);
    }

    /** Returns the view of a completed transaction from the history alone. */
    static TransactionView of(Timeline timeline, boolean withEvents, long nowNanos) {
        return new TransactionView(
                timeline.xid(),
                timeline.state(),
                timeline.branches(),
                0,
                0,
                timeline.cause(),
                List.of(),
                Optional.of(history(timeline, withEvents, nowNanos)));
    }

    private static TransactionView.History history(Timeline timeline, boolean withEvents, long nowNanos) {
        return new TransactionView.History(
                timeline.owner(),
                nowNanos - timeline.startNanos(),
                timeline.durationNanos(nowNanos),
                timeline.isStuck(nowNanos),
                withEvents ? timeline.events() : List.of());
    }

    private static TransactionView of(
            Transaction tx, Optional<Timeline> timeline, boolean withEvents, TransactionStepContext context) {
        List<BranchView> branches = List.of();
        long deadlineNanos = context.nowNanos();
        Optional<AbortCause> cause = Optional.empty();
        if (tx instanceof Transaction.Active active) {
            branches = enlisted(active.branches());
            deadlineNanos = active.deadlineNanos();
        } else if (tx instanceof Transaction.Preparing preparing) {
            branches = enlisted(preparing.branches());
            deadlineNanos = preparing.deadlineNanos();
        } else if (tx instanceof ThreePhaseTransaction.CollectingVotes polling) {
            return of(polling.votes(), timeline, withEvents, context);
        } else if (tx instanceof ThreePhaseTransaction.PreCommitting preCommitting) {
            branches = preCommitting.acceptors().stream()
                    .map(b -> new BranchView(b, "YES"))
                    .toList();
        } else if (tx instanceof ThreePhaseTransaction.LoggedAborting revoking) {
            return of(revoking.aborting(), timeline, withEvents, context);
        } else if (tx instanceof Transaction.Deciding deciding) {
            branches = enlisted(deciding.branches());
        } else if (tx instanceof Transaction.Committing committing) {
            branches = withOperators(
                    tx.xid(), phaseTwo(committing.branches(), committing.retry(), context), context.state());
        } else if (tx instanceof Transaction.Ending ending) {
            branches = ending.branches().stream()
                    .map(b -> new BranchView(b, "ACKNOWLEDGED"))
                    .toList();
        } else if (tx instanceof Transaction.Aborting aborting) {
            branches =
                    withOperators(tx.xid(), phaseTwo(aborting.branches(), aborting.retry(), context), context.state());
            cause = Optional.of(aborting.cause());
        }
        return new TransactionView(
                tx.xid(),
                tx.state(),
                withHeuristics(tx.xid(), branches, context),
                decidedAtMillis(tx.xid(), context),
                Math.max(0, deadlineNanos - context.nowNanos()),
                cause,
                unserved(branches, context),
                timeline.map(it -> history(it, withEvents, context.nowNanos())));
    }

    private static List<ResourceName> unserved(List<BranchView> branches, TransactionStepContext context) {
        return branches.stream()
                .filter(view -> !view.state().equals("ACKNOWLEDGED"))
                .map(view -> view.branch().resource())
                .filter(resource -> !context.instances().isServed(resource))
                .distinct()
                .toList();
    }

    static TransactionView ofLoggedStatus(
            TransactionId xid,
            Optional<Timeline> timeline,
            boolean withEvents,
            LeaderState leader,
            TransactionStepContext context) {
        LoggedStatus status = leader.loggedStatus(xid);
        String state = switch (status) {
            case COMMITTING -> "COMMITTING";
            case ENDED -> "COMMITTED";
            case FORGOTTEN -> "EXPIRED";
            case ABORTED_IN_EARLIER_TERM, ABORTED -> "ABORTED";
            case UNOPENED, NEVER_LEASED -> "UNKNOWN";
        };
        return new TransactionView(
                xid,
                state,
                withHeuristics(xid, timeline.map(Timeline::branches).orElse(List.of()), context),
                decidedAtMillis(xid, context),
                0,
                status == LoggedStatus.ABORTED_IN_EARLIER_TERM
                        ? Optional.of(context.history().causeOf(xid, AbortReason.LEADER_CHANGED))
                        : timeline.flatMap(Timeline::cause),
                List.of(),
                timeline.map(it -> history(it, withEvents, context.nowNanos())));
    }

    private static long decidedAtMillis(TransactionId xid, TransactionStepContext context) {
        return context.state()
                .decision(xid)
                .map(LogRecord.CommitDecided::atMillis)
                .orElse(0L);
    }

    private static List<BranchView> enlisted(List<EnlistedBranch> branches) {
        return branches.stream()
                .map(b -> new BranchView(
                        b.id(), b.vote().map(TransactionViewFactory::nameOf).orElse("ENLISTED")))
                .toList();
    }

    private static String nameOf(Vote vote) {
        if (vote instanceof Vote.Yes) {
            return "YES";
        }
        return vote instanceof Vote.No ? "NO" : "READ_ONLY";
    }

    private static List<BranchView> phaseTwo(
            List<PhaseTwoBranch> branches, RetrySchedule retry, TransactionStepContext context) {
        return branches.stream()
                .map(b -> new BranchView(
                        b.id(),
                        switch (b.progress()) {
                            case SENT, CONTRADICTS -> "UNACKNOWLEDGED";
                            case ABANDONED -> "ABANDONED";
                            case ACKNOWLEDGED -> "ACKNOWLEDGED";
                        },
                        b.isAcknowledged() ? "" : note(b.failures(), next(retry, context))))
                .toList();
    }

    private static String next(RetrySchedule retry, TransactionStepContext context) {
        return "next in " + Math.max(0, retry.nextNanos() - context.nowNanos()) / 1_000_000 + " ms";
    }

    /** Describes the failures of a Confirm or Cancel and the time of its next retry. */
    private static String note(PhaseTwoBranch.Failures failures, String next) {
        return failures.count() == 0
                ? ""
                : "failed " + failures.count() + (failures.count() == 1 ? " time" : " times") + ", " + next + "; last: "
                        + failures.last();
    }

    private static List<BranchView> withOperators(TransactionId xid, List<BranchView> branches, ReplicatedState state) {
        Map<BranchId, String> notes = new LinkedHashMap<>();
        state.abandonments(xid)
                .forEach(it -> notes.put(it.branch(), "abandoned by " + it.operator() + ": " + it.reason()));
        state.settlements(xid)
                .forEach(it -> notes.put(it.branch(), "settled by " + it.operator() + ": " + it.reason()));
        return branches.stream()
                .map(view -> view.with(notes.getOrDefault(view.branch(), view.note())))
                .toList();
    }

    private static List<BranchView> withHeuristics(
            TransactionId xid, List<BranchView> branches, TransactionStepContext context) {
        List<BranchView> all = new ArrayList<>(branches);
        for (LogRecord.HeuristicFound found : context.state().heuristics(xid)) {
            BranchId branch = found.branch();
            all.removeIf(view -> view.branch().equals(branch));
            all.add(new BranchView(branch, "HEURISTIC_" + found.kind()));
        }
        return all;
    }
}
