package dev.assent.sdk.internal.context;

import dev.assent.api.Outcome;
import dev.assent.api.ResourceName;
import dev.assent.api.RollbackReason;
import dev.assent.api.RollbackReason.Kind;
import dev.assent.api.TransactionId;
import io.grpc.Context;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * One invocation of a Try, Confirm or Cancel method. Connections that the method obtains from the resource's data
 * source belong to the invocation's local transaction, with or without an enclosing global transaction. All its work
 * therefore commits or rolls back together. Thread-safe.
 */
public final class TccInvocation {
    static final Context.Key<TccInvocation> CURRENT = Context.key("assent-local-work");

    private final ResourceName resource;
    private final String name;
    private final ConnectionSource connections;
    private final TaskTracker tasks = new TaskTracker();
    private final CompletionCallbacks callbacks = new CompletionCallbacks();
    private volatile @Nullable RollbackReason failure;
    private volatile boolean isCommitted;

    /** Supplies connections of one local transaction. */
    @FunctionalInterface
    public interface ConnectionSource {
        Connection take() throws SQLException;
    }

    /** @param name a human-readable name of the invocation */
    public TccInvocation(ResourceName resource, String name, ConnectionSource connections) {
        this.resource = resource;
        this.name = name;
        this.connections = connections;
    }

    /** Returns the invocation that the current thread runs in, or empty. */
    public static Optional<TccInvocation> current() {
        return Optional.ofNullable(CURRENT.get());
    }

    /** Returns the invocation bound to the gRPC context, or empty. */
    public static Optional<TccInvocation> boundTo(Context context) {
        return Optional.ofNullable(CURRENT.get(context));
    }

    /** Returns the human-readable name of this invocation. */
    public String name() {
        return name;
    }

    /** Starts tracking a task on another thread. The invocation must not commit until the task has ended. */
    TaskTracker.Task taskStarted(String task) {
        return tasks.started(task, Optional.empty(), this::failed);
    }

    /** Tracks a task that ends when the given stage completes. */
    public void trackStage(String task, CompletionStage<?> stage) {
        TaskTracker.Task started = taskStarted(task);
        CompletionStage<?> unused = stage.whenComplete((value, thrown) -> {
            if (thrown != null) {
                started.failed(thrown);
            }
            started.ended();
        });
    }

    private synchronized void failed(RollbackReason reason) {
        failure = failure == null ? reason : failure;
    }

    /**
     * Waits briefly for tasks on other threads that are about to end. Call this after the TCC method has returned.
     *
     * @throws IllegalStateException if a task is still running or has failed, because the invocation would commit
     *     without it
     */
    public void awaitTasks() {
        Optional<RollbackReason> running = tasks.ended().join();
        Optional.ofNullable(failure)
                .or(() -> running)
                .map(RollbackReason::detail)
                .ifPresent(why -> {
                    throw new IllegalStateException(
                            name + " is rolled back because a task that it started did not complete: " + why
                                    + ". Wait for such tasks before the method returns, and propagate their"
                                    + " exceptions");
                });
    }

    /**
     * Records that the local transaction has committed. Without this call the invocation counts as rolled back, and a
     * retry may have replaced it.
     */
    public void markCommitted() {
        isCommitted = true;
    }

    /** Registers a callback for the outcome of the local transaction of a Confirm or Cancel. */
    public void afterCompletion(Consumer<Outcome> callback) {
        callbacks.addAfter(callback, () -> true);
    }

    /** Passes the outcome of the local transaction to the callbacks. */
    public void completed(TransactionId xid, Outcome outcome, Executor executor) {
        if (callbacks.awaitsOutcome()) {
            executor.execute(() -> callbacks.runAfter(xid, outcome));
        }
    }

    boolean isCommitted() {
        return isCommitted;
    }

    /** Wraps an afterCommit callback so that it runs only if this invocation has committed. */
    Runnable onlyIfCommitted(Runnable work) {
        return () -> {
            if (isCommitted) {
                work.run();
            }
        };
    }

    /** Returns the gRPC context with this invocation bound to it. */
    public Context bindTo(Context context) {
        return context.withValue(CURRENT, this);
    }

    Connection connection(ResourceName requested) throws SQLException {
        if (!requested.equals(resource)) {
            // The invocation may be retried, which would repeat its work in the other resource.
            String why =
                    name + " belongs to resource " + resource + " and cannot get a connection of resource " + requested
                            + ", because that work would not roll back with it. Make that work a separate operation,"
                            + " or do it before or after the call";
            TransactionContext.current()
                    .ifPresent(txContext -> txContext.markRollbackOnly(RollbackReason.of(Kind.WORK_REJECTED, why)));
            throw new SQLException(why);
        }
        return connections.take();
    }
}
