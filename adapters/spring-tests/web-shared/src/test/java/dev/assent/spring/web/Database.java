package dev.assent.spring.web;

import dev.assent.databases.PostgresServer;
import dev.assent.databases.PostgresSettings;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.springframework.boot.SpringApplication;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.util.FileSystemUtils;

/** One PostgreSQL database for the JVM. Every service writes to its table {@code entry}, as a resource of its own. */
public final class Database {
    private static final PostgresServer SERVER = start();

    private Database() {}

    private static PostgresServer start() {
        try {
            Path directory = Files.createTempDirectory("assent-spring-web");
            PostgresServer server = PostgresServer.started(directory.resolve("postgres"), PostgresSettings.DURABLE);
            SpringApplication.getShutdownHandlers().add(() -> {
                server.close();
                FileSystemUtils.deleteRecursively(directory.toFile());
            });
            jdbc(server).execute("CREATE TABLE entry (id TEXT PRIMARY KEY)");
            return server;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static JdbcTemplate jdbc(PostgresServer server) {
        return new JdbcTemplate(new DriverManagerDataSource(server.url("postgres"), server.user(), server.password()));
    }

    /** Returns the properties of a service that uses the database. */
    public static Map<String, String> properties(String service) {
        return Map.of(
                "spring.application.name",
                service,
                "spring.datasource.url",
                SERVER.url("postgres"),
                "spring.datasource.username",
                SERVER.user(),
                "spring.datasource.password",
                SERVER.password(),
                "spring.datasource.hikari.maximum-pool-size",
                "6",
                "spring.datasource.hikari.minimum-idle",
                "1",
                "spring.main.banner-mode",
                "off",
                "server.address",
                "127.0.0.1");
    }

    /** Returns the properties of a service as {@code name=value} pairs, followed by further pairs. */
    public static String[] pairs(String service, String... more) {
        return Stream.concat(properties(service).entrySet().stream().map(Object::toString), Stream.of(more))
                .toArray(String[]::new);
    }

    /** Returns the committed entries, in order. */
    public static List<String> committed() {
        return jdbc(SERVER).queryForList("SELECT id FROM entry ORDER BY id", String.class);
    }

    public static void clear() {
        jdbc(SERVER).update("DELETE FROM entry");
    }
}
