package dev.assent.sdk.internal.propagation;

import dev.assent.api.AbortReason;
import dev.assent.api.RollbackReason;
import dev.assent.api.RollbackReason.Kind;
import dev.assent.protocol.initiator.CallReport;
import dev.assent.sdk.http.HeaderValues;
import dev.assent.sdk.internal.context.Attempt;
import dev.assent.sdk.internal.context.OutboundCallTracker.TrackedCall;
import dev.assent.sdk.internal.context.TransactionContext;
import dev.assent.sdk.internal.context.TransactionHeaders;
import dev.assent.sdk.spi.TransactionTracer.Span;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * A call from a transaction to another service, over any transport. A call that fails or is still open prevents the
 * commit, even if the application catches the exception. The first reported end is final. Thread-safe.
 */
final class OutboundCall {
    private final TransactionContext txContext;
    private final TrackedCall call;
    private final Span span;
    private final AtomicBoolean isEnded = new AtomicBoolean();

    /**
     * @param name a human-readable name of the called method
     * @param within the attempt in which the call was made, which may have ended
     * @throws IllegalStateException if the context no longer accepts calls
     */
    OutboundCall(TransactionContext txContext, String name, Optional<Attempt> within) {
        this.txContext = txContext;
        this.call = txContext.openCall(name, within);
        this.span = txContext.span().child("assent.call").set("assent.call", name);
    }

    /** Returns the headers to send with the call. */
    Map<String, String> headers() {
        return headers(false);
    }

    /** @param needsUndo whether the callee must undo its work on a failure, even if the call is in no attempt */
    Map<String, String> headers(boolean needsUndo) {
        Map<String, String> headers = new TransactionHeaders(
                        txContext.xid(),
                        txContext.joinToken(),
                        call.id(),
                        txContext.remaining(),
                        needsUndo || call.within().isPresent(),
                        txContext.isThreePhase())
                .encode();
        if (span != Span.NONE) {
            headers.put(TransactionHeaders.TRACE, span.traceContext());
        }
        return headers;
    }

    /**
     * Records a successful response.
     *
     * @return false if the response has no call report, because the callee does not join transactions
     */
    boolean succeeded(HeaderValues response) {
        if (isMarkedFailed(response)) {
            failed(
                    reportIfReadable(response)
                            .flatMap(CallReport::rollbackOnlyReason)
                            .orElse("the callee marked it as failed"),
                    response);
            return true;
        }
        if (!isEnded.compareAndSet(false, true)) {
            return true;
        }
        span.end("");
        try {
            Optional<CallReport> report = report(response);
            txContext.calls().succeeded(call, report);
            return report.isPresent();
        } catch (IllegalArgumentException e) {
            txContext.calls().failed(call, "its report cannot be read: " + e.getMessage());
            return true;
        }
    }

    /** Returns whether the callee marked this call as failed and chose a successful status nevertheless. */
    boolean isMarkedFailed(HeaderValues response) {
        return List.of(call.id()).equals(response.get(TransactionHeaders.FAILED));
    }

    /** Records a failure response, in which the callee may confirm that it has undone its work. */
    void failed(String why, HeaderValues response) {
        if (!isEnded.compareAndSet(false, true)) {
            return;
        }
        span.end(AbortReason.CALL_FAILED.name());
        if (call.within().isPresent() && isUndone(response)) {
            undone(why, response);
        } else {
            txContext.calls().failed(call, why, TransactionHeaders.error(response), reportIfReadable(response));
        }
    }

    /**
     * Records a failure response that the application treats as an answer.
     *
     * @return false, without recording anything, if the callee did not confirm that it has undone its work
     */
    boolean acceptIfUndone(HeaderValues response) {
        Optional<CallReport> report = isUndone(response) ? reportIfReadable(response) : Optional.empty();
        if (report.isPresent() && isEnded.compareAndSet(false, true)) {
            span.end("");
            txContext.calls().accepted(call, report.get());
        }
        return report.isPresent();
    }

    private static Optional<CallReport> reportIfReadable(HeaderValues response) {
        try {
            return report(response);
        } catch (IllegalArgumentException e) {
            return Optional.empty();
        }
    }

    private static boolean isUndone(HeaderValues response) {
        List<String> values = response.get(TransactionHeaders.UNDONE);
        return values != null && values.equals(List.of(TransactionHeaders.YES));
    }

    private void undone(String why, HeaderValues response) {
        try {
            CallReport report =
                    report(response).orElseThrow(() -> new IllegalArgumentException("the response has no report"));
            txContext.calls().undone(call, report, why);
        } catch (IllegalArgumentException e) {
            txContext.calls().failed(call, why + "; its report cannot be read: " + e.getMessage());
        }
    }

    private static Optional<CallReport> report(HeaderValues response) {
        String report = TransactionHeaders.single(response, TransactionHeaders.REPORT);
        return Optional.ofNullable(report).map(CallReport::parse);
    }

    /** Records a call that failed without a response, so that its result is unknown. */
    void failed(String why) {
        if (isEnded.compareAndSet(false, true)) {
            span.end(AbortReason.CALL_FAILED.name());
            txContext.calls().failed(call, why);
        }
    }

    /** Records that the call succeeded but the application threw while receiving the response. */
    void responseHandlingFailed(String why, Throwable cause) {
        RollbackReason reason = RollbackReason.of(Kind.CALL_FAILED, why, cause);
        call.within()
                .ifPresentOrElse(
                        it -> it.markRollbackOnly(reason),
                        () -> txContext.calls().markRollbackOnly(reason));
    }

    String name() {
        return call.name();
    }
}
