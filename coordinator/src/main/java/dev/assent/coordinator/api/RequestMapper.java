package dev.assent.coordinator.api;

import dev.assent.api.AbortReason;
import dev.assent.api.BranchId;
import dev.assent.api.ResourceName;
import dev.assent.api.TransactionId;
import dev.assent.proto.v1.AbandonRequest;
import dev.assent.proto.v1.BeginRequest;
import dev.assent.proto.v1.BranchCalls;
import dev.assent.proto.v1.CommitRequest;
import dev.assent.proto.v1.ListTransactionsRequest;
import dev.assent.proto.v1.RollbackRequest;
import dev.assent.proto.v1.SettleRequest;
import dev.assent.protocol.AbortCause;
import dev.assent.protocol.CallCounts;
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

    static Request rollback(TransactionId xid, RollbackRequest request) {
        return new Request.Rollback(xid, AbortCause.of(AbortReason.ROLLED_BACK, request.getReason()));
    }

    static Request abandon(TransactionId xid, AbandonRequest request) {
        checkAuditFields(request.getOperator(), request.getReason());
        return new Request.Abandon(
                xid, BranchId.parse(request.getBranch()), request.getOperator(), request.getReason());
    }

    static Request settle(TransactionId xid, SettleRequest request) {
        checkAuditFields(request.getOperator(), request.getReason());
        return new Request.Settle(xid, BranchId.parse(request.getBranch()), request.getOperator(), request.getReason());
    }

    /** Validates the operator and the reason, which the audit trail needs. */
    private static void checkAuditFields(String operator, String reason) {
        if (operator.isBlank() || reason.isBlank()) {
            throw new IllegalArgumentException("The operator and the reason are required, but "
                    + (operator.isBlank() ? "'operator'" : "'reason'") + " is empty.");
        }
        if ((operator + reason).chars().anyMatch(Character::isISOControl)) {
            // Both values are logged, and a line break would allow log injection.
            throw new IllegalArgumentException(
                    "'operator' and 'reason' must each be one line without control characters.");
        }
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
