package dev.assent.sdk.internal.jdbc.connection;

import dev.assent.protocol.DatabaseError;
import dev.assent.protocol.deadlock.DeadlockMessage;
import java.sql.SQLException;
import java.sql.SQLNonTransientException;
import java.sql.SQLTransactionRollbackException;
import org.jspecify.annotations.Nullable;

/** Creates the exception of a statement that was chosen as a deadlock victim. */
final class DeadlockErrors {

    private DeadlockErrors() {}

    /** @param canceled the driver's exception. It is not the cause, because frameworks classify the deepest cause */
    static SQLException of(DeadlockMessage.Victim victim, @Nullable SQLException canceled) {
        DatabaseError error = victim.error();
        SQLException failure = victim.isSelfInflicted()
                ? new SQLNonTransientException(
                        "A transaction waits for its own lock: " + victim.cycle() + ". A retry would wait again."
                                + " Change the row in only one branch, and not also in a nested transaction or a Try.",
                        error.sqlState(),
                        error.vendorCode())
                : new SQLTransactionRollbackException(
                        "Deadlock across databases: " + victim.cycle() + ". Retry transaction " + victim.xid() + ".",
                        error.sqlState(),
                        error.vendorCode());
        if (canceled != null) {
            failure.addSuppressed(canceled);
        }
        return failure;
    }
}
