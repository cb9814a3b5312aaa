package dev.assent.spring.startup;

import static org.assertj.core.api.Assertions.catchThrowable;

import dev.assent.spring.TestServers;
import java.util.Objects;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.diagnostics.FailureAnalysis;
import org.springframework.boot.diagnostics.FailureAnalyzer;
import org.springframework.core.io.support.SpringFactoriesLoader;

/** Starts small applications without JPA. */
@EnableAutoConfiguration
class Applications {
    static final String ITEMS = "CREATE TABLE item (id VARCHAR(64) PRIMARY KEY)";

    static SpringApplicationBuilder named(String name, Class<?>... sources) {
        return TestServers.application(name, sources)
                .sources(Applications.class)
                .properties(TestServers.WITHOUT_JPA, "spring.main.lazy-initialization=true");
    }

    /** Returns the report that Spring Boot prints for a failed start. */
    static FailureAnalysis failureOf(SpringApplicationBuilder application) {
        Throwable failure =
                Objects.requireNonNull(catchThrowable(() -> application.run().close()), "It started.");
        return SpringFactoriesLoader.forDefaultResourceLocation()
                .load(FailureAnalyzer.class, (type, name, error) -> {})
                .stream()
                .map(analyzer -> analyzer.analyze(failure))
                .filter(Objects::nonNull)
                .findFirst()
                .orElseThrow(() -> new AssertionError("No analyzer explains the failure.", failure));
    }
}
