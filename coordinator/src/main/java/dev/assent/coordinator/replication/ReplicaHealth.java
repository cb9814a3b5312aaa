package dev.assent.coordinator.replication;

import dev.assent.protocol.coordinator.NodeId;
import java.util.List;
import java.util.OptionalInt;

/**
 * The progress of a shard as one replica saw it within the last second. For display, probes and metrics only.
 *
 * @param hasLeader whether the replica knows a leader
 * @param leaderChanges the number of leaders that the replica has seen after its first one
 * @param lagEntries the number of committed entries that the replica has not applied
 * @param stalledWrite describes a disk write of this node that has not finished for seconds; empty if there is none
 * @param stalledMembers the members that do not respond or do not store new entries; only the leader knows them
 * @param spareNodes the number of further failures that the shard tolerates; only the leader knows it
 */
public record ReplicaHealth(
        boolean hasLeader,
        long leaderChanges,
        long lagEntries,
        String stalledWrite,
        List<NodeId> stalledMembers,
        OptionalInt spareNodes) {
    /** The health of a replica that has not started. */
    public static final ReplicaHealth UNKNOWN = new ReplicaHealth(false, 0, 0, "", List.of(), OptionalInt.empty());

    public ReplicaHealth {
        stalledMembers = List.copyOf(stalledMembers);
    }
}
