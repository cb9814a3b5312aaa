package dev.assent.cli.admin;

import static org.assertj.core.api.Assertions.assertThat;

import dev.assent.cli.Terminal;
import dev.assent.coordinator.admin.ClusterIdentity;
import dev.assent.coordinator.admin.ClusterPlan;
import dev.assent.coordinator.admin.InitState;
import dev.assent.coordinator.admin.NodeCounts;
import dev.assent.coordinator.admin.NodeStatus;
import dev.assent.coordinator.admin.NodeView;
import dev.assent.coordinator.admin.ShardMember;
import dev.assent.coordinator.admin.ShardStatus;
import dev.assent.coordinator.admin.client.ClusterSurvey;
import dev.assent.coordinator.admin.client.ClusterSurvey.NodeResponse;
import dev.assent.coordinator.config.Member;
import dev.assent.protocol.coordinator.NodeId;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

/**
 * Checks that {@code cluster status} shows each value of a replica in the correct column and under the correct JSON
 * key.
 */
class ClusterStatusReportTest {
    private static final NodeId FIRST = new NodeId("n1");
    private static final NodeId SECOND = new NodeId("n2");
    private static final ClusterPlan PLAN =
            new ClusterPlan("shop", 1, List.of(new Member(FIRST, "h1", 1, 2), new Member(SECOND, "h2", 1, 2)));

    private final ClusterStatusReport view = new ClusterStatusReport(
            new ClusterSurvey(List.of(
                    node(
                            FIRST,
                            new ShardStatus.Leadership(Optional.of(FIRST), 7, true),
                            new ShardStatus.Progress(120, 119),
                            new ShardStatus.Disk(3 << 20, 5 << 10, 41)),
                    node(
                            SECOND,
                            new ShardStatus.Leadership(Optional.of(FIRST), 6, false),
                            new ShardStatus.Progress(110, 100),
                            new ShardStatus.Disk(2 << 20, 0, 38)))),
            false);

    private static NodeResponse node(
            NodeId id, ShardStatus.Leadership leadership, ShardStatus.Progress progress, ShardStatus.Disk disk) {
        ClusterIdentity identity = new ClusterIdentity(PLAN, "aaaaaaaa");
        List<ShardMember> members =
                List.of(new ShardMember(FIRST, "h1:1", "h1:2"), new ShardMember(SECOND, "h2:1", "h2:2"));
        return new NodeResponse(
                PLAN.member(id).orElseThrow().clientAddress(),
                Optional.of(new NodeView(
                        id, InitState.INITIALIZED, Optional.of(identity), PLAN, false, Set.of(FIRST, SECOND))),
                Optional.of(new NodeStatus(
                        id,
                        "1.0",
                        false,
                        identity,
                        List.of(new ShardStatus(0, leadership, progress, disk, members)),
                        new NodeCounts(1, 2, 44),
                        List.of())),
                "");
    }

    @Test
    void tableHasTermProgressAndSizes() {
        assertThat(view.text(new Terminal(System.out, System.err, false, false)).lines())
                .contains(
                        "SHARD  NODE  ROLE      TERM  COMMITTED  APPLIED  BEHIND       LOG  SNAPSHOT",
                        "0      n1    leader       7        120      119       0  3.00 MiB  5.00 KiB",
                        "0      n2    follower     6        110      100      19  2.00 MiB       0 B");
    }

    @Test
    void jsonShowsEveryReplica() {
        assertThat(view.json().get("shards")).hasToString("""
            [{"shard":0,"leader":"n1","replicas":[\
            {"node":"n1","member":true,"answers":true,"term":7,"commitIndex":120,"appliedIndex":119,"behind":0,\
            "logBytes":3145728,"snapshotBytes":5120,"forcedWrites":41},\
            {"node":"n2","member":true,"answers":true,"term":6,"commitIndex":110,"appliedIndex":100,"behind":19,\
            "logBytes":2097152,"snapshotBytes":0,"forcedWrites":38}]}]\
            """);
    }
}
