package dev.assent.simulation.simulator;

import dev.assent.protocol.coordinator.Input;
import dev.assent.protocol.coordinator.LogRecord;
import dev.assent.protocol.coordinator.ReplicatedState;
import dev.assent.protocol.coordinator.ShardCore;
import dev.assent.protocol.coordinator.ShardIdentity;
import dev.assent.protocol.coordinator.StateSnapshot;
import dev.assent.protocol.fault.FaultPoint;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** One incarnation of a shard's replica on a node: its Raft role and its replicated state. */
final class ShardReplica {
    private static final long SNAPSHOT_AGAIN_NANOS = 5 * ModelParameters.SECOND;
    private static final long POLL_NANOS = 300 * ModelParameters.MILLI;

    final SimulatedNode node;
    final SimulatedRaftGroup group;
    final long loop;
    final ReplicatedState state;
    final ShardCore core;
    final SimulatedShardLoop shardLoop;
    final LeadershipNotifier notifier;
    final LogAppender appends;
    private final ClusterModel model;
    private final RandomStream rng;
    private final WakeUpTimer applying;
    private int applied;
    private int sinceSnapshot;
    private long knownTerm;
    private SimulatedRaftGroup.@Nullable Tail leading;
    private boolean shouldYield;
    private long heldUntilNanos;
    private long snapshotAgainAtNanos;

    ShardReplica(SimulatedNode node, SimulatedRaftGroup group, long incarnation) {
        this.node = node;
        this.group = group;
        this.loop = incarnation * 100 + node.slot.index * 10L + group.shard + 1;
        this.model = node.model;
        this.rng = RandomStream.ofIncarnation(3_000_000L + node.slot.index * 10L + group.shard, incarnation);
        NodeSlot.Disk disk = node.slot.disks[group.shard];
        this.state = ReplicatedState.of(disk.image);
        this.applied = disk.index;
        if (disk.index > 0) {
            model.goals.reach(CoverageGoal.STARTED_FROM_SNAPSHOT);
            if (!disk.image.forgotten().isEmpty()) {
                model.goals.reach(CoverageGoal.FORGOTTEN_BEFORE_START);
            }
        }
        this.core = new ShardCore(
                new ShardIdentity(
                        ClusterModel.CLUSTER, group.shard, node.slot.id, loop, HostileParticipant.secretOf(model)),
                model.parameters.shard(),
                state);
        this.shardLoop = new SimulatedShardLoop(this);
        this.notifier = new LeadershipNotifier(this, rng);
        this.appends = new LogAppender(this, rng);
        this.applying = new WakeUpTimer(node, this::apply);
    }

    /** Returns whether the replica was elected and has not learned of a later term. */
    boolean actsAsLeader() {
        return leading != null;
    }

    /** Returns the log tail of the replica's leadership, which may be outdated, or null. */
    SimulatedRaftGroup.@Nullable Tail leading() {
        return leading;
    }

    /** Returns whether another replica should take over the leadership. */
    boolean shouldYield() {
        return shouldYield;
    }

    void requestYield() {
        shouldYield = true;
    }

    int applied() {
        return applied;
    }

    // ---- leadership ----

    /** Handles an election win. The shard loop is notified when all earlier terms are applied. */
    void elected(SimulatedRaftGroup.Tail tail) {
        if (leading != null) {
            notifier.lost(knownTerm);
        }
        notifier.settle();
        leading = tail;
        knownTerm = tail.term;
        shouldYield = false;
    }

    /** Handles the election of another replica in a later term. */
    void onHigherTerm(long term) {
        if (term <= knownTerm) {
            return;
        }
        knownTerm = term;
        if (leading != null) {
            node.succeeded(this);
        }
        stopLeading();
        applySoon();
    }

    /** Steps down at the driver's request. The attempt can fail. */
    void stepDown() {
        SimulatedRaftGroup.Tail given = leading;
        if (given == null) {
            return;
        }
        if (model.faults.shouldInject(FaultKind.STEP_DOWN_FAILED, rng)) {
            model.trace(node, () -> "fails to step down in shard " + group.shard);
            return;
        }
        shouldYield = true;
        model.after(model.network.latencyNanos(rng), node, () -> {
            if (leading == given) {
                stopLeading();
            }
        });
        group.electSoon(20, 300);
    }

    private void stopLeading() {
        if (leading != null) {
            model.trace(node, () -> "no longer leads shard " + group.shard);
            leading = null;
            notifier.lost(knownTerm);
        }
    }

    /**
     * Loses and regains the leadership within one term. Raft never does this, and the shard loop must not lead again
     * after it.
     */
    void flap() {
        SimulatedRaftGroup.Tail present = leading;
        if (present != null && notifier.isWon(present.term)) {
            model.trace(node, () -> "loses shard " + group.shard + " and wins it again in the same term");
            shardLoop.lost();
            long later = model.random.between(RandomPurpose.AMOUNT, rng, 0, 200_000) * ModelParameters.MICRO;
            model.after(later, node, () -> {
                if (leading == present) {
                    shardLoop.wonAgain();
                }
            });
        }
    }

    /** Stops Raft on this node silently, and notifies the shard loop later. */
    void logBroken() {
        boolean wasLeading = leading != null;
        leading = null;
        long later = model.random.between(RandomPurpose.AMOUNT, rng, 0, 300_000) * ModelParameters.MICRO;
        model.after(later, node, shardLoop::logFailed);
        if (wasLeading) {
            group.electSoon(150, 1_000);
        }
    }

    // ---- applying ----

    void applySoon() {
        long delay = leading != null ? 20 * ModelParameters.MICRO : model.network.latencyNanos(rng);
        if (model.faults.shouldInject(FaultKind.REPLICA_LAGS, rng)) {
            delay += model.random.between(RandomPurpose.AMOUNT, rng, 5, 2_000) * ModelParameters.MILLI;
        }
        applying.set(model.nowNanos + delay);
    }

    private void apply() {
        if (applied >= group.committed.size() || node.isLogBroken() || isHeld()) {
            return;
        }
        ShardReplica leader = group.leader();
        boolean isReached = leader == this || (leader != null && model.network.passes(leader.node, node));
        if (!isReached) {
            applying.set(model.nowNanos + POLL_NANOS);
            return;
        }
        boolean mayInstall = group.committed.size() - applied > 2 && leading == null;
        if (mayInstall && leader != null && model.faults.shouldInject(FaultKind.SNAPSHOT_INSTALLED, rng)) {
            install(leader);
        }
        // Apply only the entries that were committed in a term that this replica knows.
        while (applied < group.committed.size()
                && group.committed.get(applied).committedInTerm <= knownTerm
                && node.isAlive
                && !isHeld()) {
            apply(group.committed.get(applied));
        }
    }

    /** Returns whether the applying thread is paused. */
    private boolean isHeld() {
        return heldUntilNanos > model.nowNanos;
    }

    private void hold(long nanos, Runnable then) {
        heldUntilNanos = model.nowNanos + nanos;
        model.at(heldUntilNanos, node, () -> {
            then.run();
            apply();
        });
    }

    /** Installs a snapshot. Usually that is the leader's last snapshot on disk, which can be older than its state. */
    private void install(ShardReplica leader) {
        NodeSlot.Disk shipped = leader.node.slot.disks[group.shard];
        boolean isPresent = model.random.chance(RandomPurpose.AMOUNT, rng, 30);
        int upTo = isPresent ? leader.applied : shipped.index;
        if (upTo > applied) {
            model.trace(node, () -> "installs a snapshot of shard " + group.shard + " up to entry " + upTo);
            boolean isOld = upTo < leader.applied;
            StateSnapshot image = isPresent ? leader.state.snapshot() : shipped.image;
            write(image, upTo);
            FaultEffect fault = model.points.atShard(node, FaultPoint.SNAPSHOT_INSTALLED, group.shard);
            if (fault.kind() == FaultEffect.Kind.DELAYED) {
                hold(fault.nanos(), () -> installed(image, upTo, isOld));
            } else if (fault.kind() == FaultEffect.Kind.FAILS) {
                node.breakLog();
            } else if (fault.kind().runsNow()) {
                installed(image, upTo, isOld);
            }
        }
    }

    private void installed(StateSnapshot image, int upTo, boolean isOld) {
        model.goals.reach(CoverageGoal.SNAPSHOT_INSTALLED);
        if (isOld) {
            model.goals.reach(CoverageGoal.OLD_SNAPSHOT_INSTALLED);
        }
        state.restore(image);
        applied = upTo;
        sinceSnapshot = 0;
    }

    private void apply(LogEntry entry) {
        applied++;
        List<Input.Applied> inputs = new ArrayList<>(entry.records.size());
        for (LogRecord record : entry.records) {
            if (state.cluster().isEmpty() && !(record instanceof LogRecord.ClusterCreated)) {
                throw new Violation(Violation.Invariant.AC8, record + " precedes the record that names the cluster");
            }
            boolean isValid = state.apply(entry.term, record);
            model.checker.log(group.shard).applied(entry, record, isValid, state);
            inputs.add(new Input.Applied(entry.term, record, isValid));
        }
        if (!inputs.isEmpty()) {
            shardLoop.applied(entry, inputs);
        } else if (leading != null && entry.term == leading.term) {
            notifier.ready(entry.term);
            appends.initialize();
            if (!node.isAlive) {
                return;
            }
        }
        if (state.cluster().isPresent()) {
            notifier.notifyWin();
        }
        boolean isDue =
                ++sinceSnapshot >= model.parameters.log().snapshotEntries() && snapshotAgainAtNanos <= model.nowNanos;
        if (isDue && isSnapshotOfUse()) {
            snapshot();
        }
    }

    /** Returns whether a node may restart from a snapshot or install one in this run. */
    private boolean isSnapshotOfUse() {
        return isOn(FaultKind.NODE_CRASH)
                || isOn(FaultKind.NODE_CRASH_AT_STEP)
                || isOn(FaultKind.LOG_FAILED)
                || isOn(FaultKind.SNAPSHOT_INSTALLED)
                || model.points.needSnapshots();
    }

    private boolean isOn(FaultKind kind) {
        return model.faults.level(kind) != FaultKind.Level.OFF;
    }

    /** Writes a snapshot. A failed write keeps the previous snapshot and is retried after a delay. */
    private void snapshot() {
        StateSnapshot image = state.snapshot();
        FaultEffect fault = model.points.atShard(node, FaultPoint.SNAPSHOT_BEFORE_RENAME, group.shard);
        if (fault.kind() == FaultEffect.Kind.DELAYED) {
            hold(fault.nanos(), () -> write(image, applied));
        } else if (fault.kind().runsNow()) {
            write(image, applied);
        } else {
            model.goals.reach(CoverageGoal.SNAPSHOT_NOT_WRITTEN);
            snapshotAgainAtNanos = model.nowNanos + SNAPSHOT_AGAIN_NANOS;
        }
    }

    private void write(StateSnapshot image, int upTo) {
        sinceSnapshot = 0;
        NodeSlot.Disk disk = node.slot.disks[group.shard];
        disk.image = image;
        disk.index = upTo;
    }
}
