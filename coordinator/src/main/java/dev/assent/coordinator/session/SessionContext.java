package dev.assent.coordinator.session;

import dev.assent.coordinator.shard.ShardInbox;
import java.util.Set;
import java.util.SortedMap;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.LongSupplier;

/**
 * The state that all streams of a node share.
 *
 * @param budget the node's memory budget
 * @param inboxes the inboxes of this node's shards, by shard number
 * @param openStreams all streams, including those that have not sent hello
 * @param unknownFrames counts the frames skipped because only newer peers know their kind or code
 * @param deniedStreams counts the streams that were closed because the caller's identity lacks a right
 */
record SessionContext(
        WelcomeInfo membership,
        StreamLimits limits,
        MemoryBudget budget,
        SortedMap<Integer, ShardInbox> inboxes,
        SessionTable table,
        Set<InstanceStream> openStreams,
        LongAdder unknownFrames,
        LongAdder deniedStreams,
        LongSupplier nanoClock) {}
