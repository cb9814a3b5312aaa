package dev.assent.protocol.coordinator;

import static dev.assent.protocol.coordinator.TransactionStepContext.answer;
import static dev.assent.protocol.coordinator.TransactionStepContext.refuse;

import dev.assent.api.AbortReason;
import dev.assent.api.BranchId;
import dev.assent.api.InstanceId;
import dev.assent.api.TransactionId;
import dev.assent.protocol.coordinator.Effect.Send;
import dev.assent.protocol.rpc.Answer;
import dev.assent.protocol.rpc.Command.Refusal;
import dev.assent.protocol.rpc.Command.RowVerdict;
import dev.assent.protocol.rpc.Command.Verdict;
import java.util.List;

/** Answers messages about transactions that are not in the leader's memory, from their {@link LoggedStatus}. */
final class LoggedStatusAnswers {
    private LoggedStatusAnswers() {}

    static Send enlist(LoggedStatus status, InstanceId instance, TransactionId xid, BranchId branch) {
        Refusal refusal = switch (status) {
            case COMMITTING, ENDED, FORGOTTEN -> Refusal.CLOSED;
            case ABORTED_IN_EARLIER_TERM, ABORTED, UNOPENED -> Refusal.ABORTED;
            case NEVER_LEASED -> Refusal.INVALID;
        };
        return refuse(instance, xid, branch, refusal);
    }

    static List<Effect> vote(
            LoggedStatus status, boolean isInDecision, InstanceId instance, TransactionId xid, BranchId branch) {
        return switch (status) {
            case COMMITTING -> isInDecision ? List.of() : List.of(answer(instance, xid, branch, Verdict.ABORT));
            case ENDED -> List.of();
            case FORGOTTEN -> List.of(answer(instance, xid, branch, Verdict.EXPIRED));
            case ABORTED_IN_EARLIER_TERM, ABORTED, UNOPENED -> List.of(answer(instance, xid, branch, Verdict.ABORT));
            case NEVER_LEASED -> List.of(answer(instance, xid, branch, Verdict.INVALID));
        };
    }

    /**
     * Answers a decision query. A branch that queries an ended transaction lost its commit in a database restore or
     * failover.
     */
    static Send decisionQuery(
            LoggedStatus status, boolean isInDecision, InstanceId instance, TransactionId xid, BranchId branch) {
        Verdict verdict = switch (status) {
            case COMMITTING -> isInDecision ? Verdict.COMMIT : Verdict.ABORT;
            case ENDED -> Verdict.COMMIT;
            case FORGOTTEN -> Verdict.EXPIRED;
            case ABORTED_IN_EARLIER_TERM, ABORTED, UNOPENED -> Verdict.ABORT;
            case NEVER_LEASED -> Verdict.INVALID;
        };
        return answer(instance, xid, branch, verdict);
    }

    static RowVerdict row(LoggedStatus status) {
        return switch (status) {
            case COMMITTING -> RowVerdict.LISTED;
            case ENDED -> RowVerdict.ENDED;
            case FORGOTTEN -> RowVerdict.EXPIRED;
            case ABORTED_IN_EARLIER_TERM, ABORTED -> RowVerdict.ABORTED;
            // No branch can have committed under an unused xid. Keep the inconsistent row for an operator to inspect.
            case UNOPENED, NEVER_LEASED -> RowVerdict.PENDING;
        };
    }

    /** Answers a rollback request or an outcome query. Also answers a commit request, unless the status is UNOPENED. */
    static Answer outcome(LoggedStatus status, TransactionId xid, TransactionStepContext context) {
        return switch (status) {
            case COMMITTING, ENDED -> context.committed(xid, List.of());
            case FORGOTTEN -> context.heuristicOr(xid, new Answer.OutcomeExpired());
            case ABORTED_IN_EARLIER_TERM ->
                context.aborted(xid, context.history().causeOf(xid, AbortReason.LEADER_CHANGED));
            case ABORTED, UNOPENED -> context.aborted(xid, context.history().causeOf(xid, AbortReason.NOT_KNOWN));
            case NEVER_LEASED ->
                new Answer.Refused(
                        Answer.Reason.INVALID,
                        0,
                        "transaction " + xid + " does not exist: its sequence number was never leased");
        };
    }
}
