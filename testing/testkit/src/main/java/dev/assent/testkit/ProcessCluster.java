package dev.assent.testkit;

import dev.assent.api.ClusterId;
import dev.assent.coordinator.admin.ClusterPlan;
import dev.assent.coordinator.admin.ClusterRefusedException;
import dev.assent.coordinator.admin.NodeCounts;
import dev.assent.coordinator.admin.ShardStatus;
import dev.assent.coordinator.admin.client.AdminChannels;
import dev.assent.coordinator.admin.client.AdminClient;
import dev.assent.coordinator.admin.client.ClusterInitializer;
import dev.assent.coordinator.config.Member;
import dev.assent.fixtures.Ports;
import dev.assent.proto.tls.TlsFiles;
import dev.assent.proto.v1.CoordinatorServiceGrpc;
import dev.assent.proto.v1.ListTransactionsRequest;
import dev.assent.proto.v1.ListTransactionsResponse;
import dev.assent.protocol.coordinator.NodeId;
import io.grpc.StatusRuntimeException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

/**
 * A cluster of coordinator nodes that run as separate processes, with on-disk storage and ephemeral loopback ports.
 * Nodes are killed and paused with real signals.
 *
 * <p>Only the read-only methods are thread-safe.
 */
public final class ProcessCluster implements Cluster {
    /** Three processes that start together can take half a minute on a busy machine. */
    private static final Duration START_TIMEOUT = Duration.ofSeconds(90);

    private static final String MAIN_CLASS = "dev.assent.cli.node.CoordinatorCommands";

    private final Path directory;
    private final List<Member> members = new ArrayList<>();
    private final int shards;
    private final List<String> settings;
    private final Map<Integer, ChildJvm> running = new TreeMap<>();
    private final Optional<ClusterCertificates> tls;
    private final AdminChannels channels;
    private final Optional<TestNetwork> network;
    /** The ports that the nodes bind: a client port, a Raft port and an HTTP port for each node. */
    private final List<Integer> boundPorts = new ArrayList<>();

    private Optional<ClusterId> id = Optional.empty();

    private ProcessCluster(
            Path directory,
            int shards,
            List<String> settings,
            Optional<TestNetwork> network,
            Optional<ClusterCertificates> tls) {
        this.tls = tls;
        this.channels = ClusterCertificates.channels(tls, Duration.ofSeconds(5));
        this.directory = directory;
        this.shards = shards;
        this.settings = settings;
        this.network = network;
    }

    /**
     * Starts a cluster and returns when every shard has a ready leader. Connections pass through proxies, so that nodes
     * and services can be cut off.
     */
    public static ProcessCluster start(Path directory, int nodes, int shards) {
        ProcessCluster cluster =
                new ProcessCluster(directory, shards, List.of(), Optional.of(new TestNetwork()), Optional.empty());
        cluster.start(nodes, List.of());
        return cluster;
    }

    /**
     * Starts a cluster with custom settings and returns when every shard has a ready leader. Connections go directly to
     * the nodes, which is faster but does not support {@code cutOff}.
     *
     * @param directory the directory for the nodes' configuration, data and output
     * @param settings YAML lines to add to each node's configuration. The nodes run in development mode unless a line
     *     sets {@code development}.
     * @param nodeOptions JVM options for every node, such as a planned fault
     */
    public static ProcessCluster start(
            Path directory, int nodes, int shards, List<String> settings, List<String> nodeOptions) {
        return start(directory, nodes, shards, settings, nodeOptions, Optional.empty());
    }

    /**
     * Starts a cluster like {@link #start(Path, int, int, List, List)}, optionally with mutual TLS.
     *
     * @param tls the certificates; if present, the nodes run in production mode unless a line sets {@code development}
     */
    public static ProcessCluster start(
            Path directory,
            int nodes,
            int shards,
            List<String> settings,
            List<String> nodeOptions,
            Optional<ClusterCertificates> tls) {
        ProcessCluster cluster = new ProcessCluster(directory, shards, List.copyOf(settings), Optional.empty(), tls);
        cluster.start(nodes, nodeOptions);
        return cluster;
    }

    /**
     * Starts three nodes that are reached through the given network. Their endpoint names are their process names.
     *
     * @param network the network, which is closed with the cluster
     * @param settings YAML lines to add to each node's configuration
     * @param nodeOptions JVM options for every node
     * @param tls the certificates; if present, the nodes run in production mode, and the network must identify callers
     *     by their ports
     */
    public static ProcessCluster startIn(
            TestNetwork network,
            Path directory,
            List<String> settings,
            List<String> nodeOptions,
            Optional<ClusterCertificates> tls) {
        ProcessCluster cluster = new ProcessCluster(directory, 1, List.copyOf(settings), Optional.of(network), tls);
        cluster.start(3, nodeOptions);
        return cluster;
    }

    private void start(int nodes, List<String> nodeOptions) {
        addMembers(nodes);
        try {
            for (int i = 0; i < nodes; i++) {
                startNode(i, nodeOptions);
            }
            initialize();
            awaitLeaders(START_TIMEOUT);
        } catch (RuntimeException e) {
            close();
            throw e;
        }
    }

    private void addMembers(int count) {
        List<Integer> ports = Ports.free(3 * count);
        boundPorts.addAll(ports);
        for (int i = 0; i < count; i++) {
            NodeId id = new NodeId("node-" + (members.size() + 1));
            members.add(new Member(
                    id, "127.0.0.1", advertisedPort(id, ports.get(3 * i)), advertisedPort(id, ports.get(3 * i + 1))));
        }
    }

    /** Returns the port through which others reach the given bound port. */
    private int advertisedPort(NodeId node, int port) {
        return network.map(all -> all.proxy(node.value(), port)).orElse(port);
    }

    /**
     * Starts an additional node with an empty directory and a new ID and ports, and waits until it responds. The node
     * is not a cluster member until the test adds it.
     *
     * @param options JVM options for the node
     * @return the node's number
     */
    public int startNewNode(List<String> options) {
        int node = members.size();
        addMembers(1);
        startNode(node, options);
        Await.that(id(node) + " responds", START_TIMEOUT, () -> isUp(members.get(node)));
        return node;
    }

    @Override
    public void startNode(int node) {
        startNode(node, List.of());
        Await.that(id(node) + " responds", START_TIMEOUT, () -> isUp(members.get(node)));
    }

    /**
     * Starts a stopped node without waiting for it to respond.
     *
     * @param options JVM options for the node
     * @throws IllegalStateException if the node is already running
     */
    public void startNode(int node, List<String> options) {
        if (isRunning(node)) {
            throw new IllegalStateException("Node " + id(node) + " is already running.");
        }
        Path home = directory.resolve(members.get(node).id().value());
        try {
            Files.createDirectories(home);
            Path config = home.resolve("node.yaml");
            Files.writeString(config, yaml(node));
            List<String> jvmOptions = new ArrayList<>(List.of("-Xmx256m"));
            jvmOptions.addAll(options);
            running.put(
                    node,
                    ChildJvm.start(
                            members.get(node).id().value(),
                            home.resolve("node.log"),
                            jvmOptions,
                            MAIN_CLASS,
                            List.of("server", "--config", config.toString())));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private String yaml(int node) {
        boolean setsDevelopment = settings.stream().anyMatch(line -> line.startsWith("development:"));
        StringBuilder yaml = new StringBuilder(tls.map(it -> tlsSection(it, node))
                .orElse(setsDevelopment ? "insecure: true\n" : "development: true\n"));
        yaml.append("cluster:\n  name: test\n  shards: ").append(shards).append('\n');
        yaml.append("  members:\n");
        for (Member member : members) {
            yaml.append("    - id: ").append(member.id()).append('\n');
            yaml.append("      host: ").append(member.host()).append('\n');
            yaml.append("      client-port: ").append(member.clientPort()).append('\n');
            yaml.append("      raft-port: ").append(member.raftPort()).append('\n');
        }
        yaml.append("node:\n  id: ").append(members.get(node).id()).append("\n  data-directory: data\n");
        yaml.append("  client-port: ").append(boundPorts.get(3 * node)).append('\n');
        yaml.append("  raft-port: ").append(boundPorts.get(3 * node + 1)).append('\n');
        yaml.append("  http-port: ").append(boundPorts.get(3 * node + 2)).append('\n');
        settings.forEach(line -> yaml.append(line).append('\n'));
        return yaml.toString();
    }

    private String tlsSection(ClusterCertificates certificates, int node) {
        TlsFiles files = certificates.node(id(node).value());
        return "tls:\n  certificate: '" + files.certificate() + "'\n  key: '" + files.key() + "'\n  authorities: '"
                + files.authorities() + "'\n  access: '" + certificates.store().accessFile() + "'\n";
    }

    /** Returns whether the first node reports that it runs in development mode. */
    public boolean isDevelopment() {
        return client(members.get(0)).node().development();
    }

    private void initialize() {
        members.forEach(member -> Await.that(member.id() + " responds", START_TIMEOUT, () -> isUp(member)));
        // Initialization syncs files to disk, so it needs a longer timeout than queries on a busy machine.
        try (AdminChannels initChannels = ClusterCertificates.channels(tls, Duration.ofSeconds(60))) {
            ClusterPlan plan = new ClusterPlan("test", shards, members);
            id = Optional.of(new ClusterInitializer(initChannels::admin)
                    .run(plan, step -> {})
                    .identity()
                    .id());
        } catch (ClusterRefusedException e) {
            throw new IllegalStateException("Could not initialize the cluster: " + e.getMessage(), e);
        }
    }

    private boolean isUp(Member member) {
        checkAlive(members.indexOf(member));
        try {
            client(member).node();
            return true;
        } catch (StatusRuntimeException notYet) {
            return false;
        }
    }

    private void checkAlive(int node) {
        ChildJvm process = running.get(node);
        if (process != null && !process.isAlive()) {
            throw new IllegalStateException("Node " + members.get(node).id() + " exited:\n" + process.tail());
        }
    }

    private AdminClient client(Member member) {
        return channels.admin(member);
    }

    @Override
    public boolean isRunning(int node) {
        ChildJvm process = running.get(node);
        return process != null && process.isAlive();
    }

    @Override
    public void kill(int node) {
        process(node).close();
    }

    @Override
    public void stop(int node) {
        if (isRunning(node)) {
            process(node).terminate(START_TIMEOUT);
        }
        process(node).close();
    }

    @Override
    public Outage pause(int node) {
        ChildJvm process = process(node);
        process.pause();
        return () -> {
            if (process.isPaused() && process.isAlive()) {
                process.resume();
            }
        };
    }

    /**
     * {@inheritDoc}
     *
     * @throws IllegalStateException if the cluster uses direct connections; use {@link #start(Path, int, int)} instead
     */
    @Override
    public Outage cutOff(int node) {
        return network().cutOff(id(node).value());
    }

    /**
     * {@inheritDoc}
     *
     * @throws IllegalStateException if the service does not connect, or if the cluster uses direct connections; use
     *     {@link #start(Path, int, int)} instead
     */
    @Override
    public Outage cutOff(String service) {
        return network().cutOffCaller(service);
    }

    private TestNetwork network() {
        return network.orElseThrow(() -> new IllegalStateException(
                "Cannot cut connections: this cluster was started without proxies. Use start(directory, nodes,"
                        + " shards)."));
    }

    private boolean isOutOfReach(int node) {
        return process(node).isPaused()
                || network.filter(all -> all.isCutOff(id(node).value())).isPresent();
    }

    /** Waits until every shard has a ready leader, applying the timeout to each shard. */
    public void awaitLeaders(Duration timeout) {
        for (int shard = 0; shard < shards; shard++) {
            int currentShard = shard;
            Await.that(
                    "a leader of shard " + shard,
                    timeout,
                    () -> leaderOf(currentShard).isPresent());
        }
    }

    /** {@inheritDoc} Only nodes that respond are considered. */
    @Override
    public Optional<Integer> leaderOf(int shard) {
        for (int node = 0; node < members.size(); node++) {
            if (isRunning(node) && !isOutOfReach(node) && leads(node, shard)) {
                return Optional.of(node);
            }
        }
        return Optional.empty();
    }

    private boolean leads(int node, int shard) {
        return shardsOf(node).stream()
                .anyMatch(s -> s.shard() == shard && s.leadership().isReady());
    }

    /** Returns the status of the node's shards, or an empty list if the node does not respond. */
    public List<ShardStatus> shardsOf(int node) {
        try {
            return client(members.get(node)).status().shards();
        } catch (StatusRuntimeException unreachable) {
            return List.of();
        }
    }

    /**
     * Returns the node's counters since its process started.
     *
     * @throws StatusRuntimeException if the node does not respond
     */
    public NodeCounts counts(int node) {
        return client(members.get(node)).status().counts();
    }

    /**
     * {@inheritDoc}
     *
     * @throws StatusRuntimeException if a leader does not respond
     */
    @Override
    public long openTransactions() {
        long open = 0;
        for (int shard = 0; shard < shards; shard++) {
            int leader = awaitLeader(shard);
            ListTransactionsResponse list = CoordinatorServiceGrpc.newBlockingStub(
                            channels.channel(members.get(leader).clientAddress()))
                    .withDeadlineAfter(10, TimeUnit.SECONDS)
                    .listTransactions(ListTransactionsRequest.getDefaultInstance());
            open += list.getTransactionsCount() + list.getLeftOff();
        }
        return open;
    }

    @Override
    public ConsistencyChecker checker(DatabaseProbe... probes) {
        return new ConsistencyChecker(List.of(probes), this::openTransactions, xid -> "", id);
    }

    /** Returns the node's latest process, which may have exited. */
    public ChildJvm process(int node) {
        ChildJvm process = running.get(node);
        if (process == null) {
            throw new IllegalArgumentException("Node " + node + " was never started.");
        }
        return process;
    }

    /** {@inheritDoc} Nodes that were removed from the cluster are included. */
    @Override
    public int size() {
        return members.size();
    }

    /** Returns the node's ID. */
    public NodeId id(int node) {
        return members.get(node).id();
    }

    @Override
    public String address(int node) {
        return members.get(node).clientAddress();
    }

    /** Returns the {@code host:port} at which the node serves {@code /metrics} and {@code /ready}. No proxy is involved. */
    public String httpAddress(int node) {
        return "127.0.0.1:" + boundPorts.get(3 * node + 2);
    }

    /** Returns the directory that holds the node's log file, configuration and data. */
    public Path home(int node) {
        return directory.resolve(members.get(node).id().value());
    }

    @Override
    public int shards() {
        return shards;
    }

    @Override
    public String addresses() {
        return members.stream().map(Member::clientAddress).collect(Collectors.joining(","));
    }

    @Override
    public void close() {
        running.values().forEach(ChildJvm::close);
        channels.close();
        network.ifPresent(TestNetwork::close);
    }
}
