package dev.assent.sdk.internal.concurrent;

import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * Feeds inputs to a core one at a time and performs its effects in order, on whichever thread arrives first.
 *
 * <p>Submitting never waits: if another thread is already processing, it takes over the input. Neither an application
 * thread nor an event loop ever blocks on the core. An input that an effect submits is processed after all effects of
 * the previous input. In return, effects must not block, because all other inputs wait behind them. Send database work
 * to {@link KeyedExecutor}, and complete only futures that have no slow dependent stages.
 *
 * <p>Invariant: no caller can stop a core, and no core stops unnoticed. A caller without enough stack for a step gets
 * its {@link StackOverflowError} before its input is queued. A core that throws may be halfway through a step, so it
 * takes no more input. The driver logs that and reports it to {@link Clocks#onFailure}.
 *
 * <p>Thread-safe.
 */
public final class CoreDriver<I, E> {
    private static final Logger LOG = LoggerFactory.getLogger(CoreDriver.class);

    private final String name;
    private final Core<I, E> core;
    private final I tick;
    private final Consumer<E> effects;
    private final MonotonicClock clock;
    private final ScheduledExecutorService timer;
    private final BiConsumer<String, Throwable> onFailure;

    private final Queue<Runnable> tasks = new ConcurrentLinkedQueue<>();
    private final AtomicInteger waiting = new AtomicInteger();
    private volatile @Nullable Throwable failure;
    private volatile boolean isStopped;

    // Accessed only by the draining thread. The hand-over through the atomic counter publishes them to the next thread.
    private long nowNanos;
    private long armedNanos = Long.MIN_VALUE;
    private @Nullable ScheduledFuture<?> armed;

    /**
     * @param name the name of the core in logs
     * @param tick the input that signals that time has passed
     * @param effects performs an effect; must not block
     */
    public CoreDriver(String name, Core<I, E> core, I tick, Consumer<E> effects, Clocks clocks) {
        this.name = name;
        this.core = core;
        this.tick = tick;
        this.effects = effects;
        this.clock = clocks.clock();
        this.timer = clocks.timer();
        this.onFailure = clocks.onFailure();
    }

    /**
     * The clock, the timer and the failure listener that the cores of one instance share.
     *
     * @param timer needs only one thread, which submits ticks and drains on behalf of virtual threads
     * @param onFailure receives the name and the exception of a core that has stopped; must not block
     */
    public record Clocks(
            MonotonicClock clock, ScheduledExecutorService timer, BiConsumer<String, Throwable> onFailure) {
        /** Creates clocks without a failure listener. */
        public Clocks(MonotonicClock clock, ScheduledExecutorService timer) {
            this(clock, timer, (core, failure) -> {});
        }

        /**
         * Starts the timer's thread immediately, so that no input is lost if the thread cannot be created later.
         *
         * @param name the name of the thread
         */
        public static Clocks start(String name) {
            ScheduledThreadPoolExecutor timer =
                    new ScheduledThreadPoolExecutor(1, task -> DaemonThreadFactory.single(task, name));
            timer.setRemoveOnCancelPolicy(true);
            timer.setExecuteExistingDelayedTasksAfterShutdownPolicy(false);
            timer.prestartCoreThread();
            return new Clocks(new MonotonicClock(), timer);
        }

        /**
         * Stops the ticks. Drains already handed to the timer still run, because losing one would stall its core
         * permanently.
         */
        public void shutdown() {
            timer.shutdown();
        }
    }

    /**
     * Submits an input. Its effects are performed before this method returns, or later by the thread that is already
     * draining.
     *
     * @throws IllegalStateException if the core has failed and has not been replaced
     */
    public void submit(I input) {
        StackReserve.requireForCore();
        submitWithEnoughStack(input);
    }

    /**
     * Submits an input without the check of the stack, which takes about a microsecond. The caller has just checked it,
     * or is an SDK thread with no application code below it.
     */
    public void submitWithEnoughStack(I input) {
        Throwable stopped = failure;
        if (stopped != null && !isStopped) {
            throw new IllegalStateException(name + " has stopped because of a broken invariant", stopped);
        }
        add(() -> take(input));
    }

    /**
     * Runs work between two inputs, after the effects of all earlier inputs. Runs it even if the core has stopped.
     *
     * @param work must not block
     */
    public void runAfterPendingInputs(Runnable work) {
        StackReserve.requireForCore();
        add(() -> {
            try {
                work.run();
            } catch (Throwable e) {
                LOG.warn("A task that ran between core inputs failed: core={} error={}", name, e.toString());
            }
        });
    }

    private void add(Runnable task) {
        tasks.add(task);
        if (waiting.getAndIncrement() == 0 && !(VirtualThreads.isCurrent() && handOffToTimer())) {
            drain();
        }
    }

    /**
     * Hands the drain to the timer thread. A virtual thread that blocks on a lock while draining gives up its carrier,
     * and may not get one back until the threads that wait for this core have been served.
     *
     * @return false if the timer has shut down or is shutting down
     */
    private boolean handOffToTimer() {
        try {
            return !timer.submit(this::drain).isCancelled();
        } catch (RejectedExecutionException e) {
            return false;
        }
    }

    /** Submits the first tick, which schedules the core's first deadline. */
    public void start() {
        submit(tick);
    }

    /**
     * Silently drops all further inputs, because another driver has replaced this one. The input in progress may still
     * finish.
     */
    public void stop() {
        isStopped = true;
    }

    private void drain() {
        int taken = 1;
        do {
            // Read the clock once for all queued inputs, which may include a tick that is due.
            nowNanos = clock.nowNanos();
            for (int i = 0; i < taken; i++) {
                takeNext();
            }
            arm();
            taken = waiting.addAndGet(-taken);
        } while (taken > 0);
    }

    /**
     * Runs the next queued task. Never throws: a task that is not counted down would silently block all later inputs.
     */
    private void takeNext() {
        try {
            tasks.remove().run();
        } catch (Throwable e) {
            // Even logging the failure has failed.
            fail("unknown", e);
        }
    }

    private void take(I input) {
        if (failure != null || isStopped) {
            return;
        }
        try {
            for (E effect : core.on(input, nowNanos)) {
                perform(effect);
            }
        } catch (Throwable e) {
            fail(input, e);
        }
    }

    /** Stops the core and reports that. Never throws, for the same reason as {@link #takeNext}. */
    private void fail(Object input, Throwable cause) {
        if (failure != null) {
            return;
        }
        failure = cause;
        try {
            try {
                onFailure.accept(name, cause);
            } finally {
                LOG.error("A core stopped because of a broken invariant: core={} input={}", name, input, cause);
            }
        } catch (Throwable e) {
            cause.addSuppressed(new IllegalStateException("Could not report the failure.", e));
        }
    }

    private void perform(E effect) {
        try {
            effects.accept(effect);
        } catch (Throwable e) {
            // Any effect may be lost, because the core repeats those that matter. Stopping here would lose the
            // following effects too.
            // The workers close after the timer. Recovery repeats the effects that they reject from then on.
            boolean isClosing = e instanceof RejectedExecutionException && timer.isShutdown();
            LOG.atLevel(isClosing ? Level.DEBUG : Level.WARN)
                    .log("Could not perform an effect: core={} effect={} error={}", name, effect, e.toString());
        }
    }

    /** Schedules the next tick. Never throws, for the same reason as {@link #takeNext}. */
    private void arm() {
        try {
            armNext();
        } catch (Throwable e) {
            fail("next deadline", e);
        }
    }

    private void armNext() {
        long next = failure == null && !isStopped ? core.nextDeadlineNanos() : Long.MAX_VALUE;
        // A scheduled tick whose time has come may be the one that is running now. Only a tick in the future makes a
        // new one unnecessary. Otherwise ticks would stop whenever no other input arrives.
        boolean isAhead = armedNanos > nowNanos;
        if (next == Long.MAX_VALUE || (isAhead && armedNanos <= next)) {
            return;
        }
        ScheduledFuture<?> current = armed;
        if (current != null) {
            current.cancel(false);
        }
        armedNanos = next;
        try {
            armed = timer.schedule(this::tick, Math.max(0, next - nowNanos), TimeUnit.NANOSECONDS);
        } catch (RejectedExecutionException e) {
            LOG.debug("Stopped scheduling ticks because the timer has shut down: core={}", name);
        } catch (Error e) {
            // The system is out of threads. The next input schedules the tick again, because none is pending.
            armedNanos = Long.MIN_VALUE;
            LOG.warn("Could not schedule the next tick: core={} error={}", name, e.toString());
        }
    }

    private void tick() {
        if (failure == null) {
            submit(tick);
        }
    }
}
