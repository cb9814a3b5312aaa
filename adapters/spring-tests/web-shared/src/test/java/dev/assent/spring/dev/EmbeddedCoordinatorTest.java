package dev.assent.spring.dev;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.assent.api.Outcome;
import dev.assent.api.TransactionId;
import dev.assent.fixtures.Ports;
import dev.assent.sdk.Assent;
import dev.assent.sdk.OutcomeUnknownException;
import dev.assent.spring.web.Database;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.jar.JarEntry;
import java.util.jar.JarOutputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.SpringBootConfiguration;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.context.properties.source.InvalidConfigurationPropertyValueException;
import org.springframework.boot.test.context.FilteredClassLoader;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.io.ClassPathResource;
import org.springframework.jdbc.core.JdbcTemplate;

/** Tests the development coordinator with applications that configure no cluster. */
class EmbeddedCoordinatorTest {
    @TempDir
    Path directory;

    private final List<Integer> ports = Ports.free(2);

    @SpringBootConfiguration
    @EnableAutoConfiguration
    static class Application {}

    private ConfigurableApplicationContext start(String service) {
        return new SpringApplicationBuilder(Application.class)
                .web(WebApplicationType.NONE)
                .properties(Database.pairs(service, devProperties()))
                .run();
    }

    private String[] devProperties() {
        return new String[] {
            "assent.dev.port=" + ports.get(0),
            "assent.dev.raft-port=" + ports.get(1),
            "assent.dev.directory=" + directory,
            "assent.transaction.timeout=2m"
        };
    }

    private static TransactionId commit(ApplicationContext application, String id) {
        return application
                .getBean(Assent.class)
                .run(tx -> application.getBean(JdbcTemplate.class).update("INSERT INTO entry VALUES (?)", id))
                .xid();
    }

    @Test
    void secondApplicationJoinsAndContinuesTheClusterWhenTheFirstStops() {
        Database.clear();
        try (ConfigurableApplicationContext first = start("dev-first");
                ConfigurableApplicationContext second = start("dev-second")) {
            EmbeddedCoordinator standby = second.getBean(EmbeddedCoordinator.class);
            assertThat(standby.isHosting()).isFalse();
            TransactionId before = commit(first, "before");

            first.close();

            await().atMost(Duration.ofMinutes(2)).until(standby::isHosting);
            Assent assent = second.getBean(Assent.class);
            await().atMost(Duration.ofMinutes(2))
                    .ignoreException(OutcomeUnknownException.class)
                    .untilAsserted(() -> assertThat(assent.outcome(before)).contains(Outcome.COMMITTED));
            commit(second, "after");
            assertThat(Database.committed()).containsExactly("after", "before");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"assent.coordinators=host:1", "assent.coordinators[0]=host:1", "assent.enabled=false"})
    void configuredApplicationStartsNoCoordinator(String property) {
        runner().withPropertyValues(property)
                .run(context -> assertThat(context).doesNotHaveBean(EmbeddedCoordinator.class));
    }

    @SpringBootConfiguration(proxyBeanMethods = false)
    static class Packaged {}

    @Test
    void packagedApplicationIsRefused(@TempDir Path build) throws Exception {
        String entry = Packaged.class.getName().replace('.', '/') + ".class";
        Path jar = build.resolve("application.jar");
        try (JarOutputStream out = new JarOutputStream(Files.newOutputStream(jar))) {
            out.putNextEntry(new JarEntry(entry));
            out.write(new ClassPathResource(entry).getContentAsByteArray());
        }
        try (FilteredClassLoader libraries =
                        new FilteredClassLoader(name -> name.equals(entry) || name.equals(Packaged.class.getName()));
                URLClassLoader loader =
                        new URLClassLoader(new URL[] {jar.toUri().toURL()}, libraries)) {
            runner().withBean(loader.loadClass(Packaged.class.getName()))
                    .run(context -> assertThat(context.getStartupFailure())
                            .hasRootCauseInstanceOf(InvalidConfigurationPropertyValueException.class));
        }
    }

    private ApplicationContextRunner runner() {
        return new ApplicationContextRunner()
                .withConfiguration(AutoConfigurations.of(AssentDevAutoConfiguration.class))
                .withPropertyValues(devProperties());
    }
}
