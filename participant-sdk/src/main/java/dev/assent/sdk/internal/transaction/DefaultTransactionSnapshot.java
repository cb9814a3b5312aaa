package dev.assent.sdk.internal.transaction;

import dev.assent.sdk.GlobalTransaction;
import dev.assent.sdk.TransactionSnapshot;
import dev.assent.sdk.internal.context.ContextHandoff;
import dev.assent.sdk.internal.context.TaskTracker.Task;
import dev.assent.sdk.internal.context.TccInvocation;
import dev.assent.sdk.internal.context.TransactionContext;
import dev.assent.sdk.internal.context.TransactionMdc;
import io.grpc.Context;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * The implementation of {@link TransactionSnapshot}.
 *
 * <p><b>Invariant.</b> Work in a resumed transaction commits with that transaction or not at all. While the transaction is
 * open, the resuming thread counts as one of its tasks. After that, the closed context stays bound and rejects the work.
 *
 * <p>Suspending and resuming need not nest. Each switch therefore derives its gRPC context from the thread's <em>base</em>,
 * the context below earlier switches, and copies only the SDK's keys. A pooled thread thus accumulates nothing, and never
 * inherits the cancellation of another thread's call. A thread that returns to its own binding gets the original context
 * back, because the code that attached that context will detach it.
 */
public final class DefaultTransactionSnapshot implements TransactionSnapshot {
    private static final Context.Key<Switch> SWITCH = Context.key("assent-switch");

    private final Context context;
    private final Optional<TransactionContext> scope;

    /** A context that a suspend or resume has attached to a thread. Contexts that derive from it inherit this record. */
    private record Switch(
            Thread thread,
            AtomicReference<Context> attached,
            Context base,
            Optional<TransactionContext> scope,
            List<Task> tasks) {}

    private DefaultTransactionSnapshot(Context context) {
        this.context = context;
        this.scope = TransactionContext.boundTo(context);
    }

    /** Implements {@link TransactionSnapshot#capture()}. */
    public static DefaultTransactionSnapshot capture() {
        return new DefaultTransactionSnapshot(Context.current());
    }

    /** Implements {@link TransactionSnapshot#suspend()}. */
    public static TransactionSnapshot suspend() {
        return new DefaultTransactionSnapshot(Context.ROOT).resume();
    }

    @Override
    public Optional<GlobalTransaction> transaction() {
        return scope.map(it -> DefaultGlobalTransaction.handleIn(context, it));
    }

    @Override
    public TransactionSnapshot resume() {
        DefaultTransactionSnapshot replaced = capture();
        if (replaced.context == context) {
            return replaced;
        }
        Context base = baseOf(replaced.context);
        Optional<TccInvocation> enclosing = TccInvocation.boundTo(base);
        if (enclosing.isPresent() && !enclosing.equals(TccInvocation.boundTo(context))) {
            throw new IllegalStateException(enclosing.get().name()
                    + " cannot suspend its transaction. A TCC method may be rolled back and retried, which would repeat"
                    + " independent work. Run that work before or after the method.");
        }
        replaced.scope.filter(it -> it != scope.orElse(null)).ifPresent(TransactionContext::markSuspended);
        boolean isOwnBinding = switchAt(context) == null && baseOf(context) == base && !isClosed();
        attach(context == base || isOwnBinding ? context : derive(base));
        return replaced;
    }

    private boolean isClosed() {
        return scope.flatMap(TransactionContext::closeReason).isPresent();
    }

    private Context derive(Context base) {
        Switch marker = new Switch(Thread.currentThread(), new AtomicReference<>(), base, scope, startTasks());
        Context derived = ContextHandoff.copyTransactionState(context, base)
                .withValues(
                        DefaultGlobalTransaction.CURRENT_HANDLE,
                        DefaultGlobalTransaction.CURRENT_HANDLE.get(context),
                        SWITCH,
                        marker);
        marker.attached.set(derived);
        return derived;
    }

    private List<Task> startTasks() {
        ContextHandoff handoff = ContextHandoff.of(scope, context);
        try {
            // A late resume alone must not abort the transaction: a framework also resumes for code that does no work.
            return handoff.rejectionReason().isPresent()
                    ? List.of()
                    : handoff.beginIfOpen(
                            "work resumed on thread " + Thread.currentThread().getName());
        } catch (IllegalStateException closedMeanwhile) {
            return List.of();
        }
    }

    private static void attach(Context next) {
        Switch left = switchAt(next.attach());
        TransactionMdc.Entry unused = TransactionContext.boundTo(next)
                .map(it -> TransactionMdc.enter(it.xid()))
                .orElseGet(TransactionMdc::leave);
        if (left != null) {
            left.tasks.forEach(Task::ended);
        }
    }

    /** Removes a transaction that this thread is about to end, if the thread has resumed it. */
    static void leave(TransactionContext ending) {
        Switch current = switchAt(Context.current());
        if (current != null && current.scope.orElse(null) == ending) {
            attach(current.base);
        }
    }

    /** Returns whether the current thread's work reached the transaction through a resume. */
    static boolean isResumed(TransactionContext scope) {
        Switch inherited = SWITCH.get();
        return inherited != null && inherited.scope.orElse(null) == scope;
    }

    /** Returns the switch by which this thread attached exactly this context, or null. */
    private static @Nullable Switch switchAt(Context context) {
        Switch found = SWITCH.get(context);
        return found != null && found.attached.get() == context && found.thread == Thread.currentThread()
                ? found
                : null;
    }

    /** Returns the context below this thread's switch or manual binding. An enclosing transaction is part of the base. */
    private static Context baseOf(Context context) {
        Switch current = switchAt(context);
        if (current != null) {
            return current.base;
        }
        Context below = ManualThreadBinding.below(context);
        return below == context || TransactionContext.boundTo(below).isPresent() ? below : baseOf(below);
    }
}
