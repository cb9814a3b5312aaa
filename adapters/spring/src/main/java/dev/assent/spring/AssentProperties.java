package dev.assent.spring;

import dev.assent.sdk.CommitProtocol;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;

/**
 * The {@code assent.*} properties.
 *
 * @param enabled Whether to configure Assent. If false, the annotations have no effect and every write commits locally.
 * @param coordinators Client addresses of the coordinator nodes, as host:port. Required unless an
 *     AssentConnectionDetails bean supplies them.
 * @param service Service name: up to 40 characters of a-z, 0-9 and inner dashes. Derived from spring.application.name
 *     by default.
 * @param instanceName Instance name that stays the same across restarts, such as the name of a StatefulSet pod.
 * @param development Whether to allow non-durable databases and fault injection. By default, true only with a
 *     development cluster, or if every database is an in-memory H2 database.
 * @param secondInstance Whether a transaction may use a database through several instances of this service.
 * @param resources Settings of each connection pool, by bean name.
 * @param beginTimeout Maximum time that beginning a transaction waits for a coordinator.
 * @param outcomeTimeout Maximum time that a commit waits for its answer.
 * @param admissionTimeout Time that a new branch waits for an exhausted pool to which no connection returns.
 * @param closeTimeout Maximum time that the shutdown waits for transactions to complete.
 */
@ConfigurationProperties("assent")
public record AssentProperties(
        @DefaultValue("true") boolean enabled,
        @DefaultValue List<String> coordinators,
        @Nullable String service,
        @Nullable String instanceName,
        @Nullable Boolean development,
        @DefaultValue("refuse") SecondInstance secondInstance,
        @DefaultValue Map<String, Resource> resources,
        @DefaultValue("5s") Duration beginTimeout,
        @DefaultValue("30s") Duration outcomeTimeout,
        @DefaultValue("1s") Duration admissionTimeout,
        @DefaultValue("10s") Duration closeTimeout,
        @DefaultValue Transaction transaction,
        @DefaultValue ThreePhase threePhase,
        @DefaultValue Recovery recovery,
        @DefaultValue Ssl ssl) {
    private static final Resource DEFAULT_RESOURCE = new Resource(null, true, false, List.of());

    /** Returns the settings of a pool, or the defaults if it has none. */
    Resource resource(String pool) {
        return resources.getOrDefault(pool, DEFAULT_RESOURCE);
    }

    /** The response to a second instance that joins a transaction with the same resource. */
    public enum SecondInstance {
        /** Abort the transaction with a retryable reason. */
        REFUSE,
        /** Allow it. Safe only if the calls of one transaction never use the same rows. */
        ALLOW
    }

    /**
     * The settings of one pool.
     *
     * @param name Resource name, unique in the cluster: up to 20 characters of a-z, 0-9 and inner dashes. Never change
     *     it. One pool may omit it and takes the service name.
     * @param enabled Whether the pool takes part in global transactions. If false, its writes commit locally.
     * @param requireTransaction Whether to refuse writes outside a global transaction.
     * @param allowStatements Regular expressions for SQL that the SDK would otherwise reject in a branch.
     */
    public record Resource(
            @Nullable String name,
            @DefaultValue("true") boolean enabled,
            @DefaultValue("false") boolean requireTransaction,
            @DefaultValue List<Pattern> allowStatements) {}

    /**
     * The defaults of {@code @GlobalTransactional}.
     *
     * @param timeout Timeout of GlobalTransactional methods that set none, from 10ms to 10m.
     * @param protocol Commit protocol of GlobalTransactional methods that set none. With three-phase, this service can
     *     also take part in three-phase transactions of other services.
     */
    public record Transaction(
            @DefaultValue("30s") Duration timeout,
            @DefaultValue("two-phase") CommitProtocol protocol) {}

    /**
     * The settings of three-phase commit.
     *
     * @param address The host:port or :port at which this instance listens for other participants. Setting it enables
     *     participation. By default, a free port at the address that reaches the coordinators.
     * @param advertisedAddress The host:port at which other participants reach this instance, behind address translation.
     */
    public record ThreePhase(
            @Nullable String address, @Nullable String advertisedAddress) {}

    /**
     * The settings of recovery at startup.
     *
     * @param timeout Maximum time that the startup waits for the in-doubt branches of each database.
     */
    public record Recovery(@DefaultValue("60s") Duration timeout) {}

    /**
     * The settings of mutual TLS.
     *
     * @param bundle Name of the SSL bundle with this service's key and the authorities of the coordinators.
     */
    public record Ssl(@Nullable String bundle) {}
}
