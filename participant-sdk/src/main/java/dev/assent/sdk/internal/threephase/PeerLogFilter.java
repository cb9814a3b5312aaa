package dev.assent.sdk.internal.threephase;

import java.util.List;
import java.util.logging.Filter;
import java.util.logging.Level;
import java.util.logging.LogRecord;
import java.util.logging.Logger;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Drops the stack traces that gRPC logs for each failed handshake and each malformed message on the 3PC port. Any
 * client can cause them, and the SDK does not control the application's log configuration. Records of all other threads
 * pass, so the application's own gRPC servers are not affected.
 */
final class PeerLogFilter implements Filter {
    /** The name of the thread that serves the port. */
    static final String THREAD = "assent-peers";

    private static final String NETTY = "io.grpc.netty.shaded.io.grpc.netty.";

    /** Strong references, because a logger loses its filter when it is collected. */
    private static final List<Logger> LOGGERS = Stream.of(
                    NETTY + "NettyServerTransport.connections",
                    NETTY + "NettyServerHandler",
                    NETTY + "NettyServerStream",
                    "io.grpc.internal.SerializeReentrantCallsDirectExecutor",
                    "io.grpc.internal.ServerCallImpl")
            .map(Logger::getLogger)
            .toList();

    private final @Nullable Filter previous;

    private PeerLogFilter(@Nullable Filter previous) {
        this.previous = previous;
    }

    static synchronized void install() {
        for (Logger logger : LOGGERS) {
            if (!(logger.getFilter() instanceof PeerLogFilter)) {
                logger.setFilter(new PeerLogFilter(logger.getFilter()));
            }
        }
    }

    @Override
    public boolean isLoggable(LogRecord record) {
        boolean isDropped = record.getLevel().intValue() >= Level.INFO.intValue()
                && Thread.currentThread().getName().equals(THREAD);
        return !isDropped && (previous == null || previous.isLoggable(record));
    }
}
