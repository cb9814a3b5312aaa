package dev.assent.simulation.simulator;

import dev.assent.api.AbortReason;
import dev.assent.api.TransactionId;
import dev.assent.protocol.AbortCause;
import dev.assent.protocol.fault.FaultPoint;
import dev.assent.protocol.initiator.InitiatorCore;
import dev.assent.protocol.initiator.InitiatorEffect;
import dev.assent.protocol.initiator.InitiatorInput;
import dev.assent.protocol.rpc.Answer;
import dev.assent.protocol.rpc.Command;
import dev.assent.protocol.rpc.IdRange;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/** Drives the initiator core of one participant, as the SDK's driver does. */
final class SimulatedInitiatorDriver implements InitiatorApi {
    private static final int WASTED_AT_A_TIME = 32;

    private static final long BEGIN_TIMEOUT_NANOS = 3 * ModelParameters.SECOND;
    final InitiatorCore core;
    private final ParticipantInstance process;
    private final ClusterModel model;
    private final WakeUpTimer alarm;
    private final ArrayDeque<InitiatorInput> waiting = new ArrayDeque<>();
    private final Map<Long, TransactionRun> beginning = new HashMap<>();
    private final Map<TransactionId, TransactionRun> begun = new HashMap<>();
    private boolean isBusy;
    /** The number of empty transactions that are still to begin. */
    private int toWaste;

    private final Set<TransactionId> wasted = new HashSet<>();

    SimulatedInitiatorDriver(ParticipantInstance process) {
        this.process = process;
        this.model = process.model;
        this.core = new InitiatorCore(ClusterModel.CLUSTER, process.instance, model.parameters.initiator());
        this.alarm = new WakeUpTimer(process, this::tick);
    }

    void wake() {
        alarm.set(model.nowNanos);
    }

    private void tick() {
        if (core.nextDeadlineNanos() <= process.clockNanos()) {
            give(new InitiatorInput.Tick());
        } else {
            alarm.set(process.virtualNanos(core.nextDeadlineNanos()));
        }
    }

    // ---- the application ----

    /** Uses up IDs: begins this many transactions, a few at a time, and rolls each back unused. */
    void useUp(int count) {
        model.trace(process, () -> "uses up " + count + " IDs");
        toWaste = count;
        for (int i = 0; i < WASTED_AT_A_TIME && process.isAlive; i++) {
            waste();
        }
    }

    private void waste() {
        if (toWaste > 0) {
            toWaste--;
            // Negative tokens cannot collide with those of real transactions.
            give(new InitiatorInput.BeginRequested(
                    -1L - toWaste, model.parameters.timeoutNanos(), BEGIN_TIMEOUT_NANOS));
        }
    }

    void begin(TransactionRun run) {
        beginning.put((long) run.plan.number(), run);
        give(new InitiatorInput.BeginRequested(
                run.plan.number(), model.parameters.timeoutNanos(), BEGIN_TIMEOUT_NANOS));
    }

    @Override
    public void seen(TransactionId xid) {
        give(new InitiatorInput.XidExposed(xid));
    }

    @Override
    public void ask(InitiatorInput request) {
        if (request instanceof InitiatorInput.CommitRequested commit) {
            FaultEffect fault = model.points.at(process, FaultPoint.COMMIT_BEFORE_SEND, commit.xid());
            if (fault.kind() == FaultEffect.Kind.FAILS || fault.kind() == FaultEffect.Kind.DROPPED) {
                stopWaiting(commit.xid());
            }
            process.execute(fault, () -> give(request), () -> {});
        } else {
            give(request);
        }
    }

    /** Records that the application no longer expects an answer, because its request threw or was lost. */
    private void stopWaiting(TransactionId xid) {
        TransactionRun run = begun.get(xid);
        if (run != null) {
            run.givesUp();
        }
    }

    // ---- the coordinator ----

    void leased(int shard, Command.Lease lease) {
        give(new InitiatorInput.Leased(shard, lease));
    }

    void draining(int shard, Command.Draining message) {
        give(new InitiatorInput.DrainAnnounced(shard, message));
    }

    void answered(long number, Answer answer) {
        model.trace(process, () -> "receives answer #" + number + " " + answer);
        give(new InitiatorInput.Answered(number, answer));
    }

    void leaderReady(int shard, long term) {
        give(new InitiatorInput.LeaderReady(shard, term));
    }

    private void give(InitiatorInput input) {
        waiting.add(input);
        if (isBusy) {
            return;
        }
        isBusy = true;
        while (!waiting.isEmpty() && process.isAlive) {
            InitiatorInput next = waiting.remove();
            if (wasted.isEmpty()) {
                // Recording scans all open transactions, which is too slow while IDs are being used up.
                model.coverage.before(core, next);
            }
            for (InitiatorEffect effect : core.on(next, process.clockNanos())) {
                if (isStep(effect) && process.maybeCrash(rngOf(effect))) {
                    return;
                }
                execute(effect);
                if (!process.isAlive) {
                    return;
                }
            }
        }
        isBusy = false;
        if (process.isAlive) {
            alarm.set(process.virtualNanos(core.nextDeadlineNanos()));
        }
    }

    private static boolean isStep(InitiatorEffect effect) {
        return effect instanceof InitiatorEffect.SendRequest || effect instanceof InitiatorEffect.SendNotice;
    }

    private RandomStream rngOf(InitiatorEffect effect) {
        if (effect instanceof InitiatorEffect.SendRequest ask) {
            return model.checker.rngOfMessage(ask.request(), process.rng);
        }
        return effect instanceof InitiatorEffect.SendNotice send
                ? model.checker.rngOfMessage(send.notice(), process.rng)
                : process.rng;
    }

    private void execute(InitiatorEffect effect) {
        if (effect instanceof InitiatorEffect.SendNotice send) {
            process.sessions.send(send.shard(), send.notice());
        } else if (effect instanceof InitiatorEffect.SendRequest ask) {
            process.sessions.ask(ask.shard(), ask.number(), ask.request());
        } else if (effect instanceof InitiatorEffect.Begun it) {
            begun(it.token(), it.xid());
        } else if (effect instanceof InitiatorEffect.XidReplaced anew) {
            begunAnew(anew);
        } else if (effect instanceof InitiatorEffect.BeginFailed failed) {
            model.goals.reach(CoverageGoal.BEGIN_FAILED);
            TransactionRun run = beginning.remove(failed.token());
            if (run != null) {
                run.beginFailed();
            }
        } else if (effect instanceof InitiatorEffect.Settled settled) {
            model.trace(process, () -> "learns the outcome of " + settled.xid() + ": " + settled.answer());
            settled(settled);
        }
    }

    private void begun(long token, TransactionId xid) {
        TransactionRun run = beginning.remove(token);
        model.checker.begun(xid, run);
        if (xid.seq() == IdRange.of(xid).firstSeq() + IdRange.SIZE - 1) {
            model.goals.reach(CoverageGoal.BLOCK_USED_UP);
        }
        if (token < 0) {
            wasted.add(xid);
            AbortCause cause = AbortCause.of(AbortReason.ROLLED_BACK, "the transaction was unused");
            waiting.add(new InitiatorInput.RollbackRequested(xid, cause));
            return;
        }
        model.trace(process, () -> "begins " + xid);
        if (run != null) {
            begun.put(xid, run);
            // If this throws, the application never learns the ID and never completes the transaction.
            process.execute(
                    model.points.at(process, FaultPoint.BEGIN_SENT, xid), () -> run.begun(process, xid), () -> {});
        }
    }

    private void settled(InitiatorEffect.Settled settled) {
        TransactionId xid = settled.xid();
        TransactionRun run = begun.remove(xid);
        if (run == null) {
            model.checker.onAnswer(xid, settled.answer(), process);
            if (wasted.remove(xid)) {
                waste();
            }
            return;
        }
        process.execute(
                model.points.at(process, FaultPoint.OUTCOME_BEFORE_RETURN, xid),
                () -> model.checker.onAnswer(xid, settled.answer(), process),
                run::givesUp);
        if (!process.isAlive) {
            model.goals.reach(CoverageGoal.CRASHED_WITH_THE_OUTCOME);
        }
    }

    private void begunAnew(InitiatorEffect.XidReplaced anew) {
        TransactionRun run = begun.remove(anew.stale());
        model.checker.begun(anew.fresh(), run);
        if (run != null && run.replaceId(anew.stale(), anew.fresh())) {
            begun.put(anew.fresh(), run);
        } else {
            waiting.add(new InitiatorInput.RollbackRequested(
                    anew.fresh(),
                    AbortCause.of(AbortReason.ROLLED_BACK, "the application already uses the previous ID")));
        }
    }
}
