package dev.assent.sdk.internal.transaction;

import dev.assent.api.AbortReason;
import dev.assent.api.TransactionId;
import dev.assent.protocol.AbortCause;
import dev.assent.protocol.CallCounts;
import dev.assent.protocol.fault.FaultContext;
import dev.assent.protocol.fault.FaultPoint;
import dev.assent.protocol.initiator.CompletionWatcher;
import dev.assent.protocol.initiator.InitiatorEffect;
import dev.assent.protocol.initiator.InitiatorInput;
import dev.assent.protocol.rpc.Answer;
import dev.assent.protocol.rpc.AnswerMode;
import dev.assent.protocol.rpc.Command;
import dev.assent.protocol.rpc.IdRange;
import dev.assent.protocol.rpc.JoinKey;
import dev.assent.protocol.rpc.ProtocolKind;
import dev.assent.sdk.internal.concurrent.CoordinatorLink;
import dev.assent.sdk.internal.concurrent.Core;
import dev.assent.sdk.internal.concurrent.CoreDriver;
import dev.assent.sdk.internal.fault.FaultHook;
import dev.assent.sdk.spi.TransactionTracer.Span;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Drives {@code InitiatorCore}. No method blocks: each request returns a future. A caller may abandon its future,
 * because the core keeps resending until the transaction has a final answer.
 *
 * <p>Thread-safe.
 */
public final class InitiatorDriver {
    private static final Logger LOG = LoggerFactory.getLogger(InitiatorDriver.class);
    private static final AbortCause STOPPING =
            AbortCause.of(AbortReason.ROLLED_BACK, "the initiating process was shutting down");

    /** A leader leases at most this many ranges to an instance at a time. */
    private static final int KEPT_KEYS = 64;

    /** The keys of the latest leases, by shard. */
    private final Map<Integer, NavigableMap<IdRange, JoinKey>> keys = new HashMap<>();

    private final CoordinatorLink link;
    private final FaultHook faults;
    private final NestedWaits nestedWaits;
    private final Map<TransactionId, Span> tracedCommits = new ConcurrentHashMap<>();
    private final CoreDriver<InitiatorInput, InitiatorEffect> driver;
    private final CoreDriver<InitiatorInput, InitiatorEffect> watcher;
    private final Map<TransactionId, CompletableFuture<Answer>> watched = new ConcurrentHashMap<>();
    private final AtomicInteger waitingCallbacks = new AtomicInteger();

    private final AtomicLong nextToken = new AtomicLong();
    private final Map<Long, CompletableFuture<Optional<ProvisionalTransactionId>>> pendingBegins =
            new ConcurrentHashMap<>();
    private final Map<TransactionId, ProvisionalTransactionId> open = new ConcurrentHashMap<>();
    private final Map<TransactionId, PendingCompletion> pendingCompletions = new ConcurrentHashMap<>();
    private final Map<TransactionId, List<CompletableFuture<Optional<Answer>>>> outcomeQueries =
            new ConcurrentHashMap<>();
    private volatile boolean isStopping;
    private volatile boolean isClosed;

    /**
     * The first commit or rollback request for a transaction.
     *
     * @param answer completes with the final answer
     */
    private record PendingCompletion(boolean isCommit, CompletableFuture<Answer> answer) {}

    public InitiatorDriver(
            Core<InitiatorInput, InitiatorEffect> core,
            CoordinatorLink link,
            FaultHook faults,
            CoreDriver.Clocks clocks) {
        this.link = link;
        this.nestedWaits = new NestedWaits(link);
        this.faults = faults;
        this.driver = new CoreDriver<>("InitiatorCore", core, new InitiatorInput.Tick(), this::execute, clocks);
        CompletionWatcher watches = new CompletionWatcher();
        this.watcher = new CoreDriver<>(
                "CompletionWatcher",
                Core.of(watches::on, watches::nextDeadlineNanos),
                new InitiatorInput.Tick(),
                this::executeForWatcher,
                clocks);
    }

    /** Returns the link through which this driver sends requests. */
    public CoordinatorLink link() {
        return link;
    }

    /** Returns the reporter of nested transactions, for deadlock detection. */
    public NestedWaits nestedWaits() {
        return nestedWaits;
    }

    /** Starts the core, which then leases transaction IDs. */
    public void start() {
        driver.start();
    }

    /**
     * Begins a transaction.
     *
     * @param timeout the transaction timeout
     * @param beginTimeout the maximum wait for a transaction ID if none is leased
     * @param isNested whether the caller runs inside another transaction
     * @return the ID, or empty if no ID was available in time. A caller that stops waiting must cancel or complete the
     *     future, so that a transaction that begins later is rolled back
     */
    public CompletableFuture<Optional<ProvisionalTransactionId>> begin(
            Duration timeout, Duration beginTimeout, boolean isNested) {
        if (isStopping) {
            return CompletableFuture.completedFuture(Optional.empty());
        }
        long token = nextToken.getAndIncrement();
        CompletableFuture<Optional<ProvisionalTransactionId>> begun = new CompletableFuture<>();
        pendingBegins.put(token, begun);
        driver.submit(new InitiatorInput.BeginRequested(token, timeout.toNanos(), beginTimeout.toNanos(), isNested));
        return begun;
    }

    /** Informs the core that the ID is about to be read and must no longer be replaced. */
    void onPinned(TransactionId xid) {
        driver.submit(new InitiatorInput.XidExposed(xid));
    }

    /** Requests the commit. The future completes with the final answer, or is canceled by {@link #close}. */
    public CompletableFuture<Answer> commit(
            TransactionId xid, AnswerMode mode, CallCounts callCounts, ProtocolKind protocol) {
        FaultHook.Verdict verdict = faults.at(FaultPoint.COMMIT_BEFORE_SEND, FaultContext.of(xid));
        return requestCompletion(xid, verdict, new InitiatorInput.CommitRequested(xid, mode, callCounts, protocol));
    }

    /** Requests the rollback. The future completes with the final answer, or is canceled by {@link #close}. */
    public CompletableFuture<Answer> rollback(TransactionId xid, AbortCause cause) {
        return requestCompletion(xid, FaultHook.Verdict.PROCEED, new InitiatorInput.RollbackRequested(xid, cause));
    }

    private CompletableFuture<Answer> requestCompletion(
            TransactionId xid, FaultHook.Verdict verdict, InitiatorInput input) {
        boolean isCommit = input instanceof InitiatorInput.CommitRequested;
        PendingCompletion end = pendingCompletions.computeIfAbsent(
                xid, x -> new PendingCompletion(isCommit, new CompletableFuture<>()));
        if (verdict != FaultHook.Verdict.DROP) {
            driver.submit(input);
        }
        if (verdict == FaultHook.Verdict.DUPLICATE) {
            driver.submit(input);
        }
        if (isClosed) {
            // Cancel only after the core has processed the request, because the core may already know the answer.
            driver.runAfterPendingInputs(() -> end.answer().cancel(false));
        }
        return end.answer();
    }

    /**
     * Queries the outcome of a transaction that any process began.
     *
     * @param outcome completes with the answer, or with empty if the transaction is undecided. The query repeats until
     *     a coordinator answers, so a caller that stops waiting must cancel this future
     */
    public void outcome(TransactionId xid, CompletableFuture<Optional<Answer>> outcome) {
        outcomeQueries.compute(xid, (x, waiting) -> {
            List<CompletableFuture<Optional<Answer>>> all = waiting == null ? new ArrayList<>(1) : waiting;
            all.add(outcome);
            return all;
        });
        driver.submit(new InitiatorInput.OutcomeRequested(xid));
    }

    /**
     * Repeats an unanswered query if callers are still waiting. Some may have started waiting long after the first
     * query.
     */
    private void repeatOutcomeQuery(TransactionId xid) {
        List<CompletableFuture<Optional<Answer>>> left = outcomeQueries.computeIfPresent(xid, (x, waiting) -> {
            waiting.removeIf(CompletableFuture::isDone);
            return waiting.isEmpty() ? null : waiting;
        });
        if (left != null) {
            driver.submit(new InitiatorInput.OutcomeRequested(xid));
        }
    }

    // ---- waiting for all branches ----

    /** Returns whether this instance began the transaction and has not requested its commit or rollback. */
    boolean isActive(TransactionId xid) {
        // Read in this order: an answered transaction leaves the open ones first.
        return !pendingCompletions.containsKey(xid) && open.containsKey(xid);
    }

    /** Returns a new future of the final answer. A commit is reported only when every branch has committed. */
    CompletableFuture<Answer> completion(TransactionId xid) {
        CompletableFuture<Optional<Answer>> first = new CompletableFuture<>();
        outcome(xid, first);
        return first.thenCompose(answer -> completion(xid, answer.orElseGet(Answer.Pending::new)));
    }

    /** Like {@link #completion(TransactionId)}, for a caller that already has an answer. */
    CompletableFuture<Answer> completion(TransactionId xid, Answer known) {
        if (CompletionWatcher.isComplete(known)) {
            return CompletableFuture.completedFuture(known);
        }
        CompletableFuture<Answer> complete = watched.computeIfAbsent(xid, x -> new CompletableFuture<>());
        watcher.submit(new InitiatorInput.OutcomeRequested(xid));
        return complete.copy();
    }

    /** Passes the answer to an action that submits application callbacks. A graceful shutdown waits for that. */
    void deliver(CompletableFuture<Answer> completion, Consumer<Answer> action) {
        waitingCallbacks.incrementAndGet();
        CompletableFuture<Void> unused =
                completion.thenAccept(action).whenComplete((done, failure) -> waitingCallbacks.decrementAndGet());
    }

    /** Returns whether an application callback is waiting for its transaction to complete. */
    public boolean hasWaitingCallbacks() {
        return waitingCallbacks.get() > 0;
    }

    private void executeForWatcher(InitiatorEffect effect) {
        if (effect instanceof InitiatorEffect.Settled settled) {
            Optional.ofNullable(watched.remove(settled.xid())).ifPresent(it -> it.complete(settled.answer()));
        } else {
            execute(effect);
        }
    }

    // ---- shutdown ----

    /**
     * Stops beginning transactions, and rolls back those without a commit or rollback request, because no other process
     * can end them.
     */
    public void stop() {
        isStopping = true;
        for (TransactionId xid : open.keySet()) {
            if (!pendingCompletions.containsKey(xid)) {
                CompletableFuture<Answer> unused = rollback(xid, STOPPING);
            }
        }
    }

    /** Returns whether a commit or rollback request is waiting for its answer. */
    public boolean hasPendingCompletion() {
        return !pendingCompletions.isEmpty();
    }

    /** Returns whether a commit request is waiting for its answer. */
    public boolean hasPendingCommit() {
        return pendingCompletions.values().stream().anyMatch(PendingCompletion::isCommit);
    }

    /** Cancels the waits for commit and rollback answers, because no more answers will arrive. */
    public void close() {
        isClosed = true;
        nestedWaits.close();
        if (hasWaitingCallbacks()) {
            LOG.warn(
                    "Closed before some transactions completed, so their callbacks do not run: count={}",
                    waitingCallbacks);
        }
        pendingCompletions.values().forEach(end -> end.answer().cancel(false));
    }

    /** Stops the cores after a failure and ends all waits. The coordinator still decides the pending commits. */
    public void abandon() {
        isStopping = true;
        driver.stop();
        watcher.stop();
        close();
        pendingBegins.values().forEach(begun -> begun.complete(Optional.empty()));
    }

    // ---- input from the coordinator ----

    /** Runs non-blocking work after all earlier input has been processed. */
    public void afterPendingInput(Runnable work) {
        driver.runAfterPendingInputs(work);
    }

    /** Requests the leader's timings for the span of a commit, until the returned action runs. Call it before the commit. */
    Runnable traceCommit(TransactionId xid, Span span) {
        if (!span.isRecording()) {
            return () -> {};
        }
        tracedCommits.put(xid, span);
        link.requestTimings(xid);
        return () -> tracedCommits.remove(xid);
    }

    /** Handles the duration of a commit's phases at the leader. */
    public void onTimings(TransactionId xid, long voteMicros, long logMicros) {
        tracedCommits
                .getOrDefault(xid, Span.NONE)
                .set("assent.coordinator.vote_us", voteMicros)
                .set("assent.coordinator.log_us", logMicros);
    }

    /** Handles a leased range of transaction IDs. */
    public void onLease(int shard, Command.Lease lease) {
        synchronized (keys) {
            NavigableMap<IdRange, JoinKey> ofShard = keys.computeIfAbsent(shard, any -> new TreeMap<>());
            ofShard.put(lease.idRange(), lease.key());
            if (ofShard.size() > KEPT_KEYS) {
                ofShard.pollFirstEntry();
            }
        }
        driver.submit(new InitiatorInput.Leased(shard, lease));
    }

    /** Returns the join token of an ID that the core has just taken from a lease. */
    long joinTokenOf(TransactionId xid) {
        synchronized (keys) {
            return keys.getOrDefault(xid.shard(), Collections.emptyNavigableMap())
                    .getOrDefault(IdRange.of(xid), JoinKey.NONE)
                    .tokenOf(xid);
        }
    }

    /** Handles a leader's request to pause or resume new transactions. */
    public void onDraining(int shard, Command.Draining message) {
        driver.submit(new InitiatorInput.DrainAnnounced(shard, message));
    }

    /** Handles the answer to a request. */
    public void onAnswer(long number, Answer answer) {
        (number < CompletionWatcher.FIRST_NUMBER ? driver : watcher)
                .submitWithEnoughStack(new InitiatorInput.Answered(number, answer));
    }

    /** Handles the event that a shard leader has become ready or reachable again. */
    public void onLeaderReady(int shard, long term) {
        driver.submit(new InitiatorInput.LeaderReady(shard, term));
    }

    // ---- effects: run on the thread that drives the core and must not block ----

    private void execute(InitiatorEffect effect) {
        if (effect instanceof InitiatorEffect.SendNotice send) {
            link.send(send.shard(), send.notice());
        } else if (effect instanceof InitiatorEffect.SendRequest ask) {
            link.request(ask.shard(), ask.number(), ask.request());
        } else if (effect instanceof InitiatorEffect.Begun begun) {
            onBegun(begun.token(), begun.xid());
        } else if (effect instanceof InitiatorEffect.XidReplaced anew) {
            onIdReplaced(anew.stale(), anew.fresh());
        } else if (effect instanceof InitiatorEffect.BeginFailed failed) {
            CompletableFuture<Optional<ProvisionalTransactionId>> begun = pendingBegins.remove(failed.token());
            if (begun != null) {
                begun.complete(Optional.empty());
            }
        } else if (effect instanceof InitiatorEffect.Settled settled) {
            onFinalAnswer(settled.xid(), settled.answer());
        } else if (effect instanceof InitiatorEffect.StillPending pending) {
            completeOutcomeQueries(pending.xid(), Optional.empty());
        } else if (effect instanceof InitiatorEffect.Unanswered unanswered) {
            repeatOutcomeQuery(unanswered.xid());
        }
    }

    private void onBegun(long token, TransactionId xid) {
        CompletableFuture<Optional<ProvisionalTransactionId>> begun = pendingBegins.remove(token);
        ProvisionalTransactionId holder = new ProvisionalTransactionId(xid, this);
        open.put(xid, holder);
        if (isStopping && begun != null) {
            // Check after registering the transaction, because a concurrent stop() may have missed it.
            begun.complete(Optional.empty());
        }
        if (begun == null || !begun.complete(Optional.of(holder))) {
            open.remove(xid);
            driver.submit(new InitiatorInput.RollbackRequested(
                    xid, AbortCause.of(AbortReason.ROLLED_BACK, "the caller stopped waiting for it to begin")));
        }
    }

    private void onIdReplaced(TransactionId stale, TransactionId fresh) {
        ProvisionalTransactionId holder = open.remove(stale);
        if (holder != null) {
            open.put(fresh, holder);
        }
        if (holder == null || isStopping || !holder.replace(fresh)) {
            // The stale ID was read concurrently and will abort, or stop() is rolling it back. Release the unused new
            // ID.
            open.remove(fresh);
            driver.submit(new InitiatorInput.RollbackRequested(
                    fresh, AbortCause.of(AbortReason.ROLLED_BACK, "the replacement transaction ID was not used")));
        }
    }

    private void onFinalAnswer(TransactionId xid, Answer answer) {
        LOG.debug("Received the final answer: xid={}, answer={}", xid, answer);
        open.remove(xid);
        PendingCompletion end = pendingCompletions.get(xid);
        if (end != null) {
            end.answer().complete(answer);
            // Remove the entry last, so that shutdown continues only after the dependent callbacks have been submitted.
            pendingCompletions.remove(xid);
        }
        completeOutcomeQueries(xid, Optional.of(answer));
    }

    private void completeOutcomeQueries(TransactionId xid, Optional<Answer> answer) {
        List<CompletableFuture<Optional<Answer>>> waiting = outcomeQueries.remove(xid);
        if (waiting != null) {
            waiting.forEach(query -> query.complete(answer));
        }
    }
}
