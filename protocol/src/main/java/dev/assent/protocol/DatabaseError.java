package dev.assent.protocol;

import dev.assent.api.AbortReason;
import java.util.Optional;

/**
 * The machine-readable part of a database error. The error message is sent separately, as a reason or detail.
 *
 * @param sqlState the SQLSTATE, truncated to {@value #MAX_STATE_LENGTH} characters; may be empty
 * @param vendorCode the vendor's error code, or 0 if there is none
 * @param isTransient whether a plain retry may succeed: true for a deadlock, false for a constraint violation
 */
public record DatabaseError(String sqlState, int vendorCode, boolean isTransient) {
    /** The length of a SQLSTATE in the SQL standard. */
    public static final int MAX_STATE_LENGTH = 5;

    /** Application code ended the local transaction of a branch, and may have committed work. */
    public static final DatabaseError COMMITTED_EXTERNALLY = new DatabaseError("2DH01", 0, false);

    /** The statement was the victim of a deadlock across databases. No database uses this vendor code. */
    public static final DatabaseError DEADLOCK = new DatabaseError("40001", -40001, true);

    /** The statement waited for its own transaction. Outside class 40, so that frameworks do not retry it. */
    public static final DatabaseError SELF_DEADLOCK = new DatabaseError("25000", -40001, false);

    public DatabaseError {
        sqlState = sqlState.length() <= MAX_STATE_LENGTH ? sqlState : sqlState.substring(0, MAX_STATE_LENGTH);
    }

    /** Returns the reason code if deadlock detection raised this error, or empty. */
    public Optional<AbortReason> deadlock() {
        if (equals(DEADLOCK)) {
            return Optional.of(AbortReason.DEADLOCK);
        }
        return equals(SELF_DEADLOCK) ? Optional.of(AbortReason.SELF_DEADLOCK) : Optional.empty();
    }
}
