package dev.assent.sdk.internal.branch;

import dev.assent.api.BranchId;
import dev.assent.api.InstanceId;
import dev.assent.api.ResourceName;
import dev.assent.api.TransactionId;
import dev.assent.protocol.DatabaseError;
import dev.assent.protocol.Vote;
import dev.assent.protocol.branch.BranchEffect;
import dev.assent.protocol.branch.BranchInput;
import dev.assent.protocol.branch.BranchRef;
import dev.assent.protocol.branch.FenceState;
import dev.assent.protocol.branch.TccInput;
import dev.assent.protocol.branch.UnresolvedBranch;
import dev.assent.protocol.deadlock.DeadlockMessage;
import dev.assent.protocol.fault.FaultContext;
import dev.assent.protocol.fault.FaultPoint;
import dev.assent.protocol.rpc.BranchMessage;
import dev.assent.protocol.rpc.Command;
import dev.assent.protocol.rpc.Notice;
import dev.assent.protocol.threephase.LocalBranchStatus;
import dev.assent.sdk.internal.concurrent.CoordinatorLink;
import dev.assent.sdk.internal.concurrent.Core;
import dev.assent.sdk.internal.concurrent.CoreDriver;
import dev.assent.sdk.internal.concurrent.KeyedExecutor;
import dev.assent.sdk.internal.concurrent.StackReserve;
import dev.assent.sdk.internal.concurrent.Timers;
import dev.assent.sdk.internal.fault.FaultHook;
import dev.assent.sdk.internal.fault.FaultHook.Verdict;
import dev.assent.sdk.spi.TransactionObserver;
import dev.assent.sdk.spi.TransactionObserver.BranchVote;
import dev.assent.sdk.spi.resource.Resource;
import dev.assent.sdk.spi.resource.ResourceBranch;
import java.sql.SQLException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Drives {@code BranchCore}. Opens branches for the application, exchanges messages with the coordinator, and passes
 * resource operations to {@link BranchWorkers}. All protocol decisions are the core's.
 *
 * <p>Thread-safe. Only {@link #branchAt}, {@link #unresolved} and {@link #localStatus} block.
 */
public final class BranchDriver {
    private static final Logger LOG = LoggerFactory.getLogger(BranchDriver.class);

    private static final String RESOLVE_PREPARED = "Run ./assent doctor to get the statements that resolve it.";
    private static final String RESOLVE_TCC =
            "Confirm or cancel its Try manually, then delete its row from assent_branch.";

    /**
     * The vote during shutdown. It is reported as a lost connection, because the same work may succeed on another
     * instance.
     */
    private static final Vote.No STOPPING =
            new Vote.No("the participant is shutting down", Optional.of(new DatabaseError("08006", 0, true)));

    private final Dependencies dependencies;
    private final BranchSteps steps;
    private final CoreDriver<BranchInput, BranchEffect> driver;
    private final BranchWorkers workers;
    private final Supplier<List<UnresolvedBranch>> unresolved;

    private final BranchRegistry branches = new BranchRegistry();
    private final Map<ResourceName, ResourceWaits> waits = new HashMap<>();
    private final AtomicLong nextNumber = new AtomicLong();
    private final Map<BranchId, Verdict> enlistFates = new ConcurrentHashMap<>();
    private volatile boolean isStopping;
    private volatile boolean isAbandoned;

    /**
     * The collaborators and settings of the driver.
     *
     * @param instance this participant instance
     * @param resources the resources that the instance serves
     * @param prepareTimeout how long a prepare waits for a running statement
     * @param observer receives the votes
     * @param tcc handles TCC branches
     */
    public record Dependencies(
            InstanceId instance,
            List<Resource> resources,
            Duration prepareTimeout,
            CoordinatorLink link,
            KeyedExecutor workers,

            FaultHook faults,
            TransactionObserver observer,
            TccBranchHandler tcc) {
        public Dependencies {
            resources = List.copyOf(resources);
        }
    }

    /**
     * Creates a driver that is not started yet.
     *
     * @param unresolved queries the core for its in-doubt branches
     */
    public BranchDriver(
            Dependencies dependencies,
            Core<BranchInput, BranchEffect> core,
            Supplier<List<UnresolvedBranch>> unresolved,
            CoreDriver.Clocks clocks) {
        this.dependencies = dependencies;
        this.unresolved = unresolved;
        Map<ResourceName, Resource> byName =
                dependencies.resources.stream().collect(Collectors.toMap(Resource::name, database -> database));
        RecoveryThrottle throttle = new RecoveryThrottle(clocks.clock()::nowNanos);
        this.steps =
                new BranchSteps(byName, dependencies.tcc, dependencies.prepareTimeout, dependencies.faults, throttle);
        this.driver = new CoreDriver<>("BranchCore", core, new BranchInput.Tick(), this::execute, clocks);
        this.workers = new BranchWorkers(dependencies, steps, branches, driver, enlistFates::remove);
        byName.forEach((name, resource) -> {
            if (resource instanceof LockHolder.Database database) {
                waits.put(name, new ResourceWaits(name, database, dependencies.link));
            }
        });
    }

    /** Starts the driver, including the recovery of branches from before a restart. */
    public void start() {
        driver.start();
    }

    /** Stops the driver without completing any branch. Another instance recovers them. */
    public void stop() {
        driver.stop();
    }

    /**
     * Stops the driver after a core has failed, with the effects of a crash: unprepared branches roll back, and prepared
     * branches stay for recovery. The future completes when no step of these branches is running anymore.
     */
    public CompletableFuture<Void> abandon() {
        isAbandoned = true;
        stopReportingWaits();
        driver.stop();
        CompletableFuture<Void> idle = new CompletableFuture<>();
        driver.runAfterPendingInputs(() -> idle.complete(null));
        return idle.thenCompose(none -> CompletableFuture.allOf(
                branches.all().stream().map(workers::abandon).toArray(CompletableFuture<?>[]::new)));
    }

    /** Runs a task after the core has processed all earlier inputs. The task must not block. */
    public void afterwards(Runnable work) {
        driver.runAfterPendingInputs(work);
    }

    /** Delivers a command from the coordinator, or a decision of the 3PC termination protocol. */
    public void onCommand(Command command) {
        if (command instanceof BranchMessage about && reportsAbort(command)) {
            // Record the abort first, so that calls that fail because of it can report it as the cause.
            Optional.ofNullable(branches.find(about.branch())).ifPresent(LocalBranch::markAborted);
        }
        if (command instanceof Command.AbortBranch abort) {
            workers.cancelStatement(abort.branch());
        } else if (command instanceof Command.Prepare prepare) {
            branches.voteTracker(prepare.branch()).ifPresent(VoteTracker::onVoteRequested);
        }
        driver.submitWithEnoughStack(new BranchInput.CommandReceived(command));
    }

    private static boolean reportsAbort(Command command) {
        return command instanceof Command.AbortBranch
                || (command instanceof Command.EnlistRefused refused && refused.refusal() == Command.Refusal.ABORTED)
                || (command instanceof Command.BranchAnswer answer && answer.verdict() == Command.Verdict.ABORT);
    }

    /**
     * Includes a branch or a Try in deadlock detection.
     *
     * @param token the transaction's join token
     * @param holder returns the local transaction, or null while there is none
     * @param onVictim receives the vote of a victim before its statement returns; must not block
     * @return the action that ends the watch
     */
    public Runnable watchLocks(
            BranchRef ref, long token, Supplier<@Nullable LockHolder> holder, Consumer<Vote.No> onVictim) {
        ResourceWaits ofResource = waits.get(ref.branch().resource());
        return ofResource == null ? () -> {} : ofResource.watch(ref, token, holder, onVictim);
    }

    /** Delivers a message from the deadlock detector. */
    public void onDeadlockMessage(DeadlockMessage message) {
        message.resource().map(waits::get).ifPresent(ofResource -> ofResource.on(message));
    }

    /** Stops the reports to the deadlock detector permanently. */
    public void stopReportingWaits() {
        waits.values().forEach(ResourceWaits::close);
    }

    /** Delivers an event of a TCC branch. */
    public void onTccInput(TccInput input) {
        if (input instanceof TccInput.FenceWritten written) {
            planEnlistment(written.branch());
        }
        driver.submit(new BranchInput.OfTcc(input));
    }

    /** Reports that application code ended the local transaction of a Try and may have committed work. */
    public void onCommittedExternally(BranchRef ref) {
        workers.reportCommittedExternally(ref);
    }

    /** Reports that a shard's leader is ready and reachable, for the first time or again. */
    public void leaderReady(int shard, long term) {
        driver.submit(new BranchInput.LeaderReady(shard, term));
    }

    /**
     * Returns the branch of a transaction at a resource, and opens one if none accepts work. May wait for a connection.
     *
     * @param remaining the time left until the transaction times out
     * @throws SQLException if no connection is available
     */
    public LocalBranch branchAt(TransactionId xid, long joinToken, ResourceName resource, Duration remaining)
            throws SQLException {
        return branches.branchAt(xid, joinToken, resource, remaining, () -> open(xid, joinToken, resource, remaining));
    }

    private LocalBranch open(TransactionId xid, long joinToken, ResourceName resource, Duration remaining)
            throws SQLException {
        StackReserve.requireForOperation();
        BranchId id = new BranchId(resource, dependencies.instance, nextNumber.getAndIncrement());
        ResourceBranch open =
                BranchSteps.translating(() -> steps.resourceNamed(resource).open(xid, id, remaining));
        LocalBranch branch = new LocalBranch(new BranchRef(xid, id), joinToken, open, this);
        try {
            planEnlistment(branch.ref());
            if (open instanceof LockHolder holder) {
                branch.onCompletion(watchLocks(branch.ref(), joinToken, () -> holder, branch::markRollbackOnly), false);
            }
            branches.add(branch);
            if (isAbandoned) {
                // Checked after the add: either this thread sees the flag, or abandon() sees the branch.
                throw new IllegalStateException("The SDK is restarting.");
            }
            driver.submitWithEnoughStack(new BranchInput.Opened(xid, id, Math.max(1, remaining.toNanos())));
            if (isStopping) {
                markRollbackOnly(id, STOPPING);
            }
        } catch (RuntimeException | Error e) {
            branches.remove(id);
            steps.resourceNamed(resource).rollBack(open);
            throw new SQLException("Could not open branch " + id + " of transaction " + xid + ".", e);
        }
        return branch;
    }

    private void planEnlistment(BranchRef ref) {
        Verdict verdict =
                dependencies.faults.at(FaultPoint.ENLIST_BEFORE_SEND, () -> FaultContext.of(ref.xid(), ref.branch()));
        if (verdict != Verdict.PROCEED) {
            enlistFates.put(ref.branch(), verdict);
        }
    }

    boolean usesLink(CoordinatorLink link) {
        return dependencies.link == link;
    }

    void onCallEntered(BranchId branch) {
        driver.submit(new BranchInput.CallEntered(branch));
    }

    void onCallLeft(BranchId branch) {
        driver.submit(new BranchInput.CallLeft(branch));
    }

    void voteEarly(BranchId branch) {
        driver.submit(new BranchInput.LastCall(branch));
    }

    void markRollbackOnly(BranchId branch, Vote.No vote) {
        driver.submit(new BranchInput.MarkedRollbackOnly(branch, vote));
    }

    /**
     * Starts the shutdown: every branch that has not started to prepare will vote NO. The future completes when that is
     * in effect. From then on, {@link #inDoubt} only shrinks.
     */
    public CompletableFuture<Void> refuseToPrepare() {
        isStopping = true;
        branches.all().forEach(branch -> markRollbackOnly(branch.id(), STOPPING));
        CompletableFuture<Void> refused = new CompletableFuture<>();
        driver.runAfterPendingInputs(() -> refused.complete(null));
        return refused;
    }

    /** Returns the branches that this instance opened, that are preparing or prepared, and that have not completed. */
    public Set<BranchRef> inDoubt() {
        return branches.all().stream()
                .filter(LocalBranch::mayBePrepared)
                .map(LocalBranch::ref)
                .collect(Collectors.toUnmodifiableSet());
    }

    /**
     * Returns all prepared branches that wait for a decision or for their resource, including those of other instances.
     *
     * @return empty if the core is too busy to respond in time
     */
    public Optional<List<UnresolvedBranch>> unresolved(Duration timeout) {
        CompletableFuture<Optional<List<UnresolvedBranch>>> result = new CompletableFuture<>();
        driver.runAfterPendingInputs(() -> result.complete(Optional.of(unresolved.get())));
        return Timers.completeOnTimeout(result, Optional.empty(), timeout.toNanos(), TimeUnit.NANOSECONDS)
                .join();
    }

    /**
     * Returns the state of a branch for the 3PC termination protocol. Queries the resource if another instance opened
     * the branch.
     *
     * @throws SQLException if the resource is unavailable
     */
    public LocalBranchStatus localStatus(BranchRef ref) throws SQLException {
        if (ref.branch().isTcc()) {
            return dependencies.tcc.find(ref).map(BranchDriver::statusOf).orElse(LocalBranchStatus.GONE);
        }
        LocalBranch branch = branches.find(ref.branch());
        if (branch == null || (branch.isPrepared() && branch.ref().equals(ref))) {
            boolean isPrepared = branch != null || isListed(ref);
            return isPrepared ? LocalBranchStatus.PREPARED : LocalBranchStatus.GONE;
        }
        return branch.closed().isEmpty() ? LocalBranchStatus.OPEN : LocalBranchStatus.PREPARING;
    }

    /**
     * Derives the state of a TCC branch from its fence row. A canceled branch counts as read-only, because it may have
     * failed inside an attempt and have no effect.
     */
    private static LocalBranchStatus statusOf(FenceState row) {
        return switch (row) {
            case TRYING, TRIED -> LocalBranchStatus.PREPARED;
            case CANCELLED -> LocalBranchStatus.READ_ONLY;
            case CONFIRMED, ABANDONED -> LocalBranchStatus.GONE;
        };
    }

    private boolean isListed(BranchRef ref) throws SQLException {
        ResourceName resource = ref.branch().resource();
        return !ref.branch().instance().equals(dependencies.instance)
                && BranchSteps.translating(steps.resourceNamed(resource)::inDoubt)
                        .contains(ref);
    }

    /** Returns the number of this instance's branches that have not completed. */
    public int openCount() {
        return branches.size();
    }

    // ---- effects: run on the thread that drives the core, and must not block ----

    private void execute(BranchEffect effect) {
        if (effect instanceof BranchEffect.SendNotice send) {
            send(send);
        } else if (effect instanceof BranchEffect.EnlistmentSettled settled) {
            LocalBranch branch = branches.find(settled.branch());
            if (branch != null) {
                branch.onEnlistmentAnswered(settled.refusal());
            }
        } else if (effect instanceof BranchEffect.Closed closed) {
            close(closed);
        } else if (effect instanceof BranchEffect.OfTcc tcc) {
            dependencies.tcc.execute(tcc.effect(), this::onTccInput);
        } else if (effect instanceof BranchEffect.StuckInDoubt inDoubt) {
            LOG.error(
                    "A branch is stuck in doubt and no service will resolve it: branch={}, verdict={}. {}",
                    inDoubt.branch(),
                    inDoubt.verdict(),
                    inDoubt.branch().branch().isTcc() ? RESOLVE_TCC : RESOLVE_PREPARED);
        } else {
            workers.execute(effect);
        }
    }

    private void observe(Notice.Voted voted) {
        // A vote that is repeated after completion belongs to a branch that is no longer registered.
        branches.voteTracker(voted.branch())
                .filter(VoteTracker::cast)
                .ifPresent(ballot -> dependencies.observer.branchVoted(
                        voted.branch().resource(), observed(voted.vote()), ballot.isEarly(voted.vote())));
    }

    private static BranchVote observed(Vote vote) {
        if (vote instanceof Vote.Yes) {
            return BranchVote.YES;
        }
        return vote instanceof Vote.ReadOnly ? BranchVote.READ_ONLY : BranchVote.NO;
    }

    private void send(BranchEffect.SendNotice send) {
        if (send.notice() instanceof Notice.Voted voted) {
            observe(voted);
        }
        if (send.notice() instanceof Notice.Enlist enlist) {
            announce(send.shard(), enlist);
        } else {
            dependencies.link.send(send.shard(), send.notice());
        }
    }

    private void announce(int shard, Notice.Enlist unsigned) {
        LocalBranch branch = branches.find(unsigned.branch());
        Notice.Enlist enlist = unsigned.withToken(
                branch != null ? branch.joinToken() : dependencies.tcc.joinTokenOf(unsigned.branch()));
        @Nullable Verdict planned = enlistFates.remove(enlist.branch());
        boolean isSent = planned != Verdict.DROP && dependencies.link.send(shard, enlist);
        if (planned == Verdict.DUPLICATE) {
            dependencies.link.send(shard, enlist);
        }

        if (isSent && branch != null) {
            branch.announcement().complete(null);
        }
    }

    private void close(BranchEffect.Closed closed) {
        LocalBranch branch = branches.find(closed.branch());
        if (branch != null) {
            branch.close(closed.state());
            if (!branch.votesEarly()) {
                // A branch that votes early stays registered. Otherwise a later call would open a second branch instead
                // of being rejected.
                branches.retire(branch);
            }
        }
    }
}
