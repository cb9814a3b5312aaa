package dev.assent.spring.web;

import dev.assent.spring.test.TestServices;
import io.github.resilience4j.bulkhead.annotation.Bulkhead;
import io.github.resilience4j.circuitbreaker.annotation.CircuitBreaker;
import java.net.URI;
import java.net.http.HttpClient;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.springframework.beans.factory.InitializingBean;
import org.springframework.beans.factory.annotation.Qualifier;
import org.springframework.boot.SpringBootVersion;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.cloud.client.loadbalancer.LoadBalanced;
import org.springframework.cloud.openfeign.EnableFeignClients;
import org.springframework.cloud.openfeign.FeignClient;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import org.springframework.grpc.server.lifecycle.GrpcServerLifecycle;
import org.springframework.http.client.JdkClientHttpRequestFactory;
import org.springframework.scheduling.annotation.EnableAsync;
import org.springframework.test.context.DynamicPropertyRegistrar;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.client.RestClient;
import org.springframework.web.client.RestTemplate;
import org.springframework.web.reactive.function.client.WebClient;
import org.springframework.web.service.annotation.PostExchange;

/** The initiating application, with every kind of client. It starts the services that it calls. */
@Configuration(proxyBeanMethods = false)
@EnableAutoConfiguration
@EnableAsync
@EnableFeignClients(clients = {Caller.Stock.class, Caller.Payments.class, Caller.Lookups.class})
@Import({Caller.PaymentsFallback.class, Caller.Guarded.class, AsyncTest.Jobs.class})
class Caller {
    @FeignClient("stock")
    interface Stock {
        @PostMapping("/entries/{id}")
        String add(@PathVariable("id") String id);
    }

    @FeignClient(name = "payments", fallback = PaymentsFallback.class)
    interface Payments {
        @PostMapping("/chain/{id}")
        String addAndShip(@PathVariable("id") String id);
    }

    static class PaymentsFallback implements Payments {
        @Override
        public String addAndShip(String id) {
            return "fallback";
        }
    }

    @FeignClient(name = "lookups", dismiss404 = true)
    interface Lookups {
        @GetMapping("/entries/{id}")
        Optional<String> find(@PathVariable("id") String id);

        @PostMapping("/missing")
        String postToMissingPath();

        @GetMapping("/")
        String get(URI server);
    }

    interface Entries {
        @PostExchange("/entries/{id}")
        String add(@PathVariable("id") String id);
    }

    static class Guarded {
        @CircuitBreaker(name = "annotated", fallbackMethod = "skip")
        public String run(Supplier<String> work) {
            return work.get();
        }

        @Bulkhead(name = "pooled", type = Bulkhead.Type.THREADPOOL)
        public CompletableFuture<String> runInPool(Supplier<String> work) {
            return CompletableFuture.completedFuture(work.get());
        }

        public String skip(Supplier<String> work, Throwable failure) {
            return "fallback";
        }
    }

    @Bean
    static DynamicPropertyRegistrar services(TestServices services) {
        String shipping = TestServices.url(services.start(
                Callee.class,
                Database.pairs(
                        "shipping",
                        "server.tomcat.threads.max=1",
                        "server.tomcat.threads.min-spare=1",
                        "spring.security.user.password=secret",
                        "assent.http.require-transaction=POST /required/**")));
        ConfigurableApplicationContext payments = services.start(
                Callee.class,
                Database.pairs(
                        "payments",
                        "shipping.url=" + shipping,
                        "serves-grpc=true",
                        "spring.grpc.server.servlet.enabled=false",
                        "spring.grpc.server.port=0",
                        "spring.grpc.server." + (SpringBootVersion.getVersion().startsWith("3") ? "host" : "address")
                                + "=127.0.0.1"));
        List<String> stock = Stream.generate(
                        () -> TestServices.url(services.start(Callee.class, Database.pairs("stock"))))
                .limit(2)
                .toList();
        String instances = "spring.cloud.discovery.client.simple.instances.";
        return registry -> {
            registry.add("shipping.url", () -> shipping);
            for (String client : List.of("payments", "lookups")) {
                registry.add(
                        "spring.cloud.openfeign.client.config." + client + ".url", () -> TestServices.url(payments));
            }
            registry.add("payments.grpc-port", payments.getBean(GrpcServerLifecycle.class)::getPort);
            registry.add(instances + "stock[0].uri", () -> stock.get(0));
            registry.add(instances + "stock[1].uri", () -> stock.get(1));
            // Nothing listens on port 1.
            registry.add(instances + "half-down[0].uri", () -> "http://127.0.0.1:1");
            registry.add(instances + "half-down[1].uri", () -> stock.get(0));
        };
    }

    @Bean
    @LoadBalanced
    RestTemplate balancedTemplate() {
        return new RestTemplate();
    }

    @Bean
    @LoadBalanced
    RestClient.Builder balancedRestClient() {
        return RestClient.builder();
    }

    @Bean
    @LoadBalanced
    WebClient.Builder balancedWebClient() {
        return WebClient.builder();
    }

    @Bean
    RestClient restClient() {
        return RestClient.builder()
                .requestFactory(new JdkClientHttpRequestFactory(HttpClient.newBuilder()
                        .version(HttpClient.Version.HTTP_1_1)
                        .followRedirects(HttpClient.Redirect.NORMAL)
                        .build()))
                .build();
    }

    @Bean
    WebClient webClient() {
        return WebClient.create();
    }

    @Bean
    RestTemplate reconfiguredTemplate() {
        return new RestTemplate();
    }

    @Bean
    InitializingBean replacesInterceptors(@Qualifier("reconfiguredTemplate") RestTemplate template) {
        return () -> template.setInterceptors(List.of((request, body, next) -> next.execute(request, body)));
    }
}
