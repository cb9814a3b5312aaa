package dev.assent.sdk.internal.threephase;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.assent.api.BranchId;
import dev.assent.api.InstanceId;
import dev.assent.api.ResourceName;
import dev.assent.api.TransactionId;
import dev.assent.protocol.Decision;
import dev.assent.protocol.Vote;
import dev.assent.protocol.branch.BranchRef;
import dev.assent.protocol.rpc.BranchReport;
import dev.assent.protocol.rpc.Command;
import dev.assent.protocol.rpc.Notice;
import dev.assent.protocol.rpc.Request;
import dev.assent.protocol.threephase.AcceptorAnswer;
import dev.assent.protocol.threephase.AcceptorInput;
import dev.assent.protocol.threephase.AcceptorState;
import dev.assent.protocol.threephase.LocalBranchStatus;
import dev.assent.protocol.threephase.TerminationTimeouts;
import dev.assent.protocol.time.Backoff;
import dev.assent.sdk.internal.concurrent.CoordinatorLink;
import dev.assent.sdk.internal.concurrent.CoreDriver;
import dev.assent.sdk.internal.concurrent.KeyedExecutor;
import dev.assent.sdk.internal.concurrent.MonotonicClock;
import dev.assent.sdk.internal.fault.FaultHook;
import dev.assent.sdk.internal.jdbc.JdbcResource;
import dev.assent.sdk.internal.jdbc.JdbcSettings;
import dev.assent.sdk.internal.jdbc.TestDatabase;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import org.h2.jdbcx.JdbcDataSource;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Tests a process that finds acceptor rows of an earlier incarnation. Its branches, the coordinator and the peer are
 * fakes.
 */
@Timeout(60)
class AcceptorDriverTest {
    private static final long MILLI = 1_000_000;
    private static final TerminationTimeouts TIMES =
            new TerminationTimeouts(20 * MILLI, 200 * MILLI, 100 * MILLI, new Backoff(5 * MILLI, 20 * MILLI));
    /** Timeouts so long that the process never contacts its peers. */
    private static final TerminationTimeouts NEVER_TERMINATE =
            new TerminationTimeouts(Long.MAX_VALUE / 4, 1, 1, TIMES.backoff());

    private static final AcceptorState COMMITTED = new AcceptorState.Decided(Decision.COMMIT);
    private static final AtomicInteger COUNT = new AtomicInteger();

    private final Queue<Notice> notices = new ConcurrentLinkedQueue<>();
    private final Queue<Command> commands = new ConcurrentLinkedQueue<>();
    private final Queue<PeerRequest> requests = new ConcurrentLinkedQueue<>();
    private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
    private final KeyedExecutor workers = new KeyedExecutor("acceptors", 1);
    private JdbcResource resource;
    private AcceptorTable rows;
    private ThreePhaseBranches joined;
    private Function<TerminationTimeouts, AcceptorDriver> driverFactory;
    private AcceptorDriver driver;

    private volatile LocalBranchStatus standing = LocalBranchStatus.PREPARED;
    private volatile BranchReport commitReport = BranchReport.DONE;
    private Optional<BranchRef> forgotten = Optional.empty();
    private CompletableFuture<List<AcceptorAnswer>> answer = new CompletableFuture<>();

    @BeforeEach
    void open() throws SQLException {
        ResourceName name = PeerRequestFixtures.ORDERS.resource();
        JdbcDataSource database = new JdbcDataSource();
        database.setURL("jdbc:h2:mem:acceptors" + COUNT.incrementAndGet() + ";DB_CLOSE_DELAY=-1");
        resource = new JdbcResource(
                name,
                database,
                () -> PeerRequestFixtures.CLUSTER,
                TestDatabase.H2.dialect(),
                JdbcSettings.PRODUCTION.withDevelopment(true));
        assertThat(resource.check()).isEmpty();
        rows = AcceptorTable.of(resource).orElseThrow();
        rows.createTable();

        joined = new ThreePhaseBranches(new FakeCoordinator(), Map.of(name, rows), workers);
        PeerClient peers = (question, addresses, timeout) -> {
            requests.add(question);
            return answer.copy();
        };
        PeerAuthorization admission =
                new PeerAuthorization(PeerRequestFixtures.CLUSTER, Map.of(name, PeerRequestFixtures.KEY));
        driverFactory = times -> new AcceptorDriver(
                new AcceptorDriver.Config(
                        new InstanceId("8c2p4m9q1z5t"), admission, peers, "", times, 20 * MILLI, FaultHook.NONE),
                joined,
                new FakeBranches(),
                new CoreDriver.Clocks(new MonotonicClock(), timer));
        driver = driverFactory.apply(TIMES);
    }

    @AfterEach
    void close() {
        timer.shutdownNow();
        workers.close();
        resource.close();
    }

    private final class FakeCoordinator implements CoordinatorLink {
        @Override
        public boolean send(int shard, Notice notice) {
            notices.add(notice);
            if (notice instanceof Notice.DecisionQueried asked
                    && forgotten.equals(Optional.of(new BranchRef(asked.xid(), asked.branch())))) {
                driver.onCommand(new Command.BranchAnswer(asked.xid(), asked.branch(), Command.Verdict.EXPIRED));
            }
            return true;
        }

        @Override
        public void request(int shard, long number, Request request) {}
    }

    private final class FakeBranches implements BranchAccess {
        @Override
        public void deliver(Command command) {
            commands.add(command);
            if (command instanceof Command.CommitBranch it) {
                boolean unused = joined.send(0, new Notice.Reported(it.xid(), it.branch(), commitReport));
            } else if (command instanceof Command.AbortBranch it) {
                boolean unused = joined.send(0, new Notice.Reported(it.xid(), it.branch(), BranchReport.DONE));
            }
        }

        @Override
        public LocalBranchStatus stateOf(BranchRef branch) {
            return standing;
        }
    }

    private void write(BranchRef branch, AcceptorState state) throws SQLException {
        AcceptorRow first = AcceptorRow.of(PeerRequestFixtures.ACCEPTORS, PeerRequestFixtures.stockAt("10.0.0.7:7300"));
        boolean unused = rows.change(branch, row -> new AcceptorTable.Change<>(first.withState(state), true));
    }

    private static AcceptorState undecided() {
        return new AcceptorState.Undecided(PeerRequestFixtures.ACCEPTORS, 0, Optional.empty());
    }

    private boolean hasCommitCommand(BranchRef branch) {
        return commands.contains(new Command.CommitBranch(branch.xid(), branch.branch()));
    }

    // Otherwise the branch keeps its locks as long as the other process is down.
    @Test
    void decisionIsAppliedAfterItsWriterStopped() throws SQLException {
        BranchRef branch = PeerRequestFixtures.orders(1);
        write(branch, undecided());
        driver.start();
        await("the peer is queried").until(() -> !requests.isEmpty());
        assertThat(hasCommitCommand(branch)).isFalse();
        write(branch, COMMITTED);
        await("the branch commits").until(() -> hasCommitCommand(branch));
    }

    // Otherwise the process that knows the decision restarts and leaves its peers in doubt.
    @Test
    void decisionOfEarlierIncarnationIsSentToPeers() throws SQLException {
        write(PeerRequestFixtures.orders(1), COMMITTED);
        driver.start();
        await("the peer receives the decision")
                .until(() -> requests.stream()
                        .anyMatch(question -> question.input().equals(new AcceptorInput.Learn(Decision.COMMIT))));
    }

    // Otherwise a branch in a restored database rolls back a transaction that its peers committed and forgot.
    @Test
    void branchThatCoordinatorForgotStaysInDoubt() throws SQLException {
        BranchRef restored = PeerRequestFixtures.orders(1);
        BranchRef other = PeerRequestFixtures.orders(2);
        forgotten = Optional.of(restored);
        answer = CompletableFuture.completedFuture(List.of(new AcceptorAnswer.RefusedToJoin()));
        write(restored, undecided());
        write(other, undecided());
        driver.start();
        await("the other branch aborts")
                .until(() -> commands.contains(new Command.AbortBranch(other.xid(), other.branch())));
        assertThat(requests).noneMatch(question -> question.branch().xid().equals(restored.xid()));
        assertThat(notices)
                .filteredOn(notice -> notice.equals(new Notice.DecisionQueried(restored.xid(), restored.branch())))
                .as("queried once; the branch sends further queries itself")
                .hasSize(1);
        assertThat(rows.find(restored).state()).isEqualTo(undecided());
    }

    // Otherwise the response of a leader that needs a second to report a forgotten transaction arrives too late.
    @Test
    void leaderIsQueriedWellBeforePeers() throws SQLException {
        BranchRef branch = PeerRequestFixtures.orders(1);
        Notice asked = new Notice.DecisionQueried(branch.xid(), branch.branch());
        write(branch, undecided());
        driver = driverFactory.apply(NEVER_TERMINATE);
        driver.start();
        await("the leader is queried").until(() -> notices.contains(asked));
        notices.clear();
        driver.leaderReady(branch.xid().shard());
        assertThat(notices).containsExactly(asked);
    }

    // Otherwise the row remains indefinitely after a process without 3PC completes its branch.
    @Test
    void rowOfBranchCompletedWithoutAcceptorCanBeDeleted() throws SQLException {
        BranchRef branch = PeerRequestFixtures.orders(1);
        commitReport = BranchReport.NOTHING_FOUND;
        write(branch, COMMITTED);
        driver.start();
        Notice shown = new Notice.RowQueried(branch.xid(), branch.branch(), Notice.RowState.CANCELLED);
        await("the coordinator is queried").until(() -> notices.contains(shown));
    }

    // Otherwise a TCC branch, which is durable before its prepare request, looks like a branch that voted without a
    // row.
    @Test
    void tccBranchJoinsOnRequest() throws SQLException {
        BranchRef tccBranch = joinTccBranch();
        assertThat(rows.find(tccBranch).state()).isInstanceOf(AcceptorState.Undecided.class);
        assertThat(notices).contains(new Notice.Joined(tccBranch.xid(), tccBranch.branch(), Vote.YES, 1));
    }

    private BranchRef joinTccBranch() {
        driver = driverFactory.apply(NEVER_TERMINATE);
        TransactionId xid = PeerRequestFixtures.orders(1).xid();
        BranchId branch = BranchId.ofCall(PeerRequestFixtures.ORDERS.resource(), xid, "1");
        AcceptorInput join = new AcceptorInput.Join(List.of(branch, PeerRequestFixtures.STOCK));
        driver.onCommand(new Command.AskAcceptor(xid, branch, join));
        await("the branch receives a prepare command").until(() -> commands.contains(new Command.Prepare(xid, branch)));
        boolean unused = joined.send(0, new Notice.Voted(xid, branch, Vote.YES, 1));
        return new BranchRef(xid, branch);
    }

    // Otherwise the process that joined confirms a second time, and the row remains.
    @Test
    void rowOfTccBranchIsDeletedAfterAnotherProcessConfirmed() throws SQLException {
        BranchRef tccBranch = joinTccBranch();
        write(tccBranch, COMMITTED);
        standing = LocalBranchStatus.GONE;
        Command forget = new Command.Forget(tccBranch.xid(), tccBranch.branch());
        driver.onCommand(forget);
        await("the fence row may also be deleted").until(() -> commands.contains(forget));
        assertThat(rows.find(tccBranch).isAbsent()).isTrue();
        assertThat(commands).noneMatch(Command.CommitBranch.class::isInstance);
    }

    // Otherwise this process receives the commit after the branch completed, and reports that there is nothing to
    // confirm.
    @Test
    void tccBranchCompletedByAnotherProcessIsIgnored() throws SQLException {
        BranchRef tccBranch = joinTccBranch();
        boolean unused = rows.change(tccBranch, row -> new AcceptorTable.Change<>(AcceptorRow.ABSENT, true));
        Command answer = new Command.BranchAnswer(tccBranch.xid(), tccBranch.branch(), Command.Verdict.COMMIT);
        Command next = new Command.Forget(tccBranch.xid(), tccBranch.branch());
        driver.onCommand(answer);
        driver.onCommand(next);
        await("the next command is delivered").until(() -> commands.contains(next));
        assertThat(commands).doesNotContain(answer);
        assertThat(notices).noneMatch(Notice.Reported.class::isInstance);
    }

    // Otherwise a Confirm that failed once is mistaken for a heuristic outcome and never retried.
    @Test
    void failedConfirmIsRetriedUntilItSucceeds() throws SQLException {
        BranchRef branch = PeerRequestFixtures.orders(1);
        commitReport = BranchReport.BUSY;
        write(branch, COMMITTED);
        driver.start();
        Command commit = new Command.CommitBranch(branch.xid(), branch.branch());
        await("the command is sent again")
                .until(() -> commands.stream().filter(commit::equals).count() > 1);
        Notice shown = new Notice.RowQueried(branch.xid(), branch.branch(), Notice.RowState.COMMITTED);
        assertThat(notices).doesNotContain(shown);
        commitReport = BranchReport.DONE;
        await("the Confirm succeeds").until(() -> notices.contains(shown));
    }

    // Otherwise a flood of peer requests holds all connections, and no decided branch can complete.
    @Test
    void acceptorsLeaveConnectionsForBranchCompletion() throws Exception {
        CountDownLatch isAtWork = new CountDownLatch(1);
        CountDownLatch end = new CountDownLatch(1);
        CountDownLatch done = new CountDownLatch(8);
        try (KeyedExecutor many = new KeyedExecutor("many", 8)) {
            AcceptorTableExecutor asked =
                    new AcceptorTableExecutor(Map.of(PeerRequestFixtures.ORDERS.resource(), rows), many);
            for (int i = 0; i < 8; i++) {
                BranchRef branch = PeerRequestFixtures.orders(i);
                asked.withRow(
                        branch,
                        table -> {
                            boolean unused = table.change(branch, row -> {
                                isAtWork.countDown();
                                awaitQuietly(end);
                                return new AcceptorTable.Change<>(row, true);
                            });
                            done.countDown();
                        },
                        AcceptorTableExecutor.IGNORE_FAILURE);
            }
            isAtWork.await();
            for (int i = 0; i < 1_000; i++) {
                assertThat(resource.listCommitMarkers(1)).isEmpty();
            }
            end.countDown();
            done.await();
        }
    }

    private static void awaitQuietly(CountDownLatch latch) {
        try {
            latch.await();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    // Otherwise peer requests and the completion of decided branches block each other.
    @Test
    void acceptorsUseDedicatedThreads() throws SQLException {
        CountDownLatch end = new CountDownLatch(1);
        workers.add(
                PeerRequestFixtures.ORDERS.resource().value(),
                "busy",
                KeyedExecutor.Lane.FINISHING,
                () -> awaitQuietly(end));
        write(PeerRequestFixtures.orders(1), COMMITTED);
        driver.start();
        await("the row is processed").until(() -> hasCommitCommand(PeerRequestFixtures.orders(1)));
        end.countDown();
    }
}
