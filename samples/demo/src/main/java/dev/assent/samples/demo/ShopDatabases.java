package dev.assent.samples.demo;

import com.zaxxer.hikari.HikariDataSource;
import dev.assent.databases.DatabaseServer;
import dev.assent.databases.MariaDbServer;
import dev.assent.databases.MariaDbSettings;
import dev.assent.databases.PostgresServer;
import dev.assent.databases.PostgresSettings;
import dev.assent.samples.shop.DatabaseAddress;
import dev.assent.samples.shop.ShopDatabase;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.IntUnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Provides a separate database for each of the three services: an H2 file, or a database on a server process that this
 * class starts with durable settings.
 */
public final class ShopDatabases implements AutoCloseable {
    private final Path directory;
    private final Databases databases;
    private final IntUnaryOperator proxies;
    /** Maps each server's port to its proxy port. */
    private final Map<Integer, Integer> proxyPorts = new HashMap<>();

    private @Nullable PostgresServer postgres;
    private @Nullable MariaDbServer mariaDb;

    private ShopDatabases(Path directory, Databases databases, IntUnaryOperator proxies) {
        this.directory = directory;
        this.databases = databases;
        this.proxies = proxies;
    }

    /** Returns the reason these databases cannot run on this machine, or empty if they can. */
    public static Optional<String> whyUnavailable(Databases databases) {
        Optional<String> why =
                databases.use(DatabaseKind.POSTGRES) ? PostgresServer.whyUnavailable() : Optional.empty();
        return why.isEmpty() && databases.use(DatabaseKind.MARIADB) ? MariaDbServer.whyUnavailable() : why;
    }

    /**
     * Starts the servers, creates a database for each service and writes its address to a file.
     *
     * @throws dev.assent.databases.ServerFailedException if a server does not start
     */
    static ShopDatabases start(Path directory, Databases databases) throws SQLException, IOException {
        return startBehind(port -> port, directory, databases);
    }

    /**
     * Starts the databases behind proxies, so that a test can cut their connections.
     *
     * @param proxies maps a server's port to the port of a proxy for it
     */
    public static ShopDatabases startBehind(IntUnaryOperator proxies, Path directory, Databases databases)
            throws SQLException, IOException {
        ShopDatabases started = new ShopDatabases(directory, databases, proxies);
        try {
            if (databases.use(DatabaseKind.POSTGRES)) {
                started.postgres = PostgresServer.started(directory.resolve("postgres"), PostgresSettings.DURABLE);
            }
            if (databases.use(DatabaseKind.MARIADB)) {
                started.mariaDb = MariaDbServer.started(directory.resolve("mariadb"), MariaDbSettings.DURABLE);
            }
            for (String service : ShopProcesses.SERVICES) {
                started.create(service);
                started.address(service).write(started.addressFile(service));
            }
            return started;
        } catch (SQLException | IOException | RuntimeException e) {
            started.close();
            throw e;
        }
    }

    private void create(String service) throws SQLException {
        DatabaseKind kind = databases.of(service);
        if (kind == DatabaseKind.H2) {
            return;
        }
        DatabaseAddress server = kind == DatabaseKind.POSTGRES ? onPostgres("postgres") : onMariaDb("");
        try (Connection connection = DriverManager.getConnection(server.url(), server.user(), server.password());
                Statement statement = connection.createStatement()) {
            statement.execute("CREATE DATABASE " + service);
        }
    }

    /** Returns the file from which a service reads its database address. */
    Path addressFile(String service) {
        return directory.resolve(service + "-db.properties");
    }

    /** Opens a new pool on a service's database. */
    public HikariDataSource open(String service) {
        return ShopDatabase.open(address(service), service);
    }

    private DatabaseAddress address(String service) {
        return switch (databases.of(service)) {
            // Without REUSE_SPACE=FALSE, a crash can lose synced commits. See docs/reference/databases.md.
            case H2 ->
                new DatabaseAddress(
                        "jdbc:h2:file:" + directory.toAbsolutePath().resolve(service) + ";REUSE_SPACE=FALSE", "sa", "");
            case POSTGRES -> onPostgres(service);
            case MARIADB -> onMariaDb(service);
        };
    }

    private DatabaseAddress onPostgres(String database) {
        PostgresServer server = running(postgres);
        return new DatabaseAddress(url(server, database), PostgresServer.USER, server.password());
    }

    private DatabaseAddress onMariaDb(String database) {
        MariaDbServer server = running(mariaDb);
        return new DatabaseAddress(url(server, database), MariaDbServer.USER, server.password());
    }

    private String url(DatabaseServer server, String database) {
        int proxyPort = proxyPorts.computeIfAbsent(server.port(), proxies::applyAsInt);
        return server.url(database).replace(":" + server.port() + "/", ":" + proxyPort + "/");
    }

    private static <T> T running(@Nullable T server) {
        if (server == null) {
            throw new IllegalStateException("The database server was not started.");
        }
        return server;
    }

    /** Returns the servers that were started, in no particular order. */
    public List<DatabaseServer> servers() {
        List<DatabaseServer> servers = new ArrayList<>();
        Optional.ofNullable(postgres).ifPresent(servers::add);
        Optional.ofNullable(mariaDb).ifPresent(servers::add);
        return servers;
    }

    /** Stops the servers gracefully. */
    @Override
    public void close() {
        for (DatabaseServer server : servers()) {
            try {
                server.close();
            } catch (Exception e) {
                throw new IllegalStateException("Could not stop a database server.", e);
            }
        }
    }
}
