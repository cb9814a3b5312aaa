package dev.assent.samples.cli;

import dev.assent.cli.Command;
import dev.assent.cli.CommandRunner;
import dev.assent.cli.EmptyDirectory;
import dev.assent.cli.ExitCode;
import dev.assent.cli.Json;
import dev.assent.cli.Progress;
import dev.assent.cli.TemporaryDirectory;
import dev.assent.samples.demo.Databases;
import dev.assent.samples.demo.Demo;
import dev.assent.samples.demo.DemoReport;
import dev.assent.samples.demo.LiveDemo;
import dev.assent.samples.demo.ProtocolMix;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** {@code ./assent demo}. */
@picocli.CommandLine.Command(
        name = "demo",
        header = "Runs purchases across three services while a participant and the leader are killed.",
        description = {
            "",
            "Starts three coordinator nodes and three services (orders, inventory, payments) as separate processes."
                    + " The services use real databases: H2 files, or servers that the demo starts and stops (--db). While"
                    + " buyers make purchases, the demo kills a participant after its vote and the leader between a"
                    + " decision and phase two, and restarts both. It then compares the databases with every outcome that"
                    + " a buyer received.",
            "",
            "With --protocol 3pc, the demo kills all three nodes. It restarts them only after the services have"
                    + " completed the prepared transactions among themselves, which takes ten seconds.",
            "",
            "Exits with 0 only if the databases match the outcomes and no branch is in doubt."
        },
        footer = {
            "",
            "Examples:",
            "  ./assent demo --purchases 1000 --json",
            "  ./assent demo --console",
            "  ./assent demo --db mixed --tls"
        })
public final class DemoCommand extends Command {
    @Option(
            names = "--db",
            paramLabel = "h2|postgres|mariadb|mixed",
            description =
                    "The services' database; mixed uses one of each in the same transactions. Servers are downloaded"
                            + " by Maven and unpacked once. Default: ${DEFAULT-VALUE}.")
    private Databases databases = Databases.H2;

    @Option(
            names = "--protocol",
            paramLabel = "2pc|3pc|tcc|all",
            converter = ProtocolsConverter.class,
            description =
                    "The commit protocol. 3pc lets the services complete a purchase without a coordinator; tcc holds"
                            + " goods and money, then confirms or cancels; all uses each protocol in turn. Default:"
                            + " ${DEFAULT-VALUE}.")
    private ProtocolMix protocols = ProtocolMix.ALL;

    @Option(
            names = "--tls",
            description =
                    "Run in production mode, with mutual TLS and generated certificates. The kills then hit no chosen"
                            + " step.")
    private boolean usesTls;

    @Option(
            names = "--purchases",
            paramLabel = "N",
            description = "Number of purchases, 100 to 100000. Default: ${DEFAULT-VALUE}.")
    private int purchases = 600;

    @Option(
            names = "--seed",
            paramLabel = "S",
            description = "Seed for the purchases; their timing is not reproducible. Default: ${DEFAULT-VALUE}.")
    private long seed = 1;

    @Option(
            names = "--keep",
            paramLabel = "DIR",
            description = "Keep databases, logs and output in this directory, which must be empty or new.")
    private @Nullable Path keep;

    @Option(
            names = "--console",
            description =
                    "Keep running under a light load and repeated faults, and serve the console to watch it. Press"
                            + " Ctrl-C to stop. Makes no audit.")
    private boolean hasConsole;

    /** Runs the command and exits the process. */
    public static void main(String... arguments) {
        CommandRunner.main(new DemoCommand(), arguments);
    }

    @Override
    protected ExitCode run() throws Exception {
        if (purchases < 100 || purchases > 100_000) {
            throw usageError(
                    "--purchases must be 100 to 100000, not " + purchases + ".", "Choose a value in that range.");
        }
        if (hasConsole && usesTls) {
            throw usageError("--console and --tls exclude each other.", "Omit one of them.");
        }
        Optional<String> unavailable = Demo.whyUnavailable(databases);
        if (unavailable.isPresent()) {
            throw usageError("--db " + databases + ": " + unavailable.get() + ".", "Choose another database.");
        }
        Path directory = keep == null ? TemporaryDirectory.create("assent-demo-") : emptyDirectory(keep);
        Demo.Plan plan = new Demo.Plan(databases, protocols, purchases, seed, usesTls);
        if (hasConsole) {
            return runLive(directory, plan);
        }
        boolean passed = false;
        try (Progress progress = progress()) {
            Demo.Run run = new Demo(directory, plan, progress).run();
            progress.close();
            print(DemoReport.json(run), DemoReport.text(run, terminal()));
            passed = run.result().passed();
            return passed ? ExitCode.OK : ExitCode.FAILED;
        } finally {
            if (!passed) {
                terminal().err().println("Databases and logs are kept in " + directory);
            } else if (keep == null) {
                TemporaryDirectory.delete(directory);
            }
        }
    }

    private ExitCode runLive(Path directory, Demo.Plan plan) throws IOException, SQLException {
        CompletableFuture<Boolean> cleanedUp = new CompletableFuture<>();
        try (Progress progress = progress()) {
            LiveDemo demo = new LiveDemo(directory, plan, progress);
            Runtime.getRuntime()
                    .addShutdownHook(new Thread(
                            () -> {
                                demo.stop();
                                cleanedUp
                                        .completeOnTimeout(false, 20, TimeUnit.SECONDS)
                                        .join();
                            },
                            "assent-stop"));
            demo.run(url -> {
                progress.close();
                printLine(Json.object().put("console", url), "Open " + url + "\nPress Ctrl-C to stop.");
            });
            if (keep == null) {
                TemporaryDirectory.delete(directory);
            }
            return ExitCode.OK;
        } finally {
            cleanedUp.complete(true);
        }
    }

    private Path emptyDirectory(Path directory) throws IOException {
        if (!EmptyDirectory.createAndCheckEmpty(directory)) {
            throw usageError(directory + " is not empty.", "Specify a directory that is empty or does not exist.");
        }
        return directory;
    }
}
