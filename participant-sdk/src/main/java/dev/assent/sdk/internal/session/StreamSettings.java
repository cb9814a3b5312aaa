package dev.assent.sdk.internal.session;

import dev.assent.proto.tls.TlsSource;
import java.time.Duration;
import java.util.Optional;

/**
 * The timeouts and limits of the streams to the nodes.
 *
 * @param firstBackoff the delay after the first failed attempt. It doubles with each failure, and jitter shortens it by
 *     up to half so that processes do not reconnect simultaneously.
 * @param lastBackoff the maximum delay; also the time a stream must last to reset the delay to {@code firstBackoff}
 * @param refusedBackoff the delay after a permanent refusal; also the time for which a lost node is dialed only at its
 *     old address, not at the address in the member list
 * @param welcomeTimeout the timeout of one attempt, from dialing to the node's welcome
 * @param closeTimeout the timeout of the graceful disconnect
 * @param outboxBytes the maximum size of the frames queued for one node; above it the stream is closed and reopened
 * @param tls the TLS files; empty for plaintext
 */
public record StreamSettings(
        Duration firstBackoff,
        Duration lastBackoff,
        Duration refusedBackoff,
        Duration welcomeTimeout,
        Duration closeTimeout,
        long outboxBytes,
        Optional<TlsSource> tls) {
    /**
     * Backoff from 100 ms to 2 s, 10 s after a refusal, 5 s for the welcome, 2 s for the close, and no TLS. The outbox
     * holds 16 MiB or 1/64 of the heap, whichever is less, because there is one per node.
     */
    public static final StreamSettings DEFAULTS = new StreamSettings(
            Duration.ofMillis(100),
            Duration.ofSeconds(2),
            Duration.ofSeconds(10),
            Duration.ofSeconds(5),
            Duration.ofSeconds(2),
            Math.min(16L << 20, Runtime.getRuntime().maxMemory() / 64),
            Optional.empty());

    public StreamSettings {
        if (firstBackoff.toMillis() < 1 || lastBackoff.compareTo(firstBackoff) < 0) {
            throw new IllegalArgumentException(
                    "backoff must be at least 1 ms and not shrink: " + firstBackoff + ", " + lastBackoff);
        }
        if (refusedBackoff.toMillis() < 1 || welcomeTimeout.toMillis() < 1 || closeTimeout.isNegative()) {
            throw new IllegalArgumentException(
                    "durations must be at least 1 ms: " + refusedBackoff + ", " + welcomeTimeout + ", " + closeTimeout);
        }
        if (outboxBytes < 1) {
            throw new IllegalArgumentException("outboxBytes must be positive, not " + outboxBytes);
        }
    }

    /** Returns a copy with the given TLS files. */
    public StreamSettings with(Optional<TlsSource> files) {
        return new StreamSettings(
                firstBackoff, lastBackoff, refusedBackoff, welcomeTimeout, closeTimeout, outboxBytes, files);
    }

    /**
     * Returns the timeout for connecting to one IP address. A host name may resolve to several addresses, which are
     * tried in turn: three that time out leave time for a fourth.
     */
    Duration connectTimeout() {
        return welcomeTimeout.dividedBy(4);
    }
}
