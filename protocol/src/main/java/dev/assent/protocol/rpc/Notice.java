package dev.assent.protocol.rpc;

import dev.assent.api.BranchId;
import dev.assent.api.TransactionId;
import dev.assent.protocol.Vote;
import dev.assent.protocol.threephase.AcceptorAnswer;

/** A one-way message from a participant instance to the leader of a shard. */
public sealed interface Notice {
    /** Requests an ID range for new transactions. The response is {@link Command.Lease}. */
    record IdRangeRequested() implements Notice {}

    /** Returns an ID range. The sequence numbers that the leader has not seen can no longer be used. */
    record IdRangeReturned(IdRange idRange) implements Notice {}

    /**
     * Responds to the pause of a {@link Command.Draining}.
     *
     * @param isBlocked true if a caller has waited too long and the leader should resume; false if the instance has no
     *     open transaction of the term, and begins none during this pause
     */
    record DrainReported(long term, long step, boolean isBlocked) implements Notice {}

    /**
     * Enlists a new branch. The response is {@link Command.EnlistAcknowledged} or {@link Command.EnlistRefused}.
     *
     * @param timeoutNanos the remaining timeout as the branch knows it, used if this message opens the transaction; 0
     *     means the cluster's default
     * @param token the transaction's join token; see {@link JoinKey}
     */
    record Enlist(TransactionId xid, BranchId branch, long timeoutNanos, long token) implements Notice, BranchMessage {
        /** Creates the message without a token, which only the driver knows. */
        public Enlist(TransactionId xid, BranchId branch, long timeoutNanos) {
            this(xid, branch, timeoutNanos, 0);
        }

        /** Returns a copy with the token. */
        public Enlist withToken(long joinToken) {
            return new Enlist(xid, branch, timeoutNanos, joinToken);
        }

        /** Omits the token. */
        @Override
        public String toString() {
            return "Enlist[xid=" + xid + ", branch=" + branch + ", timeoutNanos=" + timeoutNanos + "]";
        }
    }

    /**
     * The vote of a branch.
     *
     * @param calls the number of calls that ran in the branch
     */
    record Voted(TransactionId xid, BranchId branch, Vote vote, int calls) implements Notice, BranchMessage {}

    /** An in-doubt branch queries the decision. The response is {@link Command.BranchAnswer}. */
    record DecisionQueried(TransactionId xid, BranchId branch) implements Notice, BranchMessage {}

    /**
     * A branch responds to a phase-two command, or responds to Prepare with {@link BranchReport#NOT_MINE}.
     *
     * @param detail a human-readable error for {@link BranchReport#BUSY}, and for {@link BranchReport#NOT_MINE} in
     *     phase two; truncated to {@value #MAX_DETAIL_LENGTH} characters
     */
    record Reported(TransactionId xid, BranchId branch, BranchReport report, String detail)
            implements Notice, BranchMessage {
        public static final int MAX_DETAIL_LENGTH = 200;

        public Reported {
            detail = detail.length() <= MAX_DETAIL_LENGTH ? detail : detail.substring(0, MAX_DETAIL_LENGTH - 1) + "…";
        }

        /** Creates a report without detail. */
        public Reported(TransactionId xid, BranchId branch, BranchReport report) {
            this(xid, branch, report, "");
        }
    }

    /**
     * Asks whether the commit marker or final fence row of a completed branch may be deleted. The response is
     * {@link Command.RowAnswer}.
     */
    record RowQueried(TransactionId xid, BranchId branch, RowState state) implements Notice, BranchMessage {
        /** Creates the query for a commit marker. */
        public RowQueried(TransactionId xid, BranchId branch) {
            this(xid, branch, RowState.COMMITTED);
        }
    }

    /** The state of a completed branch according to its row. */
    enum RowState {
        /** The branch committed, or the TCC branch was confirmed. */
        COMMITTED,
        /** The TCC branch was canceled or fenced off. */
        CANCELLED,
        /** An operator abandoned the TCC branch. */
        ABANDONED
    }

    /** A message that only the branches of a three-phase commit send. */
    sealed interface ThreePhaseNotice extends Notice {}

    /**
     * The vote of a branch that has first written its acceptor row. Only such a vote counts in a three-phase commit.
     *
     * @param calls the number of calls that ran in the branch
     */
    record Joined(TransactionId xid, BranchId branch, Vote vote, int calls) implements ThreePhaseNotice {}

    /** The branch's acceptor responds, or reports a decision that the branches reached without the coordinator. */
    record AcceptorAnswered(TransactionId xid, BranchId branch, AcceptorAnswer answer) implements ThreePhaseNotice {}
}
