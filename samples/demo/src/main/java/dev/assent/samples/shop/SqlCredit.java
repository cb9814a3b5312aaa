package dev.assent.samples.shop;

import dev.assent.samples.shop.Responses.RejectedException;
import java.sql.Connection;
import java.sql.SQLException;
import javax.sql.DataSource;

/** Stores accounts in a database. */
public final class SqlCredit implements Credit {
    private final DataSource db;

    /**
     * Creates the store.
     *
     * @param db the data source from {@code assent.dataSource}
     */
    public SqlCredit(DataSource db) {
        this.db = db;
    }

    @Override
    public long charge(String purchase, int customer, long cents) throws SQLException, RejectedException {
        return debit("charge", purchase, customer, cents);
    }

    @Override
    public long hold(String purchase, int customer, long cents) throws SQLException, RejectedException {
        return debit("held", purchase, customer, cents);
    }

    private long debit(String targetTable, String purchase, int customer, long cents)
            throws SQLException, RejectedException {
        try (Connection connection = db.getConnection()) {
            long left =
                    Sql.lockedNumber(connection, "SELECT cents FROM account WHERE customer = ? FOR UPDATE", customer)
                            - cents;
            if (left < 0) {
                throw new RejectedException("the balance of customer " + customer + " is too low");
            }
            Sql.update(connection, "UPDATE account SET cents = ? WHERE customer = ?", left, customer);
            Sql.update(connection, "INSERT INTO " + targetTable + " VALUES (?, ?, ?)", purchase, customer, cents);
            return left;
        }
    }

    @Override
    public void collect(String purchase, int customer, long cents) throws SQLException {
        try (Connection connection = db.getConnection()) {
            Sql.update(connection, "DELETE FROM held WHERE purchase = ?", purchase);
            Sql.update(connection, "INSERT INTO charge VALUES (?, ?, ?)", purchase, customer, cents);
        }
    }

    @Override
    public void release(String purchase, int customer, long cents) throws SQLException {
        try (Connection connection = db.getConnection()) {
            Sql.update(connection, "DELETE FROM held WHERE purchase = ?", purchase);
            Sql.update(connection, "UPDATE account SET cents = cents + ? WHERE customer = ?", cents, customer);
        }
    }
}
