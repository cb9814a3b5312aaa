package dev.assent.benchmarks.cli;

import dev.assent.benchmarks.client.LoadPlan;
import dev.assent.benchmarks.load.LoadReport;
import dev.assent.benchmarks.load.LoadResult;
import dev.assent.benchmarks.load.LoadRun;
import dev.assent.cli.Command;
import dev.assent.cli.CommandRunner;
import dev.assent.cli.ExitCode;
import dev.assent.cli.Progress;
import dev.assent.cli.TemporaryDirectory;
import dev.assent.sdk.ReturnAfter;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** {@code ./assent bench}. */
@picocli.CommandLine.Command(
        name = "bench",
        header = "Measures throughput, latency and CPU time per transaction.",
        description = {
            "",
            "Starts three coordinator nodes and a client as separate processes on this machine, with real files,"
                    + " synced writes and production settings. The branches vote YES without a database, so the results"
                    + " show only Assent's cost. All data is deleted afterwards.",
            "",
            "Other load on the machine distorts the results. Compare runs side by side, and by CPU time per"
                    + " transaction rather than by throughput.",
            "",
            "Exits with 0 only if every transaction committed."
        },
        subcommands = {
            DatabaseCommand.class,
            FailoverCommand.class,
            MicroCommand.class,
            OverloadCommand.class,
            RestartCommand.class
        },
        footer = {"", "Example:", "  ./assent bench --callers blocking --threads 64 --warm-up 60 --seconds 30 --json"})
public final class BenchCommand extends Command {
    /** The values of {@code --answer}: the point at which a commit returns. */
    enum Answer {
        AFTER_APPLY,
        AFTER_DECISION;

        @Override
        public String toString() {
            return name().toLowerCase(java.util.Locale.ROOT).replace('_', '-');
        }
    }

    @Option(
            names = "--callers",
            paramLabel = "KIND",
            description = "blocking uses one thread per caller; async blocks no thread. Default: blocking.")
    private LoadPlan.Callers callers = LoadPlan.Callers.BLOCKING;

    @Option(
            names = "--threads",
            paramLabel = "N",
            description = "Number of concurrent callers, without think time. Default: ${DEFAULT-VALUE}.")
    private int threads = 64;

    @Option(
            names = "--branches",
            paramLabel = "N",
            description = "Branches per transaction, 0 to 16. Default: ${DEFAULT-VALUE}.")
    private int branches = 2;

    @Option(
            names = "--early-vote",
            description = "Branches vote with the last call instead of waiting for a prepare request.")
    private boolean isVoteEarly;

    @Option(
            names = "--answer",
            paramLabel = "WHEN",
            converter = AnswerConverter.class,
            description = "Return from a commit after-apply or after-decision. Default: ${DEFAULT-VALUE}.")
    private Answer answer = Answer.AFTER_APPLY;

    @Option(
            names = "--warm-up",
            paramLabel = "SECONDS",
            description = "Seconds of load before measuring. Use five minutes for reliable results. Default:"
                    + " ${DEFAULT-VALUE}.")
    private int warmUpSeconds = 30;

    @Option(names = "--seconds", paramLabel = "SECONDS", description = "Seconds to measure. Default: ${DEFAULT-VALUE}.")
    private int seconds = 20;

    @Option(
            names = "--shards",
            paramLabel = "N",
            description = "Number of Raft groups, 1 to 64. Default: ${DEFAULT-VALUE}.")
    private int shards = 1;

    @Option(names = "--tls", description = "Use mutual TLS and authorization, with generated certificates.")
    private boolean usesTls;

    @Option(
            names = "--flight-recordings",
            paramLabel = "DIR",
            description = "Write a JFR recording of each process to this directory. Profiling distorts the results.")
    private @Nullable Path recordings;

    /** Runs the command and exits the process. */
    public static void main(String... arguments) {
        CommandRunner.main(new BenchCommand(), arguments);
    }

    @Override
    protected ExitCode run() throws IOException {
        LoadPlan plan = plan();
        if (recordings != null) {
            Files.createDirectories(recordings);
        }
        Path directory = TemporaryDirectory.create("assent-bench-");
        try (Progress progress = progress()) {
            LoadResult result =
                    new LoadRun(plan, shards, usesTls, directory, Optional.ofNullable(recordings), progress).run();
            progress.close();
            print(LoadReport.json(result).put("tls", usesTls), LoadReport.text(result, terminal()));
            return result.passed() ? ExitCode.OK : ExitCode.FAILED;
        } finally {
            TemporaryDirectory.delete(directory);
        }
    }

    /** Builds the load plan from the options. */
    LoadPlan plan() {
        if (shards < 1 || shards > 64) {
            throw usageError("--shards must be 1 to 64, not " + shards + ".", "Choose a value in that range.");
        }
        try {
            ReturnAfter when = answer == Answer.AFTER_APPLY ? ReturnAfter.ALL_BRANCHES : ReturnAfter.DECISION;
            return new LoadPlan(callers, threads, branches, isVoteEarly, when, warmUpSeconds, seconds);
        } catch (IllegalArgumentException e) {
            throw usageError(e.getMessage() + ".", "Choose a value in that range.");
        }
    }
}
