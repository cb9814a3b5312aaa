package dev.assent.sdk;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.zaxxer.hikari.HikariConfig;
import com.zaxxer.hikari.HikariDataSource;
import dev.assent.api.ResourceName;
import dev.assent.api.TransactionId;
import dev.assent.sdk.internal.context.TransactionContext;
import dev.assent.sdk.internal.context.TransactionHeaders;
import dev.assent.sdk.internal.jdbc.TestDatabase;
import dev.assent.sdk.internal.runtime.AssentRuntime;
import dev.assent.sdk.internal.tcc.TccCall;
import dev.assent.sdk.internal.tcc.TccOperation;
import dev.assent.sdk.internal.tcc.TryRunner;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.atomic.AtomicReference;
import javax.sql.DataSource;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests Try calls whose database connection fails, so that the result of the local commit is unknown. */
@Timeout(60)
class InDoubtTryTest {
    private static final ResourceName SHELF = new ResourceName("shelf-db");
    private static final byte[] MINE = "mine".getBytes(StandardCharsets.UTF_8);
    private static final byte[] OTHER = "the other's".getBytes(StandardCharsets.UTF_8);

    /** The action that replaces the next commit. */
    private final AtomicReference<Runnable> commitReplacement = new AtomicReference<>();

    private record NoOpOperation(boolean isRemote) implements TccOperation {
        @Override
        public String name() {
            return "reserve";
        }

        @Override
        public ResourceName resource() {
            return SHELF;
        }

        @Override
        public void confirm(TccCall call, byte[] arguments) {}

        @Override
        public void cancel(TccCall call, byte[] arguments) {}
    }

    @Test
    void tryReturnsResultStoredByInstanceThatCommitted(@TempDir Path directory) throws Exception {
        HikariConfig plain = TestDatabase.H2.config(directory);
        HikariConfig doubtful = new HikariConfig();
        plain.copyStateTo(doubtful);
        // The credentials belong to the data source behind the proxy.
        doubtful.setUsername(null);
        doubtful.setPassword(null);
        DataSource driver = new HikariDataSource(plain);
        doubtful.setDataSource(withFailingCommit(driver));
        try (FakeCluster cluster = new FakeCluster();
                HikariDataSource first = new HikariDataSource(doubtful);
                HikariDataSource second = new HikariDataSource(plain);
                Assent one = assent(cluster, first);
                Assent another = assent(cluster, second)) {
            TransactionId xid = cluster.begin();
            Optional<byte[]> result = reserve(one, xid, () -> {
                commitReplacement.set(
                        () -> assertThat(reserve(another, xid, () -> OTHER)).isEmpty());
                return MINE;
            });
            assertThat(result).as("the stored result").hasValue(OTHER);
        } finally {
            ((HikariDataSource) driver).close();
        }
    }

    /** Otherwise the remote effect of the Try would never be undone if its Cancel had arrived first. */
    @Test
    void closeWaitsUntilCancelIsGuaranteedForFailedRemoteTry(@TempDir Path directory) throws Exception {
        HikariConfig config = TestDatabase.H2.config(directory);
        FaultyDataSource database = new FaultyDataSource(config.getJdbcUrl());
        config.setDataSource(database);
        try (FakeCluster cluster = new FakeCluster();
                HikariDataSource pool = new HikariDataSource(config);
                Assent assent = assent(cluster, pool)) {
            TransactionId xid = cluster.begin();
            CompletableFuture<?> caller =
                    CompletableFuture.runAsync(() -> reserve(assent, xid, new NoOpOperation(true), () -> {
                        database.failWhen(any -> true);
                        throw new IllegalStateException("charged, and then it failed");
                    }));
            await("the database is unavailable").until(() -> database.failureCount() > 0);
            CompletableFuture<?> end = CompletableFuture.runAsync(assent::close);
            int before = database.failureCount();
            await("the SDK retries the database").until(() -> database.failureCount() > before + 2);
            assertThat(end).isNotDone();
            database.failWhen(any -> false);
            assertThat(end).succeedsWithin(Duration.ofSeconds(20));
            assertThat(caller)
                    .failsWithin(Duration.ofSeconds(20))
                    .withThrowableOfType(ExecutionException.class)
                    .withMessageContaining("charged");
        }
    }

    private interface Work {
        byte[] run();
    }

    private static Optional<byte[]> reserve(Assent assent, TransactionId xid, Work work) {
        return reserve(assent, xid, new NoOpOperation(false), work);
    }

    private static Optional<byte[]> reserve(Assent assent, TransactionId xid, TccOperation operation, Work work) {
        TransactionContext scope =
                TransactionContext.ofCall(new TransactionHeaders(xid, 0, "1", Duration.ofSeconds(15), false, false));
        TryRunner.Call call = new TryRunner.Call(operation, new byte[] {1}, Optional.of("key"));
        try {
            return scope.toGrpcContext()
                    .call(() -> ((AssentRuntime) assent).tccHost().tries().run(call, each -> work.run()));
        } catch (Exception e) {
            throw new IllegalStateException(e);
        }
    }

    private static Assent assent(FakeCluster cluster, DataSource pool) {
        Assent assent = Assent.builder("shelf")
                .coordinators("fake:1")
                .development(true)
                .resource(SHELF.value(), pool)
                .connector(cluster)
                .start();
        ((AssentRuntime) assent).tccHost().operations().declare(new NoOpOperation(false));
        return assent;
    }

    /** Wraps a data source so that a planned commit fails with a connection error. */
    private DataSource withFailingCommit(DataSource source) {
        return (DataSource) wrapped(DataSource.class, source);
    }

    private Object wrapped(Class<?> type, Object target) {
        return Proxy.newProxyInstance(
                getClass().getClassLoader(), new Class<?>[] {type}, (proxy, method, arguments) -> {
                    Runnable planned = method.getName().equals("commit") ? commitReplacement.getAndSet(null) : null;
                    if (planned != null) {
                        ((Connection) target).rollback();
                        planned.run();
                        throw new SQLException("the connection died", "08006");
                    }
                    try {
                        Object result = method.invoke(target, arguments);
                        return result instanceof Connection connection && type == DataSource.class
                                ? wrapped(Connection.class, connection)
                                : result;
                    } catch (InvocationTargetException e) {
                        throw e.getCause();
                    }
                });
    }
}
