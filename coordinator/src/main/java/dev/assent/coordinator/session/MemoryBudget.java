package dev.assent.coordinator.session;

import java.util.concurrent.atomic.AtomicLong;

/**
 * A node-wide memory budget for buffered data: partly received messages, unprocessed input and unread output.
 *
 * <p>A per-stream limit is not enough, because opening streams is cheap. An account that holds little memory is still
 * served when other accounts have exhausted the budget. Thread-safe.
 */
public final class MemoryBudget {
    /** The bytes that every account may hold even when the budget is exhausted. */
    public static final long FREE_BYTES = 64 << 10;

    private static final int SHARE_OF_HEAP = 8;

    private final long limitBytes;
    private final AtomicLong used = new AtomicLong();

    /** @param limitBytes above this total, only accounts within {@link #FREE_BYTES} may continue */
    public MemoryBudget(long limitBytes) {
        this.limitBytes = limitBytes;
    }

    /** Returns a budget of {@link #shareOfHeapBytes}. */
    public static MemoryBudget ofHeap() {
        return new MemoryBudget(shareOfHeapBytes());
    }

    /** Returns an eighth of the heap, which is the share for each kind of buffered data. */
    public static long shareOfHeapBytes() {
        return Runtime.getRuntime().maxMemory() / SHARE_OF_HEAP;
    }

    /** Returns the number of accounts whose free allowances together fit in the budget. */
    public int maxAccounts() {
        return (int) Math.max(1, Math.min(limitBytes / FREE_BYTES, Integer.MAX_VALUE));
    }

    /** Opens an account for one stream or call. */
    public Account open() {
        return new Account();
    }

    /** The memory held by one stream or call. */
    public final class Account {
        private final AtomicLong own = new AtomicLong();

        private Account() {}

        /**
         * Adds the bytes to the account, even if they exceed the budget.
         *
         * @return false if the budget is exceeded and the stream or call must be closed
         */
        public boolean acquire(long bytes) {
            long mine = own.addAndGet(bytes);
            return used.addAndGet(bytes) <= limitBytes || mine <= FREE_BYTES;
        }

        /** Returns the bytes that the account holds. */
        long heldBytes() {
            return own.get();
        }

        /** Returns the bytes to the budget. */
        public void release(long bytes) {
            own.addAndGet(-bytes);
            used.addAndGet(-bytes);
        }
    }
}
