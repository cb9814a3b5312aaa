package dev.assent.protocol.deadlock;

import dev.assent.api.BranchId;
import dev.assent.api.ResourceName;
import dev.assent.api.TransactionId;
import dev.assent.protocol.DatabaseError;
import java.util.Optional;

/** A message from the deadlock detector to a participant instance. It may be lost, repeated or late. */
public sealed interface DeadlockMessage {

    /** Returns the resource that the message is about, or empty for nested transactions. */
    Optional<ResourceName> resource();

    /** Requests a new {@link WaitReport} for the resource, or for nested transactions if it is empty. */
    record ReportWanted(Optional<ResourceName> resource, long round) implements DeadlockMessage {}

    /**
     * Requests that a blocked statement fail, to resolve a deadlock.
     *
     * @param isSelfInflicted whether the transaction waits only for itself, so that a retry would deadlock again
     * @param cycle names the transactions and resources of the cycle; truncated to {@value #MAX_CYCLE_LENGTH} characters
     */
    record Victim(TransactionId xid, BranchId branch, long statement, boolean isSelfInflicted, String cycle)
            implements DeadlockMessage {

        /** The maximum length of the description of a cycle, in characters. */
        public static final int MAX_CYCLE_LENGTH = 4_000;

        public Victim {
            cycle = cycle.length() <= MAX_CYCLE_LENGTH ? cycle : cycle.substring(0, MAX_CYCLE_LENGTH - 1) + "…";
        }

        /**
         * Returns whether the branch must fail. A branch that has left the statement is no longer deadlocked, and may
         * be prepared. A branch that still runs it has not voted, because a vote waits for the branch's statements.
         *
         * @param runningStatement the number of the statement that the branch runs now, or 0
         */
        public boolean appliesTo(long runningStatement) {
            return runningStatement != 0 && runningStatement == statement;
        }

        @Override
        public Optional<ResourceName> resource() {
            return Optional.of(branch.resource());
        }

        /** Returns the error with which the statement fails. */
        public DatabaseError error() {
            return isSelfInflicted ? DatabaseError.SELF_DEADLOCK : DatabaseError.DEADLOCK;
        }
    }
}
