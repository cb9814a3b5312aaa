package dev.assent.simulation.simulator;

import dev.assent.api.AbortReason;
import dev.assent.api.TransactionId;
import dev.assent.protocol.AbortCause;
import dev.assent.protocol.initiator.InitiatorInput;
import dev.assent.protocol.rpc.Answer;
import dev.assent.protocol.rpc.Request;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * An application that begins and completes its transaction with unary calls, using an ID from the leader. It tries one
 * node after another until it has an outcome. The checker verifies that its answers are consistent.
 */
final class UnaryInitiator implements InitiatorApi {
    private static final int MAX_BEGIN_ATTEMPTS = 8;

    private final ParticipantInstance process;
    private final TransactionRun run;
    private final ClusterModel model;
    private @Nullable TransactionId begun;
    private boolean isSettled;
    private boolean isGivenUp;

    UnaryInitiator(ParticipantInstance process, TransactionRun run) {
        this.process = process;
        this.run = run;
        this.model = process.model;
    }

    // ---- begin ----

    void begin() {
        int shard = model.random.below(RandomPurpose.WORK, run.rng, model.groups.size());
        begin(shard, 0);
    }

    private void begin(int shard, int attempt) {
        if (begun != null) {
            return;
        }
        if (attempt == MAX_BEGIN_ATTEMPTS) {
            model.goals.reach(CoverageGoal.BEGIN_FAILED);
            isGivenUp = true;
            run.beginFailed();
            return;
        }
        call(shard, attempt, new Request.Begin(Optional.empty(), model.parameters.timeoutNanos()));
        model.after(pauseNanos(), process, () -> begin(shard, attempt + 1));
    }

    private void begun(TransactionId xid) {
        if (begun == null && !isGivenUp) {
            begun = xid;
            model.trace(process, () -> "begins " + xid + " with a unary call");
            model.goals.reach(CoverageGoal.BEGUN_BY_CALL);
            run.begun(process, xid);
        } else if (!xid.equals(begun)) {
            // A retry began a second transaction, which stays unused.
            model.goals.reach(CoverageGoal.BEGUN_TWICE_BY_CALL);
            if (model.random.chance(RandomPurpose.WORK, run.rng, 50)) {
                AbortCause cause = AbortCause.of(AbortReason.ROLLED_BACK, "begun twice");
                call(xid.shard(), 0, new Request.Rollback(xid, cause));
            }
        }
    }

    @Override
    public void seen(TransactionId xid) {
        // The leader issued the ID itself, so it already knows the transaction.
    }

    // ---- completion ----

    @Override
    public void ask(InitiatorInput input) {
        if (input instanceof InitiatorInput.CommitRequested it) {
            drive(it.xid().shard(), 0, new Request.Commit(it.xid(), it.mode(), it.callCounts()));
        } else if (input instanceof InitiatorInput.RollbackRequested it) {
            drive(it.xid().shard(), 0, new Request.Rollback(it.xid(), it.cause()));
        }
    }

    private void drive(int shard, int attempt, Request request) {
        if (!isSettled) {
            call(shard, attempt, request);
            model.after(pauseNanos(), process, () -> drive(shard, attempt + 1, request));
        }
    }

    private long pauseNanos() {
        return model.random.between(RandomPurpose.WORK, run.rng, 50, 1_000) * ModelParameters.MILLI;
    }

    /** Sends a request to the leader on every third attempt, and otherwise to a random node. */
    private void call(int shard, int attempt, Request request) {
        SimulatedNode leader = attempt % 3 == 0 ? model.operators.leader(shard) : null;
        SimulatedNode to = leader != null
                ? leader
                : model.nodes
                        .get(model.random.below(RandomPurpose.WORK, run.rng, model.nodes.size()))
                        .node();
        if (to != null) {
            model.trace(process, () -> "calls " + to + ": " + request);
            to.calls.call(process, shard, request, run.rng, answer -> answered(request, answer));
        }
    }

    private void answered(Request request, Answer answer) {
        model.trace(process, () -> "receives " + answer);
        TransactionId about = MessageIds.xidOf(request);
        if (answer instanceof Answer.Begun it) {
            begun(it.xid());
        } else if (about != null && isFinal(answer)) {
            isSettled |= about.equals(begun);
            model.checker.onAnswer(about, answer, process);
        }
    }

    private static boolean isFinal(Answer answer) {
        if (answer instanceof Answer.Refused refused) {
            return refused.reason() != Answer.Reason.NOT_LEADER
                    && refused.reason() != Answer.Reason.DRAINING
                    && refused.reason() != Answer.Reason.TOO_MANY_TRANSACTIONS;
        }
        return !(answer instanceof Answer.Pending);
    }
}
