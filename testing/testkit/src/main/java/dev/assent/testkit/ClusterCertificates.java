package dev.assent.testkit;

import dev.assent.cli.cert.CertificateStore;
import dev.assent.coordinator.admin.client.AdminChannels;
import dev.assent.proto.tls.TlsFiles;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * The certificates of a test cluster with mutual TLS, as {@code ./assent cert} creates them. Issue the services'
 * certificates before the cluster starts, because nodes take a few seconds to reload the grants. Thread-safe.
 */
public final class ClusterCertificates {
    private final CertificateStore store;

    /**
     * Creates an authority for the trust domain {@code test}, and the certificates of the user {@code admin} and the service {@code client}.
     *
     * @param directory a directory that is empty or does not exist
     */
    public ClusterCertificates(Path directory) {
        store = unchecked(() -> CertificateStore.create(directory.toAbsolutePath(), "test"));
        unchecked(() -> store.issueUser("admin", "admin"));
        issueService("client");
    }

    /**
     * Issues a service's certificate and grants it the resources.
     *
     * @return the directory to pass to {@code AssentBuilder.tls}
     * @throws IllegalArgumentException if the service already has a certificate
     */
    public Path issueService(String name, String... resources) {
        return unchecked(() -> store.issueService(name, List.of(resources)));
    }

    /** Returns the directory of the administrator's certificate, for the option {@code --certs}. */
    public Path admin() {
        return store.directory("user/admin");
    }

    /** Returns the directory of a service without resources, which can begin transactions and query outcomes. */
    public Path client() {
        return store.directory("service/client");
    }

    /** Returns the store, which can also issue other certificates and revoke them. */
    public CertificateStore store() {
        return store;
    }

    /** Returns the files of a node on 127.0.0.1, and issues them on first use. */
    synchronized TlsFiles node(String id) {
        Path directory = store.directory("node/" + id);
        return TlsFiles.in(
                Files.exists(directory) ? directory : unchecked(() -> store.issueNode(id, List.of("127.0.0.1"))));
    }

    /** Returns the administrator's channels, or plaintext channels if there are no certificates. */
    static AdminChannels channels(Optional<ClusterCertificates> tls, Duration deadline) {
        return tls.map(it -> new AdminChannels(
                        deadline, unchecked(TlsFiles.in(it.admin())::read).credentials()))
                .orElseGet(() -> new AdminChannels(deadline));
    }

    private interface FileAccess<T> {
        T get() throws IOException;
    }

    private static <T> T unchecked(FileAccess<T> access) {
        try {
            return access.get();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
