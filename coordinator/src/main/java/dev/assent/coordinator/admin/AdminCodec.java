package dev.assent.coordinator.admin;

import dev.assent.coordinator.config.Member;
import dev.assent.protocol.coordinator.NodeId;
import dev.assent.protocol.fault.ActiveFault;
import java.util.List;
import java.util.Optional;

/** Converts between the admin API's protobuf messages and value types, and rejects malformed input. Stateless. */
public final class AdminCodec {
    private AdminCodec() {}

    public static dev.assent.proto.v1.ClusterPlan write(ClusterPlan plan) {
        dev.assent.proto.v1.ClusterPlan.Builder builder = dev.assent.proto.v1.ClusterPlan.newBuilder()
                .setName(plan.name())
                .setShards(plan.shards());
        plan.members().forEach(member -> builder.addMembers(write(member)));
        return builder.build();
    }

    public static dev.assent.proto.v1.Member write(Member member) {
        return dev.assent.proto.v1.Member.newBuilder()
                .setId(member.id().value())
                .setHost(member.host())
                .setClientPort(member.clientPort())
                .setRaftPort(member.raftPort())
                .build();
    }

    public static dev.assent.proto.v1.ClusterIdentity write(ClusterIdentity identity) {
        return dev.assent.proto.v1.ClusterIdentity.newBuilder()
                .setPlan(write(identity.plan()))
                .setIncarnation(identity.incarnation())
                .build();
    }

    public static dev.assent.proto.v1.ShardStatus write(ShardStatus status) {
        dev.assent.proto.v1.ShardStatus.Builder builder = dev.assent.proto.v1.ShardStatus.newBuilder()
                .setShard(status.shard())
                .setLeader(status.leadership().leader().map(NodeId::value).orElse(""))
                .setReady(status.leadership().isReady())
                .setTerm(status.leadership().term())
                .setAppliedIndex(Math.max(0, status.progress().appliedIndex()))
                .setCommitIndex(Math.max(0, status.progress().commitIndex()))
                .setLogBytes(status.disk().logBytes())
                .setSnapshotBytes(status.disk().snapshotBytes())
                .setForcedWrites(status.disk().forcedWrites())
                .setStalledWrite(status.health().stalledWrite());
        status.health().stalledMembers().forEach(member -> builder.addStalledMembers(member.value()));
        status.members()
                .forEach(member -> builder.addMembers(dev.assent.proto.v1.ShardMember.newBuilder()
                        .setId(member.id().value())
                        .setClientAddress(member.clientAddress())
                        .setRaftAddress(member.raftAddress())));
        return builder.build();
    }

    public static dev.assent.proto.v1.NodeCounts write(NodeCounts counts) {
        return dev.assent.proto.v1.NodeCounts.newBuilder()
                .setEntries(counts.entries())
                .setRecords(counts.records())
                .setForcedWrites(counts.forcedWrites())
                .build();
    }

    public static dev.assent.proto.v1.Fault write(ActiveFault fault) {
        return dev.assent.proto.v1.Fault.newBuilder()
                .setId(fault.id())
                .setRule(fault.rule())
                .setStrikes(fault.strikes())
                .build();
    }

    public static dev.assent.proto.v1.InitState write(InitState state) {
        return switch (state) {
            case EMPTY -> dev.assent.proto.v1.InitState.EMPTY;
            case PLEDGED -> dev.assent.proto.v1.InitState.PLEDGED;
            case INITIALIZED -> dev.assent.proto.v1.InitState.INITIALIZED;
        };
    }

    /**
     * Decodes a plan.
     *
     * @throws IllegalArgumentException if a value is out of range
     */
    public static ClusterPlan read(dev.assent.proto.v1.ClusterPlan plan) {
        return new ClusterPlan(
                plan.getName(),
                plan.getShards(),
                plan.getMembersList().stream().map(AdminCodec::read).toList());
    }

    public static ClusterIdentity read(dev.assent.proto.v1.ClusterIdentity identity) {
        return new ClusterIdentity(read(identity.getPlan()), identity.getIncarnation());
    }

    public static InitState read(dev.assent.proto.v1.InitState state) {
        return switch (state) {
            case EMPTY -> InitState.EMPTY;
            case PLEDGED -> InitState.PLEDGED;
            case INITIALIZED -> InitState.INITIALIZED;
            default -> throw new IllegalArgumentException("unknown initialization state: " + state);
        };
    }

    public static ShardStatus read(dev.assent.proto.v1.ShardStatus status) {
        Optional<NodeId> leader =
                status.getLeader().isEmpty() ? Optional.empty() : Optional.of(new NodeId(status.getLeader()));
        return new ShardStatus(
                status.getShard(),
                new ShardStatus.Leadership(leader, status.getTerm(), status.getReady()),
                new ShardStatus.Progress(status.getCommitIndex(), status.getAppliedIndex()),
                new ShardStatus.Disk(status.getLogBytes(), status.getSnapshotBytes(), status.getForcedWrites()),
                status.getMembersList().stream()
                        .map(member -> new ShardMember(
                                new NodeId(member.getId()), member.getClientAddress(), member.getRaftAddress()))
                        .toList(),
                new ShardStatus.Health(
                        status.getStalledWrite(),
                        status.getStalledMembersList().stream().map(NodeId::new).toList()));
    }

    public static NodeCounts read(dev.assent.proto.v1.NodeCounts counts) {
        return new NodeCounts(counts.getEntries(), counts.getRecords(), counts.getForcedWrites());
    }

    public static ActiveFault read(dev.assent.proto.v1.Fault fault) {
        return new ActiveFault(fault.getId(), fault.getRule(), fault.getStrikes());
    }

    public static List<ProcessFaults> read(List<dev.assent.proto.v1.ProcessFaults> processes) {
        return processes.stream()
                .map(process -> new ProcessFaults(
                        process.getProcess(),
                        process.getService(),
                        process.getFaultsList().stream().map(AdminCodec::read).toList(),
                        process.getRefusal()))
                .toList();
    }

    public static Member read(dev.assent.proto.v1.Member member) {
        return new Member(new NodeId(member.getId()), member.getHost(), member.getClientPort(), member.getRaftPort());
    }
}
