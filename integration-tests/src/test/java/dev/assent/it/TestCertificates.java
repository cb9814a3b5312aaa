package dev.assent.it;

import io.netty.pkitesting.CertificateBuilder;
import io.netty.pkitesting.X509Bundle;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.function.UnaryOperator;

/** A test certificate authority. It is independent of {@code assent cert}, like cert-manager or SPIRE. */
final class TestCertificates {
    private final X509Bundle authority;

    /** Generates a root authority. */
    TestCertificates(String name) throws Exception {
        this(authority(name).buildSelfSigned());
    }

    private TestCertificates(X509Bundle authority) {
        this.authority = authority;
    }

    private static CertificateBuilder authority(String name) {
        return new CertificateBuilder().ecp256().subject("CN=" + name).setIsCertificateAuthority(true);
    }

    /** Returns an intermediate authority that this one has signed. */
    TestCertificates intermediate(String name) throws Exception {
        return new TestCertificates(authority(name).buildIssuedBy(authority));
    }

    /** Returns the certificate of the root authority. */
    String root() {
        return authority.getRootCertificatePEM();
    }

    /** Writes a certificate directory for {@code spiffe://shop/PATH} at 127.0.0.1, and returns it. */
    Path issue(Path directory, String path) throws Exception {
        return issue(directory, path, UnaryOperator.identity());
    }

    Path issue(Path directory, String path, UnaryOperator<CertificateBuilder> change) throws Exception {
        X509Bundle signed = change.apply(new CertificateBuilder()
                        .ecp256()
                        .subject("CN=" + path)
                        .addSanUriName("spiffe://shop/" + path)
                        .addSanIpAddress("127.0.0.1"))
                .buildIssuedBy(authority);
        Files.createDirectories(directory);
        Files.writeString(directory.resolve("ca.crt"), root());
        Files.writeString(directory.resolve("tls.crt"), signed.getCertificatePathPEM());
        Files.writeString(directory.resolve("tls.key"), signed.getPrivateKeyPEM());
        return directory;
    }
}
