package dev.assent.coordinator.shard;

import dev.assent.protocol.coordinator.CoordinatorCore;
import dev.assent.protocol.coordinator.Effect;
import dev.assent.protocol.coordinator.Input;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** An event in a shard's inbox. Events are processed in arrival order. */
sealed interface InboxItem {
    /** The inputs from one message. */
    record Arrived(List<Input> inputs, Runnable done) implements InboxItem {}

    /** This node became the Raft leader. */
    record LeadershipWon() implements InboxItem {}

    /** This node lost the Raft leadership. */
    record LeadershipLost() implements InboxItem {}

    /** A Raft entry was applied. */
    record BatchApplied(long loop, long number, List<Input.Applied> records) implements InboxItem {}

    /** A batch is not in the log and never will be. */
    record BatchRefused(long loop, long number, String reason) implements InboxItem {}

    /** The Raft log failed. */
    record LogFailed(String cause) implements InboxItem {}

    /** A request to drain the shard. The future completes with the result. */
    record Drain(long timeoutNanos, CompletableFuture<Effect.Drained> result) implements InboxItem {}

    /** A read-only query of the core. */
    record Query<T>(ShardQuery<T> question, CompletableFuture<T> answer) implements InboxItem {
        void answerFrom(CoordinatorCore core, long nowNanos) {
            // Complete asynchronously, so that dependent stages cannot block or fail the shard thread. A failed query
            // affects only its caller, because a query changes no state.
            try {
                T result = question.run(core, nowNanos);
                answer.completeAsync(() -> result);
            } catch (RuntimeException e) {
                answer.completeExceptionally(e);
            }
        }
    }
}
