package dev.assent.cli.cert;

import java.io.IOException;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** The {@code cert revoke} command. */
@Command(
        name = "revoke",
        description = "Lists every certificate of a holder as revoked in access.yaml, and removes the holder's grant.",
        footerHeading = "%nExample:%n",
        footer = "  ./assent cert revoke user ann")
final class CertRevokeCommand extends StoreCommand {
    @Parameters(arity = "1..2", paramLabel = "KIND NAME", hideParamSyntax = true, description = "The holder.")
    private List<String> holder = List.of();

    @Override
    void execute() throws IOException {
        CertificateStore store = open();
        show(
                store,
                store.revoke(String.join("/", holder)),
                "Copy " + store.accessFile() + " to every node. The revocation has no effect until then.");
    }
}
