package dev.assent.proto.tls;

import io.grpc.ChannelCredentials;
import io.grpc.TlsChannelCredentials;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.PrivateKey;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.List;
import javax.net.ssl.KeyManager;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509ExtendedTrustManager;

/**
 * The certificate and key of a process, and the authorities that it trusts.
 *
 * @param chain the process's certificate, followed by any intermediate certificates
 */
public record TlsMaterial(List<X509Certificate> chain, PrivateKey key, List<X509Certificate> authorities) {
    /** @throws IllegalArgumentException if the certificate has no identity, or the key belongs to another certificate */
    public TlsMaterial {
        chain = List.copyOf(chain);
        authorities = List.copyOf(authorities);
        if (chain.isEmpty() || authorities.isEmpty()) {
            throw new IllegalArgumentException("a certificate and at least one authority are required");
        }
        identityOf(chain);
        if (!Pem.isKeyPair(key, chain.get(0).getPublicKey())) {
            throw new IllegalArgumentException("the key does not match the certificate");
        }
    }

    /** Returns the identity of this process. */
    public String identity() {
        return identityOf(chain);
    }

    private static String identityOf(List<X509Certificate> chain) {
        try {
            return CertificateIdentity.of(chain.get(0));
        } catch (CertificateException e) {
            throw new IllegalArgumentException(e.getMessage(), e);
        }
    }

    /**
     * Returns credentials for connections to nodes. The host name alone does not identify a node: the same authority
     * certifies services, which may run on a node's host.
     */
    public ChannelCredentials credentials() {
        X509ExtendedTrustManager chains = trustManager();
        return TlsChannelCredentials.newBuilder()
                .keyManager(keyManager())
                .trustManager(
                        new IdentityTrustManager(() -> chains, peer -> CertificateIdentity.requireNode(peer.get(0))))
                .build();
    }

    /** Returns a key manager that presents the certificate. */
    public KeyManager keyManager() {
        try {
            char[] password = {};
            // JKS protects the key cheaply. PKCS#12 would derive a key in 10,000 rounds for each connection.
            KeyStore store = emptyStore("JKS");
            store.setKeyEntry("own", key, password, chain.toArray(X509Certificate[]::new));
            KeyManagerFactory factory = KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
            factory.init(store, password);
            return factory.getKeyManagers()[0];
        } catch (GeneralSecurityException | IOException e) {
            throw new IllegalStateException("Cannot create a key manager for " + identity() + ".", e);
        }
    }

    /** Returns a trust manager that accepts every valid certificate of the authorities, whatever its identity. */
    public X509ExtendedTrustManager trustManager() {
        try {
            KeyStore store = emptyStore(KeyStore.getDefaultType());
            for (X509Certificate authority : authorities) {
                store.setCertificateEntry(Integer.toString(store.size()), authority);
            }
            TrustManagerFactory factory = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
            factory.init(store);
            return (X509ExtendedTrustManager) factory.getTrustManagers()[0];
        } catch (GeneralSecurityException | IOException e) {
            throw new IllegalStateException("Cannot create a trust manager for " + identity() + ".", e);
        }
    }

    private static KeyStore emptyStore(String type) throws GeneralSecurityException, IOException {
        KeyStore store = KeyStore.getInstance(type);
        store.load(null, null);
        return store;
    }

    /** Omits the key. */
    @Override
    public String toString() {
        return "TlsMaterial[" + identity() + "]";
    }
}
