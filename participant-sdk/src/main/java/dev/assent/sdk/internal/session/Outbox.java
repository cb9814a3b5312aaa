package dev.assent.sdk.internal.session;

import dev.assent.proto.wire.MessageBytes;
import dev.assent.proto.wire.MessageWriter;
import dev.assent.protocol.rpc.Notice;
import dev.assent.protocol.rpc.Request;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Queues the outgoing frames of one stream. Any thread may add frames; the event thread removes them as messages.
 * Frames added while a flush is pending share its message. That is the only batching, and it adds no delay. The adding
 * thread encodes its frame directly into the queue, under a short lock that never blocks on anything else.
 */
final class Outbox {
    private final MessageWriter waiting = new MessageWriter();
    private boolean isFlushPending;

    /** Queues a one-way message. Returns true if the caller must schedule a flush because none is pending. */
    synchronized boolean add(int shard, Notice notice) {
        InstanceFrameWriter.notice(waiting, shard, notice);
        return mustFlush();
    }

    /**
     * Queues a request. Returns true if the caller must schedule a flush because none is pending.
     *
     * @throws IllegalArgumentException if a participant may not send this request over a stream
     */
    synchronized boolean add(long number, Request request) {
        InstanceFrameWriter.request(waiting, number, request);
        return mustFlush();
    }

    /** Queues a diagnostic frame. Returns true if the caller must schedule a flush because none is pending. */
    synchronized boolean add(Consumer<MessageWriter> frame) {
        frame.accept(waiting);
        return mustFlush();
    }

    synchronized long waitingBytes() {
        return waiting.waitingBytes();
    }

    /** Records that a flush has started, so that the next frame requests another one. */
    synchronized void flushing() {
        isFlushPending = false;
    }

    /** Returns the next message, or null if the queue is empty. */
    synchronized @Nullable MessageBytes next() {
        return waiting.poll();
    }

    private boolean mustFlush() {
        boolean isFirst = !isFlushPending;
        isFlushPending = true;
        return isFirst;
    }
}
