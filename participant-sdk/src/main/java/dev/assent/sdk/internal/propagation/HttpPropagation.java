package dev.assent.sdk.internal.propagation;

import dev.assent.sdk.http.HeaderValues;
import dev.assent.sdk.http.IncomingCall;
import dev.assent.sdk.http.OutgoingCall;
import dev.assent.sdk.internal.context.LogOnce;
import dev.assent.sdk.internal.context.TransactionContext;
import io.grpc.Context;
import java.net.URI;
import java.util.Optional;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Propagates transactions on outbound and inbound HTTP requests. Thread-safe. */
public final class HttpPropagation {
    private static final Logger LOG = LoggerFactory.getLogger(HttpPropagation.class);

    private final InboundCallFactory incoming;
    private final LogOnce warnings = new LogOnce();

    public HttpPropagation(InboundCallFactory incoming) {
        this.incoming = incoming;
    }

    /**
     * Registers a request that the current thread is about to send.
     *
     * @throws IllegalStateException if the thread's transaction no longer accepts calls
     */
    public OutgoingCall outgoing(String method, URI uri, Set<Integer> acceptedStatuses) {
        Optional<TransactionContext> current = TransactionContext.current();
        if (current.isEmpty()) {
            return OutgoingHttpCall.NO_TRANSACTION;
        }
        TransactionContext txContext = current.get();
        String server = server(uri);
        String path = uri.getRawPath() == null ? "" : uri.getRawPath();
        // Omit the query, which may be long or secret.
        OutboundCall outbound =
                new OutboundCall(txContext, method + " " + server + path, txContext.attemptIn(Context.current()));
        return new OutgoingHttpCall(
                outbound,
                Set.copyOf(acceptedStatuses),
                txContext::remaining,
                () -> warnMissingReport(server, outbound, txContext));
    }

    private static String server(URI uri) {
        String authority = uri.getRawAuthority();
        return authority == null ? "" : authority.substring(authority.indexOf('@') + 1);
    }

    private void warnMissingReport(String server, OutboundCall call, TransactionContext txContext) {
        if (warnings.isFirst(server)) {
            LOG.warn(
                    "An HTTP call returned without a report, so its work is not undone if the transaction aborts:"
                            + " call={} xid={}. Either the server does not join transactions or a proxy drops the assent-*"
                            + " headers. Run the server's requests through assent.frameworkSupport().incomingCall(…), or"
                            + " use propagation NOT_SUPPORTED if this is intended. Logged once per server",
                    call.name(),
                    txContext.xid());
        }
    }

    /**
     * Accepts an inbound request.
     *
     * @param name a human-readable name of the called endpoint
     */
    public IncomingCall incoming(String name, HeaderValues request) {
        try {
            return incoming.accept(name, request)
                    .<IncomingCall>map(IncomingHttpCall::new)
                    .orElse(IncomingHttpCall.NO_TRANSACTION);
        } catch (RefusedCallException e) {
            return new RefusedHttpCall(e);
        }
    }
}
