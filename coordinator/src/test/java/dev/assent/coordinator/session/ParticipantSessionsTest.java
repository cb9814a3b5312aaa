package dev.assent.coordinator.session;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import dev.assent.api.BranchId;
import dev.assent.api.InstanceId;
import dev.assent.api.ResourceName;
import dev.assent.api.TransactionId;
import dev.assent.coordinator.shard.CommandSender;
import dev.assent.proto.v1.Electorate;
import dev.assent.proto.v1.Frame;
import dev.assent.proto.v1.InstanceMessage;
import dev.assent.proto.v1.Leadership;
import dev.assent.proto.v1.NodeMessage;
import dev.assent.proto.v1.Peers;
import dev.assent.proto.v1.Waits;
import dev.assent.proto.v1.Welcome;
import dev.assent.protocol.coordinator.Input;
import dev.assent.protocol.coordinator.NodeId;
import dev.assent.protocol.coordinator.RequestId;
import dev.assent.protocol.rpc.Answer;
import dev.assent.protocol.rpc.Command;
import dev.assent.protocol.rpc.Notice;
import dev.assent.protocol.rpc.Request;
import dev.assent.protocol.threephase.AcceptorInput;
import dev.assent.protocol.threephase.Ticket;
import dev.assent.protocol.threephase.TicketKey;
import io.grpc.ManagedChannel;
import io.grpc.Server;
import io.grpc.Status;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class ParticipantSessionsTest {
    private static final InstanceId ME = new InstanceId("a1b2c3d4e5f6");
    private static final TransactionId XID = new TransactionId(TestNode.CLUSTER, 1, 4, 2049);
    private static final BranchId BRANCH = new BranchId(new ResourceName("ledger"), ME, 7);
    private static final Input OPENED = new Input.SessionOpened(ME, "shop-1", List.of(new ResourceName("ledger")));

    private TestNode node;

    @BeforeEach
    void start() throws Exception {
        node = new TestNode(Duration.ofMinutes(1), StreamLimits.DEFAULTS);
    }

    @AfterEach
    void stop() {
        node.close();
    }

    @Test
    void helloIsAcceptedAndEveryShardIsNotified() throws Exception {
        node.sessions.commandSender(1).announceReady(4);
        TestParticipant process = connected();

        assertThat(process.welcome())
                .isEqualTo(Welcome.newBuilder()
                        .setVersion(1)
                        .setCluster("bank-k3v9x2ma")
                        .setShards(3)
                        .setNode("n1")
                        .setSessionLeaseMillis(60_000)
                        .addLeads(Leadership.newBuilder().setShard(1).setTerm(4))
                        .build());
        assertThat(node.first.inputs()).containsExactly(OPENED);
        assertThat(node.second.inputs()).containsExactly(OPENED);
        assertThat(node.sessions.connectedCount()).isEqualTo(1);
    }

    @Test
    void leadershipIsAnnouncedUntilLost() throws Exception {
        CommandSender sender = node.sessions.commandSender(1);
        TestParticipant process = connected();
        assertThat(process.welcome().getLeadsList()).isEmpty();

        sender.announceReady(9);
        assertThat(process.next().getFramesList())
                .containsExactly(GeneratedFrames.written(to -> NodeFrameWriter.leading(to, 1, 9)));

        sender.announceLost();
        assertThat(connected("z9y8x7w6v5u4").welcome().getLeadsList()).isEmpty();
    }

    @Test
    void membersAreSentAfterWelcomeAndOnChange() throws Exception {
        SortedMap<NodeId, String> both = new TreeMap<>();
        both.put(new NodeId("n1"), "host-1:7101");
        both.put(new NodeId("n2"), "host-2:7101");
        node.sessions.announceMembers(5, both);
        TestParticipant process = connected();
        process.welcome();
        Frame sent = GeneratedFrames.written(to -> NodeFrameWriter.members(to, 5, both));
        assertThat(sent.getNodesList()).containsExactly("n1=host-1:7101", "n2=host-2:7101");
        assertThat(process.next().getFramesList()).containsExactly(sent);

        // An election rewrites the same members, which is not announced.
        node.sessions.announceMembers(6, both);
        both.remove(new NodeId("n1"));
        node.sessions.announceMembers(7, both);
        assertThat(process.next().getFramesList())
                .containsExactly(GeneratedFrames.written(to -> NodeFrameWriter.members(to, 7, both)));
    }

    @Test
    void framesOfOneMessageReachTheirShardAsOneItem() throws Exception {
        TestParticipant process = connected();
        process.welcome();
        int before = node.second.items().size();

        process.send(
                enlist(),
                xid(Frame.Kind.COMMIT).setRequest(5).build(),
                Frame.newBuilder().setKindValue(250).build());

        await().untilAsserted(() -> assertThat(node.second.items()).hasSize(before + 1));
        assertThat(node.second.items().get(before))
                .containsExactly(
                        new Input.SessionRenewed(ME),
                        new Input.NoticeReceived(ME, new Notice.Enlist(XID, BRANCH, 0)),
                        new Input.RequestReceived(
                                new RequestId(ME.incarnation(), 5),
                                new Request.Commit(
                                        XID,
                                        dev.assent.protocol.rpc.AnswerMode.AFTER_APPLY,
                                        dev.assent.protocol.CallCounts.NOT_COUNTED)));
        assertThat(node.sessions.unknownFrameCount()).isEqualTo(1);
        assertThat(node.first.inputs()).containsExactly(OPENED);
    }

    /** A branch needs these addresses in advance, because later no node may be available. */
    @Test
    void joinIncludesPeerAddresses() throws Exception {
        connected("z9y8x7w6v5u4").welcome();
        ByteString stockKey = ByteString.copyFromUtf8("s".repeat(TicketKey.SIZE));
        ByteString ledgerKey = ByteString.copyFromUtf8("l".repeat(TicketKey.SIZE));
        // A key for a resource that the instance does not serve must not make it a peer of that resource.
        TestParticipant other = TestParticipant.connect(node.channel)
                .send(TestParticipant.hello("b1b2b3b4b5b6")
                        .clearResources()
                        .addResources("stock")
                        .putTicketKeys("stock", stockKey)
                        .putTicketKeys("ledger", stockKey)
                        .setPeerAddress("stock-1:7200"));
        other.welcome();
        TestParticipant process = TestParticipant.connect(node.channel)
                .send(TestParticipant.hello(ME.incarnation())
                        .putTicketKeys("ledger", ledgerKey)
                        .setPeerAddress("[::1]:7201"));
        process.welcome();
        CommandSender sender = node.sessions.commandSender(1);
        BranchId stock = BranchId.parse("stock.b1b2b3b4b5b6.1");
        Command join = new Command.AskAcceptor(XID, BRANCH, new AcceptorInput.Join(List.of(BRANCH, stock)));

        sender.send(ME, join);
        sender.flush();
        Electorate sent = process.next().getFrames(0).getElectorate();
        assertThat(sent.getBranchesList()).containsExactly(BRANCH.toString(), stock.toString());
        assertThat(sent.getPeersList())
                .extracting(Peers::getResource, Peers::getAddressesList)
                .containsExactly(tuple("ledger", List.of("[::1]:7201")), tuple("stock", List.of("stock-1:7200")));
        Ticket ticket = Ticket.of(sent.getPeers(1).getTicket().toByteArray());
        TicketKey ofStock = new TicketKey(stockKey.toByteArray());
        assertThat(ofStock.isValid(ticket, XID, List.of(BRANCH, stock))).isTrue();

        sender.send(ME, new Command.Terminate(XID, BRANCH, List.of(BRANCH, stock)));
        sender.flush();
        assertThat(process.next().getFrames(0).getElectorate())
                .as("the peer addresses for the termination protocol")
                .isEqualTo(sent);

        other.disconnect();
        await().untilAsserted(() ->
                assertThat(node.second.inputs()).contains(new Input.SessionClosed(stock.instance(), false)));
        sender.send(ME, join);
        sender.flush();
        assertThat(process.next().getFrames(0).getElectorate().getPeersList())
                .extracting(Peers::getResource)
                .containsExactly("ledger");
    }

    @Test
    void invalidPeerAddressIsRefused() throws Exception {
        TestParticipant process = TestParticipant.connect(node.channel)
                .send(TestParticipant.hello(ME.incarnation()).setPeerAddress("http://stock-1/"));
        assertThat(process.ended().getDescription()).contains("peer's address");
    }

    @Test
    void loopIterationIsSentAsOneMessage() throws Exception {
        TestParticipant process = connected();
        process.welcome();
        CommandSender sender = node.sessions.commandSender(1);

        sender.send(ME, new Command.Prepare(XID, BRANCH));
        sender.send(new InstanceId("nobodyishere"), new Command.Prepare(XID, BRANCH));
        sender.reply(new RequestId(ME.incarnation(), 5), new Answer.Pending());
        sender.reply(new RequestId("", 5), new Answer.Pending());
        assertThat(process.hasReceivedNothingMore()).isTrue();
        sender.flush();
        sender.flush();

        assertThat(process.next().getFramesList())
                .extracting(Frame::getKind)
                .containsExactly(Frame.Kind.PREPARE, Frame.Kind.RESULT);
        sender.announceReady(4);
        assertThat(process.next().getFramesList())
                .containsExactly(GeneratedFrames.written(to -> NodeFrameWriter.leading(to, 1, 4)));
    }

    @Test
    void largeIterationIsSplitWithinMessageLimit() throws Exception {
        TestParticipant process = connected();
        process.welcome();
        CommandSender sender = node.sessions.commandSender(1);
        int count = 120_000;
        for (int i = 0; i < count; i++) {
            sender.send(ME, new Command.Prepare(XID, BRANCH));
        }
        sender.flush();

        int received = 0;
        List<Integer> sizes = new ArrayList<>();
        while (received < count) {
            NodeMessage message = process.next();
            sizes.add(message.getSerializedSize());
            received += message.getFramesCount();
        }
        assertThat(received).isEqualTo(count);
        assertThat(sizes).hasSizeGreaterThan(1).allMatch(size -> size <= TestNode.MAX_MESSAGE_BYTES);
    }

    @Test
    void onlyGracefulDisconnectClosesSessionPermanently() throws Exception {
        TestParticipant leaving = connected();
        leaving.welcome();
        leaving.send(InstanceMessage.newBuilder().addFrames(enlist()).setGoodbye(true));
        assertThat(leaving.ended()).isEqualTo(Status.OK);
        assertThat(node.first.inputs()).containsExactly(OPENED, new Input.SessionClosed(ME, true));
        assertThat(node.second.inputs())
                .containsExactly(
                        OPENED,
                        new Input.NoticeReceived(ME, new Notice.Enlist(XID, BRANCH, 0)),
                        new Input.SessionClosed(ME, true));

        TestParticipant broken = connected();
        broken.welcome();
        broken.disconnect();
        await().untilAsserted(
                        () -> assertThat(node.first.inputs()).endsWith(OPENED, new Input.SessionClosed(ME, false)));
        assertThat(node.sessions.connectedCount()).isZero();
    }

    @Test
    void secondStreamReplacesTheFirstWithoutClosingTheSession() throws Exception {
        TestParticipant first = connected();
        first.welcome();
        TestParticipant second = connected();
        second.welcome();

        assertThat(first.ended().getCode()).isEqualTo(Status.Code.ABORTED);
        assertThat(first.reason()).isEqualTo("REPLACED");
        node.sessions.commandSender(0).announceReady(3);
        assertThat(second.next().getFramesList())
                .containsExactly(GeneratedFrames.written(to -> NodeFrameWriter.leading(to, 0, 3)));
        assertThat(node.first.inputs()).containsExactly(OPENED, OPENED);
    }

    @Test
    void framesForMissingShardAreRefusedIfTheyHaveAReply() throws Exception {
        TestParticipant process = connected();
        process.welcome();
        Frame.Builder elsewhere = xid(Frame.Kind.OUTCOME).setRequest(5).setShard(2);
        Frame.Builder nowhere = elsewhere.clone().setRequest(6).setShard(1000);
        process.send(
                elsewhere.build(),
                nowhere.build(),
                Frame.newBuilder(enlist()).setShard(1000).build(),
                Frame.newBuilder(enlist())
                        .setShard(1000)
                        .setKind(Frame.Kind.ROW_SHOWN)
                        .build());

        List<Frame> replies = process.next().getFramesList();
        assertThat(replies)
                .extracting(Frame::getKind)
                .containsExactly(Frame.Kind.REFUSED, Frame.Kind.REFUSED, Frame.Kind.ENLIST_REFUSED);
        assertThat(replies.get(0).getReason()).isEqualTo("NOT_LEADER");
        assertThat(replies.get(1).getReason()).isEqualTo("WRONG_SHARD");
        assertThat(replies.get(2).getCode()).isEqualTo(dev.assent.proto.v1.RefusalCode.REFUSAL_WRONG_SHARD_VALUE);
    }

    @Test
    void nodeIsUnavailableUntilInitialized() throws Exception {
        StreamGate gate = new StreamGate();
        Server server = TestNode.serve(gate);
        ManagedChannel channel = TestNode.channelTo(server);
        try {
            TestParticipant early = TestParticipant.connect(channel).send(TestParticipant.hello(ME.incarnation()));
            assertThat(early.ended().getCode()).isEqualTo(Status.Code.UNAVAILABLE);
            assertThat(early.reason()).isEqualTo("NOT_INITIALIZED");

            gate.open(node.sessions);
            TestParticipant late = TestParticipant.connect(channel).send(TestParticipant.hello(ME.incarnation()));
            assertThat(late.welcome().getNode()).isEqualTo("n1");
        } finally {
            channel.shutdownNow();
            server.shutdownNow();
        }
    }

    @Test
    void streamsBeyondMemoryBudgetAreRefused() throws Exception {
        try (TestNode small = new TestNode(
                Duration.ofMinutes(1), StreamLimits.DEFAULTS, new MemoryBudget(2 * MemoryBudget.FREE_BYTES))) {
            TestParticipant first = TestParticipant.connect(small.channel).send(TestParticipant.hello("aaaaaaaaaaaa"));
            first.welcome();
            TestParticipant.connect(small.channel)
                    .send(TestParticipant.hello("bbbbbbbbbbbb"))
                    .welcome();
            assertThat(TestParticipant.connect(small.channel).reason()).isEqualTo("OVERLOADED");

            first.disconnect();
            TestParticipant.connect(small.channel)
                    .send(TestParticipant.hello("cccccccccccc"))
                    .welcome();
        }
    }

    @Test
    void waitsCountOnlyForAResourceThatTheInstanceServes() throws Exception {
        node.sessions.commandSender(0).announceReady(4);
        TestParticipant process = connected();
        process.welcome();

        process.send(selfDeadlock("foreign", 1), selfDeadlock("ledger", 1));

        assertThat(process.next().getFramesList()).singleElement().satisfies(frame -> {
            assertThat(frame.getKind()).isEqualTo(Frame.Kind.WAITS_WANTED);
            assertThat(frame.getWaits().getResource()).isEqualTo("ledger");
        });
    }

    @Test
    void oversizedWaitReportClosesTheStream() throws Exception {
        TestParticipant process = connected();
        process.welcome();

        process.send(selfDeadlock("ledger", 1_001));

        assertThat(process.ended().getCode()).isEqualTo(Status.Code.INVALID_ARGUMENT);
    }

    private static Frame selfDeadlock(String resource, int lockCount) {
        Waits.Branch.Builder branch = Waits.Branch.newBuilder()
                .setTransaction(Waits.Transaction.newBuilder().setTerm(4).setSeq(resource.length()))
                .setBranch(resource + "." + ME + ".1");
        Waits.Lock lock = Waits.Lock.newBuilder().setWaiter("2").setBlocker("1").build();
        return Frame.newBuilder()
                .setKind(Frame.Kind.WAITS)
                .setWaits(Waits.newBuilder()
                        .setResource(resource)
                        .addBranches(branch.setSession("1"))
                        .addBranches(branch.setSession("2").setStatement(1))
                        .addAllLocks(Collections.nCopies(lockCount, lock)))
                .build();
    }

    private TestParticipant connected() {
        return connected(ME.incarnation());
    }

    private TestParticipant connected(String instance) {
        return TestParticipant.connect(node.channel).send(TestParticipant.hello(instance));
    }

    private static Frame enlist() {
        return xid(Frame.Kind.ENLIST).setBranch(BRANCH.toString()).build();
    }

    private static Frame.Builder xid(Frame.Kind kind) {
        return Frame.newBuilder().setKind(kind).setShard(1).setTerm(4).setSeq(2049);
    }
}
