package dev.assent.sdk.internal.context;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.assent.api.ClusterId;
import dev.assent.api.TransactionId;
import dev.assent.protocol.initiator.CallReport;
import dev.assent.sdk.internal.context.OutboundCallTracker.TrackedCall;
import io.grpc.Context;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Tests the states of nested attempts that different threads complete in any order. */
class AttemptBookkeepingTest {
    private static final TransactionId XID = new TransactionId(new ClusterId("shop", "k3j9x0ab"), 0, 1, 1);
    private static final IllegalStateException FAILURE = new IllegalStateException("meant");

    private final TransactionContext context =
            TransactionContext.ofInitiator(() -> XID, () -> 0, false, Duration.ofSeconds(30));
    private final Attempt outer = context.beginAttempt(Context.ROOT);
    private final Attempt inner = context.beginAttempt(outer.bindTo(Context.ROOT));

    private TrackedCall openCall(Attempt attempt) throws Exception {
        return context.openCall("test.Echo/Say", Optional.of(attempt));
    }

    private void completeCall(TrackedCall call) {
        context.calls().succeeded(call, Optional.of(emptyReport()));
    }

    private CallReport emptyReport() {
        return TransactionContext.ofCall(new TransactionHeaders(XID, 0, "1", Duration.ofSeconds(1), false, false))
                .calls()
                .report();
    }

    @Test
    void innerAttemptSucceedingAfterOuterFailedMarksRollbackOnly() throws Exception {
        completeCall(openCall(inner));
        context.attempts().fail(outer, FAILURE);
        context.attempts().succeed(inner);
        assertThat(context.rollbackOnlyReason())
                .hasValueSatisfying(why -> assertThat(why.detail()).contains("test.Echo/Say"));
    }

    @Test
    void callSucceedingAfterItsAttemptFailedMarksRollbackOnly() throws Exception {
        TrackedCall call = openCall(inner);
        context.attempts().fail(inner, FAILURE);
        context.attempts().succeed(outer);
        completeCall(call);
        assertThat(context.rollbackOnlyReason())
                .hasValueSatisfying(why -> assertThat(why.detail()).contains("still open"));
    }

    @Test
    void rolledBackCallOfFailedAttemptAllowsCommit() throws Exception {
        TrackedCall call = openCall(inner);
        context.calls().undone(call, emptyReport(), "no");
        context.attempts().fail(inner, FAILURE);
        context.attempts().succeed(outer);
        assertThat(context.rollbackOnlyReason()).isEmpty();
    }

    @Test
    void callRolledBackAfterItsAttemptSucceededAllowsCommitOnlyIfOuterAttemptFails() throws Exception {
        TrackedCall call = openCall(inner);
        context.attempts().succeed(inner);
        context.calls().undone(call, emptyReport(), "no");
        assertThat(outer.heldReason())
                .hasValueSatisfying(why -> assertThat(why.detail()).contains("test.Echo/Say failed: no"));
        context.attempts().fail(outer, FAILURE);
        assertThat(context.rollbackOnlyReason()).isEmpty();
    }

    // Otherwise a concurrent commit finds no rollback-only reason.
    @Test
    void rolledBackCallStaysOpenUntilItsAttemptIsNotified() throws Exception {
        TrackedCall call = openCall(inner);
        context.attempts().succeed(inner);
        context.attempts().succeed(outer);
        Thread undoing = new Thread(() -> context.calls().undone(call, emptyReport(), "no"));
        synchronized (context.attempts().lock()) {
            undoing.start();
            await("thread blocked on the attempts lock").until(() -> undoing.getState() == Thread.State.BLOCKED);
            assertThat(context.calls().rollbackOnlyReason())
                    .hasValueSatisfying(why -> assertThat(why.detail()).contains("still open"));
        }
        undoing.join();
        assertThat(context.rollbackOnlyReason())
                .hasValueSatisfying(why -> assertThat(why.detail()).contains("test.Echo/Say failed: no"));
    }

    @Test
    void afterCommitCallbackOfSucceededAttemptMovesToOuterAttempt() throws Exception {
        Runnable follows = () -> {};
        context.attempts().succeed(inner);
        inner.afterCommit(follows);
        assertThat(context.afterCommit()).isEmpty();
        context.attempts().succeed(outer);
        assertThat(context.afterCommit()).containsExactly(follows);
    }

    @Test
    void noCallStartsAfterOuterAttemptFailed() {
        context.attempts().fail(outer, FAILURE);
        assertThatThrownBy(() -> openCall(inner))
                .hasMessageContaining(XID.toString())
                .hasMessageContaining("attempt");
        context.attempts().fail(inner, FAILURE);
        assertThat(context.rollbackOnlyReason()).isEmpty();
    }

    @Test
    void attemptOutcomeIsFinal() throws Exception {
        context.attempts().fail(outer, FAILURE);
        context.attempts().succeed(outer);
        assertThatThrownBy(() -> openCall(outer)).hasMessageContaining("attempt");
    }

    @Test
    void failingTaskOfFailedAttemptAllowsCommit() throws Exception {
        TaskTracker.Task task = context.taskStarted("work", context.attemptIn(inner.bindTo(context.toGrpcContext())));
        task.ended();
        context.attempts().fail(inner, FAILURE);
        task.failed(FAILURE);
        context.attempts().succeed(outer);
        assertThat(context.rollbackOnlyReason()).isEmpty();
    }
}
