package dev.assent.sdk.internal.concurrent;

import dev.assent.api.TransactionId;
import dev.assent.protocol.deadlock.WaitReport;
import dev.assent.protocol.rpc.Notice;
import dev.assent.protocol.rpc.Request;

/**
 * Sends messages to shard leaders. Neither method blocks or fails: a message without a known leader is dropped, and the
 * cores resend it. Thread-safe; messages from one thread to one shard keep their order.
 */
public interface CoordinatorLink {
    /**
     * Sends a one-way message to the leader of the shard.
     *
     * @return false if no leader is known. A message that was sent may still be lost with the connection.
     */
    boolean send(int shard, Notice notice);

    /** Sends a request to the leader of the shard. The response carries the same number. */
    void request(int shard, long number, Request request);

    /** Sends a report to the deadlock detector. Default: drops it. */
    default void report(WaitReport report) {}

    /** Requests the duration of the phases of the transaction's next commit. Default: drops the request. */
    default void requestTimings(TransactionId xid) {}
}
