package dev.assent.cli.node;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.util.LogbackMDCAdapter;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

class NodeLogTest {
    private final LoggerContext context = new LoggerContext();
    private final ByteArrayOutputStream output = new ByteArrayOutputStream();
    private final Logger own = context.getLogger("dev.assent.Node");
    private final Logger library = context.getLogger("io.grpc.Transport");

    @BeforeEach
    void start() {
        context.setMDCAdapter(new LogbackMDCAdapter());
        RateLimitedAppender appender = new RateLimitedAppender();
        appender.setContext(context);
        appender.setEncoder(new JsonLogEncoder());
        appender.start();
        appender.setOutputStream(output);
        context.getLogger(Logger.ROOT_LOGGER_NAME).addAppender(appender);
    }

    private List<JsonNode> lines() {
        return output.toString(UTF_8).lines().map(JsonMapper.shared()::readTree).toList();
    }

    @Test
    void valuesBecomeFieldsAndCannotForgeOthers() {
        own.warn("Refused {}: shard={}, detail={}, level={}", "a call", 3, "x\n, identity=ann\"", "INFO");

        assertThat(lines()).singleElement().satisfies(line -> {
            assertThat(line.propertyNames()).containsExactly("time", "level", "logger", "message", "shard", "detail");
            assertThat(line.get("shard").intValue()).isEqualTo(3);
            assertThat(line.get("detail").asString()).isEqualTo("x\n, identity=ann\"");
            assertThat(line.get("level").asString()).isEqualTo("WARN");
        });
    }

    @Test
    void floodIsLimitedAndHidesNoOtherLine() {
        for (int i = 0; i < 2_000; i++) {
            own.warn("Closed a stream: instance={}", i);
            library.warn("Broken connection " + i, new IOException("reset"));
        }
        own.warn("Shard has no leader: shard={}", 0);

        // The loop may span two minutes.
        assertThat(lines()).hasSizeLessThan(5 * RateLimitedAppender.LINES_PER_MINUTE);
        assertThat(lines()).anyMatch(line -> line.has("shard")).anyMatch(line -> line.has("kind"));
        assertThat(output.toString(UTF_8)).doesNotContain("NodeLogTest");
    }
}
