package dev.assent.sdk.internal.propagation;

import dev.assent.sdk.http.HeaderValues;
import dev.assent.sdk.internal.context.TransactionContext;
import dev.assent.sdk.internal.context.TransactionHeaders;
import dev.assent.sdk.spi.TransactionTracer;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

/**
 * Validates inbound transactional calls of any transport and creates their contexts. Rejects duplicate calls.
 * Thread-safe.
 */
public final class InboundCallFactory {
    private static final int REMEMBERED_CALLS = 65_536;

    private final Executor executor;
    private final TransactionTracer tracer;
    private final Consumer<TransactionContext> onAccepted;
    private final CallDeduplicator deduplicator = new CallDeduplicator(REMEMBERED_CALLS);

    /**
     * @param executor sends responses that waited for an acknowledgement from the coordinator, which arrives on a
     *     thread that must not run slow code
     * @param onAccepted receives the context of each call before the call runs
     */
    public InboundCallFactory(Executor executor, Consumer<TransactionContext> onAccepted, TransactionTracer tracer) {
        this.tracer = tracer;
        this.onAccepted = onAccepted;
        this.executor = executor;
    }

    /**
     * Accepts an inbound call.
     *
     * @param name a human-readable name of the called method
     * @return empty if the call carries no transaction, or if it was intercepted twice and the thread already has its
     *     context
     * @throws RefusedCallException if the call must not run
     */
    Optional<InboundCall> accept(String name, HeaderValues request) throws RefusedCallException {
        Optional<TransactionHeaders> parsed;
        try {
            parsed = TransactionHeaders.read(request);
        } catch (IllegalArgumentException e) {
            throw new RefusedCallException(CallRefusal.HEADERS_MALFORMED, String.valueOf(e.getMessage()));
        }
        if (parsed.isEmpty()) {
            return Optional.empty();
        }
        TransactionHeaders headers = parsed.get();
        if (TransactionContext.current()
                .filter(txContext -> txContext.isOf(headers))
                .isPresent()) {
            return Optional.empty();
        }
        if (headers.remaining().isZero()) {
            throw new RefusedCallException(
                    CallRefusal.TIMEOUT_PASSED, "the timeout of transaction " + headers.xid() + " has passed");
        }
        if (!deduplicator.mayRun(headers.xid(), headers.token(), headers.call())) {
            throw new RefusedCallException(
                    CallRefusal.CALL_REPEATED,
                    "call " + headers.call() + " of transaction " + headers.xid()
                            + " arrived before and does not run again. A client or proxy retried it, or followed a"
                            + " redirect after the first request had done work. Turn off its automatic retries and"
                            + " redirects.");
        }
        CallDeduplicator.Run run = deduplicator.run(headers.xid(), headers.token(), headers.call());
        TransactionContext txContext = TransactionContext.ofCall(headers);
        if (tracer != TransactionTracer.NONE) {
            List<String> trace = request.get(TransactionHeaders.TRACE);
            txContext.setSpan(tracer.resume(trace == null || trace.isEmpty() ? "" : trace.get(0)));
        }
        onAccepted.accept(txContext);
        return Optional.of(new InboundCall(name, txContext, executor, run));
    }
}
