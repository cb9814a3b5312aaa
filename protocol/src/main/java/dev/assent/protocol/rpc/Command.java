package dev.assent.protocol.rpc;

import dev.assent.api.AbortReason;
import dev.assent.api.BranchId;
import dev.assent.api.TransactionId;
import dev.assent.protocol.threephase.AcceptorAddresses;
import dev.assent.protocol.threephase.AcceptorInput;
import java.util.List;

/** A one-way message from the coordinator to a participant instance. */
public sealed interface Command {
    /** Leases an ID range for new transactions. The instance must return the range within {@code leaseNanos}. */
    record Lease(IdRange idRange, long leaseNanos, JoinKey key) implements Command {
        /** Creates the lease of a node without TLS. */
        public Lease(IdRange idRange, long leaseNanos) {
            this(idRange, leaseNanos, JoinKey.NONE);
        }
    }

    /**
     * The leader pauses or resumes new transactions, because it is about to transfer its leadership. The response to a
     * pause is {@link Notice.DrainReported}.
     *
     * @param step grows with each pause and resumption within the term
     */
    record Draining(long term, long step, boolean isPaused) implements Command {}

    /** The branch is enlisted and may prepare. */
    record EnlistAcknowledged(TransactionId xid, BranchId branch) implements Command, BranchMessage {}

    /**
     * The coordinator refused to enlist the branch.
     *
     * @param refusal the reason; a branch that is already acknowledged ignores every reason except {@code ABORTED}
     */
    record EnlistRefused(TransactionId xid, BranchId branch, Refusal refusal) implements Command, BranchMessage {}

    /** Asks the branch to prepare and vote. */
    record Prepare(TransactionId xid, BranchId branch) implements Command, BranchMessage {}

    /** Commits a prepared branch. A branch that is still active ignores this command. */
    record CommitBranch(TransactionId xid, BranchId branch) implements Command, BranchMessage {}

    /** Rolls back a prepared or active branch. */
    record AbortBranch(TransactionId xid, BranchId branch) implements Command, BranchMessage {}

    /** Answers the decision query of an in-doubt branch. */
    record BranchAnswer(TransactionId xid, BranchId branch, Verdict verdict) implements Command, BranchMessage {}

    /** Answers a query about a commit marker or a final TCC fence row. */
    record RowAnswer(TransactionId xid, BranchId branch, RowVerdict verdict) implements Command, BranchMessage {}

    /**
     * Allows the branch to delete its commit marker. The transaction has ended, and the coordinator retains only its
     * outcome bit.
     */
    record Forget(TransactionId xid, BranchId branch) implements Command, BranchMessage {}

    /** A command that only the branches of a three-phase commit receive. */
    sealed interface ThreePhaseCommand extends Command {}

    /**
     * A message for the branch's acceptor. The response is {@link Notice.AcceptorAnswered}, or {@link Notice.Joined}
     * for a join.
     */
    record AskAcceptor(TransactionId xid, BranchId branch, AcceptorInput input) implements ThreePhaseCommand {}

    /**
     * Asks the branch to run the 3PC termination protocol and report the decision. Sent after a branch has started that
     * protocol.
     *
     * @param acceptors all branches, sorted
     * @param peers the current addresses of the branches. All of them may have moved since they joined, and could not
     *     otherwise find each other
     */
    record Terminate(TransactionId xid, BranchId branch, List<BranchId> acceptors, AcceptorAddresses peers)
            implements ThreePhaseCommand {
        public Terminate {
            acceptors = List.copyOf(acceptors);
        }

        /** Creates the command without peer addresses, which only the driver knows. */
        public Terminate(TransactionId xid, BranchId branch, List<BranchId> acceptors) {
            this(xid, branch, acceptors, AcceptorAddresses.UNKNOWN);
        }
    }

    /** The reason an enlistment was refused. */
    enum Refusal {
        /** The transaction is aborting or has aborted. The branch must roll back. */
        ABORTED,
        /** The transaction accepts no more branches, or has ended. */
        CLOSED,
        /** The transaction has reached the maximum number of branches. */
        TOO_MANY_BRANCHES,
        /** The coordinator has reached its limit of transactions and branches, in total or for this instance. */
        OVERLOADED,
        /** The branch belongs to another instance. */
        NOT_YOURS,
        /** The join token is missing or wrong. */
        DENIED,
        /** The shard never leased this sequence number. */
        INVALID,
        /** The node is not the leader of the xid's term, or is not ready. */
        NOT_LEADER,
        /** The xid belongs to another shard. */
        WRONG_SHARD,
        /** The xid belongs to another cluster, or to another incarnation of this cluster. */
        FOREIGN;

        /** Returns the reason code of a transaction that aborts because of this refusal. */
        public AbortReason abortReason() {
            return this == OVERLOADED ? AbortReason.OVERLOADED : AbortReason.CALL_FAILED;
        }
    }

    /** The answer to the decision query of an in-doubt branch. */
    enum Verdict {
        /** Commit the prepared branch. */
        COMMIT,
        /** Roll back the branch if it is still prepared or active. */
        ABORT,
        /** An operator abandoned the branch. */
        ABANDON,
        /** The transaction is not decided yet. Query again. */
        PENDING,
        /** The outcome is no longer retained. Stay in doubt and alert the operator. */
        EXPIRED,
        /** The xid belongs to another cluster or incarnation. Stay in doubt and alert the operator. */
        FOREIGN,
        /** The shard never leased this sequence number. Stay in doubt and alert the operator. */
        INVALID,
        /** The node is not the leader, or is not ready. Query another node. */
        NOT_LEADER,
        /** The xid belongs to another shard, which indicates a client bug. */
        WRONG_SHARD
    }

    /** The answer to a query about a commit marker or a final TCC fence row. */
    enum RowVerdict {
        /** Keep the row: the transaction has not ended. */
        LISTED,
        /** Delete the row. */
        ENDED,
        /** Keep the row: this leader knows of no decision. */
        PENDING,
        /** The transaction aborted, so the branch was committed heuristically. */
        ABORTED,
        /** The outcome is no longer retained. Delete the row and log the deletion. */
        EXPIRED,
        /** Keep the row: the xid belongs to another cluster or incarnation. */
        FOREIGN,
        /** The node is not the leader, or is not ready. Query another node. */
        NOT_LEADER
    }
}
