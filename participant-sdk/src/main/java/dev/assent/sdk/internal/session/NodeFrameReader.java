package dev.assent.sdk.internal.session;

import dev.assent.api.BranchId;
import dev.assent.api.ClusterId;
import dev.assent.api.ResourceName;
import dev.assent.api.TransactionId;
import dev.assent.proto.v1.Frame;
import dev.assent.proto.v1.RefusalCode;
import dev.assent.proto.v1.Result;
import dev.assent.proto.v1.RowVerdictCode;
import dev.assent.proto.v1.VerdictCode;
import dev.assent.proto.v1.Waits;
import dev.assent.proto.wire.FrameReader;
import dev.assent.proto.wire.TextReader;
import dev.assent.protocol.BranchIdReader;
import dev.assent.protocol.CallCounts;
import dev.assent.protocol.Decision;
import dev.assent.protocol.deadlock.DeadlockMessage;
import dev.assent.protocol.rpc.Answer;
import dev.assent.protocol.rpc.Command;
import dev.assent.protocol.rpc.IdRange;
import dev.assent.protocol.rpc.JoinKey;
import dev.assent.protocol.threephase.AcceptorInput;
import dev.assent.protocol.threephase.Proposal;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.IntFunction;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Decodes and validates the frames that a node sends. Not thread-safe. */
final class NodeFrameReader {
    private static final Pattern MEMBER = Pattern.compile("([a-z0-9](?:[a-z0-9-]{0,30}[a-z0-9])?)=(.{1,261})");

    /** The only proposal that a coordinator makes. */
    private static final AcceptorInput COORDINATOR_PROPOSAL =
            new AcceptorInput.Propose(new Proposal(Proposal.FIRST, Decision.COMMIT));

    private final ClusterId cluster;
    private final int shards;
    private final TextReader<BranchId> branches = new BranchIdReader()::read;

    /** @param shards the number of shards in the cluster */
    NodeFrameReader(ClusterId cluster, int shards) {
        this.cluster = cluster;
        this.shards = shards;
    }

    NodeFrame read(FrameReader frame) {
        try {
            frame.read();
            return frame.kind() == Frame.Kind.UNRECOGNIZED
                    ? new NodeFrame.Unknown(frame.kindValue())
                    : readKnown(frame);
        } catch (IllegalArgumentException malformed) {
            return new NodeFrame.Malformed(frame.kind() + ": " + malformed.getMessage());
        }
    }

    private NodeFrame readKnown(FrameReader frame) {
        return switch (frame.kind()) {
            case LEADING -> new NodeFrame.Leading(shard(frame), term(frame.term(), 1));
            case LEASE -> commandFrame(frame, new Command.Lease(block(frame), nanos(frame), key(frame.toProto())));
            case DRAINING ->
                commandFrame(frame, new Command.Draining(term(frame.term(), 1), frame.seq(), frame.code() == 1));
            case ENLIST_ACKNOWLEDGED -> commandFrame(frame, new Command.EnlistAcknowledged(xid(frame), branch(frame)));
            case ENLIST_REFUSED ->
                commandFrame(frame, new Command.EnlistRefused(xid(frame), branch(frame), refusal(frame)));
            case PREPARE -> commandFrame(frame, new Command.Prepare(xid(frame), branch(frame)));
            case COMMIT_BRANCH -> commandFrame(frame, new Command.CommitBranch(xid(frame), branch(frame)));
            case ABORT_BRANCH -> commandFrame(frame, new Command.AbortBranch(xid(frame), branch(frame)));
            case BRANCH_ANSWER ->
                commandFrame(frame, new Command.BranchAnswer(xid(frame), branch(frame), verdict(frame)));
            case ROW_ANSWER -> commandFrame(frame, new Command.RowAnswer(xid(frame), branch(frame), rowVerdict(frame)));
            case FORGET -> commandFrame(frame, new Command.Forget(xid(frame), branch(frame)));
            case JOIN ->
                acceptorFrame(frame, AcceptorSetReader.read(frame.toProto().getElectorate(), branch(frame)));
            case PROPOSE -> acceptorFrame(frame, COORDINATOR_PROPOSAL);
            case TERMINATE -> commandFrame(frame, terminate(frame));
            case BEGUN -> answerFrame(frame, new Answer.Begun(xid(frame), nanos(frame)));
            case RESULT -> answerFrame(frame, result(frame.result()));
            case REFUSED -> answerFrame(frame, refused(frame.toProto()));
            case MEMBERS -> members(frame.toProto());
            case TIMINGS ->
                new NodeFrame.TimingsFrame(xid(frame), frame.toProto().getTimings());
            case WAITS_WANTED -> reportWanted(frame.toProto().getWaits());
            case DEADLOCK ->
                new NodeFrame.DeadlockFrame(new DeadlockMessage.Victim(
                        xid(frame),
                        branch(frame),
                        frame.request(),
                        frame.code() == 1,
                        frame.toProto().getDetail()));
            default -> throw new IllegalArgumentException("kind is not one that a node sends");
        };
    }

    private static NodeFrame reportWanted(Waits wanted) {
        Optional<ResourceName> resource = Optional.of(wanted.getResource())
                .filter(name -> !name.isEmpty())
                .map(ResourceName::new);
        return new NodeFrame.DeadlockFrame(new DeadlockMessage.ReportWanted(resource, wanted.getRound()));
    }

    /** Parses a member list. This process dials these addresses, so their number and form are checked. */
    private static NodeFrame members(Frame frame) {
        checkRange("number of nodes", frame.getNodesCount(), 1, NodeFrame.Members.MAX_MEMBERS);
        SortedMap<String, NodeAddress> addresses = new TreeMap<>();
        for (String text : frame.getNodesList()) {
            Matcher matcher = MEMBER.matcher(text);
            if (!matcher.matches() || addresses.put(matcher.group(1), NodeAddress.parse(matcher.group(2))) != null) {
                throw new IllegalArgumentException(
                        "nodes must be <id>=<host>:<port>, each id once, not '" + text + "'");
            }
        }
        return new NodeFrame.Members(checkRange("seq", frame.getSeq(), 0, Long.MAX_VALUE), addresses);
    }

    private NodeFrame commandFrame(FrameReader frame, Command command) {
        return new NodeFrame.CommandFrame(shard(frame), command);
    }

    private NodeFrame acceptorFrame(FrameReader frame, AcceptorInput input) {
        return commandFrame(frame, new Command.AskAcceptor(xid(frame), branch(frame), input));
    }

    private Command terminate(FrameReader frame) {
        AcceptorInput.Join join = AcceptorSetReader.read(frame.toProto().getElectorate(), branch(frame));
        return new Command.Terminate(xid(frame), branch(frame), join.acceptors(), join.peers());
    }

    private static NodeFrame answerFrame(FrameReader frame, Answer answer) {
        return new NodeFrame.AnswerFrame(frame.request(), answer);
    }

    private int shard(FrameReader frame) {
        return (int) checkRange("shard", frame.shard(), 0, shards - 1L);
    }

    private static long term(long term, long min) {
        return checkRange("term", term, min, TransactionId.MAX_NUMBER);
    }

    private TransactionId xid(FrameReader frame) {
        return new TransactionId(cluster, shard(frame), frame.term(), frame.seq());
    }

    private BranchId branch(FrameReader frame) {
        return frame.branch(branches);
    }

    private static IdRange block(FrameReader frame) {
        return new IdRange(
                term(frame.term(), 1), checkRange("seq", frame.seq(), 0, TransactionId.MAX_NUMBER / IdRange.SIZE));
    }

    private static long nanos(FrameReader frame) {
        return TimeUnit.MILLISECONDS.toNanos(Integer.toUnsignedLong(frame.millis()));
    }

    private static Command.Refusal refusal(FrameReader frame) {
        return switch (code(frame, RefusalCode::forNumber, RefusalCode.UNRECOGNIZED)) {
            case REFUSAL_ABORTED -> Command.Refusal.ABORTED;
            case REFUSAL_CLOSED -> Command.Refusal.CLOSED;
            case REFUSAL_TOO_MANY_BRANCHES -> Command.Refusal.TOO_MANY_BRANCHES;
            case REFUSAL_OVERLOADED -> Command.Refusal.OVERLOADED;
            case REFUSAL_DENIED -> Command.Refusal.DENIED;
            case REFUSAL_NOT_YOURS -> Command.Refusal.NOT_YOURS;
            case REFUSAL_INVALID, UNRECOGNIZED -> Command.Refusal.INVALID;
            case REFUSAL_NOT_LEADER -> Command.Refusal.NOT_LEADER;
            case REFUSAL_WRONG_SHARD -> Command.Refusal.WRONG_SHARD;
            case REFUSAL_FOREIGN -> Command.Refusal.FOREIGN;
            case REFUSAL_CODE_UNSPECIFIED -> throw frame.unknownCode();
        };
    }

    private static Command.Verdict verdict(FrameReader frame) {
        return switch (code(frame, VerdictCode::forNumber, VerdictCode.UNRECOGNIZED)) {
            case VERDICT_COMMIT -> Command.Verdict.COMMIT;
            case VERDICT_ABORT -> Command.Verdict.ABORT;
            case VERDICT_ABANDON -> Command.Verdict.ABANDON;
            case VERDICT_PENDING, UNRECOGNIZED -> Command.Verdict.PENDING;
            case VERDICT_EXPIRED -> Command.Verdict.EXPIRED;
            case VERDICT_FOREIGN -> Command.Verdict.FOREIGN;
            case VERDICT_INVALID -> Command.Verdict.INVALID;
            case VERDICT_NOT_LEADER -> Command.Verdict.NOT_LEADER;
            case VERDICT_WRONG_SHARD -> Command.Verdict.WRONG_SHARD;
            case VERDICT_CODE_UNSPECIFIED -> throw frame.unknownCode();
        };
    }

    private static Command.RowVerdict rowVerdict(FrameReader frame) {
        return switch (code(frame, RowVerdictCode::forNumber, RowVerdictCode.UNRECOGNIZED)) {
            case ROW_LISTED -> Command.RowVerdict.LISTED;
            case ROW_ENDED -> Command.RowVerdict.ENDED;
            case ROW_PENDING, UNRECOGNIZED -> Command.RowVerdict.PENDING;
            case ROW_ABORTED -> Command.RowVerdict.ABORTED;
            case ROW_EXPIRED -> Command.RowVerdict.EXPIRED;
            case ROW_FOREIGN -> Command.RowVerdict.FOREIGN;
            case ROW_NOT_LEADER -> Command.RowVerdict.NOT_LEADER;
            case ROW_VERDICT_CODE_UNSPECIFIED -> throw frame.unknownCode();
        };
    }

    /**
     * Returns the code of a frame. A code that only a newer node knows must not end the stream, so it maps to the
     * weakest meaning of its frame, such as refused or pending.
     */
    private static <E> E code(FrameReader frame, IntFunction<@Nullable E> known, E fallback) {
        @Nullable E found = known.apply(frame.code());
        return found == null ? fallback : found;
    }

    private static Answer result(Result result) {
        return switch (result.getOutcome()) {
            case PENDING, UNRECOGNIZED -> new Answer.Pending();
            case COMMITTED -> new Answer.Committed(branches(result));
            case ABORTED -> new Answer.Aborted(AbortCauseCodec.fromProto(result.getCause()));
            case MIXED -> new Answer.Mixed(branches(result));
            case HAZARD -> new Answer.Hazard(branches(result));
            case EXPIRED -> new Answer.OutcomeExpired();
            case OUTCOME_UNSPECIFIED -> throw new IllegalArgumentException("outcome 0 is not known");
        };
    }

    private static List<BranchId> branches(Result result) {
        checkRange("number of branches in result", result.getBranchesCount(), 0, CallCounts.MAX_BRANCHES);
        List<BranchId> branches = new ArrayList<>(result.getBranchesCount());
        result.getBranchesList().forEach(branch -> branches.add(BranchId.parse(branch)));
        return branches;
    }

    private static Answer refused(Frame frame) {
        for (Answer.Reason reason : Answer.Reason.values()) {
            if (reason.name().equals(frame.getReason())) {
                return new Answer.Refused(reason, term(frame.getTerm(), 0), frame.getDetail());
            }
        }
        // A reason that only a newer node knows. Treat the request as refused and not retryable.
        return new Answer.Refused(
                Answer.Reason.NOT_APPLICABLE, term(frame.getTerm(), 0), frame.getReason() + ": " + frame.getDetail());
    }

    private static long checkRange(String field, long value, long min, long max) {
        if (value < min || value > max) {
            throw new IllegalArgumentException(
                    field + " must be " + min + " to " + max + ", not " + Long.toUnsignedString(value));
        }
        return value;
    }

    private static JoinKey key(Frame lease) {
        return new JoinKey(lease.getKeyLow(), lease.getKeyHigh());
    }
}
