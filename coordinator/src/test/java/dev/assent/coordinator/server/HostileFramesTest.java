package dev.assent.coordinator.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.assent.coordinator.server.RawConnection.Frame;
import dev.assent.coordinator.session.MemoryBudget;
import io.grpc.ManagedChannel;
import io.grpc.StatusRuntimeException;
import io.grpc.health.v1.HealthCheckRequest;
import io.grpc.health.v1.HealthCheckResponse.ServingStatus;
import io.grpc.health.v1.HealthGrpc;
import io.grpc.health.v1.HealthGrpc.HealthBlockingStub;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.grpc.netty.shaded.io.netty.util.internal.PlatformDependent;
import java.io.ByteArrayOutputStream;
import java.lang.management.ManagementFactory;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.IntFunction;
import java.util.logging.Level;
import java.util.logging.Logger;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests attacks at the HTTP/2 level, below gRPC messages. */
@Timeout(60)
class HostileFramesTest {
    private static final String WAITS = "/grpc.health.v1.Health/Check";
    /**
     * Netty warns of every broken call. The field keeps the logger, and thus its level, from being garbage collected.
     */
    private static final Logger NETTY = Logger.getLogger("io.grpc.netty.shaded");

    private static final Duration LONG = Duration.ofMinutes(1);
    private static final int HELD_BYTES = 1 << 20;

    /** The allowed heap growth while an attacker's connection is open, including the test's own usage. */
    private static final long MORE_BYTES = 24 << 20;

    static {
        NETTY.setLevel(Level.OFF);
    }

    private ClientServer node;
    private ManagedChannel channel;
    private long usedBytes;

    @BeforeEach
    void start() throws Exception {
        start(new ConnectionLimits(1_000, HELD_BYTES, LONG, LONG));
    }

    private void start(ConnectionLimits limits) throws Exception {
        node = new ClientServer(
                new InetSocketAddress(InetAddress.getLoopbackAddress(), 0),
                List.of(),
                MemoryBudget.ofHeap(),
                limits,
                Optional.empty());
        node.start();
        node.setHealthy(true);
        channel = NettyChannelBuilder.forAddress("127.0.0.1", node.port())
                .usePlaintext()
                .build();
        assertThat(honest().check(HealthCheckRequest.getDefaultInstance()).getStatus())
                .isEqualTo(ServingStatus.SERVING);
        usedBytes = usedBytes();
    }

    private void restart(ConnectionLimits limits) throws Exception {
        stop();
        start(limits);
    }

    @AfterEach
    void stop() {
        channel.shutdownNow();
        node.kill();
    }

    private HealthBlockingStub honest() {
        return HealthGrpc.newBlockingStub(channel).withDeadlineAfter(10, TimeUnit.SECONDS);
    }

    private void assertHealthyWithinMemoryLimit() {
        assertThat(honest().check(HealthCheckRequest.getDefaultInstance()).getStatus())
                .isEqualTo(ServingStatus.SERVING);
        assertThat(usedBytes()).as("bytes in use").isLessThan(usedBytes + MORE_BYTES);
    }

    private static long usedBytes() {
        System.gc();
        return ManagementFactory.getMemoryMXBean().getHeapMemoryUsage().getUsed()
                + Math.max(0, PlatformDependent.usedDirectMemory());
    }

    @ParameterizedTest(name = "{0}, ended by {1}")
    @MethodSource("floods")
    void floodClosesItsConnection(String name, String bound, byte[] flood) throws Exception {
        try (RawConnection attacker = RawConnection.open(node.port())) {
            attacker.send(flood);
            attacker.awaitEnd();
        }
        assertHealthyWithinMemoryLimit();
    }

    static Stream<Arguments> floods() {
        byte[] head = RawConnection.headers(WAITS);
        byte[] call = Frame.HEADERS.of(Frame.END_HEADERS, 1, head);
        byte[] openHead = Frame.HEADERS.of(0, 1, head);
        return Stream.of(
                Arguments.of("pings", "permitKeepAliveTime", repeated(1_000, i -> Frame.PING.of(0, 0, new byte[8]))),
                Arguments.of("settings", "ConnectionGuard", repeated(5_000, i -> headerTable(i % 2))),
                Arguments.of(
                        "empty DATA frames",
                        "ConnectionGuard",
                        repeated(5_000, i -> i == 0 ? call : Frame.DATA.of(0, 1))),
                Arguments.of(
                        "calls that are reset immediately",
                        "maxRstFramesPerWindow",
                        repeated(
                                10_001,
                                i -> join(
                                        Frame.HEADERS.of(Frame.END_HEADERS, 2 * i + 1, head),
                                        Frame.RST_STREAM.of(0, 2 * i + 1, RawConnection.number(8))))),
                Arguments.of(
                        "endless headers in small frames",
                        "Netty itself",
                        repeated(5_000, i -> i == 0 ? openHead : Frame.CONTINUATION.of(0, 1, (byte) 0x83))),
                Arguments.of(
                        "endless headers in large frames",
                        "the default of maxInboundMetadataSize",
                        repeated(
                                100,
                                i -> i == 0
                                        ? openHead
                                        : Frame.CONTINUATION.of(0, 1, new byte[RawConnection.MAX_FRAME_BYTES]))));
    }

    private static byte[] headerTable(int bytes) {
        return Frame.SETTINGS.of(0, 0, join(new byte[] {0, 1}, RawConnection.number(bytes)));
    }

    @Test
    void unreadResponsesAreLimited() throws Exception {
        byte[] head = RawConnection.headers("/no/such");
        try (RawConnection stalled = RawConnection.open(node.port())) {
            int calls = 0;
            while (stalled.send(calls(calls, 1_000, head))) {
                calls += 1_000;
                assertThat(calls).as("accepted calls").isLessThan(1_000_000);
            }
        }
        assertHealthyWithinMemoryLimit();
    }

    private static byte[] calls(int first, int count, byte[] head) {
        int flags = Frame.END_HEADERS | Frame.END_STREAM;
        return repeated(count, i -> Frame.HEADERS.of(flags, 2 * (first + i) + 1, head));
    }

    @Test
    void idleCallsAreRefusedBeyondTheBudget() throws Exception {
        int admitted = HELD_BYTES / ConnectionGuard.CALL_BYTES;
        assertThat(refusedOf(1_000)).isBetween(1_000 - admitted, 1_000 - admitted / 2);
        await("the connection's memory is released")
                .untilAsserted(() -> assertThat(refusedOf(1_000)).isLessThan(1_000 - admitted / 2));
    }

    /** Opens this many concurrent calls and returns the number refused. */
    private int refusedOf(int calls) throws Exception {
        byte[] head = RawConnection.headers(WAITS);
        try (RawConnection idle = RawConnection.open(node.port())) {
            idle.send(repeated(calls, i -> Frame.HEADERS.of(Frame.END_HEADERS, 2 * i + 1, head)));
            idle.send(Frame.PING.of(0, 0, new byte[8]));
            assertThat(idle.awaitFrame(Frame.PING)).isTrue();
            assertHealthyWithinMemoryLimit();
            return idle.count(Frame.RST_STREAM);
        }
    }

    /** The node caches response headers for compression, in a table whose size the client chooses. */
    @Test
    void clientCannotGrowTheHeaderTable() throws Exception {
        try (RawConnection attacker = RawConnection.open(node.port())) {
            attacker.send(headerTable(-1));
            for (int i = 0; i < 8_000; i++) {
                attacker.send(calls(i, 1, RawConnection.headers("/no/" + i + "x".repeat(6_000))));
                assertThat(attacker.awaitFrame(Frame.HEADERS)).isTrue();
            }
            assertHealthyWithinMemoryLimit();
        }
    }

    @Test
    void connectionsWithoutHandshakeAreClosed() throws Exception {
        restart(new ConnectionLimits(1_000, HELD_BYTES, Duration.ofMillis(500), LONG));
        List<RawConnection> silent = new ArrayList<>();
        try {
            for (int i = 0; i < 500; i++) {
                silent.add(RawConnection.withPreface(node.port(), i % 24));
            }
            assertHealthyWithinMemoryLimit();
            for (RawConnection connection : silent) {
                connection.awaitEnd();
            }
        } finally {
            for (RawConnection connection : silent) {
                connection.close();
            }
        }
    }

    @Test
    void idleConnectionIsClosed() throws Exception {
        restart(new ConnectionLimits(1_000, HELD_BYTES, LONG, Duration.ofSeconds(1)));
        try (RawConnection idle = RawConnection.open(node.port())) {
            assertThat(idle.awaitFrame(Frame.GOAWAY)).isTrue();
        }
    }

    @Test
    void connectionWithoutACallYieldsItsSlot() throws Exception {
        restart(new ConnectionLimits(2, HELD_BYTES, LONG, LONG));
        try (RawConnection second = RawConnection.open(node.port())) {
            assertThat(second.awaitFrame(Frame.SETTINGS)).isTrue();
            try (RawConnection third = RawConnection.open(node.port())) {
                second.awaitEnd();
                assertThat(third.awaitFrame(Frame.SETTINGS)).isTrue();

                third.send(calls(0, 1, RawConnection.headers(WAITS)));
                third.awaitEnd();
            }
        }
        assertHealthyWithinMemoryLimit();
        assertThat(node.connections().admittedCount())
                .as("the honest client kept its connection")
                .isEqualTo(3);
    }

    @Test
    void compressedMessagesAreRefused() {
        assertThatThrownBy(() -> honest().withCompression("gzip").check(HealthCheckRequest.getDefaultInstance()))
                .isInstanceOf(StatusRuntimeException.class)
                .hasMessageContaining("Can't find decompressor for gzip");
    }

    private static byte[] repeated(int times, IntFunction<byte[]> frame) {
        ByteArrayOutputStream all = new ByteArrayOutputStream();
        for (int i = 0; i < times; i++) {
            all.writeBytes(frame.apply(i));
        }
        return all.toByteArray();
    }

    private static byte[] join(byte[] first, byte[] second) {
        ByteArrayOutputStream both = new ByteArrayOutputStream();
        both.writeBytes(first);
        both.writeBytes(second);
        return both.toByteArray();
    }
}
