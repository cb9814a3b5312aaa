package dev.assent.simulation.simulator;

import dev.assent.api.InstanceId;
import dev.assent.protocol.coordinator.Effect;
import dev.assent.protocol.coordinator.Input;
import dev.assent.protocol.coordinator.RequestId;
import dev.assent.protocol.fault.FaultPoint;
import dev.assent.protocol.rpc.Answer;
import dev.assent.protocol.rpc.Command;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** One incarnation of a coordinator node, with a replica of each shard and the participants' streams. */
final class SimulatedNode extends Actor {
    final NodeSlot slot;
    final ShardReplica[] replicas;
    final UnaryCalls calls;
    final InFlightAtCrash inFlightAtCrash;
    private final long[] leads;
    private final Map<InstanceId, SessionStream> streams = new LinkedHashMap<>();
    private boolean isLogBroken;
    private boolean isEnding;
    private boolean isStopRequested;
    private boolean isDrainingToStop;
    private final Set<ShardReplica> draining = new LinkedHashSet<>();
    /** The replicas that led when the stop was requested and that have no successor yet. */
    private final Set<ShardReplica> toHandOver = new LinkedHashSet<>();

    private boolean hasHandedOver;
    private long forcedAtNanos;

    SimulatedNode(ClusterModel model, NodeSlot slot, long incarnation) {
        super(model, slot.id + (incarnation == 1 ? "" : "." + incarnation), slot.place, incarnation);
        this.slot = slot;
        if (model.faults.level(FaultKind.CLOCK) != FaultKind.Level.OFF) {
            setDrift(model.random.between(RandomPurpose.MODEL, rng, -3, 3));
        }
        this.calls = new UnaryCalls(this);
        this.inFlightAtCrash = new InFlightAtCrash(model.goals);
        this.replicas = new ShardReplica[model.parameters.shards()];
        this.leads = new long[replicas.length];
        for (int i = 0; i < replicas.length; i++) {
            replicas[i] = new ShardReplica(this, model.groups.get(i), incarnation);
        }
    }

    void start() {
        for (ShardReplica replica : replicas) {
            replica.group.onReplicaBack(replica);
        }
    }

    /** Stops the node immediately. None of its pending events runs. */
    void crash() {
        if (!isAlive) {
            return;
        }
        isAlive = false;
        model.trace(this, () -> "stops");
        boolean isHandedOver = hasHandedOver && toHandOver.isEmpty() && !isLogBroken;
        if (isHandedOver && Arrays.stream(replicas).noneMatch(ShardReplica::actsAsLeader)) {
            model.goals.reach(CoverageGoal.LEADERSHIP_HANDED_OVER);
        }
        for (SessionStream stream : List.copyOf(streams.values())) {
            stream.nodeDied();
        }
        for (ShardReplica replica : replicas) {
            replica.group.died(replica);
            replica.shardLoop.nodeDied();
            if (replica.actsAsLeader()) {
                replica.group.electSoon(150, 1_000);
            }
        }
    }

    /** Stops the node gracefully: it drains its shards, transfers their leaderships and exits a while later. */
    void stopGracefully() {
        if (!isEnding && !isDrainingToStop) {
            isDrainingToStop = true;
            Arrays.stream(replicas).forEach(this::drain);
        }
    }

    /** Drains a shard, and then tries to transfer its leadership. */
    void drain(ShardReplica replica) {
        long timeoutMillis = model.random.between(RandomPurpose.TIMED_FAULT, rng, 0, 8_000);
        draining.add(replica);
        replica.shardLoop.offer(new Input.DrainRequested(timeoutMillis * ModelParameters.MILLI));
    }

    /** Handles the end of a drain. */
    void drained(ShardReplica replica, Effect.Drained result) {
        model.trace(this, () -> "has drained shard " + replica.group.shard + ": " + result);
        draining.remove(replica);
        if (result.undecided() > 0) {
            model.goals.reach(CoverageGoal.DRAIN_TIMED_OUT);
        } else if (replica.core.isReady() && result.busy().isEmpty()) {
            model.goals.reach(CoverageGoal.SHARD_DRAINED);
        }
        if (isDrainingToStop) {
            if (draining.isEmpty() && !isEnding) {
                handOverAndExit();
            }
        } else if (replica.actsAsLeader()) {
            if (model.random.chance(RandomPurpose.TIMED_FAULT, rng, 70)) {
                replica.requestYield();
                replica.group.electSoon(0, 50);
            }
            // The transfer may fail.
            model.after(ModelParameters.SECOND, this, () -> {
                if (draining.isEmpty() && !isDrainingToStop) {
                    replica.shardLoop.offer(new Input.DrainCanceled());
                }
            });
        }
    }

    private void handOverAndExit() {
        model.trace(this, () -> "begins to stop");
        isStopRequested = true;
        for (ShardReplica replica : replicas) {
            if (replica.actsAsLeader()) {
                toHandOver.add(replica);
                replica.requestYield();
                replica.group.electSoon(0, 300);
            }
        }
        endsSoon();
    }

    /** Records that another node has taken over from this replica. */
    void succeeded(ShardReplica replica) {
        hasHandedOver |= toHandOver.remove(replica);
    }

    /** Returns whether the node is stopping on request instead of crashing. */
    boolean isStoppingGracefully() {
        return isStopRequested && !isLogBroken;
    }

    /** Makes all logs of the node unwritable. Its shard loops fail one by one, and then the node stops. */
    void breakLog() {
        if (isLogBroken) {
            return;
        }
        isLogBroken = true;
        model.trace(this, () -> "can no longer write its log");
        for (ShardReplica replica : replicas) {
            replica.logBroken();
        }
        endsSoon();
    }

    /** Schedules the node's exit. Only a restart can recover a stopped shard. */
    void endsSoon() {
        isEnding = true;
        long later = model.random.between(RandomPurpose.TIMED_FAULT, rng, 0, 3_000) * ModelParameters.MILLI;
        model.after(later, model.outside, () -> {
            if (isAlive) {
                model.outside.crash(slot);
            }
        });
    }

    /** Syncs the entries that were written to a shard's log. */
    void forcesLog(int shard) {
        FaultEffect fault = model.points.atShard(this, FaultPoint.LOG_BEFORE_FORCE, shard);
        if (fault.kind() == FaultEffect.Kind.FAILS) {
            breakLog();
        } else if (fault.kind() == FaultEffect.Kind.DELAYED) {
            forcedAtNanos = Math.max(forcedAtNanos, model.nowNanos + fault.nanos());
        }
    }

    /** Returns whether the node's writes are synced and count toward a commit. */
    boolean hasForced() {
        return forcedAtNanos <= model.nowNanos;
    }

    /** Returns whether the node is about to exit. */
    boolean isEnding() {
        return isEnding || isDrainingToStop;
    }

    boolean isLogBroken() {
        return isLogBroken;
    }

    /** Returns whether the node's replicas take part in elections and commits. */
    boolean isServingRaft() {
        return isAlive && !isLogBroken && pausedUntilNanos <= model.nowNanos;
    }

    @Override
    void clockJumped() {
        for (ShardReplica replica : replicas) {
            replica.shardLoop.wake();
        }
    }

    // ---- streams ----

    /** Accepts a new stream. */
    void opened(SessionStream stream) {
        SessionStream replaced = streams.put(stream.process.instance, stream);
        ParticipantInstance process = stream.process;
        offerToAll(new Input.SessionOpened(
                process.instance,
                process.slot.name,
                process.resources(),
                process.slot.allowsSecondInstance ? process.resources() : List.of()));
        if (replaced != null) {
            replaced.replaced();
        }
        stream.welcome(leads.clone());
    }

    /** Closes a stream. Returns false if another stream has replaced it or it was never open here. */
    boolean closed(SessionStream stream, boolean isGraceful) {
        boolean wasOpen = streams.remove(stream.process.instance, stream);
        if (wasOpen) {
            offerToAll(new Input.SessionClosed(stream.process.instance, isGraceful));
        }
        return wasOpen;
    }

    private void offerToAll(Input input) {
        for (ShardReplica replica : replicas) {
            replica.shardLoop.offer(input);
        }
    }

    void onHeartbeat(SessionStream stream, int exceptShard) {
        if (streams.get(stream.process.instance) == stream) {
            for (ShardReplica replica : replicas) {
                if (replica.group.shard != exceptShard) {
                    replica.shardLoop.offer(new Input.SessionRenewed(stream.process.instance));
                }
            }
        }
    }

    /** Delivers an input from a stream to one shard. */
    void arrived(SessionStream stream, int shard, Input input) {
        if (streams.get(stream.process.instance) == stream) {
            handOver(stream.process, shard, input);
        }
    }

    void handOver(ParticipantInstance from, int shard, Input input) {
        replicas[shard].shardLoop.offer(new Input.SessionRenewed(from.instance));
        replicas[shard].shardLoop.offer(input);
    }

    // ---- outputs of the shards ----

    /** Sends a command. Returns false if the participant has no stream. */
    boolean send(InstanceId to, int shard, Command command) {
        SessionStream stream = streams.get(to);
        if (model.forger.isAnswerToForgery(command) || stream == null) {
            return false;
        }
        stream.send(shard, command);
        return true;
    }

    void reply(RequestId request, Answer answer) {
        if (request.origin().equals(UnaryCalls.ORIGIN)) {
            calls.answered(request.number(), answer);
            return;
        }
        for (SessionStream stream : streams.values()) {
            if (stream.process.instance.incarnation().equals(request.origin())) {
                stream.answer(request.number(), answer);
                return;
            }
        }
    }

    void announceReady(int shard, long term) {
        leads[shard] = term;
        boolean isFirst = true;
        for (SessionStream stream : List.copyOf(streams.values())) {
            if (!isFirst && model.faults.shouldInject(FaultKind.NODE_CRASH_AT_STEP, rng)) {
                inFlightAtCrash.announcement(shard, term);
                model.outside.crash(slot);
                return;
            }
            isFirst = false;
            stream.announce(shard, term);
        }
    }

    void announceLost(int shard) {
        leads[shard] = 0;
    }

    /** Returns the term in which the node announces itself as the shard's leader, or 0. */
    long leads(int shard) {
        return leads[shard];
    }
}
