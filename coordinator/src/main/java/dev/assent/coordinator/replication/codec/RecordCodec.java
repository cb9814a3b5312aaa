package dev.assent.coordinator.replication.codec;

import com.google.protobuf.InvalidProtocolBufferException;
import dev.assent.api.ClusterId;
import dev.assent.proto.log.v1.Batch;
import dev.assent.proto.log.v1.Ended;
import dev.assent.proto.log.v1.Forgotten;
import dev.assent.proto.log.v1.Record;
import dev.assent.protocol.coordinator.LogRecord;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * Encodes and decodes batches as {@code assent.log.v1.Batch}. Only the first entry of a log names the cluster and
 * shard, and xids are stored as bare numbers, so each codec belongs to one log.
 *
 * <p>Immutable and thread-safe. Equal batches have equal bytes.
 */
public final class RecordCodec {
    /** The batch format that this release writes, and the only one that it reads. */
    static final int VERSION = 1;

    private final RecordMapper mapping;

    public RecordCodec(ClusterId cluster, int shard) {
        this.mapping = new RecordMapper(cluster, shard);
    }

    /**
     * Encodes a batch.
     *
     * @throws IllegalArgumentException if a record exceeds a limit or belongs to another log
     */
    public byte[] encode(LogBatch batch) {
        Batch.Builder bytes =
                Batch.newBuilder().setVersion(VERSION).setLoop(batch.loop()).setNumber(batch.number());
        List<LogRecord> records = batch.records();
        int next = 0;
        while (next < records.size()) {
            int end = endOfRun(records, next);
            bytes.addRecords(encodeRun(records.subList(next, end)));
            next = end;
        }
        return bytes.build().toByteArray();
    }

    /**
     * Decodes a batch.
     *
     * @param bytes read from the position to the limit
     * @throws LogFormatException if the bytes violate the log format
     */
    public LogBatch decode(ByteBuffer bytes) throws LogFormatException {
        try {
            Batch batch = Batch.parseFrom(bytes);
            if (batch.getVersion() != VERSION) {
                throw new LogFormatException("log entry has format version "
                        + Integer.toUnsignedString(batch.getVersion()) + "; this release reads version " + VERSION);
            }
            List<LogRecord> records = new ArrayList<>();
            for (Record record : batch.getRecordsList()) {
                decodeRun(record, records);
            }
            return new LogBatch(batch.getLoop(), batch.getNumber(), records);
        } catch (InvalidProtocolBufferException e) {
            throw new LogFormatException("log entry is damaged: " + e.getMessage(), e);
        } catch (IllegalArgumentException e) {
            throw new LogFormatException("log entry is invalid: " + e.getMessage(), e);
        }
    }

    /**
     * Returns the end of a run of consecutive Ended or Forgotten records. A run shares one message, because such
     * records come in thousands.
     */
    private static int endOfRun(List<LogRecord> records, int start) {
        LogRecord first = records.get(start);
        int end = start + 1;
        boolean sharesMessage = first instanceof LogRecord.Ended || first instanceof LogRecord.Forgotten;
        while (sharesMessage && end < records.size() && records.get(end).getClass() == first.getClass()) {
            end++;
        }
        return end;
    }

    private Record encodeRun(List<LogRecord> run) {
        if (run.get(0) instanceof LogRecord.Ended) {
            Ended.Builder ended = Ended.newBuilder();
            for (LogRecord record : run) {
                ended.addXids(mapping.number(((LogRecord.Ended) record).xid()));
            }
            return Record.newBuilder().setEnded(ended).build();
        }
        if (run.get(0) instanceof LogRecord.Forgotten) {
            Forgotten.Builder forgotten = Forgotten.newBuilder();
            for (LogRecord record : run) {
                LogRecord.Forgotten checked = (LogRecord.Forgotten) RecordValidator.checked(record);
                forgotten.addBlocks(RecordMapper.block(checked.idRange()));
            }
            return Record.newBuilder().setForgotten(forgotten).build();
        }
        return encodeSingle(RecordValidator.checked(run.get(0)));
    }

    private Record encodeSingle(LogRecord record) {
        Record.Builder bytes = Record.newBuilder();
        if (record instanceof LogRecord.CommitDecided decided) {
            bytes.setCommitDecided(mapping.toMessage(decided));
        } else if (record instanceof LogRecord.LeaderStarted started) {
            bytes.setLeaderStarted(RecordMapper.toMessage(started));
        } else if (record instanceof LogRecord.ClusterCreated created) {
            bytes.setClusterCreated(mapping.toMessage(created));
        } else if (record instanceof LogRecord.HeuristicFound found) {
            bytes.setHeuristicFound(mapping.toMessage(found));
        } else if (record instanceof LogRecord.Abandoned abandoned) {
            bytes.setAbandoned(mapping.toMessage(abandoned));
        } else if (record instanceof LogRecord.Settled settled) {
            bytes.setSettled(mapping.toMessage(settled));
        } else if (record instanceof LogRecord.PreCommitStarted started) {
            bytes.setPreCommitStarted(mapping.toMessage(started));
        } else if (record instanceof LogRecord.Audited audited) {
            bytes.setAudited(RecordMapper.toMessage(audited));
        } else if (record instanceof LogRecord.AbortDecided aborted) {
            bytes.setAbortDecided(mapping.toMessage(aborted));
        } else {
            throw new AssertionError("record without an encoding: " + record);
        }
        return bytes.build();
    }

    private void decodeRun(Record record, List<LogRecord> to) {
        switch (record.getRecordCase()) {
            case ENDED -> {
                RecordValidator.check(record.getEnded().getXidsCount() > 0, "an empty list of ended transactions");
                record.getEnded().getXidsList().forEach(number -> to.add(new LogRecord.Ended(mapping.xid(number))));
            }
            case FORGOTTEN -> {
                RecordValidator.check(record.getForgotten().getBlocksCount() > 0, "an empty list of forgotten blocks");
                record.getForgotten()
                        .getBlocksList()
                        .forEach(block -> to.add(new LogRecord.Forgotten(RecordMapper.block(block))));
            }
            case CLUSTER_CREATED -> to.add(mapping.fromMessage(record.getClusterCreated()));
            case LEADER_STARTED -> to.add(RecordMapper.fromMessage(record.getLeaderStarted()));
            case COMMIT_DECIDED -> to.add(mapping.fromMessage(record.getCommitDecided()));
            case HEURISTIC_FOUND -> to.add(mapping.fromMessage(record.getHeuristicFound()));
            case ABANDONED -> to.add(mapping.fromMessage(record.getAbandoned()));
            case SETTLED -> to.add(mapping.fromMessage(record.getSettled()));
            case PRE_COMMIT_STARTED -> to.add(mapping.fromMessage(record.getPreCommitStarted()));
            case ABORT_DECIDED ->
                to.add(new LogRecord.AbortDecided(
                        mapping.xid(record.getAbortDecided().getXid())));
            case AUDITED -> to.add(RecordMapper.fromMessage(record.getAudited()));
            case RECORD_NOT_SET -> throw new IllegalArgumentException("unknown record type");
        }
    }
}
