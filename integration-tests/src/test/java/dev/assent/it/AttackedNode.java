package dev.assent.it;

import static org.assertj.core.api.Assertions.assertThat;

import dev.assent.cli.node.InProcessCli;
import dev.assent.coordinator.CoordinatorNode;
import dev.assent.coordinator.NodeHooks;
import dev.assent.coordinator.config.NodeConfigLoader;
import dev.assent.fixtures.Ports;
import dev.assent.proto.tls.TlsFiles;
import dev.assent.sdk.Assent;
import dev.assent.sdk.AssentBuilder;
import dev.assent.testkit.Await;
import io.grpc.ChannelCredentials;
import io.grpc.InsecureChannelCredentials;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * A leader in a process with 4,096 file descriptors, and one follower in this JVM. With two members, every commit needs
 * the Raft connections between them.
 */
final class AttackedNode implements AutoCloseable {
    static final Duration TIMEOUT = Duration.ofSeconds(90);
    static final int FILE_LIMIT = 4_096;

    private static final String ACCESS = """
        spiffe://shop/node/*: {role: node}
        spiffe://shop/service/orders: {role: service, serves: [orders-db]}
        spiffe://shop/service/stranger: {role: service, serves: [stranger-db]}
        spiffe://shop/user/admin: {role: admin}
        """;

    final boolean isTls;
    private final List<Integer> ports = Ports.free(6);
    final int clientPort = ports.get(0);
    final int raftPort = ports.get(1);
    final int httpPort = ports.get(2);
    private final Path directory;
    private final Process process;
    private CoordinatorNode follower;

    AttackedNode(Path directory, boolean isTls) throws Exception {
        this.directory = directory;
        this.isTls = isTls;
        TestCertificates authority = new TestCertificates("shop");
        for (String holder :
                List.of("node/node-1", "node/node-2", "service/orders", "service/stranger", "user/admin")) {
            authority.issue(directory.resolve(holder), holder);
        }
        Files.writeString(directory.resolve("access.yaml"), ACCESS);
        process = new ProcessBuilder(
                        "sh",
                        "-c",
                        "ulimit -n " + FILE_LIMIT + " && exec \"$@\"",
                        "sh",
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-Xmx256m",
                        "-XX:+UseSerialGC",
                        "-XX:TieredStopAtLevel=1",
                        "-XX:+ExitOnOutOfMemoryError",
                        "-Dlogback.configurationFile=dev/assent/cli/logback.xml",
                        "-cp",
                        System.getProperty("java.class.path"),
                        "dev.assent.cli.node.CoordinatorCommands",
                        "server",
                        "--config",
                        config(1).toString())
                .redirectErrorStream(true)
                .redirectOutput(directory.resolve("node.log").toFile())
                .start();
        Runtime.getRuntime().addShutdownHook(new Thread(process::destroyForcibly));
        follower = startFollower();
        Await.that("the node listens", TIMEOUT, () -> readiness() > 0);
        command("cluster", "init");
        command("cluster", "transfer", "node-1");
    }

    private Path config(int node) throws IOException {
        String security = isTls
                ? "tls: {certificate: %1$s/tls.crt, key: %1$s/tls.key, authorities: %1$s/ca.crt, access: access.yaml}"
                        .formatted("node/node-" + node)
                : "insecure: true";
        String text = """
            cluster:
              name: shop
              members:
                - {id: node-1, host: 127.0.0.1, client-port: %d, raft-port: %d}
                - {id: node-2, host: 127.0.0.1, client-port: %d, raft-port: %d}
            node: {id: node-%d, data-directory: data-%5$d, http-port: %d}
            raft: {election-timeout-min: 4s, election-timeout-max: 5s}
            transactions: {prepare-timeout: 30s}
            sessions: {session-lease: 60s}
            %s
            """.formatted(
                        clientPort, raftPort, ports.get(3), ports.get(4), node, ports.get(3 * node - 1), security);
        return Files.writeString(directory.resolve("node-" + node + ".yaml"), text);
    }

    private CoordinatorNode startFollower() throws Exception {
        CoordinatorNode started =
                new CoordinatorNode(NodeConfigLoader.load(config(2), Map.of()), NodeHooks.of(cause -> {}));
        started.start();
        return started;
    }

    /** Restarts the other member, and waits until the attacked node leads again. */
    void restartFollower() throws Exception {
        follower.kill();
        follower = startFollower();
        // Each of the transfers needs a new connection to the attacked Raft port.
        command("cluster", "transfer", "node-2");
        command("cluster", "transfer", "node-1");
    }

    private void command(String... words) {
        List<String> arguments = new ArrayList<>(List.of(words));
        arguments.add("--nodes=127.0.0.1:" + clientPort + ",127.0.0.1:" + ports.get(3));
        if (isTls) {
            arguments.add("--certs=" + directory.resolve("user/admin"));
        }
        InProcessCli.Result result = InProcessCli.run(arguments.toArray(String[]::new));
        assertThat(result.exitCode()).as(result.output()).isZero();
    }

    /** Returns a builder for an honest service that serves {@code orders-db}. */
    AssentBuilder orders() {
        AssentBuilder builder =
                Assent.builder("orders").coordinators("127.0.0.1:" + clientPort).beginTimeout(TIMEOUT);
        return isTls ? builder.tls(directory.resolve("service/orders")) : builder;
    }

    ChannelCredentials stranger() throws IOException {
        return isTls
                ? TlsFiles.in(directory.resolve("service/stranger")).read().credentials()
                : InsecureChannelCredentials.create();
    }

    /** Returns the status code of {@code /ready}, or 0 if there is no response. */
    int readiness() {
        try {
            HttpURLConnection probe = (HttpURLConnection) URI.create("http://127.0.0.1:" + httpPort + "/ready")
                    .toURL()
                    .openConnection();
            probe.setReadTimeout((int) TIMEOUT.toMillis());
            return probe.getResponseCode();
        } catch (IOException e) {
            return 0;
        }
    }

    long pid() {
        return process.pid();
    }

    String log() throws IOException {
        return Files.readString(directory.resolve("node.log"));
    }

    void assertHealthy() throws IOException {
        assertThat(process.isAlive()).as(log()).isTrue();
        Await.that("the node is ready", TIMEOUT, () -> readiness() == HttpURLConnection.HTTP_OK);
    }

    @Override
    public void close() {
        process.destroyForcibly().onExit().join();
        follower.kill();
    }
}
