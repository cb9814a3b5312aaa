package dev.assent.samples.demo;

import dev.assent.cli.CommandRunner;
import dev.assent.cli.Progress;
import dev.assent.cli.Terminal;
import dev.assent.cli.console.Console;
import dev.assent.cli.node.CoordinatorCommands;
import dev.assent.samples.shop.PurchaseProtocol;
import dev.assent.samples.shop.Shop;
import dev.assent.samples.shop.Shop.Purchase;
import dev.assent.samples.shop.ShopDatabase;
import dev.assent.samples.shop.ShopProcess;
import dev.assent.sdk.Assent;
import dev.assent.sdk.AssentException;
import dev.assent.sdk.OutcomeUnknownException;
import dev.assent.testkit.ProcessCluster;
import io.grpc.StatusRuntimeException;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Runs the shop under a light load until it is stopped, with a console to watch it. The faults repeat about every
 * 75 s: payments is killed after its vote and stays down for a while, and then the leader is killed.
 */
public final class LiveDemo {
    private static final int BUYERS = 4;
    private static final int CONSOLE_PORT = 7400;
    private static final Duration PAUSE = Duration.ofMillis(100);
    private static final Duration SERVICE_OUTAGE = Duration.ofSeconds(25);
    private static final Duration NODE_OUTAGE = Duration.ofSeconds(8);
    private static final Duration CALM = Duration.ofSeconds(20);
    private static final String PAYMENTS_FAULT = "commit.before-database:halt:resource=payments-db";

    /** One purchase in this many costs more than any customer has, and aborts. */
    private static final int UNAFFORDABLE_EVERY = 15;

    private final Path directory;
    private final Demo.Plan plan;
    private final Progress progress;
    private final CountDownLatch stop = new CountDownLatch(1);

    public LiveDemo(Path directory, Demo.Plan plan, Progress progress) {
        this.directory = directory;
        this.plan = plan;
        this.progress = progress;
    }

    /** Makes {@link #run} return. Thread-safe. */
    public void stop() {
        stop.countDown();
    }

    /**
     * Runs until {@link #stop} is called.
     *
     * @param onReady receives the console's link
     */
    public void run(Consumer<String> onReady) throws SQLException, IOException {
        progress.step("Starting the databases, three coordinator nodes and three services");
        List<String> peers = plan.protocols().used().contains(PurchaseProtocol.THREE_PHASE_COMMIT)
                ? List.of("127.0.0.1:0")
                : List.of();
        try (ShopDatabases databases = ShopDatabases.start(directory, plan.databases());
                ProcessCluster cluster = ProcessCluster.start(directory.resolve("cluster"), 3, 1);
                ShopProcesses services = new ShopProcesses(
                        ShopProcess.class,
                        directory,
                        databases,
                        cluster.addresses(),
                        service -> peers,
                        ShopSecurity.create(false, directory));
                Console console = Console.startWithoutTls(
                        CONSOLE_PORT, List.of(cluster.addresses().split(",", -1)));
                Assent assent =
                        Assent.builder("shop").coordinators(cluster.addresses()).start()) {
            ShopProcesses.SERVICES.forEach(name -> services.start(name, List.of()));
            ShopProcesses.SERVICES.forEach(services::awaitReady);
            Shop shop = new Shop(
                    assent, services.channel("orders"), services.channel("inventory"), services.channel("payments"));
            for (int i = 0; i < BUYERS; i++) {
                int buyer = i;
                Thread thread = new Thread(() -> buyAndReturn(shop, buyer), "buyer-" + i);
                thread.setDaemon(true);
                thread.start();
            }
            onReady.accept(console.url());
            while (runsFor(CALM)) {
                if (killsPayments(cluster, services)) {
                    injectFaults(cluster, services);
                }
            }
        } finally {
            stop();
        }
    }

    /** Halts payments at its next commit, as an operator of a development cluster could. Returns whether it halted. */
    private boolean killsPayments(ProcessCluster cluster, ShopProcesses services) {
        PrintStream silent = new PrintStream(OutputStream.nullOutputStream(), false, StandardCharsets.UTF_8);
        new CommandRunner(new Terminal(silent, silent, false, false))
                .run(CoordinatorCommands.create(), "faults", "add", PAYMENTS_FAULT, "--nodes", cluster.addresses());
        for (long left = CALM.dividedBy(PAUSE); left > 0 && runsFor(PAUSE); left--) {
            if (!services.process("payments").isAlive()) {
                return stop.getCount() > 0;
            }
        }
        return false;
    }

    private void injectFaults(ProcessCluster cluster, ShopProcesses services) {
        progress.note("  ✗ payments killed after its vote: its transactions need attention until it returns");
        if (!runsFor(SERVICE_OUTAGE)) {
            return;
        }
        services.process("payments").close();
        services.start("payments", List.of());
        progress.note("  ✓ payments restarted: it completes its prepared branches");
        if (!runsFor(CALM)) {
            return;
        }
        int leader = cluster.awaitLeader(0);
        cluster.kill(leader);
        progress.note("  ✗ leader " + cluster.id(leader) + " killed: another node takes over");
        if (runsFor(NODE_OUTAGE)) {
            cluster.startNode(leader);
            progress.note("  ✓ " + cluster.id(leader) + " restarted");
        }
    }

    /** Returns each purchase afterward, so that goods and money never run out. */
    private void buyAndReturn(Shop shop, int buyer) {
        Random random = new Random(plan.seed() + buyer);
        for (int number = 0; runsFor(PAUSE); number++) {
            long cents = random.nextInt(UNAFFORDABLE_EVERY) == 0
                    ? 2 * ShopDatabase.OPENING_CENTS
                    : 100 + random.nextInt(15_000);
            Purchase bought = new Purchase(
                    "purchase-" + buyer + "-" + number,
                    random.nextInt(ShopDatabase.CUSTOMERS),
                    random.nextInt(ShopDatabase.ITEMS),
                    1 + random.nextInt(5),
                    cents,
                    plan.protocols().of(number));
            Purchase returned = new Purchase(
                    "return-" + buyer + "-" + number,
                    bought.customer(),
                    bought.item(),
                    -bought.quantity(),
                    -bought.amountCents(),
                    PurchaseProtocol.TWO_PHASE_COMMIT);
            boolean mustReturn = mayHaveCommitted(shop, bought);
            while (mustReturn && runsFor(PAUSE)) {
                mustReturn = !mayHaveCommitted(shop, returned);
            }
        }
    }

    private boolean mayHaveCommitted(Shop shop, Purchase purchase) {
        try {
            shop.buy(purchase);
            return true;
        } catch (OutcomeUnknownException e) {
            return true;
        } catch (AssentException | StatusRuntimeException | IllegalStateException e) {
            // The console shows the cause. The SDK throws IllegalStateException once it is closed.
            return false;
        }
    }

    /** Waits, and returns whether the demo is still running. */
    private boolean runsFor(Duration duration) {
        try {
            return !stop.await(duration.toNanos(), TimeUnit.NANOSECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        }
    }
}
