package dev.assent.it;

import com.zaxxer.hikari.HikariConfig;
import com.zaxxer.hikari.HikariDataSource;
import dev.assent.samples.shop.DatabaseAddress;
import dev.assent.testkit.DatabaseProbe;
import dev.assent.testkit.PreparedBranches;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.Collection;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import javax.sql.DataSource;

/**
 * A test database with accounts and a table of entries. Each committed transaction leaves one entry. Uses an H2 file by
 * default.
 */
final class Ledger implements DatabaseProbe, AutoCloseable {
    /** The number of accounts, which are numbered from 0. */
    static final int ACCOUNTS = 16;

    /** The initial balance of each account. */
    static final long OPENING_CENTS = 10_000;

    private static final AtomicLong QUERY_COUNT = new AtomicLong();

    private final LedgerDatabase database;
    private final HikariDataSource pool;

    Ledger(Path directory, String name) {
        this(file(directory, name), name, 8);
    }

    /**
     * Opens the ledger and creates its tables if necessary.
     *
     * @param connections the maximum pool size
     */
    Ledger(DatabaseAddress address, String name, int connections) {
        database = LedgerDatabase.at(address.url());
        HikariConfig config = new HikariConfig();
        config.setJdbcUrl(address.url());
        config.setUsername(address.user());
        config.setPassword(address.password());
        config.setPoolName(name);
        config.setMaximumPoolSize(connections);
        config.setMinimumIdle(Math.min(8, connections));
        config.setConnectionTimeout(5_000);
        pool = new HikariDataSource(config);
        inOneTransaction(this::open);
    }

    /** Returns the address of an H2 file in the directory. */
    static DatabaseAddress file(Path directory, String name) {
        // Without REUSE_SPACE=FALSE, a kill can lose synced commits. See docs/reference/databases.md.
        String url = "jdbc:h2:file:" + directory.toAbsolutePath().resolve(name) + ";REUSE_SPACE=FALSE";
        return new DatabaseAddress(url, "sa", "");
    }

    private void open(Connection connection) throws SQLException {
        try (Statement statement = connection.createStatement()) {
            statement.execute("CREATE TABLE IF NOT EXISTS entry (id VARCHAR(60) PRIMARY KEY)");
            statement.execute("CREATE TABLE IF NOT EXISTS account (number INT PRIMARY KEY, cents BIGINT)");
        }
        if (!database.column(connection, "number", "account").isEmpty()) {
            return;
        }
        try (PreparedStatement insert = connection.prepareStatement("INSERT INTO account VALUES (?, ?)")) {
            for (int number = 0; number < ACCOUNTS; number++) {
                insert.setInt(1, number);
                insert.setLong(2, OPENING_CENTS);
                insert.addBatch();
            }
            insert.executeBatch();
        }
    }

    /** Returns the secret from which the ledger's 3PC tickets are derived. */
    byte[] ticketKey() {
        return withConnection(connection -> {
            try (Statement select = connection.createStatement();
                    ResultSet row = select.executeQuery("SELECT state FROM assent_acceptor WHERE xid = 'ticket-key'")) {
                row.next();
                return row.getBytes(1);
            }
        });
    }

    HikariDataSource pool() {
        return pool;
    }

    /** Writes an entry through the given data source, which may be Assent's. */
    static void write(DataSource db, String id) throws SQLException {
        try (Connection connection = db.getConnection();
                PreparedStatement insert = connection.prepareStatement("INSERT INTO entry VALUES (?)")) {
            insert.setString(1, id);
            insert.executeUpdate();
        }
    }

    /** Writes an entry and updates an account on one connection. */
    static void move(DataSource db, String id, int account, long cents) throws SQLException {
        try (Connection connection = db.getConnection();
                PreparedStatement update =
                        connection.prepareStatement("UPDATE account SET cents = cents + ? WHERE number = ?");
                PreparedStatement insert = connection.prepareStatement("INSERT INTO entry VALUES (?)")) {
            update.setLong(1, cents);
            update.setInt(2, account);
            update.executeUpdate();
            insert.setString(1, id);
            insert.executeUpdate();
        }
    }

    /** Reads the total balance without writing. */
    static long read(DataSource db) throws SQLException {
        try (Connection connection = db.getConnection();
                PreparedStatement statement =
                        connection.prepareStatement("SELECT SUM(cents) FROM account WHERE cents <> ?")) {
            // Vary the parameter, because H2 caches the results of repeated queries.
            statement.setLong(1, Long.MIN_VALUE + QUERY_COUNT.incrementAndGet());
            try (ResultSet found = statement.executeQuery()) {
                found.next();
                return found.getLong(1);
            }
        }
    }

    @Override
    public Set<String> committedIds() {
        return withConnection(connection -> database.column(connection, "id", "entry"));
    }

    @Override
    public Set<String> inDoubt() {
        return withConnection(connection -> {
            Set<String> branches = database.prepared(connection);
            branches.addAll(PreparedBranches.pendingTcc(connection));
            return branches;
        });
    }

    @Override
    public Set<String> commitMarkers() {
        return withConnection(connection -> {
            Set<String> evidence = database.column(connection, "xid", "assent_branch");
            if (database.hasTable(connection, "assent_acceptor")) {
                evidence.addAll(database.column(connection, "xid", "assent_acceptor"));
                evidence.removeIf("ticket-key"::equals);
            }
            return evidence;
        });
    }

    @Override
    public int connectionsInUse() {
        return pool.getHikariPoolMXBean().getActiveConnections();
    }

    /** Returns the total balance of all accounts. */
    long cents() {
        try {
            return read(pool);
        } catch (SQLException e) {
            throw new IllegalStateException("Could not read the accounts.", e);
        }
    }

    /** Completes a transaction's prepared branch manually, as a database administrator would. */
    void completeManually(String xid, boolean isCommit) {
        boolean unused = withConnection(connection -> {
            String name = LedgerDatabase.nameOf(database.prepared(connection), xid)
                    .orElseThrow(() -> new IllegalStateException(
                            "Transaction " + xid + " has no prepared branch in " + this + "."));
            database.end(connection, name, isCommit);
            return true;
        });
    }

    /**
     * Checks that the entries are not locked, by rewriting them and rolling back.
     *
     * @throws IllegalStateException if an entry is locked
     */
    void touch(Collection<String> ids) {
        inOneTransaction(connection -> {
            try (PreparedStatement delete = connection.prepareStatement("DELETE FROM entry WHERE id = ?");
                    PreparedStatement insert = connection.prepareStatement("INSERT INTO entry VALUES (?)")) {
                for (String id : ids) {
                    delete.setString(1, id);
                    delete.executeUpdate();
                    insert.setString(1, id);
                    insert.executeUpdate();
                }
            }
            connection.rollback();
        });
    }

    /** A query on a connection. */
    private interface Query<T> {
        T on(Connection connection) throws SQLException;
    }

    private interface Work {
        void on(Connection connection) throws SQLException;
    }

    private <T> T withConnection(Query<T> query) {
        try (Connection connection = validConnection()) {
            return query.on(connection);
        } catch (SQLException e) {
            throw new IllegalStateException("Could not query the database of " + this + ": " + e.getMessage(), e);
        }
    }

    /**
     * Returns a validated connection. The pool skips validation for connections used in the last half second, which may
     * have been cut since.
     */
    private Connection validConnection() throws SQLException {
        Connection connection = pool.getConnection();
        while (!connection.isValid(1)) {
            pool.evictConnection(connection);
            connection = pool.getConnection();
        }
        return connection;
    }

    private void inOneTransaction(Work work) {
        boolean unused = withConnection(connection -> {
            connection.setAutoCommit(false);
            work.on(connection);
            connection.commit();
            return true;
        });
    }

    @Override
    public String toString() {
        return pool.getPoolName();
    }

    @Override
    public void close() {
        pool.close();
    }
}
