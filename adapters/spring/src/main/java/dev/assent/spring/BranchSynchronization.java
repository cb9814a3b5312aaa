package dev.assent.spring;

import dev.assent.api.Outcome;
import dev.assent.sdk.GlobalTransaction;
import dev.assent.sdk.spi.FrameworkSupport;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.transaction.support.ResourceHolder;
import org.springframework.transaction.support.ResourceHolderSynchronization;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/** Connects the synchronizations of a Spring transaction to the global transaction that it runs in. */
final class BranchSynchronization {
    static final String ROLLBACK_REASON = "a Spring transaction in it rolled back";

    private static final Logger LOG = LoggerFactory.getLogger(BranchSynchronization.class);

    /** The synchronizations of these libraries release sessions and connections that are bound to the thread. */
    private static final List<String> CLEANUP_PACKAGES = List.of(
            "org.springframework.jdbc.",
            "org.springframework.orm.",
            "org.springframework.data.",
            "org.springframework.batch.",
            "org.mybatis.spring.");

    private BranchSynchronization() {}

    /** Records the resources that are already bound when a Spring transaction begins. */
    static void markStart() {
        TransactionSynchronizationManager.registerSynchronization(new Start(
                Set.copyOf(TransactionSynchronizationManager.getResourceMap().keySet())));
    }

    private record Start(Set<Object> boundKeys) implements TransactionSynchronization {}

    /**
     * Takes the synchronizations from the thread, so that they can wait for a later outcome. Call this after their
     * {@code beforeCompletion}. Also takes the resources that the application has bound in the transaction. Their
     * synchronization unbinds them, so they would otherwise leak into the thread's next transaction.
     *
     * @return one callback for each synchronization. If there are none, a read-only branch still skips phase two
     */
    static List<Consumer<Outcome>> detachCallbacks() {
        List<TransactionSynchronization> detached = remove(it -> !isCleanup(it));
        Map<Object, Object> resources = new HashMap<>();
        for (TransactionSynchronization each : TransactionSynchronizationManager.getSynchronizations()) {
            if (each instanceof Start start && !detached.isEmpty()) {
                resources.putAll(TransactionSynchronizationManager.getResourceMap());
                resources.keySet().removeAll(start.boundKeys);
            }
        }
        resources.values().removeIf(value -> value instanceof ResourceHolder || isOfCleanupLibrary(value));
        resources.keySet().forEach(TransactionSynchronizationManager::unbindResourceIfPossible);
        return detached.stream()
                .<Consumer<Outcome>>map(each -> outcome -> {
                    resources.forEach(TransactionSynchronizationManager::bindResource);
                    try {
                        complete(each, outcome);
                    } finally {
                        // Keep for the next callback what this one has not unbound.
                        resources
                                .keySet()
                                .removeIf(
                                        key -> TransactionSynchronizationManager.unbindResourceIfPossible(key) == null);
                    }
                })
                .toList();
    }

    private static boolean isCleanup(TransactionSynchronization synchronization) {
        return synchronization instanceof ResourceHolderSynchronization
                || synchronization instanceof Start
                || synchronization instanceof Supports
                || isOfCleanupLibrary(synchronization);
    }

    private static boolean isOfCleanupLibrary(Object object) {
        return CLEANUP_PACKAGES.stream().anyMatch(object.getClass().getName()::startsWith);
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
        private List<Consumer<Outcome>> held = List.of();

        Supports(GlobalTransaction global) {
            this.global = global;
        }

        @Override
        public void beforeCompletion() {
            held = detachCallbacks();
        }

        @Override
        public void afterCompletion(int status) {
            if (status == STATUS_COMMITTED) {
                held.forEach(global::afterCompletion);
            } else {
                FrameworkSupport.reportLocalRollback(ROLLBACK_REASON);
                for (Consumer<Outcome> each : held) {
                    try {
                        each.accept(Outcome.ABORTED);
                    } catch (RuntimeException e) {
                        LOG.warn("A transaction synchronization failed after a rollback", e);
                    }
                }
            }
        }
    }
}
