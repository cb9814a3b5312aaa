package dev.assent.it;

import static dev.assent.it.HostileClient.frame;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.ThrowableProxyUtil;
import ch.qos.logback.core.AppenderBase;
import dev.assent.api.AbortReason;
import dev.assent.api.Outcome;
import dev.assent.api.TransactionId;
import dev.assent.coordinator.admin.AdminErrors;
import dev.assent.coordinator.security.AccessRules;
import dev.assent.coordinator.security.AccessRules.FrameRule;
import dev.assent.it.HostileClient.Session;
import dev.assent.proto.v1.AcceptorAnswer;
import dev.assent.proto.v1.AuditEntry;
import dev.assent.proto.v1.BeginRequest;
import dev.assent.proto.v1.BeginResponse;
import dev.assent.proto.v1.CommitRequest;
import dev.assent.proto.v1.Decision;
import dev.assent.proto.v1.Frame;
import dev.assent.proto.v1.Frame.Kind;
import dev.assent.proto.v1.GetOutcomeRequest;
import dev.assent.proto.v1.GetTransactionRequest;
import dev.assent.proto.v1.ListAuditRequest;
import dev.assent.proto.v1.RefusalCode;
import dev.assent.proto.v1.ReportCode;
import dev.assent.proto.v1.RollbackRequest;
import dev.assent.proto.v1.VoteCode;
import dev.assent.protocol.rpc.JoinKey;
import dev.assent.sdk.Assent;
import dev.assent.sdk.TransactionAbortedException;
import dev.assent.sdk.TransactionOptions;
import dev.assent.sdk.http.OutgoingCall;
import dev.assent.sdk.tcc.TccAction;
import dev.assent.testkit.Await;
import io.grpc.StatusRuntimeException;
import java.io.InputStream;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;

/**
 * Attacks the transactions of two honest services. The stranger has a service certificate and no part in them. The
 * suffix of a test's name is its row in docs/explanation/threat-model.md.
 */
@ExtendWith(TlsCluster.Shared.class)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class ThreatsTest {
    private static final TransactionOptions PATIENT = TransactionOptions.timeout(TlsCluster.TIMEOUT.multipliedBy(3));
    private static final String TOKEN = "assent-token";

    private final AtomicLong ids = new AtomicLong();
    private TlsCluster cluster;
    private Ledger ordersDb;
    private Ledger paymentsDb;
    private Assent orders;
    private Assent payments;
    private TccAction<String, SQLException> reserve;
    private HostileClient stranger;
    private HostileClient viewer;

    /** Runs between the victim's own write and its call to payments, when the leader knows the first branch. */
    private interface Attack {
        void on(TransactionId xid, String branch) throws Exception;
    }

    private interface Work {
        void run() throws Exception;
    }

    @BeforeAll
    void start(TlsCluster shared, @TempDir Path directory) {
        cluster = shared;
        ordersDb = new Ledger(directory, "orders");
        paymentsDb = new Ledger(directory, "payments");
        // Development mode only permits H2's settings. The nodes run in production mode.
        orders = cluster.service("orders")
                .development(true)
                .instanceName("orders-0")
                .resource("orders-db", ordersDb.pool())
                .start();
        payments = cluster.service("payments")
                .development(true)
                .resource("payments-db", paymentsDb.pool())
                .start();
        reserve = payments.tcc("reserve", String.class)
                .confirm(id -> Ledger.write(payments.dataSource("payments-db"), id))
                .cancel(id -> {})
                .build((TccAction<String, SQLException>) id -> {});
    }

    @AfterAll
    void stop() {
        orders.close();
        payments.close();
        ordersDb.close();
        paymentsDb.close();
    }

    @BeforeEach
    void connect() {
        stranger = new HostileClient(cluster, "service/stranger/eve");
        viewer = new HostileClient(cluster, "user/vera");
    }

    @AfterEach
    void disconnect() {
        stranger.close();
        viewer.close();
    }

    /** Runs a transaction in both databases under attack, and requires that all of it commits. */
    private TransactionId assertCommitsDespite(Attack attack) throws Exception {
        String id = "purchase-" + ids.incrementAndGet();
        TransactionId xid = orders.run(PATIENT, tx -> {
                    Ledger.write(orders.dataSource("orders-db"), id);
                    attack.on(tx.xid(), firstBranchOf(tx.xid()));
                    callPayments(() -> Ledger.write(payments.dataSource("payments-db"), id));
                })
                .xid();
        assertThat(orders.awaitCompletion(xid, TlsCluster.TIMEOUT)).contains(Outcome.COMMITTED);
        assertThat(ordersDb.committedIds()).contains(id);
        assertThat(paymentsDb.committedIds()).contains(id);
        return xid;
    }

    private String firstBranchOf(TransactionId xid) {
        GetTransactionRequest request =
                GetTransactionRequest.newBuilder().setXid(xid.toString()).build();
        Await.that(
                "the branch is enlisted",
                TlsCluster.TIMEOUT,
                () -> viewer.calls().getTransaction(request).getTransaction().getBranchesCount() > 0);
        return viewer.calls()
                .getTransaction(request)
                .getTransaction()
                .getBranches(0)
                .getBranch();
    }

    /** Calls payments as an HTTP client would, and returns the request headers. */
    private Map<String, String> callPayments(Work work) throws Exception {
        OutgoingCall call = orders.frameworkSupport().outgoingCall("POST", URI.create("http://payments/"));
        Map<String, String> response = new ConcurrentHashMap<>();
        int status = serve(payments, call.headers(), response, work);
        call.completed(status, name -> Stream.ofNullable(response.get(name)).toList());
        return call.headers();
    }

    /** Serves a request on another thread, and returns the HTTP status. */
    private static int serve(Assent service, Map<String, String> request, Map<String, String> response, Work work)
            throws Exception {
        return onAnotherThread(() -> service.frameworkSupport()
                .incomingCall(
                        "POST /", name -> Stream.ofNullable(request.get(name)).toList())
                .run(response::put, () -> {
                    try {
                        work.run();
                        return 200;
                    } catch (SQLException | RuntimeException e) {
                        return 500;
                    }
                })
                .status());
    }

    private static <T> T onAnotherThread(Callable<T> work) throws Exception {
        FutureTask<T> task = new FutureTask<>(work);
        new Thread(task, "test-server").start();
        return task.get();
    }

    private static void assertDenied(ThrowingCallable call) {
        assertThatThrownBy(call)
                .isInstanceOfSatisfying(
                        StatusRuntimeException.class,
                        refused -> assertThat(AdminErrors.reason(refused)).isEqualTo("DENIED"));
    }

    private static CommitRequest commit(Object xid) {
        return CommitRequest.newBuilder().setXid(xid.toString()).build();
    }

    private static RollbackRequest.Builder rollback(Object xid) {
        return RollbackRequest.newBuilder().setXid(xid.toString()).setReason("operator ann: maintenance");
    }

    private static GetOutcomeRequest outcome(Object xid) {
        return GetOutcomeRequest.newBuilder().setXid(xid.toString()).build();
    }

    private static TransactionId next(TransactionId xid, long distance) {
        return new TransactionId(xid.cluster(), xid.shard(), xid.term(), xid.seq() + distance);
    }

    @Test
    void strangerCannotCommitBetweenTwoCalls_T1() throws Exception {
        Session session = stranger.open(stranger.hello());
        assertCommitsDespite((xid, branch) -> {
            assertDenied(() -> stranger.calls().commit(commit(xid)));
            assertThat(session.exchange(frame(Kind.COMMIT, xid, "")))
                    .extracting(Frame::getReason)
                    .containsExactly("DENIED");
        });
    }

    @Test
    void strangerCannotTakeOverAnInstanceId_T2() throws Exception {
        assertCommitsDespite((xid, branch) -> {
            String victim = branch.split("\\.", -1)[1];
            assertThat(stranger.open(stranger.hello().setInstance(victim)).handshake())
                    .isEqualTo("DENIED");
            assertThat(stranger.open(stranger.hello().setInstance(victim).clearNonce())
                            .handshake())
                    .isEqualTo("DENIED");
        });
    }

    @Test
    void anotherInstanceOfTheSameServiceCannotVoteForABranch_T2() throws Exception {
        try (HostileClient sibling = new HostileClient(cluster, "service/orders")) {
            Session session = sibling.open(sibling.hello("orders-db"));
            assertCommitsDespite((xid, branch) ->
                    session.exchange(frame(Kind.VOTE, xid, branch).setCode(VoteCode.VOTE_NO_VALUE)));
        }
    }

    @Test
    void strangerWithTheVictimsInstanceNameAbortsNothing_T3() throws Exception {
        assertCommitsDespite((xid, branch) ->
                stranger.open(stranger.hello().setName("orders-0")).exchange(List.of()));
    }

    @Test
    void strangerCannotClaimAResourceOrReportForIt_T4() throws Exception {
        assertThat(stranger.open(stranger.hello("stranger-db", "orders-db")).handshake())
                .isEqualTo("DENIED");
        Session session = stranger.open(stranger.hello("stranger-db"));
        List<TransactionId> aborted = new ArrayList<>();
        assertThatThrownBy(() -> orders.run(tx -> {
                    aborted.add(tx.xid());
                    tx.setRollbackOnly("a secret reason");
                }))
                .isInstanceOf(TransactionAbortedException.class);

        // The second ID names the stranger's own instance, but the victim's resource.
        for (String branch : List.of("orders-db.aaaaaaaaaaaa.1", session.branch("orders-db"))) {
            session.exchange(
                    frame(Kind.REPORT, aborted.get(0), branch).setCode(ReportCode.REPORT_FOUND_COMMITTED_VALUE));
        }
        // A finding would be applied before this later commit.
        assertCommitsDespite((xid, branch) -> {});

        assertThat(orders.outcome(aborted.get(0))).contains(Outcome.ABORTED);
        assertThat(viewer.calls().getOutcome(outcome(aborted.get(0))).toString())
                .contains("a secret reason");
        assertThat(stranger.calls().getOutcome(outcome(aborted.get(0))).toString())
                .doesNotContain("a secret reason");
    }

    @Test
    void guessedIdsGrantNothing_T5() throws Exception {
        Session session = stranger.open(stranger.hello("stranger-db"));
        TransactionId last = assertCommitsDespite(
                (xid, branch) -> assertThat(session.exchange(frame(Kind.ENLIST, xid, session.branch("stranger-db"))))
                        .extracting(Frame::getCode)
                        .containsExactly(RefusalCode.REFUSAL_DENIED_VALUE));

        TransactionId unused = next(last, 1);
        session.exchange(everyFrame(unused, session.branch("stranger-db")));
        assertDenied(() -> stranger.calls().rollback(rollback(unused).build()));

        assertThat(stranger.calls()
                        .getOutcome(outcome(unused))
                        .getResult()
                        .getOutcome()
                        .name())
                .isEqualTo("PENDING");
        assertThat(assertCommitsDespite((xid, branch) -> {})).isEqualTo(unused);
    }

    // The attacker calls honest services, which have more rights than it has.
    @Test
    void callWithAGuessedIdDoesNotReachTheRealBranches_T5() throws Exception {
        String id = "reserved-" + ids.incrementAndGet();
        TransactionId xid = orders.run(PATIENT, tx -> {
                    Ledger.write(orders.dataSource("orders-db"), id);
                    Map<String, String> forged = Map.of(
                            "assent-xid",
                            tx.xid().toString(),
                            TOKEN,
                            "0000000000000001",
                            "assent-call",
                            "1",
                            "assent-remaining-millis",
                            "60000");
                    assertThat(serve(
                                    orders,
                                    forged,
                                    new HashMap<>(),
                                    () -> Ledger.write(orders.dataSource("orders-db"), "forged")))
                            .isNotEqualTo(200);
                    assertThat(serve(payments, forged, new HashMap<>(), () -> reserve.run("forged")))
                            .isNotEqualTo(200);

                    assertThat(callPayments(() -> reserve.run(id))).containsEntry("assent-call", "1");
                })
                .xid();

        assertThat(orders.awaitCompletion(xid, TlsCluster.TIMEOUT)).contains(Outcome.COMMITTED);
        assertThat(ordersDb.committedIds()).contains(id).doesNotContain("forged");
        assertThat(paymentsDb.committedIds()).contains(id).doesNotContain("forged");
    }

    @Test
    void ownerCannotBeMadeToAbortItsUnusedId_T5() throws Exception {
        TransactionId unused = next(assertCommitsDespite((xid, branch) -> {}), 1);
        Map<String, String> forged = Map.of(
                "assent-xid",
                unused.toString(),
                TOKEN,
                "0000000000000001",
                "assent-call",
                "1",
                "assent-remaining-millis",
                "60000");

        assertThat(serve(orders, forged, new HashMap<>(), () -> {
                    Ledger.write(orders.dataSource("orders-db"), "forged");
                    throw new SQLException("the attacker's input is invalid");
                }))
                .isNotEqualTo(200);
        // A completion callback of such a call causes this query.
        assertThat(orders.outcome(unused)).isEmpty();

        assertThat(assertCommitsDespite((xid, branch) -> {})).isEqualTo(unused);
    }

    @Test
    void tokenLetsItsHolderEnlistInOneTransactionAndNothingElse_T5() throws Exception {
        Session session = stranger.open(stranger.hello("stranger-db"));
        String own = session.branch("stranger-db");
        try (HostileClient owner = new HostileClient(cluster, "service/orders")) {
            BeginResponse begun = owner.calls().begin(BeginRequest.getDefaultInstance());
            TransactionId xid = TransactionId.parse(begun.getXid());
            long token = JoinKey.parse(begun.getToken());

            assertThat(session.exchange(Stream.of(
                                    frame(Kind.ENLIST, xid, own),
                                    frame(Kind.ENLIST, next(xid, 1), own),
                                    frame(Kind.ENLIST, xid, session.branch("orders-db")),
                                    frame(Kind.COMMIT, xid, ""),
                                    frame(Kind.ROLLBACK, xid, ""))
                            .map(frame -> frame.setToken(token).build())
                            .toList()))
                    .extracting(Frame::getKind)
                    .containsExactly(
                            Kind.ENLIST_ACKNOWLEDGED,
                            Kind.ENLIST_REFUSED,
                            Kind.ENLIST_REFUSED,
                            Kind.REFUSED,
                            Kind.REFUSED);
            assertThat(owner.calls()
                            .rollback(rollback(xid).build())
                            .getResult()
                            .getOutcome()
                            .name())
                    .isEqualTo("ABORTED");
        }
    }

    @Test
    void onlyAnOperatorsRollbackIsAcceptedAndAudited_T6() throws Exception {
        TransactionId attacked = assertCommitsDespite((xid, branch) -> {
            assertDenied(() -> stranger.calls().rollback(rollback(xid).build()));
            assertDenied(() ->
                    stranger.calls().rollback(rollback(xid).setByOperator(true).build()));
        });
        String own = stranger.calls().begin(BeginRequest.getDefaultInstance()).getXid();
        assertDenied(() ->
                stranger.calls().rollback(rollback(own).setByOperator(true).build()));

        TransactionAbortedException aborted = catchThrowableOfType(
                TransactionAbortedException.class,
                () -> orders.run(PATIENT, tx -> {
                    Ledger.write(orders.dataSource("orders-db"), "blocking");
                    firstBranchOf(tx.xid());
                    var result = cluster.command(
                            "user/ann", "tx", "rollback", tx.xid().toString(), "--reason=holds a lock");
                    assertThat(result.exitCode()).as(result.output()).isZero();
                }));

        assertThat(aborted.reason()).isEqualTo(AbortReason.OPERATOR);
        assertThat(viewer.calls()
                        .listAudit(ListAuditRequest.getDefaultInstance())
                        .getEntriesList())
                .filteredOn(
                        entry -> List.of(attacked.toString(), own, aborted.xid().toString())
                                .contains(entry.getTarget()))
                .extracting(entry -> entry.toBuilder().clearAtMillis().build())
                .containsExactly(AuditEntry.newBuilder()
                        .setIdentity("spiffe://shop/user/ann")
                        .setAction("rollback")
                        .setTarget(aborted.xid().toString())
                        .setReason("holds a lock")
                        .build());
        assertThat(cluster.command("user/vera", "audit", "--json").output())
                .contains("spiffe://shop/user/ann", "holds a lock");
    }

    @Test
    void floodOfBeginsLeavesHalfOfTheShardToOthers_T7() throws Exception {
        List<String> begun = new ArrayList<>();
        try (HostileClient flooder = new HostileClient(cluster, "service/stranger/flood")) {
            BeginRequest request =
                    BeginRequest.newBuilder().setTimeoutMillis(600_000).build();
            StatusRuntimeException refused = catchThrowableOfType(StatusRuntimeException.class, () -> {
                while (begun.size() <= TlsCluster.MAX_TRANSACTIONS) {
                    begun.add(flooder.calls().begin(request).getXid());
                }
            });
            assertThat(AdminErrors.reason(refused)).isEqualTo("TOO_MANY_TRANSACTIONS");
            // A new instance with its own lease has the same quota.
            Session session = flooder.open(flooder.hello());
            Frame lease = session.exchange(Frame.newBuilder().setKind(Kind.BLOCK_WANTED))
                    .get(0);
            assertThat(session.exchange(LongStream.range(0, 1_024)
                            .mapToObj(i -> Frame.newBuilder()
                                    .setKind(Kind.BEGIN)
                                    .setTerm(lease.getTerm())
                                    .setSeq(lease.getSeq() * 1_024 + i)
                                    .build())
                            .toList()))
                    .extracting(Frame::getReason)
                    .containsOnly("TOO_MANY_TRANSACTIONS");

            assertThat(begun).hasSize(TlsCluster.MAX_TRANSACTIONS / 2);
            assertCommitsDespite((xid, branch) -> {});
            begun.forEach(xid -> flooder.calls().rollback(rollback(xid).build()));
        }
    }

    @Test
    void noFrameOfAStrangerAffectsATransaction_T8() throws Exception {
        Session session = stranger.open(stranger.hello("stranger-db"));
        assertCommitsDespite((xid, branch) -> {
            for (String claimed : List.of(branch, session.branch("orders-db"), session.branch("stranger-db"))) {
                assertThat(session.exchange(everyFrame(xid, claimed)))
                        .extracting(Frame::getKind)
                        .doesNotContain(Kind.ENLIST_ACKNOWLEDGED, Kind.BEGUN);
            }
            for (Kind kind : kinds(true)) {
                Session closed = stranger.open(stranger.hello());
                closed.send(List.of(frame(kind, xid, branch).build()));
                assertThat(closed.ended())
                        .as("%s", kind)
                        .succeedsWithin(TlsCluster.TIMEOUT)
                        .isEqualTo("INVALID");
            }
        });
    }

    private static List<Kind> kinds(boolean areOfNodes) {
        return Stream.of(Kind.values())
                .filter(kind -> kind != Kind.UNRECOGNIZED)
                .filter(kind -> (AccessRules.ruleOf(kind) == FrameRule.NODE_ONLY) == areOfNodes)
                .toList();
    }

    /** Returns a frame of every kind that a service may send. Code 2 is a NO vote, or a report of missing work. */
    private static List<Frame> everyFrame(TransactionId xid, String branch) {
        return kinds(false).stream()
                .map(kind -> frame(kind, xid, branch)
                        .setCode(kind == Kind.ROW_SHOWN ? 0 : 2)
                        .setAnswer(AcceptorAnswer.newBuilder()
                                .setKind(AcceptorAnswer.Kind.KNOWS)
                                .setDecision(Decision.DECISION_ABORT)))
                .map(frame -> frame.getKind() == Kind.DRAINED || frame.getKind() == Kind.WAITS
                        ? frame.setSeq(1).setCode(0)
                        : frame)
                .map(Frame.Builder::build)
                .toList();
    }

    @Test
    void tokensAndTccArgumentsAreNeverShown_T15() throws Exception {
        StringBuffer shown = new StringBuffer();
        AppenderBase<ILoggingEvent> capture = new AppenderBase<>() {
            @Override
            protected void append(ILoggingEvent event) {
                shown.append(event.getFormattedMessage()).append(event.getMDCPropertyMap());
                Optional.ofNullable(event.getThrowableProxy())
                        .map(ThrowableProxyUtil::asString)
                        .ifPresent(shown::append);
            }
        };
        Logger log = (Logger) LoggerFactory.getLogger("dev.assent");
        Level level = log.getLevel();
        capture.start();
        log.addAppender(capture);
        log.setLevel(Level.TRACE);
        Map<String, String> headers = new HashMap<>();
        try {
            TransactionAbortedException aborted = catchThrowableOfType(
                    TransactionAbortedException.class,
                    () -> orders.run(PATIENT, tx -> {
                        headers.putAll(callPayments(() -> reserve.run("marker-argument")));
                        tx.setRollbackOnly("a test");
                    }));
            Map<String, String> malformed = new HashMap<>(headers);
            malformed.put(TOKEN, "marker-token");
            shown.append(payments.frameworkSupport()
                    .incomingCall(
                            "POST /",
                            name -> Stream.ofNullable(malformed.get(name)).toList())
                    .run((name, value) -> shown.append(value), () -> 200));
            shown.append(aborted)
                    .append(cluster.command(
                                    "user/vera", "tx", "show", aborted.xid().toString(), "--json")
                            .output());
        } finally {
            log.setLevel(level);
            log.detachAppender(capture);
        }
        for (int node = 1; node <= 3; node++) {
            try (InputStream metrics = URI.create("http://127.0.0.1:" + cluster.httpPort(node) + "/metrics")
                    .toURL()
                    .openStream()) {
                shown.append(new String(metrics.readAllBytes(), StandardCharsets.UTF_8));
            }
        }

        String token = Objects.requireNonNull(headers.get(TOKEN));
        long number = JoinKey.parse(token);
        assertThat(shown.toString())
                .contains("Received the final answer", "spiffe://shop/service/orders", "assent_node_")
                .doesNotContain("marker-", token, Long.toString(number), Long.toUnsignedString(number));
    }
}
