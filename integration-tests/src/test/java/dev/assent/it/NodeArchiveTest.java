package dev.assent.it;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assumptions.assumeThat;

import dev.assent.fixtures.Ports;
import dev.assent.testkit.Await;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that the node archive contains everything that a node needs. */
class NodeArchiveTest {
    private static final Path ARCHIVE = Path.of("..", "cli", "target", "assent-node.tar.gz");
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    // Otherwise a missing library or file would be noticed only by operators.
    @Test
    void nodeAndCommandsRunFromTheArchive(@TempDir Path directory) throws Exception {
        assumeThat(ARCHIVE).as("packed by mvn package").exists();
        File log = directory.resolve("log").toFile();
        assertThat(start(directory, log, "tar", "-xzf", ARCHIVE.toRealPath().toString())
                        .waitFor())
                .isZero();
        List<Integer> ports = Ports.free(2);
        String address = "localhost:" + ports.get(0);
        Files.writeString(directory.resolve("node.yaml"), """
            insecure: true
            cluster:
              name: packed
              members:
                - {id: node-1, host: localhost, client-port: %d, raft-port: %d}
            node:
              id: node-1
              data-directory: data
            """.formatted(ports.get(0), ports.get(1)));

        Process node = assent(directory, log, "server", "--config", "node.yaml");
        try {
            // The output must show the advertised address, which differs from the bind address.
            Await.that(
                    "the node prints the next step",
                    TIMEOUT,
                    () -> read(log).contains("./assent cluster add " + address));
            assertThat(read(log)).as("the startup output").contains("is not mounted");
            assertThat(assent(directory, log, "cluster", "init", "--config", "node.yaml")
                            .waitFor())
                    .as(() -> read(log))
                    .isZero();
            // The disaster runbook needs this command on a machine that has only the archive.
            assertThat(assent(directory, log, "doctor", "--help").waitFor())
                    .as(() -> read(log))
                    .isZero();
        } finally {
            node.destroyForcibly().waitFor();
        }
    }

    // Otherwise a node in /home/jürgen would not start under systemd or in a container.
    @Test
    void nonAsciiPathsWorkWithoutALocale(@TempDir Path directory) throws Exception {
        assumeThat(ARCHIVE).as("packed by mvn package").exists();
        assumeThat(System.getProperty("sun.jnu.encoding"))
                .as("the file name encoding of this JVM")
                .isEqualTo("UTF-8");
        Path home = Files.createDirectory(directory.resolve("für uns"));
        File log = directory.resolve("log").toFile();
        assertThat(start(home, log, "tar", "-xzf", ARCHIVE.toRealPath().toString())
                        .waitFor())
                .isZero();
        for (String locale : List.of("C", "xx_XX.UTF-8")) {
            String configPath = directory.resolve("größe.yaml").toString();
            assertThat(start(home, log, "env", "LC_ALL=" + locale, "assent/assent", "server", "--config", configPath)
                            .waitFor())
                    .isEqualTo(2);
            assertThat(read(log)).contains(configPath).doesNotContain("main class", "unmappable");
            Files.delete(log.toPath());
        }
    }

    private static Process assent(Path directory, File log, String... arguments) throws IOException {
        List<String> command = new ArrayList<>();
        command.add(directory.resolve("assent").resolve("assent").toString());
        command.addAll(List.of(arguments));
        return start(directory, log, command.toArray(new String[0]));
    }

    private static Process start(Path directory, File log, String... command) throws IOException {
        ProcessBuilder builder = new ProcessBuilder(command)
                .directory(directory.toFile())
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.appendTo(log));
        builder.environment().put("ASSENT_HOME", directory.toString());
        builder.environment().put("JAVA_HOME", System.getProperty("java.home"));
        return builder.start();
    }

    private static String read(File log) {
        try {
            return Files.readString(log.toPath());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
