package dev.assent.sdk.internal.transaction;

import dev.assent.api.AbortReason;
import dev.assent.api.TransactionId;
import dev.assent.protocol.AbortCause;
import dev.assent.sdk.AsyncTransactionalWork;
import dev.assent.sdk.HeuristicOutcomeException;
import dev.assent.sdk.Receipt;
import dev.assent.sdk.TransactionAbortedException;
import dev.assent.sdk.TransactionOptions;
import dev.assent.sdk.internal.concurrent.Timers;
import dev.assent.sdk.internal.context.CallSite;
import dev.assent.sdk.internal.context.ContextHandoff;
import dev.assent.sdk.internal.context.ContextSnapshot;
import dev.assent.sdk.internal.context.TaskTracker.Task;
import dev.assent.sdk.internal.context.TccInvocation;
import dev.assent.sdk.internal.context.TransactionContext;
import dev.assent.sdk.internal.transaction.DefaultGlobalTransaction.Role;
import dev.assent.sdk.spi.TransactionTracer;
import io.grpc.Context;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * Runs asynchronous work in transactions without blocking a thread. A transaction ends when the work's stage completes
 * or the transaction times out, whichever is first. A stage that never completes therefore cannot block the caller
 * indefinitely.
 */
public final class AsyncTransactionEngine {
    private static final AbortCause WORK_TIMED_OUT =
            AbortCause.of(AbortReason.TIMEOUT, "the work's stage did not complete before the timeout");

    private final TransactionEngine engine;
    private final TransactionCompleter completer;

    public AsyncTransactionEngine(TransactionEngine engine) {
        this.engine = engine;
        this.completer = engine.completer();
    }

    public <T extends @Nullable Object> CompletionStage<Receipt<T>> transact(
            TransactionOptions options, AsyncTransactionalWork<T> work) {
        try {
            CompletionStage<Receipt<T>> ended = runWithPropagation(options, work);
            // A Confirm or Cancel has no global transaction that tracks this work, but must not commit before the work
            // succeeds.
            TccInvocation.current()
                    .ifPresent(run -> run.trackStage("asynchronous work started at " + CallSite.ofCaller(), ended));
            return ended;
        } catch (IllegalStateException e) {
            CompletableFuture<Receipt<T>> rejected = CompletableFuture.failedFuture(e);
            if (TransactionContext.current().isEmpty()) {
                // The caller may ignore the stage, and a committed Confirm is never retried. Fail the invocation as
                // well.
                TccInvocation.current()
                        .ifPresent(run -> run.trackStage("asynchronous work that was rejected", rejected));
            }
            return rejected;
        }
    }

    private <T extends @Nullable Object> CompletionStage<Receipt<T>> runWithPropagation(
            TransactionOptions options, AsyncTransactionalWork<T> work) {
        return switch (engine.propagationAction(options)) {
            case BEGIN -> begin(options, work);
            case JOIN -> join(DefaultGlobalTransaction.joined(true), work);
            case NO_TRANSACTION -> {
                DefaultGlobalTransaction none =
                        new DefaultGlobalTransaction(null, new Role.None(true, options.propagation()));
                yield receipt(startWork(none, work), Optional.empty());
            }
        };
    }

    // ---- joining a transaction, or running without one ----

    private static <T extends @Nullable Object> CompletionStage<Receipt<T>> join(
            DefaultGlobalTransaction transaction, AsyncTransactionalWork<T> work) {
        List<Task> tasks = ContextHandoff.ofCurrentThread()
                .begin("asynchronous work that joined the transaction at " + CallSite.ofCaller());
        CompletableFuture<T> joined = new CompletableFuture<>();
        CompletableFuture<T> unused = startWork(transaction, work).whenComplete((value, failure) -> {
            if (failure != null) {
                tasks.forEach(it -> it.failed(failure));
            }
            // End the tasks before completing the stage, because a dependent action may commit immediately.
            tasks.forEach(Task::ended);
            completeWith(value, failure, joined);
        });
        return receipt(joined, Optional.of(transaction.xid()));
    }

    private static <T extends @Nullable Object> CompletionStage<Receipt<T>> receipt(
            CompletableFuture<T> running, Optional<TransactionId> transaction) {
        CompletableFuture<Receipt<T>> result = new CompletableFuture<>();
        CompletableFuture<T> unused = running.whenComplete((value, failure) -> {
            if (failure == null) {
                result.complete(new Receipt<>(value, transaction, false, List.of()));
            } else {
                result.completeExceptionally(failure);
            }
        });
        return result;
    }

    /** Starts the work. The result fails with the unwrapped exception of the work or its stage. */
    private static <T extends @Nullable Object> CompletableFuture<T> startWork(
            DefaultGlobalTransaction transaction, AsyncTransactionalWork<T> work) {
        CompletableFuture<T> running = new CompletableFuture<>();
        try (ThreadBinding binding = transaction.bind();
                TransactionTracer.Scope traced = transaction.activateSpan()) {
            CompletionStage<T> stage =
                    Objects.requireNonNull(work.run(transaction), "Asynchronous work must return a stage, not null.");
            CompletionStage<T> unused = stage.whenComplete((value, failure) -> completeWith(value, failure, running));
        } catch (Throwable e) {
            running.completeExceptionally(e);
        }
        return running;
    }

    private static <T extends @Nullable Object> void completeWith(
            T value, @Nullable Throwable failure, CompletableFuture<T> to) {
        if (failure == null) {
            to.complete(value);
        } else {
            to.completeExceptionally(TransactionCompleter.unwrap(failure));
        }
    }

    // ---- beginning a new transaction ----

    private <T extends @Nullable Object> CompletionStage<Receipt<T>> begin(
            TransactionOptions options, AsyncTransactionalWork<T> work) {
        CompletableFuture<DefaultGlobalTransaction> begun = engine.begin(options, true);
        CompletableFuture<Receipt<T>> result = new CompletableFuture<>();
        if (begun.isDone()) {
            // Avoid a thread switch in the common case, in which a leased transaction ID is available.
            runInNew(begun, work, result, false);
            return result;
        }
        ContextSnapshot callerContext = ContextSnapshot.capture(Context.current());
        CompletableFuture<DefaultGlobalTransaction> unused = begun.whenCompleteAsync(
                (transaction, failure) -> {
                    try (ContextSnapshot.Entry entry = callerContext.enter()) {
                        runInNew(begun, work, result, true);
                    } catch (RuntimeException | Error e) {
                        result.completeExceptionally(e);
                    }
                },
                completer.callbacks());
        return result;
    }

    /** @param isDeferred whether the caller already waits for the result, which must then time out even if the work blocks */
    private <T extends @Nullable Object> void runInNew(
            CompletableFuture<DefaultGlobalTransaction> begun,
            AsyncTransactionalWork<T> work,
            CompletableFuture<Receipt<T>> result,
            boolean isDeferred) {
        DefaultGlobalTransaction transaction;
        try {
            transaction = begun.join();
        } catch (RuntimeException e) {
            result.completeExceptionally(TransactionCompleter.unwrap(e));
            return;
        }
        CompletableFuture<T> running = new CompletableFuture<>();
        AtomicBoolean hasEnded = new AtomicBoolean();
        if (isDeferred) {
            scheduleTimeout(transaction, running, hasEnded, result);
        }
        CompletableFuture<T> unusedToo =
                startWork(transaction, work).whenComplete((value, failure) -> completeWith(value, failure, running));
        CompletableFuture<T> unused = running.whenComplete((value, failure) -> {
            if (!hasEnded.compareAndSet(false, true)) {
                return;
            }
            if (failure == null) {
                startCompletion(() -> commit(transaction, value, result), result);
            } else {
                rollBack(transaction, failure, result);
            }
        });
        if (!isDeferred && !running.isDone()) {
            scheduleTimeout(transaction, running, hasEnded, result);
        }
    }

    private <T extends @Nullable Object> void scheduleTimeout(
            DefaultGlobalTransaction transaction,
            CompletableFuture<T> running,
            AtomicBoolean hasEnded,
            CompletableFuture<Receipt<T>> result) {
        // Derive the future from the work's future, so that finishing in time also cancels the timer.
        CompletableFuture<Boolean> inTime = Timers.completeOnTimeout(
                running.handle((value, failure) -> true),
                false,
                Math.max(1, transaction.remaining().toNanos()),
                TimeUnit.NANOSECONDS);
        CompletableFuture<Void> unused = inTime.thenAccept(isInTime -> {
            if (!isInTime && hasEnded.compareAndSet(false, true)) {
                startCompletion(() -> timeOut(transaction, result), result);
            }
        });
    }

    /** Starts the commit or rollback. If starting throws, fails the result, which would otherwise never complete. */
    private static void startCompletion(Runnable ending, CompletableFuture<?> result) {
        try {
            ending.run();
        } catch (RuntimeException | Error e) {
            result.completeExceptionally(e);
        }
    }

    private <T extends @Nullable Object> void commit(
            DefaultGlobalTransaction transaction, T value, CompletableFuture<Receipt<T>> result) {
        transaction.markEnded();
        completer.completeApplicationStage(
                completer.commit(transaction),
                ended -> new Receipt<>(value, Optional.of(transaction.xid()), true, completer.pendingAtReturn(ended)),
                result);
    }

    private <T extends @Nullable Object> void rollBack(
            DefaultGlobalTransaction transaction, Throwable failure, CompletableFuture<Receipt<T>> result) {
        try {
            transaction.markEnded();
            CompletionStage<TransactionAbortedException> unused = completer
                    .toApplicationStage(
                            completer.abortAfterFailure(transaction, failure), CompletionResult::toAbortedException)
                    .whenComplete(
                            (aborted, unexpected) -> fail(result, failure, unexpected == null ? aborted : unexpected));
        } catch (RuntimeException | Error unexpected) {
            fail(result, failure, unexpected);
        }
    }

    /** Fails the result with the work's exception, and adds the rollback's result as a suppressed exception. A heuristic outcome takes precedence. */
    private static void fail(CompletableFuture<?> result, Throwable failure, Throwable rolledBack) {
        boolean isHeuristic = rolledBack instanceof HeuristicOutcomeException;
        Throwable reported = isHeuristic ? rolledBack : failure;
        reported.addSuppressed(isHeuristic ? failure : rolledBack);
        result.completeExceptionally(reported);
    }

    private <T extends @Nullable Object> void timeOut(
            DefaultGlobalTransaction transaction, CompletableFuture<Receipt<T>> result) {
        transaction.markEnded();
        CompletionStage<TransactionAbortedException> unused = completer
                .toApplicationStage(completer.abort(transaction, WORK_TIMED_OUT), CompletionResult::toAbortedException)
                .whenComplete((aborted, unexpected) ->
                        result.completeExceptionally(unexpected == null ? aborted : unexpected));
    }
}
