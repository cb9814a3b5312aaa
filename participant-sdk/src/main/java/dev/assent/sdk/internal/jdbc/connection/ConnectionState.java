package dev.assent.sdk.internal.jdbc.connection;

import dev.assent.protocol.DatabaseError;
import dev.assent.sdk.internal.jdbc.connection.TransactionScopedState.Execution;
import dev.assent.sdk.internal.jdbc.pool.SqlCall;
import dev.assent.sdk.internal.jdbc.sql.ClassifiedSql;
import dev.assent.sdk.internal.jdbc.sql.DatabaseErrors;
import dev.assent.sdk.spi.dialect.StatementEffect;
import dev.assent.sdk.spi.resource.AttemptStatus;
import dev.assent.sdk.spi.resource.BranchListener;
import dev.assent.sdk.spi.resource.HandleRefusal;
import java.lang.reflect.Method;
import java.sql.BatchUpdateException;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.SQLFeatureNotSupportedException;
import java.sql.SQLNonTransientConnectionException;
import java.sql.SQLNonTransientException;
import java.sql.Savepoint;
import java.sql.Statement;
import java.util.Collection;
import java.util.Collections;
import java.util.EnumMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The state of one connection handle: its autocommit mode, settings, current work unit and open statements. A <em>work
 * unit</em> is what the application sees as a local transaction on the handle. Guarded by the branch's lock.
 */
final class ConnectionState {
    private static final long NOT_BEGUN = 0;
    /** The mark of a savepoint in the branch's read-only transaction, which the database does not need to hold. */
    private static final long NOTHING_TO_UNDO = 0;
    /** Methods that only end a work unit or query its state. */
    private static final Set<String> CLEANUP_METHODS = Set.of(
            "commit",
            "setAutoCommit",
            "getAutoCommit",
            "setReadOnly",
            "isReadOnly",
            "setTransactionIsolation",
            "getTransactionIsolation",
            "clearWarnings");
    /** Methods that do work in the database, besides the {@code execute} methods. */
    private static final Set<String> WORK_METHODS = Set.of(
            "createStatement",
            "prepareStatement",
            "prepareCall",
            "addBatch",
            "startCopy",
            "fastpathCall",
            "updateRow",
            "insertRow",
            "deleteRow",
            "setSavepoint",
            "rollback");

    /** A change through an updatable result set. */
    static final List<Execution> ROW_CHANGE = List.of(new Execution(ClassifiedSql.RESULT_SET_UPDATE, Map.of()));

    private final JdbcBranch branch;
    private final BranchListener listener;
    private final Set<Statement> statements = Collections.newSetFromMap(new IdentityHashMap<>());
    /** The session settings that the application changed through this handle. */
    private final Map<SessionSetting, Object> overrides = new EnumMap<>(SessionSetting.class);

    private long unit;
    /** The attempts in which the work unit began. */
    private List<AttemptStatus> unitAttempts = List.of();

    /** Reports a rollback of the current work unit to the listener. */
    private Runnable onRollback;

    private boolean autoCommit;
    private boolean readOnly;
    /** Whether the work unit has read data in the branch's read-only transaction. */
    private boolean hasReadInReadOnlyMode;
    /** Whether the work unit may have changed a setting, which a rollback must undo even if no data changed. */
    private boolean hasChangedSettings;

    private volatile boolean isClosed;
    private @Nullable Integer isolation;

    ConnectionState(JdbcBranch branch, BranchListener listener) {
        this.branch = branch;
        this.listener = listener;
        // Begin the unit lazily. Getting a connection must not wait for the branch's lock, which a running statement
        // holds.
        this.unit = NOT_BEGUN;
        this.onRollback = listener.onRollbackPoint();
        // Use the pool's mode, as outside a transaction. With autocommit off, the application expects no work to be
        // kept without commit().
        this.autoCommit = branch.settings().autoCommit();
    }

    JdbcBranch branch() {
        return branch;
    }

    BranchListener listener() {
        return listener;
    }

    boolean isClosed() {
        return isClosed;
    }

    /**
     * Runs an application call on the handle, or on an object from it, with the branch's lock held.
     *
     * @throws SQLException if the handle is closed, or the call or attempt that it belongs to has ended
     */
    @Nullable
    Object forApplication(Method method, SqlCall call) throws SQLException {
        try {
            return branch.forApplication(() -> {
                checkOpen(method);
                return call.run();
            });
        } catch (BranchClosedException e) {
            // The vote may still be waiting for an earlier statement, which must not commit without this one.
            if (!isClosed
                    && isWork(method)
                    && listener.refusal().filter(it -> !it.preventsCommit()).isEmpty()) {
                listener.markRollbackOnly("work arrived too late: " + e.state());
            }
            throw e;
        }
    }

    private void checkOpen(Method method) throws SQLException {
        if (isClosed) {
            throw new SQLNonTransientConnectionException("This connection of branch " + branch.ref() + " is closed.");
        }
        Optional<HandleRefusal> refusal = listener.refusal();
        // Frameworks clean up after the work that they wrap, which is harmless. A unit that ends before the vote is
        // complete, and an unfinished unit makes the branch vote NO.
        if (refusal.isPresent() && (refusal.get().isPermanent() ? !isCleanup(method) : isWork(method))) {
            throw refused(refusal.get(), method);
        }
    }

    private static boolean isCleanup(Method method) {
        String called = method.getName();
        return CLEANUP_METHODS.contains(called) || (called.equals("rollback") && method.getParameterCount() == 0);
    }

    private static boolean isWork(Method method) {
        String called = method.getName();
        return !isCleanup(method) && (WORK_METHODS.contains(called) || called.startsWith("execute"));
    }

    private SQLException refused(HandleRefusal refusal, Method method) {
        if (refusal.preventsCommit() && isWork(method)) {
            listener.markRollbackOnly("work was rejected: " + refusal.reason());
        }
        return new SQLNonTransientException(
                "Global transaction " + branch.ref().xid() + ": " + refusal.reason() + ". " + refusal.remedy());
    }

    void opened(Statement statement) {
        statements.add(statement);
    }

    void forget(Statement statement) {
        statements.remove(statement);
    }

    // ---- statements ----

    /** Executes a statement in the current work unit, or as its own unit in autocommit mode. */
    @Nullable
    Object execute(
            Statement statement, ClassifiedSql sql, Collection<Execution> parts, int queryTimeoutSeconds, SqlCall call)
            throws SQLException {
        branch.running().checkNoOwnTransfer();
        try {
            SqlCall running = () -> branch.execute(statement, sql.text(), call);
            Object result =
                    branch.timeouts().during(statement, queryTimeoutSeconds, () -> run(sql.effect(), parts, running));
            listener.afterStatement(sql.effect() == StatementEffect.CHANGES, null);
            return result;
        } catch (SQLException e) {
            listener.afterStatement(e instanceof BatchUpdateException, e);
            recordFailure(e);
            throw e;
        }
    }

    /** Changes a value that the database stores separately, such as a LOB, in the current work unit. */
    @Nullable
    Object change(SqlCall call) throws SQLException {
        try {
            return branch.timeouts().between(() -> {
                return run(StatementEffect.CHANGES, List.of(), () -> {
                    branch.markUsed();
                    return call.run();
                });
            });
        } catch (SQLException e) {
            recordFailure(e);
            throw e;
        }
    }

    /** Runs work in the current work unit, with the read-only mode that it would have on the plain pool. */
    private @Nullable Object run(StatementEffect effect, Collection<Execution> parts, SqlCall call)
            throws SQLException {
        if (branch.isUsed()) {
            branch.identity().beforeStatement();
        }
        checkIsolation();
        isolate();
        boolean mustNotWrite = mustNotWrite();
        if (mustNotWrite && branch.isReadOnly()) {
            // Do not give up the read-only transaction, and its snapshot, for a statement that must fail.
            ReadOnlyPolicy.check(parts);
        }
        // Locks would be lost when the branch leaves its read-only transaction.
        boolean runsReadOnly = runsReadOnly(
                effect == StatementEffect.READS
                        ? readOnly
                        : mustNotWrite && effect == StatementEffect.CHANGES && ReadOnlyPolicy.cannotCommit(parts));
        if (!branch.identity().isOpen()) {
            // This is the first statement of the branch, or the first after the switch restarted its transaction.
            branch.identity().beforeStatement();
        }
        if (runsReadOnly) {
            return call.run();
        }
        List<Long> chain = enterUnits();
        boolean changesSettings =
                branch.scoped().isPresent() && branch.scoped().get().record(unit, parts);
        hasChangedSettings |= changesSettings && !autoCommit;
        boolean mayWrite = mustNotWrite && effect != StatementEffect.READS;
        boolean isGuarded = mayWrite && branch.units().forbidWrites();
        if (mayWrite && !isGuarded) {
            ReadOnlyPolicy.check(parts);
        }
        // Like a lock, a local setting is lost if another unit rolls back past it. A guarded statement can do no more.
        boolean holdsState = isGuarded || (changesSettings && effect == StatementEffect.READS);
        record(holdsState ? StatementEffect.LOCKS : effect, chain);
        return call.run();
    }

    private boolean mustNotWrite() {
        return readOnly && branch.readOnlyPolicy().isEnforced(autoCommit);
    }

    /** Ends the state that earlier statements left and that must not apply to this work unit. */
    private void isolate() throws SQLException {
        branch.units().allowWrites();
        if (branch.scoped().isPresent()) {
            branch.scoped().get().isolate(unit);
        }
    }

    private void record(StatementEffect effect, List<Long> chain) throws SQLException {
        if (chain.isEmpty()) {
            // Record this before the statement runs: a batch can fail after doing part of its work.
            branch.units().keepUnconditionally();
        }
        switch (effect) {
            case READS -> {}
            case LOCKS -> branch.units().locked(chain);
            case CHANGES -> {
                listener.beforeChange();
                branch.units().changed(chain);
            }
        }
    }

    private boolean runsReadOnly(boolean isDeclaredRead) throws SQLException {
        boolean runsReadOnly = branch.switchReadOnly(isDeclaredRead);
        if (hasReadInReadOnlyMode
                && branch.hasLeftReadOnly()
                && branch.isolation() == Connection.TRANSACTION_REPEATABLE_READ) {
            throw new SQLException("Branch " + branch.ref()
                    + ": this connection read data in a read-only transaction, which ended when a connection"
                    + " of the branch did more than read. Further reads would not be repeatable. Commit or"
                    + " roll back this connection first, or do not declare it read-only.");
        }
        hasReadInReadOnlyMode |= runsReadOnly && !autoCommit;
        return runsReadOnly;
    }

    private void recordFailure(SQLException failure) {
        branch.statementFailed(failure);
        if (DatabaseErrors.of(failure).flatMap(DatabaseError::deadlock).isPresent()) {
            branch.failed(failure);
            listener.onWorkLost(String.valueOf(failure.getMessage()), failure);
            return;
        }
        Optional<JdbcBranch.LostWork> lost = branch.workLostBy(failure);
        if (lost.isPresent()) {
            SQLException by = lost.get().cause();
            branch.units().onAllLost();
            branch.identity().reset();
            branch.failed(by);
            listener.onWorkLost(lost.get().description() + ": " + by.getMessage(), by);
        }
    }

    /**
     * Enters and returns the work units of the next statement: those of the enclosing attempts, then the handle's own.
     */
    private List<Long> enterUnits() throws SQLException {
        // Even if the statement is rejected: restarting an unused branch would discard its savepoints.
        branch.markUsed();
        List<AttemptStatus> attempts = listener.attempts();
        List<Long> chain = branch.units().within(attempts);
        if (!autoCommit) {
            if (unit == NOT_BEGUN) {
                unit = branch.units().begin();
            }
            if (!branch.units().isMarked(unit)) {
                // The unit has done nothing yet, or a failed attempt undid all of its work.
                unitAttempts = attempts;
            }
            chain.add(unit);
        }
        branch.units().enter(chain);
        return chain;
    }

    /**
     * Rejects a different isolation level. Some databases commit when the level changes, so it can be set only before
     * the branch's first statement.
     */
    private void checkIsolation() throws SQLException {
        if (isolation != null && isolation != branch.isolation()) {
            throw new SQLException("Branch " + branch.ref()
                    + " already uses another isolation level. All connections of a global transaction on one"
                    + " resource share one local transaction.");
        }
    }

    /** Records the pool's isolation level before SQL that could change it without {@link #setIsolation}. */
    void rememberIsolation() throws SQLException {
        try {
            branch.settings().isolation();
        } catch (SQLException e) {
            recordFailure(e);
            throw e;
        }
    }

    // ---- the work unit ----

    boolean autoCommit() {
        return autoCommit;
    }

    /** Sets the autocommit mode. Switching it on commits the work unit. */
    void setAutoCommit(boolean value) throws SQLException {
        if (value && !autoCommit) {
            commit();
        } else if (!value && autoCommit) {
            onRollback = listener.onRollbackPoint();
        }
        autoCommit = value;
    }

    void commit() throws SQLException {
        if (branch.scoped().isPresent() && branch.scoped().get().hasDeferredChecks(unit)) {
            // The checks run later, and another connection may have selected its own schema since the last statement.
            applySettings();
        }
        branch.units().commit(endUnit());
    }

    void rollBack() throws SQLException {
        if (!autoCommit) {
            onRollback.run();
        }
        boolean hadSettings = hasChangedSettings;
        long ended = endUnit();
        if (branch.units().isMarked(ended)) {
            undo(ended, hadSettings, "the application rolled back a work unit");
        } else {
            branch.units().commit(ended);
        }
    }

    private long endUnit() {
        long ended = unit;
        unit = NOT_BEGUN;
        onRollback = listener.onRollbackPoint();
        hasReadInReadOnlyMode = false;
        hasChangedSettings = false;
        return ended;
    }

    private void undo(long ended, boolean hadSettings, String reason) throws SQLException {
        boolean hasChanged = branch.units().hasChanged(ended);
        boolean isUndone;
        try {
            isUndone = branch.units().undo(ended);
        } catch (SQLException | RuntimeException e) {
            listener.markRollbackOnly(reason + ", and undoing it failed: " + e.getMessage());
            throw e;
        }
        if (!hasChanged && (isUndone || !hadSettings)) {
            // The unit only read, and perhaps locked rows, so no work is lost.
            return;
        }
        if (!isUndone) {
            reportEntangled(reason
                    + ", and it cannot be undone separately: it overlapped with work of another connection, or"
                    + " the database had no savepoint for it");
        } else if (unitAttempts.equals(listener.attempts())) {
            listener.onUnitUndone(reason);
        } else {
            // Part of the unit ran outside the attempt, so the attempt cannot account for the loss.
            listener.markRollbackOnly(reason);
        }
    }

    private void reportEntangled(String reason) {
        List<AttemptStatus> attempts = listener.attempts();
        if (unitAttempts.equals(attempts) && !branch.units().isOverlapped(attempts)) {
            listener.onUnitEntangled(reason);
        } else {
            // Undoing the attempt would not undo the work done outside it.
            listener.markRollbackOnly(reason);
        }
    }

    /** Closes the handle and undoes its uncommitted changes. A unit that only read needs no undo. */
    void close() throws SQLException {
        if (isClosed) {
            return;
        }
        isClosed = true;
        boolean hadSettings = hasChangedSettings;
        long ended = endUnit();
        try {
            closeStatements();
        } finally {
            if (branch.units().hasChanged(ended)
                    || (hadSettings && branch.units().isMarked(ended))) {
                undo(ended, hadSettings, "a connection was closed without commit()");
            } else {
                branch.units().commit(ended);
            }
        }
    }

    /** Closes the handle immediately, cancels any running statement, and marks the branch rollback-only. */
    void abort() throws SQLException {
        isClosed = true;
        listener.markRollbackOnly("the application aborted a connection");
        branch.running().cancel();
    }

    private void closeStatements() throws SQLException {
        for (Statement statement : List.copyOf(statements)) {
            statement.close();
        }
        statements.clear();
    }

    // ---- application savepoints ----

    Savepoint setSavepoint(@Nullable String savepointName) throws SQLException {
        if (autoCommit) {
            throw new SQLException("Cannot set a savepoint in autocommit mode.");
        }
        isolate();
        // A unit that cannot write has nothing to undo, and must not lose its snapshot to a savepoint.
        boolean runsReadOnly = runsReadOnly(mustNotWrite()
                || (hasReadInReadOnlyMode && branch.isolation() == Connection.TRANSACTION_REPEATABLE_READ));
        branch.markUsed();
        if (runsReadOnly) {
            return new HandleSavepoint(
                    unit, NOTHING_TO_UNDO, listener.attempts(), savepointName, listener.onRollbackPoint());
        }
        List<Long> unused = enterUnits();
        // Do not send the name to the database: two handles share one session and may choose the same name.
        long mark = branch.units()
                .setSavepoint(unit)
                .orElseThrow(() -> new SQLFeatureNotSupportedException(
                        "The database cannot hold another savepoint in branch " + branch.ref() + "."));
        return new HandleSavepoint(unit, mark, listener.attempts(), savepointName, listener.onRollbackPoint());
    }

    void rollBackTo(Savepoint savepoint) throws SQLException {
        HandleSavepoint ours = ofThisUnit(savepoint);
        ours.onRollback().run();
        if (ours.mark() == NOTHING_TO_UNDO && !branch.units().hasChanged(unit)) {
            return;
        }
        boolean isOverlapped = branch.units().isOverlapped(unit);
        branch.units().rollBackTo(ours.mark());
        if (isOverlapped) {
            reportEntangled("a rollback to a savepoint may also have undone work of another connection");
        }
        if (!ours.attempts().containsAll(listener.attempts())) {
            listener.markRollbackOnly(
                    "a rollback to a savepoint from before the attempt undid earlier work, which undoing the attempt"
                            + " cannot restore");
        }
    }

    void release(Savepoint savepoint) throws SQLException {
        long mark = ofThisUnit(savepoint).mark();
        if (mark != NOTHING_TO_UNDO) {
            branch.units().release(mark);
        }
    }

    private HandleSavepoint ofThisUnit(Savepoint savepoint) throws SQLException {
        if (!(savepoint instanceof HandleSavepoint ours) || (ours.unit() != unit && ours.unit() != NOT_BEGUN)) {
            throw new SQLException("The savepoint does not belong to the current work unit of this connection.");
        }
        return ours;
    }

    // ---- settings of this handle ----

    int isolation() throws SQLException {
        return isolation != null ? isolation : branch.isolation();
    }

    void setIsolation(int level) throws SQLException {
        if (!branch.isUsed()) {
            branch.setIsolation(level);
        }
        isolation = level;
    }

    boolean readOnly() {
        return readOnly;
    }

    void setReadOnly(boolean value) {
        readOnly = value;
    }

    /**
     * Applies this handle's settings to the session. Call this before any operation except beginning or ending a work
     * unit. Costs nothing until some handle of the branch changes a setting.
     */
    void applySettings() throws SQLException {
        if (branch.settings().differs(overrides)) {
            // Ending a local schema later would overwrite this handle's schema.
            isolateBeforeSettingsChange();
            branch.settings().apply(overrides);
        }
    }

    @Nullable
    String schema() throws SQLException {
        isolate();
        return branch.settings().schema();
    }

    /**
     * Changes a setting for this handle.
     *
     * @throws SQLException if the database rejects the value; nothing has changed then
     */
    void set(SessionSetting setting, @Nullable Object value) throws SQLException {
        if (value == null) {
            throw new SQLException("The value of " + setting + " must not be null.");
        }
        isolateBeforeSettingsChange();
        overrides.put(setting, branch.settings().change(setting, value));
    }

    private void isolateBeforeSettingsChange() throws SQLException {
        isolate();
        if (branch.scoped().isPresent()) {
            branch.scoped().get().requireNoOverdueChecks();
        }
    }

    /**
     * An application savepoint. It is valid only within its work unit, because later it would undo other units.
     *
     * @param mark its position among the branch's savepoints
     * @param attempts the attempts in which it was set
     * @param name null for an unnamed savepoint
     * @param onRollback reports a rollback to this savepoint to the listener
     */
    private record HandleSavepoint(
            long unit,
            long mark,
            List<AttemptStatus> attempts,
            @Nullable String name,
            Runnable onRollback) implements Savepoint {
        @Override
        public int getSavepointId() throws SQLException {
            if (name != null) {
                throw new SQLException("A named savepoint has no ID: " + name);
            }
            return (int) mark;
        }

        @Override
        public String getSavepointName() throws SQLException {
            if (name == null) {
                throw new SQLException("An unnamed savepoint has no name: " + mark);
            }
            return name;
        }
    }
}
