package dev.assent.sdk.internal.session;

import dev.assent.api.ClusterId;
import dev.assent.api.TransactionId;
import dev.assent.protocol.deadlock.DeadlockMessage;
import dev.assent.protocol.rpc.Answer;
import dev.assent.protocol.rpc.Command;
import io.grpc.Channel;

/**
 * Receives events from the cluster. Methods are called one at a time on the thread that serves all streams, and must
 * not block.
 */
public interface SessionListener {

    /**
     * Called once, before any other method, when the first node sends its welcome.
     *
     * @param shards the number of shards in the cluster
     */
    void clusterKnown(ClusterId cluster, int shards);

    /** Called when a node has sent its welcome. Other calls may share the channel, and end with the stream. */
    default void connected(Channel node) {}

    /**
     * Called when the shard's leader is ready; later messages go to that leader. Called for every announcement, and
     * again after reconnecting to a leader. Earlier messages may have been lost.
     *
     * @param term the Raft term of the leader
     */
    void leaderReady(int shard, long term);

    /** Called with a command or answer from the shard. It may be duplicated, late, or from a deposed leader. */
    void commandReceived(int shard, Command command);

    /** Called with the response to the request with this number. It may be duplicated. */
    void answerReceived(long number, Answer answer);

    /** Called with a message from the deadlock detector. */
    default void deadlockMessageReceived(DeadlockMessage message) {}

    /** Called with the duration of a commit's phases at the leader, before the commit's answer. */
    default void timingsReceived(TransactionId xid, long voteMicros, long logMicros) {}

    /**
     * Called after all frames of a message were delivered. The listener runs the callback, on any thread, once it has
     * processed them. Only then is the next message read. This backpressure keeps a node from exhausting the memory of
     * this process.
     */
    default void whenProcessed(Runnable resumeReading) {
        resumeReading.run();
    }

    /**
     * Called when a node refuses this process for a reason that retrying does not fix, such as {@code FOREIGN} or
     * {@code UNSUPPORTED_VERSION}. The link still retries infrequently. Called once per node and reason.
     *
     * @param reason a stable code
     * @param detail a human-readable description that names the node
     */
    void refusedPermanently(String reason, String detail);
}
