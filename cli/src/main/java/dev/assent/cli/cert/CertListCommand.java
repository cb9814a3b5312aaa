package dev.assent.cli.cert;

import java.io.IOException;
import picocli.CommandLine.Command;

/** The {@code cert list} command. */
@Command(
        name = "list",
        description = "Lists every certificate that the authority has issued, with its state, expiry and grant.",
        footerHeading = "%nExample:%n",
        footer = "  ./assent cert list --json")
final class CertListCommand extends StoreCommand {
    @Override
    void execute() throws IOException {
        CertificateStore store = open();
        show(store, store.issued(), "");
    }
}
