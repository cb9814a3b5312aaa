package dev.assent.sdk.internal.dialect.mysql;

import dev.assent.protocol.branch.BranchRef;
import dev.assent.sdk.internal.jdbc.pool.DriverConnection;
import dev.assent.sdk.internal.jdbc.sql.BranchRows;
import dev.assent.sdk.internal.jdbc.sql.CommitMarkerTable;
import dev.assent.sdk.internal.jdbc.sql.DdlScripts;
import dev.assent.sdk.spi.dialect.AcceptorSql;
import dev.assent.sdk.spi.dialect.CommitMarkerSql;
import dev.assent.sdk.spi.dialect.Dialect;
import dev.assent.sdk.spi.dialect.FenceSql;
import dev.assent.sdk.spi.dialect.PhaseTwoResponse;
import dev.assent.sdk.spi.dialect.PreparedTransaction;
import dev.assent.sdk.spi.dialect.StartupContext;
import dev.assent.sdk.spi.dialect.StartupProblem;
import dev.assent.sdk.spi.dialect.StatementEffect;
import dev.assent.sdk.spi.dialect.TccTransaction;
import dev.assent.sdk.spi.dialect.TransactionEndedException;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.sql.Savepoint;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/**
 * The common dialect of MySQL and MariaDB, which sends XA statements on connections from any pool. It handles these
 * hazards:
 * <ul>
 *   <li>A prepared branch belongs to its session until the session ends. Returned to a pool, the connection would
 *       reject every statement. If the pool resets the session, the branch is lost, yet committing it reports success.
 *       The SDK therefore holds the connection, never resets it, and aborts it on failure, because closing might roll
 *       back or reset first.
 *   <li>One error code means "never existed", "committed", "rolled back" and "held by another session". See
 *       {@link MySqlXaBranches}.
 *   <li>A deadlock rolls the branch back, but the session accepts further statements. In autocommit mode MySQL commits
 *       each of them outside the branch. Autocommit is therefore off, and a deadlock immediately marks the branch
 *       rollback-only. {@code XA END} would also fail.
 *   <li>The server cannot reliably report whether a branch wrote, because its counters lag. Every branch counts as a
 *       writer, unless it ran in a read-only transaction.
 *   <li>A commit is visible shortly before it is on disk, so the SDK syncs before relying on what it read.
 *   <li>A branch takes its isolation level from the session when it starts, and cannot change it.
 *   <li>The server rejects commits, even implicit ones, only inside an XA transaction. TCC steps therefore use one too.
 * </ul>
 */
public abstract sealed class MySqlXaDialect implements Dialect permits MariaDbDialect, MySqlDialect {
    private static final String COMMIT = "XA COMMIT";
    static final String ROLLBACK = "XA ROLLBACK";

    /**
     * Spreads the writes over several rows, because each writer holds its row while it waits for the disk. Uses MOD,
     * because the percent sign is not an operator in MariaDB's sql_mode ORACLE.
     */
    private static final String FORCE = "INSERT INTO assent_force (id, number) VALUES (1 + MOD(CONNECTION_ID(), 16), 1)"
            + " ON DUPLICATE KEY UPDATE number = number + 1";

    /** Waits for any open transaction that has written the marker. */
    private static final String LOCK_COMMIT_MARKER =
            "SELECT 1 FROM assent_branch WHERE xid = ? AND branch_id = ? LOCK IN SHARE MODE";

    private static final String MAY_REAPPEAR =
            "the branch may reappear when the preparing session ends or the server restarts.";

    private static final FenceSql.Syntax SYNTAX =
            new FenceSql.Syntax("UTC_TIMESTAMP(6)", "SELECT SQL_NO_CACHE", "", "", "LIMIT ?");

    private static final FenceSql FENCES = FenceSql.of(SYNTAX);

    private static final AcceptorSql ACCEPTORS =
            AcceptorSql.of(DdlScripts.load("/assent/ddl/acceptor-mysql.sql"), SYNTAX);

    private final String name;
    private final CommitMarkerSql commitMarkers;
    private final MySqlRollbacks rollbacks = new MySqlRollbacks();

    MySqlXaDialect(String name) {
        this.name = name;
        this.commitMarkers = new CommitMarkerSql(
                DdlScripts.load("/assent/ddl/" + name.toLowerCase(Locale.ROOT) + ".sql"),
                "INSERT INTO assent_branch (xid, branch_id, mode, state, created_at, updated_at)"
                        + " SELECT ?, ?, '2PC', 'COMMITTED', UTC_TIMESTAMP(6), UTC_TIMESTAMP(6) FROM DUAL"
                        + " WHERE CONNECTION_ID() = ?",
                "SELECT SQL_NO_CACHE 1 FROM assent_branch WHERE xid = ? AND branch_id = ?",
                "SELECT SQL_NO_CACHE xid, branch_id FROM assent_branch WHERE xid LIKE ? AND branch_id LIKE ?"
                        + " AND mode = '2PC' ORDER BY created_at, xid, branch_id LIMIT ?, ?",
                "DELETE FROM assent_branch WHERE xid = ? AND branch_id = ?");
    }

    @Override
    public String name() {
        return name;
    }

    @Override
    public boolean holdsBranchConnection() {
        return true;
    }

    // ---- branch connection ----

    @Override
    public String begin(Connection branchConnection, BranchRef branch) throws SQLException {
        if (branchConnection.getAutoCommit()) {
            branchConnection.setAutoCommit(false);
        }
        String xa = new MySqlXaName(branch, MySqlXaBranches.sessionOf(branchConnection)).toString();
        MySqlXaBranches.execute(branchConnection, "XA START " + xa);
        return xa;
    }

    @Override
    public void setIsolation(Connection branchConnection, String xa, int level) throws SQLException {
        branchConnection.setTransactionIsolation(level);
        undoAll(branchConnection, xa);
    }

    /** Replaces the XA branch with a plain read-only transaction, because the server has no read-only XA branches. */
    @Override
    public boolean beginReadOnly(Connection branchConnection, String xa) throws SQLException {
        if (branchConnection.getTransactionIsolation() == Connection.TRANSACTION_SERIALIZABLE) {
            // Leaving the read-only transaction would release its read locks.
            return false;
        }
        rollBack(branchConnection, xa);
        MySqlXaBranches.execute(branchConnection, "START TRANSACTION READ ONLY");
        return true;
    }

    @Override
    public void leaveReadOnly(Connection branchConnection, String xa) throws SQLException {
        restart(branchConnection, xa, () -> MySqlXaBranches.execute(branchConnection, "ROLLBACK"));
    }

    @Override
    public boolean mayKeepChangesOnRollback() {
        return true;
    }

    @Override
    public Optional<Savepoint> setSavepoint(Connection branchConnection) throws SQLException {
        return Optional.of(rollbacks.setSavepoint(branchConnection));
    }

    @Override
    public void rollBackTo(Connection branchConnection, Savepoint savepoint) throws SQLException {
        rollbacks.rollBackTo(branchConnection, savepoint);
    }

    @Override
    public boolean wroteAnything(Connection branchConnection) {
        return true;
    }

    @Override
    public void prepare(Connection branchConnection, String xa) throws SQLException {
        try {
            MySqlXaBranches.execute(branchConnection, "XA END " + xa);
        } catch (SQLException e) {
            if (MySqlXaErrors.isNotActive(e)) {
                // The rollback reveals whether the branch still exists.
                rollBack(branchConnection, xa);
            }
            throw e;
        }
        MySqlXaBranches.execute(branchConnection, "XA PREPARE " + xa);
    }

    @Override
    public TccTransaction tccTransaction(Connection connection) {
        return new MySqlTccTransaction(this, connection);
    }

    @Override
    public void undoAll(Connection branchConnection, String xa) throws SQLException {
        restart(branchConnection, xa, () -> rollBack(branchConnection, xa));
    }

    private interface Ending {
        void run() throws SQLException;
    }

    private void restart(Connection branchConnection, String xa, Ending ending) throws SQLException {
        try {
            ending.run();
            MySqlXaBranches.execute(branchConnection, "XA START " + xa);
        } catch (SQLException e) {
            // Outside an XA branch, the next statement would commit by itself.
            try {
                abandon(branchConnection);
            } catch (SQLException broken) {
                e.addSuppressed(broken);
            }
            throw e;
        }
    }

    @Override
    public void rollBack(Connection branchConnection, String xa) throws SQLException {
        try {
            MySqlXaBranches.execute(branchConnection, "XA END " + xa);
        } catch (SQLException e) {
            // A failed prepare already ended the branch, or the server rolled it back. Both still need XA ROLLBACK.
            if (!MySqlXaErrors.isNotActive(e) && !MySqlXaErrors.isRolledBack(e)) {
                throw e;
            }
        }
        try {
            MySqlRollbacks.rollBack(branchConnection, ROLLBACK + " " + xa);
        } catch (SQLException e) {
            throw MySqlXaErrors.isNotActive(e) ? new TransactionEndedException(true) : e;
        }
    }

    @Override
    public PhaseTwoResponse commitPrepared(Connection branchConnection, String xa) throws SQLException {
        return MySqlXaBranches.tryComplete(branchConnection, COMMIT, xa);
    }

    @Override
    public PhaseTwoResponse rollBackPrepared(Connection branchConnection, String xa) throws SQLException {
        return forced(branchConnection, MySqlXaBranches.tryComplete(branchConnection, ROLLBACK, xa));
    }

    /**
     * Does nothing: the autocommit mode that {@link #begin} may have changed is restored with the pool's other
     * settings.
     */
    @Override
    public void reset(Connection branchConnection) {}

    @Override
    public void abandon(Connection branchConnection) throws SQLException {
        DriverConnection.abort(branchConnection);
    }

    // ---- internal connections ----

    @Override
    public PhaseTwoResponse commitOrphan(Connection internal, BranchRef branch) throws SQLException {
        PhaseTwoResponse committed = MySqlXaBranches.completeWithRetry(internal, branch, COMMIT);
        if (committed != PhaseTwoResponse.DONE) {
            checkNotHidden(internal, branch);
        } else if (!CommitMarkerTable.exists(internal, commitMarkers, branch)) {
            // If the preparing session was reset, the server reports success although nothing is committed.
            throw new SQLException("The server reported branch " + branch
                    + " as committed, but its commit marker is missing: " + MAY_REAPPEAR);
        }
        return committed;
    }

    /**
     * Detects a branch whose session was reset. After a commit attempt, such a branch is unlisted and looks rolled
     * back, but it keeps its locks.
     */
    private static void checkNotHidden(Connection internal, BranchRef branch) throws SQLException {
        try (PreparedStatement select = internal.prepareStatement(LOCK_COMMIT_MARKER)) {
            BranchRows.setKey(select, 1, branch);
            select.setQueryTimeout((int) (ROW_WAIT_MILLIS / 1_000));
            select.execute();
        } catch (SQLException e) {
            throw new SQLException(
                    "Branch " + branch
                            + " is not listed, and its commit marker cannot be read. If the marker is locked, "
                            + MAY_REAPPEAR,
                    e.getSQLState(),
                    e);
        }
    }

    @Override
    public PhaseTwoResponse rollBackOrphan(Connection internal, BranchRef branch) throws SQLException {
        PhaseTwoResponse rolledBack = MySqlXaBranches.completeWithRetry(internal, branch, ROLLBACK);
        // The server also reports success for a hidden branch, whose locks would then remain unnoticed.
        checkNotHidden(internal, branch);
        return forced(internal, rolledBack);
    }

    /** Syncs a rollback. The server does not, so the branch would be prepared again after a crash. */
    private PhaseTwoResponse forced(Connection connection, PhaseTwoResponse rolledBack) throws SQLException {
        if (rolledBack == PhaseTwoResponse.DONE) {
            if (!connection.getAutoCommit()) {
                connection.setAutoCommit(true);
            }
            force(connection);
        }
        return rolledBack;
    }

    @Override
    public List<BranchRef> listPrepared(Connection internal) throws SQLException {
        return MySqlXaBranches.list(internal).stream().map(MySqlXaName::branch).toList();
    }

    @Override
    public List<PreparedTransaction> describePrepared(Connection internal) throws SQLException {
        return MySqlXaPreparedTransactions.describe(internal);
    }

    /** Commits a small write. The server has a single log, which is durable up to that commit when it returns. */
    @Override
    public void force(Connection internal) throws SQLException {
        MySqlXaBranches.execute(internal, FORCE);
    }

    // ---- schema and statements ----

    @Override
    public void rehearse(Connection internal, String ddl) throws SQLException {
        // The server cannot roll back DDL, but checks the privileges when it prepares a statement.
        MySqlXaBranches.execute(internal, "PREPARE assent_rehearsal FROM '" + ddl + "'");
        MySqlXaBranches.execute(internal, "DEALLOCATE PREPARE assent_rehearsal");
    }

    @Override
    public List<String> tables() {
        return List.of("assent_branch", "assent_force");
    }

    @Override
    public CommitMarkerSql commitMarkers() {
        return commitMarkers;
    }

    @Override
    public Optional<FenceSql> fences() {
        return Optional.of(FENCES);
    }

    @Override
    public Optional<AcceptorSql> acceptors() {
        return Optional.of(ACCEPTORS);
    }

    /**
     * Returns the session ID. After an automatic reconnect, the marker would otherwise be inserted outside the branch.
     */
    @Override
    public List<Object> sessionOf(String xa) {
        return List.of(MySqlXaName.sessionOf(xa));
    }

    @Override
    public String withoutEscapes(Connection branchConnection, String sql) throws SQLException {
        return MySqlDriver.escapingQuotes(branchConnection)
                .map(quotes -> MySqlStatementPolicy.withoutEscapes(sql, quotes))
                .orElse(sql);
    }

    @Override
    public boolean controlsTransaction(String sql) {
        return MySqlStatementPolicy.controlsTransaction(sql);
    }

    @Override
    public Optional<String> refusal(String sql) {
        return MySqlStatementPolicy.refusal(sql);
    }

    @Override
    public Optional<String> refusalInTcc(String sql) {
        return MySqlStatementPolicy.refusalInTcc(sql);
    }

    @Override
    public StatementEffect effect(String sql) {
        return MySqlStatementPolicy.effect(sql);
    }

    @Override
    public boolean mayChangeIsolation(String sql) {
        return MySqlStatementPolicy.mayChangeIsolation(sql);
    }

    @Override
    public Optional<String> workLostBy(SQLException failure) {
        return MySqlXaErrors.workLostBy(failure);
    }

    /**
     * Reports no lock timeout. The query timeout also ends lock waits, with a resolution of one second and no extra
     * round trip.
     */
    @Override
    public long lockTimeoutMillis(Connection branchConnection) {
        return -1;
    }

    @Override
    public void setLockTimeoutMillis(Connection branchConnection, long millis) throws SQLException {
        MySqlXaBranches.execute(
                branchConnection, "SET SESSION innodb_lock_wait_timeout = " + Math.max(1, (millis + 999) / 1000));
    }

    @Override
    public List<StartupProblem> check(Connection internal, StartupContext scope) throws SQLException {
        return new MySqlXaStartupChecks(this, internal, scope).run();
    }

    /** Returns the reason this server version would lose branches, or empty if it is safe. */
    abstract Optional<StartupProblem> versionProblem(String resource, MySqlVersion version);

    @Override
    public String sessionId(Connection branchConnection) throws SQLException {
        return MySqlDriver.sessionId(branchConnection);
    }
}
