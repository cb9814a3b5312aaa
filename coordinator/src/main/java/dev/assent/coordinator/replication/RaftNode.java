package dev.assent.coordinator.replication;

import dev.assent.coordinator.fault.FaultHook;
import dev.assent.coordinator.replication.codec.LogFormatException;
import dev.assent.coordinator.replication.storage.CommitWatermarks;
import dev.assent.coordinator.replication.storage.DamagedLogException;
import dev.assent.coordinator.replication.storage.DiskSpaceCheck;
import dev.assent.coordinator.replication.storage.NodeIdentity;
import dev.assent.coordinator.replication.storage.NodeStorage;
import dev.assent.coordinator.replication.storage.ReplicaFileValidator;
import dev.assent.coordinator.replication.storage.ReplicationException;
import dev.assent.proto.net.ConnectionAdmission;
import dev.assent.protocol.coordinator.NodeId;
import dev.assent.protocol.coordinator.ReplicatedState;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.IntFunction;
import java.util.function.Supplier;
import org.apache.ratis.server.RaftServer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs this node's replicas: one Ratis server with one Raft group per shard.
 *
 * <p>The storage must have an identity. {@link #state} and {@link #log} are available immediately, and {@link #start}
 * connects to the peers. If a log cannot be written or a replica stops unexpectedly, all listeners are notified and the
 * whole server closes. Otherwise a leader with a failed disk would keep sending heartbeats and prevent an election.
 *
 * <p>Thread-safe.
 */
public final class RaftNode implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(RaftNode.class);

    private final NodeStorage storage;
    private final NodeIdentity identity;
    private final RaftServerFactory serverFactory;
    private final ReplicationSettings settings;
    private final FaultHook faults;
    private final List<ShardReplica> replicas = new ArrayList<>();
    private final ScheduledExecutorService worker;
    /** Runs the write check. It has its own thread, because a hung disk must not block a step-down. */
    private final ScheduledExecutorService diskWatcher;

    /** Runs the free space check. It never waits for a write, because a disk fills fastest while it is busy. */
    private final ScheduledExecutorService spaceWatcher;

    /** Samples the replicas' progress. It never touches the disk, so it can report that the disk hangs. */
    private final ScheduledExecutorService progressWatcher;

    private final DiskSpaceCheck diskSpace;
    private final RaftPortGuard gate;
    private final ScheduledExecutorService removalExecutor;
    private final RemovalDetector removalDetector;
    private final Semaphore snapshotPermit = new Semaphore(1);
    private final AtomicBoolean isClosing = new AtomicBoolean();
    private final AtomicBoolean hasFailed = new AtomicBoolean();
    private volatile @Nullable RaftGateway gateway;
    private volatile @Nullable CommitWatermarks watermarks;
    private volatile List<Integer> formatted = List.of();
    private volatile @Nullable CommitWatermarkUpdater watermarkUpdater;
    private volatile Runnable onMembershipChange = () -> {};

    /**
     * @param storage an open storage, which the caller must close after this node
     * @throws ReplicationException if the node is not initialized
     */
    public RaftNode(NodeStorage storage, RaftEndpoint endpoint, ReplicationSettings settings)
            throws ReplicationException {
        this(storage, endpoint, settings, Map.of(), FaultHook.NONE);
    }

    /**
     * @param storage an open storage, which the caller must close after this node
     * @param clientAddresses the client addresses of the initial members, which are replicated through the log
     * @param faults the hook for disk faults
     * @throws ReplicationException if the node is not initialized
     */
    public RaftNode(
            NodeStorage storage,
            RaftEndpoint endpoint,
            ReplicationSettings settings,
            Map<NodeId, String> clientAddresses,
            FaultHook faults)
            throws ReplicationException {
        this.faults = faults;
        this.storage = storage;
        this.settings = settings;
        this.identity = storage.identity()
                .orElseThrow(() -> new ReplicationException("This node is not part of a cluster yet."));
        this.diskSpace = new DiskSpaceCheck(
                storage.directory(), identity.shards() * settings.log().segmentBytes());
        this.gate = new RaftPortGuard(
                identity.node(), identity.shards(), new ReplicaDurability(storage, diskSpace, this::gateway));
        for (int shard = 0; shard < identity.shards(); shard++) {
            replicas.add(new ShardReplica(this, identity, shard));
        }
        this.serverFactory = new RaftServerFactory(storage, identity, endpoint, clientAddresses, replicas);
        this.worker = thread("assent-raft-" + identity.node());
        this.diskWatcher = thread("assent-disk-" + identity.node());
        this.spaceWatcher = thread("assent-room-" + identity.node());
        this.progressWatcher = thread("assent-progress-" + identity.node());
        this.removalExecutor = thread("assent-removal-" + identity.node());
        this.removalDetector = new RemovalDetector(this, removalExecutor);
    }

    /** Returns an executor whose daemon thread starts on first use. */
    private static ScheduledExecutorService thread(String name) {
        return Executors.newSingleThreadScheduledExecutor(work -> {
            Thread thread = new Thread(work, name);
            thread.setDaemon(true);
            return thread;
        });
    }

    /** Returns the Raft port's connection limits and their counters. */
    public ConnectionAdmission connections() {
        return gate.connections().admission();
    }

    /** Returns this node's identity. */
    public NodeIdentity identity() {
        return identity;
    }

    /** Returns the shard's replicated state. The object never changes: snapshots are restored into it. */
    public ReplicatedState state(int shard) {
        return replicas.get(shard).state();
    }

    /** Returns the shard's log, which is usable after {@link #start}. */
    public ShardLog log(int shard) {
        return replicas.get(shard).log();
    }

    /**
     * Opens all logs, creates any that an unfinished initialization left out, and connects to the peers. Returns when
     * all replicas are running. Entries on disk are applied once a leader reports its commit index.
     *
     * @param listeners returns each shard's listener, which receives events until {@link #close} returns
     * @throws ReplicationException if a log is missing or damaged, the port is in use, or the disk fails; the node is
     *     then closed
     */
    public void start(IntFunction<LogListener> listeners) throws ReplicationException {
        List<Integer> toFormat = storage.shardsToFormat();
        serverFactory.checkPortIsFree();
        replicas.forEach(replica -> replica.setListener(listeners.apply(replica.shard())));
        boolean isStarted = false;
        try {
            diskSpace.checkForStart();
            CommitWatermarks known = storage.watermarks();
            watermarks = known;
            formatted = List.copyOf(toFormat);
            checkTerms();
            startServer(toFormat);
            watchDisk(new CommitWatermarkUpdater(known, replicas));
            isStarted = true;
        } catch (IOException | RuntimeException e) {
            throw new ReplicationException("Node " + identity.node() + " cannot start its logs: " + rootMessage(e), e);
        } finally {
            if (!isStarted) {
                isClosing.set(true);
                closeServer();
            }
        }
    }

    /** Validates a replica's files before its log is opened. Skips a group that was just formatted. */
    void checkFiles(int shard, Path group) throws IOException {
        CommitWatermarks known = watermarks;
        if (known != null && !formatted.contains(shard)) {
            files(shard, group).check(storage.watermark(known, shard));
        }
    }

    private void checkTerms() throws IOException {
        for (ShardReplica replica : replicas) {
            if (!formatted.contains(replica.shard())) {
                Path group = storage.groupDirectory(replica.group().getUuid());
                LOG.debug(
                        "Read the stored term: shard={}, term={}",
                        replica.shard(),
                        files(replica.shard(), group).checkedTerm());
            }
        }
    }

    private ReplicaFileValidator files(int shard, Path group) {
        return new ReplicaFileValidator(shard, group, RatisProperties.entryBytes(settings.log()));
    }

    private void watchDisk(CommitWatermarkUpdater keeper) {
        watermarkUpdater = keeper;
        DiskHealthCheck watch = new DiskHealthCheck(
                diskSpace,
                keeper,
                replicas.stream().map(StuckCandidateDetector::new).toList());
        watch(spaceWatcher, DiskHealthCheck.SPACE_CHECK_MILLIS, watch::checkSpace);
        watch(diskWatcher, DiskHealthCheck.WRITE_CHECK_MILLIS, watch::checkWritesAndElections);
        watch(progressWatcher, ReplicaMonitor.SAMPLE_MILLIS, () -> {
            replicas.forEach(replica -> replica.monitor().sample(keeper.writes()));
            return Optional.empty();
        });
    }

    /**
     * Runs a check periodically.
     *
     * @param problem returns the reason to stop the node, or empty
     */
    private void watch(ScheduledExecutorService thread, long everyMillis, Supplier<Optional<String>> problem) {
        try {
            // The executor's shutdown ends the task. Skip the check while closing, because another node may own the
            // directory by then.
            var unused = thread.scheduleWithFixedDelay(
                    () -> runGuarded(() -> {
                        if (!isClosing()) {
                            problem.get().ifPresent(this::failUnlessClosing);
                        }
                    }),
                    everyMillis,
                    everyMillis,
                    TimeUnit.MILLISECONDS);
        } catch (RejectedExecutionException e) {
            LOG.debug("Dropped a task during shutdown", e);
        }
    }

    private void startServer(List<Integer> toFormat) throws IOException, ReplicationException {
        RaftServer server = serverFactory.server(settings, gate);
        RaftGateway made =
                new RaftGateway(server, settings.elections().timeoutMax().toMillis());
        gateway = made;
        server.start();
        serverFactory.format(toFormat);
        // Mark the groups as formed before any replica can vote, even for itself. A log that is lost later must then
        // fail the next start instead of being recreated.
        storage.markFormed();
        serverFactory.openGroups(made);
        gate.setStaleSnapshotFilter(new StaleSnapshotFilter(made, replicas)::isStale);
        gate.open();
        removalDetector.watch(replicas);
    }

    /**
     * Sets the callback that runs on this node's worker thread after a shard's members change. Call before
     * {@link #start}.
     */
    public void onMembershipChange(Runnable changed) {
        onMembershipChange = changed;
    }

    void membershipChanged() {
        schedule(0, TimeUnit.MILLISECONDS, onMembershipChange);
    }

    /** Returns the API for reading and changing the shards' members. Usable after {@link #start}. */
    public NodeMembership membership() {
        return new NodeMembership(identity, replicas, gateway(), new ReplicaStatusReader(storage, identity, gateway()));
    }

    RemovalDetector removalDetector() {
        return removalDetector;
    }

    /**
     * Handles this node's removal from a shard. The node keeps serving its other shards and stops when none is left.
     */
    void removedFrom(int shard) {
        LOG.info("Node was removed from a shard: node={}, shard={}", identity.node(), shard);
        if (!replicas.stream().allMatch(ShardReplica::isRemoved)) {
            return;
        }
        try {
            storage.markRemoved();
        } catch (ReplicationException e) {
            LOG.warn("Could not record the node's removal: node={}", identity.node(), e);
        }
        failUnlessClosing("node " + identity.node() + " was removed from its cluster");
    }

    /** Returns the replica's current status, for display and metrics. */
    public ReplicaStatus status(int shard) {
        return new ReplicaStatusReader(storage, identity, gateway()).read(replicas.get(shard));
    }

    /** Returns the replica's recent progress. Never blocks. */
    public ReplicaHealth health(int shard) {
        return replicas.get(shard).monitor().health();
    }

    /** Returns a quantile, from 0 to 1, of the duration of the replica's log syncs in about the last five minutes. */
    public double logSyncSeconds(int shard, double quantile) {
        return new ReplicaStatusReader(storage, identity, gateway()).syncSeconds(replicas.get(shard), quantile);
    }

    /** Returns the shard's last known leader, which may be stale. */
    public Optional<NodeId> leader(int shard) {
        return new ReplicaStatusReader(storage, identity, gateway()).leader(replicas.get(shard));
    }

    /**
     * Returns whether, for every shard, this node has all entries committed before the current leader's term. False
     * while the node is isolated or still catching up.
     */
    public boolean isUpToDate() {
        ReplicaStatusReader reader = new ReplicaStatusReader(storage, identity, gateway());
        return replicas.stream().allMatch(reader::isUpToDate);
    }

    /**
     * Returns whether this node is nearly current in every shard, so that another member can stop without delaying
     * commits. False while a shard has no leader or a disk write is stalled.
     */
    public boolean hasCaughtUp() {
        ReplicaStatusReader reader = new ReplicaStatusReader(storage, identity, gateway());
        return replicas.stream()
                .allMatch(replica -> reader.hasCaughtUp(replica)
                        && replica.monitor().health().stalledWrite().isEmpty());
    }

    /** Transfers the leaderships, applies the committed entries and closes. Takes a few seconds at most. */
    @Override
    public void close() {
        if (isClosing.compareAndSet(false, true) && gateway != null && !hasFailed.get()) {
            transferLeaderships();
            recordCommitIndexes();
        }
        closeServer();
    }

    /** Updates the commit watermarks immediately, instead of within a second. Does nothing before {@link #start}. */
    public void recordCommitIndexes() {
        CommitWatermarkUpdater keeper = watermarkUpdater;
        if (keeper != null) {
            try {
                keeper.update();
            } catch (IOException e) {
                LOG.warn("Could not update the commit watermarks", e);
            }
        }
    }

    /** Closes without transferring leaderships, as in a crash. Leaves the files unchanged. */
    public void closeAbruptly() {
        isClosing.set(true);
        closeServer();
    }

    /** Transfers the shard's leadership to the best follower, or steps down. Completes within a few seconds. */
    public CompletableFuture<?> relinquish(int shard) {
        return gateway()
                .relinquishLeadership(replicas.get(shard).group())
                .orTimeout(RaftGateway.TRANSFER_TIMEOUT_MILLIS + 500, TimeUnit.MILLISECONDS);
    }

    private void transferLeaderships() {
        CompletableFuture<?>[] given = replicas.stream()
                .filter(replica -> status(replica.shard()).isLeading())
                .map(replica -> gateway().relinquishLeadership(replica.group()))
                .toArray(CompletableFuture<?>[]::new);
        try {
            CompletableFuture.allOf(given).get(RaftGateway.TRANSFER_TIMEOUT_MILLIS + 500, TimeUnit.MILLISECONDS);
        } catch (ExecutionException | TimeoutException e) {
            LOG.info("Could not transfer the leadership, the peers will elect a leader: cause={}", e.toString());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** Synchronized, so that the port and the files are released when any caller returns. */
    private synchronized void closeServer() {
        worker.shutdown();
        diskWatcher.shutdown();
        spaceWatcher.shutdown();
        progressWatcher.shutdown();
        removalExecutor.shutdown();
        RaftGateway present = gateway;
        if (present != null) {
            try {
                present.server().close();
            } catch (IOException e) {
                LOG.warn("The Ratis server did not close cleanly: node={}", identity.node(), e);
            }
        }
        gate.connections().close();
    }

    ShardReplica replica(int shard) {
        return replicas.get(shard);
    }

    ReplicationSettings settings() {
        return settings;
    }

    RaftPortGuard gate() {
        return gate;
    }

    Semaphore snapshotPermit() {
        return snapshotPermit;
    }

    DiskSpaceCheck diskSpace() {
        return diskSpace;
    }

    FaultHook faults() {
        return faults;
    }

    boolean isClosing() {
        return isClosing.get() || hasFailed.get();
    }

    boolean isStarted() {
        return gateway != null;
    }

    RaftGateway gateway() {
        RaftGateway present = gateway;
        if (present == null) {
            throw new IllegalStateException("node " + identity.node() + " has not been started");
        }
        return present;
    }

    /**
     * Schedules work on the node's worker thread, because Ratis threads must not block. Drops the work during shutdown.
     */
    void schedule(long delay, TimeUnit unit, Runnable work) {
        try {
            // The task reports its own failures, so the future is not needed.
            var unused = worker.schedule(() -> runGuarded(work), delay, unit);
        } catch (RejectedExecutionException e) {
            LOG.debug("Dropped a task during shutdown", e);
        }
    }

    void runGuarded(Runnable work) {
        try {
            work.run();
        } catch (RuntimeException e) {
            failUnlessClosing("internal replication error: " + e);
        }
    }

    void failUnlessClosing(String reason) {
        if (isClosing.get() || !hasFailed.compareAndSet(false, true)) {
            return;
        }
        LOG.error("Stopping replication: node={}, cause={}", identity.node(), reason);
        replicas.forEach(replica -> replica.listener().failed(reason));
        schedule(0, TimeUnit.MILLISECONDS, this::closeServer);
    }

    /**
     * Returns the most informative message in the cause chain: Assent's own error about a file, otherwise the root
     * cause.
     */
    static String rootMessage(Throwable failure) {
        Throwable root = failure;
        while (root.getCause() != null
                && !(root instanceof LogFormatException || root instanceof DamagedLogException)) {
            root = root.getCause();
        }
        return root.getMessage() != null ? root.getMessage() : root.toString();
    }
}
