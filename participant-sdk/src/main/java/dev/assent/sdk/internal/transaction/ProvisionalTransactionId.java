package dev.assent.sdk.internal.transaction;

import dev.assent.api.TransactionId;

/**
 * The ID of a transaction that began in this process, which can be replaced until it is first read. A leased ID becomes
 * stale when its leader changes, and a transaction that has done nothing can safely switch to a new ID. Logging the ID
 * counts as reading it, because an operator may query a logged ID. Thread-safe.
 */
public final class ProvisionalTransactionId {
    private final InitiatorDriver driver;
    // Guarded by this.
    private TransactionId xid;
    private long joinToken;
    private boolean isPinned;

    ProvisionalTransactionId(TransactionId xid, InitiatorDriver driver) {
        this.xid = xid;
        this.driver = driver;
        this.joinToken = driver.joinTokenOf(xid);
    }

    /** Returns the ID and prevents it from being replaced. */
    public synchronized TransactionId pin() {
        if (!isPinned) {
            isPinned = true;
            driver.onPinned(xid);
        }
        return xid;
    }

    /** Returns the join token and prevents the ID from being replaced. */
    synchronized long joinToken() {
        pin();
        return joinToken;
    }

    /** Replaces the ID, or returns false if the ID has already been read. */
    synchronized boolean replace(TransactionId fresh) {
        if (!isPinned) {
            xid = fresh;
            joinToken = driver.joinTokenOf(fresh);
        }
        return !isPinned;
    }
}
