package dev.assent.coordinator.monitor;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import dev.assent.fixtures.Ports;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.slf4j.LoggerFactory;

@Timeout(120)
class HttpEndpointTest {
    private final int port = Ports.free(1).get(0);
    private final AtomicBoolean isReady = new AtomicBoolean(true);
    private final HttpEndpoint endpoint;

    HttpEndpointTest() throws IOException {
        endpoint = HttpEndpoint.start(
                new InetSocketAddress(InetAddress.getLoopbackAddress(), port), isReady::get, () -> "up 1\n");
    }

    @AfterEach
    void stop() {
        endpoint.close();
    }

    private Socket connect() throws IOException {
        return new Socket(InetAddress.getLoopbackAddress(), port);
    }

    private String send(String request) throws IOException {
        try (Socket socket = connect()) {
            socket.getOutputStream().write((request + " HTTP/1.1\r\nHost: node\r\n\r\n").getBytes(ISO_8859_1));
            return new String(socket.getInputStream().readAllBytes(), ISO_8859_1);
        }
    }

    @Test
    void servesOnlyTheProbeAndTheMetrics() throws IOException {
        assertThat(send("GET /ready")).startsWith("HTTP/1.1 200");
        isReady.set(false);
        assertThat(send("GET /ready?verbose")).startsWith("HTTP/1.1 503");
        assertThat(send("GET /metrics")).startsWith("HTTP/1.1 200").endsWith("\r\n\r\nup 1\n");
        assertThat(send("GET /")).startsWith("HTTP/1.1 404");
        assertThat(send("POST /ready")).startsWith("HTTP/1.1 405");
    }

    @Test
    void idleConnectionsAreBoundedAndDoNotBlockTheProbe() throws IOException {
        List<Socket> idle = new ArrayList<>();
        try {
            for (int i = 0; i < 3 * HttpEndpoint.MAX_CONNECTIONS; i++) {
                idle.add(connect());
            }

            assertThat(send("GET /ready")).startsWith("HTTP/1.1 200");

            // The probe was admitted after these, so the evicted ones are closed already.
            for (Socket evicted : idle.subList(0, 2 * HttpEndpoint.MAX_CONNECTIONS)) {
                evicted.setSoTimeout(2_000);
                assertThat(evicted.getInputStream().read()).isEqualTo(-1);
            }
        } finally {
            for (Socket socket : idle) {
                socket.close();
            }
        }
    }

    @Test
    void garbageAndResetsAreNotLogged() throws IOException {
        Logger root = (Logger) LoggerFactory.getLogger(Logger.ROOT_LOGGER_NAME);
        ListAppender<ILoggingEvent> log = new ListAppender<>();
        log.start();
        root.addAppender(log);
        try {
            for (int i = 0; i < 1_000; i++) {
                try (Socket socket = connect()) {
                    socket.setSoLinger(i % 2 == 0, 0);
                    socket.getOutputStream().write(i);
                }
            }
            assertThat(send("\u0016\u0003\u0001")).startsWith("HTTP/1.1 400");
            assertThat(send("GET /ready")).startsWith("HTTP/1.1 200");
        } finally {
            root.detachAppender(log);
        }

        assertThat(log.list)
                .filteredOn(line -> line.getThreadName().startsWith("assent-http"))
                .noneMatch(line -> line.getLevel().isGreaterOrEqual(Level.INFO));
    }
}
