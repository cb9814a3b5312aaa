package dev.assent.sdk.internal.dialect.postgres;

import dev.assent.protocol.branch.BranchRef;
import dev.assent.protocol.deadlock.LockWait;
import dev.assent.sdk.internal.jdbc.pool.DriverConnection;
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
import dev.assent.sdk.spi.dialect.TransactionScopeDialect;
import dev.assent.sdk.spi.dialect.TransactionWatch;
import java.sql.Connection;
import java.sql.DatabaseMetaData;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.SQLWarning;
import java.sql.Savepoint;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The dialect for PostgreSQL. A prepared transaction belongs to no session, so the branch connection returns to its
 * pool right after prepare, and any session can complete the branch.
 *
 * <p>The dialect handles these hazards:
 * <ul>
 *   <li>In a failed transaction, {@code PREPARE TRANSACTION} silently rolls back, and so does {@code COMMIT}. Another
 *       statement therefore precedes it in the same message. That statement throws in a failed transaction, and the
 *       rest is skipped.
 *   <li>For the session, a prepare acts as a commit: values changed with {@code SET} remain. Such statements are
 *       rejected.
 *   <li>A prepare can wait indefinitely for a prepared branch that holds the same key of a deferred constraint.
 *   <li>Canceling a prepare that waits for a standby, even by a timeout, only produces a warning that the standby lacks
 *       it. A failover would then lose the vote. So the dialect never cancels a prepare, and treats that warning as a
 *       failure.
 *   <li>Committed, rolled-back and unknown branches produce the same error. Only the commit marker distinguishes them.
 *   <li>A branch without a transaction ID wrote nothing, but it may hold locks that other work relies on.
 * </ul>
 */
public final class PostgresDialect implements Dialect {
    private static final String UNDEFINED_OBJECT = "42704";
    private static final String INSUFFICIENT_PRIVILEGE = "42501";

    private static final String NOT_NULL_VIOLATION = "23502";
    private static final String CONNECTION_CLASS = "08";

    /** Terminated by an administrator, by a crash of another backend, or by an idle or transaction timeout. */
    private static final Set<String> SESSION_ENDED = Set.of("57P01", "57P02", "57P05", "25P03", "25P04");

    /**
     * Limits lock waits to five seconds. A longer wait would delay the vote, and the lock holder may be in doubt for
     * hours. A driver timeout is not used, because it would also end the wait for a standby. The server's
     * statement_timeout no longer applies at that point.
     */
    private static final String SET_LOCK_TIMEOUT = "SET LOCAL lock_timeout = 5000; ";

    private static final String COMMIT_PREPARED = "COMMIT PREPARED ";

    /** Keeps the session's {@code client_min_messages} from hiding the warning about a canceled wait for the standby. */
    private static final String SHOW_WARNINGS = "pg_catalog.set_config('client_min_messages', 'warning', true)";

    /**
     * Makes the following commit synchronous, even if the server is configured to acknowledge commits that a crash can
     * lose.
     */
    private static final String WAIT_FOR_DISK = "SELECT CASE pg_catalog.current_setting('synchronous_commit')"
            + " WHEN 'off' THEN pg_catalog.set_config('synchronous_commit', 'on', true) END, " + SHOW_WARNINGS;

    /**
     * COMMIT rolls back a failed transaction, and the driver does not report that. The preceding query throws in that
     * case, and the COMMIT is skipped.
     */
    private static final String COMMIT_DURABLY = WAIT_FOR_DISK + "; COMMIT";

    /**
     * Commits a log record and so waits for the standby. After a restart or a canceled wait, commits can be visible
     * that the standby lacks. The standby replicates in order, so it has them once it has this record.
     */
    private static final String WAIT_FOR_STANDBY = "SELECT CASE"
            + " WHEN pg_catalog.current_setting('synchronous_standby_names') <> ''"
            + " THEN pg_catalog.pg_logical_emit_message(true, 'assent', '') END, " + SHOW_WARNINGS;

    /**
     * Sets the lock timeout in the same message as the change, for that transaction only. A driver timeout would also
     * end the wait for a standby.
     */
    private static final String LIMIT_ROW_WAIT =
            WAIT_FOR_DISK + ", pg_catalog.set_config('lock_timeout', '" + ROW_WAIT_MILLIS + "', true); ";

    /**
     * Each commit in a batch waits for the disk separately, and the first is acknowledged with the last. Larger batches
     * would respond too late.
     */
    private static final int MAX_COMMIT_BATCH_SIZE = 8;

    /** The SQLSTATE of messages below warning level, such as a trigger's notice. */
    private static final String NOTICE = "00000";

    /** The server's source files that raise warnings about the outcome of a commit or prepare. */
    private static final Set<String> TRANSACTION_SOURCES = Set.of("syncrep.c", "xact.c", "twophase.c");

    /**
     * Only the preparing user can complete a branch. If a routine has switched roles, the key is null and the insert
     * fails. Every branch sends the full text, because any user of a pooled session can deallocate a named statement.
     */
    private static final String INSERT_MARKER =
            "INSERT INTO assent_branch (xid, branch_id, mode, state, created_at, updated_at)"
                    + " VALUES (CASE WHEN current_user = session_user THEN %s END, %s, '2PC', 'COMMITTED',"
                    + " clock_timestamp(), clock_timestamp())";

    private static final CommitMarkerSql COMMIT_MARKERS = new CommitMarkerSql(
            DdlScripts.load("/assent/ddl/postgresql.sql"),
            INSERT_MARKER.formatted("?", "?"),
            "SELECT 1 FROM assent_branch WHERE xid = ? AND branch_id = ?",
            "SELECT xid, branch_id FROM assent_branch WHERE xid LIKE ? AND branch_id LIKE ? AND mode = '2PC'"
                    + " ORDER BY created_at, xid, branch_id OFFSET ? LIMIT ?",
            "DELETE FROM assent_branch WHERE xid = ? AND branch_id = ?");

    /**
     * Detects whether a branch must be prepared. Locks are inspected only if nothing was written, because the view
     * briefly blocks the server's lock table. Every lock except a read lock counts, since a write to a foreign table
     * leaves no other trace. A serializable branch always counts: it must pass the check at commit, or its reads may be
     * inconsistent.
     */
    private static final String WROTE_ANYTHING =
            "SELECT CASE WHEN pg_catalog.pg_current_xact_id_if_assigned() IS NOT NULL"
                    + " OR pg_catalog.current_setting('transaction_isolation') = 'serializable'"
                    + " THEN true ELSE EXISTS (SELECT 1 FROM pg_catalog.pg_locks"
                    + " WHERE pid = pg_catalog.pg_backend_pid() AND (locktype = 'advisory' OR (locktype = 'relation'"
                    + " AND mode <> 'AccessShareLock'))) END";

    private static final FenceSql.Syntax SYNTAX =
            new FenceSql.Syntax("clock_timestamp()", "SELECT", "", " ON CONFLICT DO NOTHING", "LIMIT ?");

    private static final FenceSql FENCES = FenceSql.of(SYNTAX);

    private static final AcceptorSql ACCEPTORS =
            AcceptorSql.of(DdlScripts.load("/assent/ddl/acceptor-postgresql.sql"), SYNTAX);

    private final PostgresTransactionScope transactionScope = new PostgresTransactionScope();

    @Override
    public String name() {
        return "PostgreSQL";
    }

    @Override
    public boolean recognizes(DatabaseMetaData metaData) throws SQLException {
        return "PostgreSQL".equals(metaData.getDatabaseProductName());
    }

    @Override
    public boolean holdsBranchConnection() {
        return false;
    }

    @Override
    public String begin(Connection branchConnection, BranchRef branch) throws SQLException {
        if (branchConnection.getAutoCommit()) {
            branchConnection.setAutoCommit(false);
        } else {
            // An earlier query has begun a transaction, whose isolation level could no longer be set.
            branchConnection.rollback();
        }
        return name(branch);
    }

    @Override
    public void setIsolation(Connection branchConnection, String name, int level) throws SQLException {
        // A session setting may have begun the transaction, which fixes its level.
        branchConnection.rollback();
        branchConnection.setTransactionIsolation(level);
    }

    private static String name(BranchRef branch) {
        return new BranchName(branch, "").toString();
    }

    @Override
    public TransactionWatch watch(Connection branchConnection) {
        return new PostgresTransactionWatch(branchConnection);
    }

    @Override
    public boolean wroteAnything(Connection branchConnection) throws SQLException {
        try (Statement statement = branchConnection.createStatement();
                ResultSet result = statement.executeQuery(WROTE_ANYTHING)) {
            return !result.next() || result.getBoolean(1);
        }
    }

    @Override
    public void prepare(Connection branchConnection, String name) throws SQLException {
        if (branchConnection.getAutoCommit()) {
            throw new SQLException("Cannot prepare a branch: its connection is in autocommit mode.");
        }
        BranchRef branch = BranchName.parse(name)
                .orElseThrow(() -> new SQLException("'" + name + "' is not a valid branch name."))
                .branch();
        try (Statement statement = branchConnection.createStatement()) {
            statement.setQueryTimeout(0);
            statement.execute(
                    SET_LOCK_TIMEOUT + INSERT_MARKER.formatted("'" + branch.xid() + "'", "'" + branch.branch() + "'")
                            + "; SET LOCAL client_min_messages = warning; PREPARE TRANSACTION " + literal(name));
            if (!statement.getMoreResults() && statement.getUpdateCount() != 1) {
                throw new SQLException("The commit marker of branch " + branch
                        + " was not written: a trigger or policy on assent_branch blocked it. Recovery will"
                        + " roll the branch back.");
            }
            failOnWarnings(statement, "prepared " + name);
        } catch (SQLException e) {
            // Check the table name, because the application's deferred triggers also run during prepare.
            if (NOT_NULL_VIOLATION.equals(e.getSQLState())
                    && String.valueOf(e.getMessage()).contains("assent_branch")) {
                throw new SQLException(
                        "Cannot prepare branch " + branch
                                + ": it runs as another user than the login user, so no instance could complete it.",
                        e.getSQLState(),
                        e);
            }
            throw e;
        }
    }

    /**
     * Throws on a warning that the standby may lack a commit or prepare, or that there was no transaction. The source
     * file identifies it, because a trigger can raise the same SQLSTATE and the server translates the text.
     */
    private static void failOnWarnings(Statement statement, String done) throws SQLException {
        for (SQLWarning warning = statement.getWarnings(); warning != null; warning = warning.getNextWarning()) {
            if (!NOTICE.equals(warning.getSQLState())
                    && PostgresDriver.sourceFile(warning)
                            .map(TRANSACTION_SOURCES::contains)
                            .orElse(true)) {
                throw new SQLException(
                        "PostgreSQL raised a warning when it " + done + ", so the operation may be incomplete: "
                                + warning.getMessage(),
                        warning.getSQLState(),
                        warning);
            }
        }
    }

    /**
     * Returns true: the marker travels in the same message as the prepare. If the prepare fails, the marker is rolled
     * back with the transaction.
     */
    @Override
    public boolean insertsCommitMarker() {
        return true;
    }

    @Override
    public boolean executesOnFetch() {
        return true;
    }

    @Override
    public boolean usesTimerForQueryTimeout() {
        return true;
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
    public PhaseTwoResponse commitPrepared(Connection branchConnection, String name) {
        throw notHeld(name);
    }

    @Override
    public PhaseTwoResponse rollBackPrepared(Connection branchConnection, String name) {
        throw notHeld(name);
    }

    private static IllegalStateException notHeld(String name) {
        return new IllegalStateException(
                "The connection of branch " + name + " was returned to the pool after prepare.");
    }

    @Override
    public void reset(Connection branchConnection) throws SQLException {
        branchConnection.rollback();
        // The queries and settings that follow must not begin a transaction.
        branchConnection.setAutoCommit(true);
    }

    @Override
    public void abandon(Connection branchConnection) throws SQLException {
        DriverConnection.abort(branchConnection);
    }

    @Override
    public PhaseTwoResponse commitOrphan(Connection internal, BranchRef branch) throws SQLException {
        return complete(internal, COMMIT_PREPARED, branch);
    }

    @Override
    public int maxCommitBatchSize() {
        return MAX_COMMIT_BATCH_SIZE;
    }

    /** Sends all commits in one message. Each is its own transaction, and a failure skips the remaining ones. */
    @Override
    public boolean commitOrphans(Connection internal, List<BranchRef> branches) throws SQLException {
        StringBuilder commits = new StringBuilder();
        for (BranchRef branch : branches) {
            commits.append(COMMIT_PREPARED).append(literal(name(branch))).append(';');
        }
        try (Statement statement = internal.createStatement()) {
            statement.execute(commits.toString());
            return true;
        }
    }

    @Override
    public PhaseTwoResponse rollBackOrphan(Connection internal, BranchRef branch) throws SQLException {
        return complete(internal, "ROLLBACK PREPARED ", branch);
    }

    private static PhaseTwoResponse complete(Connection internal, String command, BranchRef branch)
            throws SQLException {
        try (Statement statement = internal.createStatement()) {
            statement.execute(command + literal(name(branch)));
            return PhaseTwoResponse.DONE;
        } catch (SQLException e) {
            if (UNDEFINED_OBJECT.equals(e.getSQLState())) {
                return PhaseTwoResponse.UNKNOWN_TO_DATABASE;
            }
            if (INSUFFICIENT_PRIVILEGE.equals(e.getSQLState())) {
                throw new SQLException(
                        "Branch " + branch
                                + " was prepared by another user of the database. Only that user or a superuser can"
                                + " complete it ("
                                + e.getMessage() + ").",
                        e.getSQLState(),
                        e);
            }
            // This includes 55000: another session is completing the branch.
            throw e;
        }
    }

    @Override
    public List<BranchRef> listPrepared(Connection internal) throws SQLException {
        List<BranchRef> branches = new ArrayList<>();
        try (Statement statement = internal.createStatement();
                ResultSet result = statement.executeQuery("SELECT gid FROM pg_catalog.pg_prepared_xacts"
                        + " WHERE database = pg_catalog.current_database()")) {
            while (result.next()) {
                BranchName.parse(result.getString(1))
                        .filter(name -> name.mark().isEmpty())
                        .ifPresent(name -> branches.add(name.branch()));
            }
        }
        return branches;
    }

    @Override
    public List<PreparedTransaction> describePrepared(Connection internal) throws SQLException {
        return PostgresPreparedTransactions.describe(internal);
    }

    /**
     * Waits for the standby only. Commits are already on disk, which the startup check or {@link #commitDurably}
     * ensures.
     */
    @Override
    public void force(Connection internal) throws SQLException {
        try (Statement statement = internal.createStatement()) {
            statement.setQueryTimeout(0);
            statement.execute(WAIT_FOR_STANDBY);
            failOnWarnings(statement, "waited for its standby");
        }
    }

    @Override
    public void commitDurably(Connection connection) throws SQLException {
        try (Statement statement = connection.createStatement()) {
            // A commit that is canceled while it waits for a standby would be reported as successful.
            statement.setQueryTimeout(0);
            statement.execute(COMMIT_DURABLY);
            failOnWarnings(statement, "committed a local transaction");
        }
    }

    @Override
    public int changeDurably(Connection internal, String sql, Parameters parameters) throws SQLException {
        try (PreparedStatement change = internal.prepareStatement(LIMIT_ROW_WAIT + sql)) {
            change.setQueryTimeout(0);
            parameters.set(change);
            change.execute();
            // Skip the result of the settings query.
            change.getMoreResults();
            int count = change.getUpdateCount();
            failOnWarnings(change, "changed a row");
            return count;
        }
    }

    @Override
    public List<String> tables() {
        return List.of("assent_branch");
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
    public String withoutEscapes(Connection branchConnection, String sql) throws SQLException {
        return PostgresStatementPolicy.withoutEscapes(branchConnection, sql);
    }

    @Override
    public Optional<String> refusalInTcc(String sql) {
        return PostgresStatementPolicy.refusalInTcc(sql);
    }

    @Override
    public boolean controlsTransaction(String sql) {
        return SqlTokens.of(sql, SqlLexicon.POSTGRESQL).controlsTransaction();
    }

    @Override
    public Optional<String> refusal(String sql) {
        return PostgresStatementPolicy.refusal(sql);
    }

    @Override
    public StatementEffect effect(String sql) {
        return PostgresStatementPolicy.effect(sql);
    }

    @Override
    public boolean mayChangeIsolation(String sql) {
        return PostgresStatementPolicy.mayChangeIsolation(sql);
    }

    /**
     * Reports only a lost session. A failed statement aborts the transaction, but a rollback to a savepoint, as when an
     * attempt is undone, restores it. No loss goes unnoticed: without such a rollback the server rejects everything,
     * including the commit marker.
     */
    @Override
    public Optional<String> workLostBy(SQLException failure) {
        return isSessionLost(failure)
                ? Optional.of("PostgreSQL ended the session, which rolled back all work of the branch")
                : Optional.empty();
    }

    @Override
    public Optional<TransactionScopeDialect> transactionScope() {
        return Optional.of(transactionScope);
    }

    /** Relies on the server, which returns to read-write mode when the subtransaction ends. */
    @Override
    public Optional<Savepoint> setReadOnlySavepoint(Connection branchConnection) throws SQLException {
        Savepoint savepoint = branchConnection.setSavepoint();
        try (Statement statement = branchConnection.createStatement()) {
            statement.execute("SET TRANSACTION READ ONLY");
        }
        return Optional.of(savepoint);
    }

    /** Uses the value that PostgreSQL 18 and later report on every change, and queries older servers. */
    @Override
    public @Nullable String searchPath(Connection connection) throws SQLException {
        String reported = PostgresDriver.reported(connection, "search_path");
        if (reported != null) {
            return reported;
        }
        try (Statement statement = connection.createStatement();
                ResultSet result = statement.executeQuery("SHOW search_path")) {
            return result.next() ? result.getString(1) : null;
        }
    }

    @Override
    public void setSearchPath(Connection connection, String path) throws SQLException {
        try (PreparedStatement statement =
                connection.prepareStatement("SELECT pg_catalog.set_config('search_path', ?, false)")) {
            statement.setString(1, path);
            statement.execute();
        }
    }

    /** Reports no lock timeout: canceling a statement at the deadline also ends its lock wait. */
    @Override
    public long lockTimeoutMillis(Connection branchConnection) {
        return -1;
    }

    @Override
    public void setLockTimeoutMillis(Connection branchConnection, long millis) throws SQLException {
        try (Statement statement = branchConnection.createStatement()) {
            statement.execute("SET lock_timeout = " + millis);
        }
    }

    /** Detects a pooler by the backend PID. A pooler gives the driver a PID of its own at connect time. */
    @Override
    public Optional<String> pooledSession(Connection internal) throws SQLException {
        Optional<String> reportedPid = PostgresDriver.backendPid(internal);
        if (reportedPid.isEmpty()) {
            return Optional.empty();
        }
        try (Statement statement = internal.createStatement();
                ResultSet result = statement.executeQuery("SELECT pg_catalog.pg_backend_pid()")) {
            return result.next()
                    ? Optional.of(result.getString(1))
                            .filter(pid -> !reportedPid.get().equals(pid))
                    : Optional.empty();
        }
    }

    @Override
    public List<StartupProblem> check(Connection internal, StartupContext scope) throws SQLException {
        return PostgresStartupChecks.check(internal, scope);
    }

    /**
     * Quotes a branch name, which cannot be a parameter. A valid name has at most 121 of the 199 allowed bytes and
     * needs no escaping.
     */
    private static String literal(String name) throws SQLException {
        if (!BranchName.isWellFormed(name)) {
            throw new SQLException("'" + name + "' is not a valid branch name.");
        }
        return "'" + name + "'";
    }

    static boolean isSessionLost(SQLException failure) {
        String state = failure.getSQLState();
        return state != null && (state.startsWith(CONNECTION_CLASS) || SESSION_ENDED.contains(state));
    }

    @Override
    public String sessionId(Connection branchConnection) throws SQLException {
        return PostgresDriver.backendPid(branchConnection).orElse("");
    }

    @Override
    public Optional<List<LockWait>> lockWaits(Connection internal) throws SQLException {
        return Optional.of(PostgresLockWaits.read(internal));
    }
}
