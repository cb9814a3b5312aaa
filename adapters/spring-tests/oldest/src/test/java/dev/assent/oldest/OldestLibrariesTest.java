package dev.assent.oldest;

import static org.assertj.core.api.Assertions.assertThat;

import dev.assent.sdk.Assent;
import dev.assent.testkit.LocalCluster;
import java.nio.file.Path;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.jdbc.core.JdbcTemplate;

/** Runs a service and an embedded node on Spring Boot 4.1.0, with the oldest supported gRPC and protobuf. */
class OldestLibrariesTest {
    @EnableAutoConfiguration
    static class Application {}

    @Test
    void serviceCommits(@TempDir Path directory) {
        try (LocalCluster cluster = LocalCluster.start(directory, 1, 1, UnaryOperator.identity());
                var context = SpringApplication.run(
                        Application.class,
                        "--spring.application.name=oldest",
                        "--assent.coordinators=" + cluster.addresses())) {
            JdbcTemplate jdbc = context.getBean(JdbcTemplate.class);
            jdbc.execute("CREATE TABLE item (id INT)");

            context.getBean(Assent.class).run(tx -> jdbc.update("INSERT INTO item VALUES (1)"));

            assertThat(jdbc.queryForList("SELECT id FROM item", Integer.class)).containsExactly(1);
        }
    }
}
