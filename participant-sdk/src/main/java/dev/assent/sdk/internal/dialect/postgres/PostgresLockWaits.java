package dev.assent.sdk.internal.dialect.postgres;

import dev.assent.protocol.deadlock.LockWait;
import dev.assent.sdk.spi.dialect.BranchName;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;

/** Reads PostgreSQL's lock waits, which needs no privilege. */
final class PostgresLockWaits {

    /** A prepared blocker has the PID 0. The second part finds it by the transaction ID that its waiters lock. */
    private static final String QUERY = "SELECT w.pid, b.pid::text FROM pg_catalog.pg_locks w,"
            + " pg_catalog.unnest(pg_catalog.pg_blocking_pids(w.pid)) b(pid) WHERE NOT w.granted AND b.pid <> 0"
            + " UNION ALL SELECT -w.pid, p.gid FROM pg_catalog.pg_locks w"
            + " JOIN pg_catalog.pg_prepared_xacts p ON p.transaction = w.transactionid WHERE NOT w.granted";

    private PostgresLockWaits() {}

    static List<LockWait> read(Connection internal) throws SQLException {
        List<LockWait> waits = new ArrayList<>();
        try (Statement statement = internal.createStatement();
                ResultSet rows = statement.executeQuery(QUERY)) {
            while (rows.next()) {
                String waiter = Integer.toString(Math.abs(rows.getInt(1)));
                if (rows.getInt(1) > 0) {
                    waits.add(new LockWait(waiter, rows.getString(2)));
                } else {
                    BranchName.parse(rows.getString(2))
                            .ifPresent(name -> waits.add(
                                    new LockWait(waiter, name.branch().branch().toString())));
                }
            }
        }
        return waits;
    }
}
