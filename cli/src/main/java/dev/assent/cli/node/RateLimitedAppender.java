package dev.assent.cli.node;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.LoggingEvent;
import ch.qos.logback.core.ConsoleAppender;
import java.util.HashMap;
import java.util.Map;

/**
 * Writes at most {@value #LINES_PER_MINUTE} lines of one kind per minute, so that no client can fill the disk or hide
 * other lines. A kind is one of Assent's message formats, or all output of a library's logger. Debug lines and the audit
 * log are not limited. Thread-safe.
 */
public final class RateLimitedAppender extends ConsoleAppender<ILoggingEvent> {
    static final int LINES_PER_MINUTE = 100;

    private final Map<String, Integer> counts = new HashMap<>();
    private long minute;

    @Override
    protected void append(ILoggingEvent event) {
        String logger = event.getLoggerName();
        if (!event.getLevel().isGreaterOrEqual(Level.INFO) || logger.endsWith(".AuditLog")) {
            super.append(event);
            return;
        }
        String kind = logger.startsWith("dev.assent.") ? String.valueOf(event.getMessage()) : logger;
        int count = count(kind, event.getTimeStamp() / 60_000);
        if (count <= LINES_PER_MINUTE) {
            super.append(event);
        } else if (count == LINES_PER_MINUTE + 1 && getContext() instanceof LoggerContext loggers) {
            super.append(new LoggingEvent(
                    RateLimitedAppender.class.getName(),
                    loggers.getLogger(logger),
                    event.getLevel(),
                    "Suppressing further lines of this kind for the rest of the minute: kind={}",
                    null,
                    new Object[] {kind.split(":", 2)[0]}));
        }
    }

    private synchronized int count(String kind, long eventMinute) {
        if (eventMinute != minute) {
            minute = eventMinute;
            counts.clear();
        }
        return counts.merge(kind, 1, Integer::sum);
    }
}
