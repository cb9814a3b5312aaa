package dev.assent.proto.tls;

import java.net.Socket;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.function.Supplier;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.X509ExtendedTrustManager;

/**
 * A trust manager that validates the peer's chain and host name, and then checks who the peer is.
 *
 * <p>It does not advertise its accepted issuers. OpenSSL would keep advertising the authorities from startup, and a
 * client with a certificate from an authority added later would not present it.
 */
public final class IdentityTrustManager extends X509ExtendedTrustManager {
    private final Supplier<X509ExtendedTrustManager> chains;
    private final PeerCheck check;
    private final boolean checksHostName;

    /** Decides whether a peer with a valid chain is acceptable. */
    @FunctionalInterface
    public interface PeerCheck {
        /** @throws CertificateException to fail the handshake */
        void check(List<X509Certificate> chain) throws CertificateException;
    }

    /** @param chains returns the trust manager of the current authorities */
    public IdentityTrustManager(Supplier<X509ExtendedTrustManager> chains, PeerCheck check) {
        this(chains, check, true);
    }

    private IdentityTrustManager(Supplier<X509ExtendedTrustManager> chains, PeerCheck check, boolean checksHostName) {
        this.chains = chains;
        this.check = check;
        this.checksHostName = checksHostName;
    }

    /** Returns a trust manager for servers whose certificates name no host. The check alone must identify the server. */
    public static IdentityTrustManager ignoringHostName(Supplier<X509ExtendedTrustManager> chains, PeerCheck check) {
        return new IdentityTrustManager(chains, check, false);
    }

    @Override
    public X509Certificate[] getAcceptedIssuers() {
        return new X509Certificate[0];
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String kind) throws CertificateException {
        chains.get().checkClientTrusted(chain, kind);
        check.check(List.of(chain));
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String kind, Socket socket) throws CertificateException {
        chains.get().checkClientTrusted(chain, kind, socket);
        check.check(List.of(chain));
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String kind, SSLEngine engine) throws CertificateException {
        chains.get().checkClientTrusted(chain, kind, engine);
        check.check(List.of(chain));
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String kind) throws CertificateException {
        chains.get().checkServerTrusted(chain, kind);
        check.check(List.of(chain));
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String kind, Socket socket) throws CertificateException {
        chains.get().checkServerTrusted(chain, kind, checksHostName ? socket : null);
        check.check(List.of(chain));
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String kind, SSLEngine engine) throws CertificateException {
        chains.get().checkServerTrusted(chain, kind, checksHostName ? engine : null);
        check.check(List.of(chain));
    }
}
