package dev.assent.sdk.internal.dialect.h2;

import dev.assent.protocol.branch.BranchRef;
import dev.assent.protocol.deadlock.LockWait;
import dev.assent.sdk.internal.jdbc.sql.CommitMarkerTable;
import dev.assent.sdk.internal.jdbc.sql.DdlScripts;
import dev.assent.sdk.internal.jdbc.sql.SqlLexicon;
import dev.assent.sdk.internal.jdbc.sql.SqlTokens;
import dev.assent.sdk.spi.dialect.AcceptorSql;
import dev.assent.sdk.spi.dialect.BranchName;
import dev.assent.sdk.spi.dialect.CommitMarkerSql;
import dev.assent.sdk.spi.dialect.Dialect;
import dev.assent.sdk.spi.dialect.FenceSql;
import dev.assent.sdk.spi.dialect.PhaseTwoResponse;
import dev.assent.sdk.spi.dialect.PreparedTransaction;
import dev.assent.sdk.spi.dialect.StartupContext;
import dev.assent.sdk.spi.dialect.StartupProblem;
import dev.assent.sdk.spi.dialect.StatementEffect;
import dev.assent.sdk.spi.dialect.TransactionWatch;
import java.sql.Connection;
import java.sql.DatabaseMetaData;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.SQLTransientException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The dialect for H2, embedded or behind its TCP server.
 *
 * <p>H2 keeps prepared transactions across crashes, but with these hazards:
 * <ul>
 *   <li>Commits are not synced. {@code CHECKPOINT SYNC} follows every prepare and commit, or a crash would lose a vote.
 *   <li>A pool rolls back a prepared connection. The SDK holds the connection and completes the branch with
 *       {@code commit()} on it.
 *   <li>{@code ROLLBACK TRANSACTION} of a branch whose session has ended closes the database and exposes uncommitted
 *       rows, unless the database was reopened since the prepare. The branch name therefore contains the
 *       {@link H2OpeningToken}. A branch of the current opening is rolled back only on its branch connection.
 *   <li>Committing a branch after reopening does not invalidate the sessions' cached query results, and neither does
 *       writing to another table. Dropping a table forces every session to recompile its statements.
 * </ul>
 *
 * <p>One hazard has no workaround: {@code SHUTDOWN COMPACT} and {@code DEFRAG} commit all in-doubt transactions.
 */
public final class H2Dialect implements Dialect {
    private static final int NO_SUCH_TRANSACTION = 90129;
    private static final int DEADLOCK = 40001;
    private static final String DRIVER_SESSION = "org.h2.engine.Session";
    private static final String DRIVER_CONNECTION = "org.h2.jdbc.JdbcConnection";

    // RAND() keeps H2 from returning the cached result of an earlier execution.
    private static final String NO_RESULT_CACHE = " AND RAND() >= 0";

    private static final CommitMarkerSql COMMIT_MARKERS = new CommitMarkerSql(
            DdlScripts.load("/assent/ddl/h2.sql"),
            "INSERT INTO assent_branch (xid, branch_id, mode, state, created_at, updated_at)"
                    + " VALUES (?, ?, '2PC', 'COMMITTED', CURRENT_TIMESTAMP(6), CURRENT_TIMESTAMP(6))",
            "SELECT 1 FROM assent_branch WHERE xid = ? AND branch_id = ?" + NO_RESULT_CACHE,
            "SELECT xid, branch_id FROM assent_branch WHERE xid LIKE ? AND branch_id LIKE ? AND mode = '2PC'"
                    + NO_RESULT_CACHE + " ORDER BY created_at, xid, branch_id OFFSET ? ROWS FETCH NEXT ? ROWS ONLY",
            "DELETE FROM assent_branch WHERE xid = ? AND branch_id = ?");

    /** FETCH FIRST is the only row limit that H2 accepts in every MODE. */
    private static final FenceSql.Syntax SYNTAX =
            new FenceSql.Syntax("CURRENT_TIMESTAMP(6)", "SELECT", NO_RESULT_CACHE, "", "FETCH FIRST ? ROWS ONLY");

    private static final FenceSql FENCES = FenceSql.of(SYNTAX);

    private static final AcceptorSql ACCEPTORS = AcceptorSql.of(DdlScripts.load("/assent/ddl/acceptor-h2.sql"), SYNTAX);

    @Override
    public String name() {
        return "H2";
    }

    @Override
    public boolean recognizes(DatabaseMetaData metaData) throws SQLException {
        return "H2".equals(metaData.getDatabaseProductName());
    }

    @Override
    public boolean holdsBranchConnection() {
        return true;
    }

    /** Returns false: H2 copies the table without the in-doubt rows. */
    @Override
    public boolean keepsPreparedThroughSchemaChanges() {
        return false;
    }

    @Override
    public String begin(Connection branchConnection, BranchRef branch) throws SQLException {
        // Read the token in autocommit mode. It may have to be inserted, and the branch must not lock it.
        if (!branchConnection.getAutoCommit()) {
            branchConnection.setAutoCommit(true);
        }
        String opening = H2OpeningToken.current(branchConnection);
        branchConnection.setAutoCommit(false);
        return new BranchName(branch, opening).toString();
    }

    @Override
    public TransactionWatch watch(Connection branchConnection) {
        return new H2TransactionWatch(branchConnection);
    }

    /** At REPEATABLE READ, H2's snapshot of a table keeps the changes that the transaction made before reading it. */
    @Override
    public boolean hidesUndoneRows(Connection branchConnection) throws SQLException {
        return branchConnection.getTransactionIsolation() != Connection.TRANSACTION_REPEATABLE_READ;
    }

    @Override
    public boolean wroteAnything(Connection branchConnection) throws SQLException {
        try (Statement statement = branchConnection.createStatement();
                ResultSet result = statement.executeQuery("SELECT CONTAINS_UNCOMMITTED"
                        + " FROM INFORMATION_SCHEMA.SESSIONS WHERE SESSION_ID = SESSION_ID()")) {
            // Treat an unlisted session as a writer: a wrong READ_ONLY vote would lose its work.
            return !result.next() || result.getBoolean(1);
        }
    }

    @Override
    public void prepare(Connection branchConnection, String name) throws SQLException {
        execute(branchConnection, "PREPARE COMMIT " + quoted(name));
        force(branchConnection);
    }

    @Override
    public void undoAll(Connection branchConnection, String name) throws SQLException {
        branchConnection.rollback();
    }

    @Override
    public void rollBack(Connection branchConnection, String name) throws SQLException {
        branchConnection.rollback();
    }

    @Override
    public PhaseTwoResponse commitPrepared(Connection branchConnection, String name) throws SQLException {
        branchConnection.commit();
        // H2 reports no error if an operator rolled the branch back meanwhile, so check the commit marker.
        PhaseTwoResponse response =
                hasCommitMarker(branchConnection, name) ? PhaseTwoResponse.DONE : PhaseTwoResponse.UNKNOWN_TO_DATABASE;
        force(branchConnection);
        return response;
    }

    @Override
    public PhaseTwoResponse rollBackPrepared(Connection branchConnection, String name) throws SQLException {
        branchConnection.rollback();
        PhaseTwoResponse response =
                hasCommitMarker(branchConnection, name) ? PhaseTwoResponse.UNKNOWN_TO_DATABASE : PhaseTwoResponse.DONE;
        force(branchConnection);
        return response;
    }

    private static boolean hasCommitMarker(Connection branchConnection, String name) throws SQLException {
        BranchRef branch = BranchName.parse(name)
                .orElseThrow(() -> new SQLException("'" + name + "' is not a valid branch name."))
                .branch();
        return CommitMarkerTable.exists(branchConnection, COMMIT_MARKERS, branch);
    }

    @Override
    public void reset(Connection branchConnection) throws SQLException {
        // If another session completed the branch, this session accepts nothing until it rolls back.
        branchConnection.rollback();
        branchConnection.setAutoCommit(true);
    }

    @Override
    public void abandon(Connection branchConnection) throws SQLException {
        Class<?> driver = loadDriver(branchConnection);
        // Closing the session leaves its prepared transaction in doubt. Closing a pooled connection would roll back
        // first, even in H2's own pool, whose connections are driver objects.
        Object connection = branchConnection.unwrap(driver);
        try {
            Object session = driver.getMethod("getSession").invoke(connection);
            driver.getClassLoader().loadClass(DRIVER_SESSION).getMethod("close").invoke(session);
        } catch (ReflectiveOperationException e) {
            throw new SQLException("Could not close the session through H2's driver.", e);
        }
    }

    private static Class<?> loadDriver(Connection branchConnection) throws SQLException {
        try {
            ClassLoader loader = branchConnection.getMetaData().getClass().getClassLoader();
            return Class.forName(DRIVER_CONNECTION, false, loader);
        } catch (ClassNotFoundException e) {
            throw new SQLException("H2's driver is not visible from the connection pool.", e);
        }
    }

    @Override
    public PhaseTwoResponse commitOrphan(Connection internal, BranchRef branch) throws SQLException {
        Optional<BranchName> name = listed(internal, branch);
        return afterCompletion(internal, name.isPresent() && complete(internal, "COMMIT TRANSACTION ", name.get()));
    }

    @Override
    public PhaseTwoResponse rollBackOrphan(Connection internal, BranchRef branch) throws SQLException {
        Optional<BranchName> name = listed(internal, branch);
        if (name.isEmpty()) {
            return afterCompletion(internal, false);
        }
        if (name.get().mark().equals(H2OpeningToken.current(internal))) {
            throw new SQLTransientException("Cannot roll back branch " + branch
                    + " from another session: H2 was not reopened since the prepare, so the rollback would"
                    + " damage the open database. If the preparing instance is running, it will roll back."
                    + " Otherwise close all connections (or run SHUTDOWN IMMEDIATELY) and reopen the"
                    + " database.");
        }
        return afterCompletion(internal, complete(internal, "ROLLBACK TRANSACTION ", name.get()));
    }

    private PhaseTwoResponse afterCompletion(Connection internal, boolean isCompletedHere) throws SQLException {
        // Invalidate even if another session completed the branch. That session may have stopped before invalidating.
        invalidateCachedResults(internal);
        if (!isCompletedHere) {
            return PhaseTwoResponse.UNKNOWN_TO_DATABASE;
        }
        force(internal);
        return PhaseTwoResponse.DONE;
    }

    /** Commits or rolls back a listed branch. Returns false if another session did so first. */
    private static boolean complete(Connection internal, String command, BranchName name) throws SQLException {
        try {
            execute(internal, command + quoted(name.toString()));
            return true;
        } catch (SQLException e) {
            if (e.getErrorCode() == NO_SUCH_TRANSACTION) {
                return false;
            }
            throw e;
        }
    }

    private static void invalidateCachedResults(Connection internal) throws SQLException {
        execute(internal, "CREATE LOCAL TEMPORARY TABLE IF NOT EXISTS assent_refresh (x INTEGER)");
        execute(internal, "DROP TABLE assent_refresh");
    }

    private static Optional<BranchName> listed(Connection internal, BranchRef branch) throws SQLException {
        return names(internal).stream()
                .filter(name -> name.branch().equals(branch))
                .findFirst();
    }

    private static List<BranchName> names(Connection internal) throws SQLException {
        List<BranchName> names = new ArrayList<>();
        try (Statement statement = internal.createStatement();
                ResultSet result = statement.executeQuery("SELECT TRANSACTION_NAME FROM INFORMATION_SCHEMA.IN_DOUBT"
                        + " WHERE TRANSACTION_STATE = 'IN_DOUBT'" + NO_RESULT_CACHE)) {
            while (result.next()) {
                BranchName.parse(result.getString(1)).ifPresent(names::add);
            }
        }
        return names;
    }

    @Override
    public List<BranchRef> listPrepared(Connection internal) throws SQLException {
        H2StartupChecks.requireAdmin(internal);
        return names(internal).stream().map(BranchName::branch).toList();
    }

    @Override
    public List<PreparedTransaction> describePrepared(Connection internal) throws SQLException {
        return H2PreparedTransactions.describe(internal);
    }

    @Override
    public void force(Connection internal) throws SQLException {
        execute(internal, "CHECKPOINT SYNC");
    }

    @Override
    public void rehearse(Connection internal, String ddl) throws SQLException {
        // H2 cannot roll back DDL. The dialect requires ADMIN, which may create any table.
        H2StartupChecks.requireAdmin(internal);
    }

    @Override
    public List<String> tables() {
        return List.of("assent_branch", "assent_opening");
    }

    @Override
    public CommitMarkerSql commitMarkers() {
        return COMMIT_MARKERS;
    }

    @Override
    public Optional<FenceSql> fences() {
        return Optional.of(FENCES);
    }

    @Override
    public Optional<AcceptorSql> acceptors() {
        return Optional.of(ACCEPTORS);
    }

    @Override
    public void commitDurably(Connection connection) throws SQLException {
        connection.commit();
        force(connection);
    }

    @Override
    public int changeDurably(Connection internal, String sql, Parameters parameters) throws SQLException {
        int count = Dialect.super.changeDurably(internal, sql, parameters);
        force(internal);
        return count;
    }

    @Override
    public boolean controlsTransaction(String sql) {
        return SqlTokens.of(sql, SqlLexicon.H2).controlsTransaction();
    }

    @Override
    public Optional<String> refusal(String sql) {
        return H2StatementPolicy.refusal(sql);
    }

    @Override
    public StatementEffect effect(String sql) {
        return H2StatementPolicy.effect(sql);
    }

    @Override
    public Optional<String> workLostBy(SQLException failure) {
        return failure.getErrorCode() == DEADLOCK
                ? Optional.of("a deadlock made H2 roll back all work of the branch")
                : Optional.empty();
    }

    @Override
    public long lockTimeoutMillis(Connection branchConnection) throws SQLException {
        try (Statement statement = branchConnection.createStatement();
                ResultSet result = statement.executeQuery("CALL LOCK_TIMEOUT()")) {
            result.next();
            return result.getLong(1);
        }
    }

    @Override
    public void setLockTimeoutMillis(Connection branchConnection, long millis) throws SQLException {
        execute(branchConnection, "SET LOCK_TIMEOUT " + millis);
    }

    @Override
    public List<StartupProblem> check(Connection internal, StartupContext scope) throws SQLException {
        return H2StartupChecks.check(internal, scope);
    }

    /** Quotes a branch name. It contains only characters of xids, branch IDs and tokens, which need no escaping. */
    private static String quoted(String name) {
        return '"' + name + '"';
    }

    private static void execute(Connection connection, String sql) throws SQLException {
        try (PreparedStatement statement = connection.prepareStatement(sql)) {
            statement.execute();
        }
    }

    @Override
    public String sessionId(Connection branchConnection) throws SQLException {
        return H2LockWaits.sessionId(branchConnection);
    }

    @Override
    public Optional<List<LockWait>> lockWaits(Connection internal) throws SQLException {
        return Optional.of(H2LockWaits.read(internal));
    }
}
