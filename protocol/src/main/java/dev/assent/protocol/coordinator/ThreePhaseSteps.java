package dev.assent.protocol.coordinator;

import static dev.assent.protocol.coordinator.PhaseTwoSteps.forgetCommands;

import dev.assent.api.AbortReason;
import dev.assent.api.BranchId;
import dev.assent.api.InstanceId;
import dev.assent.api.TransactionId;
import dev.assent.protocol.AbortCause;
import dev.assent.protocol.Decision;
import dev.assent.protocol.Vote;
import dev.assent.protocol.coordinator.Effect.Append;
import dev.assent.protocol.coordinator.Effect.Send;
import dev.assent.protocol.coordinator.ThreePhaseTransaction.CollectingVotes;
import dev.assent.protocol.coordinator.ThreePhaseTransaction.LoggedAborting;
import dev.assent.protocol.coordinator.ThreePhaseTransaction.PreCommitting;
import dev.assent.protocol.coordinator.Transaction.Aborting;
import dev.assent.protocol.coordinator.Transaction.Active;
import dev.assent.protocol.coordinator.Transaction.Deciding;
import dev.assent.protocol.coordinator.Transaction.Ending;
import dev.assent.protocol.coordinator.Transaction.Preparing;
import dev.assent.protocol.rpc.Command;
import dev.assent.protocol.rpc.ProtocolKind;
import dev.assent.protocol.threephase.AcceptorInput;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The coordinator's state transitions for three-phase commit. They reuse two-phase commit, with these differences:
 * <ul>
 *   <li>Branches join as acceptors before they prepare. All of them therefore receive an abort, including those that
 *       voted NO or READ_ONLY.
 *   <li>Once all have voted, the branches decide ({@link PreCommitTable}, {@link PreCommitSteps}). The coordinator only proposes
 *       and learns the outcome.
 *   <li>An abort that the branches decided is logged. It stays in the log's state until each branch, or an operator on
 *       its behalf, has acknowledged.
 * </ul>
 */
final class ThreePhaseSteps {
    private static final AbortCause BY_BRANCHES = AbortCause.of(
            AbortReason.NOT_KNOWN,
            "the branches aborted it with the 3PC termination protocol because the coordinator did not respond");

    private static final AbortCause WITHOUT_EFFECT =
            AbortCause.of(AbortReason.NOT_KNOWN, "no branch had anything to commit");

    private ThreePhaseSteps() {}

    /** Returns whether three-phase commit, rather than two-phase commit, handles this input. */
    static boolean handles(Transaction tx, TransactionInput input) {
        boolean begins = tx instanceof Active active
                && input instanceof TransactionInput.CommitRequested requested
                && requested.protocol() == ProtocolKind.THREE_PHASE
                && active.branches().size() > 1;
        return begins || tx instanceof ThreePhaseTransaction || input instanceof TransactionInput.AcceptorAnswered;
    }

    static TransactionStep step(Transaction tx, TransactionInput input, TransactionStepContext context) {
        if (tx instanceof PreCommitting preCommitting) {
            return PreCommitSteps.whilePreCommitting(preCommitting, input, context);
        } else if (input instanceof TransactionInput.AcceptorAnswered) {
            return TransactionStep.to(tx);
        } else if (tx instanceof Active active) {
            return startVoting(active, input, context);
        } else if (tx instanceof CollectingVotes collecting) {
            return isVoteWithoutAcceptorRow(input)
                    ? TransactionStep.to(tx)
                    : toThreePhase(
                            tx.xid(),
                            collecting.votes().branches(),
                            PhaseOneSteps.whilePreparing(collecting.votes(), input, context),
                            context);
        }
        return whileLoggedAborting((LoggedAborting) tx, input, context);
    }

    /** Resumes a three-phase commit that an earlier leader logged. */
    static TransactionStep resume(StateSnapshot.PreCommit begun, TransactionStepContext context) {
        List<BranchId> acceptors = begun.started().branches();
        if (begun.decision().isPresent()) {
            return startLoggedAbort(begun.xid(), acceptors, List.of(), context);
        }
        return PreCommitSteps.propose(PreCommitSteps.submitted(begun.xid(), acceptors, List.of(), context), context);
    }

    private static TransactionStep startVoting(Active tx, TransactionInput input, TransactionStepContext context) {
        List<EnlistedBranch> unvoted = tx.branches().stream()
                .map(b -> EnlistedBranch.enlisted(b.id(), liveOwner(b, context)))
                .toList();
        Active asked = new Active(tx.xid(), unvoted, tx.deadlineNanos());
        return toThreePhase(tx.xid(), unvoted, PhaseOneSteps.whileActive(asked, input, context), context);
    }

    /**
     * Returns the instance to ask. If the owner of a TCC branch is lost, any instance of the resource can join for it.
     */
    private static InstanceId liveOwner(EnlistedBranch branch, TransactionStepContext context) {
        InstanceId owner = branch.owner();
        return branch.id().isTcc() && context.instances().isLost(owner)
                ? context.instances()
                        .anotherInstance(branch.id().resource(), owner, 0)
                        .orElse(owner)
                : owner;
    }

    /**
     * Returns whether the input is an early vote that was in flight. It has no acceptor row, so the branch would refuse
     * a proposal.
     */
    private static boolean isVoteWithoutAcceptorRow(TransactionInput input) {
        return input instanceof TransactionInput.Voted voted
                && !voted.isAcceptor()
                && !(voted.vote() instanceof Vote.No);
    }

    private static List<BranchId> acceptors(List<EnlistedBranch> branches) {
        return branches.stream().map(EnlistedBranch::id).sorted().toList();
    }

    /** Converts a two-phase step into its three-phase equivalent. */
    private static TransactionStep toThreePhase(
            TransactionId xid, List<EnlistedBranch> branches, TransactionStep step, TransactionStepContext context) {
        @Nullable Transaction next = step.next().orElse(null);
        List<BranchId> acceptors = acceptors(branches);
        if (next instanceof Preparing votes) {
            List<Effect> asked =
                    step.effects().stream().map(e -> join(e, acceptors)).toList();
            return TransactionStep.to(new CollectingVotes(votes), asked);
        } else if (next instanceof Deciding deciding) {
            // This includes transactions with only canceled TCC branches. Only a valid record proves that no later
            // leader canceled them.
            return TransactionStep.to(
                    PreCommitSteps.submitted(xid, acceptors, deciding.waiters(), context),
                    new Append(new LogRecord.PreCommitStarted(xid, acceptors)));
        } else if (next instanceof Ending) {
            return endWithoutEffect(xid, branches, step.effects(), context);
        }
        // Branches that voted NO or READ_ONLY also have an acceptor row. A branch that misses the abort will query.
        List<Effect> effects = new ArrayList<>(step.effects());
        acceptors.stream()
                .filter(b -> step.effects().stream().noneMatch(e -> isAbortFor(e, b)))
                .forEach(b -> effects.addAll(context.send(b, new Command.AbortBranch(xid, b))));
        return new TransactionStep(step.next(), effects, step.last());
    }

    private static boolean isAbortFor(Effect effect, BranchId branch) {
        return effect instanceof Send send
                && send.command() instanceof Command.AbortBranch abort
                && abort.branch().equals(branch);
    }

    /**
     * Ends a transaction with nothing to commit, after the callers were answered. Nothing is logged, so a branch that
     * queries receives ABORT. All branches are sent an abort, so that their acceptor rows agree.
     */
    private static TransactionStep endWithoutEffect(
            TransactionId xid, List<EnlistedBranch> branches, List<Effect> answers, TransactionStepContext context) {
        List<Effect> unlogged =
                answers.stream().filter(e -> !(e instanceof Append)).toList();
        return AbortSteps.abort(xid, prepared(acceptors(branches)), WITHOUT_EFFECT, List.of(), context)
                .after(unlogged);
    }

    private static Effect join(Effect effect, List<BranchId> acceptors) {
        if (effect instanceof Send send && send.command() instanceof Command.Prepare prepare) {
            AcceptorInput join = new AcceptorInput.Join(acceptors);
            return new Send(send.to(), new Command.AskAcceptor(prepare.xid(), prepare.branch(), join));
        }
        return effect;
    }

    // ---- an abort decided by the branches ----

    static TransactionStep startLoggedAbort(
            TransactionId xid, List<BranchId> acceptors, List<WaitingRequest> waiters, TransactionStepContext context) {
        Aborting aborting = new Aborting(
                xid,
                PhaseTwoSteps.branchesFromLog(xid, acceptors, context.state()),
                BY_BRANCHES,
                Long.MAX_VALUE,
                RetrySchedule.first(context.settings().retryNanos(), context.nowNanos()));
        return continueLoggedAbort(new LoggedAborting(aborting, false), AbortSteps.begin(aborting, waiters, context));
    }

    /** Treats the acceptors as prepared: each has a row that any instance of its resource can complete. */
    private static List<EnlistedBranch> prepared(List<BranchId> acceptors) {
        return acceptors.stream()
                .map(b -> EnlistedBranch.enlisted(b).voted(Vote.YES, 0))
                .toList();
    }

    private static TransactionStep whileLoggedAborting(
            LoggedAborting tx, TransactionInput input, TransactionStepContext context) {
        if (input instanceof TransactionInput.EndApplied) {
            return end(tx, context);
        }
        // Only a TCC branch has work to do after an abort. Any other branch is done once it is abandoned.
        TransactionInput mapped = input instanceof TransactionInput.BranchAbandoned abandonment
                        && !abandonment.branch().isTcc()
                ? new TransactionInput.BranchClosed(abandonment.branch())
                : input;
        return continueLoggedAbort(tx, AbortSteps.whileAborting(tx.aborting(), mapped, context));
    }

    /** Wraps the result of an abort step, and appends Ended once no branch is awaited. */
    private static TransactionStep continueLoggedAbort(LoggedAborting before, TransactionStep step) {
        Aborting aborting = step.next().map(Aborting.class::cast).orElseGet(() -> acknowledged(before.aborting()));
        boolean isEnding = aborting.branches().stream().noneMatch(PhaseTwoBranch::isAwaited);
        List<Effect> effects = new ArrayList<>(step.effects());
        if (isEnding && !before.isEnding()) {
            effects.add(new Append(new LogRecord.Ended(aborting.xid())));
        }
        return TransactionStep.to(new LoggedAborting(aborting, isEnding), effects);
    }

    private static Aborting acknowledged(Aborting tx) {
        return tx.withBranches(tx.branches().stream()
                .map(b -> b.with(PhaseTwoBranch.Progress.ACKNOWLEDGED))
                .toList());
    }

    /** Ends the logged abort. Abandoned Cancels that are not yet acknowledged continue as in an ordinary abort. */
    private static TransactionStep end(LoggedAborting tx, TransactionStepContext context) {
        List<PhaseTwoBranch> abandoned = tx.aborting().branches().stream()
                .filter(PhaseTwoBranch::isAbandonedTcc)
                .toList();
        List<BranchId> others = tx.aborting().branches().stream()
                .filter(b -> !b.isAbandonedTcc())
                .map(PhaseTwoBranch::id)
                .toList();
        List<Effect> forgets = forgetCommands(tx.xid(), others, context);
        return abandoned.isEmpty()
                ? TransactionStep.removed(forgets)
                : TransactionStep.to(tx.aborting().withBranches(abandoned), forgets);
    }

    /** Returns the log record for the branches' decision. */
    static LogRecord decided(PreCommitting tx, Decision decision) {
        return decision == Decision.COMMIT
                ? new LogRecord.CommitDecided(tx.xid(), tx.acceptors(), 0)
                : new LogRecord.AbortDecided(tx.xid());
    }
}
