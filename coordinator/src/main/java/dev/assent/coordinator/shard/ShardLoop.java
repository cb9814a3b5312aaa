package dev.assent.coordinator.shard;

import dev.assent.coordinator.fault.FaultHook;
import dev.assent.coordinator.replication.LogListener;
import dev.assent.protocol.coordinator.CoordinatorCore;
import dev.assent.protocol.coordinator.Effect;
import dev.assent.protocol.coordinator.Input;
import dev.assent.protocol.coordinator.ShardIdentity;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The event loop of a shard: one thread that owns one core. Requests, participant messages, applied records and
 * leadership changes arrive in order through one queue. {@link ShardTurn} runs each iteration, and {@link WakeUpSignal}
 * parks the thread between iterations.
 *
 * <p>An exception from the core means that an invariant is violated. The shard then steps down, stops answering and
 * notifies its node. A new leader rebuilds the state from the log. A log failure is handled the same way.
 *
 * <p>Offering is thread-safe and never blocks or fails.
 */
public final class ShardLoop implements ShardHandle, LogListener, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(ShardLoop.class);

    private final ShardIdentity identity;
    private final CoordinatorCore core;
    private final LoopSettings settings;
    private final Clocks clocks;
    private final Queue<InboxItem> inbox = new ConcurrentLinkedQueue<>();
    private final WakeUpSignal wakeUp = new WakeUpSignal();
    private volatile @Nullable Thread thread;
    private volatile long readyTerm;
    /** Set by the shard thread after a fatal error. The thread then discards all items. */
    private volatile boolean hasFailed;

    private volatile boolean isClosed;

    /** Creates the loop without starting it. */
    public ShardLoop(ShardIdentity identity, CoordinatorCore core, LoopSettings settings, Clocks clocks) {
        this.identity = identity;
        this.core = core;
        this.settings = settings;
        this.clocks = clocks;
    }

    /** Starts the thread. Call only once. Items that were offered earlier are processed first. */
    public void start(ShardPorts ports) {
        ShardTurn turn = new ShardTurn(identity, core, ports, settings, clocks);
        Thread started = new Thread(() -> run(turn, ports.onStopped()), "assent-shard-" + identity.shard());
        started.setDaemon(true);
        thread = started;
        started.start();
    }

    @Override
    public long readyTerm() {
        return isStopped() ? 0 : readyTerm;
    }

    /** Returns whether the loop has failed or was closed. */
    public boolean isStopped() {
        return hasFailed || isClosed;
    }

    @Override
    public <T> CompletableFuture<T> query(ShardQuery<T> question) {
        CompletableFuture<T> answer = new CompletableFuture<>();
        offer(new InboxItem.Query<>(question, answer));
        return answer;
    }

    /**
     * Pauses new transactions until none would abort in a leader change. The caller must then transfer the leadership
     * or call {@link #cancelDrain}.
     *
     * @return a future that completes shortly after the timeout at the latest, even if the loop has stopped
     */
    public CompletableFuture<Effect.Drained> drain(Duration timeout) {
        CompletableFuture<Effect.Drained> result = new CompletableFuture<>();
        offer(new InboxItem.Drain(timeout.toNanos(), result));
        return result.completeOnTimeout(
                Effect.Drained.EMPTY, timeout.plusSeconds(2).toMillis(), TimeUnit.MILLISECONDS);
    }

    /** Resumes new transactions after a drain. */
    public void cancelDrain() {
        offer(List.of(new Input.DrainCanceled()), () -> {});
    }

    @Override
    public int shard() {
        return identity.shard();
    }

    @Override
    public void offer(List<Input> inputs, Runnable done) {
        offer(new InboxItem.Arrived(inputs, done));
    }

    @Override
    public void leadershipWon() {
        offer(new InboxItem.LeadershipWon());
    }

    @Override
    public void leadershipLost() {
        offer(new InboxItem.LeadershipLost());
    }

    @Override
    public void applied(long loop, long batchNumber, List<Input.Applied> records) {
        offer(new InboxItem.BatchApplied(loop, batchNumber, records));
    }

    @Override
    public void refused(long loop, long batchNumber, String reason) {
        offer(new InboxItem.BatchRefused(loop, batchNumber, reason));
    }

    @Override
    public void failed(String cause) {
        offer(new InboxItem.LogFailed(cause));
    }

    /**
     * Stops the thread after its current iteration, without notifying callers or peers. The caller should transfer the
     * leadership first. Waits up to 5 s for the thread, unless called on that thread.
     */
    @Override
    public void close() {
        isClosed = true;
        wakeUp.schedule();
        Thread started = thread;
        if (started != null && started != Thread.currentThread()) {
            try {
                started.join(Duration.ofSeconds(5).toMillis());
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        }
        dropAll();
    }

    private void offer(InboxItem item) {
        inbox.add(item);
        if (isClosed) {
            dropAll();
        } else {
            wakeUp.schedule();
        }
    }

    private void run(ShardTurn turn, Consumer<String> onStopped) {
        wakeUp.bindToCurrentThread();
        while (!isClosed) {
            List<InboxItem> items = List.of();
            try {
                wakeUp.await(untilDeadlineNanos(turn));
                items = isClosed ? items : drain();
                oneTurn(turn, items);
                readyTerm = turn.readyTerm();
            } catch (Throwable failure) {
                // Catch everything: if the thread died silently, this node would stay the leader and never answer.
                stopAfterFailure(turn, failure);
                onStopped.accept(causeOf(failure));
                drop(items);
            }
            wakeUp.turnEnded();
            if (!inbox.isEmpty()) {
                wakeUp.schedule();
            }
        }
    }

    private long untilDeadlineNanos(ShardTurn turn) {
        long deadline = hasFailed ? Long.MAX_VALUE : turn.nextDeadlineNanos();
        if (deadline == Long.MAX_VALUE || deadline == Long.MIN_VALUE) {
            return deadline;
        }
        return deadline - clocks.monotonicNanos().getAsLong();
    }

    private void oneTurn(ShardTurn turn, List<InboxItem> items) {
        if (hasFailed || isClosed) {
            drop(items);
            return;
        }
        try {
            turn.run(items);
        } catch (FaultHook.SimulatedCrash crash) {
            isClosed = true;
            LOG.warn("Shard stopped by an injected crash: shard={}, detail={}", identity.shard(), crash.getMessage());
        }
    }

    private void stopAfterFailure(ShardTurn turn, Throwable failure) {
        hasFailed = true;
        LOG.error("Shard stopped after a fatal error: cause={}", causeOf(failure), failure);
        try {
            turn.abandon();
        } catch (Throwable stepDownFailure) {
            LOG.error("Could not step down after a fatal error: shard={}", identity.shard(), stepDownFailure);
        }
    }

    private String causeOf(Throwable failure) {
        return failure instanceof ShardTurn.LogFailedException
                ? "the log of shard " + identity.shard() + " failed: " + failure.getMessage()
                : "an invariant of shard " + identity.shard() + " is violated: " + failure;
    }

    private List<InboxItem> drain() {
        List<InboxItem> items = new ArrayList<>();
        while (items.size() < settings.turnItems()) {
            InboxItem item = inbox.poll();
            if (item == null) {
                break;
            }
            items.add(item);
        }
        return items;
    }

    private void dropAll() {
        List<InboxItem> items = drain();
        while (!items.isEmpty()) {
            drop(items);
            items = drain();
        }
    }

    /** Discards items without answering them, but runs their callbacks, so that callers release their accounting. */
    private void drop(List<InboxItem> items) {
        for (InboxItem item : items) {
            if (item instanceof InboxItem.Arrived arrived) {
                arrived.done().run();
            } else if (item instanceof InboxItem.Drain drain) {
                drain.result().completeAsync(() -> Effect.Drained.EMPTY);
            } else if (item instanceof InboxItem.Query<?> asked) {
                asked.answer().completeExceptionally(new ShardStoppedException(identity.shard()));
            }
        }
    }
}
