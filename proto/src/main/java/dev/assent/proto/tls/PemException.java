package dev.assent.proto.tls;

import java.io.IOException;
import java.nio.file.Path;

/** Thrown when a PEM file is unreadable or lacks the expected certificate or key. The message names the file. */
public final class PemException extends IOException {
    private static final long serialVersionUID = 1;

    PemException(Path file, String problem) {
        super(file + ": " + problem);
    }

    PemException(Path file, String problem, Exception cause) {
        super(file + ": " + problem, cause);
    }
}
