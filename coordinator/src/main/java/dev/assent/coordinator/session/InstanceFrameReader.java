package dev.assent.coordinator.session;

import dev.assent.api.BranchId;
import dev.assent.api.ClusterId;
import dev.assent.api.TransactionId;
import dev.assent.coordinator.security.AccessRules;
import dev.assent.proto.v1.Frame;
import dev.assent.proto.v1.ReportCode;
import dev.assent.proto.v1.RowStateCode;
import dev.assent.proto.v1.VoteCode;
import dev.assent.proto.wire.CallCountsReader;
import dev.assent.proto.wire.FrameReader;
import dev.assent.proto.wire.TextReader;
import dev.assent.protocol.BranchIdReader;
import dev.assent.protocol.CallCounts;
import dev.assent.protocol.DatabaseError;
import dev.assent.protocol.Vote;
import dev.assent.protocol.rpc.AnswerMode;
import dev.assent.protocol.rpc.BranchReport;
import dev.assent.protocol.rpc.IdRange;
import dev.assent.protocol.rpc.Notice;
import dev.assent.protocol.rpc.ProtocolKind;
import dev.assent.protocol.rpc.Request;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/**
 * Decodes and validates the frames of one participant stream, so that remote input cannot cause an exception in a
 * shard. Overlong human-readable texts are truncated. Any other value out of range makes the frame malformed. Not
 * thread-safe.
 */
final class InstanceFrameReader {
    private final ClusterId cluster;
    private final TextReader<BranchId> branches = new BranchIdReader()::read;

    InstanceFrameReader(ClusterId cluster) {
        this.cluster = cluster;
    }

    DecodedFrame read(FrameReader frame) {
        try {
            frame.read();
            return isKnown(frame) ? readKnown(frame) : new DecodedFrame.Unknown(frame.kindValue(), frame.code());
        } catch (IllegalArgumentException malformed) {
            return new DecodedFrame.Malformed(frame.kind() + ": " + malformed.getMessage());
        }
    }

    /**
     * Returns whether this node knows the frame's kind and code. Reports and rows are resent until answered, so
     * skipping an unknown code is safe. Closing the stream would lose all its other frames.
     */
    private static boolean isKnown(FrameReader frame) {
        return switch (frame.kind()) {
            case UNRECOGNIZED -> false;
            case REPORT -> ReportCode.forNumber(frame.code()) != null;
            case ROW_SHOWN -> RowStateCode.forNumber(frame.code()) != null;
            default -> true;
        };
    }

    private DecodedFrame readKnown(FrameReader frame) {
        if (AccessRules.ruleOf(frame.kind()) == AccessRules.FrameRule.NODE_ONLY) {
            throw new IllegalArgumentException("participants must not send this kind of frame");
        }
        return switch (frame.kind()) {
            case BLOCK_WANTED -> noticeFrame(frame, new Notice.IdRangeRequested());
            case BLOCK_RETURNED -> noticeFrame(frame, new Notice.IdRangeReturned(block(frame)));
            case DRAINED -> noticeFrame(frame, new Notice.DrainReported(frame.term(), frame.seq(), frame.code() != 0));
            case ENLIST ->
                noticeFrame(frame, new Notice.Enlist(xid(frame), branch(frame), nanos(frame), frame.token()));
            case VOTE ->
                noticeFrame(frame, new Notice.Voted(xid(frame), branch(frame), vote(frame), calls(frame.calls())));
            case JOINED ->
                noticeFrame(frame, new Notice.Joined(xid(frame), branch(frame), vote(frame), calls(frame.calls())));
            case ACCEPTOR_ANSWER ->
                noticeFrame(
                        frame,
                        new Notice.AcceptorAnswered(
                                xid(frame),
                                branch(frame),
                                AcceptorAnswerReader.read(frame.toProto().getAnswer())));
            case ASK -> noticeFrame(frame, new Notice.DecisionQueried(xid(frame), branch(frame)));
            case REPORT -> noticeFrame(frame, reported(frame));
            case ROW_SHOWN -> noticeFrame(frame, new Notice.RowQueried(xid(frame), branch(frame), rowState(frame)));
            case BEGIN -> requestFrame(frame, new Request.Begin(Optional.of(xid(frame)), nanos(frame)));
            case COMMIT ->
                requestFrame(frame, new Request.Commit(xid(frame), mode(frame), callCounts(frame), protocol(frame)));
            case ROLLBACK ->
                requestFrame(
                        frame,
                        new Request.Rollback(
                                xid(frame),
                                AbortCauseCodec.fromProto(frame.toProto().getCause())));
            case OUTCOME -> requestFrame(frame, new Request.OutcomeQuery(xid(frame)));
            case WAITS -> new DecodedFrame.WaitsFrame(DeadlockCodec.read(frame, cluster));
            case TIMINGS_WANTED -> new DecodedFrame.TimingsWanted(xid(frame));
            default -> throw new IllegalArgumentException("this kind of frame is not supported");
        };
    }

    private static DecodedFrame noticeFrame(FrameReader frame, Notice notice) {
        return new DecodedFrame.NoticeFrame(shard(frame), notice);
    }

    private static DecodedFrame requestFrame(FrameReader frame, Request request) {
        return new DecodedFrame.RequestFrame(shard(frame), frame.request(), request);
    }

    private static int shard(FrameReader frame) {
        return (int) within("shard", frame.shard(), 0, TransactionId.MAX_SHARD);
    }

    private TransactionId xid(FrameReader frame) {
        return new TransactionId(cluster, frame.shard(), frame.term(), frame.seq());
    }

    private BranchId branch(FrameReader frame) {
        return frame.branch(branches);
    }

    private static IdRange block(FrameReader frame) {
        long term = within("term", frame.term(), 1, TransactionId.MAX_NUMBER);
        return new IdRange(term, within("seq", frame.seq(), 0, TransactionId.MAX_NUMBER / IdRange.SIZE));
    }

    private static long nanos(FrameReader frame) {
        return TimeUnit.MILLISECONDS.toNanos(Integer.toUnsignedLong(frame.millis()));
    }

    private static int calls(int calls) {
        return (int) within("calls", calls, 0, Integer.MAX_VALUE);
    }

    /**
     * Decodes a vote. An unknown code counts as NO, so that no transaction commits on a vote that this node cannot
     * interpret.
     */
    private static Vote vote(FrameReader frame) {
        if (VoteCode.forNumber(frame.code()) == null) {
            return Vote.no("unknown vote code " + Integer.toUnsignedString(frame.code()));
        }
        return switch (frame.code(VoteCode::forNumber)) {
            case VOTE_YES -> Vote.YES;
            case VOTE_NO -> refusal(frame.toProto());
            case VOTE_READ_ONLY -> Vote.READ_ONLY;
            case VOTE_CODE_UNSPECIFIED, UNRECOGNIZED -> throw frame.unknownCode();
        };
    }

    private static Vote refusal(Frame frame) {
        Optional<DatabaseError> error =
                frame.hasError() ? Optional.of(AbortCauseCodec.fromProto(frame.getError())) : Optional.empty();
        return new Vote.No(frame.getDetail(), error);
    }

    private Notice reported(FrameReader frame) {
        BranchReport report = report(frame);
        boolean isOpen = report == BranchReport.BUSY || report == BranchReport.NOT_MINE;
        String detail = isOpen ? frame.toProto().getDetail() : "";
        return new Notice.Reported(xid(frame), branch(frame), report, detail);
    }

    private static BranchReport report(FrameReader frame) {
        return switch (frame.code(ReportCode::forNumber)) {
            case REPORT_DONE -> BranchReport.DONE;
            case REPORT_NOTHING_FOUND -> BranchReport.NOTHING_FOUND;
            case REPORT_FOUND_COMMITTED -> BranchReport.FOUND_COMMITTED;
            case REPORT_NOT_MINE -> BranchReport.NOT_MINE;
            case REPORT_BUSY -> BranchReport.BUSY;
            case REPORT_CODE_UNSPECIFIED, UNRECOGNIZED -> throw frame.unknownCode();
        };
    }

    private static Notice.RowState rowState(FrameReader frame) {
        return switch (frame.code(RowStateCode::forNumber)) {
            case ROW_STATE_CODE_UNSPECIFIED -> Notice.RowState.COMMITTED;
            case ROW_CANCELLED -> Notice.RowState.CANCELLED;
            case ROW_ABANDONED -> Notice.RowState.ABANDONED;
            case UNRECOGNIZED -> throw frame.unknownCode();
        };
    }

    private static AnswerMode mode(FrameReader frame) {
        return switch (frame.mode()) {
            case ANSWER_MODE_UNSPECIFIED, AFTER_APPLY -> AnswerMode.AFTER_APPLY;
            case AFTER_DECISION -> AnswerMode.AFTER_DECISION;
            case UNRECOGNIZED -> throw new IllegalArgumentException("unknown answer mode " + frame.modeValue());
        };
    }

    private static ProtocolKind protocol(FrameReader frame) {
        return switch (frame.protocol()) {
            case COMMIT_PROTOCOL_UNSPECIFIED, TWO_PHASE -> ProtocolKind.TWO_PHASE;
            case THREE_PHASE -> ProtocolKind.THREE_PHASE;
            case UNRECOGNIZED ->
                throw new IllegalArgumentException(
                        "unknown commit protocol " + Integer.toUnsignedString(frame.protocolValue()));
        };
    }

    private CallCounts callCounts(FrameReader frame) {
        if (!frame.hasCallCounts()) {
            return CallCounts.NOT_COUNTED;
        }
        CallCountsReader sums = frame.callCounts();
        List<CallCounts.BranchCalls> summed = new ArrayList<>();
        while (sums.next()) {
            within("number of branches in the call counts", summed.size() + 1L, 0, CallCounts.MAX_BRANCHES);
            summed.add(new CallCounts.BranchCalls(sums.branch(branches), calls(sums.calls())));
        }
        return new CallCounts(summed, sums.isComplete());
    }

    private static long within(String field, long value, long min, long max) {
        if (value < min || value > max) {
            throw new IllegalArgumentException(
                    field + " must be " + min + " to " + max + ", not " + Long.toUnsignedString(value));
        }
        return value;
    }
}
