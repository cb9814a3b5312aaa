package dev.assent.sdk.internal.dialect.mysql;

import dev.assent.protocol.deadlock.LockWait;
import dev.assent.sdk.spi.dialect.StartupProblem;
import java.sql.Connection;
import java.sql.DatabaseMetaData;
import java.sql.SQLException;
import java.util.List;
import java.util.Optional;

/** The dialect for MySQL, through the MySQL or the MariaDB driver. */
public final class MySqlDialect extends MySqlXaDialect {
    private static final MySqlVersion MIN_VERSION = new MySqlVersion(5, 7, 7);

    /** Creates the dialect, which is stateless. */
    public MySqlDialect() {
        super("MySQL");
    }

    @Override
    public boolean recognizes(DatabaseMetaData metaData) throws SQLException {
        return metaData.getDatabaseProductName().equals("MySQL")
                && !MySqlVersion.isMariaDb(metaData.getDatabaseProductVersion());
    }

    @Override
    public int changeDurably(Connection internal, String sql, Parameters parameters) throws SQLException {
        MySqlXaBranches.execute(
                internal,
                "SET @assent_wait = @@SESSION.innodb_lock_wait_timeout, SESSION innodb_lock_wait_timeout = "
                        + ROW_WAIT_MILLIS / 1_000);
        try {
            return super.changeDurably(internal, sql, parameters);
        } finally {
            MySqlXaBranches.execute(internal, "SET SESSION innodb_lock_wait_timeout = @assent_wait");
        }
    }

    @Override
    Optional<StartupProblem> versionProblem(String resource, MySqlVersion version) {
        return version.compareTo(MIN_VERSION) >= 0
                ? Optional.empty()
                : Optional.of(new StartupProblem(
                        resource + "has version " + version + ".",
                        "Before 5.7.7, MySQL rolls back a prepared branch when its connection ends, so a vote would be"
                                + " lost.",
                        "Use MySQL 8.0 or later. Assent is tested with 8.0."));
    }

    @Override
    public Optional<List<LockWait>> lockWaits(Connection internal) throws SQLException {
        return InnoDbLockWaits.read(internal, InnoDbLockWaits.MYSQL);
    }
}
