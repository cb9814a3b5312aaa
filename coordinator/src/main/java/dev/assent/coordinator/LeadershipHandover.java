package dev.assent.coordinator;

import dev.assent.coordinator.shard.ShardLoop;
import dev.assent.protocol.coordinator.Effect;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntFunction;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Drains a shard before its leadership moves, so that a planned leader change aborts nothing. Thread-safe. */
final class LeadershipHandover {
    private static final Logger LOG = LoggerFactory.getLogger(LeadershipHandover.class);
    private static final int MAX_LOGGED_INSTANCES = 10;

    private final List<ShardLoop> loops;
    private final Duration timeout;

    /** The latest handover of each shard. They run in turn, so that a failed one cannot end another's pause. */
    private final Map<Integer, CompletableFuture<?>> latest = new HashMap<>();

    LeadershipHandover(List<ShardLoop> loops, Duration timeout) {
        this.loops = List.copyOf(loops);
        this.timeout = timeout;
    }

    /**
     * Drains the shard and runs the transfer. If the transfer fails, the shard resumes.
     *
     * @return the number of known transactions that abort
     */
    synchronized CompletableFuture<Integer> transfer(int shard, Supplier<CompletableFuture<?>> transfer) {
        ShardLoop loop = loops.get(shard);
        CompletableFuture<Integer> done = latest.getOrDefault(shard, CompletableFuture.completedFuture(true))
                .handle((result, failure) -> true)
                .thenCompose(turn -> drain(loop))
                .thenCompose(drained -> transfer.get().thenApply(moved -> drained.undecided()))
                .whenComplete((result, failure) -> {
                    if (failure != null) {
                        loop.cancelDrain();
                    }
                });
        latest.put(shard, done);
        return done;
    }

    /**
     * Hands over every shard that this node leads, and blocks until that has succeeded or failed. If the node leads
     * all shards, the last one stays open until the others have moved, so that callers need not wait.
     */
    void transferAll(IntFunction<CompletableFuture<?>> relinquish) {
        List<ShardLoop> led =
                loops.stream().filter(loop -> loop.readyTerm() > 0).toList();
        int first = led.size() == loops.size() ? led.size() - 1 : led.size();
        for (List<ShardLoop> group : List.of(led.subList(0, first), led.subList(first, led.size()))) {
            List<CompletableFuture<?>> moves = new ArrayList<>();
            for (ShardLoop loop : group) {
                // After a failed transfer the shard stays paused, and the peers elect a leader once this node stops.
                moves.add(transfer(
                        loop.shard(), () -> relinquish.apply(loop.shard()).handle((result, failure) -> true)));
            }
            moves.forEach(CompletableFuture::join);
        }
    }

    private CompletableFuture<Effect.Drained> drain(ShardLoop loop) {
        LOG.info("Draining a shard before a leader change: shard={}, timeout={}", loop.shard(), timeout);
        return loop.drain(timeout).thenApply(result -> {
            if (result.undecided() > 0 || !result.busy().isEmpty()) {
                LOG.warn(
                        "The drain timed out, so the leader change aborts transactions. Raise node.drain-timeout, or"
                                + " use two shards: shard={}, aborted={}, instancesWithOpenTransactions={}",
                        loop.shard(),
                        result.undecided(),
                        result.busy().stream().limit(MAX_LOGGED_INSTANCES).toList());
            }
            return result;
        });
    }
}
