package dev.assent.benchmarks.cli;

import dev.assent.benchmarks.overload.OverloadPlan;
import dev.assent.benchmarks.overload.OverloadRun;
import dev.assent.benchmarks.overload.OverloadStep;
import dev.assent.cli.Command;
import dev.assent.cli.ExitCode;
import dev.assent.cli.Json;
import dev.assent.cli.Progress;
import dev.assent.cli.Table;
import dev.assent.cli.TemporaryDirectory;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.List;
import java.util.Locale;
import picocli.CommandLine.Option;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/** {@code ./assent bench overload}. */
@picocli.CommandLine.Command(
        name = "overload",
        header = "Measures commits per second when callers outnumber a service's connections.",
        description = {
            "",
            "Each transaction makes two gRPC calls to a service with 4 threads and a pool of 20 PostgreSQL"
                    + " connections. Callers start the next transaction immediately, also after a refusal.",
            "",
            "Goodput is the number of commits per second. worstOverBest is the lowest goodput divided by the highest,"
                    + " and should be at least 0.5. Other load on the machine distorts it.",
            "",
            "Exits with 0 only if every transaction committed or was refused as OVERLOADED."
        },
        footer = {"", "Example:", "  ./assent bench overload --callers 16,500 --seconds 20 --json"})
final class OverloadCommand extends Command {
    @Option(
            names = "--callers",
            paramLabel = "N",
            split = ",",
            defaultValue = "16,32,64,128,250,500",
            description = "Concurrent callers in each step, 1 to 5000. Default: ${DEFAULT-VALUE}.")
    private List<Integer> callers = List.of();

    @Option(
            names = "--warm-up",
            paramLabel = "SECONDS",
            description = "Seconds of load before the first step. Default: ${DEFAULT-VALUE}.")
    private int warmUpSeconds = 60;

    @Option(
            names = "--seconds",
            paramLabel = "SECONDS",
            description = "Seconds to measure each step, once forward and once backward. Default: ${DEFAULT-VALUE}.")
    private int seconds = 5;

    @Override
    protected ExitCode run() throws IOException, SQLException {
        OverloadPlan plan = plan();
        Path directory = TemporaryDirectory.create("assent-bench-");
        try (Progress progress = progress()) {
            List<OverloadStep> steps = new OverloadRun(plan, directory, progress).run();
            progress.close();
            print(json(plan, steps), text(steps));
            return steps.stream().allMatch(step -> step.failed() == 0) ? ExitCode.OK : ExitCode.FAILED;
        } finally {
            TemporaryDirectory.delete(directory);
        }
    }

    private OverloadPlan plan() {
        try {
            return new OverloadPlan(callers, warmUpSeconds, seconds);
        } catch (IllegalArgumentException e) {
            throw usageError(e.getMessage() + ".", "Choose a value in that range.");
        }
    }

    private static ObjectNode json(OverloadPlan plan, List<OverloadStep> steps) {
        ObjectNode object = Json.object()
                .put("poolSize", OverloadPlan.POOL_SIZE)
                .put("serverThreads", OverloadPlan.SERVER_THREADS)
                .put("callsPerTransaction", OverloadPlan.CALLS_PER_TRANSACTION)
                .put("seconds", plan.seconds());
        ArrayNode array = object.putArray("steps");
        for (OverloadStep step : steps) {
            array.addObject()
                    .put("callers", step.callers())
                    .put("goodput", Math.round(step.goodput() * 10) / 1e1)
                    .put("refusedPerSecond", Math.round(step.refusedPerSecond() * 10) / 1e1)
                    .put("failed", step.failed())
                    .put("commitP99Millis", step.commitP99Millis())
                    .put("refusalP99Millis", step.refusalP99Millis());
        }
        return object.put("worstOverBest", Math.round(OverloadStep.worstOverBest(steps) * 1_000) / 1e3);
    }

    private String text(List<OverloadStep> steps) {
        Table table = new Table(">CALLERS", ">COMMITS/S", ">REFUSED/S", ">FAILED", ">COMMIT P99 MS", ">REFUSAL P99 MS");
        for (OverloadStep step : steps) {
            table.row(
                    step.callers(),
                    Math.round(step.goodput()),
                    Math.round(step.refusedPerSecond()),
                    step.failed(),
                    step.commitP99Millis(),
                    step.refused() == 0 ? "-" : String.valueOf(step.refusalP99Millis()));
        }
        return table.text(terminal())
                + String.format(
                        Locale.ROOT,
                        "\n\nWorst over best goodput: %.2f (target: at least 0.5)",
                        OverloadStep.worstOverBest(steps));
    }
}
