package dev.assent.sdk.internal.runtime;

import com.zaxxer.hikari.HikariDataSource;
import dev.assent.api.ClusterId;
import dev.assent.api.ResourceName;
import dev.assent.protocol.branch.BranchRef;
import dev.assent.protocol.branch.UnresolvedBranch;
import dev.assent.protocol.deadlock.LockWait;
import dev.assent.protocol.threephase.TicketKey;
import dev.assent.sdk.internal.concurrent.MonotonicClock;
import dev.assent.sdk.internal.context.BranchConnectionProvider;
import dev.assent.sdk.internal.context.NonTransactionalWriteGuard;
import dev.assent.sdk.internal.jdbc.JdbcResource;
import dev.assent.sdk.internal.jdbc.JdbcSettings;
import dev.assent.sdk.internal.jdbc.connection.BranchSource;
import dev.assent.sdk.internal.jdbc.connection.EnlistingDataSource;
import dev.assent.sdk.internal.jdbc.pool.BorrowedConnections;
import dev.assent.sdk.internal.jdbc.pool.PoolSizesByServer;
import dev.assent.sdk.internal.jdbc.pool.XaDataSourceAdapter;
import dev.assent.sdk.internal.jdbc.sql.DatabaseErrors;
import dev.assent.sdk.internal.tcc.TccFence;
import dev.assent.sdk.internal.threephase.AcceptorTable;
import dev.assent.sdk.spi.ResourceState;
import dev.assent.sdk.spi.TransactionObserver;
import dev.assent.sdk.spi.dialect.Dialect;
import dev.assent.sdk.spi.dialect.StartupProblem;
import dev.assent.sdk.spi.resource.Resource;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The resources of this instance. Opens and checks each database at startup, and closes what it opened. */
public final class ResourceRegistry implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(ResourceRegistry.class);

    /**
     * One registered resource.
     *
     * @param fences the TCC fence store, if the resource supports TCC
     * @param acceptors the 3PC acceptor store, if the resource takes part in three-phase commit
     * @param isTwoPhaseOnly whether the database cannot support three-phase commit, regardless of the settings
     * @param connections tracks the pool connections that branches hold
     * @param prepared lists the database's prepared branches
     * @param closeAction releases everything that was opened for the resource
     */
    private record Registration(
            Resource resource,
            Optional<TccFence> fences,
            Optional<AcceptorTable> acceptors,
            boolean isTwoPhaseOnly,
            DataSource pool,
            BorrowedConnections connections,
            RecoveryGate.PreparedBranchQuery prepared,
            Runnable closeAction) {}

    private final Map<ResourceName, Registration> registrations = new LinkedHashMap<>();
    /** In-doubt branches from before the restart, for each database in which a schema change would discard them. */
    private final Map<ResourceName, Set<BranchRef>> atRiskOfSchemaChange = new HashMap<>();

    private final Map<ResourceName, UnaryOperator<Connection>> guards = new HashMap<>();
    private final AtomicReference<@Nullable ClusterId> cluster = new AtomicReference<>();
    private final Map<String, ResourceState> states = new ConcurrentHashMap<>();
    private final PoolSizesByServer pools = new PoolSizesByServer();
    private final Map<ResourceName, TicketKey> ticketKeys = new HashMap<>();

    /** Opens and checks every configured resource, and adds each problem to {@code problems}. */
    static ResourceRegistry open(RuntimeConfig setup, List<String> problems) {
        ResourceRegistry databases = new ResourceRegistry();
        for (RuntimeConfig.NamedDataSource named : setup.resources()) {
            try {
                ResourceName name = new ResourceName(named.name());
                if (databases.registrations.containsKey(name)) {
                    problems.add("Resource '" + name + "' is registered twice. Give each resource a unique name.");
                } else {
                    databases.add(name, named.pool(), setup, problems);
                }
            } catch (IllegalArgumentException e) {
                problems.add("Invalid resource(…) setting: " + e.getMessage() + ".");
            }
        }
        return databases;
    }

    /** Returns false only if the database certainly has no in-doubt branch of the resource. Changes nothing. */
    public static boolean mayHaveInDoubtBranches(RuntimeConfig.NamedDataSource named) {
        if (named.pool() instanceof XaDataSourceAdapter) {
            return true;
        }
        try (JdbcResource resource = new JdbcResource(
                new ResourceName(named.name()),
                named.pool(),
                new ResourceRegistry()::cluster,
                Dialects.forDatabase(named.pool()),
                JdbcSettings.PRODUCTION)) {
            return !resource.inDoubt().isEmpty();
        } catch (SQLException | IllegalArgumentException e) {
            // The startup checks report the problem with its fix.
            return true;
        }
    }

    private void add(ResourceName name, DataSource pool, RuntimeConfig setup, List<String> problems) {
        if (pool instanceof Resource custom) {
            registrations.put(
                    name,
                    new Registration(
                            custom,
                            Optional.empty(),
                            Optional.empty(),
                            false,
                            pool,
                            new BorrowedConnections(),
                            List::of,
                            () -> {}));
        } else if (pool instanceof XaDataSourceAdapter connections) {
            HikariDataSource xaPool = connections.pool(name);
            addJdbc(name, xaPool, xaPool::close, setup, problems);
        } else {
            addJdbc(name, pool, () -> {}, setup, problems);
        }
    }

    private void addJdbc(
            ResourceName name, DataSource pool, Runnable closeAction, RuntimeConfig setup, List<String> problems) {
        Optional<Dialect> dialect = dialect(name, pool, problems);
        if (dialect.isEmpty()) {
            closeAction.run();
            return;
        }
        guards.put(
                name,
                new NonTransactionalWriteGuard(
                        name, dialect.get(), setup.requiringTransaction().contains(name.value()))::guard);
        boolean allowsNonDurable = setup.development() && setup.peering().isEmpty();
        JdbcSettings settings = JdbcSettings.PRODUCTION
                .withDevelopment(allowsNonDurable)
                .withAdmissionTimeout(setup.admissionTimeout())
                .withObserver(setup.observer())
                .withAllowedStatements(setup.allowedStatements().getOrDefault(name.value(), List.of()));
        JdbcResource resource = new JdbcResource(name, pool, this::cluster, dialect.get(), settings);

        boolean isTwoPhaseOnly = AcceptorTable.of(resource).isEmpty();
        Optional<AcceptorTable> acceptors = setup.peering().flatMap(plan -> AcceptorTable.of(resource));
        registrations.put(
                name,
                new Registration(
                        resource,
                        TccFence.of(resource),
                        acceptors,
                        isTwoPhaseOnly,
                        pool,
                        resource.connections(),
                        resource::inDoubt,
                        () -> {
                            resource.close();
                            closeAction.run();
                        }));
        List<StartupProblem> found = resource.inspect(pools);
        found.forEach(problem -> problems.add(problem.toString()));
        if (!found.isEmpty() && setup.development() && !allowsNonDurable) {
            problems.add("The database of resource '" + name
                    + "' must pass the production checks despite development(true), because"
                    + " threePhaseCommit(…) is set and other participants rely on its durability.");
        }
        if (found.isEmpty()) {
            checkLockWaits(resource);
        }

        if (found.isEmpty() && acceptors.isPresent()) {
            setUpAcceptors(name, acceptors.get(), false, problems);
        }
        if (found.isEmpty() && !dialect.get().keepsPreparedThroughSchemaChanges()) {
            try {
                atRiskOfSchemaChange.put(name, new LinkedHashSet<>(resource.inDoubt()));
            } catch (SQLException e) {
                problems.add("Could not list the in-doubt branches of resource '" + name + "': " + e.getMessage());
            }
        }
    }

    private static void checkLockWaits(JdbcResource resource) {
        try {
            Optional<List<LockWait>> unused = resource.lockWaits();
        } catch (SQLException e) {
            LOG.warn(
                    "Cannot read lock waits, so only timeouts end deadlocks across databases: resource={}, cause={}."
                            + " On MariaDB and MySQL, grant PROCESS; on MySQL, also SELECT on performance_schema.",
                    resource.name(),
                    e.getMessage());
        }
    }

    /** Creates the missing tables unless there is a problem. Call this last, so that a refused start changes nothing. */
    void createTables(List<String> problems) {
        registrations.forEach((name, each) -> {
            if (problems.isEmpty() && each.resource instanceof JdbcResource database) {
                database.createTables().forEach(problem -> problems.add(problem.toString()));
            }
            if (problems.isEmpty()) {
                each.acceptors.ifPresent(acceptors -> setUpAcceptors(name, acceptors, true, problems));
            }
        });
    }

    private void setUpAcceptors(ResourceName name, AcceptorTable acceptors, boolean creates, List<String> problems) {
        try {
            if (creates) {
                acceptors.createTable();
                ticketKeys.put(name, acceptors.ticketKey());
            } else {
                acceptors.inspect();
            }
        } catch (SQLException e) {
            problems.add(
                    "Three-phase commit requires a writable table assent_acceptor in the database of resource '" + name
                            + "': " + e.getMessage()
                            + ". Allow the database user to create tables, or create the table from assent/ddl/ in the"
                            + " SDK jar and GRANT SELECT, INSERT, UPDATE, DELETE on it.");
        }
    }

    private static Optional<Dialect> dialect(ResourceName name, DataSource pool, List<String> problems) {
        try {
            return Optional.of(Dialects.forDatabase(pool));
        } catch (SQLException e) {
            problems.add("Could not connect to resource '" + name + "': " + DatabaseErrors.describe(e)
                    + ". Check the URL, user and password, and that the database is running.");
        }
        return Optional.empty();
    }

    /** Passes a live view of each resource to the observer. */
    void registerWith(
            TransactionObserver observer, Supplier<Optional<List<UnresolvedBranch>>> unresolved, MonotonicClock clock) {
        registrations.forEach((name, each) -> {
            ResourceState state = new DefaultResourceState(name, each.connections, unresolved, clock);
            states.put(name.value(), state);
            observer.resourceRegistered(name, state);
        });
    }

    /** Returns the live view of each resource, by name. */
    Map<String, ResourceState> states() {
        return Map.copyOf(states);
    }

    private ClusterId cluster() {
        ClusterId known = cluster.get();
        if (known == null) {
            throw new IllegalStateException("The cluster ID is not known yet.");
        }
        return known;
    }

    List<ResourceName> names() {
        return List.copyOf(registrations.keySet());
    }

    /** Returns the TCC fence store of each resource that supports TCC. */
    Map<ResourceName, TccFence> fences() {
        Map<ResourceName, TccFence> fences = new LinkedHashMap<>();
        registrations.forEach((name, each) -> each.fences.ifPresent(found -> fences.put(name, found)));
        return fences;
    }

    /** Returns the ticket key of each resource that takes part in three-phase commit, once the tables exist. */
    Map<ResourceName, TicketKey> ticketKeys() {
        return Map.copyOf(ticketKeys);
    }

    /** Returns the acceptor store of each resource that takes part in three-phase commit. */
    Map<ResourceName, AcceptorTable> acceptors() {
        Map<ResourceName, AcceptorTable> acceptors = new LinkedHashMap<>();
        registrations.forEach((name, each) -> each.acceptors.ifPresent(found -> acceptors.put(name, found)));
        return acceptors;
    }

    /**
     * Returns the cluster incarnation whose transactions have left 3PC rows in the databases. Returns empty if there
     * are no such rows or three-phase commit is disabled. Among several incarnations, selects the one with the most
     * in-doubt branches. A retired incarnation has few, because every startup reports them.
     */
    Optional<ClusterId> clusterOfAcceptorRows() {
        Map<ClusterId, Integer> inDoubt = new TreeMap<>();
        acceptors().forEach((name, rows) -> {
            try {
                rows.clusters()
                        .forEach((cluster, count) -> inDoubt.merge(
                                cluster,
                                count,
                                (one, other) -> Math.min(one, other) == AcceptorTable.COMMIT_MARKER_ONLY
                                        ? Math.max(one, other)
                                        : one + other));
            } catch (SQLException | RuntimeException e) {
                // An operator must repair an unreadable row, but the service should still start.
                LOG.warn(
                        "Could not read the stored three-phase commit state: resource={}, error={}",
                        name,
                        e.getMessage());
            }
        });
        return inDoubt.entrySet().stream().max(Map.Entry.comparingByValue()).map(Map.Entry::getKey);
    }

    /**
     * Returns the branches that are currently prepared in the databases, for any cluster.
     *
     * @throws SQLException if a database cannot be queried; the message names the resource
     */
    Set<BranchRef> inDoubt() throws SQLException {
        Set<BranchRef> found = new LinkedHashSet<>();
        for (Map.Entry<ResourceName, Registration> each : registrations.entrySet()) {
            try {
                found.addAll(each.getValue().prepared.list());
            } catch (SQLException e) {
                throw new SQLException(
                        "Could not list the in-doubt branches of resource '" + each.getKey() + "': " + e.getMessage(),
                        e);
            }
        }
        return found;
    }

    /** Records the cluster ID and returns the resources for the branch driver. */
    List<Resource> bindToCluster(ClusterId known) {
        cluster.set(known);
        return registrations.values().stream().map(Registration::resource).toList();
    }

    /**
     * Returns the data sources for the application. If a schema change would discard in-doubt branches, the data source
     * delays non-transactional connections until those branches complete, because frameworks migrate schemas
     * automatically.
     */
    List<EnlistingDataSource> dataSources(BranchConnectionProvider branches, MonotonicClock clock) {
        List<EnlistingDataSource> dataSources = new ArrayList<>();
        registrations.forEach((name, each) -> {
            BranchSource source = each.isTwoPhaseOnly ? branches::twoPhaseConnection : branches::connection;
            Set<BranchRef> inDoubt = atRiskOfSchemaChange.getOrDefault(name, Set.of());
            dataSources.add(new EnlistingDataSource(
                    name,
                    each.pool,
                    inDoubt.isEmpty() ? source : new RecoveryGate(inDoubt, each.prepared::list, clock).guard(source),
                    guards.getOrDefault(name, UnaryOperator.identity())));
        });
        return List.copyOf(dataSources);
    }

    @Override
    public void close() {
        registrations.values().forEach(each -> each.closeAction.run());
    }
}
