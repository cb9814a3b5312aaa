package dev.assent.sdk.internal.dialect.h2;

import dev.assent.sdk.spi.dialect.TransactionEndedException;
import dev.assent.sdk.spi.dialect.TransactionWatch;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Instant;
import java.time.OffsetDateTime;
import org.jspecify.annotations.Nullable;

/**
 * Detects the end of an H2 transaction by its ID. Any statement can end it, because Java functions receive the
 * session's connection. H2 does not record whether a transaction committed, so every end counts as a possible commit.
 *
 * <p>H2 reveals the ID only while the transaction has changes, so this class reads the ID after the first change. It
 * rolls back to a savepoint only while the transaction has no changes, and so no row locks: after such a rollback,
 * sessions that wait for the transaction's locks spin and ignore their lock timeout.
 *
 * <p>Until it has an ID, this class compares {@code CURRENT_TIMESTAMP} before and after each statement. In the default
 * mode and a few others, that value is constant within a transaction.
 */
final class H2TransactionWatch implements TransactionWatch {
    private static final int NO_SUCH_SAVEPOINT = 90063;

    private static final String HAS_TRANSACTION_TIME = "SELECT 1 FROM INFORMATION_SCHEMA.SETTINGS"
            + " WHERE SETTING_NAME = 'MODE' AND SETTING_VALUE IN ('REGULAR', 'STRICT', 'LEGACY', 'PostgreSQL')";

    private final Connection connection;
    private boolean hasBegun;
    private @Nullable String id;
    private Instant timeBefore = Instant.EPOCH;
    private boolean mayHaveTransactionTime = true;

    /** The transaction's ID, if it has changes, and its time. */
    private record Reading(@Nullable String id, Instant time) {}

    H2TransactionWatch(Connection connection) {
        this.connection = connection;
    }

    @Override
    public void beforeStatement() throws SQLException {
        checkAutoCommit();
        if (id == null) {
            timeBefore = read(hasBegun ? "" : "; SAVEPOINT assent_begin").time();
            hasBegun = true;
        }
    }

    @Override
    public void afterStatement() throws SQLException {
        if (id == null) {
            Reading after = read("");
            id = after.id();
            if (!after.time().equals(timeBefore) && hasTransactionTime()) {
                throw new TransactionEndedException(true);
            }
        }
    }

    private boolean hasTransactionTime() throws SQLException {
        if (mayHaveTransactionTime) {
            try (Statement statement = connection.createStatement();
                    ResultSet row = statement.executeQuery(HAS_TRANSACTION_TIME)) {
                mayHaveTransactionTime = row.next();
            }
        }
        return mayHaveTransactionTime;
    }

    @Override
    public void verify(boolean mayRollBack) throws SQLException {
        checkAutoCommit();
        if (!hasBegun) {
            return;
        }
        String current = read("").id();
        if (current == null) {
            requireFirstSavepoint();
        } else if (id != null && !id.equals(current)) {
            throw new TransactionEndedException(true);
        }
    }

    /** Undoes nothing, because the transaction has no changes. The savepoint is gone if the transaction has ended. */
    private void requireFirstSavepoint() throws SQLException {
        try {
            execute("ROLLBACK TO SAVEPOINT assent_begin");
        } catch (SQLException e) {
            throw e.getErrorCode() == NO_SUCH_SAVEPOINT ? new TransactionEndedException(true) : e;
        }
    }

    private void checkAutoCommit() throws SQLException {
        if (connection.getAutoCommit()) {
            throw new TransactionEndedException(true);
        }
    }

    private Reading read(String moreSql) throws SQLException {
        try (Statement statement = connection.createStatement();
                ResultSet row = statement.executeQuery("SELECT TRANSACTION_ID(), CURRENT_TIMESTAMP(9)" + moreSql)) {
            row.next();
            return new Reading(
                    row.getString(1), row.getObject(2, OffsetDateTime.class).toInstant());
        }
    }

    private void execute(String sql) throws SQLException {
        try (Statement statement = connection.createStatement()) {
            statement.execute(sql);
        }
    }

    @Override
    public void reset() {
        hasBegun = false;
        id = null;
    }
}
