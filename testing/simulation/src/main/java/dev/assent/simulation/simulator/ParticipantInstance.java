package dev.assent.simulation.simulator;

import dev.assent.api.InstanceId;
import dev.assent.api.ResourceName;
import dev.assent.api.TransactionId;
import dev.assent.protocol.fault.FaultPoint;
import dev.assent.protocol.rpc.Command;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/** One incarnation of a process that embeds the SDK. It serves a resource and begins transactions. */
final class ParticipantInstance extends Actor {
    private static final long POLL_NANOS = 20 * ModelParameters.MILLI;

    final ServiceSlot slot;
    final InstanceId instance;
    final NodeSessions sessions;
    final SimulatedBranchDriver branches;
    final SimulatedInitiatorDriver initiators;
    final CallHandler calls;
    /** The outgoing calls that await a response. */
    final Set<ServiceCall> callsMade = new LinkedHashSet<>();

    private final Set<Integer> readyOnce = new HashSet<>();
    private long receiverPausedUntilNanos;
    private boolean isStopping;
    /** The stream whose message the receiving thread is handling. */
    private @Nullable SessionStream currentStream;
    /** Whether the participant stopped by crashing. */
    boolean hasCrashed;

    ParticipantInstance(ClusterModel model, ServiceSlot slot, int incarnation, int place) {
        super(model, slot.name + (incarnation == 0 ? "" : "." + (incarnation + 1)), place);
        this.slot = slot;
        this.instance = instance(slot.index, incarnation);
        if (model.faults.level(FaultKind.CLOCK) != FaultKind.Level.OFF) {
            setDrift(model.random.between(RandomPurpose.MODEL, rng, -3, 3));
        }
        this.sessions = new NodeSessions(this);
        this.branches = new SimulatedBranchDriver(this);
        this.initiators = new SimulatedInitiatorDriver(this);
        this.calls = new CallHandler(this);
    }

    static InstanceId instance(int slot, int incarnation) {
        return new InstanceId(("p" + slot + "l" + incarnation + "xxxxxxxxxxxx").substring(0, InstanceId.LENGTH));
    }

    List<ResourceName> resources() {
        return slot.databases.stream().map(database -> database.resource).toList();
    }

    void start() {
        sessions.start();
        branches.start();
    }

    /** Stops the participant immediately. Its databases notice the lost connections later. */
    void crash() {
        if (!isAlive) {
            return;
        }
        isAlive = false;
        hasCrashed = true;
        model.trace(this, () -> "stops");
        slot.databases.forEach(database -> database.clientDied(this));
        gone();
    }

    private void gone() {
        sessions.processDied();
        callsMade.forEach(ServiceCall::callerGone);
    }

    /**
     * Stops gracefully. Waits a while for the decisions of prepared branches, disconnects from every node, lets running
     * operations finish, and closes its connections.
     *
     * @param then runs after the stop, unless the participant crashes first
     */
    void stopGracefully(Runnable then) {
        if (!isAlive || isStopping) {
            return;
        }
        isStopping = true;
        model.trace(this, () -> "begins to stop");
        long timeout = model.random.between(RandomPurpose.TIMED_FAULT, rng, 0, 2_000) * ModelParameters.MILLI;
        awaitDecisions(model.nowNanos + timeout, branches.prepared(), then);
    }

    /**
     * Waits for decisions until the deadline, then disconnects.
     *
     * @param awaited the branches that were prepared when the wait began
     */
    private void awaitDecisions(long untilNanos, List<LocalTransaction> awaited, Runnable then) {
        boolean isInDoubt = !branches.prepared().isEmpty();
        if (isInDoubt && model.nowNanos < untilNanos) {
            model.after(POLL_NANOS, this, () -> awaitDecisions(untilNanos, awaited, then));
            return;
        }
        // A heuristic completion or a lost prepare does not count as an awaited decision.
        boolean isDecided = !isInDoubt && awaited.stream().anyMatch(LocalTransaction::isCommittedAsDecided);
        model.trace(this, () -> "disconnects gracefully");
        sessions.disconnect();
        long later = model.random.between(RandomPurpose.TIMED_FAULT, rng, 0, 500) * ModelParameters.MILLI;
        model.after(later, this, () -> close(isDecided, then));
    }

    private void close(boolean isDecided, Runnable then) {
        isAlive = false;
        model.trace(this, () -> "stops gracefully");
        if (!branches.prepared().isEmpty()) {
            model.goals.reach(CoverageGoal.LEFT_IN_DOUBT);
        } else if (isDecided) {
            model.goals.reach(CoverageGoal.LEFT_AFTER_DECISION);
        }
        slot.databases.forEach(database -> database.clientLeft(this));
        gone();
        then.run();
    }

    /** Returns whether the participant is stopping gracefully. */
    boolean isStopping() {
        return isStopping;
    }

    /** Possibly crashes the participant between two steps that have no fault point. Returns whether it has stopped. */
    boolean maybeCrash(RandomStream of) {
        if (isAlive && model.faults.shouldInject(FaultKind.PROCESS_CRASH_AT_STEP, of)) {
            model.outside.crash(slot, this);
        }
        return !isAlive;
    }

    @Override
    void clockJumped() {
        branches.wake();
        initiators.wake();
    }

    /**
     * Executes a step as the fault effect prescribes.
     *
     * @param failed runs instead of the step if the fault is an exception
     */
    void execute(FaultEffect fault, Runnable step, Runnable failed) {
        switch (fault.kind()) {
            case PROCEEDS -> step.run();
            case DELAYED -> model.after(fault.nanos(), this, step);
            case FAILS -> failed.run();
            case DUPLICATED -> {
                step.run();
                if (isAlive) {
                    step.run();
                }
            }
            case CRASHED, DROPPED -> {
                // The step does not run.
            }
        }
    }

    // ---- messages from the cluster ----

    /** Handles a message. One thread handles the messages of all nodes, so a pause delays all of them. */
    void receive(SessionStream from, BooleanSupplier handler) {
        if (receiverPausedUntilNanos > model.nowNanos) {
            model.at(receiverPausedUntilNanos, this, () -> receive(from, handler));
        } else {
            goOn(from, handler);
        }
    }

    private void goOn(SessionStream from, BooleanSupplier handler) {
        currentStream = from;
        if (!handler.getAsBoolean()) {
            from.onHandlerFailure();
        }
    }

    /**
     * Visits a fault point on the receiving thread.
     *
     * @return false if the thread threw, which breaks the stream; an exception after a delay breaks it too
     */
    boolean receiveAt(FaultPoint point, @Nullable TransactionId xid, BooleanSupplier then) {
        FaultEffect fault = model.points.at(this, point, xid);
        return switch (fault.kind()) {
            case PROCEEDS -> then.getAsBoolean();
            case DUPLICATED -> then.getAsBoolean() && isAlive && then.getAsBoolean();
            case DELAYED -> {
                receiverPausedUntilNanos = model.nowNanos + fault.nanos();
                SessionStream from = Objects.requireNonNull(
                        currentStream, "Only a message from a stream can reach this fault point");
                model.at(receiverPausedUntilNanos, this, () -> goOn(from, then));
                yield true;
            }
            case FAILS -> false;
            case CRASHED, DROPPED -> true;
        };
    }

    /**
     * Handles a command for a branch or the initiator.
     *
     * @return false if a fault made it throw
     */
    boolean onCommand(int shard, Command command) {
        model.trace(this, () -> "receives " + command);
        if (command instanceof Command.Lease lease) {
            initiators.leased(shard, lease);
            return true;
        } else if (command instanceof Command.Draining draining) {
            initiators.draining(shard, draining);
            return true;
        }
        return branches.onCommand(command);
    }

    /**
     * Handles a shard's leader that is ready and reachable.
     *
     * @return false if a fault made it throw
     */
    boolean leaderReady(int shard, long term) {
        if (readyOnce.add(shard)) {
            return ready(shard, term);
        }
        return receiveAt(FaultPoint.SESSION_LOST, null, () -> ready(shard, term));
    }

    private boolean ready(int shard, long term) {
        branches.leaderReady(shard, term);
        initiators.leaderReady(shard, term);
        return true;
    }
}
