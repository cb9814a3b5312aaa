package dev.assent.sdk.internal.session;

import dev.assent.api.TransactionId;
import dev.assent.proto.v1.Timings;
import dev.assent.protocol.deadlock.DeadlockMessage;
import dev.assent.protocol.rpc.Answer;
import dev.assent.protocol.rpc.Command;
import java.util.SortedMap;

/** A decoded frame from a node. */
sealed interface NodeFrame {
    /** The node leads the shard in this term and is ready. */
    record Leading(int shard, long term) implements NodeFrame {}

    /** A command or an answer for a branch. */
    record CommandFrame(int shard, Command command) implements NodeFrame {}

    /** A message from the deadlock detector. */
    record DeadlockFrame(DeadlockMessage message) implements NodeFrame {}

    /** The duration of a commit's phases at the leader. */
    record TimingsFrame(TransactionId xid, Timings timings) implements NodeFrame {}

    /** The response to a request. */
    record AnswerFrame(long number, Answer answer) implements NodeFrame {}

    /**
     * The cluster's member list.
     *
     * @param version higher for newer lists
     * @param addresses the addresses by node ID, at most {@value #MAX_MEMBERS}
     */
    record Members(long version, SortedMap<String, NodeAddress> addresses) implements NodeFrame {
        /** Twice the maximum cluster size, to cover the members before and after a change. */
        static final int MAX_MEMBERS = 18;
    }

    /** A frame kind that only a newer node knows. It is skipped. */
    record Unknown(int kind) implements NodeFrame {}

    /**
     * A frame that violates the protocol. It ends the stream.
     *
     * @param problem names the frame kind and the field
     */
    record Malformed(String problem) implements NodeFrame {}
}
