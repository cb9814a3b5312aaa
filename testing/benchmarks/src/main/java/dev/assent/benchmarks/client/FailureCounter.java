package dev.assent.benchmarks.client;

import dev.assent.sdk.CoordinatorUnavailableException;
import dev.assent.sdk.TransactionAbortedException;
import java.util.concurrent.CompletionException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/** Counts the transactions that did not commit. A load run on a healthy cluster has none. Thread-safe. */
public final class FailureCounter {
    private final AtomicLong count = new AtomicLong();
    private final AtomicLong aborted = new AtomicLong();
    private final AtomicLong notBegun = new AtomicLong();
    private final AtomicReference<@Nullable String> first = new AtomicReference<>();

    synchronized void add(Throwable failure) {
        count.incrementAndGet();
        Throwable cause = failure instanceof CompletionException ? failure.getCause() : failure;
        if (cause instanceof TransactionAbortedException) {
            aborted.incrementAndGet();
        } else if (cause instanceof CoordinatorUnavailableException) {
            notBegun.incrementAndGet();
        }
        first.compareAndSet(null, failure.toString());
    }

    public long count() {
        return count.get();
    }

    public long aborted() {
        return aborted.get();
    }

    public long notBegun() {
        return notBegun.get();
    }

    /** Returns the number of all other failures, whose outcome the caller did not learn. */
    public long unknown() {
        return count() - aborted() - notBegun();
    }

    /** Returns the failures so far. */
    public synchronized FailureCounter copy() {
        FailureCounter copy = new FailureCounter();
        copy.count.set(count());
        copy.aborted.set(aborted());
        copy.notBegun.set(notBegun());
        copy.first.set(first.get());
        return copy;
    }

    /** Returns the description of the first failure, or an empty string. */
    public String first() {
        String message = first.get();
        return message == null ? "" : message;
    }

    void clear() {
        count.set(0);
        aborted.set(0);
        notBegun.set(0);
        first.set(null);
    }
}
