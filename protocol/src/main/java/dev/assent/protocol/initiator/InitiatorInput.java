package dev.assent.protocol.initiator;

import dev.assent.api.TransactionId;
import dev.assent.protocol.AbortCause;
import dev.assent.protocol.CallCounts;
import dev.assent.protocol.rpc.Answer;
import dev.assent.protocol.rpc.AnswerMode;
import dev.assent.protocol.rpc.Command;
import dev.assent.protocol.rpc.ProtocolKind;

/** An event for an {@link InitiatorCore}. */
public sealed interface InitiatorInput {
    /**
     * The application begins a transaction.
     *
     * @param token identifies the caller, which receives {@code Begun} or {@code BeginFailed}
     * @param timeoutNanos the transaction's timeout
     * @param maxWaitNanos how long the caller waits if no xid is available
     * @param isNested whether another transaction waits for this one, which therefore must not wait for a drain
     */
    record BeginRequested(long token, long timeoutNanos, long maxWaitNanos, boolean isNested)
            implements InitiatorInput {
        /** Creates the input for a transaction that is not nested. */
        public BeginRequested(long token, long timeoutNanos, long maxWaitNanos) {
            this(token, timeoutNanos, maxWaitNanos, false);
        }
    }

    /**
     * Other code now knows the xid and may use, log or propagate it, so the xid can no longer be replaced. The
     * coordinator may learn of it at any later time.
     */
    record XidExposed(TransactionId xid) implements InitiatorInput {}

    /** The application requests the commit. */
    record CommitRequested(TransactionId xid, AnswerMode mode, CallCounts callCounts, ProtocolKind protocol)
            implements InitiatorInput {
        /** Creates the input for two-phase commit. */
        public CommitRequested(TransactionId xid, AnswerMode mode, CallCounts callCounts) {
            this(xid, mode, callCounts, ProtocolKind.TWO_PHASE);
        }
    }

    /** The application requests the rollback. */
    record RollbackRequested(TransactionId xid, AbortCause cause) implements InitiatorInput {}

    /**
     * The application queries the outcome of any transaction. If this instance has requested its commit or rollback,
     * the answer to that request also answers the query.
     */
    record OutcomeRequested(TransactionId xid) implements InitiatorInput {}

    /** An ID range lease arrived. */
    record Leased(int shard, Command.Lease lease) implements InitiatorInput {}

    /** The shard's leader paused or resumed new transactions. */
    record DrainAnnounced(int shard, Command.Draining message) implements InitiatorInput {}

    /** An answer arrived. */
    record Answered(long number, Answer answer) implements InitiatorInput {}

    /** The shard's leader is ready in this term and reachable. Also delivered when a session to the leader reopens. */
    record LeaderReady(int shard, long term) implements InitiatorInput {}

    /** The time reached {@code InitiatorCore.nextDeadlineNanos()}. */
    record Tick() implements InitiatorInput {}
}
