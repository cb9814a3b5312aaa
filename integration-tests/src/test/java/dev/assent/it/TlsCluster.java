package dev.assent.it;

import static org.assertj.core.api.Assertions.assertThat;

import dev.assent.cli.node.InProcessCli;
import dev.assent.coordinator.CoordinatorNode;
import dev.assent.coordinator.NodeHooks;
import dev.assent.coordinator.config.NodeConfig;
import dev.assent.coordinator.config.NodeConfigLoader;
import dev.assent.fixtures.Ports;
import dev.assent.proto.tls.TlsFiles;
import dev.assent.sdk.Assent;
import dev.assent.sdk.AssentBuilder;
import dev.assent.testkit.Await;
import io.grpc.ChannelCredentials;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ParameterContext;
import org.junit.jupiter.api.extension.ParameterResolver;

/** Three nodes with mutual TLS, outside development mode. {@link Shared} starts one cluster for all test classes. */
final class TlsCluster implements AutoCloseable {
    static final Duration TIMEOUT = Duration.ofSeconds(60);

    /** Small, so that a test can reach the quotas. */
    static final int MAX_TRANSACTIONS = 400;

    private static final int NODES = 3;
    private static final String ACCESS = """
        spiffe://shop/node/*: {role: node}
        spiffe://shop/service/orders: {role: service, serves: [orders-db]}
        spiffe://shop/service/payments: {role: service, serves: [payments-db]}
        spiffe://shop/service/stranger/*: {role: service, serves: [stranger-db]}
        spiffe://shop/user/vera: {role: viewer}
        spiffe://shop/user/ann: {role: operator}
        spiffe://shop/user/admin: {role: admin}
        """;

    private final Path directory = Files.createTempDirectory("assent-tls");
    private final TestCertificates authority = new TestCertificates("shop");
    private final List<Integer> ports = Ports.free(3 * NODES);
    private final List<NodeConfig> configs = new ArrayList<>();
    private final List<CoordinatorNode> nodes = new ArrayList<>();

    /** Resolves parameters of this type to the shared cluster. */
    static final class Shared implements ParameterResolver {
        @Override
        public boolean supportsParameter(ParameterContext parameter, ExtensionContext context) {
            return parameter.getParameter().getType() == TlsCluster.class;
        }

        @Override
        public Object resolveParameter(ParameterContext parameter, ExtensionContext context) {
            return context.getRoot().getStore(ExtensionContext.Namespace.GLOBAL).getOrComputeIfAbsent(TlsCluster.class);
        }
    }

    TlsCluster() throws Exception {
        Files.writeString(directory.resolve("access.yaml"), ACCESS);
        Files.writeString(directory.resolve("ca.crt"), authority.root());
        TestCertificates intermediate = authority.intermediate("nodes");
        for (int i = 1; i <= NODES; i++) {
            intermediate.issue(directory.resolve("node/node-" + i), "node/node-" + i);
            NodeConfig config = NodeConfigLoader.load(file(i), Map.of());
            CoordinatorNode node = new CoordinatorNode(config, NodeHooks.of(cause -> {}));
            node.start();
            configs.add(config);
            nodes.add(node);
        }
        InProcessCli.Result created = command("user/admin", "cluster", "init");
        assertThat(created.exitCode()).as(created.output()).isZero();
    }

    /** Writes and returns the configuration of the node with this number, from 1. */
    Path file(int node) throws IOException {
        StringBuilder text = new StringBuilder("cluster:\n  name: shop\n  members:\n");
        for (int i = 1; i <= NODES; i++) {
            text.append("    - {id: node-%d, host: 127.0.0.1, client-port: %d, raft-port: %d}%n"
                    .formatted(i, ports.get(2 * i - 2), ports.get(2 * i - 1)));
        }
        text.append("""
            node:
              id: node-%1$d
              data-directory: data/%1$d
              http-port: %2$d
            raft: {election-timeout-min: 3s, election-timeout-max: 4s}
            transactions: {max-transactions: %3$d, prepare-timeout: 60s}
            sessions: {session-lease: 2min}
            tls:
              certificate: node/node-%1$d/tls.crt
              key: node/node-%1$d/tls.key
              authorities: ca.crt
              access: access.yaml
            """.formatted(node, httpPort(node), MAX_TRANSACTIONS));
        return Files.writeString(directory.resolve("node-" + node + ".yaml"), text);
    }

    int httpPort(int node) {
        return ports.get(2 * NODES + node - 1);
    }

    Path directory() {
        return directory;
    }

    TestCertificates authority() {
        return authority;
    }

    NodeConfig config(int node) {
        return configs.get(node - 1);
    }

    String addresses() {
        return configs.stream().map(config -> config.self().clientAddress()).collect(Collectors.joining(","));
    }

    /** Waits for a ready leader and returns its client address. */
    String leader() {
        Await.that("a node leads", TIMEOUT, () -> leaders().findAny().isPresent());
        return "127.0.0.1:" + leaders().findAny().orElseThrow().clientPort();
    }

    private Stream<CoordinatorNode> leaders() {
        return nodes.stream().filter(node -> node.status().get(0).leadership().isReady());
    }

    /** Returns the certificate directory of {@code spiffe://shop/PATH}, which is issued on first use. */
    synchronized Path certificates(String path) {
        try {
            Path own = directory.resolve(path);
            return Files.exists(own.resolve("tls.key")) ? own : authority.issue(own, path);
        } catch (Exception e) {
            throw new IllegalStateException("Could not issue a certificate for " + path, e);
        }
    }

    ChannelCredentials credentials(String path) {
        return credentials(certificates(path));
    }

    static ChannelCredentials credentials(Path certificates) {
        try {
            return TlsFiles.in(certificates).read().credentials();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Returns a builder for the service with this name, with its certificate. */
    AssentBuilder service(String name) {
        return Assent.builder(name)
                .coordinators(addresses())
                .beginTimeout(TIMEOUT)
                .tls(certificates("service/" + name));
    }

    /** Runs a command with the certificate of {@code spiffe://shop/PATH}. */
    InProcessCli.Result command(String path, String... arguments) {
        return InProcessCli.run(Stream.concat(
                        Stream.of(arguments), Stream.of("--nodes=" + addresses(), "--certs=" + certificates(path)))
                .toArray(String[]::new));
    }

    /** Atomically changes a file that all nodes read: {@code access.yaml} or {@code ca.crt}. */
    synchronized void edit(String name, UnaryOperator<String> change) throws IOException {
        Path file = directory.resolve(name);
        Path next = Files.writeString(directory.resolve("next"), change.apply(Files.readString(file)));
        Files.move(next, file, StandardCopyOption.ATOMIC_MOVE);
    }

    @Override
    public void close() throws IOException {
        nodes.forEach(CoordinatorNode::kill);
        try (Stream<Path> files = Files.walk(directory)) {
            for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                Files.deleteIfExists(file);
            }
        }
    }
}
