package dev.assent.spring;

import dev.assent.api.AbortReason;
import dev.assent.sdk.GlobalTransaction;
import dev.assent.sdk.TransactionAbortedException;
import dev.assent.sdk.TransactionSnapshot;
import dev.assent.sdk.spi.FrameworkSupport.InterceptedCall;
import java.sql.SQLException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.core.NestedRuntimeException;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/** Operations on the current thread's Spring transaction. */
final class SpringTransactions {
    private SpringTransactions() {}

    /** Returns the thread's global transaction, even if it has ended. */
    static Optional<GlobalTransaction> global() {
        return TransactionSnapshot.capture().transaction();
    }

    /**
     * Runs a call while the transactions of all Spring transaction managers are suspended. Otherwise Spring would give
     * the call a connection that belongs to the caller's transaction.
     */
    static @Nullable Object suspendDuring(InterceptedCall call) throws Throwable {
        if (!TransactionSynchronizationManager.isSynchronizationActive()) {
            return call.proceed();
        }
        List<TransactionSynchronization> synchronizations = TransactionSynchronizationManager.getSynchronizations();
        String name = TransactionSynchronizationManager.getCurrentTransactionName();
        Integer isolation = TransactionSynchronizationManager.getCurrentTransactionIsolationLevel();
        boolean isReadOnly = TransactionSynchronizationManager.isCurrentTransactionReadOnly();
        boolean isActive = TransactionSynchronizationManager.isActualTransactionActive();
        synchronizations.forEach(TransactionSynchronization::suspend);
        Map<Object, Object> resources = new HashMap<>(TransactionSynchronizationManager.getResourceMap());
        resources.keySet().forEach(TransactionSynchronizationManager::unbindResourceIfPossible);
        TransactionSynchronizationManager.clear();
        try {
            return call.proceed();
        } finally {
            resources.forEach(TransactionSynchronizationManager::bindResource);
            TransactionSynchronizationManager.setCurrentTransactionName(name);
            TransactionSynchronizationManager.setCurrentTransactionIsolationLevel(isolation);
            TransactionSynchronizationManager.setCurrentTransactionReadOnly(isReadOnly);
            TransactionSynchronizationManager.setActualTransactionActive(isActive);
            TransactionSynchronizationManager.initSynchronization();
            for (TransactionSynchronization each : synchronizations) {
                each.resume();
                TransactionSynchronizationManager.registerSynchronization(each);
            }
        }
    }

    /**
     * Returns the abort for a database failure that follows the timeout of the global transaction, and otherwise the
     * failure itself. Spring would report the closed branch as an unspecific failure of a statement or commit.
     */
    static RuntimeException explain(NestedRuntimeException failure) {
        boolean isDatabaseFailure = Stream.<Throwable>iterate(failure, it -> it != null, Throwable::getCause)
                .anyMatch(SQLException.class::isInstance);
        return global().filter(tx -> isDatabaseFailure && tx.remaining().compareTo(Duration.ZERO) <= 0)
                .<RuntimeException>map(tx -> new TransactionAbortedException(
                        tx.xid(), AbortReason.TIMEOUT, Optional.empty(), "", false, failure))
                .orElse(failure);
    }
}
