package dev.assent.coordinator.replication.codec;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import dev.assent.proto.log.v1.Snapshot;
import dev.assent.protocol.coordinator.LogRecord;
import dev.assent.protocol.coordinator.NodeId;
import dev.assent.protocol.coordinator.ReplicatedState;
import dev.assent.protocol.coordinator.StateSnapshot;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.zip.CRC32C;
import org.junit.jupiter.api.Test;

class SnapshotCodecTest {
    private static final int HEADER_BYTES = 16;

    private final SnapshotCodec codec = new SnapshotCodec(SampleRecords.CLUSTER, SampleRecords.SHARD);

    @Test
    void decodedStateEncodesToTheSameBytes() throws Exception {
        ReplicatedState state = new ReplicatedState();
        for (LogRecord record : List.of(
                SampleRecords.CREATED,
                SampleRecords.STARTED,
                SampleRecords.decided(5, 1),
                SampleRecords.decided(5, 0),
                new LogRecord.Ended(SampleRecords.xid(5, 1)))) {
            state.apply(5, record);
        }
        SnapshotContent content =
                new SnapshotContent(state.snapshot(), new TreeSet<>(Set.of(new NodeId("n2"), new NodeId("n10"))));
        byte[] bytes = codec.encode(content);
        assertThat(codec.decode(bytes)).isEqualTo(content);
        ReplicatedState read = ReplicatedState.of(codec.decode(bytes).image());
        assertThat(codec.encode(new SnapshotContent(read.snapshot(), content.membersEver())))
                .isEqualTo(bytes);
    }

    @Test
    void everyFlippedBitIsDetected() {
        byte[] bytes = codec.encode(SampleRecords.content(SampleRecords.image()));
        for (int i = 0; i < bytes.length; i++) {
            byte[] damaged = bytes.clone();
            damaged[i] ^= (byte) (1 << (i % 8));
            assertThatExceptionOfType(LogFormatException.class)
                    .as("bit of byte %d", i)
                    .isThrownBy(() -> codec.decode(damaged));
        }
    }

    @Test
    void truncatedAndExtendedFilesAreRefused() {
        byte[] bytes = codec.encode(SampleRecords.content(SampleRecords.image()));
        for (int length = 0; length < bytes.length; length++) {
            byte[] cut = Arrays.copyOf(bytes, length);
            assertThatExceptionOfType(LogFormatException.class).isThrownBy(() -> codec.decode(cut));
        }
        assertThatExceptionOfType(LogFormatException.class)
                .isThrownBy(() -> codec.decode(Arrays.copyOf(bytes, bytes.length + 1)));
    }

    @Test
    void snapshotOfAnotherShardIsRefused() {
        byte[] bytes = codec.encode(SampleRecords.content(SampleRecords.image()));
        assertThatExceptionOfType(LogFormatException.class)
                .isThrownBy(() -> new SnapshotCodec(SampleRecords.CLUSTER, 0).decode(bytes))
                .withMessageContaining("this node expects shard 0");
    }

    /** Without the version check, a node would accept the snapshot and silently drop the fields it does not know. */
    @Test
    void snapshotOfAnotherFormatIsRefused() throws Exception {
        byte[] bytes = codec.encode(SampleRecords.content(SampleRecords.imageWithPreCommits()));
        byte[] older = written(message(bytes).toBuilder().setVersion(2).build());
        assertThatExceptionOfType(LogFormatException.class)
                .isThrownBy(() -> codec.decode(older))
                .withMessageContaining("version 2; this release reads version 3");
    }

    private static Snapshot message(byte[] file) throws Exception {
        return Snapshot.parseFrom(ByteBuffer.wrap(file, HEADER_BYTES, file.length - HEADER_BYTES - Integer.BYTES));
    }

    /** Returns a well-formed snapshot file that contains the message. */
    private static byte[] written(Snapshot message) {
        byte[] bytes = message.toByteArray();
        ByteBuffer file = ByteBuffer.allocate(HEADER_BYTES + bytes.length + Integer.BYTES);
        file.put("ASSENTSN".getBytes(StandardCharsets.US_ASCII))
                .putLong(bytes.length)
                .put(bytes);
        CRC32C crc = new CRC32C();
        crc.update(file.array(), 0, file.position());
        return file.putInt((int) crc.getValue()).array();
    }

    @Test
    void imageOutOfOrderIsNotWritten() {
        StateSnapshot disordered = new StateSnapshot(
                Optional.empty(),
                Optional.empty(),
                0,
                List.of(SampleRecords.decided(5, 2), SampleRecords.decided(4, 9)),
                List.of(),
                List.of(),
                List.of(),
                List.of(),
                List.of(),
                List.of(),
                List.of(),
                List.of());
        assertThatIllegalArgumentException()
                .isThrownBy(() -> codec.encode(SampleRecords.content(disordered)))
                .withMessageContaining("canonical order");
    }

    @Test
    void auditLogKeepsItsLatestRecordsOnceAndSurvivesASnapshot() throws Exception {
        ReplicatedState state = new ReplicatedState();
        for (int millis = 0; millis <= ReplicatedState.MAX_AUDIT_RECORDS; millis++) {
            state.apply(1, SampleRecords.AUDITED.at(millis));
            state.apply(1, SampleRecords.AUDITED.at(millis));
        }

        StateSnapshot decoded = codec.decode(codec.encode(SampleRecords.content(state.snapshot())))
                .image();

        assertThat(ReplicatedState.of(decoded).audit())
                .hasSize(ReplicatedState.MAX_AUDIT_RECORDS)
                .startsWith(SampleRecords.AUDITED.at(1));
    }
}
