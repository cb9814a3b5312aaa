package dev.assent.cli.cert;

import static org.assertj.core.api.Assertions.assertThat;

import dev.assent.cli.CommandRunner;
import dev.assent.cli.ExitCode;
import dev.assent.cli.Terminal;
import dev.assent.cli.node.CoordinatorCommands;
import dev.assent.coordinator.config.Member;
import dev.assent.coordinator.config.NodeConfig;
import dev.assent.coordinator.config.NodeConfigLoader;
import dev.assent.proto.tls.Pem;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

class CertCommandTest {
    private static final String INIT = "init --cluster shop --node n1=a.example n2=10.0.0.2 n3=10.0.0.2"
            + " --service orders=orders-db,audit-db --service gateway";

    private Path root;
    private String output = "";

    @BeforeEach
    void chooseDirectory(@TempDir Path temporary) {
        root = temporary.resolve("certs");
    }

    @Test
    void initIssuesCertificatesWithOneIdentityAndPrivateKeys() throws Exception {
        assertThat(cert(INIT)).as(output).isZero();

        X509Certificate authority =
                Pem.certificates(root.resolve("authority/ca.crt")).get(0);
        for (String holder : List.of("node/n1", "node/n3", "service/orders", "service/gateway", "user/admin")) {
            IssuedCertificate issued = certificate(holder);
            Path key = root.resolve(holder).resolve("tls.key");
            issued.certificate().verify(authority.getPublicKey());
            assertThat(issued.identity()).isEqualTo("spiffe://shop/" + holder);
            assertThat(issued.certificate().getBasicConstraints()).isEqualTo(-1);
            assertThat(issued.certificate().getExtendedKeyUsage()).hasSize(2);
            assertThat(Pem.isKeyPair(Pem.key(key), issued.certificate().getPublicKey()))
                    .isTrue();
            assertThat(Files.getPosixFilePermissions(key)).isEqualTo(PosixFilePermissions.fromString("rw-------"));
        }
        assertThat(certificate("node/n1").hosts()).containsExactly("a.example");
        assertThat(Files.readAllLines(root.resolve("node/n2/access.yaml")))
                .contains(
                        "spiffe://shop/node/*: {role: node}",
                        "spiffe://shop/service/orders: {role: service, serves: [orders-db, audit-db]}",
                        "spiffe://shop/user/admin: {role: admin}");
    }

    @Test
    void initWritesValidNodeConfigurations() throws Exception {
        cert(INIT);

        NodeConfig config = NodeConfigLoader.load(root.resolve("node/n3/node.yaml"), Map.of());
        assertThat(config.cluster().development()).isFalse();
        assertThat(config.tls().orElseThrow().files().read().identity()).isEqualTo("spiffe://shop/node/n3");
        assertThat(config.cluster().members())
                .extracting(Member::clientAddress)
                .containsExactly("a.example:7101", "10.0.0.2:7101", "10.0.0.2:7102");
    }

    /** TLS clients fall back to the common name if a certificate lists no hosts. */
    @Test
    void serviceNamedLikeAHostCannotServeThatHost() throws Exception {
        cert(INIT);
        assertThat(cert("issue service a.example")).isZero();

        IssuedCertificate issued = certificate("service/a.example");
        assertThat(issued.hosts()).isEmpty();
        assertThat(issued.certificate().getSubjectX500Principal().getName()).doesNotContain("CN=");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                INIT,
                "issue service orders",
                "issue service ../authority",
                "issue service x --role admin",
                "issue user ann",
                "issue user ann --role node",
                "issue node n4",
                "issue user ann --role viewer --days 0",
                "renew service unknown",
                "revoke service unknown"
            })
    void invalidRequestChangesNothing(String command) throws Exception {
        cert(INIT);
        List<String> before = contents();

        assertThat(cert(command)).as(output).isEqualTo(ExitCode.USAGE.code());
        assertThat(contents()).isEqualTo(before);
    }

    @ParameterizedTest
    @ValueSource(strings = {"--node n1=b.example", "--service x=Bad!", "--node n4=a.example:7101:7201"})
    void invalidInitLeavesNoDirectory(String extra) {
        assertThat(cert(INIT + " " + extra)).as(output).isEqualTo(ExitCode.USAGE.code());
        assertThat(root).doesNotExist();
    }

    @Test
    void revocationCoversRenewedCertificatesAndKeepsManualGrants() throws Exception {
        cert(INIT);
        Path access = root.resolve("access.yaml");
        Files.writeString(access, Files.readString(access) + "spiffe://other/user/bob:\n  role: viewer\n");
        IssuedCertificate first = certificate("service/orders");
        assertThat(cert("renew service orders --days 400")).isZero();
        IssuedCertificate renewed = certificate("service/orders");
        assertThat(renewed.expiry()).isAfter(first.expiry());
        assertThat(renewed.certificate().getPublicKey())
                .isEqualTo(first.certificate().getPublicKey());

        assertThat(cert("revoke service/orders")).isZero();
        assertThat(Files.readString(access))
                .contains(first.serial(), renewed.serial(), "spiffe://other/user/bob: {role: viewer}")
                .doesNotContain("service/orders");

        assertThat(cert("issue service orders --serves orders-db --days 500")).isZero();
        assertThat(certificate("service/orders").certificate().getPublicKey())
                .isNotEqualTo(first.certificate().getPublicKey());
        cert("list --json");
        List<String> states = new ArrayList<>();
        for (JsonNode listed : new JsonMapper().readTree(output).get("certificates")) {
            if (listed.get("identity").asString().equals(first.identity())) {
                states.add(listed.get("state").asString());
            }
        }
        assertThat(states).containsExactly("revoked", "revoked", "valid");
    }

    @Test
    void revokedKeyIsNeverCertifiedAgain() {
        cert(INIT);
        assertThat(cert("revoke node n1")).isZero();
        assertThat(cert("renew node n1")).isEqualTo(ExitCode.USAGE.code());
    }

    private IssuedCertificate certificate(String holder) throws Exception {
        return new IssuedCertificate(
                Pem.certificates(root.resolve(holder).resolve("tls.crt")).get(0));
    }

    private List<String> contents() throws Exception {
        List<String> contents = new ArrayList<>();
        try (var files = Files.walk(root)) {
            for (Path file : files.filter(Files::isRegularFile).sorted().toList()) {
                contents.add(file + "\n" + Files.readString(file));
            }
        }
        return contents;
    }

    private int cert(String command) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        PrintStream shown = new PrintStream(bytes, true, StandardCharsets.UTF_8);
        List<String> arguments = new ArrayList<>(List.of(("cert " + command).split(" ")));
        arguments.addAll(List.of("--dir", root.toString()));
        int code = new CommandRunner(new Terminal(shown, shown, false, false))
                .run(CoordinatorCommands.create(), arguments.toArray(String[]::new));
        output = bytes.toString(StandardCharsets.UTF_8);
        return code;
    }
}
