package dev.assent.it;

import dev.assent.fixtures.Ports;
import dev.assent.protocol.fault.FaultPoint;
import dev.assent.protocol.fault.FaultPoint.Side;
import dev.assent.protocol.threephase.TicketKey;
import dev.assent.samples.shop.DatabaseAddress;
import dev.assent.sdk.Assent;
import dev.assent.sdk.CommitProtocol;
import dev.assent.sdk.TransactionOptions;
import dev.assent.testkit.Await;
import dev.assent.testkit.ClientOutcome;
import dev.assent.testkit.ConsistencyChecker;
import dev.assent.testkit.LocalCluster;
import dev.assent.testkit.PlannedFault;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.stream.IntStream;

/**
 * The fixture for 3PC tests: three services, each a process with its own database, connected through proxies that can
 * be cut. The initiator and the coordinators run in the test's JVM, so coordinator crashes are simulated.
 */
final class ThreePhaseFixture implements AutoCloseable {
    static final String ORDERS = "orders";
    static final String PAYMENTS = "payments";
    static final String STOCK = "stock";

    private static final List<String> NAMES = List.of(ORDERS, PAYMENTS, STOCK);
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final TransactionOptions THREE_PHASE_OPTIONS =
            TransactionOptions.DEFAULT.withProtocol(CommitProtocol.THREE_PHASE);

    private final ExecutorService executor = Executors.newCachedThreadPool();
    private final PartitionProxy network = new PartitionProxy();
    private final Map<String, Integer> peerPorts = new LinkedHashMap<>();
    private final Map<String, ControlledProcess> services = new LinkedHashMap<>();
    private final LedgerServer databases;
    private final LocalCluster cluster;
    private final Assent initiator;
    private final ConsistencyChecker checker;
    private int healthChecks;

    /** Starts the databases, the cluster, the services and the initiator. */
    ThreePhaseFixture(Path directory, LedgerDatabase database) throws IOException, SQLException {
        databases = new LedgerServer(database, directory);
        cluster = LocalCluster.start(directory.resolve("cluster"));
        List<Integer> ports = Ports.free(2 * NAMES.size());
        Map<String, CompletableFuture<ControlledProcess>> starting = new LinkedHashMap<>();
        for (String name : NAMES) {
            DatabaseAddress address = databases.create(name);
            address.write(ParticipantProcess.address(directory, name));
            int port = ports.get(2 * starting.size());
            int peerPort = ports.get(2 * starting.size() + 1);
            peerPorts.put(name, peerPort);
            network.name(peerPort, name);
            List<String> arguments = List.of(
                    name,
                    Integer.toString(port),
                    cluster.addresses(),
                    directory.toString(),
                    Integer.toString(peerPort),
                    Integer.toString(network.proxyPortFor(name)));
            starting.put(
                    name,
                    CompletableFuture.supplyAsync(
                            () -> new ControlledProcess(
                                    name, directory, ThreePhaseParticipantProcess.class, arguments, "READY "),
                            executor));
        }
        starting.forEach((name, process) -> services.put(name, process.join()));
        initiator = Assent.builder("shop")
                .coordinators(cluster.addresses())
                .outcomeTimeout(TIMEOUT)
                .start();
        checker = new ConsistencyChecker(
                services.values().stream().map(ProcessProbe::new).toList(), cluster::openTransactions);
    }

    LocalCluster cluster() {
        return cluster;
    }

    PartitionProxy network() {
        return network;
    }

    ConsistencyChecker checker() {
        return checker;
    }

    ControlledProcess service(String name) {
        return Objects.requireNonNull(services.get(name), name);
    }

    ProcessProbe probe(String name) {
        return new ProcessProbe(service(name));
    }

    /** Returns the service's 3PC peer address. */
    String peerAddress(String name) {
        return "127.0.0.1:" + peerPorts.get(name);
    }

    /** Returns the ticket key of a service, which only its database and the nodes know. */
    TicketKey ticketKey(String name) {
        return new TicketKey(HexFormat.of().parseHex(TextCall.send(service(name).channel(initiator), "ticket-key")));
    }

    // ---- transactions ----

    /** Begins a transaction that writes the entry to all databases. */
    CompletableFuture<ClientOutcome> begin(String id) {
        return begin(id, tx -> {});
    }

    /**
     * Begins a transaction that writes the entry to all databases and then runs more work.
     *
     * @param beforeCommit the additional work
     */
    CompletableFuture<ClientOutcome> begin(String id, ClientOutcome.TransactionalWork beforeCommit) {
        return CompletableFuture.supplyAsync(
                () -> ClientOutcome.transact(initiator, id, THREE_PHASE_OPTIONS, tx -> {
                    services.values().forEach(each -> TextCall.send(each.channel(initiator), "write " + id));
                    beforeCommit.run(tx);
                }),
                executor);
    }

    /** Begins a transaction, and kills all coordinators when a node or the orders service reaches the point. */
    CompletableFuture<ClientOutcome> killCoordinatorsAt(FaultPoint point, String id) {
        CompletableFuture<ClientOutcome> reported;
        if (point.side() == Side.COORDINATOR) {
            try (PlannedFault crash = cluster.faults().at(point).always().crash()) {
                reported = begin(id);
                // Do not wait until the node has stopped: that takes a second, in which another node could become
                // leader.
                Await.that("a node reaches " + point, TIMEOUT, crash::hasTriggered);
                killCoordinators();
            }
        } else {
            service(ORDERS).hold(point);
            reported = begin(id);
            awaitHeld(ORDERS);
            killCoordinators();
            service(ORDERS).release();
        }
        return reported;
    }

    /** Kills the nodes in parallel, because surviving nodes would otherwise continue the transaction. */
    private void killCoordinators() {
        CompletableFuture.allOf(IntStream.range(0, cluster.size())
                        .mapToObj(node -> CompletableFuture.runAsync(() -> cluster.kill(node), executor))
                        .toArray(CompletableFuture<?>[]::new))
                .join();
    }

    // ---- steps of services ----

    /** Holds the first thread that reaches the point in each service. */
    void holdAll(FaultPoint point) {
        services.values().forEach(each -> each.hold(point));
    }

    void releaseAll() {
        services.values().forEach(ControlledProcess::release);
    }

    void awaitHeld(String... names) {
        for (String name : names) {
            Await.that(name + " is held", TIMEOUT, () -> service(name).held().isPresent());
        }
    }

    /** Waits until any service is held, and returns it. */
    ControlledProcess awaitAnyHeld() {
        return Await.value(
                "a service is held",
                TIMEOUT,
                () -> services.values().stream()
                        .filter(each -> each.held().isPresent())
                        .findFirst());
    }

    /** Returns whether the service has a prepared branch. */
    boolean isInDoubt(String name) {
        // MariaDB lists the prepared branches of the whole server.
        return probe(name).inDoubt().stream().anyMatch(branch -> branch.contains(name + "-db."));
    }

    /** Waits until the given services have no open or prepared branch. */
    void awaitEnded(List<String> names) {
        for (String name : names) {
            Await.that(
                    "the branch of " + name + " ends",
                    TIMEOUT,
                    () -> !isInDoubt(name) && probe(name).connectionsInUse() == 0);
        }
    }

    void awaitEnded() {
        awaitEnded(NAMES);
    }

    /** Returns the names of all services except the given one. */
    List<String> others(ControlledProcess than) {
        return NAMES.stream().filter(name -> service(name) != than).toList();
    }

    // ---- between scenarios ----

    /**
     * Restores a healthy state: restarts, reconnects and releases all processes, and waits until a transaction commits.
     */
    void restoreHealth() {
        network.heal();
        cluster.startDeadNodes();
        services.values().stream().filter(each -> !each.isAlive()).forEach(ControlledProcess::restart);
        releaseAll();
        List<ClientOutcome> reported = new ArrayList<>();
        Await.that("a transaction commits", TIMEOUT, () -> {
            reported.add(begin("calm-" + ++healthChecks).join());
            return reported.get(reported.size() - 1).isCommitted();
        });
        checker.assertAtomic(reported, cluster.queryClient());
        checker.assertNothingIsOpen();
    }

    @Override
    public void close() throws IOException {
        initiator.close();
        services.values().forEach(ControlledProcess::close);
        cluster.close();
        databases.close();
        network.close();
        executor.shutdownNow();
    }
}
