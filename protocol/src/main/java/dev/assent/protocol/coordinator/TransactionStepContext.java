package dev.assent.protocol.coordinator;

import dev.assent.api.BranchId;
import dev.assent.api.InstanceId;
import dev.assent.api.TransactionId;
import dev.assent.protocol.AbortCause;
import dev.assent.protocol.coordinator.Effect.Reply;
import dev.assent.protocol.coordinator.Effect.Send;
import dev.assent.protocol.coordinator.PhaseTwoBranch.Progress;
import dev.assent.protocol.coordinator.Transaction.Committing;
import dev.assent.protocol.coordinator.Transaction.Ending;
import dev.assent.protocol.rpc.Answer;
import dev.assent.protocol.rpc.Command;
import dev.assent.protocol.rpc.Command.BranchAnswer;
import dev.assent.protocol.rpc.Command.EnlistRefused;
import dev.assent.protocol.rpc.Command.Refusal;
import dev.assent.protocol.rpc.Command.Verdict;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * The leader state that a transaction's transitions can read, with helpers that build answers and commands from it.
 *
 * @param term the term in which this core leads
 * @param hasRoom whether aborted transactions may stay in memory for their failing Cancels
 */
record TransactionStepContext(
        ShardSettings settings,
        ReplicatedState state,
        InstanceRegistry instances,
        TransactionHistory history,
        long term,
        boolean hasRoom,
        long nowNanos) {
    private static final int SPREAD = 1 << 20;

    TransactionStepContext withRoom(boolean isAvailable) {
        return new TransactionStepContext(settings, state, instances, history, term, isAvailable, nowNanos);
    }

    /** Returns COMMITTED, unless a heuristic or an abandoned branch overrides it. */
    Answer committed(TransactionId xid, List<BranchId> unacknowledged) {
        return heuristicOr(xid, new Answer.Committed(unacknowledged));
    }

    /** Returns the answer for a commit in progress. An abandoned branch that has acknowledged is not a hazard. */
    Answer committed(Committing tx) {
        return heuristicOr(
                tx.xid(),
                new Answer.Committed(tx.branchIds(PhaseTwoBranch::isAwaited)),
                tx.branchIds(PhaseTwoBranch::isAcknowledged));
    }

    /** Returns the answer for a commit that every branch has acknowledged. */
    Answer committed(Ending tx) {
        return heuristicOr(tx.xid(), new Answer.Committed(List.of()), tx.branches());
    }

    /** Returns ABORTED, unless a heuristic or an abandoned branch overrides it. */
    Answer aborted(TransactionId xid, AbortCause cause) {
        return heuristicOr(xid, new Answer.Aborted(cause));
    }

    /** Returns MIXED or HAZARD while a heuristic or an abandonment is unsettled, and the given answer otherwise. */
    Answer heuristicOr(TransactionId xid, Answer otherwise) {
        return heuristicOr(xid, otherwise, List.of());
    }

    private Answer heuristicOr(TransactionId xid, Answer otherwise, List<BranchId> acknowledged) {
        List<LogRecord.HeuristicFound> differing = state.heuristics(xid);
        if (!differing.isEmpty()) {
            return new Answer.Mixed(
                    differing.stream().map(LogRecord.HeuristicFound::branch).toList());
        }
        List<BranchId> abandoned = new ArrayList<>();
        for (LogRecord.Abandoned abandonment : state.abandonments(xid)) {
            if (!acknowledged.contains(abandonment.branch())) {
                abandoned.add(abandonment.branch());
            }
        }
        return abandoned.isEmpty() ? otherwise : new Answer.Hazard(abandoned);
    }

    /**
     * Sends the phase-two command to the selected branches that have not responded. An abandoned TCC branch receives
     * ABANDON instead, because its Confirm or Cancel may never succeed and must not run unexpectedly later.
     *
     * @param earlierAttempts the number of earlier sends
     * @param commandFor builds the command for the other branches
     */
    List<Effect> send(
            TransactionId xid,
            List<PhaseTwoBranch> branches,
            Predicate<PhaseTwoBranch> which,
            int earlierAttempts,
            Function<BranchId, Command> commandFor) {
        List<Effect> effects = new ArrayList<>();
        for (PhaseTwoBranch branch : branches) {
            boolean isOpen = branch.progress() == Progress.SENT || branch.progress() == Progress.ABANDONED;
            if (isOpen && which.test(branch)) {
                Command command = branch.isAbandonedTcc()
                        ? new BranchAnswer(xid, branch.id(), Verdict.ABANDON)
                        : commandFor.apply(branch.id());
                int attempts = branch.hasVoted() ? earlierAttempts : 0;
                effects.addAll(send(branch.owner(), branch.id(), command, attempts));
            }
        }
        return effects;
    }

    /**
     * Returns whether a reconnected instance should complete the branch: it is the owner, or the substitute for a dead
     * owner. Any other substitute already has the command, and must not receive it again whenever an instance of its
     * service connects. If that substitute is also dead but undetected, the branch waits for a retry, which goes to a
     * different instance each time.
     */
    boolean isResponsibleFor(InstanceId reconnected, PhaseTwoBranch branch) {
        InstanceId owner = branch.owner();
        return owner.equals(reconnected)
                || (branch.hasVoted()
                        && responsibleInstance(branch.id(), owner)
                                .filter(reconnected::equals)
                                .isPresent());
    }

    /**
     * Returns the first recipient for a branch: its owner or, if the owner is dead, another instance of its resource.
     */
    Optional<InstanceId> responsibleInstance(BranchId branch, InstanceId owner) {
        return instances.isLost(owner)
                ? instances.anotherInstance(branch.resource(), owner, spread(branch))
                : Optional.of(owner);
    }

    /** Sends a command to a branch for the first time. */
    List<Effect> send(BranchId branch, Command command) {
        return send(branch, command, 0);
    }

    /** Sends a command to a branch's owner and, if needed, to another instance of its resource. */
    List<Effect> send(BranchId branch, Command command, int earlierAttempts) {
        return send(branch.instance(), branch, command, earlierAttempts);
    }

    /**
     * Sends a command to the owner. Also sends it to another instance of the resource if the owner is dead or did not
     * respond earlier. Both may execute it, and every result of that race is an acknowledgement.
     *
     * @param earlierAttempts the number of earlier sends
     */
    private List<Effect> send(InstanceId owner, BranchId branch, Command command, int earlierAttempts) {
        List<Effect> sends = new ArrayList<>(2);
        boolean isOwnerLost = instances.isLost(owner);
        if (!isOwnerLost) {
            sends.add(new Send(owner, command));
        }
        if (isOwnerLost || earlierAttempts > 0) {
            instances
                    .anotherInstance(branch.resource(), owner, earlierAttempts + spread(branch))
                    .ifPresent(other -> sends.add(new Send(other, command)));
        }
        return sends;
    }

    /** Returns an offset that distributes TCC branches, which have no owner, over the instances of their resource. */
    private static int spread(BranchId branch) {
        return branch.isTcc() ? (int) (branch.number() % SPREAD) : 0;
    }

    static Send refuse(InstanceId instance, TransactionId xid, BranchId branch, Refusal refusal) {
        return new Send(instance, new EnlistRefused(xid, branch, refusal));
    }

    static Send acknowledge(InstanceId instance, TransactionId xid, BranchId branch) {
        return new Send(instance, new Command.EnlistAcknowledged(xid, branch));
    }

    static Send answer(InstanceId instance, TransactionId xid, BranchId branch, Verdict verdict) {
        return new Send(instance, new BranchAnswer(xid, branch, verdict));
    }

    /** Refuses an operator's request that does not apply to the current state. */
    static Reply notApplicable(RequestId request, String reason) {
        return new Reply(request, new Answer.Refused(Answer.Reason.NOT_APPLICABLE, 0, reason));
    }

    static Reply staleBegin(RequestId request, TransactionId xid) {
        return new Reply(
                request,
                new Answer.Refused(
                        Answer.Reason.STALE_BEGIN, 0, "cannot begin transaction " + xid + ": its ID was already used"));
    }
}
