package dev.assent.simulation.explorer.twophase;

import dev.assent.protocol.branch.BranchSettings;
import dev.assent.protocol.coordinator.ShardSettings;
import dev.assent.protocol.time.Backoff;

/**
 * The model's timer levels. Each level is about a thousand times longer than the previous one, so within a search no
 * level adds up to the next. Whether a timer fires then depends only on whether it is armed, and states that differ
 * only in times are equivalent.
 */
final class TimerLevels {
    /** The number of levels: retries, waits, timeouts and ID leases. */
    static final int LEVELS = 4;

    private static final long SESSION_NANOS = 1L << 8;
    private static final long REPEAT_NANOS = 1L << 10;
    private static final long WAIT_NANOS = 1L << 26;
    static final long TIMEOUT_NANOS = 1L << 37;
    private static final long LEASE_NANOS = 1L << 48;
    private static final long NEVER_NANOS = 1L << 61;

    /** The clock advance for each level. Backoff and jitter stretch a retry to at most 38 times its first delay. */
    private static final long[] SPANS = {SESSION_NANOS, 1L << 16, 1L << 27, 1L << 38, 1L << 49};

    static final ShardSettings SHARD = new ShardSettings(
            TIMEOUT_NANOS,
            TIMEOUT_NANOS,
            WAIT_NANOS,
            WAIT_NANOS,
            SESSION_NANOS,
            LEASE_NANOS,
            REPEAT_NANOS,
            TIMEOUT_NANOS,
            1L << 40,
            NEVER_NANOS,
            ShardSettings.DEFAULTS.forgetEveryNanos(),
            1_000,
            ShardSettings.DEFAULTS.maxTransactionBytes());

    private static final Backoff REPEAT = new Backoff(REPEAT_NANOS, 4 * REPEAT_NANOS);

    static final BranchSettings BRANCH = new BranchSettings(
            REPEAT, REPEAT, REPEAT, REPEAT_NANOS, WAIT_NANOS, 1, WAIT_NANOS, WAIT_NANOS, REPEAT_NANOS, 1_000);

    private TimerLevels() {}

    /**
     * Returns the clock advance for a level.
     *
     * @param level 0 for session leases, 1 to {@value #LEVELS} for timers
     */
    static long spanNanos(int level) {
        return SPANS[level];
    }

    static String nameOf(int level) {
        return switch (level) {
            case 0 -> "session lease";
            case 1 -> "repetition";
            case 2 -> "wait";
            case 3 -> "timeout";
            default -> "ID lease";
        };
    }
}
