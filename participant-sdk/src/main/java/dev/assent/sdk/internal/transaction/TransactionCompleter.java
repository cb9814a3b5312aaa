package dev.assent.sdk.internal.transaction;

import dev.assent.api.AbortReason;
import dev.assent.api.BranchId;
import dev.assent.api.Outcome;
import dev.assent.api.RollbackReason;
import dev.assent.api.TransactionId;
import dev.assent.protocol.AbortCause;
import dev.assent.protocol.CallCounts;
import dev.assent.protocol.fault.FaultPoint;
import dev.assent.protocol.rpc.Answer;
import dev.assent.protocol.rpc.AnswerMode;
import dev.assent.sdk.CommitProtocol;
import dev.assent.sdk.OutcomeUnknownException;
import dev.assent.sdk.ReturnAfter;
import dev.assent.sdk.TransactionAbortedException;
import dev.assent.sdk.internal.branch.BranchSpans;
import dev.assent.sdk.internal.branch.OutageLog;
import dev.assent.sdk.internal.concurrent.MonotonicClock;
import dev.assent.sdk.internal.concurrent.Timers;
import dev.assent.sdk.internal.context.CallSite;
import dev.assent.sdk.internal.context.LogOnce;
import dev.assent.sdk.internal.context.TransactionContext;
import dev.assent.sdk.internal.fault.FaultHook;
import dev.assent.sdk.internal.jdbc.sql.DatabaseErrors;
import dev.assent.sdk.internal.transaction.DefaultGlobalTransaction.Role;
import dev.assent.sdk.spi.TransactionEnd;
import dev.assent.sdk.spi.TransactionObserver;
import dev.assent.sdk.spi.TransactionTracer.Span;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Commits and rolls back transactions for every API style.
 *
 * <p>A commit has four steps:
 * <ol>
 *   <li>Stop accepting work.
 *   <li>Check that no call has failed or is open, and that no task is running.
 *   <li>Wait until the coordinator is certain to know every local branch.
 *   <li>Send the commit request and return its final answer.
 * </ol>
 *
 * <p>A failure before the request is a certain abort, even if the rollback request is lost, because an undecided
 * transaction times out. A failure after the request leaves the outcome unknown.
 *
 * <p>The steps are event-driven, and a blocking API waits only once, on the final future. Session and timer threads
 * complete these futures, so application code must never run on them. Stages that the application receives complete on
 * the callback executor.
 */
public final class TransactionCompleter {
    private static final Logger LOG = LoggerFactory.getLogger(TransactionCompleter.class);
    private static final Duration ROLLBACK_TIMEOUT = Duration.ofSeconds(5);
    private static final String CLOSED = "the Assent instance was closed or restarted before the answer arrived";
    private static final AbortCause UNACKNOWLEDGED =
            AbortCause.of(AbortReason.TIMEOUT, "the coordinator did not acknowledge a local branch in time");

    private final InitiatorSource initiators;
    private final Duration outcomeTimeout;
    private final FaultHook faults;
    private final Executor callbacks;
    private final TransactionObserver observer;
    private final MonotonicClock clock;
    private final LogOnce warnings = new LogOnce();

    /** Provides the initiator driver once the cluster is known. */
    public interface InitiatorSource {
        /** Returns a new future, which the caller may cancel. It never completes if no node is ever reached. */
        CompletableFuture<InitiatorDriver> whenKnown();

        /** Returns the driver, or empty if the cluster is not known yet. */
        Optional<InitiatorDriver> ifKnown();

        /** Returns the driver that ends transactions. During a restart, that is the abandoned driver. */
        default Optional<InitiatorDriver> latest() {
            return ifKnown();
        }

        /** Returns a human-readable explanation of why no coordinator is reachable. */
        String unreachableReason();
    }

    /**
     * Creates a completer.
     *
     * @param outcomeTimeout the maximum wait for the answer to a commit request or an outcome query
     * @param callbacks the executor that runs application callbacks and completes application stages
     */
    public TransactionCompleter(
            InitiatorSource initiators,
            Duration outcomeTimeout,
            FaultHook faults,
            Executor callbacks,
            TransactionObserver observer,
            MonotonicClock clock) {
        this.initiators = initiators;
        this.outcomeTimeout = outcomeTimeout;
        this.faults = faults;
        this.callbacks = callbacks;
        this.observer = observer;
        this.clock = clock;
    }

    Executor callbacks() {
        return callbacks;
    }

    /** Warns about a transaction that ends without any work, which usually means that its work ran outside it. */
    void warnIfEmpty(TransactionContext scope) {
        if (scope.isEmpty()) {
            String callSite = CallSite.ofCaller();
            if (warnings.isFirst(callSite)) {
                LOG.warn(
                        "A transaction ended without any branch or call, so any work that it did was committed"
                                + " independently: at={} xid={}. Check that its clients propagate the transaction and that"
                                + " it uses assent.dataSource(…). Logged once per call site",
                        callSite,
                        scope.xid());
            }
        }
    }

    // ---- non-blocking operations ----

    CompletableFuture<CompletionResult> commit(DefaultGlobalTransaction transaction) {
        TransactionContext scope = transaction.scope();
        warnIfEmpty(scope);
        try {
            scope.runBeforeCompletion();
        } catch (Throwable e) {
            return abortAfterFailure(transaction, e).thenApply(ended -> ended.withFailure(Optional.of(e)));
        }
        CompletableFuture<Optional<RollbackReason>> closed = scope.closeForCommit(
                "its commit was requested", initiator(scope.xid()).link());
        Optional<RollbackReason> rollbackOnly = scope.rollbackOnlyReason();
        if (rollbackOnly.isPresent()) {
            return abort(transaction, cannotCommit(scope, rollbackOnly.get()));
        }
        // Check again, because work on another thread may have failed in the meantime.
        CompletableFuture<Optional<AbortCause>> obstacle =
                closed.thenApply(why -> why.or(scope::rollbackOnlyReason).map(it -> cannotCommit(scope, it)));
        return withTimeout(obstacle, scope.remaining(), Optional.of(UNACKNOWLEDGED))
                .thenCompose(cause -> cause.isPresent() ? abort(transaction, cause.get()) : requestCommit(transaction));
    }

    private CompletableFuture<CompletionResult> requestCommit(DefaultGlobalTransaction transaction) {
        TransactionContext scope = transaction.scope();
        TransactionId xid = scope.xid();
        if (!transaction.claimCommit()) {
            return CompletableFuture.completedFuture(CompletionResult.unanswered(xid, "the commit was canceled"));
        }
        // This finalizes the call report. Late work may have been rejected since the last check.
        Optional<String> late = scope.release(Optional.empty()).rollbackOnlyReason();
        if (late.isPresent()) {
            RollbackReason reason = scope.rollbackOnlyReason()
                    .orElseGet(() -> RollbackReason.of(RollbackReason.Kind.WORK_UNFINISHED, late.get()));
            return abort(transaction, cannotCommit(scope, reason));
        }
        CallCounts callCounts = scope.callCounts();
        if (!callCounts.isComplete()) {
            observer.callReportMissing();
        }
        Span span = scope.span().child("assent.commit").set("assent.xid", xid);
        Runnable endTimings = initiator(xid).traceCommit(xid, span);
        CompletableFuture<Answer> answer =
                initiator(xid).commit(xid, answerMode(transaction), callCounts, protocol(transaction));
        if (scope.awaitsOutcome()) {
            InitiatorDriver driver = initiator(xid);
            driver.deliver(
                    answer.thenCompose(reply -> driver.completion(xid, reply)), reply -> runCallbacks(scope, reply));
        }
        CompletableFuture<CompletionResult> ended = toResult(
                answer, reply -> commitResult(scope, reply).checking(scope), CompletionResult.unanswered(xid, CLOSED));
        return notifyObserver(
                transaction,
                withTimeout(ended, outcomeTimeout, CompletionResult.unanswered(xid, ""))
                        .thenApply(result -> {
                            endTimings.run();
                            end(span, result);
                            return withTimeoutDetail(result);
                        }));
    }

    /**
     * Converts the coordinator's answer to a result.
     *
     * @param otherwise the result to use if this instance closes before the answer arrives
     */
    private static CompletableFuture<CompletionResult> toResult(
            CompletableFuture<Answer> answer, Function<Answer, CompletionResult> mapper, CompletionResult otherwise) {
        return answer.handle((reply, closed) -> closed == null ? mapper.apply(reply) : otherwise);
    }

    private static CompletionResult commitResult(TransactionContext scope, Answer reply) {
        CompletionResult ended = CompletionResult.answered(scope.xid(), reply);
        if (!(reply instanceof Answer.Aborted aborted)) {
            return ended;
        }
        AbortCause cause = aborted.cause();
        if (cause.kind() == AbortReason.BRANCH_MISSING || cause.kind() == AbortReason.NOT_KNOWN) {
            // The coordinator may have rejected a branch while the commit request was in flight. That is the more
            // precise cause.
            return scope.refusedEnlistment()
                    .map(why -> CompletionResult.aborted(scope.xid(), cannotCommit(scope, why)))
                    .orElse(ended);
        }
        // Attach the local exception only if a database error caused the NO vote, because the branch may have had other
        // failures.
        return cause.error().isPresent()
                ? ended.withFailure(cause.branch().flatMap(scope::failureOf).flatMap(DatabaseErrors::origin))
                : ended;
    }

    /** Runs the callbacks of an inbound call when its transaction has completed, or when its work was discarded. */
    public void deliverOutcomeTo(TransactionContext call) {
        CompletableFuture<Void> unused = call.outcomeNeeded().thenAccept(isKept -> {
            if (isKept) {
                CompletableFuture<Void> unusedToo = initiators
                        .whenKnown()
                        .thenAccept(driver ->
                                driver.deliver(driver.completion(call.xid()), reply -> runCallbacks(call, reply)));
            } else {
                callbacks.execute(() -> call.runAfterCompletion(Outcome.ABORTED));
            }
        });
    }

    private void runCallbacks(TransactionContext scope, Answer reply) {
        callbacks.execute(() -> CompletionResult.answered(scope.xid(), reply)
                .checking(scope)
                .verified()
                .knownOutcome()
                .ifPresentOrElse(
                        scope::runAfterCompletion,
                        () -> LOG.warn(
                                "Dropped completion callbacks because the outcome is unknown: xid={}, answer={}",
                                scope.xid(),
                                reply)));
    }

    private static AnswerMode answerMode(DefaultGlobalTransaction transaction) {
        boolean isEarly = transaction.role() instanceof Role.Initiator begun
                && begun.options().returnAfter() == ReturnAfter.DECISION;
        return isEarly ? AnswerMode.AFTER_DECISION : AnswerMode.AFTER_APPLY;
    }

    private static dev.assent.protocol.rpc.ProtocolKind protocol(DefaultGlobalTransaction transaction) {
        boolean isThreePhase = transaction.role() instanceof Role.Initiator begun
                && begun.options().protocol() == CommitProtocol.THREE_PHASE;
        return isThreePhase
                ? dev.assent.protocol.rpc.ProtocolKind.THREE_PHASE
                : dev.assent.protocol.rpc.ProtocolKind.TWO_PHASE;
    }

    /** Rolls back a transaction whose commit was never requested. */
    CompletableFuture<CompletionResult> abort(DefaultGlobalTransaction transaction, AbortCause cause) {
        TransactionContext scope = transaction.scope();
        String why = cause.detail().isEmpty() ? "the transaction is rolling back" : cause.detail();
        CompletableFuture<Optional<RollbackReason>> unused = scope.close(why);
        scope.release(Optional.of(RollbackReason.of(RollbackReason.Kind.ABORTED, why)));
        TransactionId xid = scope.xid();
        CompletableFuture<CompletionResult> answered = toResult(
                initiator(xid).rollback(xid, cause),
                reply -> rollbackResult(xid, reply, cause),
                CompletionResult.aborted(xid, cause));
        CompletableFuture<CompletionResult> ended = withTimeout(
                        answered, ROLLBACK_TIMEOUT, CompletionResult.aborted(xid, cause))
                .thenApply(it -> it.checking(scope));
        if (scope.awaitsOutcome()) {
            initiator(xid)
                    .deliver(ended.thenApply(it -> it.answer().orElseThrow()), reply -> runCallbacks(scope, reply));
        }
        return notifyObserver(transaction, ended);
    }

    /** Returns a future that completes like {@code result}, after the throttle and the observer have received the result. */
    private CompletableFuture<CompletionResult> notifyObserver(
            DefaultGlobalTransaction transaction, CompletableFuture<CompletionResult> result) {
        CompletableFuture<CompletionResult> ending = result.whenComplete((ended, failure) -> {
            if (transaction.role() instanceof Role.Initiator begun) {
                begun.permit()
                        .ended(failure == null && ended.abortReason().equals(Optional.of(AbortReason.OVERLOADED)));
            }
        });
        // An interrupted caller rolls back a transaction that may already be rolling back. Report it only once.
        Span span = transaction.scope().span();
        if ((observer == TransactionObserver.NONE && span == Span.NONE) || !transaction.claimObservedEnd()) {
            return ending;
        }
        long beganNanos = clock.nowNanos();
        return ending.thenCompose(ended -> CompletableFuture.supplyAsync(
                () -> {
                    CompletionResult verified = ended.verified();
                    end(span.set("assent.xid", ended.xid()), verified);
                    Duration duration = Duration.ofNanos(clock.nowNanos() - beganNanos);
                    observer.transactionEnded(
                            new TransactionEnd(verified.knownOutcome(), verified.abortReason(), duration));
                    return ended;
                },
                // Verifying an abort may block, which session and timer threads must not.
                ended.abortReason().isPresent() ? callbacks : Runnable::run));
    }

    /** Ends a span with codes only, because the detail of an abort may contain application data. */
    private static void end(Span span, CompletionResult result) {
        if (span != Span.NONE) {
            String outcome = result.knownOutcome().map(Outcome::name).orElse("UNKNOWN");
            boolean isCommitted = result.knownOutcome().equals(Optional.of(Outcome.COMMITTED));
            span.set(BranchSpans.OUTCOME, outcome)
                    .end(
                            isCommitted
                                    ? ""
                                    : result.abortReason()
                                            .map(AbortReason::name)
                                            .orElse(outcome));
        }
    }

    private static CompletionResult rollbackResult(TransactionId xid, Answer reply, AbortCause cause) {
        if (reply instanceof Answer.Aborted aborted) {
            // If the coordinator's timer fired first, only this instance knows what the work was doing.
            AbortCause remote = aborted.cause();
            boolean knowsLess = remote.kind() == AbortReason.NOT_KNOWN || remote.equals(AbortCause.of(cause.kind()));
            return knowsLess ? CompletionResult.aborted(xid, cause) : CompletionResult.answered(xid, reply);
        }
        // Never report an abort against a known commit.
        if (reply instanceof Answer.Committed) {
            return CompletionResult.answered(xid, new Answer.Mixed(List.of()));
        } else if (reply instanceof Answer.Mixed || reply instanceof Answer.Hazard) {
            return CompletionResult.answered(xid, reply);
        }
        LOG.warn("Received an unexpected answer to a rollback request: xid={}, answer={}", xid, reply);
        return CompletionResult.aborted(xid, cause);
    }

    /** Rolls back a transaction whose work threw an exception. */
    CompletableFuture<CompletionResult> abortAfterFailure(DefaultGlobalTransaction transaction, Throwable failure) {
        TransactionContext scope = transaction.scope();
        // Work that could not connect to its database is expected to have no branch.
        if (DatabaseErrors.origin(failure)
                .filter(OutageLog::isConnectionFailure)
                .isEmpty()) {
            warnIfEmpty(scope);
        }
        Optional<AbortCause> reply = abortCauseIn(failure, scope.xid());
        if (reply.isPresent()) {
            return abort(transaction, reply.get());
        }
        // Prefer the first cause: an earlier failed call usually explains the exception.
        AbortCause cause = scope.rollbackOnlyReason()
                .or(scope::specificReason)
                .map(why -> cannotCommit(scope, why))
                .orElseGet(() -> abortCause(scope, AbortReason.ROLLED_BACK, "the work failed: " + failure));
        return abort(transaction, cause.withError(DatabaseErrors.of(failure).or(cause::error)));
    }

    /** Returns the abort cause if the failure shows that a TCC Try found this transaction already aborted. */
    private static Optional<AbortCause> abortCauseIn(Throwable failure, TransactionId xid) {
        return Stream.concat(Stream.of(failure), Stream.of(failure.getSuppressed()))
                .filter(TransactionAbortedException.class::isInstance)
                .map(TransactionAbortedException.class::cast)
                .filter(aborted -> aborted.xid().equals(xid))
                .map(aborted -> new AbortCause(aborted.reason(), aborted.branch(), aborted.detail(), Optional.empty()))
                .findFirst();
    }

    private static AbortCause cannotCommit(TransactionContext scope, RollbackReason reason) {
        RollbackReason first = scope.specificReason().orElse(reason);
        return abortCause(scope, first.abortReason(), first.detail()).withError(scope.calleeError());
    }

    /**
     * Returns an abort cause. If the transaction has timed out or the coordinator has aborted it, reports that instead
     * of {@code otherwise}, because it may be the only cause of the failure.
     */
    private static AbortCause abortCause(TransactionContext scope, AbortReason otherwise, String why) {
        if (scope.remaining().isNegative() || scope.remaining().isZero()) {
            return AbortCause.of(AbortReason.TIMEOUT, why);
        }
        boolean isGeneric = otherwise == AbortReason.CALL_FAILED || otherwise == AbortReason.ROLLED_BACK;
        return AbortCause.of(scope.isAborted() && isGeneric ? AbortReason.NOT_KNOWN : otherwise, why);
    }

    /**
     * Returns a stage for the application. It completes on the callback executor and fails with the exceptions of the
     * blocking API.
     */
    <T extends @Nullable Object> CompletionStage<T> toApplicationStage(
            CompletableFuture<CompletionResult> ending, Function<CompletionResult, T> mapper) {
        CompletableFuture<T> stage = new CompletableFuture<>();
        completeApplicationStage(ending, mapper, stage);
        return stage;
    }

    /** Completes an existing application stage, like {@link #toApplicationStage}. */
    <T extends @Nullable Object> void completeApplicationStage(
            CompletableFuture<CompletionResult> ending,
            Function<CompletionResult, T> mapper,
            CompletableFuture<T> stage) {
        CompletableFuture<CompletionResult> unused = ending.whenCompleteAsync(
                (ended, failure) -> {
                    if (failure != null) {
                        stage.completeExceptionally(unwrap(failure));
                        return;
                    }
                    try {
                        stage.complete(mapper.apply(ended));
                    } catch (RuntimeException | Error e) {
                        stage.completeExceptionally(e);
                    }
                },
                callbacks);
    }

    /** Returns the failure without its {@link CompletionException} wrappers. */
    static Throwable unwrap(Throwable failure) {
        Throwable inner = failure;
        while (inner instanceof CompletionException && inner.getCause() != null) {
            inner = inner.getCause();
        }
        return inner;
    }

    // ---- operations that may block: for application threads and the callback executor ----

    /**
     * Returns the unacknowledged branches, or throws if the transaction did not commit. Called just before returning to
     * the application.
     */
    List<BranchId> pendingAtReturn(CompletionResult ended) {
        faults.at(FaultPoint.OUTCOME_BEFORE_RETURN);
        return ended.pendingBranches();
    }

    /**
     * Commits and waits for the answer. An interrupt aborts the transaction if it arrives before the commit request is
     * sent.
     */
    List<BranchId> commitAndWait(DefaultGlobalTransaction transaction) {
        try {
            if (Thread.interrupted()) {
                throw new InterruptedException("Interrupted before the commit");
            }
            return pendingAtReturn(await(commit(transaction)));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            if (!transaction.claimCommit()) {
                throw OutcomeUnknownException.unanswered(
                        transaction.xid(), "interrupted while waiting for the commit", e);
            }
            AbortCause cause = AbortCause.of(AbortReason.ROLLED_BACK, "the initiating thread was interrupted");
            CompletableFuture<CompletionResult> unused = abort(transaction, cause);
            throw CompletionResult.exception(transaction.xid(), cause, e);
        }
    }

    TransactionAbortedException awaitAbort(
            DefaultGlobalTransaction transaction, CompletableFuture<CompletionResult> ending) {
        try {
            return await(ending).toAbortedException();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            AbortCause cause = AbortCause.of(AbortReason.ROLLED_BACK, "the initiating thread was interrupted");
            return CompletionResult.exception(transaction.xid(), cause, null);
        }
    }

    public Optional<Outcome> outcome(TransactionId xid) {
        CompletableFuture<Optional<Answer>> future = new CompletableFuture<>();
        CompletableFuture<Void> unused = initiators.whenKnown().thenAccept(driver -> driver.outcome(xid, future));
        CompletableFuture<Optional<CompletionResult>> asked =
                future.thenApply(answer -> answer.map(reply -> CompletionResult.answered(xid, reply)));
        try {
            return await(withTimeout(asked, outcomeTimeout, Optional.of(CompletionResult.unanswered(xid, ""))))
                    .map(ended -> withTimeoutDetail(ended).outcome());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw OutcomeUnknownException.unanswered(xid, "interrupted while querying the outcome", e);
        } finally {
            future.cancel(false);
        }
    }

    /** Implements {@code Assent.awaitCompletion}. */
    public Optional<Outcome> awaitCompletion(TransactionId xid, Duration timeout) {
        if (initiators.ifKnown().filter(driver -> driver.isActive(xid)).isPresent()) {
            throw new IllegalStateException("Cannot wait for transaction " + xid
                    + ": this instance has not requested its commit or rollback. End the transaction first.");
        }
        CompletableFuture<Optional<Answer>> complete = initiators
                .whenKnown()
                .thenCompose(driver -> driver.completion(xid))
                .thenApply(Optional::of);
        try {
            return await(withTimeout(complete, timeout, Optional.empty()))
                    .map(reply -> CompletionResult.answered(xid, reply).outcome());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw OutcomeUnknownException.unanswered(xid, "interrupted while waiting for its branches", e);
        }
    }

    private CompletionResult withTimeoutDetail(CompletionResult ended) {
        return ended.answer().isPresent() || !ended.unansweredReason().isEmpty()
                ? ended
                : CompletionResult.unanswered(
                        ended.xid(),
                        "no answer within " + outcomeTimeout.toMillis() + " ms (" + initiators.unreachableReason()
                                + ")");
    }

    private InitiatorDriver initiator(TransactionId xid) {
        return initiators
                .latest()
                .orElseThrow(() -> new IllegalStateException(
                        "Transaction " + xid + " exists, but the initiator driver has not started."));
    }

    /** Completes the future with a fallback value if the timeout expires first. The caller must own the future. */
    static <T> CompletableFuture<T> withTimeout(CompletableFuture<T> future, Duration timeout, T otherwise) {
        // Skip the timer for futures that are already complete, which is the common case.
        return future.isDone()
                ? future
                : Timers.completeOnTimeout(future, otherwise, Math.max(1, timeout.toNanos()), TimeUnit.NANOSECONDS);
    }

    /** Waits for the future and rethrows its failure unwrapped. */
    static <T> T await(CompletableFuture<T> future) throws InterruptedException {
        try {
            return future.get();
        } catch (ExecutionException e) {
            Throwable failure = unwrap(e.getCause() == null ? e : e.getCause());
            if (failure instanceof RuntimeException unchecked) {
                throw unchecked;
            } else if (failure instanceof Error error) {
                throw error;
            }
            throw new IllegalStateException("An internal future failed with an unexpected checked exception.", failure);
        }
    }
}
