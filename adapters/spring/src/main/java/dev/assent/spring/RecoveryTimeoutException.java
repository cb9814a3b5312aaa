package dev.assent.spring;

import java.time.Duration;
import java.util.Collection;

/** Stops the startup because a schema change would wait for in-doubt branches, or discard them. */
public final class RecoveryTimeoutException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    RecoveryTimeoutException(Collection<String> resources, Duration timeout, String hazard) {
        super("Could not complete the in-doubt branches of " + resources + " within " + timeout.toMillis() + " ms, and "
                + hazard + ".");
    }
}
