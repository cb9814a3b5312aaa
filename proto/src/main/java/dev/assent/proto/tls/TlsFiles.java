package dev.assent.proto.tls;

import java.nio.file.Path;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.util.List;

/**
 * The PEM files with which a process authenticates itself and verifies its peers.
 *
 * @param certificate the process's certificate, followed by any intermediate certificates
 * @param key the certificate's unencrypted private key
 * @param authorities the trusted certificate authorities
 */
public record TlsFiles(Path certificate, Path key, Path authorities) implements TlsSource {
    /** Returns the files of a certificate directory, which has the layout of a Kubernetes TLS secret. */
    public static TlsFiles in(Path directory) {
        return new TlsFiles(directory.resolve("tls.crt"), directory.resolve("tls.key"), directory.resolve("ca.crt"));
    }

    @Override
    public TlsMaterial read() throws PemException {
        List<X509Certificate> chain = Pem.certificates(certificate);
        PrivateKey privateKey = Pem.key(key);
        List<X509Certificate> trusted = Pem.certificates(authorities);
        try {
            return new TlsMaterial(chain, privateKey, trusted);
        } catch (IllegalArgumentException e) {
            throw new PemException(certificate, String.valueOf(e.getMessage()), e);
        }
    }
}
