package dev.assent.coordinator;

import static org.assertj.core.api.Assertions.assertThat;

import dev.assent.api.ClusterId;
import dev.assent.coordinator.admin.NodeCounts;
import dev.assent.coordinator.admin.ShardStatus;
import dev.assent.coordinator.config.Member;
import dev.assent.coordinator.config.NodeConfig;
import dev.assent.coordinator.fault.NodeFaults;
import dev.assent.coordinator.replication.NodeMembership;
import dev.assent.coordinator.replication.storage.NodeIdentity;
import dev.assent.coordinator.replication.storage.NodeStorage;
import dev.assent.protocol.coordinator.NodeId;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LocalNodeControlTest {
    private static final NodeId SELF = new NodeId("n1");

    @TempDir
    private Path directory = Path.of("");

    @Test
    void membersAreUnknownWhileLogsAreOpening() throws Exception {
        List<Member> members = List.of(new Member(SELF, "127.0.0.1", 7_101, 8_101));
        try (NodeStorage storage = NodeStorage.open(directory)) {
            LocalNodeControl node = new LocalNodeControl(
                    NodeConfig.development("shop", SELF, members, directory), storage, new OpeningInternals());
            assertThat(node.knownMembers())
                    .as("before the initialization")
                    .hasValueSatisfying(known -> assertThat(known).isEmpty());
            storage.initialize(new NodeIdentity(
                    SELF, new ClusterId("shop", "aaaaaaaa"), 1, new TreeMap<>(Map.of(SELF, "127.0.0.1:8101"))));
            assertThat(node.identity()).isPresent();
            assertThat(node.knownMembers()).as("while the logs are opened").isEmpty();
        }
    }

    /** Simulates a node that is still opening its logs. */
    private static final class OpeningInternals implements LocalNodeControl.Internals {
        @Override
        public void serve(NodeStorage opened) {
            throw new AssertionError("not initialized here");
        }

        @Override
        public void fail(String why) {
            throw new AssertionError(why);
        }

        @Override
        public void recordCommitIndexes() {}

        @Override
        public boolean isUpToDate() {
            return false;
        }

        @Override
        public Optional<NodeMembership> membership() {
            return Optional.empty();
        }

        @Override
        public CompletableFuture<Integer> transfer(int shard, NodeId to) {
            throw new UnsupportedOperationException();
        }

        @Override
        public List<ShardStatus> shards() {
            return List.of();
        }

        @Override
        public Optional<NodeFaults> faults() {
            return Optional.empty();
        }

        @Override
        public NodeCounts counts() {
            return new NodeCounts(0, 0, 0);
        }
    }
}
