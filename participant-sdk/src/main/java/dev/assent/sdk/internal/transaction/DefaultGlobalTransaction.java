package dev.assent.sdk.internal.transaction;

import dev.assent.api.AbortReason;
import dev.assent.api.BranchId;
import dev.assent.api.Outcome;
import dev.assent.api.RollbackReason;
import dev.assent.api.TransactionId;
import dev.assent.protocol.AbortCause;
import dev.assent.sdk.AttemptedWork;
import dev.assent.sdk.GlobalTransaction;
import dev.assent.sdk.Propagation;
import dev.assent.sdk.TransactionAbortedException;
import dev.assent.sdk.TransactionOptions;
import dev.assent.sdk.internal.context.CallSite;
import dev.assent.sdk.internal.context.ContextHandoff;
import dev.assent.sdk.internal.context.SpringSessions;
import dev.assent.sdk.internal.context.TaskTracker.Task;
import dev.assent.sdk.internal.context.TransactionContext;
import dev.assent.sdk.spi.TransactionTracer;
import dev.assent.sdk.spi.TransactionTracer.Span;
import io.grpc.Context;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The implementation of {@link GlobalTransaction}. Thread-safe. */
public final class DefaultGlobalTransaction implements GlobalTransaction {
    private static final Logger LOG = LoggerFactory.getLogger(GlobalTransaction.class);
    /** The handle that the innermost API call passed to the running work. */
    static final Context.Key<DefaultGlobalTransaction> CURRENT_HANDLE = Context.key("assent-given");

    private final @Nullable TransactionContext scope;
    private final Role role;
    private final AtomicBoolean ended = new AtomicBoolean();
    private final AtomicBoolean commitClaimed = new AtomicBoolean();
    private final AtomicBoolean endObserved = new AtomicBoolean();
    /** The thread binding, if this handle came from {@code Assent.begin()}. */
    private volatile @Nullable ManualThreadBinding binding;

    /** The transactions that were open around this manual handle when it began. */
    private volatile List<ContextHandoff> enclosing = List.of();

    /** The tasks that keep the enclosing transactions from committing until this manual handle has ended. */
    private volatile List<Task> enclosingTasks = List.of();

    /** The relationship of a handle to its transaction, which determines how the handle may end it. */
    sealed interface Role {
        /** Returns whether the SDK ends the handle when the work returns, so that the application must not end it. */
        default boolean isManaged() {
            return false;
        }

        /** The handle began the transaction, and ending the handle commits or rolls back. */
        record Initiator(
                TransactionCompleter completer,
                TransactionOptions options,
                boolean isManaged,
                BeginThrottle.Permit permit,
                Span span)
                implements Role {}

        /** The handle joined an existing transaction, which continues after the handle ends. */
        record Joined(boolean isManaged) implements Role {}

        /** The transaction arrived with a remote call, and only its initiator can end it. */
        record Remote() implements Role {}

        /** The work runs without a transaction. Every propagation level except SUPPORTS explicitly opts out. */
        record None(boolean isManaged, Propagation level) implements Role {}
    }

    DefaultGlobalTransaction(@Nullable TransactionContext scope, Role role) {
        this.scope = scope;
        this.role = role;
    }

    /** Implements {@link GlobalTransaction#current()}. */
    public static Optional<DefaultGlobalTransaction> current() {
        return TransactionContext.currentOpen().map(scope -> handleIn(Context.current(), scope));
    }

    /** Returns the handle that work in the gRPC context has to the transaction. */
    static DefaultGlobalTransaction handleIn(Context context, TransactionContext scope) {
        DefaultGlobalTransaction handle = CURRENT_HANDLE.get(context);
        return handle != null && handle.scope == scope
                ? handle
                : new DefaultGlobalTransaction(scope, new Role.Remote());
    }

    /** Implements {@link GlobalTransaction#required()}. */
    public static DefaultGlobalTransaction required() {
        return current().orElseThrow(() -> {
            // A transaction that is ending may be waiting for this work, so mark it rollback-only.
            Optional<String> unused = TransactionContext.current().flatMap(TransactionContext::rejectLateWork);
            return PropagationAction.transactionRequired();
        });
    }

    /**
     * Returns a handle that joins the current transaction.
     *
     * @param isManaged whether the SDK ends the handle when the work returns
     * @throws IllegalStateException if the thread has no active transaction
     */
    static DefaultGlobalTransaction joined(boolean isManaged) {
        return new DefaultGlobalTransaction(required().scope(), new Role.Joined(isManaged));
    }

    @Override
    public boolean hasTransaction() {
        return scope != null;
    }

    @Override
    public TransactionId xid() {
        return scope().xid();
    }

    @Override
    public Duration remaining() {
        return scope().remaining();
    }

    @Override
    public void setRollbackOnly() {
        setRollbackOnly("setRollbackOnly was called");
    }

    @Override
    public void setRollbackOnly(String reason) {
        scope().setRollbackOnly(reason);
    }

    @Override
    public void markCallFailed(Throwable failure) {
        scope().markCallFailed(failure);
    }

    @Override
    public Optional<RollbackReason> rollbackOnlyReason() {
        return scope().rollbackOnlyReason();
    }

    @Override
    public void afterCommit(Runnable work) {
        scope().afterCommit(Objects.requireNonNull(work));
    }

    @Override
    public void beforeCompletion(Runnable work) {
        Objects.requireNonNull(work);
        ContextHandoff here = ContextHandoff.of(Optional.of(scope()), ManualThreadBinding.cover(context()));
        scope().beforeCompletion(() -> here.run(List.of(), () -> {
            work.run();
            return true;
        }));
    }

    @Override
    public void afterCompletion(Consumer<Outcome> work) {
        scope().afterCompletion(Objects.requireNonNull(work));
    }

    @Override
    public void voteEarly() {
        scope().voteEarly();
    }

    // ---- attempts ----

    @Override
    public <T extends @Nullable Object, X extends Exception> T attempt(AttemptedWork<T, X> work) throws X {
        try {
            ContextHandoff.Work<T, X> plain = work::run;
            return scope().attempt(
                            ManualThreadBinding.cover(context()),
                            SpringConnectionCheck.HAS_SPRING ? SpringSessions.isolate(scope(), plain) : plain);
        } finally {
            ManualThreadBinding.closeEnded();
        }
    }

    // ---- other threads ----

    @Override
    public Runnable wrap(Runnable work) {
        ContextHandoff.Work<Boolean, RuntimeException> wrapped = wrapped(() -> {
            work.run();
            return true;
        });
        return wrapped::run;
    }

    @Override
    public <T extends @Nullable Object> Callable<T> wrap(Callable<T> work) {
        ContextHandoff.Work<T, Exception> wrapped = wrapped(work::call);
        return wrapped::run;
    }

    @Override
    public <T extends @Nullable Object> Supplier<T> wrapSupplier(Supplier<T> work) {
        ContextHandoff.Work<T, RuntimeException> wrapped = wrapped(work::get);
        return wrapped::run;
    }

    private <T extends @Nullable Object, X extends Exception> ContextHandoff.Work<T, X> wrapped(
            ContextHandoff.Work<T, X> work) {
        return ContextHandoff.of(Optional.ofNullable(scope), context())
                .wrap("work wrapped at " + CallSite.ofCaller(), work);
    }

    // ---- commit and rollback ----

    @Override
    public List<BranchId> commit() {
        claimManualEnd("commit");
        try {
            return role instanceof Role.Initiator begun ? begun.completer().commitAndWait(this) : List.of();
        } finally {
            unbind();
        }
    }

    @Override
    public void rollback() {
        claimManualEnd("rollback");
        try {
            if (role instanceof Role.Initiator begun) {
                TransactionAbortedException aborted = begun.completer().awaitAbort(this, rollBackAsInitiator(begun));
                LOG.debug("{}", aborted.getMessage());
            } else {
                markJoinedRollbackOnly();
            }
        } finally {
            unbind();
        }
    }

    @Override
    public void close() {
        try {
            if (!ended.get()) {
                rollback();
            }
        } finally {
            ManualThreadBinding bound = binding;
            if (bound != null) {
                leaveIfResumed();
                bound.endWithInner();
            }
        }
    }

    @Override
    public CompletionStage<List<BranchId>> commitAsync() {
        claimManualEnd("commit");
        try {
            return role instanceof Role.Initiator begun
                    ? begun.completer()
                            .toApplicationStage(begun.completer().commit(this), begun.completer()::pendingAtReturn)
                    : CompletableFuture.completedStage(List.of());
        } finally {
            unbind();
        }
    }

    @Override
    public CompletionStage<@Nullable Void> rollbackAsync() {
        claimManualEnd("rollback");
        try {
            if (role instanceof Role.Initiator begun) {
                return begun.completer().toApplicationStage(rollBackAsInitiator(begun), result -> {
                    result.requireAborted();
                    return null;
                });
            }
            markJoinedRollbackOnly();
            return CompletableFuture.completedStage(null);
        } finally {
            unbind();
        }
    }

    private CompletableFuture<CompletionResult> rollBackAsInitiator(Role.Initiator begun) {
        begun.completer().warnIfEmpty(scope());
        return begun.completer().abort(this, AbortCause.of(AbortReason.ROLLED_BACK, "rollback was called"));
    }

    private void markJoinedRollbackOnly() {
        if (scope != null) {
            scope.setRollbackOnlyUnlessUndone("work that joined the transaction called rollback");
        }
    }

    private void claimManualEnd(String operation) {
        if (role instanceof Role.Remote) {
            throw new IllegalStateException("Cannot end transaction " + xid()
                    + " here: only the process that began it can end it. Call setRollbackOnly() to force a rollback.");
        }
        if (role instanceof Role.Joined && role.isManaged()) {
            throw new IllegalStateException("Cannot end " + this
                    + " from work that only joined it. Call setRollbackOnly() to force a rollback.");
        }
        if (role.isManaged()) {
            throw new IllegalStateException("Cannot call " + operation + "() on " + this
                    + ": it ends when its work returns. Use Assent.begin() to end a transaction manually.");
        }
        markEnded();
        if (!(role instanceof Role.Joined)) {
            // A joined handle stays tracked until its rollback has marked the transaction.
            enclosingTasks.forEach(Task::ended);
        }
        leaveIfResumed();
    }

    /** Unbinds a resumed transaction before it ends, because the commit would otherwise wait for this thread. */
    private void leaveIfResumed() {
        if (role instanceof Role.Initiator && !role.isManaged()) {
            DefaultTransactionSnapshot.leave(scope());
        }
    }

    void markEnded() {
        if (!ended.compareAndSet(false, true)) {
            throw new IllegalStateException("Cannot end " + this + ": it has already ended.");
        }
    }

    /** Claims the right to either send or cancel the commit request. Only the first caller succeeds. */
    boolean claimCommit() {
        return commitClaimed.compareAndSet(false, true);
    }

    /** Claims the right to report the result to the observer. Only the first caller succeeds. */
    boolean claimObservedEnd() {
        return endObserved.compareAndSet(false, true);
    }

    TransactionContext scope() {
        TransactionContext present = scope;
        if (present == null) {
            throw new IllegalStateException(
                    "This work runs without a transaction, as its propagation level allows. Check"
                            + " GlobalTransaction.hasTransaction() first.");
        }
        return present;
    }

    Role role() {
        return role;
    }

    @Override
    public String toString() {
        return scope == null ? "work outside any transaction" : "transaction " + scope.xid();
    }

    // ---- thread binding ----

    /**
     * Returns the gRPC context for work in this transaction, which is the current context if the transaction is already
     * bound.
     */
    private Context context() {
        return scope != null && TransactionContext.current().orElse(null) == scope
                ? Context.current()
                : contextWithHandle();
    }

    /** Returns a copy of the current gRPC context that contains this transaction and this handle. */
    private Context contextWithHandle() {
        if (role instanceof Role.None none && none.level() == Propagation.SUPPORTS) {
            return Context.current().withValue(CURRENT_HANDLE, this);
        }
        return (scope == null ? TransactionContext.grpcContextWithoutTransaction() : scope.toGrpcContext())
                .withValue(CURRENT_HANDLE, this);
    }

    /** Makes the transaction's span the parent of the application's spans, if this handle began the transaction. */
    TransactionTracer.Scope activateSpan() {
        return (role instanceof Role.Initiator begun ? begun.span() : Span.NONE).activate();
    }

    /** Binds the transaction to the current thread and suspends the previous one until the binding is closed. */
    ThreadBinding bind() {
        return ThreadBinding.of(scope, ManualThreadBinding.cover(contextWithHandle()));
    }

    /**
     * Binds the transaction to the current thread until that thread ends it.
     *
     * <p><b>Invariant.</b> A transaction does not commit while a handle that began inside it is open, even if other
     * manual handles were between the two. That handle's work may have stopped halfway, and it has received all later
     * work of the thread.
     */
    DefaultGlobalTransaction bindManually() {
        List<ContextHandoff> around = new ArrayList<>();
        DefaultGlobalTransaction outer = CURRENT_HANDLE.get();
        if (outer != null && !outer.ended.get()) {
            around.addAll(outer.enclosing);
            around.removeIf(it -> it.rejectionReason().isPresent());
        }
        if (current().isPresent()) {
            around.add(ContextHandoff.ofCurrentThread());
        }
        List<Task> tasks = new ArrayList<>();
        for (ContextHandoff each : around) {
            try {
                tasks.addAll(each.begin(
                        "the work of begin() at " + CallSite.ofCaller() + ", which needs commit() or close(),"));
            } catch (IllegalStateException e) {
                LOG.debug("The enclosing work has already failed or ended: {}", e.getMessage());
            }
        }
        enclosing = around;
        enclosingTasks = tasks;
        binding = new ManualThreadBinding(scope, contextWithHandle());
        return this;
    }

    private void unbind() {
        enclosingTasks.forEach(Task::ended);
        ManualThreadBinding bound = binding;
        if (bound != null) {
            bound.end();
        }
    }
}
