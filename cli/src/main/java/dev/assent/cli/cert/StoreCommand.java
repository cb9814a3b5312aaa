package dev.assent.cli.cert;

import dev.assent.cli.Command;
import dev.assent.cli.CommandFailedException;
import dev.assent.cli.ExitCode;
import dev.assent.cli.Json;
import dev.assent.cli.Table;
import dev.assent.coordinator.util.Problem;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import picocli.CommandLine.Option;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/** Base class of the {@code cert} subcommands. Adds the {@code --dir} option, and prints certificates. */
abstract class StoreCommand extends Command {
    @Option(names = "--dir", paramLabel = "DIR", description = "The authority's directory. Default: certs.")
    Path root = Path.of("certs");

    /** The option that sets the validity of new certificates. */
    static final class Validity {
        @Option(names = "--days", paramLabel = "N", description = "The validity in days, 1 to 3650. Default: 365.")
        private int days = CertificateStore.DEFAULT_DAYS;

        Duration duration() {
            if (days < 1 || days > 3_650) {
                throw new IllegalArgumentException("--days must be 1 to 3650, not " + days);
            }
            return Duration.ofDays(days);
        }
    }

    /** @throws IllegalArgumentException if the request is invalid; nothing was changed */
    abstract void execute() throws IOException;

    @Override
    protected final ExitCode run() {
        try {
            execute();
            return ExitCode.OK;
        } catch (IllegalArgumentException e) {
            throw usageError("Cannot run the command: " + e.getMessage() + ".", "Nothing was changed.");
        } catch (IOException e) {
            throw new CommandFailedException(
                    ExitCode.FAILED,
                    new Problem(
                            "Could not use the directory " + root + ".",
                            e.toString(),
                            "Fix the file or its permissions, and run the command again."),
                    e);
        }
    }

    final CertificateStore open() throws IOException {
        if (!Files.exists(root.resolve("authority"))) {
            throw usageError(
                    root + " contains no certificate authority.",
                    "Name the authority's directory with --dir, or create one with ./assent cert init.");
        }
        return CertificateStore.open(root);
    }

    /** Prints certificates, followed by the user's next steps. */
    final void show(CertificateStore store, List<IssuedCertificate> certificates, String nextSteps) throws IOException {
        AccessEditor access = AccessEditor.read(store.accessFile());
        ObjectNode object = Json.object().put("access", store.accessFile().toString());
        ArrayNode list = object.putArray("certificates");
        Table table = new Table("HOLDER", "STATE", "EXPIRES", "SERIAL", "GRANT");
        for (IssuedCertificate it : certificates) {
            String state = access.isRevoked(it) ? "revoked" : it.expiry().isBefore(Instant.now()) ? "expired" : "valid";
            String grant = access.grantOf(it.holder().startsWith("node/") ? store.identity("node/*") : it.identity());
            table.row(it.holder(), state, it.expiry().toString().substring(0, 10), it.serial(), grant);
            list.addObject()
                    .put("identity", it.identity())
                    .put("directory", store.directory(it.holder()).toString())
                    .put("state", state)
                    .put("expires", it.expiry().toString())
                    .put("serial", it.serial())
                    .put("grant", grant);
        }
        print(object, table.text(terminal()) + (nextSteps.isEmpty() ? "" : "\n\n" + nextSteps));
    }
}
