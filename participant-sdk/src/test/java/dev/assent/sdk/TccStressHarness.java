package dev.assent.sdk;

import com.zaxxer.hikari.HikariConfig;
import com.zaxxer.hikari.HikariDataSource;
import dev.assent.api.AbortReason;
import dev.assent.api.BranchId;
import dev.assent.api.InstanceId;
import dev.assent.api.ResourceName;
import dev.assent.api.TransactionId;
import dev.assent.protocol.AbortCause;
import dev.assent.protocol.CallCounts;
import dev.assent.protocol.CallCounts.BranchCalls;
import dev.assent.protocol.rpc.Answer;
import dev.assent.protocol.rpc.AnswerMode;
import dev.assent.protocol.rpc.Request;
import dev.assent.sdk.internal.context.TransactionContext;
import dev.assent.sdk.internal.context.TransactionHeaders;
import dev.assent.sdk.internal.jdbc.TestDatabase;
import dev.assent.sdk.internal.jdbc.sql.DatabaseErrors;
import dev.assent.sdk.internal.runtime.AssentRuntime;
import dev.assent.sdk.internal.tcc.TccCall;
import dev.assent.sdk.internal.tcc.TccOperation;
import dev.assent.sdk.internal.tcc.TryRunner;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReferenceArray;
import java.util.concurrent.locks.LockSupport;

/**
 * Runs many concurrent transactions that each reserve one item, on two instances that share a database.
 *
 * <p>Try, Confirm and Cancel arrive repeatedly and in any order. Connections and instances fail at random statements,
 * and crashed instances are replaced. After all fence rows are gone, each Try is delivered once more.
 */
final class TccStressHarness implements AutoCloseable {
    private static final int CONCURRENCY = 24;
    private static final int PROCESSES = 2;
    private static final int MAX_RECOVERY_STARTS = 12;
    private static final ResourceName SHELF = new ResourceName("shelf-db");
    private static final byte[] DONE = "done".getBytes(StandardCharsets.UTF_8);

    private final TestDatabase database;
    private final Path directory;
    private final FenceBug mistake;
    private final LossyCluster cluster;
    private final HikariDataSource checkerPool;
    private final ExecutorService schedules = Executors.newFixedThreadPool(CONCURRENCY);
    private final ExecutorService arrivals = Executors.newCachedThreadPool();
    /**
     * The running or starting instances. Calls wait for a start, because a crashed instance fails them at once. The
     * speed of a start would otherwise decide how many schedules reach the database.
     */
    private final AtomicReferenceArray<CompletableFuture<Instance>> present = new AtomicReferenceArray<>(PROCESSES);

    private final List<Instance> all = new CopyOnWriteArrayList<>();
    private final Map<String, ReservationSchedule> byXid = new ConcurrentHashMap<>();
    private final Queue<String> violations = new ConcurrentLinkedQueue<>();
    /** The starts of the instances that replace crashed ones. */
    private final Queue<CompletableFuture<Instance>> replacements = new ConcurrentLinkedQueue<>();

    /** Whether fault injection has stopped. */
    private volatile boolean faultsStopped;

    /**
     * Creates the harness.
     *
     * @param mistake the SDK bug to simulate; supported only with H2
     */
    TccStressHarness(TestDatabase database, Path directory, long seed, FenceBug mistake) {
        this.database = database;
        this.directory = directory;
        this.mistake = mistake;
        this.cluster = new LossyCluster(seed);
        HikariConfig config = database.config(directory);
        config.setMaximumPoolSize(1);
        this.checkerPool = new HikariDataSource(config);
    }

    /** The counters of one item. */
    private record Item(int tries, int confirms, int cancels, int reserved) {}

    // ---- instances ----

    /** One participant instance with its own connection pool. */
    private final class Instance {
        final FaultyDataSource connections;
        final HikariDataSource pool;
        final Assent assent;
        final Shelf shelf;
        /** Completes when the instance crashes, so that callers stop waiting for it. */
        final CompletableFuture<Boolean> death = new CompletableFuture<>();

        private volatile Optional<InstanceId> id = Optional.empty();

        Instance() {
            HikariConfig config = database.config(directory);
            connections = new FaultyDataSource(config.getJdbcUrl(), mistake);
            config.setDataSource(connections);
            config.setMaximumPoolSize(CONCURRENCY);
            config.setMinimumIdle(1);
            config.setConnectionTimeout(5_000);
            pool = new HikariDataSource(config);
            assent = Assent.builder("shelf")
                    .coordinators("stormy:1")
                    .development(true)
                    .closeTimeout(Duration.ofMillis(100))
                    .resource(SHELF.value(), pool)
                    .connector((coordinators, identity, listener) -> {
                        id = Optional.of(identity.instance());
                        return cluster.open(coordinators, identity, listener);
                    })
                    .start();
            shelf = new Shelf(assent);
            ((AssentRuntime) assent).tccHost().operations().declare(shelf);
            all.add(this);
        }

        /** Crashes the instance and returns whether it was still running. */
        boolean crash() {
            connections.crash(arrivals);
            id.ifPresent(cluster::crash);
            return death.complete(false);
        }

        void close() {
            assent.close();
            pool.close();
        }
    }

    private record Shelf(Assent assent) implements TccOperation {
        @Override
        public String name() {
            return "reserve";
        }

        @Override
        public ResourceName resource() {
            return SHELF;
        }

        @Override
        public boolean isRemote() {
            return false;
        }

        byte[] reserve(byte[] item) throws SQLException {
            change(item, "tries = tries + 1, reserved = reserved + 1");
            return DONE;
        }

        @Override
        public void confirm(TccCall call, byte[] item) throws SQLException {
            change(item, "confirms = confirms + 1, reserved = reserved - 1");
        }

        @Override
        public void cancel(TccCall call, byte[] item) throws SQLException {
            change(item, "cancels = cancels + 1, reserved = reserved - 1");
        }

        private void change(byte[] item, String changes) throws SQLException {
            try (Connection connection = assent.dataSource(SHELF.value()).getConnection();
                    PreparedStatement update =
                            connection.prepareStatement("UPDATE shelf SET " + changes + " WHERE item = ?")) {
                update.setInt(1, Integer.parseInt(new String(item, StandardCharsets.UTF_8)));
                if (update.executeUpdate() != 1) {
                    // MariaDB reports no updated row if the statement's branch is rolled back concurrently.
                    throw new IllegalStateException("The item was not changed");
                }
            }
        }
    }

    private CompletableFuture<Instance> start(int place) {
        CompletableFuture<Instance> started = new CompletableFuture<>();
        present.set(place, started);
        return started.completeAsync(
                () -> {
                    Instance instance = new Instance();
                    instance.connections.failWhen(xid -> shouldFail(instance, place, xid));
                    return instance;
                },
                arrivals);
    }

    /** Returns whether the connection that works for this transaction fails now. May also crash its instance. */
    private boolean shouldFail(Instance instance, int place, String xid) {
        ReservationSchedule schedule = byXid.get(xid);
        if (schedule == null || faultsStopped) {
            return false;
        }
        return switch (schedule.nextStep()) {
            case NONE -> false;
            case CONNECTION_DIES -> true;
            case PROCESS_DIES -> {
                if (instance.crash()) {
                    schedule.recordCrash();
                    replacements.add(start(place));
                }
                yield true;
            }
        };
    }

    // ---- running schedules ----

    /**
     * Runs the schedules.
     *
     * @return one line per violation
     */
    List<String> run(List<ReservationSchedule> planned) throws Exception {
        createShelf(planned);
        for (int place = 0; place < PROCESSES; place++) {
            start(place).join();
        }
        runConcurrently(planned, this::run);
        faultsStopped = true;
        cluster.stopFaults();
        replacements.forEach(CompletableFuture::join);
        recover();
        checkItems(planned);
        if (fenceRowCount() > 0) {
            violations.add(fenceRowCount() + " fence rows remain");
        } else {
            runConcurrently(planned, this::redeliverTry);
            checkItems(planned);
        }
        cluster.deadlocks().forEach(detail -> violations.add("Confirm or Cancel reported a failure: " + detail));
        return List.copyOf(violations);
    }

    private void createShelf(List<ReservationSchedule> planned) throws SQLException {
        try (Connection connection = checkerPool.getConnection();
                Statement statement = connection.createStatement()) {
            statement.execute(
                    "CREATE TABLE shelf (item INT PRIMARY KEY, tries INT, confirms INT, cancels INT, reserved INT)");
            connection.setAutoCommit(false);
            for (ReservationSchedule schedule : planned) {
                statement.addBatch("INSERT INTO shelf VALUES (" + schedule.item() + ", 0, 0, 0, 0)");
            }
            statement.executeBatch();
            connection.commit();
        }
    }

    private interface ScheduleAction {
        void of(ReservationSchedule schedule);
    }

    private void runConcurrently(List<ReservationSchedule> planned, ScheduleAction part) throws Exception {
        CompletableFuture.allOf(planned.stream()
                        .map(schedule -> CompletableFuture.runAsync(() -> part.of(schedule), schedules))
                        .toArray(CompletableFuture[]::new))
                .get(10, TimeUnit.MINUTES);
    }

    /**
     * Starts new instances to run startup recovery until no fence row remains. Some rows can be removed only after
     * others.
     */
    private void recover() throws SQLException {
        for (int restart = 0; restart < MAX_RECOVERY_STARTS && fenceRowCount() > 0; restart++) {
            Instance unused = new Instance();
            for (int look = 0; look < 200 && fenceRowCount() > 0; look++) {
                pause(10);
            }
        }
    }

    /**
     * Runs the Try calls of one branch at their scheduled times and instances. The transaction may end before some of
     * them.
     */
    private void run(ReservationSchedule schedule) {
        TransactionId xid = cluster.begin();
        schedule.recordBegin(xid);
        byXid.put(xid.toString(), schedule);
        List<CompletableFuture<Boolean>> calls = new ArrayList<>();
        for (ReservationSchedule.Call call : schedule.calls()) {
            Executor later = CompletableFuture.delayedExecutor(call.delayMillis(), TimeUnit.MILLISECONDS, arrivals);
            calls.add(CompletableFuture.supplyAsync(
                            () -> present.get(call.process()).join(), later)
                    .thenCompose(instance -> CompletableFuture.supplyAsync(() -> reserve(schedule, instance), arrivals)
                            .applyToEither(instance.death, isTried -> isTried)));
        }
        boolean isTried =
                schedule.awaitedCall().map(call -> calls.get(call).join()).orElse(false);
        if (!isTried) {
            pause(schedule.rollbackDelayMillis());
        }
        schedule.recordAnswer(
                cluster.ask(isTried ? commit(schedule) : rollback(xid)).join());
        calls.forEach(CompletableFuture::join);
    }

    private static Request commit(ReservationSchedule schedule) {
        BranchId branch = BranchId.ofCall(SHELF, schedule.xid(), "key/7:reserve/" + schedule.item());
        CallCounts sums = new CallCounts(List.of(new BranchCalls(branch, 1)), true);
        return new Request.Commit(schedule.xid(), AnswerMode.AFTER_APPLY, sums);
    }

    private static Request rollback(TransactionId xid) {
        return new Request.Rollback(xid, AbortCause.of(AbortReason.ROLLED_BACK));
    }

    private static void pause(int millis) {
        LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(millis));
    }

    /** Redelivers a Try after its transaction has ended and its fence row is gone. */
    private void redeliverTry(ReservationSchedule schedule) {
        if (reserve(schedule, present.get(schedule.item() % PROCESSES).join())) {
            violations.add(schedule + ": a Try was accepted after the transaction had ended");
        }
    }

    /** Runs a Try as part of an incoming call and returns whether it succeeded. */
    private boolean reserve(ReservationSchedule schedule, Instance instance) {
        String item = Integer.toString(schedule.item());
        TransactionContext scope = TransactionContext.ofCall(
                new TransactionHeaders(schedule.xid(), 0, "1", Duration.ofSeconds(15), false, false));
        byte[] arguments = item.getBytes(StandardCharsets.UTF_8);
        TryRunner.Call call = new TryRunner.Call(instance.shelf, arguments, Optional.of(item));
        try {
            Optional<byte[]> earlier = scope.toGrpcContext()
                    .call(() -> ((AssentRuntime) instance.assent)
                            .tccHost()
                            .tries()
                            .run(call, each -> instance.shelf.reserve(arguments)));
            if (!Arrays.equals(earlier.orElse(DONE), DONE)) {
                violations.add(schedule + ": a repeated call returned a different result");
            }
            return true;
        } catch (Exception e) {
            DatabaseErrors.of(e)
                    .filter(error -> error.sqlState().startsWith("40"))
                    .ifPresent(error -> violations.add(schedule + ": the caller received " + e));
            return false;
        }
    }

    // ---- invariants ----

    private void checkItems(List<ReservationSchedule> planned) throws SQLException {
        Map<Integer, Item> items = items();
        for (ReservationSchedule schedule : planned) {
            Item item = items.get(schedule.item());
            boolean isRight = schedule.answer() instanceof Answer.Committed
                    ? new Item(1, 1, 0, 0).equals(item)
                    : schedule.answer() instanceof Answer.Aborted
                            && (new Item(0, 0, 0, 0).equals(item) || new Item(1, 0, 1, 0).equals(item));
            if (!isRight) {
                violations.add(schedule + ": " + item);
            }
        }
    }

    private Map<Integer, Item> items() throws SQLException {
        Map<Integer, Item> items = new ConcurrentHashMap<>();
        // The unique comment bypasses H2's query result cache.
        String query = "SELECT item, tries, confirms, cancels, reserved FROM shelf /* " + System.nanoTime() + " */";
        try (Connection connection = checkerPool.getConnection();
                Statement statement = connection.createStatement();
                ResultSet row = statement.executeQuery(query)) {
            while (row.next()) {
                items.put(row.getInt(1), new Item(row.getInt(2), row.getInt(3), row.getInt(4), row.getInt(5)));
            }
        }
        return items;
    }

    private int fenceRowCount() throws SQLException {
        String query = "SELECT COUNT(*) FROM assent_branch /* " + System.nanoTime() + " */";
        try (Connection connection = checkerPool.getConnection();
                Statement statement = connection.createStatement();
                ResultSet row = statement.executeQuery(query)) {
            row.next();
            return row.getInt(1);
        }
    }

    /** Returns the number of injected connection failures. */
    int deadConnections() {
        return all.stream()
                .mapToInt(instance -> instance.connections.failureCount())
                .sum();
    }

    int deadProcesses() {
        return replacements.size();
    }

    @Override
    public void close() {
        CompletableFuture.allOf(all.stream()
                        .map(instance -> CompletableFuture.runAsync(instance::close, arrivals))
                        .toArray(CompletableFuture[]::new))
                .join();
        checkerPool.close();
        schedules.shutdownNow();
        arrivals.shutdownNow();
        cluster.close();
    }
}
