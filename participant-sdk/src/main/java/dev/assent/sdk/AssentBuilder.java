package dev.assent.sdk;

import dev.assent.proto.tls.TlsFiles;
import dev.assent.proto.tls.TlsMaterial;
import dev.assent.proto.tls.TlsSource;
import dev.assent.protocol.threephase.TerminationTimeouts;
import dev.assent.sdk.internal.fault.FaultHook;
import dev.assent.sdk.internal.fault.FaultHookRegistry;
import dev.assent.sdk.internal.fault.ParticipantFaults;
import dev.assent.sdk.internal.jdbc.JdbcSettings;
import dev.assent.sdk.internal.jdbc.pool.XaDataSourceAdapter;
import dev.assent.sdk.internal.propagation.MissingInterceptorDetector;
import dev.assent.sdk.internal.runtime.AssentRuntime;
import dev.assent.sdk.internal.runtime.ClusterConnector;
import dev.assent.sdk.internal.runtime.GuardedObserver;
import dev.assent.sdk.internal.runtime.ResourceRegistry;
import dev.assent.sdk.internal.runtime.RuntimeConfig;
import dev.assent.sdk.internal.runtime.RuntimeConfig.NamedDataSource;
import dev.assent.sdk.internal.session.ClusterSession;
import dev.assent.sdk.internal.session.GrpcVersionCheck;
import dev.assent.sdk.internal.tcc.ContextValues;
import dev.assent.sdk.internal.tcc.codec.CodecRegistry;
import dev.assent.sdk.internal.threephase.PeerAddress;
import dev.assent.sdk.internal.threephase.PeerNetwork;
import dev.assent.sdk.internal.transaction.TransactionEngine;
import dev.assent.sdk.spi.TransactionObserver;
import dev.assent.sdk.spi.TransactionTracer;
import dev.assent.sdk.tcc.ArgumentCodec;
import dev.assent.sdk.tcc.TccContext;
import java.io.IOException;
import java.nio.file.Path;
import java.security.KeyStore;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import javax.sql.DataSource;
import javax.sql.XADataSource;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Configures and starts an {@link Assent} instance. Get a builder from {@link Assent#builder}. {@link #start()}
 * validates all settings and reports all problems together. Not thread-safe.
 */
public final class AssentBuilder {
    private static final Logger LOG = LoggerFactory.getLogger(AssentBuilder.class);
    private static final Pattern NAME = Pattern.compile("[a-z0-9]([a-z0-9-]{0,38}[a-z0-9])?");
    private static final String FAULT_PROPERTY = "assent.fault";

    private final String service;
    private String coordinators = "";
    private final List<NamedDataSource> resources = new ArrayList<>();
    private final Set<String> requiringTransaction = new LinkedHashSet<>();
    private final List<ArgumentCodec> codecs = new ArrayList<>();
    private final Map<String, ContextValues.Accessor> tccContext = new LinkedHashMap<>();
    private final Map<String, List<Pattern>> allowedStatements = new TreeMap<>();
    private String instanceName = "";
    private final Set<String> secondInstanceResources = new TreeSet<>();
    private boolean development;
    private Optional<Boolean> watchChannels = Optional.empty();
    private Optional<FaultHook> faults = Optional.empty();
    private Optional<TlsSource> tls = Optional.empty();
    private Optional<ClusterConnector> connector = Optional.empty();
    private String peerAddress = "";
    private String advertisedPeerAddress = "";
    private TerminationTimeouts terminationTimes = TerminationTimeouts.DEFAULTS;
    private TransactionObserver observer = TransactionObserver.NONE;
    private TransactionTracer tracer = TransactionTracer.NONE;
    private Duration beginTimeout = Duration.ofSeconds(5);
    private Duration outcomeTimeout = Duration.ofSeconds(30);
    private Duration admissionTimeout = JdbcSettings.DEFAULT_ADMISSION_TIMEOUT;
    private Duration closeTimeout = Duration.ofSeconds(10);

    AssentBuilder(String service) {
        this.service = service;
    }

    /**
     * Sets the client addresses of the coordinator nodes. Required.
     *
     * @param addresses {@code host:port,host:port,…}
     */
    public AssentBuilder coordinators(String addresses) {
        this.coordinators = addresses;
        return this;
    }

    /**
     * Adds a database as a resource. Call this method once for each database.
     *
     * @param name the resource name, shared by all instances that use the same database: at most 20 characters of a-z,
     *     0-9 and inner dashes
     * @param pool a connection pool of any kind. The caller owns the pool and closes it after closing the
     *     {@link Assent} instance
     */
    public AssentBuilder resource(String name, DataSource pool) {
        resources.add(new NamedDataSource(name, pool));
        return this;
    }

    /**
     * Adds a database through its XA data source, for databases that have no Assent dialect. Call this method once for
     * each database. Each branch holds a connection until it completes. The SDK pools these connections and closes them
     * when the {@link Assent} instance closes.
     *
     * @param name the resource name, as in {@link #resource}
     * @param source the XA data source
     * @param connections the maximum number of branch connections, at least 1. The SDK opens up to two more for
     *     internal use
     */
    public AssentBuilder xaResource(String name, XADataSource source, int connections) {
        resources.add(new NamedDataSource(name, new XaDataSourceAdapter(source, connections)));
        return this;
    }

    /**
     * Makes a resource refuse writes outside a global transaction. Work that has lost its transaction, for example on an
     * unwrapped thread or behind a client without the interceptor, then fails instead of committing alone. Default: writes
     * outside a transaction are allowed.
     *
     * <p>Queries and TCC methods are not affected. A query that calls a function which the SDK does not know counts as a
     * write. To write outside a transaction deliberately, run the work with {@link Propagation#NOT_SUPPORTED} or
     * {@link Propagation#NEVER}. Give a migration tool the pool itself.
     *
     * @param resource the name that is passed to {@link #resource} or {@link #xaResource}
     */
    public AssentBuilder requireTransaction(String resource) {
        requiringTransaction.add(resource);
        return this;
    }

    /**
     * Allows SQL that the SDK would reject inside a branch of a resource, including TCC steps. Call this method once for
     * each pattern. Default: none.
     *
     * <p>An allowed statement counts as a change. The SDK does not undo what it leaves on the session, such as a
     * variable or a lock, so the application must do that before it closes the connection. SQL that begins or ends a
     * transaction or a savepoint is rejected even if it matches.
     *
     * @param resource the resource name, as in {@link #resource}
     * @param sql must match the whole SQL string, without leading and trailing whitespace; for example,
     *     {@code (?i)SET foreign_key_checks = [01]}
     */
    public AssentBuilder allowStatements(String resource, Pattern sql) {
        allowedStatements.computeIfAbsent(resource, name -> new ArrayList<>()).add(sql);
        return this;
    }

    /**
     * Enables mutual TLS. The certificate's URI, such as {@code spiffe://shop/service/payments}, is this service's
     * identity. The coordinators' access file must grant it the role {@code service} and every registered resource.
     * The files are read for each new connection, so you can renew the certificate without a restart. Default:
     * plaintext, which coordinators that use TLS reject.
     *
     * @param directory contains the PEM files {@code ca.crt} (the trusted authorities), {@code tls.crt} (the certificate
     *     chain) and {@code tls.key} (the unencrypted key), like a mounted Kubernetes TLS secret
     */
    public AssentBuilder tls(Path directory) {
        this.tls = Optional.of(TlsFiles.in(directory));
        return this;
    }

    /**
     * Enables mutual TLS like {@link #tls(Path)}, with key material from another source, such as a key store. The SDK
     * calls both suppliers for each new connection, on its own threads. If a supplier throws, that connection fails.
     *
     * @param own supplies this service's private key and certificate chain
     * @param authorities supplies the trusted certificate authorities
     */
    public AssentBuilder tls(Callable<KeyStore.PrivateKeyEntry> own, Callable<List<X509Certificate>> authorities) {
        this.tls = Optional.of(() -> {
            try {
                KeyStore.PrivateKeyEntry entry = own.call();
                List<X509Certificate> chain = Arrays.stream(entry.getCertificateChain())
                        .map(X509Certificate.class::cast)
                        .toList();
                return new TlsMaterial(chain, entry.getPrivateKey(), authorities.call());
            } catch (Exception e) {
                throw new IOException(e.getMessage(), e);
            }
        });
        return this;
    }

    /**
     * Sets an instance name that stays the same across restarts, with at most 64 characters. When a restarted instance
     * connects under this name, the coordinator immediately treats the previous incarnation as dead. Default: no name.
     */
    public AssentBuilder instanceName(String name) {
        this.instanceName = name;
        return this;
    }

    /**
     * Allows several instances to use a resource within one transaction. Default: not allowed, and the transaction aborts with {@link dev.assent.api.AbortReason#SECOND_INSTANCE} as soon as a second instance takes a connection. TCC operations do not need this setting.
     *
     * <p>Each instance works in its own database transaction and cannot see the other's uncommitted rows. Use this setting only if the calls of one transaction never read or write the same rows. Otherwise an update can be lost without an error, or wait for a lock until the transaction times out. The setting takes effect only if both instances have it. The safe alternative is to keep a transaction on one instance, with the gRPC load-balancing policy {@code assent_affinity} or a proxy that hashes the header {@code assent-xid}.
     *
     * @param resource the name of a resource that is added to this builder
     */
    public AssentBuilder allowSecondInstance(String resource) {
        secondInstanceResources.add(resource);
        return this;
    }

    /** Enables development mode, which allows non-durable databases and fault injection. Default: false. */
    public AssentBuilder development(boolean enabled) {
        this.development = enabled;
        return this;
    }

    /**
     * Enables a warning for gRPC calls that a transaction makes on a channel without
     * {@link Assent#clientInterceptor()}. The work of such a call is not part of the transaction. The warning is logged
     * once per call site, and only for channels built after the first {@link Assent} instance starts.
     *
     * <p>Default: enabled in development mode only, because the check occupies gRPC's single process-wide channel
     * configurator. If an observability library needs that configurator, start the library first or disable this check.
     */
    public AssentBuilder watchChannels(boolean enabled) {
        this.watchChannels = Optional.of(enabled);
        return this;
    }

    /**
     * Enables participation in {@link CommitProtocol#THREE_PHASE three-phase commit}. If no coordinator responds, the
     * other participants of a transaction contact this instance. It listens for them on a free port, at the address from
     * which this machine reaches the coordinators. Default: disabled, and the instance votes NO in three-phase
     * transactions.
     *
     * <p>With {@link #tls}, participants authenticate each other with their certificates. The databases must pass the
     * production checks even in development mode, because other participants rely on their durability.
     */
    public AssentBuilder threePhaseCommit() {
        return threePhaseCommit(":0");
    }

    /**
     * Enables {@linkplain #threePhaseCommit() three-phase commit} at the given address. Use a fixed port if a firewall
     * separates the participants.
     *
     * @param address the {@code host:port} at which this instance listens and other participants reach it; without a
     *     host, the default address is used; port 0 selects a free port
     */
    public AssentBuilder threePhaseCommit(String address) {
        return threePhaseCommit(address, "");
    }

    /**
     * Enables {@linkplain #threePhaseCommit() three-phase commit} behind address translation, as in a container.
     *
     * @param address the {@code host:port} at which this instance listens, such as {@code 0.0.0.0:7300}
     * @param advertisedAddress the {@code host:port} at which other participants reach it; empty if it is the same
     */
    public AssentBuilder threePhaseCommit(String address, String advertisedAddress) {
        this.peerAddress = address;
        this.advertisedPeerAddress = advertisedAddress;
        return this;
    }

    /** Sets the maximum time that beginning a transaction waits for a coordinator. From 1 ms to 1 day. Default: 5 s. */
    public AssentBuilder beginTimeout(Duration timeout) {
        this.beginTimeout = timeout;
        return this;
    }

    /**
     * Sets the maximum time that a commit or an outcome query waits for its answer before it throws
     * {@link OutcomeUnknownException}. From 1 ms to 1 day. Default: 30 s.
     */
    public AssentBuilder outcomeTimeout(Duration timeout) {
        this.outcomeTimeout = timeout;
        return this;
    }

    /**
     * Sets how long a new branch waits for an exhausted pool while no connection returns to it. The branch is then refused,
     * and its transaction aborts with the retryable reason {@code OVERLOADED}. A branch waits longer if connections keep
     * returning. Raise this timeout if transactions normally hold their connections longer. From 1 ms to 1 day. Default: 1 s.
     */
    public AssentBuilder admissionTimeout(Duration timeout) {
        this.admissionTimeout = timeout;
        return this;
    }

    /**
     * Sets the maximum time that {@link Assent#close()} waits for transactions to complete. The same limit then applies
     * again to running database operations and callbacks. From 0 to 1 day. Default: 10 s.
     */
    public AssentBuilder closeTimeout(Duration timeout) {
        this.closeTimeout = timeout;
        return this;
    }

    /**
     * Adds a codec for the arguments and results of TCC methods, to extend or replace the built-in JSON and protobuf
     * codecs. The SDK uses the first added codec that supports a type.
     */
    public AssentBuilder argumentCodec(ArgumentCodec codec) {
        codecs.add(codec);
        return this;
    }

    /**
     * Carries a thread-bound value, such as the tenant, from each Try to its Confirm and Cancel. The SDK reads the value
     * before the Try and stores it with the branch. It sets the value while Confirm or Cancel runs, on any instance and
     * after a restart, and then restores the thread's previous value. Default: none.
     *
     * <p>The value counts as an argument: a repeated call of a Try is rejected if the value differs.
     *
     * @param name the name under which the value is stored and {@link TccContext#get} returns it. A second call with
     *     the same name replaces the first
     * @param getter returns the value of the current thread, or null if it has none; at most 65,535 bytes
     * @param setter sets the value of the current thread; null clears it
     */
    public AssentBuilder tccContextValue(
            String name, Supplier<@Nullable String> getter, Consumer<@Nullable String> setter) {
        tccContext.put(name, new ContextValues.Accessor(name, getter, setter));
        return this;
    }

    /** Sets the observer of transaction and branch events. Default: none. */
    public AssentBuilder observer(TransactionObserver transactionObserver) {
        this.observer = transactionObserver;
        return this;
    }

    /** Sets the tracer of transactions, calls and branches, such as an {@code AssentTracing}. Default: none. */
    public AssentBuilder tracer(TransactionTracer transactionTracer) {
        this.tracer = transactionTracer;
        return this;
    }

    /** Installs a fault hook for Assent's own tests. Requires development mode. */
    AssentBuilder faults(FaultHook hook) {
        this.faults = Optional.of(hook);
        return this;
    }

    /** Sets the timeouts of the 3PC termination protocol, so that tests can shorten them. */
    AssentBuilder terminationTimes(TerminationTimeouts times) {
        this.terminationTimes = times;
        return this;
    }

    /** Replaces the connection to the cluster, so that tests can use a fake cluster. */
    AssentBuilder connector(ClusterConnector other) {
        this.connector = Optional.of(other);
        return this;
    }

    /**
     * Validates the settings, starts connecting to the coordinators and starts recovering in-doubt branches. Does not
     * wait for a coordinator, so services and nodes can start in any order.
     *
     * @return the running instance, which the caller must close
     * @throws ConfigurationException if a name, address or database is invalid; it lists every problem with its fix
     */
    public Assent start() {
        GrpcVersionCheck.findProblem().ifPresent(problem -> {
            // The other checks cannot run if the required libraries fail to load.
            throw AssentRuntime.startFailure(service, List.of(problem));
        });
        List<String> problems = new ArrayList<>();
        RuntimeConfig setup = validate(problems);
        if (watchChannels.orElse(development)) {
            MissingInterceptorDetector.install();
        }
        return AssentRuntime.start(setup, connector.orElseGet(() -> ClusterConnector.grpc(tls)), problems);
    }

    /**
     * Completes the in-doubt branches of one resource with a temporary instance, instead of starting. Call this method
     * before a schema migration that must precede {@link #start()}. If no branch is in doubt, it contacts no coordinator
     * and creates no table.
     *
     * <p>This method removes the other resources and the observer from this builder. Start with a new builder.
     *
     * @param resource the name that was passed to {@link #resource}
     * @param timeout the maximum time to wait for the branches
     * @return false if branches are still in doubt after the timeout
     * @throws ConfigurationException if a setting is invalid, or the database is unusable
     */
    public boolean recover(String resource, Duration timeout) {
        resources.removeIf(each -> !each.name().equals(resource));
        if (resources.isEmpty()) {
            throw new IllegalArgumentException("Unknown resource '" + resource + "'. Add it with resource(…) first.");
        }
        if (!ResourceRegistry.mayHaveInDoubtBranches(resources.get(0))) {
            return true;
        }
        requiringTransaction.clear();
        secondInstanceResources.clear();
        allowedStatements.clear();
        LOG.info("Completing in-doubt branches: resource={}, timeout={}", resource, timeout);
        // The close must wait for the workers: an interrupt during file I/O closes an embedded H2 database.
        try (Assent temporary = observer(TransactionObserver.NONE).start()) {
            try {
                temporary.awaitRecovered(timeout);
                return true;
            } catch (IllegalStateException e) {
                LOG.warn("Could not complete in-doubt branches: resource={}", resource, e);
                return false;
            }
        }
    }

    private RuntimeConfig validate(List<String> problems) {
        if (!NAME.matcher(service).matches()) {
            problems.add("The service name must have 1 to 40 characters of a-z, 0-9 and inner dashes, not '" + service
                    + "'.");
        }
        checkRange("beginTimeout", beginTimeout, 1, problems);
        checkRange("outcomeTimeout", outcomeTimeout, 1, problems);
        checkRange("admissionTimeout", admissionTimeout, 1, problems);
        checkRange("closeTimeout", closeTimeout, 0, problems);
        List<String> addresses = coordinators.isBlank()
                ? List.of()
                : Pattern.compile(",")
                        .splitAsStream(coordinators)
                        .map(String::strip)
                        .toList();
        if (addresses.isEmpty()) {
            problems.add("No coordinator address is set. Call coordinators(\"host:port,host:port,…\").");
        }
        ClusterSession.validateAddresses(addresses)
                .forEach(problem -> problems.add("Invalid coordinators(…) setting: " + problem + "."));
        String identity = identity(problems);
        checkResourceNames("requireTransaction", requiringTransaction, problems);
        checkResourceNames("allowSecondInstance", secondInstanceResources, problems);
        checkResourceNames("allowStatements", allowedStatements.keySet(), problems);
        problems.addAll(CodecRegistry.validate(codecs));
        Optional<PeerNetwork.Config> peering = peering(addresses, problems);
        TransactionObserver guardedObserver = GuardedObserver.of(observer);
        return new RuntimeConfig(
                service,
                identity,
                addresses,
                List.copyOf(resources),
                Set.copyOf(requiringTransaction),
                List.copyOf(codecs),
                new ContextValues(List.copyOf(tccContext.values())),
                Map.copyOf(allowedStatements),
                instanceName,
                Set.copyOf(secondInstanceResources),
                development,
                activeFaults(addresses, guardedObserver, problems),
                guardedObserver,
                tracer,
                new TransactionEngine.Timeouts(beginTimeout, outcomeTimeout),
                admissionTimeout,
                closeTimeout,
                peering);
    }

    private Optional<ParticipantFaults> activeFaults(
            List<String> addresses, TransactionObserver guardedObserver, List<String> problems) {
        String faultRules = System.getProperty(FAULT_PROPERTY, "");
        if (!development) {
            if (faults.isPresent()) {
                problems.add(
                        "Fault injection requires development mode. Set development(true), or remove the fault hook.");
            }
            if (!faultRules.isEmpty()) {
                // Only warn: a stray system property must neither stop a production service from starting nor inject
                // faults.
                LOG.warn(
                        "Ignored a fault injection property because development mode is off: {}={}",
                        FAULT_PROPERTY,
                        faultRules);
            }
            return Optional.empty();
        }
        if (faults.isPresent() || faultRules.isEmpty()) {
            FaultHook installed =
                    faults.or(() -> FaultHookRegistry.find(addresses, service)).orElse(FaultHook.NONE);
            return Optional.of(new ParticipantFaults(service, installed, guardedObserver));
        }
        ParticipantFaults active = new ParticipantFaults(service, FaultHook.NONE, guardedObserver);
        try {
            active.add(faultRules);
            LOG.warn("Fault injection is enabled by a system property: {}={}", FAULT_PROPERTY, faultRules);
        } catch (IllegalArgumentException e) {
            problems.add("Invalid system property " + FAULT_PROPERTY + ": " + e.getMessage() + ".");
        }
        return Optional.of(active);
    }

    private void checkResourceNames(String setting, Set<String> names, List<String> problems) {
        for (String name : names) {
            if (resources.stream().noneMatch(resource -> resource.name().equals(name))) {
                problems.add(setting + "(…) names the unknown resource '" + name
                        + "'. Add the resource, or correct the name.");
            }
        }
    }

    private static void checkRange(String setting, Duration value, long minMillis, List<String> problems) {
        if (value.toMillis() < minMillis || value.compareTo(Duration.ofDays(1)) > 0) {
            problems.add(setting + " must be from " + minMillis + " ms to one day, not " + value + ".");
        }
    }

    private Optional<PeerNetwork.Config> peering(List<String> addresses, List<String> problems) {
        try {
            return Optional.of(peerAddress)
                    .filter(address -> !address.isEmpty())
                    .map(address -> PeerAddress.parse(address, advertisedPeerAddress, addresses))
                    .map(address -> new PeerNetwork.Config(address, tls, terminationTimes));
        } catch (IllegalArgumentException e) {
            problems.add("Invalid threePhaseCommit(…) setting: " + e.getMessage() + ".");
            return Optional.empty();
        }
    }

    /** Returns the identity in the certificate, or an empty string without TLS. */
    private String identity(List<String> problems) {
        try {
            return tls.isPresent() ? tls.get().read().identity() : "";
        } catch (IOException e) {
            problems.add("Invalid tls(…) setting: " + e.getMessage() + ".");
            return "";
        }
    }
}
