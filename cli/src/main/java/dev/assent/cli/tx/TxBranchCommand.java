package dev.assent.cli.tx;

import dev.assent.coordinator.util.Problem;
import dev.assent.proto.v1.TransactionView;
import picocli.CommandLine.Parameters;

/** Base class of the commands that act on branches. */
abstract class TxBranchCommand extends TxActionCommand {
    private final String condition;

    @Parameters(
            index = "1",
            arity = "0..1",
            paramLabel = "BRANCH",
            description = "The branch, as shown by ./assent tx show. Optional if only one branch qualifies.")
    private String branch = "";

    /** @param condition completes the sentence "No branch of the transaction is ..." */
    TxBranchCommand(TxAction action, String condition) {
        super(action);
        this.condition = condition;
    }

    @Override
    final String branch() {
        return branch;
    }

    @Override
    final Problem notApplicable(TransactionView view) {
        String xid = view.getXid();
        return new Problem(
                (branch.isEmpty() ? "No branch of " + xid + " is " : "Branch " + branch + " of " + xid + " is not ")
                        + condition + ".",
                "The transaction is " + view.getState() + ". Nothing was changed.",
                "Run ./assent tx show " + xid);
    }
}
