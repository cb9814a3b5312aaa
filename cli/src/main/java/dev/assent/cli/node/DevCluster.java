package dev.assent.cli.node;

import dev.assent.cli.CommandFailedException;
import dev.assent.cli.ExitCode;
import dev.assent.coordinator.CoordinatorNode;
import dev.assent.coordinator.NodeHooks;
import dev.assent.coordinator.NodeStartException;
import dev.assent.coordinator.admin.ClusterIdentity;
import dev.assent.coordinator.admin.ClusterPlan;
import dev.assent.coordinator.admin.ClusterRefusedException;
import dev.assent.coordinator.admin.client.AdminChannels;
import dev.assent.coordinator.admin.client.ClusterInitializer;
import dev.assent.coordinator.config.ClusterSettings;
import dev.assent.coordinator.config.Member;
import dev.assent.coordinator.config.NodeConfig;
import dev.assent.coordinator.config.NodeSettings;
import dev.assent.coordinator.util.Problem;
import dev.assent.protocol.coordinator.NodeId;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/**
 * Runs three nodes in this process. A node that {@code ./assent faults} halts stops alone and restarts after a delay.
 * Can be closed from another thread while it is starting.
 */
final class DevCluster implements AutoCloseable {
    private static final int NODES = 3;
    /** The distance from a node's client port to its Raft port. */
    private static final int RAFT_OFFSET = 100;

    /** The distance from a node's client port to its HTTP port. */
    private static final int HTTP_OFFSET = 200;

    private static final Duration LEADER_TIMEOUT = Duration.ofSeconds(60);

    /** Long enough to observe how the other nodes continue without the halted node. */
    private static final Duration RESTART_DELAY = Duration.ofSeconds(10);

    private final List<NodeConfig> configs;
    private final List<CoordinatorNode> nodes = new ArrayList<>();
    private final CompletableFuture<String> fatal = new CompletableFuture<>();
    private boolean isClosed;

    /**
     * Configures the cluster without starting it.
     *
     * @param firstPort the client port of the first node
     * @param directory the parent of the nodes' data directories
     */
    DevCluster(int firstPort, int shards, Path directory) {
        List<Member> members = IntStream.range(0, NODES)
                .mapToObj(i -> new Member(
                        new NodeId("node-" + (i + 1)),
                        NodeSettings.LOOPBACK,
                        firstPort + i,
                        firstPort + i + RAFT_OFFSET))
                .toList();
        ClusterSettings cluster = new ClusterSettings("dev", shards, members, true);
        configs = members.stream()
                .map(member -> NodeConfig.development(
                                "dev",
                                member.id(),
                                members,
                                directory.resolve(member.id().value()))
                        .with(cluster)
                        .withHttpPort(member.clientPort() + HTTP_OFFSET))
                .toList();
    }

    /** Returns the members and their addresses. */
    List<Member> members() {
        return configs.get(0).cluster().members();
    }

    /** Returns the URL of the member's metrics. */
    static String metricsUrl(Member member) {
        return "http://" + Member.address(member.host(), member.clientPort() + HTTP_OFFSET) + "/metrics";
    }

    /** Returns a future that completes with the cause when a node stops on a fatal error. */
    CompletableFuture<String> fatal() {
        return fatal;
    }

    /** Starts the nodes, initializes the cluster if necessary, and waits until every shard has a leader. */
    ClusterIdentity start(Consumer<String> progress) throws InterruptedException {
        for (NodeConfig config : configs) {
            progress.accept("Starting " + config.node().id());
            start(config);
        }
        ClusterIdentity identity = initialize(progress);
        progress.accept("Waiting for leaders");
        long deadlineNanos = System.nanoTime() + LEADER_TIMEOUT.toNanos();
        while (!isServing()) {
            if (System.nanoTime() - deadlineNanos > 0) {
                throw failed(new Problem(
                        "No leader was elected within " + LEADER_TIMEOUT.toSeconds() + " s.",
                        "The machine may be too busy for elections.",
                        "Reduce the load on the machine and try again."));
            }
            TimeUnit.MILLISECONDS.sleep(50);
        }
        return identity;
    }

    @Override
    public synchronized void close() {
        isClosed = true;
        nodes.forEach(CoordinatorNode::close);
    }

    private synchronized void start(NodeConfig config) {
        if (isClosed) {
            return;
        }
        CoordinatorNode node = new NodeIncarnation(config).node;
        try {
            node.start();
        } catch (NodeStartException e) {
            throw new CommandFailedException(ExitCode.FAILED, e.problem(), e);
        }
        nodes.add(node);
    }

    private synchronized void remove(CoordinatorNode dead) {
        nodes.remove(dead);
    }

    /** One incarnation of a node, from its start until it stops. */
    private final class NodeIncarnation {
        private final NodeConfig config;
        private final CoordinatorNode node;
        private final AtomicBoolean isHalting = new AtomicBoolean();

        NodeIncarnation(NodeConfig config) {
            this.config = config;
            this.node = new CoordinatorNode(
                    config.withDrainTimeout(Duration.ZERO),
                    NodeHooks.of(this::stopped).withCrashAction(this::halt));
        }

        private void stopped(String cause) {
            if (!isHalting.get()) {
                fatal.complete(cause);
            }
        }

        /** Halts the node once, even if several of its threads trigger a fault. */
        private void halt() {
            if (!isHalting.compareAndSet(false, true)) {
                return;
            }
            Thread restarter = new Thread(
                    this::killAndRestart, "assent-death-" + config.node().id());
            restarter.setDaemon(true);
            restarter.start();
        }

        private void killAndRestart() {
            node.kill();
            remove(node);
            try {
                TimeUnit.MILLISECONDS.sleep(RESTART_DELAY.toMillis());
                start(config);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            } catch (CommandFailedException e) {
                fatal.complete(e.problem().oneLine());
            }
        }
    }

    private ClusterIdentity initialize(Consumer<String> progress) {
        try (AdminChannels channels = new AdminChannels(Duration.ofSeconds(30))) {
            ClusterPlan plan = ClusterPlan.of(configs.get(0).cluster());
            return new ClusterInitializer(channels::admin).run(plan, progress).identity();
        } catch (ClusterRefusedException e) {
            throw failed(e.problem());
        }
    }

    private synchronized boolean isServing() {
        int shards = configs.get(0).cluster().shards();
        long led = nodes.stream()
                .flatMap(node -> node.status().stream())
                .filter(status -> status.leadership().isReady())
                .map(status -> status.shard())
                .distinct()
                .count();
        return led == shards;
    }

    private static CommandFailedException failed(Problem problem) {
        return new CommandFailedException(ExitCode.FAILED, problem);
    }
}
