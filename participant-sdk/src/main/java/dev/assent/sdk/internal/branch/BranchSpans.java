package dev.assent.sdk.internal.branch;

import dev.assent.protocol.branch.BranchInput;
import dev.assent.protocol.branch.BranchRef;
import dev.assent.sdk.spi.TransactionTracer.Span;
import java.util.function.Supplier;

/** Records the protocol steps of a branch below the span of the call that opened it. Thread-safe. */
public final class BranchSpans {

    /** The name of the span of a commit, a rollback, a Confirm or a Cancel. */
    public static final String FINISH = "assent.finish";

    /** The attribute that names the result of a span. */
    public static final String OUTCOME = "assent.outcome";

    private final BranchRef ref;
    private volatile Span parent = Span.NONE;

    /** Covers two steps: writing the commit marker, and preparing. */
    private volatile Span prepare = Span.NONE;

    BranchSpans(BranchRef ref) {
        this.ref = ref;
    }

    /** Starts a span of a branch. It carries only identifiers, never SQL, arguments or error messages. */
    public static Span start(Span parent, String name, BranchRef ref) {
        return parent.child(name)
                .set("assent.xid", ref.xid())
                .set("assent.branch", ref.branch())
                .set("assent.resource", ref.branch().resource());
    }

    /** Sets the parent, unless an earlier call has set one. */
    public void openedIn(Span call) {
        if (parent == Span.NONE) {
            parent = call;
        }
    }

    /** Runs a step of the prepare phase. */
    BranchInput preparing(Supplier<BranchInput> step) {
        if (prepare == Span.NONE) {
            prepare = start(parent, "assent.prepare", ref);
        }
        BranchInput result = step.get();
        if (result instanceof BranchInput.PrepareFailed) {
            endPrepare("NO", "VOTED_NO");
        } else if (!(result instanceof BranchInput.CommitMarkerWritten)) {
            endPrepare(result instanceof BranchInput.Prepared ? "YES" : "READ_ONLY", "");
        }
        return result;
    }

    /** Runs one attempt to commit or roll back. */
    BranchInput finishing(Supplier<BranchInput> step) {
        // The transaction may have aborted between the two steps of the prepare phase.
        endPrepare("NO", "");
        Span span = start(parent, FINISH, ref);
        BranchInput result = step.get();
        if (result instanceof BranchInput.Committed || result instanceof BranchInput.RolledBack) {
            span.set(OUTCOME, result instanceof BranchInput.Committed ? "COMMITTED" : "ROLLED_BACK")
                    .end("");
        } else {
            span.end(result.getClass().getSimpleName());
        }
        return result;
    }

    private void endPrepare(String vote, String errorType) {
        prepare.set(OUTCOME, vote).end(errorType);
        prepare = Span.NONE;
    }
}
