package dev.assent.coordinator.replication;

import static org.apache.ratis.metrics.RatisMetrics.RATIS_APPLICATION_NAME_METRICS;
import static org.apache.ratis.server.metrics.RaftLogMetricsBase.RATIS_LOG_WORKER_METRICS;
import static org.apache.ratis.server.metrics.RaftLogMetricsBase.RATIS_LOG_WORKER_METRICS_DESC;
import static org.apache.ratis.server.metrics.SegmentedRaftLogMetrics.RAFT_LOG_FLUSH_COUNT;
import static org.apache.ratis.server.metrics.SegmentedRaftLogMetrics.RAFT_LOG_FLUSH_TIME;

import dev.assent.coordinator.replication.storage.MemberAddresses;
import dev.assent.coordinator.replication.storage.MemberHistory;
import dev.assent.coordinator.replication.storage.NodeIdentity;
import dev.assent.coordinator.replication.storage.NodeStorage;
import dev.assent.coordinator.replication.storage.ReplicaFileValidator;
import dev.assent.coordinator.replication.storage.ShardMembers;
import dev.assent.protocol.coordinator.NodeId;
import java.io.File;
import java.io.IOException;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.apache.ratis.metrics.MetricRegistries;
import org.apache.ratis.metrics.MetricRegistryInfo;
import org.apache.ratis.metrics.RatisMetricRegistry;
import org.apache.ratis.metrics.Timekeeper;
import org.apache.ratis.metrics.impl.DefaultTimekeeperImpl;
import org.apache.ratis.proto.RaftProtos.CommitInfoProto;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.DivisionInfo;
import org.apache.ratis.server.RaftConfiguration;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;

/** Reads a replica's status from Ratis. */
final class ReplicaStatusReader {
    /** The lag in entries up to which a replica counts as caught up. Ratis uses the same gap for a new member. */
    static final int MAX_LAG_ENTRIES = 1_000;

    private final NodeStorage storage;
    private final NodeIdentity identity;
    private final RaftGateway gateway;

    ReplicaStatusReader(NodeStorage storage, NodeIdentity identity, RaftGateway gateway) {
        this.storage = storage;
        this.identity = identity;
        this.gateway = gateway;
    }

    /** Returns the replica's status. For a replica that is not running, only the file sizes are set. */
    ReplicaStatus read(ShardReplica replica) {
        int shard = replica.shard();
        try {
            RaftServer.Division division = gateway.division(replica.group());
            DivisionInfo info = division.getInfo();
            TreeMap<NodeId, String> members = new TreeMap<>();
            division.getRaftConf()
                    .getCurrentPeers()
                    .forEach(peer -> MemberHistory.id(peer.getId().toString())
                            .ifPresent(id -> members.put(id, peer.getAddress())));
            RaftPeerId leader = info.getLeaderId();
            return new ReplicaStatus(
                    shard,
                    leader == null ? Optional.empty() : MemberHistory.id(leader.toString()),
                    info.isAlive() && info.isLeader() && info.isLeaderReady(),
                    info.getCurrentTerm(),
                    members,
                    info.getLastAppliedIndex(),
                    division.getRaftLog().getLastCommittedIndex(),
                    logBytes(shard),
                    snapshotBytes(shard),
                    forcedWrites(division));
        } catch (IOException e) {
            return new ReplicaStatus(
                    shard,
                    Optional.empty(),
                    false,
                    0,
                    new TreeMap<>(),
                    -1,
                    -1,
                    logBytes(shard),
                    snapshotBytes(shard),
                    0);
        }
    }

    /** Returns the replica's current Raft configuration. */
    ShardMembers members(ShardReplica replica) {
        try {
            RaftConfiguration configuration = gateway.division(replica.group()).getRaftConf();
            TreeMap<NodeId, MemberAddresses> members = new TreeMap<>();
            Stream.concat(configuration.getPreviousPeers().stream(), configuration.getCurrentPeers().stream())
                    .forEach(peer -> MemberHistory.id(peer.getId().toString())
                            .ifPresent(id -> members.put(id, addresses(peer))));
            return new ShardMembers(configuration.getLogEntryIndex(), members);
        } catch (IOException e) {
            return ShardMembers.unknown();
        }
    }

    private static MemberAddresses addresses(RaftPeer peer) {
        String client = peer.getClientAddress();
        return new MemberAddresses(peer.getAddress(), client == null ? "" : client);
    }

    /** Returns the last known leader. Cheap enough to call for every refusal. */
    Optional<NodeId> leader(ShardReplica replica) {
        try {
            RaftPeerId leader = gateway.division(replica.group()).getInfo().getLeaderId();
            return leader == null ? Optional.empty() : MemberHistory.id(leader.toString());
        } catch (IOException e) {
            return Optional.empty();
        }
    }

    /**
     * Returns whether the replica knows a leader and has applied an entry of the current term, and thus all earlier
     * committed entries.
     */
    boolean isUpToDate(ShardReplica replica) {
        try {
            RaftServer.Division division = gateway.division(replica.group());
            long term = division.getInfo().getCurrentTerm();
            return division.getInfo().getLeaderId() != null
                    && division.getStateMachine().getLastAppliedTermIndex().getTerm() == term;
        } catch (IOException e) {
            return false;
        }
    }

    /**
     * Returns whether the replica has nearly all entries that its leader has committed, so that it does not delay new
     * entries.
     */
    boolean hasCaughtUp(ShardReplica replica) {
        try {
            RaftServer.Division division = gateway.division(replica.group());
            DivisionInfo info = division.getInfo();
            return isUpToDate(replica)
                    && (info.isLeader() || committedByLeader(division) - info.getLastAppliedIndex() <= MAX_LAG_ENTRIES);
        } catch (IOException e) {
            return false;
        }
    }

    /** Returns the commit index that the leader reported, or {@link Long#MAX_VALUE} if it has not reported one. */
    private static long committedByLeader(RaftServer.Division division) {
        RaftPeerId leader = division.getInfo().getLeaderId();
        return division.getCommitInfos().stream()
                .filter(info -> leader != null
                        && leader.toByteString().equals(info.getServer().getId()))
                .mapToLong(CommitInfoProto::getCommitIndex)
                .findAny()
                .orElse(Long.MAX_VALUE);
    }

    /** Returns the highest commit index that any member has reported. */
    static long knownCommitIndex(RaftServer.Division division) {
        return division.getCommitInfos().stream()
                .mapToLong(CommitInfoProto::getCommitIndex)
                .max()
                .orElse(-1);
    }

    /** Reads the sync count from Ratis's metrics. One sync can cover many entries, so only Ratis knows the count. */
    private static long forcedWrites(RaftServer.Division division) {
        return logMetrics(division)
                .map(registry -> registry.counter(RAFT_LOG_FLUSH_COUNT).getCount())
                .orElse(0L);
    }

    /** Reads a quantile of the sync times from Ratis's metrics, because Ratis has no callback for the end of a sync. */
    double syncSeconds(ShardReplica replica, double quantile) {
        try {
            Timekeeper syncs = logMetrics(gateway.division(replica.group()))
                    .map(registry -> registry.timer(RAFT_LOG_FLUSH_TIME))
                    .orElse(null);
            return syncs instanceof DefaultTimekeeperImpl timed
                    ? timed.getTimer().getSnapshot().getValue(quantile) / 1e9
                    : 0;
        } catch (IOException e) {
            return 0;
        }
    }

    private static Optional<RatisMetricRegistry> logMetrics(RaftServer.Division division) {
        return MetricRegistries.global()
                .get(new MetricRegistryInfo(
                        division.getMemberId().toString(),
                        RATIS_APPLICATION_NAME_METRICS,
                        RATIS_LOG_WORKER_METRICS,
                        RATIS_LOG_WORKER_METRICS_DESC));
    }

    /** Returns the size of the newest snapshot. Older snapshots are not counted. */
    private long snapshotBytes(int shard) {
        File[] files = storage.groupDirectory(identity.group(shard))
                .resolve("sm")
                .toFile()
                .listFiles();
        long newest = -1;
        long bytes = 0;
        for (File file : files == null ? new File[0] : files) {
            long index = ReplicaFileValidator.termIndex(file.toPath())
                    .map(TermIndex::getIndex)
                    .orElse(-1L);
            if (index > newest) {
                newest = index;
                bytes = file.length();
            }
        }
        return bytes;
    }

    private long logBytes(int shard) {
        File[] files = storage.groupDirectory(identity.group(shard))
                .resolve("current")
                .toFile()
                .listFiles((directory, name) -> name.startsWith("log_"));
        long bytes = 0;
        for (File file : files == null ? new File[0] : files) {
            bytes += file.length();
        }
        return bytes;
    }
}
