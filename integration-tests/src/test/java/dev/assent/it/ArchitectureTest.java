package dev.assent.it;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.AccessTarget;
import com.tngtech.archunit.core.domain.JavaAccess;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import com.tngtech.archunit.lang.ArchRule;
import com.tngtech.archunit.library.dependencies.SliceAssignment;
import com.tngtech.archunit.library.dependencies.SliceIdentifier;
import com.tngtech.archunit.library.dependencies.SlicesRuleDefinition;
import java.security.InvalidKeyException;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;
import org.assertj.core.api.Assertions;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks the dependency rules over the main classes of all modules. */
class ArchitectureTest {
    /** The classes that may read a clock, create threads or use randomness, each with its reason. */
    private static final Map<String, String> NONDETERMINISTIC_CLASSES = new TreeMap<>(Map.ofEntries(
            Map.entry("dev.assent.cli.Progress", "rate-limits redrawing"),
            Map.entry("dev.assent.fixtures.TcpProxy", "runs threads that relay connection data"),
            Map.entry("dev.assent.coordinator.RunningNode", "generates the ID of a shard loop's incarnation"),
            Map.entry("dev.assent.coordinator.server.ClientServer", "runs admin calls on a dedicated thread"),
            Map.entry(
                    "dev.assent.coordinator.CoordinatorNode",
                    "waits for peers and stops a failed node on separate threads"),
            Map.entry("dev.assent.coordinator.admin.client.ClusterInitializer", "generates a cluster's incarnation"),
            Map.entry(
                    "dev.assent.coordinator.admin.client.InitialSyncWaiter",
                    "waits for nodes to join, with a deadline"),
            Map.entry("dev.assent.cli.cert.CertificateAuthority", "generates keys and serial numbers"),
            Map.entry("dev.assent.cli.cert.CertificateStore", "dates certificates"),
            Map.entry("dev.assent.cli.cert.StoreCommand", "shows whether a certificate has expired"),
            Map.entry("dev.assent.cli.node.DevCommand", "registers a shutdown hook"),
            Map.entry("dev.assent.cli.node.ServerCommand", "registers a shutdown hook"),
            Map.entry("dev.assent.cli.node.DevCluster", "waits for a leader, with a deadline"),
            Map.entry("dev.assent.cli.node.NodeSupervisor", "restarts a node with backoff"),
            Map.entry("dev.assent.cli.console.ClusterWatcher", "samples the cluster"),
            Map.entry("dev.assent.cli.console.ConsoleGuard", "generates tokens"),
            Map.entry("dev.assent.cli.tx.TxRetryCommand", "waits for branches, with a deadline"),
            Map.entry("dev.assent.faults.RuleBasedFaultInjector", "times injected faults"),
            Map.entry("dev.assent.coordinator.replication.RaftNode", "waits for Raft outside the shard's thread"),
            Map.entry("dev.assent.coordinator.security.NodeCertificates", "polls its certificate files"),
            Map.entry("dev.assent.coordinator.session.ParticipantSessions", "the clock and timer of session leases"),
            Map.entry("dev.assent.coordinator.replication.ReplicaMonitor", "measures how long writes and peers stall"),
            Map.entry("dev.assent.coordinator.monitor.NodeMonitor", "samples the shards and the disk"),
            Map.entry("dev.assent.coordinator.server.ConnectionLimiter", "measures the rate of new connections"),
            Map.entry(
                    "dev.assent.coordinator.replication.RaftConnectionLimiter",
                    "the Raft port's clock and I/O threads"),
            Map.entry("dev.assent.coordinator.shard.Clocks", "the clocks of all shards"),
            Map.entry("dev.assent.coordinator.shard.ShardLoop", "the shard's single thread"),
            Map.entry("dev.assent.databases.Polling", "waits for a process, with a deadline"),
            Map.entry("dev.assent.databases.LocalServer", "generates the administrator's password"),
            Map.entry("dev.assent.databases.ServerProcess", "kills the server when the JVM exits"),
            Map.entry(
                    "dev.assent.sdk.internal.runtime.AssentRuntime", "the process's timer and its random incarnation"),
            Map.entry("dev.assent.sdk.internal.jdbc.JdbcResource", "a branch's deadline on the local clock"),
            Map.entry(
                    "dev.assent.sdk.internal.dialect.h2.H2OpeningToken",
                    "a random token for each opening of a database"),
            Map.entry("dev.assent.sdk.internal.threephase.AcceptorTable", "generates the ticket key of a resource"),
            Map.entry("dev.assent.sdk.internal.jdbc.TableProbe", "random keys for the rows that it rolls back"),
            Map.entry(
                    "dev.assent.sdk.internal.dialect.mysql.MySqlTccTransaction", "a random name for an XA transaction"),
            Map.entry("dev.assent.sdk.internal.tcc.TccCompletion", "the timeout of a Confirm or Cancel"),
            Map.entry("dev.assent.sdk.internal.dialect.postgres.PostgresTransactionScope", "the age of a cache"),
            Map.entry("dev.assent.sdk.internal.jdbc.connection.StatementTimeouts", "a statement's remaining time"),
            Map.entry(
                    "dev.assent.sdk.internal.jdbc.pool.BorrowedConnections",
                    "measures how long branches hold connections"),
            Map.entry("dev.assent.sdk.internal.context.TransactionContext", "a transaction's remaining time"),
            Map.entry("dev.assent.sdk.internal.branch.WaitReporter", "the age of branches, and retries with jitter"),
            Map.entry("dev.assent.sdk.internal.session.NodeLink", "reconnect backoff with jitter"),
            Map.entry("dev.assent.sdk.internal.session.NodeStream", "sends heartbeats"),
            Map.entry("dev.assent.sdk.internal.concurrent.BurstExecutor", "ends workers that have been idle too long"),
            Map.entry("dev.assent.sdk.internal.concurrent.DaemonThreadFactory", "creates all threads of the SDK"),
            Map.entry("dev.assent.sdk.internal.concurrent.MonotonicClock", "the clock of the process's cores"),
            Map.entry(
                    "dev.assent.sdk.internal.concurrent.KeyedExecutor", "waits for tasks at shutdown, with a deadline"),
            Map.entry("dev.assent.sdk.internal.tcc.TryExecution", "a Try's remaining time"),
            Map.entry("dev.assent.verify.chaos.ChaosRun", "chooses faults and their durations"),
            Map.entry("dev.assent.verify.chaos.ChaosDeployment", "generates the initiators' seeds"),
            Map.entry("dev.assent.verify.chaos.History", "timestamps outcomes"),
            Map.entry("dev.assent.verify.chaos.JumpingClock", "implements a clock"),
            Map.entry("dev.assent.verify.chaos.LoadProcess", "runs initiator threads with random operations"),
            Map.entry("dev.assent.verify.chaos.ChaosFaults", "chooses fault targets"),
            Map.entry("dev.assent.verify.chaos.Timeline", "timestamps faults"),
            Map.entry("dev.assent.verify.simulate.SimulateCommand", "reports the elapsed time"),
            Map.entry("dev.assent.samples.demo.Buyers", "runs buyer threads with random purchases"),
            Map.entry("dev.assent.samples.demo.LiveDemo", "runs buyer threads with random purchases"),
            Map.entry("dev.assent.samples.cli.DemoCommand", "registers a shutdown hook"),
            Map.entry("dev.assent.samples.demo.Demo", "measures the run's duration"),
            Map.entry("dev.assent.samples.shop.ShopProcess", "registers a shutdown hook"),
            Map.entry("dev.assent.testkit.Await", "waits for a condition, with a deadline"),
            Map.entry("dev.assent.testkit.ChildJvm", "kills child processes when the JVM exits"),
            Map.entry("dev.assent.testkit.Fault", "measures the recovery time"),
            Map.entry("dev.assent.testkit.ClusterFaults", "kills a node on a separate thread"),
            Map.entry("dev.assent.testkit.StepJournal", "timestamps steps"),
            Map.entry("dev.assent.testkit.PlannedFault", "timestamps the trigger"),
            Map.entry("dev.assent.testkit.ConsistencyChecker", "waits for cleanup, with a deadline")));

    /** The classes that may use gRPC's Netty transport, each with its reason. */
    private static final Map<String, String> TRANSPORTS = Map.ofEntries(
            Map.entry("dev.assent.coordinator.server.ClientServer", "the node's server"),
            Map.entry("dev.assent.coordinator.server.ConnectionLimiter", "accepts the server's connections"),
            Map.entry("dev.assent.coordinator.server.ConnectionGuard", "enforces transport-level limits"),
            Map.entry("dev.assent.coordinator.monitor.HttpEndpoint", "serves metrics and the readiness probe"),
            Map.entry("dev.assent.samples.shop.ShopProcess", "the sample's server"),
            Map.entry("dev.assent.sdk.internal.threephase.PeerTransport", "connections between participants"),
            Map.entry("dev.assent.sdk.internal.session.NodeChannelFactory", "connections to the nodes"),
            Map.entry("dev.assent.sdk.internal.session.GrpcVersionCheck", "checks that the transport can be loaded"),
            Map.entry("dev.assent.sdk.internal.threephase.PeerGate", "accepts the connections of the 3PC port"),
            Map.entry("dev.assent.sdk.internal.threephase.PeerCredentials", "TLS between participants"));

    private static final Set<String> RANDOM_TYPES = Set.of(
            "java.util.Random",
            "java.security.SecureRandom",
            "java.util.SplittableRandom",
            "java.util.concurrent.ThreadLocalRandom");

    private static final Set<String> CLOCK_CALLS = Set.of(
            "java.lang.System.nanoTime",
            "java.lang.System.currentTimeMillis",
            "java.lang.Math.random",
            "java.time.Clock.systemUTC",
            "java.time.Clock.systemDefaultZone",
            "java.util.UUID.randomUUID");

    private static JavaClasses main;

    @BeforeAll
    static void read() {
        main = new ClassFileImporter()
                .withImportOption(ImportOption.Predefined.DO_NOT_INCLUDE_TESTS)
                .withImportOption(location -> !location.contains("/proto/target/"))
                .withImportOption(location -> !location.contains("/dev/assent/simulation/"))
                .importPackages("dev.assent");
        Assertions.assertThat(main.contain("dev.assent.api.TransactionId")).isTrue();
        Assertions.assertThat(main.contain("dev.assent.samples.demo.Demo")).isTrue();
    }

    @Test
    void onlyReplicationDependsOnRatis() {
        noClasses()
                .that()
                .resideOutsideOfPackage("dev.assent.coordinator.replication..")
                .should()
                .dependOnClassesThat()
                .resideInAPackage("org.apache.ratis..")
                .check(main);
    }

    @Test
    void apiDoesNotDependOnReplication() {
        noClasses()
                .that()
                .resideInAPackage("dev.assent.coordinator.api..")
                .should()
                .dependOnClassesThat()
                .resideInAPackage("dev.assent.coordinator.replication..")
                .check(main);
    }

    @Test
    void coordinatorAndSdkAreIndependent() {
        mayNotDependOn("dev.assent.coordinator..", "dev.assent.sdk..").check(main);
        mayNotDependOn("dev.assent.sdk..", "dev.assent.coordinator..").check(main);
    }

    @Test
    void productionCodeDoesNotDependOnTheTestKit() {
        mayNotDependOn("dev.assent.coordinator..", "dev.assent.testkit..").check(main);
        mayNotDependOn("dev.assent.sdk..", "dev.assent.testkit..").check(main);
        mayNotDependOn("dev.assent.samples.shop..", "dev.assent.testkit..").check(main);
    }

    @ParameterizedTest
    @ValueSource(strings = {"dev.assent.coordinator..", "dev.assent.sdk.."})
    void librariesDoNotDependOnTheCommandLine(String library) {
        mayNotDependOn(library, "picocli..").check(main);
        mayNotDependOn(library, "dev.assent.cli..").check(main);
    }

    private static ArchRule mayNotDependOn(String from, String to) {
        return noClasses()
                .that()
                .resideInAPackage(from)
                .should()
                .dependOnClassesThat()
                .resideInAPackage(to);
    }

    @Test
    void protocolsArePure() {
        classes()
                .that()
                .resideInAnyPackage("dev.assent.api", "dev.assent.protocol..")
                .should()
                .onlyDependOnClassesThat(JavaClass.Predicates.resideInAnyPackage(
                                "dev.assent.api",
                                "dev.assent.protocol..",
                                "java.lang..",
                                "java.util..",
                                "java.nio.charset",
                                "org.jspecify..")
                        .or(JavaClass.Predicates.equivalentTo(Duration.class))
                        // These are deterministic on every platform.
                        .or(JavaClass.Predicates.equivalentTo(MessageDigest.class))
                        .or(JavaClass.Predicates.equivalentTo(Mac.class))
                        .or(JavaClass.Predicates.equivalentTo(SecretKeySpec.class))
                        .or(JavaClass.Predicates.equivalentTo(InvalidKeyException.class))
                        .or(JavaClass.Predicates.equivalentTo(NoSuchAlgorithmException.class)))
                .check(main);
        noClasses()
                .that()
                .resideInAnyPackage("dev.assent.api", "dev.assent.protocol..")
                .should()
                .dependOnClassesThat()
                .haveNameMatching("java\\.util\\.(HashMap|HashSet|IdentityHashMap|WeakHashMap|Random|concurrent\\..*)")
                .because("iteration order, randomness and threads would make replicas diverge")
                .check(main);
    }

    @ParameterizedTest
    @ValueSource(strings = {"protocol", "coordinator", "sdk", "cli", "testkit", "samples", "verify"})
    void packagesOfAModuleFormNoCycle(String module) {
        String root = "dev.assent." + module;
        SlicesRuleDefinition.slices()
                .assignedFrom(new Packages(root))
                .should()
                .beFreeOfCycles()
                .check(main);
    }

    private record Packages(String root) implements SliceAssignment {
        @Override
        public SliceIdentifier getIdentifierOf(JavaClass javaClass) {
            String name = javaClass.getPackageName();
            if (PackageStructureTest.STABLE_PACKAGES.contains(name)) {
                // The API creates its own implementations. PackageStructureTest limits these dependencies.
                return SliceIdentifier.ignore();
            }
            return name.equals(root) || name.startsWith(root + ".")
                    ? SliceIdentifier.of(name)
                    : SliceIdentifier.ignore();
        }

        @Override
        public String getDescription() {
            return "packages of " + root;
        }
    }

    @Test
    void onlyListedClassesUseClocksThreadsOrRandomness() {
        noClasses()
                .that(new NotAmong(NONDETERMINISTIC_CLASSES.keySet()))
                .should()
                .accessTargetWhere(new UsesClockThreadOrRandomness())
                .check(main);
    }

    @Test
    void everyListedClassStillNeedsItsExemption() {
        Set<String> needing = main.stream()
                .filter(each -> each.getAccessesFromSelf().stream().anyMatch(new UsesClockThreadOrRandomness()))
                .map(ArchitectureTest::outermost)
                .collect(Collectors.toCollection(TreeSet::new));
        Assertions.assertThat(needing).containsAll(NONDETERMINISTIC_CLASSES.keySet());
    }

    @Test
    void noClassCallsThreadSleep() {
        noClasses().should().callMethod(Thread.class, "sleep", long.class).check(main);
    }

    @Test
    void onlyListedClassesUseTheNettyTransport() {
        noClasses()
                .that(new NotAmong(TRANSPORTS.keySet()))
                .should()
                .dependOnClassesThat()
                .resideInAnyPackage("io.grpc.netty..", "io.netty..")
                .check(main);
    }

    private static String outermost(JavaClass javaClass) {
        String name = javaClass.getName();
        int inner = name.indexOf('$');
        return inner < 0 ? name : name.substring(0, inner);
    }

    private static final class NotAmong extends DescribedPredicate<JavaClass> {
        private final Set<String> listed;

        NotAmong(Set<String> listed) {
            super("are not listed");
            this.listed = Set.copyOf(listed);
        }

        @Override
        public boolean test(JavaClass javaClass) {
            return !listed.contains(outermost(javaClass));
        }
    }

    private static final class UsesClockThreadOrRandomness extends DescribedPredicate<JavaAccess<?>> {
        UsesClockThreadOrRandomness() {
            super("it reads a clock, creates a thread or uses randomness");
        }

        @Override
        public boolean test(JavaAccess<?> access) {
            AccessTarget target = access.getTarget();
            String owner = target.getOwner().getName();
            boolean makesThread =
                    owner.equals("java.lang.Thread") && target.getName().equals("<init>");
            boolean readsInstant =
                    owner.startsWith("java.time.") && target.getName().equals("now");
            return makesThread
                    || readsInstant
                    || RANDOM_TYPES.contains(owner)
                    || CLOCK_CALLS.contains(owner + "." + target.getName());
        }
    }
}
