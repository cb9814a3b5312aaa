package dev.assent.cli.node;

import dev.assent.cli.Command;
import dev.assent.cli.CommandFailedException;
import dev.assent.cli.ExitCode;
import dev.assent.cli.ExitStatus;
import dev.assent.cli.Json;
import dev.assent.cli.admin.ConfigFiles;
import dev.assent.coordinator.CoordinatorNode;
import dev.assent.coordinator.NodeHooks;
import dev.assent.coordinator.NodeStartException;
import dev.assent.coordinator.config.LogFormat;
import dev.assent.coordinator.config.Member;
import dev.assent.coordinator.config.NodeConfig;
import dev.assent.coordinator.util.Problem;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import picocli.CommandLine.Option;

/** The {@code server} command, which runs one node until it is stopped or fails. */
@picocli.CommandLine.Command(
        name = "server",
        description = {
            "Runs one coordinator node until it is stopped.",
            "A node with an empty data directory waits for ./assent cluster init or ./assent cluster add."
        },
        exitCodeListHeading = "%nExit codes:%n",
        exitCodeList = {
            "0:the node was removed from its cluster",
            "1:the node could not start or stopped on a fatal error; fix the cause and start it again",
            "2:the configuration is invalid"
        },
        footerHeading = "%nExamples:%n",
        footer = {"  ./assent server --config node-1.yaml", "  ./assent server --config node-1.yaml --restart"})
final class ServerCommand extends Command {
    @Option(names = "--config", required = true, paramLabel = "FILE", description = "The node's configuration file.")
    private Path config = Path.of("");

    @Option(
            names = "--restart",
            description =
                    "Restart the node after every failure, with a backoff from 1 s to 30 s. Use this if no service"
                            + " manager restarts the node.")
    private boolean restart;

    @Override
    protected ExitStatus run() throws IOException, InterruptedException {
        NodeConfig loaded = ConfigFiles.loadForStart(config);
        if (loaded.node().logFormat() == LogFormat.JSON) {
            JsonLogEncoder.install();
        }
        if (restart) {
            int exitCode = new NodeSupervisor(nodeCommandLine(), progress()::note).supervise();
            return () -> exitCode;
        }
        NodeSupervisor.haltWithSupervisor();
        return serve(loaded);
    }

    /** Returns the command line of this process without {@code --restart}. */
    private List<String> nodeCommandLine() {
        List<String> command = new ArrayList<>();
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        command.addAll(ManagementFactory.getRuntimeMXBean().getInputArguments());
        command.add(NodeSupervisor.OPTION);
        command.addAll(List.of("-cp", System.getProperty("java.class.path"), CoordinatorCommands.class.getName()));
        command.addAll(List.of("server", "--config", config.toString()));
        if (isJsonOutput()) {
            command.add("--json");
        }
        return command;
    }

    private ExitCode serve(NodeConfig loaded) {
        CompletableFuture<String> fatal = new CompletableFuture<>();
        CoordinatorNode node = new CoordinatorNode(loaded, NodeHooks.of(fatal::complete));
        try {
            node.start();
        } catch (NodeStartException e) {
            throw new CommandFailedException(ExitCode.FAILED, e.problem(), e);
        }
        Runtime.getRuntime().addShutdownHook(new Thread(node::close, "assent-stop"));
        printStarted(loaded, node.isInitialized());
        String cause = fatal.join();
        if (node.wasRemoved()) {
            progress().step("Node " + loaded.node().id() + " was removed from its cluster and has stopped.");
            return ExitCode.OK;
        }
        throw new CommandFailedException(
                ExitCode.FAILED,
                new Problem(
                        "Node '" + loaded.node().id() + "' stopped on a fatal error: " + cause + ".",
                        "A node stops if its log or its in-memory state may be inconsistent.",
                        "Fix the cause (see the log above) and start the node again."));
    }

    private void printStarted(NodeConfig loaded, boolean isInitialized) {
        String address =
                Member.address(loaded.node().listenHost(), loaded.node().clientPort());
        String certs = loaded.tls().isPresent() ? " --certs ADMIN-DIRECTORY" : "";
        String state = isInitialized
                ? "."
                : " and is not part of a cluster yet.\nIf it was a member before, the disk of "
                        + loaded.node().dataDirectory()
                        + " is not mounted. Stop the node and mount the disk first.\n"
                        + "To create a cluster once all nodes are running: ./assent cluster init --config "
                        + config + certs + "\nTo join an existing cluster: ./assent cluster add "
                        + loaded.self().clientAddress() + certs;
        printLine(
                Json.object()
                        .put("node", loaded.node().id().value())
                        .put("address", address)
                        .put("initialized", isInitialized),
                "Node " + loaded.node().id() + " listens on " + address + state);
    }
}
