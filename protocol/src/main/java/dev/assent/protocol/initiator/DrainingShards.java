package dev.assent.protocol.initiator;

import dev.assent.protocol.initiator.InitiatorEffect.SendNotice;
import dev.assent.protocol.rpc.Command;
import dev.assent.protocol.rpc.Notice;
import dev.assent.protocol.time.DeadlineQueue;
import java.util.List;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Tracks the shards whose leaders have paused new transactions for a planned leader change. Reports to each leader when
 * this instance has no open transaction of its term, and when callers have waited too long. Not thread-safe.
 */
final class DrainingShards {
    /** The longest time that a caller waits before the leaders are asked to resume. */
    static final long MAX_WAIT_NANOS = 2_000_000_000L;

    private static final long RESEND_NANOS = 500_000_000L;

    /** The latest drain message of each shard's current leader. */
    private final TreeMap<Integer, Command.Draining> latest = new TreeMap<>();

    private final TreeSet<Integer> paused = new TreeSet<>();
    private final TreeSet<Integer> unreported = new TreeSet<>();
    private long nextBlockedNanos = Long.MIN_VALUE;

    DrainingShards copy() {
        DrainingShards copy = new DrainingShards();
        copy.latest.putAll(latest);
        copy.paused.addAll(paused);
        copy.unreported.addAll(unreported);
        copy.nextBlockedNanos = nextBlockedNanos;
        return copy;
    }

    boolean isAnyPaused() {
        return !paused.isEmpty();
    }

    boolean isOpen(int shard) {
        return paused.isEmpty() || !paused.contains(shard);
    }

    /** Handles a drain message. A repeated one is answered again, because the report may have been lost. */
    void received(int shard, Command.Draining message) {
        Command.Draining known = latest.getOrDefault(shard, message);
        if (message.term() < known.term() || (message.term() == known.term() && message.step() < known.step())) {
            return;
        }
        forget(shard);
        latest.put(shard, message);
        if (message.isPaused()) {
            paused.add(shard);
            unreported.add(shard);
        }
    }

    /** Ends the pause of an earlier term. An announcement of the same term only means that the stream was reopened. */
    void leaderReady(int shard, long term) {
        Command.Draining known = latest.get(shard);
        if (known != null && known.term() < term) {
            forget(shard);
        }
    }

    private void forget(int shard) {
        latest.remove(shard);
        paused.remove(shard);
        unreported.remove(shard);
    }

    /** Reports the paused shards in which this instance has no more open transactions. */
    void reportDrained(OpenTransactionTable open, long nowNanos, List<InitiatorEffect> effects) {
        if (unreported.isEmpty()) {
            return;
        }
        latest.forEach((shard, pause) -> {
            if (unreported.contains(shard) && !open.hasRunning(shard, pause.term(), nowNanos)) {
                unreported.remove(shard);
                effects.add(new SendNotice(shard, new Notice.DrainReported(pause.term(), pause.step(), false)));
            }
        });
    }

    /** Returns when to ask the leaders to resume, for a caller that counts as blocked from the given time. */
    long blockedReportNanos(long blockedNanos) {
        return paused.isEmpty() ? DeadlineQueue.NEVER : Math.max(blockedNanos, nextBlockedNanos);
    }

    /** Asks the leaders of all paused shards to resume. */
    void reportBlocked(long nowNanos, List<InitiatorEffect> effects) {
        nextBlockedNanos = DeadlineQueue.after(nowNanos, RESEND_NANOS);
        latest.forEach((shard, pause) -> {
            if (pause.isPaused()) {
                effects.add(new SendNotice(shard, new Notice.DrainReported(pause.term(), pause.step(), true)));
            }
        });
    }

    /** Prints every field that is not derived, or nothing if no current leader has drained. */
    @Override
    public String toString() {
        return latest.isEmpty()
                ? ""
                : "\nDrainingShards[latest=" + latest + ", unreported=" + unreported + ", nextBlockedNanos="
                        + nextBlockedNanos + "]";
    }
}
