package dev.assent.sdk.internal.transaction;

import static org.assertj.core.api.Assertions.assertThat;
import static org.mockito.Mockito.mock;

import dev.assent.api.ClusterId;
import dev.assent.api.TransactionId;
import dev.assent.protocol.CallCounts;
import dev.assent.protocol.initiator.InitiatorEffect;
import dev.assent.protocol.initiator.InitiatorInput;
import dev.assent.protocol.initiator.InitiatorInput.OutcomeRequested;
import dev.assent.protocol.initiator.InitiatorInput.RollbackRequested;
import dev.assent.protocol.rpc.Answer;
import dev.assent.protocol.rpc.AnswerMode;
import dev.assent.protocol.rpc.ProtocolKind;
import dev.assent.sdk.internal.concurrent.CoordinatorLink;
import dev.assent.sdk.internal.concurrent.Core;
import dev.assent.sdk.internal.concurrent.CoreDriver;
import dev.assent.sdk.internal.concurrent.MonotonicClock;
import dev.assent.sdk.internal.fault.FaultHook;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledExecutorService;
import org.junit.jupiter.api.Test;

class InitiatorDriverTest {
    private static final TransactionId XID = new TransactionId(new ClusterId("shop", "k3x9q0ab"), 0, 1, 7);
    private static final Answer COMMITTED = new Answer.Committed(List.of());

    private final List<InitiatorInput> inputs = new ArrayList<>();
    private final List<InitiatorEffect> replies = new ArrayList<>();
    private final InitiatorDriver driver = new InitiatorDriver(
            Core.of(this::on, () -> Long.MAX_VALUE),
            mock(CoordinatorLink.class),
            FaultHook.NONE,
            new CoreDriver.Clocks(new MonotonicClock(), mock(ScheduledExecutorService.class)));

    private List<InitiatorEffect> on(InitiatorInput input, long nowNanos) {
        inputs.add(input);
        return replies.isEmpty() ? List.of() : List.of(replies.remove(0));
    }

    private CompletableFuture<Optional<Answer>> queryOutcome() {
        CompletableFuture<Optional<Answer>> mine = new CompletableFuture<>();
        driver.outcome(XID, mine);
        return mine;
    }

    // Otherwise a caller that joins an outcome query just before it expires gets no answer, although the coordinator is
    // back.
    @Test
    void outcomeQueryIsRetriedOnlyWhileCallersWait() {
        CompletableFuture<Optional<Answer>> canceledQuery = queryOutcome();
        CompletableFuture<Optional<Answer>> waitingQuery = queryOutcome();
        canceledQuery.cancel(false);
        replies.add(new InitiatorEffect.Unanswered(XID));
        replies.add(new InitiatorEffect.Settled(XID, COMMITTED));

        driver.start();

        assertThat(waitingQuery).isCompletedWithValue(Optional.of(COMMITTED));
        assertThat(inputs).filteredOn(OutcomeRequested.class::isInstance).hasSize(3);

        queryOutcome().cancel(false);
        replies.add(new InitiatorEffect.Unanswered(XID));
        driver.start();
        assertThat(inputs)
                .as("no retry once all callers have canceled")
                .filteredOn(OutcomeRequested.class::isInstance)
                .hasSize(4);
    }

    // Otherwise a caller waiting for a transaction ID during shutdown begins a transaction that is never completed.
    @Test
    void noTransactionBeginsAfterStop() {
        CompletableFuture<Optional<ProvisionalTransactionId>> begun =
                driver.begin(Duration.ofSeconds(30), Duration.ofSeconds(5), false);
        driver.stop();
        replies.add(new InitiatorEffect.Begun(0, XID));
        driver.start();

        assertThat(begun).isCompletedWithValue(Optional.empty());
        assertThat(inputs).last().isInstanceOf(RollbackRequested.class);
    }

    // Otherwise a transaction that is rolled back at shutdown continues under an ID from a new leader.
    @Test
    void noTransactionRestartsAfterStop() {
        replies.add(new InitiatorEffect.Begun(0, XID));
        ProvisionalTransactionId begun = driver.begin(Duration.ofSeconds(30), Duration.ofSeconds(5), false)
                .join()
                .orElseThrow();
        driver.stop();
        TransactionId fresh = new TransactionId(XID.cluster(), 0, 2, 0);
        replies.add(new InitiatorEffect.XidReplaced(XID, fresh));
        driver.start();

        assertThat(inputs)
                .last()
                .isInstanceOfSatisfying(
                        RollbackRequested.class, last -> assertThat(last.xid()).isEqualTo(fresh));
        assertThat(begun.pin()).isEqualTo(XID);
    }

    // Otherwise a commit requested after the session has closed waits 30 seconds for a response.
    @Test
    void onlyKnownOutcomesAreReturnedAfterClose() {
        driver.close();
        replies.add(new InitiatorEffect.Settled(XID, COMMITTED));

        assertThat(commit(XID)).isCompletedWithValue(COMMITTED);
        assertThat(commit(new TransactionId(XID.cluster(), 0, 1, 8))).isCancelled();
    }

    private CompletableFuture<Answer> commit(TransactionId xid) {
        return driver.commit(xid, AnswerMode.AFTER_APPLY, CallCounts.NOT_COUNTED, ProtocolKind.TWO_PHASE);
    }
}
