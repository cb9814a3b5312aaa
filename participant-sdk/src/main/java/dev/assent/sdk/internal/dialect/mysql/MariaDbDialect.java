package dev.assent.sdk.internal.dialect.mysql;

import dev.assent.protocol.deadlock.LockWait;
import dev.assent.sdk.spi.dialect.StartupProblem;
import dev.assent.sdk.spi.dialect.TransactionWatch;
import java.sql.Connection;
import java.sql.DatabaseMetaData;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.util.List;
import java.util.Optional;

/** The dialect for MariaDB, through the MariaDB or the MySQL driver. */
public final class MariaDbDialect extends MySqlXaDialect {
    private static final MySqlVersion MIN_VERSION = new MySqlVersion(10, 5, 0);
    private static final String LIMIT_ROW_WAIT =
            "SET STATEMENT innodb_lock_wait_timeout = " + ROW_WAIT_MILLIS / 1_000 + " FOR ";

    /** Creates the dialect, which is stateless. */
    public MariaDbDialect() {
        super("MariaDB");
    }

    @Override
    public boolean recognizes(DatabaseMetaData metaData) throws SQLException {
        return metaData.getDatabaseProductName().equals("MariaDB")
                || (metaData.getDatabaseProductName().equals("MySQL")
                        && MySqlVersion.isMariaDb(metaData.getDatabaseProductVersion()));
    }

    @Override
    public TransactionWatch watch(Connection branchConnection) {
        return new MariaDbTransactionWatch(branchConnection);
    }

    /** Sets the lock timeout within the statement, which saves a round trip. */
    @Override
    public int changeDurably(Connection internal, String sql, Parameters parameters) throws SQLException {
        try (PreparedStatement change = internal.prepareStatement(LIMIT_ROW_WAIT + sql)) {
            parameters.set(change);
            return change.executeUpdate();
        }
    }

    @Override
    Optional<StartupProblem> versionProblem(String resource, MySqlVersion version) {
        return version.compareTo(MIN_VERSION) >= 0
                ? Optional.empty()
                : Optional.of(new StartupProblem(
                        resource + "has version " + version + ".",
                        "Before 10.5, MariaDB rolls back a prepared branch when its connection ends, so a vote would"
                                + " be lost.",
                        "Use MariaDB 10.5 or later. Assent is tested with 11.4."));
    }

    @Override
    public Optional<List<LockWait>> lockWaits(Connection internal) throws SQLException {
        return InnoDbLockWaits.read(internal, InnoDbLockWaits.MARIADB);
    }
}
