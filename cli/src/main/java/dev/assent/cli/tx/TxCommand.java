package dev.assent.cli.tx;

import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** The parent of the {@code tx} subcommands. */
@Command(
        name = "tx",
        description = "Inspect transactions and resolve stuck ones.",
        synopsisSubcommandLabel = "COMMAND",
        subcommands = {
            TxListCommand.class,
            TxShowCommand.class,
            TxRetryCommand.class,
            TxRollbackCommand.class,
            TxAbandonCommand.class,
            TxSettleCommand.class
        },
        footerHeading = "%nExample:%n",
        footer = "  ./assent tx list")
public final class TxCommand {
    @Option(
            names = {"-h", "--help"},
            usageHelp = true,
            description = "Show this help.")
    private boolean help;
}
