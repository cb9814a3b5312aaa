package dev.assent.spring.semantics;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.assent.api.AbortReason;
import dev.assent.sdk.Assent;
import dev.assent.sdk.GlobalTransaction;
import dev.assent.sdk.TransactionAbortedException;
import dev.assent.sdk.http.OutgoingCall;
import dev.assent.sdk.spi.FrameworkSupport;
import dev.assent.spring.TestServers;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.support.GenericApplicationContext;
import org.springframework.dao.DataAccessException;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.transaction.IllegalTransactionStateException;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.TransactionStatus;
import org.springframework.transaction.annotation.Propagation;
import org.springframework.transaction.event.TransactionPhase;
import org.springframework.transaction.event.TransactionalEventListener;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionTemplate;
import org.springframework.util.LinkedMultiValueMap;
import org.springframework.util.MultiValueMap;

/** The meaning of Spring's transactions inside a global transaction, for each kind of transaction manager. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@SuppressWarnings("NullAway.Init")
abstract class SemanticsContract {
    static final Duration LIMIT = Duration.ofSeconds(60);

    private final Queue<String> events = new ConcurrentLinkedQueue<>();
    private JdbcTemplate committed;
    ConfigurableApplicationContext context;
    Scopes in;

    static final class Failure extends RuntimeException {}

    record Placed(String id) {}

    static class Listener {
        Consumer<String> log;

        @TransactionalEventListener
        void afterCommit(Placed event) {
            log.accept("commit " + event.id());
        }

        @TransactionalEventListener(phase = TransactionPhase.AFTER_ROLLBACK)
        void afterRollback(Placed event) {
            log.accept("rollback " + event.id());
        }
    }

    abstract SpringApplicationBuilder application();

    /** Writes a row in the current Spring transaction, with the library under test. */
    abstract void write(String id);

    /** Runs a query with the library under test, which first sends its buffered writes. */
    abstract void read();

    @BeforeAll
    void start() {
        TestServers.Database database = TestServers.newDatabase("CREATE TABLE item (id VARCHAR(64) PRIMARY KEY)");
        committed = database.jdbc();
        context = application()
                .sources(Scopes.class, Listener.class)
                .initializers((GenericApplicationContext beans) -> beans.registerBean(
                        Shelf.class, () -> new Shelf(this::writeStep), bean -> bean.setLazyInit(true)))
                .properties(database.properties())
                .properties("assent.transaction.timeout=90s")
                .run();
        in = context.getBean(Scopes.class);
        context.getBean(Listener.class).log = event -> events.add(event + " sees " + rows());
    }

    @AfterAll
    void stop() {
        context.close();
    }

    @BeforeEach
    void clear() {
        committed.update("DELETE FROM item");
        events.clear();
    }

    @AfterEach
    void threadIsClean() {
        assertThat(GlobalTransaction.current()).isEmpty();
        assertThat(TransactionSynchronizationManager.getResourceMap()).isEmpty();
        assertThat(TransactionSynchronizationManager.isSynchronizationActive()).isFalse();
    }

    List<String> rows() {
        return committed.queryForList("SELECT id FROM item ORDER BY id", String.class);
    }

    void insert(String id) {
        context.getBean(JdbcTemplate.class).update("INSERT INTO item VALUES (?)", id);
    }

    void template(Propagation level, Consumer<TransactionStatus> work) {
        TransactionTemplate template = new TransactionTemplate(context.getBean(PlatformTransactionManager.class));
        template.setPropagationBehavior(level.value());
        template.executeWithoutResult(work);
    }

    static void fail() {
        throw new Failure();
    }

    /** Runs work in a scope that then fails. */
    static void aborted(Consumer<Runnable> scope, Runnable work) {
        assertThatThrownBy(() -> scope.accept(() -> {
                    work.run();
                    fail();
                }))
                .isInstanceOf(Failure.class);
    }

    private void writeWithEveryLibrary() {
        write("a");
        insert("b");
        context.getBean(ItemMapper.class).insert("c");
    }

    @Test
    void localCommitsFollowTheGlobalOutcome() {
        aborted(in::global, () -> in.local(this::writeWithEveryLibrary));
        assertThat(rows()).isEmpty();

        in.global(() -> {
            in.local(this::writeWithEveryLibrary);
            assertThat(rows()).isEmpty();
        });
        assertThat(rows()).containsExactly("a", "b", "c");
    }

    @Test
    void propertyIsTheDefaultTimeout() {
        in.global(() -> assertThat(GlobalTransaction.required().remaining()).isGreaterThan(Duration.ofSeconds(30)));
    }

    @ParameterizedTest
    @EnumSource(names = {"REQUIRED", "SUPPORTS"})
    void rollbackThatWroteNothingAbortsTheGlobalTransaction(Propagation level) {
        assertThatThrownBy(() -> in.global(() -> {
                    insert("a");
                    template(level, TransactionStatus::setRollbackOnly);
                }))
                .isInstanceOf(TransactionAbortedException.class);
        assertThat(rows()).isEmpty();
    }

    @Test
    void rollbackInAnAttemptDoesNotAbort() {
        in.global(() -> {
            insert("a");
            aborted(work -> GlobalTransaction.required().attempt(() -> in.local(work)), () -> write("b"));
        });
        assertThat(rows()).containsExactly("a");
    }

    @Test
    void readOnlyTransactionCannotWrite() {
        assertThatThrownBy(() -> in.global(() -> in.readOnly(() -> insert("a"))))
                .isInstanceOf(DataAccessException.class);
        assertThat(rows()).isEmpty();
    }

    @Test
    void auditRowUnderRequiresNewSurvivesTheAbort() {
        aborted(in::both, () -> {
            write("before");
            in.requiresNew(() -> write("audit1"));
            in.jakartaRequiresNew(() -> write("audit2"));
            in.newGlobal(() -> write("audit3"));
            insert("after");
        });
        assertThat(rows()).containsExactly("audit1", "audit2", "audit3");
    }

    @ParameterizedTest
    @EnumSource(names = {"REQUIRES_NEW", "NOT_SUPPORTED"})
    void templateSuspendsWithAndWithoutAnOuterSpringTransaction(Propagation level) {
        aborted(in::global, () -> {
            template(level, status -> insert("audit1"));
            in.local(() -> {
                insert("before");
                template(level, status -> insert("audit2"));
                insert("after");
            });
            insert("last");
        });
        assertThat(rows()).containsExactly("audit1", "audit2");
    }

    @Test
    void failureUnderRequiresNewLeavesTheGlobalTransactionIntact() {
        in.both(() -> {
            write("a");
            aborted(in::requiresNew, () -> write("b"));
        });
        assertThat(rows()).containsExactly("a");
    }

    @Test
    void levelsThatCannotHoldAreRefused() {
        in.global(() -> {
            assertThatThrownBy(() -> template(Propagation.NEVER, status -> insert("a")))
                    .isInstanceOf(IllegalTransactionStateException.class);
            template(
                    Propagation.SUPPORTS,
                    outer -> assertThatThrownBy(() -> template(Propagation.NOT_SUPPORTED, inner -> insert("b")))
                            .isInstanceOf(IllegalTransactionStateException.class));
        });
        assertThat(rows()).isEmpty();
    }

    @Test
    void globalTransactionCannotBeginInsideALocalOne() {
        assertThatThrownBy(() -> in.local(() -> in.global(() -> insert("a"))))
                .isInstanceOf(IllegalStateException.class);
    }

    @Test
    void timeoutIsReportedByTypeAtTheCommitAndAtAStatement() {
        for (Runnable last : List.<Runnable>of(() -> {}, () -> insert("b"))) {
            assertThatThrownBy(() -> in.brief(() -> {
                        insert("a");
                        awaitBranchRollback();
                        last.run();
                    }))
                    .isInstanceOfSatisfying(
                            TransactionAbortedException.class,
                            e -> assertThat(e.reason()).isEqualTo(AbortReason.TIMEOUT));
        }
        assertThat(rows()).isEmpty();
    }

    @Test
    void applicationExceptionSurvivesAFailedLocalRollback() {
        aborted(in::brief, () -> {
            insert("a");
            awaitBranchRollback();
        });
    }

    private void awaitBranchRollback() {
        String open = "SELECT count(*) FROM pg_locks WHERE relation = 'item'::regclass AND database ="
                + " (SELECT oid FROM pg_database WHERE datname = current_database())";
        await().atMost(LIMIT).until(() -> committed.queryForList(open, Integer.class), List.of(0)::equals);
    }

    @Test
    void afterCommitListenerRunsAfterTheGlobalCommitAndSeesTheRows() {
        in.global(() -> {
            in.local(() -> placed("a"));
            assertThat(events).isEmpty();
        });
        awaitEvents("commit a sees [a]");
    }

    @Test
    void globalAbortRunsOnlyTheAfterRollbackListener() {
        aborted(in::global, () -> in.local(() -> placed("a")));
        awaitEvents("rollback a sees []");
    }

    @Test
    void listenersOfACalledServiceWaitForTheCallersOutcome() {
        aborted(in::global, () -> called(() -> in.local(() -> placed("a"))));
        awaitEvents("rollback a sees []");
        events.clear();

        in.global(() -> {
            called(() -> in.local(() -> placed("b")));
            assertThat(events).isEmpty();
        });
        awaitEvents("commit b sees [b]");
    }

    @Test
    void rollbackInACalledServiceAbortsItsCaller() {
        assertThatThrownBy(() -> in.global(() -> {
                    insert("a");
                    called(() -> template(Propagation.REQUIRED, TransactionStatus::setRollbackOnly));
                }))
                .isInstanceOf(TransactionAbortedException.class);
        assertThat(rows()).isEmpty();
    }

    /** Runs a handler as the callee of a remote call, on another thread. */
    private void called(Runnable handler) {
        FrameworkSupport support = context.getBean(Assent.class).frameworkSupport();
        OutgoingCall call = support.outgoingCall("POST", URI.create("http://127.0.0.1/item"));
        MultiValueMap<String, String> request = new LinkedMultiValueMap<>();
        MultiValueMap<String, String> response = new LinkedMultiValueMap<>();
        request.setAll(call.headers());
        int status = CompletableFuture.supplyAsync(() -> support.incomingCall("POST /item", request::get)
                        .run(response::add, () -> {
                            handler.run();
                            return 200;
                        })
                        .status())
                .join();
        call.completed(status, response::get);
    }

    @Test
    void listenerUnderRequiresNewFollowsTheLocalCommit() {
        aborted(in::both, () -> in.requiresNew(() -> placed("a")));
        assertThat(events).containsExactly("commit a sees [a]");
    }

    @ParameterizedTest
    @EnumSource(names = {"REQUIRED", "SUPPORTS"})
    void synchronizationRunsItsFirstHalfLocallyAndItsSecondAfterTheGlobalCommit(Propagation level) {
        in.global(() -> {
            template(level, status -> {
                insert("a");
                TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {
                    @Override
                    public void beforeCommit(boolean readOnly) {
                        insert("b");
                    }

                    @Override
                    public void afterCommit() {
                        events.add("afterCommit sees " + rows());
                    }

                    @Override
                    public void afterCompletion(int outcome) {
                        events.add("status " + outcome);
                    }
                });
            });
            assertThat(events).isEmpty();
        });
        awaitEvents("afterCommit sees [a, b]", "status " + TransactionSynchronization.STATUS_COMMITTED);
    }

    @ParameterizedTest
    @EnumSource(names = {"REQUIRED", "SUPPORTS"})
    void resourceThatASynchronizationBindsMovesWithIt(Propagation level) {
        TransactionSynchronizationManager.bindResource("outer", "kept");
        in.global(() -> template(level, status -> {
            insert("a");
            TransactionSynchronizationManager.bindResource("pending", "mail");
            TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {
                @Override
                public void afterCompletion(int outcome) {
                    events.add("sent " + TransactionSynchronizationManager.unbindResourceIfPossible("pending"));
                }
            });
        }));
        assertThat(TransactionSynchronizationManager.unbindResourceIfPossible("outer"))
                .isEqualTo("kept");
        assertThat(TransactionSynchronizationManager.unbindResourceIfPossible("pending"))
                .isNull();
        awaitEvents("sent mail");
    }

    private void writeStep(String id) {
        if (id.equals("announced-confirm")) {
            placed(id);
        } else {
            write(id);
        }
    }

    @Test
    void listenerOfAConfirmSeesItsRows() {
        in.global(() -> context.getBean(Shelf.class).hold("announced"));
        awaitEvents("commit announced-confirm sees [announced-confirm, announced-try]");
    }

    @Test
    void failedAttemptKeepsTheBufferedWritesThatPrecedeIt() {
        in.both(() -> {
            write("a");
            aborted(work -> GlobalTransaction.required().attempt(work::run), this::read);
        });
        assertThat(rows()).containsExactly("a");
    }

    private void placed(String id) {
        write(id);
        context.publishEvent(new Placed(id));
    }

    private void awaitEvents(String... expected) {
        await().atMost(LIMIT).until(() -> events.size() >= expected.length);
        assertThat(events).containsExactly(expected);
    }

    @Test
    void tccOnAPlainBeanConfirmsAlsoInsideTheCallersSpringTransaction() {
        in.both(() -> {
            insert("a");
            context.getBean(Shelf.class).hold("x");
            context.getBean(Shelf.class).ship("y");
            insert("b");
        });
        assertThat(rows()).containsExactly("a", "b", "x-confirm", "x-try", "y-step");
    }

    @Test
    void tccOnAPlainBeanCancels() {
        aborted(in::both, () -> {
            insert("a");
            context.getBean(Shelf.class).hold("x");
            context.getBean(Shelf.class).ship("y");
        });
        await().atMost(LIMIT).until(() -> rows().size() >= 4);
        assertThat(rows()).containsExactly("x-cancel", "x-try", "y-compensation", "y-step");
    }
}
