package dev.assent.coordinator.monitor;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import dev.assent.api.BranchId;
import dev.assent.api.ResourceName;
import dev.assent.api.TransactionId;
import dev.assent.protocol.coordinator.ShardActivity;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

class ActivityWatcherTest {
    private static final String OLDEST = "assent.node.unacknowledged.oldest.seconds";
    private static final ShardActivity.Waiting WAITING = new ShardActivity.Waiting(
            TransactionId.parse("shop-j6kt87ch.1.2.1024"), BranchId.parse("db.272dlwoechr1.0"));

    private final Logger logger = (Logger) LoggerFactory.getLogger(ActivityWatcher.class);
    private final ListAppender<ILoggingEvent> log = new ListAppender<>();
    private final MeterRegistry registry = new SimpleMeterRegistry();
    private final ActivityWatcher watcher = new ActivityWatcher(1, registry);

    @BeforeEach
    void capture() {
        log.start();
        logger.addAppender(log);
        logger.setLevel(Level.INFO);
    }

    @AfterEach
    void release() {
        logger.detachAppender(log);
        logger.setLevel(null);
    }

    private static ShardActivity.Resource waiting(String resource, int seconds) {
        return new ShardActivity.Resource(
                new ResourceName(resource),
                0,
                10_000,
                Duration.ofSeconds(seconds).toNanos(),
                Optional.of(WAITING));
    }

    private void sample(List<ShardActivity.Resource> resources) {
        watcher.update(
                new ShardActivity(Map.of(), 0, 0, resources, List.of(), new ShardActivity.Outcomes(0, 0, Map.of())),
                true);
    }

    private List<ILoggingEvent> lines() {
        String thread = Thread.currentThread().getName();
        return List.copyOf(log.list).stream()
                .filter(line -> line.getThreadName().equals(thread))
                .toList();
    }

    @Test
    void deadServiceIsLoggedOnceAtTheStartAndOnceAtTheEnd() {
        for (int seconds = 0; seconds <= 120; seconds++) {
            sample(List.of(waiting("db", seconds), waiting("healthy-db", 1)));
            assertThat(lines()).hasSize(seconds < 30 ? 0 : 1);
        }
        assertThat(lines().get(0).getArgumentArray())
                .contains(new ResourceName("db"), 10_000, WAITING.xid(), WAITING.branch());
        System.gc();
        assertThat(registry.get(OLDEST).tag("resource", "db").gauge().value()).isEqualTo(120);

        sample(List.of());
        sample(List.of());

        assertThat(lines()).extracting(ILoggingEvent::getLevel).containsExactly(Level.ERROR, Level.INFO);
        assertThat(registry.find(OLDEST).gauges()).isEmpty();
    }

    @Test
    void manyResourcesAreBoundedAndCannotHideTheOldestBranch() {
        List<ShardActivity.Resource> resources = new ArrayList<>();
        for (int i = 0; i < 2 * ActivityWatcher.MAX_RESOURCES; i++) {
            resources.add(waiting("db-" + i, 0));
        }
        resources.add(waiting("db", 5));

        sample(resources);

        assertThat(registry.find(OLDEST).gauges()).hasSize(ActivityWatcher.MAX_RESOURCES);
        assertThat(registry.get(OLDEST).tag("resource", "db").gauge().value()).isEqualTo(5);
    }
}
