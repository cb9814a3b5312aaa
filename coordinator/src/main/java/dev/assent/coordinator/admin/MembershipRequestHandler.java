package dev.assent.coordinator.admin;

import dev.assent.coordinator.config.Member;
import dev.assent.coordinator.replication.ChangeRefusedException;
import dev.assent.coordinator.replication.ChangeRefusedException.Reason;
import dev.assent.proto.v1.ChangeMembersRequest;
import dev.assent.protocol.access.AuditedAction;
import dev.assent.protocol.coordinator.NodeId;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Supplier;

/** Handles the admin calls that change members and leaders. Non-blocking. */
final class MembershipRequestHandler {

    private final AdminApi.Auditor auditor;
    private final NodeControl control;

    MembershipRequestHandler(AdminApi.Auditor auditor, NodeControl control) {
        this.auditor = auditor;
        this.control = control;
    }

    /**
     * Adds or removes a member.
     *
     * @return whether the membership changed; fails with a {@link StatusRuntimeException}
     */
    CompletableFuture<Boolean> change(ChangeMembersRequest request) {
        int shard = shard(request.getShard());
        return switch (request.getChangeCase()) {
            case ADD -> {
                Member added = valid(() -> AdminCodec.read(request.getAdd()));
                yield audited(
                        shard,
                        "add-member",
                        added.id() + " at " + added.raftAddress(),
                        () -> control.addMember(shard, added));
            }
            case REMOVE -> {
                NodeId removed = valid(() -> new NodeId(request.getRemove()));
                yield audited(shard, "remove-member", removed.value(), () -> control.removeMember(shard, removed));
            }
            case CHANGE_NOT_SET -> throw invalid("the request specifies no change");
        };
    }

    /**
     * Transfers a leadership.
     *
     * @return the number of transactions that outlasted the drain and abort; fails with a {@link StatusRuntimeException}
     */
    CompletableFuture<Integer> transfer(int requestedShard, String requestedNode) {
        int shard = shard(requestedShard);
        NodeId to = valid(() -> new NodeId(requestedNode));
        return audited(shard, "transfer", to.value(), () -> control.transferLeadership(shard, to));
    }

    /**
     * Returns all current and former members.
     *
     * @throws StatusRuntimeException while the node is opening its logs
     */
    Set<NodeId> knownMembers() {
        return control.knownMembers()
                .orElseThrow(() -> AdminErrors.failure(
                        Status.Code.UNAVAILABLE,
                        "OPENING",
                        "the node is opening its logs or waits for its peers, see its log"));
    }

    private int shard(int asked) {
        if (control.identity().isEmpty()) {
            throw AdminErrors.refused("NOT_INITIALIZED", "the node is not part of a cluster yet");
        }
        // Throws until the logs are open and changes are possible.
        knownMembers();
        int shards = control.identity().get().plan().shards();
        if (asked < 0 || asked >= shards) {
            throw invalid("shard must be 0 to " + (shards - 1) + ", not " + Integer.toUnsignedString(asked));
        }
        return asked;
    }

    /** Logs the action first. Afterwards, this node may no longer lead the shard. */
    private <T> CompletableFuture<T> audited(
            int shard, String action, String node, Supplier<CompletableFuture<T>> change) {
        return auditor.audit(shard, new AuditedAction(action, "shard " + shard + " " + node, ""))
                .thenCompose(logged -> outcome(change.get()));
    }

    private static <T> CompletableFuture<T> outcome(CompletableFuture<T> change) {
        return change.exceptionallyCompose(failure -> CompletableFuture.failedFuture(error(failure)));
    }

    private static Throwable error(Throwable failure) {
        Throwable cause =
                failure instanceof CompletionException && failure.getCause() != null ? failure.getCause() : failure;
        return cause instanceof ChangeRefusedException refused
                ? AdminErrors.failure(
                        code(refused.reason()), refused.reason().name(), String.valueOf(refused.getMessage()))
                : cause;
    }

    private static Status.Code code(Reason reason) {
        return switch (reason) {
            case NOT_LEADER, CHANGE_UNDER_WAY -> Status.Code.UNAVAILABLE;
            case NOT_DONE -> Status.Code.DEADLINE_EXCEEDED;
            case ID_SPENT, CLASH, NOT_A_MEMBER, LEADS, QUORUM_AT_RISK -> Status.Code.FAILED_PRECONDITION;
        };
    }

    private interface Reading<T> {
        T read();
    }

    private static <T> T valid(Reading<T> reading) {
        try {
            return reading.read();
        } catch (IllegalArgumentException e) {
            throw invalid(String.valueOf(e.getMessage()));
        }
    }

    private static StatusRuntimeException invalid(String problem) {
        return AdminErrors.failure(Status.Code.INVALID_ARGUMENT, "INVALID", problem);
    }
}
