package dev.assent.it;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.assent.api.Outcome;
import dev.assent.cli.node.InProcessCli;
import dev.assent.cli.node.InProcessCli.Result;
import dev.assent.coordinator.CoordinatorNode;
import dev.assent.coordinator.NodeHooks;
import dev.assent.coordinator.admin.AdminErrors;
import dev.assent.coordinator.admin.client.AdminChannels;
import dev.assent.coordinator.config.InvalidConfigException;
import dev.assent.coordinator.config.NodeConfig;
import dev.assent.coordinator.config.NodeConfigLoader;
import dev.assent.coordinator.security.TlsIdentity;
import dev.assent.fixtures.Ports;
import dev.assent.protocol.coordinator.NodeId;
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
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.health.v1.HealthCheckRequest;
import io.grpc.health.v1.HealthGrpc;
import io.grpc.util.AdvancedTlsX509KeyManager;
import io.grpc.util.AdvancedTlsX509TrustManager;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.TrustManager;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestInstance.Lifecycle;
import org.junit.jupiter.api.io.TempDir;

/** Tests a cluster with mutual TLS: clients need a certificate, and the certificate determines their permissions. */
@TestInstance(Lifecycle.PER_CLASS)
class TlsTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(40);
    private static final int NODES = 3;

    private final List<Integer> ports = Ports.free(3 * NODES);
    private final List<NodeConfig> configs = new ArrayList<>();
    private final List<CoordinatorNode> nodes = new ArrayList<>();
    private Path directory;
    private TestCertificates nodesAuthority;
    private TestCertificates clientsAuthority;

    @BeforeAll
    void start(@TempDir Path given) throws Exception {
        directory = given;
        nodesAuthority = new TestCertificates(directory, "nodes").sign("node").sign("operator");
        clientsAuthority = new TestCertificates(directory, "clients").sign("orders");
        for (int i = 1; i <= NODES; i++) {
            NodeConfig config = NodeConfigLoader.load(file(i), Map.of());
            CoordinatorNode node = new CoordinatorNode(config, NodeHooks.of(cause -> {}));
            node.start();
            configs.add(config);
            nodes.add(node);
        }
        Result created = InProcessCli.run("cluster", "init", "--config", file(1).toString());
        assertThat(created.exitCode()).as(created.output()).isZero();
    }

    @AfterAll
    void stop() {
        nodes.forEach(CoordinatorNode::kill);
    }

    private Path file(int node) throws Exception {
        StringBuilder text = new StringBuilder("cluster:\n  name: shop\n  members:\n");
        for (int i = 1; i <= NODES; i++) {
            text.append("    - {id: node-%d, host: 127.0.0.1, client-port: %d, raft-port: %d}%n"
                    .formatted(i, ports.get(2 * i - 2), ports.get(2 * i - 1)));
        }
        text.append("""
            node:
              id: node-%d
              data-directory: data/%d
              http-port: %d
            tls:
              certificate: node.crt
              key: node.key
              node-authorities: nodes-ca.crt
              client-authorities: clients-ca.crt
            """.formatted(node, node, httpPort(node)));
        return Files.writeString(directory.resolve("node-" + node + ".yaml"), text);
    }

    private int httpPort(int node) {
        return ports.get(2 * NODES + node - 1);
    }

    private String addresses() {
        return configs.stream().map(config -> config.self().clientAddress()).collect(Collectors.joining(","));
    }

    private AssentBuilder orders() {
        return Assent.builder("orders").coordinators(addresses()).beginTimeout(TIMEOUT);
    }

    private AssentBuilder ordersWith(TestCertificates authority, String subject) {
        return orders().tls(authority.certificate(subject), authority.key(subject), nodesAuthority.authority());
    }

    @Test
    void serviceWithACertificateCommits() throws Exception {
        try (Ledger ledger = new Ledger(directory, "ledger");
                Assent assent = ordersWith(clientsAuthority, "orders")
                        .development(true)
                        .resource("ledger-db", ledger.pool())
                        .start()) {
            Receipt<String> receipt = assent.transact(tx -> {
                Ledger.write(assent.dataSource("ledger-db"), "paid");
                return "";
            });

            assertThat(ledger.committedIds()).contains("paid");
            assertThat(assent.outcome(receipt.xid())).contains(Outcome.COMMITTED);
        }
    }

    @Test
    void missingOrUntrustedCertificateIsExplained() throws Exception {
        TestCertificates untrusted = new TestCertificates(directory.resolve("strangers"), "strangers").sign("orders");

        assertThatThrownBy(() -> beginWith(orders()))
                .isInstanceOf(CoordinatorUnavailableException.class)
                .hasMessageContaining("tls(…)");
        assertThatThrownBy(() -> beginWith(ordersWith(untrusted, "orders")))
                .isInstanceOf(CoordinatorUnavailableException.class)
                .hasMessageContaining("ssl exception");
    }

    private static void beginWith(AssentBuilder builder) {
        try (Assent assent = builder.beginTimeout(Duration.ofSeconds(1)).start()) {
            assent.run(tx -> {});
        }
    }

    @Test
    void serviceCanReadStatusButNotAdminister() throws Exception {
        NodeId other = configs.get(1).node().id();
        try (AdminChannels channels = new AdminChannels(TIMEOUT, identity(clientsAuthority, "orders"))) {
            var node = channels.admin(configs.get(0).self());

            assertThat(node.status().shards()).hasSize(1);
            assertThatThrownBy(() -> node.transferLeadership(0, other))
                    .isInstanceOfSatisfying(StatusRuntimeException.class, refused -> {
                        assertThat(refused.getStatus().getCode()).isEqualTo(Status.Code.PERMISSION_DENIED);
                        assertThat(AdminErrors.reason(refused)).isEqualTo("OPERATORS_ONLY");
                    });
        }
    }

    @Test
    void operatorCanAdminister() throws Exception {
        Result moved = InProcessCli.run("cluster", "transfer", "node-2", "--config", file(1).toString());
        assertThat(moved.exitCode()).as(moved.output()).isZero();
    }

    // Kubernetes probes have no client certificate.
    @Test
    void readinessProbeNeedsNoCertificate() {
        HttpRequest probe = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + httpPort(1) + "/ready"))
                .build();
        HttpClient client = HttpClient.newHttpClient();
        Await.that(
                "the node is ready",
                TIMEOUT,
                () -> client.sendAsync(probe, HttpResponse.BodyHandlers.discarding())
                                .join()
                                .statusCode()
                        == 200);
    }

    // Otherwise any client that may begin a transaction could write to the log.
    @Test
    void raftPortRejectsServiceCertificates() throws Exception {
        assertThat(statusOnRaftPort(identity(nodesAuthority, "operator")).getCode())
                .isEqualTo(Status.Code.UNIMPLEMENTED);
        assertThat(statusOnRaftPort(identity(clientsAuthority, "orders")).getCode())
                .isEqualTo(Status.Code.UNAVAILABLE);
        assertThat(statusOnRaftPort(InsecureChannelCredentials.create()).getCode())
                .isEqualTo(Status.Code.UNAVAILABLE);
    }

    private Status statusOnRaftPort(ChannelCredentials credentials) {
        ManagedChannel channel =
                Grpc.newChannelBuilder("127.0.0.1:" + ports.get(1), credentials).build();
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
        String before = Files.readString(clientsAuthority.authority());
        TestCertificates next = new TestCertificates(directory.resolve("next"), "next").sign("payments");
        Files.writeString(clientsAuthority.authority(), before + "\n" + Files.readString(next.authority()));

        Await.that(
                "a certificate of the new authority is accepted",
                TIMEOUT,
                () -> isAccepted(identity(next, "payments")));
        assertThat(isAccepted(identity(clientsAuthority, "orders"))).isTrue();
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
        AdvancedTlsX509KeyManager own = new AdvancedTlsX509KeyManager();
        own.updateIdentityCredentials(
                clientsAuthority.certificate(service).toFile(),
                clientsAuthority.key(service).toFile());
        AdvancedTlsX509TrustManager nodesAlone =
                AdvancedTlsX509TrustManager.newBuilder().build();
        nodesAlone.updateTrustCredentials(nodesAuthority.authority().toFile());
        SSLContext context = SSLContext.getInstance(version);
        context.init(new KeyManager[] {own}, new TrustManager[] {nodesAlone}, null);
        return context;
    }

    private SSLSocket connect(SSLContext client) throws IOException {
        SSLSocket socket = (SSLSocket) client.getSocketFactory().createSocket("127.0.0.1", ports.get(0));
        SSLParameters parameters = socket.getSSLParameters();
        parameters.setApplicationProtocols(new String[] {"h2"});
        socket.setSSLParameters(parameters);
        socket.setSoTimeout((int) TIMEOUT.toMillis());
        socket.startHandshake();
        return socket;
    }

    private boolean isAccepted(ChannelCredentials credentials) {
        try (AdminChannels channels = new AdminChannels(TIMEOUT, credentials)) {
            channels.admin(configs.get(0).self()).node();
            return true;
        } catch (StatusRuntimeException refused) {
            return false;
        }
    }

    private ChannelCredentials identity(TestCertificates authority, String subject) {
        try {
            return new TlsIdentity(authority.certificate(subject), authority.key(subject), nodesAuthority.authority())
                    .credentials();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Test
    void everyTlsConfigurationErrorIsReportedAtStartup() throws Exception {
        Path file = file(1);
        Files.writeString(
                file.resolveSibling("wrong.yaml"),
                Files.readString(file)
                        .replace("certificate: node.crt", "certificate: gone.crt")
                        .replace("node-authorities: nodes-ca.crt", "node-authorities: node.key")
                        .replace("  client-authorities: clients-ca.crt\n", ""));

        assertThatThrownBy(() -> NodeConfigLoader.load(file.resolveSibling("wrong.yaml"), Map.of()))
                .isInstanceOfSatisfying(
                        InvalidConfigException.class,
                        wrong -> assertThat(wrong.errors())
                                .satisfiesExactly(
                                        gone -> assertThat(gone).contains("tls.certificate", "gone.crt: no such file"),
                                        none -> assertThat(none)
                                                .contains("tls.node-authorities", "contains no certificate"),
                                        missing -> assertThat(missing).contains("tls.client-authorities: missing")));
        Files.writeString(
                file.resolveSibling("wrong.yaml"), Files.readString(file).replace("clients-ca.crt", "nodes-ca.crt"));
        assertThatThrownBy(() -> NodeConfigLoader.load(file.resolveSibling("wrong.yaml"), Map.of()))
                .hasMessageContaining("every application could write the Raft log");
        Files.writeString(
                file.resolveSibling("wrong.yaml"),
                Files.readString(file).replaceAll("\n  [a-z-]+: [a-z-]+[.](crt|key)", ""));
        assertThatThrownBy(() -> NodeConfigLoader.load(file.resolveSibling("wrong.yaml"), Map.of()))
                .hasMessageContaining("tls.certificate: missing");
        assertThatThrownBy(() -> NodeConfigLoader.load(
                        file,
                        Map.of(
                                "ASSENT_TLS_KEY",
                                directory.resolve("operator.key").toString())))
                .isInstanceOfSatisfying(
                        InvalidConfigException.class,
                        wrong -> assertThat(wrong.errors())
                                .singleElement()
                                .asString()
                                .contains("does not match the certificate"));
        assertThatThrownBy(() -> orders().tls(
                                directory.resolve("gone.crt"),
                                clientsAuthority.key("orders"),
                                nodesAuthority.authority())
                        .start())
                .isInstanceOf(ConfigurationException.class)
                .hasMessageContaining("gone.crt");
    }
}
