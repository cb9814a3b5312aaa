package dev.assent.protocol.rpc;

import dev.assent.api.BranchId;
import dev.assent.api.TransactionId;
import dev.assent.protocol.AbortCause;
import java.util.List;

/** The coordinator's response to a {@link Request} from an initiator or an operator. */
public sealed interface Answer {
    /**
     * The transaction is open.
     *
     * @param token the join token if the leader chose the ID and uses TLS; otherwise 0
     */
    record Begun(TransactionId xid, long timeoutNanos, long token) implements Answer {
        public Begun(TransactionId xid, long timeoutNanos) {
            this(xid, timeoutNanos, 0);
        }

        /** Omits the token. */
        @Override
        public String toString() {
            return "Begun[xid=" + xid + ", timeoutNanos=" + timeoutNanos + "]";
        }
    }

    /**
     * The transaction committed. This result is final.
     *
     * @param unacknowledged the branches that have not yet acknowledged the commit
     */
    record Committed(List<BranchId> unacknowledged) implements Answer {
        public Committed {
            unacknowledged = List.copyOf(unacknowledged);
        }
    }

    /** The transaction aborted. This result is final. */
    record Aborted(AbortCause cause) implements Answer {}

    /** The transaction is not decided yet. Repeat the request. */
    record Pending() implements Answer {}

    /** The branches are known to differ, because the listed branches were completed heuristically. */
    record Mixed(List<BranchId> branches) implements Answer {
        public Mixed {
            branches = List.copyOf(branches);
        }
    }

    /** An operator abandoned the listed branches and has not settled them. */
    record Hazard(List<BranchId> branches) implements Answer {
        public Hazard {
            branches = List.copyOf(branches);
        }
    }

    /** The coordinator no longer retains the outcome. */
    record OutcomeExpired() implements Answer {}

    /** The operator's request succeeded. */
    record Done() implements Answer {}

    /**
     * The coordinator refused the request.
     *
     * @param reason the stable reason code
     * @param leaderTerm for {@code NOT_LEADER}, the term that this node knows; otherwise 0
     * @param detail human-readable detail
     */
    record Refused(Reason reason, long leaderTerm, String detail) implements Answer {}

    /** The reason for a refusal. The names are stable and part of the wire contract. */
    enum Reason {
        NOT_LEADER,
        FOREIGN,
        WRONG_SHARD,
        INVALID,
        /** The caller neither owns the transaction nor has the required role. */
        DENIED,
        /** The begin request uses a sequence number that was used before. */
        STALE_BEGIN,
        /** The shard has reached its limit of open transactions. */
        TOO_MANY_TRANSACTIONS,
        /** The leader begins no transactions, because it is about to transfer its leadership. */
        DRAINING,
        /** The operator's request does not apply to the current state of the transaction. */
        NOT_APPLICABLE
    }
}
