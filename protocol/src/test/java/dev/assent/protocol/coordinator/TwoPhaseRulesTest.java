package dev.assent.protocol.coordinator;

import static dev.assent.protocol.coordinator.Names.A1;
import static dev.assent.protocol.coordinator.Names.A2;
import static dev.assent.protocol.coordinator.Names.B1;
import static dev.assent.protocol.coordinator.Names.xid;
import static org.assertj.core.api.Assertions.assertThat;

import dev.assent.api.AbortReason;
import dev.assent.api.BranchId;
import dev.assent.api.TransactionId;
import dev.assent.protocol.AbortCause;
import dev.assent.protocol.CallCounts;
import dev.assent.protocol.DatabaseError;
import dev.assent.protocol.Vote;
import dev.assent.protocol.rpc.Answer;
import dev.assent.protocol.rpc.AnswerMode;
import dev.assent.protocol.rpc.BranchReport;
import dev.assent.protocol.rpc.Command;
import dev.assent.protocol.rpc.Notice;
import dev.assent.protocol.rpc.Request;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Tests the coordinator's rules of two-phase commit. */
class TwoPhaseRulesTest {
    private static final TransactionId X = xid(ShardScenario.TERM, 7);
    /** A branch of A1's resource on another instance. */
    private static final BranchId ELSEWHERE = Names.branch("a", Names.P2, 1);

    /**
     * With all YES votes and no failure, the transaction commits, is answered, ends and releases its commit markers.
     */
    @Test
    void everyYesCommitsAndEnds() {
        ShardScenario s = ShardScenario.ready().preparing(X, A1, B1);
        s.vote(X, A1, Vote.YES).vote(X, B1, Vote.YES);
        s.applied().done(X, A1).done(X, B1);
        assertThat(s.answers()).containsExactly(new Answer.Committed(List.of()));
        s.applied();
        assertThat(s.commands()).containsExactly(new Command.Forget(X, A1), new Command.Forget(X, B1));
        assertThat(s.core().transactionCount()).isZero();
        s.assertTranscript();
    }

    /** If a late enlistment reset a vote, a prepared branch would be asked again or lost. */
    @Test
    void repeatedEnlistmentNeverResetsAVote() {
        ShardScenario s = ShardScenario.ready().enlist(X, A1).enlist(X, B1);
        s.vote(X, A1, Vote.YES).enlist(X, A1);
        s.commit(1, X, Names.callCounts(A1, B1));
        assertThat(s.commands()).containsExactly(new Command.Prepare(X, B1));
        s.enlist(X, A1).vote(X, B1, Vote.YES).enlist(X, B1).applied().enlist(X, B1);
        s.assertTranscript();
    }

    /** A call succeeded but the leader does not know its branch. A commit would lose that call's work. */
    @Test
    void reportedBranchThatIsNotEnlistedAborts() {
        ShardScenario s = ShardScenario.ready().enlist(X, A1).commit(1, X, Names.callCounts(A1, B1));
        assertThat(causes(s)).containsExactly(AbortReason.BRANCH_MISSING);
        s.assertTranscript();
    }

    /** A transport retry also ran on another instance, and only its vote reveals that branch. */
    @Test
    void branchMissingFromTheCallCountsAborts() {
        ShardScenario s = ShardScenario.ready().enlist(X, A1).enlist(X, B1).commit(1, X, Names.callCounts(A1));
        s.vote(X, A1, Vote.YES).vote(X, B1, Vote.YES);
        assertThat(causes(s)).containsExactly(AbortReason.CALL_UNACCOUNTED);
        s.assertTranscript();
    }

    /** A READ_ONLY branch also runs calls. One more than reported means that a call ran twice. */
    @Test
    void callCountMismatchAbortsWhateverTheVote() {
        ShardScenario s = ShardScenario.ready().preparing(X, A1, B1).vote(X, A1, Vote.YES);
        s.receive(Names.Q1, new Notice.Voted(X, B1, Vote.READ_ONLY, 2));
        assertThat(causes(s)).containsExactly(AbortReason.CALL_UNACCOUNTED);
        s.assertTranscript();
    }

    /** The initiator cannot know of work behind a service without the SDK, and that work may commit. */
    @Test
    void incompleteCallCountsAllowBranchesOfOtherResources() {
        ShardScenario s = ShardScenario.ready().enlist(X, A1).enlist(X, B1);
        s.commit(1, X, Names.incompleteCallCounts(A1)).vote(X, B1, Vote.YES).vote(X, A1, Vote.YES);
        assertThat(s.stateOf(X)).isEqualTo("DECIDING");
        s.assertTranscript();
    }

    /** Otherwise one call to a service without the SDK would let a retried payment commit twice. */
    @Test
    void incompleteCallCountsAbortOnACallThatRanOnTwoInstances() {
        ShardScenario s = ShardScenario.ready()
                .allowingSecondInstance(Names.P1, Names.P2)
                .enlist(X, A1)
                .enlist(X, ELSEWHERE);
        s.commit(1, X, Names.incompleteCallCounts(ELSEWHERE))
                .vote(X, A1, Vote.YES)
                .vote(X, ELSEWHERE, Vote.YES);
        assertThat(causes(s)).containsExactly(AbortReason.CALL_UNACCOUNTED);
        s.assertTranscript();
    }

    /** A call that changed nothing the first time, or was undone, may be repeated. */
    @Test
    void incompleteCallCountsAllowAReadOnlyBranchOfTheSameResource() {
        ShardScenario s = ShardScenario.ready()
                .allowingSecondInstance(Names.P1, Names.P2)
                .enlist(X, A1)
                .enlist(X, ELSEWHERE);
        s.commit(1, X, Names.incompleteCallCounts(ELSEWHERE))
                .vote(X, A1, Vote.READ_ONLY)
                .vote(X, ELSEWHERE, Vote.YES);
        assertThat(s.stateOf(X)).isEqualTo("DECIDING");
        s.assertTranscript();
    }

    @Test
    void incompleteCallCountsAbortOnAMismatchInAKnownBranch() {
        ShardScenario s = ShardScenario.ready().enlist(X, A1);
        CallCounts callCounts = new CallCounts(List.of(new CallCounts.BranchCalls(A1, 2)), false);
        s.commit(1, X, callCounts).vote(X, A1, Vote.YES);
        assertThat(causes(s)).containsExactly(AbortReason.CALL_UNACCOUNTED);
        s.assertTranscript();
    }

    /** Only the owner holds the connection. A lost Prepare is resent, but not indefinitely. */
    @Test
    void prepareIsRepeatedToTheOwnerUntilItsTimeout() {
        ShardScenario s = ShardScenario.ready().preparing(X, A1, B1).vote(X, B1, Vote.YES);
        s.report(X, A1, BranchReport.NOT_MINE);
        s.afterHeartbeats(4_000, Names.P1, Names.P2, Names.Q1);
        assertThat(s.stateOf(X)).isEqualTo("PREPARING");
        s.afterHeartbeats(2_000, Names.P1, Names.P2, Names.Q1);
        assertThat(s.stateOf(X)).isEqualTo("ABORTING");
        s.assertTranscript();
    }

    /** A second vote is a duplicate or a fault. A NO after a YES must not abort a transaction that may be deciding. */
    @Test
    void onlyTheFirstVoteCounts() {
        ShardScenario s = ShardScenario.ready().preparing(X, A1, B1).vote(X, A1, Vote.YES);
        s.vote(X, A1, Vote.no("late")).vote(X, A1, Vote.READ_ONLY);
        s.vote(X, B1, Vote.YES);
        assertThat(s.last()).hasSize(1);
        s.applied();
        assertThat(s.state().decision(X).orElseThrow().branches()).containsExactly(A1, B1);
        s.assertTranscript();
    }

    /**
     * Before enlistment closes, the transaction may still acquire locks, so READ_ONLY would release locks too early.
     */
    @Test
    void readOnlyCountsOnlyAsAnswerToPrepare() {
        ShardScenario s = ShardScenario.ready().enlist(X, A1).vote(X, A1, Vote.READ_ONLY);
        s.commit(1, X, Names.callCounts(A1));
        assertThat(s.commands()).containsExactly(new Command.Prepare(X, A1));
        s.vote(X, A1, Vote.READ_ONLY);
        assertThat(s.answers()).containsExactly(new Answer.Committed(List.of()));
        s.assertTranscript();
    }

    /** With early votes, the commit needs one log append and no Prepare. */
    @Test
    void earlyVotesDecideImmediately() {
        ShardScenario s = ShardScenario.ready().enlist(X, A1).vote(X, A1, Vote.YES);
        s.commit(1, X, Names.callCounts(A1));
        assertThat(s.stateOf(X)).isEqualTo("DECIDING");
        s.assertTranscript();
    }

    /** READ_ONLY voters have ended. Including them in phase two would wait for branches that no longer exist. */
    @Test
    void readOnlyVotersAreNotInTheDecision() {
        ShardScenario s = ShardScenario.ready().preparing(X, A1, B1);
        s.vote(X, A1, Vote.READ_ONLY).vote(X, B1, Vote.YES).applied();
        assertThat(s.commands()).containsExactly(new Command.CommitBranch(X, B1));
        s.assertTranscript();
    }

    /** The owner may have died silently, so after a second another instance completes the branch. */
    @Test
    void commitGoesToAnotherInstanceAfterASecondAndIsResentIndefinitely() {
        ShardScenario s = ShardScenario.ready().committing(X, A1);
        s.afterHeartbeats(90_000, Names.P1, Names.P2, Names.Q1);
        assertThat(s.stateOf(X)).isEqualTo("COMMITTING");
        s.receive(Names.P2, new Notice.Reported(X, A1, BranchReport.DONE));
        assertThat(s.stateOf(X)).isEqualTo("ENDING");
        s.assertTranscript();
    }

    /** Waiting a second for a dead owner would delay every transaction of a crashed instance. */
    @Test
    void lostOwnerIsReplacedImmediately() {
        ShardScenario s = ShardScenario.ready().committing(X, A1);
        s.in(new Input.SessionClosed(Names.P1, true));
        assertThat(s.last()).containsExactly(new Effect.Send(Names.P2, new Command.CommitBranch(X, A1)));
        s.assertTranscript();
    }

    /** An error or NOT_MINE acknowledges nothing, and a duplicate acknowledgement counts once. */
    @Test
    void onlyDoneAcknowledgesAndOnlyOnce() {
        ShardScenario s = ShardScenario.ready().committing(X, A1, B1);
        s.done(X, A1).done(X, A1).report(X, B1, BranchReport.NOT_MINE);
        s.done(X, A2);
        assertThat(s.stateOf(X)).isEqualTo("COMMITTING");
        s.done(X, B1);
        assertThat(s.stateOf(X)).isEqualTo("ENDING");
        s.assertTranscript();
    }

    /** Another instance finds nothing of an open local transaction, and cannot release its locks. */
    @Test
    void abortOfAnUnvotedBranchNeedsItsOwner() {
        ShardScenario s = ShardScenario.ready().enlist(X, A1).enlist(X, B1).rollback(1, X);
        s.done(X, B1).receive(Names.P2, new Notice.Reported(X, A1, BranchReport.DONE));
        assertThat(s.stateOf(X)).isEqualTo("ABORTING");
        s.afterHeartbeats(3_000, Names.P1, Names.P2, Names.Q1);
        s.in(new Input.SessionClosed(Names.P1, true));
        assertThat(s.core().transactionCount()).isZero();
        s.assertTranscript();
    }

    /** Any instance of the resource can roll back a prepared branch. */
    @Test
    void abortOfAVotedBranchMayBeDoneByAnotherInstance() {
        ShardScenario s = ShardScenario.ready().preparing(X, A1, B1).vote(X, A1, Vote.YES);
        s.vote(X, B1, Vote.no("full")).afterHeartbeats(1_000, Names.P1, Names.P2, Names.Q1);
        s.receive(Names.P2, new Notice.Reported(X, A1, BranchReport.DONE));
        assertThat(s.core().transactionCount()).isZero();
        s.assertTranscript();
    }

    /** The leader resends for 30 s and then the branch must query, so that dead participants do not consume memory. */
    @Test
    void abortIsResentUntilItsDeadlineAndLaterQueriesReceiveAbort() {
        ShardScenario s = ShardScenario.ready().enlist(X, A1).rollback(1, X);
        s.afterHeartbeats(29_000, Names.P1, Names.P2, Names.Q1);
        assertThat(s.core().transactionCount()).isOne();
        s.afterHeartbeats(1_000, Names.P1, Names.P2, Names.Q1);
        assertThat(s.core().transactionCount()).isZero();
        s.queryDecision(X, A1);
        assertThat(s.commands()).containsExactly(new Command.BranchAnswer(X, A1, Command.Verdict.ABORT));
        s.assertTranscript();
    }

    /** The initiator learns of the rollback only when it requests the commit, long after the branches rolled back. */
    @Test
    void initiatorReceivesTheReasonOfAnOperatorRollback() {
        AbortCause cause = AbortCause.of(AbortReason.OPERATOR, "ann: it locks");
        ShardScenario s = ShardScenario.ready().enlist(X, A1).request(1, new Request.Rollback(X, cause));
        s.done(X, A1).afterHeartbeats(29_000, Names.P1, Names.P2, Names.Q1).commit(2, X, Names.callCounts(A1));
        assertThat(s.answers()).containsExactly(new Answer.Aborted(cause));
        s.afterHeartbeats(1_000, Names.P1, Names.P2, Names.Q1);
        assertThat(s.core().transactionCount()).isZero();
        s.assertTranscript();
    }

    /** NO and READ_ONLY voters have already ended, so there is nothing to abort. */
    @Test
    void abortGoesToNeitherNoNorReadOnlyVoters() {
        ShardScenario s = ShardScenario.ready().preparing(X, A1, B1).vote(X, A1, Vote.READ_ONLY);
        s.vote(X, B1, Vote.no("full"));
        assertThat(s.commands()).isEmpty();
        assertThat(s.core().transactionCount()).isZero();
        s.assertTranscript();
    }

    /** The default mode waits until the initiator can read its own writes. */
    @Test
    void afterDecisionAnswersBeforeTheBranchesAfterApplyWhenTheyAreDone() {
        ShardScenario s = ShardScenario.ready().preparing(X, A1);
        s.request(2, new Request.Commit(X, AnswerMode.AFTER_DECISION, Names.callCounts(A1)));
        s.vote(X, A1, Vote.YES).applied();
        assertThat(s.answers()).containsExactly(new Answer.Committed(List.of(A1)));
        s.done(X, A1);
        assertThat(s.answers()).containsExactly(new Answer.Committed(List.of()));
        s.assertTranscript();
    }

    /** An unreachable branch must not turn a decided commit into an error. */
    @Test
    void applyWaitEndsWithCommittedAndTheBranchesThatArePending() {
        ShardScenario s = ShardScenario.ready().committing(X, A1, B1).done(X, B1);
        s.afterHeartbeats(6_000, Names.P1, Names.P2, Names.Q1);
        assertThat(s.text()).contains("Reply r100 Committed [a1@p1]");
        s.assertTranscript();
    }

    /** Commit and rollback requests are repeated until answered, and the first decision applies to all of them. */
    @Test
    void repeatedCommitJoinsAndRollbackOfACommitReceivesCommitted() {
        ShardScenario s = ShardScenario.ready().deciding(X, A1);
        s.commit(1, X, Names.callCounts(A1)).rollback(2, X).applied().done(X, A1);
        s.commit(3, X, Names.callCounts(A1));
        assertThat(s.answers()).containsExactly(new Answer.Committed(List.of()));
        s.assertTranscript();
    }

    /** The record may be committed, so an abort on timeout could contradict it. */
    @Test
    void nothingAbortsADecidingTransaction() {
        ShardScenario s = ShardScenario.ready().deciding(X, A1);
        s.rollback(1, X).vote(X, A1, Vote.no("late")).in(new Input.SessionClosed(Names.P1, true));
        s.after(700_000);
        assertThat(s.stateOf(X)).isEqualTo("DECIDING");
        s.applied();
        s.assertTranscript();
    }

    /** The timeout counts from the opening of the transaction, and a commit request does not restart it. */
    @Test
    void timeoutCountsFromOpening() {
        ShardScenario s = ShardScenario.ready();
        s.receive(Names.P1, new Notice.Enlist(X, A1, 8_000_000_000L));
        s.afterHeartbeats(6_000, Names.P1, Names.P2, Names.Q1);
        s.commit(1, X, Names.callCounts(A1)).afterHeartbeats(2_000, Names.P1, Names.P2, Names.Q1);
        assertThat(s.text()).contains("Reply r1 Aborted TIMEOUT(a1@p1)");
        s.assertTranscript();
    }

    @Test
    void requestedTimeoutIsCappedByTheCluster_F38() {
        ShardScenario s = ShardScenario.ready();
        s.receive(Names.P1, new Notice.Enlist(X, A1, Long.MAX_VALUE));
        s.afterHeartbeats(600_000, Names.P1, Names.P2, Names.Q1);
        assertThat(s.stateOf(X)).isEqualTo("ABORTING");
        s.assertTranscript();
    }

    /** An unvoted branch dies with its instance. Waiting for the timeout would hold the other branches' locks. */
    @Test
    void lostInstanceAbortsItsUnvotedTransactions() {
        ShardScenario s = ShardScenario.ready().preparing(X, A1, B1).vote(X, B1, Vote.YES);
        s.opened(Names.instance("p9"), "p-one", "a");
        assertThat(causes(s)).containsExactly(AbortReason.INSTANCE_LOST);
        s.assertTranscript();
    }

    @Test
    void lostInstanceThatHasVotedAbortsNothing() {
        ShardScenario s = ShardScenario.ready().preparing(X, A1, B1).vote(X, A1, Vote.YES);
        s.in(new Input.SessionClosed(Names.P1, true)).vote(X, B1, Vote.YES);
        assertThat(s.stateOf(X)).isEqualTo("DECIDING");
        s.assertTranscript();
    }

    /** A decision that does not fit in its record could never be logged. */
    @Test
    void branchBeyondTheLimitIsRefused() {
        ShardScenario s = ShardScenario.ready();
        for (int n = 0; n < CallCounts.MAX_BRANCHES; n++) {
            s.enlist(X, Names.branch("a", Names.P1, 1_000 + n));
        }
        BranchId beyond = Names.branch("a", Names.P1, 9_999);
        s.clearTranscript().enlist(X, beyond).enlist(X, Names.branch("a", Names.P1, 1_000));
        s.vote(X, beyond, Vote.YES);
        s.commit(1, X, Names.callCounts(beyond));
        assertThat(causes(s)).containsExactly(AbortReason.BRANCH_MISSING);
    }

    /** Excess waiting callers cost memory. The oldest is answered, never dropped. */
    @Test
    void everyCallerIsAnsweredHoweverManyWait() {
        ShardScenario s = ShardScenario.ready().deciding(X, A1);
        for (int n = 1; n < 16; n++) {
            s.commit(n, X, Names.callCounts(A1));
        }
        s.commit(16, X, Names.callCounts(A1));
        assertThat(s.last()).containsExactly(new Effect.Reply(new RequestId("", 100), new Answer.Pending()));
        s.applied().clearTranscript().commit(17, X, Names.callCounts(A1));
        assertThat(s.last()).containsExactly(new Effect.Reply(new RequestId("", 1), new Answer.Committed(List.of(A1))));
    }

    /** Otherwise the initiator could not know whether to retry after a deadlock in another instance. */
    @Test
    void noVoteIsReportedWithItsDatabaseError() {
        Optional<DatabaseError> deadlock = Optional.of(new DatabaseError("40P01", 0, true));
        ShardScenario s = ShardScenario.ready().enlist(X, A1).commit(1, X, Names.callCounts(A1));
        s.vote(X, A1, new Vote.No("deadlock detected", deadlock));
        assertThat(s.answers())
                .containsExactly(new Answer.Aborted(AbortCause.of(AbortReason.VOTED_NO, A1, "deadlock detected")
                        .withError(deadlock)));
    }

    private static List<AbortReason> causes(ShardScenario s) {
        return s.answers().stream()
                .filter(Answer.Aborted.class::isInstance)
                .map(answer -> ((Answer.Aborted) answer).cause().kind())
                .toList();
    }
}
