package dev.assent.coordinator.replication.codec;

import dev.assent.api.BranchId;
import dev.assent.api.ClusterId;
import dev.assent.api.InstanceId;
import dev.assent.api.ResourceName;
import dev.assent.api.TransactionId;
import dev.assent.protocol.Decision;
import dev.assent.protocol.access.AuditedAction;
import dev.assent.protocol.access.Identity;
import dev.assent.protocol.coordinator.HeuristicKind;
import dev.assent.protocol.coordinator.LogRecord;
import dev.assent.protocol.coordinator.NodeId;
import dev.assent.protocol.coordinator.StateSnapshot;
import dev.assent.protocol.rpc.IdRange;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/** Sample records of every type, and a sample state that uses every field. */
public final class SampleRecords {
    public static final ClusterId CLUSTER = new ClusterId("shop", "k3x9q0ab");
    public static final int SHARD = 2;
    public static final BranchId INVENTORY = branch("inventory-db", 7);
    public static final BranchId ORDERS = branch("orders-db", 0);
    static final LogRecord.ClusterCreated CREATED = new LogRecord.ClusterCreated(CLUSTER, SHARD, 3);
    static final LogRecord.LeaderStarted STARTED =
            new LogRecord.LeaderStarted(new NodeId("node-1"), 0x0123_4567_89AB_CDEFL);

    static final LogRecord.Audited AUDITED = new LogRecord.Audited(
            1_790_000_000_123L,
            new Identity("spiffe://shop/user/ada"),
            new AuditedAction("transfer", "shard 2 node-1", "maintenance"));

    private SampleRecords() {}

    public static TransactionId xid(long term, long seq) {
        return new TransactionId(CLUSTER, SHARD, term, seq);
    }

    public static BranchId branch(String resource, long number) {
        return new BranchId(new ResourceName(resource), new InstanceId("a1b2c3d4e5f6"), number);
    }

    public static LogRecord.CommitDecided decided(long term, long seq) {
        return new LogRecord.CommitDecided(xid(term, seq), List.of(INVENTORY, ORDERS), 1_790_000_000_123L);
    }

    /** Returns the sample batches by the names of their golden files. */
    public static Map<String, LogBatch> batches() {
        Map<String, LogBatch> batches = new LinkedHashMap<>();
        batches.put("cluster-created", batch(CREATED));
        batches.put("leader-started", batch(STARTED));
        batches.put("commit-decided", batch(decided(4, 1_000_000)));
        batches.put("ended", batch(new LogRecord.Ended(xid(4, 12))));
        batches.put("forgotten", batch(new LogRecord.Forgotten(new IdRange(3, 77))));
        batches.put(
                "heuristic-committed",
                batch(new LogRecord.HeuristicFound(xid(4, 13), INVENTORY, HeuristicKind.COMMITTED)));
        batches.put(
                "heuristic-rolled-back",
                batch(new LogRecord.HeuristicFound(xid(4, 14), ORDERS, HeuristicKind.ROLLED_BACK)));
        batches.put("abandoned", batch(new LogRecord.Abandoned(xid(4, 15), ORDERS, "ada", "host burnt down – see #7")));
        batches.put("settled", batch(new LogRecord.Settled(xid(4, 15), ORDERS, "ada", "checked by hand")));
        batches.put(
                "pre-commit-started", batch(new LogRecord.PreCommitStarted(xid(4, 16), List.of(INVENTORY, ORDERS))));
        batches.put("abort-decided", batch(new LogRecord.AbortDecided(xid(4, 16))));
        batches.put("audited", batch(AUDITED));
        batches.put("mixed", new LogBatch(-1, 300, mixed()));
        return batches;
    }

    public static LogBatch batch(String name) {
        return Objects.requireNonNull(batches().get(name), name);
    }

    private static LogBatch batch(LogRecord record) {
        return new LogBatch(0x1122_3344_5566_7788L, 1, List.of(record));
    }

    /** Returns runs of Ended and Forgotten records, separated by other records. */
    private static List<LogRecord> mixed() {
        List<LogRecord> records = new ArrayList<>();
        records.add(decided(5, 0));
        records.add(new LogRecord.Ended(xid(5, 3)));
        records.add(new LogRecord.Ended(xid(4, 1)));
        records.add(new LogRecord.Ended(xid(5, 2)));
        records.add(decided(5, 1));
        records.add(new LogRecord.Ended(xid(5, 4)));
        records.add(new LogRecord.Forgotten(new IdRange(1, 0)));
        records.add(new LogRecord.Forgotten(new IdRange(1, 1)));
        return records;
    }

    /** Returns snapshot content without any members. */
    public static SnapshotContent content(StateSnapshot image) {
        return new SnapshotContent(image, new java.util.TreeSet<>());
    }

    static StateSnapshot image() {
        return image(List.of(), List.of());
    }

    /** Returns the sample state with a three-phase commit in each of its states. */
    static StateSnapshot imageWithPreCommits() {
        return image(
                List.of(
                        preCommit(7, Optional.empty()),
                        preCommit(8, Optional.of(Decision.COMMIT)),
                        preCommit(9, Optional.of(Decision.ABORT))),
                List.of(xid(5, 10)));
    }

    private static StateSnapshot.PreCommit preCommit(long seq, Optional<Decision> decision) {
        return new StateSnapshot.PreCommit(
                new LogRecord.PreCommitStarted(xid(5, seq), List.of(INVENTORY, ORDERS)), decision);
    }

    private static StateSnapshot image(List<StateSnapshot.PreCommit> preCommits, List<TransactionId> revoked) {
        List<Long> words = new ArrayList<>(Collections.nCopies(16, 0L));
        words.set(0, 5L);
        words.set(15, Long.MIN_VALUE);
        return new StateSnapshot(
                Optional.of(CREATED),
                Optional.of(STARTED),
                5,
                List.of(decided(4, 9), decided(5, 2)),
                List.of(
                        new StateSnapshot.BitRow(new IdRange(4, 0), words),
                        new StateSnapshot.BitRow(new IdRange(5, 0), words)),
                List.of(
                        new StateSnapshot.BitRow(new IdRange(1, 0), words),
                        new StateSnapshot.BitRow(new IdRange(3, 7), words)),
                List.of(new LogRecord.HeuristicFound(xid(4, 9), INVENTORY, HeuristicKind.ROLLED_BACK)),
                List.of(new LogRecord.Abandoned(xid(5, 2), INVENTORY, "ada", "host burnt down")),
                List.of(new LogRecord.Settled(xid(5, 2), ORDERS, "ada", "checked by hand")),
                preCommits,
                revoked,
                List.of());
    }
}
