package dev.assent.cli.cert;

import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** The parent of the {@code cert} subcommands. */
@Command(
        name = "cert",
        description = "Create a certificate authority, and issue, list, renew and revoke certificates.",
        synopsisSubcommandLabel = "COMMAND",
        subcommands = {
            CertInitCommand.class,
            CertIssueCommand.class,
            CertListCommand.class,
            CertRenewCommand.class,
            CertRevokeCommand.class
        },
        footerHeading = "%nExample:%n",
        footer = "  ./assent cert init --cluster shop --node n1=10.0.0.1 --node n2=10.0.0.2 --node n3=10.0.0.3")
public final class CertCommand {
    @Option(
            names = {"-h", "--help"},
            usageHelp = true,
            description = "Show this help.")
    private boolean help;
}
