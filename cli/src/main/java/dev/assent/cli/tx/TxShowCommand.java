package dev.assent.cli.tx;

import dev.assent.cli.Command;
import dev.assent.cli.ExitCode;
import dev.assent.cli.admin.NodeOptions;
import dev.assent.coordinator.admin.client.AdminChannels;
import dev.assent.proto.v1.TransactionView;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** The {@code tx show} command, which shows one transaction as reported by the leader of its shard. */
@picocli.CommandLine.Command(
        name = "show",
        description =
                "Shows what a transaction waits for or why it aborted, what to do, its timeline and its branches.",
        footerHeading = "%nExample:%n",
        footer = "  ./assent tx show shop-x7k2m9q1.0.3.1042")
final class TxShowCommand extends Command {
    @Mixin
    private NodeOptions nodes = new NodeOptions();

    @Parameters(
            index = "0",
            paramLabel = "XID",
            description = "The transaction ID, as it appears in logs and exceptions.")
    private String xid = "";

    @Override
    protected ExitCode run() {
        try (AdminChannels channels = nodes.connect(TransactionClient.DEADLINE)) {
            TransactionView view = new TransactionClient(channels, nodes.addresses(), nodes.certificate()).view(xid);
            print(TransactionFormatter.json(view), TransactionFormatter.details(view, terminal()));
        }
        return ExitCode.OK;
    }
}
