package dev.assent.proto.tls;

import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.Collection;
import java.util.List;
import java.util.regex.Pattern;

/**
 * Reads the identity of a certificate: its only subject alternative name of type URI, as in an X.509-SVID of SPIFFE.
 * Stateless.
 */
public final class CertificateIdentity {
    /** The maximum length of an identity, in characters. */
    public static final int MAX_LENGTH = 255;

    private static final Integer URI_NAME = 6;
    private static final int INSTANCE_ID_LENGTH = 12;

    /** Excludes escapes and dot segments, so that an identity has one spelling and is safe to log. */
    private static final Pattern SYNTAX =
            Pattern.compile("[a-z][a-z0-9+.-]*://[a-z0-9._-]+(/(?!\\.\\.?(/|$))[A-Za-z0-9._-]+)+");

    private static final Pattern NODE = Pattern.compile("[^/]+//[^/]+/node/.+");

    private CertificateIdentity() {}

    /**
     * Returns the identity, such as {@code spiffe://shop/service/payments}.
     *
     * @throws CertificateException if the certificate has no URI, several URIs or a malformed URI
     */
    public static String of(X509Certificate certificate) throws CertificateException {
        Collection<List<?>> names = certificate.getSubjectAlternativeNames();
        List<String> uris = names == null
                ? List.of()
                : names.stream()
                        .filter(name -> URI_NAME.equals(name.get(0)))
                        .map(name -> String.valueOf(name.get(1)))
                        .toList();
        if (uris.size() != 1) {
            throw new CertificateException("the certificate must have exactly one URI as a subject alternative name,"
                    + " such as spiffe://shop/service/payments, but has " + uris.size());
        } else if (!isValid(uris.get(0))) {
            throw new CertificateException(
                    "the certificate's URI must have the form spiffe://DOMAIN/PATH, with at most " + MAX_LENGTH
                            + " letters, digits, dots, dashes and underscores");
        }
        return uris.get(0);
    }

    /** Returns whether the text is a well-formed identity. */
    public static boolean isValid(String identity) {
        return identity.length() <= MAX_LENGTH && SYNTAX.matcher(identity).matches();
    }

    /** Returns whether the identity's path starts with {@code /node/}. Clients have no access file, and rely on this. */
    public static boolean isNode(String identity) {
        return NODE.matcher(identity).matches();
    }

    /**
     * Checks that a server is a node.
     *
     * @throws CertificateException if it is not
     */
    public static void requireNode(X509Certificate server) throws CertificateException {
        if (!isNode(of(server))) {
            throw new CertificateException("the server " + of(server) + " is not a node");
        }
    }

    /**
     * Derives the instance ID that the nonce proves for the identity: the last 12 base-36 digits of SHA-256 over the
     * identity, a zero byte and the nonce.
     */
    public static String instanceId(String identity, String nonce) {
        try {
            MessageDigest digest = MessageDigest.getInstance("SHA-256");
            byte[] hash = digest.digest((identity + "\0" + nonce).getBytes(StandardCharsets.UTF_8));
            String digits = "0".repeat(INSTANCE_ID_LENGTH) + new BigInteger(1, hash).toString(36);
            return digits.substring(digits.length() - INSTANCE_ID_LENGTH);
        } catch (NoSuchAlgorithmException e) {
            throw new AssertionError("Every Java runtime has SHA-256", e);
        }
    }
}
