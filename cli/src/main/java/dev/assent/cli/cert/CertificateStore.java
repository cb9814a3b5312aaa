package dev.assent.cli.cert;

import dev.assent.api.ResourceName;
import dev.assent.cli.EmptyDirectory;
import dev.assent.proto.tls.Pem;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.security.KeyPair;
import java.security.PublicKey;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * A directory with a certificate authority, the certificates that it has issued, and their grants.
 *
 * <pre>
 * access.yaml                    the grants and the revoked serial numbers
 * authority/ca.crt, ca.key       the authority
 * authority/issued/SERIAL.crt    every certificate ever issued, so that a revocation covers renewed ones too
 * node/ID, service/NAME, user/NAME    ca.crt, tls.crt and tls.key of one holder
 * </pre>
 *
 * <p>Every file is replaced atomically and is readable only by its owner. A holder's directory appears last, so an
 * interrupted operation can be repeated. A key is never overwritten. Changes take a file lock against other processes.
 * Thread-safe.
 */
public final class CertificateStore {
    /** The default validity of a certificate, in days. */
    public static final int DEFAULT_DAYS = 365;

    static final List<String> USER_ROLES = List.of("viewer", "operator", "admin");

    private static final Pattern NAME = Pattern.compile("[a-z0-9]([a-z0-9._-]{0,61}[a-z0-9])?");
    private static final String SCHEME = "spiffe://";

    private final Path root;
    private final CertificateAuthority authority;
    private final String domain;
    private final Duration validity;

    private CertificateStore(Path root, CertificateAuthority authority, Duration validity) {
        this.root = root;
        this.authority = authority;
        this.domain = new IssuedCertificate(authority.certificate()).identity().replace(SCHEME, "");
        this.validity = validity;
    }

    /**
     * Creates an authority, and an access file that grants the node role to its node certificates.
     *
     * @param domain the trust domain of all identities, usually the cluster's name
     * @throws IllegalArgumentException if the domain is invalid or the directory is not empty
     */
    public static CertificateStore create(Path root, String domain) throws IOException {
        checkName(domain);
        if (!EmptyDirectory.createAndCheckEmpty(root)) {
            throw new IllegalArgumentException(root + " is not empty, and keys are never overwritten");
        }
        CertificateAuthority authority = CertificateAuthority.generate(domain, Instant.now());
        CertificateStore store = new CertificateStore(root, authority, Duration.ofDays(DEFAULT_DAYS));
        Files.createDirectory(root.resolve("authority"));
        Files.createDirectory(store.issuedDirectory());
        write(root.resolve("authority/ca.key"), CertificateAuthority.pem(authority.key()));
        write(root.resolve("authority/ca.crt"), CertificateAuthority.pem(authority.certificate()));
        AccessEditor access = new AccessEditor();
        access.grant(store.identity("node/*"), "node", List.of());
        write(store.accessFile(), access.text());
        return store;
    }

    /**
     * Opens a directory that {@link #create} has written.
     *
     * @throws IOException if the authority's files are missing or invalid
     */
    public static CertificateStore open(Path root) throws IOException {
        CertificateAuthority authority = new CertificateAuthority(
                Pem.certificates(root.resolve("authority/ca.crt")).get(0), Pem.key(root.resolve("authority/ca.key")));
        return new CertificateStore(root, authority, Duration.ofDays(DEFAULT_DAYS));
    }

    /** Returns a view of the same directory that issues certificates with another validity. */
    public CertificateStore withValidity(Duration other) {
        return new CertificateStore(root, authority, other);
    }

    /** Returns the authority. */
    public CertificateAuthority authority() {
        return authority;
    }

    /** Returns the path of {@code access.yaml}. */
    public Path accessFile() {
        return root.resolve("access.yaml");
    }

    /** Returns the directory of a holder such as {@code service/payments}, whether or not it exists. */
    public Path directory(String holder) {
        String[] parts = holder.split("/", -1);
        if (parts.length != 2 || !List.of("node", "service", "user").contains(parts[0])) {
            throw new IllegalArgumentException("'" + holder + "' is not node/ID, service/NAME or user/NAME");
        }
        return root.resolve(parts[0]).resolve(checkName(parts[1]));
    }

    /** Returns the identity of a holder such as {@code service/payments}. */
    public String identity(String holder) {
        return SCHEME + domain + "/" + holder;
    }

    /**
     * Issues a node's certificate, and returns its directory. The directory also has a link to the access file.
     *
     * @param hosts the DNS names and IP addresses at which clients and other nodes reach the node
     * @throws IllegalArgumentException if the node already has a key
     */
    public Path issueNode(String id, List<String> hosts) throws IOException {
        return issue("node/" + id, hosts, "node", List.of());
    }

    /**
     * Issues a service's certificate, grants it the resources, and returns its directory.
     *
     * @throws IllegalArgumentException if a name is invalid or the service already has a key
     */
    public Path issueService(String name, List<String> serves) throws IOException {
        serves.forEach(ResourceName::new);
        return issue("service/" + name, List.of(), "service", serves);
    }

    /**
     * Issues a user's certificate, grants it the role, and returns its directory.
     *
     * @param role {@code viewer}, {@code operator} or {@code admin}
     * @throws IllegalArgumentException if the name or the role is invalid, or the user already has a key
     */
    public Path issueUser(String name, String role) throws IOException {
        if (!USER_ROLES.contains(role)) {
            throw new IllegalArgumentException("the role must be one of " + USER_ROLES + ", not '" + role + "'");
        }
        return issue("user/" + name, List.of(), role, List.of());
    }

    private Path issue(String holder, List<String> hosts, String role, List<String> serves) throws IOException {
        Path directory = directory(holder);
        return locked(access -> {
            if (Files.exists(directory)) {
                throw new IllegalArgumentException(
                        directory + " exists, and keys are never overwritten; renew or revoke the certificate");
            }
            KeyPair pair = CertificateAuthority.newKeyPair();
            Path draft = Files.createTempDirectory(Files.createDirectories(directory.getParent()), ".new-");
            write(draft.resolve("ca.crt"), CertificateAuthority.pem(authority.certificate()));
            write(draft.resolve("tls.key"), CertificateAuthority.pem(pair.getPrivate()));
            sign(holder, hosts, pair.getPublic(), draft);
            if (role.equals("node")) {
                Files.createSymbolicLink(draft.resolve("access.yaml"), directory.relativize(accessFile()));
            } else {
                access.grant(identity(holder), role, serves);
                write(accessFile(), access.text());
            }
            return Files.move(draft, directory, StandardCopyOption.ATOMIC_MOVE);
        });
    }

    /**
     * Replaces a holder's {@code tls.crt} with a new certificate for the same key. One file changes, so a process that
     * reloads it never sees a mismatched pair. The previous certificate stays valid until it expires.
     *
     * @throws IllegalArgumentException if the holder has no certificate that is not revoked
     */
    public IssuedCertificate renew(String holder) throws IOException {
        Path directory = directory(holder);
        return locked(access -> {
            IssuedCertificate current = current(holder);
            if (access.isRevoked(current)) {
                throw new IllegalArgumentException("the certificate of " + holder + " is revoked");
            }
            return sign(holder, current.hosts(), current.certificate().getPublicKey(), directory);
        });
    }

    /**
     * Revokes every certificate of a holder and removes its grant. Moves its directory to {@code authority/revoked}, so
     * that the holder can be issued a new key.
     *
     * @return the revoked certificates
     * @throws IllegalArgumentException if the holder has never had a certificate
     */
    public List<IssuedCertificate> revoke(String holder) throws IOException {
        Path directory = directory(holder);
        return locked(access -> {
            List<IssuedCertificate> all = issued().stream()
                    .filter(certificate -> certificate.holder().equals(holder))
                    .toList();
            if (all.isEmpty()) {
                throw new IllegalArgumentException("no certificate was issued to " + holder);
            }
            all.forEach(access::revoke);
            write(accessFile(), access.text());
            // A node's directory stays, because it may hold the node's configuration and data.
            if (Files.exists(directory) && !holder.startsWith("node/")) {
                Path revoked = Files.createDirectories(root.resolve("authority/revoked"));
                Files.move(directory, Files.createTempDirectory(revoked, null).resolve(directory.getFileName()));
            }
            return all;
        });
    }

    /** Returns every certificate that was issued, ordered by holder and then by expiry. */
    public List<IssuedCertificate> issued() throws IOException {
        List<IssuedCertificate> all = new ArrayList<>();
        try (Stream<Path> files = Files.list(issuedDirectory())) {
            for (Path file : files.filter(it -> it.toString().endsWith(".crt")).toList()) {
                all.add(new IssuedCertificate(Pem.certificates(file).get(0)));
            }
        }
        all.sort(Comparator.comparing(IssuedCertificate::holder).thenComparing(IssuedCertificate::expiry));
        return all;
    }

    /** Returns the certificate in a holder's directory, after checking that this authority issued it to that holder. */
    IssuedCertificate current(String holder) throws IOException {
        Path file = directory(holder).resolve("tls.crt");
        if (!Files.exists(file)) {
            throw new IllegalArgumentException(file + " does not exist");
        }
        IssuedCertificate current = new IssuedCertificate(Pem.certificates(file).get(0));
        if (!current.holder().equals(holder) || !issued().contains(current)) {
            throw new IllegalArgumentException("this authority did not issue " + file + " to " + holder);
        }
        return current;
    }

    private IssuedCertificate sign(String holder, List<String> hosts, PublicKey key, Path directory)
            throws IOException {
        X509Certificate signed = authority.issue(identity(holder), hosts, key, Instant.now(), validity);
        String text = CertificateAuthority.pem(signed);
        // Record the certificate before it can be used, or a revocation could miss it.
        write(issuedDirectory().resolve(signed.getSerialNumber().toString(16) + ".crt"), text);
        write(directory.resolve("tls.crt"), text);
        return new IssuedCertificate(signed);
    }

    private Path issuedDirectory() {
        return root.resolve("authority/issued");
    }

    private interface Change<T> {
        T apply(AccessEditor access) throws IOException;
    }

    private <T> T locked(Change<T> change) throws IOException {
        // A file lock belongs to the whole process, so threads need a lock of their own.
        synchronized (CertificateStore.class) {
            try (FileChannel lock = FileChannel.open(
                    root.resolve("authority/lock"), StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
                lock.lock();
                return change.apply(AccessEditor.read(accessFile()));
            }
        }
    }

    /** Replaces a file atomically. The new file has mode 0600 from the start, like every temporary file. */
    static void write(Path file, String text) throws IOException {
        Path draft = Files.createTempFile(file.toAbsolutePath().getParent(), ".new-", null);
        Files.writeString(draft, text, StandardOpenOption.WRITE, StandardOpenOption.DSYNC);
        Files.move(draft, file, StandardCopyOption.ATOMIC_MOVE);
    }

    static String checkName(String name) {
        if (!NAME.matcher(name).matches()) {
            throw new IllegalArgumentException(
                    "'" + name + "' is not 1 to 63 characters of a-z, 0-9 and inner dots, dashes and underscores");
        }
        return name;
    }
}
