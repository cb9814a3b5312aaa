package dev.assent.it;

import static org.assertj.core.api.Assertions.assertThat;

import dev.assent.coordinator.admin.client.AdminChannels;
import dev.assent.proto.v1.BeginRequest;
import dev.assent.proto.v1.CoordinatorServiceGrpc;
import dev.assent.proto.v1.RollbackRequest;
import dev.assent.sdk.Assent;
import dev.assent.testkit.Await;
import dev.assent.testkit.ConsistencyChecker;
import dev.assent.testkit.ProcessCluster;
import io.grpc.StatusRuntimeException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests that a leader transfers leadership on a graceful stop, so that clients do not wait for an election timeout.
 * Compares the number of rejected begins after a stop and after a kill, which does not depend on the machine's speed.
 */
@Tag("full")
class GracefulStopTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(90);
    private static final int WRITERS = 2;
    private static final int TIMES_FEWER = 10;

    /** Long election timeouts, so that waiting for an election is clearly visible. */
    private static final List<String> SETTINGS = List.of(
            "raft:", "  election-timeout-min: 8s", "  election-timeout-max: 9s", "transactions:", "  timeout: 2s");

    @TempDir
    private Path directory = Path.of("");

    @Test
    void gracefulStopRejectsFarFewerBeginsThanAKill() throws Exception {
        try (ProcessCluster cluster = ProcessCluster.start(directory.resolve("cluster"), 3, 1, SETTINGS, List.of());
                LedgerPair pair = new SingleInstancePair(directory, cluster.addresses());
                Assent queryClient = Assent.connect(cluster.addresses());
                Writers writers = new Writers(pair, WRITERS, "w");
                BeginProber prober = new BeginProber(cluster)) {
            ConsistencyChecker checker = new ConsistencyChecker(pair.probes(), cluster::openTransactions);
            writers.awaitCommits(20, TIMEOUT);

            int stopped = leader(cluster);
            long atStop = prober.refusedWhile(
                    () -> cluster.process(stopped).terminate(TIMEOUT), () -> writers.awaitCommits(20, TIMEOUT));
            cluster.startNode(stopped, List.of());
            Await.that(
                    "the node responds again",
                    TIMEOUT,
                    () -> !cluster.shardsOf(stopped).isEmpty());

            int killed = leader(cluster);
            long atKill =
                    prober.refusedWhile(() -> cluster.process(killed).kill(), () -> writers.awaitCommits(20, TIMEOUT));
            cluster.startNode(killed, List.of());

            assertThat(atStop * TIMES_FEWER)
                    .as("begins rejected after a stop, times " + TIMES_FEWER + "; after a kill: " + atKill)
                    .isLessThan(atKill);
            prober.close();
            writers.stop();
            assertThat(checker.assertOutcomesMatch(writers.outcomes(), queryClient))
                    .allMatch(
                            reported -> reported.isCommitted() || reported.isRetryable(), "is committed or retryable");
            checker.assertCleanedUp();
        }
    }

    private static int leader(ProcessCluster cluster) {
        return Await.value("a leader", TIMEOUT, () -> cluster.leaderOf(0));
    }

    /** Repeatedly asks all nodes to begin a transaction, and counts the rounds in which none does. */
    private static final class BeginProber implements AutoCloseable {
        private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(5);

        private final AdminChannels channels = new AdminChannels(Duration.ofSeconds(5));
        private final List<String> addresses;
        private final AtomicLong begun = new AtomicLong();
        private final AtomicLong refused = new AtomicLong();
        private final CompletableFuture<Void> probing;
        private volatile boolean isClosed;

        BeginProber(ProcessCluster cluster) {
            addresses = List.of(cluster.addresses().split(",", -1));
            probing = CompletableFuture.runAsync(this::probeUntilClosed);
        }

        private void probeUntilClosed() {
            while (!isClosed) {
                (addresses.stream().anyMatch(this::begins) ? begun : refused).incrementAndGet();
                LockSupport.parkNanos(PAUSE_NANOS);
            }
        }

        private boolean begins(String address) {
            try {
                var node = CoordinatorServiceGrpc.newBlockingStub(channels.channel(address))
                        .withDeadlineAfter(1, TimeUnit.SECONDS);
                String xid = node.begin(BeginRequest.getDefaultInstance()).getXid();
                // The drain would wait for an open transaction.
                var unused =
                        node.rollback(RollbackRequest.newBuilder().setXid(xid).build());
                return true;
            } catch (StatusRuntimeException refusal) {
                return false;
            }
        }

        /**
         * Counts the rejections from just before the event until recovery has been observed and begins succeed again.
         */
        long refusedWhile(Runnable event, Runnable awaitRecovery) {
            Await.that("a begin succeeds", TIMEOUT, () -> begun.get() > 0);
            long refusedBefore = refused.get();
            event.run();
            awaitRecovery.run();
            long enough = begun.get() + 5;
            Await.that("begins succeed again", TIMEOUT, () -> begun.get() >= enough);
            return refused.get() - refusedBefore;
        }

        @Override
        public void close() {
            isClosed = true;
            probing.join();
            channels.close();
        }
    }
}
