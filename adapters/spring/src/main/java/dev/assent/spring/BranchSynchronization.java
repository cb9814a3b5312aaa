package dev.assent.spring;

import dev.assent.api.Outcome;
import dev.assent.sdk.GlobalTransaction;
import dev.assent.sdk.spi.FrameworkSupport;
import java.util.List;
import java.util.function.Predicate;
import org.springframework.transaction.support.ResourceHolderSynchronization;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionSynchronizationUtils;

/** Connects the synchronizations of a Spring transaction to the global transaction that it runs in. */
final class BranchSynchronization {
    static final String ROLLBACK_REASON = "a Spring transaction in it rolled back";

    /** The synchronizations of these libraries release sessions and connections that are bound to the thread. */
    private static final List<String> CLEANUP_PACKAGES = List.of(
            "org.springframework.jdbc.",
            "org.springframework.orm.",
            "org.springframework.data.",
            "org.springframework.batch.",
            "org.mybatis.spring.");

    private BranchSynchronization() {}

    /**
     * Moves the thread's synchronizations to the outcome of the global transaction. Call this after their
     * {@code beforeCompletion}. Registers nothing if there are none, so a read-only branch still skips phase two.
     */
    static void deferCallbacks(GlobalTransaction global) {
        defer(remove(it -> !isCleanup(it)), global);
    }

    /** Moves the thread's synchronizations to the outcome of the local transaction of the current Confirm or Cancel. */
    static void deferCallbacksOfConfirmOrCancel() {
        remove(it -> !isCleanup(it))
                .forEach(each -> FrameworkSupport.afterConfirmOrCancel(outcome -> complete(each, outcome)));
    }

    private static void defer(List<TransactionSynchronization> synchronizations, GlobalTransaction global) {
        synchronizations.forEach(each -> global.afterCompletion(outcome -> complete(each, outcome)));
    }

    private static boolean isCleanup(TransactionSynchronization synchronization) {
        return synchronization instanceof ResourceHolderSynchronization
                || CLEANUP_PACKAGES.stream().anyMatch(synchronization.getClass().getName()::startsWith);
    }

    private static List<TransactionSynchronization> remove(Predicate<TransactionSynchronization> selector) {
        List<TransactionSynchronization> all = TransactionSynchronizationManager.getSynchronizations();
        List<TransactionSynchronization> removed = all.stream().filter(selector).toList();
        if (!removed.isEmpty()) {
            TransactionSynchronizationManager.clearSynchronization();
            TransactionSynchronizationManager.initSynchronization();
            all.stream().filter(selector.negate()).forEach(TransactionSynchronizationManager::registerSynchronization);
        }
        return removed;
    }

    private static void complete(TransactionSynchronization synchronization, Outcome outcome) {
        if (outcome != Outcome.COMMITTED) {
            synchronization.afterCompletion(
                    outcome == Outcome.ABORTED
                            ? TransactionSynchronization.STATUS_ROLLED_BACK
                            : TransactionSynchronization.STATUS_UNKNOWN);
            return;
        }
        try {
            synchronization.afterCommit();
        } finally {
            synchronization.afterCompletion(TransactionSynchronization.STATUS_COMMITTED);
        }
    }

    /** Resumes the global transaction at the end of a REQUIRES_NEW or NOT_SUPPORTED scope. */
    record Suspension(GlobalTransaction section) implements TransactionSynchronization {
        /** Moves this synchronization to the end, so that the scope's other callbacks still run in the suspension. */
        @Override
        public void beforeCompletion() {
            remove(it -> it == this).forEach(TransactionSynchronizationManager::registerSynchronization);
        }

        @Override
        public void afterCompletion(int status) {
            section.close();
        }
    }

    /** Observes a SUPPORTS scope, for which the manager calls neither {@code doCommit} nor {@code doRollback}. */
    static final class Supports implements TransactionSynchronization {
        private final GlobalTransaction global;
        private List<TransactionSynchronization> held = List.of();

        Supports(GlobalTransaction global) {
            this.global = global;
        }

        @Override
        public void beforeCompletion() {
            held = remove(it -> it != this && !isCleanup(it));
        }

        @Override
        public void afterCompletion(int status) {
            if (status == STATUS_COMMITTED) {
                defer(held, global);
            } else {
                FrameworkSupport.reportLocalRollback(ROLLBACK_REASON);
                TransactionSynchronizationUtils.invokeAfterCompletion(held, status);
            }
        }
    }
}
