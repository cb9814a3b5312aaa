package dev.assent.sdk.internal.jdbc;

import dev.assent.sdk.internal.branch.OutageLog;
import dev.assent.sdk.internal.jdbc.connection.JdbcBranch;
import dev.assent.sdk.internal.jdbc.pool.ApplicationPool;
import dev.assent.sdk.spi.dialect.Dialect;
import dev.assent.sdk.spi.dialect.PhaseTwoResponse;
import dev.assent.sdk.spi.dialect.TransactionEndedException;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * Manages branch connections after the application's work is done. Holds a connection while its branch is prepared,
 * returns it to the pool when the branch completes, and discards it when its state is unknown. Thread-safe.
 */
final class PreparedConnections {
    private static final Logger LOG = LoggerFactory.getLogger(PreparedConnections.class);

    private final Dialect dialect;
    private final ApplicationPool pool;

    PreparedConnections(Dialect dialect, ApplicationPool pool) {
        this.dialect = dialect;
        this.pool = pool;
    }

    /** Holds the connection of a prepared branch for phase two. */
    void hold(JdbcBranch branch) {
        branch.setHeld(true);
        pool.borrowed().markPrepared(branch.physical());
    }

    /** A commit or rollback on the branch connection. */
    @FunctionalInterface
    interface Completion {
        PhaseTwoResponse on(Connection branchConnection, String name) throws SQLException;
    }

    /**
     * Completes a prepared branch on its held connection, and releases that connection.
     *
     * @return false if the outcome is still unknown and must be determined on an internal connection
     */
    boolean completeOnHeldConnection(JdbcBranch branch, Completion completion) throws SQLException {
        return branch.forProtocol(() -> {
            if (branch.isDetached()) {
                return false;
            }
            PhaseTwoResponse response;
            try {
                response = completion.on(branch.qualified(), branch.name());
            } catch (TransactionEndedException e) {
                branch.failed(e);
                abandon(branch);
                return false;
            } catch (SQLException e) {
                // If the database is down, the internal connection fails too, and that failure is logged once.
                LOG.atLevel(OutageLog.isConnectionFailure(e) ? Level.DEBUG : Level.WARN)
                        .log(
                                "Could not complete a branch on its branch connection, using an internal connection:"
                                        + " branch={}, cause={}",
                                branch.ref(),
                                e.getMessage());
                abandon(branch);
                return false;
            } catch (RuntimeException | Error e) {
                LOG.error(
                        "Unexpected failure while completing a branch on its branch connection: branch={}",
                        branch.ref(),
                        e);
                abandon(branch);
                return false;
            }
            branch.setHeld(false);
            returnConnection(branch);
            return response == PhaseTwoResponse.DONE;
        });
    }

    /**
     * Resets a connection whose local transaction has ended and returns it to the pool. Never fails: a connection that
     * cannot be reset is evicted, which does not affect the branch.
     */
    void returnConnection(JdbcBranch branch) {
        branch.detach();
        Connection physical = branch.physical();
        try {
            branch.timeouts().reset();
            dialect.reset(physical);
            branch.settings().resetSession();
            branch.restoreNetworkTimeout();
            branch.settings().resetDriver();
            pool.returnConnection(physical);
        } catch (SQLException e) {
            LOG.info("Could not reset a connection, evicting it: branch={}, cause={}", branch.ref(), e.getMessage());
            pool.evict(physical);
        } catch (RuntimeException | Error e) {
            LOG.error("Unexpected failure while resetting a connection, evicting it: branch={}", branch.ref(), e);
            pool.evict(physical);
        }
    }

    /** Discards the connection of a branch that may be prepared, leaving the branch in doubt. */
    private void abandon(JdbcBranch branch) {
        branch.detach();
        branch.setHeld(false);
        pool.abandon(branch.physical(), branch.ref());
    }

    /** Discards the connections of prepared branches, leaving the branches in doubt. */
    void abandonAll(List<JdbcBranch> held) {
        for (JdbcBranch branch : held) {
            LOG.warn(
                    "A prepared branch stays in doubt until an instance serves its resource again: branch={}",
                    branch.ref());
            branch.close("in doubt because the resource was closed");
            release(branch);
        }
    }

    /** Discards the connection of a prepared branch, if it is still held, without completing the branch. */
    void release(JdbcBranch branch) {
        try {
            boolean unused = branch.forProtocol(() -> {
                if (!branch.isDetached()) {
                    abandon(branch);
                }
                return true;
            });
        } catch (SQLException | RuntimeException e) {
            LOG.warn(
                    "Could not release the connection of a prepared branch: branch={}, cause={}",
                    branch.ref(),
                    e.toString());
        }
    }
}
