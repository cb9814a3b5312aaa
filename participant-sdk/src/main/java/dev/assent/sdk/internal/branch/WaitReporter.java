package dev.assent.sdk.internal.branch;

import dev.assent.protocol.deadlock.WaitReport;
import dev.assent.sdk.internal.concurrent.CoordinatorLink;
import dev.assent.sdk.internal.concurrent.Timers;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.ReentrantLock;

/**
 * Sends one series of wait reports to the deadlock detector: periodically while any watched work is slow, and on
 * request. Fast work costs one map entry and causes no message or query. Thread-safe; no method blocks.
 *
 * @param <T> the watched work
 */
public final class WaitReporter<T> {

    /** The time between reports, and the age from which work is reported. */
    private static final long INTERVAL_MILLIS = 400;

    /** InnoDB refreshes its lists only after 100 ms without a reader. The random part separates competing readers. */
    private static final long MIN_RETRY_MILLIS = 110;

    private static final int MAX_ATTEMPTS = 5;

    private final CoordinatorLink link;
    private final Observer<T> observer;
    private final Map<T, Long> startNanos = new ConcurrentHashMap<>();
    private final AtomicBoolean isScheduled = new AtomicBoolean();
    private final AtomicBoolean isRequested = new AtomicBoolean();

    /** Keeps the reports in the order of their observation. */
    private final ReentrantLock observing = new ReentrantLock();

    private volatile long round;
    private volatile boolean isClosed;

    /** Work with the time for which it has been watched. */
    public record Aged<T>(T work, long ageMillis) {}

    /** Builds the reports. Calls never overlap. */
    @FunctionalInterface
    public interface Observer<T> {

        /** Returns the report about the slow work, or empty if the observation must be repeated. May block. */
        Optional<WaitReport> observe(long round, List<Aged<T>> slow);
    }

    public WaitReporter(CoordinatorLink link, Observer<T> observer) {
        this.link = link;
        this.observer = observer;
    }

    /** Watches work until {@link #forget} is called. */
    public void watch(T work) {
        startNanos.put(work, System.nanoTime());
        schedule();
    }

    public void forget(T work) {
        startNanos.remove(work);
    }

    /** Returns a view of the watched work. */
    Iterable<T> watched() {
        return startNanos.keySet();
    }

    /** Answers a request of the detector with a report whose observation begins after this call. */
    public void onReportWanted(long wanted) {
        round = wanted;
        if (isRequested.compareAndSet(false, true)) {
            Timers.BLOCKING.execute(() -> report(true, 1, () -> {}));
        }
    }

    /** Stops reporting permanently. */
    public void close() {
        isClosed = true;
    }

    private void schedule() {
        if (!isScheduled.get() && !isClosed && isScheduled.compareAndSet(false, true)) {
            after(INTERVAL_MILLIS, () -> report(false, 1, this::scheduleNext));
        }
    }

    private void scheduleNext() {
        isScheduled.set(false);
        if (!startNanos.isEmpty()) {
            schedule();
        }
    }

    private void report(boolean isAnswer, int attempt, Runnable then) {
        boolean isDone = true;
        observing.lock();
        try {
            if (isAnswer && attempt == 1) {
                isRequested.set(false);
            }
            isDone = isClosed || tryReport(isAnswer) || attempt == MAX_ATTEMPTS;
        } finally {
            observing.unlock();
            if (isDone) {
                then.run();
            } else {
                long millis = ThreadLocalRandom.current().nextLong(MIN_RETRY_MILLIS, 2 * MIN_RETRY_MILLIS);
                after(millis, () -> report(isAnswer, attempt + 1, then));
            }
        }
    }

    private boolean tryReport(boolean isAnswer) {
        // Read the round first: the report claims that everything in it was observed later.
        long answered = round;
        long nowNanos = System.nanoTime();
        List<Aged<T>> slow = startNanos.entrySet().stream()
                .map(entry -> new Aged<>(entry.getKey(), TimeUnit.NANOSECONDS.toMillis(nowNanos - entry.getValue())))
                .filter(it -> it.ageMillis() >= INTERVAL_MILLIS)
                .sorted(Comparator.<Aged<T>>comparingLong(Aged::ageMillis).reversed())
                .toList();
        if (slow.isEmpty() && !isAnswer) {
            return true;
        }
        Optional<WaitReport> report = observer.observe(answered, slow);
        report.ifPresent(link::report);
        return report.isPresent();
    }

    private static void after(long millis, Runnable task) {
        Timers.delayed(millis, TimeUnit.MILLISECONDS, Timers.BLOCKING).execute(task);
    }
}
