package dev.assent.coordinator.admin.client;

import dev.assent.coordinator.admin.AdminApi;
import dev.assent.coordinator.admin.ClusterIdentity;
import dev.assent.coordinator.admin.InitPledge;
import dev.assent.coordinator.admin.NodeControl;
import dev.assent.coordinator.admin.NodeCounts;
import dev.assent.coordinator.admin.ShardMember;
import dev.assent.coordinator.admin.ShardStatus;
import dev.assent.coordinator.config.ClusterSettings;
import dev.assent.coordinator.config.Member;
import dev.assent.coordinator.config.NodeConfig;
import dev.assent.coordinator.config.NodeSettings;
import dev.assent.coordinator.fault.NodeFaults;
import dev.assent.coordinator.replication.storage.ReplicationException;
import dev.assent.protocol.coordinator.NodeId;
import io.grpc.Server;
import io.grpc.netty.shaded.io.grpc.netty.NettyServerBuilder;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Function;
import java.util.function.Supplier;

/** A node with the real admin service and in-memory state. */
final class FakeNode implements NodeControl, AutoCloseable {
    private volatile NodeConfig config;
    private Server server;
    private volatile int port;
    private final AdminChannels channels = new AdminChannels(Duration.ofSeconds(10));
    private volatile Optional<ClusterIdentity> identity = Optional.empty();
    private volatile boolean diskIsFull;
    private volatile int initializations;
    private volatile boolean isOpening;
    private volatile Supplier<List<ShardMember>> members = () -> List.of(new ShardMember(self(), "h:1", "h:2"));
    private volatile boolean isLeading = true;
    private volatile long appliedIndex = 41;
    private volatile Function<Member, AdminClient> peers = peer -> channels.admin("127.0.0.1:1");
    private final List<NodeId> removed = new CopyOnWriteArrayList<>();

    FakeNode(String cluster, NodeId id, List<Member> members, Path directory) {
        this.config = NodeConfig.development(cluster, id, members, directory.resolve(id.value()));
        this.server = serve();
        this.port = server.getPort();
    }

    /** Stops the server and keeps the state. */
    void stop() {
        server.shutdownNow();
    }

    /** Starts the server again. */
    void restart() {
        server = serve();
        port = server.getPort();
    }

    /** Restarts with development mode off. */
    void restartForProduction() {
        stop();
        ClusterSettings cluster = config.cluster();
        config = config.with(new ClusterSettings(cluster.name(), cluster.shards(), cluster.members(), false));
        restart();
    }

    /** Sets the clients for this node's peers. By default, no peer is reachable. */
    void peers(Function<Member, AdminClient> found) {
        peers = found;
    }

    /** Deletes the identity and the pledge. */
    void wipe() throws IOException {
        new InitPledge(config.node().dataDirectory()).remove();
        identity = Optional.empty();
    }

    void fillDisk(boolean isFull) {
        diskIsFull = isFull;
    }

    /** Sets whether the logs are open. */
    void open(boolean isOpen) {
        isOpening = !isOpen;
    }

    /** Sets the leadership and members that the node reports for its only shard. The supplier runs for each request. */
    void shard(boolean leading, Supplier<List<ShardMember>> reported) {
        isLeading = leading;
        members = reported;
    }

    /** Sets the applied index that the node reports. */
    void applied(long index) {
        appliedIndex = index;
    }

    void lead() {
        isLeading = true;
    }

    /** Returns the nodes whose removal was requested. */
    List<NodeId> removed() {
        return removed;
    }

    private NodeId self() {
        return config.node().id();
    }

    int initializations() {
        return initializations;
    }

    NodeConfig config() {
        return config;
    }

    /** Returns a client for the port on which the node actually listens, regardless of its member entry. */
    AdminClient client() {
        return channels.admin("127.0.0.1:" + port);
    }

    @Override
    public Optional<ClusterIdentity> identity() {
        return identity;
    }

    @Override
    public Optional<Set<NodeId>> knownMembers() {
        if (isOpening) {
            return Optional.empty();
        }
        Set<NodeId> known = new TreeSet<>();
        identity.ifPresent(initialized -> {
            initialized.plan().members().forEach(member -> known.add(member.id()));
            members.get().forEach(member -> known.add(member.id()));
        });
        return Optional.of(known);
    }

    @Override
    public Map<Integer, Long> watermarksOf(NodeId member) {
        return Map.of(0, appliedIndex);
    }

    @Override
    public boolean isUpToDate() {
        return !isOpening;
    }

    @Override
    public void initialize(ClusterIdentity given) throws ReplicationException {
        if (diskIsFull) {
            throw new ReplicationException("no space left");
        }
        initializations++;
        identity = Optional.of(given);
    }

    @Override
    public void join(ClusterIdentity given) throws ReplicationException {
        initialize(given);
    }

    @Override
    public void stopIfStartFailed() {}

    @Override
    public CompletableFuture<Boolean> addMember(int shard, Member added) {
        return CompletableFuture.completedFuture(true);
    }

    @Override
    public CompletableFuture<Boolean> removeMember(int shard, NodeId leaving) {
        removed.add(leaving);
        return CompletableFuture.completedFuture(false);
    }

    @Override
    public CompletableFuture<Integer> transferLeadership(int shard, NodeId to) {
        return CompletableFuture.completedFuture(0);
    }

    @Override
    public List<ShardStatus> shards() {
        return List.of(new ShardStatus(
                0,
                new ShardStatus.Leadership(Optional.of(self()), 3, isLeading),
                new ShardStatus.Progress(42, appliedIndex),
                new ShardStatus.Disk(1 << 20, 700, 55),
                members.get()));
    }

    @Override
    public Optional<NodeFaults> faults() {
        return Optional.empty();
    }

    @Override
    public NodeCounts counts() {
        return new NodeCounts(7, 70, 9);
    }

    @Override
    public void close() {
        channels.close();
        server.shutdownNow();
    }

    private Server serve() {
        try {
            return NettyServerBuilder.forAddress(new InetSocketAddress(NodeSettings.LOOPBACK, 0))
                    .addService(new AdminApi(
                            config,
                            this,
                            asked -> WipeCheck.check(asked, peers),
                            (shard, action) -> CompletableFuture.completedFuture(null)))
                    .build()
                    .start();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
