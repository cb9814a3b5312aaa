package dev.assent.protocol.coordinator;

import dev.assent.api.TransactionId;
import java.util.List;
import java.util.Optional;

/** The view that a driver has of a {@link ShardCore}. Tests substitute a scripted implementation. */
public interface CoordinatorCore {
    /**
     * Processes one input.
     *
     * @param nowNanos monotonic time, never less than in an earlier call
     * @return the effects to execute, in order
     */
    List<Effect> on(Input input, long nowNanos);

    /** Returns the time of the next {@link Input.Tick}, or {@link Long#MAX_VALUE} if none is needed. */
    long nextDeadlineNanos();

    /**
     * Returns a view of the transaction if this core leads its shard. Unlike an outcome query, this has no side
     * effects.
     */
    Optional<TransactionView> view(TransactionId xid, long nowNanos);

    /** Returns the transactions that match the filter. Takes time in proportion to the number of open transactions. */
    TransactionListing list(TransactionFilter filter, TransactionListing.Window window, long nowNanos);

    /** Returns the number of transactions that are open, or decided and not ended. */
    int transactionCount();

    /** Returns a summary of the shard. Takes time in proportion to the number of open transactions. */
    ShardActivity activity(long nowNanos);

    /** Returns this replica's audit log, oldest first. */
    List<LogRecord.Audited> audit();
}
