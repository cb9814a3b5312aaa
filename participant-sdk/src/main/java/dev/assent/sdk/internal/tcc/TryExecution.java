package dev.assent.sdk.internal.tcc;

import dev.assent.api.AbortReason;
import dev.assent.api.TransactionId;
import dev.assent.protocol.AbortCause;
import dev.assent.protocol.branch.BranchRef;
import dev.assent.protocol.branch.FenceState;
import dev.assent.protocol.branch.TccEffect;
import dev.assent.protocol.branch.TccInput;
import dev.assent.protocol.branch.TccInput.Remedy;
import dev.assent.protocol.fault.FaultPoint;
import dev.assent.sdk.internal.branch.LockHolder;
import dev.assent.sdk.internal.concurrent.OverloadedException;
import dev.assent.sdk.internal.context.TccInvocation;
import dev.assent.sdk.internal.context.TrackedTry;
import dev.assent.sdk.internal.context.TransactionContext;
import dev.assent.sdk.internal.jdbc.sql.DatabaseErrors;
import io.grpc.Context;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Arrays;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Executes one call of a Try on the calling thread. Performs the core's effects one by one until the core reports the
 * result. Only {@link #next}, {@link #undo} and {@link #awaitEnd} are called from other threads.
 */
final class TryExecution<X extends Exception> {
    /**
     * The maximum number of runs after transient errors. A deadlock clears by itself; a database that keeps reporting
     * one has another problem.
     */
    private static final int MAX_RUNS = 10;

    private static final long MIN_BACKOFF_NANOS = TimeUnit.MILLISECONDS.toNanos(1);
    private static final long MAX_BACKOFF_NANOS = TimeUnit.SECONDS.toNanos(1);

    /**
     * The extra wait beyond the transaction's timeout. The core normally ends every late Try and reports that itself.
     */
    private static final Duration GRACE = Duration.ofSeconds(10);

    /** The failure reason for a step of a Try whose caller no longer waits. */
    static final String CALLER_GONE = "its caller is no longer waiting";

    private final BranchRef ref;
    private final long joinToken;
    private final TryRunner.Call call;
    private final TryRunner.Work<X> work;
    private final TrackedTry tracked;
    private final TccDriver tcc;
    private final TccFence fences;
    private final long deadlineNanos;
    private final byte[] stored;

    private final BlockingQueue<TccEffect> steps = new LinkedBlockingQueue<>();
    /** Whether the core has reported the result. */
    private boolean isOver;

    private final CountDownLatch ended = new CountDownLatch(1);

    /** The state of the fence row once the current local transaction commits. */
    private FenceState state;

    private int starts;
    private int runs;
    private boolean isOverloaded;
    /** The last exception of the business method. Database errors are described in the core's result instead. */
    private @Nullable Throwable thrown;

    private Optional<FenceEntry> found = Optional.empty();
    private Optional<TccInvocation> lastRun = Optional.empty();
    private volatile @Nullable FencedTransaction open;

    TryExecution(
            BranchRef ref,
            TryRunner.Call call,
            TryRunner.Work<X> work,
            TrackedTry tracked,
            TccDriver tcc,
            TransactionContext context) {
        this.joinToken = context.joinToken();
        this.ref = ref;
        this.call = call;
        this.work = work;
        this.tracked = tracked;
        this.tcc = tcc;
        this.fences = tcc.fences(ref.branch().resource());
        this.deadlineNanos = System.nanoTime() + context.remaining().toNanos();
        this.state = call.operation().isRemote() ? FenceState.TRYING : FenceState.TRIED;
        this.stored = new StoredTryCall(call.operation().name(), call.arguments()).encode();
    }

    long joinToken() {
        return joinToken;
    }

    BranchRef ref() {
        return ref;
    }

    Duration remaining() {
        return Duration.ofNanos(deadlineNanos - System.nanoTime());
    }

    void next(TccEffect effect) {
        steps.add(effect);
    }

    /** Waits until this call has ended, and throws if the timeout passes first. */
    void awaitEnd(Duration timeout) {
        try {
            boolean isEnded = ended.await(Math.max(1, timeout.toMillis()), TimeUnit.MILLISECONDS);
            if (!isEnded) {
                throw new IllegalStateException("another call of "
                        + call.operation().name() + " with the same key is still running in transaction " + ref.xid());
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted while waiting for another call of the same Try", e);
        }
    }

    void ended() {
        ended.countDown();
    }

    /** Returns the open local transaction, or null. */
    @Nullable
    LockHolder lockHolder() {
        FencedTransaction present = open;
        return present == null ? null : present.branch();
    }

    /** Rolls back the open local transaction, whatever the Try's thread is doing. */
    void undo() {
        FencedTransaction present = open;
        if (present != null) {
            fences.rollBack(present);
        }
    }

    /** Returns whether application code may have committed work of this Try, which has failed. */
    boolean isCommittedExternally() {
        FencedTransaction present = open;
        return present != null && present.branch().isCommittedExternally();
    }

    /** Records in the fence that a Cancel must follow this Try, which may have had remote effects. */
    void recordPendingCancel() throws SQLException {
        fences.reopen(ref, stored);
    }

    /** Backs off, so that an unavailable database is not retried in a tight loop. */
    private void backOff(int repetitions) {
        long nanos = repetitions == 0 ? 0 : Math.min(MAX_BACKOFF_NANOS, MIN_BACKOFF_NANOS << Math.min(repetitions, 10));
        LockSupport.parkNanos(this, nanos);
    }

    /** Performs steps until the Try has ended. */
    TccEffect.TryEnded run(Consumer<TccInput> core) {
        try {
            return steps(core);
        } finally {
            // Otherwise the connection would stay open and the core would wait for an answer until the process exits.
            undo();
            if (!isOver) {
                core.accept(new TccInput.TryFailed(ref, CALLER_GONE, Remedy.NONE));
            }
        }
    }

    private TccEffect.TryEnded steps(Consumer<TccInput> core) {
        core.accept(new TccInput.TryRequested(
                ref, Math.max(1, remaining().toNanos()), call.operation().isRemote()));
        while (true) {
            TccEffect step = await();
            if (step == null) {
                AbortCause late = AbortCause.of(AbortReason.TIMEOUT, "its result was not reported in time");
                return new TccEffect.TryEnded(ref, TccEffect.TryResult.FAILED, late);
            }
            isOver = step instanceof TccEffect.TryEnded;
            if (step instanceof TccEffect.TryEnded end) {
                if (end.end() == TccEffect.TryResult.SUCCEEDED) {
                    lastRun.ifPresent(TccInvocation::markCommitted);
                }
                return isOverloaded && end.end() == TccEffect.TryResult.FAILED
                        ? new TccEffect.TryEnded(
                                ref,
                                end.end(),
                                AbortCause.of(
                                        AbortReason.OVERLOADED, end.cause().detail()))
                        : end;
            } else if (step instanceof TccEffect.WriteFence) {
                core.accept(writeFence());
            } else if (step instanceof TccEffect.RunTry) {
                tracked.addToReport();
                core.accept(work());
            } else if (step instanceof TccEffect.CommitTry) {
                core.accept(commitLocally());
            }
        }
    }

    /** Returns whether the fence row existed before this call, or may have been written by another call. */
    boolean foundExistingRow() {
        return found.isPresent();
    }

    /**
     * Returns the result that was stored when the Try first ran. Only an application key requires equal arguments,
     * because a retried call may generate new values.
     *
     * @throws IllegalStateException if the stored Try is a different one, or the row cannot be read
     */
    byte[] storedResult() {
        try {
            FenceEntry entry = (found.isPresent() ? found : fences.read(ref))
                    .orElseThrow(() -> new IllegalStateException("its fence row no longer exists"));
            boolean hasSameArguments = Arrays.equals(entry.arguments(), stored);
            if (call.key().isEmpty()) {
                mismatch(hasSameArguments, entry).ifPresent(why -> {
                    throw new IllegalStateException("cannot return the stored result of "
                            + call.operation().name() + ": " + why);
                });
            } else if (!hasSameArguments) {
                throw new IllegalStateException(
                        call.operation().name() + " was already called in transaction " + ref.xid()
                                + " with the same key and other arguments. Use each key for only one set of arguments");
            }
            return entry.result();
        } catch (SQLException e) {
            throw new IllegalStateException(
                    "could not read the result of " + call.operation().name() + ": " + e.getMessage(), e);
        }
    }

    private Optional<String> mismatch(boolean hasSameArguments, FenceEntry entry) {
        if (hasSameArguments) {
            return tracked.replayed();
        }
        StoredTryCall first = StoredTryCall.decode(entry.arguments());
        return tracked.replayedWithOtherArguments(first.operation(), first.arguments());
    }

    /**
     * Throws the business method's exception, or returns the exception that explains why the Try failed.
     *
     * @param aborted creates the exception if the Try failed only because the transaction had ended
     * @throws X if the business method threw it
     */
    RuntimeException failure(AbortCause why, BiFunction<TransactionId, AbortCause, RuntimeException> aborted) throws X {
        String name = call.operation().name();
        RuntimeException refusal = why.kind() == AbortReason.CALL_FAILED
                ? new IllegalStateException(name + " failed in transaction " + ref.xid() + ": " + why.detail())
                : aborted.apply(ref.xid(), AbortCause.of(why.kind(), name + " failed: " + why.detail()));
        Throwable own = thrown;
        if (own != null) {
            own.addSuppressed(refusal);
            throw TryExecution.<X>rethrow(own);
        }
        return refusal;
    }

    /** Rethrows the business method's exception, which is either an {@code X} or unchecked. */
    @SuppressWarnings("unchecked")
    private static <X extends Throwable> X rethrow(Throwable thrown) throws X {
        throw (X) thrown;
    }

    /** Returns the next step, or null if none arrives in time. */
    private @Nullable TccEffect await() {
        // The business method may have returned long after the timeout.
        Duration timeout = remaining().isNegative() ? GRACE : remaining().plus(GRACE);
        boolean isInterrupted = false;
        try {
            while (true) {
                try {
                    return steps.poll(timeout.toMillis(), TimeUnit.MILLISECONDS);
                } catch (InterruptedException e) {
                    // Keep waiting: the local transaction must reach an end that the core knows too. The interrupt is
                    // restored for the next statement.
                    isInterrupted = true;
                }
            }
        } finally {
            if (isInterrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }

    // ---- steps ----

    private TccInput writeFence() {
        backOff(starts++);
        try {
            tcc.faultPoint(FaultPoint.TRY_BEFORE_FENCE, ref);
            Optional<FencedTransaction> begun = fences.begin(ref, state, stored, deadlineNanos);
            if (begun.isPresent()) {
                open = begun.get();
                Optional<String> mismatch = call.key().isEmpty() ? tracked.firstRun() : Optional.empty();
                if (mismatch.isPresent()) {
                    undo();
                    return failed(new IllegalStateException(mismatch.get()), Remedy.NONE);
                }
                return new TccInput.FenceWritten(ref);
            }
            found = fences.read(ref);
            // The row is gone again: its writer rolled back, or it was deleted.
            return found.<TccInput>map(entry -> new TccInput.FenceFound(ref, entry.state()))
                    .orElseGet(() -> failed(new SQLException("its fence row vanished"), Remedy.START_OVER));
        } catch (SQLException | RuntimeException e) {
            return failed(e, remedyFor(e));
        }
    }

    private TccInput work() {
        FencedTransaction present;
        try {
            present = state == FenceState.TRYING ? resumed() : openTransaction();
        } catch (SQLException | RuntimeException e) {
            return failed(e, remedyFor(e));
        }
        TccInvocation invocation = new TccInvocation(
                ref.branch().resource(), "Try " + call.operation().name(), present::handle);
        lastRun = Optional.of(invocation);
        Context context = invocation.bindTo(Context.current());
        thrown = null;
        Context before = context.attach();
        try {
            byte[] result = runWork(new TccCall(ref.xid(), ref.branch(), ++runs));
            invocation.awaitTasks();
            if (result.length > TccOperation.MAX_VALUE_BYTES) {
                throw new IllegalStateException(
                        "the result of " + call.operation().name() + " has " + result.length + " bytes; at most "
                                + TccOperation.MAX_VALUE_BYTES + " can be stored");
            }
            fences.store(present, result);
            boolean hasContextValues = ContextValues.arePresent(call.arguments()) || ContextValues.arePresent(result);
            fences.warnOfLostSchema(present, call.operation().name(), hasContextValues);
            return new TccInput.TryReturned(ref);
        } catch (Throwable e) {
            // Catch errors too: the local transaction must not stay open.
            return failed(e, remedyFor(e));
        } finally {
            context.detach(before);
        }
    }

    /** Starts the second local transaction of a remote Try, after its TRYING row has committed. */
    private FencedTransaction resumed() throws SQLException {
        FencedTransaction resumed = fences.resume(ref, deadlineNanos)
                .orElseThrow(() -> new SQLException("its branch was completed before the Try ran"));
        open = resumed;
        state = FenceState.TRIED;
        return resumed;
    }

    private byte[] runWork(TccCall run) throws X {
        try {
            return work.run(run);
        } catch (Throwable e) {
            thrown = e;
            throw e;
        }
    }

    private TccInput commitLocally() {
        try {
            tcc.faultPoint(FaultPoint.PREPARE_BEFORE_DURABLE, ref);
            fences.commit(openTransaction());
            open = null;
            tcc.faultPoint(FaultPoint.PREPARE_DURABLE, ref);
            return new TccInput.TryCommitted(ref);
        } catch (SQLException | RuntimeException | Error e) {
            return resolveUncertainCommit(e);
        }
    }

    /**
     * Resolves a local commit that threw. Only its response may have been lost. A row that is found may also come from
     * a retried call on another instance, so the Try returns the result stored in the row.
     */
    private TccInput resolveUncertainCommit(Throwable e) {
        undo();
        if (state == FenceState.TRYING || isCommittedExternally()) {
            // Only one call may proceed to the remote work, and the row does not show which call wrote it.
            return failed(e, Remedy.NONE);
        }
        try {
            Optional<FenceEntry> kept = fences.read(ref)
                    .filter(entry -> entry.state() == state && Arrays.equals(entry.arguments(), stored));
            if (kept.isEmpty()) {
                return failed(e, remedyFor(e));
            }
            found = kept;
            return new TccInput.TryCommitted(ref);
        } catch (SQLException | RuntimeException unreadable) {
            e.addSuppressed(unreadable);
            return failed(e, Remedy.NONE);
        }
    }

    private FencedTransaction openTransaction() {
        FencedTransaction present = open;
        if (present == null) {
            throw new IllegalStateException("no local transaction is open for " + ref);
        }
        return present;
    }

    private TccInput failed(Throwable e, Remedy remedy) {
        isOverloaded = OverloadedException.isBehind(e);
        return new TccInput.TryFailed(ref, e.toString(), remedy);
    }

    private Remedy remedyFor(Throwable e) {
        if (isCommittedExternally()) {
            return Remedy.NONE;
        }
        // A deadlock across databases would recur, because the transaction keeps its other locks.
        boolean isTransient = DatabaseErrors.of(e)
                .filter(error -> error.isTransient() && error.deadlock().isEmpty())
                .isPresent();
        // Repeating a refused Try would keep the thread that the refusal is meant to free.
        if (isTransient
                && !OverloadedException.isBehind(e)
                && runs < MAX_RUNS
                && tracked.isRepeatable()
                && !Thread.currentThread().isInterrupted()) {
            return Remedy.START_OVER;
        }
        return tracked.isAttempt() ? Remedy.FENCE_OFF : Remedy.NONE;
    }
}
