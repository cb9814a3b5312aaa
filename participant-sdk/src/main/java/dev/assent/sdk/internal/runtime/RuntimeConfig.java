package dev.assent.sdk.internal.runtime;

import dev.assent.sdk.internal.fault.FaultHook;
import dev.assent.sdk.internal.fault.ParticipantFaults;
import dev.assent.sdk.internal.tcc.ContextValues;
import dev.assent.sdk.internal.threephase.PeerNetwork;
import dev.assent.sdk.internal.transaction.TransactionEngine;
import dev.assent.sdk.spi.TransactionObserver;
import dev.assent.sdk.spi.TransactionTracer;
import dev.assent.sdk.tcc.ArgumentCodec;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import javax.sql.DataSource;

/**
 * The settings from {@code AssentBuilder}, after all validation that needs no I/O.
 *
 * @param identity the URI in the certificate; empty without TLS
 */
public record RuntimeConfig(
        String service,
        String identity,
        List<String> coordinators,
        List<NamedDataSource> resources,
        Set<String> requiringTransaction,
        List<ArgumentCodec> codecs,
        ContextValues tccContext,
        Map<String, List<Pattern>> allowedStatements,
        String instanceName,
        Set<String> secondInstanceResources,
        boolean development,
        Optional<ParticipantFaults> activeFaults,
        TransactionObserver observer,
        TransactionTracer tracer,
        TransactionEngine.Timeouts timeouts,
        Duration admissionTimeout,
        Duration closeTimeout,
        Optional<PeerNetwork.Config> peering) {
    /** A resource as the application registered it, not yet validated. */
    public record NamedDataSource(String name, DataSource pool) {}

    /** Returns the fault hook, which does nothing outside development mode. */
    FaultHook faults() {
        return activeFaults.<FaultHook>map(active -> active).orElse(FaultHook.NONE);
    }
}
