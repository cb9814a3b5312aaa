package dev.assent.sdk.internal.jdbc.connection;

import dev.assent.protocol.deadlock.DeadlockMessage;
import dev.assent.sdk.internal.jdbc.pool.SqlCall;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Tracks the application's running statement on a branch connection. Any thread may cancel it. A cancel affects that
 * statement or nothing, and never the next user of the connection.
 */
public final class RunningStatement {
    private record Running(Statement statement, String sql) {}

    /** Not a monitor, which would pin a virtual thread while its cancel waits for the network. */
    private final ReentrantLock lock = new ReentrantLock();

    private @Nullable Running running;

    /** The number of the running or last statement. */
    private long number;

    /** Set while the running statement is the victim of a deadlock. */
    private DeadlockMessage.@Nullable Victim victim;

    /**
     * An operation that occupies the connection across several calls of the application, such as a COPY.
     *
     * @param abort ends the session, which fails the branch
     */
    private record Transfer(Thread owner, Runnable abort) {}

    private final AtomicReference<@Nullable Transfer> transfer = new AtomicReference<>();

    /** Registers a transfer of the current thread, and returns the action that unregisters it. */
    Runnable beginTransfer(Runnable abort) {
        Transfer begun = new Transfer(Thread.currentThread(), abort);
        transfer.set(begun);
        return () -> transfer.compareAndSet(begun, null);
    }

    /** Throws if the current thread would wait for its own transfer. The driver makes other threads wait for it. */
    void checkNoOwnTransfer() throws SQLException {
        Transfer open = transfer.get();
        if (open != null && open.owner().equals(Thread.currentThread())) {
            throw new SQLException("Cannot use the connection while this thread has an unfinished COPY in the same"
                    + " branch. Call endCopy() or cancelCopy() first.");
        }
    }

    /** Aborts the open transfer, if there is one. */
    void abortTransfer() {
        // The lock keeps a protocol step from returning the connection to the pool while another thread aborts.
        lock.lock();
        try {
            Transfer open = transfer.getAndSet(null);
            if (open != null) {
                open.abort().run();
            }
        } finally {
            lock.unlock();
        }
    }

    /** Executes a statement and registers it for cancellation meanwhile. Only one statement may run at a time. */
    @Nullable
    Object during(Statement statement, String sql, SqlCall call) throws SQLException {
        lock.lock();
        running = new Running(statement, sql);
        number++;
        lock.unlock();
        Object result;
        try {
            result = call.run();
        } catch (SQLException e) {
            end(e);
            throw e;
        } catch (RuntimeException | Error e) {
            end(null);
            throw e;
        }
        end(null);
        return result;
    }

    /** Unregisters the statement, because a later cancel would hit the next user. A victim fails even if it got its lock. */
    private void end(@Nullable SQLException failure) throws SQLException {
        lock.lock();
        DeadlockMessage.Victim chosen = victim;
        running = null;
        victim = null;
        lock.unlock();
        if (chosen != null) {
            throw DeadlockErrors.of(chosen, failure);
        }
    }

    /** Returns the number of the running statement, or 0 if there is none or it is already a victim. */
    long number() {
        lock.lock();
        try {
            return running == null || victim != null ? 0 : number;
        } finally {
            lock.unlock();
        }
    }

    /** Checks, marks and cancels a deadlock victim in one step, during which its statement cannot return. */
    void fail(DeadlockMessage.Victim chosen, Runnable beforeCancel) throws SQLException {
        lock.lock();
        try {
            if (chosen.appliesTo(number())) {
                victim = chosen;
                beforeCancel.run();
                cancel(any -> true);
            }
        } finally {
            lock.unlock();
        }
    }

    /** Asks the database to cancel the running statement, if there is one. Some database waits ignore the request. */
    public void cancel() throws SQLException {
        abortTransfer();
        cancel(any -> true);
    }

    /** Cancels the given statement if it is the running one. */
    void cancel(Statement statement) throws SQLException {
        cancel(any -> any == statement);
    }

    private void cancel(Predicate<Statement> matches) throws SQLException {
        lock.lock();
        try {
            if (running != null && matches.test(running.statement())) {
                running.statement().cancel();
            }
        } finally {
            lock.unlock();
        }
    }

    /** Returns the SQL of the running statement, if there is one. */
    public Optional<String> sql() {
        lock.lock();
        try {
            return Optional.ofNullable(running).map(Running::sql);
        } finally {
            lock.unlock();
        }
    }
}
