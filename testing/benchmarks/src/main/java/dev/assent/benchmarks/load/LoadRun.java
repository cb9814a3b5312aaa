package dev.assent.benchmarks.load;

import dev.assent.benchmarks.client.ClientProcess;
import dev.assent.benchmarks.client.Load;
import dev.assent.benchmarks.client.LoadPlan;
import dev.assent.benchmarks.client.Measurement;
import dev.assent.cli.Progress;
import dev.assent.coordinator.admin.NodeCounts;
import dev.assent.testkit.ChildJvm;
import dev.assent.testkit.ClusterCertificates;
import dev.assent.testkit.ProcessCluster;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Runs a load test with three nodes and one client as separate processes, with synced writes and production settings.
 * This process is not measured.
 */
public final class LoadRun {
    private static final int NODES = 3;
    private static final Duration START_TIMEOUT = Duration.ofSeconds(60);

    private final LoadPlan plan;
    private final int shards;
    private final boolean usesTls;
    private final Path directory;
    private final Optional<Path> recordings;
    private final Progress progress;

    /**
     * Prepares a run.
     *
     * @param usesTls whether all connections use mutual TLS, and the nodes authorize every request
     * @param directory the directory for the nodes' data and the output of all processes
     * @param recordings the directory for a flight recording of each process, if any; recording distorts the results
     */
    public LoadRun(
            LoadPlan plan, int shards, boolean usesTls, Path directory, Optional<Path> recordings, Progress progress) {
        this.plan = plan;
        this.shards = shards;
        this.usesTls = usesTls;
        this.directory = directory;
        this.recordings = recordings;
        this.progress = progress;
    }

    /**
     * Runs the test, which takes a few seconds longer than the plan.
     *
     * @throws IllegalStateException if a process exits or does not become ready
     */
    public LoadResult run() {
        progress.step("Starting three coordinator nodes");
        Optional<ClusterCertificates> tls =
                usesTls ? Optional.of(new ClusterCertificates(directory.resolve("certs"))) : Optional.empty();
        List<String> clientOptions = new ArrayList<>(JvmOptions.of(this));
        tls.map(it -> it.issueService("bench", Load.resources(plan).toArray(String[]::new)))
                .ifPresent(certificate -> clientOptions.add("-D" + Load.CERTIFICATES + "=" + certificate));
        try (ProcessCluster cluster = ProcessCluster.start(
                directory.resolve("cluster"), NODES, shards, List.of("development: false"), JvmOptions.of(this), tls)) {
            progress.step("Starting the client");
            try (ChildJvm client = startClient(cluster, clientOptions)) {
                LoadResult result = measure(cluster, client);
                if (recordings.isPresent()) {
                    client.awaitExit(START_TIMEOUT);
                    IntStream.range(0, NODES)
                            .forEach(node -> cluster.process(node).terminate(START_TIMEOUT));
                }
                return result;
            }
        }
    }

    private ChildJvm startClient(ProcessCluster cluster, List<String> options) {
        List<String> arguments = new ArrayList<>();
        arguments.add(cluster.addresses());
        arguments.add(IntStream.range(0, NODES)
                .mapToObj(node -> Long.toString(cluster.process(node).pid()))
                .collect(Collectors.joining(",")));
        arguments.addAll(plan.arguments());
        return ChildJvm.start(
                "client", directory.resolve("client.log"), options, ClientProcess.class.getName(), arguments);
    }

    private LoadResult measure(ProcessCluster cluster, ChildJvm client) {
        client.awaitLine("WARM-UP", START_TIMEOUT);
        Countdown wait = new Countdown(progress, client);
        wait.run("Warming up", Duration.ofSeconds(plan.warmUpSeconds()));
        client.awaitLine("MEASURING", START_TIMEOUT);
        int leader = leader(cluster);
        long beganNanos = System.nanoTime();
        List<NodeCounts> before = counts(cluster);
        wait.run("Measuring", Duration.ofSeconds(plan.seconds()));
        Measurement measured = Measurement.parse(client.awaitLine("MEASURED", START_TIMEOUT));
        List<NodeCounts> after = counts(cluster);
        double seconds = (System.nanoTime() - beganNanos) / 1e9;
        LogStatistics log = LogStatistics.between(before, after, leader, seconds);
        return new LoadResult(plan, shards, measured, log, leader, leader(cluster) == leader);
    }

    /** Returns the leader of the first shard, which represents all leaders if there are several shards. */
    private static int leader(ProcessCluster cluster) {
        return cluster.leaderOf(0).orElseThrow(() -> new IllegalStateException("Shard 0 has no leader."));
    }

    private static List<NodeCounts> counts(ProcessCluster cluster) {
        return IntStream.range(0, NODES).mapToObj(cluster::counts).toList();
    }

    Optional<Path> recordings() {
        return recordings;
    }

    int warmUpSeconds() {
        return plan.warmUpSeconds();
    }
}
