package dev.assent.sdk.internal.branch;

import dev.assent.api.ResourceName;
import java.net.SocketException;
import java.sql.SQLException;
import java.sql.SQLNonTransientConnectionException;
import java.sql.SQLTransientConnectionException;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Logs the start and the end of a database outage, instead of every attempt of the work that retries meanwhile.
 * Thread-safe.
 */
public final class OutageLog {
    private static final Logger LOG = LoggerFactory.getLogger(OutageLog.class);
    private static final int MAX_CAUSES = 100;

    /** SQLSTATEs outside class 08: PostgreSQL stops, crashed or starts; H2 is unreachable or closed. */
    private static final Set<String> UNAVAILABLE_STATES = Set.of("57P01", "57P02", "57P03", "90067", "90098", "90121");

    private final String work;

    /** The number of failed attempts of each resource that is unavailable. */
    private final Map<ResourceName, Integer> failures = new ConcurrentHashMap<>();

    /** @param work names the work that waits for the database */
    public OutageLog(String work) {
        this.work = work;
    }

    /** Reports a failed attempt. Returns false if the database was reachable, so that the caller must log the failure. */
    public boolean failed(ResourceName resource, Throwable failure) {
        if (!isConnectionFailure(failure)) {
            return false;
        }
        if (failures.merge(resource, 1, Integer::sum) == 1) {
            LOG.warn(
                    "Database is unavailable, retrying until it returns: resource={}, work={}, cause={}",
                    resource,
                    work,
                    failure.toString());
        }
        return true;
    }

    /** Reports that an attempt reached the database. */
    public void succeeded(ResourceName resource) {
        Integer attempts = failures.isEmpty() ? null : failures.remove(resource);
        if (attempts != null) {
            LOG.info("Database is available again: resource={}, work={}, failedAttempts={}", resource, work, attempts);
        }
    }

    /** Returns whether the failure or one of its causes means that there is no connection to the database. */
    public static boolean isConnectionFailure(Throwable failure) {
        Throwable next = failure;
        for (int i = 0; next != null && i < MAX_CAUSES; i++) {
            if (next instanceof SocketException || (next instanceof SQLException sql && hasConnectionState(sql))) {
                return true;
            }
            next = next.getCause();
        }
        return false;
    }

    /** Uses the class only without a SQLSTATE, because MariaDB's driver also uses these classes for other errors. */
    private static boolean hasConnectionState(SQLException failure) {
        String state = failure.getSQLState();
        return state == null
                ? failure instanceof SQLTransientConnectionException
                        || failure instanceof SQLNonTransientConnectionException
                : state.startsWith("08") || UNAVAILABLE_STATES.contains(state);
    }
}
