package dev.assent.spring.startup;

import static org.assertj.core.api.Assertions.assertThat;

import dev.assent.spring.RecoveryTimeoutException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.jdbc.core.JdbcTemplate;

/** Not shared, because the H2 version of Spring Boot 3.5 is too old for a database file. */
class H2RecoveryTest {
    private static SpringApplicationBuilder application(Path directory) {
        return Applications.named("doubt")
                .properties("spring.datasource.url=jdbc:h2:" + directory.resolve("db") + ";REUSE_SPACE=FALSE");
    }

    @Test
    void serviceStartsOnlyAfterItsBranchesHaveCompleted(@TempDir Path directory) {
        try (var context = application(directory).run()) {
            context.getBean(JdbcTemplate.class).execute(Applications.ITEMS);
        }
        MigrationTest.stopWithPreparedBranch(application(directory));

        assertThat(Applications.failureOf(application(directory).properties(MigrationTest.NO_COORDINATOR))
                        .getCause())
                .isInstanceOf(RecoveryTimeoutException.class);
        try (var context = application(directory).run()) {
            assertThat(context.getBean(JdbcTemplate.class).queryForList("SELECT id FROM item"))
                    .hasSize(1);
        }
    }
}
