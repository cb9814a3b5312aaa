package dev.assent.protocol.coordinator;

import static dev.assent.protocol.coordinator.TransactionStepContext.answer;
import static dev.assent.protocol.coordinator.TransactionStepContext.refuse;

import dev.assent.api.BranchId;
import dev.assent.api.InstanceId;
import dev.assent.api.TransactionId;
import dev.assent.protocol.coordinator.Effect.Send;
import dev.assent.protocol.coordinator.Transaction.Aborting;
import dev.assent.protocol.coordinator.Transaction.Committing;
import dev.assent.protocol.coordinator.Transaction.Ending;
import dev.assent.protocol.rpc.BranchReport;
import dev.assent.protocol.rpc.Command;
import dev.assent.protocol.rpc.Command.Refusal;
import dev.assent.protocol.rpc.Command.RowVerdict;
import dev.assent.protocol.rpc.Notice;
import java.util.List;
import java.util.Optional;

/**
 * Handles participant messages on a ready leader. A participant can veto a commit but never force one. The exception is
 * three-phase commit: once every branch has voted for it, a participant may report the branches' decision.
 */
final class NoticeHandler {
    private final ShardIdentity identity;
    private final LeaderState leader;

    NoticeHandler(ShardIdentity identity, LeaderState leader) {
        this.identity = identity;
        this.leader = leader;
    }

    void on(InstanceId from, Notice notice, TransactionStepContext context, List<Effect> out) {
        if (notice instanceof Notice.Enlist enlist) {
            enlist(from, enlist, context, out);
        } else if (notice instanceof Notice.Voted it) {
            vote(it.xid(), new TransactionInput.Voted(from, it.branch(), it.vote(), it.calls()), context, out);
        } else if (notice instanceof Notice.Joined it) {
            vote(it.xid(), new TransactionInput.Voted(from, it.branch(), it.vote(), it.calls(), true), context, out);
        } else if (notice instanceof Notice.DecisionQueried query) {
            queryDecision(from, query, context, out);
        } else if (notice instanceof Notice.Reported reported) {
            report(from, reported, context, out);
        } else if (notice instanceof Notice.RowQueried query) {
            row(from, query, context, out);
        } else if (notice instanceof Notice.AcceptorAnswered answered) {
            acceptor(from, answered, context, out);
        } else if (notice instanceof Notice.IdRangeRequested) {
            leader.lease(from, context.instances().callerOf(from), identity.secret(), context.nowNanos(), out);
        } else if (notice instanceof Notice.DrainReported report) {
            leader.drain().reported(from, report, leader, context, out);
        } else if (notice instanceof Notice.IdRangeReturned returned) {
            leader.leaseReturned(from, returned.idRange());
        }
    }

    private void enlist(InstanceId from, Notice.Enlist enlist, TransactionStepContext context, List<Effect> out) {
        TransactionId xid = enlist.xid();
        BranchId branch = enlist.branch();
        Optional<RoutingError> routingError = RoutingError.of(xid, identity, leader.term());
        if (routingError.isPresent()) {
            out.add(refuse(from, xid, branch, routingError.get().toEnlistRefusal()));
        } else if (!mayHold(from, branch, context) || !context.instances().serves(from, branch.resource())) {
            out.add(refuse(from, xid, branch, Refusal.NOT_YOURS));
        } else if (leader.mayNotEnlist(from, context.instances().callerOf(from))
                && isNewBranchOfActiveTransaction(xid, branch)) {
            out.add(refuse(from, xid, branch, Refusal.OVERLOADED));
        } else if (!leader.deliverIfInMemory(xid, new TransactionInput.Enlisted(from, branch), context, out)) {
            LoggedStatus status = leader.loggedStatus(xid);
            if (status != LoggedStatus.UNOPENED) {
                out.add(LoggedStatusAnswers.enlist(status, from, xid, branch));
            } else if (leader.isFullFor(xid)
                    || leader.mayNotEnlist(from, context.instances().callerOf(from))) {
                leader.close(xid);
                out.add(refuse(from, xid, branch, Refusal.OVERLOADED));
            } else {
                leader.openActive(xid, enlist.timeoutNanos(), context);
                leader.deliver(xid, new TransactionInput.Enlisted(from, branch), context, out);
            }
        }
    }

    private boolean isNewBranchOfActiveTransaction(TransactionId xid, BranchId branch) {
        return leader.transactions()
                .get(xid)
                .filter(Transaction.Active.class::isInstance)
                .map(Transaction.Active.class::cast)
                .filter(active -> active.branches().stream().noneMatch(b -> b.id().equals(branch)))
                .isPresent();
    }

    private void vote(
            TransactionId xid, TransactionInput.Voted voted, TransactionStepContext context, List<Effect> out) {
        InstanceId from = voted.instance();
        BranchId branch = voted.branch();
        if (!mayHold(from, branch, context)
                || RoutingError.of(xid, identity, leader.term()).isPresent()) {
            return;
        }
        if (!leader.deliverIfInMemory(xid, voted, context, out)) {
            LoggedStatus status = closeAndGetStatus(xid);
            out.addAll(LoggedStatusAnswers.vote(status, isInDecision(xid, branch, context), from, xid, branch));
        }
    }

    private void queryDecision(
            InstanceId from, Notice.DecisionQueried query, TransactionStepContext context, List<Effect> out) {
        TransactionId xid = query.xid();
        BranchId branch = query.branch();
        Optional<RoutingError> routingError = RoutingError.of(xid, identity, leader.term());
        if (routingError.isPresent()) {
            out.add(answer(from, xid, branch, routingError.get().toVerdict()));
        } else if (mayActFor(from, branch, context)
                && !leader.deliverIfInMemory(xid, new TransactionInput.DecisionQueried(from, branch), context, out)) {
            LoggedStatus status = closeAndGetStatus(xid);
            out.add(LoggedStatusAnswers.decisionQuery(status, isInDecision(xid, branch, context), from, xid, branch));
        }
    }

    private void report(InstanceId from, Notice.Reported reported, TransactionStepContext context, List<Effect> out) {
        TransactionId xid = reported.xid();
        BranchId branch = reported.branch();
        if (RoutingError.of(xid, identity, leader.term()).isPresent() || !mayActFor(from, branch, context)) {
            return;
        }
        boolean isOpen = reported.report() == BranchReport.BUSY || reported.report() == BranchReport.NOT_MINE;
        if (isOpen && branch.isTcc() && context.hasRoom()) {
            leader.restoreForCancel(xid, branch, context);
        }
        TransactionInput input = new TransactionInput.Reported(from, branch, reported.report(), reported.detail());
        boolean isHeuristic = reported.report() == BranchReport.FOUND_COMMITTED;
        boolean isOver = isInMemoryForOtherBranches(xid, branch, isHeuristic)
                || !leader.deliverIfInMemory(xid, input, context, out);
        if (isOver && isHeuristic && closeAndGetStatus(xid).isAborted()) {
            LogRecord.HeuristicFound found = new LogRecord.HeuristicFound(xid, branch, HeuristicKind.COMMITTED);
            leader.foundCommitted(found, context.instances().callerOf(from).identity(), context.nowNanos(), out);
        }
    }

    /** Returns whether an aborted transaction is over for this branch and stays in memory only for other branches. */
    private boolean isInMemoryForOtherBranches(TransactionId xid, BranchId branch, boolean isHeuristic) {
        TransactionTable.Entry inMemory = leader.transactions().find(xid);
        return inMemory != null
                && inMemory.transaction() instanceof Aborting aborting
                && aborting.branches().stream()
                        .noneMatch(member -> member.id().equals(branch) && !(isHeuristic && member.isAcknowledged()));
    }

    private void acceptor(
            InstanceId from, Notice.AcceptorAnswered answered, TransactionStepContext context, List<Effect> out) {
        TransactionId xid = answered.xid();
        BranchId branch = answered.branch();
        if (RoutingError.of(xid, identity, leader.term()).isEmpty() && mayActFor(from, branch, context)) {
            // Late answers about an ended transaction can be dropped: in-doubt branches query the decision, and
            // remaining rows are queried too.
            leader.deliverIfInMemory(
                    xid, new TransactionInput.AcceptorAnswered(from, branch, answered.answer()), context, out);
        }
    }

    private void row(InstanceId from, Notice.RowQueried query, TransactionStepContext context, List<Effect> out) {
        TransactionId xid = query.xid();
        BranchId branch = query.branch();
        Optional<RoutingError> routingError = RoutingError.of(xid, identity, leader.term());
        if (routingError.isPresent()) {
            out.add(new Send(
                    from, new Command.RowAnswer(xid, branch, routingError.get().toRowVerdict())));
        } else if (mayActFor(from, branch, context) && leader.isRecentlySettled(xid, branch, context.nowNanos())) {
            out.add(rowAnswer(from, query, RowVerdict.ENDED));
        } else if (mayActFor(from, branch, context)) {
            Optional<Transaction> inMemory = leader.transactions().get(xid);
            if (inMemory.isEmpty()) {
                out.add(rowAnswer(from, query, LoggedStatusAnswers.row(statusOf(query))));
                return;
            }
            RowVerdict verdict = verdictOf(inMemory.get(), branch);
            out.add(rowAnswer(from, query, verdict));
            boolean isCancelled = query.state() == Notice.RowState.CANCELLED;
            // A canceled Try still takes part in a three-phase commit and has nothing to confirm. If its row
            // contradicts the commit, the branch detects that when it receives the commit command.
            boolean isAcknowledgement = !isCancelled || !context.state().isPreCommitted(xid);
            if (verdict == RowVerdict.LISTED && isAcknowledgement) {
                // The visible row of a completed branch counts as its acknowledgement.
                BranchReport report = isCancelled ? BranchReport.NOTHING_FOUND : BranchReport.DONE;
                leader.deliver(xid, new TransactionInput.Reported(from, branch, report), context, out);
            }
        }
    }

    /**
     * Returns the status for a row query. A canceled row that blocks repeated Tries may be the only trace of a live
     * transaction that has not enlisted anything yet. Such a query must not close the xid. The row can be deleted once
     * the xid is closed, at the latest when its lease ends.
     */
    private LoggedStatus statusOf(Notice.RowQueried query) {
        return query.state() == Notice.RowState.CANCELLED
                ? leader.loggedStatus(query.xid())
                : closeAndGetStatus(query.xid());
    }

    /**
     * Builds the answer. Only a committed row contradicts an abort; any other row of an aborted transaction can be
     * deleted.
     */
    private static Send rowAnswer(InstanceId to, Notice.RowQueried query, RowVerdict verdict) {
        boolean isObsolete = verdict == RowVerdict.ABORTED && query.state() != Notice.RowState.COMMITTED;
        return new Send(
                to, new Command.RowAnswer(query.xid(), query.branch(), isObsolete ? RowVerdict.ENDED : verdict));
    }

    private static RowVerdict verdictOf(Transaction inMemory, BranchId branch) {
        if (inMemory instanceof Committing committing) {
            boolean isNamed = committing.branches().stream().anyMatch(b -> b.id().equals(branch));
            return isNamed ? RowVerdict.LISTED : RowVerdict.PENDING;
        } else if (inMemory instanceof Ending ending) {
            return ending.branches().contains(branch) ? RowVerdict.LISTED : RowVerdict.PENDING;
        }
        boolean isAborted = inMemory instanceof Aborting || inMemory instanceof ThreePhaseTransaction.LoggedAborting;
        return isAborted ? RowVerdict.ABORTED : RowVerdict.PENDING;
    }

    /**
     * Returns the status, first closing the xid if it is unopened. Votes, decision queries and commit markers close an
     * xid.
     */
    private LoggedStatus closeAndGetStatus(TransactionId xid) {
        LoggedStatus status = leader.loggedStatus(xid);
        if (status == LoggedStatus.UNOPENED) {
            leader.close(xid);
            return LoggedStatus.ABORTED;
        }
        return status;
    }

    private static boolean isInDecision(TransactionId xid, BranchId branch, TransactionStepContext context) {
        return context.state()
                .decision(xid)
                .map(decided -> decided.branches().contains(branch))
                .orElse(false);
    }

    /**
     * Returns whether the instance can own the branch. Any instance of the resource may run the Try of a TCC branch.
     */
    private static boolean mayHold(InstanceId from, BranchId branch, TransactionStepContext context) {
        return branch.isTcc()
                ? context.instances().serves(from, branch.resource())
                : branch.instance().equals(from);
    }

    /**
     * Returns whether the instance is the branch's owner, or serves the same resource and so may complete the branch.
     */
    private static boolean mayActFor(InstanceId from, BranchId branch, TransactionStepContext context) {
        return branch.instance().equals(from) || context.instances().serves(from, branch.resource());
    }
}
