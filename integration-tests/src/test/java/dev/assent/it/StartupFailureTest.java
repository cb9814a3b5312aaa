package dev.assent.it;

import static org.assertj.core.api.Assertions.assertThat;

import dev.assent.coordinator.config.Member;
import dev.assent.fixtures.Ports;
import dev.assent.testkit.ChildJvm;
import dev.assent.testkit.LocalCluster;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestInstance.Lifecycle;
import org.junit.jupiter.api.io.TempDir;

/** Tests the exit code and the advice that the {@code server} process prints when it must refuse to start. */
@TestInstance(Lifecycle.PER_CLASS)
class StartupFailureTest {
    private static final String MAIN_CLASS = "dev.assent.cli.node.CoordinatorCommands";
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final int FAILED = 1;
    private static final int WRONG_CONFIGURATION = 2;

    private final AtomicInteger starts = new AtomicInteger();
    private Path directory = Path.of("");
    private LocalCluster cluster;

    @BeforeAll
    void start(@TempDir Path temporary) {
        directory = temporary;
        cluster = LocalCluster.start(directory.resolve("cluster"));
    }

    @AfterAll
    void stop() {
        cluster.close();
    }

    /** The exit code and output of a start attempt. */
    private record Exit(int exitCode, String output) {}

    @Test
    void portInUseIsReportedWithItsSetting() throws Exception {
        try (ServerSocket taken = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            Exit exit = serve(fresh(taken.getLocalPort(), "data"));

            assertThat(exit.exitCode()).isEqualTo(FAILED);
            assertThat(exit.output())
                    .contains("127.0.0.1:" + taken.getLocalPort(), "node.client-port", "Free the ports")
                    .doesNotContain("\tat ");
        }
    }

    /** Uses /proc, where even root cannot create a directory. */
    @Test
    void unwritableDirectoryIsReportedWithItsSetting() throws Exception {
        Exit exit = serve(fresh(Ports.free(1).get(0), "/proc/assent"));

        assertThat(exit.exitCode()).isEqualTo(FAILED);
        assertThat(exit.output())
                .contains("/proc/assent", "node.data-directory")
                .doesNotContain("\tat ");
    }

    private static String fresh(int clientPort, String dataDirectory) {
        return """
            development: true
            cluster:
              name: fresh
              members:
                - {id: node-1, host: 127.0.0.1, client-port: %d, raft-port: %d}
            node:
              id: node-1
              data-directory: %s
            """.formatted(clientPort, Ports.free(1).get(0), dataDirectory);
    }

    @Test
    void wipedNodeDoesNotStartAndExplainsTheFix() throws Exception {
        int node = stopAFollower();

        Exit exit =
                serve(withFreePorts(yamlOf(node, cluster.config(node).cluster().members(), "wiped")));

        assertThat(exit.exitCode()).isEqualTo(FAILED);
        assertThat(exit.output())
                .contains(cluster.config(node).node().id().value(), "new id")
                .doesNotContain("\tat ");
        cluster.startNode(node);
    }

    @Test
    void directoryOfAnotherNodeIsRejected() throws Exception {
        int node = stopAFollower();
        List<Member> members = cluster.config(node).cluster().members();
        int other = (node + 1) % cluster.size();
        String yaml = yamlOf(node, members, cluster.dataDirectory(node).toString())
                .replace("  id: node-" + (node + 1) + "\n", "  id: node-" + (other + 1) + "\n");

        Exit exit = serve(withFreePorts(yaml));

        assertThat(exit.exitCode()).isEqualTo(FAILED);
        assertThat(exit.output())
                .contains("node.id", "node-" + (node + 1), "node-" + (other + 1), "node.data-directory")
                .doesNotContain("\tat ");
        cluster.startNode(node);
    }

    @Test
    void everyConfigurationErrorIsReported() throws Exception {
        Exit exit = serve("""
            cluster:
              name: Bad Name
              members: []
            node:
              id: node-1
              data-direktory: data
            transactions:
              timeout: soon
            """);

        assertThat(exit.exitCode()).isEqualTo(WRONG_CONFIGURATION);
        assertThat(exit.output())
                .contains("cluster.name", "data-direktory", "data-directory", "transactions.timeout")
                .doesNotContain("\tat ");
    }

    @Test
    void missingConfigurationFileIsReported() throws Exception {
        Path nowhere = directory.resolve("nowhere.yaml");

        Exit exit = run(List.of("server", "--config", nowhere.toString()));

        assertThat(exit.exitCode()).isEqualTo(WRONG_CONFIGURATION);
        assertThat(exit.output()).contains(nowhere.toString()).doesNotContain("\tat ");
    }

    private int stopAFollower() {
        int node = (cluster.awaitLeader(0) + 1) % cluster.size();
        cluster.stop(node);
        cluster.awaitLeaders();
        return node;
    }

    private static String yamlOf(int node, List<Member> members, String dataDirectory) {
        StringBuilder yaml = new StringBuilder("development: true\ncluster:\n  name: test\n  members:\n");
        members.forEach(member -> yaml.append("    - {id: %s, host: %s, client-port: %d, raft-port: %d}%n"
                .formatted(member.id(), member.host(), member.clientPort(), member.raftPort())));
        yaml.append("node:\n  id: ").append(members.get(node).id()).append('\n');
        return yaml.append("  data-directory: ")
                .append(dataDirectory)
                .append('\n')
                .toString();
    }

    /** Binds the node to other ports, because the test network's proxies occupy its advertised ports. */
    private static String withFreePorts(String yaml) {
        List<Integer> ports = Ports.free(2);
        return yaml.replace(
                "node:\n", "node:\n  client-port: " + ports.get(0) + "\n  raft-port: " + ports.get(1) + "\n");
    }

    private Exit serve(String yaml) throws IOException {
        Path config = directory.resolve("node-" + starts.incrementAndGet() + ".yaml");
        Files.writeString(config, yaml);
        return run(List.of("server", "--config", config.toString()));
    }

    private Exit run(List<String> arguments) {
        Path output = directory.resolve("output-" + starts.incrementAndGet() + ".log");
        try (ChildJvm server = ChildJvm.start("server", output, List.of("-Xmx128m"), MAIN_CLASS, arguments)) {
            server.awaitExit(TIMEOUT);
            return new Exit(server.exitCode().orElseThrow(), server.output());
        }
    }
}
