package dev.assent.protocol.coordinator;

import dev.assent.api.BranchId;
import dev.assent.api.TransactionId;
import dev.assent.protocol.access.Caller;
import dev.assent.protocol.coordinator.Effect.Reply;
import dev.assent.protocol.rpc.Answer;
import dev.assent.protocol.rpc.Answer.Reason;
import dev.assent.protocol.rpc.Request;
import java.util.List;
import java.util.Optional;

/** Handles requests from initiators and operators on a ready leader. */
final class RequestHandler {
    private final ShardIdentity identity;
    private final LeaderState leader;

    RequestHandler(ShardIdentity identity, LeaderState leader) {
        this.identity = identity;
        this.leader = leader;
    }

    void on(RequestId id, Request request, Caller caller, TransactionStepContext context, List<Effect> out) {
        if (request instanceof Request.Begin begin) {
            begin(id, begin, caller, context, out);
        } else if (request instanceof Request.Commit commit) {
            commit(id, commit, context, out);
        } else if (request instanceof Request.Rollback rollback) {
            rollback(id, rollback, context, out);
        } else if (request instanceof Request.OutcomeQuery query) {
            outcome(id, query.xid(), context, out);
        } else if (request instanceof Request.Retry retry) {
            retry(id, retry.xid(), context, out);
        } else if (request instanceof Request.Abandon abandon) {
            abandon(id, abandon, context, out);
        } else if (request instanceof Request.Settle settle) {
            settle(id, settle, context, out);
        } else if (request instanceof Request.Audit) {
            out.add(new Reply(id, new Answer.Done()));
        }
    }

    private void begin(
            RequestId id, Request.Begin begin, Caller caller, TransactionStepContext context, List<Effect> out) {
        if (begin.xid().isEmpty()) {
            if (leader.drain().refusesBegin(leader, context, out)) {
                String detail = "the shard's leader is about to change; retry, on any node";
                out.add(new Reply(id, new Answer.Refused(Reason.DRAINING, 0, detail)));
                return;
            }
            if (refuseIfFull(id, leader.isFull() || leader.exceedsQuota(caller), out)) {
                return;
            }
            TransactionId xid = leader.openOwn(identity, caller.identity(), begin.timeoutNanos(), context);
            leader.deliver(xid, new TransactionInput.Begun(id), context, out);
            return;
        }
        TransactionId xid = begin.xid().get();
        if (refuseIfMisrouted(id, xid, out)
                || leader.deliverIfInMemory(xid, new TransactionInput.Begun(id), context, out)) {
            return;
        }
        LoggedStatus status = leader.loggedStatus(xid);
        if (status == LoggedStatus.NEVER_LEASED) {
            out.add(new Reply(id, LoggedStatusAnswers.outcome(status, xid, context)));
        } else if (status != LoggedStatus.UNOPENED) {
            out.add(TransactionStepContext.staleBegin(id, xid));
        } else if (!refuseIfFull(id, leader.isFullFor(xid), out)) {
            leader.openActive(xid, begin.timeoutNanos(), context);
            leader.deliver(xid, new TransactionInput.Begun(id), context, out);
        }
    }

    private void commit(RequestId id, Request.Commit commit, TransactionStepContext context, List<Effect> out) {
        TransactionId xid = commit.xid();
        if (refuseIfMisrouted(id, xid, out)) {
            return;
        }
        TransactionInput requested =
                new TransactionInput.CommitRequested(id, commit.mode(), commit.callCounts(), commit.protocol());
        if (leader.deliverIfInMemory(xid, requested, context, out)) {
            return;
        }
        LoggedStatus status = leader.loggedStatus(xid);
        if (status == LoggedStatus.UNOPENED) {
            // The leader has not seen this xid. Empty call counts mean that it did no work; otherwise its branches are
            // missing.
            leader.openActive(xid, 0, context);
            leader.deliver(xid, requested, context, out);
        } else {
            out.add(new Reply(id, LoggedStatusAnswers.outcome(status, xid, context)));
        }
    }

    private void rollback(RequestId id, Request.Rollback rollback, TransactionStepContext context, List<Effect> out) {
        TransactionId xid = rollback.xid();
        if (refuseIfMisrouted(id, xid, out)
                || leader.deliverIfInMemory(
                        xid, new TransactionInput.RollbackRequested(id, rollback.cause()), context, out)) {
            return;
        }
        LoggedStatus status = leader.loggedStatus(xid);
        if (status == LoggedStatus.UNOPENED) {
            leader.closeAborted(xid, rollback.cause(), context);
            out.add(new Reply(id, context.aborted(xid, rollback.cause())));
        } else {
            out.add(new Reply(id, LoggedStatusAnswers.outcome(status, xid, context)));
        }
    }

    private void outcome(RequestId id, TransactionId xid, TransactionStepContext context, List<Effect> out) {
        if (refuseIfMisrouted(id, xid, out)
                || leader.deliverIfInMemory(xid, new TransactionInput.OutcomeRequested(id), context, out)) {
            return;
        }
        LoggedStatus status = leader.loggedStatus(xid);
        if (status == LoggedStatus.UNOPENED) {
            // Close the xid so that the answer stays true.
            leader.close(xid);
        }
        out.add(new Reply(id, LoggedStatusAnswers.outcome(status, xid, context)));
    }

    private void retry(RequestId id, TransactionId xid, TransactionStepContext context, List<Effect> out) {
        if (refuseIfMisrouted(id, xid, out)
                || leader.deliverIfInMemory(xid, new TransactionInput.RetryRequested(id), context, out)) {
            return;
        }
        LoggedStatus status = leader.loggedStatus(xid);
        boolean isUnknown = status == LoggedStatus.NEVER_LEASED || status == LoggedStatus.UNOPENED;
        out.add(
                isUnknown
                        ? notApplicable(id, xid, "the coordinator has received no message about it", context)
                        : new Reply(id, new Answer.Done()));
    }

    private void abandon(RequestId id, Request.Abandon abandon, TransactionStepContext context, List<Effect> out) {
        if (refuseIfMisrouted(id, abandon.xid(), out)) {
            return;
        }
        Optional<Transaction> inMemory = leader.transactions().get(abandon.xid());
        if (inMemory.filter(tx -> isWaitedFor(tx, abandon.branch())).isEmpty()) {
            String reason = "branch " + abandon.branch() + " has no pending commit or Cancel";
            out.add(notApplicable(id, abandon.xid(), reason, context));
            return;
        }
        leader.submitForOperator(
                id,
                new LogRecord.Abandoned(abandon.xid(), abandon.branch(), abandon.operator(), abandon.reason()),
                out);
    }

    /**
     * Returns whether the leader waits for the branch. After an abort it waits only for TCC branches, because no other
     * branch leaves anything to release. A logged 3PC abort waits for all its branches.
     */
    private static boolean isWaitedFor(Transaction tx, BranchId branch) {
        List<PhaseTwoBranch> branches = List.of();
        if (tx instanceof Transaction.Committing committing) {
            branches = committing.branches();
        } else if (tx instanceof Transaction.Aborting aborting && branch.isTcc()) {
            branches = aborting.branches();
        } else if (tx instanceof ThreePhaseTransaction.LoggedAborting revoking) {
            branches = revoking.aborting().branches();
        }
        return branches.stream().anyMatch(b -> b.id().equals(branch) && b.progress() == PhaseTwoBranch.Progress.SENT);
    }

    private void settle(RequestId id, Request.Settle settle, TransactionStepContext context, List<Effect> out) {
        if (refuseIfMisrouted(id, settle.xid(), out)) {
            return;
        }
        ReplicatedState state = context.state();
        boolean isAbandoned = state.abandoned(settle.xid()).contains(settle.branch());
        Optional<LogRecord.HeuristicFound> heuristic = state.heuristics(settle.xid()).stream()
                .filter(found -> found.branch().equals(settle.branch()))
                .findFirst();
        if (!isAbandoned && heuristic.isEmpty()) {
            String reason = "branch " + settle.branch() + " is neither heuristic nor abandoned";
            out.add(notApplicable(id, settle.xid(), reason, context));
            return;
        }
        if (isAbandoned
                && state.isPreCommitted(settle.xid())
                && state.decision(settle.xid()).isPresent()) {
            // The other branches would forget the commit. If this branch returned in doubt, it would then learn ABORT
            // from them.
            String reason = "cannot settle branch " + settle.branch()
                    + " of a three-phase commit: it may return and query the other branches, which must retain the"
                    + " commit until then. If its database is lost, start a service that serves "
                    + settle.branch().resource()
                    + " on the replacement database. That completes the branch or makes it possible to settle it";
            out.add(notApplicable(id, settle.xid(), reason, context));
            return;
        }
        heuristic.ifPresent(found -> leader.settling(found, context.nowNanos()));
        leader.submitForOperator(
                id, new LogRecord.Settled(settle.xid(), settle.branch(), settle.operator(), settle.reason()), out);
    }

    /** Refuses an operator's request. An xid that was never leased gets its own error. */
    private Effect notApplicable(RequestId id, TransactionId xid, String reason, TransactionStepContext context) {
        LoggedStatus status = leader.loggedStatus(xid);
        return status == LoggedStatus.NEVER_LEASED
                ? new Reply(id, LoggedStatusAnswers.outcome(status, xid, context))
                : TransactionStepContext.notApplicable(id, "transaction " + xid + ": " + reason);
    }

    private static boolean refuseIfFull(RequestId id, boolean isFull, List<Effect> out) {
        if (isFull) {
            out.add(new Reply(
                    id,
                    new Answer.Refused(
                            Reason.TOO_MANY_TRANSACTIONS,
                            0,
                            "the shard has reached its transaction limit, in total or for this caller; retry"
                                    + " later")));
        }
        return isFull;
    }

    private boolean refuseIfMisrouted(RequestId id, TransactionId xid, List<Effect> out) {
        Optional<RoutingError> routingError = RoutingError.of(xid, identity, leader.term());
        if (routingError.isPresent()) {
            out.add(new Reply(id, routingError.get().toAnswer(xid, leader.term())));
        }
        return routingError.isPresent();
    }
}
