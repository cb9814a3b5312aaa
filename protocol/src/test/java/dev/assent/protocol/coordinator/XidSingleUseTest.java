package dev.assent.protocol.coordinator;

import static dev.assent.protocol.coordinator.Names.A1;
import static dev.assent.protocol.coordinator.Names.A2;
import static dev.assent.protocol.coordinator.Names.B1;
import static dev.assent.protocol.coordinator.Names.I1;
import static dev.assent.protocol.coordinator.Names.P1;
import static dev.assent.protocol.coordinator.Names.P2;
import static dev.assent.protocol.coordinator.Names.xid;
import static org.assertj.core.api.Assertions.assertThat;

import dev.assent.api.TransactionId;
import dev.assent.protocol.Vote;
import dev.assent.protocol.rpc.Answer;
import dev.assent.protocol.rpc.Command;
import dev.assent.protocol.rpc.IdRange;
import dev.assent.protocol.rpc.Notice;
import dev.assent.protocol.rpc.Request;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Tests that an xid is opened by the first message about it, is used once, and can never be reopened. */
class XidSingleUseTest {
    private static final long TERM = ShardScenario.TERM;
    private static final TransactionId X = xid(TERM, 7);
    private static final IdRange LEASED = new IdRange(TERM, 0);

    /** A duplicate begin must not restart a transaction that has ended in the meantime. */
    @Test
    void repeatedBeginIsAcknowledgedWhileActiveAndRefusedAfterwards() {
        ShardScenario s = ShardScenario.ready().begin(1, X).begin(2, X);
        assertThat(s.answers()).hasOnlyElementsOfType(Answer.Begun.class);
        s.commit(3, X, Names.callCounts()).begin(4, X).applied().begin(5, X);
        assertThat(s.answers()).hasOnlyElementsOfType(Answer.Refused.class);
        s.assertTranscript();
    }

    /** A late enlistment after the abort would revive the transaction for one branch alone. */
    @Test
    void lateEnlistmentAfterTheAbortIsRefused_F01() {
        ShardScenario s = ShardScenario.ready().enlist(X, A1).rollback(1, X).done(X, A1);
        s.enlist(X, A1);
        assertThat(s.commands()).containsExactly(new Command.EnlistRefused(X, A1, Command.Refusal.ABORTED));
        s.assertTranscript();
    }

    @Test
    void lateEnlistmentAfterTheEndIsRefused() {
        ShardScenario s = ShardScenario.ready().ended(X, A1).clearTranscript().enlist(X, A1);
        assertThat(s.commands()).containsExactly(new Command.EnlistRefused(X, A1, Command.Refusal.CLOSED));
        s.assertTranscript();
    }

    /** The answer to a query must stay true, so the xid can never be used afterwards. */
    @Test
    void outcomeQueryClosesAnUnopenedXid() {
        ShardScenario s = ShardScenario.ready().outcome(1, X).enlist(X, A1).commit(2, X, Names.callCounts(A1));
        assertThat(s.answers()).hasOnlyElementsOfType(Answer.Aborted.class);
        s.assertTranscript();
    }

    /** After a branch has received ABORT, a delayed enlistment must not open its transaction. */
    @Test
    void voteDecisionQueryAndRowQueryCloseAnUnopenedXid() {
        ShardScenario s = ShardScenario.ready().queryDecision(X, A1).enlist(X, A1);
        assertThat(s.commands()).containsExactly(new Command.EnlistRefused(X, A1, Command.Refusal.ABORTED));
        TransactionId voted = xid(TERM, 8);
        s.vote(voted, A1, Vote.YES).enlist(voted, A1);
        assertThat(s.commands()).containsExactly(new Command.EnlistRefused(voted, A1, Command.Refusal.ABORTED));
        TransactionId queried = xid(TERM, 9);
        s.queryRow(queried, A1).begin(1, queried);
        assertThat(s.answers()).hasOnlyElementsOfType(Answer.Refused.class);
        s.assertTranscript();
    }

    /** The unopened xids of a returned range are closed, even if a message about one is still in flight. */
    @Test
    void returnedLeaseClosesOnlyUnopenedXids() {
        ShardScenario s = ShardScenario.ready().enlist(X, A1);
        s.receive(P1, new Notice.IdRangeReturned(LEASED)).begin(1, xid(TERM, 8));
        assertThat(s.answers()).as("p1 does not hold the lease").hasOnlyElementsOfType(Answer.Begun.class);
        s.receive(I1, new Notice.IdRangeReturned(LEASED)).begin(2, xid(TERM, 9)).enlist(X, A1);
        assertThat(s.commands()).containsExactly(new Command.EnlistAcknowledged(X, A1));
        s.assertTranscript();
    }

    /** A lease that is not returned expires by the leader's clock. */
    @Test
    void leaseEndsByTheLeadersClock() {
        ShardScenario s = ShardScenario.ready().afterHeartbeats(600_000, I1, P1).clearTranscript();
        s.begin(1, xid(TERM, 9));
        assertThat(s.answers()).hasOnlyElementsOfType(Answer.Refused.class);
        s.assertTranscript();
    }

    /** A partitioned instance is alive and does not know that it was considered dead, so it keeps using its IDs. */
    @Test
    void silenceKeepsTheLease() {
        ShardScenario s = ShardScenario.ready().afterHeartbeats(11_000, P1).clearTranscript();
        s.begin(1, xid(TERM, 9));
        assertThat(s.answers()).hasOnlyElementsOfType(Answer.Begun.class);
        s.assertTranscript();
    }

    @Test
    void newIncarnationEndsTheLease() {
        ShardScenario s = ShardScenario.ready().in(new Input.SessionClosed(I1, false));
        s.opened(Names.instance("i9"), "i-one").begin(1, xid(TERM, 9));
        assertThat(s.answers()).hasOnlyElementsOfType(Answer.Refused.class);
        s.assertTranscript();
    }

    /**
     * If two processes share a name by mistake, each connect of one would otherwise abort all transactions of the
     * other.
     */
    @Test
    void duplicateNameDoesNotEndTheLeaseOfAConnectedInstance() {
        ShardScenario s = ShardScenario.ready();
        s.opened(Names.instance("i9"), "i-one").begin(1, xid(TERM, 9));
        assertThat(s.answers()).hasOnlyElementsOfType(Answer.Begun.class);
        s.assertTranscript();
    }

    /** A broken stream does not make an instance lost. It may reconnect shortly and keep using its range. */
    @Test
    void brokenStreamKeepsTheLease() {
        ShardScenario s =
                ShardScenario.ready().in(new Input.SessionClosed(I1, false)).begin(1, xid(TERM, 9));
        assertThat(s.answers()).hasOnlyElementsOfType(Answer.Begun.class);
        s.assertTranscript();
    }

    @Test
    void gracefulDisconnectEndsTheLease() {
        ShardScenario s =
                ShardScenario.ready().in(new Input.SessionClosed(I1, true)).begin(1, xid(TERM, 9));
        assertThat(s.answers()).hasOnlyElementsOfType(Answer.Refused.class);
        s.assertTranscript();
    }

    /** Ranges never overlap, including the leader's own. */
    @Test
    void leaderTakesItsOwnXidsFromItsOwnRange() {
        ShardScenario s = ShardScenario.ready().request(1, new Request.Begin(Optional.empty(), 0));
        assertThat(s.answers())
                .containsExactly(new Answer.Begun(
                        xid(TERM, IdRange.SIZE), Duration.ofSeconds(30).toNanos()));
        // A client guesses the next xid. It is opened only once, so the leader skips it.
        s.enlist(xid(TERM, IdRange.SIZE + 1), A1).request(2, new Request.Begin(Optional.empty(), 0));
        assertThat(s.text()).contains("Begun x5.1026");
        s.receive(P1, new Notice.IdRangeRequested());
        assertThat(s.commands())
                .containsExactly(new Command.Lease(
                        new IdRange(TERM, 2), Duration.ofMinutes(10).toNanos()));
        s.assertTranscript();
    }

    /** A full shard refuses to begin a transaction, and permanently refuses an enlistment that would open one. */
    @Test
    void fullShardRefuses() {
        ShardSettings d = ShardSettings.DEFAULTS;
        ShardScenario s = ShardScenario.ready(new ShardSettings(
                d.timeoutNanos(),
                d.timeoutCapNanos(),
                d.prepareTimeoutNanos(),
                d.applyWaitNanos(),
                d.sessionLeaseNanos(),
                d.leaseNanos(),
                d.retryNanos(),
                d.abortResendNanos(),
                d.outcomeMemoryBytes(),
                d.outcomeRetentionNanos(),
                d.forgetEveryNanos(),
                1,
                d.maxTransactionBytes()));
        s.begin(1, X).begin(2, xid(TERM, 8)).request(3, new Request.Begin(Optional.empty(), 0));
        s.enlist(xid(TERM, 9), A1).rollback(4, X).begin(5, xid(TERM, 8)).begin(6, xid(TERM, 9));
        s.assertTranscript();
    }

    /** Transactions with many branches reach the memory limit long before the transaction count limit. */
    @Test
    void shardWhoseMemoryIsFullRefusesTransactionsAndBranches() {
        long most = 2 * MemoryAccounting.TRANSACTION_BYTES + 8 * MemoryAccounting.BRANCH_BYTES;
        ShardScenario s =
                ShardScenario.ready(ShardScenario.withTransactionBytes(most)).allowingSecondInstance(P1, P2);
        s.enlist(X, A1).enlist(X, B1).enlist(xid(TERM, 8), B1);
        for (int n = 0; n < 9; n++) {
            s.enlist(X, Names.branch("a", n % 2 == 0 ? P1 : P2, 100 + n));
        }
        s.enlist(xid(TERM, 8), A2).enlist(X, A1).begin(1, xid(TERM, 9)).enlist(xid(TERM, 10), A1);
        s.rollback(2, X).done(X, A1);
        s.assertTranscript();
    }

    /**
     * The quota covers an instance's own transactions and its branches in others, so that it leaves room for the rest.
     */
    @Test
    void oneInstanceTakesHalfOfTheMemoryAtMost() {
        long most = 8 * MemoryAccounting.TRANSACTION_BYTES;
        ShardScenario s =
                ShardScenario.ready(ShardScenario.withTransactionBytes(most)).allowingSecondInstance(P1, P2);
        for (int n = 0; n < 5; n++) {
            s.begin(n, xid(TERM, n));
        }
        s.request(5, new Request.Begin(Optional.empty(), 0))
                .rollback(6, xid(TERM, 0))
                .begin(7, xid(TERM, 6));
        s.assertTranscript();
    }

    /** An instance that requests leases endlessly is faulty and must not fill the leader's memory. */
    @Test
    void leasesOfAnInstanceAreBounded() {
        ShardScenario s = ShardScenario.ready();
        for (int n = 1; n < 64; n++) {
            s.receive(I1, new Notice.IdRangeRequested());
        }
        assertThat(s.receive(I1, new Notice.IdRangeRequested()).last()).isEqualTo(List.of());
    }
}
