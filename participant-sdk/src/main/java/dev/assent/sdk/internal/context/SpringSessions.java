package dev.assent.sdk.internal.context;

import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.util.ReflectionUtils;

/**
 * Flushes the JPA and MyBatis sessions of the thread's Spring transaction at both ends of an attempt. These sessions
 * buffer writes. Without the flushes, a failed attempt would undo earlier writes that it happened to send, and would keep
 * its own unsent writes. Loaded only if Spring is present. Uses reflection, because both libraries are optional.
 */
public final class SpringSessions {
    private static final String MYBATIS_HOLDER = "org.mybatis.spring.SqlSessionHolder";
    private static final Set<String> JPA_HOLDERS = Set.of(
            "org.springframework.orm.jpa.EntityManagerHolder",
            "org.springframework.orm.jpa.hibernate.SessionHolder",
            "org.springframework.orm.hibernate5.SessionHolder");

    private SpringSessions() {}

    /** Sends the writes that precede an attempt, and returns the attempt's work with the flush at its end. */
    public static <T extends @Nullable Object, X extends Exception> ContextHandoff.Work<T, X> isolate(
            TransactionContext context, ContextHandoff.Work<T, X> work) {
        try {
            boolean unused = flush();
        } catch (RuntimeException e) {
            // The caller would take this exception for a failure that was undone.
            context.setRollbackOnly("the buffered writes that precede an attempt failed: " + e);
            throw e;
        }
        long changes = context.used().changesOutside(null);
        return () -> {
            try {
                T value = work.run();
                boolean unused = flush();
                return value;
            } catch (Throwable failure) {
                try {
                    if (flush() && context.used().changesOutside(null) != changes) {
                        context.setRollbackOnly("a failed attempt wrote inside a JPA transaction, whose entities would"
                                + " keep the undone changes. Begin the Spring transaction inside the attempt");
                    }
                } catch (RuntimeException e) {
                    // A failed flush discards a MyBatis batch, and marks a JPA transaction rollback-only.
                    failure.addSuppressed(e);
                }
                throw failure;
            }
        };
    }

    /** Flushes the sessions, and returns whether one of them is a JPA session. */
    private static boolean flush() {
        boolean hasJpa = false;
        for (Object holder :
                List.copyOf(TransactionSynchronizationManager.getResourceMap().values())) {
            String type = holder.getClass().getName();
            if (type.equals(MYBATIS_HOLDER)) {
                // The cache may hold rows that the attempt is about to undo.
                call(holder, "getSqlSession", "clearCache");
                call(holder, "getSqlSession", "flushStatements");
            } else if (JPA_HOLDERS.contains(type)
                    && !TransactionSynchronizationManager.isCurrentTransactionReadOnly()
                    && Boolean.TRUE.equals(call(holder, "getEntityManager", "isJoinedToTransaction"))) {
                hasJpa = true;
                call(holder, "getEntityManager", "flush");
            }
        }
        return hasJpa;
    }

    private static @Nullable Object call(Object holder, String getter, String operation) {
        try {
            Method session = holder.getClass().getMethod(getter);
            return session.getReturnType().getMethod(operation).invoke(session.invoke(holder));
        } catch (InvocationTargetException e) {
            ReflectionUtils.handleInvocationTargetException(e);
            return null;
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException("Could not call " + operation + " on the session of " + holder + ".", e);
        }
    }
}
