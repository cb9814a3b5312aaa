package dev.assent.sdk.internal.jdbc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import com.zaxxer.hikari.HikariConfig;
import com.zaxxer.hikari.HikariDataSource;
import dev.assent.api.BranchId;
import dev.assent.api.ClusterId;
import dev.assent.api.InstanceId;
import dev.assent.api.ResourceName;
import dev.assent.api.TransactionId;
import dev.assent.protocol.branch.BranchRef;
import dev.assent.sdk.internal.jdbc.connection.JdbcBranch;
import dev.assent.sdk.spi.dialect.Dialect;
import dev.assent.sdk.spi.dialect.StartupProblem;
import dev.assent.sdk.spi.resource.AttemptStatus;
import dev.assent.sdk.spi.resource.BranchListener;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.SQLTransactionRollbackException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import javax.sql.DataSource;

/** Test fixture with a database, an account table, a connection pool and the resource under test. */
public final class JdbcFixture implements AutoCloseable {
    public static final ClusterId CLUSTER = new ClusterId("shop", "k3j9x0ab");
    public static final ResourceName RESOURCE = new ResourceName("inventory-db");
    public static final JdbcSettings SETTINGS =
            new JdbcSettings(false, true, Duration.ofMillis(300), Duration.ofSeconds(30));

    public final TestDatabase database;
    public final Path directory;
    public final HikariDataSource pool;
    public final JdbcResource resource;
    public final List<String> rollbackOnlyReasons = new ArrayList<>();
    private final List<StartupProblem> problems;
    private long next;

    public JdbcFixture(TestDatabase database, Path directory) {
        this(database, directory, 4);
    }

    public JdbcFixture(TestDatabase database, Path directory, int poolSize) {
        this(database, directory, sized(config(database, directory), poolSize));
    }

    private static HikariConfig sized(HikariConfig config, int poolSize) {
        config.setMaximumPoolSize(poolSize);
        return config;
    }

    /** Creates a fixture with a pool configuration that the test supplies. */
    public JdbcFixture(TestDatabase database, Path directory, HikariConfig config) {
        this.database = database;
        this.directory = directory;
        pool = new HikariDataSource(config);
        resource = resource(pool, database.dialect());
        problems = resource.check();
        if (!problems.isEmpty()) {
            throw new IllegalStateException(problems.toString());
        }
    }

    public static JdbcResource resource(DataSource pool, Dialect dialect) {
        return resource(pool, dialect, SETTINGS);
    }

    public static JdbcResource resource(DataSource pool, Dialect dialect, JdbcSettings settings) {
        return new JdbcResource(RESOURCE, pool, () -> CLUSTER, dialect, settings);
    }

    public static HikariConfig config(TestDatabase database, Path directory) {
        HikariConfig config = database.config(directory);
        config.setConnectionTimeout(2_000);
        config.setMinimumIdle(1);
        return config;
    }

    /** Opens a connection outside the pool. */
    public Connection connect() throws SQLException {
        return connect(config(database, directory));
    }

    public static Connection connect(HikariConfig config) throws SQLException {
        return DriverManager.getConnection(config.getJdbcUrl(), config.getUsername(), config.getPassword());
    }

    public JdbcFixture withAccounts() throws SQLException {
        execute("CREATE TABLE account (id INTEGER PRIMARY KEY, amount INTEGER NOT NULL)");
        execute("INSERT INTO account VALUES (1, 100), (2, 100)");
        return this;
    }

    public static BranchRef ref(long number) {
        return new BranchRef(
                new TransactionId(CLUSTER, 0, 3, number),
                new BranchId(RESOURCE, new InstanceId("7c2p4m9q1z5t"), number));
    }

    public JdbcBranch open() throws SQLException {
        return open(ref(next++), Duration.ofSeconds(30));
    }

    public JdbcBranch open(BranchRef ref, Duration timeout) throws SQLException {
        return open(resource, ref, timeout);
    }

    /** Opens a branch on a resource that the test created. */
    public static JdbcBranch open(JdbcResource resource, BranchRef ref) throws SQLException {
        return open(resource, ref, Duration.ofSeconds(10));
    }

    private static JdbcBranch open(JdbcResource resource, BranchRef ref, Duration timeout) throws SQLException {
        return resource.open(ref.xid(), ref.branch(), System.nanoTime() + timeout.toNanos());
    }

    public Connection handle(JdbcBranch branch) {
        return branch.handle(rollbackOnlyReasons::add);
    }

    /** Returns a connection whose work belongs to the attempts that {@code attempts} currently returns. */
    public Connection handle(JdbcBranch branch, Supplier<List<AttemptStatus>> attempts) {
        return branch.handle(new BranchListener() {
            @Override
            public void markRollbackOnly(String reason) {
                rollbackOnlyReasons.add(reason);
            }

            @Override
            public List<AttemptStatus> attempts() {
                return attempts.get();
            }
        });
    }

    /** Opens a branch, sets one account's amount and commits the work unit. */
    public JdbcBranch activeBranch(int id, int amount) throws SQLException {
        JdbcBranch branch = open();
        try (Connection connection = handle(branch)) {
            set(connection, id, amount);
        }
        return branch;
    }

    /** Opens a branch, sets one account's amount and prepares the branch. */
    public JdbcBranch preparedBranch(int id, int amount) throws SQLException {
        return prepare(activeBranch(id, amount));
    }

    public JdbcBranch prepare(JdbcBranch branch) throws SQLException {
        branch.close("PREPARED");
        if (!resource.writeCommitMarker(branch)) {
            throw new IllegalStateException("The branch wrote nothing.");
        }
        resource.prepare(branch);
        return branch;
    }

    public static void set(Connection connection, int id, int amount) throws SQLException {
        try (Statement statement = connection.createStatement()) {
            statement.executeUpdate("UPDATE account SET amount = " + amount + " WHERE id = " + id);
        }
    }

    public static int amount(Connection connection, int id) throws SQLException {
        try (Statement statement = connection.createStatement();
                ResultSet result = statement.executeQuery("SELECT amount FROM account WHERE id = " + id)) {
            return result.next() ? result.getInt(1) : -1;
        }
    }

    /** Returns an account's amount as seen outside any transaction. */
    public int amount(int id) throws SQLException {
        try (Connection connection = pool.getConnection()) {
            return amount(connection, id);
        }
    }

    /**
     * Asserts that an open branch's work is invisible: the query returns the earlier value, or blocks until it times
     * out.
     */
    public void assertOutside(String query, String before) throws SQLException {
        if (database.blocksReaders()) {
            assertThatExceptionOfType(SQLTransactionRollbackException.class).isThrownBy(() -> queryString(query));
        } else {
            assertThat(queryString(query)).as("value outside the branch").isEqualTo(before);
        }
    }

    /** Asserts that a branch's change to the account is invisible outside the branch. */
    public void assertUntouchedOutside(int id) throws SQLException {
        assertOutside("SELECT amount FROM account WHERE id = " + id, "100");
    }

    public int commitMarkerCount() throws SQLException {
        return Integer.parseInt(queryString("SELECT COUNT(*) FROM assent_branch"));
    }

    /** Returns the first column of the first row as seen outside any transaction, or "" if there is no row. */
    public String queryString(String query) throws SQLException {
        try (Connection connection = pool.getConnection()) {
            return queryString(connection, query);
        }
    }

    public static void run(Connection connection, String sql) throws SQLException {
        try (Statement statement = connection.createStatement()) {
            statement.execute(sql);
        }
    }

    public static String queryString(Connection connection, String query) throws SQLException {
        try (Statement statement = connection.createStatement();
                ResultSet result = statement.executeQuery(query)) {
            return result.next() ? result.getString(1) : "";
        }
    }

    public void execute(String text) throws SQLException {
        try (Connection connection = pool.getConnection();
                Statement statement = connection.createStatement()) {
            statement.execute(text);
        }
    }

    public int borrowedCount() {
        return pool.getHikariPoolMXBean().getActiveConnections();
    }

    /** Returns whether a session of this H2 database waits for another session's lock. */
    public static boolean isAnySessionBlocked(DataSource h2) throws SQLException {
        try (Connection plain = h2.getConnection()) {
            return TestDatabase.H2.isAnySessionBlocked(plain);
        }
    }

    /** Returns whether a session of the fixture's database waits for another session's lock. */
    public boolean isAnySessionBlocked() throws SQLException {
        try (Connection plain = pool.getConnection()) {
            return database.isAnySessionBlocked(plain);
        }
    }

    public static long millisSince(long startNanos) {
        return TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNanos);
    }

    /** Rolls the branch back, asserts that every connection was returned to the pool, and closes the fixture. */
    public void rollBackAndClose(JdbcBranch branch) {
        resource.rollBack(branch);
        assertThat(borrowedCount()).as("leaked connections").isZero();
        close();
    }

    @Override
    public void close() {
        resource.close();
        pool.close();
    }
}
