package dev.assent.coordinator.session;

import dev.assent.api.TransactionId;
import dev.assent.protocol.deadlock.WaitReport;
import dev.assent.protocol.rpc.Notice;
import dev.assent.protocol.rpc.Request;

/** The result of decoding one frame from a participant instance. */
sealed interface DecodedFrame {
    /** A report for the deadlock detector. */
    record WaitsFrame(WaitReport report) implements DecodedFrame {}

    /** A request for the duration of a commit's phases. */
    record TimingsWanted(TransactionId xid) implements DecodedFrame {}

    /** A one-way participant message for a shard. */
    record NoticeFrame(int shard, Notice notice) implements DecodedFrame {}

    /**
     * A request that the shard must answer.
     *
     * @param number the request number that the instance assigned
     */
    record RequestFrame(int shard, long number, Request request) implements DecodedFrame {}

    /**
     * A frame whose kind or code only a newer peer knows. It is skipped.
     *
     * @param code 0 if the kind has no code
     */
    record Unknown(int kind, int code) implements DecodedFrame {}

    /**
     * A frame that violates the wire contract. It closes the stream.
     *
     * @param problem names the kind and the field
     */
    record Malformed(String problem) implements DecodedFrame {}
}
