package dev.assent.protocol.coordinator;

import dev.assent.api.ClusterId;
import dev.assent.protocol.rpc.JoinKey;

/**
 * Identifies a shard's core.
 *
 * @param cluster the cluster incarnation
 * @param shard the shard number, from 0
 * @param node the node that the core runs on
 * @param loop a random ID of this run of the shard loop, so that a restarted loop cannot mistake an old record for its
 *     own
 * @param secret a random key of this run, from which all join tokens derive
 */
public record ShardIdentity(ClusterId cluster, int shard, NodeId node, long loop, JoinKey secret) {
    /** Identifies a core that issues no join tokens. */
    public ShardIdentity(ClusterId cluster, int shard, NodeId node, long loop) {
        this(cluster, shard, node, loop, JoinKey.NONE);
    }
}
