package dev.assent.coordinator.api;

import com.google.protobuf.MessageLite;
import dev.assent.api.AbortReason;
import dev.assent.api.BranchId;
import dev.assent.api.ResourceName;
import dev.assent.api.TransactionId;
import dev.assent.proto.v1.AbandonRequest;
import dev.assent.proto.v1.BeginRequest;
import dev.assent.proto.v1.BranchCalls;
import dev.assent.proto.v1.CommitRequest;
import dev.assent.proto.v1.ListTransactionsRequest;
import dev.assent.proto.v1.RetryRequest;
import dev.assent.proto.v1.RollbackRequest;
import dev.assent.proto.v1.SettleRequest;
import dev.assent.protocol.AbortCause;
import dev.assent.protocol.CallCounts;
import dev.assent.protocol.access.AuditedAction;
import dev.assent.protocol.access.Identity;
import dev.assent.protocol.coordinator.TransactionFilter;
import dev.assent.protocol.rpc.AnswerMode;
import dev.assent.protocol.rpc.ProtocolKind;
import dev.assent.protocol.rpc.Request;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/** Converts gRPC requests to core requests. Each method throws {@link IllegalArgumentException} for invalid input. */
final class RequestMapper {
    private RequestMapper() {}

    static Request begin(BeginRequest request) {
        long millis = Integer.toUnsignedLong(request.getTimeoutMillis());
        return new Request.Begin(Optional.empty(), TimeUnit.MILLISECONDS.toNanos(millis));
    }

    static Request commit(TransactionId xid, CommitRequest request) {
        AnswerMode mode = switch (request.getMode()) {
            case ANSWER_MODE_UNSPECIFIED, AFTER_APPLY -> AnswerMode.AFTER_APPLY;
            case AFTER_DECISION -> AnswerMode.AFTER_DECISION;
            case UNRECOGNIZED -> throw new IllegalArgumentException("unknown answer mode " + request.getModeValue());
        };
        ProtocolKind protocol = switch (request.getProtocol()) {
            case COMMIT_PROTOCOL_UNSPECIFIED, TWO_PHASE -> ProtocolKind.TWO_PHASE;
            case THREE_PHASE -> ProtocolKind.THREE_PHASE;
            case UNRECOGNIZED ->
                throw new IllegalArgumentException("unknown commit protocol " + request.getProtocolValue());
        };
        CallCounts callCounts = request.hasSums() ? callCounts(request.getSums()) : CallCounts.NOT_COUNTED;
        return new Request.Commit(xid, mode, callCounts, protocol);
    }

    static Request rollback(TransactionId xid, RollbackRequest request, Identity caller) {
        AbortCause cause = request.getByOperator()
                ? AbortCause.of(AbortReason.OPERATOR, caller + ": " + required(request.getReason()))
                : AbortCause.of(AbortReason.ROLLED_BACK, request.getReason());
        return new Request.Rollback(xid, cause);
    }

    static Request abandon(TransactionId xid, AbandonRequest request, Identity caller) {
        return new Request.Abandon(
                xid, BranchId.parse(request.getBranch()), caller.name(), required(request.getReason()));
    }

    static Request settle(TransactionId xid, SettleRequest request, Identity caller) {
        return new Request.Settle(
                xid, BranchId.parse(request.getBranch()), caller.name(), required(request.getReason()));
    }

    private static String required(String reason) {
        if (reason.isBlank()) {
            throw new IllegalArgumentException("The reason is required, but 'reason' is empty.");
        }
        return reason;
    }

    /** Returns the audit entry for the request of an operator, or empty for any other request. */
    static Optional<AuditedAction> audit(MessageLite message) {
        if (message instanceof RollbackRequest it && it.getByOperator()) {
            return Optional.of(new AuditedAction("rollback", it.getXid(), it.getReason()));
        } else if (message instanceof RetryRequest it) {
            return Optional.of(new AuditedAction("retry", it.getXid(), it.getReason()));
        } else if (message instanceof AbandonRequest it) {
            return Optional.of(new AuditedAction("abandon", it.getXid() + " " + it.getBranch(), it.getReason()));
        } else if (message instanceof SettleRequest it) {
            return Optional.of(new AuditedAction("settle", it.getXid() + " " + it.getBranch(), it.getReason()));
        }
        return Optional.empty();
    }

    static TransactionFilter filter(ListTransactionsRequest request) {
        Optional<AbortReason> cause = Optional.empty();
        if (request.getCauseValue() != 0) {
            cause = Optional.of(AbortReason.valueOf(request.getCause().name()));
        }
        return new TransactionFilter(
                request.getState(),
                request.getOwner(),
                Optional.of(request.getResource())
                        .filter(name -> !name.isEmpty())
                        .map(ResourceName::new),
                TimeUnit.MILLISECONDS.toNanos(Integer.toUnsignedLong(request.getMinAgeMillis())),
                cause,
                Optional.of(request.getXid()).filter(xid -> !xid.isEmpty()).map(TransactionId::parse));
    }

    private static CallCounts callCounts(dev.assent.proto.v1.CallSums callCounts) {
        List<CallCounts.BranchCalls> branches = new ArrayList<>(callCounts.getBranchesCount());
        for (BranchCalls branch : callCounts.getBranchesList()) {
            branches.add(new CallCounts.BranchCalls(BranchId.parse(branch.getBranch()), branch.getCalls()));
        }
        return new CallCounts(branches, callCounts.getComplete());
    }
}
