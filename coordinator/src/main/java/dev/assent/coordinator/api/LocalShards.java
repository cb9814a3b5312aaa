package dev.assent.coordinator.api;

import dev.assent.api.ClusterId;
import dev.assent.coordinator.shard.ShardHandle;
import dev.assent.proto.v1.InstanceActivity;
import java.util.List;
import java.util.Optional;
import java.util.function.IntFunction;
import java.util.function.Supplier;

/**
 * The shards of this node.
 *
 * @param cluster the cluster incarnation that the shards belong to
 * @param handles all shards of the cluster, indexed by shard number
 * @param leaderHints returns a shard's last known leader; may be stale, so use it only as a hint
 * @param instances returns the instances that have a stream to this node
 */
public record LocalShards(
        ClusterId cluster,
        List<? extends ShardHandle> handles,
        IntFunction<Optional<String>> leaderHints,
        Supplier<List<InstanceActivity>> instances) {
    public LocalShards {
        handles = List.copyOf(handles);
    }
}
