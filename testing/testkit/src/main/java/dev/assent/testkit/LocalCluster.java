package dev.assent.testkit;

import dev.assent.api.ClusterId;
import dev.assent.api.TransactionId;
import dev.assent.coordinator.CoordinatorNode;
import dev.assent.coordinator.admin.ClusterPlan;
import dev.assent.coordinator.admin.ClusterRefusedException;
import dev.assent.coordinator.admin.client.AdminChannels;
import dev.assent.coordinator.admin.client.ClusterInitializer;
import dev.assent.coordinator.config.ClusterSettings;
import dev.assent.coordinator.config.Member;
import dev.assent.coordinator.config.NodeConfig;
import dev.assent.coordinator.config.TlsSettings;
import dev.assent.coordinator.observe.ShardMetrics;
import dev.assent.fixtures.Ports;
import dev.assent.proto.v1.CoordinatorServiceGrpc;
import dev.assent.proto.v1.GetTransactionRequest;
import dev.assent.proto.v1.ListTransactionsRequest;
import dev.assent.proto.v1.ListTransactionsResponse;
import dev.assent.proto.v1.RollbackRequest;
import dev.assent.proto.v1.RollbackResponse;
import dev.assent.proto.v1.TransactionView;
import dev.assent.protocol.coordinator.NodeId;
import dev.assent.protocol.fault.FaultPoint;
import dev.assent.sdk.Assent;
import dev.assent.sdk.AssentBuilder;
import dev.assent.sdk.internal.fault.FaultHookRegistry;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * A cluster of real coordinator nodes that run in this JVM, with on-disk storage and loopback ports.
 *
 * <p>A node can crash immediately or at a chosen step. The crash is simulated within the JVM: the node transfers no
 * leadership and notifies no peer. A restarted node reopens its data directory. Thread-safe.
 */
public final class LocalCluster implements Cluster {
    private final Path directory;
    private final TestNetwork network;
    /** The advertised addresses, which lead through the test network. */
    private final List<Member> members;
    /** The ports that the nodes bind: a client port and a Raft port for each node. */
    private final List<Integer> boundPorts;

    private final int shards;
    private final UnaryOperator<NodeConfig> customizer;
    private final Optional<ClusterCertificates> tls;
    private final AdminChannels channels;
    private final ClusterFaults faults = new ClusterFaults();
    private final List<LocalNode> nodes;
    private final List<String> failures = new CopyOnWriteArrayList<>();
    private volatile Optional<ClusterId> id = Optional.empty();
    private @Nullable Assent queryClient;

    private LocalCluster(
            Path directory,
            int nodeCount,
            int shards,
            UnaryOperator<NodeConfig> customizer,
            Optional<ClusterCertificates> tls) {
        this.tls = tls;
        this.channels = ClusterCertificates.channels(tls, Duration.ofSeconds(10));
        this.directory = directory;
        this.network = new TestNetwork();
        this.boundPorts = Ports.free(2 * nodeCount);
        this.members = IntStream.range(0, nodeCount).mapToObj(this::member).toList();
        this.shards = shards;
        this.customizer = customizer;
        this.nodes = IntStream.range(0, nodeCount)
                .mapToObj(node -> new LocalNode(node, faults, () -> config(node), failures::add))
                .toList();
        FaultHookRegistry.put(clientAddresses(), faults::ofService);
    }

    private Member member(int node) {
        String id = "node-" + (node + 1);
        int clientPort = network.proxy(id, boundPorts.get(2 * node));
        return new Member(new NodeId(id), "127.0.0.1", clientPort, network.proxy(id, boundPorts.get(2 * node + 1)));
    }

    /** Starts a cluster with three nodes, one shard and the default configuration. */
    public static LocalCluster start(Path directory) {
        return start(directory, 3, 1, UnaryOperator.identity());
    }

    /**
     * Starts and initializes a cluster, and returns when every shard has a ready leader.
     *
     * @param directory the parent of the nodes' data directories
     * @param customizer adjusts each node's configuration
     */
    public static LocalCluster start(Path directory, int nodes, int shards, UnaryOperator<NodeConfig> customizer) {
        return start(new LocalCluster(directory, nodes, shards, customizer, Optional.empty()));
    }

    /**
     * Starts a cluster with one shard that requires mutual TLS and authorizes every request. Faults can be injected as
     * usual, but {@code cutOff} and {@code pause} are not supported, because the network cannot identify encrypted callers.
     */
    public static LocalCluster start(Path directory, int nodes, ClusterCertificates certificates) {
        return start(directory, nodes, 1, certificates);
    }

    /** Like {@link #start(Path, int, ClusterCertificates)}, with the given number of shards. */
    public static LocalCluster start(Path directory, int nodes, int shards, ClusterCertificates certificates) {
        return start(new LocalCluster(directory, nodes, shards, UnaryOperator.identity(), Optional.of(certificates)));
    }

    private static LocalCluster start(LocalCluster cluster) {
        try {
            for (int i = 0; i < cluster.size(); i++) {
                cluster.startNode(i);
            }
            cluster.initialize();
            cluster.awaitLeaders();
            return cluster;
        } catch (RuntimeException e) {
            cluster.close();
            throw e;
        }
    }

    private void initialize() {
        try (AdminChannels initChannels = ClusterCertificates.channels(tls, Duration.ofSeconds(20))) {
            ClusterPlan plan = new ClusterPlan("test", shards, members);
            id = Optional.of(new ClusterInitializer(initChannels::admin)
                    .run(plan, step -> {})
                    .identity()
                    .id());
        } catch (ClusterRefusedException e) {
            throw new IllegalStateException("Could not initialize the cluster: " + e.getMessage(), e);
        }
    }

    @Override
    public void startNode(int node) {
        nodes.get(node).start();
    }

    /** Returns the monitor that guards starting and stopping the node. */
    Object monitor(int node) {
        return nodes.get(node);
    }

    /** Returns the configuration with which the node starts. */
    public NodeConfig config(int node) {
        NodeId id = members.get(node).id();
        NodeConfig config = NodeConfig.development("test", id, members, directory.resolve(id.value()));
        if (tls.isPresent()) {
            config = config.with(new TlsSettings(
                    tls.get().node(id.value()), tls.get().store().accessFile()));
        }
        return customizer.apply(config.with(new ClusterSettings("test", shards, members, true))
                .listeningAt(boundPorts.get(2 * node), boundPorts.get(2 * node + 1)));
    }

    @Override
    public void kill(int node) {
        nodes.get(node).stop(CoordinatorNode::kill);
    }

    @Override
    public void stop(int node) {
        nodes.get(node).stop(CoordinatorNode::close);
    }

    @Override
    public Outage cutOff(int node) {
        return plaintextNetwork().cutOff(name(node));
    }

    @Override
    public Outage cutOff(String service) {
        return plaintextNetwork().cutOffCaller(service);
    }

    private TestNetwork plaintextNetwork() {
        if (tls.isPresent()) {
            throw new IllegalStateException(
                    "Cannot cut connections of a cluster with TLS. Start it without certificates.");
        }
        return network;
    }

    /**
     * Approximates a pause by partitioning the node; its timers keep running. Use {@link ProcessCluster} for a real
     * pause.
     */
    @Override
    public Outage pause(int node) {
        return cutOff(node);
    }

    private String name(int node) {
        return members.get(node).id().value();
    }

    /**
     * Crashes the next node that reaches the point.
     *
     * @return a future that completes with the node's number when the node has stopped
     */
    public CompletableFuture<Integer> crashAt(FaultPoint point) {
        return faults.at(point).crash().crashedNode();
    }

    /** Returns the fault injector for the nodes and for the services in this JVM. */
    public ClusterFaults faults() {
        return faults;
    }

    @Override
    public ConsistencyChecker checker(DatabaseProbe... probes) {
        return new ConsistencyChecker(List.of(probes), this::openTransactions, faults.journal(), id);
    }

    /** Returns an SDK instance without resources, for querying outcomes. The instance is closed with the cluster. */
    public synchronized Assent queryClient() {
        if (queryClient == null) {
            AssentBuilder builder = Assent.builder("initiator").coordinators(addresses());
            tls.map(ClusterCertificates::client).ifPresent(builder::tls);
            queryClient = builder.start();
        }
        return queryClient;
    }

    @Override
    public Optional<Integer> leaderOf(int shard) {
        for (int node = 0; node < nodes.size(); node++) {
            if (!network.isCutOff(name(node)) && leads(node, shard)) {
                return Optional.of(node);
            }
        }
        return Optional.empty();
    }

    private boolean leads(int node, int shard) {
        return nodes.get(node).running().map(CoordinatorNode::status).orElse(List.of()).stream()
                .anyMatch(s -> s.shard() == shard && s.leadership().isReady());
    }

    @Override
    public boolean isRunning(int node) {
        return nodes.get(node).running().isPresent();
    }

    /**
     * Returns the running node.
     *
     * @throws IllegalStateException if the node is not running
     */
    public CoordinatorNode node(int node) {
        return nodes.get(node)
                .running()
                .orElseThrow(() -> new IllegalStateException("Node " + node + " is not running."));
    }

    /**
     * {@inheritDoc}
     *
     * @throws io.grpc.StatusRuntimeException if a leader does not respond
     */
    @Override
    public synchronized long openTransactions() {
        long open = 0;
        for (int leader : new TreeSet<>(leaders())) {
            ListTransactionsResponse list = CoordinatorServiceGrpc.newBlockingStub(channels.channel(address(leader)))
                    .withDeadlineAfter(10, TimeUnit.SECONDS)
                    .listTransactions(ListTransactionsRequest.getDefaultInstance());
            open += list.getTransactionsCount() + list.getLeftOff();
        }
        return open;
    }

    /**
     * Returns the shard leader's view of the transaction.
     *
     * @throws io.grpc.StatusRuntimeException if the leader does not respond
     */
    public TransactionView transaction(TransactionId xid) {
        return CoordinatorServiceGrpc.newBlockingStub(channels.channel(address(awaitLeader(xid.shard()))))
                .withDeadlineAfter(10, TimeUnit.SECONDS)
                .getTransaction(GetTransactionRequest.newBuilder()
                        .setXid(xid.toString())
                        .build())
                .getTransaction();
    }

    /**
     * Aborts a transaction whose commit has not been requested.
     *
     * @throws io.grpc.StatusRuntimeException if the shard leader does not respond
     */
    synchronized void rollBack(TransactionId xid) {
        RollbackResponse unused = CoordinatorServiceGrpc.newBlockingStub(
                        channels.channel(address(awaitLeader(xid.shard()))))
                .withDeadlineAfter(10, TimeUnit.SECONDS)
                .rollback(RollbackRequest.newBuilder()
                        .setXid(xid.toString())
                        .setReason("the test kit forced a rollback to inject a fault")
                        .build());
    }

    private List<Integer> leaders() {
        List<Integer> leaders = new ArrayList<>();
        for (int shard = 0; shard < shards; shard++) {
            leaders.add(awaitLeader(shard));
        }
        return leaders;
    }

    /** Returns the counters of the node's shards since the node started. */
    public ShardMetrics counters(int node) {
        return node(node).counters();
    }

    @Override
    public int size() {
        return members.size();
    }

    @Override
    public int shards() {
        return shards;
    }

    @Override
    public String address(int node) {
        return members.get(node).clientAddress();
    }

    @Override
    public String addresses() {
        return String.join(",", clientAddresses());
    }

    private List<String> clientAddresses() {
        return members.stream().map(Member::clientAddress).toList();
    }

    /** Returns the node's data directory. */
    public Path dataDirectory(int node) {
        return config(node).node().dataDirectory();
    }

    /** Returns the reasons for which nodes stopped unexpectedly. Planned crashes are not included. */
    public List<String> failures() {
        return List.copyOf(failures);
    }

    @Override
    public synchronized void close() {
        FaultHookRegistry.remove(clientAddresses());
        // An injected delay would slow down the shutdown.
        faults.clear();
        // A graceful disconnect waits for a response.
        network.restore();
        if (queryClient != null) {
            queryClient.close();
        }
        channels.close();
        // Kill the nodes in parallel: each waits a second for its log writer to stop.
        CompletableFuture.allOf(IntStream.range(0, nodes.size())
                        .mapToObj(node -> CompletableFuture.runAsync(() -> kill(node)))
                        .toArray(CompletableFuture<?>[]::new))
                .join();
        network.close();
    }
}
