package dev.assent.protocol.coordinator;

import static dev.assent.protocol.coordinator.Names.I1;
import static dev.assent.protocol.coordinator.Names.P1;
import static dev.assent.protocol.coordinator.Names.P2;
import static dev.assent.protocol.coordinator.Names.Q1;
import static dev.assent.protocol.coordinator.ShardScenario.TERM;
import static org.assertj.core.api.Assertions.assertThat;

import dev.assent.api.BranchId;
import dev.assent.api.ResourceName;
import dev.assent.api.TransactionId;
import dev.assent.protocol.Vote;
import dev.assent.protocol.rpc.Answer;
import dev.assent.protocol.rpc.Command;
import dev.assent.protocol.rpc.Notice;
import dev.assent.protocol.rpc.Request;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class ShardDrainTest {
    private static final TransactionId XID = new TransactionId(Names.CLUSTER, Names.SHARD, TERM, 0);
    private static final BranchId BRANCH = new BranchId(new ResourceName("a"), P1, 1);
    private static final Input DRAIN = new Input.DrainRequested(TimeUnit.SECONDS.toNanos(8));
    private static final Request UNARY_BEGIN = new Request.Begin(Optional.empty(), 0);

    private static Notice drained(long step) {
        return new Notice.DrainReported(TERM, step, false);
    }

    private static Notice blocked(long step) {
        return new Notice.DrainReported(TERM, step, true);
    }

    private static void assertNotDrained(ShardScenario s) {
        assertThat(s.text()).doesNotContain("out Drained");
    }

    @Test
    void drainWaitsForLeaseHoldersAndForUndecidedTransactions() {
        ShardScenario s = ShardScenario.ready().in(DRAIN).after(600);
        assertNotDrained(s);
        s.preparing(XID, BRANCH).receive(I1, drained(1)).after(100);
        s.vote(XID, BRANCH, Vote.YES).after(100);
        assertNotDrained(s);

        s.applied().after(20);

        assertThat(s.last()).containsExactly(Effect.Drained.EMPTY);
        assertThat(s.stateOf(XID)).isEqualTo("COMMITTING");
        s.assertTranscript();
    }

    @Test
    void blockedCallerResumesTheShardExceptBeforeTheTimeout() {
        ShardScenario s = ShardScenario.ready().enlist(XID, BRANCH).in(DRAIN);
        assertThat(s.receive(I1, blocked(1)).commands()).containsExactly(new Command.Draining(TERM, 2, false));
        assertThat(s.request(1, UNARY_BEGIN).answers()).hasOnlyElementsOfType(Answer.Begun.class);
        s.afterHeartbeats(3_000, I1, P1, P2, Q1);
        assertThat(s.receive(I1, drained(1)).commands()).containsExactly(new Command.Draining(TERM, 3, true));

        s.afterHeartbeats(3_000, I1, P1, P2, Q1);
        assertThat(s.receive(I1, blocked(3)).commands()).isEmpty();
        s.afterHeartbeats(2_000, I1, P1, P2, Q1);

        assertThat(s.last()).containsExactly(new Effect.Drained(2, List.of(I1)));
        s.assertTranscript();
    }

    @Test
    void pauseRefusesUnaryBeginsAndPrecedesNewLeasesUntilItIsCanceled() {
        ShardScenario s = ShardScenario.ready().in(DRAIN).request(1, UNARY_BEGIN);
        assertThat(((Answer.Refused) s.answers().get(0)).reason()).isEqualTo(Answer.Reason.DRAINING);
        assertThat(s.receive(P1, new Notice.IdRangeRequested()).commands())
                .startsWith(new Command.Draining(TERM, 1, true))
                .hasSize(2);
        s.receive(I1, drained(1)).after(100);
        assertNotDrained(s);
        s.in(new Input.SessionClosed(P1, false)).after(20);
        assertThat(s.last()).containsExactly(Effect.Drained.EMPTY);

        s.in(new Input.DrainCanceled());

        assertThat(s.opened(P1, "p-one", "a").commands()).containsExactly(new Command.Draining(TERM, 2, false));
        assertThat(s.request(2, UNARY_BEGIN).answers()).hasOnlyElementsOfType(Answer.Begun.class);
        s.assertTranscript();
    }

    @Test
    void drainEndsWithTheLeadership() {
        ShardScenario s = ShardScenario.ready().in(DRAIN).in(new Input.LeadershipLost());
        assertThat(s.last()).containsExactly(Effect.Drained.EMPTY);
        assertThat(s.in(DRAIN).last()).containsExactly(Effect.Drained.EMPTY);
    }
}
