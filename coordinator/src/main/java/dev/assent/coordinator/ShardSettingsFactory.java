package dev.assent.coordinator;

import dev.assent.coordinator.config.NodeConfig;
import dev.assent.coordinator.config.RaftSettings;
import dev.assent.coordinator.config.TransactionSettings;
import dev.assent.coordinator.replication.ReplicationSettings;
import dev.assent.coordinator.session.MemoryBudget;
import dev.assent.protocol.coordinator.ShardSettings;

/** Derives the settings of the shard core and of replication from the node's configuration. */
final class ShardSettingsFactory {
    private ShardSettingsFactory() {}

    /**
     * Returns the core's settings. Transactions may use a quarter of the heap, divided among the shards because one
     * node may lead all of them.
     */
    static ShardSettings core(NodeConfig config) {
        long transactionBytes =
                2 * MemoryBudget.shareOfHeapBytes() / config.cluster().shards();
        TransactionSettings transactions = config.transactions();
        return new ShardSettings(
                transactions.timeout().toNanos(),
                transactions.timeoutCap().toNanos(),
                transactions.prepareTimeout().toNanos(),
                transactions.applyWait().toNanos(),
                config.sessions().sessionLease().toNanos(),
                config.sessions().numberLease().toNanos(),
                ShardSettings.DEFAULTS.retryNanos(),
                ShardSettings.DEFAULTS.abortResendNanos(),
                config.outcomes().memoryBytes(),
                config.outcomes().retention().toNanos(),
                ShardSettings.DEFAULTS.forgetEveryNanos(),
                transactions.maxTransactions(),
                transactionBytes);
    }

    /**
     * Returns the replication settings. Development mode uses small log segments, which are fast to allocate for many
     * nodes on one machine.
     */
    static ReplicationSettings replication(NodeConfig config) {
        RaftSettings raft = config.raft();
        ReplicationSettings base =
                config.cluster().development() ? ReplicationSettings.fast() : ReplicationSettings.standard();
        ReplicationSettings.LogBounds log = base.log();
        return new ReplicationSettings(
                new ReplicationSettings.Elections(raft.electionTimeoutMin(), raft.electionTimeoutMax()),
                new ReplicationSettings.LogBounds(
                        log.segmentBytes(),
                        log.maxEntryBytes(),
                        raft.logBoundBytes(),
                        log.snapshotBatches(),
                        log.preservedBatches()));
    }
}
