package dev.assent.spring;

import dev.assent.databases.PostgresServer;
import dev.assent.databases.PostgresSettings;
import dev.assent.testkit.LocalCluster;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.UnaryOperator;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.util.FileSystemUtils;

/** One coordinator and one PostgreSQL server, which all tests of a JVM share. Each starts on first use. */
@SuppressWarnings("NullAway.Init")
public final class TestServers {
    /** A property that turns off JPA, which takes seconds to start. The class has another name in each Boot version. */
    public static final String WITHOUT_JPA = "spring.autoconfigure.exclude="
            + "org.springframework.boot.autoconfigure.orm.jpa.HibernateJpaAutoConfiguration,"
            + "org.springframework.boot.hibernate.autoconfigure.HibernateJpaAutoConfiguration";

    private static final Path DIRECTORY = temporaryDirectory();
    private static final AtomicInteger DATABASES = new AtomicInteger();
    private static LocalCluster cluster;
    private static PostgresServer postgres;

    static {
        Runtime.getRuntime().addShutdownHook(new Thread(TestServers::close));
    }

    private TestServers() {}

    /** A database of the shared server. */
    public record Database(String url, String user, String password) {
        /** Returns a template that bypasses Assent, and therefore reads only committed rows. */
        public JdbcTemplate jdbc() {
            return new JdbcTemplate(new DriverManagerDataSource(url, user, password));
        }

        /** Returns the properties that make this the application's database. */
        public String[] properties() {
            return new String[] {
                "spring.datasource.url=" + url,
                "spring.datasource.username=" + user,
                "spring.datasource.password=" + password,
                "spring.datasource.hikari.maximum-pool-size=6",
                "spring.datasource.hikari.minimum-idle=1"
            };
        }
    }

    public static synchronized LocalCluster cluster() {
        if (cluster == null) {
            cluster = LocalCluster.start(DIRECTORY.resolve("cluster"), 1, 1, UnaryOperator.identity());
        }
        return cluster;
    }

    /** Creates an empty database and runs the statements in it. */
    public static synchronized Database newDatabase(String... statements) {
        if (postgres == null) {
            postgres = PostgresServer.started(DIRECTORY.resolve("postgres"), PostgresSettings.DURABLE);
        }
        String name = "db" + DATABASES.incrementAndGet();
        database("postgres").jdbc().execute("CREATE DATABASE " + name);
        for (String statement : statements) {
            database(name).jdbc().execute(statement);
        }
        return database(name);
    }

    /**
     * Returns a builder for a service of the shared cluster. Migrations, JPA repositories and the web server are off
     * until a test enables them.
     */
    public static SpringApplicationBuilder application(String name, Class<?>... sources) {
        return new SpringApplicationBuilder(sources)
                .web(WebApplicationType.NONE)
                .registerShutdownHook(false)
                .properties(
                        "spring.application.name=" + name,
                        "assent.coordinators=" + cluster().addresses(),
                        "assent.begin-timeout=60s",
                        "server.address=127.0.0.1",
                        "server.port=0",
                        "spring.main.banner-mode=off",
                        "spring.flyway.enabled=false",
                        "spring.liquibase.enabled=false",
                        "spring.data.jpa.repositories.enabled=false");
    }

    private static Database database(String name) {
        return new Database(postgres.url(name), postgres.user(), postgres.password());
    }

    private static Path temporaryDirectory() {
        try {
            return Files.createTempDirectory("assent-spring");
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static synchronized void close() {
        if (cluster != null) {
            cluster.close();
        }
        if (postgres != null) {
            postgres.close();
        }
        FileSystemUtils.deleteRecursively(DIRECTORY.toFile());
    }
}
