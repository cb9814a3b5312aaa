package dev.assent.coordinator.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import dev.assent.protocol.coordinator.NodeId;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class NodeConfigLoaderTest {
    private static final String MINIMAL = """
        cluster:
          name: shop
          members:
            - {id: n1, host: 127.0.0.1, client-port: 7101, raft-port: 7201}
            - {id: n2, host: 127.0.0.1, client-port: 7102, raft-port: 7202}
        node:
          id: n2
          data-directory: data
        """;

    @TempDir
    private Path folder = Path.of("");

    @Test
    void omittedSettingsUseDefaults() throws Exception {
        NodeConfig config = load(MINIMAL);
        assertThat(config.cluster().shards()).isEqualTo(1);
        assertThat(config.cluster().development()).isFalse();
        assertThat(config.node())
                .isEqualTo(new NodeSettings(new NodeId("n2"), "127.0.0.1", 7102, 7202, folder.resolve("data")));
        assertThat(config.transactions())
                .isEqualTo(new TransactionSettings(
                        Duration.ofSeconds(30),
                        Duration.ofMinutes(10),
                        Duration.ofSeconds(5),
                        Duration.ofSeconds(5),
                        100_000));
        assertThat(config.sessions()).isEqualTo(new SessionSettings(Duration.ofSeconds(10), Duration.ofMinutes(10)));
        assertThat(config.outcomes()).isEqualTo(new OutcomeSettings(64L << 20, Duration.ofHours(1)));
        assertThat(config.raft())
                .isEqualTo(new RaftSettings(Duration.ofMillis(500), Duration.ofSeconds(1), 256L << 20));
    }

    @Test
    void nodeWithoutTlsStartsOnlyIfInsecureOrInDevelopment() throws Exception {
        Path file = Files.writeString(folder.resolve("plain.yaml"), MINIMAL);

        assertThat(catchThrowableOfType(InvalidConfigException.class, () -> NodeConfigLoader.load(file, Map.of()))
                        .errors())
                .singleElement()
                .asString()
                .contains("tls.certificate", "insecure: true");
        assertThat(NodeConfigLoader.load(file, Map.of("ASSENT_INSECURE", "true"))
                        .tls())
                .isEmpty();
        assertThat(NodeConfigLoader.load(file, Map.of("ASSENT_DEVELOPMENT", "true"))
                        .tls())
                .isEmpty();
    }

    @Test
    void developmentClusterHasTheSameDefaults() throws Exception {
        NodeConfig loaded = load(MINIMAL + "development: true\n");
        NodeConfig made = NodeConfig.development(
                "shop", new NodeId("n2"), loaded.cluster().members(), folder.resolve("data"));
        assertThat(made).isEqualTo(loaded);
    }

    @Test
    void environmentOverridesTheFile() throws Exception {
        NodeConfig config = load(
                MINIMAL,
                Map.of(
                        "ASSENT_NODE_ID", "b",
                        "ASSENT_NODE_CLIENT_PORT", "9000",
                        "ASSENT_TRANSACTIONS_PREPARE_TIMEOUT", "200ms",
                        "ASSENT_CLUSTER_MEMBERS", "a@10.0.0.1:1:2, b@[::1]:3:4",
                        "ASSENT_DEVELOPMENT", "true",
                        "PATH", "/bin"));
        assertThat(config.node().clientPort()).isEqualTo(9_000);
        assertThat(config.node().raftPort()).isEqualTo(4);
        assertThat(config.transactions().prepareTimeout()).isEqualTo(Duration.ofMillis(200));
        assertThat(config.cluster().development()).isTrue();
        assertThat(config.self()).isEqualTo(new Member(new NodeId("b"), "::1", 3, 4));
        assertThat(config.self().clientAddress()).isEqualTo("[::1]:3");
    }

    @Test
    void everyErrorIsReportedWithLineAndAllowedValues() {
        List<String> errors = errors("""
            cluster:
              name: Shop
              shard: 3
              members:
                - {id: n1, host: 127.0.0.1, client-port: 7101, raft-port: 7101}
                - {id: n2, host: "a b", client-port: 70000}
            node:
              id: n1
              client-port: [1, 2]
              data-directory:
            transactions:
              timeout: 30
              prepare-timeout: 10ms
              timeout: 5s
            transaktions:
              x: 1
            raft:
              prepare-timeout: 5s
              election-timeout-min: 2s
              log-bound: 64MB
            """);
        assertThat(errors).hasSize(15);
        assertThat(errors.get(0))
                .isEqualTo("node.yaml:2: cluster.name: 'Shop' is invalid: cluster name may contain only a-z, 0-9 and"
                        + " inner dashes: 'Shop'. Allowed: 1 to 16 characters of a-z, 0-9 and inner dashes");
        assertThat(errors.get(1))
                .startsWith("node.yaml:3: cluster.shard: unknown")
                .contains("'cluster.shards'");
        assertThat(errors.get(2)).startsWith("node.yaml:5: cluster.members[0].raft-port: ");
        assertThat(errors.subList(3, 6)).allMatch(error -> error.startsWith("node.yaml:6: cluster.members[1]."));
        assertThat(errors.get(6)).startsWith("node.yaml:9: node.client-port: not a single value");
        assertThat(errors.get(7)).startsWith("node.yaml:10: node.data-directory: no value");
        assertThat(errors.get(8)).startsWith("node.yaml:12: transactions.timeout: '30' is invalid: not a duration");
        assertThat(errors.get(9))
                .startsWith("node.yaml:13: transactions.prepare-timeout: ")
                .endsWith("Allowed: a duration from 50ms to 10min (units: ms, s, min, h)");
        assertThat(errors.get(10)).startsWith("node.yaml:14: transactions.timeout: set twice");
        assertThat(errors.get(11))
                .startsWith("node.yaml:15: transaktions: unknown")
                .contains("'transactions'");
        assertThat(errors.get(12)).startsWith("node.yaml:18: ").contains("'transactions.prepare-timeout'");
        assertThat(errors.get(13)).startsWith("node.yaml:19: raft.election-timeout-min: 2s is over");
        assertThat(errors.get(14)).startsWith("node.yaml:20: raft.log-bound: '64MB' is invalid: not a size");
    }

    @Test
    void missingSettingsAreReported() {
        assertThat(errors(""))
                .hasSize(4)
                .anyMatch(error -> error.startsWith("node.yaml: cluster.name: missing"))
                .anyMatch(error -> error.startsWith("node.yaml: cluster.members: missing"))
                .anyMatch(error -> error.startsWith("node.yaml: node.id: missing"))
                .anyMatch(error -> error.startsWith("node.yaml: node.data-directory: missing"));
    }

    @Test
    void settingsMustBeConsistent_F38() throws Exception {
        assertThat(errors(MINIMAL + "transactions:\n  timeout: 20min\n"))
                .singleElement()
                .asString()
                .isEqualTo("node.yaml:10: transactions.timeout: 20min is over transactions.timeout-cap, which is 10min"
                        + " by default. Allowed: transactions.timeout at most transactions.timeout-cap");
        assertThat(errors(MINIMAL.replace("id: n2\n", "id: n3\n")))
                .singleElement()
                .asString()
                .isEqualTo("node.yaml:7: node.id: 'n3' is not among the members. Allowed: n1, n2");
        assertThat(errors(MINIMAL.replace("7202", "7201")))
                .singleElement()
                .asString()
                .contains("node.yaml:5", "'n2' and 'n1' share the address 127.0.0.1:7201");
        String ofAnother = MINIMAL + "  client-port: 7101\n";
        assertThat(errors(ofAnother))
                .singleElement()
                .asString()
                .isEqualTo("node.yaml:9: node.client-port: 127.0.0.1:7101 is the address of 'n1'. Allowed: an unused"
                        + " port, or omit the setting to use the member entry's port, 7102");
        NodeConfig inContainer = load(ofAnother.replace("  id: n2\n", "  id: n2\n  listen-host: 0.0.0.0\n"));
        assertThat(inContainer.node().clientPort()).isEqualTo(7101);
        assertThat(errors(MINIMAL.replace("{id: n2,", "{id: n1,")))
                .anyMatch(error -> error.contains("two members have the id 'n1'"));
    }

    /** Otherwise the node would start, but its peers could never connect to it. */
    @Test
    void hostThatPeersCannotDialIsRefused() {
        String allowed =
                " Allowed: an IP address, or a name of letters, digits, dashes and dots with a letter after its last"
                        + " dot";
        assertThat(errors(MINIMAL.replace("{id: n1, host: 127.0.0.1", "{id: n1, host: assent_1")))
                .containsExactly(
                        "node.yaml:4: cluster.members[0].host: 'assent_1' is invalid: other nodes cannot connect to"
                                + " this host name; use another name or an alias."
                                + allowed);
        assertThat(catchThrowableOfType(
                                InvalidConfigException.class,
                                () -> load(MINIMAL, Map.of("ASSENT_CLUSTER_MEMBERS", "n2@assent_2:1:2")))
                        .errors())
                .containsExactly(
                        "environment variable ASSENT_CLUSTER_MEMBERS: cluster.members[0].host: 'assent_2' is invalid:"
                                + " other nodes cannot connect to this host name; use another name or an alias."
                                + allowed);
    }

    @Test
    void unknownOrInvalidOverrideIsAnError() {
        assertThat(catchThrowableOfType(
                                InvalidConfigException.class,
                                () -> load(
                                        MINIMAL, Map.of("ASSENT_NODE_CLIENTPORT", "1", "ASSENT_CLUSTER_SHARDS", "x")))
                        .errors())
                .containsExactlyInAnyOrder(
                        "environment variable ASSENT_NODE_CLIENTPORT: does not match any setting; did you mean"
                                + " ASSENT_NODE_CLIENT_PORT? Allowed: ASSENT_ followed by a setting's path in upper case",
                        "environment variable ASSENT_CLUSTER_SHARDS: cluster.shards: 'x' is invalid: not a whole"
                                + " number, or out of range. Allowed: a whole number from 1 to 64");
    }

    @Test
    void launcherAndKubernetesVariablesAreIgnored() throws Exception {
        Map<String, String> others = Map.of(
                "ASSENT_JVM_OPTIONS",
                "-Xmx2g",
                "ASSENT_NODES",
                "a:1",
                "ASSENT_HOME",
                "/opt/assent",
                "ASSENT_VERSION",
                "1.0",
                "ASSENT_COORDINATORS",
                "a:1",
                "ASSENT_LOG_DIR",
                "/var/log",
                "ASSENT_SERVICE_HOST",
                "10.0.0.1",
                "ASSENT_PORT",
                "tcp://10.0.0.1:7101",
                "ASSENT_NODE_CLIENT_PORT",
                "tcp://10.0.0.1:7101",
                "ASSENT_NODE_PORT_7101_TCP_ADDR",
                "10.0.0.1");
        assertThat(load(MINIMAL, others)).isEqualTo(load(MINIMAL));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"cluster: [", "\tname: x", "cluster: {name: 'x", "a: b: c", "%YAML 9.9\n---\na: 1", "@", "\u0000"
            })
    void malformedYamlIsReported(String text) {
        assertThat(errors(text)).anyMatch(error -> error.matches("(?s)node\\.yaml(:\\d+)?: not YAML: .*"));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "- a",
                "just words",
                "cluster: words",
                "cluster: {members: words}",
                "cluster: {members: [words]}",
                "cluster: &a {cluster: *a}",
                "? [a, b]\n: c",
                "<<: {node: {id: n1}}"
            })
    void wrongStructureIsReportedWithLine(String text) {
        assertThat(errors(text)).anyMatch(error -> error.startsWith("node.yaml:1: "));
    }

    @Test
    void filesThatWouldExhaustMemoryOrStackAreRefused() {
        assertThat(errors("[".repeat(100_000))).anyMatch(error -> error.contains("nested too deeply"));
        assertThat(errors("# " + "x".repeat(300_000)))
                .singleElement()
                .asString()
                .contains("larger than");
    }

    @Test
    void duplicateIdBusyPortAndBadDirectoryAreReportedTogether() throws Exception {
        Files.writeString(folder.resolve("data"), "not a directory");
        try (ServerSocket taken = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            Path file = Files.writeString(
                    folder.resolve("node.yaml"),
                    MINIMAL.replace("id: n1", "id: n2").replace("7101", Integer.toString(taken.getLocalPort())));

            assertThatThrownBy(() -> NodeConfigLoader.loadForStart(file, Map.of()))
                    .isInstanceOf(InvalidConfigException.class)
                    .hasMessageContainingAll("cluster.members[1]", "node.client-port", "node.data-directory");
        }
    }

    @Test
    void unreadableFileIsReported() {
        assertThatThrownBy(() -> NodeConfigLoader.load(folder.resolve("absent.yaml"), Map.of()))
                .isInstanceOf(InvalidConfigException.class)
                .hasMessageContaining("absent.yaml: no such file");
    }

    private NodeConfig load(String text) throws InvalidConfigException {
        return load(text, Map.of());
    }

    private NodeConfig load(String text, Map<String, String> environment) throws InvalidConfigException {
        Path file = folder.resolve("node.yaml");
        try {
            Files.writeString(file, text);
        } catch (IOException e) {
            throw new AssertionError(e);
        }
        Map<String, String> insecure = new HashMap<>(environment);
        insecure.put("ASSENT_INSECURE", "true");
        return NodeConfigLoader.load(file, insecure);
    }

    /** Returns the errors without the directory prefix. */
    private List<String> errors(String text) {
        return catchThrowableOfType(InvalidConfigException.class, () -> load(text)).errors().stream()
                .map(error -> error.replace(folder + "/", ""))
                .toList();
    }
}
