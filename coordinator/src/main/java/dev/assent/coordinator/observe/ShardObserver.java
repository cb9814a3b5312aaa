package dev.assent.coordinator.observe;

import dev.assent.protocol.coordinator.Effect;
import dev.assent.protocol.coordinator.Input;
import dev.assent.protocol.coordinator.LogRecord;
import java.util.List;

/**
 * Observes a shard's loop. Methods run on the shard thread and must not block or throw. One observer may serve several
 * shards, so implementations must be thread-safe. All methods do nothing by default.
 */
public interface ShardObserver {
    /** An observer that does nothing. */
    ShardObserver NONE = new ShardObserver() {};

    /** Called before an input is passed to the core. */
    default void input(int shard, Input input, long nowNanos) {}

    /** Called when the core returns an effect, before the effect is executed. */
    default void effect(int shard, Effect effect, long nowNanos) {}

    /** Called after records are submitted as one Raft entry, including on a retry. */
    default void batchSubmitted(int shard, List<LogRecord> records) {}

    /**
     * Called at the end of a loop iteration.
     *
     * @param items the number of messages and log events processed
     * @param effects the number of effects that the core returned
     * @param durationNanos the time that the iteration took
     */
    default void turnEnded(int shard, int items, int effects, long durationNanos) {}

    /** Returns an observer that calls both observers in order. */
    static ShardObserver both(ShardObserver first, ShardObserver second) {
        return new ShardObserver() {
            @Override
            public void input(int shard, Input input, long nowNanos) {
                first.input(shard, input, nowNanos);
                second.input(shard, input, nowNanos);
            }

            @Override
            public void effect(int shard, Effect effect, long nowNanos) {
                first.effect(shard, effect, nowNanos);
                second.effect(shard, effect, nowNanos);
            }

            @Override
            public void batchSubmitted(int shard, List<LogRecord> records) {
                first.batchSubmitted(shard, records);
                second.batchSubmitted(shard, records);
            }

            @Override
            public void turnEnded(int shard, int items, int effects, long durationNanos) {
                first.turnEnded(shard, items, effects, durationNanos);
                second.turnEnded(shard, items, effects, durationNanos);
            }
        };
    }
}
