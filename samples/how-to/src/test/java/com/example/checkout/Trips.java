package com.example.checkout;

import com.zaxxer.hikari.HikariConfig;
import com.zaxxer.hikari.HikariDataSource;
import dev.assent.sdk.Assent;
import dev.assent.sdk.TransactionOptions;
import dev.assent.sdk.tcc.TccAction;
import dev.assent.testkit.DatabaseProbe;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.sql.Statement;
import javax.sql.DataSource;

/** A sample application that atomically reserves a seat with TCC and books a room with a JDBC branch. */
final class Trips implements AutoCloseable {
    final HikariDataSource flights;
    final HikariDataSource rooms;
    private final Assent assent;
    private final TccAction<String, SQLException> seat;

    Trips(String coordinators, Path directory) throws SQLException {
        flights = pool(directory, "flights");
        rooms = pool(directory, "rooms");
        assent = Assent.builder("trips")
                .coordinators(coordinators)
                .development(true)
                .threePhaseCommit("127.0.0.1:0")
                .resource("flights-db", flights)
                .resource("rooms-db", rooms)
                .start();
        DataSource db = assent.dataSource("flights-db");
        seat = assent.tcc("seat", String.class)
                .resource("flights-db")
                .confirm(trip -> change(db, "INSERT INTO booking VALUES (?)", trip))
                .cancel(trip -> change(db, "UPDATE places SET free = free + 1 WHERE ? <> ''", trip))
                .build(trip -> change(db, "UPDATE places SET free = free - 1 WHERE ? <> ''", trip));
    }

    private static HikariDataSource pool(Path directory, String name) throws SQLException {
        HikariConfig config = new HikariConfig();
        config.setJdbcUrl("jdbc:h2:file:" + directory.toAbsolutePath().resolve(name) + ";REUSE_SPACE=FALSE");
        config.setUsername("sa");
        HikariDataSource pool = new HikariDataSource(config);
        try (Connection connection = pool.getConnection();
                Statement statement = connection.createStatement()) {
            statement.execute("CREATE TABLE booking (trip VARCHAR(40) PRIMARY KEY)");
            statement.execute("CREATE TABLE places (free INT)");
            statement.execute("INSERT INTO places VALUES (1000)");
        }
        return pool;
    }

    void book(String trip, TransactionOptions options) throws SQLException {
        assent.run(options, tx -> {
            seat.run(trip);
            change(assent.dataSource("rooms-db"), "UPDATE places SET free = free - 1 WHERE ? <> ''", trip);
            change(assent.dataSource("rooms-db"), "INSERT INTO booking VALUES (?)", trip);
        });
    }

    private static void change(DataSource db, String sql, String trip) throws SQLException {
        try (Connection connection = db.getConnection();
                PreparedStatement statement = connection.prepareStatement(sql)) {
            statement.setString(1, trip);
            statement.executeUpdate();
        }
    }

    /** Returns probes that check that every place is either free or booked after the transactions end. */
    DatabaseProbe[] probes() {
        return new DatabaseProbe[] {probes("flights", flights), probes("rooms", rooms)};
    }

    private static DatabaseProbe probes(String name, HikariDataSource pool) {
        return DatabaseProbe.of(name, pool, "SELECT trip FROM booking")
                .conserving("SELECT free + (SELECT COUNT(*) FROM booking) FROM places");
    }

    @Override
    public void close() {
        assent.close();
        flights.close();
        rooms.close();
    }
}
