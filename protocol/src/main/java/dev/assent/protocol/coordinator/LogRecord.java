package dev.assent.protocol.coordinator;

import dev.assent.api.BranchId;
import dev.assent.api.ClusterId;
import dev.assent.api.TransactionId;
import dev.assent.protocol.access.AuditedAction;
import dev.assent.protocol.access.Identity;
import dev.assent.protocol.rpc.IdRange;
import java.util.List;

/** A record in a shard's Raft log. Records are few and small; a leader rebuilds or queries all other state. */
public sealed interface LogRecord {
    /**
     * Returns whether a caller waits for this record. Other records are batched with later ones for at most a second.
     */
    default boolean isForced() {
        return true;
    }

    /**
     * The first record of a shard's log.
     *
     * @param cluster the cluster incarnation
     * @param shard the shard that this log belongs to
     * @param shards the number of shards in the cluster, which never changes
     */
    record ClusterCreated(ClusterId cluster, int shard, int shards) implements LogRecord {}

    /**
     * The first record that a leader's shard loop appends in a term. Only the first such record of a term is valid.
     *
     * @param node the leader's node
     * @param loop a random ID of this run of the loop, so that a restarted loop cannot mistake its predecessor's record
     *     for its own
     */
    record LeaderStarted(NodeId node, long loop) implements LogRecord {}

    /**
     * The transaction commits. The record is valid only if its entry has the xid's term, or if the branches decided the
     * commit after a valid {@link PreCommitStarted}.
     *
     * @param xid the transaction
     * @param branches the branches that voted YES, or all branches in a three-phase commit; sorted, 1 to
     *     {@value dev.assent.protocol.CallCounts#MAX_BRANCHES}
     * @param atMillis the leader's wall-clock time, for display only; 0 until the driver sets it
     */
    record CommitDecided(TransactionId xid, List<BranchId> branches, long atMillis) implements LogRecord {
        public CommitDecided {
            branches = List.copyOf(branches);
            if (branches.isEmpty()) {
                throw new IllegalArgumentException("a commit decision must list at least one branch: " + xid);
            }
        }
    }

    /** A record that only three-phase commits use. */
    sealed interface ThreePhaseRecord extends LogRecord {
        TransactionId xid();
    }

    /**
     * Every branch has voted. From now on any leader may propose the commit to the branches, and only the branches can
     * abort. The record is valid only if its entry has the xid's term.
     *
     * @param branches all branches, sorted, 2 to {@value dev.assent.protocol.CallCounts#MAX_BRANCHES}
     */
    record PreCommitStarted(TransactionId xid, List<BranchId> branches) implements ThreePhaseRecord {
        public PreCommitStarted {
            branches = List.copyOf(branches);
            if (branches.size() < 2) {
                throw new IllegalArgumentException("a three-phase commit must have more than one branch: " + xid);
            }
        }
    }

    /**
     * The branches aborted the transaction without the coordinator. Valid in any term after a valid
     * {@link PreCommitStarted}.
     */
    record AbortDecided(TransactionId xid) implements ThreePhaseRecord {}

    /**
     * Every branch has acknowledged, or the commit had no YES vote. Removes the decision table entry and sets the
     * outcome bit.
     */
    record Ended(TransactionId xid) implements LogRecord {
        @Override
        public boolean isForced() {
            return false;
        }
    }

    /** The outcomes of this ID range are no longer retained. */
    record Forgotten(IdRange idRange) implements LogRecord {
        @Override
        public boolean isForced() {
            return false;
        }
    }

    /** A branch contradicts the decision. This record also counts as the branch's acknowledgement. */
    record HeuristicFound(TransactionId xid, BranchId branch, HeuristicKind kind) implements LogRecord {}

    /**
     * An operator stops the wait for a branch; the decision stays in the table. For a failing TCC Cancel, the record is
     * in force until a matching {@link Settled} is applied. For any other branch of a logged 3PC abort, it counts as
     * the acknowledgement.
     *
     * @param operator the operator's identity
     * @param reason a human-readable reason
     */
    record Abandoned(TransactionId xid, BranchId branch, String operator, String reason) implements LogRecord {}

    /**
     * An operator resolves a heuristic, or acknowledges on behalf of an abandoned branch.
     *
     * @param operator the operator's identity
     * @param reason a human-readable reason
     */
    record Settled(TransactionId xid, BranchId branch, String operator, String reason) implements LogRecord {
        /** Creates the record for a participant that has acknowledged its abandoned Cancel. */
        static Settled byParticipant(TransactionId xid, BranchId branch) {
            return new Settled(xid, branch, "the participant", "it acknowledged that the Cancel is abandoned");
        }
    }

    /**
     * An operator or admin acted. The record changes only the audit log.
     *
     * @param atMillis the leader's wall-clock time; 0 until the driver sets it
     */
    record Audited(long atMillis, Identity identity, AuditedAction action) implements LogRecord {
        /** Returns a copy with the given time. */
        public Audited at(long millis) {
            return new Audited(millis, identity, action);
        }
    }
}
