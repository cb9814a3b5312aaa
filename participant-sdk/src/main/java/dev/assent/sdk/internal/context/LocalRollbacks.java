package dev.assent.sdk.internal.context;

import dev.assent.api.RollbackReason;
import io.grpc.Context;
import java.util.Optional;

/** Applies the rollbacks that frameworks report, by the same rule as the rollback of a work unit that has written. */
public final class LocalRollbacks {
    private LocalRollbacks() {}

    /** Implements {@code FrameworkSupport.reportLocalRollback}. */
    public static boolean report(String reason) {
        Optional<TransactionContext> affected = TransactionContext.current()
                .filter(it -> TccInvocation.current().isEmpty())
                .filter(it -> it.attemptIn(Context.current())
                        .filter(Attempt::isExplicit)
                        .isEmpty())
                // After the release, a mark could no longer prevent the commit.
                .filter(it -> it.releaseReason().isEmpty());
        affected.ifPresent(it -> it.markRollbackOnly(RollbackReason.of(RollbackReason.Kind.WORK_FAILED, reason)));
        return affected.isPresent();
    }
}
