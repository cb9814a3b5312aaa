package dev.assent.protocol.coordinator;

import static dev.assent.protocol.coordinator.Names.A1;
import static dev.assent.protocol.coordinator.Names.B1;
import static dev.assent.protocol.coordinator.Names.xid;
import static dev.assent.protocol.coordinator.ShardScenario.TERM;
import static org.assertj.core.api.Assertions.assertThat;

import dev.assent.api.AbortReason;
import dev.assent.api.ResourceName;
import dev.assent.api.TransactionId;
import dev.assent.protocol.AbortCause;
import dev.assent.protocol.Vote;
import dev.assent.protocol.access.Caller;
import dev.assent.protocol.coordinator.TransactionListing.Window;
import dev.assent.protocol.rpc.Answer;
import dev.assent.protocol.rpc.BranchReport;
import dev.assent.protocol.rpc.Request;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class TransactionHistoryTest {
    private static final TransactionId X = xid(TERM, 7);
    private static final TransactionId Y = xid(TERM, 8);
    private static final int CAPACITY = 20;
    private static final long WALL_MILLIS = 1_000_000;

    private final List<String> decided = new ArrayList<>();
    private final ShardScenario s = ShardScenario.ready(
            ShardSettings.DEFAULTS,
            new TransactionHistory(CAPACITY, () -> WALL_MILLIS, new TransactionHistory.Listener() {
                @Override
                public void decided(Timeline timeline) {
                    decided.add(timeline.xid().seq() + " "
                            + timeline.cause()
                                    .map(AbortCause::kind)
                                    .map(Enum::name)
                                    .orElse("COMMITTED"));
                }
            }));

    @Test
    void commitHasATimeForEveryStep() {
        s.enlist(X, A1).after(1).enlist(X, B1).after(1).commit(1, X, Names.callCounts(A1, B1));
        s.after(1).vote(X, B1, Vote.YES).after(1).vote(X, A1, Vote.YES).after(1).applied();
        s.after(1).done(X, A1).after(1).done(X, A1).done(X, B1).after(1).applied();

        assertThat(steps(X))
                .containsExactly(
                        "0 ENLISTED a",
                        "1 ENLISTED b",
                        "2 COMMIT_REQUESTED",
                        "3 VOTED_YES b",
                        "4 VOTED_YES a",
                        "4 ALL_VOTED",
                        "5 COMMITTED",
                        "6 ACKNOWLEDGED a",
                        "7 ACKNOWLEDGED b",
                        "7 ENDED");
        assertThat(view(X).history().orElseThrow().owner()).isEqualTo("i-one");
        assertThat(decided).containsExactly("7 COMMITTED");
    }

    @Test
    void lateCommitRequestReceivesTheFirstCauseAlsoInALaterTerm() {
        s.enlist(X, A1).after(2).vote(X, A1, Vote.no("a constraint"));
        assertThat(s.core().transactionCount()).isZero();
        Answer first = new Answer.Aborted(AbortCause.of(AbortReason.VOTED_NO, A1, "a constraint"));

        assertThat(s.commit(1, X, Names.callCounts(A1)).answers()).containsExactly(first);
        assertThat(steps(X)).containsExactly("0 ENLISTED a", "2 VOTED_NO a", "2 ABORTED", "2 ENDED");
        assertThat(s.in(new Input.LeadershipLost())
                        .wins(TERM + 1)
                        .commit(2, X, Names.callCounts(A1))
                        .answers())
                .containsExactly(first);
        assertThat(decided).containsExactly("7 VOTED_NO");
    }

    @Test
    void endOfTheTermAbortsOnlyTransactionsWithoutARecord() {
        s.enlist(X, A1).deciding(Y, B1).in(new Input.LeadershipLost());

        assertThat(decided).containsExactly("7 LEADER_CHANGED");
        assertThat(xids(list(TransactionFilter.ALL).recent())).containsExactly(X);
    }

    @Test
    void commitsDoNotDisplaceAbortsAndBothAreBounded() {
        s.enlist(X, A1).vote(X, A1, Vote.no("kept"));
        for (int i = 0; i < CAPACITY + 5; i++) {
            s.ended(xid(TERM, 100 + i), A1);
        }
        assertThat(xids(list(TransactionFilter.ALL).recent()))
                .hasSize(1 + CAPACITY / 10)
                .contains(X);

        for (int i = 0; i < CAPACITY; i++) {
            s.rollback(i, xid(TERM, 200 + i));
        }
        assertThat(xids(list(TransactionFilter.ALL).recent()))
                .hasSize(CAPACITY + CAPACITY / 10)
                .doesNotContain(X);
        assertThat(view(X).cause()).isEmpty();
    }

    @Test
    void decisionOfAnEarlierLeaderKeepsItsAge() {
        s.applied(new LogRecord.CommitDecided(X, List.of(A1), WALL_MILLIS - 60_000));
        s.in(new Input.LeadershipLost()).wins(TERM + 1);

        assertThat(steps(X)).containsExactly("0 COMMITTED", "60000 TAKEN_OVER");
        assertThat(xids(list(filter("STUCK", "", "", 0, null)).open())).containsExactly(X);
        assertThat(decided).isEmpty();
    }

    @Test
    void requestIsRefusedIfTheTransactionHasChangedSinceItWasSeen() {
        String seen = s.enlist(X, A1).core().view(X, 0).orElseThrow().version();
        Request rollback = new Request.Rollback(X, AbortCause.of(AbortReason.ROLLED_BACK));
        RequestId id = new RequestId("test", 1);
        s.vote(X, A1, Vote.YES).in(new Input.RequestReceived(id, rollback, seen, Caller.ANONYMOUS, Optional.empty()));

        assertThat(s.answers())
                .singleElement()
                .isInstanceOfSatisfying(
                        Answer.Refused.class,
                        refused -> assertThat(refused.reason()).isEqualTo(Answer.Reason.NOT_APPLICABLE));
        assertThat(s.stateOf(X)).isEqualTo("ACTIVE");
        assertThat(s.in(new Input.RequestReceived(id, rollback, view(X).version(), Caller.ANONYMOUS, Optional.empty()))
                        .stateOf(X))
                .isEqualTo("ABORTING");
    }

    @Test
    void everyConditionOfTheFilterSelects() {
        TransactionId heuristic = xid(TERM, 9);
        TransactionId aborted = xid(TERM, 10);
        s.committing(X, A1)
                .committing(heuristic, B1)
                .report(heuristic, B1, BranchReport.NOTHING_FOUND)
                .applied()
                .applied();
        s.afterHeartbeats(6_000, Names.P1, Names.Q1, Names.I1).enlist(Y, B1).rollback(1, aborted);

        assertThat(xids(list(filter("ACTIVE", "", "", 0, null)).open())).containsExactly(Y);
        assertThat(xids(list(filter("STUCK", "", "", 0, null)).open())).containsExactly(X);
        assertThat(xids(list(filter("STUCK", "", "b", 0, null)).unsettled())).containsExactly(heuristic);
        assertThat(xids(list(filter("", "", "a", 0, null)).unsettled())).isEmpty();
        assertThat(xids(list(filter("", "one", "b", 0, null)).open())).containsExactly(Y);
        assertThat(xids(list(filter("", "two", "", 0, null)).open())).isEmpty();
        assertThat(xids(list(filter("", "", "", 5, null)).open())).containsExactly(X);
        assertThat(xids(list(filter("", "", "", 0, AbortReason.ROLLED_BACK)).recent()))
                .containsExactly(aborted);

        TransactionListing.Page first = s.core()
                .list(TransactionFilter.ALL, new Window(0, 1, false), s.nowNanos())
                .open();
        assertThat(first.leftOff()).isOne();
        assertThat(xids(s.core()
                        .list(TransactionFilter.ALL, new Window(1, 1, false), s.nowNanos())
                        .open()))
                .containsExactly(Y);
        assertThat(s.core().activity(s.nowNanos()).resources())
                .contains(new ShardActivity.Resource(
                        A1.resource(), 2, 1, 6_000_000_000L, Optional.of(new ShardActivity.Waiting(X, A1))));
    }

    private static TransactionFilter filter(
            String state,
            String owner,
            String resource,
            long seconds,
            @org.jspecify.annotations.Nullable AbortReason cause) {
        return new TransactionFilter(
                state,
                owner,
                resource.isEmpty() ? Optional.empty() : Optional.of(new ResourceName(resource)),
                seconds * 1_000_000_000L,
                Optional.ofNullable(cause),
                Optional.empty());
    }

    private TransactionListing list(TransactionFilter filter) {
        return s.core().list(filter, new Window(0, 100, true), s.nowNanos());
    }

    private static List<TransactionId> xids(TransactionListing.Page page) {
        return page.views().stream().map(TransactionView::xid).toList();
    }

    private TransactionView view(TransactionId xid) {
        return s.core().view(xid, s.nowNanos()).orElseThrow();
    }

    private List<String> steps(TransactionId xid) {
        return view(xid).history().orElseThrow().events().stream()
                .map(it -> it.offsetNanos() / 1_000_000 + " " + it.step()
                        + it.branch().map(b -> " " + b.resource()).orElse(""))
                .toList();
    }
}
