package dev.assent.proto.wire;

import dev.assent.proto.v1.AbortCause;
import dev.assent.proto.v1.AcceptorAnswer;
import dev.assent.proto.v1.AnswerMode;
import dev.assent.proto.v1.CommitProtocol;
import dev.assent.proto.v1.DatabaseError;
import dev.assent.proto.v1.Electorate;
import dev.assent.proto.v1.Frame;
import dev.assent.proto.v1.Result;
import dev.assent.proto.v1.Timings;
import dev.assent.proto.v1.Waits;
import java.util.ArrayDeque;
import java.util.Queue;
import org.jspecify.annotations.Nullable;

/**
 * Encodes frames and batches them into messages of at most {@link MessageBytes#MAX_BYTES} and
 * {@link MessageBytes#MAX_FRAMES}. Call {@link #begin}, set each field at most once in any order, then call
 * {@link #end}. A frame that is not ended is dropped. A field that is unset, 0 or empty has its proto3 default at the
 * receiver. Not thread-safe.
 */
public final class MessageWriter {
    /** A larger buffer, grown during a burst, is released. */
    private static final int KEPT_BYTES = 64 << 10;

    private final WireOutput out = new WireOutput();
    private final Queue<MessageBytes> full = new ArrayDeque<>(0);
    private int fullBytes;

    /** The end offset of the last complete frame. */
    private int wholeBytes;

    private int wholeFrames;
    private int frameStart;

    /** Returns whether no frame is waiting to be polled. */
    public boolean isEmpty() {
        return waitingBytes() == 0;
    }

    /** Returns the size of the complete frames that are waiting to be polled. */
    public int waitingBytes() {
        return fullBytes + wholeBytes;
    }

    /** Removes the oldest frames and returns them as a message, or returns null if there are none. */
    public @Nullable MessageBytes poll() {
        MessageBytes next = full.poll();
        if (next != null) {
            fullBytes -= next.size();
        } else if (wholeFrames > 0) {
            next = cut();
            out.shrink(KEPT_BYTES);
        }
        return next;
    }

    /** Begins a frame. */
    public MessageWriter begin(Frame.Kind kind) {
        out.truncate(wholeBytes);
        frameStart = out.open(Tags.FRAMES);
        out.number(Tags.KIND, kind.getNumber());
        return this;
    }

    /** Ends the frame. */
    public void end() {
        out.close(frameStart);
        boolean isTooMuch = out.length() > MessageBytes.MAX_BYTES || wholeFrames == MessageBytes.MAX_FRAMES;
        if (isTooMuch && wholeFrames > 0) {
            MessageBytes message = cut();
            full.add(message);
            fullBytes += message.size();
        }
        wholeBytes = out.length();
        wholeFrames++;
    }

    public MessageWriter shard(int shard) {
        out.number(Tags.SHARD, shard);
        return this;
    }

    public MessageWriter term(long term) {
        out.number(Tags.TERM, term);
        return this;
    }

    public MessageWriter seq(long seq) {
        out.number(Tags.SEQ, seq);
        return this;
    }

    /**
     * Sets the branch ID from its parts. The resource and instance must be ASCII, and the number must not be negative.
     */
    public MessageWriter branch(String resource, String instance, long number) {
        branch(Tags.BRANCH, resource, instance, number);
        return this;
    }

    public MessageWriter request(long request) {
        out.number(Tags.REQUEST, request);
        return this;
    }

    /** Sets the duration, as an unsigned number. */
    public MessageWriter millis(int millis) {
        out.number(Tags.MILLIS, millis);
        return this;
    }

    public MessageWriter token(long token) {
        out.number(Tags.TOKEN, token);
        return this;
    }

    public MessageWriter key(long low, long high) {
        out.number(Tags.KEY_LOW, low);
        out.number(Tags.KEY_HIGH, high);
        return this;
    }

    public MessageWriter calls(int calls) {
        out.number(Tags.CALLS, calls);
        return this;
    }

    public MessageWriter code(int code) {
        out.number(Tags.CODE, code);
        return this;
    }

    public MessageWriter detail(String detail) {
        out.text(Tags.DETAIL, detail);
        return this;
    }

    public MessageWriter mode(AnswerMode mode) {
        out.number(Tags.MODE, mode.getNumber());
        return this;
    }

    /**
     * Starts the call counts, which are written even if empty. Call {@link #callCount} for each branch, then
     * {@link #endCallCounts}.
     *
     * @return the position to pass to {@link #endCallCounts}
     */
    public int beginCallCounts() {
        return out.open(Tags.SUMS);
    }

    /** Adds the call count of one branch. */
    public void callCount(String resource, String instance, long number, int calls) {
        int start = out.open(Tags.SUMS_BRANCHES);
        branch(Tags.SUM_BRANCH, resource, instance, number);
        out.number(Tags.SUM_CALLS, calls);
        out.close(start);
    }

    /** Ends the call counts. */
    public MessageWriter endCallCounts(int begun, boolean isComplete) {
        out.number(Tags.SUMS_COMPLETE, isComplete ? 1 : 0);
        out.close(begun);
        return this;
    }

    public MessageWriter result(Result result) {
        out.message(Tags.RESULT, result);
        return this;
    }

    public MessageWriter cause(AbortCause cause) {
        out.message(Tags.CAUSE, cause);
        return this;
    }

    public MessageWriter reason(String reason) {
        out.text(Tags.REASON, reason);
        return this;
    }

    /** Adds a node, which must not be empty. */
    public MessageWriter node(String node) {
        out.text(Tags.NODES, node);
        return this;
    }

    public MessageWriter error(DatabaseError error) {
        out.message(Tags.ERROR, error);
        return this;
    }

    public MessageWriter protocol(CommitProtocol protocol) {
        out.number(Tags.PROTOCOL, protocol.getNumber());
        return this;
    }

    public MessageWriter electorate(Electorate electorate) {
        out.message(Tags.ELECTORATE, electorate);
        return this;
    }

    public MessageWriter answer(AcceptorAnswer answer) {
        out.message(Tags.ANSWER, answer);
        return this;
    }

    public MessageWriter waits(Waits waits) {
        out.message(Tags.WAITS, waits);
        return this;
    }

    public MessageWriter timings(Timings timings) {
        out.message(Tags.TIMINGS, timings);
        return this;
    }

    private void branch(int tag, String resource, String instance, long number) {
        int start = out.open(tag);
        out.ascii(resource);
        out.octet('.');
        out.ascii(instance);
        out.octet('.');
        out.decimal(number);
        out.close(start);
    }

    private MessageBytes cut() {
        MessageBytes message = new MessageBytes(out.take(wholeBytes));
        wholeBytes = 0;
        wholeFrames = 0;
        return message;
    }
}
