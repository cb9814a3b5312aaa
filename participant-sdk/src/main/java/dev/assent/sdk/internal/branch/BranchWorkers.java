package dev.assent.sdk.internal.branch;

import dev.assent.api.BranchId;
import dev.assent.api.ResourceName;
import dev.assent.protocol.branch.BranchEffect;
import dev.assent.protocol.branch.BranchInput;
import dev.assent.protocol.branch.BranchRef;
import dev.assent.protocol.rpc.BranchReport;
import dev.assent.protocol.rpc.Notice;
import dev.assent.sdk.internal.concurrent.CoreDriver;
import dev.assent.sdk.internal.concurrent.KeyedExecutor.Lane;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Schedules the resource operations of branches and passes their results to the core. The steps of one branch run in
 * order, and each resource has its own threads. Thread-safe; no method blocks.
 */
final class BranchWorkers {
    private static final Logger LOG = LoggerFactory.getLogger(BranchWorkers.class);

    private final BranchDriver.Dependencies dependencies;
    private final BranchSteps steps;
    private final BranchRegistry branches;
    private final CoreDriver<BranchInput, BranchEffect> driver;
    private final Consumer<BranchId> onEnd;

    /**
     * Creates the workers.
     *
     * @param onEnd called for every branch that completes
     */
    BranchWorkers(
            BranchDriver.Dependencies dependencies,
            BranchSteps steps,
            BranchRegistry branches,
            CoreDriver<BranchInput, BranchEffect> driver,
            Consumer<BranchId> onEnd) {
        this.dependencies = dependencies;
        this.steps = steps;
        this.branches = branches;
        this.driver = driver;
        this.onEnd = onEnd;
    }

    /** Schedules the step that an effect requests. */
    void execute(BranchEffect effect) {
        if (effect instanceof BranchEffect.WriteCommitMarker write) {
            branches.voteTracker(write.branch()).ifPresent(VoteTracker::onPrepare);
            local(write.branch(), Lane.PREPARING, steps::writeCommitMarker);
        } else if (effect instanceof BranchEffect.Prepare prepare) {
            Optional.ofNullable(branches.find(prepare.branch())).ifPresent(LocalBranch::onPrepare);
            local(prepare.branch(), Lane.PREPARING, steps::prepare);
        } else if (effect instanceof BranchEffect.RollBack rollBack) {
            cancelStatement(rollBack.branch());
            local(rollBack.branch(), Lane.UNDOING, this::rollBack);
        } else if (effect instanceof BranchEffect.CommitPrepared commit) {
            completing(commit.branch(), steps::commitPrepared);
        } else if (effect instanceof BranchEffect.RollBackPrepared rollBack) {
            completing(rollBack.branch(), steps::rollBackPrepared);
        } else if (effect instanceof BranchEffect.Release gone) {
            release(gone.branch());
        } else if (effect instanceof BranchEffect.ListPrepared list) {
            recovery(list.resource(), list.resource(), () -> steps.listPrepared(list.resource()));
        } else if (effect instanceof BranchEffect.ListCommitMarkers list) {
            scan(list.resource(), () -> steps.listCommitMarkers(list.resource()));
            scan(list.resource(), () -> steps.scanOtherResources(list.resource()));
        } else if (effect instanceof BranchEffect.ListFences list) {
            scan(list.resource(), () -> steps.listFences(list.resource()));
        } else if (effect instanceof BranchEffect.RemoveRows remove) {
            deleteRows(remove);
        } else {
            throw new AssertionError("Unhandled effect: " + effect);
        }
    }

    /** Cancels the application's running statement in a branch, if there is one. */
    void cancelStatement(BranchId id) {
        LocalBranch branch = branches.find(id);
        if (branch != null) {
            // Bypass the branch's queue: the previous step may be waiting for this statement.
            dependencies.workers().runUnordered(group(id.resource()), Lane.FINISHING, branch.resourceBranch()::cancel);
        }
    }

    /** Rolls back a branch after its queued steps, unless it is prepared and may therefore have voted YES. */
    CompletableFuture<Void> abandon(LocalBranch branch) {
        CompletableFuture<Void> done = new CompletableFuture<>();
        if (!branch.mayBePrepared()) {
            branch.close("rolled back because the SDK restarted");
            cancelStatement(branch.id());
        }
        dependencies.workers().add(group(branch.id().resource()), branch.id(), Lane.UNDOING, () -> {
            try {
                if (branch.isPrepared()) {
                    // The branch stays registered, so that 3PC peers still find it prepared.
                    branch.onCompleted();
                } else {
                    BranchInput unused = rollBack(branch);
                    branches.remove(branch.id());
                }
            } finally {
                done.complete(null);
            }
        });
        return done;
    }

    private BranchInput rollBack(LocalBranch branch) {
        BranchInput rolledBack = steps.rollBack(branch);
        if (branch.isCommittedExternally()) {
            reportCommittedExternally(branch.ref());
        }
        return rolledBack;
    }

    void reportCommittedExternally(BranchRef ref) {
        LOG.error(
                "Application code ended the local transaction of a branch and may have committed work: branch={}."
                        + " Repair the data, then run ./assent tx settle.",
                ref);
        driver.submit(new BranchInput.CommittedExternally(ref));
    }

    private interface LocalStep {
        BranchInput run(LocalBranch branch);
    }

    private void local(BranchId id, Lane lane, LocalStep step) {
        LocalBranch branch = branches.find(id);
        if (branch == null) {
            throw new IllegalStateException("Branch " + id + " is not open in this participant.");
        }
        step(
                id,
                lane,
                branch.logContext(),
                () -> lane == Lane.PREPARING
                        ? branch.spans().preparing(() -> step.run(branch))
                        : branch.spans().finishing(() -> step.run(branch)));
    }

    /** Schedules phase two. The branch may have been opened before a restart, or by another instance. */
    private void completing(BranchRef ref, Function<BranchRef, BranchInput> step) {
        LocalBranch branch = branches.find(ref.branch());
        BranchLogContext context = branch == null ? BranchLogContext.of(ref) : branch.logContext();
        step(
                ref.branch(),
                Lane.FINISHING,
                context,
                () -> branch == null ? step.apply(ref) : branch.spans().finishing(() -> step.apply(ref)));
    }

    private void release(BranchRef ref) {
        BranchId id = ref.branch();
        dependencies.workers().add(group(id.resource()), id, Lane.FINISHING, () -> {
            try {
                steps.resourceNamed(id.resource()).release(ref);
            } finally {
                branches.remove(id);
            }
            LOG.info("Released a branch that was completed elsewhere: branch={}, xid={}", id, ref.xid());
        });
    }

    private void step(BranchId id, Lane lane, BranchLogContext context, Supplier<BranchInput> step) {
        dependencies.workers().add(group(id.resource()), id, lane, () -> onResult(context.during(step)));
    }

    private void recovery(ResourceName resource, Object queueKey, Supplier<Optional<BranchInput>> step) {
        dependencies
                .workers()
                .add(group(resource), queueKey, Lane.FINISHING, () -> step.get().ifPresent(driver::submit));
    }

    /** The queue key for table scans of a resource. */
    private record ScanQueue(ResourceName resource) {}

    /**
     * Schedules a table scan in its own queue. Recovery of prepared branches releases locks, so it must not wait for a
     * scan of millions of rows.
     */
    private void scan(ResourceName resource, Supplier<Optional<BranchInput>> step) {
        recovery(resource, new ScanQueue(resource), step);
    }

    /** The queue key for row deletions of a resource. */
    private record DeletionQueue(ResourceName resource) {}

    /**
     * Schedules deletions in their own queue. Recovery releases locks, so it must not wait for thousands of deletions.
     */
    private void deleteRows(BranchEffect.RemoveRows remove) {
        ResourceName resource = remove.resource();
        dependencies
                .workers()
                .add(
                        group(resource),
                        new DeletionQueue(resource),
                        Lane.FINISHING,
                        () -> steps.deleteRows(resource, remove.rows()));
    }

    /**
     * Returns the thread group of a resource. Separate groups keep an unresponsive database from blocking commits on
     * the others.
     */
    private static String group(ResourceName resource) {
        return resource.value();
    }

    private void onResult(BranchInput answer) {
        BranchRef finished = completedBranch(answer);
        if (answer instanceof BranchInput.Prepared prepared) {
            LocalBranch branch = branches.find(prepared.branch());
            if (branch != null) {
                branch.setPrepared(true);
            }
        } else if (answer instanceof BranchInput.Busy busy) {
            // For display only: without it, an operator sees a connected service that does not acknowledge.
            BranchRef ref = busy.branch();
            dependencies
                    .link()
                    .send(
                            ref.xid().shard(),
                            new Notice.Reported(ref.xid(), ref.branch(), BranchReport.BUSY, busy.error()));
        } else if (finished != null) {
            LocalBranch branch = branches.find(finished.branch());
            if (branch != null) {
                branch.setPrepared(false);
            } else {
                logRecovered(finished, answer);
            }
            onEnd.accept(finished.branch());
        }
        driver.submitWithEnoughStack(answer);

        if (finished != null) {
            // Another thread may still be processing the result, and may send a vote that needs the registered branch.
            driver.runAfterPendingInputs(() -> branches.remove(finished.branch()));
        }
    }

    /**
     * Logs the outcome of a recovered branch, so that an operator can see in-doubt branches resolve after a restart.
     */
    private static void logRecovered(BranchRef branch, BranchInput answer) {
        if (answer instanceof BranchInput.Committed) {
            LOG.info("Recovery committed an in-doubt branch: branch={}, xid={}", branch.branch(), branch.xid());
        } else if (answer instanceof BranchInput.RolledBack) {
            LOG.info("Recovery rolled back an in-doubt branch: branch={}, xid={}", branch.branch(), branch.xid());
        } else if (answer instanceof BranchInput.NothingFound) {
            // Usually another instance was faster. Only the coordinator knows whether that instance reported the
            // outcome.
            LOG.info(
                    "An in-doubt branch is gone because it was completed elsewhere: branch={}, xid={}. Run ./assent tx"
                            + " show to check for a heuristic outcome.",
                    branch.branch(),
                    branch.xid());
        } else {
            LOG.warn(
                    "A branch was committed heuristically, against the coordinator's decision: branch={}, xid={}",
                    branch.branch(),
                    branch.xid());
        }
    }

    /** Returns the branch that this result completes, or null. */
    private static @Nullable BranchRef completedBranch(BranchInput answer) {
        return answer instanceof BranchInput.CompletionResult end && !(answer instanceof BranchInput.Busy)
                ? end.branch()
                : null;
    }
}
