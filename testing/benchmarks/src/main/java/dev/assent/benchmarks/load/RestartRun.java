package dev.assent.benchmarks.load;

import dev.assent.benchmarks.client.CallerLoop;
import dev.assent.benchmarks.client.FailureCounter;
import dev.assent.benchmarks.client.Load;
import dev.assent.benchmarks.client.LoadPlan;
import dev.assent.cli.Progress;
import dev.assent.coordinator.admin.ShardStatus;
import dev.assent.sdk.Assent;
import dev.assent.testkit.Await;
import dev.assent.testkit.ProcessCluster;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;

/**
 * Restarts all nodes in turn with SIGTERM under load, and counts the transactions that do not commit. The three nodes
 * are separate processes with synced writes and production settings. The callers run in this process.
 */
public final class RestartRun {
    /** The number of nodes, each of which is restarted once per rolling restart. */
    public static final int NODES = 3;

    private static final Duration TIMEOUT = Duration.ofSeconds(90);

    private final LoadPlan plan;
    private final int shards;
    private final Path directory;
    private final Progress progress;
    private final FailureCounter failures = new FailureCounter();
    private final AtomicLong commits = new AtomicLong();
    private final AtomicLong lastCommitNanos = new AtomicLong(System.nanoTime());
    private final AtomicLong longestPauseNanos = new AtomicLong();

    /**
     * Prepares a run.
     *
     * @param plan its warm-up precedes the first stop, and its seconds separate a node's return from the next stop
     * @param directory the directory for the nodes' data and output
     */
    public RestartRun(LoadPlan plan, int shards, Path directory, Progress progress) {
        this.plan = plan;
        this.shards = shards;
        this.directory = directory;
        this.progress = progress;
    }

    /**
     * The result of a run.
     *
     * @param pauseMillis for each rolling restart, the longest time without a commit while a node stopped
     * @param committed the number of commits in the whole run
     * @param failures the transactions that did not commit
     */
    public record Result(List<Long> pauseMillis, long committed, FailureCounter failures) {
        public Result {
            pauseMillis = List.copyOf(pauseMillis);
        }

        public long medianMillis() {
            return FailoverRun.median(pauseMillis);
        }

        public long maxMillis() {
            return Collections.max(pauseMillis);
        }
    }

    /**
     * Runs the given number of rolling restarts.
     *
     * @throws IllegalStateException if a node does not stop or return, or if commits do not resume
     */
    public Result run(int restarts) {
        progress.step("Starting three coordinator nodes");
        CallerLoop callers = new CallerLoop(this::committed, failures);
        try (ProcessCluster cluster = ProcessCluster.start(
                        directory.resolve("cluster"),
                        NODES,
                        shards,
                        List.of("development: false"),
                        JvmOptions.PRODUCTION);
                Assent assent = Load.start(cluster.addresses(), plan, callers)) {
            try {
                progress.step("Warming up");
                runLoad(plan.warmUpSeconds());
                List<Long> pauses = new ArrayList<>();
                for (int restart = 1; restart <= restarts; restart++) {
                    progress.step("Rolling restart " + restart + " of " + restarts);
                    pauses.add(IntStream.range(0, NODES)
                            .mapToLong(node -> restart(cluster, node))
                            .max()
                            .orElseThrow());
                }
                return new Result(pauses, commits.get(), failures.copy());
            } finally {
                callers.stop();
            }
        }
    }

    private void committed(long beganNanos, long returnedNanos) {
        long previousNanos = lastCommitNanos.getAndAccumulate(returnedNanos, Math::max);
        longestPauseNanos.accumulateAndGet(returnedNanos - previousNanos, Math::max);
        commits.incrementAndGet();
    }

    /** Restarts the node, and returns the longest pause in milliseconds between the signal and its new start. */
    private long restart(ProcessCluster cluster, int node) {
        longestPauseNanos.set(0);
        cluster.stop(node);
        runLoad(0);
        long pauseNanos = longestPauseNanos.get();
        cluster.startNode(node, JvmOptions.PRODUCTION);
        Await.that(cluster.id(node) + " has caught up", TIMEOUT, () -> hasCaughtUp(cluster, node));
        runLoad(plan.seconds());
        return Duration.ofNanos(pauseNanos).toMillis();
    }

    /** Returns whether the node has applied what each shard's leader had applied a moment ago. */
    static boolean hasCaughtUp(ProcessCluster cluster, int node) {
        return IntStream.range(0, cluster.shards()).allMatch(shard -> {
            Optional<Long> leaderIndex = cluster.leaderOf(shard).flatMap(leader -> applied(cluster, leader, shard));
            return leaderIndex.isPresent() && applied(cluster, node, shard).orElse(0L) >= leaderIndex.get();
        });
    }

    private static Optional<Long> applied(ProcessCluster cluster, int node, int shard) {
        return cluster.shardsOf(node).stream()
                .filter(status -> status.shard() == shard)
                .map(ShardStatus::progress)
                .map(ShardStatus.Progress::appliedIndex)
                .findFirst();
    }

    private void runLoad(int seconds) {
        long before = commits.get();
        long endNanos = System.nanoTime() + Duration.ofSeconds(seconds).toNanos();
        Await.that(
                "a commit",
                Duration.ofSeconds(seconds).plus(TIMEOUT),
                () -> System.nanoTime() - endNanos >= 0 && commits.get() > before);
    }
}
