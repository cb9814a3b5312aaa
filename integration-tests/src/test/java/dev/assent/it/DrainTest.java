package dev.assent.it;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.assent.api.AbortReason;
import dev.assent.cli.node.InProcessCli;
import dev.assent.coordinator.admin.AdminErrors;
import dev.assent.coordinator.admin.client.AdminChannels;
import dev.assent.coordinator.config.NodeConfig;
import dev.assent.coordinator.config.RaftSettings;
import dev.assent.coordinator.config.TransactionSettings;
import dev.assent.proto.v1.BeginRequest;
import dev.assent.proto.v1.CoordinatorServiceGrpc;
import dev.assent.proto.v1.RollbackRequest;
import dev.assent.sdk.Assent;
import dev.assent.sdk.CommitProtocol;
import dev.assent.sdk.GlobalTransaction;
import dev.assent.sdk.Propagation;
import dev.assent.sdk.TccAccess;
import dev.assent.sdk.TransactionAbortedException;
import dev.assent.sdk.TransactionOptions;
import dev.assent.sdk.internal.context.TransactionContext;
import dev.assent.sdk.internal.tcc.TryRunner;
import dev.assent.testkit.Await;
import dev.assent.testkit.ClientOutcome;
import dev.assent.testkit.LocalCluster;
import io.grpc.StatusRuntimeException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that planned leader changes abort nothing, under a load of all protocols and API styles. */
class DrainTest {
    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    private static final TransactionOptions OPTIONS = TransactionOptions.timeout(TIMEOUT);
    private static final int KINDS = 5;

    @TempDir
    private Path directory = Path.of("");

    @Test
    void stopTransferAndRemovalAbortNothingWithOneShard() throws Exception {
        assertPlannedChangesAbortNothing(1);
    }

    @Test
    @Tag("full")
    void stopTransferAndRemovalAbortNothingWithTwoShards() throws Exception {
        assertPlannedChangesAbortNothing(2);
    }

    @Test
    void transactionThatOutlastsTheDrainAbortsAsRetryable() throws Exception {
        try (LocalCluster cluster = LocalCluster.start(
                        directory, 2, 1, it -> patient(it).withDrainTimeout(Duration.ofMillis(100)));
                Service service = new Service(cluster);
                GlobalTransaction open = service.assent.begin(OPTIONS)) {
            service.write("late");

            Await.that("the leader knows the transaction", TIMEOUT, () -> cluster.openTransactions() == 1);
            int leader = cluster.awaitLeader(0);

            try (AdminChannels channels = new AdminChannels(TIMEOUT)) {
                assertThat(channels.admin(cluster.address(leader))
                                .transferLeadership(0, cluster.node(1 - leader).id()))
                        .as("aborted transactions")
                        .isOne();
            }

            assertThatThrownBy(open::commit).isInstanceOfSatisfying(TransactionAbortedException.class, aborted -> {
                assertThat(aborted.reason()).isEqualTo(AbortReason.LEADER_CHANGED);
                assertThat(aborted.isRetryable()).isTrue();
            });
        }
    }

    private void assertPlannedChangesAbortNothing(int shards) throws Exception {
        try (LocalCluster cluster = LocalCluster.start(directory, 3, shards, DrainTest::patient);
                Service service = new Service(cluster);
                Writers writers = new Writers(KINDS, service::runAnyKind)) {
            writers.awaitCommits(2 * KINDS, TIMEOUT);

            String successor = "node-" + (1 + (cluster.awaitLeader(0) + 1) % 3);
            run("transfer", successor, cluster);
            writers.awaitCommits(KINDS, TIMEOUT);

            stopLeaderAroundAnIdleTransaction(cluster, service);
            cluster.startDeadNodes();
            writers.awaitCommits(KINDS, TIMEOUT);

            run("remove", "node-" + (1 + cluster.awaitLeader(0)), cluster);
            writers.awaitCommits(KINDS, TIMEOUT);

            writers.stop();
            assertThat(writers.outcomes()).allMatch(ClientOutcome::isCommitted);
        }
    }

    /** The leader has received nothing about the transaction when the drain begins. */
    private static void stopLeaderAroundAnIdleTransaction(LocalCluster cluster, Service service) throws Exception {
        CompletableFuture<Void> stopped;
        try (GlobalTransaction idle = service.assent.begin(OPTIONS);
                AdminChannels channels = new AdminChannels(TIMEOUT)) {
            int leader = cluster.awaitLeader(idle.xid().shard());
            stopped = CompletableFuture.runAsync(() -> cluster.stop(leader));
            var unary = CoordinatorServiceGrpc.newBlockingStub(channels.channel(cluster.address(leader)));
            Await.that("the leader drains", TIMEOUT, () -> isDraining(unary));

            service.assent.run(OPTIONS.withPropagation(Propagation.REQUIRES_NEW), tx -> service.write("nested"));
            service.assent.run(
                    OPTIONS.withPropagation(Propagation.NOT_SUPPORTED),
                    tx -> assertThat(TransactionContext.isAwaitedByTransaction())
                            .as("a begin here counts as nested")
                            .isTrue());
            service.write("idle");
            idle.commit();
        }
        stopped.get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
    }

    private static boolean isDraining(CoordinatorServiceGrpc.CoordinatorServiceBlockingStub node) {
        try {
            String xid = node.begin(BeginRequest.getDefaultInstance()).getXid();
            var unused = node.rollback(RollbackRequest.newBuilder().setXid(xid).build());
            return false;
        } catch (StatusRuntimeException refused) {
            return AdminErrors.reason(refused).equals("DRAINING");
        }
    }

    private static void run(String command, String node, LocalCluster cluster) {
        InProcessCli.Result result = InProcessCli.run("cluster", command, node, "--nodes", cluster.addresses());
        assertThat(result.exitCode()).as(result.output()).isZero();
    }

    /** Rules out the aborts that a busy machine causes. */
    private static NodeConfig patient(NodeConfig config) {
        TransactionSettings given = config.transactions();
        return config.withDrainTimeout(TIMEOUT)
                .with(new RaftSettings(
                        Duration.ofSeconds(4),
                        Duration.ofSeconds(5),
                        config.raft().logBoundBytes()))
                .with(new TransactionSettings(TIMEOUT, given.timeoutCap(), TIMEOUT, TIMEOUT, given.maxTransactions()));
    }

    /** A service with two databases and a TCC operation. */
    private final class Service implements AutoCloseable {
        private final Ledger left = new Ledger(Ledger.file(directory, "left"), "left", 16);
        private final Ledger right = new Ledger(Ledger.file(directory, "right"), "right", 16);
        private final Assent assent;
        private final Shelf shelf;

        Service(LocalCluster cluster) throws SQLException {
            Shelf.create(
                    left.pool(),
                    IntStream.range(0, 50).mapToObj(item -> "item" + item).toArray(String[]::new));
            assent = Assent.builder("shop")
                    .coordinators(cluster.addresses())
                    .development(true)
                    .beginTimeout(TIMEOUT)
                    .outcomeTimeout(TIMEOUT)
                    .threePhaseCommit("127.0.0.1:0")
                    .resource("left-db", left.pool())
                    .resource("right-db", right.pool())
                    .start();
            shelf = new Shelf("left-db", () -> assent.dataSource("left-db"));
            TccAccess.declare(assent, shelf);
        }

        void write(String id) throws SQLException {
            Ledger.write(assent.dataSource("left-db"), id);
            Ledger.write(assent.dataSource("right-db"), id);
        }

        ClientOutcome runAnyKind(long number) {
            String id = "t" + number;
            return switch ((int) (number % KINDS)) {
                case 0 -> ClientOutcome.transact(assent, id, OPTIONS, tx -> write(id));
                case 1 ->
                    ClientOutcome.transact(
                            assent, id, OPTIONS.withProtocol(CommitProtocol.THREE_PHASE), tx -> write(id));
                case 2 -> ClientOutcome.transact(assent, id, OPTIONS, tx -> reserve("item" + number / KINDS % 50));
                case 3 ->
                    ClientOutcome.transact(assent, id, OPTIONS, tx -> {
                        write(id);
                        assent.run(OPTIONS.withPropagation(Propagation.REQUIRES_NEW), inner -> write(id + "-inner"));
                    });
                default ->
                    ClientOutcome.of(
                            id,
                            () -> assent.transactAsync(OPTIONS, tx -> {
                                        write(id);
                                        return CompletableFuture.supplyAsync(() -> id);
                                    })
                                    .toCompletableFuture()
                                    .get());
            };
        }

        private void reserve(String item) throws Exception {
            byte[] arguments = (item + " 1").getBytes(StandardCharsets.UTF_8);
            Optional<byte[]> unused = TccAccess.tries(assent)
                    .run(new TryRunner.Call(shelf, arguments, Optional.empty()), call -> shelf.reserve(arguments));
        }

        @Override
        public void close() {
            assent.close();
            left.close();
            right.close();
        }
    }
}
