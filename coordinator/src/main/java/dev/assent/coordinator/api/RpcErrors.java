package dev.assent.coordinator.api;

import com.google.protobuf.Any;
import com.google.rpc.Code;
import com.google.rpc.ErrorInfo;
import com.google.rpc.Status;
import dev.assent.protocol.rpc.Answer;
import io.grpc.StatusRuntimeException;
import io.grpc.protobuf.StatusProto;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.Optional;

/**
 * Maps refusals to gRPC statuses. Every error is a google.rpc.Status with an ErrorInfo in the domain {@value #DOMAIN}.
 * Clients must match on the reason, never on the message.
 */
public final class RpcErrors {
    /** The ErrorInfo domain of all errors. */
    public static final String DOMAIN = "assent.dev";

    private static final int MAX_DETAIL_BYTES = 1_000;

    private RpcErrors() {}

    /**
     * Returns the status for a refusal from the core.
     *
     * @param leaderHint the shard's leader, if known; sent only with NOT_LEADER
     */
    public static StatusRuntimeException refused(Answer.Refused refused, Optional<String> leaderHint) {
        return switch (refused.reason()) {
            case NOT_LEADER -> notLeader(refused.leaderTerm(), leaderHint);
            case FOREIGN, WRONG_SHARD, NOT_APPLICABLE -> error(Code.FAILED_PRECONDITION, refused);
            case INVALID -> error(Code.INVALID_ARGUMENT, refused);
            case DRAINING -> error(Code.UNAVAILABLE, refused);
            case DENIED -> error(Code.PERMISSION_DENIED, refused);
            case STALE_BEGIN -> error(Code.ALREADY_EXISTS, refused);
            case TOO_MANY_TRANSACTIONS -> error(Code.RESOURCE_EXHAUSTED, refused);
        };
    }

    /** Returns NOT_LEADER: the caller should retry, possibly on another node. */
    public static StatusRuntimeException notLeader(long term, Optional<String> leaderHint) {
        Map<String, String> metadata = leaderHint
                .map(leader -> Map.of("term", Long.toString(term), "leader", leader))
                .orElseGet(() -> Map.of("term", Long.toString(term)));
        return error(
                Code.UNAVAILABLE, "NOT_LEADER", "This node does not lead the shard. Retry on another node.", metadata);
    }

    /** Returns NOT_INITIALIZED: the node does not belong to a cluster yet. */
    static StatusRuntimeException notInitialized() {
        return error(
                Code.UNAVAILABLE,
                "NOT_INITIALIZED",
                "This node is not initialized. Run ./assent cluster init.",
                Map.of());
    }

    /** Returns INVALID: the request is malformed. */
    public static StatusRuntimeException invalid(String detail) {
        return error(Code.INVALID_ARGUMENT, "INVALID", detail, Map.of());
    }

    /** Returns OVERLOADED: too many calls are pending. */
    public static StatusRuntimeException overloaded() {
        return error(Code.RESOURCE_EXHAUSTED, "OVERLOADED", "Too many calls are pending. Retry later.", Map.of());
    }

    /** Returns OVERLOADED: too many transaction queries are running. */
    static StatusRuntimeException tooManyQueries() {
        return error(
                Code.RESOURCE_EXHAUSTED,
                "OVERLOADED",
                "Too many transaction queries are running on this node. Retry later.",
                Map.of());
    }

    /** Returns NOT_FOUND: the transaction is unknown. */
    public static StatusRuntimeException notFound(String detail) {
        return error(Code.NOT_FOUND, "NOT_FOUND", detail, Map.of());
    }

    /** Returns INTERNAL: the coordinator has a bug. */
    static StatusRuntimeException internal(String detail) {
        return error(Code.INTERNAL, "INTERNAL", detail, Map.of());
    }

    /** Returns an error with the given code and stable reason. */
    public static StatusRuntimeException failure(io.grpc.Status.Code code, String reason, String detail) {
        return error(Code.forNumber(code.value()), reason, detail, Map.of());
    }

    private static StatusRuntimeException error(Code code, Answer.Refused refused) {
        String detail = refused.detail().isEmpty() ? refused.reason().name() : refused.detail();
        return error(code, refused.reason().name(), detail, Map.of());
    }

    private static StatusRuntimeException error(Code code, String reason, String detail, Map<String, String> metadata) {
        ErrorInfo info = ErrorInfo.newBuilder()
                .setDomain(DOMAIN)
                .setReason(reason)
                .putAllMetadata(metadata)
                .build();
        return StatusProto.toStatusRuntimeException(Status.newBuilder()
                .setCode(code.getNumber())
                .setMessage(truncated(detail))
                .addDetails(Any.pack(info))
                .build());
    }

    /** A detail may quote the request. It travels in a header, and clients reject large headers. */
    private static String truncated(String detail) {
        byte[] bytes = detail.getBytes(StandardCharsets.UTF_8);
        return bytes.length <= MAX_DETAIL_BYTES
                ? detail
                : new String(bytes, 0, MAX_DETAIL_BYTES, StandardCharsets.UTF_8) + "…";
    }
}
