package dev.assent.protocol.coordinator;

import static dev.assent.protocol.coordinator.Names.A1;
import static dev.assent.protocol.coordinator.Names.B1;
import static dev.assent.protocol.coordinator.Names.xid;
import static org.assertj.core.api.Assertions.assertThat;

import dev.assent.api.BranchId;
import dev.assent.api.TransactionId;
import dev.assent.protocol.Decision;
import dev.assent.protocol.Vote;
import dev.assent.protocol.coordinator.LogRecord.AbortDecided;
import dev.assent.protocol.coordinator.LogRecord.CommitDecided;
import dev.assent.protocol.coordinator.LogRecord.Ended;
import dev.assent.protocol.coordinator.LogRecord.PreCommitStarted;
import dev.assent.protocol.rpc.Answer;
import dev.assent.protocol.rpc.AnswerMode;
import dev.assent.protocol.rpc.BranchReport;
import dev.assent.protocol.rpc.Command;
import dev.assent.protocol.rpc.Notice;
import dev.assent.protocol.rpc.ProtocolKind;
import dev.assent.protocol.rpc.Request;
import dev.assent.protocol.threephase.AcceptorAnswer;
import dev.assent.protocol.threephase.AcceptorInput;
import dev.assent.protocol.threephase.Proposal;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Tests three-phase commit at the coordinator with two branches, where a quorum is two promises or one acceptance. */
class ThreePhaseStepsTest {
    private static final long TERM = ShardScenario.TERM;
    private static final TransactionId X = xid(TERM, 7);
    private static final TransactionId EARLIER = xid(TERM - 1, 7);
    private static final BranchId TCC_BRANCH = BranchId.ofCall(A1.resource(), X, "call");
    private static final Proposal COMMIT = new Proposal(Proposal.FIRST, Decision.COMMIT);
    private static final AcceptorAnswer OUTBID = new AcceptorAnswer.Outbid(2, Optional.empty());

    @Test
    void quorumOfAcceptancesCommitsEveryBranch() {
        ShardScenario s = collectingVotes();
        joins(joins(s, A1, Vote.YES), B1, Vote.READ_ONLY).applied();
        acceptorAnswers(s, X, A1, new AcceptorAnswer.Accepted(COMMIT)).applied();
        s.done(X, A1).done(X, B1).applied();
        s.assertTranscript();
    }

    /** If it proposed earlier, a deposed leader could commit a transaction that its successor reports as aborted. */
    @Test
    void nothingIsProposedBeforeTheRecordIsApplied() {
        ShardScenario s = collectingVotes();
        joins(joins(s, A1, Vote.YES), B1, Vote.YES);
        assertThat(s.last()).containsExactly(new Effect.Append(new PreCommitStarted(X, List.of(A1, B1))));
        s.afterHeartbeats(60_000, Names.P1, Names.Q1).rollback(2, X);
        assertThat(s.answers()).as("a rollback can no longer abort it").containsExactly(new Answer.Pending());
        s.applied();
        assertThat(s.commands()).hasSize(2).allMatch(Command.AskAcceptor.class::isInstance);
    }

    @Test
    void staleRecordDeposesAndProposesNothing() {
        ShardScenario s = collectingVotes();
        joins(joins(s, A1, Vote.YES), B1, Vote.YES);
        s.in(new Input.Applied(TERM, new PreCommitStarted(X, List.of(A1, B1)), false));
        assertThat(s.commands()).isEmpty();
        assertThat(s.core().isReady()).isFalse();
    }

    /** Branches that voted NO or READ_ONLY are acceptors too, and would wait for the decision. */
    @Test
    void noVoteAbortsEveryAcceptor() {
        ShardScenario s = collectingVotes();
        joins(joins(s, A1, Vote.READ_ONLY), B1, Vote.no("full"));
        assertThat(s.commands())
                .containsExactlyInAnyOrder(new Command.AbortBranch(X, A1), new Command.AbortBranch(X, B1));
        assertThat(s.answers()).hasOnlyElementsOfType(Answer.Aborted.class);
    }

    /** The branches have acceptor rows that must be completed, and a later query also receives ABORT. */
    @Test
    void readOnlyBranchesEndWithoutARecord() {
        ShardScenario s = collectingVotes();
        joins(joins(s, A1, Vote.READ_ONLY), B1, Vote.READ_ONLY);
        assertThat(s.answers()).containsExactly(new Answer.Committed(List.of()));
        assertThat(s.commands())
                .containsExactlyInAnyOrder(new Command.AbortBranch(X, A1), new Command.AbortBranch(X, B1));
        assertThat(s.last()).noneMatch(Effect.Append.class::isInstance);
        s.queryDecision(X, A1);
        assertThat(s.commands()).containsExactly(new Command.BranchAnswer(X, A1, Command.Verdict.ABORT));
    }

    /** Otherwise a deposed leader could report a commit for branches that its successor has canceled. */
    @Test
    void readOnlyTccBranchesStillNeedARecord() {
        ShardScenario s = requestCommitWithTccBranch(ShardScenario.ready().enlist(X, B1));
        assertThat(s.commands()).hasSize(2).allMatch(Command.AskAcceptor.class::isInstance);
        s.receive(Names.P1, new Notice.Joined(X, TCC_BRANCH, Vote.READ_ONLY, 1));
        joins(s, B1, Vote.READ_ONLY);
        assertThat(s.answers()).isEmpty();
        assertThat(s.last())
                .singleElement()
                .isInstanceOfSatisfying(
                        Effect.Append.class,
                        append -> assertThat(append.record()).isInstanceOf(PreCommitStarted.class));
    }

    @Test
    void tccBranchJoinsThroughAnotherInstanceIfItsOwnerIsLost() {
        ShardScenario s =
                ShardScenario.ready().enlist(X, B1).receive(Names.P1, new Notice.Enlist(X, TCC_BRANCH, 1_000_000_000L));
        s.receive(Names.P1, new Notice.Voted(X, TCC_BRANCH, Vote.YES, 1));
        s.in(new Input.SessionClosed(Names.P1, true));
        s.request(
                1,
                new Request.Commit(
                        X, AnswerMode.AFTER_APPLY, Names.callCounts(TCC_BRANCH, B1), ProtocolKind.THREE_PHASE));
        assertThat(s.last())
                .filteredOn(Effect.Send.class::isInstance)
                .extracting(effect -> ((Effect.Send) effect).to())
                .containsExactlyInAnyOrder(Names.P2, Names.Q1);
        s.receive(Names.P2, new Notice.Joined(X, TCC_BRANCH, Vote.YES, 1));
        joins(s, B1, Vote.YES);
        assertThat(s.last())
                .containsExactly(new Effect.Append(new PreCommitStarted(
                        X, Stream.of(TCC_BRANCH, B1).sorted().toList())));
    }

    /** A branch that voted early has no acceptor row. It would refuse its peers' queries, and they would abort. */
    @Test
    void votesWithoutAnAcceptorRowDoNotCount() {
        ShardScenario s = ShardScenario.ready().enlist(X, A1).enlist(X, B1);
        s.vote(X, A1, Vote.YES);
        requestCommit(s);
        assertThat(s.commands()).hasSize(2).allMatch(Command.AskAcceptor.class::isInstance);
        joins(s, B1, Vote.YES).vote(X, A1, Vote.YES);
        assertThat(s.last()).isEmpty();
        joins(s, A1, Vote.YES);
        assertThat(s.last()).containsExactly(new Effect.Append(new PreCommitStarted(X, List.of(A1, B1))));
    }

    /** The proposer of the higher ballot may be gone permanently, and the others may be too few to decide. */
    @Test
    void outbidLeaderKeepsProposing() {
        ShardScenario s = collectingVotes();
        joins(joins(s, A1, Vote.YES), B1, Vote.YES).applied();
        acceptorAnswers(s, X, B1, OUTBID).after(3_000);
        assertThat(s.commands())
                .contains(new Command.AskAcceptor(X, A1, new AcceptorInput.Propose(COMMIT)))
                .anyMatch(Command.Terminate.class::isInstance);
        acceptorAnswers(s, X, A1, new AcceptorAnswer.Accepted(COMMIT));
        assertThat(s.last()).hasOnlyElementsOfType(Effect.Append.class).hasSize(1);
    }

    private static ShardScenario committedWithOneAbandoned() {
        ShardScenario s = collectingVotes();
        joins(joins(s, A1, Vote.YES), B1, Vote.YES).applied();
        acceptorAnswers(s, X, A1, new AcceptorAnswer.Accepted(COMMIT)).applied();
        s.done(X, A1)
                .request(2, new Request.Abandon(X, B1, "ada", "host burnt down"))
                .applied();
        return s;
    }

    /**
     * If the log forgot the transaction, the other branches would too. The branch would return in doubt, be refused by
     * them, and roll back committed work.
     */
    @Test
    void operatorCannotAcknowledgeForABranch() {
        ShardScenario s = committedWithOneAbandoned();
        s.request(3, new Request.Settle(X, B1, "ada", "host burnt down"));
        assertThat(s.answers()).singleElement().isInstanceOfSatisfying(Answer.Refused.class, refused -> {
            assertThat(refused.reason()).isEqualTo(Answer.Reason.NOT_APPLICABLE);
            assertThat(refused.detail()).contains("start a service that serves " + B1.resource());
        });
        assertThat(s.last()).hasSize(1);
        s.done(X, B1);
        assertThat(s.last()).contains(new Effect.Append(new Ended(X)));
    }

    /** The replacement database does not know the branch. Without this, the transaction could never end. */
    @Test
    void operatorSettlesABranchThatItsServiceCannotFind() {
        ShardScenario s = committedWithOneAbandoned();
        s.report(X, B1, BranchReport.NOTHING_FOUND).applied();
        assertThat(s.last()).contains(new Effect.Append(new Ended(X)));
        s.applied().request(3, new Request.Settle(X, B1, "ada", "booked again")).applied();
        assertThat(s.answers()).containsExactly(new Answer.Done());
        s.outcome(4, X);
        assertThat(s.answers()).containsExactly(new Answer.Committed(List.of()));
    }

    /** The Try failed inside an attempt and its row blocks repeated calls. There is nothing to confirm. */
    @Test
    void fencedOffTccBranchDoesNotContradictTheCommit() {
        ShardScenario s = requestCommitWithTccBranch(ShardScenario.ready().enlist(X, B1));
        s.receive(Names.P1, new Notice.Joined(X, TCC_BRANCH, Vote.READ_ONLY, 1));
        joins(s, B1, Vote.YES).applied();
        acceptorAnswers(s, X, B1, new AcceptorAnswer.Accepted(COMMIT)).applied();
        s.receive(Names.P2, new Notice.RowQueried(X, TCC_BRANCH, Notice.RowState.CANCELLED))
                .applied();
        assertThat(s.state().heuristics(X)).isEmpty();

        s.report(X, TCC_BRANCH, BranchReport.NOTHING_FOUND).applied();
        assertThat(s.state().heuristics(X))
                .as("when the branch itself reports it")
                .hasSize(1);
    }

    /** The databases were restored to a point before the votes. A silent branch may know of a commit. */
    @Test
    void transactionAbortsWhenAllAcceptorRowsAreLost() {
        ShardScenario s = collectingVotes();
        joins(joins(s, A1, Vote.YES), B1, Vote.YES).applied();
        acceptorAnswers(s, X, A1, new AcceptorAnswer.RefusedToJoin());
        acceptorAnswers(s, X, A1, new AcceptorAnswer.RefusedToJoin());
        assertThat(s.last()).noneMatch(Effect.Append.class::isInstance);
        acceptorAnswers(s, X, B1, new AcceptorAnswer.RefusedToJoin());
        assertThat(s.last()).containsExactly(new Effect.Append(new AbortDecided(X)));
    }

    /** An abort needs nothing from the branch. If the branch ever returns, it receives ABORT. */
    @Test
    void operatorAcknowledgesAnAbortForABranchThatIsGone() {
        ShardScenario s = loggedAborting().done(X, A1);
        s.request(2, new Request.Abandon(X, B1, "ada", "host burnt down")).applied();
        assertThat(s.last())
                .contains(new Effect.Append(new Ended(X)), new Effect.Reply(new RequestId("", 2), new Answer.Done()));
        s.applied().outcome(3, X);
        assertThat(s.answers()).hasOnlyElementsOfType(Answer.Aborted.class);
        assertThat(s.state().preCommits()).isEmpty();
        assertThat(s.state().settled(X)).isEmpty();
        s.queryDecision(X, B1);
        assertThat(s.commands()).containsExactly(new Command.BranchAnswer(X, B1, Command.Verdict.ABORT));
    }

    @Test
    void operatorAcknowledgementOfAnAbortSurvivesALeaderChange() {
        ShardScenario s = loggedAborting();
        s.request(2, new Request.Abandon(X, B1, "ada", "host burnt down")).applied();
        s.in(new Input.LeadershipLost()).wins(TERM + 1);
        assertThat(s.commands()).containsExactly(new Command.AbortBranch(X, A1));
        s.done(X, A1);
        assertThat(s.last()).contains(new Effect.Append(new Ended(X)));
    }

    /** The abort does not wait for the participant, which keeps receiving ABANDON until it acknowledges. */
    @Test
    void abandonedCancelDoesNotDelayTheEndOfAnAbort() {
        ShardScenario s = requestCommitWithTccBranch(ShardScenario.ready().enlist(X, B1));
        s.receive(Names.P1, new Notice.Joined(X, TCC_BRANCH, Vote.YES, 1));
        joins(s, B1, Vote.YES).applied();
        acceptorAnswers(s, X, B1, new AcceptorAnswer.DecisionKnown(Decision.ABORT))
                .applied();
        s.done(X, B1);
        s.request(2, new Request.Abandon(X, TCC_BRANCH, "ada", "the supplier is bankrupt"))
                .applied();
        Command abandon = new Command.BranchAnswer(X, TCC_BRANCH, Command.Verdict.ABANDON);
        assertThat(s.commands()).contains(abandon);
        assertThat(s.last()).contains(new Effect.Append(new Ended(X)));
        s.applied();
        assertThat(s.state().preCommits()).isEmpty();
        s.receive(Names.P2, new Notice.DecisionQueried(X, TCC_BRANCH));
        assertThat(s.commands()).containsExactly(abandon);

        s.in(new Input.LeadershipLost()).wins(TERM + 1);
        assertThat(s.commands()).isNotEmpty().allMatch(abandon::equals);
        s.receive(Names.P2, new Notice.Reported(X, TCC_BRANCH, BranchReport.DONE))
                .applied();
        assertThat(s.state().abandoned(X)).isEmpty();
        assertThat(s.stateOf(X)).isEqualTo("ABORTED");
    }

    /**
     * A quorum may be unavailable for a long time. The caller must learn that the transaction is pending, and retry.
     */
    @Test
    void waitingCallerReceivesPendingInTime() {
        ShardScenario s = collectingVotes();
        joins(joins(s, A1, Vote.YES), B1, Vote.YES).applied();
        s.after(4_999);
        assertThat(s.answers()).isEmpty();
        s.after(1);
        assertThat(s.answers()).containsExactly(new Answer.Pending());
        acceptorAnswers(s, X, A1, new AcceptorAnswer.Accepted(COMMIT)).applied();
        s.done(X, A1).done(X, B1);
        assertThat(s.answers()).as("no caller is waiting any more").isEmpty();
    }

    /** A node resubmits a record whose result is unknown, and the duplicate may land in the next leader's term. */
    @Test
    void duplicatePreCommitRecordInALaterTermIsIgnored() {
        ShardScenario s = ShardScenario.follower().sessions().entryTerm(TERM - 1);
        PreCommitStarted started = new PreCommitStarted(EARLIER, List.of(A1, B1));
        s.applied(started).wins(TERM);
        s.applied(started);
        assertThat(s.last()).isEmpty();
        assertThat(s.core().isReady()).isTrue();
        acceptorAnswers(s, EARLIER, B1, new AcceptorAnswer.Accepted(COMMIT));
        assertThat(s.last()).containsExactly(new Effect.Append(new CommitDecided(EARLIER, List.of(A1, B1), 0)));
    }

    @Test
    void newLeaderProposesAgainAndDecidesInItsOwnTerm() {
        ShardScenario s = ShardScenario.follower().sessions().entryTerm(TERM - 1);
        s.applied(new PreCommitStarted(EARLIER, List.of(A1, B1)))
                .clearTranscript()
                .wins(TERM);
        s.outcome(1, EARLIER).queryDecision(EARLIER, A1);
        acceptorAnswers(s, EARLIER, B1, new AcceptorAnswer.Accepted(COMMIT)).applied();
        s.done(EARLIER, A1).done(EARLIER, B1).applied().outcome(2, EARLIER);
        s.assertTranscript();
    }

    /** The leader must not propose ABORT, so it can end the transaction only by asking the branches. */
    @Test
    void outbidLeaderLearnsAndLogsTheAbort() {
        ShardScenario s = collectingVotes();
        joins(joins(s, A1, Vote.YES), B1, Vote.YES).applied();
        acceptorAnswers(s, X, B1, OUTBID).queryDecision(X, A1).after(3_000);
        acceptorAnswers(s, X, A1, new AcceptorAnswer.DecisionKnown(Decision.ABORT))
                .applied();
        s.done(X, A1).after(40_000).done(X, B1).applied().outcome(2, X);
        s.assertTranscript();
    }

    @Test
    void loggedAbortSurvivesALeaderChange() {
        ShardScenario s = ShardScenario.follower().sessions().entryTerm(TERM - 1);
        s.applied(new PreCommitStarted(EARLIER, List.of(A1, B1))).applied(new AbortDecided(EARLIER));
        s.wins(TERM);
        assertThat(s.commands())
                .containsExactlyInAnyOrder(new Command.AbortBranch(EARLIER, A1), new Command.AbortBranch(EARLIER, B1));
        s.done(EARLIER, A1).done(EARLIER, B1).applied();
        assertThat(s.commands())
                .containsExactlyInAnyOrder(new Command.Forget(EARLIER, A1), new Command.Forget(EARLIER, B1));
        assertThat(s.state().preCommits()).isEmpty();
    }

    /** An earlier leader may have logged the decision too, and its record may arrive late. The first record counts. */
    @Test
    void duplicateDecisionIsIdempotent() {
        ReplicatedState state = withPreCommit();
        CommitDecided decided = new CommitDecided(EARLIER, List.of(A1, B1), 0);

        assertThat(state.apply(TERM, decided)).isTrue();
        assertThat(state.apply(TERM + 1, decided)).isTrue();
        assertThat(state.apply(TERM + 1, new AbortDecided(EARLIER))).isFalse();
        assertThat(state.apply(TERM + 1, new Ended(EARLIER))).isTrue();
        assertThat(state.isEnded(EARLIER)).isTrue();
        assertThat(state.apply(TERM + 1, decided)).as("after the end").isFalse();
        assertThat(state.decisions()).isEmpty();
    }

    @Test
    void abortLeavesNoState() {
        ReplicatedState state = withPreCommit();

        assertThat(state.apply(TERM, new Ended(EARLIER))).as("undecided").isFalse();
        assertThat(state.apply(TERM, new AbortDecided(EARLIER))).isTrue();
        assertThat(state.apply(TERM, new CommitDecided(EARLIER, List.of(A1, B1), 0)))
                .isFalse();
        assertThat(state.apply(TERM, new Ended(EARLIER))).isTrue();
        assertThat(state.isEnded(EARLIER)).isFalse();
        assertThat(state.preCommits()).isEmpty();
    }

    /** A duplicate record neither restarts the transaction nor marks it as committed. */
    @Test
    void duplicateRecordsDoNotReviveAnEndedAbort() {
        ReplicatedState state = withPreCommit();
        PreCommitStarted started = new PreCommitStarted(EARLIER, List.of(A1, B1));
        state.apply(TERM - 1, new AbortDecided(EARLIER));
        state.apply(TERM - 1, new Ended(EARLIER));

        state.apply(TERM - 1, started);
        state.apply(TERM - 1, new CommitDecided(EARLIER, List.of(A1, B1), 0));
        state.apply(TERM - 1, new Ended(EARLIER));
        assertThat(state.preCommits()).isEmpty();
        assertThat(state.decisions()).isEmpty();
        assertThat(state.isEnded(EARLIER)).isFalse();

        state.apply(TERM, new LogRecord.LeaderStarted(new NodeId("n1"), 1));
        assertThat(state.snapshot().abortedPreCommits())
                .as("dropped in a new term")
                .isEmpty();
        assertThat(state.apply(TERM, started)).isFalse();
    }

    /** Only the xid is needed to detect a duplicate, and a long term must not fill the memory. */
    @Test
    void endedAbortsKeepABoundedSetOfXids() {
        ReplicatedState state = withPreCommit();
        for (int seq = 0; seq <= PreCommitTable.MAX_ABORTED; seq++) {
            TransactionId xid = xid(TERM, seq);
            state.apply(TERM, new PreCommitStarted(xid, List.of(A1, B1)));
            state.apply(TERM, new AbortDecided(xid));
            assertThat(state.apply(TERM, new Ended(xid))).isTrue();
        }
        StateSnapshot image = state.snapshot();
        assertThat(image.preCommits())
                .singleElement()
                .matches(open -> open.xid().equals(EARLIER));
        assertThat(image.abortedPreCommits())
                .hasSize(PreCommitTable.MAX_ABORTED)
                .startsWith(xid(TERM, 1))
                .isSorted();
        assertThat(ReplicatedState.of(image).snapshot()).isEqualTo(image);
    }

    /** The log must not record a decision of branches that were never asked to decide. */
    @Test
    void decisionInALaterTermNeedsAValidPreCommitRecord() {
        ReplicatedState state = new ReplicatedState();
        state.apply(1, new LogRecord.ClusterCreated(Names.CLUSTER, Names.SHARD, 1));

        assertThat(state.apply(TERM, new PreCommitStarted(EARLIER, List.of(A1, B1))))
                .isFalse();
        assertThat(state.apply(TERM, new AbortDecided(EARLIER))).isFalse();
        assertThat(state.apply(TERM, new CommitDecided(EARLIER, List.of(A1, B1), 0)))
                .isFalse();
    }

    private static ReplicatedState withPreCommit() {
        ReplicatedState state = new ReplicatedState();
        state.apply(1, new LogRecord.ClusterCreated(Names.CLUSTER, Names.SHARD, 1));
        assertThat(state.apply(TERM - 1, new PreCommitStarted(EARLIER, List.of(A1, B1))))
                .isTrue();
        return state;
    }

    /** Creates a transaction whose two branches aborted it without the coordinator, with the abort logged. */
    private static ShardScenario loggedAborting() {
        ShardScenario s = collectingVotes();
        joins(joins(s, A1, Vote.YES), B1, Vote.YES).applied();
        return acceptorAnswers(s, X, A1, new AcceptorAnswer.DecisionKnown(Decision.ABORT))
                .applied();
    }

    /** Creates a transaction with two branches whose commit is requested. */
    private static ShardScenario collectingVotes() {
        return requestCommit(ShardScenario.ready().enlist(X, A1).enlist(X, B1));
    }

    private static ShardScenario requestCommit(ShardScenario s) {
        return s.request(
                1, new Request.Commit(X, AnswerMode.AFTER_APPLY, Names.callCounts(A1, B1), ProtocolKind.THREE_PHASE));
    }

    /** Requests the commit of {@link #TCC_BRANCH} and B1, which must be enlisted. */
    private static ShardScenario requestCommitWithTccBranch(ShardScenario s) {
        s.receive(Names.P1, new Notice.Enlist(X, TCC_BRANCH, 1_000_000_000L))
                .receive(Names.P1, new Notice.Voted(X, TCC_BRANCH, Vote.YES, 1));
        return s.request(
                1,
                new Request.Commit(
                        X, AnswerMode.AFTER_APPLY, Names.callCounts(TCC_BRANCH, B1), ProtocolKind.THREE_PHASE));
    }

    private static ShardScenario joins(ShardScenario s, BranchId branch, Vote vote) {
        return s.receive(branch.instance(), new Notice.Joined(X, branch, vote, 1));
    }

    private static ShardScenario acceptorAnswers(
            ShardScenario s, TransactionId xid, BranchId branch, AcceptorAnswer answer) {
        return s.receive(branch.instance(), new Notice.AcceptorAnswered(xid, branch, answer));
    }
}
