package dev.assent.coordinator.admin;

import dev.assent.coordinator.config.Member;
import dev.assent.coordinator.fault.NodeFaults;
import dev.assent.coordinator.replication.storage.ReplicationException;
import dev.assent.protocol.coordinator.NodeId;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/** The node operations that admin calls use. Implementations must be thread-safe. */
public interface NodeControl {
    /** Returns the cluster identity with which this node was initialized, or empty before initialization. */
    Optional<ClusterIdentity> identity();

    /**
     * Returns all current and former members that this node knows. An empty node must not join under any of these IDs.
     *
     * <p>The set is empty before initialization. The result is absent while an initialized node opens its logs, because
     * it then knows only the initial members. A caller could mistake a current member's ID for an unused ID.
     */
    Optional<Set<NodeId>> knownMembers();

    /**
     * Returns the commit watermarks of another member: by shard, an index that is committed and synced there.
     *
     * @throws ReplicationException if the watermarks cannot be read
     */
    Map<Integer, Long> watermarksOf(NodeId member) throws ReplicationException;

    /**
     * Returns whether, for every shard, this node has all entries committed before the current leader's term. A node
     * that is behind or isolated cannot recognize an old copy of another member's directory.
     */
    boolean isUpToDate();

    /**
     * Writes the identity durably, formats the shards and starts serving. Returns when the node can take part in
     * elections. Called at most once per node, after its pledge.
     *
     * @throws ReplicationException if the disk fails or the node cannot serve; see {@link #stopIfStartFailed}
     */
    void initialize(ClusterIdentity identity) throws ReplicationException;

    /**
     * Like {@link #initialize}, but joins an existing cluster. The node does not vote until the shards' leaders add it.
     * Called at most once per node.
     *
     * @param identity the cluster's identity, with this node as the only member
     * @throws ReplicationException if the disk fails or the node cannot serve; see {@link #stopIfStartFailed}
     */
    void join(ClusterIdentity identity) throws ReplicationException;

    /**
     * Stops the node if it got its identity but could not start serving. Such a node would report that it is
     * initialized and never take part. Call after the error was sent to the caller.
     */
    void stopIfStartFailed();

    /**
     * Adds a member to a shard that this node leads. Does not block.
     *
     * @return whether the membership changed; fails with a
     *     {@link dev.assent.coordinator.replication.ChangeRefusedException}
     */
    CompletableFuture<Boolean> addMember(int shard, Member added);

    /**
     * Removes a member from a shard that this node leads. Does not block.
     *
     * @return whether the membership changed; fails with a
     *     {@link dev.assent.coordinator.replication.ChangeRefusedException}
     */
    CompletableFuture<Boolean> removeMember(int shard, NodeId removed);

    /**
     * Drains a shard that this node leads, and transfers its leadership. Does not block.
     *
     * @return the number of transactions that outlasted the drain and abort; fails with a
     *     {@link dev.assent.coordinator.replication.ChangeRefusedException}
     */
    CompletableFuture<Integer> transferLeadership(int shard, NodeId to);

    /**
     * Returns the status of every local shard in ascending order, or an empty list before initialization. Does not
     * block.
     */
    List<ShardStatus> shards();

    /** Returns the node's fault injector, or empty if the configuration does not permit faults. */
    Optional<NodeFaults> faults();

    /** Returns the node's counters since its process started. Does not block. */
    NodeCounts counts();
}
