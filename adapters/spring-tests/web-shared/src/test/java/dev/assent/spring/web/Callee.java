package dev.assent.spring.web;

import dev.assent.sdk.GlobalTransaction;
import io.grpc.BindableService;
import io.grpc.MethodDescriptor;
import io.grpc.ServerServiceDefinition;
import io.grpc.stub.ServerCalls;
import jakarta.servlet.Filter;
import jakarta.servlet.ServletException;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.atomic.AtomicInteger;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.cloud.openfeign.EnableFeignClients;
import org.springframework.cloud.openfeign.FeignClient;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import org.springframework.http.HttpStatus;
import org.springframework.http.ResponseEntity;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.security.config.Customizer;
import org.springframework.security.config.annotation.web.builders.HttpSecurity;
import org.springframework.security.web.SecurityFilterChain;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.server.ResponseStatusException;

/** A called service, written without knowledge of Assent. It runs as stock, payments and shipping. */
@Configuration(proxyBeanMethods = false)
@EnableAutoConfiguration
@EnableFeignClients(clients = Callee.Shipping.class)
@Import({Callee.Entries.class, ServletRequestsTest.Endpoints.class})
class Callee {
    static final AtomicInteger FLAKY_REQUESTS = new AtomicInteger();

    static final MethodDescriptor<String, String> ADD_BY_GRPC = MethodDescriptor.newBuilder(new Text(), new Text())
            .setType(MethodDescriptor.MethodType.UNARY)
            .setFullMethodName("Entries/Add")
            .build();

    @FeignClient(name = "shipping", url = "${shipping.url:http://unused}")
    interface Shipping {
        @PostMapping("/entries/{id}")
        String add(@PathVariable("id") String id);
    }

    @RestController
    static class Entries {
        private final JdbcTemplate jdbc;
        private final ObjectProvider<Shipping> shipping;

        Entries(JdbcTemplate jdbc, ObjectProvider<Shipping> shipping) {
            this.jdbc = jdbc;
            this.shipping = shipping;
        }

        @PostMapping({"/entries/{id}", "/secure/{id}", "/required/{id}"})
        String add(@PathVariable("id") String id) {
            jdbc.update("INSERT INTO entry VALUES (?)", id);
            return id;
        }

        @PostMapping("/chain/{id}")
        String addAndShip(@PathVariable("id") String id) {
            shipping.getObject().add(id + "-shipped");
            return add(id);
        }

        @GetMapping("/entries/{id}")
        @Transactional(readOnly = true)
        String find(@PathVariable("id") String id) {
            return jdbc.queryForList("SELECT id FROM entry WHERE id = ?", String.class, id).stream()
                    .findFirst()
                    .orElseThrow(() -> new ResponseStatusException(HttpStatus.NOT_FOUND));
        }

        /** Writes an entry, and responds to every other request with a status that the caller retries. */
        @PostMapping("/flaky")
        ResponseEntity<String> addAndFailOnce() {
            int request = FLAKY_REQUESTS.incrementAndGet();
            return ResponseEntity.status(request % 2 == 1 ? 503 : 200).body(add("flaky" + request));
        }

        @GetMapping("/in-transaction")
        String isInTransaction() {
            return String.valueOf(GlobalTransaction.current().isPresent());
        }
    }

    @Bean
    SecurityFilterChain security(HttpSecurity http) throws Exception {
        return http.csrf(csrf -> csrf.disable())
                .authorizeHttpRequests(requests -> requests.requestMatchers("/secure/**")
                        .authenticated()
                        .anyRequest()
                        .permitAll())
                .httpBasic(Customizer.withDefaults())
                .formLogin(Customizer.withDefaults())
                .build();
    }

    /** An application filter that converts an exception to a success, where Spring MVC does not see it. */
    @Bean
    Filter errorCodeFilter() {
        return (request, response, chain) -> {
            try {
                chain.doFilter(request, response);
            } catch (ServletException e) {
                if (!(e.getCause() instanceof ArithmeticException)) {
                    throw e;
                }
                response.getWriter().write("SOLD_OUT");
            }
        };
    }

    @Bean
    @ConditionalOnProperty("serves-grpc")
    BindableService grpcEntries(Entries entries) {
        return () -> ServerServiceDefinition.builder("Entries")
                .addMethod(ADD_BY_GRPC, ServerCalls.asyncUnaryCall((id, caller) -> {
                    caller.onNext(entries.add(id));
                    caller.onCompleted();
                }))
                .build();
    }

    private static final class Text implements MethodDescriptor.Marshaller<String> {
        @Override
        public InputStream stream(String text) {
            return new ByteArrayInputStream(text.getBytes(StandardCharsets.UTF_8));
        }

        @Override
        public String parse(InputStream bytes) {
            try {
                return new String(bytes.readAllBytes(), StandardCharsets.UTF_8);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }
}
