package dev.assent.protocol.coordinator;

import static dev.assent.protocol.coordinator.Names.A1;
import static dev.assent.protocol.coordinator.Names.B1;
import static dev.assent.protocol.coordinator.Names.xid;
import static org.assertj.core.api.Assertions.assertThat;

import dev.assent.api.TransactionId;
import dev.assent.protocol.Vote;
import dev.assent.protocol.coordinator.LogRecord.HeuristicFound;
import dev.assent.protocol.rpc.Answer;
import dev.assent.protocol.rpc.BranchReport;
import dev.assent.protocol.rpc.Command;
import dev.assent.protocol.rpc.Notice;
import dev.assent.protocol.rpc.Request;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests heuristically completed branches and branches that an operator abandoned. */
class HeuristicsTest {
    private static final TransactionId X = xid(ShardScenario.TERM, 7);
    private static final Request ABANDON = new Request.Abandon(X, A1, "ann", "disk is gone");
    private static final Request SETTLE = new Request.Settle(X, A1, "ann", "looked");

    /**
     * A heuristic found during the commit is logged first. It then counts as acknowledged, and callers receive MIXED.
     */
    @Test
    void heuristicRollbackIsMixedUntilItIsSettled() {
        ShardScenario s =
                ShardScenario.ready().committing(X, A1, B1).done(X, B1).clearTranscript();
        s.report(X, A1, BranchReport.NOTHING_FOUND);
        assertThat(s.answers()).as("not before the record is applied").isEmpty();
        s.applied();
        assertThat(s.answers()).containsExactly(new Answer.Mixed(List.of(A1)));
        s.applied().outcome(1, X);
        assertThat(s.answers()).containsExactly(new Answer.Mixed(List.of(A1)));
        s.request(2, SETTLE).applied().outcome(3, X);
        assertThat(s.answers()).containsExactly(new Answer.Committed(List.of()));
        s.assertTranscript();
    }

    /** A second NOTHING_FOUND is ignored while the first one's record is in flight. */
    @Test
    void contradictionIsRecordedOnce() {
        ShardScenario s = ShardScenario.ready().committing(X, A1).report(X, A1, BranchReport.NOTHING_FOUND);
        s.report(X, A1, BranchReport.NOTHING_FOUND);
        assertThat(s.last()).isEmpty();
        s.assertTranscript();
    }

    /**
     * A branch that has acknowledged may have deleted its commit marker, so a late commit command rightly finds
     * nothing.
     */
    @Test
    void nothingFoundAfterTheAcknowledgementIsNoHeuristic() {
        ShardScenario s =
                ShardScenario.ready().committing(X, A1, B1).done(X, A1).clearTranscript();
        s.report(X, A1, BranchReport.NOTHING_FOUND);
        assertThat(s.last()).isEmpty();
        s.done(X, B1).applied().report(X, A1, BranchReport.NOTHING_FOUND);
        assertThat(s.last()).isEmpty();
        s.assertTranscript();
    }

    /** A heuristic commit is found when the branch receives the abort, even long after the transaction ended. */
    @Test
    void heuristicCommitIsMixed() {
        ShardScenario s =
                ShardScenario.ready().preparing(X, A1, B1).vote(X, A1, Vote.YES).rollback(1, X);
        s.clearTranscript()
                .report(X, A1, BranchReport.FOUND_COMMITTED)
                .applied()
                .done(X, B1);
        assertThat(s.core().transactionCount()).isZero();
        s.outcome(2, X);
        assertThat(s.answers()).containsExactly(new Answer.Mixed(List.of(A1)));
        s.request(3, SETTLE).applied().outcome(4, X);
        assertThat(s.answers()).hasOnlyElementsOfType(Answer.Aborted.class);
        s.assertTranscript();
    }

    /** The commit marker must be deleted after the settlement, or the heuristic would be found again. */
    @Test
    void settledHeuristicCommitReleasesItsCommitMarker() {
        ShardScenario s =
                ShardScenario.ready().enlist(X, A1).rollback(1, X).done(X, A1).clearTranscript();
        s.report(X, A1, BranchReport.FOUND_COMMITTED)
                .applied()
                .request(2, SETTLE)
                .applied();
        assertThat(s.commands()).containsExactly(new Command.Forget(X, A1));
        s.assertTranscript();
    }

    /** The marker is deleted shortly after the settlement. Scans in between must not reopen the heuristic. */
    @Test
    void settledHeuristicStaysSettledWhileItsMarkerIsVisible() {
        ShardScenario s = ShardScenario.ready().enlist(X, A1).rollback(1, X).done(X, A1);
        s.report(X, A1, BranchReport.FOUND_COMMITTED).applied().clearTranscript();
        Notice query = new Notice.RowQueried(X, A1);
        s.request(2, SETTLE).receive(Names.P2, query);
        assertThat(s.commands()).as("not settled yet").containsExactly(rowAnswer(Command.RowVerdict.ABORTED));
        s.applied().report(X, A1, BranchReport.FOUND_COMMITTED);
        assertThat(s.last()).isEmpty();
        s.receive(Names.P2, query);
        assertThat(s.commands()).containsExactly(rowAnswer(Command.RowVerdict.ENDED));

        s.afterHeartbeats(30_000, Names.P1, Names.P2).receive(Names.P2, query);
        assertThat(s.commands())
                .as("too late to be the same marker")
                .containsExactly(rowAnswer(Command.RowVerdict.ABORTED));
        s.report(X, A1, BranchReport.FOUND_COMMITTED).applied();
        assertThat(s.state().heuristics(X)).hasSize(1);
        s.assertTranscript();
    }

    private static Command rowAnswer(Command.RowVerdict verdict) {
        return new Command.RowAnswer(X, A1, verdict);
    }

    @Test
    void markerOfAnAbortedBranchIsLoggedAsAHeuristicOnce() {
        ShardScenario s =
                ShardScenario.ready().enlist(X, A1).rollback(1, X).done(X, A1).clearTranscript();
        s.queryRow(X, A1).report(X, A1, BranchReport.FOUND_COMMITTED).report(X, A1, BranchReport.FOUND_COMMITTED);
        assertThat(s.last()).isEmpty();
        s.applied().report(X, A1, BranchReport.FOUND_COMMITTED);
        assertThat(s.last()).isEmpty();
        s.assertTranscript();
    }

    /** Reports stay on every node until they are settled, so a faulty instance must not be able to fill the memory. */
    @Test
    void heuristicReportsForEndedTransactionsAreBounded() {
        ShardScenario s = ShardScenario.ready();
        for (int seq = 0; seq < LeaderState.MAX_REPORTED_HEURISTICS; seq++) {
            s.appliedSilently(new HeuristicFound(xid(ShardScenario.TERM - 1, seq), A1, HeuristicKind.COMMITTED));
        }
        TransactionId more = xid(ShardScenario.TERM - 1, LeaderState.MAX_REPORTED_HEURISTICS);
        s.clearTranscript().report(more, A1, BranchReport.FOUND_COMMITTED);
        assertThat(s.last()).isEmpty();

        s.request(1, new Request.Settle(xid(ShardScenario.TERM - 1, 0), A1, "ann", "looked"))
                .applied();
        s.report(more, A1, BranchReport.FOUND_COMMITTED).applied();
        assertThat(s.state().heuristics(more)).hasSize(1);
    }

    /** A branch that committed as decided is no contradiction, whenever and however that is logged. */
    @Test
    void committedBranchOfACommittedTransactionIsNoHeuristic() {
        HeuristicFound committed = new HeuristicFound(X, A1, HeuristicKind.COMMITTED);
        HeuristicFound rolledBack = new HeuristicFound(X, A1, HeuristicKind.ROLLED_BACK);
        ShardScenario s =
                ShardScenario.ready().committing(X, A1).clearTranscript().applied(committed);
        assertThat(s.state().heuristics(X)).isEmpty();
        s.done(X, A1).applied().applied(committed).applied(rolledBack);
        assertThat(s.state().heuristics(X)).isEmpty();
        s.assertTranscript();
    }

    /** A late vote is answered as usual during an unsettled heuristic. MIXED is only for initiators and operators. */
    @Test
    void lateVoteDuringAHeuristicReceivesAbort() {
        ShardScenario s = ShardScenario.ready().enlist(X, A1).enlist(X, B1).rollback(1, X);
        s.report(X, B1, BranchReport.FOUND_COMMITTED).applied().done(X, A1).clearTranscript();
        s.vote(X, A1, Vote.YES);
        assertThat(s.commands()).containsExactly(new Command.BranchAnswer(X, A1, Command.Verdict.ABORT));
        s.assertTranscript();
    }

    /** No caller waits for an abandoned branch, but its decision stays in the table until it acknowledges. */
    @Test
    void abandonedBranchIsHazardUntilItAcknowledges() {
        ShardScenario s =
                ShardScenario.ready().committing(X, A1, B1).done(X, B1).clearTranscript();
        s.request(1, ABANDON).applied();
        assertThat(s.answers()).containsExactly(new Answer.Hazard(List.of(A1)), new Answer.Done());
        assertThat(s.state().decision(X)).isPresent();
        s.afterHeartbeats(2_000, Names.P1, Names.P2, Names.Q1);
        assertThat(s.text()).as("the command is still resent").contains("Send p1 CommitBranch x5.7 a1@p1");
        s.done(X, A1).applied().outcome(2, X);
        assertThat(s.answers()).containsExactly(new Answer.Committed(List.of()));
        s.assertTranscript();
    }

    /** The abandoned branch acknowledged after all. Another unacknowledged branch does not make it a hazard. */
    @Test
    void abandonedBranchIsNoHazardOnceAcknowledged() {
        ShardScenario s = ShardScenario.ready().committing(X, A1, B1).request(1, ABANDON);
        s.applied().outcome(2, X);
        assertThat(s.answers()).endsWith(new Answer.Hazard(List.of(A1)));
        s.done(X, A1).outcome(3, X);
        assertThat(s.answers()).endsWith(new Answer.Committed(List.of(B1)));
        s.done(X, B1).outcome(4, X);
        assertThat(s.answers()).as("while the Ended record is in flight").endsWith(new Answer.Committed(List.of()));
        s.assertTranscript();
    }

    @Test
    void settledBranchEndsTheTransaction() {
        ShardScenario s = ShardScenario.ready()
                .committing(X, A1)
                .request(1, ABANDON)
                .applied()
                .clearTranscript();
        s.request(2, SETTLE).applied().applied().outcome(3, X);
        assertThat(s.answers()).containsExactly(new Answer.Committed(List.of()));
        s.assertTranscript();
    }

    /** Operator actions are logged, so a new leader neither sends to nor waits for a settled branch. */
    @Test
    void newLeaderKnowsWhatOperatorsDid() {
        ShardScenario s = ShardScenario.ready().committing(X, A1, B1);
        s.request(1, ABANDON).applied().request(2, SETTLE).applied().in(new Input.LeadershipLost());
        s.clearTranscript().wins(ShardScenario.TERM + 1);
        assertThat(s.commands()).containsExactly(new Command.CommitBranch(X, B1));
        s.done(X, B1).applied();
        assertThat(s.state().isEnded(X)).isTrue();
        s.assertTranscript();
    }

    @Test
    void newLeaderKeepsSendingToAnAbandonedBranch() {
        ShardScenario s =
                ShardScenario.ready().committing(X, A1).request(1, ABANDON).applied();
        s.in(new Input.LeadershipLost()).clearTranscript().wins(ShardScenario.TERM + 1);
        assertThat(s.commands()).containsExactly(new Command.CommitBranch(X, A1));
        s.commit(2, X, Names.callCounts(A1));
        assertThat(s.answers()).containsExactly(new Answer.Hazard(List.of(A1)));
        s.assertTranscript();
    }

    @Test
    void newLeaderDoesNotResendToAHeuristicBranch() {
        ShardScenario s = ShardScenario.ready().committing(X, A1, B1).report(X, A1, BranchReport.NOTHING_FOUND);
        s.applied().in(new Input.LeadershipLost()).clearTranscript().wins(ShardScenario.TERM + 1);
        assertThat(s.commands()).containsExactly(new Command.CommitBranch(X, B1));
        s.assertTranscript();
    }

    /** A duplicated record must not reopen a heuristic that an operator has settled. */
    @Test
    void duplicateRecordDoesNotReopenASettledHeuristic() {
        HeuristicFound found = new HeuristicFound(X, A1, HeuristicKind.ROLLED_BACK);
        ShardScenario s = ShardScenario.ready().committing(X, A1, B1).report(X, A1, BranchReport.NOTHING_FOUND);
        s.applied().request(1, SETTLE).applied().clearTranscript().applied(found);
        assertThat(s.state().heuristics(X)).isEmpty();
        s.assertTranscript();
    }

    /** An operator who has fixed a problem should not have to wait for the backoff. */
    @Test
    void operatorRetryResendsImmediatelyAndResetsTheBackoff() {
        ShardScenario s =
                ShardScenario.ready().committing(X, A1, B1).done(X, B1).request(1, ABANDON);
        s.applied().afterHeartbeats(30_000, Names.P1, Names.P2, Names.Q1).clearTranscript();
        s.request(2, new Request.Retry(X));
        assertThat(s.answers()).containsExactly(new Answer.Done());
        assertThat(s.commands())
                .contains(new Command.CommitBranch(X, A1))
                .doesNotContain(new Command.CommitBranch(X, B1));
        s.clearTranscript().afterHeartbeats(1_000, Names.P1, Names.P2, Names.Q1);
        assertThat(s.commands()).as("the backoff is reset").contains(new Command.CommitBranch(X, A1));
        s.done(X, A1).applied().request(3, new Request.Retry(X));
        assertThat(s.text()).as("nothing is left to resend").contains("Reply r3 Done");
        s.request(4, new Request.Retry(xid(ShardScenario.TERM, 1L << 40)));
        assertThat(s.text()).contains("Reply r4 Refused");
        s.assertTranscript();
    }

    /** An operator must be able to find a heuristic long after its transaction ended. */
    @Test
    void unsettledTransactionsAreListed() {
        ShardScenario s = ShardScenario.ready().committing(X, A1, B1).report(X, A1, BranchReport.NOTHING_FOUND);
        s.applied();
        assertThat(unsettled(s)).as("still in memory").isEmpty();
        s.done(X, B1).applied();
        assertThat(unsettled(s)).containsExactly(X);
        s.request(1, SETTLE).applied();
        assertThat(unsettled(s)).isEmpty();
    }

    /** Identical requests from two operators give one record and two answers. */
    @Test
    void everyOperatorIsAnswered() {
        ShardScenario s = ShardScenario.ready().committing(X, A1).clearTranscript();
        s.request(1, ABANDON)
                .request(2, ABANDON)
                .request(3, new Request.Abandon(X, A1, "bob", "too"))
                .applied();
        assertThat(s.text()).contains("Reply r1 Done").contains("Reply r2 Done").contains("Reply r3 Refused");
        s.assertTranscript();
    }

    @Test
    void deposedLeaderAnswersOperatorsNotLeader() {
        ShardScenario s = ShardScenario.ready().committing(X, A1).clearTranscript();
        s.request(1, ABANDON).request(2, ABANDON).in(new Input.LeadershipLost());
        assertThat(s.answers()).hasSize(3).hasOnlyElementsOfType(Answer.Refused.class);
        s.assertTranscript();
    }

    @Test
    void inapplicableOperatorRequestIsRefused() {
        ShardScenario s = ShardScenario.ready().enlist(X, A1).clearTranscript();
        s.request(1, ABANDON)
                .request(2, SETTLE)
                .commit(3, X, Names.callCounts(A1))
                .vote(X, A1, Vote.YES);
        s.request(4, ABANDON).applied().request(5, new Request.Abandon(X, B1, "ann", "not its branch"));
        s.done(X, A1).request(6, ABANDON);
        assertThat(s.text()).doesNotContain("Append Abandoned").doesNotContain("Append Settled");
        s.assertTranscript();
    }

    private static List<TransactionId> unsettled(ShardScenario s) {
        return s
                .core()
                .list(TransactionFilter.ALL, new TransactionListing.Window(0, 10, false), s.nowNanos())
                .unsettled()
                .views()
                .stream()
                .map(TransactionView::xid)
                .toList();
    }
}
