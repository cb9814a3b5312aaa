package dev.assent.proto.tls;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.Signature;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.security.spec.InvalidKeySpecException;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.Arrays;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Reads certificates and keys from PEM files (RFC 7468), with readable error messages. Stateless. */
public final class Pem {
    private static final int MAX_BYTES = 1 << 20;

    /** The signature algorithm for each key type, used to check that a key pair matches. */
    private static final Map<String, String> SIGNATURES = Map.of("RSA", "SHA256withRSA", "EC", "SHA256withECDSA");

    private static final Pattern KEY =
            Pattern.compile("-----BEGIN (RSA |EC |)PRIVATE KEY-----([A-Za-z0-9+/=\\s]+)-----END");
    private static final int SEQUENCE = 0x30;
    private static final int OCTET_STRING = 0x04;
    private static final byte[] VERSION_0 = HexFormat.of().parseHex("020100");
    private static final byte[] RSA_ALGORITHM = HexFormat.of().parseHex("300d06092a864886f70d0101010500");
    private static final byte[] EC_KEY_TYPE = HexFormat.of().parseHex("06072a8648ce3d0201");

    private Pem() {}

    /**
     * Returns all certificates in the file, in order.
     *
     * @throws PemException if the file has no certificate or an invalid certificate
     */
    public static List<X509Certificate> certificates(Path file) throws PemException {
        byte[] text = bytes(file);
        if (!containsBlock(text, "CERTIFICATE")) {
            throw new PemException(file, "the file contains no certificate");
        }
        try {
            return CertificateFactory.getInstance("X.509").generateCertificates(new ByteArrayInputStream(text)).stream()
                    .map(X509Certificate.class::cast)
                    .toList();
        } catch (CertificateException e) {
            throw new PemException(file, "cannot parse a certificate: " + e.getMessage(), e);
        }
    }

    /**
     * Returns the private key in the file, which may be in PKCS#8, PKCS#1 (RSA) or SEC1 (EC) format.
     *
     * @throws PemException if the file has no readable key
     */
    public static PrivateKey key(Path file) throws PemException {
        Matcher block = KEY.matcher(new String(bytes(file), StandardCharsets.ISO_8859_1));
        if (!block.find()) {
            throw new PemException(file, "the file contains no unencrypted private key");
        }
        try {
            byte[] der = Base64.getMimeDecoder().decode(block.group(2));
            byte[] pkcs8 = switch (block.group(1)) {
                case "RSA " -> pkcs8(RSA_ALGORITHM, der);
                case "EC " -> pkcs8(element(SEQUENCE, EC_KEY_TYPE, curveOf(der)), der);
                default -> der;
            };
            return parsePkcs8(pkcs8);
        } catch (GeneralSecurityException | IllegalArgumentException | IndexOutOfBoundsException e) {
            throw new PemException(file, "cannot parse the key as an RSA or EC key", e);
        }
    }

    private static PrivateKey parsePkcs8(byte[] der) throws GeneralSecurityException {
        try {
            return KeyFactory.getInstance("EC").generatePrivate(new PKCS8EncodedKeySpec(der));
        } catch (InvalidKeySpecException notEc) {
            return KeyFactory.getInstance("RSA").generatePrivate(new PKCS8EncodedKeySpec(der));
        }
    }

    /** Wraps a key in a PrivateKeyInfo (RFC 5208), the only format that the JDK reads. */
    private static byte[] pkcs8(byte[] algorithm, byte[] key) {
        return element(SEQUENCE, VERSION_0, algorithm, element(OCTET_STRING, key));
    }

    /** Returns the curve of an ECPrivateKey (RFC 5915), which follows the version and the key. */
    private static byte[] curveOf(byte[] der) {
        int version = 2 + (der[1] < 0 ? der[1] & 0x7f : 0);
        int key = version + 2 + der[version + 1];
        int parameters = key + 2 + der[key + 1];
        return Arrays.copyOfRange(der, parameters + 2, parameters + 2 + der[parameters + 1]);
    }

    /** Encodes a DER element of less than 64 KiB. */
    private static byte[] element(int tag, byte[]... parts) {
        int length = Stream.of(parts).mapToInt(part -> part.length).sum();
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        out.write(tag);
        if (length > 0xff) {
            out.write(0x82);
            out.write(length >> 8);
        } else if (length > 0x7f) {
            out.write(0x81);
        }
        out.write(length);
        Stream.of(parts).forEach(out::writeBytes);
        return out.toByteArray();
    }

    /** Returns whether the public key verifies a signature made with the private key. */
    public static boolean isKeyPair(PrivateKey key, PublicKey certified) {
        String algorithm = SIGNATURES.get(certified.getAlgorithm());
        if (algorithm == null) {
            // Unknown key type: the first handshake will detect a mismatch.
            return true;
        }
        byte[] text = {1, 2, 3};
        try {
            Signature signing = Signature.getInstance(algorithm);
            signing.initSign(key);
            signing.update(text);
            byte[] signature = signing.sign();
            Signature verifying = Signature.getInstance(algorithm);
            verifying.initVerify(certified);
            verifying.update(text);
            return verifying.verify(signature);
        } catch (GeneralSecurityException e) {
            return false;
        }
    }

    private static boolean containsBlock(byte[] text, String label) {
        return new String(text, StandardCharsets.ISO_8859_1).contains("-----BEGIN " + label + "-----");
    }

    private static byte[] bytes(Path file) throws PemException {
        try {
            if (Files.isDirectory(file)) {
                throw new PemException(file, "is a directory");
            } else if (Files.size(file) > MAX_BYTES) {
                throw new PemException(file, "larger than " + MAX_BYTES + " bytes");
            }
            return Files.readAllBytes(file);
        } catch (PemException e) {
            throw e;
        } catch (NoSuchFileException e) {
            throw new PemException(file, "no such file", e);
        } catch (AccessDeniedException e) {
            throw new PemException(file, "permission denied", e);
        } catch (IOException e) {
            throw new PemException(file, "cannot be read: " + e.getMessage(), e);
        }
    }
}
