package dev.assent.sdk.internal.session;

import dev.assent.api.BranchId;
import dev.assent.api.TransactionId;
import dev.assent.proto.v1.Frame;
import dev.assent.proto.v1.ReportCode;
import dev.assent.proto.v1.RowStateCode;
import dev.assent.proto.v1.VoteCode;
import dev.assent.proto.wire.MessageWriter;
import dev.assent.protocol.CallCounts;
import dev.assent.protocol.Vote;
import dev.assent.protocol.rpc.AnswerMode;
import dev.assent.protocol.rpc.BranchReport;
import dev.assent.protocol.rpc.Notice;
import dev.assent.protocol.rpc.ProtocolKind;
import dev.assent.protocol.rpc.Request;
import java.util.concurrent.TimeUnit;

/** Encodes the frames that a participant instance sends to a node. */
final class InstanceFrameWriter {
    private static final long MAX_MILLIS = 0xFFFF_FFFFL;

    private InstanceFrameWriter() {}

    static void notice(MessageWriter to, int shard, Notice notice) {
        if (notice instanceof Notice.IdRangeRequested) {
            to.begin(Frame.Kind.BLOCK_WANTED).shard(shard).end();
        } else if (notice instanceof Notice.IdRangeReturned it) {
            to.begin(Frame.Kind.BLOCK_RETURNED)
                    .shard(shard)
                    .term(it.idRange().term())
                    .seq(it.idRange().number())
                    .end();
        } else if (notice instanceof Notice.DrainReported it) {
            to.begin(Frame.Kind.DRAINED)
                    .shard(shard)
                    .term(it.term())
                    .seq(it.step())
                    .code(it.isBlocked() ? 1 : 0)
                    .end();
        } else if (notice instanceof Notice.Enlist it) {
            begin(to, Frame.Kind.ENLIST, it.xid(), it.branch())
                    .millis(millis(it.timeoutNanos()))
                    .token(it.token())
                    .end();
        } else if (notice instanceof Notice.Voted it) {
            vote(to, Frame.Kind.VOTE, it);
        } else if (notice instanceof Notice.Joined it) {
            vote(to, Frame.Kind.JOINED, new Notice.Voted(it.xid(), it.branch(), it.vote(), it.calls()));
        } else if (notice instanceof Notice.AcceptorAnswered it) {
            begin(to, Frame.Kind.ACCEPTOR_ANSWER, it.xid(), it.branch())
                    .answer(AcceptorAnswerWriter.toProto(it.answer()))
                    .end();
        } else if (notice instanceof Notice.DecisionQueried it) {
            begin(to, Frame.Kind.ASK, it.xid(), it.branch()).end();
        } else if (notice instanceof Notice.Reported it) {
            MessageWriter frame = begin(to, Frame.Kind.REPORT, it.xid(), it.branch())
                    .code(code(it.report()).getNumber());
            (it.detail().isEmpty() ? frame : frame.detail(it.detail())).end();
        } else if (notice instanceof Notice.RowQueried it) {
            rowShown(to, it);
        } else {
            throw new AssertionError("no frame for " + notice);
        }
    }

    /**
     * Checks that a participant may send this request over a stream.
     *
     * @throws IllegalArgumentException if it may not
     */
    static void checkSendable(Request request) {
        if (request instanceof Request.Begin begin) {
            if (begin.xid().isEmpty()) {
                throw new IllegalArgumentException("a participant must begin a transaction with a leased ID");
            }
        } else if (!(request instanceof Request.Commit
                || request instanceof Request.Rollback
                || request instanceof Request.OutcomeQuery)) {
            throw new IllegalArgumentException("only operators may send " + request);
        }
    }

    /** @throws IllegalArgumentException if a participant may not send this request over a stream */
    static void request(MessageWriter to, long number, Request request) {
        checkSendable(request);
        if (request instanceof Request.Begin it) {
            begin(to, Frame.Kind.BEGIN, it.xid().orElseThrow())
                    .request(number)
                    .millis(millis(it.timeoutNanos()))
                    .end();
        } else if (request instanceof Request.Commit it) {
            commit(to, number, it);
        } else if (request instanceof Request.Rollback it) {
            begin(to, Frame.Kind.ROLLBACK, it.xid())
                    .request(number)
                    .cause(AbortCauseCodec.toProto(it.cause()))
                    .end();
        } else if (request instanceof Request.OutcomeQuery it) {
            begin(to, Frame.Kind.OUTCOME, it.xid()).request(number).end();
        }
    }

    private static MessageWriter begin(MessageWriter to, Frame.Kind kind, TransactionId xid) {
        return to.begin(kind).shard(xid.shard()).term(xid.term()).seq(xid.seq());
    }

    private static MessageWriter begin(MessageWriter to, Frame.Kind kind, TransactionId xid, BranchId branch) {
        return begin(to, kind, xid)
                .branch(branch.resource().value(), branch.instance().incarnation(), branch.number());
    }

    private static void vote(MessageWriter to, Frame.Kind kind, Notice.Voted voted) {
        MessageWriter frame = begin(to, kind, voted.xid(), voted.branch()).calls(voted.calls());
        if (voted.vote() instanceof Vote.No no) {
            frame.code(VoteCode.VOTE_NO_VALUE).detail(no.reason());
            no.error().ifPresent(error -> frame.error(AbortCauseCodec.toProto(error)));
            frame.end();
        } else {
            frame.code(voted.vote() instanceof Vote.Yes ? VoteCode.VOTE_YES_VALUE : VoteCode.VOTE_READ_ONLY_VALUE)
                    .end();
        }
    }

    private static void commit(MessageWriter to, long number, Request.Commit commit) {
        MessageWriter frame =
                begin(to, Frame.Kind.COMMIT, commit.xid()).request(number).mode(mode(commit.mode()));
        int callCounts = frame.beginCallCounts();
        for (CallCounts.BranchCalls sum : commit.callCounts().branches()) {
            BranchId branch = sum.branch();
            frame.callCount(branch.resource().value(), branch.instance().incarnation(), branch.number(), sum.calls());
        }
        frame.endCallCounts(callCounts, commit.callCounts().isComplete());
        if (commit.protocol() == ProtocolKind.THREE_PHASE) {
            frame.protocol(dev.assent.proto.v1.CommitProtocol.THREE_PHASE);
        }
        frame.end();
    }

    private static void rowShown(MessageWriter to, Notice.RowQueried shown) {
        MessageWriter frame = begin(to, Frame.Kind.ROW_SHOWN, shown.xid(), shown.branch());
        switch (shown.state()) {
            case COMMITTED -> {}
            case CANCELLED -> frame.code(RowStateCode.ROW_CANCELLED_VALUE);
            case ABANDONED -> frame.code(RowStateCode.ROW_ABANDONED_VALUE);
        }
        frame.end();
    }

    private static ReportCode code(BranchReport report) {
        return switch (report) {
            case DONE -> ReportCode.REPORT_DONE;
            case NOTHING_FOUND -> ReportCode.REPORT_NOTHING_FOUND;
            case FOUND_COMMITTED -> ReportCode.REPORT_FOUND_COMMITTED;
            case NOT_MINE -> ReportCode.REPORT_NOT_MINE;
            case BUSY -> ReportCode.REPORT_BUSY;
        };
    }

    private static dev.assent.proto.v1.AnswerMode mode(AnswerMode mode) {
        return switch (mode) {
            case AFTER_APPLY -> dev.assent.proto.v1.AnswerMode.AFTER_APPLY;
            case AFTER_DECISION -> dev.assent.proto.v1.AnswerMode.AFTER_DECISION;
        };
    }

    /**
     * Converts to milliseconds, rounding down so that the receiver never overestimates the remaining time. A positive
     * value stays at least 1, because 0 means the default.
     */
    private static int millis(long nanos) {
        long millis = Math.max(TimeUnit.NANOSECONDS.toMillis(nanos), nanos > 0 ? 1 : 0);
        return (int) Math.min(millis, MAX_MILLIS);
    }
}
