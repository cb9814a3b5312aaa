package dev.assent.coordinator.replication;

import java.util.Optional;
import javax.net.ssl.KeyManager;
import javax.net.ssl.TrustManager;

/**
 * The address on which this node listens for Raft peers, and their authentication.
 *
 * @param host the address to bind; may differ from the advertised address
 * @param port the port to bind, 1 to 65,535; it must be fixed, so that peers find it after a restart
 * @param tls mutual TLS between members. Without it, any host that reaches the port can write the log. Ratis does no
 *     authorization, so the trust manager must accept only nodes
 */
public record RaftEndpoint(String host, int port, Optional<MutualTls> tls) {
    public RaftEndpoint {
        if (port < 1 || port > 65_535) {
            throw new IllegalArgumentException("Raft port must be 1 to 65535, not " + port);
        }
    }

    /** Returns an endpoint without TLS, for development. */
    public static RaftEndpoint plain(String host, int port) {
        return new RaftEndpoint(host, port, Optional.empty());
    }

    /**
     * The TLS key and trust managers. Both may reload their contents, so that certificates rotate without a restart.
     */
    public record MutualTls(KeyManager key, TrustManager trust) {}
}
