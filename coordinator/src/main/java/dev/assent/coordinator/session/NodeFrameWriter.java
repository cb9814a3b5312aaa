package dev.assent.coordinator.session;

import dev.assent.api.BranchId;
import dev.assent.api.TransactionId;
import dev.assent.proto.v1.Frame;
import dev.assent.proto.v1.Outcome;
import dev.assent.proto.v1.RefusalCode;
import dev.assent.proto.v1.Result;
import dev.assent.proto.v1.RowVerdictCode;
import dev.assent.proto.v1.VerdictCode;
import dev.assent.proto.wire.MessageWriter;
import dev.assent.protocol.coordinator.NodeId;
import dev.assent.protocol.rpc.Answer;
import dev.assent.protocol.rpc.Command;
import dev.assent.protocol.threephase.AcceptorInput;
import dev.assent.protocol.threephase.Proposal;
import java.util.List;
import java.util.SortedMap;
import java.util.concurrent.TimeUnit;

/** Writes the frames that a node sends. */
final class NodeFrameWriter {
    private static final long MAX_MILLIS = 0xFFFF_FFFFL;

    /** The most common result, cached. */
    private static final Result COMMITTED =
            Result.newBuilder().setOutcome(Outcome.COMMITTED).build();

    private NodeFrameWriter() {}

    /** Writes the member list. A higher version identifies a newer list. */
    static void members(MessageWriter to, long version, SortedMap<NodeId, String> addresses) {
        MessageWriter frame = to.begin(Frame.Kind.MEMBERS).seq(version);
        addresses.forEach((node, address) -> frame.node(node + "=" + address));
        frame.end();
    }

    /** Writes that this node is the shard's ready leader in the given term. */
    static void leading(MessageWriter to, int shard, long term) {
        to.begin(Frame.Kind.LEADING).shard(shard).term(term).end();
    }

    /** Writes a command from the given shard. */
    static void command(MessageWriter to, int shard, Command command) {
        if (command instanceof Command.Lease lease) {
            to.begin(Frame.Kind.LEASE)
                    .shard(shard)
                    .term(lease.idRange().term())
                    .seq(lease.idRange().number())
                    .millis(millis(lease.leaseNanos()))
                    .key(lease.key().low(), lease.key().high())
                    .end();
        } else if (command instanceof Command.Draining it) {
            to.begin(Frame.Kind.DRAINING)
                    .shard(shard)
                    .term(it.term())
                    .seq(it.step())
                    .code(it.isPaused() ? 1 : 0)
                    .end();
        } else if (command instanceof Command.EnlistAcknowledged it) {
            begin(to, Frame.Kind.ENLIST_ACKNOWLEDGED, it.xid(), it.branch()).end();
        } else if (command instanceof Command.EnlistRefused it) {
            begin(to, Frame.Kind.ENLIST_REFUSED, it.xid(), it.branch())
                    .code(code(it.refusal()).getNumber())
                    .end();
        } else if (command instanceof Command.Prepare it) {
            begin(to, Frame.Kind.PREPARE, it.xid(), it.branch()).end();
        } else if (command instanceof Command.CommitBranch it) {
            begin(to, Frame.Kind.COMMIT_BRANCH, it.xid(), it.branch()).end();
        } else if (command instanceof Command.AbortBranch it) {
            begin(to, Frame.Kind.ABORT_BRANCH, it.xid(), it.branch()).end();
        } else if (command instanceof Command.BranchAnswer it) {
            begin(to, Frame.Kind.BRANCH_ANSWER, it.xid(), it.branch())
                    .code(code(it.verdict()).getNumber())
                    .end();
        } else if (command instanceof Command.RowAnswer it) {
            begin(to, Frame.Kind.ROW_ANSWER, it.xid(), it.branch())
                    .code(code(it.verdict()).getNumber())
                    .end();
        } else if (command instanceof Command.Forget it) {
            begin(to, Frame.Kind.FORGET, it.xid(), it.branch()).end();
        } else if (command instanceof Command.AskAcceptor it) {
            askAcceptor(to, it);
        } else if (command instanceof Command.Terminate it) {
            begin(to, Frame.Kind.TERMINATE, it.xid(), it.branch())
                    .electorate(AcceptorSetWriter.toProto(it.acceptors(), it.peers()))
                    .end();
        } else {
            throw new AssertionError("no frame for " + command);
        }
    }

    /** Writes Join or the first-ballot Propose, the only acceptor requests that a coordinator sends. */
    private static void askAcceptor(MessageWriter to, Command.AskAcceptor ask) {
        if (ask.input() instanceof AcceptorInput.Join join) {
            begin(to, Frame.Kind.JOIN, ask.xid(), ask.branch())
                    .electorate(AcceptorSetWriter.toProto(join.acceptors(), join.peers()))
                    .end();
        } else if (ask.input() instanceof AcceptorInput.Propose propose
                && propose.proposal().ballot() == Proposal.FIRST) {
            begin(to, Frame.Kind.PROPOSE, ask.xid(), ask.branch()).end();
        } else {
            throw new AssertionError("no frame for " + ask);
        }
    }

    /** Writes the answer to the request with the given number. */
    static void answer(MessageWriter to, long number, Answer answer) {
        if (answer instanceof Answer.Begun begun) {
            begin(to, Frame.Kind.BEGUN, begun.xid())
                    .request(number)
                    .millis(millis(begun.timeoutNanos()))
                    .end();
        } else if (answer instanceof Answer.Refused refused) {
            to.begin(Frame.Kind.REFUSED)
                    .term(refused.leaderTerm())
                    .request(number)
                    .detail(StreamRefusal.truncate(refused.detail()))
                    .reason(refused.reason().name())
                    .end();
        } else {
            to.begin(Frame.Kind.RESULT).request(number).result(result(answer)).end();
        }
    }

    private static MessageWriter begin(MessageWriter to, Frame.Kind kind, TransactionId xid) {
        return to.begin(kind).shard(xid.shard()).term(xid.term()).seq(xid.seq());
    }

    private static MessageWriter begin(MessageWriter to, Frame.Kind kind, TransactionId xid, BranchId branch) {
        return begin(to, kind, xid)
                .branch(branch.resource().value(), branch.instance().incarnation(), branch.number());
    }

    private static Result result(Answer answer) {
        if (answer instanceof Answer.Committed committed) {
            return committed.unacknowledged().isEmpty()
                    ? COMMITTED
                    : result(Outcome.COMMITTED, committed.unacknowledged());
        } else if (answer instanceof Answer.Aborted aborted) {
            return Result.newBuilder()
                    .setOutcome(Outcome.ABORTED)
                    .setCause(AbortCauseCodec.toProto(aborted.cause()))
                    .build();
        } else if (answer instanceof Answer.Pending) {
            return result(Outcome.PENDING, List.of());
        } else if (answer instanceof Answer.Mixed mixed) {
            return result(Outcome.MIXED, mixed.branches());
        } else if (answer instanceof Answer.Hazard hazard) {
            return result(Outcome.HAZARD, hazard.branches());
        } else if (answer instanceof Answer.OutcomeExpired) {
            return result(Outcome.EXPIRED, List.of());
        }
        throw new AssertionError("not a valid answer to a stream request: " + answer);
    }

    private static Result result(Outcome outcome, List<BranchId> branches) {
        Result.Builder result = Result.newBuilder().setOutcome(outcome);
        branches.forEach(branch -> result.addBranches(branch.toString()));
        return result.build();
    }

    private static RefusalCode code(Command.Refusal refusal) {
        return switch (refusal) {
            case ABORTED -> RefusalCode.REFUSAL_ABORTED;
            case CLOSED -> RefusalCode.REFUSAL_CLOSED;
            case TOO_MANY_BRANCHES -> RefusalCode.REFUSAL_TOO_MANY_BRANCHES;
            case OVERLOADED -> RefusalCode.REFUSAL_OVERLOADED;
            case DENIED -> RefusalCode.REFUSAL_DENIED;
            case NOT_YOURS -> RefusalCode.REFUSAL_NOT_YOURS;
            case INVALID -> RefusalCode.REFUSAL_INVALID;
            case NOT_LEADER -> RefusalCode.REFUSAL_NOT_LEADER;
            case WRONG_SHARD -> RefusalCode.REFUSAL_WRONG_SHARD;
            case FOREIGN -> RefusalCode.REFUSAL_FOREIGN;
        };
    }

    private static VerdictCode code(Command.Verdict verdict) {
        return switch (verdict) {
            case COMMIT -> VerdictCode.VERDICT_COMMIT;
            case ABORT -> VerdictCode.VERDICT_ABORT;
            case ABANDON -> VerdictCode.VERDICT_ABANDON;
            case PENDING -> VerdictCode.VERDICT_PENDING;
            case EXPIRED -> VerdictCode.VERDICT_EXPIRED;
            case FOREIGN -> VerdictCode.VERDICT_FOREIGN;
            case INVALID -> VerdictCode.VERDICT_INVALID;
            case NOT_LEADER -> VerdictCode.VERDICT_NOT_LEADER;
            case WRONG_SHARD -> VerdictCode.VERDICT_WRONG_SHARD;
        };
    }

    private static RowVerdictCode code(Command.RowVerdict verdict) {
        return switch (verdict) {
            case LISTED -> RowVerdictCode.ROW_LISTED;
            case ENDED -> RowVerdictCode.ROW_ENDED;
            case PENDING -> RowVerdictCode.ROW_PENDING;
            case ABORTED -> RowVerdictCode.ROW_ABORTED;
            case EXPIRED -> RowVerdictCode.ROW_EXPIRED;
            case FOREIGN -> RowVerdictCode.ROW_FOREIGN;
            case NOT_LEADER -> RowVerdictCode.ROW_NOT_LEADER;
        };
    }

    /**
     * Rounds down, so that the receiver never overestimates the remaining time. A positive time yields at least 1,
     * because 0 means "default".
     */
    private static int millis(long nanos) {
        long millis = Math.max(TimeUnit.NANOSECONDS.toMillis(nanos), nanos > 0 ? 1 : 0);
        return (int) Math.min(millis, MAX_MILLIS);
    }
}
