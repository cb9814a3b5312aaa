package dev.assent.samples.shop;

import dev.assent.samples.shop.Responses.RejectedException;
import java.sql.Connection;
import java.sql.SQLException;
import javax.sql.DataSource;

/**
 * Stores goods in a database. The SDK handles duplicate messages, restarts, and a Cancel that arrives before its Try,
 * so this class does not.
 */
public final class SqlStock implements Stock {
    private final DataSource db;

    /**
     * Creates the store.
     *
     * @param db the data source from {@code assent.dataSource}
     */
    public SqlStock(DataSource db) {
        this.db = db;
    }

    @Override
    public int take(String purchase, int item, int quantity) throws SQLException, RejectedException {
        return removeStock("taken", purchase, item, quantity);
    }

    @Override
    public int hold(String purchase, int item, int quantity) throws SQLException, RejectedException {
        return removeStock("held", purchase, item, quantity);
    }

    private int removeStock(String targetTable, String purchase, int item, int quantity)
            throws SQLException, RejectedException {
        try (Connection connection = db.getConnection()) {
            int left = (int) Sql.lockedNumber(connection, "SELECT stock FROM shelf WHERE item = ? FOR UPDATE", item)
                    - quantity;
            if (left < 0) {
                throw new RejectedException("not enough stock of item " + item);
            }
            Sql.update(connection, "UPDATE shelf SET stock = ? WHERE item = ?", left, item);
            Sql.update(connection, "INSERT INTO " + targetTable + " VALUES (?, ?, ?)", purchase, item, quantity);
            return left;
        }
    }

    @Override
    public void handOver(String purchase, int item, int quantity) throws SQLException {
        try (Connection connection = db.getConnection()) {
            Sql.update(connection, "DELETE FROM held WHERE purchase = ?", purchase);
            Sql.update(connection, "INSERT INTO taken VALUES (?, ?, ?)", purchase, item, quantity);
        }
    }

    @Override
    public void putBack(String purchase, int item, int quantity) throws SQLException {
        try (Connection connection = db.getConnection()) {
            Sql.update(connection, "DELETE FROM held WHERE purchase = ?", purchase);
            Sql.update(connection, "UPDATE shelf SET stock = stock + ? WHERE item = ?", quantity, item);
        }
    }
}
