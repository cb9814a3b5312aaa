package dev.assent.protocol;

import dev.assent.api.AbortReason;
import dev.assent.api.BranchId;
import java.util.Optional;

/**
 * The first cause of a transaction's abort, as seen by the coordinator.
 *
 * @param kind the stable reason code
 * @param branch the branch that caused the abort, if any
 * @param detail human-readable detail, at most {@value Vote#MAX_REASON_LENGTH} characters; may be empty
 * @param error the database error that led to the abort, if any
 */
public record AbortCause(AbortReason kind, Optional<BranchId> branch, String detail, Optional<DatabaseError> error) {
    public AbortCause {
        detail = detail.length() <= Vote.MAX_REASON_LENGTH
                ? detail
                : detail.substring(0, Vote.MAX_REASON_LENGTH - 1) + "…";
    }

    public static AbortCause of(AbortReason kind) {
        return of(kind, "");
    }

    public static AbortCause of(AbortReason kind, String detail) {
        return new AbortCause(kind, Optional.empty(), detail, Optional.empty());
    }

    public static AbortCause of(AbortReason kind, BranchId branch, String detail) {
        return new AbortCause(kind, Optional.of(branch), detail, Optional.empty());
    }

    /** Returns whether an operator, rather than the initiator, requested the rollback. */
    public boolean isOperatorRollback() {
        return kind == AbortReason.OPERATOR;
    }

    /** Returns a copy with the given database error. A detected deadlock replaces a reason that only names its effect. */
    public AbortCause withError(Optional<DatabaseError> failure) {
        boolean isEffect = kind == AbortReason.VOTED_NO
                || kind == AbortReason.ROLLED_BACK
                || kind == AbortReason.CALL_FAILED
                || kind == AbortReason.NOT_KNOWN;
        AbortReason reason = failure.flatMap(DatabaseError::deadlock)
                .filter(deadlock -> isEffect)
                .orElse(kind);
        return new AbortCause(reason, branch, detail, failure);
    }
}
