package dev.assent.protocol.coordinator;

import dev.assent.api.InstanceId;
import dev.assent.protocol.access.Caller;
import dev.assent.protocol.access.Identity;
import dev.assent.protocol.rpc.IdRange;
import java.util.BitSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

/**
 * Tracks the transaction IDs of one term: the ranges leased to instances, and one range that the leader keeps for
 * itself. Each xid is used once. The first message about it opens it, and when a lease ends, its unopened xids count as
 * aborted.
 */
final class IdRangeLeases {
    /** The number of open leases above which lost instances lose theirs. A healthy instance has one or two. */
    static final int MAX_OPEN = 10_000;

    /** Less than {@link #MAX_OPEN}, so that one identity cannot end the leases of others. */
    static final int MAX_OPEN_PER_IDENTITY = 4_096;

    /**
     * An identity gets 250 leases per second, after a burst of {@link #BURST_NANOS}. Each range with a commit takes outcome
     * memory, so a service that wastes ranges could otherwise fill every node.
     */
    private static final long LEASE_INTERVAL_NANOS = 4_000_000;

    private static final long BURST_NANOS = 4_000_000_000L;

    /** @param repaidNanos the time at which the identity's earlier leases no longer count against its rate */
    private record Usage(int open, long repaidNanos) {}

    private static final class Lease {
        final Optional<InstanceId> owner;
        final Caller caller;
        final long endNanos;
        final BitSet opened = new BitSet(IdRange.SIZE);

        Lease(Optional<InstanceId> owner, Caller caller, long endNanos) {
            this.owner = owner;
            this.caller = caller;
            this.endNanos = endNanos;
        }

        @Override
        public String toString() {
            return "Lease[owner=" + owner + ", endNanos=" + endNanos + ", opened=" + opened + "]";
        }
    }

    private final long term;
    private final long leaseNanos;
    /** The leases that still have unopened sequence numbers. Other leases need no state. */
    private final Map<Long, Lease> open = new LinkedHashMap<>();

    /** The number of open leases per instance, so that frequent requests do not each cause a count. */
    private final Map<InstanceId, Integer> counts = new LinkedHashMap<>();

    private final Map<Identity, Usage> usage = new LinkedHashMap<>();

    private long nextRange;
    private long ownRange = -1;
    private long nextOwn;

    IdRangeLeases(long term, long leaseNanos) {
        this.term = term;
        this.leaseNanos = leaseNanos;
    }

    IdRangeLeases copy() {
        IdRangeLeases copy = new IdRangeLeases(term, leaseNanos);
        open.forEach((range, lease) -> {
            Lease itsLease = new Lease(lease.owner, lease.caller, lease.endNanos);
            itsLease.opened.or(lease.opened);
            copy.open.put(range, itsLease);
        });
        copy.counts.putAll(counts);
        copy.usage.putAll(usage);
        copy.nextRange = nextRange;
        copy.ownRange = ownRange;
        copy.nextOwn = nextOwn;
        return copy;
    }

    /** Returns whether the identity's quota allows another lease. */
    boolean mayLease(Identity identity, long nowNanos) {
        Usage used = usage.get(identity);
        return used == null || (used.open() < MAX_OPEN_PER_IDENTITY && used.repaidNanos() - nowNanos < BURST_NANOS);
    }

    IdRange lease(InstanceId owner, Caller caller, long nowNanos) {
        if (!caller.identity().isAnonymous()) {
            Usage used = usage.getOrDefault(caller.identity(), new Usage(0, nowNanos));
            usage.put(
                    caller.identity(),
                    new Usage(used.open() + 1, Math.max(used.repaidNanos(), nowNanos) + LEASE_INTERVAL_NANOS));
        }
        return lease(Optional.of(owner), caller, nowNanos + leaseNanos);
    }

    private IdRange lease(Optional<InstanceId> owner, Caller caller, long endNanos) {
        IdRange range = new IdRange(term, nextRange++);
        open.put(range.number(), new Lease(owner, caller, endNanos));
        owner.ifPresent(instance -> counts.merge(instance, 1, Integer::sum));
        return range;
    }

    private void close(long range) {
        Lease closed = open.remove(range);
        if (closed != null) {
            uncount(closed);
        }
    }

    private void uncount(Lease closed) {
        usage.computeIfPresent(
                closed.caller.identity(), (same, used) -> new Usage(used.open() - 1, used.repaidNanos()));
        closed.owner.ifPresent(
                instance -> counts.computeIfPresent(instance, (same, count) -> count == 1 ? null : count - 1));
    }

    private void closeIf(Predicate<Lease> isOver) {
        open.values().removeIf(lease -> {
            boolean closes = isOver.test(lease);
            if (closes) {
                uncount(lease);
            }
            return closes;
        });
    }

    /** Returns whether the sequence number was leased in this term. */
    boolean isLeased(long seq) {
        return seq / IdRange.SIZE < nextRange;
    }

    /** Returns whether the sequence number is unopened and its lease is still open. */
    boolean isUnopened(long seq) {
        Lease lease = open.get(seq / IdRange.SIZE);
        return lease != null && !lease.opened.get((int) (seq % IdRange.SIZE));
    }

    /** Returns the holder of the sequence number's open lease. Empty if the lease has ended or is the leader's own. */
    Optional<InstanceId> ownerOf(long seq) {
        Lease lease = open.get(seq / IdRange.SIZE);
        return lease == null ? Optional.empty() : lease.owner;
    }

    /** Like {@link #ownerOf}, but returns the holder's identity and grant. */
    Optional<Caller> callerOf(long seq) {
        Lease lease = open.get(seq / IdRange.SIZE);
        return lease == null || lease.owner.isEmpty() ? Optional.empty() : Optional.of(lease.caller);
    }

    /** Opens the sequence number if it is unopened and its lease is still open. Returns whether it did. */
    boolean open(long seq) {
        long range = seq / IdRange.SIZE;
        int number = (int) (seq % IdRange.SIZE);
        Lease lease = open.get(range);
        if (lease == null || lease.opened.get(number)) {
            return false;
        }
        lease.opened.set(number);
        if (lease.opened.cardinality() == IdRange.SIZE) {
            close(range);
        }
        return true;
    }

    /** Opens the next sequence number of the leader's own range. */
    long openOwn() {
        if (!open.containsKey(ownRange)) {
            ownRange = lease(Optional.empty(), Caller.ANONYMOUS, Long.MAX_VALUE).number();
            nextOwn = ownRange * IdRange.SIZE;
        }
        // A client may have guessed a number in this range and opened it.
        while (!open(nextOwn)) {
            nextOwn++;
        }
        return nextOwn++;
    }

    /** Ends the lease if this instance holds it. */
    void returned(InstanceId owner, IdRange range) {
        Lease lease = range.term() == term ? open.get(range.number()) : null;
        if (lease != null && lease.owner.equals(Optional.of(owner))) {
            close(range.number());
        }
    }

    /** Ends all leases of an instance that has permanently stopped. */
    void ended(InstanceId owner) {
        if (counts.containsKey(owner)) {
            closeIf(lease -> lease.owner.equals(Optional.of(owner)));
        }
    }

    /**
     * Handles a lost instance. It may only be partitioned and continue with its IDs later, so its leases normally run
     * until they expire. They end early only when there are so many that faulty instances could fill the memory.
     */
    void instanceLost(InstanceId owner) {
        if (open.size() > MAX_OPEN) {
            ended(owner);
        }
    }

    /** Ends the expired leases. */
    void expire(long nowNanos) {
        closeIf(lease -> nowNanos >= lease.endNanos);
    }

    /** Returns the number of open leases that the instance holds. */
    int countOf(InstanceId owner) {
        return counts.getOrDefault(owner, 0);
    }

    /** Returns a live view of the instances that hold open leases. */
    Set<InstanceId> holders() {
        return counts.keySet();
    }

    /** Returns the ranges whose leases are open. */
    List<IdRange> openRanges() {
        return open.keySet().stream().map(number -> new IdRange(term, number)).toList();
    }

    /** Prints every field. */
    @Override
    public String toString() {
        return "IdRangeLeases[open=" + open + ", nextRange=" + nextRange + ", ownRange=" + ownRange + ", nextOwn="
                + nextOwn + "]";
    }
}
