package dev.assent.protocol.coordinator;

import dev.assent.api.InstanceId;
import dev.assent.api.TransactionId;
import dev.assent.protocol.access.Identity;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The transactions in the memory of one term's leader, each with its earliest timer. Timers are never canceled, and one
 * that fires early is set again. Timers are kept short because those of ended transactions count against no limit and
 * would fill the memory.
 */
final class TransactionTable {
    /** At 100,000 transactions per second, timers of this length take about 40 MB. */
    private static final long MAX_TIMER_NANOS = 5_000_000_000L;

    /** Holds one transaction through all its states. */
    static final class Entry {
        private final Optional<InstanceId> owner;
        private final Optional<Identity> identity;
        private final @Nullable Timeline timeline;
        private Transaction transaction;
        private long timerNanos;

        private Entry(
                Optional<InstanceId> owner,
                Optional<Identity> identity,
                Transaction transaction,
                @Nullable Timeline timeline) {
            this.identity = identity;
            this.timeline = timeline;
            this.owner = owner;
            this.transaction = transaction;
            this.timerNanos = Long.MAX_VALUE;
        }

        /** Returns the owner, or empty if the transaction was restored from the log or for a failing Cancel. */
        Optional<Identity> identity() {
            return identity;
        }

        Transaction transaction() {
            return transaction;
        }

        /** Returns the timeline, or null if the core keeps no history. */
        @Nullable
        Timeline timeline() {
            return timeline;
        }
    }

    /** Sets a timer. */
    interface TimerScheduler {
        void set(long deadlineNanos, TransactionId xid);
    }

    private final Map<TransactionId, Entry> entries = new LinkedHashMap<>();
    private final TimerScheduler scheduler;
    private final MemoryAccounting memory;

    TransactionTable(TimerScheduler scheduler) {
        this(scheduler, new MemoryAccounting());
    }

    private TransactionTable(TimerScheduler scheduler, MemoryAccounting memory) {
        this.scheduler = scheduler;
        this.memory = memory;
    }

    /** Returns a copy that sets its timers through the given scheduler. */
    TransactionTable copy(TimerScheduler newScheduler) {
        TransactionTable copy = new TransactionTable(newScheduler, memory.copy());
        entries.forEach((xid, entry) -> {
            Entry itsEntry = new Entry(entry.owner, entry.identity, entry.transaction, null);
            itsEntry.timerNanos = entry.timerNanos;
            copy.entries.put(xid, itsEntry);
        });
        return copy;
    }

    Optional<Transaction> get(TransactionId xid) {
        return Optional.ofNullable(entries.get(xid)).map(Entry::transaction);
    }

    /** Returns the entry to pass to {@link #change}, or null. */
    @Nullable
    Entry find(TransactionId xid) {
        return entries.get(xid);
    }

    /** Returns the memory accounting of these transactions. */
    MemoryAccounting memory() {
        return memory;
    }

    /**
     * Adds a transaction.
     *
     * @param owner the instance that is charged for its memory
     */
    void add(
            Optional<InstanceId> owner,
            Optional<Identity> identity,
            Transaction transaction,
            @Nullable Timeline timeline,
            long nowNanos) {
        Entry entry = new Entry(owner, identity, transaction, timeline);
        count(entry, 1);
        entries.put(transaction.xid(), entry);
        memory.add(owner, transaction);
        arm(entry, nowNanos);
    }

    /** Replaces a transaction's state. */
    void change(Entry entry, Transaction next, long nowNanos) {
        memory.change(entry.transaction, next);
        if (entry.identity.isEmpty()) {
            memory.countOwnerless(next, 1);
            memory.countOwnerless(entry.transaction, -1);
        }
        entry.transaction = next;
        arm(entry, nowNanos);
    }

    void remove(TransactionId xid) {
        Entry gone = entries.remove(xid);
        if (gone != null) {
            memory.remove(gone.owner, gone.transaction);
            count(gone, -1);
        }
    }

    private void count(Entry entry, int change) {
        if (entry.identity.isPresent()) {
            memory.count(entry.identity.get(), change);
        } else {
            memory.countOwnerless(entry.transaction, change);
        }
    }

    /** Handles a fired timer. Returns true if the transaction is due, and otherwise sets the timer again. */
    boolean isDue(TransactionId xid, long nowNanos) {
        Entry entry = entries.get(xid);
        if (entry == null) {
            return false;
        }
        if (entry.timerNanos <= nowNanos) {
            entry.timerNanos = Long.MAX_VALUE;
        }
        if (entry.transaction.nextTimerNanos() <= nowNanos) {
            return true;
        }
        arm(entry, nowNanos);
        return false;
    }

    private void arm(Entry entry, long nowNanos) {
        long timerNanos = entry.transaction.nextTimerNanos();
        if (timerNanos < entry.timerNanos) {
            entry.timerNanos = Math.min(timerNanos, nowNanos + MAX_TIMER_NANOS);
            scheduler.set(entry.timerNanos, entry.transaction.xid());
        }
    }

    /** Visits all transactions in the order in which they were opened. The visitor may change the table. */
    void forEach(Consumer<Transaction> visitor) {
        new ArrayList<>(entries.values()).forEach(entry -> visitor.accept(entry.transaction));
    }

    /** Returns a live view of all entries, in the order in which they were opened. */
    Collection<Entry> entries() {
        return entries.values();
    }

    int count(Predicate<Transaction> condition) {
        return (int) entries.values().stream()
                .filter(entry -> condition.test(entry.transaction))
                .count();
    }

    int size() {
        return entries.size();
    }

    /** Prints every field except the timers, which derive from the transactions. */
    @Override
    public String toString() {
        StringBuilder text = new StringBuilder("Transactions[");
        entries.values().forEach(entry -> text.append("\n  transaction ").append(entry.transaction));
        return text.append(']').toString();
    }
}
