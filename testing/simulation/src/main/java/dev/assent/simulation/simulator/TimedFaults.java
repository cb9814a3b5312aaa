package dev.assent.simulation.simulator;

import dev.assent.protocol.rpc.IdRange;
import dev.assent.simulation.simulator.FaultKind.Level;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Injects the faults that are scheduled by time. Each hits a random target at a random instant of the safety phase. */
final class TimedFaults {
    private final ClusterModel model;
    private final Environment outside;

    TimedFaults(ClusterModel model) {
        this.model = model;
        this.outside = model.outside;
    }

    /** Schedules the faults between now and the given instant. */
    void schedule(long untilNanos) {
        for (FaultKind kind : FaultKind.values()) {
            Level level = model.faults.level(kind);
            if (!kind.isTimed() || level == Level.OFF) {
                continue;
            }
            RandomStream rng = new RandomStream(5_000_000L + kind.number());
            long seconds = 2 + untilNanos / ModelParameters.SECOND;
            long count = level == Level.RARE
                    ? model.random.between(RandomPurpose.TIMED_FAULT, rng, 1, 2)
                    : model.random.between(RandomPurpose.TIMED_FAULT, rng, 2, 2 + seconds);
            if (kind == FaultKind.NUMBERS_USED_UP) {
                // Rare, because one such fault costs as much as many transactions.
                count = model.random.below(RandomPurpose.TIMED_FAULT, rng, 24) == 0 ? 1 : 0;
            } else if (kind == FaultKind.BLOCK_GUESSED) {
                // Only once, because each such fault sends a thousand queries.
                count = 1;
            }
            for (int i = 0; i < count; i++) {
                long at = model.random.between(RandomPurpose.TIMED_FAULT, rng, 300 * ModelParameters.MILLI, untilNanos);
                long bits = model.random.bits(RandomPurpose.FAULT, rng);
                RandomStream own = new RandomStream(6_000_000L + kind.number() * 1_000L + i);
                model.at(at, outside, () -> {
                    if (model.faults.shouldInject(kind, bits)) {
                        inject(kind, own);
                    }
                });
            }
        }
    }

    private void inject(FaultKind kind, RandomStream rng) {
        switch (kind) {
            case NODE_CRASH -> outside.crash(pick(model.nodes, rng));
            case NODE_STOPPED -> {
                SimulatedNode node = pick(model.nodes, rng).node();
                if (node != null) {
                    node.stopGracefully();
                }
            }
            case LOG_FAILED -> {
                SimulatedNode node = pick(model.nodes, rng).node();
                if (node != null) {
                    node.breakLog();
                }
            }
            case PROCESS_CRASH -> {
                ServiceSlot slot = pick(model.services, rng);
                ParticipantInstance process = slot.process();
                if (process != null) {
                    outside.crash(slot, process);
                }
            }
            case PROCESS_STOPPED -> {
                ServiceSlot slot = pick(model.services, rng);
                ParticipantInstance process = slot.process();
                if (process != null) {
                    outside.stop(slot, process);
                }
            }
            case NUMBERS_USED_UP -> {
                ParticipantInstance process = pick(model.services, rng).process();
                if (process != null) {
                    process.initiators.useUp(IdRange.SIZE * model.groups.size());
                }
            }
            case XID_FORGED -> model.forger.forgery(rng);
            case BLOCK_GUESSED -> model.forger.guessBlock(rng);
            case INSTANCE_MOVED -> move(rng);
            case PAUSE -> pause(rng);
            case CLOCK -> {
                Actor actor = randomActor(rng);
                if (actor != null) {
                    long jump = millis(rng, 100, 10_000);
                    model.trace(actor, () -> "clock jumps by " + TimeFormat.text(jump));
                    actor.jump(jump);
                }
            }
            case STREAM_BROKEN -> {
                ParticipantInstance process = pick(model.services, rng).process();
                if (process != null) {
                    process.sessions.breakStream(
                            model.random.below(RandomPurpose.TIMED_FAULT, rng, model.nodes.size()));
                }
            }
            case PARTITION -> partition(rng, false);
            case ONE_WAY_PARTITION -> partition(rng, true);
            case LEADERSHIP_LOST -> {
                SimulatedRaftGroup group = pick(model.groups, rng);
                ShardReplica leader = group.leader();
                if (leader != null) {
                    leader.requestYield();
                    group.electSoon(0, 50);
                }
            }
            case LEADERSHIP_TRANSFERRED -> {
                ShardReplica leader = pick(model.groups, rng).leader();
                if (leader != null) {
                    leader.node.drain(leader);
                }
            }
            case LEADERSHIP_REGAINED -> {
                ShardReplica leader = pick(model.groups, rng).leader();
                if (leader != null) {
                    leader.flap();
                }
            }
            case DATABASE_DOWN ->
                pick(model.databases, rng).restart(millis(rng, 5, 2_000) / ModelParameters.MILLI, rng);
            case COMMITS_LOST ->
                pick(model.databases, rng).failOver(millis(rng, 5, 2_000) / ModelParameters.MILLI, rng);
            default -> throw new AssertionError(kind + " is not scheduled by time");
        }
    }

    private void move(RandomStream rng) {
        ServiceSlot slot = pick(model.services, rng);
        ParticipantInstance old = slot.process();
        if (old != null && !slot.database.isEmbedded) {
            slot.start();
            model.goals.reach(CoverageGoal.INSTANCE_MOVED);
            boolean isOrderly = model.random.chance(RandomPurpose.TIMED_FAULT, rng, 50);
            model.after(millis(rng, 100, 8_000), outside, isOrderly ? () -> old.stopGracefully(() -> {}) : old::crash);
        }
    }

    private void pause(RandomStream rng) {
        Actor actor = randomActor(rng);
        // Do not extend a pause: the events that wait for its end would be reordered.
        if (actor != null && actor.pausedUntilNanos <= model.nowNanos) {
            long pause = millis(rng, 50, 6_000);
            model.trace(actor, () -> "pauses for " + TimeFormat.text(pause));
            actor.pausedUntilNanos = model.nowNanos + pause;
            scheduleElections();
        }
    }

    private void partition(RandomStream rng, boolean isOneWay) {
        BitSet some = new BitSet();
        BitSet others = new BitSet();
        boolean isHalves = model.random.chance(RandomPurpose.TIMED_FAULT, rng, 50);
        Actor alone = randomActor(rng);
        for (Actor actor : liveActors()) {
            boolean isSome = isHalves ? model.random.chance(RandomPurpose.TIMED_FAULT, rng, 40) : actor == alone;
            (isSome ? some : others).set(actor.place);
        }
        List<SimulatedNetwork.Cut> cuts = new ArrayList<>();
        cuts.add(new SimulatedNetwork.Cut(some, others));
        if (!isOneWay) {
            cuts.add(new SimulatedNetwork.Cut(others, some));
        }
        cuts.forEach(model.network::cut);
        model.trace(
                outside, () -> "partition blocks locations " + some + " to " + others + (isOneWay ? "" : " and back"));
        scheduleElections();
        model.after(millis(rng, 100, 8_000), outside, () -> {
            cuts.forEach(model.network::heal);
            scheduleElections();
        });
    }

    private void scheduleElections() {
        model.groups.forEach(group -> group.electSoon(150, 1_000));
    }

    private List<Actor> liveActors() {
        List<Actor> all = new ArrayList<>();
        for (NodeSlot slot : model.nodes) {
            SimulatedNode node = slot.node();
            if (node != null) {
                all.add(node);
            }
        }
        for (ServiceSlot slot : model.services) {
            slot.incarnations().stream()
                    .filter(incarnation -> incarnation.isAlive)
                    .forEach(all::add);
        }
        return all;
    }

    private @Nullable Actor randomActor(RandomStream rng) {
        List<Actor> all = liveActors();
        return all.isEmpty() ? null : pick(all, rng);
    }

    private <T> T pick(List<T> from, RandomStream rng) {
        return from.get(model.random.below(RandomPurpose.TIMED_FAULT, rng, from.size()));
    }

    private long millis(RandomStream rng, long min, long max) {
        return ModelParameters.MILLI * model.random.between(RandomPurpose.TIMED_FAULT, rng, min, max);
    }
}
