package dev.assent.coordinator.replication;

import dev.assent.coordinator.replication.storage.MemberHistory;
import dev.assent.protocol.coordinator.NodeId;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.ratis.proto.RaftProtos.ServerRpcProto;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.DivisionInfo;
import org.apache.ratis.server.RaftServer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Samples a replica's progress and logs each change once: an election, a peer's outage, a stalled write.
 *
 * <p>A node with a hung disk still answers heartbeats and admin calls. A member therefore counts as healthy only while
 * it stores the entries that it receives. Sampling never touches the disk. One thread calls {@link #sample}; the other
 * methods are thread-safe.
 */
final class ReplicaMonitor {
    /** The interval between samples. */
    static final long SAMPLE_MILLIS = 500;

    private static final Logger LOG = LoggerFactory.getLogger(ReplicaMonitor.class);

    /** The time without progress after which a write or a peer counts as stalled. */
    private static final Duration STALL = Duration.ofSeconds(3);

    /** A node that has just started may have to wait for its peers to start. */
    private static final Duration FIRST_ELECTION = Duration.ofSeconds(30);

    private final ShardReplica replica;
    private final AtomicReference<@Nullable Sync> lastSync = new AtomicReference<>();
    private volatile ReplicaHealth health = ReplicaHealth.UNKNOWN;

    private Map<NodeId, Peer> peers = Map.of();
    private long electedTerm;
    private long leaderChanges;
    private long leaderSeenNanos = System.nanoTime();
    private boolean isLeaderMissing;
    private long watermarkWrite;
    private long watermarkWriteNanos;

    /** A sync of the log up to the index. */
    private record Sync(long index, long startNanos) {}

    /**
     * A follower as the leader sees it.
     *
     * @param progressNanos the last time at which it stored an entry or had all entries
     */
    private record Peer(long matchIndex, long progressNanos, boolean isStalled) {}

    ReplicaMonitor(ShardReplica replica) {
        this.replica = replica;
    }

    ReplicaHealth health() {
        return health;
    }

    /** Records that the log writer begins to sync the entries up to the index. */
    void syncStarted(long index) {
        lastSync.set(new Sync(index, System.nanoTime()));
    }

    /**
     * Updates the health.
     *
     * @param watermarkWrites see {@link CommitWatermarkUpdater#writes}
     */
    void sample(long watermarkWrites) {
        try {
            RaftServer.Division division = replica.gateway().division(replica.group());
            DivisionInfo info = division.getInfo();
            long nowNanos = System.nanoTime();
            String stalledWrite = stalledWrite(division, watermarkWrites, nowNanos);
            boolean hasLeader = watchLeader(info, nowNanos);
            watchPeers(division, nowNanos);
            List<NodeId> stalled = peers.entrySet().stream()
                    .filter(peer -> peer.getValue().isStalled())
                    .map(Map.Entry::getKey)
                    .toList();
            health = new ReplicaHealth(
                    hasLeader,
                    leaderChanges,
                    Math.max(0, ReplicaStatusReader.knownCommitIndex(division) - info.getLastAppliedIndex()),
                    stalledWrite,
                    stalled,
                    info.isLeader()
                            ? OptionalInt.of(spareNodes(division, stalled, stalledWrite))
                            : OptionalInt.empty());
        } catch (IOException | RuntimeException e) {
            // Ratis throws various exceptions while it closes a replica. Monitoring must not stop the node.
            LOG.debug("Could not sample the replica: shard={}", replica.shard(), e);
            health = new ReplicaHealth(false, leaderChanges, 0, "", List.of(), OptionalInt.empty());
        }
    }

    private String stalledWrite(RaftServer.Division division, long write, long nowNanos) {
        if (write != watermarkWrite) {
            watermarkWrite = write;
            watermarkWriteNanos = nowNanos;
        }
        Sync sync = lastSync.get();
        String stalled = "";
        if (sync != null && division.getRaftLog().getFlushIndex() >= sync.index()) {
            // Forget the finished sync, because a truncation can lower the flush index again.
            lastSync.compareAndSet(sync, null);
        } else if (sync != null && nowNanos - sync.startNanos() > STALL.toNanos()) {
            stalled = "the sync of the Raft log of shard " + replica.shard() + " up to entry " + sync.index();
        }
        if (stalled.isEmpty() && write % 2 == 1 && nowNanos - watermarkWriteNanos > STALL.toNanos()) {
            stalled = "the write of the commit watermarks";
        }
        if (!stalled.isEmpty() && health.stalledWrite().isEmpty()) {
            LOG.error(
                    "A disk write is stalled, check the disk of the data directory: node={}, shard={}, write={}",
                    replica.self(),
                    replica.shard(),
                    stalled);
        } else if (stalled.isEmpty() && !health.stalledWrite().isEmpty()) {
            LOG.info("The stalled disk write finished: node={}, shard={}", replica.self(), replica.shard());
        }
        return stalled;
    }

    /** Returns whether the replica knows a leader. */
    private boolean watchLeader(DivisionInfo info, long nowNanos) {
        long term = info.getCurrentTerm();
        RaftPeerId leader = info.getLeaderId();
        if (leader == null) {
            Duration grace = electedTerm == 0 ? FIRST_ELECTION : STALL;
            if (!isLeaderMissing && nowNanos - leaderSeenNanos > grace.toNanos()) {
                isLeaderMissing = true;
                LOG.warn("Shard has no leader: node={}, shard={}, term={}", replica.self(), replica.shard(), term);
            }
            return false;
        }
        if (term != info.getCurrentTerm()) {
            // The leader may belong to either term. The next sample reports it.
            return true;
        }
        if (term > electedTerm) {
            leaderChanges += electedTerm == 0 ? 0 : 1;
            electedTerm = term;
            peers = Map.of();
            LOG.info(
                    "Leader elected: node={}, shard={}, leader={}, term={}",
                    replica.self(),
                    replica.shard(),
                    leader,
                    term);
        } else if (isLeaderMissing) {
            LOG.info(
                    "Leader is reachable again: node={}, shard={}, leader={}", replica.self(), replica.shard(), leader);
        }
        isLeaderMissing = false;
        leaderSeenNanos = nowNanos;
        return true;
    }

    private void watchPeers(RaftServer.Division division, long nowNanos) {
        long commitIndex = division.getRaftLog().getLastCommittedIndex();
        // Ratis lists the followers in the same order in both results.
        List<ServerRpcProto> followers =
                division.getInfo().getRoleInfoProto().getLeaderInfo().getFollowerInfoList();
        long[] matchIndexes = division.getInfo().getFollowerMatchIndices();
        Map<NodeId, Peer> next = new TreeMap<>();
        for (int i = 0; matchIndexes != null && matchIndexes.length == followers.size() && i < followers.size(); i++) {
            Optional<NodeId> id =
                    MemberHistory.id(followers.get(i).getId().getId().toStringUtf8());
            if (id.isEmpty()) {
                continue;
            }
            Peer before = peers.getOrDefault(id.get(), new Peer(matchIndexes[i], nowNanos, false));
            long lag = commitIndex - matchIndexes[i];
            boolean hasProgressed = lag <= 0 || matchIndexes[i] > before.matchIndex();
            long progressNanos = hasProgressed ? nowNanos : before.progressNanos();
            String problem = "";
            if (peers.containsKey(id.get()) && followers.get(i).getLastRpcElapsedTimeMs() > silenceMillis()) {
                problem = "it does not respond";
            } else if (nowNanos - progressNanos > STALL.toNanos()) {
                problem = "it stores no new entries";
            } else if (before.isStalled() && lag > ReplicaStatusReader.MAX_LAG_ENTRIES) {
                problem = "it is catching up";
            }
            logChange(id.get(), before.isStalled(), problem);
            next.put(id.get(), new Peer(matchIndexes[i], progressNanos, !problem.isEmpty()));
        }
        peers = next;
    }

    /** Returns the time without a response after which a peer counts as down. It spans several heartbeats. */
    private long silenceMillis() {
        return Math.max(STALL.toMillis(), replica.electionTimeoutMax().toMillis());
    }

    private void logChange(NodeId peer, boolean wasStalled, String problem) {
        if (!wasStalled && !problem.isEmpty()) {
            LOG.warn("Peer is unavailable: shard={}, peer={}, cause={}", replica.shard(), peer, problem);
        } else if (wasStalled && problem.isEmpty()) {
            LOG.info("Peer is available again: shard={}, peer={}", replica.shard(), peer);
        }
    }

    private static int spareNodes(RaftServer.Division division, List<NodeId> stalled, String stalledWrite) {
        List<NodeId> members = division.getRaftConf().getCurrentPeers().stream()
                .flatMap(peer -> MemberHistory.id(peer.getId().toString()).stream())
                .toList();
        int failed = (int) members.stream().filter(stalled::contains).count() + (stalledWrite.isEmpty() ? 0 : 1);
        return members.size() - failed - (members.size() / 2 + 1);
    }
}
