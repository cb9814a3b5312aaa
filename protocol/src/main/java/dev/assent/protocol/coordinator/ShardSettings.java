package dev.assent.protocol.coordinator;

import java.time.Duration;

/**
 * The configuration of a shard. It must be the same on every node.
 *
 * @param timeoutNanos the timeout of a transaction that specifies none; default 30 s
 * @param timeoutCapNanos the maximum transaction timeout; default 10 min
 * @param prepareTimeoutNanos how long a participant may take to vote after Prepare is sent; default 5 s, at least 50
 *     ms. A short value aborts healthy transactions under load. A long value holds row locks for that time when a
 *     participant dies
 * @param applyWaitNanos how long an {@code AFTER_APPLY} commit waits for acknowledgements; default 5 s
 * @param sessionLeaseNanos how long an instance may be silent before it is considered dead; default 10 s
 * @param leaseNanos how long a leased ID range may be used; default 10 min
 * @param retryNanos the initial delay before a command is resent, then also to another instance of the resource;
 *     default 1 s, doubling up to 30 times that
 * @param abortResendNanos how long the leader resends an abort; after that, branches must query; default 30 s
 * @param outcomeMemoryBytes the memory limit for the outcomes of ended transactions; default 64 MiB
 * @param outcomeRetentionNanos the minimum retention of an outcome; default 1 h
 * @param forgetEveryNanos the interval between scans for outcomes to forget; default 10 s
 * @param maxTransactions the maximum number of open transactions; default 100,000
 * @param maxTransactionBytes the approximate memory limit for open transactions, of which one instance may use half;
 *     default 256 MiB
 */
public record ShardSettings(
        long timeoutNanos,
        long timeoutCapNanos,
        long prepareTimeoutNanos,
        long applyWaitNanos,
        long sessionLeaseNanos,
        long leaseNanos,
        long retryNanos,
        long abortResendNanos,
        long outcomeMemoryBytes,
        long outcomeRetentionNanos,
        long forgetEveryNanos,
        int maxTransactions,
        long maxTransactionBytes) {
    public static final ShardSettings DEFAULTS = new ShardSettings(
            Duration.ofSeconds(30).toNanos(),
            Duration.ofMinutes(10).toNanos(),
            Duration.ofSeconds(5).toNanos(),
            Duration.ofSeconds(5).toNanos(),
            Duration.ofSeconds(10).toNanos(),
            Duration.ofMinutes(10).toNanos(),
            Duration.ofSeconds(1).toNanos(),
            Duration.ofSeconds(30).toNanos(),
            64L << 20,
            Duration.ofHours(1).toNanos(),
            Duration.ofSeconds(10).toNanos(),
            100_000,
            256L << 20);

    public ShardSettings {
        requirePositive("timeout", timeoutNanos);
        requirePositive("prepare timeout", prepareTimeoutNanos);
        requirePositive("session lease", sessionLeaseNanos);
        requirePositive("lease time", leaseNanos);
        requirePositive("retry delay", retryNanos);
        requirePositive("outcome scan interval", forgetEveryNanos);
        requirePositive("maximum number of transactions", maxTransactions);
        requirePositive("transaction memory limit", maxTransactionBytes);
        if (timeoutCapNanos < timeoutNanos) {
            throw new IllegalArgumentException("the maximum timeout must not be below the default timeout");
        }
    }

    private static void requirePositive(String label, long value) {
        if (value <= 0) {
            throw new IllegalArgumentException(label + " must be positive, not " + value);
        }
    }

    /** Returns the effective timeout. A requested timeout of 0 selects the default. */
    long timeoutFor(long requestedNanos) {
        return requestedNanos <= 0 ? timeoutNanos : Math.min(requestedNanos, timeoutCapNanos);
    }
}
