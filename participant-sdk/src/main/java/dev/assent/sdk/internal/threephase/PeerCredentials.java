package dev.assent.sdk.internal.threephase;

import dev.assent.proto.tls.CertificateIdentity;
import dev.assent.proto.tls.IdentityTrustManager;
import dev.assent.proto.tls.TlsMaterial;
import dev.assent.proto.tls.TlsSource;
import io.grpc.netty.shaded.io.grpc.netty.GrpcSslContexts;
import io.grpc.netty.shaded.io.netty.handler.ssl.ClientAuth;
import io.grpc.netty.shaded.io.netty.handler.ssl.SslContext;
import io.grpc.netty.shaded.io.netty.handler.ssl.SslContextBuilder;
import io.grpc.netty.shaded.io.netty.handler.ssl.SslProvider;
import io.grpc.util.AdvancedTlsX509KeyManager;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.List;
import javax.net.ssl.SSLException;
import javax.net.ssl.X509ExtendedTrustManager;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The TLS contexts of 3PC peers, which present this process's current certificate in both directions. Thread-safe. */
final class PeerCredentials {
    private static final Logger LOG = LoggerFactory.getLogger(PeerCredentials.class);
    private static final int CACHED_SESSIONS = 256;

    /** A resumed session skips the checks of the certificate, so it must be young. */
    private static final int SESSION_SECONDS = 60;

    private final TlsSource source;
    private final AdvancedTlsX509KeyManager keys = new AdvancedTlsX509KeyManager();
    private volatile X509ExtendedTrustManager chains;

    // Confined to the thread that reloads.
    private TlsMaterial loaded;
    private boolean isFailureLogged;

    PeerCredentials(TlsSource source) throws IOException {
        this.source = source;
        this.loaded = source.read();
        this.chains = use(loaded);
    }

    /** Picks up a renewed certificate or other authorities. Keeps the previous ones if the new ones are unusable. */
    void reload() {
        try {
            TlsMaterial current = source.read();
            if (!current.equals(loaded)) {
                chains = use(current);
                loaded = current;
            }
            isFailureLogged = false;
        } catch (IOException | RuntimeException e) {
            if (!isFailureLogged) {
                LOG.warn(
                        "Could not reload the certificate for 3PC peers, keeping the previous one: error={}",
                        e.toString());
            }
            isFailureLogged = true;
        }
    }

    private X509ExtendedTrustManager use(TlsMaterial material) {
        keys.updateIdentityCredentials(material.chain().toArray(X509Certificate[]::new), material.key());
        return material.trustManager();
    }

    /** Returns a context that accepts every trusted certificate. Each request is then authorized on its own. */
    SslContext server() {
        return build(SslContextBuilder.forServer(keys)
                .clientAuth(ClientAuth.REQUIRE)
                .trustManager(new IdentityTrustManager(() -> chains, chain -> {})));
    }

    /**
     * Returns a context that accepts only servers with one of the identities. A forged answer could split a transaction,
     * and any process can come to own the address of one that has stopped.
     */
    SslContext client(List<String> identities) {
        return build(SslContextBuilder.forClient()
                .keyManager(keys)
                .trustManager(IdentityTrustManager.ignoringHostName(() -> chains, chain -> {
                    String identity = CertificateIdentity.of(chain.get(0));
                    if (!identities.contains(identity)) {
                        throw new CertificateException("the peer " + identity + " is not one of " + identities);
                    }
                })));
    }

    private static SslContext build(SslContextBuilder builder) {
        try {
            // Unlike OpenSSL, the JDK keeps the peer's certificate in a resumed session.
            return GrpcSslContexts.configure(builder, SslProvider.JDK)
                    .protocols("TLSv1.3")
                    .sessionCacheSize(CACHED_SESSIONS)
                    .sessionTimeout(SESSION_SECONDS)
                    .build();
        } catch (SSLException e) {
            throw new UncheckedIOException(e);
        }
    }
}
