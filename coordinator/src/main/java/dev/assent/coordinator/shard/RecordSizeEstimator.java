package dev.assent.coordinator.shard;

import dev.assent.api.BranchId;
import dev.assent.protocol.coordinator.LogRecord;

/** Estimates an upper bound for the size of a record in a batch. */
final class RecordSizeEstimator {
    /** Covers tags, lengths and the two numbers of an xid, which have at most 47 bits each. */
    private static final int FIXED = 32;

    /** The maximum UTF-8 size of one {@code char}. */
    private static final int PER_CHARACTER = 3;

    private RecordSizeEstimator() {}

    static int of(LogRecord record) {
        if (record instanceof LogRecord.CommitDecided decided) {
            return FIXED + decided.branches().size() * (BranchId.MAX_BYTES + 2);
        }
        if (record instanceof LogRecord.PreCommitStarted started) {
            return FIXED + started.branches().size() * (BranchId.MAX_BYTES + 2);
        }
        if (record instanceof LogRecord.Abandoned abandoned) {
            return operatorRecordBytes(abandoned.operator(), abandoned.reason());
        }
        if (record instanceof LogRecord.Settled settled) {
            return operatorRecordBytes(settled.operator(), settled.reason());
        }
        if (record instanceof LogRecord.Audited audited) {
            return operatorRecordBytes(
                    audited.identity().name(),
                    audited.action().name()
                            + audited.action().target()
                            + audited.action().reason());
        }
        return record.isForced() ? FIXED + 64 : FIXED;
    }

    private static int operatorRecordBytes(String operator, String reason) {
        return FIXED + BranchId.MAX_BYTES + PER_CHARACTER * (operator.length() + reason.length());
    }
}
