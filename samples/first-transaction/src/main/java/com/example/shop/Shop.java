package com.example.shop;

import com.zaxxer.hikari.HikariConfig;
import com.zaxxer.hikari.HikariDataSource;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import javax.sql.DataSource;

/** Settings and helpers that both programs share. */
final class Shop {
    static final String COORDINATORS =
            System.getProperty("coordinators", "localhost:7101,localhost:7102,localhost:7103");
    static final int STOCK_PORT = Integer.getInteger("stock.port", 50051);

    private static final Path DATA = Path.of(System.getProperty("data", "data"));

    private Shop() {}

    /** Creates a connection pool for a separate H2 database. */
    static HikariDataSource pool(String name) {
        HikariConfig config = new HikariConfig();
        config.setJdbcUrl("jdbc:h2:file:" + DATA.toAbsolutePath().resolve(name) + ";REUSE_SPACE=FALSE");
        config.setUsername("sa");
        return new HikariDataSource(config);
    }

    /** Creates the schema directly on the pool, because DDL is rejected inside a global transaction. */
    static void create(DataSource pool, String... statements) throws SQLException {
        try (Connection connection = pool.getConnection();
                Statement statement = connection.createStatement()) {
            for (String sql : statements) {
                statement.execute(sql);
            }
        }
    }
}
