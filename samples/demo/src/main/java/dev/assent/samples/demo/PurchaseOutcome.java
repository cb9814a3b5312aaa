package dev.assent.samples.demo;

import dev.assent.api.TransactionId;
import dev.assent.samples.shop.Shop.Purchase;
import java.util.Optional;

/**
 * The outcome of a purchase as the buyer saw it.
 *
 * @param xid the transaction ID, if known
 * @param reason the human-readable root cause, for ABORTED and UNKNOWN
 * @param nanos the duration of the purchase
 */
public record PurchaseOutcome(
        Purchase purchase, Verdict verdict, Optional<TransactionId> xid, String reason, long nanos) {
    public enum Verdict {
        COMMITTED,
        ABORTED,
        UNKNOWN
    }

    PurchaseOutcome withVerdict(Verdict later) {
        return new PurchaseOutcome(purchase, later, xid, reason, nanos);
    }
}
