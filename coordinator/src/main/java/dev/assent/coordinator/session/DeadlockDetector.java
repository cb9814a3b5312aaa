package dev.assent.coordinator.session;

import dev.assent.api.InstanceId;
import dev.assent.proto.wire.MessageWriter;
import dev.assent.protocol.deadlock.DeadlockMessage;
import dev.assent.protocol.deadlock.WaitGraph;
import dev.assent.protocol.deadlock.WaitReport;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Drives the {@link WaitGraph} of the whole cluster while this node leads shard 0. Runs on the session timer, so no
 * shard waits for it. Thread-safe.
 */
final class DeadlockDetector {

    /** The shard whose leader receives the wait reports. */
    static final int SHARD = 0;

    /** The time between calls of {@link #detect}. */
    static final long INTERVAL_MILLIS = 50;

    private static final Logger LOG = LoggerFactory.getLogger(DeadlockDetector.class);
    private static final long LOG_INTERVAL_NANOS = 1_000_000_000;

    private final Function<String, @Nullable InstanceStream> streams;
    private final LongAdder victims = new LongAdder();

    /** Null unless this node leads. Guarded by this. */
    private @Nullable WaitGraph graph;

    /** Used only by the timer. */
    private @Nullable Long loggedNanos;

    /** @param streams returns the stream of an instance ID */
    DeadlockDetector(Function<String, @Nullable InstanceStream> streams) {
        this.streams = streams;
    }

    synchronized void lead(long term) {
        graph = new WaitGraph(term << Integer.SIZE);
    }

    synchronized void stop() {
        graph = null;
    }

    /** Stores a report about a resource that the instance serves. */
    synchronized void report(String identity, InstanceId from, WaitReport report, long nowNanos) {
        if (graph != null) {
            graph.report(identity, from, report, nowNanos);
        }
    }

    /** Evaluates the new reports, and sends the resulting requests and victims. */
    void detect(long nowNanos) {
        List<WaitGraph.Send> sends;
        synchronized (this) {
            sends = graph == null ? List.of() : graph.detect(nowNanos);
        }
        for (WaitGraph.Send send : sends) {
            if (send.message() instanceof DeadlockMessage.Victim victim) {
                record(victim, nowNanos);
            }
            InstanceStream stream = streams.apply(send.to().incarnation());
            if (stream != null) {
                MessageWriter writer = new MessageWriter();
                DeadlockCodec.write(writer, send.message());
                stream.send(Objects.requireNonNull(writer.poll()));
            }
        }
    }

    private void record(DeadlockMessage.Victim victim, long nowNanos) {
        victims.increment();
        if (loggedNanos == null || nowNanos - loggedNanos >= LOG_INTERVAL_NANOS) {
            loggedNanos = nowNanos;
            LOG.info(
                    "Chose a deadlock victim: xid={}, branch={}, cycle={}",
                    victim.xid(),
                    victim.branch(),
                    victim.cycle());
        }
    }

    long victimCount() {
        return victims.sum();
    }
}
