package dev.assent.coordinator.session;

import dev.assent.api.InstanceId;
import dev.assent.coordinator.shard.ShardInbox;
import dev.assent.proto.wire.MessageBytes;
import dev.assent.proto.wire.MessageReader;
import dev.assent.proto.wire.MessageWriter;
import dev.assent.protocol.access.Caller;
import dev.assent.protocol.coordinator.Input;
import dev.assent.protocol.coordinator.RequestId;
import io.grpc.Status.Code;
import io.grpc.stub.ServerCallStreamObserver;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Forwards one stream's frames to the shards, with backpressure. Reading pauses while too much of the stream's input is
 * unprocessed, so that a fast participant cannot exhaust the node's memory.
 */
final class InboundFlowControl {
    private static final Logger LOG = LoggerFactory.getLogger(InboundFlowControl.class);

    /** Estimated heap size of a small decoded frame. */
    static final int OBJECT_BYTES = 200;

    private final SessionContext context;
    private final InstanceFrameReader reader;
    private final ServerCallStreamObserver<MessageBytes> observer;
    private final MemoryBudget.Account account;
    private final MessageWriter replies = new MessageWriter();
    private final AtomicBoolean isPaused = new AtomicBoolean();

    /** The time at which each shard was last notified that the instance is alive. */
    private final long[] lastHeartbeatNanos;

    private volatile long lastReceivedNanos;
    private boolean hasTaken;

    InboundFlowControl(SessionContext context, ServerCallStreamObserver<MessageBytes> observer) {
        this.context = context;
        this.reader = new InstanceFrameReader(context.membership().cluster());
        this.observer = observer;
        this.account = context.budget().open();
        this.lastReceivedNanos = context.nanoClock().getAsLong();
        this.lastHeartbeatNanos = new long[context.membership().shards()];
        Arrays.fill(lastHeartbeatNanos, lastReceivedNanos);
    }

    /** Returns whether a message was accepted before. */
    boolean hasTaken() {
        return hasTaken;
    }

    /** Returns whether nothing arrived for the session lease while reading was not paused. */
    boolean isSilent() {
        return !isPaused.get()
                && context.nanoClock().getAsLong() - lastReceivedNanos
                        > context.membership().sessionLease().toNanos();
    }

    void requestNext() {
        observer.request(1);
    }

    /** Returns the refusal for a message that exceeds the size limits, or null. */
    static @Nullable StreamRefusal outOfBounds(MessageReader message) {
        if (message.size() > MessageBytes.MAX_BYTES) {
            return StreamRefusal.invalid("a message may be at most " + MessageBytes.MAX_BYTES + " bytes");
        }
        return message.frameCount() > MessageBytes.MAX_FRAMES
                ? StreamRefusal.invalid("a message may have at most " + MessageBytes.MAX_FRAMES + " frames")
                : null;
    }

    /**
     * Forwards all frames of a message, or none.
     *
     * @return the reason to close the stream if nothing was forwarded, otherwise null
     */
    @Nullable
    StreamRefusal take(Caller caller, InstanceId from, MessageReader message) {
        hasTaken = true;
        lastReceivedNanos = context.nanoClock().getAsLong();
        long bytes = message.size() + (long) OBJECT_BYTES * message.frameCount();
        if (!account.acquire(bytes)) {
            account.release(bytes);
            return new StreamRefusal(Code.RESOURCE_EXHAUSTED, "OVERLOADED", "the node has too much unprocessed input");
        }
        SortedMap<Integer, List<Input>> byShard = new TreeMap<>();
        for (int i = 0; message.next(); i++) {
            DecodedFrame arrival = reader.read(message.frame());
            if (arrival instanceof DecodedFrame.Malformed malformed) {
                account.release(bytes);
                return StreamRefusal.invalid("frame " + i + ", " + malformed.problem());
            } else if (arrival instanceof DecodedFrame.Unknown unknown) {
                skip(unknown);
            } else if (arrival instanceof DecodedFrame.TimingsWanted wanted) {
                context.table().timings().request(from, wanted.xid());
            } else if (arrival instanceof DecodedFrame.WaitsFrame waits) {
                context.table().report(caller.identity().name(), from, waits.report(), lastReceivedNanos);
            } else if (arrival instanceof DecodedFrame.NoticeFrame notices) {
                route(notices, notices.shard(), new Input.NoticeReceived(from, notices.notice()), byShard);
            } else if (arrival instanceof DecodedFrame.RequestFrame asked) {
                RequestId id = new RequestId(from.incarnation(), asked.number());
                route(
                        asked,
                        asked.shard(),
                        new Input.RequestReceived(id, asked.request(), "", caller, Optional.empty()),
                        byShard);
            }
        }
        offer(from, byShard, bytes);
        return null;
    }

    /** Returns the next reply to misrouted frames, or null. */
    @Nullable
    MessageBytes nextReply() {
        return replies.poll();
    }

    private void route(DecodedFrame arrival, int shard, Input input, SortedMap<Integer, List<Input>> byShard) {
        if (context.inboxes().containsKey(shard)) {
            byShard.computeIfAbsent(shard, unused -> new ArrayList<>()).add(input);
        } else {
            MisroutedFrameResponder.reply(
                    replies, arrival, shard < context.membership().shards());
        }
    }

    private void offer(InstanceId from, SortedMap<Integer, List<Input>> byShard, long bytes) {
        isPaused.set(true);
        // Start at 1 for this thread, so that the count cannot reach 0 before all shards have their inputs.
        AtomicInteger unprocessed = new AtomicInteger(1);
        Runnable done = () -> {
            if (unprocessed.decrementAndGet() == 0) {
                account.release(bytes);
                resumeIfRoom();
            }
        };
        for (ShardInbox inbox : context.inboxes().values()) {
            List<Input> notices = byShard.get(inbox.shard());
            if (notices != null || isHeartbeatDue(inbox.shard())) {
                lastHeartbeatNanos[inbox.shard()] = lastReceivedNanos;
                List<Input> inputs = new ArrayList<>();
                inputs.add(new Input.SessionRenewed(from));
                inputs.addAll(notices == null ? List.of() : notices);
                unprocessed.incrementAndGet();
                inbox.offer(inputs, done);
            }
        }
        done.run();
        resumeIfRoom();
    }

    /**
     * Returns whether the shard needs a heartbeat. Each shard has its own lease, which must not expire while the
     * instance uses only other shards.
     */
    private boolean isHeartbeatDue(int shard) {
        return lastReceivedNanos - lastHeartbeatNanos[shard]
                >= context.membership().sessionLease().toNanos() / 6;
    }

    private void resumeIfRoom() {
        if (account.heldBytes() <= context.limits().unprocessedBytes() && isPaused.compareAndSet(true, false)) {
            lastReceivedNanos = context.nanoClock().getAsLong();
            observer.request(1);
        }
    }

    private void skip(DecodedFrame.Unknown unknown) {
        if (context.unknownFrames().sum() == 0) {
            LOG.info(
                    "Skipped a frame from a newer version, further frames are only counted: kind={}, code={}",
                    unknown.kind(),
                    Integer.toUnsignedString(unknown.code()));
        }
        context.unknownFrames().increment();
    }
}
