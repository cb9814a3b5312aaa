package dev.assent.spring.web;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.assent.sdk.Assent;
import dev.assent.sdk.TransactionAbortedException;
import dev.assent.sdk.TransactionalAction;
import dev.assent.spring.test.AutoConfigureAssent;
import java.util.function.Consumer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.test.context.DynamicPropertyRegistry;
import org.springframework.test.context.DynamicPropertySource;
import org.springframework.test.context.junit.jupiter.SpringExtension;
import org.springframework.web.client.RestClient;

/** Runs tests in the {@link Caller}. All subclasses share one context, and with it the called services. */
@SpringBootTest(
        classes = Caller.class,
        webEnvironment = SpringBootTest.WebEnvironment.NONE,
        properties = {
            "assent.http.exclude-hosts=localhost",
            "assent.http.accepted-statuses=410",
            "assent.http.max-response-size=4KB",
            "assent.transaction.timeout=2m",
            "spring.cloud.openfeign.circuitbreaker.enabled=true",
            "spring.cloud.loadbalancer.retry.retryable-status-codes=503",
            "spring.cloud.loadbalancer.retry.retry-on-all-operations=true",
            "resilience4j.timelimiter.configs.default.timeout-duration=2m"
        })
@AutoConfigureAssent(nodes = 1)
abstract class CallerTestBase {
    /** Stops the services after the last test. At JVM exit, they would wait for a database that is already stopping. */
    @RegisterExtension
    @SuppressWarnings("deprecation") // the JUnit of Boot 3.5 closes only this type
    static final BeforeEachCallback CLOSER = test -> {
        ConfigurableApplicationContext services =
                (ConfigurableApplicationContext) SpringExtension.getApplicationContext(test);
        test.getRoot()
                .getStore(ExtensionContext.Namespace.GLOBAL)
                .put(CallerTestBase.class, (ExtensionContext.Store.CloseableResource) services::close);
    };

    @Autowired
    Assent assent;

    @Autowired
    JdbcTemplate jdbc;

    @Autowired
    RestClient restClient;

    @Autowired
    ApplicationContext context;

    @Value("${shipping.url}")
    String shipping;

    @DynamicPropertySource
    static void database(DynamicPropertyRegistry registry) {
        Database.properties("orders").forEach((name, value) -> registry.add(name, () -> value));
    }

    @BeforeEach
    void clear() {
        Database.clear();
    }

    void add(String id) {
        jdbc.update("INSERT INTO entry VALUES (?)", id);
    }

    /** Checks that work which adds the given entry rolls back and commits with the transaction. */
    void assertTakesPart(Consumer<String> work) {
        assertThatThrownBy(() -> assent.run(tx -> {
                    work.accept("lost");
                    throw new UnsupportedOperationException("the initiator fails");
                }))
                .isInstanceOf(UnsupportedOperationException.class);
        assent.run(tx -> work.accept("kept"));
        assertThat(Database.committed()).isNotEmpty().allMatch(id -> id.startsWith("kept"));
    }

    /** Checks that the transaction aborts although its work returns normally. */
    void assertAborts(TransactionalAction<Exception> work) {
        assertThatThrownBy(() -> assent.run(tx -> {
                    add("initiator");
                    work.run(tx);
                }))
                .isInstanceOf(TransactionAbortedException.class);
        assertThat(Database.committed()).isEmpty();
    }
}
