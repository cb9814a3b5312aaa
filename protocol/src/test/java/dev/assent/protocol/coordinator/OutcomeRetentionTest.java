package dev.assent.protocol.coordinator;

import static dev.assent.protocol.coordinator.Names.A1;
import static dev.assent.protocol.coordinator.Names.I1;
import static dev.assent.protocol.coordinator.Names.P1;
import static dev.assent.protocol.coordinator.Names.xid;
import static org.assertj.core.api.Assertions.assertThat;

import dev.assent.api.TransactionId;
import dev.assent.protocol.coordinator.LogRecord.CommitDecided;
import dev.assent.protocol.coordinator.LogRecord.Ended;
import dev.assent.protocol.coordinator.LogRecord.Forgotten;
import dev.assent.protocol.coordinator.LogRecord.LeaderStarted;
import dev.assent.protocol.rpc.Answer;
import dev.assent.protocol.rpc.IdRange;
import dev.assent.protocol.rpc.Notice;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests which outcomes are forgotten, and when. An outcome that may still be needed is never forgotten. */
class OutcomeRetentionTest {
    private static final long TERM = ShardScenario.TERM;
    private static final long RETENTION_MILLIS = 60_000;

    private static ShardSettings settings() {
        ShardSettings d = ShardSettings.DEFAULTS;
        return new ShardSettings(
                d.timeoutNanos(),
                d.timeoutCapNanos(),
                d.prepareTimeoutNanos(),
                d.applyWaitNanos(),
                d.sessionLeaseNanos(),
                d.leaseNanos(),
                d.retryNanos(),
                d.abortResendNanos(),
                0,
                RETENTION_MILLIS * 1_000_000,
                d.forgetEveryNanos(),
                d.maxTransactions(),
                d.maxTransactionBytes());
    }

    /** Creates a leader of term 5 with two ended ranges of term 4, and an unended decision in a third. */
    private static ShardScenario withHistory() {
        ShardScenario s = ShardScenario.follower(settings()).sessions().entryTerm(TERM - 1);
        for (long block = 0; block < 3; block++) {
            s.applied(new CommitDecided(xid(TERM - 1, block * IdRange.SIZE), List.of(A1), 0));
            s.applied(new Ended(xid(TERM - 1, block * IdRange.SIZE)));
        }
        s.applied(new CommitDecided(xid(TERM - 1, 2 * IdRange.SIZE + 1), List.of(A1), 0));
        return s.wins(TERM).clearTranscript();
    }

    /** Transactions of earlier terms count as ended when the leader becomes ready. */
    @Test
    void oldRangesAreForgottenAfterTheRetentionUnlessADecisionIsOpen() {
        ShardScenario s = withHistory().afterHeartbeats(50_000, P1, I1);
        assertThat(s.text()).doesNotContain("Forgotten");
        s.afterHeartbeats(20_000, P1, I1);
        assertThat(s.text())
                .contains("Append Forgotten range4/0")
                .contains("Append Forgotten range4/1")
                .doesNotContain("range4/2");
        s.applied();
        assertThat(s.state().isForgotten(xid(TERM - 1, 5))).isTrue();
        assertThat(s.state().isForgotten(xid(TERM - 1, IdRange.SIZE))).isTrue();
        assertThat(s.state().isForgotten(xid(TERM - 1, 2 * IdRange.SIZE))).isFalse();
    }

    /** An xid that may still be opened needs its range. EXPIRED would leave its branches to an operator. */
    @Test
    void rangeInUseIsNotForgotten() {
        ShardScenario s =
                ShardScenario.ready(settings()).ended(xid(TERM, 7), A1).clearTranscript();
        s.afterHeartbeats(100_000, P1, I1);
        assertThat(s.text()).doesNotContain("Forgotten");
        s.receive(I1, new Notice.IdRangeReturned(new IdRange(TERM, 0))).afterHeartbeats(10_000, P1, I1);
        assertThat(s.text()).contains("Append Forgotten range5/0");
    }

    @Test
    void rangeOfAnActiveTransactionIsNotForgotten() {
        ShardScenario s = ShardScenario.ready(settings()).ended(xid(TERM, 7), A1);
        s.receive(P1, new Notice.Enlist(xid(TERM, 8), A1, 500_000_000_000L));
        s.receive(I1, new Notice.IdRangeReturned(new IdRange(TERM, 0))).clearTranscript();
        s.afterHeartbeats(100_000, P1, I1);
        assertThat(s.text()).doesNotContain("Forgotten");
    }

    /** Retention counts from the end of a transaction, not from its begin. */
    @Test
    void longTransactionGetsTheFullRetention_F38() {
        TransactionId slow = xid(TERM, 8);
        ShardScenario s = ShardScenario.ready(settings());
        s.receive(P1, new Notice.Enlist(slow, A1, 500_000_000_000L));
        s.receive(I1, new Notice.IdRangeReturned(new IdRange(TERM, 0)));
        s.afterHeartbeats(100_000, P1, I1).ended(slow, A1);
        s.afterHeartbeats(RETENTION_MILLIS - 1_000, P1, I1).applied().outcome(1, slow);
        assertThat(s.answers()).containsExactly(new Answer.Committed(List.of()));
        s.afterHeartbeats(20_000, P1, I1).applied().outcome(2, slow);
        assertThat(s.answers()).containsExactly(new Answer.OutcomeExpired());
    }

    /** A deposed leader whose replica is ahead sees its successor's ranges, but not which are in use. */
    @Test
    void deposedLeaderForgetsNothingOfALaterTerm() {
        ShardScenario s = ShardScenario.ready(settings()).entryTerm(TERM + 1);
        s.appliedSilently(new LeaderStarted(new NodeId("n2"), 9));
        s.appliedSilently(new CommitDecided(xid(TERM + 1, 1), List.of(A1), 0));
        s.appliedSilently(new Ended(xid(TERM + 1, 1)));
        s.clearTranscript().afterHeartbeats(100_000, P1, I1);
        assertThat(s.text()).doesNotContain("Forgotten");
    }

    /** A Forgotten record written before a decision in that range must not remove the decision. */
    @Test
    void rangeWithAnOpenDecisionCannotBeForgotten() {
        ShardScenario s = withHistory();
        s.applied(new Forgotten(new IdRange(TERM - 1, 2)));
        assertThat(s.state().isForgotten(xid(TERM - 1, 2 * IdRange.SIZE))).isFalse();
    }

    /** A range without a commit is not stored, and its branches receive a presumed ABORT. */
    @Test
    void rangeWithoutACommitIsNeverForgotten() {
        ShardScenario s = withHistory();
        s.applied(new Forgotten(new IdRange(TERM - 1, 9)));
        assertThat(s.state().snapshot().forgotten()).isEmpty();
        assertThat(s.stateOf(xid(TERM - 1, 9 * IdRange.SIZE))).isEqualTo("ABORTED");
    }
}
