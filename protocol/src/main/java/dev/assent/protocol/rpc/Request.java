package dev.assent.protocol.rpc;

import dev.assent.api.BranchId;
import dev.assent.api.TransactionId;
import dev.assent.protocol.AbortCause;
import dev.assent.protocol.CallCounts;
import java.util.Optional;

/**
 * A request from an initiator or an operator to a shard. Every request receives an {@link Answer} and is safe to
 * repeat.
 */
public sealed interface Request {
    /**
     * Opens a transaction.
     *
     * @param xid an ID from a leased range, or empty to let the leader assign one
     * @param timeoutNanos the time until the transaction aborts automatically; 0 means the cluster's default
     */
    record Begin(Optional<TransactionId> xid, long timeoutNanos) implements Request {}

    /**
     * Requests the commit.
     *
     * @param callCounts the initiator's call counts
     * @param protocol the commit protocol; the first request that arrives determines it
     */
    record Commit(TransactionId xid, AnswerMode mode, CallCounts callCounts, ProtocolKind protocol)
            implements Request, TransactionMessage {
        /** Creates a request for two-phase commit. */
        public Commit(TransactionId xid, AnswerMode mode, CallCounts callCounts) {
            this(xid, mode, callCounts, ProtocolKind.TWO_PHASE);
        }
    }

    /**
     * Requests the rollback.
     *
     * @param cause the cause, so that every waiting caller receives the first one
     */
    record Rollback(TransactionId xid, AbortCause cause) implements Request, TransactionMessage {}

    /** Queries the outcome of a transaction. If the leader has not seen the transaction yet, the query aborts it. */
    record OutcomeQuery(TransactionId xid) implements Request, TransactionMessage {}

    /** Does nothing. It carries the audit record of an action that the shard does not perform itself. */
    record Audit() implements Request {}

    /** The maximum length of an operator's identity, in characters. */
    int MAX_OPERATOR_LENGTH = 255;

    /** The maximum length of an operator's reason, in characters. */
    int MAX_REASON_LENGTH = 500;

    /**
     * An operator asks the leader to resend the decision to the branches immediately, regardless of the current
     * backoff.
     */
    record Retry(TransactionId xid) implements Request, TransactionMessage {}

    /**
     * An operator stops the wait for a branch.
     *
     * @param operator the operator's identity
     * @param reason a human-readable reason
     */
    record Abandon(TransactionId xid, BranchId branch, String operator, String reason)
            implements Request, BranchMessage {
        public Abandon {
            checkLengths(operator, reason);
        }
    }

    /**
     * An operator resolves a heuristic, or acknowledges on behalf of an abandoned branch.
     *
     * @param operator the operator's identity
     * @param reason a human-readable reason
     */
    record Settle(TransactionId xid, BranchId branch, String operator, String reason)
            implements Request, BranchMessage {
        public Settle {
            checkLengths(operator, reason);
        }
    }

    private static void checkLengths(String operator, String reason) {
        if (operator.length() > MAX_OPERATOR_LENGTH) {
            throw new IllegalArgumentException("operator's name is longer than " + MAX_OPERATOR_LENGTH + " characters");
        }
        if (reason.length() > MAX_REASON_LENGTH) {
            throw new IllegalArgumentException("reason is longer than " + MAX_REASON_LENGTH + " characters");
        }
    }
}
