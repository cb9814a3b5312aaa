package dev.assent.sdk.spi.dialect;

import java.sql.SQLException;

/**
 * Detects that something other than the SDK ended the transaction on one branch connection. Every method that accesses
 * the connection may report that with a {@link TransactionEndedException}. The SDK never calls two methods at once.
 */
public interface TransactionWatch {
    /** The watch for a database that itself refuses to end a branch, as XA requires. */
    TransactionWatch NONE = new TransactionWatch() {};

    /** Receives SQL that the application may execute from now on. Must not access the connection. */
    default void onSql(String sql) {}

    /** Runs before each statement of the application. */
    default void beforeStatement() throws SQLException {}

    /** Runs after each successful statement of the application, whose result set may still be open. */
    default void afterStatement() throws SQLException {}

    /**
     * Verifies that the open transaction is the one in which the application's first statement ran.
     *
     * @param mayRollBack whether a rollback follows, so that this method may roll back first
     */
    default void verify(boolean mayRollBack) throws SQLException {}

    /** Forgets the transaction, because the SDK restarted it or the database reported its rollback. */
    default void reset() {}
}
