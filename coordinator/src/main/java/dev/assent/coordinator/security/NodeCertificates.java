package dev.assent.coordinator.security;

import dev.assent.coordinator.config.AccessPolicy;
import dev.assent.coordinator.config.InvalidConfigException;
import dev.assent.coordinator.config.TlsSettings;
import dev.assent.proto.net.ConnectionAdmission;
import dev.assent.proto.tls.CertificateIdentity;
import dev.assent.proto.tls.IdentityTrustManager;
import dev.assent.proto.tls.TlsMaterial;
import dev.assent.protocol.access.Caller;
import dev.assent.protocol.access.Role;
import io.grpc.ServerCredentials;
import io.grpc.TlsServerCredentials;
import io.grpc.util.AdvancedTlsX509KeyManager;
import java.io.IOException;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;
import javax.net.ssl.TrustManager;
import javax.net.ssl.X509ExtendedTrustManager;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Holds a node's certificate, its trusted authorities and its access file, and authenticates connections with them.
 *
 * <p>Reloads the files every two seconds, and then closes each watched connection that has lost part of its grant, its
 * authority or its validity. An invalid or incomplete change is logged and ignored. Thread-safe.
 */
public final class NodeCertificates implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(NodeCertificates.class);
    private static final long RELOAD_INTERVAL_SECONDS = 2;
    private static final Duration DENIAL_LOG_INTERVAL = Duration.ofSeconds(10);
    private static final String VERDICT = "dev.assent.verdict";

    private final TlsSettings settings;
    private final AdvancedTlsX509KeyManager keyManager = new AdvancedTlsX509KeyManager();
    private final List<ConnectionAdmission> ports = new CopyOnWriteArrayList<>();
    private final AtomicLong denials = new AtomicLong();
    private final ScheduledExecutorService reloader = Executors.newSingleThreadScheduledExecutor(work -> {
        Thread thread = new Thread(work, "assent-certificates");
        thread.setDaemon(true);
        return thread;
    });
    private volatile Instant denialLogged = Instant.MIN;
    // Written by the reloader only.
    private volatile Loaded loaded;
    private List<String> loggedErrors = List.of();
    private Instant warned = Instant.MIN;

    /** The contents of the files. */
    private record Loaded(TlsMaterial material, X509ExtendedTrustManager chains, AccessPolicy access) {}

    /**
     * The cached authentication of a connection. Path validation is expensive, and the peer controls the chain.
     *
     * @param basis the files that produced the result
     * @param caller the last grant; null if the connection never had one
     * @param denial empty if the connection has access. The denial of a connection that had a grant is permanent
     */
    private record Verdict(
            Loaded basis, Instant validUntil, @Nullable Caller caller, String denial) {}

    private NodeCertificates(TlsSettings settings, TlsMaterial material, AccessPolicy access) {
        this.settings = settings;
        this.loaded = use(material, access);
    }

    /**
     * Loads the files and keeps reloading them until closed.
     *
     * @throws IOException if a file is unreadable or invalid
     */
    public static NodeCertificates open(TlsSettings settings) throws IOException {
        try {
            NodeCertificates opened =
                    new NodeCertificates(settings, settings.files().read(), AccessPolicy.read(settings.access()));
            var unused = opened.reloader.scheduleWithFixedDelay(
                    opened::refresh, RELOAD_INTERVAL_SECONDS, RELOAD_INTERVAL_SECONDS, TimeUnit.SECONDS);
            return opened;
        } catch (InvalidConfigException e) {
            throw new IOException(e.getMessage(), e);
        }
    }

    /**
     * Returns the credentials for the client port. The handshake requires only a valid chain, so that a caller without a
     * grant receives an error that it can act on.
     */
    public ServerCredentials server() {
        return TlsServerCredentials.newBuilder()
                .keyManager(keyManager)
                .trustManager(new IdentityTrustManager(() -> loaded.chains(), chain -> {}))
                .clientAuth(TlsServerCredentials.ClientAuth.REQUIRE)
                .build();
    }

    /** Returns the key manager with this node's certificate. */
    public KeyManager keyManager() {
        return keyManager;
    }

    /** Returns a trust manager that accepts only nodes, as clients and as servers. */
    public TrustManager nodes() {
        return new IdentityTrustManager(() -> loaded.chains(), chain -> {
            Caller peer = callerOf(chain, loaded.access());
            if (peer.role() != Role.NODE) {
                throw new CertificateException(peer.identity() + " is not a node");
            }
        });
    }

    /** Returns this node's current certificate. */
    public X509Certificate certificate() {
        return loaded.material().chain().get(0);
    }

    /** Returns the checksum of the access file that is in force. */
    public String accessHash() {
        return loaded.access().hash();
    }

    /** Returns the number of denied calls since the node started. */
    public long denials() {
        return denials.get();
    }

    /** Counts a denied call. Logs at most one in ten seconds, because the caller chooses how many there are. */
    public void denied(String call, String identity, String reason) {
        long total = denials.incrementAndGet();
        Instant now = Instant.now();
        if (denialLogged.isBefore(now.minus(DENIAL_LOG_INTERVAL))) {
            denialLogged = now;
            LOG.warn(
                    "Denied a call: call={}, identity={}, cause={}, deniedSinceStart={}",
                    call,
                    identity,
                    reason,
                    total);
        }
    }

    /**
     * Returns the peer of a connection with its current grant.
     *
     * @throws CertificateException if the peer has no access, or has lost some since it connected; the message is safe
     *     to log and to send to the peer
     */
    public Caller authenticate(SSLSession connection) throws CertificateException {
        Loaded current = loaded;
        Verdict verdict;
        // Without the lock, a slow thread could replace a denial with the result for older files.
        synchronized (connection) {
            verdict = (Verdict) connection.getValue(VERDICT);
            if (verdict == null
                    || (verdict.basis() != current
                            && (verdict.caller() == null || verdict.denial().isEmpty()))) {
                verdict = judge(connection, loaded, verdict == null ? null : verdict.caller());
                connection.putValue(VERDICT, verdict);
            }
        }
        Caller caller = verdict.caller();
        if (caller == null || !verdict.denial().isEmpty()) {
            throw new CertificateException(verdict.denial());
        } else if (Instant.now().isAfter(verdict.validUntil())) {
            throw new CertificateException(
                    "the certificate of " + caller.identity() + " expired at " + verdict.validUntil());
        }
        return caller;
    }

    private static Verdict judge(SSLSession connection, Loaded basis, @Nullable Caller earlier) {
        try {
            List<X509Certificate> chain = Stream.of(connection.getPeerCertificates())
                    .map(X509Certificate.class::cast)
                    .toList();
            Caller caller = callerOf(chain, basis.access());
            if (!isTrusted(chain, basis)) {
                throw new CertificateException("the certificate of " + caller.identity() + " is no longer trusted");
            } else if (earlier != null && !caller.includes(earlier)) {
                throw new CertificateException("the grant of " + caller.identity() + " was reduced; connect again");
            }
            Instant validUntil = chain.stream()
                    .map(certificate -> certificate.getNotAfter().toInstant())
                    .min(Comparator.naturalOrder())
                    .orElseThrow();
            return new Verdict(basis, validUntil, caller, "");
        } catch (SSLPeerUnverifiedException | CertificateException e) {
            return new Verdict(basis, Instant.MIN, earlier, String.valueOf(e.getMessage()));
        }
    }

    private static boolean isTrusted(List<X509Certificate> chain, Loaded basis) {
        try {
            basis.chains().checkClientTrusted(chain.toArray(X509Certificate[]::new), "UNKNOWN");
            return true;
        } catch (CertificateException e) {
            return false;
        }
    }

    private static Caller callerOf(List<X509Certificate> chain, AccessPolicy access) throws CertificateException {
        String identity = CertificateIdentity.of(chain.get(0));
        if (chain.stream().anyMatch(certificate -> access.revoked().contains(certificate.getSerialNumber()))) {
            throw new CertificateException("the certificate of " + identity + " is revoked");
        }
        return access.callerOf(identity)
                .orElseThrow(() -> new CertificateException(identity + " has no entry in the access file"));
    }

    /** Watches the connections of a port, and closes each once its peer has lost access. */
    public void watch(ConnectionAdmission port) {
        ports.add(port);
    }

    private void refresh() {
        try {
            reload();
            warnOfExpiry(certificate(), Instant.now());
            ports.forEach(port -> port.closeIf(this::hasLostAccess));
        } catch (RuntimeException e) {
            // An uncaught exception would cancel the timer, and with it every later revocation.
            LOG.error("Could not check the certificates of open connections", e);
        }
    }

    private boolean hasLostAccess(SSLSession session) {
        try {
            Caller unused = authenticate(session);
            return false;
        } catch (CertificateException e) {
            denied("an open connection", "unknown", String.valueOf(e.getMessage()));
            return true;
        }
    }

    /** Reads each part on its own, so that a failed renewal does not hold back a revocation. */
    private void reload() {
        List<String> errors = new ArrayList<>();
        TlsMaterial material = loaded.material();
        AccessPolicy access = loaded.access();
        try {
            material = settings.files().read();
        } catch (IOException e) {
            errors.add(String.valueOf(e.getMessage()));
        }
        try {
            access = AccessPolicy.read(settings.access());
        } catch (InvalidConfigException e) {
            errors.addAll(e.errors());
        }
        if (!errors.isEmpty() && !errors.equals(loggedErrors)) {
            LOG.error("Could not reload a TLS file, keeping its previous contents: cause={}", errors);
        }
        loggedErrors = errors;
        if (!material.equals(loaded.material()) || !access.equals(loaded.access())) {
            loaded = use(material, access);
            LOG.info(
                    "Reloaded the TLS files: validUntil={}, accessHash={}",
                    certificate().getNotAfter().toInstant(),
                    access.hash());
        }
    }

    /** Warns once a day in the last fifth of the certificate's life. After expiry, connections of this node fail. */
    private void warnOfExpiry(X509Certificate certificate, Instant now) {
        Instant end = certificate.getNotAfter().toInstant();
        Duration life = Duration.between(certificate.getNotBefore().toInstant(), end);
        if (end.minus(life.dividedBy(5)).isBefore(now) && warned.isBefore(now.minus(Duration.ofDays(1)))) {
            warned = now;
            LOG.warn(
                    "The node certificate expires soon, renew it: file={}, validUntil={}",
                    settings.files().certificate(),
                    end);
        }
    }

    private Loaded use(TlsMaterial material, AccessPolicy access) {
        keyManager.updateIdentityCredentials(material.chain().toArray(X509Certificate[]::new), material.key());
        return new Loaded(material, material.trustManager(), access);
    }

    @Override
    public void close() {
        reloader.shutdownNow();
    }
}
