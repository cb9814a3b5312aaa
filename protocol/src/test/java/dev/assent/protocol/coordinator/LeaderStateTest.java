package dev.assent.protocol.coordinator;

import static org.assertj.core.api.Assertions.assertThat;

import dev.assent.api.TransactionId;
import dev.assent.protocol.access.Identity;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/** Tests what a leader retains of ended transactions. */
class LeaderStateTest {
    private static final ShardSettings SETTINGS = ShardSettings.DEFAULTS;

    /**
     * Each timer takes about 70 bytes. Kept until the longest timeout, they would fill the heap even with no open
     * transaction.
     */
    @Test
    void timerOfAnEndedTransactionExpiresWithinSeconds() {
        TimerWheel<TimerKey> timers = new TimerWheel<>();
        LeaderState leader = new LeaderState(ShardScenario.TERM, SETTINGS, new ReplicatedState(), timers, 0);
        ShardIdentity identity = new ShardIdentity(Names.CLUSTER, Names.SHARD, new NodeId("n1"), 1);
        TransactionId over = leader.openOwn(
                identity,
                Identity.ANONYMOUS,
                SETTINGS.timeoutCapNanos(),
                new TransactionStepContext(
                        SETTINGS,
                        new ReplicatedState(),
                        new InstanceRegistry(1),
                        TransactionHistory.NONE,
                        ShardScenario.TERM,
                        true,
                        0));
        leader.transactions().remove(over);

        assertThat(timers.expire(Duration.ofSeconds(5).toNanos())).containsExactly(new TimerKey.TransactionTimer(over));
    }
}
