package dev.assent.coordinator.session;

import com.google.protobuf.Any;
import com.google.rpc.ErrorInfo;
import com.google.rpc.Status;
import io.grpc.Status.Code;
import io.grpc.StatusRuntimeException;
import io.grpc.protobuf.StatusProto;

/**
 * The reason the node closes a stream.
 *
 * @param code the gRPC status code
 * @param reason a stable, machine-readable reason, sent in google.rpc.ErrorInfo
 * @param text a human-readable description
 */
record StreamRefusal(Code code, String reason, String text) {
    private static final String DOMAIN = "assent.dev";
    private static final int MAX_TEXT_LENGTH = 500;

    static StreamRefusal invalid(String text) {
        return new StreamRefusal(Code.INVALID_ARGUMENT, "INVALID", text);
    }

    static StreamRefusal denied(String text) {
        return new StreamRefusal(Code.PERMISSION_DENIED, "DENIED", text);
    }

    StatusRuntimeException exception() {
        ErrorInfo info =
                ErrorInfo.newBuilder().setDomain(DOMAIN).setReason(reason).build();
        return StatusProto.toStatusRuntimeException(Status.newBuilder()
                .setCode(code.value())
                .setMessage(truncate(text))
                .addDetails(Any.pack(info))
                .build());
    }

    /** Truncates a human-readable text to the length that the wire contract allows. */
    static String truncate(String text) {
        return text.length() <= MAX_TEXT_LENGTH ? text : text.substring(0, MAX_TEXT_LENGTH - 1) + "…";
    }
}
