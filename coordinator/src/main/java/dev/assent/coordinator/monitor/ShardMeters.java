package dev.assent.coordinator.monitor;

import dev.assent.api.AbortReason;
import dev.assent.coordinator.observe.ShardObserver;
import dev.assent.protocol.coordinator.Effect;
import dev.assent.protocol.coordinator.Timeline;
import dev.assent.protocol.coordinator.TransactionHistory;
import dev.assent.protocol.rpc.Answer;
import dev.assent.protocol.rpc.Command;
import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.Timer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/**
 * Counts and times the work of the shards, on their threads. All meters are created in advance, so that counters start
 * at 0 and a transaction needs no registry lookup. Thread-safe.
 */
final class ShardMeters implements ShardObserver, TransactionHistory.Listener {
    /** The label of denied calls. The ports deny calls too, so {@link NodeMonitor} defines that counter. */
    static final String DENIED = "denied";

    private static final Duration[] BUCKETS = LongStream.of(
                    100, 500, 1_000, 2_500, 5_000, 10_000, 25_000, 50_000, 100_000, 250_000, 1_000_000, 5_000_000)
            .mapToObj(micros -> Duration.ofNanos(micros * 1_000))
            .toArray(Duration[]::new);

    private final MeterRegistry registry;
    private final List<OfShard> shards;
    private final Map<Enum<?>, Counter> refusals = new HashMap<>();
    private final LongAdder denials = new LongAdder();

    private final class OfShard {
        final Timer turn;
        final Timer vote;
        final Timer log;
        final Timer apply;
        final List<Counter> twoPhase;
        final List<Counter> threePhase;

        OfShard(int shard) {
            Tags tags = tags(shard);
            turn = timer("turn", tags);
            vote = timer("phase", tags.and("phase", "vote"));
            log = timer("phase", tags.and("phase", "log"));
            apply = timer("phase", tags.and("phase", "apply"));
            twoPhase = outcomes(tags.and("protocol", "2pc"));
            threePhase = outcomes(tags.and("protocol", "3pc"));
        }
    }

    /** Returns the counter of commits, followed by the counter of each abort reason. */
    private List<Counter> outcomes(Tags tags) {
        String name = NodeMonitor.PREFIX + "transactions";
        List<Counter> counters = new ArrayList<>();
        // MeterRegistry.counter(String, Tags) is missing in the Micrometer of Spring Boot 3.5, which can embed a node.
        counters.add(Counter.builder(name)
                .tags(tags.and("outcome", "committed", "cause", "none"))
                .register(registry));
        for (AbortReason reason : AbortReason.values()) {
            counters.add(Counter.builder(name)
                    .tags(tags.and("outcome", "aborted", "cause", label(reason)))
                    .register(registry));
        }
        return counters;
    }

    ShardMeters(MeterRegistry registry, int shardCount) {
        this.registry = registry;
        this.shards = IntStream.range(0, shardCount).mapToObj(OfShard::new).toList();
        Stream.<Enum<?>>concat(Stream.of(Answer.Reason.values()), Stream.of(Command.Refusal.values()))
                .filter(reason -> !label(reason).equals(DENIED))
                .forEach(reason -> refusals.put(
                        reason, registry.counter(NodeMonitor.PREFIX + "refusals", "reason", label(reason))));
    }

    static Tags tags(int shard) {
        return Tags.of("shard", Integer.toString(shard));
    }

    static String label(Enum<?> value) {
        return value.name().toLowerCase(Locale.ROOT);
    }

    private Timer timer(String name, Tags tags) {
        return Timer.builder(NodeMonitor.PREFIX + name)
                .tags(tags)
                .serviceLevelObjectives(BUCKETS)
                .register(registry);
    }

    @Override
    public void decided(Timeline timeline) {
        OfShard shard = shards.get(timeline.xid().shard());
        int outcome = timeline.cause().map(cause -> cause.kind().ordinal() + 1).orElse(0);
        (timeline.isThreePhase() ? shard.threePhase : shard.twoPhase)
                .get(outcome)
                .increment();
        if (outcome == 0) {
            record(shard.vote, timeline.commitRequestedNanos(), timeline.votedNanos());
            record(shard.log, timeline.votedNanos(), timeline.decidedNanos());
        }
    }

    @Override
    public void ended(Timeline timeline) {
        if (timeline.cause().isEmpty()) {
            record(shards.get(timeline.xid().shard()).apply, timeline.decidedNanos(), timeline.acknowledgedNanos());
        }
    }

    private static void record(Timer phase, long startNanos, long endNanos) {
        if (startNanos != Timeline.NEVER && endNanos != Timeline.NEVER) {
            phase.record(endNanos - startNanos, TimeUnit.NANOSECONDS);
        }
    }

    @Override
    public void effect(int shard, Effect effect, long nowNanos) {
        if (effect instanceof Effect.Reply reply && reply.answer() instanceof Answer.Refused refused) {
            countRefusal(refused.reason());
        } else if (effect instanceof Effect.Send send && send.command() instanceof Command.EnlistRefused refused) {
            countRefusal(refused.refusal());
        }
    }

    private void countRefusal(Enum<?> reason) {
        Counter counter = refusals.get(reason);
        if (counter == null) {
            denials.increment();
        } else {
            counter.increment();
        }
    }

    /** Returns the number of requests that the shards denied. */
    long denials() {
        return denials.sum();
    }

    @Override
    public void turnEnded(int shard, int items, int effects, long durationNanos) {
        shards.get(shard).turn.record(durationNanos, TimeUnit.NANOSECONDS);
    }
}
