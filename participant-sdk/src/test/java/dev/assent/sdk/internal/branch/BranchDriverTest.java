package dev.assent.sdk.internal.branch;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.mockito.ArgumentMatchers.any;
import static org.mockito.Mockito.doAnswer;
import static org.mockito.Mockito.doThrow;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.timeout;
import static org.mockito.Mockito.verify;
import static org.mockito.Mockito.when;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import dev.assent.api.BranchId;
import dev.assent.api.ClusterId;
import dev.assent.api.InstanceId;
import dev.assent.api.ResourceName;
import dev.assent.api.TransactionId;
import dev.assent.protocol.DatabaseError;
import dev.assent.protocol.Vote;
import dev.assent.protocol.branch.BranchCore;
import dev.assent.protocol.branch.BranchEffect;
import dev.assent.protocol.branch.BranchInput;
import dev.assent.protocol.branch.BranchRef;
import dev.assent.protocol.branch.BranchSettings;
import dev.assent.protocol.rpc.Command;
import dev.assent.protocol.rpc.Notice;
import dev.assent.sdk.LogCapture;
import dev.assent.sdk.internal.concurrent.CoordinatorLink;
import dev.assent.sdk.internal.concurrent.Core;
import dev.assent.sdk.internal.concurrent.CoreDriver;
import dev.assent.sdk.internal.concurrent.KeyedExecutor;
import dev.assent.sdk.internal.concurrent.MonotonicClock;
import dev.assent.sdk.internal.fault.FaultHook;
import dev.assent.sdk.spi.TransactionObserver;
import dev.assent.sdk.spi.resource.PhaseTwoOutcome;
import dev.assent.sdk.spi.resource.Resource;
import dev.assent.sdk.spi.resource.ResourceBranch;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.slf4j.LoggerFactory;

@Timeout(60)
class BranchDriverTest {
    private static final ResourceName RESOURCE = new ResourceName("shop-db");
    private static final InstanceId INSTANCE = new InstanceId("7c2p4m9q1z5t");
    private static final TransactionId XID = new TransactionId(new ClusterId("shop", "k3j9x0ab"), 0, 3, 1);
    private static final BranchRef OTHER = new BranchRef(XID, new BranchId(RESOURCE, INSTANCE, 900));

    private static final ResourceName HEALTHY = new ResourceName("stock-db");
    private static final BranchRef ON_HEALTHY = new BranchRef(XID, new BranchId(HEALTHY, INSTANCE, 901));

    private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
    private KeyedExecutor workers = new KeyedExecutor("test", 1);
    private final CoordinatorLink link = mock(CoordinatorLink.class);

    @AfterEach
    void stop() {
        // Waits for running steps, whose log output would otherwise reach the next test.
        workers.close(10_000);
        timer.shutdownNow();
    }

    // Otherwise a few statements that ignore cancellation delay every commit of the process by seconds.
    @Test
    void commitsAreNotBlockedByRollbackWaitingForStatement() throws Exception {
        CompletableFuture<String> rollingBack = new CompletableFuture<>();
        CompletableFuture<String> statementEnds = new CompletableFuture<>();
        CompletableFuture<BranchRef> committed = new CompletableFuture<>();
        ResourceBranch open = mock(ResourceBranch.class);
        Resource database = mock(Resource.class);
        doAnswer(call -> {
                    rollingBack.complete("waits");
                    return statementEnds.get(30, TimeUnit.SECONDS);
                })
                .when(database)
                .rollBack(open);
        when(database.name()).thenReturn(RESOURCE);
        when(database.open(any(), any(), any())).thenReturn(open);
        when(database.commitPrepared(any())).thenAnswer(call -> {
            committed.complete(call.getArgument(0));
            return PhaseTwoOutcome.COMMITTED;
        });
        BranchDriver driver = driver(database);

        LocalBranch branch = driver.branchAt(XID, 0, RESOURCE, Duration.ofSeconds(30));
        assertThat(branch.closed()).isEmpty();
        assertThat(rollingBack.get(10, TimeUnit.SECONDS)).isEqualTo("waits");
        driver.leaderReady(0, 1);

        try {
            assertThat(committed.get(10, TimeUnit.SECONDS)).isEqualTo(OTHER);
        } finally {
            statementEnds.complete("ended");
        }
    }

    @Test
    void databaseOutageIsLoggedAtItsStartAndItsEndOnly() throws Exception {
        Resource database = mock(Resource.class);
        when(database.name()).thenReturn(RESOURCE);
        SQLException down = new SQLException("Connection refused", "08001");
        when(database.commitPrepared(any())).thenThrow(down);
        when(database.listPrepared()).thenThrow(down).thenThrow(down).thenReturn(List.of());
        BranchSteps steps = new BranchSteps(
                Map.of(RESOURCE, database),
                TccBranchHandler.NONE,
                Duration.ofSeconds(5),
                FaultHook.NONE,
                new RecoveryThrottle(System::nanoTime));
        try (LogCapture outages = new LogCapture(OutageLog.class.getName());
                LogCapture attempts = new LogCapture(BranchSteps.class.getName())) {
            for (int attempt = 0; attempt < 200; attempt++) {
                steps.commitPrepared(new BranchRef(XID, new BranchId(RESOURCE, INSTANCE, attempt % 20)));
            }
            steps.listPrepared(RESOURCE);
            steps.listPrepared(RESOURCE);
            assertThat(outages.messages()).hasSize(1);

            steps.listPrepared(RESOURCE);
            steps.listPrepared(RESOURCE);
            assertThat(outages.messages()).hasSize(2);
            assertThat(attempts.messages()).isEmpty();

            doThrow(new SQLException("permission denied", "42501"))
                    .when(database)
                    .commitPrepared(any());
            steps.commitPrepared(OTHER);
            assertThat(attempts.messages())
                    .as("a failure that is not an outage")
                    .hasSize(1);
        }
    }

    // The leader keeps only the start of the text, so a repeated message would displace the root cause.
    @Test
    void reportedFailureDoesNotRepeatTheMessageOfAWrappedException() throws Exception {
        Resource database = mock(Resource.class);
        when(database.name()).thenReturn(RESOURCE);
        SQLException timeout = new SQLException("pool timeout", new SQLException("refused", "08001"));
        when(database.commitPrepared(any())).thenThrow(new SQLException(timeout.getMessage(), timeout));
        BranchSteps steps = new BranchSteps(
                Map.of(RESOURCE, database),
                TccBranchHandler.NONE,
                Duration.ofSeconds(5),
                FaultHook.NONE,
                new RecoveryThrottle(System::nanoTime));

        assertThat(steps.commitPrepared(OTHER).toString())
                .containsOnlyOnce("pool timeout")
                .contains("refused");
    }

    // Otherwise an operator cannot see whether a restarted service has resolved its branches.
    @Test
    void recoveredBranchOfEarlierIncarnationIsLogged() throws Exception {
        Resource database = mock(Resource.class);
        when(database.name()).thenReturn(RESOURCE);
        when(database.commitPrepared(any()))
                .thenAnswer(call -> PhaseTwoOutcome.COMMITTED)
                .thenAnswer(call -> PhaseTwoOutcome.NOTHING_FOUND);
        BranchDriver driver = driver(database);
        ListAppender<ILoggingEvent> appender = new ListAppender<>();
        Logger logger = (Logger) LoggerFactory.getLogger(BranchWorkers.class);
        appender.start();
        logger.addAppender(appender);
        try {
            driver.leaderReady(0, 1);
            driver.leaderReady(0, 2);
            await("both results are logged")
                    .until(() -> List.copyOf(appender.list).size() == 2);
        } finally {
            logger.detachAppender(appender);
        }
        assertThat(appender.list.get(0).getFormattedMessage())
                .isEqualTo("Recovery committed an in-doubt branch: branch=" + OTHER.branch() + ", xid=" + XID);
        // A listing may predate the branch's completion, so a missing branch is not a warning.
        assertThat(appender.list.get(1).getLevel()).isEqualTo(Level.INFO);
        assertThat(appender.list.get(1).getFormattedMessage()).contains("is gone");
    }

    // Otherwise a crashed process's branches keep their locks as long as a busy process has rows to delete.
    @Test
    void recoveryIsNotBlockedByRowDeletion() throws Exception {
        workers = new KeyedExecutor("test", 2);
        CompletableFuture<String> removed = new CompletableFuture<>();
        CompletableFuture<String> listed = new CompletableFuture<>();
        Resource database = mock(Resource.class);
        when(database.name()).thenReturn(RESOURCE);
        doAnswer(call -> removed.get(30, TimeUnit.SECONDS)).when(database).deleteCommitMarkers(any());
        when(database.listPrepared()).thenAnswer(call -> {
            listed.complete("listed");
            return List.of();
        });
        BranchDriver driver = driver(
                input -> input instanceof BranchInput.LeaderReady
                        ? List.of(
                                new BranchEffect.RemoveRows(RESOURCE, List.of(OTHER)),
                                new BranchEffect.ListPrepared(RESOURCE))
                        : List.of(),
                database);

        driver.leaderReady(0, 1);

        try {
            assertThat(listed.get(10, TimeUnit.SECONDS)).isEqualTo("listed");
        } finally {
            removed.complete("removed");
        }
    }

    // Otherwise recovery stalls while an old snapshot prevents the database from purging dead rows.
    @Test
    void recoveryIsNotBlockedByTableScans() throws Exception {
        workers = new KeyedExecutor("test", 2);
        CompletableFuture<List<BranchRef>> looked = new CompletableFuture<>();
        CompletableFuture<String> listed = new CompletableFuture<>();
        Resource database = mock(Resource.class);
        when(database.name()).thenReturn(RESOURCE);
        when(database.listCommitMarkers()).thenAnswer(call -> looked.get(30, TimeUnit.SECONDS));
        when(database.listPrepared()).thenAnswer(call -> {
            listed.complete("listed");
            return List.of();
        });
        BranchDriver driver = driver(
                input -> input instanceof BranchInput.LeaderReady
                        ? List.of(new BranchEffect.ListCommitMarkers(RESOURCE), new BranchEffect.ListPrepared(RESOURCE))
                        : List.of(),
                database);

        driver.leaderReady(0, 1);

        try {
            assertThat(listed.get(10, TimeUnit.SECONDS)).isEqualTo("listed");
        } finally {
            looked.complete(List.of());
        }
    }

    // Otherwise a branch that an operator completed counts as in doubt and delays shutdown.
    @Test
    void branchCompletedElsewhereIsReleased() throws Exception {
        Resource database = mock(Resource.class);
        when(database.name()).thenReturn(RESOURCE);
        when(database.open(any(), any(), any())).thenReturn(mock(ResourceBranch.class));
        BranchRef first = new BranchRef(XID, new BranchId(RESOURCE, INSTANCE, 0));
        BranchDriver driver = driver(
                input ->
                        input instanceof BranchInput.LeaderReady ? List.of(new BranchEffect.Release(first)) : List.of(),
                database);
        assertThat(driver.branchAt(XID, 0, RESOURCE, Duration.ofSeconds(30)).ref())
                .isEqualTo(first);
        assertThat(driver.openCount()).isEqualTo(1);

        driver.leaderReady(0, 1);

        await("the branch is released").until(() -> driver.openCount() == 0);
        verify(database).release(first);
    }

    // Otherwise a dead database host occupies all threads, and no other database can commit.
    @Test
    void commitsAreNotBlockedByUnresponsiveDatabase() throws Exception {
        CompletableFuture<String> hanging = new CompletableFuture<>();
        CompletableFuture<PhaseTwoOutcome> answer = new CompletableFuture<>();
        CompletableFuture<BranchRef> committed = new CompletableFuture<>();
        Resource dead = mock(Resource.class);
        when(dead.name()).thenReturn(RESOURCE);
        when(dead.commitPrepared(any())).thenAnswer(call -> {
            hanging.complete("hangs");
            return answer.get(30, TimeUnit.SECONDS);
        });
        Resource healthy = mock(Resource.class);
        when(healthy.name()).thenReturn(HEALTHY);
        when(healthy.commitPrepared(any())).thenAnswer(call -> {
            committed.complete(call.getArgument(0));
            return PhaseTwoOutcome.COMMITTED;
        });
        BranchDriver driver = driver(dead, healthy);

        driver.leaderReady(0, 1);
        assertThat(hanging.get(10, TimeUnit.SECONDS)).isEqualTo("hangs");
        driver.leaderReady(1, 1);

        try {
            assertThat(committed.get(10, TimeUnit.SECONDS)).isEqualTo(ON_HEALTHY);
        } finally {
            answer.complete(PhaseTwoOutcome.COMMITTED);
        }
    }

    // Otherwise a busy process prepares branches until it exits, and some of the votes are lost.
    @Test
    void stoppingProcessVotesNoWithRetryableError() throws Exception {
        Resource database = mock(Resource.class);
        when(database.name()).thenReturn(RESOURCE);
        when(database.open(any(), any(), any())).thenReturn(mock(ResourceBranch.class));
        BranchCore core = new BranchCore(INSTANCE, List.of(RESOURCE), BranchSettings.DEFAULTS, 0);
        BranchDriver driver = driver(input -> core.on(input, 0), database);
        Vote no = new Vote.No("the participant is shutting down", Optional.of(new DatabaseError("08006", 0, true)));

        LocalBranch before = driver.branchAt(XID, 0, RESOURCE, Duration.ofSeconds(30));
        assertThat(driver.refuseToPrepare()).isCompleted();
        LocalBranch after =
                driver.branchAt(new TransactionId(XID.cluster(), 0, 3, 2), 0, RESOURCE, Duration.ofSeconds(30));

        for (BranchRef branch : List.of(before.ref(), after.ref())) {
            driver.onCommand(new Command.Prepare(branch.xid(), branch.branch()));
            verify(link, timeout(10_000)).send(0, new Notice.Voted(branch.xid(), branch.branch(), no, 0));
        }
        assertThat(driver.inDoubt()).isEmpty();
    }

    /**
     * Stubs the core. Rolls back every opened branch, and commits another branch when a leader is ready. The shard
     * selects the resource.
     */
    private static List<BranchEffect> on(BranchInput input) {
        if (input instanceof BranchInput.Opened opened) {
            return List.of(new BranchEffect.RollBack(opened.xid(), opened.branch()));
        }
        return input instanceof BranchInput.LeaderReady ready
                ? List.of(new BranchEffect.CommitPrepared(ready.shard() == 0 ? OTHER : ON_HEALTHY))
                : List.of();
    }

    private BranchDriver driver(Resource... databases) {
        return driver(BranchDriverTest::on, databases);
    }

    private BranchDriver driver(Function<BranchInput, List<BranchEffect>> on, Resource... databases) {
        BranchDriver.Dependencies setting = new BranchDriver.Dependencies(
                INSTANCE,
                List.of(databases),
                Duration.ofSeconds(5),
                link,
                workers,
                FaultHook.NONE,
                TransactionObserver.NONE,
                TccBranchHandler.NONE);
        Core<BranchInput, BranchEffect> core = Core.of((input, nowNanos) -> on.apply(input), () -> Long.MAX_VALUE);
        return new BranchDriver(setting, core, List::of, new CoreDriver.Clocks(new MonotonicClock(), timer));
    }
}
