package dev.assent.verify.chaos;

import dev.assent.cli.Command;
import dev.assent.cli.CommandRunner;
import dev.assent.cli.EmptyDirectory;
import dev.assent.cli.ExitCode;
import dev.assent.cli.Progress;
import dev.assent.cli.TemporaryDirectory;
import dev.assent.samples.demo.Databases;
import dev.assent.samples.demo.Demo;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** {@code ./assent chaos}. */
@picocli.CommandLine.Command(
        name = "chaos",
        header = "Runs transactions under process, network, disk and clock faults, then checks the results.",
        description = {
            "",
            "Starts three coordinator nodes, three ledger services with real databases, and initiators, all as"
                    + " separate processes. Transactions of all protocols append to lists and move money. Meanwhile the"
                    + " command kills nodes, ledgers, initiators and database servers, and pauses processes for longer"
                    + " than an election. It also restarts nodes in turn or from a copy of their data, cuts, delays or"
                    + " throttles the network, fills a disk and shifts clocks. Afterwards every transaction must complete"
                    + " without intervention.",
            "",
            "The checker compares the databases with the outcomes that initiators received, both immediately and on a"
                    + " later query. It verifies atomicity, that no retry was applied twice, that money is conserved, that"
                    + " lists have the same order everywhere, and that no branch is in doubt.",
            "",
            "Exits with 0 only if all checks pass."
        },
        footer = {"", "Examples:", "  ./assent chaos --seconds 60", "  ./assent chaos --tls --db mixed --seed 7 --json"
        })
public final class ChaosCommand extends Command {
    @Option(
            names = "--db",
            paramLabel = "h2|postgres|mariadb|mixed",
            description = "The ledgers' database; mixed uses one of each. Default: ${DEFAULT-VALUE}.")
    private Databases databases = Databases.H2;

    @Option(
            names = "--seconds",
            paramLabel = "T",
            description = "Duration of fault injection in seconds, 1 to 86400. Default: ${DEFAULT-VALUE}.")
    private int seconds = 60;

    @Option(
            names = "--callers",
            paramLabel = "N",
            description =
                    "Threads for each of the two initiators, 1 to 64. On a small machine, fewer threads leave time for"
                            + " more faults. Default: ${DEFAULT-VALUE}.")
    private int callers = 8;

    @Option(
            names = "--seed",
            paramLabel = "S",
            description =
                    "Seed for the faults and the load; their timing is not reproducible. Default: ${DEFAULT-VALUE}.")
    private long seed = 1;

    @Option(
            names = "--tls",
            description =
                    "Run in production mode, with mutual TLS and generated certificates. Omits the full disk, which"
                            + " needs a fault point.")
    private boolean usesTls;

    @Option(
            names = "--floor",
            paramLabel = "N",
            description = "Minimum transactions per second; a slower run fails. Default: ${DEFAULT-VALUE}.")
    private int floor = 10;

    @Option(
            names = "--takeover",
            paramLabel = "MS",
            description = "Maximum time without a commit after the leader is killed. Default: ${DEFAULT-VALUE} ms.")
    private int takeoverMillis = 3_000;

    @Option(
            names = "--keep",
            paramLabel = "DIR",
            description =
                    "Keep the run's files in this directory, which must be empty or new. By default, only a failed run"
                            + " is kept, in the temporary directory. To scrape the nodes, give Prometheus the file"
                            + " prometheus-targets.json in DIR.")
    private @Nullable Path keep;

    /** Runs the command and exits the process. */
    public static void main(String... arguments) {
        CommandRunner.main(new ChaosCommand(), arguments);
    }

    @Override
    protected ExitCode run() throws Exception {
        if (seconds < 1 || seconds > 86_400) {
            throw usageError("--seconds must be 1 to 86400, not " + seconds + ".", "Choose a value in that range.");
        }
        if (callers < 1 || callers > 64) {
            throw usageError("--callers must be 1 to 64, not " + callers + ".", "Choose a value in that range.");
        }
        Optional<String> unavailable = Demo.whyUnavailable(databases);
        if (unavailable.isPresent()) {
            throw usageError("--db " + databases + ": " + unavailable.get() + ".", "Choose another database.");
        }
        Path directory = keep == null ? TemporaryDirectory.create("assent-chaos-") : emptyDirectory(keep);
        try (Progress progress = progress()) {
            ChaosLimits limits = new ChaosLimits(floor, takeoverMillis);
            ChaosRun.Plan plan =
                    new ChaosRun.Plan(databases, Duration.ofSeconds(seconds), callers, seed, limits, usesTls);
            ChaosResult result = new ChaosRun(directory, plan, progress).run();
            progress.close();
            print(ChaosReport.json(result), ChaosReport.text(result, terminal()));
            if (keep == null && result.passed()) {
                TemporaryDirectory.delete(directory);
            }
            return result.passed() ? ExitCode.OK : ExitCode.FAILED;
        }
    }

    private Path emptyDirectory(Path directory) throws IOException {
        if (!EmptyDirectory.createAndCheckEmpty(directory)) {
            throw usageError(directory + " is not empty.", "Specify a directory that is empty or does not exist.");
        }
        return directory;
    }
}
