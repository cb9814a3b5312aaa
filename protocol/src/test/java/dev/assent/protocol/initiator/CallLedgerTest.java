package dev.assent.protocol.initiator;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.assent.api.AbortReason;
import dev.assent.api.BranchId;
import dev.assent.api.InstanceId;
import dev.assent.api.ResourceName;
import dev.assent.api.RollbackReason;
import dev.assent.api.RollbackReason.Kind;
import dev.assent.protocol.CallCounts;
import dev.assent.protocol.CallCounts.BranchCalls;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Tests the call ledger, which prevents half a transaction from committing silently. */
class CallLedgerTest {
    private final CallLedger ledger = new CallLedger();

    @Test
    void everyBranchIsListedWithItsCalls() {
        ledger.used(branch(1));
        ledger.used(branch(1));
        ledger.opened(1, "stock");
        ledger.opened(2, "stock");
        ledger.succeeded(1, report(true, 1, 2));
        ledger.succeeded(2, report(true, 2, 3));
        assertThat(ledger.rollbackOnlyReason()).isEmpty();
        assertThat(ledger.callCounts())
                .isEqualTo(new CallCounts(
                        List.of(
                                new BranchCalls(branch(1), 2),
                                new BranchCalls(branch(2), 2),
                                new BranchCalls(branch(3), 1)),
                        true));
        assertThat(ledger.report()).isEqualTo(new CallReport(ledger.callCounts(), Optional.empty()));
    }

    /** The coordinator would deny a rollback with that reason, and the branches would keep their locks. */
    @Test
    void calleeCannotClaimThatAnOperatorRolledBack() {
        ledger.opened(1, "stock");
        ledger.succeeded(1, CallReport.parse("1;c;;!ann: why;OPERATOR"));

        assertThat(ledger.rollbackOnlyReason().map(RollbackReason::abortReason)).contains(AbortReason.CALL_FAILED);
    }

    @Test
    void openCallPreventsTheCommitAndIsNamed() {
        ledger.opened(1, "stock.Reserve");
        ledger.opened(2, "mail.Send");
        assertThat(ledger.rollbackOnlyReason())
                .contains(RollbackReason.of(Kind.WORK_UNFINISHED, "call stock.Reserve is still open"));
        ledger.succeeded(1, CallReport.EMPTY);
        assertThat(ledger.rollbackOnlyReason())
                .contains(RollbackReason.of(Kind.WORK_UNFINISHED, "call mail.Send is still open"));
    }

    @Test
    void failedCallMarksRollbackOnlyPermanently() {
        ledger.opened(1, "stock.Reserve");
        ledger.failed(1, "deadline exceeded");
        ledger.succeeded(1, CallReport.EMPTY);
        assertThat(ledger.rollbackOnlyReason())
                .contains(RollbackReason.of(Kind.CALL_FAILED, "call stock.Reserve failed: deadline exceeded"));
        assertThat(ledger.report().rollbackOnlyReason())
                .isEqualTo(ledger.rollbackOnlyReason().map(RollbackReason::detail));
    }

    @Test
    void rollbackOnlyReasonOfACalleeIsPropagated() {
        ledger.opened(1, "stock");
        ledger.succeeded(1, new CallReport(new CallCounts(List.of(), true), Optional.of("call x failed")));
        ledger.markRollbackOnly(RollbackReason.of(Kind.MARKED_BY_APPLICATION, "another reason"));
        assertThat(ledger.rollbackOnlyReason()).contains(RollbackReason.of(Kind.REPORTED_BY_CALLEE, "call x failed"));
    }

    @Test
    void serviceWithoutTheSdkMakesTheCountsIncomplete() {
        ledger.opened(1, "proxy");
        ledger.succeededWithoutReport(1);
        ledger.opened(2, "stock");
        ledger.succeeded(2, report(true, 2));
        assertThat(ledger.rollbackOnlyReason()).isEmpty();
        assertThat(ledger.callCounts().isComplete()).isFalse();
        assertThat(ledger.callCounts().branches()).hasSize(1);
    }

    @Test
    void incompleteCountsOfACalleeArePropagated() {
        ledger.opened(1, "stock");
        ledger.succeeded(1, report(false, 2));
        assertThat(ledger.callCounts().isComplete()).isFalse();
    }

    @Test
    void duplicateResponseIsCountedOnce() {
        ledger.opened(1, "stock");
        ledger.succeeded(1, report(true, 2));
        ledger.succeeded(1, report(true, 2));
        ledger.failed(1, "late");
        assertThat(ledger.callCounts().branches()).containsExactly(new BranchCalls(branch(2), 1));
        assertThat(ledger.rollbackOnlyReason()).isEmpty();
        assertThatThrownBy(() -> ledger.opened(1, "again")).isInstanceOf(IllegalStateException.class);
    }

    @Test
    void tooManyBranchesPreventTheCommit() {
        for (int i = 0; i < CallCounts.MAX_BRANCHES; i++) {
            ledger.used(branch(i));
        }
        assertThat(ledger.rollbackOnlyReason()).isEmpty();
        ledger.used(branch(CallCounts.MAX_BRANCHES));
        assertThat(ledger.rollbackOnlyReason())
                .contains(RollbackReason.of(Kind.BRANCH_FAILED, "the transaction has more than 256 branches"));
        assertThat(ledger.callCounts().isComplete()).isFalse();
    }

    @Test
    void reportRoundTripsThroughItsTextForm() {
        List<CallReport> reports = List.of(
                CallReport.EMPTY,
                report(true, 1),
                report(false, 1, 2, 3),
                new CallReport(new CallCounts(List.of(), false), Optional.of("")),
                new CallReport(
                        new CallCounts(List.of(new BranchCalls(branch(9), 999_999_999)), true),
                        Optional.of("call Überweisung; failed, 100% = \"broken\"\n…!")));
        for (CallReport report : reports) {
            String text = report.encode();
            assertThat(text.chars()).allMatch(c -> c >= ' ' && c < 127);
            assertThat(CallReport.parse(text)).isEqualTo(report);
        }
    }

    @Test
    void oversizedReportMarksRollbackOnly() {
        List<BranchCalls> many = new ArrayList<>();
        for (int i = 0; i < CallCounts.MAX_BRANCHES; i++) {
            many.add(new BranchCalls(branch(i), 1));
        }
        CallReport parsed = CallReport.parse(new CallReport(new CallCounts(many, true), Optional.empty()).encode());
        assertThat(parsed.rollbackOnlyReason()).contains("the call used too many branches to report in its response");
        assertThat(parsed.callCounts().isComplete()).isFalse();
    }

    @Test
    void malformedReportsAreRejected() {
        String branch = branch(1).toString();
        for (String text : List.of(
                "",
                "1;c;",
                "2;c;;",
                "1;x;;",
                "1;c;;why",
                "1;c;" + branch + ";",
                "1;c;" + branch + "=;",
                "1;c;" + branch + "=0;",
                "1;c;" + branch + "=-1;",
                "1;c;" + branch + "=01;",
                "1;c;" + branch + "=1000000000;",
                "1;c;" + branch + "=1," + branch + "=1;",
                "1;c;" + branch + "=1,;",
                "1;c;nonsense=1;",
                "1;c;;!" + "a".repeat(CallReport.MAX_BYTES))) {
            assertThatThrownBy(() -> CallReport.parse(text)).as(text).isInstanceOf(IllegalArgumentException.class);
        }
        assertThat(CallReport.parse("1;c;;!%zz\u0001%4").rollbackOnlyReason()).contains("??%4");
    }

    // Guards against: every transaction across old and new services aborting during a rolling upgrade.
    @Test
    void trailingPartsFromALaterReleaseAreIgnored() {
        assertThat(CallReport.parse("1;c;;;later")).isEqualTo(CallReport.EMPTY);
        assertThat(CallReport.parse("1;c;;!broken;later;still").rollbackOnlyReason())
                .contains("broken");
    }

    private static CallReport report(boolean isComplete, long... branches) {
        List<BranchCalls> calls = new ArrayList<>();
        for (long branch : branches) {
            calls.add(new BranchCalls(branch(branch), 1));
        }
        return new CallReport(new CallCounts(calls, isComplete), Optional.empty());
    }

    private static BranchId branch(long number) {
        return new BranchId(new ResourceName("inventory-db"), new InstanceId("selfselfself"), number);
    }
}
