package dev.assent.verify.chaos;

import com.zaxxer.hikari.pool.HikariPool.PoolInitializationException;
import dev.assent.api.Outcome;
import dev.assent.api.TransactionId;
import dev.assent.cli.Progress;
import dev.assent.databases.ServerFailedException;
import dev.assent.samples.demo.Databases;
import dev.assent.samples.demo.ShopDatabases;
import dev.assent.samples.demo.ShopProcesses;
import dev.assent.sdk.Assent;
import dev.assent.testkit.Await;
import dev.assent.testkit.ConsistencyChecker;
import dev.assent.testkit.TestNetwork;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/**
 * Runs a chaos test: initiators commit transactions while faults are injected and healed one at a time. Afterwards
 * every transaction must complete without intervention.
 *
 * <p>The run records everything in files, which {@link ChaosCheck} checks. If the system stops making progress, the run
 * records that too and injects no more faults.
 */
public final class ChaosRun {
    /** Starting a few processes can take half a minute on a busy machine. */
    private static final Duration TIMEOUT = Duration.ofMinutes(2);

    /** The time within which branches, commit markers and connections must be cleaned up after the last fault. */
    private static final Duration CLEANUP_TIMEOUT = Duration.ofSeconds(30);

    private static final int MAX_EXTRA_FAULT_NANOS = (int) TimeUnit.SECONDS.toNanos(2);

    private static final int COMMITS_BETWEEN_FAULTS = 20;
    private static final int MAX_REPEATED_QUERIES = 500;
    private static final long QUERY_RETRY_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    private final Path directory;
    private final Plan plan;
    private final Random random;
    private final Progress progress;
    private final Timeline timeline;
    private final History.Counter commits;

    /**
     * The parameters of a run.
     *
     * @param time the duration of fault injection, extended until every fault has been injected once
     * @param callers the number of threads per initiator, each running transactions sequentially
     * @param seed selects the faults and the load; their timing is not reproducible
     * @param usesTls whether to run with mutual TLS, in production mode
     */
    public record Plan(
            Databases databases, Duration time, int callers, long seed, ChaosLimits limits, boolean usesTls) {}

    /**
     * Prepares a run.
     *
     * @param directory an empty directory for the run's files
     */
    public ChaosRun(Path directory, Plan plan, Progress progress) {
        this.directory = directory.toAbsolutePath();
        this.plan = plan;
        this.random = new Random(plan.seed());
        this.progress = progress;
        this.timeline = Timeline.in(this.directory);
        this.commits = new History.Counter(this.directory);
    }

    /** Runs the test and checks the result. Takes about half a minute longer than the fault injection. */
    public ChaosResult run() throws SQLException, IOException {
        progress.step("Starting databases, nodes and ledgers in " + directory);
        plan.limits().write(directory);
        try (TestNetwork network = new TestNetwork(SocketOwners::nameOf);
                ShopDatabases started = ShopDatabases.startBehind(
                        port -> network.proxy(ChaosFaults.DATABASES, port), directory, plan.databases());
                ChaosDeployment site = new ChaosDeployment(directory, network, started, plan)) {
            site.startInitiators();
            runOrRecordStall(() -> injectFaults(site, new ChaosFaults(site, network, random)));
            progress.step("Waiting for all transactions to complete");
            Files.createFile(directory.resolve(LoadProcess.STOP));
            runOrRecordStall(site::awaitInitiators);
            Files.write(directory.resolve(ChaosCheck.RESIDUE), awaitResidue(site));
            queryOutcomes(site);
            runOrRecordStall(site::stopLedgers);
            ShopProcesses.SERVICES.forEach(ledger -> runOrRecordStall(() -> dump(started, ledger)));
        }
        progress.step("Checking the results");
        return ChaosCheck.of(directory);
    }

    /** Records a timed-out step as a violation and continues, so that the remaining data is still collected. */
    private void runOrRecordStall(Runnable step) {
        try {
            step.run();
        } catch (IllegalStateException | ServerFailedException stuck) {
            note(Timeline.EventType.STUCK, String.valueOf(stuck.getMessage()));
        }
    }

    private void dump(ShopDatabases databases, String ledger) {
        try {
            LedgerDump.write(directory, databases, ledger);
        } catch (SQLException | PoolInitializationException e) {
            throw new IllegalStateException("Could not read the database of " + ledger + ": " + e.getMessage(), e);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private void injectFaults(ChaosDeployment site, ChaosFaults faults) {
        List<ChaosFault> planned = faults.all();
        planned.forEach(each -> timeline.add(Timeline.EventType.PLANNED, each.kind()));
        for (TransactionKind kind : TransactionKind.values()) {
            timeline.add(Timeline.EventType.PLANNED, TransactionKind.commitOf(kind.toString()));
        }
        awaitCommits("the first transactions commit");
        long endNanos = System.nanoTime() + plan.time().toNanos();
        boolean areAllInjected = false;
        while (!areAllInjected || System.nanoTime() < endNanos) {
            if (planned.isEmpty()) {
                planned = faults.all();
            }
            inject(planned.remove(0));
            site.assertAllRunning();
            areAllInjected |= planned.isEmpty();
        }
        site.awaitLedgers();
    }

    private void inject(ChaosFault next) {
        ChaosFault.Active active = next.inject().get();
        String what = next.kind() + " (" + active.target() + ")";
        note(Timeline.EventType.BROKEN, what);
        LockSupport.parkNanos(next.minDuration().toNanos() + random.nextInt(MAX_EXTRA_FAULT_NANOS));
        active.heal().run();
        note(Timeline.EventType.MENDED, what);
        awaitCommits("transactions commit again after: " + what);
    }

    private void note(Timeline.EventType what, String detail) {
        timeline.add(what, detail);
        progress.note("  " + what + ": " + detail);
    }

    private void awaitCommits(String what) {
        long enough = commits.committed() + COMMITS_BETWEEN_FAULTS;
        Await.that(what, TIMEOUT, () -> commits.committed() >= enough);
    }

    private static List<String> awaitResidue(ChaosDeployment site) {
        long endNanos = System.nanoTime() + CLEANUP_TIMEOUT.toNanos();
        List<String> left = site.residue();
        while (!left.isEmpty() && System.nanoTime() < endNanos) {
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(100));
            left = site.residue();
        }
        return left;
    }

    /** Queries every unknown outcome and a sample of the known outcomes, which must not have changed. */
    private void queryOutcomes(ChaosDeployment site) throws IOException {
        List<History.Event> events = new ArrayList<>(History.read(directory));
        Collections.shuffle(events, random);
        List<TransactionId> open = new ArrayList<>();
        int others = 0;
        for (History.Event event : events) {
            Optional<TransactionId> xid = event.reported().xid();
            if (xid.isPresent() && (event.reported().outcome().isEmpty() || others++ < MAX_REPEATED_QUERIES)) {
                open.add(xid.get());
            }
        }
        List<String> answers = new ArrayList<>();
        long endNanos = System.nanoTime() + TIMEOUT.toNanos();
        try (Assent freshClient = site.connect()) {
            // An unanswered query must not block the other queries.
            while (!open.isEmpty() && System.nanoTime() < endNanos) {
                open.removeIf(xid -> {
                    Optional<Outcome> outcome = System.nanoTime() < endNanos
                            ? ConsistencyChecker.outcomeSourceOf(freshClient).outcome(xid)
                            : Optional.empty();
                    outcome.ifPresent(known -> answers.add(xid + " " + known));
                    return outcome.isPresent();
                });
                LockSupport.parkNanos(open.isEmpty() ? 0 : QUERY_RETRY_NANOS);
            }
        }
        Files.write(directory.resolve(ChaosCheck.ANSWERS), answers);
    }
}
