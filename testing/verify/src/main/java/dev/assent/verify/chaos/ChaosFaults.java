package dev.assent.verify.chaos;

import dev.assent.databases.DatabaseServer;
import dev.assent.samples.demo.ShopProcesses;
import dev.assent.testkit.ChildJvm;
import dev.assent.testkit.Outage;
import dev.assent.testkit.TestNetwork;
import dev.assent.verify.chaos.ChaosFault.Active;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;

/** The catalog of faults of a chaos run. Each fault selects its target when it is injected. Not thread-safe. */
final class ChaosFaults {
    /** The fault that measures the failover time. */
    static final String LEADER_KILLED = "leader killed";

    /** The endpoint name that all database servers share in the test network. */
    static final String DATABASES = "databases";

    /** Nodes wait up to a second before they start an election, which takes a few hundred milliseconds. */
    private static final Duration ELECTION = Duration.ofMillis(1_500);

    /** 3PC branches run the termination protocol after ten seconds without a coordinator. */
    private static final Duration UNTIL_3PC_TERMINATION = Duration.ofSeconds(12);

    /** The ballots of the termination protocol run from about this time after the last node died, for a few seconds. */
    private static final Duration TERMINATION_BEGINS = Duration.ofMillis(9_500);

    private static final int TERMINATION_MILLIS = 3_000;
    private static final long PEER_DELAY_MILLIS = 100;

    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    private static final long HOUR_MILLIS = Duration.ofHours(1).toMillis();
    private static final int NODES = ChaosDeployment.NODES;

    private final ChaosDeployment deployment;
    private final TestNetwork network;
    private final Random random;

    ChaosFaults(ChaosDeployment deployment, TestNetwork network, Random random) {
        this.deployment = deployment;
        this.network = network;
        this.random = random;
    }

    /** Returns one fault of each kind, in random order. */
    List<ChaosFault> all() {
        List<ChaosFault> all = new ArrayList<>(List.of(
                new ChaosFault(LEADER_KILLED, Duration.ZERO, this::leaderKilled),
                new ChaosFault("follower killed", Duration.ZERO, () -> nodesKilled(deployment.leader() + 1, 1)),
                new ChaosFault("all nodes killed", Duration.ZERO, () -> nodesKilled(0, NODES)),
                new ChaosFault("long outage of all nodes", UNTIL_3PC_TERMINATION, () -> nodesKilled(0, NODES)),
                new ChaosFault("rolling restart of nodes", Duration.ZERO, this::nodesRestarted),
                new ChaosFault("node moved to a copy of its data", Duration.ZERO, this::nodeMoved),
                new ChaosFault("leader paused", ELECTION, () -> {
                    int leader = deployment.leader();
                    return paused(ChaosDeployment.nodeName(leader), deployment.node(leader));
                }),
                new ChaosFault("ledger killed", Duration.ZERO, this::ledgerKilled),
                new ChaosFault("ledger paused", ELECTION, () -> {
                    String ledger = anyLedger();
                    return paused(ledger, deployment.ledger(ledger));
                }),
                new ChaosFault("initiator killed", Duration.ZERO, this::initiatorKilled),
                new ChaosFault("clock jumps", Duration.ZERO, this::clockJumps)));
        if (deployment.hasFaultPoints()) {
            all.add(new ChaosFault("node disk full", Duration.ZERO, this::diskFull));
        }
        if (SocketOwners.isSupported()) {
            all.addAll(networkFaults());
        }
        deployment
                .databaseServers()
                .forEach(server ->
                        all.add(new ChaosFault("database server killed", Duration.ZERO, () -> serverKilled(server))));
        Collections.shuffle(all, random);
        return all;
    }

    // ---- processes ----

    /**
     * Waits for all nodes first: failover needs both followers, and one may still be restarting after an earlier fault.
     */
    private Active leaderKilled() {
        IntStream.range(0, NODES).forEach(deployment::awaitNode);
        return nodesKilled(deployment.leader(), 1);
    }

    private Active nodesKilled(int first, int count) {
        List<Integer> victims = IntStream.range(first, first + count)
                .map(node -> node % NODES)
                .boxed()
                .toList();
        victims.forEach(node -> deployment.node(node).kill());
        return new Active(
                String.join(
                        ", ", victims.stream().map(ChaosDeployment::nodeName).toList()),
                () -> victims.forEach(node -> deployment.startNode(node, List.of())));
    }

    /** Performs a rolling restart, as in an upgrade. */
    private Active nodesRestarted() {
        return new Active("all nodes", () -> {
            for (int node = 0; node < NODES; node++) {
                deployment.node(node).terminate(TIMEOUT);
                deployment.startNode(node, List.of());
                deployment.awaitNode(node);
            }
        });
    }

    /** Restarts a node from a copy of its data, as in a move to another disk. */
    private Active nodeMoved() {
        int node = random.nextInt(NODES);
        deployment.node(node).terminate(TIMEOUT);
        deployment.copyData(node);
        return new Active(ChaosDeployment.nodeName(node), () -> deployment.startNode(node, List.of()));
    }

    /** Simulates a full disk, which makes the node stop itself. */
    private Active diskFull() {
        int node = (deployment.leader() + 1) % NODES;
        deployment.startNode(node, List.of("-Dassent.fault=log.before-force:full:nth=50"));
        deployment.node(node).awaitExit(TIMEOUT);
        return new Active(ChaosDeployment.nodeName(node), () -> deployment.startNode(node, List.of()));
    }

    private static Active paused(String name, ChildJvm victim) {
        victim.pause();
        return new Active(name, victim::resume);
    }

    private Active ledgerKilled() {
        String ledger = anyLedger();
        deployment.ledger(ledger).kill();
        return new Active(ledger, () -> {
            deployment.ledger(ledger).close();
            deployment.startLedger(ledger);
        });
    }

    private Active initiatorKilled() {
        int initiator = random.nextInt(ChaosDeployment.INITIATORS);
        deployment.initiator(initiator).kill();
        return new Active(ChaosDeployment.initiatorName(initiator), () -> deployment.startInitiator(initiator));
    }

    private static Active serverKilled(DatabaseServer server) {
        server.kill();
        return new Active(server.getClass().getSimpleName(), server::start);
    }

    /** Shifts a clock forward or back by an hour. Healing shifts it back. */
    private Active clockJumps() {
        String target = random.nextBoolean() ? ChaosDeployment.nodeName(deployment.leader()) : anyLedger();
        boolean isAhead = random.nextBoolean();
        deployment.setClock(target, isAhead ? HOUR_MILLIS : -HOUR_MILLIS);
        return new Active(
                target + (isAhead ? ", an hour ahead" : ", an hour back"), () -> deployment.setClock(target, 0));
    }

    private String anyLedger() {
        return any(ShopProcesses.SERVICES);
    }

    private <T> T any(List<T> some) {
        return some.get(random.nextInt(some.size()));
    }

    // ---- network ----

    private List<ChaosFault> networkFaults() {
        List<ChaosFault> all = new ArrayList<>(List.of(
                new ChaosFault("leader's inbound traffic cut", ELECTION, () -> {
                    String leader = ChaosDeployment.nodeName(deployment.leader());
                    return outage(leader, network.cut(TestNetwork.ANY, leader));
                }),
                new ChaosFault("leader's outbound traffic cut", ELECTION, () -> {
                    String leader = ChaosDeployment.nodeName(deployment.leader());
                    return outage(leader, network.cut(leader, TestNetwork.ANY));
                }),
                new ChaosFault("follower cut off", ELECTION, () -> {
                    String follower = ChaosDeployment.nodeName((deployment.leader() + 1) % NODES);
                    return outage(follower, network.cutOff(follower));
                }),
                new ChaosFault("ledgers partitioned during 3PC termination", ELECTION, this::terminationCut),
                new ChaosFault("one-way partition", ELECTION, this::oneWayCut),
                new ChaosFault("slow network", ELECTION, this::slow),
                new ChaosFault("throttled network", ELECTION, this::throttled)));
        if (!deployment.databaseServers().isEmpty()) {
            all.add(new ChaosFault(
                    "databases unreachable",
                    ELECTION,
                    () -> outage("all database servers", network.cutOff(DATABASES))));
        }
        return all;
    }

    private static Active outage(String target, Outage begun) {
        return new Active(target, begun::close);
    }

    /** Cuts one direction between a random pair of processes that communicate. */
    private Active oneWayCut() {
        int leader = deployment.leader();
        String node = ChaosDeployment.nodeName(leader);
        String other = ChaosDeployment.nodeName((leader + 1) % NODES);
        String initiator = ChaosDeployment.initiatorName(random.nextInt(ChaosDeployment.INITIATORS));
        String ledger = anyLedger();
        List<String> ends = new ArrayList<>(any(List.of(
                List.of(node, other), List.of(node, initiator), List.of(node, ledger), List.of(initiator, ledger))));
        Collections.shuffle(ends, random);
        return outage(ends.get(0) + " to " + ends.get(1), network.cut(ends.get(0), ends.get(1)));
    }

    /**
     * Kills all nodes, and cuts links between the ledgers at about the time when they start to terminate their 3PC
     * transactions. The links are slow, so that the cut can fall between the messages of a ballot. The links stay cut
     * until the nodes are back, so a new leader competes with ballots that are half finished.
     */
    private Active terminationCut() {
        List<String> ledgers = new ArrayList<>(ShopProcesses.SERVICES);
        Collections.shuffle(ledgers, random);
        Active nodes = nodesKilled(0, NODES);
        List<Outage> outages = new ArrayList<>();
        ledgers.forEach(from -> ledgers.forEach(to -> outages.add(network.slow(from, to, PEER_DELAY_MILLIS))));
        LockSupport.parkNanos(TERMINATION_BEGINS
                .plusMillis(random.nextInt(TERMINATION_MILLIS))
                .toNanos());
        // One direction of one link, one ledger from both others, or every link.
        String one = ledgers.get(0);
        int extent = random.nextInt(3);
        outages.add(network.cut(one, ledgers.get(1)));
        if (extent > 0) {
            outages.add(network.cut(ledgers.get(1), one));
            outages.add(network.partition(one, ledgers.get(2)));
        }
        if (extent > 1) {
            outages.add(network.partition(ledgers.get(1), ledgers.get(2)));
        }
        return new Active(
                List.of(one + " to " + ledgers.get(1), one, "all ledgers").get(extent), () -> {
                    try {
                        nodes.heal().run();
                        deployment.leader();
                    } finally {
                        outages.forEach(Outage::close);
                    }
                });
    }

    private Active slow() {
        String target = anyListener();
        long delayMillis = 20L + random.nextInt(180);
        return outage(target + ", " + delayMillis + " ms", network.slow(target, delayMillis));
    }

    private Active throttled() {
        String target = anyListener();
        int kilobytes = 10 + random.nextInt(90);
        return outage(target + ", " + kilobytes + " kB/s", network.throttle(target, kilobytes * 1_000L));
    }

    private String anyListener() {
        return random.nextBoolean() ? ChaosDeployment.nodeName(random.nextInt(NODES)) : anyLedger();
    }
}
