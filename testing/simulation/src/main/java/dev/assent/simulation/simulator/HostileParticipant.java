package dev.assent.simulation.simulator;

import dev.assent.api.AbortReason;
import dev.assent.api.BranchId;
import dev.assent.api.InstanceId;
import dev.assent.api.ResourceName;
import dev.assent.api.TransactionId;
import dev.assent.protocol.AbortCause;
import dev.assent.protocol.CallCounts;
import dev.assent.protocol.Decision;
import dev.assent.protocol.Vote;
import dev.assent.protocol.access.Caller;
import dev.assent.protocol.access.Identity;
import dev.assent.protocol.access.Role;
import dev.assent.protocol.coordinator.Effect;
import dev.assent.protocol.coordinator.Input;
import dev.assent.protocol.coordinator.ReplicatedState;
import dev.assent.protocol.coordinator.RequestId;
import dev.assent.protocol.coordinator.ShardCore;
import dev.assent.protocol.coordinator.TransactionView;
import dev.assent.protocol.rpc.AnswerMode;
import dev.assent.protocol.rpc.BranchReport;
import dev.assent.protocol.rpc.IdRange;
import dev.assent.protocol.rpc.JoinKey;
import dev.assent.protocol.rpc.Notice;
import dev.assent.protocol.rpc.Request;
import dev.assent.protocol.threephase.AcceptorAnswer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Runs one replica as a node with TLS would, and attacks it as a compromised service. Active in the runs of seeds from
 * {@value #FIRST_SEED}, so that lower seeds keep their histories.
 *
 * <p>The honest services get identities and join tokens, so the usual invariants show that no rule blocks them. The
 * stranger knows every ID and name, but no token. It sends every message about a transaction to a <em>copy</em> of the
 * leader. The transaction must not change, and no effect may reach the log or another process.
 */
final class HostileParticipant {
    static final long FIRST_SEED = 1_000_000_000;

    private static final JoinKey SECRET = new JoinKey(1, 2);
    private static final InstanceId SELF = new InstanceId("hostile00000");
    private static final ResourceName OWN = new ResourceName("hostile-db");
    private static final Caller STRANGER = new Caller(new Identity("stranger"), Role.SERVICE, List.of(OWN));
    private static final int ATTACK_PERCENT = 5;

    private final ShardReplica replica;
    private final ClusterModel model;
    private final RandomStream rng;
    private final Map<String, Caller> callers = new HashMap<>();
    private String victimName = "";

    HostileParticipant(ShardReplica replica) {
        this.replica = replica;
        this.model = replica.node.model;
        this.rng = RandomStream.ofIncarnation(9_000_000L + replica.node.slot.index * 10L + replica.group.shard, 1);
    }

    static JoinKey secretOf(ClusterModel model) {
        return model.plan.seed() >= FIRST_SEED ? SECRET : JoinKey.NONE;
    }

    /** Returns the input with the identity and token that its honest sender would have. */
    Input authenticated(Input input) {
        if (model.plan.seed() < FIRST_SEED) {
            return input;
        } else if (input instanceof Input.SessionOpened it) {
            Caller caller = new Caller(new Identity(it.name()), Role.SERVICE, it.resources());
            callers.put(it.instance().incarnation(), caller);
            victimName = it.name();
            return new Input.SessionOpened(
                    it.instance(), it.name(), it.resources(), it.secondInstanceResources(), caller);
        } else if (input instanceof Input.RequestReceived it) {
            Caller caller = callers.getOrDefault(it.id().origin(), Caller.ANONYMOUS);
            return new Input.RequestReceived(it.id(), it.request(), "", caller, Optional.empty());
        } else if (input instanceof Input.NoticeReceived it && it.notice() instanceof Notice.Enlist enlist) {
            long token = SECRET.ofRange(IdRange.of(enlist.xid())).tokenOf(enlist.xid());
            return new Input.NoticeReceived(it.instance(), enlist.withToken(token));
        }
        return input;
    }

    /** Sometimes attacks the leader's oldest transactions, and the numbers that follow theirs. */
    void maybeAttack(long nowNanos) {
        if (model.plan.seed() < FIRST_SEED
                || replica.core.transactionCount() == 0
                || !model.random.chance(RandomPurpose.SCENARIO, rng, ATTACK_PERCENT)) {
            return;
        }
        ShardCore copy = replica.core.copy(ReplicatedState.of(replica.state.snapshot()));
        requireHarmless(copy, new Input.SessionOpened(SELF, victimName, List.of(OWN), List.of(), STRANGER), nowNanos);
        for (TransactionView open : copy.views(3, nowNanos)) {
            TransactionId xid = open.xid();
            attack(copy, xid, nowNanos);
            attack(copy, new TransactionId(xid.cluster(), xid.shard(), xid.term(), xid.seq() + 1), nowNanos);
        }
    }

    private void attack(ShardCore copy, TransactionId xid, long nowNanos) {
        TransactionView before = copy.view(xid, nowNanos).orElseThrow();
        List<Input> inputs = new ArrayList<>();
        requests(xid)
                .forEach(request -> inputs.add(new Input.RequestReceived(
                        new RequestId(SELF.incarnation(), inputs.size()), request, "", STRANGER, Optional.empty())));
        List<BranchId> branches =
                new ArrayList<>(List.of(new BranchId(OWN, SELF, 1), BranchId.ofCall(OWN, xid, "call")));
        for (TransactionView.BranchView real : before.branches()) {
            branches.add(real.branch());
            branches.add(new BranchId(real.branch().resource(), SELF, 1));
        }
        // An abort is not logged, so a leader must believe what a service reports about its own resource.
        boolean isAborted = before.state().startsWith("ABORT");
        branches.forEach(
                branch -> notices(xid, branch, !isAborted || !branch.resource().equals(OWN))
                        .forEach(notice -> inputs.add(new Input.NoticeReceived(SELF, notice))));
        for (Input input : inputs) {
            requireHarmless(copy, input, nowNanos);
            TransactionView after = copy.view(xid, nowNanos).orElseThrow();
            if (!after.equals(before)) {
                throw new Violation(Violation.Invariant.STRANGER, input + " changed " + before + " to " + after);
            }
        }
    }

    private static void requireHarmless(ShardCore copy, Input input, long nowNanos) {
        for (Effect effect : copy.on(input, nowNanos)) {
            boolean isOwn = (effect instanceof Effect.Send send && send.to().equals(SELF))
                    || (effect instanceof Effect.Reply reply
                            && reply.request().origin().equals(SELF.incarnation()));
            if (!isOwn) {
                throw new Violation(Violation.Invariant.STRANGER, input + " caused " + effect);
            }
        }
    }

    private static List<Request> requests(TransactionId xid) {
        return List.of(
                new Request.Begin(Optional.of(xid), 1),
                new Request.OutcomeQuery(xid),
                new Request.Commit(xid, AnswerMode.AFTER_APPLY, CallCounts.NOT_COUNTED),
                new Request.Rollback(xid, AbortCause.of(AbortReason.ROLLED_BACK)),
                new Request.Rollback(xid, AbortCause.of(AbortReason.OPERATOR)),
                new Request.Retry(xid));
    }

    private static List<Notice> notices(TransactionId xid, BranchId branch, boolean withReports) {
        List<Notice> notices = new ArrayList<>(List.of(
                new Notice.IdRangeReturned(IdRange.of(xid)),
                new Notice.Enlist(xid, branch, 1, 42),
                new Notice.DecisionQueried(xid, branch),
                new Notice.AcceptorAnswered(xid, branch, new AcceptorAnswer.DecisionKnown(Decision.ABORT))));
        for (Vote vote : List.of(Vote.YES, Vote.READ_ONLY, Vote.no("hostile"))) {
            notices.add(new Notice.Voted(xid, branch, vote, 1));
            notices.add(new Notice.Joined(xid, branch, vote, 1));
        }
        for (Notice.RowState row : Notice.RowState.values()) {
            notices.add(new Notice.RowQueried(xid, branch, row));
        }
        for (BranchReport report : withReports ? List.of(BranchReport.values()) : List.of(BranchReport.DONE)) {
            notices.add(new Notice.Reported(xid, branch, report));
        }
        return notices;
    }
}
