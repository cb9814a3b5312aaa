package dev.assent.protocol.coordinator;

import dev.assent.api.InstanceId;
import dev.assent.api.TransactionId;

/** Identifies the purpose of a timer. */
sealed interface TimerKey {
    record TransactionTimer(TransactionId xid) implements TimerKey {}

    record SessionLeaseTimer(InstanceId instance) implements TimerKey {}

    record IdRangeLeaseTimer() implements TimerKey {}

    /** The scan for outcomes to forget. Bound to one term; the next leader sets its own timer. */
    record OutcomeRetentionTimer(long term) implements TimerKey {}

    /** The end of the pause between instance event scans. Bound to one term. */
    record InstanceEventTimer(long term) implements TimerKey {}

    record DrainTimer() implements TimerKey {}
}
