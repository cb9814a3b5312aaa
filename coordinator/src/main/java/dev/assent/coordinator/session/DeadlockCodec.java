package dev.assent.coordinator.session;

import dev.assent.api.BranchId;
import dev.assent.api.ClusterId;
import dev.assent.api.ResourceName;
import dev.assent.api.TransactionId;
import dev.assent.proto.v1.Frame;
import dev.assent.proto.v1.Waits;
import dev.assent.proto.wire.FrameReader;
import dev.assent.proto.wire.MessageWriter;
import dev.assent.protocol.deadlock.DeadlockMessage;
import dev.assent.protocol.deadlock.LockWait;
import dev.assent.protocol.deadlock.TransactionKey;
import dev.assent.protocol.deadlock.WaitReport;
import java.util.Optional;

/** Reads and writes the frames of deadlock detection. */
final class DeadlockCodec {

    /** Enough for the longest valid report. Checked before parsing, because an entry of two bytes becomes an object. */
    private static final int MAX_REPORT_BYTES = 256 << 10;

    private DeadlockCodec() {}

    /**
     * Reads a WAITS frame.
     *
     * @throws IllegalArgumentException if the frame is malformed or too large
     */
    static WaitReport read(FrameReader frame, ClusterId cluster) {
        if (frame.size() > MAX_REPORT_BYTES) {
            throw new IllegalArgumentException("a wait report may be at most " + MAX_REPORT_BYTES + " bytes");
        }
        Waits waits = frame.toProto().getWaits();
        return new WaitReport(
                Optional.of(waits.getResource()).filter(name -> !name.isEmpty()).map(ResourceName::new),
                waits.getRound(),
                waits.getBranchesList().stream()
                        .map(it -> new WaitReport.Branch(
                                key(it.getTransaction(), cluster),
                                BranchId.parse(it.getBranch()),
                                it.getSession(),
                                it.getAgeMillis(),
                                it.getStatement()))
                        .toList(),
                waits.getLocksList().stream()
                        .map(it -> new LockWait(it.getWaiter(), it.getBlocker()))
                        .toList(),
                waits.getNestedList().stream()
                        .map(it -> new WaitReport.Nested(key(it.getOuter(), cluster), key(it.getInner(), cluster)))
                        .toList());
    }

    private static TransactionKey key(Waits.Transaction it, ClusterId cluster) {
        return new TransactionKey(new TransactionId(cluster, it.getShard(), it.getTerm(), it.getSeq()), it.getToken());
    }

    static void write(MessageWriter to, DeadlockMessage message) {
        if (message instanceof DeadlockMessage.ReportWanted it) {
            Waits wanted = Waits.newBuilder()
                    .setResource(it.resource().map(ResourceName::value).orElse(""))
                    .setRound(it.round())
                    .build();
            to.begin(Frame.Kind.WAITS_WANTED).waits(wanted).end();
        } else if (message instanceof DeadlockMessage.Victim it) {
            BranchId branch = it.branch();
            to.begin(Frame.Kind.DEADLOCK)
                    .shard(it.xid().shard())
                    .term(it.xid().term())
                    .seq(it.xid().seq())
                    .branch(branch.resource().value(), branch.instance().incarnation(), branch.number())
                    .request(it.statement())
                    .code(it.isSelfInflicted() ? 1 : 0)
                    .detail(it.cycle())
                    .end();
        }
    }
}
