package dev.assent.coordinator.admin;

import dev.assent.protocol.coordinator.NodeId;
import java.util.List;
import java.util.Optional;

/**
 * One replica's view of a shard. Other replicas may be ahead.
 *
 * @param shard the shard's number, from 0
 * @param leadership the leader and term
 * @param progress the replica's log indexes
 * @param disk the replica's disk usage
 * @param members the members by ID; during a change, both the old and the new members
 * @param health the stalls that the replica knows of
 */
public record ShardStatus(
        int shard, Leadership leadership, Progress progress, Disk disk, List<ShardMember> members, Health health) {
    public ShardStatus {
        members = List.copyOf(members);
    }

    /** Creates the status of a replica that knows of no stall. */
    public ShardStatus(int shard, Leadership leadership, Progress progress, Disk disk, List<ShardMember> members) {
        this(shard, leadership, progress, disk, members, new Health("", List.of()));
    }

    /**
     * The stalls that a replica knows of.
     *
     * @param stalledWrite describes a disk write of this node that has not finished for seconds; empty if there is none
     * @param stalledMembers the members that do not respond or do not store new entries; only the leader knows them
     */
    public record Health(String stalledWrite, List<NodeId> stalledMembers) {
        public Health {
            stalledMembers = List.copyOf(stalledMembers);
        }
    }

    /**
     * The shard's leader and term.
     *
     * @param leader empty if this replica knows no leader
     * @param term the current Raft term
     * @param isReady whether this node is the leader and is serving
     */
    public record Leadership(Optional<NodeId> leader, long term, boolean isReady) {}

    /**
     * The replica's log indexes.
     *
     * @param commitIndex the last index known to be committed
     * @param appliedIndex the last applied index
     */
    public record Progress(long commitIndex, long appliedIndex) {}

    /**
     * The replica's disk usage.
     *
     * @param logBytes the size of the preallocated log files
     * @param snapshotBytes the size of the newest snapshot, or 0
     * @param forcedWrites the number of log syncs since the replica was opened
     */
    public record Disk(long logBytes, long snapshotBytes, long forcedWrites) {}
}
