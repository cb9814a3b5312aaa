package dev.assent.coordinator.session;

import dev.assent.api.InstanceId;
import dev.assent.api.TransactionId;
import dev.assent.proto.v1.Frame;
import dev.assent.proto.v1.Timings;
import dev.assent.proto.wire.MessageWriter;
import dev.assent.protocol.coordinator.Timeline;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Sends the duration of a commit's phases to an initiator that traces the commit. Thread-safe and non-blocking. */
final class TimingReports {

    /** A request for a transaction that is never decided here stays. At this size, all requests are dropped. */
    private static final int MAX_REQUESTS = 10_000;

    private final Function<String, @Nullable InstanceStream> streams;
    private final Map<TransactionId, InstanceId> requests = new ConcurrentHashMap<>();

    /** @param streams returns the stream of an instance ID */
    TimingReports(Function<String, @Nullable InstanceStream> streams) {
        this.streams = streams;
    }

    void request(InstanceId from, TransactionId xid) {
        if (requests.size() >= MAX_REQUESTS) {
            requests.clear();
        }
        requests.putIfAbsent(xid, from);
    }

    /** Sends the report if one was requested. It precedes the result, which the shard sends at the end of its turn. */
    void decided(Timeline timeline) {
        InstanceId to = requests.isEmpty() ? null : requests.remove(timeline.xid());
        InstanceStream stream = to == null ? null : streams.apply(to.incarnation());
        if (stream == null || timeline.commitRequestedNanos() == Timeline.NEVER) {
            return;
        }
        long votedNanos = timeline.votedNanos() == Timeline.NEVER ? timeline.decidedNanos() : timeline.votedNanos();
        TransactionId xid = timeline.xid();
        MessageWriter writer = new MessageWriter();
        writer.begin(Frame.Kind.TIMINGS)
                .shard(xid.shard())
                .term(xid.term())
                .seq(xid.seq())
                .timings(Timings.newBuilder()
                        .setVoteMicros(TimeUnit.NANOSECONDS.toMicros(votedNanos - timeline.commitRequestedNanos()))
                        .setLogMicros(TimeUnit.NANOSECONDS.toMicros(timeline.decidedNanos() - votedNanos))
                        .build())
                .end();
        stream.send(Objects.requireNonNull(writer.poll()));
    }
}
