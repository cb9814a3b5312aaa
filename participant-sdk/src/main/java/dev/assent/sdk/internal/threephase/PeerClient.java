package dev.assent.sdk.internal.threephase;

import dev.assent.protocol.threephase.AcceptorAnswer;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Sends 3PC requests to the processes that serve the other branches of a transaction. */
@FunctionalInterface
public interface PeerClient {
    /**
     * The processes that serve a resource.
     *
     * @param addresses the {@code host:port} of each process
     * @param identities the certificate identities whose answers count; empty without TLS
     */
    record Target(List<String> addresses, List<String> identities) {}

    /**
     * Sends a request to each address in turn until one responds. Never blocks. A failed request counts as lost, and
     * the protocol resends it later.
     *
     * @param timeout the total timeout across all addresses
     */
    CompletableFuture<List<AcceptorAnswer>> ask(PeerRequest request, Target target, Duration timeout);
}
