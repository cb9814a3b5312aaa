package dev.assent.protocol.coordinator;

import dev.assent.api.BranchId;
import dev.assent.api.TransactionId;
import dev.assent.protocol.coordinator.Effect.Reply;
import dev.assent.protocol.rpc.Answer;
import dev.assent.protocol.rpc.Command;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Handles applied log records on a ready leader. A decision takes effect only when its record is applied. */
final class AppliedRecordHandler {
    private AppliedRecordHandler() {}

    static void on(Input.Applied applied, LeaderState leader, TransactionStepContext context, List<Effect> out) {
        LogRecord record = applied.record();
        if (record instanceof LogRecord.CommitDecided decided) {
            if (findInMemory(decided.xid(), leader) instanceof Transaction.Deciding) {
                leader.deliver(decided.xid(), new TransactionInput.DecisionApplied(), context, out);
            } else {
                onThreePhaseRecord(applied, leader, context, out);
            }
        } else if (record instanceof LogRecord.ThreePhaseRecord) {
            onThreePhaseRecord(applied, leader, context, out);
        } else if (record instanceof LogRecord.Ended ended) {
            onEnded(ended.xid(), applied.isValid(), leader, context, out);
        } else if (record instanceof LogRecord.HeuristicFound found) {
            leader.heuristicApplied(found);
            boolean isRecorded = context.state().heuristics(found.xid()).stream()
                    .anyMatch(known -> known.branch().equals(found.branch()));
            if (isRecorded) {
                closeBranch(found.xid(), found.branch(), leader, context, out);
            }
        } else if (record instanceof LogRecord.Abandoned abandonment) {
            if (applied.isValid()) {
                leader.abandoned(abandonment, context, out);
            }
            answerOperator(applied, leader, out);
        } else if (record instanceof LogRecord.Settled settled) {
            if (applied.isValid()) {
                closeBranch(settled.xid(), settled.branch(), leader, context, out);
                if (context.state().decision(settled.xid()).isEmpty()) {
                    // The heuristic commit is settled. Its commit marker must go, or every scan would report the
                    // heuristic again.
                    out.addAll(context.send(settled.branch(), new Command.Forget(settled.xid(), settled.branch())));
                }
            }
            answerOperator(applied, leader, out);
        } else if (record instanceof LogRecord.Audited audited) {
            leader.audits().applied(audited, out);
        } else if (record instanceof LogRecord.Forgotten forgotten) {
            leader.forgotten(forgotten.idRange());
        }
    }

    /** Handles a record of a three-phase commit, written by this leader or an earlier one. */
    private static void onThreePhaseRecord(
            Input.Applied applied, LeaderState leader, TransactionStepContext context, List<Effect> out) {
        TransactionId xid;
        TransactionInput input;
        if (applied.record() instanceof LogRecord.CommitDecided decided) {
            xid = decided.xid();
            input = new TransactionInput.DecisionApplied();
        } else if (applied.record() instanceof LogRecord.AbortDecided aborted) {
            xid = aborted.xid();
            input = new TransactionInput.AbortApplied();
        } else {
            xid = ((LogRecord.PreCommitStarted) applied.record()).xid();
            input = new TransactionInput.PreCommitApplied();
        }
        if (!(findInMemory(xid, leader) instanceof ThreePhaseTransaction.PreCommitting)) {
            return;
        }
        if (applied.isValid()) {
            leader.deliver(xid, input, context, out);
        } else if (!(input instanceof TransactionInput.PreCommitApplied)) {
            throw new AssertionError("The record contradicts the decision of the branches: " + applied.record());
        }
        // Otherwise this is a duplicate of an earlier leader's PreCommitStarted that was appended after its term.
    }

    private static void onEnded(
            TransactionId xid, boolean isValid, LeaderState leader, TransactionStepContext context, List<Effect> out) {
        leader.ended(xid, context.nowNanos());
        // Ended is valid in any term. An earlier leader's record may arrive while this leader still collects
        // acknowledgements.
        Transaction inMemory = findInMemory(xid, leader);
        boolean isOver = inMemory instanceof Transaction.Ending
                || (isValid && inMemory instanceof Transaction.Deciding)
                || (isValid && inMemory instanceof Transaction.Committing)
                || (isValid && inMemory instanceof ThreePhaseTransaction.LoggedAborting);
        if (isOver) {
            leader.deliver(xid, new TransactionInput.EndApplied(), context, out);
        }
    }

    private static @Nullable Transaction findInMemory(TransactionId xid, LeaderState leader) {
        return leader.transactions().get(xid).orElse(null);
    }

    /** Marks the branch as done if its transaction is still in memory. */
    private static void closeBranch(
            TransactionId xid, BranchId branch, LeaderState leader, TransactionStepContext context, List<Effect> out) {
        leader.deliverIfInMemory(xid, new TransactionInput.BranchClosed(branch), context, out);
    }

    private static void answerOperator(Input.Applied applied, LeaderState leader, List<Effect> out) {
        Answer answer = applied.isValid()
                ? new Answer.Done()
                : new Answer.Refused(Answer.Reason.NOT_APPLICABLE, 0, "the state of the branch changed concurrently");
        leader.takeOperatorRequests(applied.record()).forEach(request -> out.add(new Reply(request, answer)));
    }
}
