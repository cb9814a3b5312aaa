package dev.assent.cli.admin;

import dev.assent.cli.CommandFailedException;
import dev.assent.cli.ExitCode;
import dev.assent.coordinator.util.Problem;
import dev.assent.proto.tls.TlsMaterial;
import java.util.Collection;
import java.util.Map;
import java.util.Optional;

/** Creates the error for a command that could not reach any node. */
public final class UnreachableError {
    private UnreachableError() {}

    static CommandFailedException forNodes(Collection<String> addresses) {
        return new CommandFailedException(
                ExitCode.UNREACHABLE,
                new Problem(
                        "Could not reach any node at " + String.join(", ", addresses) + ".",
                        "The nodes are not running, listen on other addresses, require a certificate, or are blocked"
                                + " by the network.",
                        "Start the nodes (./assent dev, or ./assent server --config FILE), or specify their client"
                                + " addresses with --nodes."));
    }

    /**
     * Returns the error that names a denial or a TLS failure, if either is the cause.
     *
     * @param failures the error text of each address
     */
    public static CommandFailedException explained(Map<String, String> failures, Optional<TlsMaterial> certificate) {
        for (Map.Entry<String, String> failure : failures.entrySet()) {
            String what = "Could not use the node at " + failure.getKey() + ".";
            Optional<Problem> problem = failure.getValue().contains(" is denied: ")
                    ? Optional.of(new Problem(
                            what,
                            failure.getValue(),
                            "Check access.yaml, or pass another certificate with --certs DIR."))
                    : TlsProbe.of(failure.getKey(), certificate)
                            .map(found -> new Problem(
                                    what,
                                    found.failure().cause() + " (" + found.failure()
                                            + (found.detail().isEmpty() ? "" : ": " + found.detail()) + ").",
                                    found.failure().remedy()));
            if (problem.isPresent()) {
                return new CommandFailedException(ExitCode.UNREACHABLE, problem.get());
            }
        }
        return forNodes(failures.keySet());
    }
}
