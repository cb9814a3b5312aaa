package dev.assent.cli.tx;

/** The {@code tx settle} command, which records that an operator has repaired a branch's data. */
@picocli.CommandLine.Command(
        name = "settle",
        description = {
            "Records that you have repaired a branch that was abandoned, or that was completed manually against the"
                    + " decision.",
            "Changes no data, so repair the data first; ./assent tx show describes the problem. Afterward, the"
                    + " transaction is complete with its decided outcome. The cluster's log records the operator and the"
                    + " reason."
        },
        exitCodeListHeading = "%nExit codes:%n",
        exitCodeList = {
            "0:the branch is settled",
            "1:there is nothing to settle",
            "2:the reason is missing, several branches qualify and none is specified, or --confirm is missing or too"
                    + " low",
            "3:the leader of the transaction's shard is unreachable"
        },
        footerHeading = "%nExamples:%n",
        footer = {
            "  ./assent tx settle shop-x7k2m9q1.0.3.1042 --reason \"rebooked manually, ticket 4711\"",
            "  ./assent tx settle --resource payments-db --confirm 250 --reason \"ticket 4711\""
        })
final class TxSettleCommand extends TxBranchCommand {
    TxSettleCommand() {
        super(TxAction.SETTLE, "abandoned or heuristically completed");
    }
}
