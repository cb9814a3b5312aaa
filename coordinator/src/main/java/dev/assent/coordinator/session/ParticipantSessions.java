package dev.assent.coordinator.session;

import dev.assent.coordinator.shard.CommandSender;
import dev.assent.coordinator.shard.ShardInbox;
import dev.assent.proto.v1.InstanceActivity;
import dev.assent.proto.wire.ConnectMethod;
import dev.assent.proto.wire.MessageBytes;
import dev.assent.protocol.coordinator.NodeId;
import dev.assent.protocol.coordinator.Timeline;
import io.grpc.BindableService;
import io.grpc.ServerServiceDefinition;
import io.grpc.Status.Code;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.LongAdder;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Manages the streams of all participant instances connected to this node. Inbound frames go to the shards' inboxes,
 * and shards send through {@link #commandSender}. Thread-safe and non-blocking.
 *
 * <p>The gRPC server may use a direct executor and should limit messages to 4 MiB. It must permit the keep-alive pings
 * that participants send every 10 s.
 */
public final class ParticipantSessions implements BindableService, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(ParticipantSessions.class);

    private final SessionContext context;
    private final ScheduledExecutorService timer;
    private final int maxStreams;
    private final AtomicInteger streams = new AtomicInteger();
    private volatile boolean isClosed;

    /**
     * @param inboxes the inboxes of this node's shards
     * @param budget the node's memory budget
     */
    public ParticipantSessions(
            WelcomeInfo membership, List<? extends ShardInbox> inboxes, StreamLimits limits, MemoryBudget budget) {
        SortedMap<Integer, ShardInbox> byShard = new TreeMap<>();
        for (ShardInbox inbox : inboxes) {
            if (inbox.shard() < 0 || inbox.shard() >= membership.shards() || byShard.containsKey(inbox.shard())) {
                throw new IllegalArgumentException("shard " + inbox.shard() + " is out of range or duplicated");
            }
            byShard.put(inbox.shard(), inbox);
        }
        this.context = new SessionContext(
                membership,
                limits,
                budget,
                byShard,
                new SessionTable(List.copyOf(byShard.values())),
                ConcurrentHashMap.newKeySet(),
                new LongAdder(),
                new LongAdder(),
                System::nanoTime);
        this.maxStreams = budget.maxAccounts();
        this.timer = Executors.newSingleThreadScheduledExecutor(task -> {
            Thread thread = new Thread(task, "assent-sessions");
            thread.setDaemon(true);
            return thread;
        });
        long everyMillis = Math.max(1, Math.min(1000, membership.sessionLease().toMillis() / 4));
        Future<?> unused = timer.scheduleWithFixedDelay(this::check, everyMillis, everyMillis, TimeUnit.MILLISECONDS);
        Future<?> unusedToo = timer.scheduleWithFixedDelay(
                this::detectDeadlocks, 0, DeadlockDetector.INTERVAL_MILLIS, TimeUnit.MILLISECONDS);
    }

    /** Returns a sender for the shard's commands. Only that shard's thread may use it. */
    public CommandSender commandSender(int shard) {
        if (!context.inboxes().containsKey(shard)) {
            throw new IllegalArgumentException("this node does not have shard " + shard);
        }
        return new BatchingCommandSender(shard, context.table());
    }

    /**
     * Sends the cluster's node addresses to all connected instances and to those that connect later.
     *
     * @param version increases with every membership change and is comparable across nodes
     * @param addresses the client {@code host:port} of each node; nothing is sent if empty
     */
    public void announceMembers(long version, SortedMap<NodeId, String> addresses) {
        if (!addresses.isEmpty()) {
            context.table().announceMembers(version, addresses);
        }
    }

    /** Returns the number of deadlock victims that this node has chosen since it started. */
    public long deadlockCount() {
        return context.table().deadlocks().victimCount();
    }

    /** Returns the number of streams that were closed because the caller's identity lacks a right. */
    public long deniedStreamCount() {
        return context.deniedStreams().sum();
    }

    /** Reports the phases of a decided transaction to its initiator, if that traces the commit. */
    public void reportTimings(Timeline timeline) {
        context.table().timings().decided(timeline);
    }

    /** Describes the connected instances, for display. */
    public List<InstanceActivity> instances() {
        return context.table().streams().stream()
                .map(InstanceStream::description)
                .toList();
    }

    /** Returns the number of connected instances. */
    int connectedCount() {
        return context.table().streams().size();
    }

    /** Returns the number of frames that were skipped because only newer versions know their kind. */
    long unknownFrameCount() {
        return context.unknownFrames().sum();
    }

    @Override
    public ServerServiceDefinition bindService() {
        return ConnectMethod.serve(this::connect);
    }

    StreamObserver<MessageBytes> connect(StreamObserver<MessageBytes> responses) {
        ServerCallStreamObserver<MessageBytes> observer = (ServerCallStreamObserver<MessageBytes>) responses;
        InstanceStream stream = new InstanceStream(context, observer);
        observer.disableAutoRequest();
        observer.setOnReadyHandler(stream::transportReady);
        // Exactly one of these handlers runs, once. Until then, the stream's unread output takes memory.
        observer.setOnCloseHandler(streams::decrementAndGet);
        observer.setOnCancelHandler(() -> {
            streams.decrementAndGet();
            stream.broken();
        });
        context.openStreams().add(stream);
        if (streams.incrementAndGet() > maxStreams) {
            stream.end(tooMany());
        } else if (isClosed) {
            stream.end(stopping());
        } else {
            stream.start();
        }
        return stream;
    }

    /** Closes all streams. The instances keep their sessions through other nodes. */
    @Override
    public void close() {
        isClosed = true;
        timer.shutdownNow();
        context.openStreams().forEach(stream -> stream.end(stopping()));
    }

    private void check() {
        for (InstanceStream stream : context.openStreams()) {
            try {
                stream.check();
            } catch (RuntimeException failed) {
                // An uncaught exception would silently cancel the timer, and with it the checks of all streams.
                LOG.error("Could not check a participant stream", failed);
            }
        }
    }

    private void detectDeadlocks() {
        try {
            context.table().deadlocks().detect(context.nanoClock().getAsLong());
        } catch (RuntimeException failed) {
            LOG.error("Could not search for deadlocks", failed);
        }
    }

    private static StreamRefusal tooMany() {
        return new StreamRefusal(
                Code.RESOURCE_EXHAUSTED, "OVERLOADED", "this node has reached its limit of participant streams");
    }

    private static StreamRefusal stopping() {
        return new StreamRefusal(Code.UNAVAILABLE, "STOPPING", "this node is stopping");
    }
}
