package dev.assent.coordinator.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.assent.coordinator.api.CoordinatorApi;
import dev.assent.coordinator.api.PendingCalls;
import dev.assent.coordinator.session.MemoryBudget;
import dev.assent.proto.v1.CoordinatorServiceGrpc;
import dev.assent.proto.v1.RollbackRequest;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.health.v1.HealthCheckRequest;
import io.grpc.health.v1.HealthGrpc;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.grpc.reflection.v1.ServerReflectionGrpc;
import io.grpc.reflection.v1.ServerReflectionRequest;
import io.grpc.reflection.v1.ServerReflectionResponse;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Tests the memory limits for clients that send complete messages but never finish their calls or read the responses.
 */
@Timeout(60)
class InboundBufferLimiterTest {
    private static final int BUDGET_BYTES = 2 << 20;
    private static final Duration LONG = Duration.ofMinutes(1);

    private final List<Status.Code> ends = new CopyOnWriteArrayList<>();
    private ClientServer node;
    private ManagedChannel channel;

    @BeforeEach
    void start() throws Exception {
        node = new ClientServer(
                new InetSocketAddress(InetAddress.getLoopbackAddress(), 0),
                List.of(new CoordinatorApi(new PendingCalls(10, BUDGET_BYTES))),
                new MemoryBudget(BUDGET_BYTES),
                new ConnectionLimits(10, 64 << 20, LONG, LONG),
                Optional.empty());
        node.start();
        channel = connect();
    }

    private ManagedChannel connect() {
        return NettyChannelBuilder.forAddress("127.0.0.1", node.port())
                .usePlaintext()
                .build();
    }

    @AfterEach
    void stop() {
        channel.shutdownNow();
        node.kill();
    }

    /** Includes small requests, each of which is within the free allowance. */
    @ParameterizedTest(name = "{0} of {1} bytes")
    @CsvSource({"20, 1000000", "200, 60000"})
    void unfinishedCallsAreLimited(int calls, int bytes) {
        RollbackRequest request =
                RollbackRequest.newBuilder().setReason("x".repeat(bytes)).build();
        for (int i = 0; i < calls; i++) {
            // Send sequentially, to show that the limit also covers messages that have fully arrived.
            int before = ends.size();
            ClientCall<?, ?> call = send(CoordinatorServiceGrpc.getRollbackMethod(), request);
            await().pollDelay(Duration.ZERO)
                    .pollInterval(Duration.ofMillis(1))
                    .until(() -> call.isReady() || ends.size() > before);
        }
        int admitted = BUDGET_BYTES / bytes;
        await().untilAsserted(() -> assertThat(ends)
                .hasSizeGreaterThanOrEqualTo(calls - admitted)
                .containsOnly(Status.Code.RESOURCE_EXHAUSTED));

        channel.shutdownNow();
        await().until(() -> ends.size() == calls);
        channel = connect();
        await("the connection's memory is released").untilAsserted(() -> {
            ends.clear();
            send(CoordinatorServiceGrpc.getRollbackMethod(), request).halfClose();
            await().until(() -> !ends.isEmpty());
            assertThat(ends).containsExactly(Status.Code.UNAVAILABLE);
        });
    }

    @Test
    void oversizedHealthAndReflectionRequestsAreRefused() {
        String name = "x".repeat(2_000);
        HealthCheckRequest health =
                HealthCheckRequest.newBuilder().setService(name).build();
        send(HealthGrpc.getCheckMethod(), health).halfClose();
        send(HealthGrpc.getWatchMethod(), health).halfClose();
        send(
                ServerReflectionGrpc.getServerReflectionInfoMethod(),
                ServerReflectionRequest.newBuilder().setHost(name).build());

        await().until(() -> ends.size() == 3);
        assertThat(ends).containsOnly(Status.Code.INVALID_ARGUMENT);
    }

    @Test
    void concurrentReflectionCallsAreLimited() {
        ServerReflectionRequest request = ServerReflectionRequest.newBuilder()
                .setFileContainingSymbol(CoordinatorServiceGrpc.SERVICE_NAME)
                .build();
        List<ClientCall<ServerReflectionRequest, ServerReflectionResponse>> stalled = Stream.generate(
                        () -> send(ServerReflectionGrpc.getServerReflectionInfoMethod(), request))
                .limit(100)
                .toList();
        await().until(() -> ends.size() == stalled.size() - ClientServer.MAX_REFLECTION_CALLS);
        assertThat(ends).containsOnly(Status.Code.RESOURCE_EXHAUSTED);

        stalled.forEach(call -> call.cancel("cancelled by the test", null));
        var honest = send(ServerReflectionGrpc.getServerReflectionInfoMethod(), request);
        honest.request(2);
        honest.halfClose();
        await().until(() -> ends.contains(Status.Code.OK));
    }

    /** Sends the request on a new call, leaves the call open, and reads nothing. */
    private <Q, A> ClientCall<Q, A> send(MethodDescriptor<Q, A> method, Q request) {
        ClientCall<Q, A> call = channel.newCall(method, CallOptions.DEFAULT);
        call.start(
                new ClientCall.Listener<>() {
                    @Override
                    public void onClose(Status status, Metadata trailers) {
                        ends.add(status.getCode());
                    }
                },
                new Metadata());
        call.sendMessage(request);
        return call;
    }
}
