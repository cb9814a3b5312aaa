package dev.assent.sdk;

import dev.assent.api.BranchId;
import dev.assent.api.Outcome;
import dev.assent.api.RollbackReason;
import dev.assent.api.TransactionId;
import dev.assent.sdk.internal.transaction.DefaultGlobalTransaction;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A handle to a global transaction, for the code that runs in it.
 *
 * <p>{@link Assent#begin()} returns a transaction that is bound to the current thread and that the caller must end:
 *
 * <pre>{@code
 * try (GlobalTransaction tx = assent.begin()) {   // rolls back unless committed
 *     payments.charge(order);
 *     stock.reserve(order);
 *     tx.commit();
 * }
 * }</pre>
 *
 * <p>Only a handle from {@code begin} can be committed, rolled back or closed, and it can end only once. Instances are
 * thread-safe.
 */
public interface GlobalTransaction extends AutoCloseable {
    /**
     * Returns the transaction of the current thread, which either began in this process or arrived with a remote call.
     * Returns empty if there is no transaction or it has ended.
     */
    static Optional<GlobalTransaction> current() {
        return DefaultGlobalTransaction.current().map(GlobalTransaction.class::cast);
    }

    /**
     * Returns the transaction of the current thread, for code that must not run without one.
     *
     * @throws IllegalStateException if the thread has no active transaction
     */
    static GlobalTransaction required() {
        return DefaultGlobalTransaction.required();
    }

    /**
     * Returns false if the propagation level runs the work without a transaction. In that case, methods that need a
     * transaction, such as {@link #xid()}, throw {@link IllegalStateException}.
     */
    boolean hasTransaction();

    /** Returns the transaction ID, which is the same in every participating process. */
    TransactionId xid();

    /** Returns the time until the transaction times out. The result is zero or negative after the timeout. */
    Duration remaining();

    /**
     * Marks the transaction rollback-only. In a service that handles a remote call, the response reports the mark to
     * the caller.
     *
     * @throws IllegalStateException if the response has already been sent or the commit has been requested
     */
    void setRollbackOnly();

    /**
     * Marks the transaction rollback-only and records a reason.
     *
     * @param reason a human-readable reason, which appears in the exception that the commit throws. Only the first
     *     reason is kept
     * @throws IllegalStateException if the response has already been sent or the commit has been requested
     */
    void setRollbackOnly(String reason);

    /**
     * Marks the incoming call that this code handles as failed, whatever status it responds with. Call this method from
     * an exception handler that reports the error in the body of a successful response.
     *
     * <p>The caller receives the response unchanged, and the transaction becomes rollback-only. If the caller made the
     * call in an {@link #attempt(AttemptedWork) attempt}, the call's work is undone instead and the transaction
     * continues. The caller must then learn of the failure from the response. In the initiator, which handles no call
     * of this transaction, this method marks the transaction rollback-only.
     *
     * @param failure the cause. A transient database error in its chain makes the abort retryable
     * @throws IllegalStateException if the response has already been sent or the commit has been requested
     */
    void markCallFailed(Throwable failure);

    /**
     * Returns the reason the transaction is rollback-only, or empty if it can commit. An unfinished call or task is
     * also reported as a reason until it finishes.
     */
    Optional<RollbackReason> rollbackOnlyReason();

    /**
     * Registers a callback that runs in this transaction just before this process finishes its work, for example to flush
     * buffered changes. In the initiator, it runs when the commit is requested. In a service that handles a remote call,
     * it runs after the handler has succeeded and before the call is answered.
     *
     * <p>Callbacks run in registration order, on the thread that requests the commit or answers the call. They may use
     * resources, make calls and register more callbacks. They do not run if the transaction is already certain to roll
     * back, or if they were registered in an attempt that failed.
     *
     * <p>If a callback throws, the remaining callbacks do not run. In the initiator, the commit then throws a
     * {@link TransactionAbortedException} whose cause is that exception. In a called service, the call fails.
     *
     * @throws IllegalStateException if the transaction accepts no more work in this process, or the caller is a TCC Try
     */
    void beforeCompletion(Runnable work);

    /**
     * Registers a callback that runs in this process after every branch of the transaction has committed, so that it can
     * read the changes of all services. It never runs after an abort or a heuristic outcome.
     *
     * <p>The callback waits for a branch whose database or service is down, even if {@link #commit} has returned or timed
     * out. In a service that handles a remote call, the call must use a resource of this process, or it is rejected when
     * it ends. That branch takes part in phase two even if it wrote nothing.
     *
     * <p>The callback runs at most once. It is lost if this process stops first. Use it only for work that may be lost,
     * such as invalidating a cache, and put all other work in a branch.
     *
     * <p>Callbacks run on an SDK callback thread, outside any transaction. Those of the same transaction and call run
     * sequentially, in registration order. Their exceptions are logged and ignored.
     *
     * @throws IllegalStateException if the transaction accepts no more work in this process
     */
    void afterCommit(Runnable work);

    /**
     * Registers a callback that receives the outcome, whatever it is. It runs after the {@link #afterCommit} callbacks, on
     * the same thread and with the same limits.
     *
     * <ul>
     *   <li>{@link Outcome#COMMITTED} means that every branch has committed.
     *   <li>{@link Outcome#ABORTED} means that the work that registered the callback never commits. Its branches may still
     *       be rolling back. A callback from a failed attempt, call or Try receives this outcome even if the rest of the
     *       transaction commits.
     * </ul>
     *
     * <p>A remote call need not use a resource of this process. If it succeeds without a database branch here, the
     * callback runs only after the transaction's timeout.
     *
     * @throws IllegalStateException if the transaction accepts no more work in this process
     */
    void afterCompletion(Consumer<Outcome> work);

    /**
     * Declares that the current call is the transaction's last use of the resources that the call uses in this process.
     * The call itself may continue. If it succeeds, its branches prepare and vote without waiting for the coordinator's
     * request, so the commit needs only one consensus round. The branches keep their locks until the commit, as usual.
     *
     * <p>A later call that uses one of these resources in this process fails and marks the transaction rollback-only.
     * The declaration has no effect if the current call fails or is undone.
     *
     * <p>A read-only branch still waits for the request, because it must keep its locks until all other branches have
     * acquired theirs. Branches of a three-phase transaction also wait.
     *
     * @throws IllegalStateException if the transaction accepts no more work in this process
     */
    void voteEarly();

    /**
     * Runs work that may fail without causing the transaction to roll back. If the work throws, its changes are undone
     * in
     * this process and in the services that it called. The exception is rethrown, and the transaction remains active.
     *
     * <pre>{@code
     * try {
     *     discount = tx.attempt(() -> coupons.redeem(code));
     * } catch (StatusRuntimeException e) {
     *     discount = NONE;
     * }
     * }</pre>
     *
     * <p>If the changes cannot be undone, the transaction becomes rollback-only, and {@link #rollbackOnlyReason}
     * returns
     * the cause. The SDK cannot undo:
     *
     * <ul>
     *   <li>the work of a remote call that succeeded
     *   <li>a call that is still open, or whose callee did not confirm the undo because it does not use the SDK,
     *       crashed
     * or lost its response
     *   <li>work that is still running on another thread
     *   <li>work that overlapped with other work on the same resource and instance
     * </ul>
     *
     * <p>An attempt should therefore contain either one remote call or only local work. Some databases keep the locks
     * of
     * undone work.
     *
     * <p>The JPA and MyBatis sessions of an enclosing Spring transaction are flushed before and after the work. Local
     * writes inside an enclosing JPA transaction cannot be undone, because its entities would keep the changes.
     *
     * <p>Attempts can be nested. A local transaction that the application rolls back inside an attempt does not prevent
     * the commit. {@link #afterCommit} callbacks from a failed attempt never run. {@link #setRollbackOnly} is not
     * undone.
     *
     * @throws X if the work throws it; unchecked exceptions are also rethrown
     * @throws IllegalStateException if the transaction accepts no more work in this process, or the caller is a TCC
     *     Try;
     * the work did not run
     */
    <T extends @Nullable Object, X extends Exception> T attempt(AttemptedWork<T, X> work) throws X;

    /** Runs an attempt that has no result. See {@link #attempt(AttemptedWork)}. */
    @SuppressWarnings("NullAway") // NullAway cannot infer the lambda's nullable type argument
    default <X extends Exception> void attempt(AttemptedAction<X> work) throws X {
        AttemptedWork<@Nullable Void, X> withoutResult = () -> {
            work.run();
            return null;
        };
        Void unused = attempt(withoutResult);
    }

    /**
     * Wraps a task so that it runs on another thread with this transaction and the current log context (MDC). The
     * transaction cannot commit while the task runs. If the task fails, the transaction becomes rollback-only.
     *
     * <p>The task throws {@link IllegalStateException} without running if it starts after the transaction has ended, or
     * after the enclosing attempt has failed.
     *
     * <p>A Try, Confirm or Cancel must wait for the tasks that it wraps. If it returns while a task is still queued or
     * was never submitted, its work is rolled back.
     */
    Runnable wrap(Runnable work);

    /** Wraps a callable so that it runs in this transaction on another thread. See {@link #wrap(Runnable)}. */
    <T extends @Nullable Object> Callable<T> wrap(Callable<T> work);

    /**
     * Wraps a supplier so that it runs in this transaction on another thread. See {@link #wrap(Runnable)}. The separate
     * name avoids an ambiguous overload for lambdas.
     */
    <T extends @Nullable Object> Supplier<T> wrapSupplier(Supplier<T> work);

    /**
     * Commits the transaction and unbinds it from the current thread. If this handle joined a transaction or has none,
     * only unbinds it. The transaction aborts if a handle from a {@link Assent#begin} inside it has not ended.
     *
     * @return the branches that will commit but have not acknowledged the commit yet
     * @throws TransactionAbortedException if the transaction aborted
     * @throws OutcomeUnknownException if the coordinator did not answer in time
     * @throws HeuristicOutcomeException if a branch was completed heuristically
     * @throws IllegalStateException if this handle has already ended, or did not come from {@link Assent#begin}
     */
    List<BranchId> commit();

    /**
     * Rolls back the transaction and unbinds it from the current thread. The transaction cannot commit afterward, even
     * if the coordinator is unreachable. If this handle joined a transaction, marks that transaction rollback-only.
     * Work that ran without a transaction is kept.
     *
     * @throws HeuristicOutcomeException if another client has already committed the transaction
     * @throws IllegalStateException if this handle has already ended, did not come from {@link Assent#begin}, or joined
     *     a transaction whose commit has been requested
     */
    void rollback();

    /**
     * Rolls back the transaction unless a commit or rollback has been requested. Then unbinds it from the current
     * thread, even if another thread ended it. Also unbinds any transaction that began later on this thread and is
     * still bound.
     *
     * @throws IllegalStateException if a rollback is needed and {@link #rollback} throws
     */
    @Override
    void close();

    /**
     * Commits like {@link #commit}, without blocking.
     *
     * @return a stage that completes on an SDK callback thread, and fails only with the exceptions of {@link #commit}
     * @throws IllegalStateException if this handle has already ended, or did not come from {@link Assent#begin}
     */
    CompletionStage<List<BranchId>> commitAsync();

    /**
     * Rolls back like {@link #rollback}, without blocking.
     *
     * @return a stage that completes on an SDK callback thread
     * @throws IllegalStateException if this handle has already ended, or did not come from {@link Assent#begin}
     */
    CompletionStage<@Nullable Void> rollbackAsync();
}
