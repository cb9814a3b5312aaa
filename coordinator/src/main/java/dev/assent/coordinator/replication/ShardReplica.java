package dev.assent.coordinator.replication;

import dev.assent.coordinator.replication.codec.RecordCodec;
import dev.assent.coordinator.replication.codec.SnapshotCodec;
import dev.assent.coordinator.replication.storage.MemberHistory;
import dev.assent.coordinator.replication.storage.NodeIdentity;
import dev.assent.coordinator.replication.storage.ShardMembers;
import dev.assent.protocol.coordinator.LogRecord;
import dev.assent.protocol.coordinator.NodeId;
import dev.assent.protocol.coordinator.ReplicatedState;
import dev.assent.protocol.fault.FaultPoint;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.SortedSet;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.server.RaftServer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** One shard's replica on this node: its state, log, listener and access to the Ratis server. */
final class ShardReplica {
    private static final Logger LOG = LoggerFactory.getLogger(ShardReplica.class);

    /** The loop ID for the shard's first record, which no loop writes. */
    private static final long NO_LOOP = 0;

    private static final long FIRST_RECORD_RETRY_MILLIS = 100;

    /**
     * The time to wait for Ratis to report a removal. Ratis first closes the replica, which takes a second or two, and
     * only then reports the reason.
     */
    private static final long REMOVAL_EVENT_TIMEOUT_MILLIS = 10_000;

    private final RaftNode node;
    private final NodeIdentity identity;
    private final int shard;
    private final ReplicatedState state = new ReplicatedState();
    private final RaftGroupId group;
    private final RecordCodec codec;
    private final RaftShardLog log = new RaftShardLog(this);
    private final MemberHistory members = new MemberHistory();
    private final ReplicaMonitor monitor = new ReplicaMonitor(this);
    private volatile @Nullable LogListener listener;
    private volatile @Nullable ShardStateMachine machine;
    private volatile boolean isRemoved;
    private volatile boolean isClosedAsNonMember;

    ShardReplica(RaftNode node, NodeIdentity identity, int shard) {
        this.node = node;
        this.identity = identity;
        this.shard = shard;
        // Cached, because the group ID is a digest and every append needs it.
        this.group = RaftGroupId.valueOf(identity.group(shard));
        this.codec = new RecordCodec(identity.cluster(), shard);
    }

    int shard() {
        return shard;
    }

    /** Returns the ID of this node. */
    NodeId self() {
        return identity.node();
    }

    RaftGroupId group() {
        return group;
    }

    ReplicatedState state() {
        return state;
    }

    RaftShardLog log() {
        return log;
    }

    ReplicaMonitor monitor() {
        return monitor;
    }

    Duration electionTimeoutMax() {
        return node.settings().elections().timeoutMax();
    }

    RecordCodec codec() {
        return codec;
    }

    SnapshotCodec snapshotCodec() {
        return new SnapshotCodec(identity.cluster(), shard);
    }

    int maxEntryBytes() {
        return node.settings().log().maxEntryBytes();
    }

    /** Calls the fault hook for a disk operation. */
    void onDisk(FaultPoint point) throws IOException {
        node.faults().onDisk(point, shard);
    }

    /** Checks that the disk has space for these bytes plus the reserve; see {@link DiskSpaceCheck}. */
    void checkSpaceFor(long bytes) throws IOException {
        node.diskSpace().checkWithExtra(bytes);
    }

    /** Validates the replica's files and truncates a torn last record. */
    void checkFiles(Path group) throws IOException {
        node.checkFiles(shard, group);
    }

    /** Returns the node-wide permit for writing a snapshot. */
    Semaphore snapshotPermit() {
        return node.snapshotPermit();
    }

    long snapshotBytes() {
        return node.settings().log().snapshotBytes();
    }

    RaftGateway gateway() {
        return node.gateway();
    }

    LogListener listener() {
        LogListener present = listener;
        if (present == null) {
            throw new IllegalStateException("shard " + shard + " has not been started");
        }
        return present;
    }

    /** Creates the Ratis state machine. Each start of the group gets a new one. */
    ShardStateMachine newStateMachine() {
        ShardStateMachine created = new ShardStateMachine(this);
        machine = created;
        return created;
    }

    void setListener(LogListener newListener) {
        listener = newListener;
    }

    void schedule(long delay, TimeUnit unit, Runnable work) {
        node.schedule(delay, unit, work);
    }

    void refused(long loop, long batchNumber, String reason) {
        ShardStateMachine present = machine;
        if (loop == NO_LOOP && present != null) {
            retryFirstRecord(present);
        } else {
            listener().refused(loop, batchNumber, reason);
        }
    }

    /**
     * Handles an append with an unknown result. If the step-down fails, a loop retries it for its own batches. The
     * first record has no loop, so it is retried here. Otherwise the leader might never announce itself.
     */
    void onUncertainAppend(long loop) {
        ShardStateMachine present = machine;
        if (loop == NO_LOOP && present != null) {
            retryFirstRecord(present);
        }
    }

    /**
     * Appends the record that names the log's cluster and shard. The first leader announces itself only after this
     * record is applied, so no transaction record can precede it. Called on a Ratis thread and must not block.
     */
    void appendFirstRecord() {
        schedule(
                0,
                TimeUnit.MILLISECONDS,
                () -> log.append(
                        NO_LOOP,
                        1,
                        List.of(new LogRecord.ClusterCreated(identity.cluster(), shard, identity.shards()))));
    }

    private void retryFirstRecord(ShardStateMachine present) {
        schedule(FIRST_RECORD_RETRY_MILLIS, TimeUnit.MILLISECONDS, () -> {
            if (present.awaitsFirstRecord()) {
                appendFirstRecord();
            }
        });
    }

    /** Requests an asynchronous snapshot, which also purges the log. */
    void requestSnapshot() {
        schedule(0, TimeUnit.MILLISECONDS, () -> {
            var unused = gateway().takeSnapshot(group()).whenComplete((reply, failure) -> {
                if (failure != null || !reply.isSuccess()) {
                    LOG.warn(
                            "Could not take a snapshot: shard={}, cause={}",
                            shard,
                            failure != null ? failure : reply.getException());
                }
            });
        });
    }

    /** Returns the latest known term. Use it only to order leadership events, never for decisions. */
    long currentTerm() {
        try {
            RaftServer.Division division = gateway().division(group());
            return division.getInfo().getCurrentTerm();
        } catch (IOException e) {
            // The replica is shutting down, so suppress readiness events for all terms.
            LOG.debug("Could not read the current term: shard={}", shard, e);
            return Long.MAX_VALUE;
        }
    }

    /** Returns all current and former members, according to the applied log. */
    SortedSet<NodeId> membersEver() {
        return members.ever();
    }

    MemberHistory members() {
        return members;
    }

    /** Returns the commit index, or -1 if the replica is shutting down. */
    long committedIndex() {
        try {
            return gateway().division(group()).getRaftLog().getLastCommittedIndex();
        } catch (IOException e) {
            // The replica is shutting down, so treat nothing as committed.
            LOG.debug("Could not read the commit index: shard={}", shard, e);
            return -1;
        }
    }

    /** Returns whether this node is an initial member or appears in an applied configuration. */
    boolean wasMember() {
        return !identity.isJoined() || members.ever().contains(identity.node());
    }

    /** Returns the index of the last applied configuration if it contains this node, otherwise 0. */
    long memberIndex() {
        ShardMembers newest = members.newest();
        return newest.members().containsKey(identity.node()) ? Math.max(0, newest.index()) : 0;
    }

    void membershipChanged() {
        node.membershipChanged();
    }

    /** Returns whether this node's removal from the shard is confirmed. */
    boolean isRemoved() {
        return isRemoved;
    }

    /** Handles a completed membership change. A leaving node sees one only if the leader changed during the change. */
    void onReconfigurationCompleted() {
        if (wasMember() && !members.newest().members().containsKey(identity.node())) {
            removed();
        }
    }

    void removed() {
        if (!isRemoved) {
            isRemoved = true;
            node.removedFrom(shard);
        }
    }

    /** Handles Ratis closing this replica because its own log or a leader does not list it as a member. */
    void onClosedAsNonMember() {
        isClosedAsNonMember = true;
        node.removalDetector().closed(this);
    }

    /**
     * Handles Ratis closing this replica. Only a candidate can learn of its removal this way; in any other role the
     * close is a failure.
     */
    void onClosed() {
        if (isRemoved) {
            return;
        }
        String died = "the replica of shard " + shard + " stopped unexpectedly";
        if (!isCandidate()) {
            failUnlessClosing(died);
            return;
        }
        schedule(REMOVAL_EVENT_TIMEOUT_MILLIS, TimeUnit.MILLISECONDS, () -> {
            if (!isClosedAsNonMember) {
                failUnlessClosing(died);
            }
        });
    }

    boolean isCandidate() {
        try {
            return node.isStarted() && gateway().division(group).getInfo().getCurrentRole() == RaftPeerRole.CANDIDATE;
        } catch (IOException e) {
            LOG.debug("Could not read the Raft role: shard={}", shard, e);
            return false;
        }
    }

    /** Returns whether a Ratis election thread is alive. The thread may be blocked on the disk. */
    boolean hasElection() {
        try {
            ThreadGroup threads = gateway().division(group).getThreadGroup();
            Thread[] alive = new Thread[2 * threads.activeCount() + 8];
            return Stream.of(alive)
                    .limit(threads.enumerate(alive))
                    .anyMatch(thread -> thread.getName().contains("LeaderElection"));
        } catch (IOException e) {
            LOG.debug("The replica is shutting down: shard={}", shard, e);
            return true;
        }
    }

    /** Returns whether Ratis has closed the replica or is closing it. A closed replica keeps its last role. */
    boolean isClosed() {
        try {
            return !gateway().division(group).getInfo().isAlive();
        } catch (IOException e) {
            LOG.debug("The replica is shutting down: shard={}", shard, e);
            return true;
        }
    }

    boolean isClosing() {
        return node.isClosing();
    }

    void failUnlessClosing(String reason) {
        node.failUnlessClosing(reason);
    }
}
