package dev.assent.sdk;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.zaxxer.hikari.HikariConfig;
import dev.assent.api.BranchId;
import dev.assent.protocol.branch.BranchRef;
import dev.assent.protocol.branch.FenceState;
import dev.assent.sdk.internal.jdbc.JdbcFixture;
import dev.assent.sdk.internal.jdbc.TestDatabase;
import dev.assent.sdk.internal.jdbc.connection.EnlistingDataSource;
import dev.assent.sdk.internal.tcc.FencedTransaction;
import dev.assent.sdk.internal.tcc.TccFence;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.SQLFeatureNotSupportedException;
import java.sql.Savepoint;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CancellationException;
import java.util.concurrent.TimeUnit;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs each {@link JdbcProgram} on the plain pool, and then in a global transaction or a TCC Try. Every result and the
 * final data must be equal, unless the SDK refuses for a {@link Documented} reason. After an abort, no change and no
 * session state may remain.
 *
 * <p>{@code -Dassent.differential.count} sets the number of programs per database in the long run,
 * {@code -Dassent.differential.seed} the first seed, and {@code -Dassent.differential.database} a pattern for their names.
 */
@SuppressWarnings("NullAway.Init") // compare() sets the fields for each database.
class DifferentialTest {
    private static final Logger LOG = LoggerFactory.getLogger(DifferentialTest.class);
    private static final String DATABASES = "dev.assent.sdk.internal.jdbc.TestDatabase#withPlainConnections";
    private static final int SHORT_RUN = 20;
    private static final int POOL_SIZE = 3;
    private static final TransactionOptions OPTIONS = TransactionOptions.timeout(Duration.ofMinutes(2));

    @TempDir
    Path directory;

    private JdbcFixture bench;
    private TestService service;
    private TccFence fence;

    /** The reasons for which a transaction may abort instead of behaving like the plain pool. */
    private enum Documented {
        ROLLED_BACK_WORK_UNIT,
        IGNORED_POSTGRESQL_FAILURE,
        DEFERRED_CONSTRAINT,
        ISOLATION_CHANGE,
        WRITE_AFTER_READ_ON_READ_ONLY_CONNECTION,
        SETTING_OF_ANOTHER_WORK_UNIT
    }

    @ParameterizedTest
    @MethodSource(DATABASES)
    void fewProgramsBehaveAsOnThePlainPool(TestDatabase database) throws Exception {
        compare(database, 0, SHORT_RUN);
    }

    @Tag("full")
    @Timeout(value = 6, unit = TimeUnit.HOURS)
    @ParameterizedTest
    @MethodSource(DATABASES)
    void manyProgramsBehaveAsOnThePlainPool(TestDatabase database) throws Exception {
        assumeTrue(database.toString().matches(System.getProperty("assent.differential.database", ".*")));
        compare(
                database,
                Long.getLong("assent.differential.seed", SHORT_RUN),
                Integer.getInteger("assent.differential.count", 200));
    }

    private void compare(TestDatabase database, long firstSeed, int count) throws Exception {
        HikariConfig config = JdbcFixture.config(database, directory);
        config.setConnectionTimeout(60_000);
        config.setMaximumPoolSize(POOL_SIZE);
        // The pool resets only a schema that it is configured with.
        if (database == TestDatabase.H2 || database == TestDatabase.POSTGRESQL) {
            config.setSchema(database.defaultSchema());
        } else {
            config.setCatalog(database.defaultSchema());
        }
        if (database == TestDatabase.H2) {
            config.setJdbcUrl(config.getJdbcUrl() + ";WRITE_DELAY=60000");
        }
        Map<String, Integer> ends = new TreeMap<>();
        List<String> failures = new ArrayList<>();
        try (JdbcFixture opened = new JdbcFixture(database, directory, config);
                FakeCluster cluster = new FakeCluster();
                TestService started = new TestService("shop", cluster, opened.pool, it -> it, (self, text) -> text)) {
            bench = opened;
            service = started;
            fence = TccFence.of(bench.resource).orElseThrow();
            JdbcProgram.createSchema(bench);
            for (long seed = firstSeed; seed < firstSeed + count && failures.size() < 5; seed++) {
                Comparison comparison = new Comparison(seed);
                try {
                    ends.merge(comparison.run(), 1, Integer::sum);
                } catch (AssertionError e) {
                    failures.add("seed " + seed + ": " + e.getMessage() + "\n" + String.join("\n", comparison.actual));
                }
            }
        }
        LOG.warn("Compared programs: database={}, ends={}", database, ends);
        assertThat(failures).isEmpty();
        assertThat(ends.getOrDefault("committed", 0))
                .as("committed, of %s", ends)
                .isGreaterThanOrEqualTo(count / 10);
    }

    private String resetData() throws SQLException {
        try (Connection connection = bench.pool.getConnection()) {
            connection.setAutoCommit(false);
            for (String table : JdbcProgram.tables(bench.database)) {
                JdbcFixture.run(connection, "DELETE FROM " + table);
            }
            JdbcFixture.run(connection, "INSERT INTO account VALUES (1, 10), (2, 20), (3, 30)");
            JdbcFixture.run(connection, "INSERT INTO elsewhere.account VALUES (1, 11), (2, 22), (4, 44)");
            connection.commit();
        }
        return data();
    }

    /** Returns all rows, and the state of the pool's sessions. */
    private String data() throws SQLException {
        StringBuilder data = new StringBuilder();
        try (Connection connection = bench.pool.getConnection()) {
            for (String table : JdbcProgram.tables(bench.database)) {
                data.append(JdbcProgram.rows(
                        connection, "SELECT * FROM " + table + " ORDER BY 1" + (table.equals("card") ? ", 2" : "")));
                data.append("| ");
            }
            data.append(List.of(
                    bench.database.schema(connection), connection.getTransactionIsolation(), connection.isReadOnly()));
        }
        return bench.database == TestDatabase.POSTGRESQL ? data + settingsOfSessions(POOL_SIZE) : data.toString();
    }

    /** Holds the connections together, so that each one has another session. */
    private String settingsOfSessions(int count) throws SQLException {
        try (Connection connection = bench.pool.getConnection()) {
            return JdbcProgram.rows(connection, "SELECT setting('app.a'), setting('app.b'), setting('lock_timeout')")
                    + (count > 1 ? settingsOfSessions(count - 1) : "");
        }
    }

    /** Stops a program, and aborts its transaction. */
    private static final class Stop extends RuntimeException {
        private static final long serialVersionUID = 1L;
    }

    /** The two runs of one program. */
    private final class Comparison implements JdbcProgram.Observer {
        private final long seed;
        private final boolean isTry;
        private final List<String> expected = new ArrayList<>();
        private final List<String> actual = new ArrayList<>();
        private JdbcProgram program;
        private boolean isPlain = true;
        private boolean hasAttempt;
        private @Nullable Documented reason;

        Comparison(long seed) {
            this.seed = seed;
            this.isTry = seed % 4 == 3;
            this.program = new JdbcProgram(seed, bench.database, bench.pool, this);
        }

        /** Returns how the transaction ended. */
        String run() throws SQLException {
            String before = resetData();
            program.run();
            String after = data();
            assertThat(resetData()).isEqualTo(before);
            isPlain = false;
            boolean isCommitted = false;
            try {
                if (isTry) {
                    runTry();
                } else {
                    service.assent.run(OPTIONS, tx -> runProgram(service.db()));
                }
                isCommitted = true;
            } catch (Stop e) {
                // The program was refused, or aborts on purpose.
            } catch (TransactionAbortedException | SQLException e) {
                reason = reason != null ? reason : reasonForAbort();
                assertThat(reason).as("reason for %s", e).isNotNull();
            } finally {
                await().pollInSameThread()
                        .pollDelay(Duration.ZERO)
                        .pollInterval(Duration.ofMillis(1))
                        .until(() -> service.openBranchCount() == 0 && bench.borrowedCount() == 0);
            }
            assertThat(isCommitted && reason != null)
                    .as("committed despite %s", reason)
                    .isFalse();
            assertThat(data())
                    .as(isCommitted ? "data after commit" : "data after abort")
                    .isEqualTo(isCommitted ? after : before);
            return isCommitted ? "committed" : reason == null ? "aborted on purpose" : reason.name();
        }

        private void runProgram(DataSource source) throws SQLException {
            program = new JdbcProgram(seed, bench.database, source, this);
            program.run();
            if (seed % 7 == 6) {
                throw new Stop();
            }
        }

        private void runTry() throws SQLException {
            BranchRef any = JdbcFixture.ref(seed);
            BranchRef ref = new BranchRef(any.xid(), BranchId.ofCall(JdbcFixture.RESOURCE, any.xid(), "call"));
            long deadlineNanos = System.nanoTime() + TimeUnit.MINUTES.toNanos(2);
            FencedTransaction work = fence.begin(ref, FenceState.TRIED, new byte[] {1}, deadlineNanos)
                    .orElseThrow();
            try {
                runProgram(new EnlistingDataSource(JdbcFixture.RESOURCE, bench.pool, resource -> work.handle()));
                fence.store(work, new byte[] {2});
                fence.commit(work);
                assertThat(fence.read(ref)).as("fence row").isPresent();
            } finally {
                fence.rollBack(work);
                bench.execute("DELETE FROM assent_branch WHERE xid = '" + ref.xid() + "' AND branch_id = '"
                        + ref.branch() + "'");
            }
        }

        private @Nullable Documented reasonForAbort() {
            if (program.hasIgnoredFailure && bench.database == TestDatabase.POSTGRESQL) {
                return Documented.IGNORED_POSTGRESQL_FAILURE;
            }
            boolean isInTryAttempt = isTry && hasAttempt && actual.contains("rollback -> true");
            return program.hasRolledBackWorkUnit || isInTryAttempt ? Documented.ROLLED_BACK_WORK_UNIT : null;
        }

        @Override
        public void attempt(JdbcProgram.Action work) throws SQLException {
            hasAttempt = true;
            if (isPlain || isTry) {
                work.run();
            } else {
                GlobalTransaction.required().attempt(work::run);
            }
        }

        @Override
        public void undo(Connection connection, JdbcProgram.Action work) throws SQLException {
            if (isPlain || isTry) {
                Savepoint before = connection.setSavepoint();
                work.run();
                connection.rollback(before);
                return;
            }
            try {
                GlobalTransaction.required().attempt((AttemptedAction<SQLException>) () -> {
                    work.run();
                    throw new CancellationException();
                });
            } catch (CancellationException e) {
                // The attempt is undone.
            }
        }

        @Override
        public void onResult(String call, String result, @Nullable SQLException failure) {
            String line = call + " -> " + result;
            if (isPlain) {
                expected.add(line);
                return;
            }
            actual.add(line);
            if (reason != null) {
                return;
            }
            String plain = expected.get(actual.size() - 1);
            if (line.equals(plain)) {
                return;
            }
            // The check is late: whatever the program does from here on, the transaction must not commit.
            if (failure == null
                    && plain.endsWith("error 23503")
                    && (call.startsWith("commit") || call.contains("card"))) {
                reason = Documented.DEFERRED_CONSTRAINT;
                return;
            }
            reason = failure == null ? null : reasonForRefusal(failure);
            assertThat(reason)
                    .as("reason for [%s] (%s), plain pool: [%s]", line, failure, plain)
                    .isNotNull();
            throw new Stop();
        }

        private @Nullable Documented reasonForRefusal(SQLException failure) {
            String message = String.valueOf(failure.getMessage());
            if (program.hasIgnoredFailure && "25P02".equals(failure.getSQLState())) {
                return Documented.IGNORED_POSTGRESQL_FAILURE;
            } else if (program.hasChangedIsolation && message.contains("another isolation level")) {
                return Documented.ISOLATION_CHANGE;
            }
            String call = actual.get(actual.size() - 1);
            if (program.isReadOnly && bench.database == TestDatabase.MARIADB && message.contains("not be repeatable")) {
                return call.matches(".*(INSERT|UPDATE|DELETE|batch).*")
                        ? Documented.WRITE_AFTER_READ_ON_READ_ONLY_CONNECTION
                        : null;
            }
            boolean isNested = call.startsWith("read on another connection");
            return failure instanceof SQLFeatureNotSupportedException && (program.hasComputedSetting || isNested)
                    ? Documented.SETTING_OF_ANOTHER_WORK_UNIT
                    : null;
        }
    }
}
