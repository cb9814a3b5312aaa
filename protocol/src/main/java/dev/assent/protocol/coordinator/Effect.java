package dev.assent.protocol.coordinator;

import dev.assent.api.InstanceId;
import dev.assent.protocol.rpc.Answer;
import dev.assent.protocol.rpc.Command;
import java.util.List;

/**
 * An action that a shard's core asks its driver to perform. The protocol tolerates any effect being repeated or lost.
 */
public sealed interface Effect {
    /**
     * Appends a record to the Raft log. While it leads, the driver resubmits an append that definitely failed. It waits
     * for an append whose result is unknown.
     */
    record Append(LogRecord record) implements Effect {}

    /** Sends a command to an instance. The command is dropped if the instance has no stream to this node. */
    record Send(InstanceId to, Command command) implements Effect {}

    /** Answers a request. */
    record Reply(RequestId request, Answer answer) implements Effect {}

    /**
     * Announces that this node leads the shard and is ready, to every instance that is connected or connects while it
     * leads.
     *
     * @param term the term in which the node leads
     */
    record AnnounceReady(long term) implements Effect {}

    /** Gives up the Raft leadership, because this shard loop cannot become ready in this term. */
    record StepDown() implements Effect {}

    /**
     * Ends a drain: the driver may transfer the leadership. Both values are empty unless the drain timed out.
     *
     * @param undecided the number of known transactions that the transfer aborts
     * @param busy the instances that may have further open transactions
     */
    record Drained(int undecided, List<InstanceId> busy) implements Effect {
        /** The result of a drain that leaves nothing to abort. */
        public static final Drained EMPTY = new Drained(0, List.of());

        public Drained {
            busy = List.copyOf(busy);
        }
    }
}
