package dev.assent.sdk.internal.tcc;

import dev.assent.api.BranchId;
import dev.assent.api.ResourceName;
import dev.assent.protocol.branch.BranchRef;
import dev.assent.protocol.branch.FenceState;
import dev.assent.protocol.branch.TccEffect;
import dev.assent.protocol.branch.TccInput;
import dev.assent.protocol.fault.FaultContext;
import dev.assent.protocol.fault.FaultPoint;
import dev.assent.sdk.internal.branch.FencePage;
import dev.assent.sdk.internal.branch.TccBranchHandler;
import dev.assent.sdk.internal.concurrent.KeyedExecutor;
import dev.assent.sdk.internal.concurrent.KeyedExecutor.Lane;
import dev.assent.sdk.internal.fault.FaultHook;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

/**
 * Performs the core's effects for TCC branches, and makes no decisions itself. The steps of a Try run on the thread
 * that called the Try. Confirm, Cancel and all steps that must not wait for that thread run on workers.
 *
 * <p>Thread-safe.
 */
public final class TccDriver implements TccBranchHandler {
    private final Map<ResourceName, TccFence> fences;
    private final TccOperationRegistry operations;
    private final KeyedExecutor workers;
    private final FaultHook faults;
    private final Map<BranchId, TryExecution<?>> running = new ConcurrentHashMap<>();
    /** The filters of the resources for which this process has declared no operation. */
    private final Map<ResourceName, OrphanedTccBranchFilter> undeclared = new ConcurrentHashMap<>();

    private final TccCommandRunner commands;
    private final TccSpans spans = new TccSpans();
    private final PendingCancelRetry pendingCancels;

    /** @param fences the fences of the resources whose databases support TCC */
    public TccDriver(
            Map<ResourceName, TccFence> fences,
            TccOperationRegistry operations,
            KeyedExecutor workers,
            Executor callbacks,
            FaultHook faults) {
        this.fences = Map.copyOf(fences);
        this.operations = operations;
        this.workers = workers;
        this.faults = faults;
        this.commands = new TccCommandRunner(this, operations, callbacks);
        this.pendingCancels =
                new PendingCancelRetry((ref, work) -> workers.runUnordered(group(ref), Lane.UNDOING, work));
    }

    /** Returns the failed remote Tries whose pending Cancel is not recorded yet because the database is unavailable. */
    public Set<BranchRef> unrecordedCancels() {
        return pendingCancels.branches();
    }

    /** Rejects a Try in a resource without a fence, before the transaction counts it. */
    void checkFence(ResourceName resource) {
        fences(resource);
    }

    /** Returns the fence of a resource. */
    TccFence fences(ResourceName resource) {
        TccFence found = fences.get(resource);
        if (found == null) {
            throw new IllegalStateException("resource '" + resource
                    + "' cannot have TCC operations: Assent has no fence for its database, or this process"
                    + " does not serve the resource");
        }
        return found;
    }

    /** Passes a fault injection point. */
    TccSpans spans() {
        return spans;
    }

    void faultPoint(FaultPoint point, BranchRef ref) {
        faults.at(point, FaultContext.of(ref.xid(), ref.branch()));
    }

    /** Registers a Try, after waiting for any other call of the same branch in this process. */
    void enter(TryExecution<?> execution) {
        BranchId branch = execution.ref().branch();
        for (TryExecution<?> other = running.putIfAbsent(branch, execution);
                other != null;
                other = running.putIfAbsent(branch, execution)) {
            other.awaitEnd(execution.remaining());
        }
    }

    @Override
    public long joinTokenOf(BranchId branch) {
        TryExecution<?> execution = running.get(branch);
        return execution == null ? 0 : execution.joinToken();
    }

    void leave(TryExecution<?> execution) {
        running.remove(execution.ref().branch(), execution);
        execution.ended();
    }

    @Override
    public void execute(TccEffect effect, Consumer<TccInput> answer) {
        BranchRef ref = effect.branch();
        if (effect instanceof TccEffect.Execute obey) {
            // A step that a vote or a caller waits for must not queue behind the application's Confirms.
            Lane lane = obey.isForCaller() ? Lane.PREPARING : Lane.FINISHING;
            // Run unordered, because an earlier command for the same branch may hang.
            workers.runUnordered(group(ref), lane, () -> commands.execute(obey, answer));
        } else if (effect instanceof TccEffect.ReadFence) {
            workers.add(group(ref), ref, Lane.PREPARING, () -> answer.accept(read(ref)));
        } else if (effect instanceof TccEffect.UndoTry undo) {
            TryExecution<?> execution = running.get(ref.branch());
            workers.runUnordered(group(ref), Lane.UNDOING, () -> {
                if (execution != null) {
                    execution.undo();
                }
                if (execution != null && undo.mayHaveRemoteEffects()) {
                    pendingCancels.add(
                            ref, execution::recordPendingCancel, () -> answer.accept(new TccInput.TryUndone(ref)));
                } else {
                    answer.accept(new TccInput.TryUndone(ref));
                }
            });
        } else {
            TryExecution<?> execution = running.get(ref.branch());
            if (execution != null) {
                execution.next(effect);
            } else if (!(effect instanceof TccEffect.TryEnded)) {
                answer.accept(new TccInput.TryFailed(ref, TryExecution.CALLER_GONE, TccInput.Remedy.NONE));
            }
        }
    }

    /**
     * Returns the executor group. It is separate from the one that commits prepared branches, because application code
     * may be slow.
     */
    private static String group(BranchRef ref) {
        return ref.branch().resource() + "-tcc";
    }

    private TccInput read(BranchRef ref) {
        try {
            return new TccInput.FenceRead(ref, find(ref));
        } catch (Throwable e) {
            // Catch errors too: without an answer, the branch would wait for this step until the process exits.
            return new TccInput.Busy(ref, e.toString());
        }
    }

    @Override
    public FencePage list(ResourceName resource, boolean isUnfinished) throws SQLException {
        // List even if no operation is declared: an earlier release may have left branches that no other instance
        // queries.
        FencePage page = fences(resource).list(isUnfinished, PAGE_SIZE);
        if (!isUnfinished) {
            return page;
        } else if (operations.hasAny(resource)) {
            undeclared.remove(resource);
            return page;
        }
        return undeclared
                .computeIfAbsent(resource, any -> new OrphanedTccBranchFilter())
                .filter(page);
    }

    @Override
    public Optional<FenceState> find(BranchRef ref) throws SQLException {
        return fences(ref.branch().resource()).read(ref).map(FenceEntry::state);
    }

    @Override
    public void remove(ResourceName resource, List<BranchRef> rows) throws SQLException {
        fences(resource).remove(rows);
    }
}
