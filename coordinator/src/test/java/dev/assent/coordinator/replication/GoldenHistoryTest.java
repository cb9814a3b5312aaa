package dev.assent.coordinator.replication;

import static org.assertj.core.api.Assertions.assertThat;

import dev.assent.api.BranchId;
import dev.assent.coordinator.replication.codec.GoldenBytesTest;
import dev.assent.coordinator.replication.codec.SampleRecords;
import dev.assent.coordinator.replication.codec.SnapshotCodec;
import dev.assent.protocol.coordinator.HeuristicKind;
import dev.assent.protocol.coordinator.LogRecord;
import dev.assent.protocol.coordinator.NodeId;
import dev.assent.protocol.coordinator.ReplicatedState;
import dev.assent.protocol.rpc.IdRange;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.zip.CRC32C;
import org.junit.jupiter.api.Test;

/**
 * Pins the meaning of log records. Each record of a long history is applied once, again immediately, and again in a
 * later term, and the effects are compared with a golden file.
 *
 * <p>During an upgrade, two releases apply the same log. If they interpret a record differently, their states silently
 * diverge. Changing an existing line therefore requires a new record version; see {@link GoldenBytesTest}. Use
 * {@code -Dgolden=update} only to append lines.
 */
class GoldenHistoryTest {
    private static final Path FILE = Path.of("src/test/resources/golden/history.txt");
    private static final BranchId TCC_BRANCH = SampleRecords.branch("stock-db", BranchId.FIRST_TCC_NUMBER);

    private final SnapshotCodec snapshots = new SnapshotCodec(SampleRecords.CLUSTER, SampleRecords.SHARD);
    private final ReplicatedState state = new ReplicatedState();
    private final List<Entry> entries = new ArrayList<>();
    private final List<String> lines = new ArrayList<>();

    private record Entry(long term, LogRecord record) {}

    @Test
    void everyRecordKeepsItsEffectOnTheState() throws IOException {
        samples(false);
        commits();
        tccBranches();
        preCommits();
        laterTerm();
        for (Entry entry : List.copyOf(entries)) {
            apply("late ", 9, entry.record());
        }
        // Newer kinds of records come last, so that the earlier lines stay the same.
        samples(true);

        if ("update".equals(System.getProperty("golden"))) {
            Files.write(FILE, lines);
        }
        assertThat(lines).isEqualTo(Files.readAllLines(FILE));
    }

    private void samples(boolean isAudit) {
        SampleRecords.batches()
                .forEach((name, batch) -> batch.records().stream()
                        .filter(record -> record instanceof LogRecord.Audited == isAudit)
                        .forEach(record -> log("mixed".equals(name) ? 5 : 4, record)));
    }

    private void commits() {
        log(6, new LogRecord.LeaderStarted(new NodeId("node-2"), 1));
        log(6, SampleRecords.decided(6, 1));
        log(6, SampleRecords.decided(5, 7));
        log(6, heuristic(1, SampleRecords.INVENTORY, HeuristicKind.ROLLED_BACK));
        log(6, heuristic(1, SampleRecords.ORDERS, HeuristicKind.COMMITTED));
        log(6, abandoned(1, SampleRecords.ORDERS));
        log(6, abandoned(1, SampleRecords.branch("orders-db", 1)));
        log(6, new LogRecord.Forgotten(new IdRange(6, 0)));
        log(6, settled(1, SampleRecords.INVENTORY));
        log(6, heuristic(1, SampleRecords.INVENTORY, HeuristicKind.ROLLED_BACK));
        log(6, settled(1, SampleRecords.ORDERS));
        log(6, new LogRecord.Ended(SampleRecords.xid(6, 1)));
        log(6, heuristic(1, SampleRecords.ORDERS, HeuristicKind.COMMITTED));
        log(6, heuristic(2, SampleRecords.ORDERS, HeuristicKind.COMMITTED));
        log(6, settled(2, SampleRecords.ORDERS));
        log(6, new LogRecord.Ended(SampleRecords.xid(6, 3)));
        log(6, new LogRecord.Ended(SampleRecords.xid(5, 8)));
    }

    private void tccBranches() {
        log(6, abandoned(10, TCC_BRANCH));
        log(6, settled(10, TCC_BRANCH));
        log(6, abandoned(11, TCC_BRANCH));
        log(6, abandoned(1, TCC_BRANCH));
        log(6, abandoned(12, SampleRecords.INVENTORY));
    }

    private void preCommits() {
        for (long seq = 20; seq < 25; seq++) {
            log(
                    6,
                    new LogRecord.PreCommitStarted(
                            SampleRecords.xid(6, seq), List.of(SampleRecords.INVENTORY, SampleRecords.ORDERS)));
        }
        log(
                6,
                new LogRecord.PreCommitStarted(
                        SampleRecords.xid(5, 25), List.of(SampleRecords.INVENTORY, SampleRecords.ORDERS)));
        log(6, heuristic(20, SampleRecords.INVENTORY, HeuristicKind.COMMITTED));
        log(6, abandoned(20, TCC_BRANCH));
        log(6, new LogRecord.Ended(SampleRecords.xid(6, 20)));
        log(6, SampleRecords.decided(6, 20));
        log(6, new LogRecord.AbortDecided(SampleRecords.xid(6, 20)));
        log(6, new LogRecord.Ended(SampleRecords.xid(6, 20)));
        log(6, new LogRecord.AbortDecided(SampleRecords.xid(6, 21)));
        log(6, SampleRecords.decided(6, 21));
        log(6, abandoned(21, SampleRecords.INVENTORY));
        log(6, new LogRecord.Ended(SampleRecords.xid(6, 21)));
        log(6, new LogRecord.AbortDecided(SampleRecords.xid(6, 22)));
        log(6, new LogRecord.AbortDecided(SampleRecords.xid(6, 26)));
    }

    private void laterTerm() {
        log(6, SampleRecords.decided(6, 30));
        log(7, new LogRecord.LeaderStarted(new NodeId("node-1"), 2));
        log(7, SampleRecords.decided(6, 31));
        log(7, SampleRecords.decided(6, 23));
        log(7, new LogRecord.Ended(SampleRecords.xid(6, 30)));
        log(7, new LogRecord.Ended(SampleRecords.xid(6, 22)));
        log(7, new LogRecord.Ended(SampleRecords.xid(6, 31)));
        log(7, new LogRecord.Ended(SampleRecords.xid(7, IdRange.SIZE)));
        log(7, new LogRecord.Forgotten(new IdRange(7, 1)));
        log(7, SampleRecords.decided(7, IdRange.SIZE + 1));
        log(7, abandoned(7, IdRange.SIZE + 2, TCC_BRANCH));
    }

    /** Applies the record twice, as happens when an append is retried. */
    private void log(long term, LogRecord record) {
        entries.add(new Entry(term, record));
        apply("", term, record);
        apply("again ", term, record);
    }

    private void apply(String when, long term, LogRecord record) {
        boolean isValid = state.apply(term, record);
        CRC32C snapshot = new CRC32C();
        snapshot.update(snapshots.encode(SampleRecords.content(state.snapshot())));
        lines.add("%s%s in term %d %s: snapshot %08x"
                .formatted(
                        when,
                        record.getClass().getSimpleName(),
                        term,
                        isValid ? "stands" : "is void",
                        snapshot.getValue()));
    }

    private static LogRecord.HeuristicFound heuristic(long seq, BranchId branch, HeuristicKind kind) {
        return new LogRecord.HeuristicFound(SampleRecords.xid(6, seq), branch, kind);
    }

    private static LogRecord.Abandoned abandoned(long seq, BranchId branch) {
        return abandoned(6, seq, branch);
    }

    private static LogRecord.Abandoned abandoned(long term, long seq, BranchId branch) {
        return new LogRecord.Abandoned(SampleRecords.xid(term, seq), branch, "ada", "given up");
    }

    private static LogRecord.Settled settled(long seq, BranchId branch) {
        return new LogRecord.Settled(SampleRecords.xid(6, seq), branch, "ada", "by hand");
    }
}
