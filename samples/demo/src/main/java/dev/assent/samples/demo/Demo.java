package dev.assent.samples.demo;

import dev.assent.api.Outcome;
import dev.assent.api.TransactionId;
import dev.assent.cli.Progress;
import dev.assent.samples.demo.PurchaseOutcome.Verdict;
import dev.assent.samples.shop.PurchaseProtocol;
import dev.assent.samples.shop.Shop;
import dev.assent.samples.shop.ShopProcess;
import dev.assent.sdk.Assent;
import dev.assent.testkit.Await;
import dev.assent.testkit.ConsistencyChecker;
import dev.assent.testkit.ProcessCluster;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;

/**
 * Runs the demo: starts the nodes and services as separate processes, makes purchases under faults, waits for recovery,
 * and audits the databases.
 *
 * <p>A participant is killed after its vote, and the leader between a decision and phase two. With three-phase commit,
 * all nodes are killed instead of the leader, and restarted after the services have completed the open transactions.
 *
 * <p>With TLS, everything runs in production mode, which has no fault points. The demo then sends the same kills itself,
 * while purchases are in flight.
 */
public final class Demo {
    private static final Duration TIMEOUT = Duration.ofSeconds(40);
    private static final int BUYERS = 8;

    /** Kills the service just before its nth database commit, when its branch has voted and is in doubt. */
    private static final String PARTICIPANT_FAULT = "-Dassent.fault=commit.before-database:kill:nth=";

    /** Kills the current leader after a decision is in the log and before any participant has received it. */
    private static final String LEADER_FAULT = "-Dassent.fault=decision.applied:kill:nth=";

    /**
     * Kills the leader after the services have accepted a commit and before it is in the log. The demo then kills the
     * other nodes.
     */
    private static final String ACCEPTED_FAULT = "-Dassent.fault=decision.before-append:kill:nth=";

    private final Path directory;
    private final Plan plan;
    private final Progress progress;
    private final List<String> faults = new ArrayList<>();
    private int queriedAgain;
    private Optional<Termination> termination = Optional.empty();

    /**
     * The parameters of a run.
     *
     * @param purchases the number of purchases
     * @param seed selects the purchases
     * @param usesTls whether to run with mutual TLS, in production mode
     */
    public record Plan(Databases databases, ProtocolMix protocols, int purchases, long seed, boolean usesTls) {
        private boolean losesAllNodes() {
            return protocols == ProtocolMix.THREE_PHASE_COMMIT;
        }
    }

    /**
     * The work that the 3PC termination protocol did while no coordinator was running.
     *
     * @param branches the number of branches that were prepared when the last node was killed
     * @param seconds the time until no branch was prepared
     */
    public record Termination(int branches, double seconds) {}

    public Demo(Path directory, Plan plan, Progress progress) {
        this.directory = directory;
        this.plan = plan;
        this.progress = progress;
    }

    /** Returns the reason these databases cannot run on this machine, or empty if they can. */
    public static Optional<String> whyUnavailable(Databases databases) {
        return ShopDatabases.whyUnavailable(databases);
    }

    /**
     * The data collected in one run.
     *
     * @param termination present only for three-phase commit
     */
    public record Run(
            Plan plan,
            boolean isDevelopment,
            DemoResult result,
            Optional<Termination> termination,
            List<PurchaseOutcome> outcomes,
            Audit audit) {}

    /** Runs the demo, which takes tens of seconds. */
    public Run run() throws SQLException, IOException {
        long startNanos = System.nanoTime();
        if (plan.databases != Databases.H2) {
            progress.step("Starting the database servers (unpacking them on first use)");
        }
        try (ShopDatabases started = ShopDatabases.start(directory, plan.databases)) {
            return run(started, startNanos);
        }
    }

    private Run run(ShopDatabases shopDatabases, long startNanos) throws SQLException {
        progress.step("Starting three coordinator nodes");
        String leaderFault = (plan.losesAllNodes() ? ACCEPTED_FAULT : LEADER_FAULT) + plan.purchases / 4 + ":once="
                + directory.resolve("leader-was-killed").toAbsolutePath();
        List<String> peers = plan.protocols.used().contains(PurchaseProtocol.THREE_PHASE_COMMIT)
                ? List.of("127.0.0.1:0")
                : List.of();
        ShopSecurity security = ShopSecurity.create(plan.usesTls, directory);
        List<String> nodeOptions = plan.usesTls ? List.of() : List.of(leaderFault);
        try (ProcessCluster cluster = ProcessCluster.start(
                        directory.resolve("cluster"), 3, 1, List.of(), nodeOptions, security.certificates());
                ShopProcesses services = new ShopProcesses(
                        ShopProcess.class, directory, shopDatabases, cluster.addresses(), service -> peers, security)) {
            boolean isDevelopment = cluster.isDevelopment();
            progress.step("Starting orders, inventory and payments");
            services.start("payments", plan.usesTls ? List.of() : List.of(PARTICIPANT_FAULT + plan.purchases / 8));
            services.start("orders", List.of());
            services.start("inventory", List.of());
            ShopProcesses.SERVICES.forEach(services::awaitReady);
            List<PurchaseOutcome> outcomes = buyAndRecover(cluster, services, security);
            progress.step("Reading the databases");
            services.stop();
            Audit audit = Audit.of(shopDatabases, outcomes);
            double seconds = (System.nanoTime() - startNanos) / 1e9;
            DemoResult result = DemoResult.of(plan.protocols, outcomes, queriedAgain, faults, audit, seconds);
            return new Run(plan, isDevelopment, result, termination, outcomes, audit);
        }
    }

    private List<PurchaseOutcome> buyAndRecover(ProcessCluster cluster, ShopProcesses services, ShopSecurity security) {
        try (Assent assent = ShopSecurity.connect(cluster.addresses(), security.directory(ShopSecurity.CLIENT))) {
            Shop shop = new Shop(
                    assent, services.channel("orders"), services.channel("inventory"), services.channel("payments"));
            Buyers buyers = new Buyers(shop, plan.protocols, plan.purchases, plan.seed);
            buyers.start(BUYERS);
            while (!buyers.areDone()) {
                showProgress(buyers.outcomes());
                killWhenDue(cluster, services, buyers);
                restartKilledProcesses(cluster, services);
                LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(50));
            }
            Await.that("the planned faults have triggered", TIMEOUT, () -> {
                killWhenDue(cluster, services, buyers);
                restartKilledProcesses(cluster, services);
                return faults.size() == 2;
            });
            progress.step("Waiting until no branch is in doubt");
            ShopProcesses.SERVICES.forEach(services::awaitReady);
            cluster.awaitLeaders(TIMEOUT);
            Await.that("no transaction is open", TIMEOUT, () -> cluster.openTransactions() == 0);
            Await.that("all TCC holds are released", TIMEOUT, () -> shop.countHolds() == 0);
            return resolveUnknown(assent, buyers.outcomes());
        }
    }

    /** Replaces the fault points in production mode. */
    private void killWhenDue(ProcessCluster cluster, ShopProcesses services, Buyers buyers) {
        long committed = buyers.areDone() ? Long.MAX_VALUE : DemoResult.count(buyers.outcomes(), Verdict.COMMITTED);
        if (plan.usesTls && faults.isEmpty() && committed >= plan.purchases / 8) {
            services.process("payments").close();
        } else if (plan.usesTls && faults.size() == 1 && committed >= plan.purchases / 4) {
            services.awaitReady("payments");
            cluster.kill(cluster.awaitLeader(0));
        }
    }

    private void restartKilledProcesses(ProcessCluster cluster, ShopProcesses services) {
        if (!services.process("payments").isAlive()) {
            fault("payments killed " + (plan.usesTls ? "under load" : "after its vote") + ", restarted");
            services.process("payments").close();
            services.start("payments", List.of());
        }
        if (deadNodes(cluster).isEmpty()) {
            return;
        }
        if (plan.losesAllNodes()) {
            termination = Optional.of(killAllNodesAndAwaitTermination(cluster, services));
            fault("all nodes killed, restarted after the services completed the prepared branches");
        } else {
            fault("leader killed " + (plan.usesTls ? "under load" : "between decision and phase two") + ", restarted");
        }
        for (int node : deadNodes(cluster)) {
            cluster.process(node).close();
            cluster.startNode(node, List.of());
        }
    }

    private static List<Integer> deadNodes(ProcessCluster cluster) {
        return IntStream.range(0, cluster.size())
                .filter(node -> !cluster.process(node).isAlive())
                .boxed()
                .toList();
    }

    /** Kills the remaining nodes and waits until no database has a prepared branch. */
    private Termination killAllNodesAndAwaitTermination(ProcessCluster cluster, ShopProcesses services) {
        for (int node = 0; node < cluster.size(); node++) {
            cluster.process(node).kill();
        }
        long startNanos = System.nanoTime();
        int branches = services.countPrepared();
        progress.step("No coordinator is running: waiting for the services to complete " + branches + " branches");
        Await.that("no database has a prepared branch", TIMEOUT, () -> services.countPrepared() == 0);
        return new Termination(branches, Math.round((System.nanoTime() - startNanos) / 1e8) / 10.0);
    }

    private void fault(String what) {
        faults.add(what);
        progress.note("  ✗ " + what);
    }

    private void showProgress(List<PurchaseOutcome> outcomes) {
        progress.update(outcomes.size() + " of " + plan.purchases + " purchases: "
                + DemoResult.count(outcomes, Verdict.COMMITTED) + " committed, "
                + DemoResult.count(outcomes, Verdict.ABORTED)
                + " aborted, " + DemoResult.count(outcomes, Verdict.UNKNOWN) + " unknown");
    }

    /** Queries every unknown outcome, as a real client would. */
    private List<PurchaseOutcome> resolveUnknown(Assent assent, List<PurchaseOutcome> outcomes) {
        List<PurchaseOutcome> settled = new ArrayList<>();
        for (PurchaseOutcome one : outcomes) {
            if (one.verdict() == Verdict.UNKNOWN) {
                queriedAgain++;
                TransactionId xid = one.xid().orElseThrow();
                Outcome outcome = Await.value(
                        "the outcome of " + xid,
                        TIMEOUT,
                        () -> ConsistencyChecker.outcomeSourceOf(assent).outcome(xid));
                settled.add(one.withVerdict(outcome == Outcome.COMMITTED ? Verdict.COMMITTED : Verdict.ABORTED));
            } else {
                settled.add(one);
            }
        }
        return settled;
    }
}
