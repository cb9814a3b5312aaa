package dev.assent.coordinator.session;

import static org.assertj.core.api.Assertions.assertThat;
import static org.mockito.Mockito.mock;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import dev.assent.api.InstanceId;
import dev.assent.protocol.coordinator.Input;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

/** Tests two instances with the same name. */
class DuplicateInstanceNameTest {
    private final SessionTable table = new SessionTable(List.of());

    // Without the warning, a service copied with its name would abort transactions at random with no explanation.
    @Test
    void nodeWarnsOfTwoConnectedInstancesWithSameName() {
        Logger logger = (Logger) LoggerFactory.getLogger(SessionTable.class);
        ListAppender<ILoggingEvent> logged = new ListAppender<>();
        logged.start();
        logger.addAppender(logged);
        InstanceStream first = open("aaaaaaaaaaaa", "stock-1");
        open("bbbbbbbbbbbb", "stock-2");
        table.close(first, new Input.SessionClosed(new InstanceId("aaaaaaaaaaaa"), false));
        open("cccccccccccc", "stock-1");
        open("cccccccccccc", "stock-1");
        assertThat(logged.list).isEmpty();

        open("dddddddddddd", "stock-1");

        logger.detachAppender(logged);
        assertThat(logged.list)
                .singleElement()
                .satisfies(warning -> assertThat(warning.getFormattedMessage())
                        .contains("dddddddddddd", "cccccccccccc", "name=stock-1"));
    }

    private InstanceStream open(String incarnation, String name) {
        InstanceStream stream = mock();
        table.open(
                stream,
                new Input.SessionOpened(new InstanceId(incarnation), name, List.of()),
                new PeerDirectory.Peer("", "", Map.of()));
        return stream;
    }
}
