package dev.assent.protocol.coordinator;

import dev.assent.api.AbortReason;
import dev.assent.api.BranchId;
import dev.assent.api.InstanceId;
import dev.assent.api.ResourceName;
import dev.assent.api.TransactionId;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * A summary of one shard on one node, for metrics and the console. A follower has no open transactions.
 *
 * @param openByState the number of transactions in memory, by the name of their state
 * @param unsettled the number of branches that are heuristic or abandoned, and not settled
 * @param capacityRatio the used part of the limit on transactions or on their memory, whichever is greater
 * @param resources the resources that have an instance or an unacknowledged branch
 * @param instances the instances that have a stream to this node
 */
public record ShardActivity(
        Map<String, Integer> openByState,
        int unsettled,
        double capacityRatio,
        List<Resource> resources,
        List<Instance> instances,
        Outcomes outcomes) {
    /**
     * The state of one resource.
     *
     * @param instances the number of connected instances that serve it
     * @param unacknowledged the number of its branches that have not acknowledged a decision and are not abandoned
     * @param oldestNanos the time since the oldest of those decisions, or 0
     * @param oldest the branch that has waited longest, if any
     */
    public record Resource(
            ResourceName name, int instances, int unacknowledged, long oldestNanos, Optional<Waiting> oldest) {}

    /** A branch that has not acknowledged a decision. */
    public record Waiting(TransactionId xid, BranchId branch) {}

    /** A connected participant instance. */
    public record Instance(InstanceId id, String name, List<ResourceName> resources) {}

    /**
     * The transactions that this node has decided since it started.
     *
     * @param commitNanos the sum of the times from the commit request to the decision, over all commits
     */
    public record Outcomes(long committed, long commitNanos, Map<AbortReason, Long> aborted) {}
}
