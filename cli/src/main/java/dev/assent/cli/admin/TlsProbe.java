package dev.assent.cli.admin;

import dev.assent.proto.tls.CertificateIdentity;
import dev.assent.proto.tls.IdentityTrustManager;
import dev.assent.proto.tls.TlsMaterial;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.security.GeneralSecurityException;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.NoSuchElementException;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.TrustManager;
import javax.net.ssl.X509ExtendedTrustManager;

/** Finds out why a connection failed, with one TLS handshake of its own. gRPC reports only that it was closed. */
final class TlsProbe {
    private static final int TIMEOUT_MILLIS = 3_000;

    /** The kinds of failure. The error message contains the name, to search for. */
    enum Failure {
        TLS_REQUIRED(
                "The node requires TLS, but this command has no certificate",
                "Pass your certificate with --certs DIR."),
        NODE_WITHOUT_TLS("The node does not use TLS", "Remove --certs and ASSENT_CERTS, or check the address."),
        NODE_NOT_TRUSTED(
                "The node's certificate is not trusted",
                "Check that ca.crt is this cluster's authority, and use a host name from the node's certificate."),
        CERTIFICATE_REJECTED(
                "The node rejected your certificate",
                "Check that it has not expired, and that an authority in the node's tls.authorities issued it.");

        private final String cause;
        private final String remedy;

        Failure(String cause, String remedy) {
            this.cause = cause;
            this.remedy = remedy;
        }

        String cause() {
            return cause;
        }

        String remedy() {
            return remedy;
        }
    }

    /** @param detail the message of the TLS library; may be empty */
    record Finding(Failure failure, String detail) {}

    private final Optional<TlsMaterial> own;
    private final AtomicBoolean hasServerCertificate = new AtomicBoolean();
    private final AtomicBoolean isServerTrusted = new AtomicBoolean();

    private TlsProbe(Optional<TlsMaterial> own) {
        this.own = own;
    }

    /** Returns the TLS failure at a valid {@code host:port}, or empty if TLS is not the cause. */
    static Optional<Finding> of(String address, Optional<TlsMaterial> own) {
        int colon = address.lastIndexOf(':');
        String host = address.substring(0, colon).replaceAll("[\\[\\]]", "");
        try (Socket plain = new Socket()) {
            plain.connect(new InetSocketAddress(host, Integer.parseInt(address.substring(colon + 1))), TIMEOUT_MILLIS);
            plain.setSoTimeout(TIMEOUT_MILLIS);
            return new TlsProbe(own).handshake(plain, host);
        } catch (IOException | GeneralSecurityException | IllegalArgumentException notAboutTls) {
            return Optional.empty();
        }
    }

    private Optional<Finding> handshake(Socket plain, String host) throws GeneralSecurityException {
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(
                own.stream().map(TlsMaterial::keyManager).toArray(KeyManager[]::new),
                new TrustManager[] {new IdentityTrustManager(this::chains, chain -> checkNode(chain.get(0)))},
                null);
        try (SSLSocket tls = (SSLSocket) context.getSocketFactory().createSocket(plain, host, plain.getPort(), true)) {
            SSLParameters parameters = tls.getSSLParameters();
            parameters.setApplicationProtocols(new String[] {"h2"});
            parameters.setEndpointIdentificationAlgorithm("HTTPS");
            tls.setSSLParameters(parameters);
            tls.startHandshake();
            // In TLS 1.3, the server checks the client's certificate after the client has finished its handshake.
            return tls.getInputStream().read() >= 0 ? Optional.empty() : finding("");
        } catch (SocketTimeoutException silent) {
            return Optional.empty();
        } catch (IOException | NoSuchElementException e) {
            return finding(String.valueOf(e.getMessage()));
        }
    }

    private Optional<Finding> finding(String detail) {
        if (own.isEmpty()) {
            return hasServerCertificate.get() ? Optional.of(new Finding(Failure.TLS_REQUIRED, "")) : Optional.empty();
        } else if (!hasServerCertificate.get()) {
            return Optional.of(new Finding(Failure.NODE_WITHOUT_TLS, ""));
        }
        return Optional.of(
                new Finding(isServerTrusted.get() ? Failure.CERTIFICATE_REJECTED : Failure.NODE_NOT_TRUSTED, detail));
    }

    /** Runs when the server has presented a certificate. Without authorities, it ends the handshake. */
    private X509ExtendedTrustManager chains() {
        hasServerCertificate.set(true);
        return own.orElseThrow().trustManager();
    }

    private void checkNode(X509Certificate server) throws CertificateException {
        CertificateIdentity.requireNode(server);
        isServerTrusted.set(true);
    }
}
