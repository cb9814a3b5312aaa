package dev.assent.protocol.coordinator;

import static dev.assent.protocol.coordinator.TransactionStepContext.answer;
import static dev.assent.protocol.coordinator.TransactionStepContext.refuse;

import dev.assent.api.AbortReason;
import dev.assent.api.BranchId;
import dev.assent.api.InstanceId;
import dev.assent.api.ResourceName;
import dev.assent.api.TransactionId;
import dev.assent.protocol.AbortCause;
import dev.assent.protocol.access.Caller;
import dev.assent.protocol.access.Identity;
import dev.assent.protocol.access.Role;
import dev.assent.protocol.coordinator.Effect.Reply;
import dev.assent.protocol.coordinator.Effect.Send;
import dev.assent.protocol.rpc.Answer;
import dev.assent.protocol.rpc.BranchReport;
import dev.assent.protocol.rpc.Command;
import dev.assent.protocol.rpc.IdRange;
import dev.assent.protocol.rpc.Notice;
import dev.assent.protocol.rpc.Request;
import dev.assent.protocol.rpc.TransactionMessage;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;

/**
 * Enforces the authorization rules that depend on a transaction, before a ready leader handles a message.
 *
 * <p><b>Invariant:</b> only the owner of a transaction, a holder of its join token, a server of an enlisted resource or
 * an operator can change what its branches do. The <em>owner</em> is the identity that leased the number or called
 * Begin. A leader forgets the owners of earlier terms, whose transactions no request can influence.
 *
 * <p>The gate only refuses, drops or answers PENDING. The protocol tolerates each as a lost message, so no rule can
 * break atomicity. No rule applies to {@link Identity#ANONYMOUS}.
 */
final class AccessGate {
    /** Above this many unsettled findings of a resource, reports about its ended transactions are not logged. */
    static final int MAX_REPORTED_FINDINGS = 1_000;

    /** Above this many, the resource gets no new branches, each of which could add a finding. */
    static final int MAX_FINDINGS = 10_000;

    /** The number of transactions with failing Cancels that a resource may have listed, however busy the shard is. */
    private static final int RESERVED_CANCELS = 32;

    private final ShardIdentity shard;
    private final LeaderState leader;
    private final TransactionStepContext context;
    private final List<Effect> out;

    AccessGate(ShardIdentity shard, LeaderState leader, TransactionStepContext context, List<Effect> out) {
        this.shard = shard;
        this.leader = leader;
        this.context = context;
        this.out = out;
    }

    // ---- requests ----

    /** Passes the request to the {@link RequestHandler} if the caller may send it, and otherwise answers it. */
    void on(RequestId id, Request request, Caller caller) {
        RequestHandler handler = new RequestHandler(shard, leader);
        Optional<TransactionId> xid = xidOf(request);
        if (caller.identity().isAnonymous() || (xid.isPresent() && isMisrouted(xid.get()))) {
            handler.on(id, request, caller, context, out);
            return;
        }
        Optional<Answer> refusal = refusal(request, xid, caller);
        if (refusal.isPresent()) {
            out.add(new Reply(id, refusal.get()));
            return;
        }
        // Decide first: the request may end the lease that names the owner.
        boolean mayReadCause = xid.isEmpty() || mayReadCause(xid.get(), caller);
        int first = out.size();
        handler.on(id, request, caller, context, out);
        changeAnswer(id, first, answer -> mayReadCause ? withToken(answer, xid.isEmpty()) : withoutCause(answer));
    }

    private static Optional<TransactionId> xidOf(Request request) {
        if (request instanceof Request.Begin begin) {
            return begin.xid();
        }
        return request instanceof TransactionMessage about ? Optional.of(about.xid()) : Optional.empty();
    }

    private Optional<Answer> refusal(Request request, Optional<TransactionId> xid, Caller caller) {
        boolean isCompletion = request instanceof Request.Commit
                || (request instanceof Request.Rollback rollback
                        && !rollback.cause().isOperatorRollback());
        if (request instanceof Request.OutcomeQuery query) {
            // The query would close the number. Even its owner may be serving a stranger's call with a guessed ID.
            return isUnopened(query.xid()) ? Optional.of(new Answer.Pending()) : Optional.empty();
        } else if (!isCompletion && !(request instanceof Request.Begin)) {
            return caller.has(Role.OPERATOR) ? Optional.empty() : denied(caller, "is not an operator");
        } else if (xid.isEmpty()) {
            return Optional.empty();
        } else if (isStranger(xid.get(), caller)) {
            return denied(caller, "did not begin transaction " + xid.get());
        } else if (request instanceof Request.Commit && isUnopened(xid.get()) && leader.exceedsQuota(caller)) {
            // A commit opens its transaction even in a full shard.
            AbortCause cause = AbortCause.of(AbortReason.OVERLOADED, caller.identity() + " has reached its quota");
            leader.closeAborted(xid.get(), cause, context);
            return Optional.of(new Answer.Aborted(cause));
        }
        return Optional.empty();
    }

    private static Optional<Answer> denied(Caller caller, String reason) {
        return Optional.of(new Answer.Refused(Answer.Reason.DENIED, 0, caller.identity() + " " + reason));
    }

    /** Returns whether a request could influence the transaction, and the caller is not its owner. */
    private boolean isStranger(TransactionId xid, Caller caller) {
        Optional<Identity> owner = leader.ownerOf(xid);
        // The leader's own unused numbers have no owner yet.
        return owner.isPresent() ? !owner.get().equals(caller.identity()) : isUnopened(xid);
    }

    private boolean mayReadCause(TransactionId xid, Caller caller) {
        return caller.has(Role.VIEWER)
                || leader.ownerOf(xid)
                        .map(Identity::name)
                        .or(() -> context.history().findNotable(xid).map(Timeline::owner))
                        .filter(caller.identity().name()::equals)
                        .isPresent();
    }

    /** Hides the cause, which may quote data. A change of leader is no secret. */
    private static Answer withoutCause(Answer answer) {
        return answer instanceof Answer.Aborted aborted && aborted.cause().kind() != AbortReason.LEADER_CHANGED
                ? new Answer.Aborted(AbortCause.of(AbortReason.NOT_KNOWN))
                : answer;
    }

    private Answer withToken(Answer answer, boolean isLeadersNumber) {
        return isLeadersNumber && answer instanceof Answer.Begun begun
                ? new Answer.Begun(begun.xid(), begun.timeoutNanos(), tokenOf(begun.xid()))
                : answer;
    }

    private void changeAnswer(RequestId id, int first, UnaryOperator<Answer> change) {
        for (int i = first; i < out.size(); i++) {
            if (out.get(i) instanceof Reply reply && reply.request().equals(id)) {
                out.set(i, new Reply(id, change.apply(reply.answer())));
            }
        }
    }

    // ---- notices ----

    /** Passes the notice to the {@link NoticeHandler} if the instance may send it. Otherwise answers or drops it. */
    void on(InstanceId from, Notice notice) {
        // An instance is also anonymous once its session has ended, and its last message can arrive after that.
        boolean isAnonymous = context.instances().callerOf(from).identity().isAnonymous();
        if (isAnonymous ? shard.secret().isNone() : admits(from, notice)) {
            new NoticeHandler(shard, leader).on(from, notice, isAnonymous ? context : contextFor(notice), out);
        }
    }

    /**
     * Decides for each resource whether the report of a failing Cancel may add a branch. The sender can invent that
     * branch and then report a finding for it, so the quota of findings applies.
     */
    private TransactionStepContext contextFor(Notice notice) {
        if (!(notice instanceof Notice.Reported reported && isFailure(reported))) {
            return context;
        }
        ResourceName resource = reported.branch().resource();
        boolean hasReserve =
                !leader.isFull() && leader.transactions().memory().ownerlessOf(resource) < RESERVED_CANCELS;
        return context.withRoom(
                (context.hasRoom() || hasReserve) && context.state().heuristicsCount(resource) < MAX_REPORTED_FINDINGS);
    }

    private static boolean isFailure(Notice.Reported reported) {
        return reported.report() == BranchReport.BUSY || reported.report() == BranchReport.NOT_MINE;
    }

    private boolean admits(InstanceId from, Notice notice) {
        if (notice instanceof Notice.Enlist it) {
            return admitsEnlistment(from, it);
        } else if (notice instanceof Notice.Voted it) {
            return admits(from, it.xid(), it.branch(), Optional.empty());
        } else if (notice instanceof Notice.Joined it) {
            return admits(from, it.xid(), it.branch(), Optional.empty());
        } else if (notice instanceof Notice.AcceptorAnswered it) {
            return admits(from, it.xid(), it.branch(), Optional.empty());
        } else if (notice instanceof Notice.Reported it) {
            return admits(from, it.xid(), it.branch(), Optional.empty()) && !wouldAddBranch(it);
        } else if (notice instanceof Notice.DecisionQueried it) {
            Effect pending = answer(from, it.xid(), it.branch(), Command.Verdict.PENDING);
            if (isOutsideThreePhaseCommit(it.xid(), it.branch())) {
                out.add(pending);
                return false;
            }
            return admits(from, it.xid(), it.branch(), Optional.of(pending));
        } else if (notice instanceof Notice.RowQueried it) {
            Effect pending = new Send(from, new Command.RowAnswer(it.xid(), it.branch(), Command.RowVerdict.PENDING));
            return admits(from, it.xid(), it.branch(), Optional.of(pending));
        }
        // The others concern only the sender's own leases.
        return true;
    }

    /**
     * Requires that the instance serves the branch's resource. That the branch's ID names the instance proves nothing,
     * because the sender chose it. Also keeps the message, which has no token, from closing an unused number.
     */
    private boolean admits(InstanceId from, TransactionId xid, BranchId branch, Optional<Effect> ifUnopened) {
        if (!context.instances().serves(from, branch.resource()) || namesOutsider(from, branch)) {
            return false;
        } else if (!isMisrouted(xid) && isUnopened(xid)) {
            ifUnopened.ifPresent(out::add);
            return false;
        }
        return true;
    }

    /** Returns whether other branches are deciding the transaction. The answer to their queries may contain tickets. */
    private boolean isOutsideThreePhaseCommit(TransactionId xid, BranchId branch) {
        return leader.transactions().get(xid).orElse(null) instanceof ThreePhaseTransaction.PreCommitting undecided
                && !undecided.acceptors().contains(branch);
    }

    /** Returns whether the ID names an instance of another service, which would receive the branch's commands and costs. */
    private boolean namesOutsider(InstanceId from, BranchId branch) {
        InstanceId named = branch.instance();
        return !named.equals(from)
                && !context.instances().isLost(named)
                && !context.instances().serves(named, branch.resource());
    }

    /** Returns whether the report of a failing Cancel would add a branch that never showed the token. */
    private boolean wouldAddBranch(Notice.Reported reported) {
        TransactionTable.Entry entry = leader.transactions().find(reported.xid());
        return isFailure(reported)
                && entry != null
                && entry.identity().isPresent()
                && entry.transaction() instanceof Transaction.Aborting aborting
                && aborting.branches().stream().noneMatch(known -> known.id().equals(reported.branch()));
    }

    /** Requires the token even of the owner, which may be serving a stranger's call with a guessed ID. */
    private boolean admitsEnlistment(InstanceId from, Notice.Enlist enlist) {
        TransactionId xid = enlist.xid();
        if (isMisrouted(xid) || xid.term() != leader.term()) {
            return true;
        } else if (namesOutsider(from, enlist.branch())) {
            out.add(refuse(from, xid, enlist.branch(), Command.Refusal.NOT_YOURS));
            return false;
        } else if (enlist.token() != tokenOf(xid)) {
            out.add(refuse(from, xid, enlist.branch(), Command.Refusal.DENIED));
            return false;
        } else if (context.state().heuristicsCount(enlist.branch().resource()) >= MAX_FINDINGS) {
            out.add(refuse(from, xid, enlist.branch(), Command.Refusal.OVERLOADED));
            return false;
        }
        return true;
    }

    private long tokenOf(TransactionId xid) {
        return shard.secret().ofRange(IdRange.of(xid)).tokenOf(xid);
    }

    private boolean isMisrouted(TransactionId xid) {
        return RoutingError.of(xid, shard, leader.term()).isPresent();
    }

    private boolean isUnopened(TransactionId xid) {
        return leader.isUnopened(xid);
    }
}
