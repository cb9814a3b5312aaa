package dev.assent.protocol.coordinator;

import dev.assent.api.InstanceId;
import dev.assent.protocol.coordinator.Effect.Send;
import dev.assent.protocol.coordinator.ThreePhaseTransaction.CollectingVotes;
import dev.assent.protocol.coordinator.ThreePhaseTransaction.PreCommitting;
import dev.assent.protocol.rpc.Command;
import dev.assent.protocol.rpc.Notice;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/**
 * Empties a leader's term before a planned leader change, which would abort every undecided transaction.
 *
 * <pre>
 * IDLE --drain requested--> PAUSED --no transaction would abort, or the timeout expires--> FINISHED
 * PAUSED --a caller has waited too long--> RESUMED --3 s later--> PAUSED
 * any phase --drain canceled--> IDLE
 * </pre>
 *
 * <p>A begin sends no message, so the leader does not know all transactions. It asks every holder of an ID range to
 * pause and to report when it has no open transaction. The last 2 s before the timeout are always paused. A single long
 * transaction or a faulty instance then cannot make the short transactions of other instances abort.
 *
 * <p>Safety never depends on this class: the term rule alone decides which transactions can commit.
 */
final class ShardDrain {
    private static final long MILLI = 1_000_000L;
    private static final long PAUSE_NANOS = 2_000 * MILLI;
    private static final long RESUME_NANOS = 3_000 * MILLI;
    private static final long RESEND_NANOS = 500 * MILLI;

    /** The drain polls, so that it adds no work to the path of a commit. */
    private static final long CHECK_NANOS = 20 * MILLI;

    private enum Phase {
        IDLE,
        PAUSED,
        RESUMED,
        FINISHED
    }

    private final Set<InstanceId> drained = new LinkedHashSet<>();
    private Phase phase = Phase.IDLE;

    /** Counts the pauses and resumptions, so that both sides can ignore late messages. */
    private long step;

    private long stepNanos;
    private long deadlineNanos;
    private long checkNanos;
    private long resendNanos;

    ShardDrain copy() {
        ShardDrain copy = new ShardDrain();
        copy.drained.addAll(drained);
        copy.phase = phase;
        copy.step = step;
        copy.stepNanos = stepNanos;
        copy.deadlineNanos = deadlineNanos;
        copy.checkNanos = checkNanos;
        copy.resendNanos = resendNanos;
        return copy;
    }

    /** Returns whether the driver still waits for {@link Effect.Drained}. */
    boolean isRunning() {
        return phase == Phase.PAUSED || phase == Phase.RESUMED;
    }

    boolean isPaused() {
        return phase == Phase.PAUSED || phase == Phase.FINISHED;
    }

    /** Starts the drain. A running drain continues with its own timeout. */
    void start(long timeoutNanos, LeaderState leader, TransactionStepContext context, List<Effect> out) {
        if (!isRunning()) {
            deadlineNanos = context.nowNanos() + timeoutNanos;
            enter(Phase.PAUSED, leader, context, out);
            check(leader, context, out);
        }
    }

    void cancel(LeaderState leader, TransactionStepContext context, List<Effect> out) {
        if (phase != Phase.IDLE) {
            enter(Phase.IDLE, leader, context, out);
        }
    }

    /** Sends the current step to an instance that may not have received it. */
    void inform(InstanceId instance, long term, List<Effect> out) {
        if (step > 0) {
            out.add(new Send(instance, new Command.Draining(term, step, isPaused())));
        }
    }

    void reported(
            InstanceId from,
            Notice.DrainReported report,
            LeaderState leader,
            TransactionStepContext context,
            List<Effect> out) {
        if (report.term() != leader.term()) {
            return;
        } else if (report.step() != step) {
            inform(from, leader.term(), out);
        } else if (report.isBlocked()) {
            callerBlocked(leader, context, out);
        } else if (phase == Phase.PAUSED && leader.leaseHolders().contains(from)) {
            drained.add(from);
        }
    }

    /** Handles a caller that cannot begin a transaction. */
    void callerBlocked(LeaderState leader, TransactionStepContext context, List<Effect> out) {
        if (phase == Phase.PAUSED && context.nowNanos() < deadlineNanos - PAUSE_NANOS) {
            enter(Phase.RESUMED, leader, context, out);
        }
    }

    /** Returns whether a begin without a leased ID must be refused. Such callers also end a long pause. */
    boolean refusesBegin(LeaderState leader, TransactionStepContext context, List<Effect> out) {
        if (isPaused() && context.nowNanos() - stepNanos >= PAUSE_NANOS) {
            callerBlocked(leader, context, out);
        }
        return isPaused();
    }

    void timerFired(LeaderState leader, TransactionStepContext context, List<Effect> out) {
        // Timers cannot be canceled, so this one may belong to an earlier drain.
        if (isRunning() && context.nowNanos() >= checkNanos) {
            check(leader, context, out);
        }
    }

    private void check(LeaderState leader, TransactionStepContext context, List<Effect> out) {
        long nowNanos = context.nowNanos();
        if (phase == Phase.RESUMED && nowNanos >= Math.min(stepNanos + RESUME_NANOS, deadlineNanos - PAUSE_NANOS)) {
            enter(Phase.PAUSED, leader, context, out);
        }
        if (phase == Phase.PAUSED) {
            List<InstanceId> busy = busyInstances(leader, context);
            if (nowNanos >= deadlineNanos
                    || (busy.isEmpty() && leader.transactions().count(ShardDrain::wouldAbort) == 0)) {
                phase = Phase.FINISHED;
                out.add(new Effect.Drained(leader.transactions().count(ShardDrain::wouldAbort), busy));
                return;
            } else if (nowNanos >= resendNanos) {
                resendNanos = nowNanos + RESEND_NANOS;
                busy.forEach(instance -> inform(instance, leader.term(), out));
            }
        }
        checkNanos = nowNanos + CHECK_NANOS;
        leader.setDrainTimer(checkNanos);
    }

    private void enter(Phase next, LeaderState leader, TransactionStepContext context, List<Effect> out) {
        phase = next;
        step++;
        stepNanos = context.nowNanos();
        resendNanos = stepNanos + RESEND_NANOS;
        drained.clear();
        leader.leaseHolders().forEach(instance -> inform(instance, leader.term(), out));
    }

    /** Returns the live instances that may have transactions of which the leader knows nothing. */
    private List<InstanceId> busyInstances(LeaderState leader, TransactionStepContext context) {
        InstanceRegistry instances = context.instances();
        return leader.leaseHolders().stream()
                .filter(holder -> !drained.contains(holder))
                .filter(holder -> instances.isConnected(holder) && !instances.isLost(holder))
                .toList();
    }

    /** Returns whether the next leader could report the transaction as aborted, because the log has no record of it. */
    private static boolean wouldAbort(Transaction tx) {
        return tx instanceof Transaction.Active
                || tx instanceof Transaction.Preparing
                || tx instanceof Transaction.Deciding
                || tx instanceof CollectingVotes
                || (tx instanceof Transaction.Ending readOnly
                        && readOnly.branches().isEmpty())
                || (tx instanceof PreCommitting started && started.stage() == PreCommitting.Stage.SUBMITTED);
    }

    /** Prints every field, or nothing if the term has had no drain. */
    @Override
    public String toString() {
        return step == 0
                ? ""
                : ", Drain[phase=" + phase + ", step=" + step + ", drained=" + drained + ", stepNanos=" + stepNanos
                        + ", deadlineNanos=" + deadlineNanos + ", checkNanos=" + checkNanos + ", resendNanos="
                        + resendNanos + "]";
    }
}
