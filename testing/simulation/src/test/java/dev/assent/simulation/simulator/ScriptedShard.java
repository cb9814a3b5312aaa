package dev.assent.simulation.simulator;

import dev.assent.api.AbortReason;
import dev.assent.api.BranchId;
import dev.assent.api.InstanceId;
import dev.assent.api.ResourceName;
import dev.assent.api.TransactionId;
import dev.assent.protocol.AbortCause;
import dev.assent.protocol.CallCounts;
import dev.assent.protocol.Vote;
import dev.assent.protocol.coordinator.Effect;
import dev.assent.protocol.coordinator.HeuristicKind;
import dev.assent.protocol.coordinator.Input;
import dev.assent.protocol.coordinator.LogRecord;
import dev.assent.protocol.coordinator.NodeId;
import dev.assent.protocol.coordinator.ReplicatedState;
import dev.assent.protocol.coordinator.RequestId;
import dev.assent.protocol.coordinator.ShardCore;
import dev.assent.protocol.coordinator.ShardIdentity;
import dev.assent.protocol.coordinator.ShardSettings;
import dev.assent.protocol.coordinator.TransactionView;
import dev.assent.protocol.rpc.AnswerMode;
import dev.assent.protocol.rpc.BranchReport;
import dev.assent.protocol.rpc.Command;
import dev.assent.protocol.rpc.IdRange;
import dev.assent.protocol.rpc.Notice;
import dev.assent.protocol.rpc.Request;
import java.util.List;
import java.util.Optional;

/** A production shard core with its replicated state, and scripts that bring a transaction into each state. */
final class ScriptedShard {
    static final long TERM = 2;
    static final int SHARD = 0;
    /** The owner of {@link #A}. */
    static final InstanceId P = instance("p");
    /** The owner of {@link #B}. */
    static final InstanceId Q = instance("q");
    /** The initiator. */
    static final InstanceId I = instance("i");

    static final BranchId A = new BranchId(new ResourceName("a"), P, 1);
    static final BranchId B = new BranchId(new ResourceName("b"), Q, 1);
    static final AbortCause ROLLED_BACK = AbortCause.of(AbortReason.ROLLED_BACK);

    private static final long SECOND = 1_000_000_000;
    private static final NodeId NODE = new NodeId("n1");
    private static final long HOUR = 3_600 * SECOND;
    /** Leases and retention never expire, so a tick affects only the transaction. */
    private static final ShardSettings SETTINGS = new ShardSettings(
            30 * SECOND,
            HOUR,
            5 * SECOND,
            5 * SECOND,
            HOUR,
            HOUR,
            SECOND,
            30 * SECOND,
            64L << 20,
            HOUR,
            HOUR,
            1_000,
            ShardSettings.DEFAULTS.maxTransactionBytes());

    final ReplicatedState state = new ReplicatedState();
    final ShardCore core = new ShardCore(new ShardIdentity(ClusterModel.CLUSTER, SHARD, NODE, 7), SETTINGS, state);
    private final CoverageRecorder coverage;
    private long firstSeq;
    private long requests;
    private long nowNanos = SECOND;

    /** Creates a follower that has a session with every participant. */
    ScriptedShard(CoverageRecorder coverage) {
        this.coverage = coverage;
        applied(1, new LogRecord.ClusterCreated(ClusterModel.CLUSTER, SHARD, 1));
        applied(1, new LogRecord.LeaderStarted(new NodeId("n2"), 1));
        opens(P, "a");
        opens(Q, "b");
        opens(I, "c");
    }

    private static InstanceId instance(String name) {
        return new InstanceId(name.repeat(InstanceId.LENGTH));
    }

    // ---- inputs ----

    List<Effect> on(Input input) {
        coverage.before(core, input, nowNanos);
        List<Effect> effects = core.on(input, nowNanos);
        coverage.after(effects);
        return effects;
    }

    List<Effect> opens(InstanceId instance, String resource) {
        return on(new Input.SessionOpened(instance, instance.toString(), List.of(new ResourceName(resource))));
    }

    List<Effect> applied(long term, LogRecord record) {
        return on(new Input.Applied(term, record, state.apply(term, record)));
    }

    List<Effect> receive(InstanceId from, Notice notice) {
        return on(new Input.NoticeReceived(from, notice));
    }

    List<Effect> asked(Request request) {
        return on(new Input.RequestReceived(new RequestId("c", ++requests), request));
    }

    /** Advances time until a timer has an effect. A distant timer is armed in several steps. */
    List<Effect> ticks() {
        String before = core.canonical();
        long untilNanos = nowNanos + HOUR;
        List<Effect> effects;
        do {
            nowNanos = Math.max(nowNanos, Math.min(core.nextDeadlineNanos(), untilNanos));
            effects = on(new Input.Tick());
        } while (effects.isEmpty() && nowNanos < untilNanos && core.canonical().equals(before));
        return effects;
    }

    // ---- states ----

    /** Returns the transaction's current state. */
    String stateOf(TransactionId xid) {
        Optional<String> seen = core.view(xid, nowNanos).map(TransactionView::state);
        return core.isReady() ? seen.orElse("ELSEWHERE") : "not leading";
    }

    String shardState() {
        if (core.isReady()) {
            return "READY";
        }
        return core.canonical().contains("isAwaiting=true") ? "AWAITING" : "FOLLOWER";
    }

    void awaits() {
        on(new Input.LeadershipWon());
    }

    ScriptedShard leads() {
        awaits();
        applied(TERM, ownStart());
        for (Effect effect : receive(I, new Notice.IdRangeRequested())) {
            if (effect instanceof Effect.Send send && send.command() instanceof Command.Lease lease) {
                firstSeq = lease.idRange().firstSeq();
            }
        }
        return this;
    }

    static LogRecord ownStart() {
        return new LogRecord.LeaderStarted(NODE, 7);
    }

    /** Returns an ID from the leased range. */
    TransactionId xid(int number) {
        return new TransactionId(ClusterModel.CLUSTER, SHARD, TERM, firstSeq + number);
    }

    /** Enlists both branches. */
    void active(TransactionId xid) {
        receive(P, new Notice.Enlist(xid, A, 0));
        receive(Q, new Notice.Enlist(xid, B, 0));
    }

    void preparing(TransactionId xid) {
        active(xid);
        asked(commit(xid));
    }

    void deciding(TransactionId xid) {
        preparing(xid);
        receive(P, new Notice.Voted(xid, A, Vote.YES, 1));
        receive(Q, new Notice.Voted(xid, B, Vote.YES, 1));
    }

    /** Reaches DECIDING with only one TCC branch, which has nothing to confirm. */
    void decidingWithoutEffect(TransactionId xid) {
        BranchId branch = BranchId.ofCall(A.resource(), xid, "call");
        receive(P, new Notice.Enlist(xid, branch, 0));
        asked(new Request.Commit(
                xid, AnswerMode.AFTER_APPLY, new CallCounts(List.of(new CallCounts.BranchCalls(branch, 1)), true)));
        receive(P, new Notice.Voted(xid, branch, Vote.READ_ONLY, 1));
    }

    void committing(TransactionId xid) {
        deciding(xid);
        applied(TERM, decision(xid));
    }

    void ending(TransactionId xid) {
        committing(xid);
        done(xid);
    }

    void done(TransactionId xid) {
        receive(P, new Notice.Reported(xid, A, BranchReport.DONE));
        receive(Q, new Notice.Reported(xid, B, BranchReport.DONE));
    }

    void committed(TransactionId xid) {
        ending(xid);
        applied(TERM, new LogRecord.Ended(xid));
    }

    void aborting(TransactionId xid) {
        active(xid);
        asked(new Request.Rollback(xid, ROLLED_BACK));
    }

    void aborted(TransactionId xid) {
        asked(new Request.Rollback(xid, ROLLED_BACK));
    }

    /** Commits the transaction and forgets its whole ID range. */
    void expired(TransactionId xid) {
        committed(xid);
        receive(I, new Notice.IdRangeReturned(IdRange.of(xid)));
        applied(TERM, new LogRecord.Forgotten(IdRange.of(xid)));
    }

    /** Elects a leader that finds a decision from an earlier term, and returns that transaction. */
    TransactionId resumed() {
        TransactionId xid = new TransactionId(ClusterModel.CLUSTER, SHARD, 1, 5);
        applied(1, decision(xid));
        leads();
        return xid;
    }

    // ---- messages ----

    static LogRecord decision(TransactionId xid) {
        return new LogRecord.CommitDecided(xid, List.of(A, B), 0);
    }

    static LogRecord heuristic(TransactionId xid, HeuristicKind kind) {
        return new LogRecord.HeuristicFound(xid, A, kind);
    }

    static Request commit(TransactionId xid) {
        List<CallCounts.BranchCalls> calls =
                List.of(new CallCounts.BranchCalls(A, 1), new CallCounts.BranchCalls(B, 1));
        return new Request.Commit(xid, AnswerMode.AFTER_APPLY, new CallCounts(calls, true));
    }
}
