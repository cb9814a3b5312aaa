package dev.assent.benchmarks.overload;

import dev.assent.benchmarks.database.Accounts;
import dev.assent.benchmarks.load.Countdown;
import dev.assent.benchmarks.load.JvmOptions;
import dev.assent.cli.Progress;
import dev.assent.databases.PostgresServer;
import dev.assent.testkit.ChildJvm;
import dev.assent.testkit.ProcessCluster;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;

/**
 * Runs an overload benchmark on this machine. Starts separate processes for PostgreSQL with durable settings, for three
 * coordinator nodes with production settings, and for the service with its callers.
 *
 * @param directory the directory for the data and output of all processes
 */
public record OverloadRun(OverloadPlan plan, Path directory, Progress progress) {
    private static final int NODES = 3;
    /** Covers the startup, and the transactions that still wait for their timeouts when a step ends. */
    private static final Duration OUTPUT_TIMEOUT = Duration.ofMinutes(2);

    /**
     * Runs all steps.
     *
     * @throws IllegalStateException if a process exits or does not become ready
     */
    public List<OverloadStep> run() throws SQLException {
        progress.step("Starting a PostgreSQL server");
        try (PostgresServer server = Accounts.startServer(directory.resolve("database"))) {
            progress.step("Starting three coordinator nodes");
            try (ProcessCluster cluster = ProcessCluster.start(
                    directory.resolve("cluster"), NODES, 1, List.of("development: false"), JvmOptions.PRODUCTION)) {
                return measure(cluster.addresses(), server);
            }
        }
    }

    private List<OverloadStep> measure(String coordinators, PostgresServer server) {
        List<String> arguments = new ArrayList<>(List.of(
                coordinators,
                server.url(Accounts.DATABASE),
                server.log().resolveSibling("").toString(),
                String.valueOf(plan.warmUpSeconds()),
                String.valueOf(plan.seconds())));
        plan.callers().forEach(count -> arguments.add(String.valueOf(count)));
        try (ChildJvm client = ChildJvm.start(
                "client",
                directory.resolve("client.log"),
                JvmOptions.PRODUCTION,
                OverloadClient.class.getName(),
                arguments)) {
            client.awaitLine("STARTED", OUTPUT_TIMEOUT);
            new Countdown(progress, client).run("Warming up", Duration.ofSeconds(plan.warmUpSeconds()));
            List<OverloadStep> steps = new ArrayList<>();
            for (int callers : plan.passes()) {
                progress.step("Measuring " + callers + " callers");
                String prefix = "STEP-" + steps.size() + " ";
                String line = client.awaitLine(prefix, OUTPUT_TIMEOUT.plusSeconds(plan.seconds()));
                steps.add(OverloadStep.parse(line));
            }
            return IntStream.range(0, plan.callers().size())
                    .mapToObj(i -> steps.get(i).plus(steps.get(steps.size() - 1 - i)))
                    .toList();
        }
    }
}
