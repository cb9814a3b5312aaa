package dev.assent.sdk.internal.transaction;

import dev.assent.sdk.internal.context.TccInvocation;
import dev.assent.sdk.internal.context.TransactionContext;
import dev.assent.sdk.internal.jdbc.connection.EnlistingDataSource;
import java.sql.SQLException;
import java.util.List;
import java.util.Optional;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.springframework.orm.jpa.EntityManagerFactoryInfo;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/**
 * Refuses to begin a global transaction while Spring has a connection bound to the thread. Spring would reuse that
 * connection without calling the data source, so its work would commit even if the global transaction rolled back.
 *
 * <p>A JPA session counts as a connection even if it has none yet, because a session keeps its first connection. That
 * is either a plain connection or a branch connection that is unusable after the transaction, depending on earlier
 * reads.
 *
 * <p>Thread-safe.
 */
public final class SpringConnectionCheck {
    static final boolean HAS_SPRING =
            ClassPath.has("org.springframework.transaction.support.TransactionSynchronizationManager");
    private static final boolean HAS_JPA = ClassPath.has("org.springframework.orm.jpa.EntityManagerFactoryInfo");

    private final List<EnlistingDataSource> dataSources;

    /**
     * Creates a check.
     *
     * @param dataSources the data sources whose connections join global transactions
     */
    public SpringConnectionCheck(List<EnlistingDataSource> dataSources) {
        this.dataSources = dataSources;
    }

    /**
     * Checks that a global transaction may begin on the current thread.
     *
     * @throws IllegalStateException if the transaction's work would receive a connection that is not part of it
     */
    void checkBegin() {
        if (!HAS_SPRING || isInTransactionalWork()) {
            return;
        }
        for (Object key : TransactionSynchronizationManager.getResourceMap().keySet()) {
            dataSourceOf(key).ifPresent(bound -> {
                throw boundConnection(bound);
            });
        }
    }

    /**
     * Returns whether the thread is in a transaction, Confirm or Cancel. A connection that Spring bound there already
     * rejects other work.
     */
    private static boolean isInTransactionalWork() {
        return TransactionContext.current().isPresent()
                || TccInvocation.current().isPresent();
    }

    /**
     * Returns the Assent data source behind a Spring resource key. The key is a possibly wrapped data source, or the
     * factory of a JPA session.
     */
    private Optional<EnlistingDataSource> dataSourceOf(Object key) {
        DataSource source = key instanceof DataSource itself ? itself : HAS_JPA ? Jpa.dataSource(key) : null;
        try {
            return source != null && source.isWrapperFor(EnlistingDataSource.class)
                    ? Optional.of(source.unwrap(EnlistingDataSource.class)).filter(dataSources::contains)
                    : Optional.empty();
        } catch (SQLException e) {
            // An Assent data source does not throw here, so this is a different one.
            return Optional.empty();
        } catch (RuntimeException e) {
            // A routing data source may have no target now, although it bound a connection earlier.
            throw new IllegalStateException(
                    "Cannot begin a global transaction: Spring has bound a connection to this thread, and the target"
                            + " of its data source cannot be determined.",
                    e);
        }
    }

    /** Isolates the JPA classes, so that they load only if Spring's JPA support is present. */
    private static final class Jpa {
        static @Nullable DataSource dataSource(Object key) {
            return key instanceof EntityManagerFactoryInfo sessions ? sessions.getDataSource() : null;
        }
    }

    private static IllegalStateException boundConnection(EnlistingDataSource bound) {
        return new IllegalStateException(
                "Cannot begin a global transaction: Spring has bound a connection or JPA session of resource '"
                        + bound.resource()
                        + "' to this thread, and its work would commit even if the transaction rolled back. Begin the"
                        + " global transaction outside Spring's transaction, or suspend Spring's with"
                        + " @Transactional(propagation = Propagation.NOT_SUPPORTED). In Spring Boot, also set"
                        + " spring.jpa.open-in-view=false, or every web request binds a session.");
    }
}
