package dev.assent.sdk.spi.dialect;

import dev.assent.protocol.deadlock.LockWait;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Savepoint;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Controls savepoints, settings and the lifetime of a database session. Part of {@link Dialect}. */
public interface SessionDialect {
    /**
     * Sets a savepoint in the open transaction. Default: a JDBC savepoint.
     *
     * @return empty if the database cannot hold another savepoint. Later work then cannot be undone separately, and an
     *     attempt to undo it makes the branch rollback-only
     */
    default Optional<Savepoint> setSavepoint(Connection branchConnection) throws SQLException {
        return Optional.of(branchConnection.setSavepoint());
    }

    /**
     * Returns whether a query with a fetch size runs only as far as its rows are read, except in autocommit mode. The
     * SDK then ignores the fetch size of a query that may write or lock on a handle in that mode. Default: false.
     */
    default boolean executesOnFetch() {
        return false;
    }

    /** Rolls back to a savepoint, which stays valid. */
    default void rollBackTo(Connection branchConnection, Savepoint savepoint) throws SQLException {
        branchConnection.rollback(savepoint);
    }

    /**
     * Returns whether later reads in the open transaction reflect a rollback to a savepoint. If not, the SDK does not
     * undo changes separately, and makes the branch rollback-only instead. Default: true.
     */
    default boolean hidesUndoneRows(Connection branchConnection) throws SQLException {
        return true;
    }

    /** Releases a savepoint and all later ones. */
    default void release(Connection branchConnection, Savepoint savepoint) throws SQLException {
        branchConnection.releaseSavepoint(savepoint);
    }

    /** Returns the handling of transaction-scoped state, or empty if statements cannot create any. Default: empty. */
    default Optional<TransactionScopeDialect> transactionScope() {
        return Optional.empty();
    }

    /**
     * Makes the database reject writes in the open transaction, until the returned savepoint is released or undone.
     *
     * @return empty if the database cannot do that, which is the default; the SDK then rejects data-changing statements
     */
    default Optional<Savepoint> setReadOnlySavepoint(Connection branchConnection) throws SQLException {
        return Optional.empty();
    }

    /**
     * Returns where the session resolves unqualified table names, in a form that {@link #setSearchPath} accepts, or
     * null if the database has no such setting. Default: the connection's schema, which is not enough if the database
     * searches several schemas.
     */
    default @Nullable String searchPath(Connection connection) throws SQLException {
        return connection.getSchema();
    }

    /** Restores a value that {@link #searchPath} returned. */
    default void setSearchPath(Connection connection, String path) throws SQLException {
        connection.setSchema(path);
    }

    /**
     * Returns how long a statement on this connection waits for a lock, or a negative value if there is no lock
     * timeout.
     */
    long lockTimeoutMillis(Connection branchConnection) throws SQLException;

    /**
     * Sets the lock timeout without affecting the open transaction.
     *
     * @param millis at least 1, or a value that {@link #lockTimeoutMillis} returned
     */
    void setLockTimeoutMillis(Connection branchConnection, long millis) throws SQLException;

    /**
     * Closes the physical connection, bypassing the pool. A prepared branch on it must stay in doubt and an unprepared
     * one must be rolled back, regardless of what the pool later does with its wrapper.
     */
    void abandon(Connection branchConnection) throws SQLException;

    /**
     * Identifies the server session that the connection currently uses, if a pooler between the two could change it.
     * The startup check uses this, because branches need connections that keep their session.
     *
     * @return empty if the connection leads directly to its session, or if that is unknown
     */
    default Optional<String> pooledSession(Connection internal) throws SQLException {
        return Optional.empty();
    }

    /**
     * Returns the database's ID of the connection's session, as {@link #lockWaits} reports it. Called before each branch begins, so
     * it should need no round trip. Default: an empty string, which excludes the branch from deadlock detection.
     */
    default String sessionId(Connection branchConnection) throws SQLException {
        return "";
    }

    /**
     * Lists the sessions that wait for a lock, for the detection of deadlocks across databases. Default: none.
     *
     * @return empty if the database has only outdated information now; the SDK asks again shortly
     */
    default Optional<List<LockWait>> lockWaits(Connection internal) throws SQLException {
        return Optional.of(List.of());
    }
}
