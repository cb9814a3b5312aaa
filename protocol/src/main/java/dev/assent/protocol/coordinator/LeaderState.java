package dev.assent.protocol.coordinator;

import dev.assent.api.BranchId;
import dev.assent.api.InstanceId;
import dev.assent.api.ResourceName;
import dev.assent.api.TransactionId;
import dev.assent.protocol.AbortCause;
import dev.assent.protocol.Decision;
import dev.assent.protocol.access.Caller;
import dev.assent.protocol.access.Identity;
import dev.assent.protocol.coordinator.Effect.Append;
import dev.assent.protocol.coordinator.Effect.Send;
import dev.assent.protocol.coordinator.Transaction.Aborting;
import dev.assent.protocol.coordinator.Transaction.Active;
import dev.assent.protocol.rpc.Command;
import dev.assent.protocol.rpc.IdRange;
import dev.assent.protocol.rpc.JoinKey;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * The in-memory state of a ready leader for one term, from the application of its {@code LeaderStarted} record until it
 * stops leading. Nothing carries over to another term. The next leader rebuilds its state from the log and from
 * participants' queries.
 */
final class LeaderState {
    /** An instance that holds more unused leases than this is faulty. */
    private static final int MAX_LEASES_PER_INSTANCE = 64;

    /**
     * Any instance can report heuristics for transactions that the leader no longer knows, and each report stays until
     * an operator settles it. Without a limit, a faulty instance could permanently fill the memory of every node.
     */
    static final int MAX_REPORTED_HEURISTICS = 10_000;

    private final long term;
    private final ShardSettings settings;
    private final ReplicatedState state;
    private final TimerWheel<TimerKey> timers;
    private final TransactionTable transactions;
    private final IdRangeLeases leases;
    private final OutcomeRetention outcomeRetention;
    private final InstanceEventBatch instanceEvents;
    private final ShardDrain drain;
    /** Heuristics of ended transactions whose records are appended but not yet applied. */
    private final Set<LogRecord.HeuristicFound> heuristicsInFlight = new LinkedHashSet<>();

    private final RecentlySettledHeuristics settledHeuristics;
    private final PendingAudits audits;

    /** Operator requests that wait for their record. Identical requests share one record. */
    private final Map<LogRecord, List<RequestId>> operators = new LinkedHashMap<>();

    LeaderState(long term, ShardSettings settings, ReplicatedState state, TimerWheel<TimerKey> timers, long nowNanos) {
        this.term = term;
        this.settings = settings;
        this.state = state;
        this.timers = timers;
        this.transactions = new TransactionTable(
                (deadlineNanos, xid) -> timers.add(deadlineNanos, new TimerKey.TransactionTimer(xid)));
        this.leases = new IdRangeLeases(term, settings.leaseNanos());
        this.outcomeRetention = new OutcomeRetention(settings, term, nowNanos);
        this.instanceEvents = new InstanceEventBatch();
        this.drain = new ShardDrain();
        this.settledHeuristics = new RecentlySettledHeuristics();
        this.audits = new PendingAudits();
        timers.add(nowNanos + settings.forgetEveryNanos(), new TimerKey.OutcomeRetentionTimer(term));
    }

    private LeaderState(LeaderState other, ReplicatedState stateCopy, TimerWheel<TimerKey> timersCopy) {
        this.term = other.term;
        this.settings = other.settings;
        this.state = stateCopy;
        this.timers = timersCopy;
        this.transactions = other.transactions.copy(
                (deadlineNanos, xid) -> timersCopy.add(deadlineNanos, new TimerKey.TransactionTimer(xid)));
        this.leases = other.leases.copy();
        this.outcomeRetention = other.outcomeRetention.copy();
        this.instanceEvents = other.instanceEvents.copy();
        this.drain = other.drain.copy();
        this.heuristicsInFlight.addAll(other.heuristicsInFlight);
        this.settledHeuristics = other.settledHeuristics.copy();
        this.audits = other.audits.copy();
        other.operators.forEach((record, waiting) -> operators.put(record, new ArrayList<>(waiting)));
    }

    /** Copies this leader onto copies of its replicated state and timers. */
    LeaderState copy(ReplicatedState stateCopy, TimerWheel<TimerKey> timersCopy) {
        return new LeaderState(this, stateCopy, timersCopy);
    }

    /** Prints every field that is not shared with the core. */
    @Override
    public String toString() {
        return "Leader[term=" + term + ", " + transactions + ", " + leases + ", " + outcomeRetention + ", "
                + instanceEvents
                + ", heuristicsInFlight=" + heuristicsInFlight + ", " + settledHeuristics + ", operators=" + operators
                + drain
                + "]";
    }

    long term() {
        return term;
    }

    ShardDrain drain() {
        return drain;
    }

    PendingAudits audits() {
        return audits;
    }

    TransactionTable transactions() {
        return transactions;
    }

    /**
     * Resends every decision that has not ended, because this leader cannot know which branches its predecessor
     * reached.
     */
    void resume(TransactionStepContext context, List<Effect> out) {
        ReplicatedState.Unended unended = state.unended();
        for (LogRecord.CommitDecided decided : unended.decisions()) {
            adopt(PhaseTwoSteps.resume(decided, context), context, out);
        }
        for (StateSnapshot.PreCommit begun : unended.preCommits()) {
            if (begun.decision().filter(Decision.COMMIT::equals).isEmpty()) {
                adopt(ThreePhaseSteps.resume(begun, context), context, out);
            }
        }
        state.abandonedCancels().forEach(abandonment -> abandoned(abandonment, context, out));
    }

    private void adopt(TransactionStep step, TransactionStepContext context, List<Effect> out) {
        step.next().ifPresent(next -> restore(next, context));
        out.addAll(step.effects());
    }

    private void restore(Transaction tx, TransactionStepContext context) {
        transactions.add(
                Optional.empty(), Optional.empty(), tx, context.history().resumed(tx, context), context.nowNanos());
    }

    // ---- transactions ----

    /** Delivers the input to a transaction that must be in memory. */
    void deliver(TransactionId xid, TransactionInput input, TransactionStepContext context, List<Effect> out) {
        boolean isInMemory = deliverIfInMemory(xid, input, context, out);
        if (!isInMemory) {
            throw new AssertionError("Transaction is not in memory: " + xid);
        }
    }

    /** Delivers the input if the transaction is in memory, and returns whether it is. */
    boolean deliverIfInMemory(
            TransactionId xid, TransactionInput input, TransactionStepContext context, List<Effect> out) {
        TransactionTable.Entry inMemory = transactions.find(xid);
        if (inMemory == null) {
            return false;
        }
        TransactionStep step = TransactionStateMachine.step(inMemory.transaction(), input, context);
        context.history().record(inMemory, input, step, context.nowNanos());
        if (step.next().isPresent()) {
            transactions.change(inMemory, step.next().get(), context.nowNanos());
        } else {
            transactions.remove(xid);
        }
        out.addAll(step.effects());
        return true;
    }

    /**
     * Handles an applied Abandoned record. An aborted transaction may have left memory, or may be unknown to this
     * leader.
     */
    void abandoned(LogRecord.Abandoned abandonment, TransactionStepContext context, List<Effect> out) {
        TransactionId xid = abandonment.xid();
        if (state.decision(xid).isEmpty()) {
            restoreForCancel(xid, abandonment.branch(), context);
        }
        deliverIfInMemory(xid, new TransactionInput.BranchAbandoned(abandonment.branch()), context, out);
    }

    /**
     * Keeps an aborted transaction in memory to track this branch's Cancel. Does nothing if the transaction did not
     * abort.
     */
    void restoreForCancel(TransactionId xid, BranchId branch, TransactionStepContext context) {
        TransactionTable.Entry inMemory = transactions.find(xid);
        if (inMemory == null) {
            if (loggedStatus(xid).isAborted()) {
                restore(AbortSteps.restoreForCancel(Optional.empty(), xid, branch, context), context);
            }
        } else if (inMemory.transaction() instanceof Aborting aborting) {
            transactions.change(
                    inMemory,
                    AbortSteps.restoreForCancel(Optional.of(aborting), xid, branch, context),
                    context.nowNanos());
        }
    }

    /**
     * Returns the status of an xid from the log and the leases. The xid must belong to this shard, to no later term,
     * and not be in memory.
     */
    LoggedStatus loggedStatus(TransactionId xid) {
        Optional<LoggedStatus> logged = state.loggedStatus(xid);
        if (logged.isPresent()) {
            return logged.get();
        } else if (xid.term() < term) {
            return LoggedStatus.ABORTED_IN_EARLIER_TERM;
        } else if (!leases.isLeased(xid.seq())) {
            return LoggedStatus.NEVER_LEASED;
        }
        return leases.isUnopened(xid.seq()) ? LoggedStatus.UNOPENED : LoggedStatus.ABORTED;
    }

    /** Opens a transaction on the first message about its xid. An xid can be opened only once. */
    void openActive(TransactionId xid, long timeoutNanos, TransactionStepContext context) {
        Optional<InstanceId> owner = leases.ownerOf(xid.seq());
        Identity identity = ownerOf(xid).orElse(Identity.ANONYMOUS);
        close(xid);
        open(xid, owner, identity, timeoutNanos, context);
    }

    private void open(
            TransactionId xid,
            Optional<InstanceId> owner,
            Identity identity,
            long timeoutNanos,
            TransactionStepContext context) {
        long nowNanos = context.nowNanos();
        Active tx = new Active(xid, List.of(), nowNanos + settings.timeoutFor(timeoutNanos));
        Timeline timeline = context.history().opened(tx, nameOf(owner, identity, context), nowNanos);
        transactions.add(owner, Optional.of(identity), tx, timeline, nowNanos);
    }

    /** Aborts a transaction that is not open yet. */
    void closeAborted(TransactionId xid, AbortCause cause, TransactionStepContext context) {
        String name = nameOf(leases.ownerOf(xid.seq()), ownerOf(xid).orElse(Identity.ANONYMOUS), context);
        context.history().rolledBack(xid, name, cause, context.nowNanos());
        close(xid);
    }

    /** Returns the owner of a transaction in memory or of an unopened xid, if this leader knows it. */
    Optional<Identity> ownerOf(TransactionId xid) {
        TransactionTable.Entry inMemory = transactions.find(xid);
        if (inMemory != null) {
            return inMemory.identity();
        }
        return isUnopened(xid) ? leases.callerOf(xid.seq()).map(Caller::identity) : Optional.empty();
    }

    /** Returns whether an xid of this shard is leased in this term and still unused. */
    boolean isUnopened(TransactionId xid) {
        return xid.term() == term && leases.isUnopened(xid.seq());
    }

    private static String nameOf(Optional<InstanceId> owner, Identity identity, TransactionStepContext context) {
        if (!identity.isAnonymous()) {
            return identity.name();
        }
        return owner.isEmpty() ? "" : context.instances().nameOf(owner.get());
    }

    /** Marks an unopened xid as used, so that it can never be opened again. */
    void close(TransactionId xid) {
        boolean wasOpened = leases.open(xid.seq());
        if (!wasOpened) {
            throw new AssertionError("Transaction was opened twice: " + xid);
        }
    }

    /** Opens a transaction with an ID from the leader's own range. */
    TransactionId openOwn(ShardIdentity identity, Identity owner, long timeoutNanos, TransactionStepContext context) {
        TransactionId xid = new TransactionId(identity.cluster(), identity.shard(), term, leases.openOwn());
        open(xid, Optional.empty(), owner, timeoutNanos, context);
        return xid;
    }

    /** Returns whether the memory limits prevent opening a transaction with this xid. */
    boolean isFullFor(TransactionId xid) {
        Optional<InstanceId> owner = leases.ownerOf(xid.seq());
        return isFull()
                || (owner.isPresent() && exceedsInstanceQuota(owner.get()))
                || leases.callerOf(xid.seq()).filter(this::exceedsQuota).isPresent();
    }

    /** Returns whether the identity has half of the shard's transactions or memory. Instances cost nothing to create. */
    boolean exceedsQuota(Caller caller) {
        return exceedsMemoryQuota(caller)
                || (!caller.identity().isAnonymous()
                        && 2L * transactions.memory().transactionsOf(caller) >= settings.maxTransactions());
    }

    private boolean exceedsMemoryQuota(Caller caller) {
        long quotaBytes = settings.maxTransactionBytes() / 2;
        return transactions.memory().bytes() >= quotaBytes
                && !caller.identity().isAnonymous()
                && transactions.memory().bytesOf(caller) >= quotaBytes;
    }

    /** Returns whether the memory limits prevent opening any transaction. */
    boolean isFull() {
        return transactions.size() >= settings.maxTransactions()
                || transactions.memory().bytes() >= settings.maxTransactionBytes();
    }

    double capacityRatio() {
        return Math.max(
                (double) transactions.size() / settings.maxTransactions(),
                (double) transactions.memory().bytes() / settings.maxTransactionBytes());
    }

    /**
     * Returns whether usage is below a tenth of the limits. Only then may aborted transactions stay for their failing
     * Cancels, apart from the reserve that {@link AccessGate} gives each resource.
     */
    boolean hasRoom() {
        return transactions.size() < settings.maxTransactions() / 10
                && transactions.memory().bytes() < settings.maxTransactionBytes() / 10;
    }

    /**
     * Returns whether the memory limits prevent this instance from enlisting a branch. One instance must not starve the
     * others.
     */
    boolean mayNotEnlist(InstanceId instance, Caller caller) {
        return transactions.memory().bytes() >= settings.maxTransactionBytes()
                || exceedsInstanceQuota(instance)
                || exceedsMemoryQuota(caller);
    }

    private boolean exceedsInstanceQuota(InstanceId instance) {
        long quotaBytes = settings.maxTransactionBytes() / 2;
        // The total rarely reaches the quota, which saves the lookup.
        return transactions.memory().bytes() >= quotaBytes
                && transactions.memory().bytesOf(instance) >= quotaBytes;
    }

    // ---- leases and instances ----

    void lease(InstanceId instance, Caller caller, JoinKey secret, long nowNanos, List<Effect> out) {
        if (leases.countOf(instance) < MAX_LEASES_PER_INSTANCE && leases.mayLease(caller.identity(), nowNanos)) {
            IdRange idRange = leases.lease(instance, caller, nowNanos);
            timers.add(nowNanos + settings.leaseNanos(), new TimerKey.IdRangeLeaseTimer());
            // Only nested transactions may use this range during a pause, so the instance must learn of the pause
            // first.
            drain.inform(instance, term, out);
            out.add(new Send(instance, new Command.Lease(idRange, settings.leaseNanos(), secret.ofRange(idRange))));
        }
    }

    Set<InstanceId> leaseHolders() {
        return leases.holders();
    }

    void leaseReturned(InstanceId instance, IdRange idRange) {
        leases.returned(instance, idRange);
    }

    /** Ends the ID range leases of an instance that has permanently stopped. */
    void instanceEnded(InstanceId instance) {
        leases.ended(instance);
    }

    void instanceLost(InstanceId instance, TransactionStepContext context, List<Effect> out) {
        leases.instanceLost(instance);
        instanceEvents.lost(instance);
        deliverInstanceEvents(context, out);
    }

    void instanceReconnected(InstanceId instance, TransactionStepContext context, List<Effect> out) {
        instanceEvents.reconnected(instance);
        drain.inform(instance, term, out);
        deliverInstanceEvents(context, out);
    }

    /** Ends the pause after a scan and delivers the instance events collected since. */
    void resumeInstanceEvents(TransactionStepContext context, List<Effect> out) {
        instanceEvents.resume();
        deliverInstanceEvents(context, out);
    }

    private void deliverInstanceEvents(TransactionStepContext context, List<Effect> out) {
        if (!instanceEvents.isDue()) {
            return;
        }
        transactions.forEach(tx -> instanceEvents
                .inputsFor(tx, context)
                .forEach(input -> deliverIfInMemory(tx.xid(), input, context, out)));
        long pauseNanos = instanceEvents.scanCompleted(transactions.size());
        if (pauseNanos > 0) {
            timers.add(context.nowNanos() + pauseNanos, new TimerKey.InstanceEventTimer(term));
        }
    }

    // ---- time ----

    void timerFired(TransactionId xid, TransactionStepContext context, List<Effect> out) {
        if (transactions.isDue(xid, context.nowNanos())) {
            deliver(xid, new TransactionInput.TimerFired(), context, out);
        }
    }

    void setDrainTimer(long deadlineNanos) {
        timers.add(deadlineNanos, new TimerKey.DrainTimer());
    }

    void expireLeases(long nowNanos) {
        leases.expire(nowNanos);
    }

    void forgetExpiredOutcomes(long nowNanos, List<Effect> out) {
        timers.add(nowNanos + settings.forgetEveryNanos(), new TimerKey.OutcomeRetentionTimer(term));
        Set<IdRange> inUse = new LinkedHashSet<>(leases.openRanges());
        transactions.forEach(tx -> inUse.add(IdRange.of(tx.xid())));
        state.decisions().forEach(decided -> inUse.add(IdRange.of(decided.xid())));
        state.preCommits().forEach(begun -> inUse.add(IdRange.of(begun.xid())));
        outcomeRetention
                .selectExpired(state, inUse::contains, nowNanos)
                .forEach(idRange -> out.add(new Append(new LogRecord.Forgotten(idRange))));
    }

    // ---- heuristics and operator requests ----

    /**
     * Logs that a branch of an aborted transaction was committed heuristically. Beyond {@link #MAX_REPORTED_HEURISTICS},
     * or the quota of an authenticated resource, nothing is logged; the branch keeps its commit marker and reports it again.
     */
    void foundCommitted(LogRecord.HeuristicFound found, Identity reporter, long nowNanos, List<Effect> out) {
        boolean isKnown = isUnsettled(found) || settledHeuristics.contains(found, nowNanos);
        boolean isFull = reporter.isAnonymous()
                ? state.heuristicsCount() + heuristicsInFlight.size() >= MAX_REPORTED_HEURISTICS
                : findingsOf(found.branch().resource()) >= AccessGate.MAX_REPORTED_FINDINGS;
        if (!isKnown && !isFull && heuristicsInFlight.add(found)) {
            out.add(new Append(found));
        }
    }

    private long findingsOf(ResourceName resource) {
        return state.heuristicsCount(resource)
                + heuristicsInFlight.stream()
                        .filter(found -> found.branch().resource().equals(resource))
                        .count();
    }

    /** Records that an operator has asked to settle the heuristic. */
    void settling(LogRecord.HeuristicFound found, long nowNanos) {
        settledHeuristics.add(found, nowNanos);
    }

    /** Returns whether an operator recently settled the heuristic commit of this branch. */
    boolean isRecentlySettled(TransactionId xid, BranchId branch, long nowNanos) {
        LogRecord.HeuristicFound found = new LogRecord.HeuristicFound(xid, branch, HeuristicKind.COMMITTED);
        return settledHeuristics.contains(found, nowNanos) && !isUnsettled(found);
    }

    private boolean isUnsettled(LogRecord.HeuristicFound found) {
        return state.heuristics(found.xid()).stream()
                .anyMatch(known -> known.branch().equals(found.branch()));
    }

    void submitForOperator(RequestId request, LogRecord record, List<Effect> out) {
        List<RequestId> waiting = operators.get(record);
        if (waiting != null) {
            waiting.add(request);
            return;
        }
        operators.put(record, new ArrayList<>(List.of(request)));
        out.add(new Append(record));
    }

    List<RequestId> takeOperatorRequests(LogRecord record) {
        List<RequestId> waiting = operators.remove(record);
        return waiting == null ? List.of() : waiting;
    }

    void heuristicApplied(LogRecord.HeuristicFound found) {
        heuristicsInFlight.remove(found);
    }

    void ended(TransactionId xid, long nowNanos) {
        outcomeRetention.ended(IdRange.of(xid), nowNanos);
    }

    void forgotten(IdRange idRange) {
        outcomeRetention.forgotten(idRange);
    }

    /** Returns all requests that wait for an answer. */
    List<RequestId> waiting() {
        List<RequestId> waiting = new ArrayList<>(audits.waiting());
        operators.values().forEach(waiting::addAll);
        transactions.forEach(tx -> tx.waiters().forEach(waiter -> waiting.add(waiter.request())));
        return waiting;
    }
}
