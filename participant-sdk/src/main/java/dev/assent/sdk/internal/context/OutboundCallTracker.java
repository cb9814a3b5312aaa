package dev.assent.sdk.internal.context;

import dev.assent.api.BranchId;
import dev.assent.api.RollbackReason;
import dev.assent.api.RollbackReason.Kind;
import dev.assent.protocol.CallCounts;
import dev.assent.protocol.DatabaseError;
import dev.assent.protocol.initiator.CallLedger;
import dev.assent.protocol.initiator.CallReport;
import java.util.Optional;

/**
 * Tracks the outbound calls of one transaction context and holds its rollback-only reason. Wraps the call ledger with a
 * lock, and reports the end of each call to the attempt that the call belongs to. Thread-safe.
 */
public final class OutboundCallTracker {
    private final String path;

    // Guarded by this.
    private final CallLedger ledger = new CallLedger();
    private long calls;
    private long keptCount;

    /**
     * An outbound call.
     *
     * @param number the sequence number within this context
     * @param id the path within the transaction, which stays the same when the transport retries the call
     * @param name a human-readable name of the called method
     * @param within the attempt that the call belongs to
     */
    public record TrackedCall(long number, String id, String name, Optional<Attempt> within) {}

    /** @param path the call path of this context; empty at the initiator */
    OutboundCallTracker(String path) {
        this.path = path;
    }

    /** Registers a call that is about to be sent. */
    TrackedCall opened(String name, Optional<Attempt> within) {
        within.ifPresent(Attempt::callOpened);
        return register(name, within);
    }

    private synchronized TrackedCall register(String name, Optional<Attempt> within) {
        long number = ++calls;
        keptCount++;
        ledger.opened(number, name);
        return new TrackedCall(number, CallPath.child(path, number), name, within);
    }

    /** Records a successful call. The report is empty if the call passed through a service without the SDK. */
    public void succeeded(TrackedCall call, Optional<CallReport> report) {
        call.within().ifPresent(it -> it.callSucceeded(call.name()));
        synchronized (this) {
            if (report.isPresent()) {
                ledger.succeeded(call.number(), report.get());
            } else {
                ledger.succeededWithoutReport(call.number());
            }
        }
    }

    /** Records a failed call whose callee has undone its work. The callee's branches still count the call. */
    public void undone(TrackedCall call, CallReport report, String why) {
        // Update the attempt first. While the ledger holds the call open, no commit can miss the reason that this
        // records.
        call.within()
                .ifPresent(it ->
                        it.callUndone(RollbackReason.of(Kind.CALL_FAILED, "call " + call.name() + " failed: " + why)));
        synchronized (this) {
            keptCount--;
            ledger.succeeded(call.number(), report);
        }
    }

    /** Records a call whose callee has undone its work, and whose failure the application treats as an answer. */
    public void accepted(TrackedCall call, CallReport report) {
        synchronized (this) {
            keptCount--;
            ledger.succeeded(call.number(), report);
        }
        call.within().ifPresent(Attempt::callFailed);
    }

    /** Records a call that failed or whose result is unknown. */
    public void failed(TrackedCall call, String why) {
        failed(call, why, Optional.empty(), Optional.empty());
    }

    /** Records a failed call together with the database error and the report that its callee sent. */
    public void failed(TrackedCall call, String why, Optional<DatabaseError> error, Optional<CallReport> report) {
        synchronized (this) {
            ledger.failed(call.number(), why, error, report);
        }
        call.within().ifPresent(Attempt::callFailed);
    }

    /** Returns the number of calls made. */
    synchronized long count() {
        return calls;
    }

    /** Counts a successful Try, or a further message of a streaming call, in {@link #keptCount}. */
    synchronized void workKept() {
        keptCount++;
    }

    /** Returns the number of calls that were not undone, plus the number of calls to {@link #workKept}. */
    synchronized long keptCount() {
        return keptCount;
    }

    /** Records that this context uses a branch of this process. */
    synchronized void used(BranchId branch) {
        ledger.used(branch);
    }

    /** Marks the transaction rollback-only permanently. Keeps the first reason. */
    public synchronized void markRollbackOnly(RollbackReason reason) {
        ledger.markRollbackOnly(reason);
    }

    /** Returns the reason the transaction is currently rollback-only, or empty. */
    synchronized Optional<RollbackReason> rollbackOnlyReason() {
        return ledger.rollbackOnlyReason();
    }

    /** Returns the database error behind the rollback-only reason, if a callee reported one. */
    synchronized Optional<DatabaseError> error() {
        return ledger.error();
    }

    synchronized CallReport report() {
        return ledger.report();
    }

    synchronized CallCounts counts() {
        return ledger.callCounts();
    }
}
