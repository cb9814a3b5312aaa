package dev.assent.benchmarks.cli;

import dev.assent.benchmarks.client.FailureCounter;
import dev.assent.benchmarks.client.LoadPlan;
import dev.assent.benchmarks.load.RestartRun;
import dev.assent.cli.Command;
import dev.assent.cli.ExitCode;
import dev.assent.cli.Json;
import dev.assent.cli.Progress;
import dev.assent.cli.TemporaryDirectory;
import dev.assent.sdk.ReturnAfter;
import java.io.IOException;
import java.nio.file.Path;
import picocli.CommandLine.Option;
import tools.jackson.databind.node.ObjectNode;

/** {@code ./assent bench restart}. */
@picocli.CommandLine.Command(
        name = "restart",
        header = "Counts the transactions that rolling restarts abort, and measures the pauses.",
        description = {
            "",
            "Runs three nodes under load as separate processes, with synced writes and production settings. A rolling"
                    + " restart stops each node in turn with SIGTERM, starts it and waits until it has caught up. Its"
                    + " pause is the longest time without a commit while a node stops.",
            "",
            "Exits with 0 only if every transaction committed."
        },
        footer = {"", "Example:", "  ./assent bench restart --restarts 10 --threads 16 --shards 2 --json"})
final class RestartCommand extends Command {
    private static final int BRANCHES = 2;

    @Option(
            names = "--restarts",
            paramLabel = "N",
            description = "Number of rolling restarts, 1 to 1000. Default: ${DEFAULT-VALUE}.")
    private int restarts = 10;

    @Option(
            names = "--callers",
            paramLabel = "KIND",
            description = "blocking uses one thread per caller; async blocks no thread. Default: blocking.")
    private LoadPlan.Callers callers = LoadPlan.Callers.BLOCKING;

    @Option(
            names = "--threads",
            paramLabel = "N",
            description = "Number of concurrent callers. Default: ${DEFAULT-VALUE}.")
    private int threads = 16;

    @Option(
            names = "--shards",
            paramLabel = "N",
            description = "Number of Raft groups, 1 to 64. Default: ${DEFAULT-VALUE}.")
    private int shards = 1;

    @Option(
            names = "--warm-up",
            paramLabel = "SECONDS",
            description = "Seconds of load before the first stop. Default: ${DEFAULT-VALUE}.")
    private int warmUpSeconds = 5;

    @Option(
            names = "--between",
            paramLabel = "SECONDS",
            description = "Seconds of load after a node has caught up. Default: ${DEFAULT-VALUE}.")
    private int betweenSeconds = 2;

    @Override
    protected ExitCode run() throws IOException {
        LoadPlan plan = plan();
        Path directory = TemporaryDirectory.create("assent-bench-");
        try (Progress progress = progress()) {
            RestartRun.Result result = new RestartRun(plan, shards, directory, progress).run(restarts);
            progress.close();
            print(json(result), text(result));
            return result.failures().count() == 0 ? ExitCode.OK : ExitCode.FAILED;
        } finally {
            TemporaryDirectory.delete(directory);
        }
    }

    private LoadPlan plan() {
        try {
            LoadPlan.requireInRange("--restarts", restarts, 1, 1_000);
            LoadPlan.requireInRange("--shards", shards, 1, 64);
            LoadPlan.requireInRange("--between", betweenSeconds, 1, 86_400);
            return new LoadPlan(
                    callers, threads, BRANCHES, false, ReturnAfter.ALL_BRANCHES, warmUpSeconds, betweenSeconds);
        } catch (IllegalArgumentException e) {
            throw usageError(e.getMessage() + ".", "Choose a value in that range.");
        }
    }

    private ObjectNode json(RestartRun.Result result) {
        FailureCounter failures = result.failures();
        ObjectNode object = Json.object()
                .put("restarts", restarts)
                .put("nodeRestarts", restarts * RestartRun.NODES)
                .put("shards", shards)
                .put("threads", threads)
                .put("committed", result.committed())
                .put("aborted", failures.aborted())
                .put("unknown", failures.unknown())
                .put("notBegun", failures.notBegun())
                .put("firstFailure", failures.first());
        object.putObject("pauseMillis").put("median", result.medianMillis()).put("max", result.maxMillis());
        return object;
    }

    private String text(RestartRun.Result result) {
        FailureCounter failures = result.failures();
        return restarts + " rolling restarts: " + result.committed() + " committed, " + failures.aborted()
                + " aborted, " + failures.unknown() + " unknown, " + failures.notBegun() + " not begun.\nPause: median "
                + result.medianMillis() + " ms, max " + result.maxMillis() + " ms."
                + (failures.count() == 0 ? "" : "\nFirst failure: " + failures.first());
    }
}
