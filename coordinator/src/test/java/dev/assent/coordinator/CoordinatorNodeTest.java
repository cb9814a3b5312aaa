package dev.assent.coordinator;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.assent.coordinator.admin.client.AdminChannels;
import dev.assent.coordinator.admin.client.ClusterSurvey;
import dev.assent.coordinator.config.ClusterSettings;
import dev.assent.coordinator.config.NodeConfig;
import dev.assent.coordinator.config.RaftSettings;
import dev.assent.coordinator.fault.FaultHook;
import dev.assent.proto.v1.AnswerMode;
import dev.assent.proto.v1.BeginRequest;
import dev.assent.proto.v1.CommitProtocol;
import dev.assent.proto.v1.CommitRequest;
import dev.assent.proto.v1.CoordinatorServiceGrpc;
import dev.assent.proto.v1.Frame;
import dev.assent.proto.v1.GetOutcomeRequest;
import dev.assent.proto.v1.GetTransactionRequest;
import dev.assent.proto.v1.ListTransactionsRequest;
import dev.assent.proto.v1.Outcome;
import dev.assent.proto.v1.Result;
import dev.assent.proto.v1.RollbackRequest;
import dev.assent.proto.v1.TransactionView;
import dev.assent.protocol.coordinator.NodeId;
import dev.assent.protocol.fault.FaultPoint;
import io.grpc.ManagedChannel;
import io.grpc.StatusRuntimeException;
import io.grpc.health.v1.HealthCheckRequest;
import io.grpc.health.v1.HealthCheckResponse.ServingStatus;
import io.grpc.health.v1.HealthGrpc;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(120)
class CoordinatorNodeTest {
    @TempDir
    Path directory;

    private static String begin(InProcessNodes cluster) {
        return cluster.callLeader(
                stub -> stub.begin(BeginRequest.getDefaultInstance()).getXid());
    }

    private static Outcome commit(InProcessNodes cluster, String xid) {
        return commit(cluster, xid, AnswerMode.AFTER_APPLY);
    }

    private static Outcome commit(InProcessNodes cluster, String xid, AnswerMode mode) {
        CommitRequest request =
                CommitRequest.newBuilder().setXid(xid).setMode(mode).build();
        return cluster.callLeader(stub -> stub.commit(request).getResult().getOutcome());
    }

    private static Outcome outcome(InProcessNodes cluster, String xid) {
        GetOutcomeRequest request = GetOutcomeRequest.newBuilder().setXid(xid).build();
        return cluster.callLeader(stub -> stub.getOutcome(request).getResult().getOutcome());
    }

    private static ServingStatus health(InProcessNodes cluster, NodeConfig config) {
        return HealthGrpc.newBlockingStub(cluster.channel(config.node().id()))
                .withWaitForReady()
                .withDeadlineAfter(10, TimeUnit.SECONDS)
                .check(HealthCheckRequest.getDefaultInstance())
                .getStatus();
    }

    private static void awaitHealth(InProcessNodes cluster, NodeConfig config, ServingStatus status) {
        await(config.node().id() + " to be " + status)
                .atMost(Duration.ofSeconds(40))
                .until(() -> health(cluster, config) == status);
    }

    /** A rolling restart waits for this status before it stops the next node. */
    @Test
    void nodeIsHealthyOnlyWhileInAQuorum() throws Exception {
        try (InProcessNodes cluster = new InProcessNodes(3, directory)) {
            cluster.startAll();
            cluster.initialize();
            for (NodeConfig config : cluster.configs) {
                awaitHealth(cluster, config, ServingStatus.SERVING);
            }
            NodeConfig alone = cluster.configs.get(0);
            NodeConfig other = cluster.configs.get(1);
            cluster.nodes.values().stream()
                    .filter(node -> !node.id().equals(alone.node().id()))
                    .forEach(CoordinatorNode::kill);

            awaitHealth(cluster, alone, ServingStatus.NOT_SERVING);

            cluster.start(other, NodeHooks.of(cluster.fatal::add));
            awaitHealth(cluster, other, ServingStatus.SERVING);
            awaitHealth(cluster, alone, ServingStatus.SERVING);
        }
    }

    @Test
    void nodeServesNothingBeforeInitialization() throws Exception {
        try (InProcessNodes cluster = new InProcessNodes(1, directory)) {
            cluster.startAll();
            NodeConfig only = cluster.configs.get(0);

            assertThat(health(cluster, only)).isEqualTo(ServingStatus.NOT_SERVING);
            assertThatThrownBy(() -> CoordinatorServiceGrpc.newBlockingStub(
                                    cluster.channel(only.node().id()))
                            .begin(BeginRequest.getDefaultInstance()))
                    .isInstanceOf(StatusRuntimeException.class)
                    .hasMessageContaining("cluster init");

            cluster.initialize();

            awaitHealth(cluster, only, ServingStatus.SERVING);
            assertThat(commit(cluster, begin(cluster))).isEqualTo(Outcome.COMMITTED);
        }
    }

    @Test
    void threeNodesCommitRollBackAndSurviveLeaderLoss() throws Exception {
        try (InProcessNodes cluster = new InProcessNodes(3, directory)) {
            cluster.startAll();
            cluster.initialize();
            String rolledBack = begin(cluster);
            String open = begin(cluster);
            RollbackRequest rollback = RollbackRequest.newBuilder()
                    .setXid(rolledBack)
                    .setReason("out of stock")
                    .build();
            assertThat(cluster.callLeader(stub -> stub.rollback(rollback))
                            .getResult()
                            .getCause()
                            .getDetail())
                    .isEqualTo("out of stock");
            assertThat(outcome(cluster, rolledBack)).isEqualTo(Outcome.ABORTED);
            assertThat(outcome(cluster, open)).isEqualTo(Outcome.PENDING);

            CoordinatorNode leader = cluster.leader();
            leader.kill();

            String next = begin(cluster);
            assertThat(next).isNotEqualTo(open);
            assertThat(outcome(cluster, open)).isEqualTo(Outcome.ABORTED);
            assertThat(commit(cluster, next)).isEqualTo(Outcome.COMMITTED);

            NodeConfig lost = cluster.configs.stream()
                    .filter(config -> config.node().id().equals(leader.id()))
                    .findFirst()
                    .orElseThrow();
            cluster.start(lost, NodeHooks.of(cluster.fatal::add));
            awaitHealth(cluster, lost, ServingStatus.SERVING);
            cluster.leader().close();
            assertThat(commit(cluster, begin(cluster))).isEqualTo(Outcome.COMMITTED);
            assertThat(cluster.fatal).isEmpty();
        }
    }

    @Test
    void branchIsPreparedCommittedAndForgotten() throws Exception {
        try (InProcessNodes cluster = new InProcessNodes(1, directory)) {
            cluster.startAll();
            cluster.initialize();
            CoordinatorNode node = cluster.leader();
            try (RawInstance instance = new RawInstance(cluster.channel(node.id()))) {
                String xid = begin(cluster);
                instance.enlist(xid);
                instance.expect(Frame.Kind.ENLIST_ACKNOWLEDGED);

                CompletableFuture<Outcome> committed = CompletableFuture.supplyAsync(() -> commit(cluster, xid));
                instance.expect(Frame.Kind.PREPARE);
                assertThat(view(cluster, xid).getState()).isEqualTo("PREPARING");
                instance.voteYes(xid);
                instance.expect(Frame.Kind.COMMIT_BRANCH);
                instance.acknowledge(xid);

                assertThat(committed.get(20, TimeUnit.SECONDS)).isEqualTo(Outcome.COMMITTED);
                instance.expect(Frame.Kind.FORGET);
                assertThat(outcome(cluster, xid)).isEqualTo(Outcome.COMMITTED);
                assertThat(node.counters().counts().decisions()).isEqualTo(1);
            }
        }
    }

    @Test
    void threePhaseCommitIsDecidedByTheBranchesThatJoined() throws Exception {
        try (InProcessNodes cluster = new InProcessNodes(1, directory)) {
            NodeConfig config = cluster.configs.get(0);
            ClusterSettings of = config.cluster();
            cluster.configs.set(0, config.with(new ClusterSettings(of.name(), of.shards(), of.members(), false)));
            cluster.startAll();
            cluster.initialize();
            ManagedChannel channel = cluster.channel(cluster.leader().id());
            try (RawInstance one = new RawInstance(channel, 1);
                    RawInstance other = new RawInstance(channel, 2)) {
                String xid = enlisted(cluster, one, other);
                CompletableFuture<Result> committed =
                        CompletableFuture.supplyAsync(() -> commitInThreePhases(cluster, xid));
                one.expect(Frame.Kind.JOIN);
                other.expect(Frame.Kind.JOIN);
                one.join(xid);
                other.join(xid);
                one.expect(Frame.Kind.PROPOSE);
                other.expect(Frame.Kind.PROPOSE);
                one.accept(xid);
                one.expect(Frame.Kind.COMMIT_BRANCH);
                other.expect(Frame.Kind.COMMIT_BRANCH);
                one.acknowledge(xid);
                other.acknowledge(xid);

                assertThat(committed.get(20, TimeUnit.SECONDS).getOutcome()).isEqualTo(Outcome.COMMITTED);
                one.expect(Frame.Kind.FORGET);
                assertThat(outcome(cluster, xid)).isEqualTo(Outcome.COMMITTED);
                assertThat(cluster.fatal).isEmpty();
            }
        }
    }

    private static String enlisted(InProcessNodes cluster, RawInstance... instances) throws InterruptedException {
        String xid = begin(cluster);
        for (RawInstance instance : instances) {
            instance.enlist(xid);
            instance.expect(Frame.Kind.ENLIST_ACKNOWLEDGED);
        }
        return xid;
    }

    private static Result commitInThreePhases(InProcessNodes cluster, String xid) {
        CommitRequest request = CommitRequest.newBuilder()
                .setXid(xid)
                .setProtocol(CommitProtocol.THREE_PHASE)
                .build();
        return cluster.callLeader(stub -> stub.commit(request)).getResult();
    }

    private static TransactionView view(InProcessNodes cluster, String xid) {
        GetTransactionRequest request =
                GetTransactionRequest.newBuilder().setXid(xid).build();
        assertThat(cluster.callLeader(stub -> stub.listTransactions(ListTransactionsRequest.getDefaultInstance()))
                        .getTransactionsList())
                .extracting(TransactionView::getXid)
                .contains(xid);
        return cluster.callLeader(stub -> stub.getTransaction(request).getTransaction());
    }

    @Test
    void appliedDecisionSurvivesCrashBeforeReply() throws Exception {
        try (InProcessNodes cluster = new InProcessNodes(1, directory)) {
            CompletableFuture<CoordinatorNode> running = new CompletableFuture<>();
            CompletableFuture<String> crashed = new CompletableFuture<>();
            FaultHook crash = (point, xid) -> {
                if (point == FaultPoint.DECISION_APPLIED) {
                    running.join().kill();
                    crashed.complete(String.valueOf(xid));
                    throw new FaultHook.SimulatedCrash(point);
                }
            };
            NodeConfig config = cluster.configs.get(0);
            running.complete(
                    cluster.start(config, NodeHooks.of(cluster.fatal::add).with(crash)));
            cluster.initialize();
            String xid = begin(cluster);
            try (RawInstance instance =
                    new RawInstance(cluster.channel(config.node().id()))) {
                instance.enlist(xid);
                instance.expect(Frame.Kind.ENLIST_ACKNOWLEDGED);
                CompletableFuture<Outcome> committed =
                        CompletableFuture.supplyAsync(() -> commit(cluster, xid, AnswerMode.AFTER_DECISION));
                instance.expect(Frame.Kind.PREPARE);
                instance.voteYes(xid);
                assertThat(crashed.get(20, TimeUnit.SECONDS)).isEqualTo(xid);

                cluster.start(config, NodeHooks.of(cluster.fatal::add));

                assertThat(committed.get(60, TimeUnit.SECONDS)).isEqualTo(Outcome.COMMITTED);
                assertThat(outcome(cluster, xid)).isEqualTo(Outcome.COMMITTED);
            }
        }
    }

    @Test
    void shardFailureStopsNodeAndReportsCause() throws Exception {
        try (InProcessNodes cluster = new InProcessNodes(1, directory)) {
            CompletableFuture<String> fatal = new CompletableFuture<>();
            NodeHooks hooks = NodeHooks.of(fatal::complete).with((point, xid) -> {
                if (point == FaultPoint.COMMIT_RECEIVED) {
                    throw new IllegalStateException("broken on purpose");
                }
            });
            NodeConfig config = cluster.configs.get(0);
            cluster.start(config, hooks);
            cluster.initialize();
            String xid = begin(cluster);
            CommitRequest request = CommitRequest.newBuilder().setXid(xid).build();

            assertThatThrownBy(() -> CoordinatorServiceGrpc.newBlockingStub(
                                    cluster.channel(config.node().id()))
                            .withDeadlineAfter(20, TimeUnit.SECONDS)
                            .commit(request))
                    .isInstanceOf(StatusRuntimeException.class);

            assertThat(fatal.get(20, TimeUnit.SECONDS)).contains("broken on purpose");
            // The node has released its ports and its directory.
            cluster.start(config, NodeHooks.of(cluster.fatal::add));
            assertThat(outcome(cluster, xid)).isEqualTo(Outcome.ABORTED);
        }
    }

    @Test
    void fatalErrorIsReportedEvenIfDiskHangs() throws Exception {
        try (InProcessNodes cluster = new InProcessNodes(1, directory)) {
            CompletableFuture<String> fatal = new CompletableFuture<>();
            CompletableFuture<Void> hangs = new CompletableFuture<>();
            CompletableFuture<Void> end = new CompletableFuture<>();
            AtomicBoolean isArmed = new AtomicBoolean();
            NodeHooks hooks = NodeHooks.of(fatal::complete).with((point, xid) -> {
                if (point == FaultPoint.SNAPSHOT_BEFORE_RENAME && isArmed.get()) {
                    hangs.complete(null);
                    end.join();
                }
                if (point == FaultPoint.COMMIT_RECEIVED && hangs.isDone()) {
                    throw new IllegalStateException("broken on purpose");
                }
            });
            NodeConfig config = cluster.configs.get(0);
            // Every entry is followed by a snapshot.
            RaftSettings snapshots = new RaftSettings(
                    config.raft().electionTimeoutMin(), config.raft().electionTimeoutMax(), 1);
            cluster.start(config.with(snapshots), hooks);
            cluster.initialize();
            String first = begin(cluster);
            String second = begin(cluster);
            try {
                isArmed.set(true);
                commit(cluster, first);
                hangs.get(20, TimeUnit.SECONDS);
                var unused = CompletableFuture.runAsync(() -> commit(cluster, second));

                assertThat(fatal.get(40, TimeUnit.SECONDS)).contains("broken on purpose");
            } finally {
                end.complete(null);
            }
        }
    }

    @Test
    void nodeStopsIfItCannotServeAfterInitialization() throws Exception {
        try (InProcessNodes cluster = new InProcessNodes(1, directory)) {
            CompletableFuture<String> fatal = new CompletableFuture<>();
            NodeConfig config = cluster.configs.get(0);
            cluster.start(config, NodeHooks.of(fatal::complete));
            try (ServerSocket taken = new ServerSocket(config.node().raftPort(), 1, InetAddress.getLoopbackAddress())) {
                assertThat(taken.isBound()).isTrue();
                assertThatThrownBy(cluster::initialize)
                        .hasMessageContaining("n1")
                        .hasMessageContaining("127.0.0.1:" + config.node().raftPort() + " cannot be used");
                assertThat(fatal.get(40, TimeUnit.SECONDS))
                        .contains(
                                "could not start serving",
                                Integer.toString(config.node().raftPort()));
            }
            cluster.start(config, NodeHooks.of(cluster.fatal::add));
            assertThat(commit(cluster, begin(cluster))).isEqualTo(Outcome.COMMITTED);
        }
    }

    @Test
    void startupErrorNamesPortInUseAndInvalidDirectoryTogether() throws Exception {
        try (InProcessNodes cluster = new InProcessNodes(1, directory)) {
            NodeConfig config = cluster.configs.get(0);
            Path file = Files.writeString(config.node().dataDirectory(), "not a directory");
            try (ServerSocket taken = new ServerSocket(config.node().raftPort(), 1, InetAddress.getLoopbackAddress())) {
                assertThat(taken.isBound()).isTrue();
                assertThatThrownBy(cluster::startAll)
                        .isInstanceOf(NodeStartException.class)
                        .hasMessageContainingAll(
                                "node.raft-port",
                                Integer.toString(config.node().raftPort()),
                                "node.data-directory",
                                file.toString());
            }
            Files.delete(file);
            cluster.startAll();
        }
    }

    @Test
    void startupErrorNamesInvalidDataDirectory() throws Exception {
        Path file = Files.writeString(directory.resolve("n1"), "not a directory");
        try (InProcessNodes cluster = new InProcessNodes(1, directory)) {
            assertThatThrownBy(cluster::startAll)
                    .isInstanceOf(NodeStartException.class)
                    .hasMessageContaining(file.toString())
                    .hasMessageContaining("node.data-directory");
        }
    }

    @Test
    void dataDirectoryOfAnotherNodeIsRefused() throws Exception {
        try (InProcessNodes cluster = new InProcessNodes(2, directory)) {
            cluster.startAll();
            cluster.initialize();
            cluster.nodes.values().forEach(CoordinatorNode::close);
            NodeConfig first = cluster.configs.get(0);
            NodeConfig second = cluster.configs.get(1);
            NodeConfig confused = NodeConfig.development(
                    "shop",
                    second.node().id(),
                    second.cluster().members(),
                    first.node().dataDirectory());

            assertThatThrownBy(() -> cluster.start(confused, NodeHooks.of(cluster.fatal::add)))
                    .isInstanceOf(NodeStartException.class)
                    .hasMessageContaining("node.id 'n1'");
        }
    }

    // Otherwise a cluster restored from backups would roll back branches of committed transactions.
    @Test
    void copiedClusterStartsOnlyAfterOperatorConfirms() throws Exception {
        try (InProcessNodes cluster = new InProcessNodes(1, directory)) {
            cluster.startAll();
            cluster.initialize();
            NodeConfig only = cluster.configs.get(0);
            cluster.leader().close();
            Path data = only.node().dataDirectory();
            Path original = directory.resolve("original");
            Files.move(data, original);
            copy(original, data);

            assertThatThrownBy(cluster::startAll)
                    .isInstanceOf(NodeStartException.class)
                    .hasMessageContainingAll(data.toString(), "is a copy", "delete the file 'place'", "Backups");

            Files.delete(data.resolve("place"));
            cluster.startAll();
            assertThat(commit(cluster, begin(cluster))).isEqualTo(Outcome.COMMITTED);
            cluster.leader().close();
            cluster.startAll();
        }
    }

    // Otherwise two outdated nodes could outvote the only node that has the latest decisions.
    @Test
    void outdatedMemberCannotVerifyCopiedDirectory() throws Exception {
        try (InProcessNodes cluster = new InProcessNodes(3, directory)) {
            cluster.startAll();
            cluster.initialize();
            commit(cluster, begin(cluster));
            NodeConfig away = cluster.configs.get(0);
            NodeConfig copied = cluster.configs.get(1);
            kill(cluster, away);
            kill(cluster, copied);
            Path backup = directory.resolve("backup");
            copy(copied.node().dataDirectory(), backup);
            cluster.start(copied, NodeHooks.of(cluster.fatal::add));
            assertThat(commit(cluster, begin(cluster))).isEqualTo(Outcome.COMMITTED);
            kill(cluster, copied);
            kill(cluster, cluster.configs.get(2));

            Files.move(copied.node().dataDirectory(), directory.resolve("lost"));
            Files.move(backup, copied.node().dataDirectory());
            cluster.start(away, NodeHooks.of(cluster.fatal::add));
            CoordinatorNode waiting = cluster.start(copied, NodeHooks.of(cluster.fatal::add));

            assertThat(waiting.status()).as("open replicas, which could vote").isEmpty();
            assertThat(health(cluster, copied)).isEqualTo(ServingStatus.NOT_SERVING);

            cluster.start(cluster.configs.get(2), NodeHooks.of(cluster.fatal::add));
            assertThat(commit(cluster, begin(cluster))).isEqualTo(Outcome.COMMITTED);
        }
    }

    @Test
    void movedNodeThatStartsFirstWaitsForItsPeers() throws Exception {
        try (InProcessNodes cluster = new InProcessNodes(3, directory)) {
            cluster.startAll();
            cluster.initialize();
            cluster.configs.parallelStream().forEach(config -> kill(cluster, config));
            NodeConfig moved = cluster.configs.get(0);
            Files.move(moved.node().dataDirectory(), directory.resolve("original"));
            copy(directory.resolve("original"), moved.node().dataDirectory());

            cluster.startAll();

            awaitHealth(cluster, moved, ServingStatus.SERVING);
            assertThat(cluster.fatal).isEmpty();
        }
    }

    // Otherwise an operator would stop a healthy node, and with it the shard.
    @Test
    void hungDiskLowersSpareNodesAndNamesTheWrite() throws Exception {
        Set<NodeId> hanging = ConcurrentHashMap.newKeySet();
        CompletableFuture<Void> repaired = new CompletableFuture<>();
        try (InProcessNodes cluster = new InProcessNodes(3, directory);
                AdminChannels admin = new AdminChannels(Duration.ofSeconds(20))) {
            for (NodeConfig config : cluster.configs) {
                cluster.start(config, NodeHooks.of(cluster.fatal::add).with((point, xid) -> {
                    if (point == FaultPoint.LOG_BEFORE_FORCE
                            && hanging.contains(config.node().id())) {
                        repaired.join();
                    }
                }));
            }
            cluster.initialize();
            NodeId leader = cluster.leader().id();
            NodeConfig follower = cluster.configs.stream()
                    .filter(config -> !config.node().id().equals(leader))
                    .findFirst()
                    .orElseThrow();
            NodeId id = follower.node().id();
            Callable<ClusterSurvey> survey =
                    () -> ClusterSurvey.of(List.of(follower.self().clientAddress()), admin::admin);
            awaitHealth(cluster, follower, ServingStatus.SERVING);
            try {
                hanging.add(id);
                commit(cluster, begin(cluster));

                ClusterSurvey stalled = await().atMost(Duration.ofSeconds(40))
                        .until(
                                survey,
                                seen -> seen.stalledMembers(0).contains(id)
                                        && seen.unreachableMembers(0).contains(id));
                assertThat(stalled.spareNodes()).isLessThan(1);
                assertThat(stalled.status(id)
                                .orElseThrow()
                                .shards()
                                .get(0)
                                .health()
                                .stalledWrite())
                        .contains("log of shard 0");
                awaitHealth(cluster, follower, ServingStatus.NOT_SERVING);
            } finally {
                repaired.complete(null);
            }
            await().atMost(Duration.ofSeconds(40)).until(survey, seen -> seen.spareNodes() == 1);
        }
    }

    // Otherwise backups restored over the directories of all nodes would start without an error.
    @Test
    void restoringOlderFilesOverDirectoryIsDetectedAsCopy() throws Exception {
        try (InProcessNodes cluster = new InProcessNodes(1, directory)) {
            cluster.startAll();
            cluster.initialize();
            Path data = cluster.configs.get(0).node().dataDirectory();
            Path backup = directory.resolve("backup");
            cluster.leader().close();
            copy(data, backup);
            cluster.startAll();
            assertThat(commit(cluster, begin(cluster))).isEqualTo(Outcome.COMMITTED);
            cluster.leader().close();

            restoreLikeRsync(backup, data);

            assertThatThrownBy(cluster::startAll)
                    .isInstanceOf(NodeStartException.class)
                    .hasMessageContainingAll(data.toString(), "is a copy");
        }
    }

    /**
     * Restores a day-old backup as {@code rsync --delete} does: replaces the files that differ and preserves their
     * times.
     */
    private static void restoreLikeRsync(Path backup, Path data) throws IOException {
        try (Stream<Path> tree = Files.walk(data)) {
            for (Path path : tree.filter(Files::isRegularFile).toList()) {
                if (!Files.exists(backup.resolve(data.relativize(path).toString()))) {
                    Files.delete(path);
                }
            }
        }
        try (Stream<Path> tree = Files.walk(backup)) {
            for (Path path : tree.filter(Files::isRegularFile).toList()) {
                Path present = data.resolve(backup.relativize(path).toString());
                if (!Files.exists(present) || Files.mismatch(path, present) >= 0) {
                    Files.setLastModifiedTime(path, FileTime.from(Instant.now().minus(Duration.ofDays(1))));
                    Files.move(path, present, StandardCopyOption.REPLACE_EXISTING);
                }
            }
        }
    }

    private static void kill(InProcessNodes cluster, NodeConfig node) {
        Objects.requireNonNull(cluster.nodes.get(node.node().id())).kill();
    }

    private static void copy(Path from, Path to) throws IOException {
        try (Stream<Path> tree = Files.walk(from)) {
            for (Path path : tree.toList()) {
                Files.copy(path, to.resolve(from.relativize(path).toString()));
            }
        }
    }
}
