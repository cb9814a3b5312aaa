package dev.assent.cli.cert;

import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.Collection;
import java.util.HexFormat;
import java.util.List;
import java.util.Set;
import org.bouncycastle.asn1.x509.GeneralName;

/** A certificate that a {@link CertificateAuthority} has signed. */
public record IssuedCertificate(X509Certificate certificate) {
    /** Returns the holder's URI, such as {@code spiffe://shop/service/payments}. */
    public String identity() {
        return names(Set.of(GeneralName.uniformResourceIdentifier)).stream()
                .findFirst()
                .orElse("");
    }

    /** Returns the identity without its trust domain, such as {@code service/payments}. */
    public String holder() {
        return identity().replaceFirst("^spiffe://[^/]*/", "");
    }

    /** Returns the serial number as {@code access.yaml} lists it, such as {@code 5f:02:9c}. */
    public String serial() {
        return HexFormat.ofDelimiter(":")
                .formatHex(certificate.getSerialNumber().toByteArray());
    }

    /** Returns the end of the validity period. */
    public Instant expiry() {
        return certificate.getNotAfter().toInstant();
    }

    List<String> hosts() {
        return names(Set.of(GeneralName.dNSName, GeneralName.iPAddress));
    }

    private List<String> names(Set<Integer> types) {
        try {
            Collection<List<?>> names = certificate.getSubjectAlternativeNames();
            return names == null
                    ? List.of()
                    : names.stream()
                            .filter(name -> types.contains((Integer) name.get(0)))
                            .map(name -> String.valueOf(name.get(1)))
                            .toList();
        } catch (CertificateParsingException e) {
            throw new IllegalArgumentException("Cannot read the names of the certificate " + serial() + ".", e);
        }
    }
}
