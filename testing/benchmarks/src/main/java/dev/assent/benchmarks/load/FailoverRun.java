package dev.assent.benchmarks.load;

import dev.assent.benchmarks.client.CallerLoop;
import dev.assent.benchmarks.client.FailureCounter;
import dev.assent.benchmarks.client.Load;
import dev.assent.benchmarks.client.LoadPlan;
import dev.assent.cli.Progress;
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

/**
 * Repeatedly kills the leader under load, and measures the time from each kill until a transaction that began after it
 * has committed. The three nodes are separate processes with synced writes and production settings. The callers run in
 * this process.
 */
public final class FailoverRun {
    private static final int NODES = 3;
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final long NONE = Long.MAX_VALUE;

    private final LoadPlan plan;
    private final int kills;
    private final Path directory;
    private final Progress progress;

    private final FailureCounter failures = new FailureCounter();
    private final AtomicLong commits = new AtomicLong();
    private final AtomicLong killedNanos = new AtomicLong(NONE);
    private final AtomicLong firstNanos = new AtomicLong(NONE);

    /**
     * Prepares a run.
     *
     * @param plan its warm-up precedes the first kill, and its seconds separate a node's return from the next kill
     * @param directory the directory for the nodes' data and output
     */
    public FailoverRun(LoadPlan plan, int kills, Path directory, Progress progress) {
        this.plan = plan;
        this.kills = kills;
        this.directory = directory;
        this.progress = progress;
    }

    /**
     * The result of a run.
     *
     * @param gapMillis the time from each kill to the first commit
     * @param committed the number of commits in the whole run
     * @param failed the number of transactions that failed or have an unknown outcome
     */
    public record Result(List<Long> gapMillis, long committed, long failed) {
        public Result {
            gapMillis = List.copyOf(gapMillis);
        }

        public long minMillis() {
            return Collections.min(gapMillis);
        }

        public long medianMillis() {
            return median(gapMillis);
        }

        public long maxMillis() {
            return Collections.max(gapMillis);
        }
    }

    /**
     * Runs the benchmark.
     *
     * @throws IllegalStateException if no transaction commits within a minute of a kill
     */
    public Result run() {
        progress.step("Starting three coordinator nodes");
        CallerLoop callers = new CallerLoop(this::committed, failures);
        try (ProcessCluster cluster = ProcessCluster.start(
                        directory.resolve("cluster"), NODES, 1, List.of("development: false"), JvmOptions.PRODUCTION);
                Assent assent = Load.start(cluster.addresses(), plan, callers)) {
            try {
                return measure(cluster);
            } finally {
                callers.stop();
            }
        }
    }

    private Result measure(ProcessCluster cluster) {
        List<Long> gaps = new ArrayList<>();
        runLoad("Warming up", plan.warmUpSeconds());
        for (int kill = 1; kill <= kills; kill++) {
            gaps.add(killLeader(cluster, kill));
        }
        return new Result(gaps, commits.get(), failures.count());
    }

    private void committed(long beganNanos, long returnedNanos) {
        commits.incrementAndGet();
        long killed = killedNanos.get();
        if (killed != NONE && beganNanos - killed >= 0) {
            firstNanos.accumulateAndGet(returnedNanos, Math::min);
        }
    }

    private long killLeader(ProcessCluster cluster, int kill) {
        progress.step("Kill " + kill + " of " + kills);
        int leader = Await.value("a leader", TIMEOUT, () -> cluster.leaderOf(0));
        firstNanos.set(NONE);
        killedNanos.set(System.nanoTime());
        cluster.process(leader).kill();
        long gap = Await.value("the first commit after kill " + kill, TIMEOUT, this::gapNanos);
        killedNanos.set(NONE);
        cluster.startNode(leader, JvmOptions.PRODUCTION);
        Await.that("the killed node has rejoined the cluster", TIMEOUT, () -> RestartRun.hasCaughtUp(cluster, leader));
        runLoad("Kill " + kill + " of " + kills, plan.seconds());
        return Duration.ofNanos(gap).toMillis();
    }

    private Optional<Long> gapNanos() {
        long first = firstNanos.get();
        return first == NONE ? Optional.empty() : Optional.of(first - killedNanos.get());
    }

    /** Returns the median. For an even count, returns the mean of the two middle values, rounded down. */
    static long median(List<Long> values) {
        List<Long> sorted = values.stream().sorted().toList();
        return (sorted.get((sorted.size() - 1) / 2) + sorted.get(sorted.size() / 2)) / 2;
    }

    private void runLoad(String what, int seconds) {
        long before = commits.get();
        long endNanos = System.nanoTime() + Duration.ofSeconds(seconds).toNanos();
        progress.update(what);
        Await.that(
                what + ": a commit",
                Duration.ofSeconds(seconds).plus(TIMEOUT),
                () -> System.nanoTime() - endNanos >= 0 && commits.get() > before);
    }
}
