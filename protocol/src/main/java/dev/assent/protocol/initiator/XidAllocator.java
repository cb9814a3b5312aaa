package dev.assent.protocol.initiator;

import dev.assent.api.ClusterId;
import dev.assent.api.TransactionId;
import dev.assent.protocol.rpc.Command;
import dev.assent.protocol.rpc.IdRange;
import dev.assent.protocol.rpc.Notice;
import dev.assent.protocol.time.DeadlineQueue;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.IntPredicate;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Allocates transaction IDs from the ranges that shard leaders have leased, rotating over the shards. Within a term it
 * accepts only ranges with increasing numbers, so duplicated messages cannot cause an ID to be used twice. Not
 * thread-safe.
 */
final class XidAllocator {
    /**
     * The share of a lease's duration in which its IDs are used. The margin is needed because the leader's clock ends
     * the lease.
     */
    private static final int USE_PERCENT = 80;
    /**
     * The share of a lease's duration after which the range is returned. Transactions begun late have reached the
     * leader by then.
     */
    private static final int RETURN_PERCENT = 90;

    /**
     * A leased range.
     *
     * @param nextSeq the first unused sequence number
     * @param stopNanos the time after which no ID is allocated
     * @param returnNanos the time at which the range is returned
     */
    record Lease(int shard, IdRange idRange, long nextSeq, long stopNanos, long returnNanos) {
        private long left() {
            return idRange.firstSeq() + IdRange.SIZE - nextSeq;
        }

        private boolean isUnused() {
            return nextSeq == idRange.firstSeq();
        }

        private Lease taken() {
            return new Lease(shard, idRange, nextSeq + 1, stopNanos, returnNanos);
        }
    }

    /**
     * The leases of one shard under one leader. A busy instance exhausts several ranges per second and keeps each for
     * minutes, so ranges with unused IDs have their own queue. All leases of a term have the same duration, so the head
     * of each queue is due first.
     */
    private static final class Shard {
        final long term;
        /** The highest range number accepted in this term, or -1. */
        long lastRange = -1;
        /** The number of unanswered range requests. */
        int requests;
        /** The earliest time for the next range request. */
        long nextRequestNanos;
        /** The last sequence number used to probe a lease, or -1. */
        long lastProbe = -1;
        /** The leases with unused IDs, in order of use. */
        final ArrayDeque<Lease> available = new ArrayDeque<>();
        /** The leases that supply no more IDs but have not been stopped yet. */
        final ArrayDeque<Lease> spent = new ArrayDeque<>();
        /** The leases whose usable time is over and that wait to be returned. */
        final ArrayDeque<Lease> stopped = new ArrayDeque<>();

        Shard(long term) {
            this.term = term;
        }

        Shard copy() {
            Shard copy = new Shard(term);
            copy.lastRange = lastRange;
            copy.requests = requests;
            copy.nextRequestNanos = nextRequestNanos;
            copy.lastProbe = lastProbe;
            copy.available.addAll(available);
            copy.spent.addAll(spent);
            copy.stopped.addAll(stopped);
            return copy;
        }

        long left(long nowNanos) {
            long left = 0;
            for (Lease lease : available) {
                left += nowNanos < lease.stopNanos() ? lease.left() : 0;
            }
            return left;
        }

        /** Returns whether the next ID comes from this range. */
        boolean isInUse(IdRange idRange) {
            Lease first = available.peek();
            return first != null && first.idRange().equals(idRange);
        }

        /** Takes the next ID. Returns its lease as it was before, or null if no ID is available. */
        @Nullable
        Lease take(long nowNanos) {
            for (Lease first = available.poll(); first != null; first = available.poll()) {
                if (nowNanos >= first.stopNanos()) {
                    spent.add(first);
                    continue;
                }
                Lease rest = first.taken();
                if (rest.left() > 0) {
                    available.addFirst(rest);
                } else {
                    spent.add(rest);
                }
                return first;
            }
            return null;
        }

        /** Stops and returns the leases whose usable time is over. */
        List<Lease> stop(long nowNanos) {
            List<Lease> over = new ArrayList<>();
            for (ArrayDeque<Lease> queue : List.of(spent, available)) {
                for (Lease first = queue.peek(); first != null && nowNanos >= first.stopNanos(); first = queue.peek()) {
                    over.add(queue.remove());
                }
            }
            stopped.addAll(over);
            return over;
        }

        boolean isUsed() {
            return !Stream.of(spent, available, stopped)
                    .flatMap(Collection::stream)
                    .allMatch(Lease::isUnused);
        }

        long nextDeadlineNanos() {
            return Math.min(
                    Math.min(due(available.peek(), Lease::stopNanos), due(spent.peek(), Lease::stopNanos)),
                    due(stopped.peek(), Lease::returnNanos));
        }

        private static long due(@Nullable Lease first, ToLongFunction<Lease> when) {
            return first == null ? DeadlineQueue.NEVER : when.applyAsLong(first);
        }

        @Override
        public String toString() {
            return "Shard[term=" + term + ", lastRange=" + lastRange + ", requests=" + requests + ", nextRequestNanos="
                    + nextRequestNanos + ", lastProbe=" + lastProbe + ", available=" + available + ", spent=" + spent
                    + ", stopped=" + stopped + "]";
        }
    }

    private final ClusterId cluster;
    private final InitiatorSettings settings;
    private final long salt;
    private final TreeMap<Integer, Shard> shards = new TreeMap<>();
    private int lastUsedShard = -1;
    /** Whether this instance begins transactions. A pure participant leases nothing. */
    private boolean isActive;

    XidAllocator(ClusterId cluster, InitiatorSettings settings, long salt) {
        this.cluster = cluster;
        this.settings = settings;
        this.salt = salt;
    }

    XidAllocator copy() {
        XidAllocator copy = new XidAllocator(cluster, settings, salt);
        shards.forEach((number, shard) -> copy.shards.put(number, shard.copy()));
        copy.lastUsedShard = lastUsedShard;
        copy.isActive = isActive;
        return copy;
    }

    long term(int shard) {
        Shard known = shards.get(shard);
        return known == null ? 0 : known.term;
    }

    void activate() {
        isActive = true;
    }

    /** Drops the leases of earlier terms and allows an immediate range request. */
    void leaderReady(int shard, long term, long nowNanos) {
        Shard known = shards.get(shard);
        if (known == null || known.term != term) {
            known = new Shard(term);
            shards.put(shard, known);
        }
        known.requests = 0;
        known.nextRequestNanos = nowNanos;
    }

    void leased(int shard, Command.Lease lease, long nowNanos) {
        Shard known = shards.get(shard);
        IdRange idRange = lease.idRange();
        if (known == null || known.term != idRange.term() || idRange.number() <= known.lastRange) {
            return;
        }
        known.available.add(new Lease(
                shard,
                idRange,
                idRange.firstSeq(),
                DeadlineQueue.after(nowNanos, lease.leaseNanos() / 100 * USE_PERCENT),
                DeadlineQueue.after(nowNanos, lease.leaseNanos() / 100 * RETURN_PERCENT)));
        known.lastRange = idRange.number();
        known.requests = 0;
        known.nextRequestNanos = nowNanos;
    }

    /** Returns whether a shard with a known leader matches. */
    boolean hasShard(IntPredicate condition) {
        return shards.keySet().stream().anyMatch(condition::test);
    }

    /** Allocates the next xid, rotating over the usable shards. */
    Optional<TransactionId> take(IntPredicate isUsable, long nowNanos) {
        for (int tried = 0; tried < shards.size(); tried++) {
            Map.Entry<Integer, Shard> next = shards.higherEntry(lastUsedShard);
            Map.Entry<Integer, Shard> turn = next == null ? shards.firstEntry() : next;
            lastUsedShard = turn.getKey();
            Lease taken = isUsable.test(lastUsedShard) ? turn.getValue().take(nowNanos) : null;
            if (taken != null) {
                return Optional.of(xidOf(taken));
            }
        }
        return Optional.empty();
    }

    private TransactionId xidOf(Lease taken) {
        return new TransactionId(cluster, taken.shard(), taken.idRange().term(), taken.nextSeq());
    }

    /**
     * Allocates an xid to probe the lease after the leader reports a transaction as unknown. If the lease has ended,
     * every other transaction from that range would abort too.
     *
     * @return an xid reserved for the probe; empty if the range is not in use, or was probed after the transaction
     *     began
     */
    Optional<TransactionId> allocateProbe(TransactionId lost, long nowNanos) {
        Shard shard = shards.get(lost.shard());
        if (shard == null || !shard.isInUse(IdRange.of(lost)) || lost.seq() < shard.lastProbe) {
            return Optional.empty();
        }
        Lease taken = shard.take(nowNanos);
        if (taken == null) {
            return Optional.empty();
        }
        shard.lastProbe = taken.nextSeq();
        return Optional.of(xidOf(taken));
    }

    /**
     * Drops the range of this xid, whose lease the leader has ended. The range is neither used nor returned afterwards.
     */
    Optional<Lease> ended(TransactionId number) {
        Shard shard = shards.get(number.shard());
        return shard != null && shard.isInUse(IdRange.of(number))
                ? Optional.of(shard.available.remove())
                : Optional.empty();
    }

    /** Requests a range from each shard that has few IDs left. */
    List<InitiatorEffect> refill(long nowNanos) {
        List<InitiatorEffect> effects = new ArrayList<>(0);
        for (Map.Entry<Integer, Shard> entry : shards.entrySet()) {
            Shard shard = entry.getValue();
            if (nowNanos >= shard.nextRequestNanos && needsRefill(shard, nowNanos)) {
                long delay = settings.idRangeBackoff().delayNanos(shard.requests, salt + entry.getKey());
                shard.nextRequestNanos = DeadlineQueue.after(nowNanos, delay);
                shard.requests++;
                effects.add(new InitiatorEffect.SendNotice(entry.getKey(), new Notice.IdRangeRequested()));
            }
        }
        return effects;
    }

    private boolean needsRefill(Shard shard, long nowNanos) {
        return isActive && shard.left(nowNanos) < settings.lowWaterCount();
    }

    /** Returns the leases whose usable time has just ended. Their transactions must now be opened at the leader. */
    List<Lease> stop(boolean hasWaiters, long nowNanos) {
        List<Lease> stopped = new ArrayList<>();
        shards.values().forEach(shard -> stopped.addAll(shard.stop(nowNanos)));
        if (!hasWaiters && !stopped.isEmpty() && stopped.stream().allMatch(Lease::isUnused)) {
            isActive = shards.values().stream().anyMatch(Shard::isUsed);
        }
        return stopped;
    }

    /** Gives back the ranges that are due. */
    List<InitiatorEffect> returnRanges(long nowNanos) {
        List<InitiatorEffect> effects = new ArrayList<>();
        shards.forEach((number, shard) -> {
            for (Lease first = shard.stopped.peek();
                    first != null && nowNanos >= first.returnNanos();
                    first = shard.stopped.peek()) {
                shard.stopped.remove();
                effects.add(new InitiatorEffect.SendNotice(number, new Notice.IdRangeReturned(first.idRange())));
            }
        });
        return effects;
    }

    long nextDeadlineNanos(long nowNanos) {
        long next = DeadlineQueue.NEVER;
        for (Shard shard : shards.values()) {
            if (needsRefill(shard, nowNanos)) {
                next = Math.min(next, shard.nextRequestNanos);
            }
            next = Math.min(next, shard.nextDeadlineNanos());
        }
        return next;
    }

    @Override
    public String toString() {
        return "XidAllocator[shards=" + shards + ", lastUsedShard=" + lastUsedShard + ", isActive=" + isActive + "]";
    }
}
