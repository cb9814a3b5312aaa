package com.example.checkout;

import com.zaxxer.hikari.HikariConfig;
import com.zaxxer.hikari.HikariDataSource;
import dev.assent.sdk.Assent;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import javax.sql.DataSource;

/** A sample application that atomically records an order in one database and its payment in another. */
final class Checkout implements AutoCloseable {
    final HikariDataSource orders;
    final HikariDataSource payments;
    private final Assent assent;

    Checkout(String coordinators, Path directory) throws SQLException {
        orders = pool(directory, "orders");
        payments = pool(directory, "payments");
        assent = Assent.builder("checkout")
                .coordinators(coordinators)
                .development(true)
                .resource("orders-db", orders)
                .resource("payments-db", payments)
                .start();
        assent.awaitRecovered(Duration.ofMinutes(1)); // before DDL: in-doubt branches hold locks
        create(orders, "CREATE TABLE IF NOT EXISTS orders (id VARCHAR(40) PRIMARY KEY, cents BIGINT)");
        create(
                payments,
                "CREATE TABLE IF NOT EXISTS account (name VARCHAR(40) PRIMARY KEY, cents BIGINT)",
                "INSERT INTO account SELECT * FROM (VALUES ('customer', 1000000), ('shop', 0))"
                        + " WHERE NOT EXISTS (SELECT * FROM account)",
                "CREATE TABLE IF NOT EXISTS payment (order_id VARCHAR(40) PRIMARY KEY)");
    }

    /** Makes one purchase. Arguments: {@code COORDINATORS DIRECTORY ORDER}. */
    public static void main(String[] arguments) throws SQLException {
        try (Checkout checkout = new Checkout(arguments[0], Path.of(arguments[1]))) {
            checkout.buy(arguments[2], 250);
        }
    }

    private static HikariDataSource pool(Path directory, String name) {
        HikariConfig config = new HikariConfig();
        config.setJdbcUrl("jdbc:h2:file:" + directory.toAbsolutePath().resolve(name) + ";REUSE_SPACE=FALSE");
        config.setUsername("sa");
        return new HikariDataSource(config);
    }

    /** Creates the schema directly on the pool, because DDL is rejected inside a global transaction. */
    private static void create(DataSource pool, String... schema) throws SQLException {
        try (Connection connection = pool.getConnection();
                Statement statement = connection.createStatement()) {
            for (String sql : schema) {
                statement.execute(sql);
            }
        }
    }

    void buy(String order, long cents) throws SQLException {
        assent.run(tx -> {
            change(assent.dataSource("orders-db"), "INSERT INTO orders VALUES (?, ?)", order, cents);
            DataSource db = assent.dataSource("payments-db");
            change(db, "UPDATE account SET cents = cents - ? WHERE name = 'customer'", cents);
            change(db, "UPDATE account SET cents = cents + ? WHERE name = 'shop'", cents);
            change(db, "INSERT INTO payment VALUES (?)", order);
        });
    }

    private static void change(DataSource db, String sql, Object... values) throws SQLException {
        try (Connection connection = db.getConnection();
                PreparedStatement statement = connection.prepareStatement(sql)) {
            for (int i = 0; i < values.length; i++) {
                statement.setObject(i + 1, values[i]);
            }
            statement.executeUpdate();
        }
    }

    @Override
    public void close() {
        assent.close();
        orders.close();
        payments.close();
    }
}
