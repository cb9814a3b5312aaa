package dev.assent.sdk.internal.threephase;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.assent.protocol.threephase.AcceptorAnswer;
import dev.assent.protocol.threephase.AcceptorInput;
import io.grpc.ManagedChannel;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests requests to a resource that several processes serve, of which only one responds. */
@Timeout(60)
class GrpcPeerClientTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(20);
    private static final List<AcceptorAnswer> ANSWERS = List.of(new AcceptorAnswer.RefusedToJoin());
    private static final PeerRequest REQUEST = PeerRequestFixtures.fromStock(new AcceptorInput.Inquire(3));

    private PeerTransport transport;
    private GrpcPeerClient channels;
    private String responding;

    @BeforeEach
    void open() throws IOException {
        transport = new PeerTransport(Optional.empty());
        channels = new GrpcPeerClient(transport);
        responding = "127.0.0.1:"
                + transport.serve(
                        new InetSocketAddress("127.0.0.1", 0),
                        new PeerService(question -> CompletableFuture.completedFuture(ANSWERS), TIMEOUT));
    }

    @AfterEach
    void close() {
        channels.close();
        transport.close();
    }

    // Otherwise a process that restarts without its certificate believes any server about its in-doubt branches.
    @Test
    void peerWithAnIdentityIsNeverAskedWithoutTls() {
        PeerClient.Target target = new PeerClient.Target(List.of(responding), List.of("spiffe://shop/service/stock"));
        assertThat(channels.ask(REQUEST, target, TIMEOUT))
                .failsWithin(TIMEOUT)
                .withThrowableThat()
                .withCauseInstanceOf(IllegalArgumentException.class);
    }

    private List<AcceptorAnswer> ask(String first) throws Exception {
        return channels.ask(REQUEST, new PeerClient.Target(List.of(first, responding), List.of()), TIMEOUT)
                .get(TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
    }

    // Otherwise one invalid address from a peer's configuration hides all later addresses.
    @Test
    void invalidAddressIsSkipped() throws Exception {
        assertThat(ask("no_host:7300")).isEqualTo(ANSWERS);
    }

    // Otherwise the second peer responds only after the request has timed out.
    @Test
    void unresponsivePeerLeavesTimeForNextPeer() throws Exception {
        try (ServerSocket silent = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            assertThat(ask("127.0.0.1:" + silent.getLocalPort())).isEqualTo(ANSWERS);
        }
    }

    // Otherwise reconnect backoff delays recovery by minutes after a long network outage.
    @Test
    void unreachablePeerIsRedialedForEveryRequest() throws Exception {
        AtomicInteger dials = new AtomicInteger();
        try (ServerSocket refusing = new ServerSocket(0, 50, InetAddress.getLoopbackAddress())) {
            CompletableFuture<Void> unused = CompletableFuture.runAsync(() -> refuse(refusing, dials));
            String address = "127.0.0.1:" + refusing.getLocalPort();
            await().atMost(TIMEOUT).until(() -> {
                assertThat(ask(address)).isEqualTo(ANSWERS);
                return dials.get() > 15;
            });
        }
    }

    private static void refuse(ServerSocket refusing, AtomicInteger dials) {
        try {
            while (true) {
                refusing.accept().close();
                dials.incrementAndGet();
            }
        } catch (IOException closed) {
            // The test has closed the socket.
        }
    }

    @Test
    void ipv4Ipv6AndHostNameAddressesAreDialed() {
        for (String address : List.of("[::1]:7300", "10.0.0.7:7300", "stock-1.example.org:7300")) {
            ManagedChannel channel = transport.dial(address, List.of());
            assertThat(channel.authority()).isEqualTo(address);
            channel.shutdownNow();
        }
    }
}
