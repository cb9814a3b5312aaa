package dev.assent.it;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.assent.api.TransactionId;
import dev.assent.cli.node.InProcessCli;
import dev.assent.cli.node.InProcessCli.Result;
import dev.assent.coordinator.admin.client.AdminChannels;
import dev.assent.proto.v1.CoordinatorServiceGrpc;
import dev.assent.proto.v1.GetOutcomeRequest;
import dev.assent.proto.v1.Outcome;
import dev.assent.sdk.Assent;
import dev.assent.sdk.GlobalTransaction;
import dev.assent.sdk.ReturnAfter;
import dev.assent.sdk.TransactionAbortedException;
import dev.assent.sdk.TransactionOptions;
import dev.assent.testkit.Await;
import dev.assent.testkit.ConsistencyChecker;
import dev.assent.testkit.LocalCluster;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestInstance.Lifecycle;
import org.junit.jupiter.api.io.TempDir;

/** Tests the operator commands for transactions that cannot complete without intervention. */
@TestInstance(Lifecycle.PER_CLASS)
class StuckTransactionsTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final String REASON = "--reason=the disk is lost";
    private static final TransactionOptions RETURN_AFTER_DECISION =
            TransactionOptions.DEFAULT.withReturnAfter(ReturnAfter.DECISION);

    private Path directory = Path.of("");
    private LocalCluster cluster;
    private Ledger home;
    private RemoteLedger away;
    private Assent initiator;
    private AdminChannels channels;

    @BeforeAll
    void start(@TempDir Path given) {
        directory = given;
        cluster = LocalCluster.start(directory.resolve("cluster"), 1, 1, UnaryOperator.identity());
        home = new Ledger(directory, "home");
        away = new RemoteLedger(directory, "away", cluster.addresses());
        initiator = Assent.builder("home")
                .coordinators(cluster.addresses())
                .development(true)
                .resource("home-db", home.pool())
                .start();
        channels = new AdminChannels(TIMEOUT);
    }

    @AfterAll
    void verifyCleanup() {
        try (LocalCluster ended = cluster;
                Ledger local = home;
                RemoteLedger remote = away;
                Assent last = initiator;
                AdminChannels asked = channels) {
            new ConsistencyChecker(List.of(local, remote), ended::openTransactions).assertCleanedUp();
            assertThat(List.of(last, asked)).doesNotContainNull();
            assertThat(ended.failures()).isEmpty();
        }
    }

    @Test
    void permanentlyLostBranchCanBeAbandonedAndSettled_F75() throws SQLException {
        TransactionId xid = commitWhileAwayCrashes("gone");
        Result unexplained = tx("abandon", xid.toString());
        assertThat(unexplained.exitCode()).as(unexplained.output()).isEqualTo(2);
        assertThat(unexplained.output()).contains("The reason is missing.");
        assertRejected("abandoned or heuristically completed", tx("settle", xid.toString(), REASON));
        assertRejected("A decision is never reversed", tx("rollback", xid.toString(), REASON));

        Result abandoned = tx("abandon", xid.toString(), REASON);
        assertThat(abandoned.exitCode()).as(abandoned.output()).isZero();
        assertThat(abandoned.output()).contains("No data changes", "./assent tx settle " + xid + " away-db.");
        assertThat(outcome(xid)).isEqualTo(Outcome.HAZARD);
        assertThat(tx("show", xid.toString()).output())
                .contains("COMMITTING", "ABANDONED", "abandoned by ", ": the disk is lost");

        Result settled = tx("settle", xid.toString(), REASON);
        assertThat(settled.exitCode()).as(settled.output()).isZero();
        Await.that("the transaction ends", TIMEOUT, () -> !tx("list").output().contains(xid.toString()));
        assertThat(outcome(xid)).isEqualTo(Outcome.COMMITTED);

        away.restart();
        Await.that(
                "the branch commits after its process returns",
                TIMEOUT,
                () -> away.committedIds().contains("gone"));
    }

    @Test
    void transactionsOfADeadServiceAreFilteredAndResolvedInBulk() throws SQLException {
        away.arm("commit.before-database:delay:millis=60000");
        List<String> xids = new ArrayList<>();
        for (int i = 0; i < 3; i++) {
            xids.add(committed("bulk-" + i).toString());
        }
        away.kill();
        GlobalTransaction other = initiator.begin();
        Ledger.write(initiator.dataSource("home-db"), "other");
        Await.that(
                "only the dead service is awaited",
                TIMEOUT,
                () -> tx("list", "--resource=away-db", "--owner=home")
                                .output()
                                .split("waits for away-db, which has no running", -1)
                                .length
                        == 4);

        Result unconfirmed = tx("abandon", "--resource=away-db", "--confirm=2", REASON);
        assertThat(unconfirmed.exitCode()).as(unconfirmed.output()).isEqualTo(2);
        assertThat(unconfirmed.output()).contains("--confirm 3");
        assertRejected("has changed", tx("abandon", xids.get(0), "--if-version=0", REASON));
        assertThat(tx("list").output()).doesNotContain("abandoned");
        assertThat(tx("abandon", "--resource=away-db", "--confirm=3", REASON).exitCode())
                .isZero();
        assertThat(tx("settle", "--resource=away-db", "--confirm=3", "--reason=in bulk")
                        .exitCode())
                .isZero();
        assertThat(InProcessCli.run("audit", "--nodes=" + cluster.addresses())
                        .output()
                        .lines()
                        .filter(line -> line.contains("in bulk")))
                .hasSize(3);

        other.commit();
        away.restart();
        Await.that(
                "the branches commit",
                TIMEOUT,
                () -> away.committedIds().containsAll(List.of("bulk-0", "bulk-1", "bulk-2")));
    }

    @Test
    void errorOfAFailingCommitIsShown() throws SQLException {
        away.arm("commit.before-database:throw");
        String xid = committed("failing").toString();
        Await.that(
                "the error is shown", TIMEOUT, () -> tx("show", xid).output().contains("away-db, whose commit failed"));

        away.arm("commit.before-database:delay:millis=1");
        Await.that("the branch commits", TIMEOUT, () -> away.committedIds().contains("failing"));
    }

    @Test
    void completedAbortShowsItsFirstCauseAndTimeline() throws SQLException {
        GlobalTransaction open = initiator.begin();
        Ledger.write(initiator.dataSource("home-db"), "regretted");
        open.setRollbackOnly("no stock");
        assertThatThrownBy(open::commit).isInstanceOf(TransactionAbortedException.class);
        String xid = open.xid().toString();

        Await.that(
                "the abort is complete", TIMEOUT, () -> tx("show", xid).output().contains(" ABORTED "));
        assertThat(tx("show", xid).output()).contains("no stock", "TIMELINE", "x first cause");
        assertThat(tx("list", "--cause=ROLLBACK_ONLY").output()).contains(xid);
        assertThat(tx("list", "--cause=TIMEOUT").output()).doesNotContain(xid);
    }

    @Test
    void manuallyRolledBackBranchIsShownAndSettled() throws Exception {
        TransactionId xid = commitWhileAwayCrashes("undone");
        rollBackManually("away");
        away.restart();
        Await.that("the heuristic outcome is detected", TIMEOUT, () -> outcome(xid) == Outcome.MIXED);

        Pattern over = Pattern.compile(xid + " +COMMITTED .* rolled back manually");
        Await.that(
                "the transaction has ended and waits to be settled",
                TIMEOUT,
                () -> over.matcher(tx("list").output()).find());
        Result shown = tx("show", xid.toString());
        assertThat(shown.output())
                .contains(
                        "HEURISTIC_ROLLED_BACK",
                        "those changes are missing",
                        "./assent tx settle " + xid + " away-db.");
        assertThat(home.committedIds()).contains("undone");
        assertThat(away.committedIds()).doesNotContain("undone");

        assertThat(tx("settle", xid.toString(), "--reason=booked again").exitCode())
                .isZero();
        assertThat(tx("list").output()).doesNotContain(xid.toString());
        assertThat(outcome(xid)).isEqualTo(Outcome.COMMITTED);
        assertRejected("is abandoned or heuristically completed", tx("settle", xid.toString(), REASON));
    }

    @Test
    void operatorRollbackReportsItsReasonToTheInitiator() throws Exception {
        GlobalTransaction open = initiator.begin();
        Ledger.write(initiator.dataSource("home-db"), "open");
        assertRejected("no command to resend", tx("retry", open.xid().toString(), REASON));
        Result rolledBack = tx("rollback", open.xid().toString(), "--reason=holds a lock since noon");

        assertThat(rolledBack.exitCode()).as(rolledBack.output()).isZero();
        assertThat(rolledBack.output()).contains("None of its changes will be committed");
        assertThatThrownBy(open::commit)
                .isInstanceOf(TransactionAbortedException.class)
                .hasMessageContaining("an operator rolled it back: anonymous: holds a lock since noon");
        assertThat(home.committedIds()).doesNotContain("open");
    }

    @Test
    void retryResendsTheDecisionToARestartedBranch() throws SQLException {
        TransactionId xid = commitWhileAwayCrashes("retried");
        Result early = tx("retry", xid.toString(), REASON);
        assertThat(early.exitCode()).as(early.output()).isEqualTo(1);
        assertThat(early.output()).contains("Not every branch has acknowledged.", "UNACKNOWLEDGED");

        away.restart();
        Result late = tx("retry", xid.toString(), REASON);
        assertThat(late.exitCode()).as(late.output()).isZero();
        assertThat(late.output()).contains("Every branch has acknowledged.");
        assertThat(away.committedIds()).contains("retried");
    }

    @Test
    void commandsRejectUnknownTransactionsAndBranches() throws SQLException {
        TransactionId known = committed("known");
        TransactionId unknown = new TransactionId(known.cluster(), known.shard(), known.term(), 1L << 40);
        assertRejected("The transaction is UNKNOWN.", tx("abandon", unknown.toString(), REASON));
        assertRejected("does not know transaction", tx("rollback", unknown.toString(), REASON));
        assertRejected("was never leased", tx("retry", unknown.toString(), REASON));
        assertRejected(
                "is not waiting to acknowledge a commit",
                tx("abandon", known.toString(), "away-db.aaaaaaaaaaaa.0", REASON));
        assertThat(tx("settle", "nonsense", REASON).exitCode()).isEqualTo(2);
    }

    /** Queries the coordinator directly, because an SDK instance caches the first outcome that it receives. */
    private Outcome outcome(TransactionId xid) {
        return CoordinatorServiceGrpc.newBlockingStub(channels.channel(cluster.address(0)))
                .getOutcome(
                        GetOutcomeRequest.newBuilder().setXid(xid.toString()).build())
                .getResult()
                .getOutcome();
    }

    private static void assertRejected(String because, Result result) {
        assertThat(result.exitCode()).as(result.output()).isEqualTo(1);
        assertThat(result.output()).contains(because).doesNotContain("Exception");
    }

    private TransactionId committed(String id) throws SQLException {
        return initiator
                .transact(RETURN_AFTER_DECISION, tx -> {
                    Ledger.write(initiator.dataSource("home-db"), id);
                    return TextCall.send(away.channel(initiator), "write " + id);
                })
                .xid();
    }

    /** Commits while the remote process is killed after receiving the decision, so that its branch stays prepared. */
    private TransactionId commitWhileAwayCrashes(String id) throws SQLException {
        away.arm("commit.before-database:kill");
        TransactionId xid = committed(id);
        Await.that("the participant exits", TIMEOUT, () -> !away.isAlive());
        Await.that(
                "only the remote branch is pending",
                TIMEOUT,
                () -> tx("show", xid.toString()).output().contains(" ACKNOWLEDGED"));
        return xid;
    }

    /** Rolls back the prepared branch at the database console, which an operator should never do. */
    private void rollBackManually(String name) throws Exception {
        try (Ledger opened = new Ledger(directory, name);
                Connection connection = opened.pool().getConnection();
                Statement console = connection.createStatement()) {
            assertThat(opened.inDoubt()).hasSize(1);
            for (String branch : opened.inDoubt()) {
                console.execute("ROLLBACK TRANSACTION \"" + branch + "\"");
            }
        }
    }

    private Result tx(String... arguments) {
        List<String> all = new ArrayList<>(List.of("tx"));
        all.addAll(List.of(arguments));
        all.add("--nodes=" + cluster.addresses());
        return InProcessCli.run(all.toArray(String[]::new));
    }
}
