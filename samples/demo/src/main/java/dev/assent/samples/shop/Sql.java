package dev.assent.samples.shop;

import dev.assent.samples.shop.Responses.RejectedException;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;

/** Helpers for parameterized statements. */
final class Sql {
    private Sql() {}

    static void update(Connection connection, String sql, Object... values) throws SQLException {
        try (PreparedStatement statement = connection.prepareStatement(sql)) {
            for (int i = 0; i < values.length; i++) {
                statement.setObject(i + 1, values[i]);
            }
            statement.executeUpdate();
        }
    }

    /** Reads a number from an item's or customer's row, which the query locks until the local transaction ends. */
    static long lockedNumber(Connection connection, String sql, int key) throws SQLException, RejectedException {
        try (PreparedStatement select = connection.prepareStatement(sql)) {
            select.setInt(1, key);
            try (ResultSet found = select.executeQuery()) {
                if (!found.next()) {
                    throw new RejectedException("no item or customer has the number " + key);
                }
                return found.getLong(1);
            }
        }
    }
}
