package dev.assent.protocol.coordinator;

import static dev.assent.protocol.coordinator.TransactionStepContext.answer;
import static dev.assent.protocol.coordinator.TransactionStepContext.refuse;

import dev.assent.api.AbortReason;
import dev.assent.api.BranchId;
import dev.assent.api.TransactionId;
import dev.assent.protocol.AbortCause;
import dev.assent.protocol.CallCounts;
import dev.assent.protocol.Vote;
import dev.assent.protocol.coordinator.Effect.Append;
import dev.assent.protocol.coordinator.Effect.Reply;
import dev.assent.protocol.coordinator.PhaseTwoBranch.Progress;
import dev.assent.protocol.coordinator.Transaction.Aborting;
import dev.assent.protocol.rpc.Answer;
import dev.assent.protocol.rpc.BranchReport;
import dev.assent.protocol.rpc.Command;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;

/**
 * The state transitions of an aborting transaction. Under presumed abort the leader logs nothing, answers callers
 * immediately, and resends the abort to the branches for a limited time. A branch that misses the command queries the
 * decision and receives ABORT.
 *
 * <p><b>A failing TCC Cancel</b> is retried indefinitely. It keeps its transaction in memory, where an operator can see
 * it and abandon it:
 *
 * <pre>
 * sent --Cancel fails--> failing --backoff, operator retry, participant reconnects--> sent again
 * sent, failing --Cancel succeeds--> acknowledged
 * sent, failing --Abandoned record applied--> abandoned --participant acknowledges--> acknowledged, Settled
 * </pre>
 *
 * <p>The durable state is the branch's fence row, which stays TRIED until Cancel succeeds. The leader's memory only
 * drives the retries, so a crash loses only the failure count:
 * <ul>
 *   <li>The participant stops during Cancel: its database rolls back the row and the work together, and the leader
 *       resends the command.
 *   <li>The leader stops: the participants query the next leader about their rows, fail again, and report the failure.
 *   <li>The leader stops before an operator's record is applied: the operator receives NOT_LEADER, and nothing is
 *       abandoned. Once the record is applied, every leader sends ABANDON to the branch until {@link LogRecord.Settled}
 *       is applied.
 *   <li>The participant stops before it records the abandonment: the leader resends ABANDON. After it is recorded, or
 *       if Cancel succeeded first, the row is final or deleted. Both count as the acknowledgement.
 * </ul>
 *
 * <p>Abandoning a Cancel runs no application code. It cannot lead to a Confirm, because an aborted transaction is never
 * in the decision table.
 */
final class AbortSteps {
    private AbortSteps() {}

    /** Aborts an undecided transaction. */
    static TransactionStep abort(
            TransactionId xid,
            List<EnlistedBranch> branches,
            AbortCause cause,
            List<WaitingRequest> waiters,
            TransactionStepContext context) {
        List<PhaseTwoBranch> phaseTwoBranches = branches.stream()
                .filter(b -> !b.hasVoted() || b.votedYes() || b.id().isTcc())
                .map(PhaseTwoBranch::aborted)
                .map(b -> isRolledBackByOwnerLoss(b, context) ? b.with(Progress.ACKNOWLEDGED) : b)
                .toList();
        return begin(
                new Aborting(
                        xid,
                        phaseTwoBranches,
                        cause,
                        context.nowNanos() + context.settings().abortResendNanos(),
                        RetrySchedule.first(context.settings().retryNanos(), context.nowNanos())),
                waiters,
                context);
    }

    /** Answers the waiting requests and sends the abort to the branches. */
    static TransactionStep begin(Aborting tx, List<WaitingRequest> waiters, TransactionStepContext context) {
        List<Effect> answers = new ArrayList<>();
        waiters.forEach(w -> answers.add(new Reply(w.request(), context.aborted(tx.xid(), tx.cause()))));
        return finishIfDone(tx, context)
                .after(sendAborts(tx, b -> true, 0, context))
                .after(answers);
    }

    static TransactionStep whileAborting(Aborting tx, TransactionInput input, TransactionStepContext context) {
        if (input instanceof TransactionInput.Reported reported) {
            return report(tx, reported, context);
        } else if (input instanceof TransactionInput.Voted voted) {
            return vote(tx, voted, context);
        } else if (input instanceof TransactionInput.TimerFired) {
            return onTimer(tx, context);
        } else if (input instanceof TransactionInput.RetryRequested requested) {
            return resend(tx, requested, context);
        } else if (input instanceof TransactionInput.InstanceLost lost) {
            Aborting next = update(tx, b -> isRolledBackByOwnerLoss(b, context) ? b.with(Progress.ACKNOWLEDGED) : b);
            return finishIfDone(next, context)
                    .after(sendAborts(next, b -> b.owner().equals(lost.instance()), 0, context));
        } else if (input instanceof TransactionInput.InstanceReconnected back) {
            return TransactionStep.to(
                    tx, sendAborts(tx, b -> context.isResponsibleFor(back.instance(), b), 0, context));
        } else if (input instanceof TransactionInput.BranchClosed closed) {
            return finishIfDone(acknowledged(tx, closed.branch()), context);
        } else if (input instanceof TransactionInput.BranchAbandoned abandonment) {
            Predicate<PhaseTwoBranch> isTarget = b -> b.id().equals(abandonment.branch()) && b.id().isTcc();
            Aborting next = update(tx, b -> isTarget.test(b) ? b.with(Progress.ABANDONED) : b);
            return TransactionStep.to(next, sendAborts(next, isTarget, 0, context));
        } else if (input instanceof TransactionInput.Enlisted enlisted) {
            return TransactionStep.to(
                    tx, refuse(enlisted.instance(), tx.xid(), enlisted.branch(), Command.Refusal.ABORTED));
        } else if (input instanceof TransactionInput.DecisionQueried asked) {
            return TransactionStep.to(
                    tx, answer(asked.instance(), tx.xid(), asked.branch(), verdictFor(tx, asked.branch())));
        } else if (input instanceof TransactionInput.CommitRequested commit) {
            return answerInitiator(tx, commit.request(), context);
        } else if (input instanceof TransactionInput.RollbackRequested rollback) {
            return answerInitiator(tx, rollback.request(), context);
        } else if (input instanceof TransactionInput.OutcomeRequested requested) {
            return TransactionStep.to(tx, new Reply(requested.request(), context.aborted(tx.xid(), tx.cause())));
        } else if (input instanceof TransactionInput.Begun begun) {
            return TransactionStep.to(tx, TransactionStepContext.staleBegin(begun.request(), tx.xid()));
        }
        throw new AssertionError("Unexpected input in state ABORTING: " + input + ", xid " + tx.xid());
    }

    private static TransactionStep answerInitiator(Aborting tx, RequestId request, TransactionStepContext context) {
        TransactionStep step =
                tx.isCauseAwaited() ? finishIfDone(tx.withCauseReported(), context) : TransactionStep.to(tx);
        return step.after(List.of(new Reply(request, context.aborted(tx.xid(), tx.cause()))));
    }

    /**
     * Returns the state that tracks this branch's Cancel for an aborted transaction. The transaction may have left
     * memory, or may be there only for other branches.
     *
     * @param inMemory the transaction, if it is in memory
     */
    static Aborting restoreForCancel(
            Optional<Aborting> inMemory, TransactionId xid, BranchId branch, TransactionStepContext context) {
        AbortReason cause = xid.term() < context.term() ? AbortReason.LEADER_CHANGED : AbortReason.NOT_KNOWN;
        Aborting tx = inMemory.orElseGet(() -> new Aborting(
                xid,
                List.of(),
                context.history().causeOf(xid, cause),
                Long.MAX_VALUE,
                RetrySchedule.first(context.settings().retryNanos(), context.nowNanos())));
        boolean isThere = tx.branches().stream().anyMatch(b -> b.id().equals(branch));
        if (isThere || tx.branches().size() >= CallCounts.MAX_BRANCHES) {
            return tx;
        }
        List<PhaseTwoBranch> branches = new ArrayList<>(tx.branches());
        branches.add(PhaseTwoBranch.sent(branch));
        return tx.withBranches(List.copyOf(branches));
    }

    private static TransactionStep report(
            Aborting tx, TransactionInput.Reported reported, TransactionStepContext context) {
        boolean isAbandoned =
                tx.branches().stream().anyMatch(b -> b.id().equals(reported.branch()) && b.isAbandonedTcc());
        boolean isFinal = reported.report() == BranchReport.DONE || reported.report() == BranchReport.NOTHING_FOUND;
        if (isAbandoned && isFinal) {
            // Until the acknowledgement is logged, a new leader would resend ABANDON.
            return finishIfDone(acknowledged(tx, reported.branch()), context)
                    .after(List.of(new Append(LogRecord.Settled.byParticipant(tx.xid(), reported.branch()))));
        }
        if (reported.report() == BranchReport.DONE) {
            // Only the owner can release the locks of an open local transaction. Another instance finds nothing and
            // reports DONE.
            boolean isOwner = reported.branch().instance().equals(reported.instance());
            return finishIfDone(
                    update(
                            tx,
                            b -> b.id().equals(reported.branch()) && (isOwner || b.hasVoted()) && b.isAwaited()
                                    ? b.with(Progress.ACKNOWLEDGED)
                                    : b),
                    context);
        }
        if (reported.report() == BranchReport.BUSY) {
            return TransactionStep.to(
                    update(tx, b -> b.id().equals(reported.branch()) ? b.failed(reported.detail()) : b));
        }
        if (reported.report() == BranchReport.NOT_MINE) {
            return tx.branches().stream()
                    .filter(b -> b.id().equals(reported.branch()) && b.isPendingTcc())
                    .findFirst()
                    .map(b -> reassign(tx, TccReassignment.on(b, reported.instance(), reported.detail(), context)))
                    .orElse(TransactionStep.to(tx));
        }
        boolean isNew =
                tx.branches().stream().anyMatch(b -> b.id().equals(reported.branch()) && b.progress() == Progress.SENT);
        if (reported.report() == BranchReport.FOUND_COMMITTED && isNew) {
            Aborting next = update(tx, b -> b.id().equals(reported.branch()) ? b.with(Progress.CONTRADICTS) : b);
            return TransactionStep.to(
                    next,
                    new Append(new LogRecord.HeuristicFound(tx.xid(), reported.branch(), HeuristicKind.COMMITTED)));
        }
        return TransactionStep.to(tx);
    }

    private static TransactionStep reassign(Aborting tx, TccReassignment reassignment) {
        BranchId branch = reassignment.branch().id();
        return TransactionStep.to(
                update(tx, b -> b.id().equals(branch) ? reassignment.branch() : b),
                reassignment.send(new Command.AbortBranch(tx.xid(), branch)));
    }

    /**
     * Handles a late vote. NO and READ_ONLY mean that nothing is left to roll back. After YES, any instance can roll
     * back.
     */
    private static TransactionStep vote(Aborting tx, TransactionInput.Voted voted, TransactionStepContext context) {
        // A vote never completes a TCC branch, because another instance may also have run its Try.
        if (voted.vote() instanceof Vote.Yes || voted.branch().isTcc()) {
            Aborting next = update(tx, b -> b.id().equals(voted.branch()) ? b.voted() : b);
            return TransactionStep.to(
                    next, answer(voted.instance(), tx.xid(), voted.branch(), verdictFor(tx, voted.branch())));
        }
        return finishIfDone(acknowledged(tx, voted.branch()), context);
    }

    private static TransactionStep onTimer(Aborting tx, TransactionStepContext context) {
        if (context.nowNanos() >= tx.resendUntilNanos()) {
            return stopResending(tx, context);
        }
        if (!tx.retry().isDue(context.nowNanos())) {
            return TransactionStep.to(tx);
        }
        RetrySchedule retry = tx.retry().again(tx.xid(), context.settings().retryNanos(), context.nowNanos());
        return TransactionStep.to(
                tx.withRetry(retry), sendAborts(tx, b -> true, tx.retry().attempts(), context));
    }

    /**
     * Stops resending the abort; branches that missed it will query. Keeps abandoned branches, and failing Cancels if
     * there is room.
     */
    private static TransactionStep stopResending(Aborting tx, TransactionStepContext context) {
        List<PhaseTwoBranch> failing = tx.branches().stream()
                .filter(b -> b.isAbandonedTcc() || (b.isFailing() && context.hasRoom()))
                .toList();
        return failing.isEmpty()
                ? TransactionStep.removed(List.of())
                : TransactionStep.to(tx.withBranches(failing).withoutResendDeadline());
    }

    private static TransactionStep resend(
            Aborting tx, TransactionInput.RetryRequested requested, TransactionStepContext context) {
        RetrySchedule retry = RetrySchedule.first(context.settings().retryNanos(), context.nowNanos());
        return TransactionStep.to(
                        tx.withRetry(retry),
                        sendAborts(tx, b -> true, tx.retry().attempts(), context))
                .after(List.of(new Reply(requested.request(), new Answer.Done())));
    }

    /**
     * Removes the transaction once it is done. After an operator's rollback it stays until the resend deadline, so that
     * the initiator can learn the operator and the reason.
     */
    private static TransactionStep finishIfDone(Aborting tx, TransactionStepContext context) {
        if (!tx.isDone() || tx.isCauseAwaited() || (tx.cause().isOperatorRollback() && !tx.hasNoResendDeadline())) {
            return TransactionStep.to(tx);
        }
        // The fence rows that block late Tries can be deleted, because enlistments are refused from now on.
        List<BranchId> fenced = tx.branches().stream()
                .map(PhaseTwoBranch::id)
                .filter(BranchId::isTcc)
                .toList();
        return TransactionStep.removed(tx, PhaseTwoSteps.forgetCommands(tx.xid(), fenced, context));
    }

    private static List<Effect> sendAborts(
            Aborting tx, Predicate<PhaseTwoBranch> which, int earlierAttempts, TransactionStepContext context) {
        return context.send(tx.xid(), tx.branches(), which, earlierAttempts, b -> new Command.AbortBranch(tx.xid(), b));
    }

    private static Command.Verdict verdictFor(Aborting tx, BranchId branch) {
        boolean isAbandoned = tx.branches().stream().anyMatch(b -> b.id().equals(branch) && b.isAbandonedTcc());
        return isAbandoned ? Command.Verdict.ABANDON : Command.Verdict.ABORT;
    }

    /**
     * Returns whether the loss of the owner released the branch's locks. The database rolls back a branch that has not
     * voted.
     */
    private static boolean isRolledBackByOwnerLoss(PhaseTwoBranch branch, TransactionStepContext context) {
        return !branch.hasVoted() && branch.isAwaited() && context.instances().isLost(branch.owner());
    }

    private static Aborting acknowledged(Aborting tx, BranchId branch) {
        return update(tx, b -> b.id().equals(branch) ? b.with(Progress.ACKNOWLEDGED) : b);
    }

    private static Aborting update(Aborting tx, UnaryOperator<PhaseTwoBranch> change) {
        return tx.withBranches(tx.branches().stream().map(change).toList());
    }
}
