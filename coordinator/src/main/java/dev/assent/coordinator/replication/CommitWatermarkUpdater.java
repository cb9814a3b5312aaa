package dev.assent.coordinator.replication;

import dev.assent.coordinator.replication.storage.CommitWatermarks;
import dev.assent.coordinator.replication.storage.MemberHistory;
import dev.assent.protocol.coordinator.NodeId;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.ratis.proto.RaftProtos.CommitInfoProto;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.raftlog.RaftLog;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Updates the {@link CommitWatermarks} of all members every second, so that a truncated log is detected by its node or
 * by a peer. Commits from the last second before a crash are not covered, because that would double the number of
 * syncs.
 */
final class CommitWatermarkUpdater {
    private static final Logger LOG = LoggerFactory.getLogger(CommitWatermarkUpdater.class);

    /** An idle node rewrites unchanged watermarks this often. Otherwise it could not notice that its disk hangs. */
    private static final int UPDATES_PER_PROBE = 5;

    private final AtomicLong writes = new AtomicLong();
    private long updates;
    private final CommitWatermarks watermarks;
    private final List<ShardReplica> replicas;

    CommitWatermarkUpdater(CommitWatermarks watermarks, List<ShardReplica> replicas) {
        this.watermarks = watermarks;
        this.replicas = replicas;
    }

    /**
     * Records the current commit indexes. Skips replicas that are not running.
     *
     * @throws IOException if the write fails
     */
    synchronized void update() throws IOException {
        Map<NodeId, Map<Integer, Long>> committed = new TreeMap<>();
        for (ShardReplica replica : replicas) {
            try {
                committed(replica)
                        .forEach((node, index) -> committed
                                .computeIfAbsent(node, unknown -> new TreeMap<>())
                                .put(replica.shard(), index));
            } catch (IOException e) {
                LOG.debug("Could not read the commit indexes: shard={}", replica.shard(), e);
            }
        }
        writes.incrementAndGet();
        try {
            watermarks.raise(committed, ++updates % UPDATES_PER_PROBE == 0);
        } finally {
            writes.incrementAndGet();
        }
    }

    /** Returns a counter that grows when a write starts and when it ends, so it is odd during a write. Never blocks. */
    long writes() {
        return writes.get();
    }

    /**
     * Returns each member's commit index. Members report what they have committed and synced to the leader, which
     * passes it on to all members.
     */
    private static Map<NodeId, Long> committed(ShardReplica replica) throws IOException {
        RaftServer.Division division = replica.gateway().division(replica.group());
        Map<NodeId, Long> committed = new TreeMap<>();
        for (CommitInfoProto info : division.getCommitInfos()) {
            MemberHistory.id(info.getServer().getId().toStringUtf8())
                    .ifPresent(node -> committed.put(node, info.getCommitIndex()));
        }
        RaftLog log = division.getRaftLog();
        committed.put(replica.self(), Math.min(log.getLastCommittedIndex(), log.getFlushIndex()));
        return committed;
    }
}
