package dev.assent.samples.shop;

/**
 * The protocol with which a purchase takes goods and money. The order itself is always an ordinary branch of the same
 * transaction.
 */
public enum PurchaseProtocol {
    /** Two-phase commit: the item and the account stay locked until the purchase ends. */
    TWO_PHASE_COMMIT("2pc"),
    /**
     * Three-phase commit: locks like two-phase commit, but the services can complete a purchase without any
     * coordinator.
     */
    THREE_PHASE_COMMIT("3pc"),
    /** Try, Confirm, Cancel: goods and money are held, then confirmed or released. No locks are held in between. */
    TCC("tcc");

    private final String title;

    PurchaseProtocol(String title) {
        this.title = title;
    }

    @Override
    public String toString() {
        return title;
    }
}
