package dev.assent.protocol.initiator;

import static dev.assent.protocol.initiator.InitiatorScenario.CLUSTER;
import static dev.assent.protocol.initiator.InitiatorScenario.TERM;
import static dev.assent.protocol.initiator.InitiatorScenario.xid;
import static org.assertj.core.api.Assertions.assertThat;

import dev.assent.api.TransactionId;
import dev.assent.protocol.initiator.InitiatorEffect.Begun;
import dev.assent.protocol.initiator.InitiatorEffect.SendNotice;
import dev.assent.protocol.initiator.InitiatorInput.BeginRequested;
import dev.assent.protocol.initiator.InitiatorInput.LeaderReady;
import dev.assent.protocol.rpc.Command;
import dev.assent.protocol.rpc.Notice;
import org.junit.jupiter.api.Test;

class InitiatorDrainTest {
    private static final long SECOND = 1_000_000_000L;

    private static InitiatorInput step(long step, boolean isPaused) {
        return new InitiatorInput.DrainAnnounced(0, new Command.Draining(TERM, step, isPaused));
    }

    private static InitiatorEffect report(long step, boolean isBlocked) {
        return new SendNotice(0, new Notice.DrainReported(TERM, step, isBlocked));
    }

    @Test
    void withOneShardCallersWaitForTheNextLeaderAndNestedOnesDoNot() {
        InitiatorScenario s = new InitiatorScenario().worked();
        assertThat(s.in(step(1, true)).last()).isEmpty();
        assertThat(s.begins(2).last()).isEmpty();
        assertThat(s.in(new BeginRequested(3, 30 * SECOND, SECOND, true)).last())
                .containsExactly(new Begun(3, xid(1)));
        assertThat(s.commits(1).last()).hasSize(1);

        assertThat(s.commits(0).last()).hasSize(2).endsWith(report(1, false));
        assertThat(s.in(step(1, true)).last()).containsExactly(report(1, false));
        assertThat(s.in(new LeaderReady(0, TERM)).last()).noneMatch(Begun.class::isInstance);

        s.in(new LeaderReady(0, TERM + 1)).leased(0, TERM + 1, 0);
        assertThat(s.last()).containsExactly(new Begun(2, new TransactionId(CLUSTER, 0, TERM + 1, 0)));
        s.assertTranscript("drain-one-shard");
    }

    @Test
    void withTwoShardsCallersUseTheOther() {
        InitiatorScenario s = new InitiatorScenario().ended().in(new LeaderReady(1, TERM));
        assertThat(s.in(step(1, true)).last()).containsExactly(report(1, false));
        assertThat(s.in(new BeginRequested(2, 30 * SECOND, SECOND, true)).last())
                .isEmpty();

        assertThat(s.leased(1, TERM, 0).last()).containsExactly(new Begun(2, new TransactionId(CLUSTER, 1, TERM, 0)));
        assertThat(s.begins(3).last()).containsExactly(new Begun(3, new TransactionId(CLUSTER, 1, TERM, 1)));
        s.assertTranscript("drain-two-shards");
    }

    @Test
    void callerThatWaitsTooLongMakesTheLeaderResume() {
        InitiatorScenario s = new InitiatorScenario().worked().in(step(1, true)).begins(2);
        assertThat(s.until(1_000).last()).containsExactly(report(1, true));

        assertThat(s.in(step(2, false)).last()).containsExactly(new Begun(2, xid(1)));
        assertThat(s.in(step(1, true)).begins(3).last()).containsExactly(new Begun(3, xid(2)));
        s.assertTranscript("drain-blocked");
    }
}
