package dev.assent.protocol.coordinator;

import dev.assent.api.BranchId;
import dev.assent.api.ResourceName;
import dev.assent.api.TransactionId;
import dev.assent.protocol.AbortCause;
import java.util.List;
import java.util.Optional;

/**
 * A transaction as its shard's leader sees it, for display to operators.
 *
 * @param state ACTIVE, PREPARING, DECIDING, PRECOMMITTING, COMMITTING, ENDING or ABORTING; after the end, COMMITTED,
 *     ABORTED or EXPIRED
 * @param decidedAtMillis the wall-clock time of the decision, or 0
 * @param remainingNanos the remaining timeout, or 0 once decided
 * @param cause the cause of the abort, if any
 * @param unserved the resources of unfinished branches that no connected instance serves
 * @param history the recorded times, or empty if this node did not see the transaction
 */
public record TransactionView(
        TransactionId xid,
        String state,
        List<BranchView> branches,
        long decidedAtMillis,
        long remainingNanos,
        Optional<AbortCause> cause,
        List<ResourceName> unserved,
        Optional<History> history) {
    public TransactionView {
        branches = List.copyOf(branches);
    }

    /** Returns a token that changes when the state of the transaction or of one of its branches changes. */
    public String version() {
        int hash = state.hashCode();
        for (BranchView branch : branches) {
            hash += (branch.branch() + branch.state()).hashCode() * 0x9E3779B1;
        }
        return Integer.toHexString(hash);
    }

    /**
     * The recorded times of a transaction.
     *
     * @param owner the service that began the transaction; may be empty
     * @param ageNanos the time since the start
     * @param durationNanos the time from the start to completion, or the age if the transaction is not complete
     * @param isStuck whether the transaction has waited unusually long for a branch or for the log
     * @param events the steps in order; empty in a list of transactions
     */
    public record History(String owner, long ageNanos, long durationNanos, boolean isStuck, List<Event> events) {}

    /** A step of the transaction or of one branch, at a time since the transaction's start. */
    public record Event(long offsetNanos, Step step, Optional<BranchId> branch) {}

    /** The kinds of events, in the order in which simultaneous events are listed. */
    public enum Step {
        TAKEN_OVER,
        ENLISTED,
        COMMIT_REQUESTED,
        VOTED_YES,
        VOTED_READ_ONLY,
        VOTED_NO,
        ALL_VOTED,
        COMMITTED,
        ABORTED,
        FAILED,
        ABANDONED,
        HEURISTIC,
        ACKNOWLEDGED,
        ENDED
    }

    /**
     * A branch as the leader sees it.
     *
     * @param state ENLISTED, YES, NO, READ_ONLY, ACKNOWLEDGED, UNACKNOWLEDGED, ABANDONED, HEURISTIC_COMMITTED or
     *     HEURISTIC_ROLLED_BACK
     * @param note the operator and reason of an abandonment or settlement, or the last failure; otherwise empty
     */
    public record BranchView(BranchId branch, String state, String note) {
        BranchView(BranchId branch, String state) {
            this(branch, state, "");
        }

        BranchView with(String itsNote) {
            return new BranchView(branch, state, itsNote);
        }
    }
}
