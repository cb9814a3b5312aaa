package dev.assent.verify.chaos;

import dev.assent.cli.Json;
import dev.assent.databases.DatabaseServer;
import dev.assent.fixtures.Ports;
import dev.assent.samples.demo.ShopDatabases;
import dev.assent.samples.demo.ShopProcesses;
import dev.assent.samples.demo.ShopSecurity;
import dev.assent.sdk.Assent;
import dev.assent.testkit.Await;
import dev.assent.testkit.ChildJvm;
import dev.assent.testkit.ProcessCluster;
import dev.assent.testkit.TestNetwork;
import dev.assent.verify.chaos.v1.LedgerGrpc;
import dev.assent.verify.chaos.v1.LookRequest;
import io.grpc.StatusRuntimeException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The nodes, ledgers and initiators of a chaos run. Each is a separate process, reached through the run's test network.
 * Not thread-safe.
 */
final class ChaosDeployment implements AutoCloseable {
    static final int NODES = 3;
    static final int INITIATORS = 2;

    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    /** The outcome of the first transaction is queried after the last transaction has finished. */
    private static final List<String> SETTINGS = List.of("outcomes:", "  outcome-retention: 25h");

    private static final String UNREACHABLE = "does not respond";

    private final Path directory;
    private final int threads;
    private final Random random;
    private final ShopDatabases databases;
    private final Path clocks;
    private final List<String> options;
    private final ShopSecurity security;
    private final ProcessCluster cluster;
    private final ShopProcesses ledgers;
    /** The proxy port through which initiators reach each ledger. */
    private final Map<String, Integer> proxyPorts = new LinkedHashMap<>();

    private final List<ChildJvm> initiators = new ArrayList<>();
    private int initiatorStarts;

    /** Starts the nodes and the ledgers, but not the initiators. */
    ChaosDeployment(Path directory, TestNetwork network, ShopDatabases databases, ChaosRun.Plan plan)
            throws IOException {
        this.directory = directory;
        this.threads = plan.callers();
        this.databases = databases;
        this.random = new Random(plan.seed());
        this.clocks = directory.resolve("clocks");
        this.options = List.of(JumpingClock.option(clocks));
        this.security = ShopSecurity.create(plan.usesTls(), directory);
        cluster = ProcessCluster.startIn(
                network, directory.resolve("cluster"), SETTINGS, options, security.certificates());
        // The ledgers reach each other's 3PC ports through the network too.
        Map<String, List<String>> peerAddresses = new LinkedHashMap<>();
        Function<String, List<String>> peers = ledger -> peerAddresses.computeIfAbsent(ledger, name -> {
            int port = Ports.free(1).get(0);
            return List.of("127.0.0.1:" + port, "127.0.0.1:" + network.proxy(name, port));
        });
        ledgers = new ShopProcesses(LedgerProcess.class, directory, databases, cluster.addresses(), peers, security);
        Files.writeString(
                directory.resolve("prometheus-targets.json"),
                Json.text(List.of(Map.of(
                        "targets",
                        IntStream.range(0, cluster.size())
                                .mapToObj(cluster::httpAddress)
                                .toList()))));
        for (String ledger : ShopProcesses.SERVICES) {
            proxyPorts.put(ledger, network.proxy(ledger, ledgers.port(ledger)));
            startLedger(ledger);
        }
        awaitLedgers();
    }

    // ---- processes ----

    /** Returns the node's process name. */
    static String nodeName(int node) {
        return "node-" + (node + 1);
    }

    /** Returns the initiator's process name, which stays the same across restarts. */
    static String initiatorName(int initiator) {
        return "initiator-" + (initiator + 1);
    }

    ChildJvm node(int node) {
        return cluster.process(node);
    }

    ChildJvm ledger(String name) {
        return ledgers.process(name);
    }

    ChildJvm initiator(int initiator) {
        return initiators.get(initiator);
    }

    List<DatabaseServer> databaseServers() {
        return databases.servers();
    }

    int leader() {
        return Await.value("a leader", TIMEOUT, () -> cluster.leaderOf(0));
    }

    // ---- operations ----

    void startInitiators() {
        for (int i = 0; i < INITIATORS; i++) {
            initiators.add(started(i));
        }
    }

    /** Replaces a killed initiator with a new process. */
    void startInitiator(int initiator) {
        initiators.set(initiator, started(initiator)).close();
    }

    private ChildJvm started(int initiator) {
        String name = initiatorName(initiator);
        List<String> arguments = new ArrayList<>(List.of(
                "load-" + (++initiatorStarts),
                Integer.toString(threads),
                Long.toString(random.nextLong()),
                directory.toString(),
                cluster.addresses()));
        proxyPorts.values().forEach(proxyPort -> arguments.add(Integer.toString(proxyPort)));
        List<String> jvmOptions = new ArrayList<>(security.jvmOptions(ShopSecurity.CLIENT));
        jvmOptions.add("-Xmx128m");
        return ChildJvm.start(
                name, directory.resolve(name + ".log"), jvmOptions, LoadProcess.class.getName(), arguments);
    }

    /** Restarts a node, killing its previous process if necessary. */
    void startNode(int node, List<String> furtherOptions) {
        cluster.process(node).close();
        List<String> all = new ArrayList<>(options);
        all.addAll(furtherOptions);
        cluster.startNode(node, all);
    }

    /** Replaces the data directory of a stopped node with a copy. */
    void copyData(int node) {
        Path data = cluster.home(node).resolve("data");
        Path before = data.resolveSibling("data-" + System.nanoTime());
        try {
            Files.move(data, before);
            try (Stream<Path> tree = Files.walk(before)) {
                for (Path each : (Iterable<Path>) tree::iterator) {
                    Files.copy(each, data.resolve(before.relativize(each).toString()));
                }
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    void awaitNode(int node) {
        Await.that(
                nodeName(node) + " rejoins the cluster",
                TIMEOUT,
                () -> !cluster.shardsOf(node).isEmpty());
    }

    void startLedger(String name) {
        ledgers.start(name, options);
    }

    /**
     * Shifts the wall clock of a process.
     *
     * @param millis the offset from the machine's clock
     */
    void setClock(String process, long millis) {
        JumpingClock.set(clocks, process, millis);
    }

    /**
     * Asserts that all processes are running, including those that were killed and restarted.
     *
     * @throws IllegalStateException if a process has exited; the message contains its last output lines
     */
    void assertAllRunning() {
        for (int node = 0; node < NODES; node++) {
            cluster.process(node).assertAlive();
        }
        ShopProcesses.SERVICES.forEach(ledger -> ledgers.process(ledger).assertAlive());
        initiators.forEach(ChildJvm::assertAlive);
    }

    // ---- shutdown ----

    /** Waits until every initiator has finished its last transaction and exited. */
    void awaitInitiators() {
        initiators.forEach(initiator -> initiator.awaitExit(TIMEOUT));
    }

    void awaitLedgers() {
        ShopProcesses.SERVICES.forEach(ledger -> Await.that(
                ledger + " responds", TIMEOUT, () -> !residueOf(ledger).contains(UNREACHABLE)));
    }

    private List<String> residueOf(String ledger) {
        try {
            return LedgerGrpc.newBlockingStub(ledgers.channel(ledger))
                    .withDeadlineAfter(5, TimeUnit.SECONDS)
                    .look(LookRequest.getDefaultInstance())
                    .getLeftoversList();
        } catch (StatusRuntimeException notYet) {
            return List.of(UNREACHABLE);
        }
    }

    /** Returns the transaction state that currently remains, one item per line. */
    List<String> residue() {
        List<String> found = new ArrayList<>();
        for (String ledger : ShopProcesses.SERVICES) {
            residueOf(ledger).forEach(left -> found.add(ledger + " " + left));
        }
        try {
            long listed = cluster.openTransactions();
            if (listed > 0) {
                found.add("coordinators list " + listed + " transactions");
            }
        } catch (StatusRuntimeException | IllegalStateException e) {
            found.add("coordinators do not respond: " + e.getMessage());
        }
        return found;
    }

    /** Returns a new client of the cluster. */
    Assent connect() {
        return ShopSecurity.connect(cluster.addresses(), security.directory(ShopSecurity.CLIENT));
    }

    /** Returns whether the nodes run in development mode, which fault points require. */
    boolean hasFaultPoints() {
        return security.certificates().isEmpty();
    }

    /**
     * Stops the ledgers gracefully, so that their databases can be opened.
     *
     * @throws IllegalStateException if a ledger had to be killed
     */
    void stopLedgers() {
        try {
            ledgers.stop();
        } finally {
            ledgers.close();
        }
    }

    @Override
    public void close() {
        initiators.forEach(ChildJvm::close);
        ledgers.close();
        cluster.close();
    }
}
