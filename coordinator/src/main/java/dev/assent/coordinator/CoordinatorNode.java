package dev.assent.coordinator;

import dev.assent.coordinator.admin.AdminApi;
import dev.assent.coordinator.admin.ClusterRefusedException;
import dev.assent.coordinator.admin.NodeCounts;
import dev.assent.coordinator.admin.ShardStatus;
import dev.assent.coordinator.admin.client.WipeCheck;
import dev.assent.coordinator.api.CoordinatorApi;
import dev.assent.coordinator.config.NodeConfig;
import dev.assent.coordinator.fault.FaultHook;
import dev.assent.coordinator.fault.NodeFaults;
import dev.assent.coordinator.monitor.NodeMonitor;
import dev.assent.coordinator.observe.AuditLog;
import dev.assent.coordinator.observe.ShardMetrics;
import dev.assent.coordinator.observe.ShardObserver;
import dev.assent.coordinator.replication.NodeMembership;
import dev.assent.coordinator.replication.RaftEndpoint;
import dev.assent.coordinator.replication.storage.NodeIdentity;
import dev.assent.coordinator.replication.storage.NodeStorage;
import dev.assent.coordinator.replication.storage.ReplicationException;
import dev.assent.coordinator.security.NodeCertificates;
import dev.assent.coordinator.server.ClientServer;
import dev.assent.coordinator.server.ConnectionLimits;
import dev.assent.coordinator.server.MemoryLimits;
import dev.assent.coordinator.session.StreamGate;
import dev.assent.coordinator.util.Problem;
import dev.assent.protocol.coordinator.NodeId;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A coordinator node.
 *
 * <p>With an empty data directory, the node serves only admin and health calls and is unhealthy until its cluster is
 * initialized. After that it takes part in the cluster and is healthy while it is caught up. If a Raft log fails or an
 * invariant is violated, the node stops serving and calls {@link NodeHooks#onFatal}.
 *
 * <p>Thread-safe. Can be started only once.
 */
public final class CoordinatorNode implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(CoordinatorNode.class);
    private static final long CALL_DRAIN_TIMEOUT_MILLIS = 1_000;
    private static final long KILL_TIMEOUT_MILLIS = 15_000;

    private final NodeConfig config;
    private final NodeHooks givenHooks;
    /** The caller's hooks, combined with the node's own fault injector and observers. */
    private final NodeHooks hooks;

    private final Optional<NodeFaults> faults;
    private final ShardMetrics counters = new ShardMetrics();
    private final MemoryLimits memoryLimits = MemoryLimits.fromHeapSize();
    private final CoordinatorApi api = new CoordinatorApi(memoryLimits.calls());
    private final NodeMonitor monitor;
    private final StreamGate streams = new StreamGate();
    private final AtomicBoolean isStopping = new AtomicBoolean();
    private final AtomicBoolean hasFailed = new AtomicBoolean();
    private final CountDownLatch stopped = new CountDownLatch(1);
    private volatile Optional<NodeCertificates> certificates = Optional.empty();
    private volatile @Nullable NodeStorage storage;
    private volatile @Nullable ClientServer server;
    private volatile @Nullable RunningNode initialized;
    private volatile @Nullable Thread peerWaiter;
    private final CountDownLatch stopRequested = new CountDownLatch(1);

    /** Creates a node without starting it. */
    public CoordinatorNode(NodeConfig config, NodeHooks givenHooks) {
        this.config = config;
        this.givenHooks = givenHooks;
        this.faults = config.cluster().development()
                ? Optional.of(new NodeFaults(config.node().id(), givenHooks.faults(), givenHooks.crashAction()))
                : Optional.empty();
        this.monitor = new NodeMonitor(config);
        this.hooks = new NodeHooks(
                faults.<FaultHook>map(active -> active).orElse(givenHooks.faults()),
                ShardObserver.both(
                        ShardObserver.both(counters, monitor.observer()),
                        ShardObserver.both(new AuditLog(), givenHooks.observer())),
                givenHooks.onFatal(),
                givenHooks.crashAction());
    }

    /**
     * Starts the node and returns when it accepts calls. A leader may not be elected yet, and the node may be
     * waiting for its peers.
     *
     * @throws NodeStartException if the node cannot start; all its resources are released
     */
    public void start() throws NodeStartException {
        NodeStartupChecks.addFault(givenHooks.faults(), faults);
        NodeStartupChecks.requireUsableHost(config);
        boolean isStarted = false;
        try {
            open();
            isStarted = true;
        } catch (ReplicationException | ClusterRefusedException | IOException e) {
            throw new NodeStartException(problemOf(e), e);
        } finally {
            if (!isStarted) {
                kill();
            }
        }
    }

    private void open() throws NodeStartException, ReplicationException, ClusterRefusedException, IOException {
        NodeStorage opened = NodeStorage.open(config.node().dataDirectory());
        storage = opened;
        Optional<NodeIdentity> identity = opened.identity();
        if (identity.isPresent()) {
            NodeStartupChecks.requireNotRemoved(opened, config);
            NodeStartupChecks.requireMatchingIdentity(identity.get(), config);
        } else {
            WipeCheck.check(config);
        }
        if (config.tls().isPresent()) {
            certificates = Optional.of(NodeCertificates.open(config.tls().get()));
        }
        InetSocketAddress address =
                new InetSocketAddress(config.node().listenHost(), config.node().clientPort());
        AdminApi admin = new AdminApi(
                config, new LocalNodeControl(config, opened, new Internals()), WipeCheck::check, api::audit);
        ClientServer listening = new ClientServer(
                address,
                List.of(api, streams, admin, admin.serviceFaults()),
                memoryLimits.budget(),
                ConnectionLimits.forThisProcess(),
                certificates);
        server = listening;
        certificates.ifPresent(own -> own.watch(listening.connections()));
        listening.start();
        listening.watchHealth(this::isHealthy);
        monitor.start(this::isHealthy, listening.connections(), certificates);
        if (identity.isPresent()) {
            Optional<Problem> unverified = NodeStartupChecks.verifyLogs(opened, identity.get(), config);
            if (unverified.isEmpty()) {
                serve(opened);
            } else {
                LOG.warn(
                        "Waiting for a serving peer, not ready and not voting: node={}, cause={}",
                        id(),
                        unverified.get().oneLine());
                Thread waiter = new Thread(() -> serveOnceVerified(opened, identity.get()), "assent-verify-" + id());
                waiter.setDaemon(true);
                peerWaiter = waiter;
                waiter.start();
            }
        } else {
            LOG.info(
                    "Waiting for cluster initialization: node={}, port={}",
                    config.node().id(),
                    listening.port());
        }
    }

    /** Waits for the thread that may be opening the logs, so that it cannot use the directory after its release. */
    private void stopWaitingForPeers() {
        stopRequested.countDown();
        Thread waiter = peerWaiter;
        if (waiter != null) {
            try {
                waiter.join();
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        }
    }

    /**
     * Returns whether the node is serving and caught up. A rolling restart waits for this before it stops the next
     * node.
     */
    private boolean isHealthy() {
        RunningNode present = initialized;
        return present != null && !isStopping.get() && !hasFailed.get() && present.hasCaughtUp();
    }

    private void serveOnceVerified(NodeStorage opened, NodeIdentity identity) {
        try {
            while (!stopRequested.await(1, TimeUnit.SECONDS)) {
                if (NodeStartupChecks.verifyLogs(opened, identity, config).isEmpty() && !isStopping.get()) {
                    serve(opened);
                    return;
                }
            }
        } catch (NodeStartException | ReplicationException | IOException | InterruptedException | RuntimeException e) {
            fatal("the node could not start: " + e.getMessage());
        }
    }

    private void serve(NodeStorage opened) throws ReplicationException {
        ClientServer listening = server;
        if (listening == null) {
            throw new IllegalStateException("The node has not been started.");
        }
        RunningNode started = RunningNode.start(config, opened, endpoint(), hooks, monitor, memoryLimits, this::fatal);
        initialized = started;
        certificates.ifPresent(own -> own.watch(started.raftConnections()));

        opened.markAsOriginal();
        api.open(started.shards());
        streams.open(started.sessions());
        if (isStopping.get()) {
            // The node was closed during initialization, possibly before there was anything to stop.
            started.kill();
            return;
        }
        LOG.info("Node is serving: node={}, port={}", config.node().id(), listening.port());
        NodeStartupChecks.warnOfOpenPorts(config);
        if (config.cluster().development()) {
            LOG.info("Development mode is on: any caller can inject faults");
        }
    }

    private RaftEndpoint endpoint() {
        return new RaftEndpoint(
                config.node().listenHost(),
                config.node().raftPort(),
                certificates.map(files -> new RaftEndpoint.MutualTls(files.keyManager(), files.nodes())));
    }

    /** Returns the port for applications, participants and the CLI. */
    public int clientPort() {
        ClientServer present = server;
        return present == null ? config.node().clientPort() : present.port();
    }

    /** Returns whether the node's data directory belongs to a cluster. The node may still wait for its peers. */
    public boolean isInitialized() {
        NodeStorage opened = storage;
        return opened != null && opened.identity().isPresent();
    }

    /** Returns this node's ID. */
    public NodeId id() {
        return config.node().id();
    }

    /**
     * Returns this node's view of every shard, or an empty list before initialization. The view may be stale: use it
     * for display only.
     */
    public List<ShardStatus> status() {
        RunningNode present = initialized;
        return present == null ? List.of() : present.statuses();
    }

    /** Returns the activity counters of the shards since the node started. */
    public ShardMetrics counters() {
        return counters;
    }

    /**
     * Stops gracefully. The node reports that it is not ready, drains and transfers the shards that it leads, and then
     * redirects pending callers to another node. Open transactions delay this by up to twice {@code node.drain-timeout}.
     */
    @Override
    public void close() {
        if (!isStopping.compareAndSet(false, true)) {
            return;
        }
        endFaults();
        try {
            stopGracefully();
        } finally {
            stopped.countDown();
        }
        LOG.info("Node stopped: node={}", config.node().id());
    }

    /** Clears injected faults, because an injected delay would block the shutdown. */
    private void endFaults() {
        faults.ifPresent(active -> active.clear(""));
    }

    private void stopGracefully() {
        RunningNode present = initialized;
        if (present != null && !hasFailed.get()) {
            present.handOverAll();
        }
        ClientServer listening = server;
        if (listening != null) {
            listening.stopAccepting();
        }
        present = initialized;
        if (present != null) {
            present.close();
        }
        memoryLimits.calls().close();
        if (listening != null) {
            listening.close(CALL_DRAIN_TIMEOUT_MILLIS);
        }
        release();
    }

    /**
     * Simulates a process crash, as far as is possible within one JVM: transfers no leadership and notifies no peer.
     * The data directory can be reopened afterwards. Does nothing if the node is already stopping; see
     * {@link #awaitStopped}.
     */
    public void kill() {
        if (!isStopping.compareAndSet(false, true)) {
            return;
        }
        endFaults();
        try {
            stopAbruptly();
        } finally {
            stopped.countDown();
        }
    }

    private void stopAbruptly() {
        ClientServer listening = server;
        if (listening != null) {
            listening.kill();
        }
        RunningNode present = initialized;
        if (present != null) {
            present.kill();
        }
        release();
    }

    /** Returns whether the node has stopped completely, on request or after a fatal error. */
    public boolean hasStopped() {
        return stopped.getCount() == 0;
    }

    /**
     * Waits until the node has stopped and its data directory can be reopened.
     *
     * @return false on timeout
     */
    public boolean awaitStopped(Duration timeout) throws InterruptedException {
        return stopped.await(timeout.toNanos(), TimeUnit.NANOSECONDS);
    }

    private void release() {
        monitor.close();
        stopWaitingForPeers();
        certificates.ifPresent(NodeCertificates::close);
        NodeStorage opened = storage;
        if (opened != null) {
            try {
                opened.close();
            } catch (ReplicationException e) {
                LOG.warn(
                        "Could not release the data directory: node={}",
                        config.node().id(),
                        e);
            }
        }
    }

    /** Stops the node on a new thread, because the caller is a shard thread that the shutdown waits for. */
    private void fatal(String cause) {
        ClientServer listening = server;
        if (listening != null) {
            listening.setHealthy(false);
        }
        if (isStopping.get() || !hasFailed.compareAndSet(false, true)) {
            return;
        }
        LOG.error(
                "Node is stopping after a fatal error: node={}, cause={}",
                config.node().id(),
                cause);
        Thread stopper = new Thread(
                () -> {
                    killWithin(KILL_TIMEOUT_MILLIS);
                    hooks.onFatal().accept(cause);
                },
                "assent-fatal-" + config.node().id());
        stopper.start();
    }

    /** Kills the node with a timeout. A hung disk must not prevent the process from exiting and being restarted. */
    private void killWithin(long millis) {
        Thread killer = new Thread(this::kill, "assent-kill-" + config.node().id());
        killer.setDaemon(true);
        killer.start();
        try {
            killer.join(millis);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        if (killer.isAlive()) {
            LOG.warn(
                    "Node did not stop in time, exiting anyway: node={}, timeoutMillis={}",
                    config.node().id(),
                    millis);
        }
    }

    private Problem problemOf(Exception failure) {
        if (failure instanceof ClusterRefusedException refused) {
            return refused.problem();
        }
        return new Problem(
                "Node '" + config.node().id() + "' cannot start: " + failure.getMessage(),
                "",
                "Fix the reported cause. The data directory is " + config.node().dataDirectory()
                        + " (node.data-directory).");
    }

    /**
     * Returns whether this node was removed from its cluster. A removed node stops permanently, and its data directory
     * cannot be reused.
     */
    public boolean wasRemoved() {
        NodeStorage opened = storage;
        return opened != null && opened.isRemoved();
    }

    private NodeCounts counts() {
        ShardMetrics.Counts counts = counters.counts();
        RunningNode present = initialized;
        return new NodeCounts(
                counts.batches(),
                counts.forcedRecords() + counts.lazyRecords(),
                present == null ? 0 : present.forcedWrites());
    }

    /** Exposes the node's internals to admin calls. */
    private final class Internals implements LocalNodeControl.Internals {
        @Override
        public void serve(NodeStorage opened) throws ReplicationException {
            CoordinatorNode.this.serve(opened);
        }

        @Override
        public void fail(String why) {
            fatal(why);
        }

        @Override
        public void recordCommitIndexes() {
            RunningNode present = initialized;
            if (present != null) {
                present.recordCommitIndexes();
            }
        }

        @Override
        public boolean isUpToDate() {
            RunningNode present = initialized;
            return present != null && present.isUpToDate();
        }

        @Override
        public Optional<NodeMembership> membership() {
            RunningNode present = initialized;
            return present == null ? Optional.empty() : Optional.of(present.membership());
        }

        @Override
        public CompletableFuture<Integer> transfer(int shard, NodeId to) {
            return Objects.requireNonNull(initialized).transfer(shard, to);
        }

        @Override
        public List<ShardStatus> shards() {
            return status();
        }

        @Override
        public Optional<NodeFaults> faults() {
            return faults;
        }

        @Override
        public NodeCounts counts() {
            return CoordinatorNode.this.counts();
        }
    }
}
