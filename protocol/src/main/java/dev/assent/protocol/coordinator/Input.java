package dev.assent.protocol.coordinator;

import dev.assent.api.InstanceId;
import dev.assent.api.ResourceName;
import dev.assent.protocol.access.AuditedAction;
import dev.assent.protocol.access.Caller;
import dev.assent.protocol.rpc.Notice;
import dev.assent.protocol.rpc.Request;
import java.util.List;
import java.util.Optional;

/** An event for a shard's core. Leadership changes, applied records and requests arrive in order through one queue. */
public sealed interface Input {
    /** Raft elected this node, and all entries of earlier terms are applied. */
    record LeadershipWon() implements Input {}

    /** Raft revoked the leadership, or the driver gave it up. */
    record LeadershipLost() implements Input {}

    /**
     * A log record was applied to the replicated state. Leaders and followers both receive this input.
     *
     * @param entryTerm the Raft term of the record's entry
     * @param record the record
     * @param isValid the result of {@link ReplicatedState#apply}; a record that is not valid has no effect on any replica
     */
    record Applied(long entryTerm, LogRecord record, boolean isValid) implements Input {}

    /**
     * An instance opened or reopened its stream to this node.
     *
     * @param instance the instance ID
     * @param name the stable instance name; a new ID with the same name means that the previous instance is dead
     * @param resources the resources that the instance serves
     * @param secondInstanceResources the resources that it may share with another instance within one transaction
     * @param caller the identity of the stream, to which the name is scoped
     */
    record SessionOpened(
            InstanceId instance,
            String name,
            List<ResourceName> resources,
            List<ResourceName> secondInstanceResources,
            Caller caller)
            implements Input {
        public SessionOpened {
            resources = List.copyOf(resources);
            secondInstanceResources = List.copyOf(secondInstanceResources);
        }

        /** Creates the input for a node without TLS. */
        public SessionOpened(
                InstanceId instance,
                String name,
                List<ResourceName> resources,
                List<ResourceName> secondInstanceResources) {
            this(instance, name, resources, secondInstanceResources, Caller.ANONYMOUS);
        }

        /** Creates the input for an instance that allows no second instance. */
        public SessionOpened(InstanceId instance, String name, List<ResourceName> resources) {
            this(instance, name, resources, List.of());
        }
    }

    /** A message arrived from the instance, which renews its session lease. */
    record SessionRenewed(InstanceId instance) implements Input {}

    /**
     * The stream closed. A broken stream does not mark the instance as lost, but a graceful disconnect
     * ({@code isGraceful}) does.
     */
    record SessionClosed(InstanceId instance, boolean isGraceful) implements Input {}

    /** An instance with an open session sent a message to this shard. */
    record NoticeReceived(InstanceId instance, Notice notice) implements Input {}

    /**
     * An initiator or an operator sent a request to this shard.
     *
     * @param ifVersion the {@link TransactionView#version} that the operator saw, or empty for an unconditional request
     * @param audit the entry to add to the audit log, unless the request is refused
     */
    record RequestReceived(
            RequestId id, Request request, String ifVersion, Caller caller, Optional<AuditedAction> audit)
            implements Input {
        /** Creates the input for an unconditional, unaudited request to a node without TLS. */
        public RequestReceived(RequestId id, Request request) {
            this(id, request, "", Caller.ANONYMOUS, Optional.empty());
        }
    }

    /** The node is about to transfer the leadership. {@link Effect.Drained} follows within the timeout. */
    record DrainRequested(long timeoutNanos) implements Input {}

    /** The transfer failed, so the shard must accept new transactions again. */
    record DrainCanceled() implements Input {}

    /** The time reached {@link ShardCore#nextDeadlineNanos()}. */
    record Tick() implements Input {}
}
