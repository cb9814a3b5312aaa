package dev.assent.spring.startup;

import static org.assertj.core.api.Assertions.assertThat;

import dev.assent.protocol.fault.FaultPoint;
import dev.assent.sdk.Assent;
import dev.assent.sdk.ReturnAfter;
import dev.assent.sdk.TransactionOptions;
import dev.assent.spring.RecoveryTimeoutException;
import dev.assent.spring.TestServers;
import dev.assent.testkit.PlannedFault;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import liquibase.Scope;
import liquibase.changelog.FastCheckService;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.jdbc.core.JdbcTemplate;

/** A migration that waits for a lock ignores interrupts, so the time limit needs its own thread. */
@Timeout(value = 240, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@SuppressWarnings("NullAway.Init")
class MigrationTest {
    static final String[] NO_COORDINATOR = {"assent.coordinators=127.0.0.1:1", "assent.recovery.timeout=50ms"};
    private static final String ALTER = "ALTER TABLE item ADD note VARCHAR(8) DEFAULT 'added'";

    private final TestServers.Database database = TestServers.newDatabase();

    @TempDir
    Path directory;

    enum Tool {
        FLYWAY,
        FLYWAY_WITH_OWN_URL,
        LIQUIBASE
    }

    private SpringApplicationBuilder application(Tool tool, String... migrations) throws IOException {
        SpringApplicationBuilder application = Applications.named(tool.name().toLowerCase(Locale.ROOT))
                .properties(database.properties())
                .properties(
                        "spring.main.lazy-initialization=false",
                        "assent.resources.dataSource.require-transaction=true");
        StringBuilder changes = new StringBuilder("--liquibase formatted sql\n");
        for (int i = 0; i < migrations.length; i++) {
            Files.writeString(directory.resolve("V" + (i + 1) + "__step.sql"), migrations[i]);
            changes.append("--changeset test:")
                    .append(i)
                    .append('\n')
                    .append(migrations[i])
                    .append(";\n");
        }
        if (tool == Tool.LIQUIBASE) {
            // Liquibase remembers for the life of the JVM that a database is up to date.
            Scope.getCurrentScope().getSingleton(FastCheckService.class).clearCache();
            Path log = Files.writeString(directory.resolve("changes.sql"), changes);
            return application.properties(
                    "spring.liquibase.enabled=true", "spring.liquibase.change-log=" + log.toUri());
        } else if (tool == Tool.FLYWAY_WITH_OWN_URL) {
            application.properties(
                    "spring.flyway.url=" + database.url(),
                    "spring.flyway.user=" + database.user(),
                    "spring.flyway.password=" + database.password());
        }
        return application.properties("spring.flyway.enabled=true", "spring.flyway.locations=filesystem:" + directory);
    }

    @ParameterizedTest
    @EnumSource
    void migratesANewDatabaseAndAgainAfterACrashWithAPreparedBranch(Tool tool) throws IOException {
        stopWithPreparedBranch(application(tool, Applications.ITEMS));
        assertThat(database.jdbc()
                        .queryForList("SELECT gid FROM pg_prepared_xacts WHERE database = current_database()"))
                .hasSize(1);

        // Without a coordinator, the service starts only if it has nothing to migrate.
        application(tool, Applications.ITEMS).properties(NO_COORDINATOR).run().close();
        assertThat(Applications.failureOf(
                                application(tool, Applications.ITEMS, ALTER).properties(NO_COORDINATOR))
                        .getCause())
                .isInstanceOf(RecoveryTimeoutException.class);

        application(tool, Applications.ITEMS, ALTER).run().close();
        assertThat(database.jdbc().queryForList("SELECT * FROM item"))
                .isEqualTo(List.of(Map.of("id", "a", "note", "added")));
    }

    @Test
    void baselineOnMigrateDoesNotSkipTheFirstMigration() throws IOException {
        application(Tool.FLYWAY, Applications.ITEMS)
                .properties(
                        "spring.flyway.baseline-on-migrate=true",
                        // Boot derives a second data source for a migration with its own user.
                        "spring.flyway.user=" + database.user(),
                        "spring.flyway.password=" + database.password())
                .run()
                .close();
        assertThat(database.jdbc().queryForList("SELECT * FROM item")).isEmpty();
    }

    static void stopWithPreparedBranch(SpringApplicationBuilder application) {
        try (PlannedFault unused = TestServers.cluster()
                        .faults()
                        .at(FaultPoint.COMMIT_BEFORE_DATABASE)
                        .always()
                        .fail();
                ConfigurableApplicationContext context = application
                        .properties("assent.development=true", "assent.close-timeout=0")
                        .run()) {
            context.getBean(Assent.class)
                    .run(
                            TransactionOptions.DEFAULT.withReturnAfter(ReturnAfter.DECISION),
                            tx -> context.getBean(JdbcTemplate.class).update("INSERT INTO item VALUES ('a')"));
        }
    }
}
