package dev.assent.protocol.deadlock;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import dev.assent.api.BranchId;
import dev.assent.api.ClusterId;
import dev.assent.api.InstanceId;
import dev.assent.api.ResourceName;
import dev.assent.api.TransactionId;
import dev.assent.protocol.deadlock.DeadlockMessage.ReportWanted;
import dev.assent.protocol.deadlock.DeadlockMessage.Victim;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.function.LongConsumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Scripted cases of {@link WaitGraph}. The simulator covers outdated and reordered reports. */
class WaitGraphTest {

    private static final InstanceId PROCESS = new InstanceId("process00000");
    private static final ResourceName A = new ResourceName("a-db");
    private static final ResourceName B = new ResourceName("b-db");

    private final WaitGraph graph = new WaitGraph(0);

    @Test
    void youngestIsTheVictimAndAQueueMemberIsOnlyNamed() {
        List<Victim> victims = victims(round -> {
            report(A, round, List.of(holder(A, 1), blocked(A, 2), blocked(A, 3)), wait(2, 3), wait(3, 1));
            report(B, round, List.of(holder(B, 2), blocked(B, 1)), wait(1, 2));
        });

        assertThat(victims).singleElement().satisfies(victim -> {
            assertThat(victim.xid()).isEqualTo(key(2).xid());
            assertThat(victim.isSelfInflicted()).isFalse();
            assertThat(victim.cycle()).contains(key(1) + "", key(2) + "", key(3) + "", "a-db", "b-db");
        });
    }

    @Test
    void cycleMustAppearInThreeRounds() {
        assertThat(victims(round -> {
                    report(A, round, List.of(holder(A, 1), blocked(A, 2)), wait(2, 1));
                    report(B, round, List.of(holder(B, 2), branch(B, 1, round < 2 ? 1 : round)), wait(1, 2));
                }))
                .isEmpty();
    }

    @Test
    void cycleWithinOneDatabaseIsLeftToIt() {
        assertThat(victims(round -> report(A, round, List.of(blocked(A, 1), blocked(A, 2)), wait(1, 2), wait(2, 1))))
                .isEmpty();
    }

    @Test
    void queueIsReportedWithOneWaitPerSession() {
        List<LockWait> all = new ArrayList<>();
        IntStream.range(0, 200)
                .forEach(waiter -> IntStream.range(0, waiter).forEach(ahead -> all.add(wait(waiter, ahead))));

        WaitReport report = WaitReport.of(
                A, 0, IntStream.range(1, 200).mapToObj(tx -> blocked(A, tx)).toList(), all);

        assertThat(report.waits()).hasSize(199).allMatch(it -> it.blocker().equals("0"));
    }

    @Test
    void inventedCyclesCauseBoundedWorkAndHideNoOthers() {
        List<WaitReport.Branch> branches = IntStream.range(0, 400)
                .boxed()
                .flatMap(tx -> Stream.of(blocked(A, tx), holder(A, tx)))
                .toList();
        InstanceId liar = new InstanceId("liar00000000");
        graph.report("liar", liar, new WaitReport(Optional.of(A), 0, branches, List.of(), List.of()), 0);
        List<WaitReport.Branch> cycle = List.of(blocked(B, 500), holder(B, 500));
        graph.report("other", PROCESS, new WaitReport(Optional.of(B), 0, cycle, List.of(), List.of()), 0);

        assertThat(graph.detect(0))
                .extracting(WaitGraph.Send::to)
                .contains(PROCESS)
                .size()
                .isEqualTo(WaitGraph.MAX_SUSPECTS_PER_IDENTITY + 1);
    }

    @Test
    void identityAtItsQuotaIsIgnoredAndOthersAreNot() {
        List<WaitReport.Nested> filler = Collections.nCopies(999, new WaitReport.Nested(key(8), key(9)));
        for (int i = 0; i < WaitGraph.MAX_ENTRIES_PER_IDENTITY / 1_000; i++) {
            graph.report("flood", new InstanceId("flooding" + (1_000 + i)), WaitReport.ofNested(0, filler), 0);
        }

        assertThat(victims(round -> selfDeadlock("flood", round))).isEmpty();
        assertThat(victims(round -> selfDeadlock("honest", round)))
                .singleElement()
                .matches(Victim::isSelfInflicted);
    }

    @Test
    void reportCannotDescribeAnotherResourceOrContainText() {
        assertThatIllegalArgumentException().isThrownBy(() -> WaitReport.of(A, 0, List.of(holder(B, 1)), List.of()));
        assertThatIllegalArgumentException().isThrownBy(() -> new LockWait("1", "<script>"));
    }

    private void selfDeadlock(String identity, long round) {
        graph.report(
                identity,
                PROCESS,
                WaitReport.of(A, round, List.of(holder(A, 1), blocked(A, 2)), List.of(wait(2, 1))),
                0);
        graph.report(identity, PROCESS, WaitReport.ofNested(round, List.of(new WaitReport.Nested(key(1), key(2)))), 0);
    }

    /** Repeats the same reports, each time in answer to the last request. */
    private List<Victim> victims(LongConsumer reports) {
        List<Victim> victims = new ArrayList<>();
        long round = 0;
        for (int i = 0; i < 10; i++) {
            reports.accept(round);
            for (WaitGraph.Send send : graph.detect(0)) {
                if (send.message() instanceof Victim victim) {
                    victims.add(victim);
                } else {
                    round = ((ReportWanted) send.message()).round();
                }
            }
        }
        return victims;
    }

    private void report(ResourceName resource, long round, List<WaitReport.Branch> branches, LockWait... waits) {
        graph.report("", PROCESS, WaitReport.of(resource, round, branches, List.of(waits)), 0);
    }

    private static LockWait wait(int waiter, int blocker) {
        return new LockWait("" + waiter, "" + blocker);
    }

    private static WaitReport.Branch holder(ResourceName resource, int tx) {
        return branch(resource, tx, 0);
    }

    private static WaitReport.Branch blocked(ResourceName resource, int tx) {
        return branch(resource, tx, 1);
    }

    /** A transaction uses the session with its own number, and a higher number is younger. */
    private static WaitReport.Branch branch(ResourceName resource, int tx, long statement) {
        return new WaitReport.Branch(key(tx), new BranchId(resource, PROCESS, tx), "" + tx, 1_000 - tx, statement);
    }

    private static TransactionKey key(int tx) {
        return new TransactionKey(new TransactionId(ClusterId.parse("bank-k3v9x2ma"), 0, 1, tx), tx);
    }
}
