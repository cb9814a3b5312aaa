package dev.assent.coordinator.monitor;

import dev.assent.coordinator.config.NodeConfig;
import dev.assent.coordinator.observe.ShardObserver;
import dev.assent.coordinator.replication.RaftNode;
import dev.assent.coordinator.replication.ReplicaHealth;
import dev.assent.coordinator.replication.ReplicaStatus;
import dev.assent.coordinator.security.NodeCertificates;
import dev.assent.coordinator.session.ParticipantSessions;
import dev.assent.coordinator.shard.ShardHandle;
import dev.assent.coordinator.util.BuildInfo;
import dev.assent.proto.net.ConnectionAdmission;
import dev.assent.protocol.coordinator.CoordinatorCore;
import dev.assent.protocol.coordinator.TransactionHistory;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.MultiGauge;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.binder.jvm.JvmGcMetrics;
import io.micrometer.core.instrument.binder.jvm.JvmMemoryMetrics;
import io.micrometer.core.instrument.binder.jvm.JvmThreadMetrics;
import io.micrometer.core.instrument.binder.system.FileDescriptorMetrics;
import io.micrometer.core.instrument.binder.system.ProcessorMetrics;
import io.micrometer.core.instrument.binder.system.UptimeMetrics;
import io.micrometer.core.instrument.composite.CompositeMeterRegistry;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import java.io.File;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.DoubleSupplier;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Defines a node's metrics and serves them on its HTTP port. Without that port, the meters do nothing.
 *
 * <p>A scrape reads only memory. Values that need the disk or a shard's thread are sampled in the background, so a
 * scrape still works while either hangs. Thread-safe.
 */
public final class NodeMonitor implements AutoCloseable {
    /** The prefix of all meter names. */
    static final String PREFIX = "assent.node.";

    private static final Logger LOG = LoggerFactory.getLogger(NodeMonitor.class);
    private static final long SAMPLE_SECONDS = 1;

    private final NodeConfig config;
    private final MeterRegistry registry;
    private final ShardMeters meters;
    private final List<Runnable> closeActions = new ArrayList<>();
    private final ScheduledExecutorService diskSampler = thread("assent-monitor-disk");
    private final ScheduledExecutorService sampler = thread("assent-monitor");
    private volatile LongSupplier deniedStreams = () -> 0;
    private boolean isClosed;

    /** Creates the meters without listening. */
    public NodeMonitor(NodeConfig config) {
        this.config = config;
        this.registry = config.node().httpPort().isPresent()
                ? new PrometheusMeterRegistry(PrometheusConfig.DEFAULT)
                : new CompositeMeterRegistry();
        this.meters = new ShardMeters(registry, config.cluster().shards());
    }

    private static ScheduledExecutorService thread(String name) {
        return Executors.newSingleThreadScheduledExecutor(work -> {
            Thread thread = new Thread(work, name);
            thread.setDaemon(true);
            return thread;
        });
    }

    /** Returns the observer that counts the shards' work. */
    public ShardObserver observer() {
        return meters;
    }

    /** Returns the listener that counts and times the shards' transactions. */
    public TransactionHistory.Listener transactions() {
        return meters;
    }

    /**
     * Starts listening, if the node has an HTTP port.
     *
     * @param isReady the answer of the readiness probe; must not block
     * @param clients the connections of the client port
     * @param certificates empty without TLS
     * @throws IOException if the port is in use
     */
    public synchronized void start(
            BooleanSupplier isReady, ConnectionAdmission clients, Optional<NodeCertificates> certificates)
            throws IOException {
        if (isClosed || !(registry instanceof PrometheusMeterRegistry prometheus)) {
            return;
        }
        JvmGcMetrics collections = new JvmGcMetrics();
        closeActions.add(collections::close);
        List.of(
                        collections,
                        new JvmMemoryMetrics(),
                        new JvmThreadMetrics(),
                        new ProcessorMetrics(),
                        new UptimeMetrics(),
                        new FileDescriptorMetrics())
                .forEach(binder -> binder.bindTo(registry));
        gauge("ready", Tags.empty(), () -> isReady.getAsBoolean() ? 1 : 0);
        watchPort("client", clients);
        watchCertificates(certificates);
        File directory = config.node().dataDirectory().toFile();
        AtomicLong freeBytes = new AtomicLong(directory.getUsableSpace());
        gauge("disk.free.bytes", Tags.empty(), freeBytes::get);
        repeat(diskSampler, () -> freeBytes.set(directory.getUsableSpace()));
        InetSocketAddress address = new InetSocketAddress(
                config.node().listenHost(), config.node().httpPort().orElseThrow());
        closeActions.add(HttpEndpoint.start(address, isReady, prometheus::scrape)::close);
    }

    /** Starts to report on the shards, whose logs must be open. */
    public synchronized void watch(RaftNode raft, List<? extends ShardHandle> shards, ParticipantSessions sessions) {
        if (isClosed) {
            return;
        }
        deniedStreams = sessions::deniedStreamCount;
        watchPort("raft", raft.connections());
        counter("deadlocks", Tags.empty(), sessions::deadlockCount);
        for (ShardHandle shard : shards) {
            watchActivity(shard);
            if (registry instanceof PrometheusMeterRegistry) {
                watchReplica(raft, shard);
            }
        }
    }

    private void watchPort(String port, ConnectionAdmission connections) {
        Tags tags = Tags.of("port", port);
        gauge("connections", tags, connections::openCount);
        counter("handshakes", tags.and("result", "admitted"), connections::admittedCount);
        counter("handshakes", tags.and("result", "dropped"), connections::droppedCount);
    }

    private void watchCertificates(Optional<NodeCertificates> certificates) {
        counter(
                "refusals",
                Tags.of("reason", ShardMeters.DENIED),
                () -> certificates.map(NodeCertificates::denials).orElse(0L)
                        + meters.denials()
                        + deniedStreams.getAsLong());
        gauge(
                "certificate.left.ratio",
                Tags.empty(),
                () -> certificates.map(files -> leftRatio(files.certificate())).orElse(Double.NaN));
        MultiGauge info = MultiGauge.builder(PREFIX + "info")
                .tags("node", config.node().id().value(), "version", BuildInfo.VERSION)
                .register(registry);
        Runnable update = () -> info.register(List.of(MultiGauge.Row.of(
                Tags.of(
                        "access_hash",
                        certificates.map(NodeCertificates::accessHash).orElse("none")),
                1)));
        update.run();
        repeat(sampler, update);
    }

    private static double leftRatio(X509Certificate certificate) {
        long endMillis = certificate.getNotAfter().toInstant().toEpochMilli();
        long lifeMillis = endMillis - certificate.getNotBefore().toInstant().toEpochMilli();
        return Math.max(0, (double) (endMillis - System.currentTimeMillis()) / Math.max(1, lifeMillis));
    }

    private void watchActivity(ShardHandle shard) {
        ActivityWatcher watcher = new ActivityWatcher(shard.shard(), registry);
        // Queries must not pile up while the shard's thread hangs.
        AtomicBoolean isQuerying = new AtomicBoolean();
        repeat(sampler, () -> {
            if (isQuerying.compareAndSet(false, true)) {
                var unused = shard.query(CoordinatorCore::activity)
                        .thenAcceptAsync(activity -> watcher.update(activity, shard.readyTerm() > 0), sampler)
                        .whenComplete((done, stopped) -> isQuerying.set(false));
            }
        });
    }

    private void watchReplica(RaftNode raft, ShardHandle handle) {
        int shard = handle.shard();
        Tags tags = ShardMeters.tags(shard);
        Supplier<ReplicaHealth> health = () -> raft.health(shard);
        gauge("has.leader", tags, () -> health.get().hasLeader() ? 1 : 0);
        gauge("is.leader", tags, () -> handle.readyTerm() > 0 ? 1 : 0);
        gauge("lag.entries", tags, () -> health.get().lagEntries());
        gauge("write.stalled", tags, () -> health.get().stalledWrite().isEmpty() ? 0 : 1);
        gauge(
                "spare.nodes",
                tags,
                () -> health.get().spareNodes().stream()
                        .asDoubleStream()
                        .findAny()
                        .orElse(Double.NaN));
        gauge("log.sync.p50.seconds", tags, () -> raft.logSyncSeconds(shard, 0.5));
        gauge("log.sync.p99.seconds", tags, () -> raft.logSyncSeconds(shard, 0.99));
        counter("leader.changes", tags, () -> health.get().leaderChanges());
        AtomicLong logBytes = new AtomicLong();
        AtomicLong syncs = new AtomicLong();
        gauge("log.bytes", tags, logBytes::get);
        counter("log.syncs", tags, syncs::get);
        repeat(diskSampler, () -> {
            ReplicaStatus status = raft.status(shard);
            logBytes.set(status.logBytes());
            syncs.set(status.forcedWrites());
        });
    }

    private void gauge(String name, Tags tags, DoubleSupplier value) {
        Gauge.builder(PREFIX + name, value::getAsDouble).tags(tags).register(registry);
    }

    private void counter(String name, Tags tags, DoubleSupplier count) {
        // Micrometer holds the supplier weakly, so the function must capture it.
        FunctionCounter.builder(PREFIX + name, count, unused -> count.getAsDouble())
                .tags(tags)
                .register(registry);
    }

    private static void repeat(ScheduledExecutorService thread, Runnable sample) {
        Runnable guarded = () -> {
            try {
                sample.run();
            } catch (RuntimeException e) {
                // An exception would end the sampling permanently.
                LOG.debug("Could not sample a metric", e);
            }
        };
        var unused = thread.scheduleWithFixedDelay(guarded, 0, SAMPLE_SECONDS, TimeUnit.SECONDS);
    }

    /** Stops sampling and releases the port. */
    @Override
    public synchronized void close() {
        isClosed = true;
        sampler.shutdownNow();
        diskSampler.shutdown();
        closeActions.forEach(Runnable::run);
        closeActions.clear();
        registry.close();
    }
}
