package dev.assent.coordinator.observe;

import dev.assent.protocol.coordinator.Effect;
import dev.assent.protocol.coordinator.Input;
import dev.assent.protocol.coordinator.LogRecord;
import java.util.List;
import java.util.concurrent.atomic.LongAdder;

/** Counts shard activity since the process started. Batches and messages dominate the CPU cost. Thread-safe. */
public final class ShardMetrics implements ShardObserver {
    private final LongAdder turns = new LongAdder();
    private final LongAdder inputs = new LongAdder();
    private final LongAdder batches = new LongAdder();
    private final LongAdder forcedRecords = new LongAdder();
    private final LongAdder lazyRecords = new LongAdder();
    private final LongAdder commands = new LongAdder();
    private final LongAdder replies = new LongAdder();
    private final LongAdder decisions = new LongAdder();

    /**
     * A snapshot of the counters.
     *
     * @param turns loop iterations
     * @param inputs inputs passed to a core
     * @param batches batches submitted to the log, including retries
     * @param forcedRecords submitted records that a caller waits for
     * @param lazyRecords submitted records that no caller waits for
     * @param commands commands sent to participant instances
     * @param replies replies to requests
     * @param decisions valid commit decisions applied, on leaders and followers
     */
    public record Counts(
            long turns,
            long inputs,
            long batches,
            long forcedRecords,
            long lazyRecords,
            long commands,
            long replies,
            long decisions) {}

    /** Returns the current counts. The snapshot is not atomic. */
    public Counts counts() {
        return new Counts(
                turns.sum(),
                inputs.sum(),
                batches.sum(),
                forcedRecords.sum(),
                lazyRecords.sum(),
                commands.sum(),
                replies.sum(),
                decisions.sum());
    }

    @Override
    public void input(int shard, Input input, long nowNanos) {
        inputs.increment();
        if (input instanceof Input.Applied applied
                && applied.isValid()
                && applied.record() instanceof LogRecord.CommitDecided) {
            decisions.increment();
        }
    }

    @Override
    public void effect(int shard, Effect effect, long nowNanos) {
        if (effect instanceof Effect.Send) {
            commands.increment();
        } else if (effect instanceof Effect.Reply) {
            replies.increment();
        }
    }

    @Override
    public void batchSubmitted(int shard, List<LogRecord> records) {
        batches.increment();
        for (LogRecord record : records) {
            (record.isForced() ? forcedRecords : lazyRecords).increment();
        }
    }

    @Override
    public void turnEnded(int shard, int items, int effects, long durationNanos) {
        turns.increment();
    }
}
