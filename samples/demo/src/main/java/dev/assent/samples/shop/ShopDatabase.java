package dev.assent.samples.shop;

import com.zaxxer.hikari.HikariConfig;
import com.zaxxer.hikari.HikariDataSource;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.concurrent.atomic.AtomicLong;
import javax.sql.DataSource;

/** Opens HikariCP pools on the services' databases, and creates their tables and initial data. */
public final class ShopDatabase {
    /** The number of customers, which are numbered from 0. */
    public static final int CUSTOMERS = 50;

    /** The number of items, which are numbered from 0. */
    public static final int ITEMS = 20;

    /** The initial balance of each account, in cents. */
    public static final long OPENING_CENTS = 100_000;

    /** The initial stock of each item. */
    public static final int OPENING_STOCK = 100;

    private static final AtomicLong QUERY_COUNT = new AtomicLong();

    private ShopDatabase() {}

    /** Opens a pool on a service's database. The pool is named after the service. */
    public static HikariDataSource open(DatabaseAddress address, String name) {
        HikariConfig config = new HikariConfig();
        config.setJdbcUrl(address.url());
        config.setUsername(address.user());
        config.setPassword(address.password());
        config.setPoolName(name);
        config.setMaximumPoolSize(16);
        return new HikariDataSource(config);
    }

    static void createOrders(DataSource pool) throws SQLException {
        execute(
                pool,
                "CREATE TABLE IF NOT EXISTS orders (purchase VARCHAR(40) PRIMARY KEY, customer INT, item INT, quantity"
                        + " INT)");
    }

    /** Creates the tables for stock, taken goods and held goods. */
    public static void createInventory(DataSource pool) throws SQLException {
        execute(
                pool,
                "CREATE TABLE IF NOT EXISTS shelf (item INT PRIMARY KEY, stock INT CHECK (stock >= 0))",
                "CREATE TABLE IF NOT EXISTS taken (purchase VARCHAR(40) PRIMARY KEY, item INT, quantity INT)",
                "CREATE TABLE IF NOT EXISTS held (purchase VARCHAR(40) PRIMARY KEY, item INT, quantity INT)");
        fill(pool, "shelf", ITEMS, OPENING_STOCK);
    }

    /** Creates the tables for accounts, charges and held money. */
    public static void createPayments(DataSource pool) throws SQLException {
        execute(
                pool,
                "CREATE TABLE IF NOT EXISTS account (customer INT PRIMARY KEY, cents BIGINT CHECK (cents >= 0))",
                "CREATE TABLE IF NOT EXISTS charge (purchase VARCHAR(40) PRIMARY KEY, customer INT, cents BIGINT)",
                "CREATE TABLE IF NOT EXISTS held (purchase VARCHAR(40) PRIMARY KEY, customer INT, cents BIGINT)");
        fill(pool, "account", CUSTOMERS, OPENING_CENTS);
    }

    /** Returns the number of purchases that have a hold. */
    static int countHolds(DataSource pool) throws SQLException {
        try (Connection connection = pool.getConnection();
                PreparedStatement select =
                        connection.prepareStatement("SELECT COUNT(*) FROM held WHERE purchase <> ?")) {
            // Vary the parameter, because H2 may return a cached result for a repeated query.
            select.setString(1, "query " + QUERY_COUNT.incrementAndGet());
            try (ResultSet found = select.executeQuery()) {
                found.next();
                return found.getInt(1);
            }
        }
    }

    /**
     * Returns the number of prepared branches of the resource. Filters by name, because services may share a server.
     */
    public static int countPrepared(Connection connection, String resource) throws SQLException {
        String listing = switch (connection.getMetaData().getDatabaseProductName()) {
            // H2 may return a cached result. RAND() disables caching.
            case "H2" -> "SELECT TRANSACTION_NAME FROM INFORMATION_SCHEMA.IN_DOUBT WHERE RAND() >= 0";
            case "PostgreSQL" -> "SELECT gid FROM pg_prepared_xacts WHERE database = current_database()";
            default -> "XA RECOVER";
        };
        try (Statement statement = connection.createStatement();
                ResultSet found = statement.executeQuery(listing)) {
            int nameColumn = found.getMetaData().getColumnCount();
            int prepared = 0;
            while (found.next()) {
                prepared += found.getString(nameColumn).contains(resource) ? 1 : 0;
            }
            return prepared;
        }
    }

    /** Inserts rows numbered from 0, in one local transaction so that a crash leaves the table empty. */
    private static void fill(DataSource pool, String table, int rows, long each) throws SQLException {
        try (Connection connection = pool.getConnection()) {
            connection.setAutoCommit(false);
            if (isEmpty(connection, table)) {
                try (PreparedStatement insert =
                        connection.prepareStatement("INSERT INTO " + table + " VALUES (?, ?)")) {
                    for (int i = 0; i < rows; i++) {
                        insert.setInt(1, i);
                        insert.setLong(2, each);
                        insert.addBatch();
                    }
                    insert.executeBatch();
                }
            }
            connection.commit();
        }
    }

    private static boolean isEmpty(Connection connection, String table) throws SQLException {
        try (Statement statement = connection.createStatement();
                ResultSet first = statement.executeQuery("SELECT 1 FROM " + table)) {
            return !first.next();
        }
    }

    private static void execute(DataSource pool, String... statements) throws SQLException {
        try (Connection connection = pool.getConnection();
                Statement statement = connection.createStatement()) {
            for (String sql : statements) {
                statement.execute(sql);
            }
        }
    }
}
