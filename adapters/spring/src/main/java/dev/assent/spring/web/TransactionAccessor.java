package dev.assent.spring.web;

import dev.assent.sdk.TransactionSnapshot;
import io.micrometer.context.ThreadLocalAccessor;

/**
 * Lets Reactor carry a thread's global transaction through an operator chain. Without it, a call or a statement in a
 * {@code flatMap} would run on an event loop and commit alone.
 *
 * <p>The value is never null, even without a transaction, so that a restore also restores an opt-out or a TCC method.
 */
final class TransactionAccessor implements ThreadLocalAccessor<TransactionSnapshot> {
    static final String KEY = "dev.assent.transaction";

    @Override
    public Object key() {
        return KEY;
    }

    @Override
    public TransactionSnapshot getValue() {
        return TransactionSnapshot.capture();
    }

    @Override
    public void setValue(TransactionSnapshot snapshot) {
        snapshot.resume();
    }

    @Override
    public void setValue() {
        if (TransactionSnapshot.capture().transaction().isPresent()) {
            TransactionSnapshot unused = TransactionSnapshot.suspend();
        }
    }
}
