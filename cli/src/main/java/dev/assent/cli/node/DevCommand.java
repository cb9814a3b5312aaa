package dev.assent.cli.node;

import dev.assent.cli.Command;
import dev.assent.cli.CommandFailedException;
import dev.assent.cli.ExitCode;
import dev.assent.cli.Json;
import dev.assent.cli.Progress;
import dev.assent.cli.Table;
import dev.assent.cli.TemporaryDirectory;
import dev.assent.cli.console.Console;
import dev.assent.coordinator.admin.ClusterIdentity;
import dev.assent.coordinator.config.Member;
import dev.assent.coordinator.util.Problem;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import picocli.CommandLine.Option;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/** The {@code dev} command, which runs a development cluster in this process. */
@picocli.CommandLine.Command(
        name = "dev",
        description = "Runs a 3-node development cluster in one process. Press Ctrl-C to stop it.",
        footerHeading = "%nExamples:%n",
        footer = {"  ./assent dev", "  ./assent dev --data dev-cluster --port 8101"})
final class DevCommand extends Command {
    private static final Logger LOG = LoggerFactory.getLogger(DevCommand.class);
    private static final int MAX_FIRST_PORT = 65_000;
    private static final int MAX_SHARDS = 8;
    private static final int CONSOLE_OFFSET = 300;

    @Option(
            names = "--data",
            paramLabel = "DIR",
            description =
                    "Keep the data in this directory and reuse it on the next start. Default: a temporary directory.")
    private @Nullable Path data;

    @Option(
            names = "--port",
            paramLabel = "PORT",
            defaultValue = "7101",
            description = "Client port of the first node. The other nodes use the next two ports. Each Raft port is 100"
                    + " higher, each metrics port 200, and the console's port 300. Default: 7101.")
    private int port;

    @Option(
            names = "--shards",
            paramLabel = "N",
            defaultValue = "1",
            description = "Number of Raft groups, 1 to 8. Cannot be changed for existing data. Default: 1.")
    private int shards;

    @Override
    protected ExitCode run() throws IOException, InterruptedException {
        if (port < 1 || port > MAX_FIRST_PORT) {
            throw usageError("--port is " + port + ".", "Use a number from 1 to " + MAX_FIRST_PORT + ".");
        }
        if (shards < 1 || shards > MAX_SHARDS) {
            throw usageError("--shards is " + shards + ".", "Use a number from 1 to " + MAX_SHARDS + ".");
        }
        Path directory = data == null ? TemporaryDirectory.create("assent-dev-") : data;
        DevCluster cluster = new DevCluster(port, shards, directory);
        Runtime.getRuntime().addShutdownHook(new Thread(() -> shutDown(cluster, directory), "assent-stop"));
        try (Progress progress = progress()) {
            ClusterIdentity identity = cluster.start(progress::step);
            progress.close();
            List<String> nodes =
                    cluster.members().stream().map(Member::clientAddress).toList();
            // Runs until the process exits.
            Console console = Console.startWithoutTls(port + CONSOLE_OFFSET, nodes);
            printStarted(cluster, identity, directory, console.url());
        }
        throw new CommandFailedException(
                ExitCode.FAILED,
                new Problem(
                        "A node stopped on a fatal error: " + cluster.fatal().join() + ".",
                        "A node stops if its log or its in-memory state may be inconsistent.",
                        "Find the cause in the log above, and start the cluster again."));
    }

    private void shutDown(DevCluster cluster, Path directory) {
        cluster.close();
        if (data == null) {
            try {
                TemporaryDirectory.delete(directory);
            } catch (IOException e) {
                LOG.warn("Could not delete the temporary data directory: directory={}", directory, e);
            }
        }
    }

    private void printStarted(DevCluster cluster, ClusterIdentity identity, Path directory, String console) {
        List<Member> members = cluster.members();
        String addresses = members.stream().map(Member::clientAddress).collect(Collectors.joining(","));
        ObjectNode object = Json.object()
                .put("cluster", identity.id().toString())
                .put("coordinators", addresses)
                .put("console", console)
                .put("data", directory.toString());
        ArrayNode nodes = object.putArray("nodes");
        ArrayNode metrics = object.putArray("metrics");
        Table table = new Table("NODE", "CLIENTS", "RAFT", "METRICS");
        for (Member member : members) {
            table.row(member.id(), member.clientAddress(), member.raftAddress(), DevCluster.metricsUrl(member));
            metrics.add(DevCluster.metricsUrl(member));
            nodes.addObject()
                    .put("id", member.id().value())
                    .put("client", member.clientAddress())
                    .put("raft", member.raftAddress());
        }
        String kept = data == null ? " (deleted on exit)" : "";
        printLine(
                object,
                "Cluster " + identity.id() + " is ready.\n\n" + table.text(terminal()) + "\n\nConnect to " + addresses
                        + "\nConsole at " + console + "\nData in " + directory + kept + "\nPress Ctrl-C to stop.");
    }
}
