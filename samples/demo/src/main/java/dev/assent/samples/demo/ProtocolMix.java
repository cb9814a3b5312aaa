package dev.assent.samples.demo;

import dev.assent.samples.shop.PurchaseProtocol;
import java.util.List;

/** The protocols that successive purchases use in turn. */
public enum ProtocolMix {
    TWO_PHASE_COMMIT(PurchaseProtocol.TWO_PHASE_COMMIT),
    THREE_PHASE_COMMIT(PurchaseProtocol.THREE_PHASE_COMMIT),
    TCC(PurchaseProtocol.TCC),
    ALL(PurchaseProtocol.TWO_PHASE_COMMIT, PurchaseProtocol.THREE_PHASE_COMMIT, PurchaseProtocol.TCC);

    private final List<PurchaseProtocol> inTurn;

    ProtocolMix(PurchaseProtocol... inTurn) {
        this.inTurn = List.of(inTurn);
    }

    List<PurchaseProtocol> used() {
        return inTurn;
    }

    PurchaseProtocol of(int purchase) {
        return inTurn.get(purchase % inTurn.size());
    }

    @Override
    public String toString() {
        return this == ALL ? "all" : inTurn.get(0).toString();
    }
}
