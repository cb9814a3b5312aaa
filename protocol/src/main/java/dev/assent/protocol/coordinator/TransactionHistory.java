package dev.assent.protocol.coordinator;

import dev.assent.api.AbortReason;
import dev.assent.api.TransactionId;
import dev.assent.protocol.AbortCause;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.EnumMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Records the {@link Timeline} of each transaction that a shard leads, and keeps the latest completed ones. Aborted and
 * slow transactions are kept apart, so that a flood of ordinary commits does not displace them.
 *
 * <p>The history survives a change of leader on this node, but is not replicated. It never changes an outcome. It only
 * supplies the cause of an abort that the log already implies. Only the shard's thread may use it.
 */
public final class TransactionHistory {
    /** Records nothing. The simulator uses it, because a history would make equal states differ. */
    static final TransactionHistory NONE = new TransactionHistory(0, () -> 0, Listener.NONE);

    private static final long SLOW_NANOS = 1_000_000_000L;

    /** Bounds the memory: a timeline with many branches counts as several. */
    private static final int BRANCHES_PER_SLOT = 8;

    /** Receives timelines on the shard's thread. Must not block, throw or keep the timeline. */
    public interface Listener {
        /** A listener that does nothing. */
        Listener NONE = new Listener() {};

        /** Called once for each transaction that this node commits or aborts, when the outcome is final. */
        default void decided(Timeline timeline) {}

        /** Called when a transaction whose outcome is known leaves the leader's memory. */
        default void ended(Timeline timeline) {}
    }

    private final int capacity;
    private final LongSupplier wallMillis;
    private final Listener listener;
    private final Map<TransactionId, Timeline> notable = new LinkedHashMap<>();
    private final Deque<Timeline> ordinary = new ArrayDeque<>();
    private int notableSlots;
    private int ordinarySlots;

    private long committed;
    private long commitNanos;
    private final long[] aborted = new long[AbortReason.values().length];

    /**
     * Creates an empty history.
     *
     * @param capacity the number of aborted or slow transactions to keep; a tenth as many others are also kept
     * @param wallMillis the wall clock, used only for the age of a decision that an earlier leader logged
     */
    public TransactionHistory(int capacity, LongSupplier wallMillis, Listener listener) {
        this.capacity = capacity;
        this.wallMillis = wallMillis;
        this.listener = listener;
    }

    /** Returns the timeline for a new transaction, or null if this history records nothing. */
    @Nullable
    Timeline opened(Transaction tx, String owner, long nowNanos) {
        if (capacity == 0) {
            return null;
        }
        Timeline timeline = new Timeline(tx.xid(), owner, nowNanos);
        timeline.entered(tx, nowNanos);
        return timeline;
    }

    /** Returns the timeline for a transaction that returns to memory, or null if this history records nothing. */
    @Nullable
    Timeline resumed(Transaction tx, TransactionStepContext context) {
        if (capacity == 0) {
            return null;
        }
        Timeline timeline = notable.remove(tx.xid());
        if (timeline != null) {
            notableSlots -= slots(timeline);
        } else {
            // Without the logged time, a transaction that has been stuck for hours would look new after an election.
            long decidedMillis = context.state()
                    .decision(tx.xid())
                    .map(LogRecord.CommitDecided::atMillis)
                    .orElse(0L);
            long ageMillis = decidedMillis == 0 ? 0 : Math.max(0, wallMillis.getAsLong() - decidedMillis);
            timeline = new Timeline(tx.xid(), "", context.nowNanos() - ageMillis * 1_000_000);
            if (decidedMillis != 0) {
                timeline.decided(null, timeline.startNanos());
            }
        }
        timeline.resumed(context.nowNanos());
        timeline.entered(tx, context.nowNanos());
        return timeline;
    }

    /** Records one step of a transaction. */
    void record(TransactionTable.Entry entry, TransactionInput input, TransactionStep step, long nowNanos) {
        Timeline timeline = entry.timeline();
        if (timeline == null) {
            return;
        }
        boolean wasDecided = timeline.isDecided();
        timeline.received(input, entry.transaction(), nowNanos);
        Transaction last = step.next().isPresent() ? step.next().get() : step.last();
        if (last != null) {
            timeline.entered(last, nowNanos);
        }
        if (step.next().isEmpty()) {
            timeline.ended(nowNanos);
        }
        if (!wasDecided && timeline.isDecided()) {
            count(timeline);
        }
        if (step.next().isEmpty()) {
            keep(timeline, nowNanos);
        }
    }

    /** Records the rollback of a transaction that never was in memory. */
    void rolledBack(TransactionId xid, String owner, AbortCause cause, long nowNanos) {
        if (capacity > 0) {
            abort(new Timeline(xid, owner, nowNanos), cause, nowNanos);
        }
    }

    /**
     * Records the end of the term. A transaction without a record can no longer commit. The next leader completes the
     * others.
     */
    void termEnded(TransactionTable.Entry entry, long nowNanos) {
        Timeline timeline = entry.timeline();
        Transaction tx = entry.transaction();
        boolean hasNoRecord = tx instanceof Transaction.Active
                || tx instanceof Transaction.Preparing
                || tx instanceof ThreePhaseTransaction.CollectingVotes
                || tx instanceof Transaction.Aborting;
        if (timeline != null && hasNoRecord) {
            abort(timeline, AbortCause.of(AbortReason.LEADER_CHANGED), nowNanos);
        }
    }

    private void abort(Timeline timeline, AbortCause cause, long nowNanos) {
        if (!timeline.isDecided()) {
            timeline.decided(cause, nowNanos);
            count(timeline);
        }
        timeline.ended(nowNanos);
        keep(timeline, nowNanos);
    }

    private void count(Timeline timeline) {
        Optional<AbortCause> cause = timeline.cause();
        if (cause.isPresent()) {
            aborted[cause.get().kind().ordinal()]++;
        } else {
            committed++;
            if (timeline.commitRequestedNanos() != Timeline.NEVER) {
                commitNanos += timeline.decidedNanos() - timeline.commitRequestedNanos();
            }
        }
        listener.decided(timeline);
    }

    private void keep(Timeline timeline, long nowNanos) {
        listener.ended(timeline);
        if (timeline.cause().isEmpty() && timeline.durationNanos(nowNanos) < SLOW_NANOS && !timeline.isHeuristic()) {
            ordinary.addLast(timeline);
            ordinarySlots += slots(timeline);
            while (ordinarySlots > capacity / 10) {
                ordinarySlots -= slots(ordinary.removeFirst());
            }
            return;
        }
        Timeline replaced = notable.put(timeline.xid(), timeline);
        notableSlots += slots(timeline) - (replaced == null ? 0 : slots(replaced));
        Iterator<Timeline> oldest = notable.values().iterator();
        while (notableSlots > capacity) {
            notableSlots -= slots(oldest.next());
            oldest.remove();
        }
    }

    private static int slots(Timeline timeline) {
        return 1 + timeline.branchCount() / BRANCHES_PER_SLOT;
    }

    /** Returns the first cause of an aborted transaction, or a cause of the given kind if it is no longer kept. */
    AbortCause causeOf(TransactionId xid, AbortReason otherwise) {
        return findNotable(xid).flatMap(Timeline::cause).orElseGet(() -> AbortCause.of(otherwise));
    }

    Optional<Timeline> findNotable(TransactionId xid) {
        return Optional.ofNullable(notable.get(xid));
    }

    Optional<Timeline> find(TransactionId xid) {
        return findNotable(xid)
                .or(() -> ordinary.stream().filter(it -> it.xid().equals(xid)).findFirst());
    }

    /** Returns all kept timelines, in no particular order. */
    List<Timeline> all() {
        List<Timeline> all = new ArrayList<>(notable.values());
        all.addAll(ordinary);
        return all;
    }

    ShardActivity.Outcomes outcomes() {
        Map<AbortReason, Long> byCause = new EnumMap<>(AbortReason.class);
        for (AbortReason reason : AbortReason.values()) {
            if (aborted[reason.ordinal()] > 0) {
                byCause.put(reason, aborted[reason.ordinal()]);
            }
        }
        return new ShardActivity.Outcomes(committed, commitNanos, byCause);
    }
}
