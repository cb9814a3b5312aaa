package dev.assent.sdk.internal.propagation;

import dev.assent.api.TransactionId;
import java.util.LinkedHashMap;

/**
 * Remembers the calls that ran on this instance, so that a transport retry does not run a call twice. A call that ran
 * only Tries may run again, because each Try returns its stored result. The cache is bounded and evicts the oldest
 * call. A retry of an evicted call runs; the coordinator then finds one call too many in the branch and aborts.
 * Thread-safe.
 */
final class CallDeduplicator {
    /** Includes the token, so that a caller who guesses an ID cannot block the real call. */
    private record Key(TransactionId xid, long token, String call) {}

    private final int capacity;
    /** Maps each call to whether it may run again. */
    private final LinkedHashMap<Key, Boolean> seen = new LinkedHashMap<>();

    CallDeduplicator(int capacity) {
        this.capacity = capacity;
    }

    /** Registers a call, and returns whether it is new or its first run allows a retry. */
    synchronized boolean mayRun(TransactionId xid, long token, String call) {
        Boolean isRepeatable = seen.putIfAbsent(new Key(xid, token, call), false);
        if (isRepeatable != null) {
            return isRepeatable;
        }
        if (seen.size() > capacity) {
            seen.remove(seen.keySet().iterator().next());
        }
        return true;
    }

    /** Records the result of a running call. */
    final class Run {
        private final Key key;

        private Run(Key key) {
            this.key = key;
        }

        /** Records that the call has ended and may run again. */
        void mayRunAgain() {
            synchronized (CallDeduplicator.this) {
                seen.replace(key, true);
            }
        }

        /** Records that the call ended without doing any work, so that the next delivery counts as the first. */
        void forget() {
            synchronized (CallDeduplicator.this) {
                seen.remove(key);
            }
        }
    }

    Run run(TransactionId xid, long token, String call) {
        return new Run(new Key(xid, token, call));
    }
}
