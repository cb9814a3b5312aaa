package dev.assent.sdk.internal.jdbc;

import com.zaxxer.hikari.HikariDataSource;
import dev.assent.api.BranchId;
import dev.assent.api.ClusterId;
import dev.assent.api.ResourceName;
import dev.assent.api.TransactionId;
import dev.assent.protocol.DatabaseError;
import dev.assent.protocol.branch.BranchRef;
import dev.assent.protocol.deadlock.LockWait;
import dev.assent.sdk.internal.branch.LockHolder;
import dev.assent.sdk.internal.jdbc.connection.ConnectionSettings;
import dev.assent.sdk.internal.jdbc.connection.JdbcBranch;
import dev.assent.sdk.internal.jdbc.connection.ReadOnlyPolicy;
import dev.assent.sdk.internal.jdbc.connection.StatementTimeoutWatchdog;
import dev.assent.sdk.internal.jdbc.pool.ApplicationPool;
import dev.assent.sdk.internal.jdbc.pool.AssentTables;
import dev.assent.sdk.internal.jdbc.pool.BorrowedConnections;
import dev.assent.sdk.internal.jdbc.pool.InternalPool;
import dev.assent.sdk.internal.jdbc.pool.NetworkTimeout;
import dev.assent.sdk.internal.jdbc.pool.PoolSizesByServer;
import dev.assent.sdk.internal.jdbc.pool.TimeLimitedInternalPool;
import dev.assent.sdk.internal.jdbc.sql.CommitMarkerTable;
import dev.assent.sdk.internal.jdbc.sql.DatabaseErrors;
import dev.assent.sdk.internal.jdbc.sql.SqlClassificationCache;
import dev.assent.sdk.internal.jdbc.sql.UnreadableRowReporter;
import dev.assent.sdk.spi.dialect.Dialect;
import dev.assent.sdk.spi.dialect.LocalTransactionDialect;
import dev.assent.sdk.spi.dialect.StartupContext;
import dev.assent.sdk.spi.dialect.StartupProblem;
import dev.assent.sdk.spi.resource.PhaseTwoOutcome;
import dev.assent.sdk.spi.resource.Resource;
import dev.assent.sdk.spi.resource.ResourceBranch;
import java.sql.Connection;
import java.sql.DatabaseMetaData;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A JDBC database as a {@link Resource}. Each method performs one blocking step of a branch; the caller decides the
 * order. Thread-safe.
 *
 * <p>A branch works on a connection from the application's pool. If the dialect requires it, that connection stays out
 * of the pool while the branch is prepared. Phase two of other branches, recovery and the deletion of commit markers
 * use the SDK's internal connections and never wait for the application's pool.
 */
public final class JdbcResource implements Resource, LockHolder.Database, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(JdbcResource.class);

    private static final int MARKERS_PER_PAGE = 256;

    private final ResourceName resource;
    private final DataSource dataSource;
    private final ApplicationPool pool;
    private final Supplier<ClusterId> cluster;
    private final Dialect dialect;
    private final SqlClassificationCache statements;
    private final AssentTables tables = new AssentTables();
    private final JdbcSettings settings;
    private final NetworkTimeout limit;
    private final InternalPool internalWithoutTimeout;
    private final InternalPool internal;
    private final OrphanResolver orphans;
    private final GroupCommitter commits;
    private final PreparedConnections prepared;
    private final StatementTimeoutWatchdog watchdog = new StatementTimeoutWatchdog();
    private final UnreadableRowReporter unreadable;
    private final RecoveryScanner recovery;

    /** The two-phase branches that this instance opened and has not completed. */
    private final Map<BranchRef, JdbcBranch> branches = new ConcurrentHashMap<>();

    private volatile ReadOnlyPolicy readOnly = ReadOnlyPolicy.HINT;
    /** The schema and catalog of the internal connections. Empty if unknown. */
    private volatile List<@Nullable Object> internalSchema = List.of();

    private volatile boolean isClosed;
    /**
     * The database and user that the data source led to at startup. Null before startup, and for a HikariCP pool, which
     * has only one target.
     */
    private volatile @Nullable Target startupTarget;

    /**
     * Creates a resource. Call {@link #check} before using it.
     *
     * @param dataSource the application's pool
     * @param cluster supplies the cluster that this instance is connected to; called only after the connection is
     *     established
     */
    public JdbcResource(
            ResourceName resource,
            DataSource dataSource,
            Supplier<ClusterId> cluster,
            Dialect dialect,
            JdbcSettings settings) {
        this.resource = resource;
        this.dataSource = dataSource;
        this.pool = new ApplicationPool(resource, dataSource, dialect, settings.admissionTimeout());
        this.cluster = cluster;
        this.dialect = dialect;
        this.statements = new SqlClassificationCache(dialect, settings.allowedStatements());
        this.settings = settings;
        this.limit = new NetworkTimeout(settings.networkTimeout());
        this.internalWithoutTimeout = InternalPool.create(dataSource, resource.value());
        this.internal = new TimeLimitedInternalPool(internalWithoutTimeout, limit, tables);
        this.orphans = new OrphanResolver(dialect);
        this.commits = new GroupCommitter(dialect, internal, orphans, this::reportCompleted);
        this.prepared = new PreparedConnections(dialect, pool);
        this.unreadable = new UnreadableRowReporter(resource);
        this.recovery = new RecoveryScanner(resource, cluster, dialect, internal, unreadable);
    }

    @Override
    public ResourceName name() {
        return resource;
    }

    /** Runs {@link #check(PoolSizesByServer)} for a process that has no other pool. */
    public List<StartupProblem> check() {
        return check(new PoolSizesByServer());
    }

    /**
     * Checks the database, and creates Assent's tables if they are missing and the settings allow it. Call this first,
     * and do not use the resource if it returns problems. Warnings are only logged.
     *
     * @param pools the pools of the resources that were checked before
     */
    public List<StartupProblem> check(PoolSizesByServer pools) {
        List<StartupProblem> problems = inspect(pools);
        return problems.isEmpty() ? createTables() : problems;
    }

    /** Runs the second half of {@link #check}: creates and checks the missing tables. */
    public List<StartupProblem> createTables() {
        List<StartupProblem> problems = checks().createTables(internal);
        try {
            internalSchema = internal.with(connection -> ConnectionSettings.nameResolution(connection, dialect));
            readOnly = problems.isEmpty() ? internal.with(ReadOnlyPolicy::probe) : readOnly;
            return problems;
        } catch (SQLException e) {
            return List.of(new StartupProblem(
                    "The database of resource '" + resource + "' failed the test of read-only mode: "
                            + DatabaseErrors.describe(e),
                    "Assent cannot know whether a read-only connection may write.",
                    "Check that the database is running and that its driver supports setReadOnly()."));
        }
    }

    private StartupChecks checks() {
        StartupContext scope = new StartupContext(resource, settings.development(), pool.size());
        return new StartupChecks(scope, dialect, settings.createTables());
    }

    /** Runs the first half of {@link #check}, which changes nothing. */
    public List<StartupProblem> inspect(PoolSizesByServer pools) {
        List<StartupProblem> found = checks().run(dataSource, internal, pools);
        found.stream().filter(problem -> !problem.isFatal()).forEach(problem -> LOG.warn("{}", problem));
        List<StartupProblem> problems =
                found.stream().filter(StartupProblem::isFatal).toList();
        if (problems.isEmpty() && !(dataSource instanceof HikariDataSource)) {
            try {
                startupTarget = internal.with(Target::of);
            } catch (SQLException e) {
                LOG.warn(
                        "Could not determine the URL and user of a database: resource={}, cause={}",
                        resource,
                        e.getMessage());
            }
        }
        return problems;
    }

    /** Returns the rules for a branch in this database, with the facts from {@link #check}. */
    public JdbcBranch.Rules rules(LocalTransactionDialect transactions, SqlClassificationCache classification) {
        return new JdbcBranch.Rules(dialect, transactions, classification, tables, readOnly);
    }

    public AssentTables tables() {
        return tables;
    }

    /** Returns whether the pool handed out a branch's connection in another schema than the internal connections use. */
    public boolean startsInOtherSchema(JdbcBranch branch) {
        return !internalSchema.isEmpty()
                && !internalSchema.equals(branch.settings().poolNameResolution());
    }

    /** Returns the connections that branches have borrowed from the application's pool. */
    public BorrowedConnections connections() {
        return pool.borrowed();
    }

    // ---- active branches ----

    /**
     * Borrows a connection from the pool and begins a two-phase branch on it.
     *
     * @param deadlineNanos the deadline of the global transaction on the {@link System#nanoTime} clock; statements and
     *     lock waits end by then
     * @throws SQLException if no working connection is available, or the transaction belongs to another cluster
     */
    public JdbcBranch open(TransactionId xid, BranchId branch, long deadlineNanos) throws SQLException {
        JdbcBranch opened = begin(new BranchRef(xid, branch), rules(dialect, statements), deadlineNanos);
        branches.put(opened.ref(), opened);
        if (isClosed) {
            // Checked after the put: either this thread sees the flag, or close() sees the branch.
            rollBack(opened);
            throw new SQLException("Cannot open a branch: resource " + resource + " is closed.");
        }
        return opened;
    }

    @Override
    public JdbcBranch open(TransactionId xid, BranchId branch, Duration remaining) throws SQLException {
        return open(xid, branch, System.nanoTime() + remaining.toNanos());
    }

    /** Begins a local transaction on a pooled connection. The caller ends it with {@link #returnConnection} or {@link #rollBack}. */
    public JdbcBranch begin(BranchRef ref, JdbcBranch.Rules rules, long deadlineNanos) throws SQLException {
        TransactionId xid = ref.xid();
        if (!xid.cluster().equals(cluster.get())) {
            // Messages to the coordinator omit the cluster ID. The branch would enlist in whichever transaction of this
            // cluster has the same number.
            throw new SQLException("Transaction " + xid
                    + " belongs to another cluster or cluster incarnation; this participant is connected to "
                    + cluster.get()
                    + ". Use the same coordinators in the calling and the called service. If the cluster was"
                    + " recreated, restart this process.");
        }
        Connection physical = pool.borrow(ref, deadlineNanos - System.nanoTime());
        try {
            checkTarget(physical);
            JdbcBranch branch = new JdbcBranch(ref, physical, rules, limit, deadlineNanos);
            if (rules.transactions().usesTimerForQueryTimeout()) {
                watchdog.watch(branch);
            }
            return branch;
        } catch (SQLException | RuntimeException | Error e) {
            pool.evict(physical);
            throw e;
        }
    }

    /**
     * Rejects a connection to another database. The internal connections lead to one database only, so such a branch
     * would never be completed or recovered.
     */
    private void checkTarget(Connection physical) throws SQLException {
        Target known = startupTarget;
        if (known == null) {
            return;
        }
        Target actual = Target.of(physical);
        if (!actual.equals(known)) {
            throw new SQLException(
                    "The data source of resource '" + resource + "' connected to " + actual + ", but to " + known
                            + " at startup. A resource must be one database with one user. Register each target of a"
                            + " routing data source as its own resource.");
        }
    }

    /**
     * Writes the commit marker in the branch's transaction, unless the dialect does that in {@link #prepare}.
     *
     * @return false if the branch wrote nothing, so there is nothing to prepare
     * @throws SQLException if the marker cannot be written, or a connection still has uncommitted changes
     */
    public boolean writeCommitMarker(JdbcBranch branch) throws SQLException {
        return writeCommitMarker(branch, false);
    }

    @Override
    public boolean writeCommitMarker(ResourceBranch opened, boolean isAwaited) throws SQLException {
        JdbcBranch branch = (JdbcBranch) opened;
        return prepareStep(branch, () -> {
            checkActive(branch);
            branch.verifyTransaction();
            if (branch.units().hasUnfinishedChanges()) {
                throw new SQLException("A connection of branch " + branch.ref()
                        + " has changes that were neither committed nor rolled back when the transaction ended.");
            }
            if (!branch.hasWork(isAwaited)) {
                return false;
            }
            branch.restoreWriteAccess();
            if (!dialect.insertsCommitMarker()) {
                CommitMarkerTable.insert(branch.qualified(), dialect, branch.name(), branch.ref());
            }
            return true;
        });
    }

    @Override
    public void prepare(ResourceBranch opened) throws SQLException {
        JdbcBranch branch = (JdbcBranch) opened;
        boolean unused = prepareStep(branch, () -> {
            checkActive(branch);
            dialect.prepare(branch.qualified(), branch.name());
            if (dialect.holdsBranchConnection()) {
                prepared.hold(branch);
            } else {
                prepared.returnConnection(branch);
            }
            return true;
        });
    }

    /** Runs a step of the prepare phase, and records its failure as the reason the branch cannot commit. */
    private static boolean prepareStep(JdbcBranch branch, JdbcBranch.Step step) throws SQLException {
        try {
            return branch.forProtocol(step);
        } catch (SQLException e) {
            branch.failed(e);
            throw e;
        }
    }

    @Override
    public Optional<DatabaseError> errorOf(Exception failure) {
        return DatabaseErrors.of(failure);
    }

    /**
     * Rolls back a branch that is not prepared and returns its connection to the pool. A running statement is canceled.
     * If the statement does not stop in time, the connection is evicted and the database rolls back when the session
     * ends. Never fails, because the database also rolls back a lost connection.
     */
    @Override
    public void rollBack(ResourceBranch opened) {
        JdbcBranch branch = (JdbcBranch) opened;
        branches.remove(branch.ref(), branch);
        stop(branch, "rolled back");
        rollBack(branch, settings.rollbackTimeout(), () -> false);
    }

    /**
     * Rolls back all unprepared branches within one rollback timeout, because this instance will receive no more
     * commands for them. They have not voted YES, so this is safe. Prepared branches are not touched.
     */
    private void rollBackUnprepared() {
        List<JdbcBranch> unprepared =
                branches.values().stream().filter(branch -> !branch.isHeld()).toList();
        unprepared.forEach(branch -> stop(branch, "rolled back because the resource was closed"));
        // All statements were canceled together, so they stop in parallel and can share the timeout.
        Duration share = settings.rollbackTimeout().dividedBy(Math.max(1, unprepared.size()));
        unprepared.forEach(branch -> rollBack(branch, share, branch::isHeld));
    }

    private static void stop(JdbcBranch branch, String state) {
        branch.close(state);
        try {
            branch.running().cancel();
        } catch (SQLException | RuntimeException | Error e) {
            LOG.debug("Could not cancel a statement: branch={}", branch.ref(), e);
        }
    }

    private void rollBack(JdbcBranch branch, Duration wait, BooleanSupplier shouldSkip) {
        try {
            boolean isDone = branch.forProtocol(wait, () -> {
                if (!shouldSkip.getAsBoolean()) {
                    rollBackIdle(branch);
                }
            });
            if (!isDone && !shouldSkip.getAsBoolean()) {
                LOG.warn(
                        "A statement is still running after it was canceled, evicting its connection: branch={},"
                                + " sql={}",
                        branch.ref(),
                        branch.running().sql().orElse("(none)"));
                pool.evict(branch.physical());
            }
        } catch (SQLException e) {
            LOG.info("Lost the connection during a rollback: branch={}, cause={}", branch.ref(), e.getMessage());
        } catch (RuntimeException | Error e) {
            // The branch is not prepared, so the database rolls it back when the evicted connection ends.
            LOG.error("Unexpected failure while rolling back a branch: branch={}", branch.ref(), e);
        }
    }

    private void rollBackIdle(JdbcBranch branch) throws SQLException {
        if (branch.isDetached()) {
            return;
        }
        try {
            branch.rollBack();
        } catch (SQLException | RuntimeException | Error e) {
            branch.detach();
            pool.evict(branch.physical());
            throw e;
        } finally {
            branch.setHeld(false);
        }
        prepared.returnConnection(branch);
    }

    private static void checkActive(JdbcBranch branch) throws SQLException {
        if (branch.isDetached()) {
            throw new SQLException("Branch " + branch.ref() + " has ended.");
        }
        if (branch.isBroken()) {
            throw new SQLException("Branch " + branch.ref() + " could not be restarted after its work was undone.");
        }
    }

    @Override
    public Optional<List<LockWait>> lockWaits() throws SQLException {
        return internal.with(dialect::lockWaits);
    }

    // ---- prepared branches ----

    /**
     * Commits a prepared branch on its branch connection if that is still held, otherwise on an internal connection.
     *
     * @param opened the branch, if this instance opened it
     * @return {@link PhaseTwoOutcome#COMMITTED} or {@link PhaseTwoOutcome#NOTHING_FOUND}
     * @throws SQLException if the commit must be retried
     */
    public PhaseTwoOutcome commitPrepared(BranchRef branch, @Nullable JdbcBranch opened) throws SQLException {
        boolean isDone = opened != null && prepared.completeOnHeldConnection(opened, dialect::commitPrepared);
        PhaseTwoOutcome outcome = isDone ? PhaseTwoOutcome.COMMITTED : commits.commit(branch);
        if (isDone) {
            reportCompleted(1);
        }
        forget(branch);
        return outcome;
    }

    @Override
    public PhaseTwoOutcome commitPrepared(BranchRef branch) throws SQLException {
        return commitPrepared(branch, branches.get(branch));
    }

    /**
     * Rolls back a prepared branch on its branch connection if that is still held, otherwise on an internal connection.
     *
     * @param opened the branch, if this instance opened it
     * @return {@link PhaseTwoOutcome#ROLLED_BACK} or {@link PhaseTwoOutcome#FOUND_COMMITTED}
     * @throws SQLException if the rollback must be retried
     */
    public PhaseTwoOutcome rollBackPrepared(BranchRef branch, @Nullable JdbcBranch opened) throws SQLException {
        boolean isDone = opened != null && prepared.completeOnHeldConnection(opened, dialect::rollBackPrepared);
        PhaseTwoOutcome outcome = isDone
                ? PhaseTwoOutcome.ROLLED_BACK
                : internal.with(connection -> orphans.rollBack(connection, branch));
        reportCompleted(1);
        forget(branch);
        return opened != null && opened.isCommittedExternally() ? PhaseTwoOutcome.FOUND_COMMITTED : outcome;
    }

    @Override
    public PhaseTwoOutcome rollBackPrepared(BranchRef branch) throws SQLException {
        return rollBackPrepared(branch, branches.get(branch));
    }

    /** Stops tracking a completed branch, unless its connection is still held and {@link #close} must release it. */
    private void forget(BranchRef branch) {
        branches.computeIfPresent(branch, (ref, opened) -> opened.isHeld() ? opened : null);
    }

    @Override
    public void release(BranchRef branch) {
        JdbcBranch opened = branches.remove(branch);
        if (opened != null) {
            prepared.release(opened);
        }
    }

    private void reportCompleted(int branchCount) {
        settings.observer().branchesCompleted(resource, branchCount);
    }

    // ---- for TCC fences and 3PC acceptors in the same database ----

    public Dialect dialect() {
        return dialect;
    }

    public JdbcSettings settings() {
        return settings;
    }

    /** Returns the cluster that this instance is connected to. Call it only after the connection is established. */
    public ClusterId cluster() {
        return cluster.get();
    }

    /** Returns the SDK's internal connections, with the network timeout applied. */
    public InternalPool internal() {
        return internal;
    }

    /** Returns the same internal connections without the network timeout, for running application code. */
    public InternalPool internalWithoutTimeout() {
        return internalWithoutTimeout;
    }

    public NetworkTimeout networkTimeout() {
        return limit;
    }

    public UnreadableRowReporter unreadable() {
        return unreadable;
    }

    /** Returns whether the pool is known to hand out every connection with the same settings. */
    public boolean hasUniformConnections() {
        return dataSource instanceof HikariDataSource;
    }

    /** Returns a branch's connection to the pool after its local transaction has ended. Never fails. */
    public void returnConnection(JdbcBranch branch) {
        prepared.returnConnection(branch);
    }

    // ---- recovery ----

    @Override
    public List<BranchRef> inDoubt() throws SQLException {
        return recovery.inDoubt();
    }

    /**
     * Returns this resource's prepared branches of the current cluster incarnation. Only recovery may call this: it
     * counts the scans, and warns about branches that stay for a minute.
     */
    @Override
    public List<BranchRef> listPrepared() throws SQLException {
        return recovery.listPrepared();
    }

    /**
     * Returns the next page of this resource's commit markers in the current cluster incarnation, oldest first. After
     * the last page, the listing starts over.
     */
    public List<BranchRef> listCommitMarkers(int limit) throws SQLException {
        return recovery.listCommitMarkers(limit);
    }

    @Override
    public List<BranchRef> listCommitMarkers() throws SQLException {
        return listCommitMarkers(MARKERS_PER_PAGE);
    }

    @Override
    public void scanOtherResources() throws SQLException {
        recovery.scanOtherResources();
    }

    @Override
    public void deleteCommitMarkers(List<BranchRef> rows) throws SQLException {
        recovery.deleteCommitMarkers(rows);
    }

    /**
     * Rolls back the unprepared branches and releases all connections. Call this before closing the pool.
     *
     * <p>Prepared branches stay in doubt until recovery finds them. Their connections are closed directly, because the
     * pool would roll them back. In H2 such a branch can still be committed, but it can be rolled back only after the
     * database is reopened. Wait a reasonable time for the decisions before closing.
     */
    @Override
    public void close() {
        isClosed = true;
        rollBackUnprepared();
        prepared.abandonAll(
                branches.values().stream().filter(JdbcBranch::isHeld).toList());
        internal.close();
    }

    /** The database and user of a connection. Distinguishes the targets of a routing data source. */
    private record Target(String url, String user) {
        static Target of(Connection connection) throws SQLException {
            DatabaseMetaData metaData = connection.getMetaData();
            return new Target(String.valueOf(metaData.getURL()), String.valueOf(metaData.getUserName()));
        }

        /** Omits the parts of the URL that may contain a password: the user information and the options. */
        @Override
        public String toString() {
            return url.replaceFirst("[?;].*", "").replaceFirst("//[^/]*@", "//") + " as " + user;
        }
    }
}
