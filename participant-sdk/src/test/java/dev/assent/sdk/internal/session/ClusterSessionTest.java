package dev.assent.sdk.internal.session;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.awaitility.Awaitility.await;

import dev.assent.api.BranchId;
import dev.assent.api.ClusterId;
import dev.assent.api.InstanceId;
import dev.assent.api.ResourceName;
import dev.assent.api.TransactionId;
import dev.assent.proto.v1.Frame;
import dev.assent.proto.v1.Hello;
import dev.assent.proto.v1.InstanceMessage;
import dev.assent.proto.v1.Leadership;
import dev.assent.protocol.rpc.Notice;
import dev.assent.protocol.rpc.Request;
import dev.assent.sdk.LogCapture;
import io.grpc.Status;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class ClusterSessionTest {
    private static final ClusterId CLUSTER = ClusterId.parse("bank-k3v9x2ma");
    private static final InstanceId ME = new InstanceId("a1b2c3d4e5f6");
    private static final TransactionId XID = new TransactionId(CLUSTER, 1, 4, 2049);
    private static final BranchId BRANCH = new BranchId(new ResourceName("ledger"), ME, 7);
    private static final Notice ASKED = new Notice.DecisionQueried(XID, BRANCH);

    private final RecordingListener listener = new RecordingListener();
    private final List<AutoCloseable> open = new ArrayList<>();

    @AfterEach
    void stop() throws Exception {
        for (AutoCloseable resource : open) {
            resource.close();
        }
        assertThat(listener.threads()).as("threads that called the listener").hasSizeLessThanOrEqualTo(1);
    }

    @Test
    void helloIdentifiesInstanceAndFirstWelcomeIdentifiesCluster() throws Exception {
        FakeNode node = node();
        ClusterSession sessions = sessions(node.address());
        FakeNode.Stream stream = node.accept();

        assertThat(stream.next())
                .isEqualTo(InstanceMessage.newBuilder()
                        .setHello(Hello.newBuilder()
                                .setOldestVersion(1)
                                .setNewestVersion(1)
                                .setInstance(ME.incarnation())
                                .setName("shop-1")
                                .addResources("ledger")
                                .addSecondInstanceResources("ledger")
                                .setSoftware("assent-java test"))
                        .build());
        assertThat(isConnected(sessions)).isFalse();
        stream.send(FakeNode.Stream.welcome("n1", leads(1, 4)));

        assertThat(listener.next()).isEqualTo("cluster bank-k3v9x2ma of 2");
        assertThat(listener.next()).isEqualTo("leader of 1 in 4");
        assertThat(sessions.status()).containsEntry(node.address(), "connected to node n1");
        assertThat(sessions.send(1, ASKED)).as("shard with a leader").isTrue();
        assertThat(sessions.send(0, ASKED)).as("shard without a leader").isFalse();
    }

    @Test
    void nodeFramesReachListenerInOrder() throws Exception {
        FakeNode.Stream stream = connected(node());
        stream.send(branch(Frame.Kind.PREPARE));
        stream.send(Frame.newBuilder().setKindValue(250));
        stream.send(Frame.newBuilder().setKind(Frame.Kind.REFUSED).setRequest(9).setReason("NOT_LEADER"));
        assertThat(listener.next()).isEqualTo("command from 1 Prepare");
        assertThat(listener.next()).isEqualTo("answered 9 Refused");
    }

    @Test
    void framesAddedDuringPendingFlushShareOneMessage() throws Exception {
        FakeNode node = node();
        CountDownLatch isFull = new CountDownLatch(1);
        CountDownLatch isReady = new CountDownLatch(1);
        SessionListener slow = new BlockingListener(isReady, isFull);
        ClusterSession sessions =
                ClusterSession.open(List.of(node.address()), identity(Optional.empty()), FakeNode.FAST_RECONNECT, slow);
        open.add(0, sessions);
        FakeNode.Stream stream = node.accept();
        stream.next();
        stream.send(FakeNode.Stream.welcome("n1", leads(1, 4)));
        isReady.await();

        for (int i = 0; i < 100; i++) {
            sessions.send(1, ASKED);
        }
        sessions.request(1, 77, new Request.OutcomeQuery(XID));
        isFull.countDown();

        List<Frame> frames = stream.next().getFramesList();
        assertThat(frames).hasSize(101);
        assertThat(frames.get(0)).isEqualTo(branch(Frame.Kind.ASK).build());
        assertThat(frames.get(100).getRequest()).isEqualTo(77);
    }

    @Test
    void framesGoToLeaderWithHighestTerm_F25() throws Exception {
        FakeNode first = node();
        FakeNode second = node();
        ClusterSession sessions = sessions(first.address(), second.address());
        FakeNode.Stream old = first.accept();
        old.next();
        old.send(FakeNode.Stream.welcome("n1", leads(1, 4)));
        FakeNode.Stream newLeader = second.accept();
        newLeader.next();
        newLeader.send(FakeNode.Stream.welcome("n2"));
        assertThat(listener.next()).startsWith("cluster");
        assertThat(listener.next()).isEqualTo("leader of 1 in 4");

        newLeader.send(leading(1, 6));
        assertThat(listener.next()).isEqualTo("leader of 1 in 6");
        // The old leader does not yet know that it was deposed.
        old.send(leading(1, 5)).send(branch(Frame.Kind.PREPARE));
        assertThat(listener.next()).isEqualTo("command from 1 Prepare");

        sessions.send(1, ASKED);
        assertThat(newLeader.next().getFramesList())
                .containsExactly(branch(Frame.Kind.ASK).build());
        sessions.send(0, ASKED);
        assertThat(old.hasReceivedNothingMore()).isTrue();
    }

    @Test
    void brokenStreamForgetsLeaderUntilReconnected() throws Exception {
        FakeNode node = node();
        ClusterSession sessions = sessions(node.address());
        FakeNode.Stream stream = node.accept();
        stream.send(FakeNode.Stream.welcome("n1", leads(1, 4)));
        assertThat(listener.next()).startsWith("cluster");
        assertThat(listener.next()).isEqualTo("leader of 1 in 4");

        stream.end(Status.Code.UNAVAILABLE, "STOPPING", "this node stops");
        FakeNode.Stream again = node.accept();
        assertThat(again.next().getHello().getCluster()).isEqualTo("bank-k3v9x2ma");
        assertThat(isConnected(sessions)).isFalse();
        assertThat(sessions.status().get(node.address())).contains("lost: STOPPING: this node stops");
        sessions.send(1, ASKED);

        again.send(FakeNode.Stream.welcome("n1", leads(1, 4)));
        assertThat(listener.next()).isEqualTo("leader of 1 in 4");
        sessions.send(1, new Notice.IdRangeRequested());
        assertThat(again.next().getFramesList()).extracting(Frame::getKind).containsExactly(Frame.Kind.BLOCK_WANTED);
    }

    @Test
    void restartedNodeIsRedialed() throws Exception {
        FakeNode node = new FakeNode();
        int port = node.port();
        ClusterSession sessions = sessions(node.address());
        node.accept().send(FakeNode.Stream.welcome("n1"));
        await().until(() -> isConnected(sessions));
        node.close();
        await().until(() -> !isConnected(sessions));

        FakeNode back = new FakeNode(port, true);
        open.add(back);
        back.accept().send(FakeNode.Stream.welcome("n1", leads(0, 9)));
        await().until(() -> isConnected(sessions));
        assertThat(listener.next()).startsWith("cluster");
        assertThat(listener.next()).isEqualTo("leader of 0 in 9");
    }

    @Test
    void nodeOfAnotherClusterIsRejectedAndReportedOnce() throws Exception {
        FakeNode own = node();
        FakeNode foreign = node();
        ClusterSession sessions = sessions(own.address(), foreign.address());
        own.accept().send(FakeNode.Stream.welcome("n1"));
        assertThat(listener.next()).startsWith("cluster bank-k3v9x2ma");

        FakeNode.Stream stream = foreign.accept();
        stream.send(FakeNode.Stream.welcome("n9", leads(1, 99)).setCluster("bank-00000000"));
        assertThat(listener.next())
                .startsWith("refused FOREIGN " + foreign.address())
                .contains("bank-00000000");
        await().until(stream::isCancelled);

        foreign.accept().end(Status.Code.FAILED_PRECONDITION, "FOREIGN", "not mine");
        foreign.accept().end(Status.Code.FAILED_PRECONDITION, "FOREIGN", "not mine");
        assertThat(listener.hasNoMoreEvents()).isTrue();
        await().untilAsserted(() ->
                assertThat(sessions.status().get(foreign.address())).isEqualTo("refused: FOREIGN: not mine"));
        assertThat(isConnected(sessions)).isTrue();
    }

    @Test
    void protocolViolationClosesStream() throws Exception {
        FakeNode node = node();
        ClusterSession sessions = sessions(node.address());
        FakeNode.Stream withoutWelcome = node.accept().send(branch(Frame.Kind.PREPARE));
        await().until(withoutWelcome::isCancelled);
        FakeNode.Stream newer = node.accept().send(FakeNode.Stream.welcome("n1").setVersion(2));
        await().until(newer::isCancelled);
        FakeNode.Stream shardless =
                node.accept().send(FakeNode.Stream.welcome("n1").setShards(0));
        await().until(shardless::isCancelled);
        FakeNode.Stream twice =
                node.accept().send(FakeNode.Stream.welcome("n1")).send(FakeNode.Stream.welcome("n1"));
        await().until(twice::isCancelled);
        FakeNode.Stream malformed =
                node.accept().send(FakeNode.Stream.welcome("n1")).send(leading(7, 1));
        await().until(malformed::isCancelled);
        await().untilAsserted(() ->
                assertThat(sessions.status().get(node.address())).contains("LEADING: shard must be 0 to 1, not 7"));
    }

    @Test
    void idleInstanceSendsHeartbeatWithinThirdOfLease() throws Exception {
        FakeNode node = node();
        sessions(node.address());
        FakeNode.Stream stream = node.accept();
        stream.next();
        stream.send(FakeNode.Stream.welcome("n1").setSessionLeaseMillis(600));
        long began = System.nanoTime();
        assertThat(stream.next()).isEqualTo(InstanceMessage.getDefaultInstance());
        assertThat(stream.next()).isEqualTo(InstanceMessage.getDefaultInstance());
        assertThat(Duration.ofNanos(System.nanoTime() - began)).isGreaterThan(Duration.ofMillis(150));
    }

    @Test
    void nodeThatNeverReadsIsDisconnectedBeforeMemoryRunsOut() throws Exception {
        FakeNode node = new FakeNode(0, false);
        open.add(node);
        ClusterSession sessions = sessions(node.address());
        FakeNode.Stream stream = node.accept();
        stream.next();
        stream.send(FakeNode.Stream.welcome("n1", leads(1, 4)));
        await().until(() -> {
            for (int i = 0; i < 1000; i++) {
                sessions.send(1, ASKED);
            }
            return stream.isCancelled();
        });
        await().untilAsserted(
                        () -> assertThat(sessions.status().get(node.address())).contains("OVERFULL"));
    }

    @Test
    void nodeIsReadNoFasterThanFramesAreProcessed() throws Exception {
        FakeNode.Stream stream = connected(node());
        listener.pauseProcessing();
        for (int i = 0; i < 500; i++) {
            stream.send(branch(Frame.Kind.PREPARE));
        }
        for (int i = 0; i < 500; i++) {
            assertThat(listener.processNext()).as("queued messages").isLessThan(2);
        }
    }

    @Test
    void twoAddressesOfOneNodeShareOneStream() throws Exception {
        FakeNode node = node();
        ClusterSession sessions = sessions(node.address(), "localhost:" + node.port());
        FakeNode.Stream one = node.accept().send(FakeNode.Stream.welcome("n1"));
        FakeNode.Stream two = node.accept().send(FakeNode.Stream.welcome("n1", leads(1, 4)));
        await().until(() -> sessions.status().values().stream().allMatch("connected to node n1"::equals));
        one.end(Status.Code.ABORTED, "REPLACED", "another stream");
        await().until(() -> sessions.status().containsValue("leads to node n1 too"));
        assertThat(node.hasNoFurtherStream()).isTrue();

        two.end(Status.Code.UNAVAILABLE, "STOPPING", "this node stops");
        node.accept().send(FakeNode.Stream.welcome("n1"));
        await().until(() -> isConnected(sessions));
    }

    /** Two running copies of one instance would use the same transaction IDs, so operators must be warned. */
    @Test
    void repeatedlyReplacedStreamWarnsOfDuplicateInstance() throws Exception {
        FakeNode node = node();
        try (LogCapture logs = new LogCapture(NodeLink.class.getName())) {
            ClusterSession sessions = sessions(node.address());
            for (int i = 0; i < 3; i++) {
                FakeNode.Stream stream = node.accept().send(FakeNode.Stream.welcome("n1"));
                await().until(() -> isConnected(sessions));
                stream.end(Status.Code.ABORTED, "REPLACED", "another stream");
                await().until(() -> !isConnected(sessions));
            }
            node.accept();
            assertThat(logs.messages())
                    .filteredOn(text -> text.contains("copy of this process"))
                    .hasSize(1);
        }
    }

    @Test
    void closeFlushesPendingFramesAndDisconnectsGracefully() throws Exception {
        FakeNode node = node();
        ClusterSession sessions = sessions(node.address());
        FakeNode.Stream stream = node.accept();
        stream.next();
        stream.send(FakeNode.Stream.welcome("n1", leads(1, 4)));
        await("a leader").until(() -> sessions.send(1, ASKED));
        sessions.close();
        assertThat(stream.next().getFramesList())
                .containsExactly(branch(Frame.Kind.ASK).build());
        assertThat(stream.next())
                .isEqualTo(InstanceMessage.newBuilder().setGoodbye(true).build());
        assertThat(sessions.send(1, ASKED)).isFalse();
        sessions.close();
        assertThat(node.hasNoFurtherStream()).isTrue();
    }

    @Test
    void statusExplainsWhyEachAddressIsUnreachable() throws Exception {
        int closedPort;
        try (ServerSocket socket = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            closedPort = socket.getLocalPort();
        }
        FakeNode uninitialized = node();
        ClusterSession sessions = sessions("127.0.0.1:" + closedPort, uninitialized.address());
        uninitialized.accept().end(Status.Code.UNAVAILABLE, "NOT_INITIALIZED", "this node serves no cluster yet");
        await().until(() -> sessions.status().values().stream().allMatch(status -> status.startsWith("failed")));

        assertThat(sessions.status().get("127.0.0.1:" + closedPort))
                .startsWith("failed: UNAVAILABLE")
                .contains("Connection refused");
        assertThat(sessions.status().get(uninitialized.address()))
                .isEqualTo("failed: NOT_INITIALIZED: this node serves no cluster yet");
    }

    @Test
    void addressesAreValidated() {
        for (String bad :
                List.of("", "localhost", "localhost:0", "localhost:65536", "a b:1", "http://x:1", ":1", "no_host:1")) {
            assertThatIllegalArgumentException().as(bad).isThrownBy(() -> sessions(bad));
        }
        // Docker Swarm uses this form for task names.
        assertThatIllegalArgumentException()
                .isThrownBy(() -> sessions("assent.1:7100"))
                .withMessageContaining("a letter after the last dot");
        assertThat(NodeAddress.parse("[::1]:7101")).hasToString("[::1]:7101");
        assertThat(NodeAddress.parse("node-1.example:7101")).isEqualTo(new NodeAddress("node-1.example", 7101));
    }

    private static boolean isConnected(ClusterSession sessions) {
        return sessions.status().values().stream().anyMatch(status -> status.startsWith("connected"));
    }

    private FakeNode node() throws Exception {
        FakeNode node = new FakeNode();
        open.add(node);
        return node;
    }

    private ClusterSession sessions(String... addresses) {
        ClusterSession sessions =
                ClusterSession.open(List.of(addresses), identity(Optional.empty()), FakeNode.FAST_RECONNECT, listener);
        open.add(0, sessions);
        return sessions;
    }

    private FakeNode.Stream connected(FakeNode node) throws InterruptedException {
        sessions(node.address());
        FakeNode.Stream stream = node.accept().send(FakeNode.Stream.welcome("n1", leads(1, 4)));
        assertThat(listener.next()).startsWith("cluster");
        assertThat(listener.next()).isEqualTo("leader of 1 in 4");
        return stream;
    }

    private static SessionIdentity identity(Optional<ClusterId> cluster) {
        List<ResourceName> ledger = List.of(new ResourceName("ledger"));
        return new SessionIdentity(ME, "", "shop-1", ledger, cluster, "assent-java test", "", Map.of(), ledger);
    }

    private static Leadership leads(int shard, long term) {
        return Leadership.newBuilder().setShard(shard).setTerm(term).build();
    }

    private static Frame.Builder leading(int shard, long term) {
        return Frame.newBuilder().setKind(Frame.Kind.LEADING).setShard(shard).setTerm(term);
    }

    private static Frame.Builder branch(Frame.Kind kind) {
        return Frame.newBuilder()
                .setKind(kind)
                .setShard(1)
                .setTerm(4)
                .setSeq(2049)
                .setBranch(BRANCH.toString());
    }
}
