package dev.assent.coordinator.replication.codec;

import com.google.protobuf.InvalidProtocolBufferException;
import dev.assent.api.BranchId;
import dev.assent.api.ClusterId;
import dev.assent.api.TransactionId;
import dev.assent.proto.log.v1.BitRow;
import dev.assent.proto.log.v1.Snapshot;
import dev.assent.protocol.coordinator.LogRecord;
import dev.assent.protocol.coordinator.NodeId;
import dev.assent.protocol.coordinator.StateSnapshot;
import dev.assent.protocol.rpc.IdRange;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.zip.CRC32C;

/**
 * Encodes and decodes snapshot files. A file has eight magic bytes, the message length, the
 * {@code assent.log.v1.Snapshot} message, and a CRC-32C over all of these. Numbers are big-endian. Equal states have
 * equal bytes. A truncated or corrupt file is rejected as a whole.
 *
 * <p>Immutable and thread-safe.
 */
public final class SnapshotCodec {
    /** The message format that this release writes, and the only one that it reads. */
    static final int VERSION = 3;

    private static final byte[] MAGIC = "ASSENTSN".getBytes(StandardCharsets.US_ASCII);
    private static final int HEADER_BYTES = MAGIC.length + Long.BYTES;
    private static final int FRAME_BYTES = HEADER_BYTES + Integer.BYTES;

    private final RecordMapper mapping;

    public SnapshotCodec(ClusterId cluster, int shard) {
        this.mapping = new RecordMapper(cluster, shard);
    }

    /**
     * Encodes a snapshot.
     *
     * @throws IllegalArgumentException if the image is not canonical or belongs to another log
     */
    public byte[] encode(SnapshotContent content) {
        checkOrder(content.image());
        byte[] message = toMessage(content).toByteArray();
        ByteBuffer file = ByteBuffer.allocate(FRAME_BYTES + message.length);
        file.put(MAGIC).putLong(message.length).put(message);
        return file.putInt(crc(file.array(), file.position())).array();
    }

    /**
     * Decodes a snapshot.
     *
     * @throws LogFormatException if the file is corrupt, has a newer format, or belongs to another log
     */
    public SnapshotContent decode(byte[] file) throws LogFormatException {
        ByteBuffer bytes = ByteBuffer.wrap(file);
        byte[] magic = new byte[MAGIC.length];
        if (file.length < FRAME_BYTES || !ByteBuffer.wrap(MAGIC).equals(ByteBuffer.wrap(get(bytes, magic)))) {
            throw new LogFormatException("not a snapshot: invalid header");
        }
        long length = bytes.getLong();
        if (length != file.length - FRAME_BYTES) {
            throw new LogFormatException(
                    "snapshot is damaged: it should have " + length + " bytes and has " + (file.length - FRAME_BYTES));
        }
        if (crc(file, file.length - Integer.BYTES) != bytes.getInt(file.length - Integer.BYTES)) {
            throw new LogFormatException("snapshot is damaged: its checksum does not match");
        }
        return decodeMessage(bytes.slice(HEADER_BYTES, (int) length));
    }

    private SnapshotContent decodeMessage(ByteBuffer bytes) throws LogFormatException {
        try {
            Snapshot snapshot = Snapshot.parseFrom(bytes);
            if (snapshot.getVersion() != VERSION) {
                throw new LogFormatException("snapshot has format version "
                        + Integer.toUnsignedString(snapshot.getVersion()) + "; this release reads version " + VERSION);
            }
            StateSnapshot image = fromMessage(snapshot);
            checkOrder(image);
            List<NodeId> members =
                    snapshot.getMembersEverList().stream().map(NodeId::new).toList();
            checkSorted("members", members, Comparator.naturalOrder());
            return new SnapshotContent(image, new TreeSet<>(members));
        } catch (InvalidProtocolBufferException e) {
            throw new LogFormatException("snapshot is damaged: " + e.getMessage(), e);
        } catch (IllegalArgumentException e) {
            throw new LogFormatException("snapshot is invalid: " + e.getMessage(), e);
        }
    }

    private Snapshot toMessage(SnapshotContent content) {
        StateSnapshot image = content.image();
        Snapshot.Builder snapshot = Snapshot.newBuilder().setVersion(VERSION).setLeaderTerm(image.leaderTerm());
        image.cluster().ifPresent(created -> {
            RecordValidator.checked(created);
            snapshot.setCluster(mapping.toMessage(created));
        });
        image.leader().ifPresent(started -> snapshot.setLeader(RecordMapper.toMessage(started)));
        image.decisions().forEach(decided -> {
            RecordValidator.checked(decided);
            snapshot.addDecisions(mapping.toMessage(decided));
        });
        image.outcomes().forEach(row -> snapshot.addBlocks(toMessage(row)));
        image.forgotten().forEach(row -> snapshot.addForgotten(toMessage(row)));
        image.heuristics().forEach(found -> snapshot.addHeuristics(mapping.toMessage(found)));
        image.abandoned().forEach(abandoned -> snapshot.addAbandoned(mapping.toMessage(abandoned)));
        image.settled().forEach(settled -> snapshot.addSettled(mapping.toMessage(settled)));
        image.preCommits().forEach(preCommit -> snapshot.addPreCommits(mapping.toMessage(preCommit)));
        image.abortedPreCommits().forEach(xid -> snapshot.addRevoked(mapping.number(xid)));
        image.audit().forEach(audited -> snapshot.addAudit(RecordMapper.toMessage(audited)));
        content.membersEver().forEach(node -> snapshot.addMembersEver(node.value()));
        return snapshot.build();
    }

    private StateSnapshot fromMessage(Snapshot snapshot) {
        RecordValidator.check(
                snapshot.hasLeader() == (snapshot.getLeaderTerm() > 0),
                "the leader and its term must both be set or both be absent");
        return new StateSnapshot(
                snapshot.hasCluster() ? Optional.of(mapping.fromMessage(snapshot.getCluster())) : Optional.empty(),
                snapshot.hasLeader() ? Optional.of(RecordMapper.fromMessage(snapshot.getLeader())) : Optional.empty(),
                snapshot.getLeaderTerm(),
                snapshot.getDecisionsList().stream().map(mapping::fromMessage).toList(),
                snapshot.getBlocksList().stream()
                        .map(SnapshotCodec::fromMessage)
                        .toList(),
                snapshot.getForgottenList().stream()
                        .map(SnapshotCodec::fromMessage)
                        .toList(),
                snapshot.getHeuristicsList().stream().map(mapping::fromMessage).toList(),
                snapshot.getAbandonedList().stream().map(mapping::fromMessage).toList(),
                snapshot.getSettledList().stream().map(mapping::fromMessage).toList(),
                snapshot.getPreCommitsList().stream().map(mapping::fromMessage).toList(),
                snapshot.getRevokedList().stream().map(mapping::xid).toList(),
                snapshot.getAuditList().stream().map(RecordMapper::fromMessage).toList());
    }

    private static BitRow.Builder toMessage(StateSnapshot.BitRow row) {
        return BitRow.newBuilder()
                .setTerm(row.row().term())
                .setRow(row.row().number())
                .addAllWords(row.words());
    }

    private static StateSnapshot.BitRow fromMessage(BitRow row) {
        RecordValidator.checkBlock(row.getTerm(), row.getRow());
        return new StateSnapshot.BitRow(new IdRange(row.getTerm(), row.getRow()), row.getWordsList());
    }

    /** Enforces the canonical order, so that replicas can be compared by their snapshot bytes. */
    private static void checkOrder(StateSnapshot image) {
        checkSorted("decisions", image.decisions(), Comparator.comparing(LogRecord.CommitDecided::xid));
        checkSorted("blocks", image.outcomes(), Comparator.comparing(StateSnapshot.BitRow::row));
        checkSorted("forgotten blocks", image.forgotten(), Comparator.comparing(StateSnapshot.BitRow::row));
        checkSorted(
                "heuristics",
                image.heuristics(),
                byBranch(LogRecord.HeuristicFound::xid, LogRecord.HeuristicFound::branch));
        checkSorted(
                "abandoned branches",
                image.abandoned(),
                byBranch(LogRecord.Abandoned::xid, LogRecord.Abandoned::branch));
        checkSorted("settled branches", image.settled(), byBranch(LogRecord.Settled::xid, LogRecord.Settled::branch));
        checkSorted("pre-commits", image.preCommits(), Comparator.comparing(StateSnapshot.PreCommit::xid));
        checkSorted("revoked transactions", image.abortedPreCommits(), Comparator.naturalOrder());
        image.abandoned().forEach(RecordValidator::checked);
        image.settled().forEach(RecordValidator::checked);
    }

    private static <T> Comparator<T> byBranch(Function<T, TransactionId> xid, Function<T, BranchId> branch) {
        return Comparator.comparing(xid).thenComparing(branch);
    }

    private static <T> void checkSorted(String name, List<T> list, Comparator<T> order) {
        for (int i = 1; i < list.size(); i++) {
            RecordValidator.check(
                    order.compare(list.get(i - 1), list.get(i)) < 0, name + " are not in canonical order");
        }
    }

    private static byte[] get(ByteBuffer from, byte[] to) {
        from.get(to);
        return to;
    }

    private static int crc(byte[] bytes, int length) {
        CRC32C crc = new CRC32C();
        crc.update(bytes, 0, length);
        return (int) crc.getValue();
    }
}
