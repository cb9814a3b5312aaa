package dev.assent.coordinator.replication.codec;

import dev.assent.api.BranchId;
import dev.assent.api.TransactionId;
import dev.assent.protocol.CallCounts;
import dev.assent.protocol.coordinator.LogRecord;
import dev.assent.protocol.coordinator.LogRecord.ClusterCreated;
import dev.assent.protocol.rpc.IdRange;
import dev.assent.protocol.rpc.Request;
import java.util.List;

/**
 * Checks the limits of the log format that the record types do not enforce. The encoder and the decoder share these
 * checks, because an entry that one replica writes and another rejects would stop the shard permanently.
 */
final class RecordValidator {
    private static final long MAX_BLOCK = TransactionId.MAX_NUMBER / IdRange.SIZE;

    private RecordValidator() {}

    /**
     * Validates the record and returns it.
     *
     * @throws IllegalArgumentException if the record exceeds a limit
     */
    static LogRecord checked(LogRecord record) {
        if (record instanceof ClusterCreated created) {
            check(
                    created.shards() >= 1 && created.shards() <= TransactionId.MAX_SHARD + 1,
                    "a cluster has 1 to 1024 shards");
            check(created.shard() >= 0 && created.shard() < created.shards(), "shard out of range");
        } else if (record instanceof LogRecord.CommitDecided decided) {
            checkBranches(decided.branches());
            check(decided.atMillis() >= 0, "time before 1970");
        } else if (record instanceof LogRecord.PreCommitStarted started) {
            checkBranches(started.branches());
            check(started.branches().size() > 1, "three-phase commit needs at least two branches");
        } else if (record instanceof LogRecord.Forgotten forgotten) {
            checkBlock(forgotten.idRange().term(), forgotten.idRange().number());
        } else if (record instanceof LogRecord.Abandoned abandoned) {
            checkAuditFields(abandoned.operator(), abandoned.reason());
        } else if (record instanceof LogRecord.Audited audited) {
            checkAuditFields(audited.identity().name(), audited.action().reason());
        } else if (record instanceof LogRecord.Settled settled) {
            checkAuditFields(settled.operator(), settled.reason());
        }
        return record;
    }

    static void checkBlock(long term, long number) {
        check(term >= 1 && term <= TransactionId.MAX_NUMBER, "block's term out of range");
        check(number >= 0 && number <= MAX_BLOCK, "block's number out of range");
    }

    private static void checkBranches(List<BranchId> branches) {
        check(branches.size() <= CallCounts.MAX_BRANCHES, "a decision names at most 256 branches");
        for (int i = 1; i < branches.size(); i++) {
            check(branches.get(i - 1).compareTo(branches.get(i)) < 0, "branches must be sorted and unique");
        }
    }

    private static void checkAuditFields(String operator, String reason) {
        check(operator.length() <= Request.MAX_OPERATOR_LENGTH, "operator's identity is longer than 255 characters");
        check(reason.length() <= Request.MAX_REASON_LENGTH, "reason is longer than 500 characters");
    }

    static void check(boolean holds, String otherwise) {
        if (!holds) {
            throw new IllegalArgumentException(otherwise);
        }
    }
}
