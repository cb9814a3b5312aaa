package dev.assent.protocol.deadlock;

import dev.assent.api.TransactionId;

/**
 * Identifies a transaction in a wait report. Xids can be guessed, but only the participants of a transaction know its
 * join token. A report with a wrong token therefore describes another transaction, which no honest report mentions.
 */
public record TransactionKey(TransactionId xid, long token) {

    /** Omits the token, which must not be logged. */
    @Override
    public String toString() {
        return xid.toString();
    }
}
