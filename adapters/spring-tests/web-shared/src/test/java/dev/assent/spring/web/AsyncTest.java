package dev.assent.spring.web;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.assent.sdk.GlobalTransaction;
import dev.assent.sdk.GlobalTransactional;
import dev.assent.sdk.Propagation;
import dev.assent.sdk.TransactionAbortedException;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.scheduling.annotation.Async;
import org.springframework.transaction.annotation.Transactional;

/** Tests {@code @Async} methods that are called in a global transaction. */
class AsyncTest extends CallerTestBase {
    @Autowired
    Jobs jobs;

    static class Jobs {
        @Async
        public CompletableFuture<Boolean> awaited(Runnable work, boolean fails) {
            work.run();
            return fails
                    ? CompletableFuture.failedFuture(new IOException("failed"))
                    : CompletableFuture.completedFuture(true);
        }

        @Async
        @GlobalTransactional
        @Transactional
        public CompletableFuture<Boolean> annotated(Runnable work) {
            work.run();
            return CompletableFuture.completedFuture(GlobalTransaction.current().isPresent());
        }

        @Async
        @GlobalTransactional(propagation = Propagation.REQUIRES_NEW)
        public CompletableFuture<Boolean> independent(Runnable work) {
            work.run();
            return CompletableFuture.completedFuture(true);
        }

        @Async
        @GlobalTransactional(propagation = Propagation.MANDATORY)
        public void mandatory(Runnable work) {
            work.run();
        }

        @Async
        public void forgotten(Runnable work) {
            work.run();
        }
    }

    @Test
    void methodThatReturnsAFutureTakesPart() {
        assertTakesPart(id -> {
            jobs.awaited(() -> add(id), false).join();
            jobs.annotated(() -> add(id + "-annotated")).join();
        });
    }

    @Test
    void failureInsideAFutureAborts() {
        assertAborts(tx ->
                assertThatThrownBy(jobs.awaited(() -> add("half"), true)::join).hasCauseInstanceOf(IOException.class));
    }

    @Test
    void unfinishedMethodAborts() {
        CompletableFuture<Boolean> release = new CompletableFuture<>();
        try {
            assertAborts(tx -> jobs.mandatory(release::join));
        } finally {
            release.complete(true);
        }
    }

    @Test
    void annotatedMethodBeginsItsOwnTransactionIfTheCallerHasNone() {
        assertThat(jobs.annotated(() -> {}).join()).isTrue();
    }

    @Test
    @ExtendWith(OutputCaptureExtension.class)
    void independentMethodsSurviveAnAbortAndAnUndeclaredOneIsReported(CapturedOutput log) {
        CompletableFuture<Boolean> done = new CompletableFuture<>();
        assertThatThrownBy(() -> assent.run(tx -> {
                    jobs.independent(() -> add("declared")).join();
                    jobs.forgotten(() -> {
                        add("undeclared");
                        done.complete(true);
                    });
                    done.get(1, TimeUnit.MINUTES);
                    tx.setRollbackOnly();
                }))
                .isInstanceOf(TransactionAbortedException.class);
        assertThat(Database.committed()).containsExactly("declared", "undeclared");
        assertThat(log.getAll()).contains("Jobs.forgotten").doesNotContain("Jobs.independent");
    }
}
