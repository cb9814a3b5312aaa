package dev.assent.sdk.internal.jdbc.connection;

import dev.assent.protocol.branch.BranchRef;
import dev.assent.protocol.deadlock.DeadlockMessage;
import dev.assent.sdk.internal.branch.LockHolder;
import dev.assent.sdk.internal.jdbc.pool.AssentTables;
import dev.assent.sdk.internal.jdbc.pool.NetworkTimeout;
import dev.assent.sdk.internal.jdbc.pool.SqlCall;
import dev.assent.sdk.internal.jdbc.sql.SqlClassificationCache;
import dev.assent.sdk.spi.dialect.Dialect;
import dev.assent.sdk.spi.dialect.LocalTransactionDialect;
import dev.assent.sdk.spi.dialect.SessionDialect;
import dev.assent.sdk.spi.dialect.TransactionEndedException;
import dev.assent.sdk.spi.resource.AttemptStatus;
import dev.assent.sdk.spi.resource.BranchListener;
import dev.assent.sdk.spi.resource.ResourceBranch;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The local transaction of a branch on one physical connection, shared by any number of handles. Thread-safe:
 * application calls and protocol steps hold the branch's lock while they use the connection.
 */
public final class JdbcBranch implements ResourceBranch, LockHolder {
    private static final Logger LOG = LoggerFactory.getLogger(JdbcBranch.class);

    /** The time that an undo waits for another thread's statement. The undoing thread has finished its own. */
    private static final Duration UNDO_TIMEOUT = Duration.ofSeconds(2);

    /** Bounds the walk through a statement's chained exceptions, which a driver may link in a cycle. */
    private static final int MAX_CHAINED_FAILURES = 10_000;

    private final BranchRef ref;
    private final String name;
    private final String sessionId;
    private final Connection physical;
    private final Connection qualified;
    private final ReadOnlyPolicy readOnlyPolicy;
    private final Optional<TransactionScopedState> scoped;
    private final Dialect dialect;
    private final LocalTransactionDialect transactions;
    private final SqlClassificationCache statements;
    private final ConnectionSettings settings;
    private final NetworkTimeout networkTimeout;
    private final StatementTimeouts timeouts;
    private final SavepointStack units;
    private final TransactionIdentity identity;

    private final ReentrantLock lock = new ReentrantLock();
    private final RunningStatement running = new RunningStatement();

    private volatile @Nullable String closedState;
    private volatile @Nullable SQLException failure;
    private volatile @Nullable SQLException lastFailure;
    private volatile boolean isHeld;
    private volatile boolean isRollbackStarted;
    private boolean isRolledBack;
    private boolean isUsed;

    /**
     * Whether the branch runs in a read-only transaction. Some databases cannot report afterwards whether a transaction
     * wrote anything. There, a branch whose connections are declared read-only starts in a transaction that rejects
     * every change, so it has nothing to commit. The first other statement, or one that takes locks, restarts the branch
     * as a normal transaction.
     */
    private boolean isReadOnly;

    private boolean hasLeftReadOnly;

    /**
     * Whether the driver reported changed rows since the last undo. If so, there is no need to ask the database about
     * writes.
     */
    private boolean hasChangedRows;

    /** The isolation level, or null while the pool's level applies. */
    private @Nullable Integer isolation;

    private volatile boolean isDetached;
    private boolean isBroken;
    private int networkTimeoutBefore = NetworkTimeout.UNCHANGED;

    /**
     * Earlier work of the branch that a failed statement rolled back.
     *
     * @param description a human-readable description
     * @param cause the failure that caused the loss
     */
    record LostWork(String description, SQLException cause) {}

    /** A protocol step that returns whether it achieved its purpose. */
    @FunctionalInterface
    public interface Step {
        boolean run() throws SQLException;
    }

    /**
     * Begins the branch's local transaction. If that fails, the caller still owns the connection.
     *
     * @param deadlineNanos the deadline for statements and lock waits, on the {@link System#nanoTime} clock
     */
    public JdbcBranch(
            BranchRef ref, Connection physical, Rules rules, NetworkTimeout networkTimeout, long deadlineNanos)
            throws SQLException {
        this.ref = ref;
        this.physical = physical;
        this.qualified = rules.tables().qualify(physical);
        this.readOnlyPolicy = rules.readOnly();
        this.dialect = rules.dialect();
        this.transactions = rules.transactions();
        this.statements = rules.statements();
        this.networkTimeout = networkTimeout;
        this.settings = new ConnectionSettings(physical, dialect);
        this.timeouts = new StatementTimeouts(
                physical, dialect, networkTimeout, deadlineNanos, transactions.usesTimerForQueryTimeout());
        this.sessionId = dialect.sessionId(physical);
        this.name = transactions.begin(qualified, ref);
        this.identity = new TransactionIdentity(dialect.watch(qualified));
        this.units = new SavepointStack(
                physical, dialect, () -> runOrClose(() -> transactions.undoAll(qualified, name)), this::onUndone);
        this.scoped = dialect.transactionScope().map(scope -> new TransactionScopedState(physical, scope, units));
    }

    /**
     * The database-specific behavior of a branch.
     *
     * @param transactions the dialect itself for a two-phase branch; plain local transactions for a TCC step
     */
    public record Rules(
            Dialect dialect,
            LocalTransactionDialect transactions,
            SqlClassificationCache statements,
            AssentTables tables,
            ReadOnlyPolicy readOnly) {}

    /** Returns the identifiers of the transaction and the branch. */
    public BranchRef ref() {
        return ref;
    }

    @Override
    public Connection handle(BranchListener listener) {
        return new ConnectionHandle(new ConnectionState(this, listener)).proxy();
    }

    @Override
    public void close(String state) {
        closedState = state;
    }

    @Override
    public void cancel() {
        try {
            running.cancel();
        } catch (SQLException e) {
            LOG.debug("Could not cancel a statement: branch={}", ref, e);
        }
    }

    @Override
    public Optional<String> runningStatement() {
        return running.sql();
    }

    @Override
    public boolean awaitIdle(Duration timeout) throws InterruptedException {
        if (!lock.tryLock(timeout.toNanos(), TimeUnit.NANOSECONDS)) {
            return false;
        }
        lock.unlock();
        return true;
    }

    /** Records why the branch cannot commit. The first failure is kept. */
    public synchronized void failed(SQLException cause) {
        // After any other failure, the database may have ended the transaction itself.
        if (failure == null || failure instanceof TransactionEndedException) {
            identity.onFailure(cause);
        }
        if (failure == null) {
            failure = cause;
        }
    }

    @Override
    public Optional<Exception> failure() {
        return Optional.ofNullable(failure);
    }

    /** Records the failure of an application statement, whether or not it rolled back other work. */
    void statementFailed(SQLException cause) {
        lastFailure = cause;
    }

    @Override
    public Optional<Exception> lastFailure() {
        return Optional.ofNullable(lastFailure);
    }

    @Override
    public String lockOwner() {
        // The session of a detached branch may already belong to another user of the pool.
        return isDetached ? ref.branch().toString() : sessionId;
    }

    @Override
    public long statementNumber() {
        return running.number();
    }

    @Override
    public void failStatement(DeadlockMessage.Victim victim, Runnable beforeCancel) throws SQLException {
        running.fail(victim, beforeCancel);
    }

    /** Returns the tracker of the application's running statement. */
    public RunningStatement running() {
        return running;
    }

    // ---- for handles ----

    @Nullable
    Object forApplication(SqlCall call) throws SQLException {
        // Check before locking, to avoid waiting for a closed branch, and after, so that no call runs after the vote.
        checkUsable();
        lock.lock();
        try {
            checkUsable();
            return call.run();
        } finally {
            lock.unlock();
        }
    }

    /** Like {@link #forApplication}, but does nothing instead of failing when the branch is closed. */
    void ifUsable(SqlCall.Action action) throws SQLException {
        lock.lock();
        try {
            if (closedState == null) {
                action.run();
            }
        } finally {
            lock.unlock();
        }
    }

    private void checkUsable() throws SQLException {
        String state = closedState;
        if (state != null) {
            throw new BranchClosedException(ref, state);
        }
    }

    boolean isClosed() {
        return closedState != null;
    }

    /** Executes an application statement and registers it as running. The caller holds the lock. */
    @Nullable
    Object execute(Statement statement, String sql, SqlCall call) throws SQLException {
        markUsed();
        Object result = running.during(statement, sql, call);
        identity.afterStatement();
        if (lastFailure != null) {
            lastFailure = null;
        }
        hasChangedRows |= countsRows(result);
        return result;
    }

    /**
     * Returns the earlier work that a failed statement rolled back. Inspects all chained exceptions, because a batch
     * can fail in several ways.
     */
    Optional<LostWork> workLostBy(SQLException failure) {
        int count = 0;
        for (SQLException next = failure; next != null; next = next.getNextException()) {
            Optional<String> lost = dialect.workLostBy(next);
            if (lost.isPresent()) {
                return Optional.of(new LostWork(lost.get(), next));
            } else if (++count == MAX_CHAINED_FAILURES) {
                return Optional.of(new LostWork("a statement had too many chained failures to inspect", failure));
            }
        }
        return Optional.empty();
    }

    /** Records that the local transaction has been used. */
    public void markUsed() {
        isUsed = true;
    }

    /** Returns whether the application has done anything in the local transaction. */
    boolean isUsed() {
        return isUsed;
    }

    /**
     * Enters or leaves the read-only transaction before an application operation.
     *
     * @param isDeclaredRead whether the operation only reads, on a handle that is declared read-only
     * @return whether the operation runs in the read-only transaction, so there is nothing to undo
     */
    boolean switchReadOnly(boolean isDeclaredRead) throws SQLException {
        if (!isDeclaredRead) {
            leaveReadOnly();
        } else if (!isUsed && !isReadOnly) {
            runOrClose(() -> isReadOnly = transactions.beginReadOnly(physical, name));
        }
        return isReadOnly;
    }

    private void leaveReadOnly() throws SQLException {
        if (isReadOnly) {
            isReadOnly = false;
            hasLeftReadOnly = true;
            runOrClose(() -> transactions.leaveReadOnly(physical, name));
        }
    }

    /** Returns whether the branch runs in a read-only transaction now. */
    boolean isReadOnly() {
        return isReadOnly;
    }

    /** Returns whether the branch started in a read-only transaction and has since left it. */
    boolean hasLeftReadOnly() {
        return hasLeftReadOnly;
    }

    /** Returns whether the result of an update or a batch reports at least one changed row. */
    private static boolean countsRows(@Nullable Object result) {
        if (result instanceof int[] batch) {
            return IntStream.of(batch).anyMatch(count -> count > 0);
        }
        return (result instanceof Integer || result instanceof Long) && ((Number) result).longValue() > 0;
    }

    private void onUndone(long mark) {
        scoped.ifPresent(state -> state.onRolledBackTo(mark));
        hasChangedRows = false;
        settings.invalidate();
    }

    /** Returns the isolation level of the local transaction. */
    public int isolation() throws SQLException {
        return isolation != null ? isolation : settings.isolation();
    }

    /** Sets the isolation level. Call this only before the first statement. */
    public void setIsolation(int level) throws SQLException {
        if (level != isolation()) {
            runOrClose(() -> transactions.setIsolation(physical, name, level));
            settings.invalidate();
            isolation = level;
        }
    }

    /**
     * Runs an action that restarts the local transaction, and closes the branch if it fails. Without an open
     * transaction, the application's next statement would commit by itself.
     */
    private void runOrClose(SqlCall.Action action) throws SQLException {
        try {
            identity.verify(true);
            action.run();
            identity.reset();
        } catch (SQLException | RuntimeException | Error e) {
            recordIfEnded(e);
            isBroken = true;
            close("broken, because its local transaction could not be restarted (" + e.getMessage() + ")");
            throw e;
        }
    }

    public Connection physical() {
        return physical;
    }

    TransactionIdentity identity() {
        return identity;
    }

    /** Returns the connection for SQL on Assent's tables. See {@link AssentTables}. */
    public Connection qualified() {
        return qualified;
    }

    ReadOnlyPolicy readOnlyPolicy() {
        return readOnlyPolicy;
    }

    Optional<TransactionScopedState> scoped() {
        return scoped;
    }

    /** Ends a work unit's read-only mode and role, before a write to Assent's tables. The caller holds the lock. */
    public void restoreWriteAccess() throws SQLException {
        units.allowWrites();
        if (scoped.isPresent()) {
            scoped.get().restoreUser();
        }
    }

    SessionDialect session() {
        return dialect;
    }

    SqlClassificationCache statements() {
        return statements;
    }

    public SavepointStack units() {
        return units;
    }

    public ConnectionSettings settings() {
        return settings;
    }

    public StatementTimeouts timeouts() {
        return timeouts;
    }

    // ---- attempts ----

    /**
     * Undoes the work that an attempt did in the branch.
     *
     * @return false if nothing was undone, because the attempt overlapped with other work, a statement is still
     *     running, or the branch is closed
     * @throws SQLException if the database failed; how much of the attempt's work remains is unknown
     */
    @Override
    public boolean undo(AttemptStatus attempt) throws SQLException {
        boolean[] isUndone = {false};
        boolean isIdle = forProtocol(UNDO_TIMEOUT, () -> {
            if (closedState == null) {
                isUndone[0] = units.undo(attempt);
            }
        });
        return isIdle && isUndone[0];
    }

    // ---- for the resource ----

    public String name() {
        return name;
    }

    /** Runs a protocol step with the branch's lock held and the network timeout applied. */
    public boolean forProtocol(Step step) throws SQLException {
        lock.lock();
        beginProtocolStep();
        try {
            return step.run();
        } finally {
            restoreNetworkTimeout();
            lock.unlock();
        }
    }

    /** Runs a protocol step like {@link #forProtocol(Step)}. Returns false instead if the lock is not free in time. */
    public boolean forProtocol(Duration timeout, SqlCall.Action action) throws SQLException {
        boolean isLocked = false;
        try {
            isLocked = lock.tryLock(timeout.toNanos(), TimeUnit.NANOSECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        if (!isLocked) {
            return false;
        }
        beginProtocolStep();
        try {
            action.run();
            return true;
        } finally {
            restoreNetworkTimeout();
            lock.unlock();
        }
    }

    /** Prepares the connection for a protocol step, which the driver would block until an open COPY has ended. */
    private void beginProtocolStep() {
        running.abortTransfer();
        applyNetworkTimeout();
    }

    private void applyNetworkTimeout() {
        // The connection of a detached branch may already belong to another user of the pool.
        int before = isDetached ? NetworkTimeout.UNCHANGED : networkTimeout.apply(physical);
        if (before != NetworkTimeout.UNCHANGED) {
            networkTimeoutBefore = before;
        }
    }

    /**
     * Restores the network timeout. Call this with the lock held before returning the connection, which the pool may
     * hand out immediately.
     */
    public void restoreNetworkTimeout() {
        networkTimeout.restore(physical, networkTimeoutBefore);
        networkTimeoutBefore = NetworkTimeout.UNCHANGED;
    }

    /**
     * Returns whether there may be something to commit. The caller holds the lock.
     *
     * @param isAwaited whether a callback waits for the commit; the branch then leaves read-only mode and counts as a
     *     writer
     */
    public boolean hasWork(boolean isAwaited) throws SQLException {
        if (isAwaited) {
            leaveReadOnly();
            return true;
        }
        return !isReadOnly && (hasChangedRows || dialect.wroteAnything(physical));
    }

    /** Rolls back the unprepared local transaction. The caller holds the lock. */
    public void rollBack() throws SQLException {
        if (isRolledBack) {
            return;
        }
        isRollbackStarted = true;
        verifyBeforeRollback();
        try {
            if (isReadOnly) {
                physical.rollback();
            } else {
                transactions.rollBack(physical, name);
            }
            isRolledBack = true;
        } catch (SQLException e) {
            recordIfEnded(e);
            throw e;
        }
    }

    /** Throws unless the open transaction is the one that the branch began. The caller holds the lock. */
    public void verifyTransaction() throws SQLException {
        identity.verify(false);
    }

    private void verifyBeforeRollback() {
        try {
            identity.verify(true);
        } catch (SQLException e) {
            LOG.debug("Could not verify a transaction before its rollback: branch={}", ref, e);
        }
    }

    private void recordIfEnded(Throwable e) {
        if (e instanceof TransactionEndedException ended) {
            failed(ended);
        }
    }

    @Override
    public boolean isCommittedExternally() {
        // A running statement is being canceled. The rollback verifies the transaction after it has stopped.
        // Wait for a rollback on another thread, because its response may reveal changes that remain.
        if ((identity.isOpen() || isRollbackStarted) && running.sql().isEmpty()) {
            try {
                boolean unused = forProtocol(UNDO_TIMEOUT, () -> {
                    if (!isDetached && identity.isOpen()) {
                        closedState = closedState == null ? "rolled back" : closedState;
                        // The verification may roll back, so the branch must not vote afterwards.
                        isBroken = true;
                        if (transactions.mayKeepChangesOnRollback() && !isHeld) {
                            rollBack();
                        } else {
                            verifyBeforeRollback();
                        }
                    }
                });
            } catch (SQLException e) {
                LOG.debug("Could not verify a transaction: branch={}", ref, e);
            }
        }
        return identity.mayHaveCommitted();
    }

    /** Returns whether the branch has permanently given up its connection. The caller holds the lock. */
    public boolean isDetached() {
        return isDetached;
    }

    /**
     * Returns whether a restart failed, so there may be no open transaction for the commit marker. The caller holds the
     * lock.
     */
    public boolean isBroken() {
        return isBroken;
    }

    /** Gives up the connection permanently and closes the branch. The caller holds the lock. */
    public void detach() {
        isDetached = true;
        if (closedState == null) {
            closedState = "ended";
        }
    }

    /** Returns whether the branch is prepared and its connection is held until phase two. */
    public boolean isHeld() {
        return isHeld;
    }

    public void setHeld(boolean held) {
        isHeld = held;
    }
}
