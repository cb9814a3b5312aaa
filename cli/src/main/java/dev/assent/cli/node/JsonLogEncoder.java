package dev.assent.cli.node;

import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.IThrowableProxy;
import ch.qos.logback.classic.spi.ThrowableProxyUtil;
import ch.qos.logback.core.OutputStreamAppender;
import ch.qos.logback.core.encoder.EncoderBase;
import dev.assent.cli.Json;
import java.nio.charset.StandardCharsets;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.slf4j.LoggerFactory;
import tools.jackson.databind.node.ObjectNode;

/**
 * Writes each log event as one line of JSON. Every {@code key={}} in a message's format becomes a field. The format is
 * a constant, so a value from a client cannot forge a field. Thread-safe.
 */
final class JsonLogEncoder extends EncoderBase<ILoggingEvent> {
    private static final Pattern PLACEHOLDER = Pattern.compile("(?:(\\w+)=)?\\{}");

    /** Switches all appenders of this process to JSON. */
    static void install() {
        if (LoggerFactory.getILoggerFactory() instanceof LoggerContext context) {
            context.getLoggerList()
                    .forEach(logger -> logger.iteratorForAppenders().forEachRemaining(appender -> {
                        if (appender instanceof OutputStreamAppender<ILoggingEvent> stream) {
                            stream.setEncoder(new JsonLogEncoder());
                        }
                    }));
        }
    }

    @Override
    public byte[] encode(ILoggingEvent event) {
        ObjectNode line = Json.object()
                .put("time", event.getInstant().toString())
                .put("level", event.getLevel().toString())
                .put("logger", event.getLoggerName())
                .put("message", event.getFormattedMessage());
        Object[] values = event.getArgumentArray();
        Matcher placeholder = PLACEHOLDER.matcher(String.valueOf(event.getMessage()));
        for (int i = 0; values != null && i < values.length && placeholder.find(); i++) {
            String key = placeholder.group(1);
            if (key == null || line.has(key)) {
                continue;
            }
            if (values[i] instanceof Integer || values[i] instanceof Long) {
                line.put(key, ((Number) values[i]).longValue());
            } else {
                line.put(key, String.valueOf(values[i]));
            }
        }
        IThrowableProxy thrown = event.getThrowableProxy();
        if (thrown != null) {
            // Any client can make the transport libraries throw, so their stack traces would fill the log.
            boolean isOwn = event.getLoggerName().startsWith("dev.assent.");
            line.put(
                    "exception",
                    isOwn ? ThrowableProxyUtil.asString(thrown) : thrown.getClassName() + ": " + thrown.getMessage());
        }
        return (line + "\n").getBytes(StandardCharsets.UTF_8);
    }

    @Override
    public byte[] headerBytes() {
        return new byte[0];
    }

    @Override
    public byte[] footerBytes() {
        return new byte[0];
    }
}
