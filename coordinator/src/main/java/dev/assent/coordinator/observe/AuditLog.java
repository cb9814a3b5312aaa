package dev.assent.coordinator.observe;

import dev.assent.api.BranchId;
import dev.assent.api.TransactionId;
import dev.assent.protocol.coordinator.Effect;
import dev.assent.protocol.coordinator.LogRecord;
import java.util.Locale;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.MDC;

/**
 * Logs manual interventions on the leader: heuristic outcomes, and the actions in the audit log. Other transaction
 * events are too frequent to log. Thread-safe.
 */
public final class AuditLog implements ShardObserver {
    private static final Logger LOG = LoggerFactory.getLogger(AuditLog.class);

    /**
     * Logs a record when the leader appends it. Logging on apply would repeat the line at every restart of every
     * replica.
     */
    @Override
    public void effect(int shard, Effect effect, long nowNanos) {
        if (!(effect instanceof Effect.Append append)) {
            return;
        }
        if (append.record() instanceof LogRecord.HeuristicFound found) {
            String action = found.kind().name().toLowerCase(Locale.ROOT).replace('_', ' ');
            withMdc(
                    found.xid(),
                    found.branch(),
                    () -> LOG.error(
                            "Branch was completed heuristically against the decision, see ./assent tx show: branch={},"
                                    + " xid={}, found={}",
                            found.branch(),
                            found.xid(),
                            action));
        } else if (append.record() instanceof LogRecord.Audited audited) {
            LOG.warn(
                    "Accepted an operator's action: action={}, target={}, identity={}, reason={}",
                    audited.action().name(),
                    audited.action().target(),
                    audited.identity(),
                    audited.action().reason());
        }
    }

    private static void withMdc(TransactionId xid, BranchId branch, Runnable line) {
        MDC.put("xid", xid.toString());
        MDC.put("branch", branch.toString());
        try {
            line.run();
        } finally {
            MDC.remove("xid");
            MDC.remove("branch");
        }
    }
}
