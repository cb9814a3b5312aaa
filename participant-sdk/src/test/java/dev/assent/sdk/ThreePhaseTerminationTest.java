package dev.assent.sdk;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import com.zaxxer.hikari.HikariConfig;
import com.zaxxer.hikari.HikariDataSource;
import dev.assent.api.BranchId;
import dev.assent.api.InstanceId;
import dev.assent.api.ResourceName;
import dev.assent.api.TransactionId;
import dev.assent.fixtures.Ports;
import dev.assent.proto.peer.v1.AskRequest;
import dev.assent.proto.peer.v1.PeerServiceGrpc;
import dev.assent.protocol.threephase.TerminationTimeouts;
import dev.assent.protocol.threephase.TicketKey;
import dev.assent.protocol.time.Backoff;
import dev.assent.sdk.internal.jdbc.TestDatabase;
import dev.assent.sdk.tcc.TccAction;
import io.grpc.ManagedChannel;
import io.grpc.ManagedChannelBuilder;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Tests the 3PC termination protocol with real SDK instances and a coordinator that becomes unreachable at critical
 * steps. One of the three services runs on each database in turn.
 */
@Timeout(120)
@ParameterizedClass
@MethodSource("databases")
@Tag("full")
class ThreePhaseTerminationTest {
    private static final long MILLI = 1_000_000;
    private static final TerminationTimeouts TIMES =
            new TerminationTimeouts(1_000 * MILLI, 100 * MILLI, 500 * MILLI, new Backoff(50 * MILLI, 500 * MILLI));

    private final TestDatabase database;
    private final SilentCluster cluster = new SilentCluster();
    private final List<TestService> services = new ArrayList<>();
    private final Map<TestService, TccAction<String, SQLException>> holds = new ConcurrentHashMap<>();
    private final AtomicInteger cancelledCount = new AtomicInteger();
    private TerminationTimeouts times = TIMES;
    private HikariDataSource pool;
    private Assent client;

    @TempDir
    Path directory;

    ThreePhaseTerminationTest(TestDatabase database) {
        this.database = database;
    }

    static Stream<TestDatabase> databases() {
        return TestDatabase.all().filter(each -> each.dialect().acceptors().isPresent());
    }

    @BeforeEach
    void start() throws Exception {
        HikariConfig config = database.config(directory);
        config.setMaximumPoolSize(4);
        pool = new HikariDataSource(config);
        services.add(service("orders", TestService.h2(directory.resolve("orders")), true));
        services.add(service("payments", TestService.h2(directory.resolve("payments")), true));
        services.add(service("stock", pool, true));
        client = Assent.builder("client")
                .coordinators("fake:1")
                .connector(cluster)
                .closeTimeout(Duration.ZERO)
                .start();
    }

    private TestService service(String name, DataSource pool, boolean takesPart) throws Exception {
        return service(name, pool, takesPart, 0);
    }

    private TestService service(String name, DataSource pool, boolean takesPart, int port) throws Exception {
        return new TestService(
                name,
                cluster,
                pool,
                builder -> (takesPart
                                ? builder.threePhaseCommit("127.0.0.1:" + port).terminationTimes(times)
                                : builder)
                        .closeTimeout(Duration.ZERO),
                this::work);
    }

    /** Declares a TCC operation whose Confirm inserts the item. */
    private void declareTcc(TestService service) throws SQLException {
        holds.put(
                service,
                service.assent
                        .tcc("item.hold", String.class)
                        .confirm(service::insert)
                        .cancel(item -> cancelledCount.incrementAndGet())
                        .<SQLException>build(item -> {}));
    }

    private String work(TestService self, String text) throws SQLException {
        TccAction<String, SQLException> hold = holds.get(self);
        if (hold != null) {
            hold.run(text);
            return text;
        }
        if (text.equals("look")) {
            try (Connection connection = self.db().getConnection();
                    Statement statement = connection.createStatement();
                    ResultSet rows = statement.executeQuery("SELECT COUNT(*) FROM item")) {
                rows.next();
                return rows.getString(1);
            }
        }
        self.insert(text);
        return text;
    }

    @AfterEach
    void stop() {
        client.close();
        services.forEach(TestService::close);
        pool.close();
        cluster.close();
    }

    private CompletableFuture<Receipt<String>> echo(String... texts) {
        return CompletableFuture.supplyAsync(() -> {
            try {
                return client.transact(TransactionOptions.DEFAULT.withProtocol(CommitProtocol.THREE_PHASE), tx -> {
                    for (int i = 0; i < texts.length; i++) {
                        EchoService.echo(services.get(i).channel(client), texts[i]);
                    }
                    return "said";
                });
            } catch (Exception e) {
                throw new IllegalStateException(e);
            }
        });
    }

    private void awaitCommittedRows(int... counts) {
        for (int i = 0; i < counts.length; i++) {
            services.get(i).awaitCommittedRows(counts[i]);
        }
    }

    /** Waits until all acceptor rows are deleted. A remaining row would be scanned indefinitely. */
    private void awaitNoRows() {
        for (TestService service : services) {
            await("no acceptor's row is left").until(() -> rows(service) == 0);
        }
    }

    private static int rows(TestService service) throws SQLException {
        try (Connection connection = service.pool.getConnection();
                Statement statement = connection.createStatement();
                ResultSet rows =
                        statement.executeQuery("SELECT COUNT(*) FROM assent_acceptor WHERE xid <> 'ticket-key'")) {
            rows.next();
            return rows.getInt(1);
        }
    }

    @Test
    void branchesCommitWithTheirCoordinator() throws Exception {
        assertThat(echo("one", "one", "one").get(20, TimeUnit.SECONDS).isCommitted())
                .isTrue();
        awaitCommittedRows(1, 1, 1);
        awaitNoRows();
    }

    /** No acceptor has received a proposal, so the coordinator may report an abort. */
    @Test
    void branchesAbortIfNoAcceptorReceivedAProposal() {
        cluster.fallSilentAfterProposingTo(0);
        CompletableFuture<Receipt<String>> commit = echo("one", "one", "one");
        await("the coordinator is gone").until(cluster::isSilent);
        awaitCommittedRows(0, 0, 0);

        cluster.resume();
        assertThatThrownBy(() -> commit.get(20, TimeUnit.SECONDS))
                .hasRootCauseInstanceOf(TransactionAbortedException.class);
        awaitNoRows();
        awaitCommittedRows(0, 0, 0);
    }

    /** The coordinator may have received the second acceptance and reported the commit to the initiator. */
    @Test
    void branchesCommitIfAQuorumAccepted() throws Exception {
        cluster.fallSilentAfterProposingTo(2);
        CompletableFuture<Receipt<String>> commit = echo("one", "one", "one");
        await("the coordinator is gone").until(cluster::isSilent);
        awaitCommittedRows(1, 1, 1);

        cluster.resume();
        assertThat(commit.get(20, TimeUnit.SECONDS).isCommitted()).isTrue();
        awaitNoRows();
    }

    @Test
    void tccBranchIsConfirmedWhenTheBranchesDecideToCommit() throws Exception {
        declareTcc(services.get(2));
        cluster.fallSilentAfterProposingTo(2);
        CompletableFuture<Receipt<String>> commit = echo("one", "one", "one");
        await("the coordinator is gone").until(cluster::isSilent);
        awaitCommittedRows(1, 1, 1);

        cluster.resume();
        assertThat(commit.get(20, TimeUnit.SECONDS).isCommitted()).isTrue();
        awaitNoRows();
    }

    @Test
    void tccBranchIsCanceledWhenTheBranchesDecideToAbort() throws Exception {
        declareTcc(services.get(2));
        cluster.fallSilentAfterProposingTo(0);
        CompletableFuture<Receipt<String>> commit = echo("one", "one", "one");
        await("the reservation is given back").until(() -> cancelledCount.get() == 1);
        awaitCommittedRows(0, 0, 0);

        cluster.resume();
        assertThatThrownBy(() -> commit.get(20, TimeUnit.SECONDS))
                .hasRootCauseInstanceOf(TransactionAbortedException.class);
        awaitNoRows();
        assertThat(cancelledCount).hasValue(1);
    }

    /**
     * The decision includes the restarted participant's vote, and no coordinator is reachable to report the decision or
     * the cluster ID.
     */
    @Test
    void restartedParticipantLearnsTheDecisionFromItsPeers() throws Exception {
        cluster.fallSilentAfterProposingTo(2);
        CompletableFuture<Receipt<String>> commit = echo("one", "one", "one");
        await("the coordinator is gone").until(cluster::isSilent);
        TestService gone = services.remove(2);
        gone.close();
        awaitCommittedRows(1, 1);
        assertThat(gone.committedCount()).isZero();

        services.add(service("stock", gone.pool, true));
        awaitCommittedRows(1, 1, 1);

        cluster.resume();
        assertThat(commit.get(20, TimeUnit.SECONDS).isCommitted()).isTrue();
        awaitNoRows();
    }

    /** The participant lost its work before the prepare, and no coordinator is reachable to report the cluster ID. */
    @Test
    void restartedParticipantThatLostItsWorkRefuses() throws Exception {
        int port = Ports.free(1).get(0);
        services.remove(1).close();
        services.add(1, service("payments", TestService.h2(directory.resolve("payments-again")), true, port));
        cluster.fallSilentAfterAsking(1);
        CompletableFuture<Receipt<String>> unused = echo("one", "one");
        await("the coordinator is gone").until(cluster::isSilent);
        TestService gone = services.remove(1);
        gone.close();
        writeCommitMarker(gone.pool);

        services.add(1, service("payments", gone.pool, true, port));
        awaitCommittedRows(0, 0);
    }

    /** Writes the commit marker of an earlier transaction that has not been deleted yet. */
    private static void writeCommitMarker(DataSource pool) throws SQLException {
        BranchId branch = new BranchId(new ResourceName("payments-db"), new InstanceId("7c2p4m9q1z5t"), 1);
        try (Connection connection = pool.getConnection();
                Statement statement = connection.createStatement()) {
            statement.execute(
                    "INSERT INTO assent_branch (xid, branch_id, mode, state, created_at, updated_at) VALUES ('"
                            + new TransactionId(SilentCluster.CLUSTER, 0, 1, 901) + "', '" + branch
                            + "', '2PC', 'COMMITTED', CURRENT_TIMESTAMP, CURRENT_TIMESTAMP)");
        }
    }

    /** Every participant has a new address, and only the coordinator learns the new addresses. */
    @Test
    void participantsThatAllMovedDecideWhenTheCoordinatorReturns() throws Exception {
        moveAll(new TerminationTimeouts(
                600_000 * MILLI, TIMES.leaderTimeoutNanos(), TIMES.ballotTimeoutNanos(), TIMES.backoff()));
        cluster.fallSilentAfterProposingTo(1);
        CompletableFuture<Receipt<String>> commit = echo("one", "one", "one");
        await("the coordinator is gone").until(cluster::isSilent);
        moveAll(TIMES);
        for (TestService service : services) {
            await("what the coordinator proposes comes too late")
                    .until(() -> row(service).matches("(?s)UNDECIDED [1-9].*"));
        }

        cluster.resume();
        int expectedRows =
                commit.handle((receipt, failure) -> failure == null ? 1 : 0).get(20, TimeUnit.SECONDS);
        awaitCommittedRows(expectedRows, expectedRows, expectedRows);
        awaitNoRows();
    }

    /** Restarts every service on another port. */
    private void moveAll(TerminationTimeouts next) throws Exception {
        times = next;
        services.forEach(TestService::close);
        List<String> names = List.of("orders", "payments", "stock");
        for (int i = 0; i < names.size(); i++) {
            services.set(i, service(names.get(i), reopened(services.get(i).pool), true));
        }
    }

    /** H2 can roll back a branch prepared by an earlier process only after the database file was closed. */
    private DataSource reopened(DataSource used) {
        if (used != pool) {
            return used;
        }
        HikariConfig config = new HikariConfig();
        pool.copyStateTo(config);
        pool.close();
        pool = new HikariDataSource(config);
        return pool;
    }

    /** Returns the stored state of the service's only acceptor row, or an empty string. */
    private static String row(TestService service) throws SQLException {
        try (Connection connection = service.pool.getConnection();
                Statement statement = connection.createStatement();
                ResultSet rows =
                        statement.executeQuery("SELECT state FROM assent_acceptor WHERE xid <> 'ticket-key'")) {
            return rows.next() ? new String(rows.getBytes(1), StandardCharsets.US_ASCII) : "";
        }
    }

    /** The read-only branch has nothing to commit, but the quorum needs its acceptance. */
    @Test
    void branchThatOnlyReadDecidesWithTheOthers() throws Exception {
        cluster.fallSilentAfterProposingTo(2);
        CompletableFuture<Receipt<String>> commit = echo("look", "one", "one");
        await("the coordinator is gone").until(cluster::isSilent);
        awaitCommittedRows(0, 1, 1);

        cluster.resume();
        assertThat(commit.get(20, TimeUnit.SECONDS).isCommitted()).isTrue();
        awaitNoRows();
    }

    @Test
    void participantWithoutThreePhaseCommitRefusesImmediately() throws Exception {
        services.add(service("plain", TestService.h2("plain"), false));
        assertThatThrownBy(() -> echo("one", "one", "one", "one").get(20, TimeUnit.SECONDS))
                .hasRootCauseInstanceOf(TransactionAbortedException.class)
                .hasStackTraceContaining("three-phase commit is not enabled");
        awaitCommittedRows(0, 0, 0, 0);
        services.remove(3).close();
    }

    /** A reply would be stored, and would abort another initiator's transaction. */
    @Test
    void callerWithoutATicketIsRejectedAndNothingIsStored() throws Exception {
        ResourceName asked = new ResourceName("orders-db");
        TransactionId xid = new TransactionId(SilentCluster.CLUSTER, 0, 1, 900);
        List<BranchId> acceptors = List.of(
                new BranchId(asked, new InstanceId("7c2p4m9q1z5t"), 1),
                new BranchId(new ResourceName("stock-db"), new InstanceId("7c2p4m9q1z5u"), 1));
        AskRequest.Builder request = AskRequest.newBuilder()
                .setXid(xid.toString())
                .setBranch(acceptors.get(0).toString())
                .setCaller(acceptors.get(1).toString())
                .setInquire(3);
        acceptors.forEach(acceptor -> request.addAcceptors(acceptor.toString()));
        ManagedChannel channel = ManagedChannelBuilder.forTarget(cluster.addressOf(asked))
                .usePlaintext()
                .build();
        try {
            PeerServiceGrpc.PeerServiceBlockingStub stub =
                    PeerServiceGrpc.newBlockingStub(channel).withDeadlineAfter(10, TimeUnit.SECONDS);
            TicketKey otherKey = cluster.keyOf(new ResourceName("stock-db"));
            request.setTicket(
                    ByteString.copyFrom(otherKey.ticket(xid, acceptors).bytes()));
            assertRefused(stub, request.build(), Status.Code.PERMISSION_DENIED);
            request.setInquire(2);
            assertRefused(stub, request.build(), Status.Code.INVALID_ARGUMENT);
            assertThat(rows(services.get(0))).isZero();

            TicketKey key = cluster.keyOf(asked);
            request.setInquire(3)
                    .setTicket(ByteString.copyFrom(key.ticket(xid, acceptors).bytes()));
            assertThat(stub.ask(request.build()).getAnswersCount()).isEqualTo(1);
            assertThat(rows(services.get(0))).isEqualTo(1);
        } finally {
            channel.shutdownNow();
        }
    }

    private static void assertRefused(
            PeerServiceGrpc.PeerServiceBlockingStub stub, AskRequest request, Status.Code code) {
        assertThatThrownBy(() -> stub.ask(request))
                .isInstanceOfSatisfying(
                        StatusRuntimeException.class,
                        refused -> assertThat(refused.getStatus().getCode()).isEqualTo(code));
    }
}
