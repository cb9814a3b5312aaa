package dev.assent.sdk.internal.threephase;

import dev.assent.api.ResourceName;
import dev.assent.protocol.branch.BranchRef;
import dev.assent.sdk.internal.branch.OutageLog;
import dev.assent.sdk.internal.concurrent.KeyedExecutor;
import dev.assent.sdk.internal.concurrent.KeyedExecutor.Lane;
import java.sql.SQLException;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Semaphore;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * Runs work on the acceptor tables of this process's databases, on worker threads and in order for each row.
 * Thread-safe.
 */
final class AcceptorTableExecutor {
    private static final Logger LOG = LoggerFactory.getLogger(AcceptorTableExecutor.class);

    /** Ignores a failure, because the requester will retry. */
    static final Consumer<Exception> IGNORE_FAILURE = failure -> {};

    private final Map<ResourceName, AcceptorTable> byResource;
    private final Map<ResourceName, Semaphore> shares = new HashMap<>();
    private final KeyedExecutor workers;
    private final OutageLog outages = new OutageLog("three-phase commits");

    /**
     * The executor key of an acceptor row. It differs from the branch's key, because the branch's steps are ordered
     * separately.
     */
    private record RowKey(BranchRef branch) {
        @Override
        public String toString() {
            return branch.toString();
        }
    }

    /** Blocking work on the acceptor table of one database. */
    @FunctionalInterface
    interface Work {
        void on(AcceptorTable rows) throws SQLException;
    }

    AcceptorTableExecutor(Map<ResourceName, AcceptorTable> byResource, KeyedExecutor workers) {
        this.byResource = Map.copyOf(byResource);
        byResource.forEach((resource, rows) -> shares.put(resource, new Semaphore(rows.maxConcurrency())));
        this.workers = workers;
    }

    boolean serves(BranchRef branch) {
        return byResource.containsKey(branch.branch().resource());
    }

    /**
     * Queues work behind this process's other work on the branch's row.
     *
     * @param onFailure receives the exception if the work was not done or its result is unknown
     */
    void withRow(BranchRef branch, Work work, Consumer<Exception> onFailure) {
        AcceptorTable rows = byResource.get(branch.branch().resource());
        if (rows == null) {
            onFailure.accept(new PeerNotAuthorizedException("this process does not serve " + branch.branch()));
            return;
        }
        add(branch.branch().resource(), new RowKey(branch), () -> work.on(rows), onFailure);
    }

    /** Queues work on the whole acceptor table of each database. */
    void forEachTable(Work work) {
        byResource.forEach((resource, rows) -> add(resource, rows, () -> work.on(rows), IGNORE_FAILURE));
    }

    private interface Step {
        void run() throws SQLException;
    }

    private void add(ResourceName resource, Object key, Step step, Consumer<Exception> onFailure) {
        // Use separate threads and a limited share of the connections, so that decided branches complete however many
        // peer requests arrive.
        Semaphore share = Objects.requireNonNull(shares.get(resource));
        workers.add(resource.value() + "-acceptors", key, Lane.FINISHING, () -> {
            share.acquireUninterruptibly();
            try {
                step.run();
                outages.succeeded(resource);
            } catch (PeerNotAuthorizedException e) {
                onFailure.accept(e);
            } catch (SQLException | RuntimeException e) {
                LOG.atLevel(outages.failed(resource, e) ? Level.DEBUG : Level.WARN)
                        .log("An acceptor step failed and will be retried: key={} error={}", key, e.toString());
                onFailure.accept(e);
            } finally {
                share.release();
            }
        });
    }
}
