package dev.assent.testkit;

import com.zaxxer.hikari.HikariDataSource;
import com.zaxxer.hikari.HikariPoolMXBean;
import java.math.BigDecimal;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import javax.sql.DataSource;

/**
 * A {@link DatabaseProbe} that runs SQL queries on the application's pool. Create one with {@link DatabaseProbe#of}.
 * Thread-safe.
 */
public final class SqlDatabaseProbe implements DatabaseProbe {
    private final String name;
    private final DataSource pool;
    private final String idsSql;
    private final Optional<String> amountSql;

    SqlDatabaseProbe(String name, DataSource pool, String idsSql, Optional<String> amountSql) {
        this.name = name;
        this.pool = pool;
        this.idsSql = query(idsSql);
        this.amountSql = amountSql.map(SqlDatabaseProbe::query);
    }

    /** Removes a trailing semicolon, because on H2 the query is wrapped in a subquery. */
    private static String query(String sql) {
        return sql.strip().replaceFirst(";$", "");
    }

    /**
     * Returns a copy of this probe that also reads an amount. The sum of the amounts over all databases must not
     * change.
     *
     * @param sql a query that returns a number, such as {@code SELECT SUM(cents) FROM account}
     */
    public SqlDatabaseProbe conserving(String sql) {
        return new SqlDatabaseProbe(name, pool, idsSql, Optional.of(sql));
    }

    @Override
    public Set<String> committedIds() {
        List<String> ids = strings(idsSql);
        Set<String> found = new TreeSet<>();
        List<String> duplicates = ids.stream().filter(id -> !found.add(id)).toList();
        if (!duplicates.isEmpty()) {
            throw new AssertionError("Database " + name + " contains operations more than once: " + duplicates
                    + ". If an operation writes several rows, add DISTINCT to the query: " + idsSql);
        }
        return found;
    }

    @Override
    public Set<String> commitMarkers() {
        Set<String> xids = new TreeSet<>(strings("SELECT xid FROM assent_branch"));
        // Only databases that take part in three-phase commit have this table.
        if (hasTable("assent_acceptor")) {
            xids.addAll(strings("SELECT xid FROM assent_acceptor WHERE xid <> 'ticket-key'"));
        }
        return xids;
    }

    /** Returns whether the table exists in the schema in which Assent creates its tables. */
    private boolean hasTable(String table) {
        return withConnection(connection -> {
            try (ResultSet tables =
                    connection.getMetaData().getTables(connection.getCatalog(), connection.getSchema(), "%", null)) {
                boolean isFound = false;
                while (!isFound && tables.next()) {
                    isFound = table.equalsIgnoreCase(tables.getString("TABLE_NAME"));
                }
                return isFound;
            }
        });
    }

    @Override
    public Optional<BigDecimal> amount() {
        return amountSql.map(
                sql -> strings(sql).stream().map(BigDecimal::new).reduce(BigDecimal.ZERO, BigDecimal::add));
    }

    @Override
    public Set<String> inDoubt() {
        return withConnection(connection -> {
            Set<String> inDoubt = PreparedBranches.in(connection);
            inDoubt.addAll(PreparedBranches.pendingTcc(connection));
            return inDoubt;
        });
    }

    @Override
    public int connectionsInUse() {
        try {
            // The pool may be wrapped, for example by assent.dataSource(...) or by Spring.
            HikariPoolMXBean hikariPool = pool.isWrapperFor(HikariDataSource.class)
                    ? pool.unwrap(HikariDataSource.class).getHikariPoolMXBean()
                    : null;
            // HikariCP creates its pool only when the first connection is requested.
            return hikariPool == null ? 0 : hikariPool.getActiveConnections();
        } catch (SQLException e) {
            throw queryFailed(e);
        }
    }

    private interface ConnectionCallback<T> {
        T on(Connection connection) throws SQLException;
    }

    private <T> T withConnection(ConnectionCallback<T> callback) {
        try (Connection connection = pool.getConnection()) {
            return callback.on(connection);
        } catch (SQLException e) {
            throw queryFailed(e);
        }
    }

    private IllegalStateException queryFailed(SQLException e) {
        return new IllegalStateException("Could not query database " + name + ": " + e.getMessage(), e);
    }

    private List<String> strings(String sql) {
        return withConnection(connection -> {
            // H2 caches query results, and recovery does not always invalidate the cache. RAND() disables caching.
            boolean cachesResults =
                    connection.getMetaData().getDatabaseProductName().equals("H2");
            List<String> strings = new ArrayList<>();
            try (Statement statement = connection.createStatement();
                    ResultSet found = statement.executeQuery(
                            cachesResults ? "SELECT * FROM (" + sql + ") WHERE RAND() >= 0" : sql)) {
                while (found.next()) {
                    // A sum over no rows is NULL.
                    Optional.ofNullable(found.getString(1)).ifPresent(strings::add);
                }
            }
            return strings;
        });
    }

    @Override
    public String toString() {
        return name;
    }
}
