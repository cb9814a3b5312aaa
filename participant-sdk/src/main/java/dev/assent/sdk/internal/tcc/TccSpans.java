package dev.assent.sdk.internal.tcc;

import dev.assent.protocol.branch.BranchRef;
import dev.assent.protocol.branch.TccEffect;
import dev.assent.protocol.branch.TccInput;
import dev.assent.sdk.internal.branch.BranchSpans;
import dev.assent.sdk.spi.TransactionTracer;
import dev.assent.sdk.spi.TransactionTracer.Span;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;

/** Records a Confirm or Cancel in the trace of its Try, if both run in this process. Thread-safe. */
final class TccSpans {

    /** A branch that another instance completes stays. At this size, all branches are dropped. */
    private static final int MAX_BRANCHES = 10_000;

    private final Map<BranchRef, Span> parents = new ConcurrentHashMap<>();

    void remember(BranchRef ref, Span parent) {
        if (parent != Span.NONE) {
            if (parents.size() >= MAX_BRANCHES) {
                parents.clear();
            }
            parents.put(ref, parent);
        }
    }

    /** Runs one attempt of a command. */
    TccInput finishing(TccEffect.Execute command, Supplier<TccInput> attempt) {
        BranchRef ref = command.branch();
        Span span = BranchSpans.start(parents.getOrDefault(ref, Span.NONE), BranchSpans.FINISH, ref);
        TccInput result;
        try (TransactionTracer.Scope traced =
                span.set("assent.command", command.command()).activate()) {
            result = attempt.get();
        }
        if (result instanceof TccInput.Executed) {
            parents.remove(ref);
        }
        span.end(result instanceof TccInput.Executed ? "" : result.getClass().getSimpleName());
        return result;
    }
}
