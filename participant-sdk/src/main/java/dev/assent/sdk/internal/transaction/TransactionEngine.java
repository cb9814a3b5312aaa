package dev.assent.sdk.internal.transaction;

import dev.assent.api.AbortReason;
import dev.assent.api.BranchId;
import dev.assent.api.RollbackReason;
import dev.assent.protocol.AbortCause;
import dev.assent.protocol.fault.FaultPoint;
import dev.assent.sdk.CommitProtocol;
import dev.assent.sdk.CoordinatorUnavailableException;
import dev.assent.sdk.GlobalTransaction;
import dev.assent.sdk.HeuristicOutcomeException;
import dev.assent.sdk.Receipt;
import dev.assent.sdk.TransactionAbortedException;
import dev.assent.sdk.TransactionOptions;
import dev.assent.sdk.TransactionalWork;
import dev.assent.sdk.internal.concurrent.MonotonicClock;
import dev.assent.sdk.internal.concurrent.StackReserve;
import dev.assent.sdk.internal.context.CallSite;
import dev.assent.sdk.internal.context.TccInvocation;
import dev.assent.sdk.internal.context.TransactionContext;
import dev.assent.sdk.internal.fault.FaultHook;
import dev.assent.sdk.internal.transaction.BeginThrottle.Permit;
import dev.assent.sdk.internal.transaction.DefaultGlobalTransaction.Role;
import dev.assent.sdk.spi.TransactionTracer;
import dev.assent.sdk.spi.TransactionTracer.Span;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Runs work in transactions for every API style. {@link PropagationAction} selects the transaction, and
 * {@link TransactionCompleter} ends the transactions that this class begins. {@link AsyncTransactionEngine} does the
 * same for asynchronous work.
 */
public final class TransactionEngine {
    private static final Duration BEGIN_TIMEOUT_MARGIN = Duration.ofSeconds(1);
    private static final AbortCause THROTTLED = AbortCause.of(
            AbortReason.OVERLOADED,
            "the work did not run, because participants refused recent transactions of this call site and too many are"
                    + " still running. Retry later");

    private final TransactionCompleter.InitiatorSource initiators;
    private final Timeouts timeouts;
    private final FaultHook faults;
    private final TransactionCompleter completer;
    private final SpringConnectionCheck spring;
    private final TransactionTracer tracer;
    private final BeginThrottle throttle = new BeginThrottle(new MonotonicClock()::nowNanos);

    /**
     * The maximum times that callers wait.
     *
     * @param begin the wait for a transaction ID
     * @param outcome the wait for the answer to a commit request or an outcome query
     */
    public record Timeouts(Duration begin, Duration outcome) {}

    public TransactionEngine(
            TransactionCompleter.InitiatorSource initiators,
            Timeouts timeouts,
            FaultHook faults,
            TransactionCompleter completer,
            SpringConnectionCheck spring,
            TransactionTracer tracer) {
        this.tracer = tracer;
        this.initiators = initiators;
        this.timeouts = timeouts;
        this.faults = faults;
        this.completer = completer;
        this.spring = spring;
    }

    TransactionCompleter completer() {
        return completer;
    }

    // ---- entry points ----

    /**
     * Returns the propagation action for work on the current thread.
     *
     * @throws IllegalStateException if the work must not run here
     */
    PropagationAction propagationAction(TransactionOptions options) {
        StackReserve.requireForOperation();
        PropagationAction action = PropagationAction.forLevel(options.propagation());
        if (action == PropagationAction.BEGIN) {
            spring.checkBegin();
        }
        return action;
    }

    public <T extends @Nullable Object, X extends Exception> Receipt<T> transact(
            TransactionOptions options, TransactionalWork<T, X> work) throws X {
        return switch (propagationAction(options)) {
            case BEGIN -> runInNew(beginAndWait(options, true), work);
            case JOIN -> runInJoined(DefaultGlobalTransaction.joined(true), work);
            case NO_TRANSACTION -> {
                DefaultGlobalTransaction none =
                        new DefaultGlobalTransaction(null, new Role.None(true, options.propagation()));
                try (ThreadBinding binding = none.bind()) {
                    yield new Receipt<>(work.run(none), Optional.empty(), false, List.of());
                }
            }
        };
    }

    private <T extends @Nullable Object, X extends Exception> Receipt<T> runInNew(
            DefaultGlobalTransaction transaction, TransactionalWork<T, X> work) throws X {
        T value;
        try (ThreadBinding binding = transaction.bind();
                TransactionTracer.Scope traced = transaction.activateSpan()) {
            value = AsyncReturnTypes.requireFinished(work.run(transaction));
        } catch (Throwable e) {
            transaction.markEnded();
            Throwable rolledBack = rollBackAfter(transaction, e);
            if (rolledBack instanceof HeuristicOutcomeException heuristic) {
                // The work's own exception would imply a rollback.
                heuristic.addSuppressed(e);
                throw heuristic;
            }
            e.addSuppressed(rolledBack);
            throw e;
        }
        transaction.markEnded();
        List<BranchId> pending = completer.commitAndWait(transaction);
        // Inside a Confirm or Cancel, local database work commits only with that method's local transaction.
        boolean isCommitted = TccInvocation.current().isEmpty();
        return new Receipt<>(value, Optional.of(transaction.xid()), isCommitted, pending);
    }

    /**
     * Rolls back after a failure. Returns the abort, or the exception that prevented the rollback, which must not hide
     * the original failure.
     */
    private Throwable rollBackAfter(DefaultGlobalTransaction transaction, Throwable failure) {
        try {
            return completer.awaitAbort(transaction, completer.abortAfterFailure(transaction, failure));
        } catch (RuntimeException | Error unexpected) {
            return unexpected;
        }
    }

    private static <T extends @Nullable Object, X extends Exception> Receipt<T> runInJoined(
            DefaultGlobalTransaction joined, TransactionalWork<T, X> work) throws X {
        try (ThreadBinding binding = joined.bind()) {
            return new Receipt<>(
                    AsyncReturnTypes.requireFinished(work.run(joined)), Optional.of(joined.xid()), false, List.of());
        } catch (Throwable e) {
            joined.scope()
                    .markRollbackOnly(RollbackReason.of(
                            RollbackReason.Kind.WORK_FAILED, "work that joined the transaction failed: " + e, e));
            throw e;
        }
    }

    /** Implements {@code Assent.begin}: returns a handle that stays bound until the current thread ends it. */
    public GlobalTransaction begin(TransactionOptions options) {
        DefaultGlobalTransaction transaction = switch (propagationAction(options)) {
            case BEGIN -> beginAndWait(options, false);
            case JOIN -> DefaultGlobalTransaction.joined(false);
            case NO_TRANSACTION -> new DefaultGlobalTransaction(null, new Role.None(false, options.propagation()));
        };
        return transaction.bindManually();
    }

    // ---- beginning a transaction ----

    private DefaultGlobalTransaction beginAndWait(TransactionOptions options, boolean isManaged) {
        CompletableFuture<DefaultGlobalTransaction> begun = begin(options, isManaged);
        try {
            DefaultGlobalTransaction transaction = TransactionCompleter.await(begun);
            TransactionContext.waitingForThisThread()
                    .ifPresent(outer -> initiators
                            .ifKnown()
                            .ifPresent(driver -> driver.nestedWaits().watch(outer, transaction.scope())));
            return transaction;
        } catch (TransactionAbortedException refused) {
            // The timer thread created the exception.
            throw (TransactionAbortedException) refused.fillInStackTrace();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            AbortCause cause = AbortCause.of(AbortReason.ROLLED_BACK, "the caller stopped waiting for it to begin");
            CompletableFuture<CompletionResult> unused =
                    begun.thenCompose(abandoned -> completer.abort(abandoned, cause));
            throw new CoordinatorUnavailableException("Interrupted while beginning a transaction", e);
        }
    }

    /**
     * Begins a transaction. The future completes immediately if a leased ID is available, and fails with
     * {@link CoordinatorUnavailableException} on timeout.
     */
    CompletableFuture<DefaultGlobalTransaction> begin(TransactionOptions options, boolean isManaged) {
        // A nested transaction must not wait for the one around it.
        CompletableFuture<Permit> admitted = TransactionContext.current().isPresent()
                ? CompletableFuture.completedFuture(throttle.exempt())
                : throttle.admit(CallSite::ofCaller);
        boolean isNested = TransactionContext.isAwaitedByTransaction();
        // Start the span on the calling thread, whose current span is its parent.
        Span span = tracer.start("assent.transaction");
        return admitted.thenCompose(
                permit -> begin(new Role.Initiator(completer, options, isManaged, permit, span), isNested));
    }

    private CompletableFuture<DefaultGlobalTransaction> begin(Role.Initiator role, boolean isNested) {
        TransactionOptions options = role.options();
        Optional<InitiatorDriver> known = initiators.ifKnown();
        return (known.isPresent()
                        ? acquireId(known.get(), options.timeout(), isNested)
                        : connectAndAcquireId(options.timeout(), isNested))
                .thenApply(begun -> createHandle(begun.orElseThrow(this::unavailable), role))
                .whenComplete((transaction, failure) -> {
                    if (failure != null) {
                        role.permit().ended(false);
                        role.span()
                                .end(TransactionCompleter.unwrap(failure)
                                        .getClass()
                                        .getSimpleName());
                    }
                })
                .thenApply(transaction -> {
                    if (role.permit().isRefused()) {
                        // The refusal is an ordinary abort with an ID, so that callers and metrics need no second case.
                        CompletableFuture<CompletionResult> unused = completer.abort(transaction, THROTTLED);
                        throw CompletionResult.exception(transaction.xid(), THROTTLED, null);
                    }
                    return transaction;
                });
    }

    /** Waits until the cluster is known, then acquires a transaction ID. */
    private CompletableFuture<Optional<ProvisionalTransactionId>> connectAndAcquireId(
            Duration timeout, boolean isNested) {
        CompletableFuture<Optional<InitiatorDriver>> driver =
                initiators.whenKnown().thenApply(Optional::of);
        return TransactionCompleter.withTimeout(driver, timeouts.begin, Optional.empty())
                .thenCompose(made -> made.isEmpty()
                        ? CompletableFuture.completedFuture(Optional.<ProvisionalTransactionId>empty())
                        : acquireId(made.get(), timeout, isNested));
    }

    private CompletableFuture<Optional<ProvisionalTransactionId>> acquireId(
            InitiatorDriver driver, Duration timeout, boolean isNested) {
        // The driver applies the same timeout itself. If it begins a transaction after this backstop fires, it rolls
        // that transaction back.
        return TransactionCompleter.withTimeout(
                driver.begin(timeout, timeouts.begin, isNested),
                timeouts.begin.plus(BEGIN_TIMEOUT_MARGIN),
                Optional.empty());
    }

    private DefaultGlobalTransaction createHandle(ProvisionalTransactionId xid, Role.Initiator role) {
        TransactionOptions options = role.options();
        faults.at(FaultPoint.BEGIN_SENT);
        TransactionContext scope = TransactionContext.ofInitiator(
                xid::pin, xid::joinToken, options.protocol() == CommitProtocol.THREE_PHASE, options.timeout());
        scope.setSpan(role.span());
        return new DefaultGlobalTransaction(scope, role);
    }

    private CoordinatorUnavailableException unavailable() {
        return new CoordinatorUnavailableException(
                "Could not begin a transaction within " + timeouts.begin.toMillis() + " ms: "
                        + initiators.unreachableReason(),
                null);
    }
}
