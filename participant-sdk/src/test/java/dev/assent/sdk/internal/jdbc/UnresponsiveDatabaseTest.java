package dev.assent.sdk.internal.jdbc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import com.zaxxer.hikari.HikariConfig;
import com.zaxxer.hikari.HikariDataSource;
import dev.assent.fixtures.TcpProxy;
import dev.assent.protocol.branch.BranchRef;
import dev.assent.sdk.internal.jdbc.connection.JdbcBranch;
import dev.assent.sdk.spi.resource.PhaseTwoOutcome;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Savepoint;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.mariadb.jdbc.MariaDbDataSource;
import org.postgresql.ds.PGSimpleDataSource;

/** Tests that no protocol step blocks indefinitely when the database host stops responding. */
@Timeout(60)
@Tag("full")
class UnresponsiveDatabaseTest {
    private static final JdbcSettings SETTINGS =
            new JdbcSettings(false, true, Duration.ofMillis(300), Duration.ofSeconds(1));
    /** Allows for the pool's own connection timeout, and for trying the branch connection before another connection. */
    private static final long MAX_MILLIS = 12_000;

    @TempDir
    Path directory;

    private @Nullable TcpProxy proxy;
    private @Nullable HikariDataSource hikari;
    private @Nullable JdbcResource opened;

    static Stream<TestDatabase> servers() {
        return Stream.of(TestDatabase.POSTGRESQL, TestDatabase.MARIADB);
    }

    private HikariConfig throughTheProxy(TestDatabase database) throws IOException {
        HikariConfig config = JdbcFixture.config(database, directory);
        int port = URI.create(config.getJdbcUrl().substring("jdbc:".length())).getPort();
        TcpProxy between = new TcpProxy(port);
        proxy = between;
        config.setJdbcUrl(config.getJdbcUrl().replace(":" + port + "/", ":" + between.port() + "/"));
        // By default, the PostgreSQL driver waits ten times as long when it cancels a statement.
        config.addDataSourceProperty("cancelSignalTimeout", "1");
        return config;
    }

    private JdbcResource serve(DataSource pool, TestDatabase database) throws SQLException {
        JdbcResource resource = JdbcFixture.resource(pool, database.dialect(), SETTINGS);
        opened = resource;
        assertThat(resource.check()).isEmpty();
        try (Connection plain = pool.getConnection();
                var statement = plain.createStatement()) {
            statement.execute("CREATE TABLE account (id INTEGER PRIMARY KEY, amount INTEGER NOT NULL)");
        }
        return resource;
    }

    private JdbcResource serveHikari(TestDatabase database) throws SQLException, IOException {
        HikariDataSource pool = new HikariDataSource(throughTheProxy(database));
        hikari = pool;
        return serve(pool, database);
    }

    private TcpProxy proxy() {
        if (proxy == null) {
            throw new IllegalStateException("The proxy is not started.");
        }
        return proxy;
    }

    private void silence() {
        proxy().silence();
    }

    private static DataSource plain(HikariConfig config, TestDatabase database) throws SQLException {
        if (database == TestDatabase.POSTGRESQL) {
            PGSimpleDataSource plain = new PGSimpleDataSource();
            plain.setURL(config.getJdbcUrl());
            plain.setUser(config.getUsername());
            plain.setPassword(config.getPassword());
            return plain;
        }
        MariaDbDataSource plain = new MariaDbDataSource(config.getJdbcUrl());
        // The default is DriverManager's limit, which depends on the pools of earlier tests, or else 30 s.
        plain.setLoginTimeout(5);
        plain.setUser(config.getUsername());
        plain.setPassword(config.getPassword());
        return plain;
    }

    @AfterEach
    void close() throws IOException {
        if (proxy != null) {
            proxy.close();
        }
        if (opened != null) {
            opened.close();
        }
        if (hikari != null) {
            hikari.close();
        }
    }

    private static JdbcBranch working(JdbcResource resource, long number) throws SQLException {
        JdbcBranch branch = JdbcFixture.open(resource, JdbcFixture.ref(number));
        try (Connection connection = branch.handle(reason -> {})) {
            insert(connection, number);
        }
        branch.close("PREPARED");
        return branch;
    }

    private static void insert(Connection connection, long number) throws SQLException {
        JdbcFixture.run(connection, "INSERT INTO account VALUES (" + number + ", 1)");
    }

    private interface Step {
        void run() throws SQLException;
    }

    private static void assertFailsInTime(String description, Step step) {
        long start = System.nanoTime();
        assertThatExceptionOfType(SQLException.class).as(description).isThrownBy(step::run);
        assertThat(JdbcFixture.millisSince(start))
                .as("duration in ms of " + description)
                .isLessThan(MAX_MILLIS);
    }

    // Otherwise two blocked steps take both internal connections, and no branch of the resource can complete.
    @ParameterizedTest
    @MethodSource("servers")
    void completionTimesOut(TestDatabase database) throws Exception {
        JdbcResource resource = serveHikari(database);
        JdbcBranch branch = working(resource, 1);
        assertThat(resource.writeCommitMarker(branch)).isTrue();
        resource.prepare(branch);
        silence();
        assertFailsInTime("commit", () -> resource.commitPrepared(branch.ref(), branch));
        assertFailsInTime("listing", () -> resource.listPrepared());
    }

    @ParameterizedTest
    @MethodSource("servers")
    void completionTimesOutOnPlainDataSource(TestDatabase database) throws Exception {
        JdbcResource resource = serve(plain(throughTheProxy(database), database), database);
        BranchRef ref = JdbcFixture.ref(1);
        silence();
        assertFailsInTime("commit", () -> resource.commitPrepared(ref, null));
    }

    @ParameterizedTest
    @MethodSource("servers")
    void prepareTimesOut(TestDatabase database) throws Exception {
        JdbcResource resource = serveHikari(database);
        JdbcBranch first = working(resource, 1);
        JdbcBranch second = working(resource, 2);
        assertThat(resource.writeCommitMarker(second)).isTrue();
        silence();
        if (!database.dialect().insertsCommitMarker()) {
            assertFailsInTime("evidence", () -> resource.writeCommitMarker(first));
        }
        assertFailsInTime("prepare", () -> resource.prepare(second));
        long start = System.nanoTime();
        resource.rollBack(first);
        assertThat(JdbcFixture.millisSince(start)).isLessThan(MAX_MILLIS);
    }

    // Otherwise the statement blocks its thread and connection for hours. It also blocks HikariCP's only closing
    // thread, which all other evicted connections need.
    @ParameterizedTest
    @MethodSource("servers")
    void statementFailsSoonAfterTransactionTimeout(TestDatabase database) throws Exception {
        JdbcResource resource = serveHikari(database);
        BranchRef ref = JdbcFixture.ref(1);
        JdbcBranch branch = resource.open(ref.xid(), ref.branch(), System.nanoTime() + 1_000_000_000);
        var statement = branch.handle(reason -> {}).createStatement();
        silence();
        CompletableFuture<Void> running = CompletableFuture.runAsync(
                () -> assertThatExceptionOfType(SQLException.class).isThrownBy(() -> statement.execute("SELECT 1")));
        assertThat(running).succeedsWithin(Duration.ofMillis(MAX_MILLIS));
        resource.rollBack(branch);
    }

    /** A call that the application makes on a connection's current work unit. */
    private interface UnitCall {
        void on(Connection connection, Savepoint earlier) throws SQLException;
    }

    private static final Map<String, UnitCall> UNIT_CALLS = Map.of(
            // commit() defers the release of its savepoints to the next savepoint.
            "commit()",
            (connection, earlier) -> {
                connection.commit();
                connection.setSavepoint();
            },
            "rollback()",
            (connection, earlier) -> connection.rollback(),
            "rollback(savepoint)",
            Connection::rollback,
            "setSavepoint()",
            (connection, earlier) -> connection.setSavepoint(),
            "close()",
            (connection, earlier) -> connection.close());

    // Otherwise commit() holds its thread, its connection and the branch's lock until TCP times out, if it ever does.
    @ParameterizedTest
    @MethodSource("servers")
    void workUnitCallsFailSoonAfterTransactionTimeout(TestDatabase database) throws Exception {
        JdbcResource resource = serveHikari(database);
        List<JdbcBranch> branches = new ArrayList<>();
        Map<String, Step> steps = new TreeMap<>();
        for (Map.Entry<String, UnitCall> call : UNIT_CALLS.entrySet()) {
            BranchRef ref = JdbcFixture.ref(branches.size());
            JdbcBranch branch = resource.open(ref.xid(), ref.branch(), System.nanoTime() + 2_000_000_000L);
            Connection connection = branch.handle(reason -> {});
            connection.setAutoCommit(false);
            insert(connection, 2 * branches.size());
            connection.commit();
            // Only the second and later work units have a savepoint, so only they contact the database when they end.
            insert(connection, 2 * branches.size() + 1);
            Savepoint earlier = connection.setSavepoint();
            steps.put(call.getKey(), () -> call.getValue().on(connection, earlier));
            branches.add(branch);
        }
        silence();
        Map<String, CompletableFuture<Void>> running = new TreeMap<>();
        steps.forEach((description, step) -> running.put(
                description,
                CompletableFuture.runAsync(
                        () -> assertFailsInTime(description, step), task -> new Thread(task, description).start())));
        running.forEach(
                (description, end) -> assertThat(end).as(description).succeedsWithin(Duration.ofMillis(MAX_MILLIS)));
        branches.forEach(resource::rollBack);
    }

    // Otherwise a pool that does not reset connections hands out connections that time out too early.
    @ParameterizedTest
    @MethodSource("servers")
    void networkTimeoutIsRestored_F45(TestDatabase database) throws Exception {
        JdbcResource resource = serveHikari(database);
        JdbcBranch branch = JdbcFixture.open(resource, JdbcFixture.ref(1));
        Connection physical = branch.physical();
        assertThat(physical.getNetworkTimeout()).isZero();
        assertThat(branch.forProtocol(() -> {
                    assertThat(physical.getNetworkTimeout()).isEqualTo(1_000);
                    return true;
                }))
                .isTrue();
        assertThat(physical.getNetworkTimeout()).isZero();
        resource.rollBack(branch);
    }

    // Otherwise branches missing from the truncated list are treated as completed elsewhere and forgotten.
    @ParameterizedTest
    @MethodSource("servers")
    void truncatedListOfPreparedBranchesFails_F17(TestDatabase database) throws Exception {
        HikariConfig config = throughTheProxy(database);
        config.setMaximumPoolSize(24);
        HikariDataSource pool = new HikariDataSource(config);
        hikari = pool;
        JdbcResource resource = serve(pool, database);
        List<JdbcBranch> branches = new ArrayList<>();
        for (int number = 1; number <= 20; number++) {
            JdbcBranch branch = working(resource, number);
            assertThat(resource.writeCommitMarker(branch)).isTrue();
            resource.prepare(branch);
            branches.add(branch);
        }
        proxy().truncateResponsesAfter(1_000);
        for (int i = 0; i < 3; i++) {
            assertThatExceptionOfType(SQLException.class).isThrownBy(resource::listPrepared);
        }
        proxy().truncateResponsesAfter(Integer.MAX_VALUE);
        assertThat(resource.listPrepared())
                .containsExactlyInAnyOrderElementsOf(
                        branches.stream().map(JdbcBranch::ref).toList());
        for (JdbcBranch branch : branches) {
            assertThat(resource.commitPrepared(branch.ref(), branch)).isEqualTo(PhaseTwoOutcome.COMMITTED);
        }
    }
}
