package dev.assent.sdk.internal.runtime;

import dev.assent.api.ClusterId;
import dev.assent.api.InstanceId;
import dev.assent.api.Outcome;
import dev.assent.api.TransactionId;
import dev.assent.proto.tls.CertificateIdentity;
import dev.assent.protocol.branch.BranchCore;
import dev.assent.protocol.branch.BranchRef;
import dev.assent.protocol.branch.BranchSettings;
import dev.assent.protocol.branch.UnresolvedBranch;
import dev.assent.protocol.deadlock.WaitReport;
import dev.assent.protocol.initiator.InitiatorCore;
import dev.assent.protocol.initiator.InitiatorSettings;
import dev.assent.protocol.rpc.Notice;
import dev.assent.protocol.rpc.Request;
import dev.assent.sdk.Assent;
import dev.assent.sdk.AsyncTransactionalWork;
import dev.assent.sdk.ConfigurationException;
import dev.assent.sdk.GlobalTransaction;
import dev.assent.sdk.GlobalTransactional;
import dev.assent.sdk.Receipt;
import dev.assent.sdk.TransactionAbortedException;
import dev.assent.sdk.TransactionOptions;
import dev.assent.sdk.TransactionalWork;
import dev.assent.sdk.http.HeaderValues;
import dev.assent.sdk.http.IncomingCall;
import dev.assent.sdk.http.OutgoingCall;
import dev.assent.sdk.internal.branch.BranchDriver;
import dev.assent.sdk.internal.concurrent.CallbackExecutor;
import dev.assent.sdk.internal.concurrent.CoordinatorLink;
import dev.assent.sdk.internal.concurrent.Core;
import dev.assent.sdk.internal.concurrent.CoreDriver.Clocks;
import dev.assent.sdk.internal.concurrent.KeyedExecutor;
import dev.assent.sdk.internal.concurrent.KeyedExecutor.Lane;
import dev.assent.sdk.internal.concurrent.MonotonicClock;
import dev.assent.sdk.internal.concurrent.Timers;
import dev.assent.sdk.internal.context.BranchConnectionProvider;
import dev.assent.sdk.internal.context.ContextPropagatingExecutor;
import dev.assent.sdk.internal.context.ContextPropagatingExecutorService;
import dev.assent.sdk.internal.context.TransactionContext;
import dev.assent.sdk.internal.fault.FaultControlClient;
import dev.assent.sdk.internal.jdbc.connection.EnlistingDataSource;
import dev.assent.sdk.internal.propagation.HttpPropagation;
import dev.assent.sdk.internal.propagation.InboundCallFactory;
import dev.assent.sdk.internal.propagation.PropagatingClientInterceptor;
import dev.assent.sdk.internal.propagation.PropagatingServerInterceptor;
import dev.assent.sdk.internal.proxy.TccInterceptor;
import dev.assent.sdk.internal.proxy.TransactionInterceptor;
import dev.assent.sdk.internal.proxy.TransactionalProxy;
import dev.assent.sdk.internal.session.SessionIdentity;
import dev.assent.sdk.internal.tcc.DefaultTccBuilder;
import dev.assent.sdk.internal.tcc.DefaultTryRunner;
import dev.assent.sdk.internal.tcc.TccComponents;
import dev.assent.sdk.internal.tcc.TccDriver;
import dev.assent.sdk.internal.tcc.TccOperation;
import dev.assent.sdk.internal.tcc.TccOperationRegistry;
import dev.assent.sdk.internal.tcc.TryRunner;
import dev.assent.sdk.internal.tcc.codec.CodecRegistry;
import dev.assent.sdk.internal.threephase.AcceptorDriver;
import dev.assent.sdk.internal.threephase.PeerAuthorization;
import dev.assent.sdk.internal.threephase.PeerNetwork;
import dev.assent.sdk.internal.threephase.ThreePhaseBranches;
import dev.assent.sdk.internal.transaction.AsyncTransactionEngine;
import dev.assent.sdk.internal.transaction.InitiatorDriver;
import dev.assent.sdk.internal.transaction.SpringConnectionCheck;
import dev.assent.sdk.internal.transaction.TransactionCompleter;
import dev.assent.sdk.internal.transaction.TransactionEngine;
import dev.assent.sdk.spi.FrameworkSupport;
import dev.assent.sdk.spi.InstanceStatus;
import dev.assent.sdk.tcc.TccBuilder;
import io.grpc.ClientInterceptor;
import io.grpc.ServerInterceptor;
import java.lang.reflect.Method;
import java.net.URI;
import java.security.SecureRandom;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The implementation of {@link Assent}. Creates, connects and shuts down the SDK's components, and contains no protocol
 * logic.
 *
 * <p>If a core fails, all cores are replaced under a new instance ID and a new session. To the cluster and the databases
 * this is a crash and a restart, which the protocol tolerates at any point. A new core under the old ID could reuse
 * transaction IDs or contradict its predecessor's votes.
 */
public final class AssentRuntime implements Assent {
    private static final Logger LOG = LoggerFactory.getLogger(AssentRuntime.class);
    private static final int WORKER_THREADS = 32;
    /** The executor key for incoming calls. It cannot collide with a resource name, which has no uppercase letters. */
    private static final String INCOMING_CALLS_KEY = "Calls";

    private static final long RESTART_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final Duration IN_DOUBT_QUERY_TIMEOUT = Duration.ofSeconds(1);
    private static final int NONCE_LENGTH = 26;
    private static final String NONCE_ALPHABET = "abcdefghijklmnopqrstuvwxyz0123456789";

    private final RuntimeConfig config;
    private final ClusterConnector connector;
    private final Clocks clocks;
    private final MonotonicClock clock;
    private final KeyedExecutor workers;
    private final CallbackExecutor callbacks;

    private final ResourceRegistry resources;
    /**
     * One stable instance per resource, because frameworks use the data source's identity to look up bound connections.
     */
    private final List<EnlistingDataSource> dataSources;

    private final Optional<PeerNetwork> peering;
    private final CodecRegistry codecs;
    private final TccOperationRegistry operations = new TccOperationRegistry();
    private final TccDriver tcc;
    private final PropagatingClientInterceptor client = new PropagatingClientInterceptor();
    private final PropagatingServerInterceptor server;
    private final HttpPropagation http;
    private final TransactionCompleter completer;
    private final TransactionEngine engine;
    private final AsyncTransactionEngine asyncEngine;
    private final FrameworkSupport frameworks = new DefaultFrameworkSupport();
    private final AtomicBoolean closed = new AtomicBoolean();

    // A restart replaces the following fields, under this lock.
    private final Object restartLock = new Object();
    private volatile InstanceId instance;
    private volatile SessionDispatcher sessions;
    private volatile Optional<InitiatorDriver> abandonedInitiator = Optional.empty();
    private long nextRestartNanos;
    // Null until the connection opens. Messages that a core sends earlier are dropped, and the core resends them.
    private volatile ClusterConnector.@Nullable Connection connection;

    private AssentRuntime(
            RuntimeConfig config,
            ClusterConnector connector,
            InstanceId instance,
            ResourceRegistry resources,
            Optional<PeerNetwork> peering) {
        this.config = config;
        this.connector = connector;
        this.instance = instance;
        this.resources = resources;
        this.peering = peering;
        this.clocks = Clocks.start("assent-" + config.service() + "-timer");
        this.clock = clocks.clock();
        this.workers = new KeyedExecutor("assent-" + config.service(), WORKER_THREADS);
        this.codecs = new CodecRegistry(config.codecs(), TccOperation.MAX_VALUE_BYTES);
        this.callbacks = new CallbackExecutor("assent-" + config.service());
        this.tcc = new TccDriver(resources.fences(), operations, workers, callbacks, config.faults());
        InboundCallFactory incoming = new InboundCallFactory(
                work -> workers.runUnordered(INCOMING_CALLS_KEY, Lane.UNDOING, work),
                this::deliverOutcomeTo,
                config.tracer());
        this.server = new PropagatingServerInterceptor(incoming);
        this.http = new HttpPropagation(incoming);
        this.sessions = createSessions(instance);
        this.dataSources = resources.dataSources(scopedBranches(), clock);
        TransactionCompleter.InitiatorSource initiators = new SessionInitiatorSource();
        this.completer = new TransactionCompleter(
                initiators, config.timeouts().outcome(), config.faults(), callbacks, config.observer(), clock);
        this.engine = new TransactionEngine(
                initiators,
                config.timeouts(),
                config.faults(),
                completer,
                new SpringConnectionCheck(dataSources),
                config.tracer());
        this.asyncEngine = new AsyncTransactionEngine(engine);
    }

    /**
     * Opens and checks the resources, starts connecting and starts recovery.
     *
     * @param problems the problems found so far, to which this method adds
     * @throws ConfigurationException if there is any problem
     */
    public static AssentRuntime start(RuntimeConfig config, ClusterConnector connector, List<String> problems) {
        String nonce = randomToken(NONCE_LENGTH);
        InstanceId instance = instanceOf(config, nonce);
        ResourceRegistry resources = ResourceRegistry.open(config, problems);
        Optional<PeerNetwork> peering = PeerNetwork.open(config.peering(), config.faults(), problems);
        boolean isValid = identity(config, nonce, resources, peering, problems) != null;
        resources.createTables(problems);
        // The identity is complete only now, because the tables hold the ticket keys.
        SessionIdentity identity = isValid ? identity(config, nonce, resources, peering, problems) : null;
        if (!problems.isEmpty() || identity == null) {
            peering.ifPresent(PeerNetwork::close);
            resources.close();
            throw startFailure(config.service(), problems);
        }
        AssentRuntime runtime = new AssentRuntime(config, connector, instance, resources, peering);
        resources.registerWith(config.observer(), runtime::unresolved, runtime.clock);

        try {
            runtime.connect(identity, runtime.sessions);
        } catch (IllegalArgumentException e) {
            runtime.close();
            throw startFailure(config.service(), List.of(e.getMessage() + "."));
        }
        // Branch IDs contain the instance ID. This line lets an operator map a branch to its service.
        LOG.info(
                "Started: service={}, instance={}{}, resources={}",
                config.service(),
                instance,
                config.instanceName().isEmpty() ? "" : " (" + config.instanceName() + ")",
                resources.names());
        return runtime;
    }

    /** Creates the exception that reports why a service cannot start. */
    public static ConfigurationException startFailure(String service, List<String> problems) {
        return new ConfigurationException("Assent cannot start for service '" + service + "':", problems);
    }

    private static @Nullable SessionIdentity identity(
            RuntimeConfig config,
            String nonce,
            ResourceRegistry resources,
            Optional<PeerNetwork> peering,
            List<String> problems) {
        try {
            InstanceId instance = instanceOf(config, nonce);
            // The default name is new at each start, like the ID, but shows an operator which service this is.
            // An invalid service name has been reported already, and must not be reported again here.
            String defaultName = problems.isEmpty() ? config.service() + "-" + instance : instance.toString();
            return new SessionIdentity(
                    instance,
                    nonce,
                    config.instanceName().isEmpty() ? defaultName : config.instanceName(),
                    resources.names(),
                    Optional.empty(),
                    "assent-java " + config.service(),
                    peering.map(PeerNetwork::address).orElse(""),
                    resources.ticketKeys(),
                    resources.names().stream()
                            .filter(name -> config.secondInstanceResources().contains(name.value()))
                            .toList());
        } catch (IllegalArgumentException e) {
            problems.add("Invalid instance setting: " + e.getMessage() + ".");
            return null;
        }
    }

    private SessionDispatcher createSessions(InstanceId id) {
        Optional<FaultControlClient> faultControl =
                config.activeFaults().map(active -> new FaultControlClient(active, id, config.service()));
        return new SessionDispatcher(
                cluster -> createDrivers(cluster, id),
                config.faults(),
                node -> faultControl.ifPresent(control -> control.connect(node)));
    }

    private void connect(SessionIdentity identity, SessionDispatcher listener) {
        resources.clusterOfAcceptorRows().ifPresent(listener::recoverProvisionally);
        synchronized (restartLock) {
            if (!closed.get() && identity.instance().equals(instance)) {
                connection = connector.open(config.coordinators(), identity, listener);
            }
        }
    }

    /** Abandons the drivers of a failed core and schedules the restart. Runs on the core's thread, so it must not block. */
    private void onCoreFailure(InstanceId failed, String core, Throwable cause) {
        String nonce = randomToken(NONCE_LENGTH);
        InstanceId next = instanceOf(config, nonce);
        SessionDispatcher nextSessions = createSessions(next);
        SessionDispatcher failedSessions;
        Optional<ClusterConnector.Connection> failedConnection;
        long delayNanos;
        synchronized (restartLock) {
            if (closed.get() || !failed.equals(instance)) {
                return;
            }
            failedSessions = sessions;
            failedConnection = Optional.ofNullable(connection);
            abandonedInitiator =
                    sessions.ifKnown().map(SessionDispatcher.Drivers::initiator).or(() -> abandonedInitiator);
            connection = null;
            instance = next;
            sessions = nextSessions;
            // A failure that recurs at every start must not cause a tight loop.
            delayNanos = Math.max(0, nextRestartNanos - clock.nowNanos());
            nextRestartNanos = clock.nowNanos() + delayNanos + RESTART_INTERVAL_NANOS;
        }
        config.observer().coreFailed(core, cause);
        CompletableFuture<Void> unused = CompletableFuture.allOf(
                        failedSessions.abandon(),
                        CompletableFuture.runAsync(
                                () -> failedConnection.ifPresent(ClusterConnector.Connection::close), Timers.BLOCKING))
                .thenRunAsync(
                        () -> restart(next, nonce, nextSessions),
                        Timers.delayed(delayNanos, TimeUnit.NANOSECONDS, Timers.BLOCKING))
                .whenComplete((done, failure) -> {
                    if (failure != null && !closed.get()) {
                        LOG.error(
                                "Could not restart the SDK. Restart the process: service={}",
                                config.service(),
                                failure);
                    }
                });
    }

    private void restart(InstanceId id, String nonce, SessionDispatcher listener) {
        if (!closed.get()) {
            LOG.warn("Restarting after a core failed: service={}, instance={}", config.service(), id);
            config.observer().coresRestarted();
            connect(Objects.requireNonNull(identity(config, nonce, resources, peering, new ArrayList<>())), listener);
        }
    }

    private SessionDispatcher.Drivers createDrivers(ClusterId cluster, InstanceId id) {
        Clocks reporting = new Clocks(clock, clocks.timer(), (core, cause) -> onCoreFailure(id, core, cause));
        Optional<ThreePhaseBranches> joined =
                peering.map(open -> new ThreePhaseBranches(new ConnectionLink(id), resources.acceptors(), workers));
        // The initiator and the branches share one link, so a commit request need not wait for enlistments that were
        // sent before it.
        CoordinatorLink link =
                joined.<CoordinatorLink>map(branches -> branches).orElseGet(() -> new ConnectionLink(id));
        InitiatorCore initiator = new InitiatorCore(cluster, id, InitiatorSettings.DEFAULTS);
        InitiatorDriver initiatorDriver = new InitiatorDriver(
                Core.of(initiator::on, initiator::nextDeadlineNanos), link, config.faults(), reporting);
        if (resources.names().isEmpty()) {
            return new SessionDispatcher.Drivers(initiatorDriver, Optional.empty(), Optional.empty());
        } else if (joined.isEmpty()) {
            return new SessionDispatcher.Drivers(
                    initiatorDriver, Optional.of(createBranchDriver(cluster, id, link, reporting)), Optional.empty());
        }
        BranchDriver branches = createBranchDriver(cluster, id, link, reporting);
        AcceptorDriver acceptors = peering.get()
                .join(new PeerAuthorization(cluster, resources.ticketKeys()), id, joined.get(), branches, reporting);
        return new SessionDispatcher.Drivers(initiatorDriver, Optional.of(branches), Optional.of(acceptors));
    }

    private BranchDriver createBranchDriver(ClusterId cluster, InstanceId id, CoordinatorLink link, Clocks reporting) {
        BranchSettings settings = BranchSettings.DEFAULTS;
        BranchCore core =
                new BranchCore(id, resources.names(), resources.fences().keySet(), settings, clock.nowNanos());
        BranchDriver.Dependencies setting = new BranchDriver.Dependencies(
                id,
                resources.bindToCluster(cluster),
                Duration.ofNanos(settings.prepareTimeoutNanos()),
                link,
                workers,
                config.faults(),
                config.observer(),
                tcc);
        return new BranchDriver(setting, Core.of(core::on, core::nextDeadlineNanos), core::unresolved, reporting);
    }

    private void deliverOutcomeTo(TransactionContext call) {
        completer.deliverOutcomeTo(call);
    }

    private Optional<List<UnresolvedBranch>> unresolved() {
        return sessions.activeBranchDriver().flatMap(branches -> branches.unresolved(IN_DOUBT_QUERY_TIMEOUT));
    }

    @Override
    public <T extends @Nullable Object, X extends Exception> Receipt<T> transact(
            TransactionOptions options, TransactionalWork<T, X> work) throws X {
        return engine.transact(options, work);
    }

    @Override
    public GlobalTransaction begin(TransactionOptions options) {
        return engine.begin(options);
    }

    @Override
    public <T extends @Nullable Object> CompletionStage<Receipt<T>> transactAsync(
            TransactionOptions options, AsyncTransactionalWork<T> work) {
        return asyncEngine.transact(options, work);
    }

    @Override
    public <T> T proxy(Class<T> type, T target) {
        return TransactionalProxy.of(this, tccHost(), type, target);
    }

    @Override
    public <A> TccBuilder<A> tcc(String name, Class<A> argument) {
        return new DefaultTccBuilder<>(this, tccHost(), name, argument);
    }

    @Override
    public Executor wrap(Executor executor) {
        return new ContextPropagatingExecutor(executor);
    }

    @Override
    public ExecutorService wrap(ExecutorService executor) {
        return new ContextPropagatingExecutorService(executor);
    }

    @Override
    public Optional<Outcome> outcome(TransactionId xid) {
        return completer.outcome(xid);
    }

    @Override
    public Optional<Outcome> awaitCompletion(TransactionId xid, Duration timeout) {
        return completer.awaitCompletion(xid, timeout);
    }

    @Override
    public DataSource dataSource(String resource) {
        return dataSources.stream()
                .filter(each -> each.resource().value().equals(resource))
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException(
                        "Unknown resource '" + resource + "': this instance has " + resources.names()
                                + ". Register it with Assent.builder(…).resource(\"" + resource + "\", pool)."));
    }

    private BranchConnectionProvider scopedBranches() {
        return new BranchConnectionProvider(
                timeout -> sessions.await(timeout).flatMap(SessionDispatcher.Drivers::branches));
    }

    /** Returns the components that TCC operations need. */
    public TccComponents tccHost() {
        TryRunner tries = new DefaultTryRunner(
                scopedBranches(),
                tcc,
                (xid, cause) -> new TransactionAbortedException(xid, cause.kind(), cause.detail()));
        return new TccComponents(
                List.copyOf(resources.fences().keySet()), codecs, config.tccContext(), operations, tries);
    }

    @Override
    public ClientInterceptor clientInterceptor() {
        return client;
    }

    @Override
    public ServerInterceptor serverInterceptor() {
        return server;
    }

    @Override
    public FrameworkSupport frameworkSupport() {
        return frameworks;
    }

    @Override
    public void awaitRecovered(Duration timeout) {
        try {
            Set<BranchRef> inDoubt = resources.inDoubt();
            if (!RecoveryGate.awaitCompletion(inDoubt, resources::inDoubt, clock, timeout)) {
                throw new IllegalStateException(
                        "Branches are still in doubt after " + timeout.toMillis() + " ms: " + inDoubt
                                + ". They complete once a coordinator is reachable. Run ./assent doctor to find and"
                                + " resolve branches that cannot complete automatically.");
            }
        } catch (SQLException e) {
            throw new IllegalStateException(e.getMessage(), e);
        }
    }

    /** Returns the number of branches of this instance that have not completed. */
    public int openBranchCount() {
        return sessions.ifKnown()
                .flatMap(SessionDispatcher.Drivers::branches)
                .map(BranchDriver::openCount)
                .orElse(0);
    }

    /**
     * Shuts down in dependency order: drains transactions while the sessions are open, then database operations and
     * callbacks while the databases are open. Takes at most twice the close timeout, plus the time for the graceful
     * disconnect.
     */
    @Override
    public void close() {
        if (!closed.compareAndSet(false, true)) {
            return;
        }
        // A long injected delay would hold up the shutdown.
        config.activeFaults().ifPresent(active -> active.clear(""));
        Optional<GracefulShutdown> shutdown =
                sessions.ifKnown().map(shells -> new GracefulShutdown(shells, tcc, this::isConnected, clock));
        shutdown.ifPresent(it -> it.drainTransactions(config.closeTimeout()));
        disconnect();
        sessions.close();
        peering.ifPresent(PeerNetwork::close);
        clocks.shutdown();
        long endNanos = clock.nowNanos() + config.closeTimeout().toNanos();
        workers.close(config.closeTimeout().toMillis());
        callbacks.close(Duration.ofNanos(endNanos - clock.nowNanos()));
        shutdown.ifPresent(GracefulShutdown::logIncompleteBranches);
        resources.close();
        config.observer().closed();
    }

    private boolean isConnected() {
        ClusterConnector.Connection open = connection;
        return open != null && open.isConnected();
    }

    /** Disconnects gracefully, so that the coordinator can immediately abort this instance's unprepared branches. */
    private void disconnect() {
        ClusterConnector.Connection open;
        synchronized (restartLock) {
            open = connection;
        }
        if (open != null) {
            open.close();
        }
    }

    private final class DefaultFrameworkSupport implements FrameworkSupport {
        private final TransactionInterceptor calls = new TransactionInterceptor(AssentRuntime.this);
        private final TccInterceptor tries = new TccInterceptor(AssentRuntime.this);

        @Override
        public @Nullable Object intercept(GlobalTransactional annotation, Method method, InterceptedCall call)
                throws Throwable {
            return tries.isCompleting(method) ? call.proceed() : calls.intercept(annotation, method, call);
        }

        @Override
        public @Nullable Object intercept(
                Class<?> type, Method method, @Nullable Object[] arguments, InterceptedCall call) throws Exception {
            return tries.intercept(type, method, arguments, call);
        }

        @Override
        public InstanceStatus status() {
            ClusterConnector.Connection open = connection;
            return new InstanceStatus(isConnected(), open == null ? Map.of() : open.status(), resources.states());
        }

        @Override
        public void registerTcc(Class<?> type, Object proxy) {
            tries.register(tccHost(), type, proxy);
        }

        @Override
        public OutgoingCall outgoingCall(String method, URI uri, Set<Integer> acceptedStatuses) {
            return http.outgoing(method, uri, acceptedStatuses);
        }

        @Override
        public IncomingCall incomingCall(String name, HeaderValues request) {
            return http.incoming(name, request);
        }
    }

    /** Sends the messages of one instance ID. After a restart, it drops them. */
    private final class ConnectionLink implements CoordinatorLink {
        private final InstanceId sender;

        ConnectionLink(InstanceId sender) {
            this.sender = sender;
        }

        @Override
        public boolean send(int shard, Notice notice) {
            ClusterConnector.Connection open = connection;
            return open != null && sender.equals(instance) && open.send(shard, notice);
        }

        @Override
        public void request(int shard, long number, Request request) {
            ClusterConnector.Connection open = connection;
            if (open != null && sender.equals(instance)) {
                open.request(shard, number, request);
            }
        }

        @Override
        public void requestTimings(TransactionId xid) {
            ClusterConnector.Connection open = connection;
            if (open != null && sender.equals(instance)) {
                open.requestTimings(xid);
            }
        }

        @Override
        public void report(WaitReport report) {
            ClusterConnector.Connection open = connection;
            if (open != null && sender.equals(instance)) {
                open.report(report);
            }
        }
    }

    private final class SessionInitiatorSource implements TransactionCompleter.InitiatorSource {
        @Override
        public CompletableFuture<InitiatorDriver> whenKnown() {
            return sessions.whenKnown().thenApply(SessionDispatcher.Drivers::initiator);
        }

        @Override
        public Optional<InitiatorDriver> ifKnown() {
            return sessions.ifKnown().map(SessionDispatcher.Drivers::initiator);
        }

        @Override
        public Optional<InitiatorDriver> latest() {
            return ifKnown().or(() -> abandonedInitiator);
        }

        @Override
        public String unreachableReason() {
            if (closed.get()) {
                return "the Assent instance was closed";
            }
            ClusterConnector.Connection open = connection;
            String status = open == null ? "not connected" : open.status().toString();
            return sessions.rejectionReason().isEmpty() ? status : status + "; " + sessions.rejectionReason();
        }
    }

    private static InstanceId instanceOf(RuntimeConfig config, String nonce) {
        return new InstanceId(CertificateIdentity.instanceId(config.identity(), nonce));
    }

    private static String randomToken(int length) {
        SecureRandom random = new SecureRandom();
        StringBuilder token = new StringBuilder(length);
        for (int i = 0; i < length; i++) {
            token.append(NONCE_ALPHABET.charAt(random.nextInt(NONCE_ALPHABET.length())));
        }
        return token.toString();
    }
}
