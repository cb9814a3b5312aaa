package dev.assent.sdk.internal.threephase;

import dev.assent.api.ClusterId;
import dev.assent.api.ResourceName;
import dev.assent.api.TransactionId;
import dev.assent.protocol.branch.BranchRef;
import dev.assent.protocol.threephase.AcceptorState;
import dev.assent.protocol.threephase.TicketKey;
import dev.assent.sdk.internal.jdbc.JdbcResource;
import dev.assent.sdk.internal.jdbc.TableProbe;
import dev.assent.sdk.internal.jdbc.pool.InternalPool;
import dev.assent.sdk.internal.jdbc.sql.BranchRows;
import dev.assent.sdk.spi.dialect.AcceptorSql;
import dev.assent.sdk.spi.dialect.Dialect;
import java.security.SecureRandom;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.SQLTransientException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Stores the acceptor rows of one database. Each write is a compare-and-set in a single statement on an internal
 * connection. Instances of the same resource can therefore share a row, a stopped instance leaves no row locked, and a
 * change is durable before it is reported. Thread-safe; every method blocks.
 */
public final class AcceptorTable {
    /** The maximum attempts for one change. A retry means that another instance changed the row first. */
    private static final int MAX_ATTEMPTS = 50;

    private static final int PAGE_SIZE = 256;

    /** The xid column of the row that holds a resource's ticket key. The row's branch ID is the resource's name. */
    private static final String TICKET_KEY = "ticket-key";

    private final ResourceName resource;
    private final Supplier<ClusterId> cluster;
    private final Dialect dialect;
    private final AcceptorSql sql;
    private final InternalPool internal;

    /** The new row, and the result to return to the caller once that row is durable. */
    public record Change<T>(AcceptorRow next, T result) {}

    /** A row with its branch. */
    public record Entry(BranchRef branch, AcceptorRow row) {}

    private AcceptorTable(JdbcResource resource, AcceptorSql sql) {
        this.resource = resource.name();
        this.cluster = resource::cluster;
        this.dialect = resource.dialect();
        this.sql = sql;
        this.internal = resource.internal();
    }

    /** Returns the acceptor rows of a resource, or empty if its dialect does not support three-phase commit. */
    public static Optional<AcceptorTable> of(JdbcResource resource) {
        return resource.dialect().acceptors().map(sql -> new AcceptorTable(resource, sql));
    }

    /**
     * Returns how many acceptor steps may run concurrently. Half of the internal connections stay free for phase two.
     */
    public int maxConcurrency() {
        return Math.max(1, internal.size() / 2);
    }

    /**
     * Checks the table without changing the database.
     *
     * @throws SQLException if the table cannot store acceptor rows, or is missing and could not be created
     */
    public void inspect() throws SQLException {
        setUp(false);
    }

    /**
     * Creates the table if it is missing, and checks it.
     *
     * @throws SQLException if the table cannot be created or cannot store acceptor rows
     */
    public void createTable() throws SQLException {
        setUp(true);
    }

    private void setUp(boolean creates) throws SQLException {
        String ddl = sql.createTable().replaceAll("(?m)^--.*$", "").replace(";", "");
        boolean unused = internal.with(connection -> {
            try (Statement statement = connection.createStatement()) {
                if (creates) {
                    statement.execute(ddl);
                } else if (!tableExists(connection)) {
                    dialect.rehearse(connection, ddl);
                    return true;
                }
            } catch (SQLException e) {
                // The table may exist anyway: an operator or a concurrently starting instance may have created it.
                if (!tableExists(connection)) {
                    throw e;
                }
            }
            TableProbe.run(connection, "assent_acceptor", false);
            return true;
        });
    }

    /**
     * Returns the resource's ticket key, and generates it if the database has none. All instances of the resource get
     * the same key, also after a restart while no node is available.
     */
    public TicketKey ticketKey() throws SQLException {
        return internal.with(connection -> {
            Optional<byte[]> stored = readTicketKey(connection);
            if (stored.isEmpty()) {
                insertTicketKey(connection);
                stored = readTicketKey(connection);
            }
            // Another instance may have written the row without syncing it yet.
            dialect.force(connection);
            return new TicketKey(stored.filter(key -> key.length == TicketKey.SIZE)
                    .orElseThrow(() -> new SQLException("the row '" + TICKET_KEY + "' is damaged; delete it")));
        });
    }

    private Optional<byte[]> readTicketKey(Connection connection) throws SQLException {
        try (PreparedStatement select = connection.prepareStatement(sql.read())) {
            select.setString(1, TICKET_KEY);
            select.setString(2, resource.value());
            try (ResultSet result = select.executeQuery()) {
                return result.next() ? Optional.of(result.getBytes(1)) : Optional.empty();
            }
        }
    }

    private void insertTicketKey(Connection connection) throws SQLException {
        byte[] secret = new byte[TicketKey.SIZE];
        new SecureRandom().nextBytes(secret);
        try {
            int unused = dialect.changeDurably(connection, sql.insert(), insert -> {
                insert.setString(1, TICKET_KEY);
                insert.setString(2, resource.value());
                insert.setBytes(3, secret);
            });
        } catch (SQLException e) {
            if (!BranchRows.isDuplicate(e)) {
                throw e;
            }
        }
    }

    private static boolean tableExists(Connection connection) {
        try (PreparedStatement select = connection.prepareStatement("SELECT 1 FROM assent_acceptor WHERE 1 = 0")) {
            return select.execute();
        } catch (SQLException e) {
            return false;
        }
    }

    /**
     * Reads a row and applies a rule to it atomically.
     *
     * @param rule computes the new row from the current one, which may be absent. It runs again if another instance
     *     changed the row first. An exception leaves the row unchanged
     * @return the rule's result, after the row is durable
     * @throws SQLException if it is unknown whether the row was written
     */
    public <T> T change(BranchRef branch, Function<AcceptorRow, Change<T>> rule) throws SQLException {
        return internal.with(connection -> {
            for (int i = 0; i < MAX_ATTEMPTS; i++) {
                Optional<byte[]> before = read(connection, branch);
                AcceptorRow row = before.map(AcceptorRowCodec::decode).orElse(AcceptorRow.ABSENT);
                Change<T> change = rule.apply(row);
                if (change.next().equals(row)) {
                    if (before.isPresent()) {
                        // Another instance may have written the row without syncing it yet.
                        dialect.force(connection);
                    }
                    return change.result();
                } else if (write(connection, branch, before, change.next())) {
                    return change.result();
                }
            }
            throw new SQLTransientException(
                    "Could not update the acceptor row of " + branch + ": it was modified concurrently.");
        });
    }

    /** Returns the current row, which may not be durable yet. */
    public AcceptorRow find(BranchRef branch) throws SQLException {
        return internal.with(connection ->
                read(connection, branch).map(AcceptorRowCodec::decode).orElse(AcceptorRow.ABSENT));
    }

    /** Returns the next rows of this resource in the current cluster incarnation, in key order. */
    public List<Entry> list(Optional<BranchRef> after, int limit) throws SQLException {
        String xidPattern = cluster.get() + ".%";
        return internal.with(connection -> list(connection, xidPattern, after, limit));
    }

    /** The count for a cluster that is known only from a commit marker. */
    public static final int COMMIT_MARKER_ONLY = -1;

    /**
     * Returns the number of undecided rows of this resource for each cluster incarnation that has rows. The cluster of
     * the newest commit marker is included too, with {@link #COMMIT_MARKER_ONLY} if it has no rows. Older markers are
     * ignored, because they may belong to a past incarnation.
     */
    public Map<ClusterId, Integer> clusters() throws SQLException {
        return internal.with(connection -> {
            Map<ClusterId, Integer> inDoubt = new TreeMap<>();
            Optional<BranchRef> last = Optional.empty();
            List<Entry> page;
            do {
                page = list(connection, "%", last, PAGE_SIZE);
                for (Entry found : page) {
                    last = Optional.of(found.branch());
                    int one = found.row().state() instanceof AcceptorState.Undecided ? 1 : 0;
                    inDoubt.merge(found.branch().xid().cluster(), one, Integer::sum);
                }
            } while (page.size() == PAGE_SIZE);
            lastCommitted(connection).ifPresent(xid -> inDoubt.putIfAbsent(xid.cluster(), COMMIT_MARKER_ONLY));
            return inDoubt;
        });
    }

    private Optional<TransactionId> lastCommitted(Connection connection) throws SQLException {
        try (PreparedStatement select = connection.prepareStatement(sql.lastCommitted())) {
            select.setString(1, resource + ".%");
            try (ResultSet result = select.executeQuery()) {
                return result.next() ? Optional.of(TransactionId.parse(result.getString(1))) : Optional.empty();
            }
        }
    }

    private List<Entry> list(Connection connection, String xids, Optional<BranchRef> after, int limit)
            throws SQLException {
        try (PreparedStatement select = connection.prepareStatement(sql.list())) {
            BranchRows.setPage(select, xids, resource + ".%", after, limit);
            return rows(select);
        }
    }

    /** Returns the rows of a transaction in this database, for any resource. */
    public static List<Entry> ofTransaction(Connection connection, AcceptorSql sql, TransactionId xid)
            throws SQLException {
        try (PreparedStatement select = connection.prepareStatement(sql.list())) {
            BranchRows.setPage(select, xid.toString(), "%", Optional.empty(), Integer.MAX_VALUE);
            return rows(select);
        }
    }

    private static List<Entry> rows(PreparedStatement select) throws SQLException {
        List<Entry> rows = new ArrayList<>();
        try (ResultSet result = select.executeQuery()) {
            while (result.next()) {
                rows.add(new Entry(BranchRows.branch(result), AcceptorRowCodec.decode(result.getBytes(3))));
            }
        }
        return rows;
    }

    private Optional<byte[]> read(Connection connection, BranchRef branch) throws SQLException {
        try (PreparedStatement select = connection.prepareStatement(sql.read())) {
            BranchRows.setKey(select, 1, branch);
            try (ResultSet result = select.executeQuery()) {
                return result.next() ? Optional.of(result.getBytes(1)) : Optional.empty();
            }
        }
    }

    /** Writes a row. Returns false if it changed after it was read. */
    private boolean write(Connection internal, BranchRef branch, Optional<byte[]> before, AcceptorRow next)
            throws SQLException {
        if (before.isEmpty()) {
            return insert(internal, branch, AcceptorRowCodec.encode(next));
        }
        boolean isRemoved = next.isAbsent();
        int count = dialect.changeDurably(internal, isRemoved ? sql.remove() : sql.change(), change -> {
            int at = 1;
            if (!isRemoved) {
                change.setBytes(at++, AcceptorRowCodec.encode(next));
            }
            at = BranchRows.setKey(change, at, branch);
            change.setBytes(at, before.get());
        });
        return count == 1;
    }

    private boolean insert(Connection internal, BranchRef branch, byte[] row) throws SQLException {
        try {
            int count = dialect.changeDurably(
                    internal, sql.insert(), insert -> insert.setBytes(BranchRows.setKey(insert, 1, branch), row));
            return count == 1;
        } catch (SQLException e) {
            if (BranchRows.isDuplicate(e)) {
                return false;
            }
            throw e;
        }
    }
}
