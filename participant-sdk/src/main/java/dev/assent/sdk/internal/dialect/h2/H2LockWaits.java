package dev.assent.sdk.internal.dialect.h2;

import dev.assent.protocol.deadlock.LockWait;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;

/** Reads H2's session IDs and row lock waits. */
final class H2LockWaits {

    private H2LockWaits() {}

    static String sessionId(Connection connection) throws SQLException {
        try (PreparedStatement query = connection.prepareStatement("SELECT SESSION_ID()");
                ResultSet row = query.executeQuery()) {
            return row.next() ? row.getString(1) : "";
        }
    }

    static List<LockWait> read(Connection internal) throws SQLException {
        List<LockWait> waits = new ArrayList<>();
        // RAND() keeps H2 from returning the cached result of an earlier execution.
        try (PreparedStatement query = internal.prepareStatement("SELECT SESSION_ID, BLOCKER_ID"
                        + " FROM INFORMATION_SCHEMA.SESSIONS WHERE BLOCKER_ID IS NOT NULL AND RAND() >= 0");
                ResultSet rows = query.executeQuery()) {
            while (rows.next()) {
                waits.add(new LockWait(rows.getString(1), rows.getString(2)));
            }
        }
        return waits;
    }
}
