package dev.assent.coordinator.admin;

import dev.assent.api.ClusterId;
import dev.assent.coordinator.config.NodeConfig;
import dev.assent.coordinator.replication.storage.ReplicationException;
import dev.assent.coordinator.util.BuildInfo;
import dev.assent.proto.v1.AddFaultRequest;
import dev.assent.proto.v1.AddFaultResponse;
import dev.assent.proto.v1.AdminServiceGrpc;
import dev.assent.proto.v1.ChangeMembersRequest;
import dev.assent.proto.v1.ChangeMembersResponse;
import dev.assent.proto.v1.ClearFaultsRequest;
import dev.assent.proto.v1.ClearFaultsResponse;
import dev.assent.proto.v1.CompleteInitRequest;
import dev.assent.proto.v1.CompleteInitResponse;
import dev.assent.proto.v1.GetLogsOfRequest;
import dev.assent.proto.v1.GetLogsOfResponse;
import dev.assent.proto.v1.GetNodeRequest;
import dev.assent.proto.v1.GetNodeResponse;
import dev.assent.proto.v1.GetStatusRequest;
import dev.assent.proto.v1.GetStatusResponse;
import dev.assent.proto.v1.JoinClusterRequest;
import dev.assent.proto.v1.JoinClusterResponse;
import dev.assent.proto.v1.ListFaultsRequest;
import dev.assent.proto.v1.ListFaultsResponse;
import dev.assent.proto.v1.LogExtent;
import dev.assent.proto.v1.PledgeInitRequest;
import dev.assent.proto.v1.PledgeInitResponse;
import dev.assent.proto.v1.TransferLeadershipRequest;
import dev.assent.proto.v1.TransferLeadershipResponse;
import dev.assent.protocol.access.AuditedAction;
import dev.assent.protocol.coordinator.NodeId;
import io.grpc.BindableService;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The node's admin gRPC service, available even before initialization. Thread-safe. Initialization calls block on disk
 * writes, so do not run this service on an event loop.
 */
public final class AdminApi extends AdminServiceGrpc.AdminServiceImplBase {
    private static final Logger LOG = LoggerFactory.getLogger(AdminApi.class);

    private final NodeConfig config;
    private final NodeControl control;
    private final MembershipRequestHandler membership;
    private final FaultRequestHandler faults;
    private final InitPledge pledge;
    private final WipeProbe wiped;
    private final Object initLock = new Object();

    /**
     * Creates the service and deletes a pledge file that a crash left behind after initialization.
     *
     * @throws IOException if the file cannot be deleted
     */
    public AdminApi(NodeConfig config, NodeControl control, WipeProbe wiped, Auditor auditor) throws IOException {
        this.config = config;
        this.control = control;
        this.wiped = wiped;
        this.membership = new MembershipRequestHandler(auditor, control);
        this.faults = new FaultRequestHandler(config.node().id(), control);
        this.pledge = new InitPledge(config.node().dataDirectory());
        if (control.identity().isPresent()) {
            pledge.remove();
        }
    }

    @Override
    public void getNode(GetNodeRequest request, StreamObserver<GetNodeResponse> reply) {
        answer(reply, () -> {
            Optional<ClusterIdentity> initialized = control.identity();
            Set<NodeId> known = membership.knownMembers();
            Optional<ClusterIdentity> identity = initialized.isPresent() ? initialized : readPledge();
            InitState state = initialized.isPresent() ? InitState.INITIALIZED : InitState.EMPTY;
            if (initialized.isEmpty() && identity.isPresent()) {
                state = InitState.PLEDGED;
            }
            GetNodeResponse.Builder node = GetNodeResponse.newBuilder()
                    .setNodeId(config.node().id().value())
                    .setSoftware(BuildInfo.VERSION)
                    .setDevelopment(config.cluster().development())
                    .setState(AdminCodec.write(state))
                    .setConfigured(AdminCodec.write(ClusterPlan.of(config.cluster())));
            identity.ifPresent(clusterIdentity -> node.setIdentity(AdminCodec.write(clusterIdentity)));
            known.forEach(member -> node.addKnownMembers(member.value()));
            return node.build();
        });
    }

    @Override
    public void getLogsOf(GetLogsOfRequest request, StreamObserver<GetLogsOfResponse> reply) {
        answer(reply, () -> {
            NodeId member = readMember(request);
            ClusterId own = control.identity()
                    .orElseThrow(() -> AdminErrors.refused("NOT_INITIALIZED", "the node is not part of a cluster yet"))
                    .id();
            if (!own.toString().equals(request.getCluster())) {
                throw AdminErrors.refused("OTHER_CLUSTER", "the node belongs to " + own);
            }
            GetLogsOfResponse.Builder known = GetLogsOfResponse.newBuilder().setServing(control.isUpToDate());
            store(() -> control.watermarksOf(member)
                    .forEach((shard, index) ->
                            known.addLogs(LogExtent.newBuilder().setShard(shard).setIndex(index))));
            return known.build();
        });
    }

    @Override
    public void pledgeInit(PledgeInitRequest request, StreamObserver<PledgeInitResponse> reply) {
        answer(reply, () -> {
            ClusterIdentity requested = read(request.getIdentity());
            synchronized (initLock) {
                if (isInitializedAs(requested)) {
                    return PledgeInitResponse.getDefaultInstance();
                }
                Optional<ClusterIdentity> pledged = readPledge();
                if (pledged.isPresent() && !pledged.get().equals(requested)) {
                    throw AdminErrors.refused(
                            "OTHER_CLUSTER",
                            "the node is pledged to " + pledged.get().id());
                }
                if (pledged.isEmpty()) {
                    refuseWiped();
                }
                store(() -> pledge.write(requested));
            }
            LOG.info("Pledged to a cluster initialization: cluster={}", requested.id());
            return PledgeInitResponse.getDefaultInstance();
        });
    }

    @Override
    public void completeInit(CompleteInitRequest request, StreamObserver<CompleteInitResponse> reply) {
        try {
            answer(reply, () -> {
                ClusterIdentity requested = read(request.getIdentity());
                synchronized (initLock) {
                    if (isInitializedAs(requested)) {
                        return CompleteInitResponse.getDefaultInstance();
                    }
                    Optional<ClusterIdentity> pledged = readPledge();
                    if (pledged.isEmpty() || !pledged.get().id().equals(requested.id())) {
                        throw AdminErrors.refused("NOT_PLEDGED", "the node is not pledged to " + requested.id());
                    }
                    enter(() -> control.initialize(pledged.get()));
                    store(pledge::remove);
                }
                LOG.info("Node is initialized: cluster={}", requested.id());
                return CompleteInitResponse.getDefaultInstance();
            });
        } finally {
            control.stopIfStartFailed();
        }
    }

    @Override
    public void joinCluster(JoinClusterRequest request, StreamObserver<JoinClusterResponse> reply) {
        try {
            answer(reply, () -> {
                ClusterIdentity requested = read(request.getIdentity());
                synchronized (initLock) {
                    if (isInitializedAs(requested)) {
                        return JoinClusterResponse.getDefaultInstance();
                    }
                    if (readPledge().isPresent()) {
                        throw AdminErrors.refused("OTHER_CLUSTER", "the node is pledged to an initialization");
                    }
                    enter(() -> control.join(requested));
                }
                LOG.info("Node joined a cluster: cluster={}", requested.id());
                return JoinClusterResponse.getDefaultInstance();
            });
        } finally {
            control.stopIfStartFailed();
        }
    }

    @Override
    public void changeMembers(ChangeMembersRequest request, StreamObserver<ChangeMembersResponse> reply) {
        answerAsync(
                reply,
                () -> membership
                        .change(request)
                        .thenApply(changed -> ChangeMembersResponse.newBuilder()
                                .setChanged(changed)
                                .build()));
    }

    @Override
    public void transferLeadership(
            TransferLeadershipRequest request, StreamObserver<TransferLeadershipResponse> reply) {
        answerAsync(
                reply,
                () -> membership
                        .transfer(request.getShard(), request.getTo())
                        .thenApply(aborted -> TransferLeadershipResponse.newBuilder()
                                .setAborted(aborted)
                                .build()));
    }

    @Override
    public void getStatus(GetStatusRequest request, StreamObserver<GetStatusResponse> reply) {
        answer(reply, () -> {
            ClusterIdentity identity = control.identity()
                    .orElseThrow(() -> AdminErrors.refused("NOT_INITIALIZED", "the node is not part of a cluster yet"));
            GetStatusResponse.Builder status = GetStatusResponse.newBuilder()
                    .setNodeId(config.node().id().value())
                    .setSoftware(BuildInfo.VERSION)
                    .setDevelopment(config.cluster().development())
                    .setIdentity(AdminCodec.write(identity))
                    .setCounts(AdminCodec.write(control.counts()));
            control.shards().forEach(shard -> status.addShards(AdminCodec.write(shard)));
            control.faults()
                    .ifPresent(active -> active.all().forEach(each -> status.addFaults(AdminCodec.write(each))));
            return status.build();
        });
    }

    @Override
    public void addFault(AddFaultRequest request, StreamObserver<AddFaultResponse> reply) {
        answerAsync(reply, () -> faults.add(request));
    }

    @Override
    public void listFaults(ListFaultsRequest request, StreamObserver<ListFaultsResponse> reply) {
        answerAsync(reply, () -> faults.list(request));
    }

    @Override
    public void clearFaults(ClearFaultsRequest request, StreamObserver<ClearFaultsResponse> reply) {
        answerAsync(reply, () -> faults.clear(request));
    }

    /** Returns the service that forwards fault commands to participants. Register it on the same server. */
    public BindableService serviceFaults() {
        return faults.services();
    }

    /**
     * Refuses a pledge from a wiped node. All members pledge before any is initialized, but this request may be
     * delayed. Another run may have initialized this node since, and the node may have voted and then lost its data.
     */
    private void refuseWiped() {
        try {
            wiped.check(config);
        } catch (ClusterRefusedException e) {
            throw AdminErrors.refused("WIPED", e.problem().what());
        } catch (IOException e) {
            throw storageFailed(e);
        }
    }

    private boolean isInitializedAs(ClusterIdentity requested) {
        Optional<ClusterIdentity> initialized = control.identity();
        // Compare only the cluster ID, because the members may have changed since initialization.
        if (initialized.isPresent() && !initialized.get().id().equals(requested.id())) {
            throw AdminErrors.refused(
                    "OTHER_CLUSTER", "the node belongs to " + initialized.get().id());
        }
        return initialized.isPresent();
    }

    private ClusterIdentity read(dev.assent.proto.v1.ClusterIdentity message) {
        ClusterIdentity identity;
        try {
            identity = AdminCodec.read(message);
        } catch (IllegalArgumentException e) {
            throw AdminErrors.failure(Status.Code.INVALID_ARGUMENT, "INVALID", String.valueOf(e.getMessage()));
        }
        if (identity.plan().member(config.node().id()).isEmpty()) {
            throw AdminErrors.refused("NOT_A_MEMBER", "node " + config.node().id() + " is not among the members");
        }
        return identity;
    }

    private static NodeId readMember(GetLogsOfRequest request) {
        try {
            return new NodeId(request.getNodeId());
        } catch (IllegalArgumentException e) {
            throw AdminErrors.failure(Status.Code.INVALID_ARGUMENT, "INVALID", String.valueOf(e.getMessage()));
        }
    }

    private Optional<ClusterIdentity> readPledge() {
        try {
            return pledge.read();
        } catch (IOException e) {
            throw storageFailed(e);
        }
    }

    private static void store(DiskStep step) {
        try {
            step.run();
        } catch (IOException | ReplicationException e) {
            throw storageFailed(e);
        }
    }

    private static void enter(EntryStep step) {
        try {
            step.run();
        } catch (ReplicationException e) {
            LOG.error("Could not start serving the cluster", e);
            throw AdminErrors.failure(Status.Code.INTERNAL, "CANNOT_SERVE", String.valueOf(e.getMessage()));
        }
    }

    private static <T> void answer(StreamObserver<T> reply, Call<T> call) {
        T response;
        try {
            response = call.run();
        } catch (RuntimeException e) {
            reply.onError(toStatus(e));
            return;
        }
        reply.onNext(response);
        reply.onCompleted();
    }

    /** Responds asynchronously, so that a slow operation does not block the admin thread. */
    private static <T> void answerAsync(StreamObserver<T> reply, Call<CompletableFuture<T>> call) {
        CompletableFuture<T> response;
        try {
            response = call.run();
        } catch (RuntimeException e) {
            reply.onError(toStatus(e));
            return;
        }
        response.whenComplete((value, failure) -> {
            if (failure == null) {
                reply.onNext(value);
                reply.onCompleted();
            } else {
                boolean isWrapped = failure instanceof CompletionException && failure.getCause() != null;
                reply.onError(toStatus(isWrapped ? failure.getCause() : failure));
            }
        });
    }

    private static StatusRuntimeException toStatus(@Nullable Throwable failure) {
        if (failure instanceof StatusRuntimeException status) {
            return status;
        }
        LOG.error("An admin call failed unexpectedly", failure);
        return AdminErrors.failure(Status.Code.INTERNAL, "BROKEN", "internal error; see the node's log");
    }

    private static StatusRuntimeException storageFailed(Exception e) {
        LOG.error("Could not read or write the data directory", e);
        return AdminErrors.failure(
                Status.Code.INTERNAL,
                "STORAGE_FAILED",
                "could not access the node's data directory: " + e.getMessage());
    }

    private interface Call<T> {
        T run();
    }

    /** Writes to the audit log of a shard. */
    public interface Auditor {
        /** Returns a future that completes once the current caller's action is durable. */
        CompletableFuture<Void> audit(int shard, AuditedAction action);
    }

    /** Checks that no peer knows this node as an initialized member. */
    public interface WipeProbe {
        void check(NodeConfig config) throws ClusterRefusedException, IOException;
    }

    private interface EntryStep {
        void run() throws ReplicationException;
    }

    private interface DiskStep {
        void run() throws IOException, ReplicationException;
    }
}
