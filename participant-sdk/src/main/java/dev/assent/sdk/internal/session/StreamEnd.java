package dev.assent.sdk.internal.session;

import com.google.protobuf.Any;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.rpc.ErrorInfo;
import io.grpc.Status;
import io.grpc.protobuf.StatusProto;
import java.util.Set;

/**
 * The reason that a stream ended.
 *
 * @param reason a stable code
 * @param text a human-readable description
 */
record StreamEnd(String reason, String text) {
    static final String FOREIGN = "FOREIGN";

    /** The node has a newer stream from the same instance. */
    static final String REPLACED = "REPLACED";

    /** gRPC's description when the other side did not respond with HTTP/2. */
    private static final String CONNECTION_CLOSED = "Network closed for unknown reason";

    private static final Set<String> PERMANENT_REASONS = Set.of(
            FOREIGN,
            "UNSUPPORTED_VERSION",
            "INVALID",
            "DENIED",
            "UNAUTHENTICATED",
            "PERMISSION_DENIED",
            "UNIMPLEMENTED");

    /** Returns the reason that the node sent, or else the transport's status. */
    static StreamEnd of(Throwable failure) {
        Status status = Status.fromThrowable(failure);
        String text = status.getDescription() == null ? "" : status.getDescription();
        if (text.equals(CONNECTION_CLOSED)) {
            text += "; the node may require a client certificate: see tls(…)";
        }
        Throwable root = failure;
        while (root.getCause() != null && root.getCause() != root) {
            root = root.getCause();
        }
        if (root != failure && root.getMessage() != null) {
            text = text.isEmpty() ? root.getMessage() : text + ": " + root.getMessage();
        }
        return new StreamEnd(reason(failure, status), text.isEmpty() ? "no reason given" : text);
    }

    static StreamEnd malformed(String problem) {
        return new StreamEnd("MALFORMED", "the node violated the protocol: " + problem);
    }

    /** Returns whether retrying immediately is pointless, provided that the stream ended before the welcome. */
    boolean isPermanent() {
        return PERMANENT_REASONS.contains(reason);
    }

    @Override
    public String toString() {
        return reason + ": " + text;
    }

    private static String reason(Throwable failure, Status status) {
        com.google.rpc.Status details = StatusProto.fromThrowable(failure);
        if (details != null) {
            for (Any detail : details.getDetailsList()) {
                if (detail.is(ErrorInfo.class)) {
                    try {
                        return detail.unpack(ErrorInfo.class).getReason();
                    } catch (InvalidProtocolBufferException unreadable) {
                        // The detail is unreadable, so fall back to gRPC's status code.
                        return status.getCode().name();
                    }
                }
            }
        }
        return status.getCode().name();
    }
}
