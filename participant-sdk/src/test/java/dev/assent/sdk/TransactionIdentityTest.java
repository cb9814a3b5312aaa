package dev.assent.sdk;

import static dev.assent.sdk.internal.jdbc.JdbcFixture.run;
import static dev.assent.sdk.internal.jdbc.TestDatabase.H2;
import static dev.assent.sdk.internal.jdbc.TestDatabase.MARIADB;
import static dev.assent.sdk.internal.jdbc.TestDatabase.POSTGRESQL;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.awaitility.Awaitility.await;

import com.zaxxer.hikari.HikariDataSource;
import dev.assent.api.Outcome;
import dev.assent.api.TransactionId;
import dev.assent.protocol.rpc.Answer;
import dev.assent.protocol.rpc.Request;
import dev.assent.sdk.internal.jdbc.JdbcFixture;
import dev.assent.sdk.internal.jdbc.TestDatabase;
import dev.assent.sdk.spi.TransactionEnd;
import dev.assent.sdk.spi.TransactionObserver;
import dev.assent.sdk.tcc.TccAction;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Checks what the initiator and the coordinator report if SQL that the statement policy accepts ends the database's
 * transaction. Each case inserts a row, runs the SQL, and inserts another row.
 */
@Timeout(120)
public class TransactionIdentityTest {
    private static final FakeCluster CLUSTER = new FakeCluster();
    private static final Map<TestDatabase, TestService> SERVICES = new HashMap<>();
    private static final AtomicInteger OPERATIONS = new AtomicInteger();
    private static final AtomicReference<Optional<Outcome>> OBSERVED = new AtomicReference<>();
    private static final TransactionObserver OBSERVER = new TransactionObserver() {
        @Override
        public void transactionEnded(TransactionEnd end) {
            OBSERVED.set(end.outcome());
        }
    };

    @TempDir
    static Path directory;

    private final AtomicReference<TransactionId> xid = new AtomicReference<>();
    private final CompletableFuture<Outcome> completed = new CompletableFuture<>();

    /** SQL that ends the transaction, with the number of rows that it commits. */
    private record Case(TestDatabase database, String sql, int committed, Outcome outcome) {}

    static Stream<Case> cases() {
        return Stream.of(
                new Case(POSTGRESQL, "{oj COMMIT}", 1, Outcome.MIXED),
                new Case(POSTGRESQL, "{oj COMMIT AND CHAIN}", 1, Outcome.MIXED),
                new Case(POSTGRESQL, "{oj ROLLBACK}", 0, Outcome.ABORTED),
                new Case(POSTGRESQL, "{oj ROLLBACK AND CHAIN}", 0, Outcome.ABORTED),
                new Case(POSTGRESQL, "{oj ROLLBACK}; INSERT INTO item VALUES ('alone')", 1, Outcome.MIXED),
                new Case(POSTGRESQL, "{oj COMMIT AND CHAIN}; SELECT 1 / 0", 1, Outcome.MIXED),
                new Case(H2, "SELECT run_sql('COMMIT')", 1, Outcome.MIXED),
                new Case(H2, "CALL run_sql('CREATE TABLE IF NOT EXISTS other (x INT)')", 1, Outcome.MIXED),
                // H2 cannot tell a rollback from a commit afterwards.
                new Case(H2, "CALL run_sql('ROLLBACK')", 0, Outcome.MIXED));
    }

    /** The H2 function {@code run_sql}, which receives the driver's connection. */
    public static int runSql(Connection connection, String sql) throws SQLException {
        run(connection, sql);
        return 0;
    }

    private static TestService service(TestDatabase database) throws Exception {
        TestService service = SERVICES.get(database);
        if (service == null) {
            HikariDataSource pool = new HikariDataSource(JdbcFixture.config(database, directory));
            service = new TestService(
                    "shop" + SERVICES.size(), CLUSTER, pool, it -> it.observer(OBSERVER), (self, sql) -> {
                        work(self, sql);
                        return "";
                    });
            SERVICES.put(database, service);
        }
        try (Connection plain = service.pool.getConnection()) {
            run(plain, "DELETE FROM item");
            if (database == H2) {
                run(
                        plain,
                        "CREATE ALIAS IF NOT EXISTS run_sql FOR '" + TransactionIdentityTest.class.getName()
                                + ".runSql'");
            }
        }
        return service;
    }

    @AfterAll
    static void stop() {
        for (TestService service : SERVICES.values()) {
            service.close();
            ((HikariDataSource) service.pool).close();
        }
        CLUSTER.close();
    }

    /** Swallows every failure, so that only the SDK can prevent the commit. */
    private static void work(TestService service, String sql) throws SQLException {
        service.insert("first");
        try (Connection connection = service.db().getConnection()) {
            Throwable unused = catchThrowable(() -> run(connection, sql));
            unused = catchThrowable(() -> TestService.insert(connection, "second"));
        }
    }

    private Throwable failureOf(TestService initiator, TransactionalAction<Exception> action) {
        OBSERVED.set(Optional.empty());
        return catchThrowable(() -> initiator.assent.run(tx -> {
            xid.set(tx.xid());
            tx.afterCompletion(completed::complete);
            action.run(tx);
        }));
    }

    private void assertReported(Case given, Throwable thrown, Class<?> ifAborted) throws Exception {
        assertThat(thrown).isInstanceOf(given.outcome == Outcome.MIXED ? HeuristicOutcomeException.class : ifAborted);
        assertThat(OBSERVED.get()).isEqualTo(Optional.of(given.outcome));
        assertThat(completed.get()).isEqualTo(given.outcome);
        assertRecorded(given);
    }

    private void assertRecorded(Case given) {
        TestService service = Objects.requireNonNull(SERVICES.get(given.database));
        service.awaitCommittedRows(given.committed);
        Class<?> answer = given.outcome == Outcome.MIXED ? Answer.Mixed.class : Answer.Aborted.class;
        await().untilAsserted(() -> assertThat(CLUSTER.ask(new Request.OutcomeQuery(Objects.requireNonNull(xid.get())))
                        .get())
                .isInstanceOf(answer));
    }

    @ParameterizedTest
    @MethodSource("cases")
    void branchDoesNotVoteYes(Case given) throws Exception {
        TestService shop = service(given.database);

        assertReported(given, failureOf(shop, tx -> work(shop, given.sql)), TransactionAbortedException.class);
    }

    @ParameterizedTest
    @MethodSource("cases")
    void rollbackReportsCommittedWork(Case given) throws Exception {
        TestService shop = service(given.database);

        Throwable thrown = failureOf(shop, tx -> {
            work(shop, given.sql);
            throw new ArithmeticException();
        });

        assertReported(given, thrown, ArithmeticException.class);
    }

    @ParameterizedTest
    @MethodSource("cases")
    void tryFailsAndIsNotCanceled(Case given) throws Exception {
        TestService shop = service(given.database);
        TccAction<String, SQLException> reserve = shop.assent
                .tcc("reserve" + OPERATIONS.incrementAndGet(), String.class)
                .confirm(sql -> shop.insert("confirmed"))
                .cancel(sql -> shop.insert("canceled"))
                .build(sql -> work(shop, sql));

        Throwable thrown = failureOf(
                shop,
                tx -> assertThat(catchThrowable(() -> reserve.run(given.sql))).isNotNull());

        assertReported(given, thrown, TransactionAbortedException.class);
    }

    @ParameterizedTest
    @MethodSource("committing")
    void undoingAnAttemptDoesNotHideCommit(Case given) throws Exception {
        TestService shop = service(given.database);

        Throwable thrown = failureOf(shop, tx -> {
            Throwable unused = catchThrowable(() -> tx.attempt(() -> {
                work(shop, given.sql);
                throw new ArithmeticException();
            }));
        });

        assertReported(given, thrown, TransactionAbortedException.class);
    }

    @Test
    void h2FunctionThatCommitsTheFirstChangeIsReported() throws Exception {
        TestService shop = service(H2);

        Throwable thrown = failureOf(shop, tx -> {
            try (Connection connection = shop.db().getConnection()) {
                Throwable unused = catchThrowable(
                        () -> run(connection, "CALL run_sql('INSERT INTO item VALUES (''first''); COMMIT')"));
                unused = catchThrowable(() -> TestService.insert(connection, "second"));
            }
        });

        assertThat(thrown).isInstanceOf(HeuristicOutcomeException.class);
        shop.awaitCommittedRows(1);
    }

    @Test
    void textThatOnlyResemblesCommitIsHarmless() throws Exception {
        TestService shop = service(POSTGRESQL);

        shop.assent.run(tx -> {
            // The first attempt restarts the transaction, and the second rolls back to a savepoint.
            for (String kept : List.of("a; COMMIT", "b; END")) {
                assertThat(catchThrowable(() -> tx.attempt(() -> shop.insert("too long; ROLLBACK ".repeat(9)))))
                        .isInstanceOf(SQLException.class);
                shop.insert(kept);
            }
        });

        shop.awaitCommittedRows(2);
    }

    static Stream<Case> committing() {
        return cases().filter(each -> each.committed > 0);
    }

    @ParameterizedTest
    @MethodSource("committing")
    void partlyCommittedConfirmIsHeuristic(Case given) throws Exception {
        TestService shop = service(given.database);
        TccAction<String, RuntimeException> reserve = shop.assent
                .tcc("reserve" + OPERATIONS.incrementAndGet(), String.class)
                .confirm(sql -> work(shop, sql))
                .cancel(sql -> {})
                .build(sql -> {});

        Throwable unused = failureOf(shop, tx -> reserve.run(given.sql));

        assertRecorded(given);
    }

    @ParameterizedTest
    @MethodSource("committing")
    void partlyCommittedCancelIsHeuristic(Case given) throws Exception {
        TestService shop = service(given.database);
        TccAction<String, RuntimeException> reserve = shop.assent
                .tcc("reserve" + OPERATIONS.incrementAndGet(), String.class)
                .confirm(sql -> {})
                .cancel(sql -> work(shop, sql))
                .build(sql -> {});

        Throwable unused = failureOf(shop, tx -> {
            reserve.run(given.sql);
            throw new ArithmeticException();
        });

        assertRecorded(given);
    }

    @Test
    void initiatorLearnsOfCommitInCalledService() throws Exception {
        Case given = new Case(POSTGRESQL, "{oj COMMIT}", 1, Outcome.MIXED);
        TestService caller = service(H2);
        TestService called = service(POSTGRESQL);

        Throwable thrown = failureOf(caller, tx -> EchoService.echo(called.channel(caller.assent), given.sql));

        assertReported(given, thrown, TransactionAbortedException.class);
    }

    @Test
    void tryOnMariaDbCannotCommitImplicitly() throws Exception {
        TestService shop = service(MARIADB);
        TccAction<String, SQLException> reserve = shop.assent
                .tcc("sequence", String.class)
                .confirm(sql -> {})
                .cancel(sql -> {})
                .build(sql -> {
                    work(shop, sql);
                    throw new SQLException("The Try failed.");
                });

        Throwable thrown = failureOf(shop, tx -> reserve.run("CREATE TEMPORARY SEQUENCE s"));

        assertReported(new Case(MARIADB, "", 0, Outcome.ABORTED), thrown, SQLException.class);
    }
}
