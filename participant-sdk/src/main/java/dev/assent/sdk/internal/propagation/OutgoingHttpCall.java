package dev.assent.sdk.internal.propagation;

import dev.assent.sdk.http.HeaderValues;
import dev.assent.sdk.http.OutgoingCall;
import dev.assent.sdk.internal.context.TransactionHeaders;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;

/** An outbound HTTP request in a transaction. */
final class OutgoingHttpCall implements OutgoingCall {
    /** The lowest status code that counts as a failed call. */
    static final int FIRST_FAILURE_STATUS = 400;

    private static final Duration MIN_REMAINING = Duration.ofMillis(1);

    /** Represents a request that is sent outside a transaction. */
    static final OutgoingCall NO_TRANSACTION = new OutgoingCall() {
        @Override
        public Map<String, String> headers() {
            return Map.of();
        }

        @Override
        public Optional<Duration> remaining() {
            return Optional.empty();
        }

        @Override
        public void completed(int status, HeaderValues headers) {}

        @Override
        public void failed(Throwable failure) {}
    };

    private final OutboundCall call;
    private final Set<Integer> acceptedStatuses;
    private final Supplier<Duration> remaining;
    private final Runnable onMissingReport;

    /**
     * @param acceptedStatuses the error statuses that do not prevent the commit if the callee has undone its work
     * @param remaining supplies the rest of the transaction's timeout
     * @param onMissingReport runs if the call succeeds but its server does not join transactions
     */
    OutgoingHttpCall(
            OutboundCall call, Set<Integer> acceptedStatuses, Supplier<Duration> remaining, Runnable onMissingReport) {
        this.call = call;
        this.acceptedStatuses = acceptedStatuses;
        this.remaining = remaining;
        this.onMissingReport = onMissingReport;
    }

    @Override
    public Map<String, String> headers() {
        return call.headers(!acceptedStatuses.isEmpty());
    }

    @Override
    public Optional<Duration> remaining() {
        Duration left = remaining.get();
        return Optional.of(left.compareTo(MIN_REMAINING) < 0 ? MIN_REMAINING : left);
    }

    @Override
    public void completed(int status, HeaderValues headers) {
        if (status >= FIRST_FAILURE_STATUS) {
            if (acceptedStatuses.contains(status) && call.acceptIfUndone(headers)) {
                return;
            }
            String why = "status " + status;
            call.failed(
                    RefusedHttpCall.reason(headers).map(it -> why + ": " + it).orElse(why), headers);
        } else if (revealFailure(headers) && !call.isMarkedFailed(headers)) {
            call.failed("status " + status + ", but the call had failed: an error page or a gateway hides the failure");
        } else if (!call.succeeded(headers)) {
            onMissingReport.run();
        }
    }

    /** Returns whether the headers reveal a failure. Only the responses of failed calls have the undone header. */
    private static boolean revealFailure(HeaderValues headers) {
        List<String> values = headers.get(TransactionHeaders.UNDONE);
        return values != null && !values.isEmpty();
    }

    @Override
    public void failed(Throwable failure) {
        call.failed(failure.toString());
    }
}
