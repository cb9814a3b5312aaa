package dev.assent.it;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.assent.cli.node.InProcessCli;
import dev.assent.cli.node.InProcessCli.Result;
import dev.assent.sdk.Assent;
import dev.assent.sdk.GlobalTransaction;
import dev.assent.sdk.ReturnAfter;
import dev.assent.sdk.TransactionAbortedException;
import dev.assent.sdk.TransactionOptions;
import dev.assent.testkit.Await;
import dev.assent.testkit.LocalCluster;
import io.grpc.Channel;
import io.grpc.ClientInterceptors;
import io.grpc.Metadata;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.MetadataUtils;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestInstance.Lifecycle;
import org.junit.jupiter.api.io.TempDir;

/** Tests Try, Confirm and Cancel with real calls, a real coordinator, and two service instances on one database. */
@TestInstance(Lifecycle.PER_CLASS)
class TccTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(20);

    private LocalCluster cluster;
    private Ledger goods;
    private Ledger bookkeeping;
    private ShelfService first;
    private ShelfService second;
    private Assent initiator;

    @BeforeAll
    void start(@TempDir Path directory) throws Exception {
        cluster = LocalCluster.start(directory.resolve("cluster"), 1, 1, UnaryOperator.identity());
        goods = new Ledger(directory, "shelf");
        bookkeeping = new Ledger(directory, "books");
        Shelf.create(
                goods.pool(),
                "apples",
                "pears",
                "plums",
                "figs",
                "nuts",
                "dates",
                "kiwis",
                "mangos",
                "grapes",
                "melons",
                "lemons");
        first = new ShelfService(cluster.addresses(), goods.pool(), ShelfService::reserve);
        second = new ShelfService(cluster.addresses(), goods.pool(), ShelfService::reserve);
        initiator = Assent.builder("shop")
                .coordinators(cluster.addresses())
                .development(true)
                .resource("books-db", bookkeeping.pool())
                .start();
    }

    @AfterAll
    void stop() {
        initiator.close();
        second.close();
        first.close();
        bookkeeping.close();
        goods.close();
        cluster.close();
    }

    @AfterEach
    void verifyCleanup() {
        Await.that(
                "connections are returned",
                TIMEOUT,
                () -> goods.connectionsInUse() == 0 && bookkeeping.connectionsInUse() == 0);
        Await.that(
                "fence rows are removed",
                Duration.ofSeconds(40),
                () -> goods.commitMarkers().isEmpty());
    }

    private Channel to(ShelfService service) {
        return ClientInterceptors.intercept(channelTo(service), initiator.clientInterceptor());
    }

    private static Channel channelTo(ShelfService service) {
        return NettyChannelBuilder.forAddress(service.address()).usePlaintext().build();
    }

    private Shelf.Item item(String name) {
        return Shelf.item(goods.pool(), name);
    }

    // ---- commit and rollback ----

    @Test
    void committedTryIsConfirmedOnceTogetherWithAJdbcBranch() throws Exception {
        Channel channel = to(first);
        initiator.run(tx -> {
            assertThat(TextCall.send(channel, "apples 3")).isEqualTo("reserved apples 3");
            assertThat(item("apples")).isEqualTo(new Shelf.Item(97, 3, 0, 0, 0));
            Ledger.write(initiator.dataSource("books-db"), "three apples");
        });

        assertThat(item("apples")).isEqualTo(new Shelf.Item(97, 0, 3, 1, 0));
        assertThat(bookkeeping.committedIds()).contains("three apples");
    }

    @Test
    void rolledBackTryIsCanceledOnce() {
        Channel channel = to(first);
        GlobalTransaction tx = initiator.begin();
        TextCall.send(channel, "pears 5");
        assertThat(item("pears").reserved()).isEqualTo(5);
        tx.rollback();

        Await.that("the Try is canceled", TIMEOUT, () -> item("pears").equals(new Shelf.Item(100, 0, 0, 0, 1)));
    }

    @Test
    void failedTryLeavesNoStateAndAbortsTheTransaction() {
        Channel channel = to(first);
        assertThatThrownBy(() -> initiator.run(tx -> {
                    TextCall.send(channel, "plums 1");
                    assertThatThrownBy(() -> TextCall.send(channel, "unicorns 1"))
                            .hasMessageContaining("no such item: unicorns");
                }))
                .isInstanceOf(TransactionAbortedException.class);

        Await.that("the other Try is canceled", TIMEOUT, () -> item("plums").equals(new Shelf.Item(100, 0, 0, 0, 1)));
    }

    // ---- attempts and keys ----

    @Test
    void transactionCommitsWithoutATryThatFailedInAnAttempt() throws Exception {
        Channel channel = to(first);
        initiator.run(tx -> {
            TextCall.send(channel, "figs 2");
            assertThatThrownBy(() -> tx.attempt(() -> TextCall.send(channel, "unicorns 2")))
                    .hasMessageContaining("no such item: unicorns");
        });

        assertThat(item("figs")).isEqualTo(new Shelf.Item(98, 0, 2, 1, 0));
    }

    @Test
    void sameKeyIsDeduplicatedAndDifferentArgumentsAreRejected() throws Exception {
        Optional<String> key = Optional.of("order-1");
        second.assent.run(tx -> {
            assertThat(second.reserve("nuts 4", key, text -> text)).isEqualTo("reserved nuts 4");
            assertThat(second.reserve("nuts 4", key, text -> text)).isEqualTo("reserved nuts 4 before");
            assertThat(second.reserve("nuts 4")).as("a call without a key").isEqualTo("reserved nuts 4");
        });
        assertThat(item("nuts")).isEqualTo(new Shelf.Item(92, 0, 8, 2, 0));

        assertThatThrownBy(() -> second.assent.run(tx -> {
                    second.reserve("nuts 1", key, text -> text);
                    second.reserve("nuts 2", key, text -> text);
                }))
                .isInstanceOf(IllegalStateException.class)
                .hasMessageContaining("same key and other arguments");
        Await.that("the Try is canceled", TIMEOUT, () -> item("nuts").equals(new Shelf.Item(92, 0, 8, 2, 1)));
    }

    /** Otherwise a late retry of the failed call would still reserve. */
    @Test
    void keyIsConsumedEvenIfItsTryFailed() throws Exception {
        Optional<String> key = Optional.of("order-2");
        second.assent.run(tx -> {
            assertThatThrownBy(() -> tx.attempt(() -> second.reserve("unicorns 1", key, text -> text)))
                    .hasMessageContaining("no such item: unicorns");
            assertThatThrownBy(() -> tx.attempt(() -> second.reserve("nuts 1", key, text -> text)))
                    .hasMessageContaining("the branch was already canceled");
        });
    }

    // ---- failures ----

    @Test
    void failingConfirmIsRetriedAndAppliedOnce_F05() throws Exception {
        first.shelf.failures.set(2);
        second.shelf.failures.set(2);
        initiator.run(tx -> TextCall.send(to(first), "dates 7"));

        Await.that("the Try is confirmed", TIMEOUT, () -> item("dates").equals(new Shelf.Item(93, 0, 7, 1, 0)));
        shelvesFail(0);
    }

    @Test
    void deadlockInATryIsRetriedTransparently() throws Exception {
        int[] runs = {0};
        second.assent.run(tx -> second.reserve("kiwis 1", Optional.empty(), text -> {
            if (runs[0]++ == 0) {
                throw new IllegalStateException(new SQLException("a deadlock", "40001", 40001));
            }
            return text;
        }));

        assertThat(item("kiwis")).isEqualTo(new Shelf.Item(99, 0, 1, 1, 0));
        assertThat(runs[0]).isEqualTo(2);
    }

    @Test
    void operatorSeesTheConfirmErrorAndAbandonsTheBranch_F91() {
        shelvesFail(1_000);
        String xid = decided("grapes 7");

        awaitErrorIn("show", xid);
        Result abandoned = tx("abandon", xid, "--reason=the grapes are gone");
        assertThat(abandoned.exitCode()).as(abandoned.output()).isZero();
        assertThat(abandoned.output()).contains("that its Try reserved stays reserved");
        Await.that("the transaction ends", TIMEOUT, () -> cluster.openTransactions() == 0);
        shelvesFail(0);
        assertThat(item("grapes")).isEqualTo(new Shelf.Item(93, 7, 0, 0, 0));
    }

    /** Otherwise the next retry could come up to half a minute after the cause has been fixed. */
    @Test
    void operatorCanRetryAFailingConfirmImmediately() {
        shelvesFail(1_000);
        String xid = decided("lemons 7");
        Pattern pausing = Pattern.compile("next in \\d{4,} ms");
        Await.that(
                "the retries back off",
                TIMEOUT,
                () -> pausing.matcher(tx("show", xid).output()).find());
        shelvesFail(0);
        Result retried = tx("retry", xid, "--reason=the shelf is clean");
        assertThat(retried.exitCode()).as(retried.output()).isZero();
        Await.that("the transaction ends", TIMEOUT, () -> cluster.openTransactions() == 0);
        assertThat(item("lemons")).isEqualTo(new Shelf.Item(93, 0, 7, 1, 0));
    }

    /** The test restarts the coordinator, which persists nothing about an abort. */
    @Test
    void operatorSeesTheCancelErrorAndAbandonsTheBranch() {
        shelvesFail(1_000);
        GlobalTransaction tx = initiator.begin();
        String xid = tx.xid().toString();
        TextCall.send(to(first), "melons 7");
        tx.rollback();
        awaitErrorIn("show", xid);

        cluster.stop(0);
        cluster.startNode(0);
        cluster.awaitLeaders();
        awaitErrorIn("list", xid);
        Result abandoned = tx("abandon", xid, "--reason=the melons are gone");
        assertThat(abandoned.exitCode()).as(abandoned.output()).isZero();
        assertThat(abandoned.output()).contains("that its Try reserved stays reserved");
        Await.that("the transaction ends", TIMEOUT, () -> cluster.openTransactions() == 0);
        shelvesFail(0);
        assertThat(item("melons")).isEqualTo(new Shelf.Item(93, 7, 0, 0, 0));
    }

    private void shelvesFail(int times) {
        first.shelf.failures.set(times);
        second.shelf.failures.set(times);
    }

    /** Runs a Try and returns as soon as the commit is decided, possibly before the Confirm. */
    private String decided(String goods) {
        TransactionOptions returnAfterDecision = TransactionOptions.DEFAULT.withReturnAfter(ReturnAfter.DECISION);
        return initiator
                .run(returnAfterDecision, tx -> TextCall.send(to(first), goods))
                .xid()
                .toString();
    }

    private void awaitErrorIn(String command, String xid) {
        Pattern failing = Pattern.compile("failed \\d+ times?, next in \\d+ ms; last: .*the shelf is being cleaned");
        Await.that("the error is shown", Duration.ofSeconds(40), () -> {
            String shown = command.equals("list")
                    ? tx(command, "--limit=9").output()
                    : tx(command, xid).output();
            return shown.contains(xid) && failing.matcher(shown).find();
        });
    }

    private Result tx(String command, String xid, String... more) {
        List<String> words = new ArrayList<>(List.of("tx", command, xid, "--nodes=" + cluster.addresses()));
        words.addAll(List.of(more));
        return InProcessCli.run(words.toArray(String[]::new));
    }

    /** Repeats the call as a client's retry policy does after a lost response. */
    @Test
    void transportRetryAtTheSameInstanceReturnsTheSameResult_F03() {
        GlobalTransaction tx = initiator.begin();
        Metadata headers = new Metadata();
        headers.put(key("assent-xid"), tx.xid().toString());
        headers.put(key("assent-call"), "1");
        headers.put(key("assent-remaining-millis"), "20000");
        Channel channel =
                ClientInterceptors.intercept(channelTo(first), MetadataUtils.newAttachHeadersInterceptor(headers));
        assertThat(TextCall.send(channel, "mangos 2")).isEqualTo("reserved mangos 2");
        assertThat(TextCall.send(channel, "mangos 2")).isEqualTo("reserved mangos 2 before");
        assertThat(item("mangos")).isEqualTo(new Shelf.Item(98, 2, 0, 0, 0));
        tx.rollback();

        Await.that("the Try is canceled", TIMEOUT, () -> item("mangos").equals(new Shelf.Item(100, 0, 0, 0, 1)));
    }

    private static Metadata.Key<String> key(String name) {
        return Metadata.Key.of(name, Metadata.ASCII_STRING_MARSHALLER);
    }
}
