package dev.assent.cli.tx;

import dev.assent.cli.Terminal;
import dev.assent.coordinator.util.Problem;
import dev.assent.proto.v1.BranchView;
import dev.assent.proto.v1.TransactionView;
import java.util.List;

/** The {@code tx rollback} command, which aborts an open transaction. */
@picocli.CommandLine.Command(
        name = "rollback",
        description = {
            "Aborts an undecided transaction. All its changes are rolled back and its locks are released.",
            "The initiator receives the operator's identity and reason. A commit decision is never reversed."
        },
        exitCodeListHeading = "%nExit codes:%n",
        exitCodeList = {
            "0:the transaction is aborted",
            "1:the transaction is not aborted: it is committed or unknown",
            "2:the reason is missing, or --confirm is missing or too low",
            "3:the leader of the transaction's shard is unreachable"
        },
        footerHeading = "%nExamples:%n",
        footer = {
            "  ./assent tx rollback shop-x7k2m9q1.0.3.1042 --reason \"blocks the stock table\"",
            "  ./assent tx rollback --owner orders --older-than 5min --confirm 250 --reason \"ticket 4711\""
        })
final class TxRollbackCommand extends TxActionCommand {
    TxRollbackCommand() {
        super(TxAction.ROLLBACK);
    }

    /** Also accepts an aborted transaction, so that a script can repeat the command. */
    @Override
    List<TxAction.Target> targets(TransactionView view) {
        return view.getState().startsWith("ABORT")
                ? List.of(new TxAction.Target(view, BranchView.getDefaultInstance()))
                : super.targets(view);
    }

    @Override
    Problem notApplicable(TransactionView view) {
        String xid = view.getXid();
        return switch (view.getState()) {
            case "UNKNOWN" ->
                new Problem(
                        "The coordinator does not know transaction " + xid + ".",
                        "A rollback would invalidate the ID for a process that may be about to use it.",
                        "Copy the complete ID from ./assent tx list, a log or an exception.");
            case "COMMITTING", "ENDING", "COMMITTED" ->
                new Problem(
                        "Transaction " + xid + " is committed.",
                        "A decision is never reversed: every branch has committed or will commit.",
                        "To undo its changes, run a new transaction.");
            default ->
                new Problem(
                        "Cannot roll back transaction " + xid + ": it is " + view.getState() + ".",
                        Terminal.printable(view.getExplanation()),
                        "Run ./assent tx show " + xid);
        };
    }
}
