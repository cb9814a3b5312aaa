package dev.assent.spring.semantics;

import dev.assent.sdk.tcc.Compensable;
import dev.assent.sdk.tcc.Tcc;
import java.util.function.Consumer;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/** A plain bean with TCC operations. Each step records itself as a row. */
@Transactional
class Shelf {
    private final Consumer<String> writer;

    Shelf(Consumer<String> writer) {
        this.writer = writer;
    }

    @Tcc(confirm = "take", cancel = "putBack")
    public void hold(String id) {
        write(id + "-try");
    }

    public void take(String id) {
        write(id + "-confirm");
    }

    public void putBack(String id) {
        write(id + "-cancel");
    }

    @Compensable(by = "unship")
    public void ship(String id) {
        write(id + "-step");
    }

    public void unship(String id) {
        write(id + "-compensation");
    }

    private void write(String row) {
        writer.accept(TransactionSynchronizationManager.isActualTransactionActive() ? row : row + "-without-advice");
    }
}
