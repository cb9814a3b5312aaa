package dev.assent.samples.demo;

import dev.assent.samples.shop.ShopProcess;
import dev.assent.sdk.Assent;
import dev.assent.sdk.AssentBuilder;
import dev.assent.testkit.ClusterCertificates;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/**
 * The certificates of the nodes, the three services and their clients.
 *
 * @param certificates empty if the run uses no TLS
 */
public record ShopSecurity(Optional<ClusterCertificates> certificates) {
    /** The service name of the processes that begin transactions. It serves no resource. */
    public static final String CLIENT = "client";

    /** Generates all certificates in a subdirectory if TLS is on. */
    public static ShopSecurity create(boolean usesTls, Path directory) {
        if (!usesTls) {
            return new ShopSecurity(Optional.empty());
        }
        ClusterCertificates certificates = new ClusterCertificates(directory.resolve("certs"));
        ShopProcesses.SERVICES.forEach(service -> certificates.issueService(service, service + "-db"));

        return new ShopSecurity(Optional.of(certificates));
    }

    /** Returns the certificate directory of a service, or empty without TLS. */
    public Optional<Path> directory(String service) {
        return certificates.map(it -> it.store().directory("service/" + service));
    }

    /** Returns the JVM options that give a child process the certificate of a service. */
    public List<String> jvmOptions(String service) {
        return directory(service).map(it -> "-D" + ShopProcess.CERTIFICATES + "=" + it).stream()
                .toList();
    }

    /** Connects a client, with the certificate in the directory if there is one. */
    public static Assent connect(String coordinators, Optional<Path> certificate) {
        AssentBuilder builder = Assent.builder(CLIENT).coordinators(coordinators);
        certificate.ifPresent(builder::tls);
        return builder.start();
    }
}
