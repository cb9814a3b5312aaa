package dev.assent.spring.web;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import dev.assent.spring.StartupSummary;
import feign.FeignException;
import io.github.resilience4j.circuitbreaker.CircuitBreakerRegistry;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.stub.ClientCalls;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.context.properties.source.InvalidConfigurationPropertyValueException;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.cloud.circuitbreaker.resilience4j.ReactiveResilience4JCircuitBreakerFactory;
import org.springframework.cloud.circuitbreaker.resilience4j.Resilience4JCircuitBreakerFactory;
import org.springframework.grpc.client.GrpcChannelFactory;
import org.springframework.web.client.HttpClientErrorException;
import org.springframework.web.client.ResourceAccessException;
import org.springframework.web.client.RestClient;
import org.springframework.web.client.RestTemplate;
import org.springframework.web.client.support.RestClientAdapter;
import org.springframework.web.reactive.function.client.WebClient;
import org.springframework.web.service.invoker.HttpServiceProxyFactory;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Schedulers;

/** Tests that every kind of client carries the transaction, and that no failure of a call is lost. */
class ClientsTest extends CallerTestBase {
    @Autowired
    Caller.Stock stock;

    @Autowired
    Caller.Payments payments;

    @Autowired
    Caller.Lookups lookups;

    @Autowired
    WebClient webClient;

    @Test
    void fourServicesThatCallEachOtherWithFeignAreAtomic() {
        assertTakesPart(id -> {
            add(id + "-order");
            stock.add(id + "-stock");
            payments.addAndShip(id + "-payment");
        });
        assertThat(Database.committed())
                .containsExactlyInAnyOrder("kept-order", "kept-stock", "kept-payment", "kept-payment-shipped");
    }

    @ParameterizedTest
    @ValueSource(strings = {"RestClient", "RestTemplate", "interface", "WebClient", "gRPC"})
    void clientTakesPart(String kind) {
        assertTakesPart(client(kind));
    }

    // Each call would otherwise go to the next instance, and the coordinator would abort the transaction.
    @ParameterizedTest
    @ValueSource(strings = {"Feign", "balanced RestTemplate", "balanced RestClient", "balanced WebClient"})
    void loadBalancerKeepsATransactionOnOneInstance(String kind) {
        Consumer<String> client = client(kind);
        assertTakesPart(id -> IntStream.range(0, 3).forEach(i -> client.accept(id + i)));
    }

    private Consumer<String> client(String kind) {
        String url = shipping + "/entries/{id}";
        String balanced = "http://stock/entries/{id}";
        return switch (kind) {
            case "Feign" -> stock::add;
            case "RestClient" -> post(restClient, url);
            case "RestTemplate" -> post(context.getBean("reconfiguredTemplate", RestTemplate.class), url);
            case "WebClient" -> id -> post(webClient, url, id).block();
            case "interface" ->
                HttpServiceProxyFactory.builderFor(RestClientAdapter.create(
                                restClient.mutate().baseUrl(shipping).build()))
                        .build()
                        .createClient(Caller.Entries.class)::add;
            case "gRPC" -> {
                Channel channel = context.getBean(GrpcChannelFactory.class)
                        .createChannel(
                                "static://127.0.0.1:" + context.getEnvironment().getProperty("payments.grpc-port"));
                yield id -> ClientCalls.blockingUnaryCall(channel, Callee.ADD_BY_GRPC, CallOptions.DEFAULT, id);
            }
            case "balanced RestTemplate" -> post(context.getBean("balancedTemplate", RestTemplate.class), balanced);
            case "balanced RestClient" ->
                post(
                        context.getBean("balancedRestClient", RestClient.Builder.class)
                                .build(),
                        balanced);
            case "balanced WebClient" ->
                id -> post(
                                context.getBean("balancedWebClient", WebClient.Builder.class)
                                        .build(),
                                balanced,
                                id)
                        .block();
            default -> throw new AssertionError(kind);
        };
    }

    private static Consumer<String> post(RestClient client, String url) {
        return id -> assertThat(client.post().uri(url, id).retrieve().body(String.class))
                .isEqualTo(id);
    }

    private static Consumer<String> post(RestTemplate template, String url) {
        return id ->
                assertThat(template.postForObject(url, null, String.class, id)).isEqualTo(id);
    }

    private static Mono<String> post(WebClient client, String url, String id) {
        return client.post().uri(url, id).retrieve().bodyToMono(String.class);
    }

    @Test
    void loadBalancerRetryLeavesAnInstanceThatIsDown() {
        Consumer<String> client =
                post(context.getBean("balancedTemplate", RestTemplate.class), "http://half-down/entries/{id}");
        // About half of the transactions prefer the instance that is down.
        IntStream.range(0, 10).forEach(i -> assent.run(tx -> client.accept("order" + i)));
        assertThat(Database.committed()).hasSize(10);
    }

    @Test
    void loadBalancerRetryNeverCommitsTheWorkOfTheFailedRequest() {
        RestTemplate template = context.getBean("balancedTemplate", RestTemplate.class);
        Throwable failure =
                catchThrowable(() -> assent.run(tx -> template.postForLocation("http://stock/flaky", null)));
        // The retry can commit alone only if it reaches the coordinator before the failed request's branch.
        assertThat(Database.committed()).isEqualTo(failure == null ? List.of("flaky2") : List.of());
        assertThat(Callee.FLAKY_REQUESTS).hasValue(2);
    }

    @Test
    void callAndStatementInAReactorOperatorTakePart() {
        String url = shipping + "/entries/{id}";
        assertTakesPart(id -> post(webClient, url, id + "-first")
                .flatMap(first -> post(webClient, url, first + "-second"))
                .publishOn(Schedulers.boundedElastic())
                .doOnNext(second -> add(second + "-local"))
                .block());
        assertThat(Database.committed()).hasSize(3);
    }

    @Test
    void subscribedWebClientCallTakesPart() {
        assertTakesPart(id -> {
            CompletableFuture<String> answer = new CompletableFuture<>();
            post(webClient, shipping + "/entries/{id}", id).subscribe(answer::complete, answer::completeExceptionally);
            answer.join();
        });
    }

    @Test
    void webClientErrorThatTheApplicationIgnoresAborts() {
        assertAborts(tx -> post(webClient, shipping + "/missing/{id}", "x")
                .onErrorReturn("ignored")
                .block());
    }

    @Test
    void dismissed404OfALookupCommits() {
        assent.run(tx -> {
            payments.addAndShip("found");
            assertThat(lookups.find("absent")).isEmpty();
            assertThat(lookups.find("found")).contains("found");
        });
        assertThat(Database.committed()).containsExactly("found", "found-shipped");
    }

    @Test
    void dismissed404OfAChangeAborts() {
        assertAborts(tx -> lookups.postToMissingPath());
    }

    @Test
    void feignFallbackAborts() {
        assertAborts(tx -> assertThat(payments.addAndShip("no/such/path")).isEqualTo("fallback"));
    }

    // An open circuit makes no call, so no call fails.
    @ParameterizedTest
    @ValueSource(strings = {"factory", "reactive", "annotated"})
    void fallbackOfAnOpenCircuitAborts(String kind) {
        context.getBean(CircuitBreakerRegistry.class).circuitBreaker(kind).transitionToForcedOpenState();
        Supplier<String> call = switch (kind) {
            case "factory" ->
                () -> context.getBean(Resilience4JCircuitBreakerFactory.class)
                        .create(kind)
                        .run(() -> "ran", failure -> "fallback");
            case "reactive" ->
                () -> context.getBean(ReactiveResilience4JCircuitBreakerFactory.class)
                        .create(kind)
                        .run(Mono.just("ran"), failure -> Mono.just("fallback"))
                        .block();
            default -> () -> context.getBean(Caller.Guarded.class).run(() -> "ran");
        };
        assertThat(call.get()).isEqualTo("fallback");
        assertAborts(tx -> assertThat(call.get()).isEqualTo("fallback"));
    }

    @Test
    void threadPoolBulkheadIsRefused(@Autowired Caller.Guarded guarded) {
        assertAborts(tx -> assertThatThrownBy(
                        () -> guarded.runInPool(() -> stock.add("alone")).join())
                .isInstanceOf(IllegalStateException.class));
    }

    @Test
    void callInAnAttemptCanBeRetriedThroughACircuitBreaker() {
        assent.run(tx -> {
            stock.add("taken");
            assertThatThrownBy(() -> tx.attempt(() -> stock.add("taken")))
                    .hasRootCauseInstanceOf(FeignException.InternalServerError.class);
            tx.attempt(() -> stock.add("free"));
        });
        assertThat(Database.committed()).containsExactly("free", "taken");
    }

    @Test
    void excludedHostGetsNoTransactionAndCannotPreventTheCommit() {
        String thirdParty = shipping.replace("127.0.0.1", "localhost");
        assent.run(tx -> {
            add("kept");
            assertThat(restClient
                            .get()
                            .uri(thirdParty + "/in-transaction")
                            .header("assent-xid", "copied from the incoming request")
                            .retrieve()
                            .body(String.class))
                    .isEqualTo("false");
            assertThatThrownBy(() -> restClient
                            .post()
                            .uri(thirdParty + "/missing")
                            .retrieve()
                            .toBodilessEntity())
                    .isInstanceOf(HttpClientErrorException.NotFound.class);
        });
        assertThat(Database.committed()).containsExactly("kept");
    }

    @Test
    void oversizedResponseAborts() {
        assertAborts(tx -> assertThatThrownBy(() ->
                        restClient.get().uri(shipping + "/large").retrieve().toBodilessEntity())
                .isInstanceOf(ResourceAccessException.class));
    }

    // Otherwise the caller would treat the call as failed and repeat it elsewhere, and both calls would commit.
    @ParameterizedTest
    @ValueSource(strings = {"RestClient", "RestTemplate", "WebClient", "Feign"})
    void truncatedResponseAborts(String kind) throws IOException {
        try (ServerSocket server = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            CompletableFuture<Void> answered = CompletableFuture.runAsync(() -> sendTruncatedResponse(server));
            URI uri = URI.create("http://127.0.0.1:" + server.getLocalPort());
            Supplier<String> call = switch (kind) {
                case "RestClient" -> () -> restClient.get().uri(uri).retrieve().body(String.class);
                case "RestTemplate" ->
                    () -> context.getBean("reconfiguredTemplate", RestTemplate.class)
                            .getForObject(uri, String.class);
                case "WebClient" ->
                    () -> webClient
                            .get()
                            .uri(uri)
                            .retrieve()
                            .bodyToMono(String.class)
                            .block();
                default -> () -> lookups.get(uri);
            };
            assertAborts(tx -> assertThatThrownBy(call::get).isInstanceOf(RuntimeException.class));
            answered.join();
        }
    }

    private static void sendTruncatedResponse(ServerSocket server) {
        try (Socket caller = server.accept()) {
            BufferedReader request =
                    new BufferedReader(new InputStreamReader(caller.getInputStream(), StandardCharsets.US_ASCII));
            while (!request.readLine().isEmpty()) {
                // Skip the request headers.
            }
            caller.getOutputStream()
                    .write("HTTP/1.1 200 OK\r\nContent-Length: 9\r\nassent-report: 1;c;;\r\n\r\npaid"
                            .getBytes(StandardCharsets.US_ASCII));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Test
    void startupFailsIfReactorDoesNotPropagateContext() {
        new ApplicationContextRunner()
                .withBean(StartupSummary.class)
                .withConfiguration(AutoConfigurations.of(AssentWebAutoConfiguration.class))
                .withPropertyValues("spring.reactor.context-propagation=limited")
                .run(failed -> assertThat(failed.getStartupFailure())
                        .hasRootCauseInstanceOf(InvalidConfigurationPropertyValueException.class));
    }
}
