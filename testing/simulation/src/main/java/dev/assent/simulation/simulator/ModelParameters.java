package dev.assent.simulation.simulator;

import dev.assent.protocol.branch.BranchSettings;
import dev.assent.protocol.coordinator.ShardSettings;
import dev.assent.protocol.initiator.InitiatorSettings;
import dev.assent.protocol.time.Backoff;
import java.util.ArrayList;
import java.util.List;

/**
 * The parameters that a seed draws before the run starts, apart from faults.
 *
 * @param isFaultFree whether the run has no faults, so that every transaction that can commit must
 * @param nodes the number of coordinator nodes, 1 to 5
 * @param shards the number of shards, 1 to 3
 * @param instances the number of participants that serve each resource
 * @param initiators the number of participants, counted from the first, that begin transactions
 * @param maxBranches the maximum number of resources per transaction, 1 to 5
 * @param rows the number of rows per resource; fewer rows cause more lock waits
 * @param everyNanos the average interval between transactions
 * @param latencyNanos the maximum message latency without faults
 * @param stepNanos the maximum duration of a database operation without faults
 * @param timeoutNanos the transaction timeout
 * @param log the settings of the shard loops and logs
 * @param lockWaitNanos the row lock timeout
 * @param callPercent the percentage of transactions that use unary calls
 * @param databases the kind of each resource's database
 * @param embedded whether each database runs inside its only participant and stops with it
 * @param isPaired whether each participant also serves the next resource
 * @param isForgetful whether outcomes are forgotten as early as allowed
 * @param foreignBranches the number of prepared branches per database that another incarnation of the cluster left
 * @param rowsListed the maximum number of commit markers per scan
 * @param callsRemembered the size of a participant's call deduplication cache
 */
record ModelParameters(
        boolean isFaultFree,
        int nodes,
        int shards,
        List<Integer> instances,
        int initiators,
        int maxBranches,
        int rows,
        long everyNanos,
        long latencyNanos,
        long stepNanos,
        long timeoutNanos,
        LogParameters log,
        long lockWaitNanos,
        int callPercent,
        List<DatabaseKind> databases,
        List<Boolean> embedded,
        boolean isPaired,
        boolean isForgetful,
        int foreignBranches,
        int rowsListed,
        int callsRemembered,
        ShardSettings shard,
        BranchSettings branch,
        InitiatorSettings initiator) {
    static final long MICRO = 1_000;
    static final long MILLI = 1_000_000;
    static final long SECOND = 1_000_000_000;

    static ModelParameters draw(SeededRandom random) {
        Draws draws = new Draws(random, new RandomStream(0), RandomPurpose.MODEL);
        boolean isFaultFree = draws.below(10) == 0;
        int nodes = draws.of(3, 3, 3, 3, 5, 5, 1, 2, 4);
        int shards = draws.of(1, 1, 1, 2, 3);
        int resources = 1 + draws.below(5);
        List<Integer> instances = draws.list(resources, 1, 1, 2, 2, 3);
        int processes = instances.stream().mapToInt(Integer::intValue).sum();
        // A separate stream, so that adding a draw here does not shift the other draws.
        Draws shape = new Draws(random, new RandomStream(-3), RandomPurpose.SCENARIO);
        boolean isPaired = shape.below(4) == 0 && resources > 1;
        boolean isForgetful = shape.below(8) == 0 && !isFaultFree;
        boolean mayBeEmbedded = shape.below(2) == 0 && !isPaired;
        int foreignBranches = shape.of(0, 0, 0, 2);
        List<DatabaseKind> databases = draws.kinds(resources);
        long timeout = isFaultFree ? 60 * SECOND : draws.nanos(MILLI, 300, 1_000, 5_000, 5_000, 30_000);
        return new ModelParameters(
                isFaultFree,
                nodes,
                shards,
                instances,
                Math.min(processes, 1 + draws.below(3)),
                1 + draws.below(Math.min(5, processes)),
                draws.of(2, 8, 40, 200),
                draws.nanos(MICRO, 500, 2_000, 10_000, 50_000),
                draws.nanos(MICRO, 300, 1_000, 5_000),
                draws.nanos(MICRO, 300, 2_000, 10_000),
                timeout,
                new LogParameters(
                        draws.nanos(MILLI, 1_000, 3_000, 10_000),
                        draws.of(1, 1, 2),
                        draws.of(1, 3, 1_000),
                        draws.of(2, 5, 20, 1_000)),
                draws.nanos(MILLI, 50, 500, 3_000),
                draws.of(0, 0, 15, 50),
                databases,
                embedded(mayBeEmbedded, databases, instances),
                isPaired,
                isForgetful,
                foreignBranches,
                draws.of(256, 256, 8, 1),
                draws.of(65_536, 65_536, 4, 1),
                shard(draws, isFaultFree, isForgetful, timeout),
                branch(draws),
                initiator(draws));
    }

    /** Determines which databases are embedded. Only one process can open an embedded database's file. */
    private static List<Boolean> embedded(boolean mayBe, List<DatabaseKind> databases, List<Integer> instances) {
        List<Boolean> embedded = new ArrayList<>();
        for (int i = 0; i < databases.size(); i++) {
            embedded.add(mayBe && databases.get(i) == DatabaseKind.H2 && instances.get(i) == 1);
        }
        return List.copyOf(embedded);
    }

    private static ShardSettings shard(Draws draws, boolean isFaultFree, boolean isForgetful, long timeout) {
        return new ShardSettings(
                timeout,
                Math.max(timeout, 10 * SECOND),
                isFaultFree ? 20 * SECOND : draws.nanos(MILLI, 100, 500, 5_000),
                draws.nanos(MILLI, 100, 1_000, 5_000),
                draws.nanos(MILLI, 1_500, 3_000, 10_000),
                isFaultFree ? 600 * SECOND : isForgetful ? SECOND : draws.nanos(MILLI, 1_000, 4_000, 600_000),
                draws.nanos(MILLI, 100, 300, 1_000),
                draws.nanos(MILLI, 500, 5_000, 30_000),
                isForgetful ? 0 : draws.of(0, 0, 300, 64 << 20),
                isForgetful ? MILLI : draws.nanos(MILLI, 1, 1, 2_000, 3_600_000),
                draws.nanos(MILLI, 300, 2_000, 10_000),
                draws.of(100_000, 100_000, 20),
                ShardSettings.DEFAULTS.maxTransactionBytes());
    }

    private static BranchSettings branch(Draws draws) {
        long ask = draws.nanos(MILLI, 50, 300, 2_000);
        long prepareTimeout = draws.nanos(MILLI, 100, 500, 5_000);
        long recoverEvery = draws.nanos(MILLI, 50, 500, 2_000, 10_000);
        return new BranchSettings(
                new Backoff(draws.nanos(MILLI, 50, 500), 5 * SECOND),
                new Backoff(ask, 10 * ask),
                new Backoff(draws.nanos(MILLI, 20, 100), 2 * SECOND),
                10 * SECOND,
                prepareTimeout,
                draws.nanos(MILLI, 100, 2_000),
                recoverEvery,
                draws.nanos(MILLI, 200, 2_000, 10_000),
                draws.nanos(MILLI, 20, 200),
                draws.of(4, 65_536, 65_536));
    }

    private static InitiatorSettings initiator(Draws draws) {
        return new InitiatorSettings(
                new Backoff(draws.nanos(MILLI, 100, 500), 5 * SECOND),
                new Backoff(draws.nanos(MILLI, 50, 500), 5 * SECOND),
                draws.of(1, 256, 1_000),
                draws.of(2, 65_536, 65_536),
                draws.nanos(MILLI, 500, 5_000));
    }

    int processes() {
        return instances.stream().mapToInt(Integer::intValue).sum();
    }

    /** Describes the parameters in a few lines. */
    String text() {
        return """
            nodes %d, shards %d, participants per resource %s, initiators %d%s
            at most %d branches, %d rows per resource, a transaction every %s, latency %s, database operation %s
            timeout %s, lock timeout %s, %d %% begun by unary calls, %s
            databases %s, embedded %s, %d markers per scan, %d calls deduplicated%s%s%s
            %s
            %s
            %s\
            """.formatted(
                        nodes,
                        shards,
                        instances,
                        initiators,
                        isFaultFree ? "; no faults" : "",
                        maxBranches,
                        rows,
                        TimeFormat.text(everyNanos),
                        TimeFormat.text(latencyNanos),
                        TimeFormat.text(stepNanos),
                        TimeFormat.text(timeoutNanos),
                        TimeFormat.text(lockWaitNanos),
                        callPercent,
                        log,
                        databases,
                        embedded,
                        rowsListed,
                        callsRemembered,
                        isPaired ? ", two resources per participant" : "",
                        isForgetful ? ", outcomes expire early" : "",
                        foreignBranches > 0 ? ", branches of another cluster incarnation" : "",
                        shard,
                        branch,
                        initiator);
    }

    /**
     * The settings of the shard loops and logs.
     *
     * @param uncertainNanos the time after which a leader steps down if an append's result is unknown
     * @param batchesOutstanding the maximum number of outstanding batches
     * @param batchRecords the maximum number of records per batch
     * @param snapshotEntries the number of entries between snapshots
     */
    record LogParameters(long uncertainNanos, int batchesOutstanding, int batchRecords, int snapshotEntries) {}

    /** Draws the parameters one after another. */
    private record Draws(SeededRandom random, RandomStream rng, RandomPurpose purpose) {
        int below(int count) {
            return random.below(purpose, rng, count);
        }

        int of(int... choices) {
            return choices[below(choices.length)];
        }

        long nanos(long unit, int... choices) {
            return unit * of(choices);
        }

        List<Integer> list(int size, int... choices) {
            List<Integer> list = new ArrayList<>();
            for (int i = 0; i < size; i++) {
                list.add(of(choices));
            }
            return List.copyOf(list);
        }

        List<DatabaseKind> kinds(int size) {
            return list(size, 0, 1, 2).stream()
                    .map(n -> DatabaseKind.values()[n])
                    .toList();
        }
    }
}
