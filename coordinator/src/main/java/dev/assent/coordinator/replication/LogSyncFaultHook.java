package dev.assent.coordinator.replication;

import dev.assent.protocol.fault.FaultPoint;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import org.apache.ratis.statemachine.StateMachine;

/**
 * Injects disk faults just before the Raft log is synced. Assent stores no state machine data beside the log. But Ratis
 * calls {@code flush} on the log writer thread before its own sync and treats a failure as its own. This hook uses that
 * call to simulate a slow, full or broken disk, and to report the start of the sync to the {@link ReplicaMonitor}.
 */
final class LogSyncFaultHook implements StateMachine.DataApi {
    private final ShardReplica replica;

    LogSyncFaultHook(ShardReplica replica) {
        this.replica = replica;
    }

    @Override
    public CompletableFuture<Void> flush(long index) {
        replica.monitor().syncStarted(index);
        try {
            replica.onDisk(FaultPoint.LOG_BEFORE_FORCE);
            return CompletableFuture.completedFuture(null);
        } catch (IOException e) {
            return CompletableFuture.failedFuture(e);
        }
    }
}
