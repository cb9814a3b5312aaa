package dev.assent.coordinator.admin.client;

import dev.assent.api.ClusterId;
import dev.assent.coordinator.admin.AdminCodec;
import dev.assent.coordinator.admin.ClusterIdentity;
import dev.assent.coordinator.admin.NodeStatus;
import dev.assent.coordinator.admin.NodeView;
import dev.assent.coordinator.admin.ProcessFaults;
import dev.assent.coordinator.config.Member;
import dev.assent.proto.v1.AddFaultRequest;
import dev.assent.proto.v1.AdminServiceGrpc;
import dev.assent.proto.v1.ChangeMembersRequest;
import dev.assent.proto.v1.ClearFaultsRequest;
import dev.assent.proto.v1.CompleteInitRequest;
import dev.assent.proto.v1.GetLogsOfRequest;
import dev.assent.proto.v1.GetLogsOfResponse;
import dev.assent.proto.v1.GetNodeRequest;
import dev.assent.proto.v1.GetNodeResponse;
import dev.assent.proto.v1.GetStatusRequest;
import dev.assent.proto.v1.GetStatusResponse;
import dev.assent.proto.v1.JoinClusterRequest;
import dev.assent.proto.v1.ListFaultsRequest;
import dev.assent.proto.v1.LogExtent;
import dev.assent.proto.v1.PledgeInitRequest;
import dev.assent.proto.v1.TransferLeadershipRequest;
import dev.assent.protocol.coordinator.NodeId;
import io.grpc.Channel;
import io.grpc.StatusRuntimeException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

/**
 * A blocking client for one node's admin API. Thread-safe. Each call throws {@link StatusRuntimeException} if the node
 * refuses or times out, and {@link IllegalArgumentException} if the response is invalid.
 */
public final class AdminClient {
    private final String address;
    private final Channel channel;
    private final Duration deadline;

    /**
     * Creates a client on a channel that the caller owns.
     *
     * @param address the node's {@code host:port}, for messages
     * @param deadline the timeout for each call
     */
    public AdminClient(String address, Channel channel, Duration deadline) {
        this.address = address;
        this.channel = channel;
        this.deadline = deadline;
    }

    /** Returns the node's address, for messages. */
    public String address() {
        return address;
    }

    /** Returns the node's identity and initialization state. */
    public NodeView node() {
        GetNodeResponse node = stub().getNode(GetNodeRequest.getDefaultInstance());
        Optional<ClusterIdentity> identity =
                node.hasIdentity() ? Optional.of(AdminCodec.read(node.getIdentity())) : Optional.empty();
        return new NodeView(
                new NodeId(node.getNodeId()),
                AdminCodec.read(node.getState()),
                identity,
                AdminCodec.read(node.getConfigured()),
                node.getDevelopment(),
                node.getKnownMembersList().stream().map(NodeId::new).collect(Collectors.toUnmodifiableSet()));
    }

    /** Returns this node's commit watermarks for another member. */
    StaleLogCheck.PeerWatermarks watermarksOf(NodeId member, ClusterId cluster) {
        GetLogsOfResponse known = stub().getLogsOf(GetLogsOfRequest.newBuilder()
                .setNodeId(member.value())
                .setCluster(cluster.toString())
                .build());
        return new StaleLogCheck.PeerWatermarks(
                known.getLogsList().stream().collect(Collectors.toMap(LogExtent::getShard, LogExtent::getIndex)),
                known.getServing());
    }

    /** Runs the first phase of initialization. Idempotent. */
    public void pledge(ClusterIdentity identity) {
        stub().pledgeInit(PledgeInitRequest.newBuilder()
                .setIdentity(AdminCodec.write(identity))
                .build());
    }

    /** Runs the second phase of initialization. Idempotent. */
    public void complete(ClusterIdentity identity) {
        stub().completeInit(CompleteInitRequest.newBuilder()
                .setIdentity(AdminCodec.write(identity))
                .build());
    }

    /** Assigns an empty node to an existing cluster. Idempotent. */
    public void join(ClusterIdentity identity) {
        stub().joinCluster(JoinClusterRequest.newBuilder()
                .setIdentity(AdminCodec.write(identity))
                .build());
    }

    /**
     * Adds a member to a shard that this node leads. Idempotent.
     *
     * @return whether the membership changed
     */
    public boolean addMember(int shard, Member added) {
        return stub().changeMembers(ChangeMembersRequest.newBuilder()
                        .setShard(shard)
                        .setAdd(AdminCodec.write(added))
                        .build())
                .getChanged();
    }

    /**
     * Removes a member from a shard that this node leads. Idempotent.
     *
     * @return whether the membership changed
     */
    public boolean removeMember(int shard, NodeId removed) {
        return stub().changeMembers(ChangeMembersRequest.newBuilder()
                        .setShard(shard)
                        .setRemove(removed.value())
                        .build())
                .getChanged();
    }

    /** Transfers the leadership of a shard from this node, and returns how many transactions that aborted. Idempotent. */
    public int transferLeadership(int shard, NodeId to) {
        return stub().transferLeadership(TransferLeadershipRequest.newBuilder()
                        .setShard(shard)
                        .setTo(to.value())
                        .build())
                .getAborted();
    }

    /** Returns the node's status. */
    public NodeStatus status() {
        GetStatusResponse status = stub().getStatus(GetStatusRequest.getDefaultInstance());
        return new NodeStatus(
                new NodeId(status.getNodeId()),
                status.getSoftware(),
                status.getDevelopment(),
                AdminCodec.read(status.getIdentity()),
                status.getShardsList().stream().map(AdminCodec::read).toList(),
                AdminCodec.read(status.getCounts()),
                status.getFaultsList().stream().map(AdminCodec::read).toList());
    }

    /**
     * Injects a fault into the node or its connected services, depending on the rule's fault point. Idempotent.
     *
     * @return the response of each process that received the rule
     */
    public List<ProcessFaults> addFault(String rule) {
        return AdminCodec.read(
                stub().addFault(AddFaultRequest.newBuilder().setRule(rule).build())
                        .getProcessesList());
    }

    /**
     * Lists the node's injected faults.
     *
     * @param alsoServices whether to include the connected services
     */
    public List<ProcessFaults> faults(boolean alsoServices) {
        return AdminCodec.read(stub().listFaults(
                        ListFaultsRequest.newBuilder().setServices(alsoServices).build())
                .getProcessesList());
    }

    /**
     * Clears injected faults. Idempotent.
     *
     * @param id the fault's ID, or empty for all faults
     * @param alsoServices whether to include the connected services
     * @return the cleared faults with their final trigger counts
     */
    public List<ProcessFaults> clearFaults(String id, boolean alsoServices) {
        return AdminCodec.read(stub().clearFaults(ClearFaultsRequest.newBuilder()
                        .setId(id)
                        .setServices(alsoServices)
                        .build())
                .getProcessesList());
    }

    private AdminServiceGrpc.AdminServiceBlockingStub stub() {
        return AdminServiceGrpc.newBlockingStub(channel).withDeadlineAfter(deadline.toNanos(), TimeUnit.NANOSECONDS);
    }
}
