package dev.assent.sdk;

import dev.assent.api.Outcome;
import dev.assent.api.TransactionId;
import dev.assent.sdk.spi.FrameworkSupport;
import dev.assent.sdk.tcc.Compensable;
import dev.assent.sdk.tcc.Tcc;
import dev.assent.sdk.tcc.TccBuilder;
import io.grpc.ClientInterceptor;
import io.grpc.ServerInterceptor;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;

/**
 * The entry point of the SDK. Create one instance per process, and use it to begin global transactions (as an
 * initiator), to provide resources (as a participant), or both.
 *
 * <p>An initiator:
 *
 * <pre>{@code
 * try (Assent assent = Assent.connect("localhost:7101,localhost:7102,localhost:7103")) {
 *     Channel intercepted = ClientInterceptors.intercept(channel, assent.clientInterceptor());
 *     OrdersBlockingStub orders = OrdersGrpc.newBlockingStub(intercepted);
 *     PaymentsBlockingStub payments = PaymentsGrpc.newBlockingStub(intercepted);
 *     Receipt<Charge> receipt = assent.transact(tx -> {   // commits on return, rolls back on any exception
 *         orders.place(order);
 *         return payments.charge(order);
 *     });
 * }
 * }</pre>
 *
 * <p>A participant:
 *
 * <pre>{@code
 * Assent assent = Assent.builder("inventory")
 *     .coordinators("localhost:7101,localhost:7102,localhost:7103")
 *     .resource("inventory-db", hikariDataSource)
 *     .start();
 * DataSource db = assent.dataSource("inventory-db");     // connections join the current global transaction
 * serverBuilder.intercept(assent.serverInterceptor());   // reads the transaction from each incoming call
 * }</pre>
 *
 * <p>If a remote call has failed or is still open when the work returns, the transaction rolls back, even if the work
 * caught the exception. Assent guarantees atomicity across all branches, but not a global snapshot: a reader of several
 * databases may briefly see the commit of one branch before the commit of another.
 *
 * <p>The protocol is two-phase commit with presumed abort (Mohan, Lindsay and Obermarck, 1986), replicated by Raft.
 * Instances are thread-safe.
 */
public interface Assent extends AutoCloseable {
    /**
     * Creates an instance that begins transactions and has no resources. Returns immediately; an unreachable cluster is
     * reported when a transaction begins.
     *
     * @param coordinators the client addresses of the nodes, as {@code host:port,host:port,…}
     * @throws ConfigurationException if an address is invalid
     */
    static Assent connect(String coordinators) {
        return builder("initiator").coordinators(coordinators).start();
    }

    /**
     * Returns a builder for an instance.
     *
     * @param service the human-readable service name: 1 to 40 characters of a-z, 0-9 and inner dashes
     */
    static AssentBuilder builder(String service) {
        return new AssentBuilder(service);
    }

    /**
     * Runs work in a global transaction with the default options. See {@link #transact(TransactionOptions,
     * TransactionalWork)}.
     */
    default <T extends @Nullable Object, X extends Exception> Receipt<T> transact(TransactionalWork<T, X> work)
            throws X {
        return transact(TransactionOptions.DEFAULT, work);
    }

    /**
     * Runs work once, on the current thread, in a global transaction. Commits if the work returns and rolls back if it
     * throws.
     *
     * <p>By default, the work joins the current transaction if there is one, and the owner of that transaction commits
     * it. See {@link Propagation} for the alternatives.
     *
     * @param options the timeout, propagation level and other options
     * @param work the work to run
     * @return the work's result and the transaction ID
     * @throws X if the work throws it. Any exception from the work is rethrown unchanged, with the abort added as a
     *     suppressed exception
     * @throws TransactionAbortedException if the work returned but the transaction aborted, or if the work did not run
     *     because of overload
     * @throws OutcomeUnknownException if the coordinator did not answer the commit request in time
     * @throws HeuristicOutcomeException if a branch was completed heuristically
     * @throws CoordinatorUnavailableException if the transaction could not begin; the work did not run
     * @throws IllegalStateException if the propagation level rejects the work, or if a transaction must begin and
     *     Spring has already bound a connection to the thread; the work did not run. Also if the work returns an
     *     incomplete future or a reactive publisher; the transaction rolls back. Use {@code transactAsync} for such work
     */
    <T extends @Nullable Object, X extends Exception> Receipt<T> transact(
            TransactionOptions options, TransactionalWork<T, X> work) throws X;

    /**
     * Runs work that has no result, with the default options. See {@link #transact(TransactionOptions,
     * TransactionalWork)}.
     */
    default <X extends Exception> Receipt<@Nullable Void> run(TransactionalAction<X> action) throws X {
        return run(TransactionOptions.DEFAULT, action);
    }

    /** Runs work that has no result. See {@link #transact(TransactionOptions, TransactionalWork)}. */
    @SuppressWarnings("NullAway") // NullAway cannot infer the lambda's nullable type argument
    default <X extends Exception> Receipt<@Nullable Void> run(TransactionOptions options, TransactionalAction<X> action)
            throws X {
        TransactionalWork<@Nullable Void, X> work = transaction -> {
            action.run(transaction);
            return null;
        };
        return transact(options, work);
    }

    /** Begins a transaction with the default options. See {@link #begin(TransactionOptions)}. */
    default GlobalTransaction begin() {
        return begin(TransactionOptions.DEFAULT);
    }

    /**
     * Begins a transaction and binds it to the current thread until this thread commits, rolls back or closes it. The
     * effect depends on the propagation level:
     * <ul>
     *   <li>A new transaction (REQUIRES_NEW, or REQUIRED outside a transaction) commits or rolls back independently. A
     *       suspended transaction then resumes.
     *   <li>A joined transaction (REQUIRED, SUPPORTS or MANDATORY inside a transaction) stays active.
     *       {@link GlobalTransaction#commit} only leaves it, and {@link GlobalTransaction#rollback} marks it
     *       rollback-only.
     *   <li>Without a transaction (NOT_SUPPORTED, or SUPPORTS and NEVER outside a transaction), both methods only end
     *       the section. Completed work is kept.
     * </ul>
     *
     * @throws CoordinatorUnavailableException if the transaction could not begin
     * @throws TransactionAbortedException if the transaction was refused because of overload
     * @throws IllegalStateException if the propagation level rejects the work, or if a transaction must begin and
     *     Spring has already bound a connection to the thread
     */
    GlobalTransaction begin(TransactionOptions options);

    /**
     * Runs asynchronous work with the default options. See {@link #transactAsync(TransactionOptions,
     * AsyncTransactionalWork)}.
     */
    default <T extends @Nullable Object> CompletionStage<Receipt<T>> transactAsync(AsyncTransactionalWork<T> work) {
        return transactAsync(TransactionOptions.DEFAULT, work);
    }

    /**
     * Runs asynchronous work in a global transaction without blocking a thread. Commits when the work's stage completes
     * normally. Rolls back when that stage fails or the transaction times out first.
     *
     * <p>The work starts on the current thread, or on an SDK callback thread if the transaction cannot begin
     * immediately. If the work joins a transaction, that transaction cannot commit until the work's stage completes.
     *
     * <p>This method does not throw. The returned stage fails with the exceptions of {@link #transact}, unwrapped.
     *
     * @return a stage that completes on an SDK callback thread, where dependent actions may block. If no new
     *     transaction began, the thread that completes the work's stage also completes this stage
     */
    <T extends @Nullable Object> CompletionStage<Receipt<T>> transactAsync(
            TransactionOptions options, AsyncTransactionalWork<T> work);

    /**
     * Returns a proxy that applies the {@link GlobalTransactional}, {@link Tcc} and {@link Compensable} annotations of
     * the type and of the target's class. Methods without these annotations are delegated unchanged.
     *
     * <p>An exception from the target is rethrown unchanged, with the abort added as a suppressed exception. Annotated
     * methods can also throw the exceptions of {@link #transact}.
     *
     * @param type an interface, or a class if Byte Buddy ({@code net.bytebuddy:byte-buddy}) is on the class path. A
     *     class proxy delegates only methods; its own fields are uninitialized
     * @param target the object that receives the calls
     * @throws ConfigurationException if the annotations are invalid; it lists every problem
     */
    <T> T proxy(Class<T> type, T target);

    /**
     * Returns a builder that declares a TCC operation in code, as an alternative to {@link Tcc} and
     * {@link Compensable}.
     *
     * <pre>{@code
     * TccFunction<Order, Integer, SQLException> hold = assent.tcc("stock.hold", Order.class)
     *     .confirm(shelf::take)
     *     .cancel(shelf::putBack)
     *     .build(Integer.class, shelf::hold);
     *
     * int left = hold.apply(order);   // inside a global transaction
     * }</pre>
     *
     * @param name the operation name that is stored with each TCC branch. It must be the same in all instances and
     * releases that may complete each other's branches
     * @param argument the argument type of Try, Confirm and Cancel; use a record to pass several values
     */
    <A> TccBuilder<A> tcc(String name, Class<A> argument);

    /**
     * Returns an executor that runs each task with the transaction and log context (MDC) of the submitting thread. A
     * task that is submitted outside a transaction runs without one.
     *
     * <p>The transaction cannot commit while a task is queued or running. A task that throws, or a {@code FutureTask}
     * that fails, marks the transaction rollback-only. The executor cannot detect failures of
     * {@code CompletableFuture.runAsync} and {@code supplyAsync}. For those methods, use {@link GlobalTransaction#wrap}
     * and a plain executor.
     *
     * <p>After the transaction ends, the executor rejects its new tasks. Queued tasks still run, so that threads
     * waiting for them do not hang, but they cannot get connections or make calls in the transaction.
     *
     * @param executor the executor that runs the tasks
     */
    Executor wrap(Executor executor);

    /**
     * Returns an executor service that runs each task in the transaction of the submitting thread, like
     * {@link #wrap(Executor)}. Canceling a task before it starts does not prevent the commit. A task that is still
     * queued when the transaction ends does not run, and its future fails with the reason.
     *
     * @param executor the service that runs the tasks; shutting down the wrapper also shuts down this service
     */
    ExecutorService wrap(ExecutorService executor);

    /**
     * Returns the outcome of a transaction that any process began. If this instance has requested the commit or
     * rollback, waits for the answer to that request.
     *
     * <p>Query only transactions that should have ended. The cluster does not know a transaction that has not used a
     * resource yet. With TLS, it reports that transaction as undecided. Without TLS, it reports it as aborted, and
     * aborts it to keep that answer true. The query does not affect any other transaction.
     *
     * @return the outcome, or empty if the transaction is not decided yet
     * @throws OutcomeUnknownException if no coordinator answered in time, or the cluster no longer retains the outcome
     */
    Optional<Outcome> outcome(TransactionId xid);

    /**
     * Waits until every branch of a transaction has committed, or the transaction has another outcome. Call this method
     * before you read a transaction's changes if {@link Receipt#pending()} is not empty. Any process may call it, but
     * like {@link #outcome}, only for a transaction that should have ended.
     *
     * @param timeout the maximum time to wait
     * @return the outcome, or empty if the timeout passed first. {@link Outcome#COMMITTED} means that every branch has
     *     committed
     * @throws OutcomeUnknownException if the cluster does not retain the outcome, or the thread was interrupted
     * @throws IllegalStateException if this instance began the transaction and has not ended it
     */
    Optional<Outcome> awaitCompletion(TransactionId xid, Duration timeout);

    /**
     * Waits until the branches that are currently in doubt in this instance's resources have completed. Such branches
     * may remain from before a restart. Only branches under the current resource names are considered.
     *
     * <p>Call this method after startup and before you change a schema or need a lock. In-doubt branches keep their
     * locks, and only a started instance can complete them. H2 loses their table locks when the database is reopened,
     * so {@code ALTER TABLE} silently discards their work.
     *
     * @param timeout the maximum time to wait. If no branch is in doubt, the method returns immediately, even without a
     *     coordinator
     * @throws IllegalStateException if branches are still in doubt after the timeout; the message lists them
     */
    void awaitRecovered(Duration timeout);

    /**
     * Returns the data source of a resource. Inside a global transaction, its connections are handles to one branch.
     * Outside, they are connections from the pool, which refuse to write for a transaction that begins later. See also {@link AssentBuilder#requireTransaction}.
     *
     * @param resource the name that was passed to {@link AssentBuilder#resource} or {@link AssentBuilder#xaResource}
     * @return the same object on every call
     * @throws IllegalArgumentException if no resource has this name
     */
    DataSource dataSource(String resource);

    /**
     * Returns the gRPC client interceptor. It sends the current transaction with every call and reads the call report,
     * which lists the branches that the call used, from the response.
     */
    ClientInterceptor clientInterceptor();

    /**
     * Returns the gRPC server interceptor, which runs each call in the transaction that the call carries. Make it the
     * outermost interceptor by passing it last to {@code ServerBuilder.intercept}. Interceptors that use the
     * transaction or convert exceptions to statuses must run inside it.
     */
    ServerInterceptor serverInterceptor();

    /** Returns the entry points for integrations with HTTP libraries and dependency injection frameworks. */
    FrameworkSupport frameworkSupport();

    /**
     * Shuts down this instance. First waits for the answers to pending commit requests. Rolls back the other
     * transactions that this instance began, and all unprepared branches. Then waits for in-doubt branches. Branches
     * that do not complete in time stay prepared until another instance, or this service after a restart, recovers
     * them.
     *
     * <p>Takes at most twice {@link AssentBuilder#closeTimeout}, plus 2 s if no coordinator acknowledges the
     * disconnect. An unresponsive database can delay it further. If no coordinator is reachable, this method does not
     * wait for rollbacks. It still waits one {@code closeTimeout} for pending commits and in-doubt branches, because a
     * coordinator may return. Idempotent.
     */
    @Override
    void close();
}
