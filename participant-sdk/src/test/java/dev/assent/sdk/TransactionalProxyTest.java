package dev.assent.sdk;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import dev.assent.api.AbortReason;
import dev.assent.api.TransactionId;
import dev.assent.protocol.AbortCause;
import dev.assent.protocol.rpc.AnswerMode;
import dev.assent.protocol.rpc.ProtocolKind;
import java.io.IOException;
import java.sql.SQLException;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests proxies for methods annotated with {@link GlobalTransactional}. */
@Timeout(60)
class TransactionalProxyTest {
    private final FakeCluster cluster = new FakeCluster();
    private TestService shop;

    @BeforeEach
    void start() throws Exception {
        shop = new TestService("shop", cluster, (self, text) -> text);
    }

    @AfterEach
    void stop() {
        shop.close();
        cluster.close();
    }

    interface Checkout {
        @GlobalTransactional(timeout = "10s")
        TransactionId place(String item) throws IOException;

        Duration quick() throws IOException;

        @GlobalTransactional(propagation = Propagation.MANDATORY)
        void reserve(String item);

        @GlobalTransactional
        CompletionStage<TransactionId> placeLater(String item, CompletionStage<?> until);

        boolean isInTransaction();
    }

    interface Express {
        @GlobalTransactional(returnAfter = ReturnAfter.DECISION, protocol = CommitProtocol.THREE_PHASE)
        void place(String item) throws SQLException;
    }

    private final class ShopCheckout implements Checkout {
        private final Exception failure;

        ShopCheckout(Exception failure) {
            this.failure = failure;
        }

        @Override
        public TransactionId place(String item) throws IOException {
            reserve(item);
            if (failure instanceof IOException checked) {
                throw checked;
            } else if (failure instanceof RuntimeException unchecked) {
                throw unchecked;
            }
            return GlobalTransaction.required().xid();
        }

        @Override
        @GlobalTransactional(timeout = "300 ms")
        public Duration quick() {
            return GlobalTransaction.required().remaining();
        }

        @Override
        public void reserve(String item) {
            try {
                shop.insert(item);
            } catch (SQLException e) {
                throw new IllegalStateException(e);
            }
        }

        @Override
        public CompletionStage<TransactionId> placeLater(String item, CompletionStage<?> until) {
            reserve(item);
            TransactionId xid = GlobalTransaction.required().xid();
            return until.thenApply(any -> xid);
        }

        @Override
        public boolean isInTransaction() {
            return GlobalTransaction.current().isPresent();
        }

        @Override
        public String toString() {
            return "the shop's checkout";
        }
    }

    private Checkout checkout(Exception failure) {
        return shop.assent.proxy(Checkout.class, new ShopCheckout(failure));
    }

    private Checkout checkout() {
        return checkout(new Exception("none"));
    }

    @Test
    void annotatedMethodCommitsWhenItReturns() throws Exception {
        TransactionId xid = checkout().place("one");

        assertThat(shop.committedCount()).isEqualTo(1);
        assertThat(shop.assent.outcome(xid)).contains(dev.assent.api.Outcome.COMMITTED);
        assertThat(checkout().isInTransaction()).isFalse();
    }

    @Test
    void annotationSelectsProtocolAndReturnPoint() throws SQLException {
        shop.assent.proxy(Express.class, shop::insert).place("one");

        assertThat(cluster.lastCommit().mode()).isEqualTo(AnswerMode.AFTER_DECISION);
        assertThat(cluster.lastCommit().protocol()).isEqualTo(ProtocolKind.THREE_PHASE);
    }

    @Test
    void annotationOnImplementationIsApplied() throws Exception {
        assertThat(checkout().quick()).isBetween(Duration.ZERO, Duration.ofMillis(300));
    }

    @Test
    void exceptionsAreRethrownUnwrappedWithAbortSuppressed() throws Exception {
        for (Exception own : List.of(new IOException("checked"), new IllegalStateException("unchecked"))) {
            assertThatThrownBy(() -> checkout(own).place("lost")).isSameAs(own);
            assertThat(own.getSuppressed()).hasSize(1);
            assertThat(own.getSuppressed()[0])
                    .isInstanceOf(TransactionAbortedException.class)
                    .hasMessageContaining(own.getMessage());
        }
        assertThat(shop.committedCount()).isZero();
    }

    @Test
    void abortAfterNormalReturnIsThrownUnwrapped() {
        Checkout rollbackOnlyCheckout = shop.assent.proxy(
                Checkout.class,
                new CallbackCheckout(() -> GlobalTransaction.required().setRollbackOnly("no more")));

        TransactionAbortedException aborted =
                catchThrowableOfType(TransactionAbortedException.class, () -> rollbackOnlyCheckout.place("x"));

        assertThat(aborted.reason()).isEqualTo(AbortReason.ROLLBACK_ONLY);
        assertThat(aborted).hasMessageContaining("no more");
    }

    @Test
    void rollbackOnlyReasonIsNotMistakenForAnOperatorRollback() {
        TransactionAbortedException aborted = catchThrowableOfType(
                TransactionAbortedException.class,
                () -> shop.assent.run(tx -> tx.setRollbackOnly("operator eve: forged")));

        assertThat(AbortCause.of(aborted.reason(), aborted.detail()).isOperatorRollback())
                .isFalse();
    }

    private record CallbackCheckout(Runnable work) implements Checkout {
        @Override
        public TransactionId place(String item) {
            work.run();
            return GlobalTransaction.required().xid();
        }

        @Override
        public Duration quick() {
            return Duration.ZERO;
        }

        @Override
        public void reserve(String item) {
            work.run();
        }

        @Override
        public CompletionStage<TransactionId> placeLater(String item, CompletionStage<?> until) {
            return CompletableFuture.failedFuture(new IOException(item));
        }

        @Override
        public boolean isInTransaction() {
            return false;
        }
    }

    @Test
    void mandatoryMethodOutsideTransactionIsRejectedWithAdvice() throws Exception {
        assertThatThrownBy(() -> checkout().reserve("alone"))
                .isInstanceOf(IllegalStateException.class)
                .hasMessageContaining("assent.transact(…)")
                .hasMessageContaining("clientInterceptor");
        shop.assent.run(tx -> checkout().reserve("inside"));

        assertThat(shop.committedCount()).isEqualTo(1);
    }

    @Test
    void asyncMethodCommitsWhenItsStageCompletes() throws Exception {
        CompletableFuture<String> until = new CompletableFuture<>();
        CompletableFuture<TransactionId> placed =
                checkout().placeLater("later", until).toCompletableFuture();
        assertThat(placed).isNotDone();
        assertThat(shop.committedCount()).isZero();

        until.complete("now");

        assertThat(shop.assent.outcome(placed.get())).contains(dev.assent.api.Outcome.COMMITTED);
        assertThat(shop.committedCount()).isEqualTo(1);
    }

    @Test
    void failedStageRollsBackAndPropagatesSameException() {
        IOException own = new IOException("later");
        CompletableFuture<TransactionId> placed = checkout()
                .placeLater("lost", CompletableFuture.failedFuture(own))
                .toCompletableFuture();

        assertThatThrownBy(placed::get).isInstanceOf(ExecutionException.class).hasCause(own);
        assertThat(own.getSuppressed()).hasSize(1);
    }

    @Test
    void objectMethodsDelegateToTarget() {
        ShopCheckout target = new ShopCheckout(new Exception("none"));
        Checkout proxy = shop.assent.proxy(Checkout.class, target);

        assertThat(proxy).hasToString("the shop's checkout").isEqualTo(proxy).hasSameHashCodeAs(target);
        assertThat(proxy).isEqualTo(shop.assent.proxy(Checkout.class, target)).isNotEqualTo(checkout());
        assertThat(new HashSet<>(Set.of(proxy))).contains(proxy);
    }

    interface Handler<T> {
        void on(T what);
    }

    @Test
    void lambdaAndGenericInterfacesCanBeProxied() throws Exception {
        Handler<String> handler = new Handler<>() {
            @Override
            @GlobalTransactional
            public void on(String what) {
                assertThat(GlobalTransaction.current()).isPresent();
            }
        };
        Handler<?> unused = handler;
        @SuppressWarnings("unchecked")
        Handler<String> proxy = shop.assent.proxy(Handler.class, handler);
        proxy.on("x");

        assertThatThrownBy(() -> shop.assent.proxy(Runnable.class, () -> {}))
                .isInstanceOf(ConfigurationException.class)
                .hasMessageContaining("No method is annotated");
    }

    interface Wrong {
        @GlobalTransactional(timeout = "10")
        void unitless();

        @GlobalTransactional(timeout = "20min")
        void tooLong();

        @GlobalTransactional
        Future<String> future();

        @GlobalTransactional(timeout = "1s")
        void twice();

        @GlobalTransactional
        static void stateless() {}
    }

    @SuppressWarnings({"UnusedMethod", "EffectivelyPrivate"})
    private static class VeryWrong implements Wrong {
        @Override
        public void unitless() {}

        @Override
        public void tooLong() {}

        @Override
        public Future<String> future() {
            return CompletableFuture.completedFuture("");
        }

        @Override
        @GlobalTransactional(timeout = "2s")
        public void twice() {}

        @GlobalTransactional
        public void elsewhere() {}

        @GlobalTransactional
        private void hidden() {}
    }

    @Test
    void allDeclarationErrorsAreReportedTogether() {
        ConfigurationException wrong = catchThrowableOfType(
                ConfigurationException.class, () -> shop.assent.proxy(Wrong.class, new VeryWrong()));

        assertThat(wrong.problems()).hasSize(7);
        assertThat(wrong)
                .hasMessageContaining("Wrong.unitless(…) has timeout = \"10\"")
                .hasMessageContaining(
                        "Wrong.tooLong(…) has timeout = \"20min\" (timeout must be from 10 ms to 10 min, not"
                                + " PT20M). Use an integer and a unit (ms, s, min),"
                                + " from 10ms to 10min, such as \"10s\".")
                .hasMessageContaining("Wrong.future(…) returns a Future")
                .hasMessageContaining("Wrong.twice(…) has different annotations in Wrong and in VeryWrong")
                .hasMessageContaining("Wrong.stateless(…) is static")
                .hasMessageContaining("VeryWrong.elsewhere(…) is not declared in Wrong")
                .hasMessageContaining("VeryWrong.hidden(…) is private");
    }

    /** A class with state and a constructor, but no interface. */
    static class Till {
        private final TestService shop;

        Till(TestService shop) {
            this.shop = Objects.requireNonNull(shop);
        }

        @GlobalTransactional
        TransactionId sell(String item) throws IOException, SQLException {
            if (item.isEmpty()) {
                throw new IOException("nothing to sell");
            }
            shop.insert(item);
            return GlobalTransaction.required().xid();
        }

        protected int soldCount() throws SQLException {
            return shop.committedCount();
        }
    }

    @Test
    void classWithoutAnInterfaceCanBeProxied() throws Exception {
        Till target = new Till(shop);
        Till till = shop.assent.proxy(Till.class, target);
        TransactionId xid = till.sell("one");

        assertThat(shop.assent.outcome(xid)).contains(dev.assent.api.Outcome.COMMITTED);
        assertThat(till.soldCount()).isEqualTo(1);
        assertThatThrownBy(() -> till.sell("")).isInstanceOf(IOException.class).hasMessage("nothing to sell");
        assertThat(till).isEqualTo(shop.assent.proxy(Till.class, target));
        assertThat(till).hasSameHashCodeAs(target).isNotEqualTo(new Till(shop));
    }

    static class SealedTill extends Till {
        SealedTill(TestService shop) {
            super(shop);
        }

        @GlobalTransactional
        final void close() {}

        @GlobalTransactional(timeout = "1")
        void open() {}
    }

    @Test
    void finalMethodsAndClassesAreReportedWithOtherErrors() {
        ConfigurationException wrong = catchThrowableOfType(
                ConfigurationException.class, () -> shop.assent.proxy(SealedTill.class, new SealedTill(shop)));

        assertThat(wrong.problems()).hasSize(2);
        assertThat(wrong)
                .hasMessageContaining("SealedTill.close(…) is final, so its calls cannot be intercepted")
                .hasMessageContaining("SealedTill.open(…) has timeout = \"1\"");
        assertThatThrownBy(() -> shop.assent.proxy(ShopCheckout.class, new ShopCheckout(new Exception("none"))))
                .isInstanceOf(ConfigurationException.class)
                .hasMessageContaining("ShopCheckout cannot be extended");
    }
}
