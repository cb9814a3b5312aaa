package dev.assent.spring;

import dev.assent.sdk.spi.FrameworkSupport;
import java.io.PrintWriter;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.SQLFeatureNotSupportedException;
import java.util.List;
import java.util.logging.Logger;
import javax.sql.DataSource;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.util.ClassUtils;

/**
 * Replaces a pool in the application context. Returns the pool's own connections until Assent has started, so that
 * migrations run before the SDK creates its tables. No global transaction can exist before then. Thread-safe.
 */
final class ResourceDataSource implements DataSource {
    private static final String ISOLATION_DELEGATE =
            "org.hibernate.resource.transaction.backend.jdbc.internal.JdbcIsolationDelegate";
    private static final boolean HAS_HIBERNATE =
            ClassUtils.isPresent(ISOLATION_DELEGATE, ResourceDataSource.class.getClassLoader());

    /** Leaves room for the proxies between Hibernate and the pool. */
    private static final int MAX_FRAMES = 40;

    private final String key;
    private final String resource;
    private final DataSource pool;
    private volatile DataSource target;

    /** @param key the pool's key in {@code assent.resources} */
    ResourceDataSource(String key, String resource, DataSource pool) {
        this.key = key;
        this.resource = resource;
        this.pool = pool;
        this.target = pool;
    }

    String key() {
        return key;
    }

    String resource() {
        return resource;
    }

    DataSource pool() {
        return pool;
    }

    void activate(DataSource enlisting) {
        target = enlisting;
    }

    boolean isInMemoryH2() {
        return url().startsWith("jdbc:h2:mem:");
    }

    boolean isH2() {
        return url().startsWith("jdbc:h2:");
    }

    private String url() {
        try (Connection connection = pool.getConnection()) {
            return String.valueOf(connection.getMetaData().getURL());
        } catch (SQLException e) {
            throw (RuntimeException) AssentFactory.invalid(List.of("Could not connect to resource '" + resource + "': "
                            + e.getMessage() + ". Check the URL, user and password, and that the database is running."))
                    .initCause(e);
        }
    }

    @Override
    public Connection getConnection() throws SQLException {
        return isForHibernateIds() ? pool.getConnection() : target.getConnection();
    }

    /**
     * Returns whether Hibernate asks for a second connection to reserve IDs in a table. It keeps that range in memory, so
     * the reservation must survive an abort, as under JTA. Hibernate has no hook for this, hence the look at the stack.
     * The first connection of a Spring transaction skips that cost.
     */
    private static boolean isForHibernateIds() {
        return HAS_HIBERNATE
                && TransactionSynchronizationManager.isActualTransactionActive()
                && (SpringTransactions.global().isPresent() || FrameworkSupport.isInTccMethod())
                && StackWalker.getInstance()
                        .walk(frames -> frames.limit(MAX_FRAMES)
                                .anyMatch(frame -> frame.getClassName().equals(ISOLATION_DELEGATE)));
    }

    @Override
    public Connection getConnection(String user, String password) throws SQLException {
        return target.getConnection(user, password);
    }

    @Override
    public <T> T unwrap(Class<T> type) throws SQLException {
        DataSource current = target;
        // Boot unwraps DataSource itself to copy the URL for a migration that has its own user.
        boolean isForMigration = type == DataSource.class && current == pool;
        if (type.isInstance(this) && !isForMigration) {
            return type.cast(this);
        }
        return type.isInstance(current) ? type.cast(current) : current.unwrap(type);
    }

    @Override
    public boolean isWrapperFor(Class<?> type) throws SQLException {
        DataSource current = target;
        return type.isInstance(this) || type.isInstance(current) || current.isWrapperFor(type);
    }

    @Override
    public PrintWriter getLogWriter() throws SQLException {
        return pool.getLogWriter();
    }

    @Override
    public void setLogWriter(PrintWriter out) throws SQLException {
        pool.setLogWriter(out);
    }

    @Override
    public int getLoginTimeout() throws SQLException {
        return pool.getLoginTimeout();
    }

    @Override
    public void setLoginTimeout(int seconds) throws SQLException {
        pool.setLoginTimeout(seconds);
    }

    @Override
    public Logger getParentLogger() throws SQLFeatureNotSupportedException {
        return pool.getParentLogger();
    }

    @Override
    public String toString() {
        return "Assent resource '" + resource + "' on " + pool;
    }
}
