package dev.assent.spring.dev;

import dev.assent.coordinator.CoordinatorNode;
import dev.assent.coordinator.NodeHooks;
import dev.assent.coordinator.NodeStartException;
import dev.assent.coordinator.admin.ClusterPlan;
import dev.assent.coordinator.admin.ClusterRefusedException;
import dev.assent.coordinator.admin.client.AdminChannels;
import dev.assent.coordinator.admin.client.ClusterInitializer;
import dev.assent.coordinator.config.Member;
import dev.assent.coordinator.config.NodeConfig;
import dev.assent.coordinator.config.NodeSettings;
import dev.assent.protocol.coordinator.NodeId;
import dev.assent.spring.AssentConnectionDetails;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps a one-node development cluster running on a loopback port for as long as any application needs it.
 *
 * <p>Every application watches the port. If no process listens there, the application starts the node on the shared data
 * directory. The directory's lock admits one node at a time. When the hosting application stops, crashes or is restarted by
 * DevTools, another one therefore continues the same cluster, and prepared branches still learn their outcome.
 *
 * <p>Thread-safe.
 */
final class EmbeddedCoordinator implements AssentConnectionDetails, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(EmbeddedCoordinator.class);
    private static final Duration POLL_INTERVAL = Duration.ofMillis(500);
    private static final Duration START_TIMEOUT = Duration.ofSeconds(60);

    /** Serializes starts and stops in this JVM. A failed attempt to lock a file can release the process's lock on it. */
    private static final Object HOSTING = new Object();

    private final NodeConfig config;
    private final CompletableFuture<Boolean> available = new CompletableFuture<>();
    private final ScheduledExecutorService watcher = Executors.newSingleThreadScheduledExecutor(work -> {
        // The node's threads inherit both settings, so they keep neither the JVM nor a restarted application alive.
        Thread thread = new Thread(work, "assent-dev-coordinator");
        thread.setDaemon(true);
        thread.setContextClassLoader(EmbeddedCoordinator.class.getClassLoader());
        return thread;
    });
    private volatile @Nullable Exception lastFailure;

    // Guarded by HOSTING.
    private @Nullable CoordinatorNode node;

    EmbeddedCoordinator(int port, int raftPort, Path directory) {
        NodeId id = new NodeId("node-1");
        config = NodeConfig.development(
                "dev", id, List.of(new Member(id, NodeSettings.LOOPBACK, port, raftPort)), directory);
    }

    @Override
    public boolean development() {
        return true;
    }

    @Override
    public String coordinators() {
        return config.self().clientAddress();
    }

    /**
     * Starts watching the port, and waits until this or another application hosts the node.
     *
     * @throws IllegalStateException if no node runs within a minute
     */
    void start() throws InterruptedException {
        Future<?> unused =
                watcher.scheduleWithFixedDelay(this::hostIfAbsent, 0, POLL_INTERVAL.toMillis(), TimeUnit.MILLISECONDS);
        try {
            if (!available.get(START_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)) {
                LOG.info("Joined the development coordinator of another application: address={}", coordinators());
            }
        } catch (TimeoutException | ExecutionException e) {
            close();
            throw new IllegalStateException(
                    "Could not start the development coordinator at " + coordinators() + " with its data in "
                            + config.node().dataDirectory()
                            + ". Fix the cause, or set assent.dev.port or assent.dev.directory.",
                    Objects.requireNonNullElse(lastFailure, e));
        }
    }

    /** Returns whether this application currently runs the node. */
    boolean isHosting() {
        synchronized (HOSTING) {
            return node != null && !node.hasStopped();
        }
    }

    private void hostIfAbsent() {
        synchronized (HOSTING) {
            if (watcher.isShutdown() || isHosting()) {
                return;
            }
            if (isListening()) {
                available.complete(false);
                return;
            }
            try {
                host();
                available.complete(true);
            } catch (NodeStartException | ClusterRefusedException | RuntimeException e) {
                // One failure is normal: another application has won the race, or the last host is still stopping.
                if (lastFailure == null) {
                    LOG.info("Could not start the development coordinator, retrying: cause={}", e.getMessage());
                }
                lastFailure = e;
                stopNode();
            } catch (LinkageError e) {
                // The application's versions of gRPC or protobuf do not fit, so a retry cannot help.
                available.completeExceptionally(e);
                watcher.shutdown();
            }
        }
    }

    private boolean isListening() {
        try (Socket probe = new Socket()) {
            probe.connect(
                    new InetSocketAddress(NodeSettings.LOOPBACK, config.node().clientPort()),
                    (int) POLL_INTERVAL.toMillis());
            return true;
        } catch (IOException e) {
            return false;
        }
    }

    private void host() throws NodeStartException, ClusterRefusedException {
        // A node logs its own fatal error, and the next poll replaces it.
        node = new CoordinatorNode(config, NodeHooks.of(cause -> {}));
        node.start();
        try (AdminChannels channels = new AdminChannels(START_TIMEOUT)) {
            ClusterInitializer.Result unused =
                    new ClusterInitializer(channels::admin).run(ClusterPlan.of(config.cluster()), step -> {});
        }
        lastFailure = null;
        LOG.info(
                "Started the development coordinator, which is not for production: address={}, directory={}",
                coordinators(),
                config.node().dataDirectory());
    }

    private void stopNode() {
        if (node != null) {
            node.close();
            node = null;
        }
    }

    /** Stops watching, and stops the node if this application hosts it. */
    @Override
    public void close() {
        watcher.shutdown();
        synchronized (HOSTING) {
            stopNode();
        }
    }
}
