package dev.assent.cli;

import dev.assent.coordinator.util.Problem;
import dev.assent.proto.tls.TlsFiles;
import dev.assent.proto.tls.TlsMaterial;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import picocli.CommandLine.Option;

/** The option that selects the certificate with which a command authenticates to the nodes. */
public final class CertificateOption {
    @Option(
            names = "--certs",
            paramLabel = "DIR",
            description = "The directory with your ca.crt, tls.crt and tls.key, for nodes that use TLS. Default: the"
                    + " environment variable ASSENT_CERTS.")
    private String directory = "";

    /**
     * Reads the certificate, or returns empty for plaintext.
     *
     * @param fallback the files to use if neither the option nor the variable is set
     * @throws CommandFailedException if the files are unusable
     */
    public Optional<TlsMaterial> read(Map<String, String> environment, Optional<TlsFiles> fallback) {
        String given = directory.isBlank() ? environment.getOrDefault("ASSENT_CERTS", "") : directory;
        Optional<TlsFiles> files = given.isBlank() ? fallback : Optional.of(TlsFiles.in(Path.of(given)));
        try {
            return files.isEmpty() ? Optional.empty() : Optional.of(files.get().read());
        } catch (IOException e) {
            throw new CommandFailedException(
                    ExitCode.USAGE,
                    new Problem(
                            "Cannot use the certificate for this command: " + e.getMessage() + ".",
                            "",
                            "Pass --certs with a directory that has ca.crt, tls.crt and tls.key. See"
                                    + " docs/how-to/security.md."),
                    e);
        }
    }
}
