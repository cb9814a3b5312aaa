package dev.assent.spring.startup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.zaxxer.hikari.HikariDataSource;
import dev.assent.sdk.Assent;
import dev.assent.sdk.CommitProtocol;
import dev.assent.sdk.ConfigurationException;
import dev.assent.sdk.GlobalTransaction;
import dev.assent.sdk.GlobalTransactional;
import dev.assent.sdk.TransactionOptions;
import dev.assent.sdk.internal.context.TransactionContext;
import dev.assent.sdk.tcc.Tcc;
import dev.assent.spring.AssentBuilderCustomizer;
import dev.assent.spring.AssentConnectionDetails;
import dev.assent.spring.StartupSummary;
import dev.assent.spring.TestServers;
import io.micrometer.core.instrument.MeterRegistry;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import javax.sql.DataSource;
import org.junit.jupiter.api.Test;
import org.mockito.Mockito;
import org.springframework.boot.SpringBootConfiguration;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Scope;
import org.springframework.dao.DataAccessException;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.transaction.TransactionManager;
import org.springframework.transaction.annotation.Propagation;
import org.springframework.transaction.annotation.Transactional;

class StartupTest {
    private static final Duration LIMIT = Duration.ofSeconds(60);

    @GlobalTransactional
    static class Checkout {
        private final JdbcTemplate jdbc;

        Checkout(JdbcTemplate jdbc) {
            this.jdbc = jdbc;
        }

        public void buy(String id) {
            jdbc.update("INSERT INTO item VALUES (?)", id);
        }

        public boolean isThreePhaseByDefault() {
            return isThreePhase();
        }

        @GlobalTransactional(protocol = CommitProtocol.TWO_PHASE)
        public boolean isThreePhaseDespiteAnnotation() {
            return isThreePhase();
        }

        private boolean isThreePhase() {
            return TransactionContext.current().orElseThrow().isThreePhase();
        }
    }

    @EnableScheduling
    static class Job {
        private final CompletableFuture<Boolean> hasTransaction = new CompletableFuture<>();

        @Scheduled(initialDelay = 1)
        @GlobalTransactional
        public void run() {
            hasTransaction.complete(GlobalTransaction.current().isPresent());
        }

        public Future<Boolean> hasTransaction() {
            return hasTransaction;
        }
    }

    @Test
    void serviceJoinsWithOnePropertyAndReportsThroughActuator() throws Exception {
        TestServers.Database database = TestServers.newDatabase(Applications.ITEMS);
        try (var context = web(Applications.named("The_Orders service.of-the-shop", Checkout.class, Job.class))
                .properties(database.properties())
                .run()) {
            context.getBean(Checkout.class).buy("a");

            assertThat(context.getBean(Job.class).hasTransaction().get(60, TimeUnit.SECONDS))
                    .isTrue();
            assertThat(database.jdbc().queryForList("SELECT id FROM item")).hasSize(1);
            // Prepared branches carry this name, so its derivation must never change.
            assertThat(context.getBean(StartupSummary.class).items().get("resources"))
                    .containsExactly("the-orders-se-b7bfc3 (dataSource)");
            assertThat(get(context, "health/assent").body()).contains("\"UP\"", "\"inDoubt\"");
            assertThat(get(context, "assent").body()).contains("\"connected\":true", "transactional beans");
            MeterRegistry meters = context.getBean(MeterRegistry.class);
            await().atMost(LIMIT).until(() -> meters.find("assent.transactions").counter() != null);
            assertThat(meters.find("hikaricp.connections").gauge()).isNotNull();
        }
    }

    @Test
    void coordinatorOutageFailsHealthButNotTheProbes() throws Exception {
        try (var context = web(Applications.named("alone"))
                .properties("assent.coordinators=127.0.0.1:1", "management.endpoint.health.probes.enabled=true")
                .run()) {
            assertThat(get(context, "health/assent").statusCode()).isEqualTo(503);
            assertThat(get(context, "health/liveness").statusCode()).isEqualTo(200);
            assertThat(get(context, "health/readiness").statusCode()).isEqualTo(200);
        }
    }

    private static SpringApplicationBuilder web(SpringApplicationBuilder application) {
        return application
                .web(WebApplicationType.SERVLET)
                .properties(
                        "spring.main.lazy-initialization=false",
                        "management.endpoints.web.exposure.include=health,assent",
                        "management.endpoint.health.show-details=always");
    }

    private static HttpResponse<String> get(ConfigurableApplicationContext context, String path) throws Exception {
        String port = context.getEnvironment().getProperty("local.server.port");
        URI uri = URI.create("http://127.0.0.1:" + port + "/actuator/" + path);
        return HttpClient.newHttpClient()
                .send(HttpRequest.newBuilder(uri).build(), HttpResponse.BodyHandlers.ofString());
    }

    @SpringBootConfiguration
    static class ClinicApplication {
        @Bean
        AssentConnectionDetails cluster() {
            return () -> TestServers.cluster().addresses();
        }

        @Bean
        AssentBuilderCustomizer strict() {
            return builder -> builder.requireTransaction("clinic-3d2276");
        }
    }

    @Test
    void unnamedApplicationOnEmbeddedH2TakesItsSettingsFromBeans() {
        try (var context = new SpringApplicationBuilder(Applications.class, ClinicApplication.class, Checkout.class)
                .web(WebApplicationType.NONE)
                .properties(
                        TestServers.WITHOUT_JPA,
                        "spring.data.jpa.repositories.enabled=false",
                        "spring.flyway.enabled=false",
                        "spring.liquibase.enabled=false")
                .run()) {
            JdbcTemplate jdbc = context.getBean(JdbcTemplate.class);
            Assent assent = context.getBean(Assent.class);
            assent.run(
                    TransactionOptions.propagation(dev.assent.sdk.Propagation.NOT_SUPPORTED),
                    tx -> jdbc.execute(Applications.ITEMS));
            try (GlobalTransaction unused = assent.begin()) {
                context.getBean(Checkout.class).buy("aborted");
            }
            context.getBean(Checkout.class).buy("a");

            assertThatThrownBy(() -> jdbc.update("INSERT INTO item VALUES ('outside')"))
                    .isInstanceOf(DataAccessException.class);
            assertThat(jdbc.queryForList("SELECT id FROM item", String.class)).containsExactly("a");
        }
    }

    @Test
    void onePropertySelectsThreePhaseCommit() {
        try (var context = Applications.named("three", Checkout.class)
                .properties(TestServers.newDatabase(Applications.ITEMS).properties())
                .properties("assent.transaction.protocol=three-phase")
                .run()) {
            Checkout checkout = context.getBean(Checkout.class);
            checkout.buy("a");
            assertThat(checkout.isThreePhaseByDefault()).isTrue();
            assertThat(checkout.isThreePhaseDespiteAnnotation()).isFalse();
        }
    }

    @Test
    void disabledStarterLeavesTheApplicationUnchanged() {
        try (var context =
                Applications.named("off").properties("assent.enabled=false").run()) {
            assertThat(context.getBeanNamesForType(Assent.class)).isEmpty();
            assertThat(context.getBean(DataSource.class)).isInstanceOf(HikariDataSource.class);
        }
    }

    @Test
    void invalidSettingsAreReportedAsProperties() {
        assertThat(Applications.failureOf(Applications.named("invalid")
                                .properties("assent.coordinators=", "assent.begin-timeout=0"))
                        .getDescription())
                .contains("assent.coordinators", "assent.begin-timeout");
    }

    public interface Probe {
        @GlobalTransactional
        boolean hasTransaction();
    }

    static class OwnProxy {
        @Bean
        Probe probe(Assent assent) {
            return assent.proxy(Probe.class, () -> GlobalTransaction.current().isPresent());
        }
    }

    @Test
    void mocksAndProxiesOfTheSdkNeedNoSpringProxy() {
        try (var context = Applications.named("mocked", OwnProxy.class)
                .initializers(it -> it.getBeanFactory().registerSingleton("checkout", Mockito.mock(Checkout.class)))
                .run()) {
            assertThat(context.getBean(Probe.class).hasTransaction()).isTrue();
        }
    }

    static class SelfCaller {
        public void outside() {
            inner();
        }

        @GlobalTransactional
        public void inside() {
            inner();
        }

        @GlobalTransactional
        public void inner() {}
    }

    static class OtherStore implements TransactionManager {}

    @Test
    void workThatBypassesTheTransactionIsReported() {
        try (var context = Applications.named("bypass", SelfCaller.class)
                .initializers(it -> it.getBeanFactory().registerSingleton("documents", new OtherStore()))
                .run()) {
            assertThat(context.getBean(StartupSummary.class).items().get("not covered"))
                    .hasSize(2)
                    .anyMatch(item -> item.contains("outside"))
                    .contains("documents");
        }
    }

    static class Mistakes {
        @GlobalTransactional(timeout = "soon")
        public void badTimeout() {}

        @GlobalTransactional
        @Transactional(propagation = Propagation.REQUIRES_NEW)
        public void leavesItsTransaction() {}

        @GlobalTransactional
        @Transactional(noRollbackFor = IllegalArgumentException.class)
        public void expectsItsWorkToBeKept() {}

        @Tcc(confirm = "missing", cancel = "missing")
        public void withoutConfirm(String id) {}
    }

    @Scope("prototype")
    static class PrototypeWithTcc {
        @Tcc(confirm = "end", cancel = "end")
        public void hold(String id) {}

        public void end(String id) {}
    }

    @Test
    void annotationsOfLazyAndUnproxiedBeansAreCheckedAtStartup() {
        Throwable failure = Applications.failureOf(Applications.named(
                                "mistakes", Mistakes.class, PrototypeWithTcc.class)
                        .initializers(context -> context.getBeanFactory().registerSingleton("unproxied", new Job())))
                .getCause();
        assertThat(failure)
                .isInstanceOf(ConfigurationException.class)
                .hasMessageContainingAll(
                        "badTimeout",
                        "leavesItsTransaction",
                        "expectsItsWorkToBeKept",
                        "withoutConfirm",
                        "PrototypeWithTcc",
                        "unproxied");
    }
}
