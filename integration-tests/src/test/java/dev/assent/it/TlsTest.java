package dev.assent.it;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import dev.assent.api.Outcome;
import dev.assent.coordinator.config.InvalidConfigException;
import dev.assent.coordinator.config.NodeConfigLoader;
import dev.assent.proto.tls.TlsFiles;
import dev.assent.proto.tls.TlsMaterial;
import dev.assent.sdk.Assent;
import dev.assent.sdk.AssentBuilder;
import dev.assent.sdk.ConfigurationException;
import dev.assent.sdk.CoordinatorUnavailableException;
import dev.assent.sdk.Receipt;
import dev.assent.testkit.Await;
import io.grpc.ChannelCredentials;
import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.grpc.Server;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.TlsChannelCredentials;
import io.grpc.TlsServerCredentials;
import io.grpc.health.v1.HealthCheckRequest;
import io.grpc.health.v1.HealthGrpc;
import io.grpc.netty.shaded.io.grpc.netty.NettyServerBuilder;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.TrustManager;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** Tests a cluster with mutual TLS: clients need a certificate, and the certificate determines their permissions. */
@ExtendWith(TlsCluster.Shared.class)
class TlsTest {
    private static final Duration TIMEOUT = TlsCluster.TIMEOUT;

    private final TlsCluster cluster;
    private final HttpClient client = HttpClient.newHttpClient();

    @TempDir
    private Path directory;

    TlsTest(TlsCluster cluster) {
        this.cluster = cluster;
    }

    @Test
    void serviceWithACertificateCommits() throws Exception {
        try (Ledger ledger = new Ledger(directory, "ledger");
                Assent assent = cluster.service("orders")
                        .development(true)
                        .resource("orders-db", ledger.pool())
                        .start()) {
            Receipt<String> receipt = assent.transact(tx -> {
                Ledger.write(assent.dataSource("orders-db"), "paid");
                return "";
            });

            assertThat(ledger.committedIds()).contains("paid");
            assertThat(assent.outcome(receipt.xid())).contains(Outcome.COMMITTED);
        }
    }

    @Test
    void missingUntrustedOrUnlistedCertificateIsExplained() throws Exception {
        Path untrusted = new TestCertificates("other").issue(directory, "service/orders");
        Files.writeString(untrusted.resolve("ca.crt"), cluster.authority().root());

        assertExplained(Assent.builder("orders").coordinators(cluster.addresses()), "tls(…)");
        assertExplained(cluster.service("orders").tls(untrusted), "ssl exception");
        assertExplained(cluster.service("unlisted"), "spiffe://shop/service/unlisted has no entry in the access file");
    }

    private static void assertExplained(AssentBuilder builder, String explanation) {
        try (Assent assent = builder.beginTimeout(Duration.ofMillis(200)).start()) {
            Await.that(
                    "the error contains " + explanation,
                    TIMEOUT,
                    () -> catchThrowableOfType(CoordinatorUnavailableException.class, () -> assent.run(tx -> {}))
                            .toString()
                            .contains(explanation));
        }
    }

    // The authority also certifies services, and one may run on a node's host.
    @Test
    void clientRefusesAServerThatIsNotANode() throws Exception {
        TlsMaterial service =
                TlsFiles.in(cluster.certificates("service/orders")).read();
        Server impostor = NettyServerBuilder.forAddress(
                        new InetSocketAddress("127.0.0.1", 0),
                        TlsServerCredentials.newBuilder()
                                .keyManager(service.keyManager())
                                .build())
                .build()
                .start();
        try {
            assertThat(healthAt("127.0.0.1:" + impostor.getPort(), cluster.credentials("service/payments"))
                            .getCode())
                    .isEqualTo(Status.Code.UNAVAILABLE);
        } finally {
            impostor.shutdownNow();
        }
    }

    @Test
    void certificateWithTwoIdentitiesIsDenied() throws Exception {
        cluster.authority()
                .issue(directory, "service/orders", it -> it.addSanUriName(URI.create("spiffe://shop/user/admin")));
        ChannelCredentials ambiguous = TlsChannelCredentials.newBuilder()
                .keyManager(
                        directory.resolve("tls.crt").toFile(),
                        directory.resolve("tls.key").toFile())
                .trustManager(directory.resolve("ca.crt").toFile())
                .build();

        assertThat(healthAt(cluster.leader(), ambiguous).getCode()).isEqualTo(Status.Code.PERMISSION_DENIED);
    }

    // Kubernetes probes have no client certificate.
    @Test
    void readinessProbeNeedsNoCertificate() {
        HttpRequest probe = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + cluster.httpPort(1) + "/ready"))
                .build();

        Await.that(
                "the node is ready",
                TIMEOUT,
                () -> client.sendAsync(probe, HttpResponse.BodyHandlers.discarding())
                                .join()
                                .statusCode()
                        == 200);
    }

    @Test
    void metricsReportDenialsAndTheCertificate() throws Exception {
        String denied = "assent_node_refusals_total{reason=\"denied\"}";
        assertThat(metric("assent_node_certificate_left_ratio")).isStrictlyBetween(0.0, 1.0);

        double before = metric(denied);
        cluster.command("service/orders", "cluster", "status");
        Await.that("the denied call is counted", TIMEOUT, () -> metric(denied) > before);

        double calls = metric(denied);
        try (Ledger ledger = new Ledger(directory, "ledger");
                Assent impostor = cluster.service("orders")
                        .development(true)
                        .resource("payments-db", ledger.pool())
                        .start()) {
            Await.that("the denied streams are counted", TIMEOUT, () -> metric(denied) > calls);
        }
    }

    /** Returns the value of a series on the first node. */
    private double metric(String series) {
        HttpRequest scrape = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + cluster.httpPort(1) + "/metrics"))
                .build();
        return client.sendAsync(scrape, HttpResponse.BodyHandlers.ofString())
                .join()
                .body()
                .lines()
                .filter(line -> line.startsWith(series + " "))
                .mapToDouble(line -> Double.parseDouble(line.substring(series.length())))
                .findAny()
                .orElseThrow();
    }

    // Otherwise any client that may begin a transaction could write to the log.
    @Test
    void raftPortAcceptsOnlyNodes() {
        String raft = cluster.config(1).self().raftAddress();
        assertThat(healthAt(raft, cluster.credentials("node/node-2")).getCode()).isEqualTo(Status.Code.UNIMPLEMENTED);
        assertThat(List.of(
                        cluster.credentials("service/orders"),
                        cluster.credentials("user/admin"),
                        InsecureChannelCredentials.create()))
                .allSatisfy(other -> assertThat(healthAt(raft, other).getCode()).isEqualTo(Status.Code.UNAVAILABLE));
    }

    private static Status healthAt(String address, ChannelCredentials credentials) {
        ManagedChannel channel = Grpc.newChannelBuilder(address, credentials).build();
        try {
            HealthGrpc.newBlockingStub(channel)
                    .withDeadlineAfter(TIMEOUT.toSeconds(), TimeUnit.SECONDS)
                    .check(HealthCheckRequest.getDefaultInstance());
            return Status.OK;
        } catch (StatusRuntimeException e) {
            return e.getStatus();
        } finally {
            channel.shutdownNow();
        }
    }

    @Test
    void authoritiesCanBeRotatedWithoutARestart() throws Exception {
        TestCertificates next = new TestCertificates("next");
        Files.writeString(
                next.issue(directory, "service/payments").resolve("ca.crt"),
                cluster.authority().root());
        cluster.edit("ca.crt", trusted -> trusted + next.root());

        Await.that(
                "a certificate of the new authority is accepted",
                TIMEOUT,
                () -> healthAt(cluster.leader(), TlsCluster.credentials(directory))
                        .isOk());
        assertThat(healthAt(cluster.leader(), cluster.credentials("service/orders"))
                        .isOk())
                .isTrue();
    }

    // Otherwise a client could still connect after its authority was removed or its certificate expired.
    @Test
    void tlsSessionsAreNotResumed() throws Exception {
        SSLContext client = contextOf("orders", "TLSv1.2");
        try (SSLSocket first = connect(client);
                SSLSocket second = connect(client)) {
            assertThat(second.getSession().getId())
                    .isNotEqualTo(first.getSession().getId());
        }
    }

    // The connection limits apply with TLS too.
    @Test
    void settingsFloodClosesTheConnection() throws Exception {
        ByteArrayOutputStream flood = new ByteArrayOutputStream();
        flood.writeBytes("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n".getBytes(StandardCharsets.US_ASCII));
        byte[] emptySettings = {0, 0, 0, 4, 0, 0, 0, 0, 0};
        for (int i = 0; i < 1_100; i++) {
            flood.writeBytes(emptySettings);
        }
        try (SSLSocket socket = connect(contextOf("orders", "TLSv1.3"))) {
            socket.getOutputStream().write(flood.toByteArray());
            String answer = new String(socket.getInputStream().readAllBytes(), StandardCharsets.ISO_8859_1);
            assertThat(answer).contains("too many settings");
        }
    }

    private SSLContext contextOf(String service, String version) throws Exception {
        TlsMaterial own =
                TlsFiles.in(cluster.certificates("service/" + service)).read();
        SSLContext context = SSLContext.getInstance(version);
        context.init(new KeyManager[] {own.keyManager()}, new TrustManager[] {own.trustManager()}, null);
        return context;
    }

    private SSLSocket connect(SSLContext client) throws IOException {
        SSLSocket socket = (SSLSocket) client.getSocketFactory()
                .createSocket("127.0.0.1", cluster.config(1).self().clientPort());
        SSLParameters parameters = socket.getSSLParameters();
        parameters.setApplicationProtocols(new String[] {"h2"});
        socket.setSSLParameters(parameters);
        socket.setSoTimeout((int) TIMEOUT.toMillis());
        socket.startHandshake();
        return socket;
    }

    @Test
    void everyTlsConfigurationErrorIsReportedAtStartup() throws Exception {
        String valid = Files.readString(cluster.file(1));
        Path service = cluster.certificates("service/orders");

        assertThat(errorsOf(valid.replace("node/node-1/tls.crt", "gone.crt")
                        .replace("authorities: ca.crt", "authorities: access.yaml")
                        .replace("  access: access.yaml\n", "")))
                .satisfiesExactly(
                        gone -> assertThat(gone).contains("tls.certificate", "gone.crt: no such file"),
                        none -> assertThat(none).contains("tls.authorities", "contains no certificate"),
                        missing -> assertThat(missing).contains("tls.access: missing"));
        assertThat(errorsOf(valid.replace("node-1/tls.key", "node-2/tls.key")))
                .singleElement()
                .asString()
                .contains("tls.key");
        assertThat(errorsOf(valid.replace("node/node-1", service.toString())))
                .singleElement()
                .asString()
                .contains("tls.certificate", "role node");
        assertThat(errorsOf(valid + "insecure: true\n"))
                .singleElement()
                .asString()
                .contains("insecure");
        assertThatThrownBy(() -> cluster.service("orders").tls(directory).start())
                .isInstanceOf(ConfigurationException.class)
                .hasMessageContaining("tls.crt");
    }

    private List<String> errorsOf(String text) throws IOException {
        Path file = Files.writeString(cluster.directory().resolve("wrong.yaml"), text);
        return catchThrowableOfType(InvalidConfigException.class, () -> NodeConfigLoader.load(file, Map.of()))
                .errors();
    }
}
