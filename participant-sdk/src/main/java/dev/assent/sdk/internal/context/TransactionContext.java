package dev.assent.sdk.internal.context;

import dev.assent.api.AbortReason;
import dev.assent.api.BranchId;
import dev.assent.api.Outcome;
import dev.assent.api.ResourceName;
import dev.assent.api.RollbackReason;
import dev.assent.api.RollbackReason.Kind;
import dev.assent.api.TransactionId;
import dev.assent.protocol.CallCounts;
import dev.assent.protocol.DatabaseError;
import dev.assent.protocol.initiator.CallReport;
import dev.assent.protocol.rpc.JoinKey;
import dev.assent.sdk.internal.branch.BranchDriver;
import dev.assent.sdk.internal.branch.LocalBranch;
import dev.assent.sdk.internal.concurrent.CoordinatorLink;
import dev.assent.sdk.internal.concurrent.Timers;
import dev.assent.sdk.internal.context.OutboundCallTracker.TrackedCall;
import dev.assent.sdk.internal.context.UsedBranches.ResourceKey;
import dev.assent.sdk.spi.TransactionTracer.Span;
import io.grpc.Context;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The state of one global transaction in one process: the whole transaction at the initiator, or one inbound call at a
 * participant. The context records the outbound calls, branches, attempts and tasks. Its call report decides whether
 * the transaction may commit.
 *
 * <p><b>Lifecycle.</b> A context is first <em>open</em>. Once <em>closed</em>, it rejects new work and waits for
 * enlistments and running tasks; work that arrives now marks the transaction rollback-only. Once <em>released</em>, its
 * report is final and its branches may vote. Work after that point would be missing from the report of a transaction
 * that may already be committing, so it is rejected.
 *
 * <p><b>Locking.</b> Thread-safe. Checking that the context is open and registering new work happen under one lock, so
 * no work can slip in after the close. The lock order is: this context, {@link AttemptManager}, then the individual
 * collections. No lock is held while waiting for a database.
 */
public final class TransactionContext {
    static final Context.Key<TransactionContext> CURRENT = Context.key("assent-transaction");
    static final Context.Key<Boolean> OPTED_OUT = Context.keyWithDefault("assent-opted-out", false);
    private static final Context.Key<TransactionContext> SUSPENDED = Context.key("assent-suspended");
    private static final Context.Key<Thread> SUSPENDED_BY = Context.key("assent-suspended-by");

    private final Object lock = new Object();
    private final Supplier<TransactionId> xid;
    private final String callPath;
    private final boolean isThreePhase;
    private final LongSupplier joinToken;
    private final long deadlineNanos;
    private final OutboundCallTracker calls;
    private final TryNameGenerator tries;
    private final UsedBranches used = new UsedBranches();
    private final TaskTracker tasks = new TaskTracker();
    private final AttemptManager attempts;

    private final CompletionCallbacks callbacks = new CompletionCallbacks();
    private final CompletableFuture<Boolean> outcomeNeeded = new CompletableFuture<>();

    // Guarded by lock.
    private @Nullable String closeReason;
    private boolean hasFailed;
    private boolean votesEarly;
    private boolean hasTried;

    /** Written under {@code lock}. Read without it by connection handles, which hold the lock of their branch. */
    private volatile @Nullable String releaseReason;

    private volatile boolean wasSuspended;
    private volatile @Nullable Throwable callFailure;
    private volatile Span span = Span.NONE;

    private TransactionContext(
            Supplier<TransactionId> xid,
            LongSupplier joinToken,
            String callPath,
            boolean isThreePhase,
            Duration remaining,
            boolean isAttempt) {
        this.xid = xid;
        this.joinToken = joinToken;
        this.callPath = callPath;
        this.isThreePhase = isThreePhase;
        this.calls = new OutboundCallTracker(callPath);
        this.tries = new TryNameGenerator(callPath);
        this.deadlineNanos = System.nanoTime() + remaining.toNanos();
        this.attempts = new AttemptManager(isAttempt, calls, callbacks.afterCommit::add, used, tasks);
    }

    /**
     * Returns the context of a transaction that this process begins.
     *
     * @param xid called only when the ID is about to become visible, because until then the transaction can restart
     *     under another ID
     */
    public static TransactionContext ofInitiator(
            Supplier<TransactionId> xid, LongSupplier joinToken, boolean isThreePhase, Duration timeout) {
        return new TransactionContext(xid, joinToken, "", isThreePhase, timeout, false);
    }

    /** Returns the context of the inbound call with the given headers. */
    public static TransactionContext ofCall(TransactionHeaders headers) {
        return new TransactionContext(
                headers::xid,
                headers::token,
                headers.call(),
                headers.isThreePhase(),
                headers.remaining(),
                headers.isAttempt());
    }

    /** Returns the join token, or 0 without TLS. Like {@link #xid}, this fixes the ID. The token must never be logged. */
    public long joinToken() {
        return joinToken.getAsLong();
    }

    // ---- thread binding ----

    /** Returns the context bound to the current thread, even if it is closed. */
    public static Optional<TransactionContext> current() {
        return Optional.ofNullable(CURRENT.get());
    }

    /** Returns the context bound to the given gRPC context, even if it is closed. */
    public static Optional<TransactionContext> boundTo(Context context) {
        return Optional.ofNullable(CURRENT.get(context));
    }

    /** Returns the context bound to the current thread, if it still accepts work. */
    public static Optional<TransactionContext> currentOpen() {
        return current().filter(it -> it.closeReason().isEmpty());
    }

    /** Returns whether the application has explicitly chosen to run the current thread's work without a transaction. */
    static boolean isOptedOut() {
        return CURRENT.get() == null && OPTED_OUT.get();
    }

    /** Returns whether this context is bound to the given gRPC context. */
    boolean isIn(Context context) {
        return CURRENT.get(context) == this;
    }

    /** Returns whether this is the context of the inbound call with the given headers. */
    public boolean isOf(TransactionHeaders headers) {
        return callPath.equals(headers.call()) && xid().equals(headers.xid());
    }

    /** Returns the current gRPC context with this transaction context bound to it. */
    public Context toGrpcContext() {
        current().filter(around -> around != this).ifPresent(TransactionContext::markSuspended);
        return Context.current().withValue(CURRENT, this);
    }

    /** Returns the current gRPC context without a transaction context, for work that opts out of transactions. */
    public static Context grpcContextWithoutTransaction() {
        current().ifPresent(TransactionContext::markSuspended);
        Context without = Context.current().withValues(CURRENT, null, OPTED_OUT, true);
        return current()
                .map(it -> without.withValues(SUSPENDED, it, SUSPENDED_BY, Thread.currentThread()))
                .orElse(without);
    }

    /** Returns whether the current thread runs inside an open transaction, which may be suspended. */
    public static boolean isAwaitedByTransaction() {
        TransactionContext around = current().orElseGet(SUSPENDED::get);
        return around != null && around.closeReason().isEmpty();
    }

    /**
     * Returns the open context that cannot end before the current thread's work. A suspended context does not wait for
     * work that its thread passed to another thread.
     */
    public static Optional<TransactionContext> waitingForThisThread() {
        return current()
                .or(() ->
                        Optional.ofNullable(Thread.currentThread().equals(SUSPENDED_BY.get()) ? SUSPENDED.get() : null))
                .filter(it -> it.closeReason().isEmpty());
    }

    /** Records that the thread left this context for other work, which persists even if this transaction aborts. */
    public void markSuspended() {
        wasSuspended = true;
    }

    // ---- identity and lifecycle ----

    /** Returns the transaction ID, which is fixed from the first call on. */
    public TransactionId xid() {
        return xid.get();
    }

    /** Returns the parent of this context's spans: the transaction at the initiator, otherwise the inbound call. */
    public Span span() {
        return span;
    }

    /** Sets the parent of this context's spans, before any work runs. */
    public void setSpan(Span parent) {
        span = parent;
    }

    /** Returns the path of the inbound call, which is empty at the initiator. */
    public String callPath() {
        return callPath;
    }

    /** Returns whether this process began the transaction and completes it. */
    public boolean isInitiator() {
        return callPath.isEmpty();
    }

    /** Returns whether the transaction uses three-phase commit. */
    public boolean isThreePhase() {
        return isThreePhase;
    }

    /** Returns the rest of the transaction's timeout, which is zero or negative once it has passed. */
    public Duration remaining() {
        return Duration.ofNanos(deadlineNanos - System.nanoTime());
    }

    /** Returns the reason that this context was closed, or empty if it still accepts work. */
    public Optional<String> closeReason() {
        synchronized (lock) {
            return Optional.ofNullable(closeReason);
        }
    }

    /** Returns the reason that this context was released, or empty. After the release its branches may vote. */
    Optional<String> releaseReason() {
        return Optional.ofNullable(releaseReason);
    }

    /**
     * Handles work that was meant to join this context. Between the close and the release, such work marks the
     * transaction rollback-only.
     *
     * @return the reason that the work must not run in another way either: the rest of the transaction may be missing
     *     or has failed. Empty if the context is open or was released without a failure.
     */
    public Optional<String> rejectLateWork() {
        Optional<Attempt> around = attemptIn(Context.current());
        synchronized (lock) {
            return closeReason == null || isReleasedForCommit() ? Optional.empty() : checkNewWork(around);
        }
    }

    private boolean isReleasedForCommit() {
        return releaseReason != null && !hasFailed;
    }

    /**
     * Returns the reason that new work must be rejected, or empty. The caller holds the lock. Work that arrives between
     * the close and the release marks the transaction rollback-only: the commit may be waiting for the task that starts
     * this work, and would otherwise commit only a part of that task.
     */
    private Optional<String> checkNewWork(Optional<Attempt> within) {
        Optional<String> failed = within.flatMap(Attempt::rejectionReason);
        if (closeReason != null && releaseReason == null && failed.isEmpty()) {
            attempts.markRollbackOnlyUnlessUndone(
                    RollbackReason.of(Kind.WORK_REJECTED, "work started while the commit was waiting: " + closeReason));
        }
        if (failed.isEmpty()) {
            failAfterResponse("it started more work");
        }
        return Optional.ofNullable(closeReason).or(() -> failed);
    }

    /**
     * Records that an inbound call turned out to be incomplete after it had responded with success. The response can no
     * longer say so, but its branches vote NO unless they have already voted. Does nothing in any other state.
     */
    public void failAfterResponse(String why) {
        synchronized (lock) {
            if (isReleasedForCommit() && !isInitiator()) {
                used.all().forEach(branch -> branch.markRollbackOnly("a call responded with success, and then " + why));
            }
        }
    }

    private void requireOpen(String what, Optional<Attempt> within) {
        checkNewWork(within).ifPresent(why -> {
            throw new IllegalStateException("transaction " + xid() + " no longer accepts " + what + ": " + why);
        });
    }

    private void requireOpenForSql(Optional<Attempt> within) throws SQLException {
        Optional<String> why = checkNewWork(within);
        if (why.isPresent()) {
            throw new SQLException("Transaction " + xid() + " no longer accepts work: " + why.get());
        }
    }

    // ---- rollback-only ----

    /** Returns the reason the transaction is currently rollback-only, or empty. Never blocks. */
    public Optional<RollbackReason> rollbackOnlyReason() {
        synchronized (lock) {
            return calls.rollbackOnlyReason().or(attempts::rollbackOnlyReason);
        }
    }

    /**
     * Returns the first known reason that has a specific abort reason, or empty. Such a reason, for example a refused
     * enlistment, explains the failures that follow it and must be reported instead of them.
     */
    public Optional<RollbackReason> specificReason() {
        Predicate<RollbackReason> isSpecific = it -> it.abortReason() != AbortReason.CALL_FAILED;
        return rollbackOnlyReason()
                .filter(isSpecific)
                .or(() -> used.refused().filter(isSpecific))
                .or(used::deadlock);
    }

    /** Returns the database error that a callee reported, if its failed call is the rollback-only reason. */
    public Optional<DatabaseError> calleeError() {
        return calls.error();
    }

    /** Marks the transaction rollback-only, unless the current thread is in an attempt that is later undone. */
    public void markRollbackOnly(RollbackReason reason) {
        attemptIn(Context.current())
                .ifPresentOrElse(attempt -> attempt.markRollbackOnly(reason), () -> calls.markRollbackOnly(reason));
    }

    /**
     * Marks the transaction rollback-only at the application's request. Undoing an attempt does not clear the mark.
     *
     * @throws IllegalStateException if the report is already final, so that the transaction may still commit
     */
    public void setRollbackOnly(String detail) {
        synchronized (lock) {
            requireMarkable(detail);
            calls.markRollbackOnly(RollbackReason.of(Kind.MARKED_BY_APPLICATION, detail));
        }
    }

    /**
     * Marks the transaction rollback-only at the application's request, unless the enclosing attempt is later undone.
     *
     * @throws IllegalStateException if the report is already final, so that the transaction may still commit
     */
    public void setRollbackOnlyUnlessUndone(String detail) {
        synchronized (lock) {
            requireMarkable(detail);
            markRollbackOnly(RollbackReason.of(Kind.MARKED_BY_APPLICATION, detail));
        }
    }

    /**
     * Marks the inbound call as failed, whatever its response says. Only undoing the whole call clears the mark.
     *
     * @throws IllegalStateException if the report is already final, so that the transaction may still commit
     */
    public void markCallFailed(Throwable failure) {
        synchronized (lock) {
            requireMarkable(failure.toString());
            callFailure = callFailure().orElse(failure);
            attempts.markRollbackOnlyUnlessUndone(
                    RollbackReason.of(Kind.WORK_FAILED, "the work failed: " + failure, failure));
        }
    }

    /** Returns the first exception that was passed to {@link #markCallFailed}, or empty. */
    public Optional<Throwable> callFailure() {
        return Optional.ofNullable(callFailure);
    }

    private void requireMarkable(String why) {
        // A failed call already prevents the commit, unless it was made in an attempt: then the rest may still commit.
        if (isReleasedForCommit() || (releaseReason != null && implicitAttempt().isPresent())) {
            throw new IllegalStateException(
                    "It is too late to mark transaction " + xid() + " rollback-only (" + why + "): " + releaseReason
                            + ", so it may still commit. Mark it before the call responds or the commit is requested");
        }
    }

    // ---- branches ----

    /**
     * Returns a connection to this transaction's branch in the resource, and opens the branch on first use. Blocks on
     * the database.
     *
     * @throws SQLException if no connection is available; the message names the transaction, its state and the cause
     */
    public Connection connection(BranchDriver branches, ResourceName resource) throws SQLException {
        ResourceKey place = new ResourceKey(branches, resource);
        Optional<Attempt> takenIn = attemptIn(Context.current());
        Optional<LocalBranch> known;
        synchronized (lock) {
            requireOpenForSql(takenIn);
            known = used.at(place);
            used.workStarted(Optional.of(place));
        }
        LocalBranch branch = known.isPresent() ? known.get() : enterBranch(place);
        TransactionMdc.setBranch(branch.logContext());
        return branch.handle(new ConnectionHandleGuard(this, takenIn, branch));
    }

    private LocalBranch enterBranch(ResourceKey place) throws SQLException {
        Duration remaining = remaining();
        if (remaining.isNegative() || remaining.isZero()) {
            throw new SQLException("The timeout of transaction " + xid() + " has passed");
        }
        LocalBranch branch = place.driver().branchAt(xid(), joinToken(), place.resource(), remaining);
        synchronized (lock) {
            Optional<LocalBranch> other = used.at(place);
            if (other.isPresent()) {
                return other.get();
            }
            // Enter the branch even if the context has closed meanwhile: a branch that is never entered cannot vote.
            branch.onCallEntered();
            if (branch.votesEarly()) {
                String why = "resource " + place.resource()
                        + " of this process was used again after a call had requested voteEarly()";
                calls.markRollbackOnly(RollbackReason.of(Kind.WORK_REJECTED, why));
                branch.onCallLeft();
                throw new SQLException("Transaction " + xid() + ": " + why);
            }
            if (closeReason != null) {
                branch.markRollbackOnly(closeReason);
                branch.onCallLeft();
                requireOpenForSql(Optional.empty());
            }
            branch.spans().openedIn(span);
            used.add(place, branch);
            calls.used(branch.id());
        }
        return branch;
    }

    // ---- calls ----

    /**
     * Registers a call that is about to be sent. The caller must report its end to {@link #calls}.
     *
     * @param madeIn the attempt in which the call was made, which may have ended
     * @throws IllegalStateException if this context no longer accepts work
     */
    public TrackedCall openCall(String name, Optional<Attempt> madeIn) {
        Optional<Attempt> within = madeIn.flatMap(Attempt::effective);
        synchronized (lock) {
            requireOpen("calls", within);
            used.workStarted(Optional.empty());
            return calls.opened(name, within);
        }
    }

    /** Returns the tracker of outbound calls. */
    public OutboundCallTracker calls() {
        return calls;
    }

    /** Records that application code ended the local transaction of a Try and may have committed work. */
    public void onCommittedExternally(BranchId tccBranch) {
        used.onCommittedExternally(tccBranch);
    }

    /** Returns the local branches in which application code may have committed work. Call it only after an abort. May block. */
    public List<BranchId> committedExternally() {
        return used.committedExternally();
    }

    /** Returns the database exception in this process that prevents the branch from committing, or empty. */
    public Optional<SQLException> failureOf(BranchId branch) {
        return used.all().stream()
                .filter(it -> it.id().equals(branch))
                .findFirst()
                .flatMap(LocalBranch::failure);
    }

    /** Returns the exception of a database, if the failed statement was the last action of this context. */
    public Optional<SQLException> lastFailure() {
        return used.lastFailure();
    }

    /**
     * Returns the exception of a statement that probably interrupted the work halfway, or empty. Such a statement failed
     * outside an explicit attempt, followed other work, and was the last action of this context.
     */
    public Optional<SQLException> interruptingFailure() {
        return used.unhandledFailure().filter(failure -> keptWork() > 0);
    }

    /**
     * Counts the calls, Tries and changing statements that a rollback in the given branch would not undo. Does not take
     * this context's lock, so the caller may hold the lock of a branch.
     */
    long keptWorkOutside(@Nullable LocalBranch branch) {
        return calls.keptCount() + used.changesOutside(branch);
    }

    /** Counts the calls, Tries and changing statements of this context. Does not take its lock. */
    public long keptWork() {
        return keptWorkOutside(null);
    }

    UsedBranches used() {
        return used;
    }

    /**
     * Records a message that the current thread sends on an open call. A failed attempt cannot undo that message unless
     * the call belongs to it.
     */
    public void messageSent(String call, Optional<Attempt> callMadeIn) {
        attemptIn(Context.current())
                .filter(attempt -> callMadeIn.filter(it -> it.isWithin(attempt)).isEmpty())
                .ifPresent(attempt -> attempt.workKept("a message on call " + call));
        calls.workKept();
    }

    // ---- attempts ----

    /** Returns the attempt that covers this whole context, if the inbound call was made inside an attempt. */
    public Optional<Attempt> implicitAttempt() {
        return attempts.implicitAttempt();
    }

    /** Returns the attempt that work in the given gRPC context belongs to, or empty. The attempt may have failed. */
    public Optional<Attempt> attemptIn(Context context) {
        return attempts.attemptIn(context);
    }

    /**
     * Runs work that is undone if it fails, nested in the attempt of the given gRPC context.
     *
     * @throws X if the work throws it
     * @throws IllegalStateException if this context no longer accepts work or the thread runs a TCC method; the work
     *     did not run
     */
    public <T extends @Nullable Object, X extends Exception> T attempt(Context around, ContextHandoff.Work<T, X> work)
            throws X {
        TccInvocation.current().ifPresent(invocation -> {
            throw new IllegalStateException(invocation.name()
                    + " cannot attempt a part of its work, because its local transaction commits or rolls back"
                    + " as a whole. Wrap the whole call in the attempt, or do that part before or after it");
        });
        return attempts.run(beginAttempt(around), around, work);
    }

    /** Starts an attempt. The caller must end it with {@link AttemptManager#succeed} or {@link AttemptManager#fail}. */
    Attempt beginAttempt(Context around) {
        Optional<Attempt> outer = attemptIn(around);
        synchronized (lock) {
            requireOpen("work", outer);
            return attempts.begin(around, outer);
        }
    }

    AttemptManager attempts() {
        return attempts;
    }

    /**
     * Undoes the work of this closed inbound call. Returns the reason that this is impossible, or empty. Blocks on the
     * databases.
     */
    public Optional<String> undoCall() {
        return calls.rollbackOnlyReason()
                .map(RollbackReason::detail)
                .or(() -> implicitAttempt().flatMap(attempts::undo));
    }

    /**
     * Declares that no later call of the transaction uses this context's branches, so they vote as soon as it is
     * released. Has no effect in 3PC, where a branch may vote only on request.
     *
     * @throws IllegalStateException if this context no longer accepts work
     */
    public void voteEarly() {
        synchronized (lock) {
            requireOpen("work", Optional.empty());
            votesEarly = !isThreePhase();
        }
    }

    // ---- work on other threads ----

    /**
     * Starts tracking a task on another thread. The transaction cannot commit until the task has ended.
     *
     * @param name a human-readable name of the task
     * @param within the attempt that the task belongs to
     * @throws IllegalStateException if this context no longer accepts work
     */
    TaskTracker.Task taskStarted(String name, Optional<Attempt> within) {
        Consumer<RollbackReason> onFailure =
                within.<Consumer<RollbackReason>>map(it -> it::markRollbackOnly).orElse(calls::markRollbackOnly);
        synchronized (lock) {
            Optional<String> late = checkNewWork(within);
            if (late.isPresent()) {
                throw new IllegalStateException(
                        name + " started too late: transaction " + xid() + " no longer accepts work: " + late.get()
                                + ". Wait for such tasks before the transaction or attempt returns");
            }
            return tasks.started(name, within, onFailure);
        }
    }

    /** Like {@link #taskStarted}, but returns empty if this context is closed, and then does not prevent the commit. */
    Optional<TaskTracker.Task> taskStartedIfOpen(String name, Optional<Attempt> within) {
        synchronized (lock) {
            return closeReason == null ? Optional.of(taskStarted(name, within)) : Optional.empty();
        }
    }

    // ---- TCC ----

    /**
     * Starts tracking a Try. The caller must report its end to the returned object.
     *
     * @param key the application's idempotency key; empty if every call is a new Try
     * @throws IllegalStateException if this context no longer accepts work
     */
    public TrackedTry tryStarted(ResourceName resource, String operation, byte[] arguments, Optional<String> key) {
        Optional<Attempt> around = attemptIn(Context.current());
        synchronized (lock) {
            requireOpen("calls of TCC operations", around);
            hasTried = true;
            used.onFailureHandled();
            String name = "Try " + operation;
            // A call with a wrong token gets another branch, so it can neither read nor cancel the real one.
            String secret = joinToken() == 0 ? "" : JoinKey.format(joinToken());
            BranchId branch = BranchId.ofCall(resource, xid(), secret + tries.name(operation, arguments, key));
            return new TrackedTry(branch, name, tries, calls, around, taskStarted(name, around));
        }
    }

    /**
     * Returns whether this context has done no work, either in the transaction or, as far as it can detect, outside it.
     */
    public boolean isUntouched() {
        synchronized (lock) {
            return !wasSuspended && isEmpty();
        }
    }

    /** Returns whether this context has used no branch and made no call. */
    public boolean isEmpty() {
        synchronized (lock) {
            return !hasTried && used.isEmpty() && calls.count() == 0;
        }
    }

    /**
     * Returns whether this context ran only Tries, each of which returns its stored result when the call is retried.
     */
    public boolean isRepeatable() {
        synchronized (lock) {
            return hasTried && used.isEmpty() && calls.count() == 0;
        }
    }

    // ---- completion callbacks ----

    /**
     * Registers a callback to run before this context closes.
     *
     * @throws IllegalStateException if this context no longer accepts work or the thread runs a TCC method
     */
    public void beforeCompletion(Runnable callback) {
        TccInvocation.current().ifPresent(invocation -> {
            throw new IllegalStateException(invocation.name()
                    + " cannot register a beforeCompletion callback, because its local transaction ends first. Do that"
                    + " work before the method returns.");
        });
        Optional<Attempt> around = attemptIn(Context.current());
        synchronized (lock) {
            requireOpen("work", around);
            callbacks.addBefore(callback, isKept(around));
        }
    }

    /**
     * Runs the {@code beforeCompletion} callbacks on this thread, unless the transaction can no longer commit. If a
     * callback throws, the caller must treat the exception as a failure of the work.
     */
    public void runBeforeCompletion() {
        // A callback may be the code that waits for an unfinished call.
        callbacks.runBefore(() -> closeReason().isEmpty()
                && !remaining().isNegative()
                && rollbackOnlyReason()
                        .filter(why -> why.kind() != Kind.WORK_UNFINISHED)
                        .isEmpty());
    }

    /**
     * Registers a callback that receives the outcome.
     *
     * @throws IllegalStateException if this context no longer accepts work
     */
    public void afterCompletion(Consumer<Outcome> callback) {
        Optional<Attempt> around = attemptIn(Context.current());
        synchronized (lock) {
            requireOpen("work", around);
            callbacks.addAfter(callback, isKept(around));
        }
    }

    private static BooleanSupplier isKept(Optional<Attempt> around) {
        Optional<TccInvocation> invocation = TccInvocation.current();
        return () -> around.flatMap(Attempt::rejectionReason).isEmpty()
                && invocation.map(TccInvocation::isCommitted).orElse(true);
    }

    /** Returns whether a callback waits for the outcome. */
    public boolean awaitsOutcome() {
        return callbacks.awaitsOutcome();
    }

    /**
     * Returns a future that completes once the callbacks of this inbound call need the outcome, and never if there are
     * none. Its value is true if the coordinator must be queried, and false if the call's work was discarded.
     */
    public CompletableFuture<Boolean> outcomeNeeded() {
        return outcomeNeeded;
    }

    /** Runs the callbacks that wait for the outcome, on this thread. */
    public void runAfterCompletion(Outcome outcome) {
        callbacks.runAfter(xid(), outcome);
    }

    /** Arranges for {@link #outcomeNeeded} to complete. Call this before the branches are released and can vote. */
    private void scheduleOutcomeQuery(boolean isKept) {
        if (isInitiator() || !awaitsOutcome()) {
            return;
        }
        if (!isKept) {
            outcomeNeeded.complete(false);
        } else if (used.isEmpty()) {
            // The coordinator may not know the transaction yet, and a query would then abort it.
            CompletableFuture<Boolean> unused = Timers.completeOnTimeout(
                    outcomeNeeded, true, Math.max(1, remaining().toNanos()), TimeUnit.NANOSECONDS);
        } else {
            used.all().get(0).onCompletion(() -> outcomeNeeded.complete(true), !callbacks.afterCommit.isEmpty());
        }
    }

    /**
     * Registers a callback to run after the commit.
     *
     * @throws IllegalStateException if this context no longer accepts work
     */
    public void afterCommit(Runnable work) {
        Optional<Attempt> around = attemptIn(Context.current());
        Runnable callback = TccInvocation.current()
                .map(invocation -> invocation.onlyIfCommitted(work))
                .orElse(work);
        synchronized (lock) {
            requireOpen("work", around);
            around.ifPresentOrElse(attempt -> attempt.afterCommit(callback), () -> callbacks.afterCommit.add(callback));
        }
    }

    /** Returns the callbacks to run after the commit, in registration order. */
    public List<Runnable> afterCommit() {
        return List.copyOf(callbacks.afterCommit);
    }

    /** Rejects callbacks that could never run. A participant learns of the commit only through its branches. */
    private Optional<RollbackReason> unreachableCallbacks() {
        return callbacks.afterCommit.isEmpty() || isInitiator() || !used.isEmpty()
                ? Optional.empty()
                : Optional.of(RollbackReason.of(
                        Kind.WORK_REJECTED,
                        "afterCommit was called, but the call used no resource of this process, which is"
                                + " therefore not notified of the commit. Use a resource in the same call, or"
                                + " register at the initiator"));
    }

    // ---- close and release ----

    /**
     * Closes this context. The future completes when the coordinator has answered every enlistment and the tasks on
     * other threads have ended or overrun their grace period. Its value is the reason that the transaction cannot
     * commit, or empty. The caller must still {@link #release release} the context.
     */
    public CompletableFuture<Optional<RollbackReason>> close(String why) {
        Optional<RollbackReason> unreachableCallbacks;
        synchronized (lock) {
            markClosed(why);
            unreachableCallbacks = unreachableCallbacks();
        }
        return used.enlisted()
                .thenApply(found -> unreachableCallbacks.or(() -> found))
                .thenCombine(tasks.ended(), (found, running) -> found.or(() -> running));
    }

    /**
     * Closes the initiator's context before the commit. The commit request names every branch, and a leader rejects it
     * if one is unknown. This method therefore does not wait for enlistment acknowledgements, unless the branches vote
     * early, which only an acknowledged branch does.
     *
     * @param link the link that will carry the commit request
     */
    public CompletableFuture<Optional<RollbackReason>> closeForCommit(String why, CoordinatorLink link) {
        synchronized (lock) {
            if (!votesEarly) {
                markClosed(why);
                return used.announced(link)
                        .thenCombine(tasks.ended(), (announced, running) -> running)
                        .thenApply(running -> used.failureReason().or(() -> running));
            }
        }
        return close(why);
    }

    /** Returns a reason that names a branch of this process whose enlistment the coordinator refused, or empty. */
    public Optional<RollbackReason> refusedEnlistment() {
        return used.refused();
    }

    /** Returns whether the coordinator has aborted the transaction and no branch of this process caused that. */
    public boolean isAborted() {
        return used.areAborted();
    }

    /**
     * Closes the context of a failed call. Drops its afterCommit callbacks, so it needs no notification of the commit.
     */
    public CompletableFuture<Optional<RollbackReason>> closeFailed(String why) {
        implicitAttempt().ifPresent(Attempt::fail);
        callbacks.afterCommit.clear();
        return close(why);
    }

    /**
     * Releases this context and its branches, and marks the branches rollback-only if a failure is given. Only the
     * first call releases the branches.
     *
     * @return the final call report
     */
    public CallReport release(Optional<RollbackReason> failure) {
        synchronized (lock) {
            failure.or(tasks::running)
                    .or(attempts::rollbackOnlyReason)
                    .or(callbacks::skippedBefore)
                    .ifPresent(calls::markRollbackOnly);
            if (markReleased(
                    failure.map(RollbackReason::detail).orElse("its work has ended"),
                    calls.rollbackOnlyReason().isPresent())) {
                scheduleOutcomeQuery(failure.isEmpty());
                used.release(failure, votesEarly);
            }
            implicitAttempt().ifPresent(failure.isPresent() ? Attempt::fail : Attempt::succeed);
            return calls.report();
        }
    }

    /** Releases this context after its work was undone. The branches can still commit the work of other calls. */
    public CallReport releaseUndone() {
        synchronized (lock) {
            if (markReleased("the call was undone", true)) {
                scheduleOutcomeQuery(false);
                used.release(Optional.empty(), false);
            }
            return calls.report();
        }
    }

    private void markClosed(String why) {
        closeReason = closeReason == null ? why : closeReason;
    }

    /**
     * Closes and releases this context, and returns false if it was already released. The caller holds the lock.
     *
     * @param isFailure whether none of its work may commit; a later call can still report this
     */
    private boolean markReleased(String why, boolean isFailure) {
        markClosed(why);
        hasFailed |= isFailure;
        boolean isFirst = releaseReason == null;
        releaseReason = closeReason;
        return isFirst;
    }

    /** Returns the call counts that the commit request carries. */
    public CallCounts callCounts() {
        return calls.counts();
    }
}
