package dev.assent.cli.tx;

/**
 * The {@code tx abandon} command, which stops waiting for a lost branch, or for a Confirm or Cancel that keeps failing.
 */
@picocli.CommandLine.Command(
        name = "abandon",
        description = {
            "Stops waiting for a branch of a committed transaction whose service or database is permanently lost.",
            "A TCC branch can be abandoned after either decision. It is left as it is: neither Confirm nor Cancel will"
                    + " run.",
            "For any other branch, no data changes, and the branch still commits if it returns. Until it returns or is"
                    + " settled, the outcome is reported as HAZARD. The cluster's log records the operator and the"
                    + " reason.",
            "A three-phase commit that its branches aborted also waits for every branch. Abandoning such a branch"
                    + " leaves nothing to settle. A committed three-phase commit can be settled only after a service has"
                    + " served the branch's resource again, on the replacement database."
        },
        exitCodeListHeading = "%nExit codes:%n",
        exitCodeList = {
            "0:the branch is abandoned",
            "1:the coordinator is not waiting for the branch: the transaction is undecided or complete, the branch has"
                    + " acknowledged, or it is a non-TCC branch of an aborted two-phase commit",
            "2:the reason is missing, several branches qualify and none is specified, or --confirm is missing or too"
                    + " low",
            "3:the leader of the transaction's shard is unreachable"
        },
        footerHeading = "%nExamples:%n",
        footer = {
            "  ./assent tx abandon shop-x7k2m9q1.0.3.1042 --reason \"the disk of payments-db is lost\"",
            "  ./assent tx abandon --resource payments-db --confirm 250 --reason \"ticket 4711\""
        })
final class TxAbandonCommand extends TxBranchCommand {
    TxAbandonCommand() {
        super(TxAction.ABANDON, "waiting to acknowledge a commit or an abort");
    }
}
