package dev.assent.protocol.coordinator;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The result of applying one input to one transaction.
 *
 * @param next the new state, or empty if the transaction leaves memory
 * @param effects the effects to execute, in order
 * @param last for the history: the state in which an aborted transaction leaves memory, which it may never have been in
 */
record TransactionStep(
        Optional<Transaction> next,
        List<Effect> effects,
        @Nullable Transaction last) {
    static TransactionStep to(Transaction next, List<Effect> effects) {
        return new TransactionStep(Optional.of(next), effects, null);
    }

    static TransactionStep to(Transaction next, Effect effect) {
        return to(next, List.of(effect));
    }

    static TransactionStep to(Transaction next) {
        return to(next, List.of());
    }

    static TransactionStep removed(List<Effect> effects) {
        return new TransactionStep(Optional.empty(), effects, null);
    }

    static TransactionStep removed(Transaction last, List<Effect> effects) {
        return new TransactionStep(Optional.empty(), effects, last);
    }

    /** Returns this step with the given effects placed before its own. */
    TransactionStep after(List<Effect> earlier) {
        List<Effect> all = new ArrayList<>(earlier);
        all.addAll(effects);
        return new TransactionStep(next, all, last);
    }
}
