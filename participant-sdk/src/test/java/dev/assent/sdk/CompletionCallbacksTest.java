package dev.assent.sdk;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.assent.api.Outcome;
import dev.assent.api.TransactionId;
import dev.assent.sdk.internal.context.TransactionHeaders;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests {@code beforeCompletion}, {@code afterCompletion} and {@code awaitCompletion}. */
@Timeout(120)
class CompletionCallbacksTest {
    private static final Duration LONG = Duration.ofSeconds(60);

    private final FakeCluster cluster = new FakeCluster();
    private final BlockingQueue<String> ran = new LinkedBlockingQueue<>();
    private final RuntimeException failure = new IllegalArgumentException("meant");
    private TestService shop;
    private TestService stock;
    private HttpService stockOverHttp;

    @BeforeEach
    void start() throws Exception {
        shop = new TestService("shop", cluster, (self, text) -> "");
        stock = new TestService("stock", cluster, this::handle);
        stockOverHttp = new HttpService(stock, (self, text, exchange) -> {
            handle(self, text);
            return 200;
        });
    }

    @AfterEach
    void stop() {
        shop.close();
        stockOverHttp.close();
        cluster.close();
    }

    private String handle(TestService self, String text) throws SQLException {
        GlobalTransaction tx = GlobalTransaction.required();
        tx.afterCompletion(outcome -> ran.add(text + " " + outcome));
        if (text.equals("read")) {
            self.db().getConnection().close();
        } else if (!text.equals("nothing")) {
            tx.beforeCompletion(() -> insert(self, text));
        }
        if (text.equals("failing-flush")) {
            tx.beforeCompletion(this::fail);
        }
        return "";
    }

    private void fail() {
        throw failure;
    }

    private static void insert(TestService service, String item) {
        try {
            service.insert(item);
        } catch (SQLException e) {
            throw new IllegalStateException(e);
        }
    }

    private void call(boolean isHttp, String text) throws Exception {
        if (!isHttp) {
            EchoService.echo(stock.channel(shop.assent), text);
        } else if (stockOverHttp.call(shop.assent, text).statusCode() != 200) {
            throw Status.UNKNOWN.asRuntimeException();
        }
    }

    @Test
    void beforeCompletionRunsInTheTransactionAndMayAddCallbacks() throws Exception {
        shop.assent.run(tx -> {
            tx.afterCompletion(outcome -> ran.add(outcome + " " + GlobalTransaction.current()));
            tx.beforeCompletion(() -> {
                ran.add("same " + GlobalTransaction.required().xid().equals(tx.xid()));
                tx.beforeCompletion(() -> insert(shop, "flushed"));
            });
            assertThat(ran).isEmpty();
        });

        assertThat(List.of(ran.take(), ran.take())).containsExactly("same true", "COMMITTED Optional.empty");
        assertThat(shop.committedCount()).isEqualTo(1);
    }

    @ParameterizedTest
    @ValueSource(strings = {"run", "begin", "async"})
    void failingBeforeCompletionAborts(String style) throws Exception {
        TransactionalAction<RuntimeException> work = tx -> {
            tx.afterCompletion(outcome -> ran.add(outcome.name()));
            tx.beforeCompletion(() -> insert(shop, "flushed"));
            tx.beforeCompletion(this::fail);
            tx.beforeCompletion(() -> ran.add("after the failure"));
        };

        assertThatThrownBy(() -> {
                    switch (style) {
                        case "run" -> shop.assent.run(work);
                        case "begin" -> {
                            GlobalTransaction tx = shop.assent.begin();
                            work.run(tx);
                            tx.commit();
                        }
                        default ->
                            throw shop.assent
                                    .transactAsync(tx -> {
                                        work.run(tx);
                                        return CompletableFuture.completedFuture("");
                                    })
                                    .handle((receipt, thrown) -> thrown)
                                    .toCompletableFuture()
                                    .join();
                    }
                })
                .isInstanceOf(TransactionAbortedException.class)
                .cause()
                .isSameAs(failure);
        assertThat(GlobalTransaction.current()).isEmpty();
        assertThat(ran.take()).isEqualTo("ABORTED");
        shop.awaitCommittedRows(0);
    }

    @Test
    void rollbackOnlyTransactionSkipsBeforeCompletion() throws Exception {
        assertThatThrownBy(() -> shop.assent.run(tx -> {
                    tx.beforeCompletion(() -> ran.add("before"));
                    tx.afterCompletion(outcome -> ran.add(outcome.name()));
                    tx.setRollbackOnly();
                }))
                .isInstanceOf(TransactionAbortedException.class);

        assertThat(ran.take()).isEqualTo("ABORTED");
    }

    @Test
    void callbacksOfAFailedAttemptSeeAnAbort() throws Exception {
        shop.assent.run(tx -> {
            assertThatThrownBy(() -> tx.attempt(() -> {
                        tx.beforeCompletion(() -> ran.add("before"));
                        tx.afterCompletion(outcome -> ran.add("failed " + outcome));
                        fail();
                    }))
                    .isSameAs(failure);
            tx.attempt(() -> {
                tx.beforeCompletion(() -> insert(shop, "flushed"));
                tx.afterCompletion(outcome -> ran.add("kept " + outcome));
            });
        });

        assertThat(List.of(ran.take(), ran.take())).containsExactly("failed ABORTED", "kept COMMITTED");
        assertThat(shop.committedCount()).isEqualTo(1);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void participantFlushesIntoItsBranchAndLearnsEitherOutcome(boolean isHttp) throws Exception {
        assertThatThrownBy(() -> shop.assent.run(tx -> {
                    call(isHttp, "first");
                    fail();
                }))
                .isSameAs(failure);
        assertThat(ran.take()).isEqualTo("first ABORTED");
        stock.awaitCommittedRows(0);

        shop.assent.run(tx -> call(isHttp, "second"));
        assertThat(ran.take()).isEqualTo("second COMMITTED");
        assertThat(stock.committedCount()).isEqualTo(1);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void failingBeforeCompletionFailsTheCall(boolean isHttp) throws Exception {
        assertThatThrownBy(() -> shop.assent.run(tx -> assertThatThrownBy(() -> call(isHttp, "failing-flush"))
                        .isInstanceOf(StatusRuntimeException.class)))
                .isInstanceOf(TransactionAbortedException.class);
        assertThat(ran.take()).isEqualTo("failing-flush ABORTED");

        shop.assent.run(tx -> assertThatThrownBy(() -> tx.attempt(() -> call(isHttp, "failing-flush")))
                .isInstanceOf(StatusRuntimeException.class));
        assertThat(ran.take()).isEqualTo("failing-flush ABORTED");
        stock.awaitCommittedRows(0);
    }

    @Test
    void readOnlyParticipantLearnsTheOutcome() throws Exception {
        shop.assent.run(tx -> call(false, "read"));

        assertThat(ran.take()).isEqualTo("read COMMITTED");
    }

    @Test
    void participantWithoutABranchLearnsTheOutcomeAfterTheTimeout() throws Exception {
        TransactionId xid = shop.assent.run(tx -> {}).xid();
        Map<String, String> headers = new TransactionHeaders(xid, 0, "1", Duration.ofSeconds(1), false, false).encode();
        stock.assent
                .frameworkSupport()
                .incomingCall("POST /", name -> headers.containsKey(name) ? List.of(headers.get(name)) : List.of())
                .run((name, value) -> {}, () -> {
                    handle(stock, "nothing");
                    return 200;
                });

        assertThat(ran.take()).isEqualTo("nothing COMMITTED");
    }

    @Test
    void awaitCompletionReturnsOnlyWhenEveryBranchHasCommitted() throws Exception {
        cluster.holdCommits("stock-db");
        Receipt<Void> receipt =
                shop.assent.run(TransactionOptions.DEFAULT.withReturnAfter(ReturnAfter.DECISION), tx -> {
                    call(false, "write");
                    assertThatThrownBy(() -> shop.assent.awaitCompletion(tx.xid(), LONG))
                            .isInstanceOf(IllegalStateException.class);
                });
        assertThat(shop.assent.awaitCompletion(receipt.xid(), Duration.ofMillis(50)))
                .isEmpty();
        cluster.changeLeader();
        assertThat(stock.assent.awaitCompletion(receipt.xid(), Duration.ofMillis(50)))
                .isEmpty();
        cluster.releaseCommits();

        assertThat(shop.assent.awaitCompletion(receipt.xid(), LONG)).contains(Outcome.COMMITTED);
        assertThat(stock.committedCount()).isEqualTo(1);
    }

    @Test
    void closeWaitsForTheCallbacksOfCommittedBranches() throws Exception {
        shop.assent.run(TransactionOptions.DEFAULT.withReturnAfter(ReturnAfter.DECISION), tx -> call(false, "write"));
        stock.assent.close();

        assertThat(ran).containsExactly("write COMMITTED");
    }
}
