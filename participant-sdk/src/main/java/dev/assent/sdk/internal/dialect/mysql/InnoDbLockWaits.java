package dev.assent.sdk.internal.dialect.mysql;

import dev.assent.protocol.deadlock.LockWait;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Reads InnoDB's row lock waits. {@code INNODB_TRX} is a cache that the server refreshes only after 100 ms without a
 * reader, so frequent readers can keep it outdated indefinitely. The query therefore looks for its own text in that
 * table, which proves that the content is current.
 */
final class InnoDbLockWaits {

    /** A transaction that has only taken shared locks has the ID 0, which does not identify it. */
    static final String MARIADB = "SELECT r.trx_mysql_thread_id, b.trx_mysql_thread_id"
            + " FROM information_schema.INNODB_LOCK_WAITS w"
            + " JOIN information_schema.INNODB_TRX r ON r.trx_id = w.requesting_trx_id"
            + " AND r.trx_requested_lock_id = w.requested_lock_id"
            + " JOIN information_schema.INNODB_TRX b ON b.trx_id = w.blocking_trx_id WHERE b.trx_id <> 0";

    /** MySQL detaches a prepared branch from its session. Only its table locks still name that session. */
    static final String MYSQL = "SELECT r.trx_mysql_thread_id,"
            + " CASE WHEN b.trx_mysql_thread_id <> 0 THEN b.trx_mysql_thread_id"
            + " ELSE (SELECT MAX(t.PROCESSLIST_ID) FROM performance_schema.data_locks l"
            + " JOIN performance_schema.threads t ON t.THREAD_ID = l.THREAD_ID"
            + " WHERE l.ENGINE_TRANSACTION_ID = b.trx_id AND l.LOCK_TYPE = 'TABLE') END"
            + " FROM performance_schema.data_lock_waits w"
            + " JOIN information_schema.INNODB_TRX r ON r.trx_id = w.REQUESTING_ENGINE_TRANSACTION_ID"
            + " JOIN information_schema.INNODB_TRX b ON b.trx_id = w.BLOCKING_ENGINE_TRANSACTION_ID";

    private static final AtomicLong QUERY_COUNT = new AtomicLong();

    private InnoDbLockWaits() {}

    /** Runs one of the queries above. Returns empty if the server's cache is outdated. */
    static Optional<List<LockWait>> read(Connection internal, String query) throws SQLException {
        String proof = "SELECT 0, 0 FROM information_schema.INNODB_TRX WHERE trx_mysql_thread_id = CONNECTION_ID()"
                + " AND LOCATE('assent-" + QUERY_COUNT.incrementAndGet() + ".', trx_query) > 0";
        MySqlXaBranches.execute(internal, "START TRANSACTION WITH CONSISTENT SNAPSHOT");
        try (Statement statement = internal.createStatement();
                ResultSet rows = statement.executeQuery(proof + " UNION ALL " + query)) {
            List<LockWait> waits = new ArrayList<>();
            boolean isCurrent = false;
            while (rows.next()) {
                long waiter = rows.getLong(1);
                long blocker = rows.getLong(2);
                isCurrent |= waiter == 0 && blocker == 0;
                if (waiter != 0 && blocker != 0) {
                    waits.add(new LockWait(Long.toString(waiter), Long.toString(blocker)));
                }
            }
            return isCurrent ? Optional.of(waits) : Optional.empty();
        } finally {
            MySqlXaBranches.execute(internal, "ROLLBACK");
        }
    }
}
