package dev.assent.cli.cert;

import java.io.IOException;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** The {@code cert renew} command. */
@Command(
        name = "renew",
        description = "Replaces a holder's tls.crt with a new certificate for the same key. To replace the key, revoke"
                + " the certificate and issue another.",
        footerHeading = "%nExample:%n",
        footer = "  ./assent cert renew service payments")
final class CertRenewCommand extends StoreCommand {
    @Parameters(arity = "1..2", paramLabel = "KIND NAME", hideParamSyntax = true, description = "The holder.")
    private List<String> holder = List.of();

    @Mixin
    private Validity validity = new Validity();

    @Override
    void execute() throws IOException {
        CertificateStore store = open().withValidity(validity.duration());
        IssuedCertificate renewed = store.renew(String.join("/", holder));
        show(
                store,
                List.of(renewed),
                "Copy " + store.directory(renewed.holder()).resolve("tls.crt")
                        + " to its holder, which reloads it without a restart.");
    }
}
