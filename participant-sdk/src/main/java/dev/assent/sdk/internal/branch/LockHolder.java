package dev.assent.sdk.internal.branch;

import dev.assent.protocol.deadlock.DeadlockMessage;
import dev.assent.protocol.deadlock.LockWait;
import java.sql.SQLException;
import java.util.List;
import java.util.Optional;

/** The local transaction of a branch or a Try, as deadlock detection sees it. Any thread may call these methods. */
public interface LockHolder {

    /** A database that can list its lock waits. */
    interface Database {

        /** Returns the current waits, or empty if the database has only outdated information now. Blocks. */
        Optional<List<LockWait>> lockWaits() throws SQLException;
    }

    /** Returns the name under which the database lists it as a blocker, or an empty string if that is unknown. */
    String lockOwner();

    /** Returns the number of the application's running statement, or 0 if there is none. */
    long statementNumber();

    /**
     * Makes the victim's statement fail if it is still running. May block.
     *
     * @param beforeCancel runs only in that case, before the statement can return; must not block
     */
    void failStatement(DeadlockMessage.Victim victim, Runnable beforeCancel) throws SQLException;
}
