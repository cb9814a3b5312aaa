package dev.assent.it;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.assent.sdk.Assent;
import dev.assent.sdk.tcc.TccAction;
import dev.assent.sdk.tracing.AssentTracing;
import dev.assent.testkit.LocalCluster;
import io.grpc.Channel;
import io.grpc.ClientInterceptors;
import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.grpc.Server;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.shaded.io.grpc.netty.NettyServerBuilder;
import io.opentelemetry.api.common.AttributeKey;
import io.opentelemetry.api.trace.Span;
import io.opentelemetry.context.Scope;
import io.opentelemetry.sdk.OpenTelemetrySdk;
import io.opentelemetry.sdk.resources.Resource;
import io.opentelemetry.sdk.testing.exporter.InMemorySpanExporter;
import io.opentelemetry.sdk.trace.SdkTracerProvider;
import io.opentelemetry.sdk.trace.data.SpanData;
import io.opentelemetry.sdk.trace.export.SimpleSpanProcessor;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Objects;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** Tests the trace of a transaction across two services, each with its own OpenTelemetry SDK. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Execution(ExecutionMode.SAME_THREAD)
@Timeout(120)
class TracingTest {

    private static final String SECRET = "card-4111";
    private static final AttributeKey<String> SERVICE = AttributeKey.stringKey("service.name");

    private final Deque<AutoCloseable> opened = new ArrayDeque<>();
    private final InMemorySpanExporter exporter = InMemorySpanExporter.create();
    private final OpenTelemetrySdk shopTelemetry = telemetry("shop");
    private Assent shop;
    private Channel stock;

    @BeforeAll
    void start(@TempDir Path directory) throws IOException {
        LocalCluster cluster = open(LocalCluster.start(directory.resolve("cluster"), 1, 1, UnaryOperator.identity()));
        shop = service("shop", shopTelemetry, cluster, directory);
        Assent callee = service("stock", telemetry("stock"), cluster, directory);
        TccAction<String, SQLException> reserve = callee.tcc("reserve", String.class)
                .confirm(card -> {})
                .cancel(card -> {})
                .build((TccAction<String, SQLException>) card -> {});
        Server server = NettyServerBuilder.forAddress(new InetSocketAddress("127.0.0.1", 0))
                .addService(TextCall.service(request -> {
                    Ledger.write(callee.dataSource("stock-db"), request);
                    reserve.run(SECRET);
                    if (request.equals("fail")) {
                        throw new IllegalStateException(SECRET);
                    }
                    return "";
                }))
                .intercept(callee.serverInterceptor())
                .build()
                .start();
        ManagedChannel channel = Grpc.newChannelBuilder(
                        "127.0.0.1:" + server.getPort(), InsecureChannelCredentials.create())
                .build();
        opened.push(() -> TextCall.stop(channel, server));
        stock = ClientInterceptors.intercept(channel, shop.clientInterceptor());
    }

    @AfterAll
    void stop() throws Exception {
        for (AutoCloseable each : opened) {
            each.close();
        }
    }

    @Test
    void oneTraceShowsTheInitiatorTheCallEachBranchAndTheCoordinator() throws SQLException {
        Span request = shopTelemetry.getTracer("test").spanBuilder("request").startSpan();
        try (Scope current = request.makeCurrent()) {
            shop.run(tx -> {
                shopTelemetry.getTracer("test").spanBuilder("work").startSpan().end();
                Ledger.write(shop.dataSource("shop-db"), "order");
                TextCall.send(stock, "order");
            });
        }
        request.end();

        List<SpanData> trace = awaitTrace(
                request,
                "shop request",
                "shop assent.transaction COMMITTED < request",
                "shop work < assent.transaction",
                "shop assent.call < assent.transaction",
                "shop assent.commit COMMITTED < assent.transaction",
                "shop assent.prepare YES < assent.transaction",
                "shop assent.finish COMMITTED < assent.transaction",
                "stock assent.try < assent.call",
                "stock assent.prepare YES < assent.call",
                "stock assent.finish COMMITTED < assent.call",
                "stock assent.finish CONFIRM < assent.call");
        assertThat(trace)
                .filteredOn(span -> span.getName().equals("assent.commit"))
                .singleElement()
                .satisfies(commit -> {
                    assertThat(commit.getAttributes().get(AttributeKey.longKey("assent.coordinator.vote_us")))
                            .isPositive();
                    assertThat(commit.getAttributes().get(AttributeKey.longKey("assent.coordinator.log_us")))
                            .isPositive();
                });
    }

    @Test
    void abortShowsItsReasonCodeAndNoApplicationData() {
        Span request = shopTelemetry.getTracer("test").spanBuilder("request").startSpan();
        try (Scope current = request.makeCurrent()) {
            assertThatThrownBy(() -> shop.run(tx -> TextCall.send(stock, "fail")))
                    .isInstanceOf(StatusRuntimeException.class);
        }
        request.end();

        awaitTrace(
                request,
                "shop request",
                "shop assent.transaction ABORTED CALL_FAILED < request",
                "shop assent.call CALL_FAILED < assent.transaction",
                "stock assent.try < assent.call",
                "stock assent.finish ROLLED_BACK < assent.call",
                "stock assent.finish CANCEL < assent.call");
    }

    /** Waits for exactly these spans, each given as its service, name, results and parent. */
    private List<SpanData> awaitTrace(Span root, String... expected) {
        await().atMost(Duration.ofMinutes(1))
                .untilAsserted(() -> assertThat(trace(root).stream().map(span -> describe(span, trace(root))))
                        .containsExactlyInAnyOrder(expected));
        assertThat(trace(root).toString()).doesNotContain(SECRET).doesNotContainIgnoringCase("token");
        return trace(root);
    }

    private List<SpanData> trace(Span root) {
        return exporter.getFinishedSpanItems().stream()
                .filter(span -> span.getTraceId().equals(root.getSpanContext().getTraceId()))
                .toList();
    }

    private static String describe(SpanData span, List<SpanData> trace) {
        StringBuilder text = new StringBuilder(span.getResource().getAttribute(SERVICE) + " " + span.getName());
        List.of("assent.outcome", "assent.command", "error.type").stream()
                .map(name -> span.getAttributes().get(AttributeKey.stringKey(name)))
                .filter(Objects::nonNull)
                .forEach(value -> text.append(' ').append(value));
        trace.stream()
                .filter(parent -> parent.getSpanId().equals(span.getParentSpanId()))
                .forEach(parent -> text.append(" < ").append(parent.getName()));
        return text.toString();
    }

    private OpenTelemetrySdk telemetry(String service) {
        return OpenTelemetrySdk.builder()
                .setTracerProvider(SdkTracerProvider.builder()
                        .setResource(Resource.builder().put(SERVICE, service).build())
                        .addSpanProcessor(SimpleSpanProcessor.create(exporter))
                        .build())
                .build();
    }

    private Assent service(String name, OpenTelemetrySdk telemetry, LocalCluster cluster, Path directory) {
        Ledger ledger = open(new Ledger(directory, name));
        return open(Assent.builder(name)
                .coordinators(cluster.addresses())
                .development(true)
                .resource(name + "-db", ledger.pool())
                .tracer(new AssentTracing(telemetry))
                .start());
    }

    private <T extends AutoCloseable> T open(T resource) {
        opened.push(resource);
        return resource;
    }
}
