package dev.assent.proto.wire;

import com.google.protobuf.InvalidProtocolBufferException;
import dev.assent.proto.v1.AnswerMode;
import dev.assent.proto.v1.CommitProtocol;
import dev.assent.proto.v1.Frame;
import dev.assent.proto.v1.Outcome;
import dev.assent.proto.v1.Result;
import java.util.Arrays;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;

/**
 * Reads the fields of one frame at a time. Hand-written code parses the fields that every transaction uses. Generated
 * code parses the others on demand, through {@link #toProto}. Text fields are validated only when they are read. Not
 * thread-safe.
 */
public final class FrameReader {
    /** The results that contain only an outcome, indexed by the outcome's number. */
    private static final Result[] PLAIN = Arrays.stream(Outcome.values())
            .filter(outcome -> outcome != Outcome.UNRECOGNIZED)
            .map(outcome -> Result.newBuilder().setOutcome(outcome).build())
            .toArray(Result[]::new);

    private static final int PLAIN_RESULT_BYTES = 2;

    private final WireInput in;
    private int from;
    private int to;
    private int kind;
    private int shard;
    private long term;
    private long seq;
    private int branchFrom;
    private int branchTo;
    private long request;
    private long token;
    private int millis;
    private int calls;
    private int code;
    private int mode;
    private int protocol;
    private int callCountsFields;
    private int callCountsFrom;
    private int callCountsTo;
    private int resultCount;
    private int resultFrom;
    private int resultTo;

    FrameReader(byte[] bytes) {
        this.in = new WireInput(bytes);
    }

    /** Moves to another frame and resets all fields. */
    void move(int frameFrom, int frameTo) {
        from = frameFrom;
        to = frameTo;
        kind = 0;
        shard = 0;
        term = 0;
        seq = 0;
        branchFrom = frameFrom;
        branchTo = frameFrom;
        request = 0;
        token = 0;
        millis = 0;
        calls = 0;
        code = 0;
        mode = 0;
        protocol = 0;
        callCountsFields = 0;
        callCountsFrom = frameFrom;
        callCountsTo = frameFrom;
        resultCount = 0;
    }

    /**
     * Parses the frame. Until then, all fields have their defaults.
     *
     * @throws IllegalArgumentException if the frame is malformed; the fields before the error keep their values
     */
    public void read() {
        in.range(from, to);
        for (int tag = in.tag(); tag != 0; tag = in.tag()) {
            switch (tag) {
                case Tags.KIND -> kind = (int) in.varint();
                case Tags.SHARD -> shard = (int) in.varint();
                case Tags.TERM -> term = in.varint();
                case Tags.SEQ -> seq = in.varint();
                case Tags.BRANCH -> readBranch();
                case Tags.REQUEST -> request = in.varint();
                case Tags.TOKEN -> token = in.varint();
                case Tags.MILLIS -> millis = (int) in.varint();
                case Tags.CALLS -> calls = (int) in.varint();
                case Tags.CODE -> code = (int) in.varint();
                case Tags.MODE -> mode = (int) in.varint();
                case Tags.PROTOCOL -> protocol = (int) in.varint();
                case Tags.SUMS -> readCallCounts();
                case Tags.RESULT -> readResult();
                default -> in.skip(tag);
            }
        }
    }

    /** Returns the size of the frame in bytes. */
    public int size() {
        return to - from;
    }

    /** Returns the kind, or UNRECOGNIZED for a kind from a newer peer. */
    public Frame.Kind kind() {
        Frame.Kind known = Frame.Kind.forNumber(kind);
        return known == null ? Frame.Kind.UNRECOGNIZED : known;
    }

    /** Returns the kind's number, even if it is unrecognized. */
    public int kindValue() {
        return kind;
    }

    /** Returns the shard. Like all numbers in a frame, it is unsigned. */
    public int shard() {
        return shard;
    }

    public long term() {
        return term;
    }

    public long seq() {
        return seq;
    }

    /** Parses the branch with the given reader, which receives empty text if the field is absent. */
    public <T> T branch(TextReader<T> reader) {
        return reader.read(in.bytes(), branchFrom, branchTo);
    }

    public long request() {
        return request;
    }

    public long token() {
        return token;
    }

    public int millis() {
        return millis;
    }

    public int calls() {
        return calls;
    }

    public int code() {
        return code;
    }

    /**
     * Returns the code as an enum constant.
     *
     * @param known the enum's {@code forNumber} method
     * @throws IllegalArgumentException if the enum has no such constant
     */
    public <E> E code(IntFunction<@Nullable E> known) {
        @Nullable E found = known.apply(code);
        if (found == null) {
            throw unknownCode();
        }
        return found;
    }

    /** Returns the exception to throw for an unsupported code. */
    public IllegalArgumentException unknownCode() {
        return new IllegalArgumentException("unknown code " + Integer.toUnsignedString(code) + " in a session frame");
    }

    /** Returns the answer mode, or UNRECOGNIZED for a mode from a newer peer. */
    public AnswerMode mode() {
        AnswerMode known = AnswerMode.forNumber(mode);
        return known == null ? AnswerMode.UNRECOGNIZED : known;
    }

    public int modeValue() {
        return mode;
    }

    /** Returns the commit protocol, or UNRECOGNIZED for a protocol from a newer peer. */
    public CommitProtocol protocol() {
        CommitProtocol known = CommitProtocol.forNumber(protocol);
        return known == null ? CommitProtocol.UNRECOGNIZED : known;
    }

    public int protocolValue() {
        return protocol;
    }

    public boolean hasCallCounts() {
        return callCountsFields > 0;
    }

    /**
     * Returns a reader of the call counts, which is empty if the field is absent. Repeated occurrences are merged, as
     * protobuf requires.
     *
     * @throws IllegalArgumentException if the field is repeated and malformed
     */
    public CallCountsReader callCounts() {
        if (callCountsFields <= 1) {
            return new CallCountsReader(in.bytes(), callCountsFrom, callCountsTo);
        }
        byte[] joined = toProto().getSums().toByteArray();
        return new CallCountsReader(joined, 0, joined.length);
    }

    /**
     * Returns the result, or the default instance if the field is absent.
     *
     * @throws IllegalArgumentException if the field is malformed
     */
    public Result result() {
        byte[] bytes = in.bytes();
        boolean isPlain = resultCount == 1
                && resultTo - resultFrom == PLAIN_RESULT_BYTES
                && bytes[resultFrom] == Tags.RESULT_OUTCOME
                && bytes[resultFrom + 1] >= 0
                && bytes[resultFrom + 1] < PLAIN.length;
        return isPlain ? PLAIN[bytes[resultFrom + 1]] : toProto().getResult();
    }

    /**
     * Parses the frame with generated code, for access to its rare fields.
     *
     * @throws IllegalArgumentException if the frame is malformed
     */
    public Frame toProto() {
        try {
            return Frame.parser().parseFrom(in.bytes(), from, to - from);
        } catch (InvalidProtocolBufferException malformed) {
            throw new IllegalArgumentException(malformed.getMessage(), malformed);
        }
    }

    private void readBranch() {
        int length = in.length();
        branchFrom = in.position();
        branchTo = branchFrom + length;
        in.advance(length);
    }

    private void readCallCounts() {
        int length = in.length();
        callCountsFields++;
        callCountsFrom = in.position();
        callCountsTo = callCountsFrom + length;
        in.advance(length);
    }

    private void readResult() {
        int length = in.length();
        resultCount++;
        resultFrom = in.position();
        resultTo = resultFrom + length;
        in.advance(length);
    }
}
