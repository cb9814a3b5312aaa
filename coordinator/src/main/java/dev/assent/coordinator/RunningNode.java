package dev.assent.coordinator;

import dev.assent.coordinator.admin.ShardMember;
import dev.assent.coordinator.admin.ShardStatus;
import dev.assent.coordinator.api.LocalShards;
import dev.assent.coordinator.config.Member;
import dev.assent.coordinator.config.NodeConfig;
import dev.assent.coordinator.monitor.NodeMonitor;
import dev.assent.coordinator.replication.NodeMembership;
import dev.assent.coordinator.replication.RaftEndpoint;
import dev.assent.coordinator.replication.RaftNode;
import dev.assent.coordinator.replication.ReplicaHealth;
import dev.assent.coordinator.replication.ReplicaStatus;
import dev.assent.coordinator.replication.storage.NodeIdentity;
import dev.assent.coordinator.replication.storage.NodeStorage;
import dev.assent.coordinator.replication.storage.ReplicationException;
import dev.assent.coordinator.replication.storage.ShardMembers;
import dev.assent.coordinator.server.MemoryLimits;
import dev.assent.coordinator.session.ParticipantSessions;
import dev.assent.coordinator.session.StreamLimits;
import dev.assent.coordinator.session.WelcomeInfo;
import dev.assent.coordinator.shard.Clocks;
import dev.assent.coordinator.shard.LoopSettings;
import dev.assent.coordinator.shard.ShardLoop;
import dev.assent.coordinator.shard.ShardPorts;
import dev.assent.proto.net.ConnectionAdmission;
import dev.assent.protocol.coordinator.NodeId;
import dev.assent.protocol.coordinator.ShardCore;
import dev.assent.protocol.coordinator.ShardIdentity;
import dev.assent.protocol.coordinator.ShardSettings;
import dev.assent.protocol.coordinator.Timeline;
import dev.assent.protocol.coordinator.TransactionHistory;
import dev.assent.protocol.rpc.JoinKey;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/**
 * The components that run once a node belongs to a cluster: the Raft replicas, one loop per shard, and the participant
 * sessions.
 */
final class RunningNode {
    /** The number of aborted or slow transactions that a node remembers. Each takes 0.5 to 2 KB. */
    private static final int HISTORY_PER_NODE = 10_000;

    private static final int MIN_HISTORY_PER_SHARD = 100;

    private final RaftNode raft;
    private final List<ShardLoop> loops;
    private final ParticipantSessions sessions;
    private final LeadershipHandover handover;

    private RunningNode(RaftNode raft, List<ShardLoop> loops, ParticipantSessions sessions, Duration drainTimeout) {
        this.handover = new LeadershipHandover(loops, drainTimeout);
        this.raft = raft;
        this.loops = List.copyOf(loops);
        this.sessions = sessions;
    }

    /**
     * Starts all components.
     *
     * @param endpoint the address for Raft peers
     * @param memoryLimits the memory budget and the registry of pending unary calls
     * @param onStopped receives the reason when a shard stops permanently
     * @throws ReplicationException if the logs cannot be opened; nothing is left running
     */
    static RunningNode start(
            NodeConfig config,
            NodeStorage storage,
            RaftEndpoint endpoint,
            NodeHooks hooks,
            NodeMonitor monitor,
            MemoryLimits memoryLimits,
            Consumer<String> onStopped)
            throws ReplicationException {
        RaftNode raft = new RaftNode(
                storage, endpoint, ShardSettingsFactory.replication(config), clientAddresses(config), hooks.faults());
        TransactionHistory.Listener metrics = monitor.transactions();

        // The sessions need the loops, which run only after both exist.
        CompletableFuture<ParticipantSessions> created = new CompletableFuture<>();
        TransactionHistory.Listener listener = new TransactionHistory.Listener() {
            @Override
            public void decided(Timeline timeline) {
                metrics.decided(timeline);
                created.join().reportTimings(timeline);
            }

            @Override
            public void ended(Timeline timeline) {
                metrics.ended(timeline);
            }
        };
        List<ShardLoop> loops =
                loops(raft, ShardSettingsFactory.core(config), config.tls().isPresent(), listener);

        NodeIdentity identity = raft.identity();
        ParticipantSessions sessions = new ParticipantSessions(
                new WelcomeInfo(
                        identity.cluster(),
                        identity.node(),
                        identity.shards(),
                        config.sessions().sessionLease()),
                loops,
                StreamLimits.DEFAULTS,
                memoryLimits.budget());
        created.complete(sessions);
        for (ShardLoop loop : loops) {
            loop.start(new ShardPorts(
                    raft.log(loop.shard()),
                    sessions.commandSender(loop.shard()),
                    memoryLimits.calls(),
                    hooks.observer(),
                    hooks.faults(),
                    onStopped));
        }
        RunningNode node = new RunningNode(raft, loops, sessions, config.node().drainTimeout());
        raft.onMembershipChange(node::announceMembers);
        boolean isStarted = false;
        try {
            raft.start(loops::get);
            monitor.watch(raft, loops, sessions);
            isStarted = true;
            return node;
        } finally {
            if (!isStarted) {
                node.closeSessionsAndLoops();
            }
        }
    }

    private static Map<NodeId, String> clientAddresses(NodeConfig config) {
        return config.cluster().members().stream().collect(Collectors.toMap(Member::id, Member::clientAddress));
    }

    private static List<ShardLoop> loops(
            RaftNode raft, ShardSettings settings, boolean usesTls, TransactionHistory.Listener listener) {
        SecureRandom random = new SecureRandom();
        Clocks clocks = Clocks.system();
        NodeIdentity identity = raft.identity();
        List<ShardLoop> loops = new ArrayList<>();
        for (int shard = 0; shard < identity.shards(); shard++) {
            // Never 0, which means "no loop".
            long loopId = random.nextLong() | 1;
            JoinKey secret = usesTls ? new JoinKey(random.nextLong(), random.nextLong()) : JoinKey.NONE;
            ShardIdentity own = new ShardIdentity(identity.cluster(), shard, identity.node(), loopId, secret);
            TransactionHistory history = new TransactionHistory(
                    Math.max(MIN_HISTORY_PER_SHARD, HISTORY_PER_NODE / identity.shards()),
                    clocks.wallMillis(),
                    listener);
            ShardCore core = new ShardCore(own, settings, raft.state(shard), history);
            loops.add(new ShardLoop(own, core, LoopSettings.DEFAULT, clocks));
        }
        return loops;
    }

    /** Returns the shard handles for the API. */
    LocalShards shards() {
        return new LocalShards(
                raft.identity().cluster(), loops, shard -> raft.leader(shard).map(NodeId::value), sessions::instances);
    }

    ConnectionAdmission raftConnections() {
        return raft.connections();
    }

    ParticipantSessions sessions() {
        return sessions;
    }

    List<ShardStatus> statuses() {
        return loops.stream().map(this::status).toList();
    }

    /** Returns the number of log syncs since the process started. */
    long forcedWrites() {
        return loops.stream()
                .mapToLong(loop -> raft.status(loop.shard()).forcedWrites())
                .sum();
    }

    /** Records the known commit indexes of all members. */
    void recordCommitIndexes() {
        raft.recordCommitIndexes();
    }

    /** Returns whether the node has every entry that was committed before the current leaders' terms. */
    boolean isUpToDate() {
        return raft.isUpToDate();
    }

    /** See {@link RaftNode#hasCaughtUp}. */
    boolean hasCaughtUp() {
        return raft.hasCaughtUp();
    }

    /** Returns the API for reading and changing the shards' members. */
    NodeMembership membership() {
        return raft.membership();
    }

    /**
     * Sends the member list to participants. Without updates, every node that a participant knows could eventually be
     * replaced.
     */
    private void announceMembers() {
        NodeMembership membership = raft.membership();
        long version = 0;
        SortedMap<NodeId, String> addresses = new TreeMap<>();
        for (ShardLoop loop : loops) {
            ShardMembers members = membership.applied(loop.shard());
            // Each shard's index only grows, so the sum orders the lists from different nodes.
            version += members.index() + 1;
            members.members().forEach((node, at) -> addresses.put(node, at.client()));
        }
        addresses.values().removeIf(String::isEmpty);
        sessions.announceMembers(version, addresses);
    }

    private ShardStatus status(ShardLoop loop) {
        ReplicaStatus seen = raft.status(loop.shard());
        ReplicaHealth health = raft.health(loop.shard());
        List<ShardMember> members = new ArrayList<>();
        raft.membership()
                .members(loop.shard())
                .members()
                .forEach((node, at) -> members.add(new ShardMember(node, at.client(), at.raft())));
        return new ShardStatus(
                loop.shard(),
                new ShardStatus.Leadership(seen.leader(), seen.term(), loop.readyTerm() > 0),
                new ShardStatus.Progress(seen.commitIndex(), seen.appliedIndex()),
                new ShardStatus.Disk(seen.logBytes(), seen.snapshotBytes(), seen.forcedWrites()),
                members,
                new ShardStatus.Health(health.stalledWrite(), health.stalledMembers()));
    }

    /**
     * Stops gracefully within a few seconds. Transfers leaderships first, while the loops can still reply to pending
     * callers.
     */
    void close() {
        raft.close();
        closeSessionsAndLoops();
    }

    /** Drains the shard and transfers its leadership. Returns the number of transactions that abort. */
    CompletableFuture<Integer> transfer(int shard, NodeId to) {
        NodeMembership membership = raft.membership();
        // Do not pause the callers for a transfer that changes nothing or will be refused.
        boolean moves = loops.get(shard).readyTerm() > 0
                && !to.equals(raft.identity().node())
                && membership.members(shard).members().containsKey(to);
        return moves
                ? handover.transfer(shard, () -> membership.transfer(shard, to))
                : membership.transfer(shard, to).thenApply(changed -> 0);
    }

    /** Drains the shards that this node leads and transfers them. Blocks for about two drain timeouts at most. */
    void handOverAll() {
        handover.transferAll(raft::relinquish);
    }

    /** Stops without notifying peers or callers. */
    void kill() {
        loops.forEach(ShardLoop::close);
        raft.closeAbruptly();
        sessions.close();
    }

    private void closeSessionsAndLoops() {
        sessions.close();
        loops.forEach(ShardLoop::close);
    }
}
