package dev.assent.simulation.simulator;

import dev.assent.api.BranchId;
import dev.assent.protocol.rpc.Answer;
import dev.assent.simulation.simulator.Violation.Invariant;

/** Checks the outcomes that clients receive against the true state of the transaction. */
final class OutcomeChecker {
    private OutcomeChecker() {}

    static void check(ClusterModel model, TransactionFacts of, Answer answer, boolean isFinal) {
        of.isSettled |= isFinal;
        if (answer instanceof Answer.Committed committed) {
            committed(model, of, committed);
        } else if (answer instanceof Answer.Aborted aborted) {
            aborted(model, of, aborted);
        } else if (answer instanceof Answer.Mixed) {
            model.goals.reach(CoverageGoal.MIXED_RECEIVED);
            if (!of.hasHeuristicCompletion) {
                throw new Violation(Invariant.HEURISTICS, of.xid + " is reported as MIXED, but no operator intervened");
            }
        } else if (answer instanceof Answer.Hazard) {
            model.goals.reach(CoverageGoal.HAZARD_RECEIVED);
            if (!of.isAbandoned) {
                throw new Violation(
                        Invariant.HEURISTICS, of.xid + " is reported as HAZARD, but no branch was abandoned");
            }
        } else if (answer instanceof Answer.OutcomeExpired) {
            model.goals.reach(CoverageGoal.OUTCOME_EXPIRED_RECEIVED);
            if (!of.isForgotten(model)) {
                throw new Violation(Invariant.AC4, of.xid + " is reported as expired, but was not forgotten");
            }
        } else {
            throw new Violation(Invariant.AC4, of.xid + " received the unexpected final answer " + answer);
        }
    }

    private static void committed(ClusterModel model, TransactionFacts of, Answer.Committed committed) {
        if (of.abortedAnswer != null && of.hasEffect()) {
            throw new Violation(
                    Invariant.AC4, of.xid + " is reported as committed, but was reported as aborted before");
        }
        of.committedAnswer = committed;
        var decision = of.decision;
        if (decision == null) {
            model.goals.reach(CoverageGoal.COMMITTED_WITHOUT_YES);
            // Without a decision, no branch may have an effect. The final check verifies that no writes were lost.
            if (of.hasEffect()) {
                throw new Violation(
                        Invariant.AC4, of.xid + " is reported as committed without a valid commit decision");
            }
            return;
        }
        model.goals.reach(CoverageGoal.COMMITTED);
        if (committed.unacknowledged().stream().map(of::branch).anyMatch(work -> work != null && work.isPrepared())) {
            model.goals.reach(CoverageGoal.COMMITTED_BEFORE_APPLIED);
        }
        if (of.isAbandoned) {
            return;
        }
        for (BranchId branch : decision.branches()) {
            LocalTransaction work = of.branch(branch);
            boolean isDone = work != null
                    && (work.state == LocalTransaction.State.COMMITTED || work.isHeuristic || work.isCommitLost);
            if (!isDone && !committed.unacknowledged().contains(branch)) {
                throw new Violation(Invariant.AC4, of.xid + " is reported as fully committed, but a branch is " + work);
            }
        }
    }

    private static void aborted(ClusterModel model, TransactionFacts of, Answer.Aborted aborted) {
        if (of.decision != null) {
            throw new Violation(Invariant.AC4, of.xid + " is reported as aborted, but is decided COMMIT");
        }
        if (of.committedAnswer != null && of.hasEffect()) {
            throw new Violation(
                    Invariant.AC4, of.xid + " is reported as aborted, but was reported as committed before");
        }
        boolean isFirst = of.abortedAnswer == null && !of.isAbortSent && !of.isAbortedByLeader;
        TransactionRun run = of.run();
        of.abortedAnswer = aborted;
        model.goals.reach(CoverageGoal.ABORTED);
        switch (aborted.cause().kind()) {
            case TIMEOUT -> model.goals.reach(CoverageGoal.ABORTED_BY_TIMEOUT);
            case PREPARE_TIMEOUT -> model.goals.reach(CoverageGoal.ABORTED_BY_PREPARE_TIMEOUT);
            case VOTED_NO -> model.goals.reach(CoverageGoal.ABORTED_BY_VOTE);
            case INSTANCE_LOST -> model.goals.reach(CoverageGoal.ABORTED_BY_LOST_INSTANCE);
            case LEADER_CHANGED -> {
                // Later leaders also give this reason for transactions that had already aborted.
                if (isFirst && run != null && run.isCommitRequested()) {
                    model.goals.reach(CoverageGoal.ABORTED_BY_LEADER_CHANGE);
                }
            }
            case CALL_UNACCOUNTED -> model.goals.reach(CoverageGoal.ABORTED_CALL_UNACCOUNTED);
            case SECOND_INSTANCE -> model.goals.reach(CoverageGoal.ABORTED_SECOND_INSTANCE);
            case CALL_FAILED -> {
                if (run != null && run.isRollbackOnlyByCall()) {
                    model.goals.reach(CoverageGoal.ABORTED_CALL_FAILED);
                }
            }
            case ROLLED_BACK, ROLLBACK_ONLY, OVERLOADED, NOT_KNOWN, BRANCH_MISSING -> {
                // These reasons are common and need no coverage goal.
            }
            case DEADLOCK, SELF_DEADLOCK -> {
                // Deadlock detection has its own simulation.
            }
        }
    }
}
