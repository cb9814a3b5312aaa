package dev.assent.protocol.branch;

import dev.assent.api.AbortReason;
import dev.assent.protocol.DatabaseError;
import dev.assent.protocol.Vote;
import dev.assent.protocol.branch.BranchState.Active;
import dev.assent.protocol.branch.BranchState.AwaitingCalls;
import dev.assent.protocol.branch.BranchState.InDoubt;
import dev.assent.protocol.branch.BranchState.Preparing;
import dev.assent.protocol.branch.BranchState.ResendSchedule;
import dev.assent.protocol.branch.BranchState.RollingBack;
import dev.assent.protocol.branch.BranchState.WritingCommitMarker;
import dev.assent.protocol.branch.TwoPhaseBranch.Attributes;
import dev.assent.protocol.branch.TwoPhaseBranch.BranchStep;
import dev.assent.protocol.branch.TwoPhaseBranch.BranchStepContext;
import dev.assent.protocol.branch.TwoPhaseBranch.EarlyVote;
import dev.assent.protocol.rpc.Command;
import dev.assent.protocol.rpc.Command.Refusal;
import dev.assent.protocol.rpc.Notice;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** The state transitions of a branch that has not voted. It may abort unilaterally and ignores commit commands. */
final class BeforeVoteSteps {
    private static final String AFTER_LAST_CALL =
            "an earlier call declared itself the last one to use the branch, so no other call can use it";

    private BeforeVoteSteps() {}

    static BranchStep on(TwoPhaseBranch branch, BranchInput input, BranchStepContext context) {
        if (input instanceof BranchInput.CallEntered) {
            return callEntered(branch);
        } else if (input instanceof BranchInput.CallLeft) {
            return callLeft(branch.with(branch.attributes().left()), context);
        } else if (input instanceof BranchInput.LastCall) {
            return branch.with(branch.attributes().lastCallDeclared()).emit();
        } else if (input instanceof BranchInput.MarkedRollbackOnly marked) {
            return markRollbackOnly(branch, marked.vote());
        } else if (input instanceof BranchInput.CommandReceived received) {
            return onCommand(branch, received.command(), context);
        } else if (input instanceof BranchInput.LeaderReady) {
            return leaderReady(branch, context);
        } else if (input instanceof BranchInput.Tick) {
            return tick(branch, context);
        }
        return stepDone(branch, input, context);
    }

    /** Sends the enlistment and schedules its retry. */
    static BranchStep enlist(TwoPhaseBranch branch, int attempts, BranchStepContext context) {
        long next = branch.nextAttemptNanos(context.settings().enlist(), attempts, context.nowNanos());
        long left = branch.attributes().expiresNanos() - context.settings().expiryGraceNanos() - context.nowNanos();
        // Zero means "use the default", which would give an overdue transaction a full timeout.
        Notice enlist = new Notice.Enlist(branch.ref().xid(), branch.ref().branch(), Math.max(1, left));
        return branch.to(new Active(new ResendSchedule(attempts + 1, next))).emit(branch.send(enlist));
    }

    private static BranchStep callLeft(TwoPhaseBranch left, BranchStepContext context) {
        Attributes facts = left.attributes();
        if (facts.openCalls() > 0) {
            return left.emit();
        }
        boolean isAwaited = left.state() instanceof AwaitingCalls;
        // Vote early only after the acknowledgement, because an unknown branch may be in no decision. A rollback-only
        // branch waits for Prepare; the caller has already received the failure.
        boolean isEarly = left.state() instanceof Active
                && facts.earlyVote() != EarlyVote.NO
                && facts.isAcknowledged()
                && facts.rollbackOnly().isEmpty();
        return isAwaited || isEarly ? prepare(left, context) : left.emit();
    }

    private static BranchStep callEntered(TwoPhaseBranch branch) {
        if (branch.attributes().earlyVote() != EarlyVote.NO) {
            // The call violates the early-vote declaration. It is not counted, so call counts that include it cannot
            // commit.
            return branch.emit(branch.close(AFTER_LAST_CALL));
        }
        // While the branch awaits open calls, admit and count a further one. Closing the branch would break the awaited
        // call, and the count shows the coordinator that a call started after the commit request.
        if (branch.state() instanceof Active || branch.state() instanceof AwaitingCalls) {
            return branch.with(branch.attributes().entered()).emit();
        }
        return branch.emit(branch.close(AfterVoteSteps.TOO_LATE));
    }

    private static BranchStep markRollbackOnly(TwoPhaseBranch branch, Vote.No vote) {
        TwoPhaseBranch marked = branch.with(branch.attributes().markedRollbackOnly(vote));
        // A Preparing branch continues: the prepare may have succeeded, and being durably prepared is the vote, whether
        // or not it was sent. No call has used the branch since it was closed.
        boolean isDue = marked.state() instanceof AwaitingCalls;
        // Other transactions wait for the locks of a deadlock victim, and its statement may ignore the cancellation.
        boolean isVictim = marked.state() instanceof Active
                && marked.attributes().isAcknowledged()
                && vote.error().flatMap(DatabaseError::deadlock).isPresent();
        return isDue || isVictim ? voteNo(marked, vote) : marked.emit();
    }

    private static BranchStep onCommand(TwoPhaseBranch branch, Command command, BranchStepContext context) {
        if (command instanceof Command.EnlistAcknowledged) {
            return acknowledged(branch, List.of());
        } else if (command instanceof Command.EnlistRefused refused) {
            return refused(branch, refused.refusal(), context);
        } else if (command instanceof Command.Prepare && branch.state() instanceof Active) {
            return firstPrepare(branch.with(branch.attributes().prepareReceived()), context);
        } else if (command instanceof Command.Prepare && branch.state() instanceof WritingCommitMarker) {
            return branch.with(branch.attributes().prepareReceived()).emit();
        } else if (command instanceof Command.AbortBranch) {
            return abort(branch, "the transaction was aborted", Refusal.ABORTED, true);
        } else if (command instanceof Command.BranchAnswer answer && answer.verdict() == Command.Verdict.ABORT) {
            return abort(branch, "the transaction was aborted", Refusal.ABORTED, false);
        }
        // A repeated Prepare does not start a second database operation. A branch that has not voted ignores a commit
        // from any sender.
        return branch.emit();
    }

    private static BranchStep acknowledged(TwoPhaseBranch branch, List<BranchEffect> then) {
        boolean isFirst = !branch.attributes().isAcknowledged();
        TwoPhaseBranch known = branch.with(branch.attributes().acknowledged());
        if (known.state() instanceof Active) {
            known = known.to(new Active(ResendSchedule.STOPPED));
        }
        List<BranchEffect> effects = new ArrayList<>();
        if (isFirst) {
            effects.add(new BranchEffect.EnlistmentSettled(branch.ref().branch(), Optional.empty()));
        }
        effects.addAll(then);
        return new BranchStep(known, effects);
    }

    private static BranchStep refused(TwoPhaseBranch branch, Refusal refusal, BranchStepContext context) {
        if (refusal == Refusal.ABORTED) {
            return abort(branch, "the transaction was aborted", refusal, false);
        }
        // A repeated enlistment may be refused by a leader that never saw the branch, or after the transaction ended. A
        // branch that the leader of its own term has acknowledged waits for that leader's command.
        boolean isKnown = branch.attributes().isAcknowledged();
        // The leader of the xid's term may not be ready yet, or may be another node.
        boolean isEarly = refusal == Refusal.NOT_LEADER
                && context.leaderTerm() <= branch.ref().xid().term();
        return isKnown || isEarly
                ? branch.emit()
                : abort(branch, "its enlistment was refused: " + refusal, refusal, false);
    }

    private static BranchStep firstPrepare(TwoPhaseBranch branch, BranchStepContext context) {
        BranchStep known = acknowledged(branch, List.of());
        BranchStep next;
        Optional<Vote.No> noVote = known.next().attributes().rollbackOnly();
        if (noVote.isPresent()) {
            next = voteNo(known.next(), noVote.get());
        } else if (known.next().attributes().openCalls() > 0) {
            long deadline = Math.min(
                    context.nowNanos() + context.settings().prepareTimeoutNanos(),
                    known.next().attributes().expiresNanos());
            next = known.next().to(new AwaitingCalls(deadline)).emit();
        } else {
            next = prepare(known.next(), context);
        }
        List<BranchEffect> effects = new ArrayList<>(known.effects());
        effects.addAll(next.effects());
        return new BranchStep(next.next(), effects);
    }

    private static BranchStep prepare(TwoPhaseBranch branch, BranchStepContext context) {
        if (context.nowNanos() >= branch.attributes().expiresNanos()) {
            return voteNo(branch, Vote.no("the transaction timed out"));
        }
        // Close the branch first. Otherwise an application statement could run after the commit marker is written, or
        // in a local transaction that no longer belongs to the branch.
        return branch.to(new WritingCommitMarker(false))
                .emit(
                        branch.close("the transaction is being committed"),
                        new BranchEffect.WriteCommitMarker(
                                branch.ref().xid(), branch.ref().branch()));
    }

    private static BranchStep leaderReady(TwoPhaseBranch branch, BranchStepContext context) {
        long ownTerm = branch.ref().xid().term();
        if (context.leaderTerm() > ownTerm) {
            // Undecided transactions exist only in one leader's memory, and one log entry of a later term fixes the set
            // of committed ones. A branch that is being prepared continues, because it may have voted by now.
            return branch.state() instanceof Preparing
                    ? branch.emit()
                    : abort(branch, "the coordinator's leader changed", Refusal.NOT_LEADER, false);
        }
        boolean isUnacknowledged =
                branch.state() instanceof Active && !branch.attributes().isAcknowledged();
        return isUnacknowledged ? enlist(branch, 0, context) : branch.emit();
    }

    private static BranchStep tick(TwoPhaseBranch branch, BranchStepContext context) {
        if (branch.state() instanceof Active active) {
            if (context.nowNanos() >= branch.attributes().expiresNanos()) {
                return expired(branch);
            }
            boolean isDue = context.nowNanos() >= active.enlisting().nextNanos();
            return isDue ? enlist(branch, active.enlisting().attempts(), context) : branch.emit();
        }
        boolean isOver =
                branch.state() instanceof AwaitingCalls awaiting && context.nowNanos() >= awaiting.deadlineNanos();
        return isOver
                ? voteNo(branch, Vote.no("a call was still in progress in the branch when the vote was due"))
                : branch.emit();
    }

    private static BranchStep expired(TwoPhaseBranch branch) {
        String reason = "the transaction timed out";
        // A vote would open and close an xid in which nothing enlisted. Only an acknowledged branch may vote NO early.
        return branch.attributes().isAcknowledged()
                ? voteNo(branch, Vote.no(reason))
                : abort(branch, reason, Refusal.ABORTED, false);
    }

    private static BranchStep stepDone(TwoPhaseBranch branch, BranchInput input, BranchStepContext context) {
        if (branch.state() instanceof WritingCommitMarker writing) {
            return commitMarkerDone(branch, input, writing.isAbortRequested(), context);
        } else if (branch.state() instanceof Preparing preparing) {
            return prepareDone(branch, input, preparing.isAbortRequested(), context);
        }
        // No database operation has started yet.
        return branch.emit();
    }

    private static BranchStep commitMarkerDone(
            TwoPhaseBranch branch, BranchInput input, boolean isAbortRequested, BranchStepContext context) {
        boolean isDone = input instanceof BranchInput.CommitMarkerWritten
                || input instanceof BranchInput.NothingWritten
                || input instanceof BranchInput.PrepareFailed;
        if (!isDone) {
            return branch.emit();
        }
        if (isAbortRequested) {
            return branch.to(new RollingBack(Optional.empty(), true)).emit(branch.rollBack());
        }
        Attributes facts = branch.attributes();
        if (facts.rollbackOnly().isPresent()) {
            return voteNo(branch, facts.rollbackOnly().get());
        }
        if (input instanceof BranchInput.PrepareFailed failed) {
            return voteNo(branch, failed.vote());
        }
        if (input instanceof BranchInput.NothingWritten && facts.earlyVote() == EarlyVote.DECLARED) {
            return branch.to(new Active(ResendSchedule.STOPPED)).emit();
        }
        if (input instanceof BranchInput.NothingWritten) {
            return branch.to(new RollingBack(Optional.of(Vote.READ_ONLY), false))
                    .emit(branch.rollBack());
        }
        return context.nowNanos() >= facts.expiresNanos()
                ? voteNo(branch, Vote.no("the transaction timed out"))
                : branch.to(new Preparing(false))
                        .emit(new BranchEffect.Prepare(
                                branch.ref().xid(), branch.ref().branch()));
    }

    private static BranchStep prepareDone(
            TwoPhaseBranch branch, BranchInput input, boolean isAbortRequested, BranchStepContext context) {
        if (input instanceof BranchInput.PrepareFailed failed) {
            // If the database prepared the branch anyway, recovery finds it and queries the decision.
            return isAbortRequested
                    ? branch.to(new RollingBack(Optional.empty(), true)).emit(branch.rollBack())
                    : voteNo(branch, failed.vote());
        }
        if (!(input instanceof BranchInput.Prepared)) {
            return branch.emit();
        }
        if (isAbortRequested) {
            return AfterVoteSteps.rollBackPrepared(branch, context);
        }
        boolean isLate = context.leaderTerm() > branch.ref().xid().term();
        long next = isLate
                ? context.nowNanos()
                : branch.nextAttemptNanos(context.settings().query(), 0, context.nowNanos());
        TwoPhaseBranch voted = branch.with(branch.attributes().voted(Vote.YES))
                .to(new InDoubt(
                        context.nowNanos(), false, context.nowNanos(), new ResendSchedule(0, next), Optional.empty()));
        return voted.emit(voted.sendVote(Vote.YES));
    }

    /** Votes NO immediately. The branch can no longer commit, whatever the result of the rollback. */
    private static BranchStep voteNo(TwoPhaseBranch branch, Vote.No vote) {
        TwoPhaseBranch refused =
                branch.with(branch.attributes().voted(vote)).to(new RollingBack(Optional.empty(), false));
        return refused.emit(refused.close(vote.reason()), refused.rollBack(), refused.sendVote(vote));
    }

    /** Ends the branch without a vote, immediately or when the database operation in flight completes. */
    private static BranchStep abort(TwoPhaseBranch branch, String reason, Refusal refusal, boolean isReported) {
        if (branch.state() instanceof WritingCommitMarker) {
            return branch.to(new WritingCommitMarker(true)).emit();
        } else if (branch.state() instanceof Preparing) {
            return branch.to(new Preparing(true)).emit();
        }
        List<BranchEffect> effects = new ArrayList<>();
        effects.add(branch.close(reason));
        if (!branch.attributes().isAcknowledged()) {
            // A call that finds the branch closed must already be able to report the specific reason.
            int position = refusal.abortReason() == AbortReason.CALL_FAILED ? effects.size() : 0;
            effects.add(
                    position, new BranchEffect.EnlistmentSettled(branch.ref().branch(), Optional.of(refusal)));
        }
        effects.add(branch.rollBack());
        return new BranchStep(branch.to(new RollingBack(Optional.empty(), isReported)), effects);
    }
}
