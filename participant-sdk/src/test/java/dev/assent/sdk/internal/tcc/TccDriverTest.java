package dev.assent.sdk.internal.tcc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.zaxxer.hikari.HikariDataSource;
import dev.assent.api.BranchId;
import dev.assent.api.ClusterId;
import dev.assent.api.ResourceName;
import dev.assent.api.TransactionId;
import dev.assent.protocol.branch.BranchRef;
import dev.assent.protocol.branch.FenceCommand;
import dev.assent.protocol.branch.FenceRange;
import dev.assent.protocol.branch.FenceRow;
import dev.assent.protocol.branch.FenceState;
import dev.assent.protocol.branch.TccEffect;
import dev.assent.protocol.branch.TccInput;
import dev.assent.protocol.rpc.BranchReport;
import dev.assent.sdk.internal.branch.FencePage;
import dev.assent.sdk.internal.concurrent.KeyedExecutor;
import dev.assent.sdk.internal.context.ContextPropagatingExecutorService;
import dev.assent.sdk.internal.fault.FaultHook;
import dev.assent.sdk.internal.jdbc.JdbcResource;
import dev.assent.sdk.internal.jdbc.JdbcSettings;
import dev.assent.sdk.internal.jdbc.StuckBranchDetector;
import dev.assent.sdk.internal.jdbc.TestDatabase;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests that every step of a TCC branch produces a result, regardless of what the application code does. */
@Timeout(60)
class TccDriverTest {
    private static final ClusterId CLUSTER = new ClusterId("shop", "k3j9x0ab");
    private static final ResourceName SHELF = new ResourceName("shelf-db");

    private final KeyedExecutor workers = new KeyedExecutor("test", 1);

    private HikariDataSource pool;
    private JdbcResource resource;
    private TccFence fences;

    @BeforeEach
    void open(@TempDir Path directory) {
        pool = new HikariDataSource(TestDatabase.H2.config(directory));
        resource = new JdbcResource(
                SHELF, pool, () -> CLUSTER, TestDatabase.H2.dialect(), JdbcSettings.PRODUCTION.withDevelopment(true));
        assertThat(resource.check()).isEmpty();
        fences = TccFence.of(resource).orElseThrow();
    }

    @AfterEach
    void close() {
        workers.close();
        resource.close();
        pool.close();
    }

    private interface Confirm {
        void run(TccCall call) throws Exception;
    }

    private record Reserve(Confirm confirm) implements TccOperation {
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

        @Override
        public void confirm(TccCall call, byte[] arguments) throws Exception {
            confirm.run(call);
        }

        @Override
        public void cancel(TccCall call, byte[] arguments) {}
    }

    private TccDriver driver(Confirm confirm) {
        TccOperationRegistry operations = new TccOperationRegistry();
        operations.declare(new Reserve(confirm));
        return new TccDriver(Map.of(SHELF, fences), operations, workers, Runnable::run, FaultHook.NONE);
    }

    private static BranchRef ref(int number) {
        TransactionId xid = new TransactionId(CLUSTER, 0, 3, number);
        return new BranchRef(xid, BranchId.ofCall(SHELF, xid, "call"));
    }

    private BranchRef tried(int number) throws SQLException {
        BranchRef ref = ref(number);
        byte[] call = new StoredTryCall("reserve", new byte[0]).encode();
        long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(20);
        fences.commit(fences.begin(ref, FenceState.TRIED, call, deadline).orElseThrow());
        return ref;
    }

    private static CompletableFuture<TccInput> execute(TccDriver driver, TccEffect effect) {
        CompletableFuture<TccInput> answer = new CompletableFuture<>();
        driver.execute(effect, answer::complete);
        return answer;
    }

    /** Without a result, every later command would be treated as a duplicate of the running command. */
    @Test
    void errorInConfirmIsReportedLikeAnyFailure() throws Exception {
        TccDriver driver = driver(call -> {
            if (call.attempt() == 1) {
                throw new StackOverflowError("planned");
            }
        });
        BranchRef ref = tried(1);
        assertThat(execute(driver, new TccEffect.Execute(ref, FenceCommand.CONFIRM, 1))
                        .get(20, TimeUnit.SECONDS))
                .isEqualTo(new TccInput.Busy(ref, "java.lang.StackOverflowError: planned"));
        assertThat(execute(driver, new TccEffect.Execute(ref, FenceCommand.CONFIRM, 2))
                        .get(20, TimeUnit.SECONDS))
                .isEqualTo(new TccInput.Executed(ref, BranchReport.DONE));
    }

    /** Otherwise the TCC branches of an earlier release would stay unresolved without any warning. */
    @Test
    void processWithoutOperationsReportsStuckTccBranches() throws Exception {
        TccDriver bare = new TccDriver(
                Map.of(SHELF, fences), new TccOperationRegistry(), workers, Runnable::run, FaultHook.NONE);
        BranchRef left = tried(1);
        for (int scan = 1; scan < StuckBranchDetector.SCANS_UNTIL_STUCK; scan++) {
            // An early report would hide other instances' errors and would include branches that are about to complete.
            assertThat(bare.list(SHELF, true).rows()).as("scan " + scan).isEmpty();
        }
        BranchRef live = tried(2);

        assertThat(bare.list(SHELF, true).rows()).containsExactly(new FenceRow(left, FenceState.TRIED));
        assertThat(sendConfirm(bare, left, 1).toString()).contains("has declared no TCC operation 'reserve'");
        assertThat(driver(call -> {}).list(SHELF, true).rows())
                .as("listed by a process that declares operations")
                .extracting(FenceRow::branch)
                .containsExactlyInAnyOrder(left, live);
    }

    /** Other instances may declare the operation, so only repeated commands cause a warning. */
    @Test
    void commandForUndeclaredOperationChangesNothingAndIsEventuallyReported() throws Exception {
        TccDriver bare = new TccDriver(
                Map.of(SHELF, fences), new TccOperationRegistry(), workers, Runnable::run, FaultHook.NONE);
        BranchRef ref = tried(1);
        String why = "this process has declared no TCC operation 'reserve' of resource 'shelf-db'; an instance that"
                + " declares it must confirm or cancel the branch";
        assertThat(sendConfirm(bare, ref, TccCommandRunner.MAX_SILENT_SKIPS))
                .isEqualTo(new TccInput.Undeclared(ref, why, false));
        assertThat(sendConfirm(bare, ref, TccCommandRunner.MAX_SILENT_SKIPS + 1))
                .isEqualTo(new TccInput.Undeclared(ref, why, true));
        assertThat(bare.find(ref)).contains(FenceState.TRIED);
        assertThat(sendConfirm(driver(call -> {}), ref, 1)).isEqualTo(new TccInput.Executed(ref, BranchReport.DONE));
    }

    /** Otherwise only TCC branches on the last page are ever found. */
    @Test
    void orphanScanCoversAllPages() {
        OrphanedTccBranchFilter reservations = new OrphanedTccBranchFilter();
        FenceRow first = new FenceRow(ref(1), FenceState.TRIED);
        FenceRow second = new FenceRow(ref(2), FenceState.TRIED);
        FencePage page = new FencePage(List.of(first), new FenceRange(Optional.empty(), Optional.of(ref(1))));
        FencePage lastPage = new FencePage(List.of(second), new FenceRange(Optional.of(ref(1)), Optional.empty()));
        for (int scan = 1; scan < StuckBranchDetector.SCANS_UNTIL_STUCK; scan++) {
            assertThat(reservations.filter(page).rows()).isEmpty();
            assertThat(reservations.filter(lastPage).rows()).isEmpty();
        }

        assertThat(reservations.filter(page)).isEqualTo(page);
        assertThat(reservations.filter(lastPage)).isEqualTo(lastPage);
    }

    /** A late vote aborts its transaction, and a caller waits for its fence. */
    @Test
    void slowConfirmDelaysNeitherVotesNorCallers() throws Exception {
        CountDownLatch mayEnd = new CountDownLatch(1);
        TccDriver driver = driver(call -> mayEnd.await());
        CompletableFuture<TccInput> slow = execute(driver, new TccEffect.Execute(tried(1), FenceCommand.CONFIRM, 1));
        BranchRef begunElsewhere = tried(4);
        assertThat(execute(driver, new TccEffect.Execute(begunElsewhere, FenceCommand.CANCEL, 1, true))
                        .get(20, TimeUnit.SECONDS))
                .isEqualTo(new TccInput.Executed(begunElsewhere, BranchReport.DONE));
        BranchRef voting = tried(2);
        assertThat(execute(driver, new TccEffect.ReadFence(voting)).get(20, TimeUnit.SECONDS))
                .isEqualTo(new TccInput.FenceRead(voting, Optional.of(FenceState.TRIED)));
        BranchRef failed = ref(3);
        assertThat(execute(driver, new TccEffect.Execute(failed, FenceCommand.FENCE_OFF, 1, true))
                        .get(20, TimeUnit.SECONDS))
                .isEqualTo(new TccInput.Executed(failed, BranchReport.DONE));
        assertThat(slow).isNotDone();
        mayEnd.countDown();
        assertThat(slow.get(20, TimeUnit.SECONDS)).isInstanceOf(TccInput.Executed.class);
    }

    private static void awaitUninterruptibly(CountDownLatch latch) {
        boolean isInterrupted = false;
        while (latch.getCount() > 0) {
            try {
                latch.await();
            } catch (InterruptedException e) {
                isInterrupted = true;
            }
        }
        if (isInterrupted) {
            Thread.currentThread().interrupt();
        }
    }

    /** Otherwise enough hanging Confirms would block every Confirm of the resource until the process restarts. */
    @Test
    void confirmThatIgnoresInterruptDoesNotBlockOthers() throws Exception {
        CountDownLatch mayEnd = new CountDownLatch(1);
        JdbcSettings shortTimeout =
                JdbcSettings.PRODUCTION.withDevelopment(true).withTccTimeout(Duration.ofMillis(100));
        try (JdbcResource shortTimeoutResource =
                        new JdbcResource(SHELF, pool, () -> CLUSTER, TestDatabase.H2.dialect(), shortTimeout);
                KeyedExecutor many = new KeyedExecutor("many", 16)) {
            TccOperationRegistry operations = new TccOperationRegistry();
            operations.declare(new Reserve(call -> {
                if (call.attempt() == 1) {
                    awaitUninterruptibly(mayEnd);
                }
            }));
            TccDriver driver = new TccDriver(
                    Map.of(SHELF, TccFence.of(shortTimeoutResource).orElseThrow()),
                    operations,
                    many,
                    Runnable::run,
                    FaultHook.NONE);
            for (int i = 1; i <= 6; i++) {
                assertThat(sendConfirm(driver, tried(i), 1).toString()).contains("timed out");
            }
            assertThat(sendConfirm(driver, ref(1), 2).toString()).contains("an earlier run of the command hangs");
            assertThat(fences.execute(ref(2), FenceCommand.CONFIRM, (work, row) -> {}))
                    .as("in another process")
                    .isEqualTo(BranchReport.DONE);
            BranchRef another = tried(7);
            assertThat(sendConfirm(driver, another, 2)).isEqualTo(new TccInput.Executed(another, BranchReport.DONE));
            mayEnd.countDown();
            await("the hanging thread returns")
                    .until(() ->
                            sendConfirm(driver, ref(1), 2).equals(new TccInput.Executed(ref(1), BranchReport.DONE)));
        }
    }

    private static TccInput sendConfirm(TccDriver driver, BranchRef ref, int attempt) throws Exception {
        return execute(driver, new TccEffect.Execute(ref, FenceCommand.CONFIRM, attempt))
                .get(20, TimeUnit.SECONDS);
    }

    /** Otherwise the fence row would record success, and the other thread's later work would fail unnoticed. */
    @Test
    void confirmThatReturnsBeforeItsAsyncWorkIsRolledBack() throws Exception {
        CountDownLatch mayEnd = new CountDownLatch(1);
        ExecutorService carrying = new ContextPropagatingExecutorService(Executors.newSingleThreadExecutor());
        TccDriver driver = driver(call -> {
            Future<Boolean> unused = carrying.submit(() -> {
                awaitUninterruptibly(mayEnd);
                if (call.attempt() == 2) {
                    throw new SQLException("no such table");
                }
                return true;
            });
        });
        BranchRef ref = tried(1);

        assertThat(sendConfirm(driver, ref, 1).toString())
                .contains("Confirm of reserve is rolled back", "is still running");
        assertThat(fences.read(ref).orElseThrow().state()).isEqualTo(FenceState.TRIED);
        mayEnd.countDown();
        assertThat(sendConfirm(driver, ref, 2).toString())
                .contains("Confirm of reserve is rolled back", "no such table");
        assertThat(sendConfirm(driver, ref, 3)).isEqualTo(new TccInput.Executed(ref, BranchReport.DONE));
        carrying.shutdown();
    }

    /** Otherwise a charge would be kept because its refund ran too early. */
    @Test
    void pendingCancelIsRetriedUntilDatabaseIsAvailable() {
        PendingCancelRetry reopenings =
                new PendingCancelRetry((ref, work) -> workers.runUnordered("test", KeyedExecutor.Lane.UNDOING, work));
        AtomicInteger asked = new AtomicInteger();
        AtomicBoolean isRecorded = new AtomicBoolean();
        PendingCancelRetry.RecordCancel away = () -> {
            if (asked.incrementAndGet() < 4) {
                throw new SQLException("away");
            }
        };
        reopenings.add(ref(1), away, () -> isRecorded.set(true));
        assertThat(isRecorded).isFalse();
        assertThat(reopenings.branches()).containsExactly(ref(1));
        await("the database is available again").untilTrue(isRecorded);
        assertThat(reopenings.branches()).isEmpty();
    }
}
