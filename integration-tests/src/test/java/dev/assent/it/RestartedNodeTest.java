package dev.assent.it;

import static org.assertj.core.api.Assertions.assertThat;

import dev.assent.cli.node.InProcessCli;
import dev.assent.coordinator.admin.client.AdminChannels;
import dev.assent.fixtures.Ports;
import dev.assent.testkit.Await;
import dev.assent.testkit.ChildJvm;
import io.grpc.StatusRuntimeException;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests {@code server --restart}: the supervisor restarts the node until the cause of its failure is gone, and the node
 * exits with its supervisor.
 */
@Tag("full")
class RestartedNodeTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    @Test
    void nodeRestartsOnceTheCauseIsGone(@TempDir Path directory) throws Exception {
        List<Integer> ports = Ports.free(2);
        String address = "127.0.0.1:" + ports.get(0);
        try (ServerSocket taken = new ServerSocket(ports.get(0), 1, InetAddress.getLoopbackAddress());
                ChildJvm supervisor = startSupervisor(directory, ports, directory.resolve("data"))) {
            supervisor.awaitLine("The node exited with code 1 (see the log above). Restarting in 1 s.", TIMEOUT);
            assertThat(supervisor.output()).contains("node.client-port", address);
            taken.close();
            Await.that("the node responds", TIMEOUT, () -> isUp(address));

            ProcessHandle first = node(supervisor).orElseThrow();
            first.destroyForcibly();
            ProcessHandle second = Await.value(
                    "another process", TIMEOUT, () -> node(supervisor).filter(found -> found.pid() != first.pid()));
            Await.that("the node responds again", TIMEOUT, () -> isUp(address));

            supervisor.terminate(TIMEOUT);
            assertThat(second.isAlive()).isFalse();
        }
    }

    /**
     * After killing the supervisor, an operator may start the node on another machine. Two nodes must not vote with one
     * ID.
     */
    @Test
    void nodeExitsWhenItsSupervisorIsKilled(@TempDir Path directory) throws Exception {
        List<Integer> ports = Ports.free(2);
        String address = "127.0.0.1:" + ports.get(0);
        try (ChildJvm supervisor = startSupervisor(directory, ports, directory.resolve("data"))) {
            Await.that("the node responds", TIMEOUT, () -> isUp(address));
            ProcessHandle node = node(supervisor).orElseThrow();
            try {
                supervisor.kill();
                Await.that("the node has exited", TIMEOUT, () -> !isUp(address));
            } finally {
                node.destroyForcibly();
            }
        }
    }

    /**
     * The node stops while there is still room for its Raft metadata, and does not start until there is enough space
     * again.
     */
    @Test
    void nodeRestartsOnceItsDiskHasFreeSpace(@TempDir Path directory) throws Exception {
        List<Integer> ports = Ports.free(2);
        String address = "127.0.0.1:" + ports.get(0);
        try (SmallDisk disk = SmallDisk.mount(directory.resolve("disk"), 16);
                ChildJvm supervisor =
                        startSupervisor(directory, ports, disk.root().resolve("data"))) {
            Await.that("the node responds", TIMEOUT, () -> isUp(address));
            assertThat(InProcessCli.run("cluster", "init", "--nodes", address).exitCode())
                    .isZero();
            Await.that("the cluster is available", TIMEOUT, () -> isServing(address));

            disk.fill();
            supervisor.awaitLine("The node exited with code 1 (see the log above). Restarting in 2 s.", TIMEOUT);
            assertThat(supervisor.output())
                    .contains("node=node-1, cause=the disk of ")
                    .contains("Node node-1 cannot start its logs: the disk of ");

            disk.free();
            Await.that("the cluster is available again", TIMEOUT, () -> isServing(address));
            supervisor.terminate(TIMEOUT);
        }
    }

    private static boolean isServing(String address) {
        try (AdminChannels channels = new AdminChannels(Duration.ofSeconds(2))) {
            return channels.admin(address).status().shards().stream()
                    .anyMatch(shard -> shard.leadership().isReady());
        } catch (StatusRuntimeException notYet) {
            return false;
        }
    }

    private static ChildJvm startSupervisor(Path directory, List<Integer> ports, Path data) throws IOException {
        Path config = directory.resolve("node.yaml");
        Files.writeString(config, """
            development: true
            cluster:
              name: kept
              members:
                - {id: node-1, host: 127.0.0.1, client-port: %d, raft-port: %d}
            node:
              id: node-1
              data-directory: %s
            """.formatted(ports.get(0), ports.get(1), data));
        return ChildJvm.start(
                "keeper",
                directory.resolve("node.log"),
                List.of("-Xmx128m"),
                "dev.assent.cli.node.CoordinatorCommands",
                List.of("server", "--restart", "--config", config.toString()));
    }

    private static Optional<ProcessHandle> node(ChildJvm supervisor) {
        return ProcessHandle.of(supervisor.pid()).stream()
                .flatMap(ProcessHandle::children)
                .filter(ProcessHandle::isAlive)
                .findFirst();
    }

    private static boolean isUp(String address) {
        try (AdminChannels channels = new AdminChannels(Duration.ofSeconds(2))) {
            channels.admin(address).node();
            return true;
        } catch (StatusRuntimeException notYet) {
            return false;
        }
    }
}
