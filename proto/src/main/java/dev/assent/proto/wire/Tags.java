package dev.assent.proto.wire;

import com.google.protobuf.WireFormat;
import dev.assent.proto.v1.BranchCalls;
import dev.assent.proto.v1.CallSums;
import dev.assent.proto.v1.Frame;
import dev.assent.proto.v1.InstanceMessage;
import dev.assent.proto.v1.Result;

/** The protobuf tags (field number and wire type) of the fields that the hand-written codec handles. */
final class Tags {
    private static final int NUMBER_SHIFT = 3;
    private static final int VARINT = WireFormat.WIRETYPE_VARINT;
    private static final int LENGTH = WireFormat.WIRETYPE_LENGTH_DELIMITED;

    /** Used for both directions: hello and welcome share a field number, as do the frames. */
    static final int HANDSHAKE = InstanceMessage.HELLO_FIELD_NUMBER << NUMBER_SHIFT | LENGTH;

    static final int FRAMES = InstanceMessage.FRAMES_FIELD_NUMBER << NUMBER_SHIFT | LENGTH;
    static final int GOODBYE = InstanceMessage.GOODBYE_FIELD_NUMBER << NUMBER_SHIFT | VARINT;

    static final int KIND = Frame.KIND_FIELD_NUMBER << NUMBER_SHIFT | VARINT;
    static final int SHARD = Frame.SHARD_FIELD_NUMBER << NUMBER_SHIFT | VARINT;
    static final int TERM = Frame.TERM_FIELD_NUMBER << NUMBER_SHIFT | VARINT;
    static final int SEQ = Frame.SEQ_FIELD_NUMBER << NUMBER_SHIFT | VARINT;
    static final int BRANCH = Frame.BRANCH_FIELD_NUMBER << NUMBER_SHIFT | LENGTH;
    static final int REQUEST = Frame.REQUEST_FIELD_NUMBER << NUMBER_SHIFT | VARINT;
    static final int MILLIS = Frame.MILLIS_FIELD_NUMBER << NUMBER_SHIFT | VARINT;
    static final int CALLS = Frame.CALLS_FIELD_NUMBER << NUMBER_SHIFT | VARINT;
    static final int CODE = Frame.CODE_FIELD_NUMBER << NUMBER_SHIFT | VARINT;
    static final int DETAIL = Frame.DETAIL_FIELD_NUMBER << NUMBER_SHIFT | LENGTH;
    static final int MODE = Frame.MODE_FIELD_NUMBER << NUMBER_SHIFT | VARINT;
    static final int SUMS = Frame.SUMS_FIELD_NUMBER << NUMBER_SHIFT | LENGTH;
    static final int RESULT = Frame.RESULT_FIELD_NUMBER << NUMBER_SHIFT | LENGTH;
    static final int CAUSE = Frame.CAUSE_FIELD_NUMBER << NUMBER_SHIFT | LENGTH;
    static final int REASON = Frame.REASON_FIELD_NUMBER << NUMBER_SHIFT | LENGTH;
    static final int NODES = Frame.NODES_FIELD_NUMBER << NUMBER_SHIFT | LENGTH;
    static final int ERROR = Frame.ERROR_FIELD_NUMBER << NUMBER_SHIFT | LENGTH;
    static final int PROTOCOL = Frame.PROTOCOL_FIELD_NUMBER << NUMBER_SHIFT | VARINT;
    static final int ELECTORATE = Frame.ELECTORATE_FIELD_NUMBER << NUMBER_SHIFT | LENGTH;
    static final int ANSWER = Frame.ANSWER_FIELD_NUMBER << NUMBER_SHIFT | LENGTH;

    static final int WAITS = Frame.WAITS_FIELD_NUMBER << NUMBER_SHIFT | LENGTH;
    static final int TIMINGS = Frame.TIMINGS_FIELD_NUMBER << NUMBER_SHIFT | LENGTH;

    static final int TOKEN = Frame.TOKEN_FIELD_NUMBER << NUMBER_SHIFT | VARINT;
    static final int KEY_LOW = Frame.KEY_LOW_FIELD_NUMBER << NUMBER_SHIFT | VARINT;
    static final int KEY_HIGH = Frame.KEY_HIGH_FIELD_NUMBER << NUMBER_SHIFT | VARINT;

    static final int SUMS_BRANCHES = CallSums.BRANCHES_FIELD_NUMBER << NUMBER_SHIFT | LENGTH;
    static final int SUMS_COMPLETE = CallSums.COMPLETE_FIELD_NUMBER << NUMBER_SHIFT | VARINT;
    static final int SUM_BRANCH = BranchCalls.BRANCH_FIELD_NUMBER << NUMBER_SHIFT | LENGTH;
    static final int SUM_CALLS = BranchCalls.CALLS_FIELD_NUMBER << NUMBER_SHIFT | VARINT;

    static final int RESULT_OUTCOME = Result.OUTCOME_FIELD_NUMBER << NUMBER_SHIFT | VARINT;

    private Tags() {}
}
