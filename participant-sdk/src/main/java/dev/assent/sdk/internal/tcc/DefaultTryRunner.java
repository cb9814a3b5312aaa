package dev.assent.sdk.internal.tcc;

import dev.assent.api.AbortReason;
import dev.assent.api.ResourceName;
import dev.assent.api.TransactionId;
import dev.assent.protocol.AbortCause;
import dev.assent.protocol.branch.BranchRef;
import dev.assent.protocol.branch.TccEffect.TryEnded;
import dev.assent.sdk.internal.branch.BranchDriver;
import dev.assent.sdk.internal.branch.BranchSpans;
import dev.assent.sdk.internal.branch.LocalBranch;
import dev.assent.sdk.internal.concurrent.StackReserve;
import dev.assent.sdk.internal.context.BranchConnectionProvider;
import dev.assent.sdk.internal.context.TccInvocation;
import dev.assent.sdk.internal.context.TrackedTry;
import dev.assent.sdk.internal.context.TransactionContext;
import dev.assent.sdk.spi.TransactionTracer;
import dev.assent.sdk.spi.TransactionTracer.Span;
import java.sql.SQLException;
import java.util.Optional;
import java.util.function.BiFunction;

/** Runs Tries in the transaction of the calling thread. Thread-safe. */
public final class DefaultTryRunner implements TryRunner {
    private final BranchConnectionProvider branches;
    private final TccDriver tcc;
    private final BiFunction<TransactionId, AbortCause, RuntimeException> aborted;

    /** @param aborted creates the exception for a Try that fails only because its transaction has ended */
    public DefaultTryRunner(
            BranchConnectionProvider branches,
            TccDriver tcc,
            BiFunction<TransactionId, AbortCause, RuntimeException> aborted) {
        this.branches = branches;
        this.tcc = tcc;
        this.aborted = aborted;
    }

    @Override
    public <X extends Exception> Optional<byte[]> run(Call call, Work<X> work) throws X {
        StackReserve.requireForOperation();
        TransactionContext txContext = contextFor(call);
        BranchDriver core = awaitDriver(txContext, call);
        ResourceName resource = call.operation().resource();
        tcc.checkFence(resource);
        TrackedTry tracked = txContext.tryStarted(resource, call.operation().name(), call.arguments(), call.key());
        BranchRef ref = new BranchRef(txContext.xid(), tracked.branch());
        TryExecution<X> running = new TryExecution<>(ref, call, work, tracked, tcc, txContext);

        Runnable endWatch = core.watchLocks(
                ref,
                txContext.joinToken(),
                running::lockHolder,
                vote -> LocalBranch.deadlockIn(vote).ifPresent(txContext.calls()::markRollbackOnly));
        Span span = BranchSpans.start(txContext.span(), "assent.try", ref)
                .set("assent.operation", call.operation().name());
        tcc.spans().remember(ref, txContext.span());
        String errorType = AbortReason.CALL_FAILED.name();
        try (TransactionTracer.Scope traced = span.activate()) {
            Optional<byte[]> earlier = handleResult(running, tracked, execute(running, core, tcc));
            errorType = "";
            return earlier;
        } catch (RuntimeException | Error e) {
            tracked.failed(AbortReason.CALL_FAILED, e.toString());
            throw e;
        } finally {
            endWatch.run();
            span.end(errorType);
            if (running.isCommittedExternally()) {
                txContext.onCommittedExternally(ref.branch());
                core.onCommittedExternally(ref);
            }
        }
    }

    private static TryEnded execute(TryExecution<?> running, BranchDriver core, TccDriver tcc) {
        tcc.enter(running);
        try {
            return running.run(core::onTccInput);
        } finally {
            tcc.leave(running);
        }
    }

    private <X extends Exception> Optional<byte[]> handleResult(
            TryExecution<X> running, TrackedTry tracked, TryEnded end) throws X {
        switch (end.end()) {
            case SUCCEEDED -> {
                // Read the result first. It throws if the result may belong to another call, and the transaction must
                // then not commit even if the caller catches the exception.
                Optional<byte[]> earlier =
                        running.foundExistingRow() ? Optional.of(running.storedResult()) : Optional.empty();
                tracked.succeeded();
                return earlier;
            }
            case ALREADY_SUCCEEDED -> {
                byte[] result = running.storedResult();
                tracked.addToReport();
                tracked.succeeded();
                return Optional.of(result);
            }
            case FENCED_OFF -> {
                tracked.addToReport();
                tracked.undone(end.cause().detail());
            }
            case FAILED -> tracked.failed(end.cause().kind(), end.cause().detail());
        }
        throw running.failure(end.cause(), aborted);
    }

    private static TransactionContext contextFor(Call call) {
        String name = call.operation().name();
        if (call.arguments().length > TccOperation.MAX_VALUE_BYTES) {
            throw new IllegalStateException("the arguments of " + name + " have " + call.arguments().length
                    + " bytes; at most " + TccOperation.MAX_VALUE_BYTES + " can be stored for Confirm and Cancel");
        }
        TccInvocation.current().ifPresent(around -> {
            throw new IllegalStateException(around.name() + " calls " + name
                    + ", which is also a TCC operation and would stay committed if the outer one rolled back."
                    + " Call both from the service method");
        });
        return TransactionContext.current()
                .orElseThrow(() -> new IllegalStateException(name
                        + " is a TCC operation and was called outside any global transaction, so it"
                        + " would never be confirmed or canceled. Call it inside a transaction"));
    }

    private BranchDriver awaitDriver(TransactionContext txContext, Call call) {
        try {
            return branches.awaitDriver(txContext);
        } catch (SQLException e) {
            throw new IllegalStateException(
                    "could not run the Try of " + call.operation().name() + ": " + e.getMessage(), e);
        }
    }
}
