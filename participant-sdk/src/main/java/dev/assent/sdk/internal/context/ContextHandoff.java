package dev.assent.sdk.internal.context;

import dev.assent.sdk.internal.context.TaskTracker.Task;
import io.grpc.Context;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Hands the current transaction to tasks on other threads and tracks those tasks. An unfinished task prevents the
 * commit. So does a failed task, because the application may never see its exception. This applies to the global
 * transaction and to the local transaction of a Try, Confirm or Cancel. Thread-safe.
 */
public final class ContextHandoff {
    private final Optional<TransactionContext> txContext;
    private final Optional<Attempt> within;
    private final Optional<TccInvocation> invocation;
    private final ContextSnapshot snapshot;

    /** A task with a result and a checked exception, to which any functional interface can be adapted. */
    @FunctionalInterface
    public interface Work<T extends @Nullable Object, X extends Exception> {
        T run() throws X;
    }

    private ContextHandoff(
            Optional<TransactionContext> txContext,
            Optional<Attempt> within,
            Optional<TccInvocation> invocation,
            ContextSnapshot snapshot) {
        this.txContext = txContext;
        this.within = within;
        this.invocation = invocation;
        this.snapshot = snapshot;
    }

    /** Captures the transaction, attempt and TCC invocation of the current thread. */
    public static ContextHandoff ofCurrentThread() {
        return of(TransactionContext.current(), Context.current());
    }

    /**
     * Captures the given transaction, or none.
     *
     * @param context the gRPC context that contains the transaction
     */
    public static ContextHandoff of(Optional<TransactionContext> txContext, Context context) {
        ContextSnapshot snapshot;
        try (TransactionMdc.Entry entry =
                txContext.map(it -> TransactionMdc.enter(it.xid())).orElseGet(TransactionMdc::leave)) {
            snapshot = ContextSnapshot.capture(context);
        }
        return new ContextHandoff(
                txContext, txContext.flatMap(it -> it.attemptIn(context)), TccInvocation.boundTo(context), snapshot);
    }

    /** Returns a copy of {@code onto} with the transaction, attempt and TCC invocation of {@code from}. */
    public static Context copyTransactionState(Context from, Context onto) {
        return onto.withValue(TransactionContext.CURRENT, TransactionContext.CURRENT.get(from))
                .withValue(TransactionContext.OPTED_OUT, TransactionContext.OPTED_OUT.get(from))
                .withValue(Attempt.CURRENT, Attempt.CURRENT.get(from))
                .withValue(TccInvocation.CURRENT, TccInvocation.CURRENT.get(from));
    }

    /** Returns the reason that new tasks are rejected, or empty. */
    public Optional<String> rejectionReason() {
        return txContext.flatMap(it -> it.closeReason()
                .or(() -> within.flatMap(Attempt::rejectionReason))
                .map(why -> "the task started too late: transaction " + it.xid() + " no longer accepts work: " + why));
    }

    /**
     * Starts tracking a task in the global transaction and in the TCC invocation. The caller must end each returned
     * task.
     *
     * @throws IllegalStateException if the transaction no longer accepts work
     */
    public List<Task> begin(String name) {
        List<Task> tracked = new ArrayList<>(2);
        txContext.ifPresent(it -> tracked.add(it.taskStarted(name, within)));
        invocation.ifPresent(it -> tracked.add(it.taskStarted(name)));
        return tracked;
    }

    /** Like {@link #begin}, but a transaction that has just closed does not track the task and can still commit. */
    public List<Task> beginIfOpen(String name) {
        List<Task> tracked = new ArrayList<>(2);
        txContext.flatMap(it -> it.taskStartedIfOpen(name, within)).ifPresent(tracked::add);
        invocation.ifPresent(it -> tracked.add(it.taskStarted(name)));
        return tracked;
    }

    /**
     * Wraps work that may run later, on any thread, and more than once. The global transaction tracks each run from its
     * start. If the transaction no longer accepts work then, the wrapper throws {@link IllegalStateException} without
     * running it. A Try, Confirm or Cancel tracks the work from now until its first run ends, because it would
     * otherwise commit silently while the work is still queued.
     */
    public <T extends @Nullable Object, X extends Exception> Work<T, X> wrap(String name, Work<T, X> work) {
        Optional<Task> firstRun = invocation.map(it -> it.taskStarted(name));
        return () -> {
            try {
                return run(begin(name + threadSuffix()), work);
            } catch (Throwable e) {
                firstRun.ifPresent(it -> it.failed(e));
                throw e;
            } finally {
                firstRun.ifPresent(Task::ended);
            }
        };
    }

    /** Describes the current thread. Virtual threads have no name by default. */
    private static String threadSuffix() {
        String thread = Thread.currentThread().getName();
        return thread.isEmpty() ? "" : " on thread " + thread;
    }

    /** Runs tracked work on the current thread and ends its tracking. */
    public <T extends @Nullable Object, X extends Exception> T run(List<Task> tracked, Work<T, X> work) throws X {
        try (ContextSnapshot.Entry entry = snapshot.enter()) {
            return work.run();
        } catch (Throwable e) {
            tracked.forEach(it -> it.failed(e));
            throw e;
        } finally {
            tracked.forEach(Task::ended);
        }
    }
}
