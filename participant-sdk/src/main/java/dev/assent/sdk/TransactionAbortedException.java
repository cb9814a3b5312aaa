package dev.assent.sdk;

import dev.assent.api.AbortReason;
import dev.assent.api.BranchId;
import dev.assent.api.TransactionId;
import dev.assent.protocol.AbortText;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Thrown if a transaction aborted, so that none of its changes are or will be committed. Reports the first cause of the
 * abort.
 *
 * <p>If a database error caused the abort, {@link #getCause} returns a {@link java.sql.SQLException} with the SQLSTATE
 * and vendor code. It is the driver's exception if the error occurred in the initiator's process, and otherwise a copy
 * without a stack trace.
 *
 * <p>If the application's work threw an exception, this exception is added to it as a suppressed exception and has no
 * cause.
 */
public final class TransactionAbortedException extends AssentException {
    private static final long serialVersionUID = 1L;

    private final TransactionId xid;
    private final AbortReason reason;
    private final @Nullable BranchId branch;
    private final String detail;
    private final boolean isTransient;

    /**
     * Creates an exception for an abort that no particular branch or database error caused.
     *
     * @param xid the aborted transaction
     * @param reason the reason code
     * @param detail a human-readable description; may be empty
     */
    public TransactionAbortedException(TransactionId xid, AbortReason reason, String detail) {
        this(xid, reason, Optional.empty(), detail, false, null);
    }

    /**
     * Creates an exception.
     *
     * @param xid the aborted transaction
     * @param reason the reason code
     * @param branch the branch that caused the abort, or empty
     * @param detail a human-readable description; may be empty
     * @param isTransient whether a transient database error, such as a deadlock, caused the abort
     * @param cause the exception that caused the abort, or null
     */
    public TransactionAbortedException(
            TransactionId xid,
            AbortReason reason,
            Optional<BranchId> branch,
            String detail,
            boolean isTransient,
            @Nullable Throwable cause) {
        super(message(xid, reason, branch, detail), cause);
        this.xid = xid;
        this.reason = reason;
        this.branch = branch.orElse(null);
        this.detail = detail;
        this.isTransient = isTransient;
    }

    /** Returns the transaction ID. */
    public TransactionId xid() {
        return xid;
    }

    /** Returns the reason code, which is stable across releases. */
    public AbortReason reason() {
        return reason;
    }

    /** Returns the branch that caused the abort, or empty if no particular branch did. */
    public Optional<BranchId> branch() {
        return Optional.ofNullable(branch);
    }

    /** Returns human-readable details, such as the failed statement, call or error. May be empty. */
    public String detail() {
        return detail;
    }

    /**
     * Returns whether running the same work in a new transaction may succeed without any intervention.
     *
     * <p>Returns true for timeouts, lost participants, leader changes, calls that reached two instances of one service, overload, unknown reasons and transient database errors
     * (deadlocks, serialization conflicts and lock timeouts). Returns false if the application rolled back, or if a
     * participant voted NO or a call failed for any other reason.
     */
    public boolean isRetryable() {
        if (isTransient) {
            return true;
        }
        return switch (reason) {
            case TIMEOUT,
                    PREPARE_TIMEOUT,
                    INSTANCE_LOST,
                    BRANCH_MISSING,
                    CALL_UNACCOUNTED,
                    SECOND_INSTANCE,
                    DEADLOCK,
                    LEADER_CHANGED,
                    NOT_KNOWN,
                    OVERLOADED -> true;
            case ROLLED_BACK, OPERATOR, ROLLBACK_ONLY, VOTED_NO, CALL_FAILED, SELF_DEADLOCK -> false;
        };
    }

    private static String message(TransactionId xid, AbortReason reason, Optional<BranchId> branch, String detail) {
        String text = "Transaction " + xid + " aborted: " + AbortText.cause(reason, branch, detail);
        String advice = AbortText.advice(reason, branch);
        return advice.isEmpty() ? text : AbortText.sentence(text) + " " + advice;
    }
}
