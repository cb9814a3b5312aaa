package dev.assent.coordinator.server;

import dev.assent.coordinator.session.MemoryBudget;
import dev.assent.coordinator.util.FileDescriptors;
import java.time.Duration;

/**
 * Limits on client connections.
 *
 * @param maxConnections the maximum number of open connections, at least 2
 * @param heldBytes the total memory for open calls and unread responses; a connection that uses little memory is still
 *     served above this limit
 * @param handshake the time allowed for the TLS and HTTP/2 handshakes
 * @param idle the time a connection may stay without a call, at least 1 s
 */
public record ConnectionLimits(int maxConnections, long heldBytes, Duration handshake, Duration idle) {
    private static final Duration HANDSHAKE = Duration.ofSeconds(10);
    private static final Duration IDLE = Duration.ofMinutes(5);

    public ConnectionLimits {
        if (maxConnections < 1 || heldBytes < 1 || handshake.toMillis() < 1 || idle.toSeconds() < 1) {
            throw new IllegalArgumentException("Connection limits must be positive.");
        }
    }

    /** Returns limits that fit in an eighth of the heap and in three eighths of this process's file descriptors. */
    public static ConnectionLimits forThisProcess() {
        long share = MemoryBudget.shareOfHeapBytes();
        // If file descriptors ran out, the Raft log could not open a segment and the node would stop.
        long maxConnections = Math.min(share / MemoryBudget.FREE_BYTES, FileDescriptors.limit() / 8 * 3);
        return new ConnectionLimits(
                (int) Math.max(2, Math.min(maxConnections, Integer.MAX_VALUE)), share, HANDSHAKE, IDLE);
    }
}
