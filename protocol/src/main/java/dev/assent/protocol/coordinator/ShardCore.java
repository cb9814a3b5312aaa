package dev.assent.protocol.coordinator;

import static dev.assent.protocol.coordinator.TransactionStepContext.answer;
import static dev.assent.protocol.coordinator.TransactionStepContext.refuse;

import dev.assent.api.InstanceId;
import dev.assent.api.TransactionId;
import dev.assent.protocol.access.Role;
import dev.assent.protocol.coordinator.Effect.Append;
import dev.assent.protocol.coordinator.Effect.Reply;
import dev.assent.protocol.coordinator.Effect.Send;
import dev.assent.protocol.coordinator.LogRecord.CommitDecided;
import dev.assent.protocol.coordinator.LogRecord.LeaderStarted;
import dev.assent.protocol.coordinator.TransactionListing.Page;
import dev.assent.protocol.coordinator.TransactionListing.Window;
import dev.assent.protocol.rpc.Answer;
import dev.assent.protocol.rpc.Command;
import dev.assent.protocol.rpc.Notice;
import dev.assent.protocol.rpc.TransactionMessage;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * The state machine of one shard on one node: a follower, an elected leader that awaits its first record, or a ready
 * leader.
 *
 * <pre>
 * follower --LeadershipWon, append LeaderStarted--> awaiting --own LeaderStarted applied and valid--> ready leader
 * awaiting, ready --LeadershipLost, an entry of a later term, an own record that is stale--> follower
 * </pre>
 *
 * <p>Until it is ready, the core answers {@code NOT_LEADER} to everything. Only its own valid record proves that it has
 * applied the decisions of all earlier leaders. It leads in the term of that record's entry, never in what Raft reports
 * as the current term. When it steps down, it answers waiting callers {@code NOT_LEADER}, never ABORTED, because its
 * decisions may still be valid.
 *
 * <p>Not thread-safe; see the driver contract in {@link dev.assent.protocol}. Another thread may write the replicated
 * state concurrently.
 */
public final class ShardCore implements CoordinatorCore {
    private final ShardIdentity identity;
    private final ShardSettings settings;
    private final ReplicatedState state;
    private final InstanceRegistry instances;
    private final TransactionHistory history;
    private final TimerWheel<TimerKey> timers;
    private final Set<InstanceId> watched = new LinkedHashSet<>();
    private long lastInputNanos;
    private boolean isAwaiting;
    private Optional<LeaderState> leader = Optional.empty();

    /**
     * Creates a follower that keeps no history.
     *
     * @param state this replica's state; the driver applies each record to it before notifying the core
     */
    public ShardCore(ShardIdentity identity, ShardSettings settings, ReplicatedState state) {
        this(identity, settings, state, TransactionHistory.NONE);
    }

    /** Creates a follower that records its transactions in the history. A {@linkplain #copy copy} records nothing. */
    public ShardCore(
            ShardIdentity identity, ShardSettings settings, ReplicatedState state, TransactionHistory history) {
        this.history = history;
        this.identity = identity;
        this.settings = settings;
        this.state = state;
        this.instances = new InstanceRegistry(settings.sessionLeaseNanos());
        this.timers = new TimerWheel<>();
    }

    private ShardCore(ShardCore other, ReplicatedState stateCopy) {
        this.history = TransactionHistory.NONE;
        this.identity = other.identity;
        this.settings = other.settings;
        this.state = stateCopy;
        this.instances = other.instances.copy();
        this.timers = other.timers.copy();
        this.watched.addAll(other.watched);
        this.isAwaiting = other.isAwaiting;
        this.leader = other.leader.map(l -> l.copy(stateCopy, timers));
    }

    @Override
    public List<Effect> on(Input input, long nowNanos) {
        lastInputNanos = nowNanos;
        List<Effect> out = new ArrayList<>();
        if (input instanceof Input.NoticeReceived received) {
            onNotice(received.instance(), received.notice(), nowNanos, out);
        } else if (input instanceof Input.RequestReceived requested) {
            onRequest(requested, nowNanos, out);
        } else if (input instanceof Input.Applied applied) {
            onApplied(applied, nowNanos, out);
        } else if (input instanceof Input.SessionRenewed renewed) {
            instances.renewed(renewed.instance(), nowNanos);
            watch(renewed.instance());
        } else if (input instanceof Input.Tick) {
            onTick(nowNanos, out);
        } else if (input instanceof Input.SessionOpened opened) {
            onSessionOpened(opened, nowNanos, out);
        } else if (input instanceof Input.SessionClosed closed) {
            boolean isLost = instances.closed(closed.instance(), closed.isGraceful());
            if (closed.isGraceful()) {
                leader.ifPresent(l -> l.instanceEnded(closed.instance()));
            }
            if (isLost) {
                onInstanceLost(closed.instance(), nowNanos, out);
            }
        } else if (input instanceof Input.LeadershipWon) {
            becomeFollower(out);
            isAwaiting = true;
            out.add(new Append(new LeaderStarted(identity.node(), identity.loop())));
        } else if (input instanceof Input.DrainRequested drain) {
            leader.ifPresentOrElse(
                    l -> l.drain().start(drain.timeoutNanos(), l, context(l, nowNanos), out),
                    () -> out.add(Effect.Drained.EMPTY));
        } else if (input instanceof Input.DrainCanceled) {
            leader.ifPresent(l -> l.drain().cancel(l, context(l, nowNanos), out));
        } else if (input instanceof Input.LeadershipLost) {
            becomeFollower(out);
        }
        return out;
    }

    /**
     * Returns an independent copy of this core.
     *
     * @param stateCopy an equal copy of this core's replicated state
     */
    public ShardCore copy(ReplicatedState stateCopy) {
        return new ShardCore(this, stateCopy);
    }

    /**
     * Returns the state as text that is equal for equal states in every process. Omits the timers, which derive from
     * the state, and the replicated state, which has its own snapshot.
     */
    public String canonical() {
        return "identity=" + identity + " isAwaiting=" + isAwaiting + "\n" + instances + "\n"
                + leader.map(LeaderState::toString).orElse("no leader");
    }

    @Override
    public long nextDeadlineNanos() {
        return timers.nextDeadlineNanos();
    }

    /** Returns whether this core leads the shard and may answer requests. */
    public boolean isReady() {
        return leader.isPresent();
    }

    /** Returns the term in which this core leads, or 0. */
    public long term() {
        return leader.map(LeaderState::term).orElse(0L);
    }

    @Override
    public int transactionCount() {
        return leader.map(l -> l.transactions().size()).orElse(0);
    }

    @Override
    public Optional<TransactionView> view(TransactionId xid, long nowNanos) {
        return leader.filter(l -> RoutingError.of(xid, identity, l.term()).isEmpty())
                .map(l -> TransactionViewFactory.of(xid, l, context(l, nowNanos)));
    }

    /** Returns up to {@code limit} transactions that are open, or decided and not ended, oldest first. */
    public List<TransactionView> views(int limit, long nowNanos) {
        return list(TransactionFilter.ALL, new Window(0, limit, false), nowNanos)
                .open()
                .views();
    }

    @Override
    public TransactionListing list(TransactionFilter filter, Window window, long nowNanos) {
        return new TransactionListing(
                leader.map(l -> ShardInspector.open(filter, window, l, context(l, nowNanos)))
                        .orElse(Page.EMPTY),
                leader.map(l -> ShardInspector.unsettled(filter, window, l, context(l, nowNanos)))
                        .orElse(Page.EMPTY),
                ShardInspector.recent(filter, window, history, nowNanos));
    }

    @Override
    public ShardActivity activity(long nowNanos) {
        return ShardInspector.activity(
                leader, new TransactionStepContext(settings, state, instances, history, term(), false, nowNanos));
    }

    @Override
    public List<LogRecord.Audited> audit() {
        return state.audit();
    }

    // ---- leadership ----

    private void onApplied(Input.Applied applied, long nowNanos, List<Effect> out) {
        if (applied.record() instanceof LeaderStarted started) {
            boolean isOwn = started.node().equals(identity.node()) && started.loop() == identity.loop();
            // This core may be ready through the record of an earlier election. Its later record then makes it lead the
            // later term. Ignoring that record would leave the shard with a leader that never answers.
            boolean leadsLater = leader.filter(l -> applied.isValid() && applied.entryTerm() > l.term())
                    .isPresent();
            if (isOwn && (isAwaiting || leadsLater)) {
                becomeFollower(out);
                becomeReady(applied, nowNanos, out);
                return;
            }
        }
        if (leader.isEmpty()) {
            return;
        }
        if (applied.entryTerm() > leader.get().term()) {
            becomeFollower(out);
            return;
        }
        TransactionStepContext context = context(leader.get(), nowNanos);
        // A stale decision of an earlier term is a predecessor's late record and does not depose this leader.
        boolean isDeposed = !applied.isValid()
                && applied.record() instanceof CommitDecided decided
                && decided.xid().term() == leader.get().term();
        boolean isPreCommitStale = !applied.isValid()
                && applied.record() instanceof LogRecord.PreCommitStarted started
                && started.xid().term() == leader.get().term();
        if (isDeposed || isPreCommitStale) {
            becomeFollower(out);
            out.add(new Effect.StepDown());
        } else {
            AppliedRecordHandler.on(applied, leader.get(), context, out);
        }
    }

    /**
     * Becomes ready if the record is valid. Only a term's first LeaderStarted is, so a loop restarted within a term
     * cannot lead in it.
     */
    private void becomeReady(Input.Applied applied, long nowNanos, List<Effect> out) {
        if (!applied.isValid()) {
            out.add(new Effect.StepDown());
            return;
        }
        LeaderState ready = new LeaderState(applied.entryTerm(), settings, state, timers, nowNanos);
        leader = Optional.of(ready);
        out.add(new Effect.AnnounceReady(ready.term()));
        ready.resume(context(ready, nowNanos), out);
    }

    private void becomeFollower(List<Effect> out) {
        isAwaiting = false;
        leader.ifPresent(old -> old.transactions().entries().forEach(it -> history.termEnded(it, lastInputNanos)));
        leader.ifPresent(old -> old.waiting().forEach(request -> out.add(new Reply(request, notLeader(old.term())))));
        leader.filter(old -> old.drain().isRunning()).ifPresent(old -> out.add(Effect.Drained.EMPTY));
        leader = Optional.empty();
    }

    // ---- messages ----

    private void onRequest(Input.RequestReceived requested, long nowNanos, List<Effect> out) {
        if (leader.isEmpty()) {
            out.add(new Reply(requested.id(), notLeader(0)));
            return;
        }
        if (!requested.ifVersion().isEmpty()
                && requested.caller().has(Role.OPERATOR)
                && requested.request() instanceof TransactionMessage about) {
            Optional<TransactionView> changed =
                    view(about.xid(), nowNanos).filter(now -> !now.version().equals(requested.ifVersion()));
            if (changed.isPresent()) {
                out.add(TransactionStepContext.notApplicable(
                        requested.id(),
                        "transaction " + about.xid() + " has changed since it was read, and is now "
                                + changed.get().state()));
                return;
            }
        }
        new AccessGate(identity, leader.get(), context(leader.get(), nowNanos), out)
                .on(requested.id(), requested.request(), requested.caller());
        if (requested.audit().isPresent()) {
            LogRecord.Audited record = new LogRecord.Audited(
                    0, requested.caller().identity(), requested.audit().get());
            leader.get().audits().record(requested.id(), record, out);
        }
    }

    private void onNotice(InstanceId from, Notice notice, long nowNanos, List<Effect> out) {
        if (leader.isPresent()) {
            new AccessGate(identity, leader.get(), context(leader.get(), nowNanos), out).on(from, notice);
        } else if (notice instanceof Notice.Enlist enlist) {
            out.add(refuse(from, enlist.xid(), enlist.branch(), Command.Refusal.NOT_LEADER));
        } else if (notice instanceof Notice.DecisionQueried query) {
            out.add(answer(from, query.xid(), query.branch(), Command.Verdict.NOT_LEADER));
        } else if (notice instanceof Notice.RowQueried query) {
            out.add(new Send(from, new Command.RowAnswer(query.xid(), query.branch(), Command.RowVerdict.NOT_LEADER)));
        }
    }

    // ---- instances and time ----

    private void onSessionOpened(Input.SessionOpened opened, long nowNanos, List<Effect> out) {
        Optional<InstanceId> previousInstance = instances.opened(opened, nowNanos);
        watch(opened.instance());
        previousInstance.ifPresent(ended -> {
            // If it still has a stream, it may be a live process with the same name. Ending its leases would abort all
            // its transactions.
            if (!instances.isConnected(ended)) {
                leader.ifPresent(l -> l.instanceEnded(ended));
            }
            onInstanceLost(ended, nowNanos, out);
        });
        leader.ifPresent(l -> l.instanceReconnected(opened.instance(), context(l, nowNanos), out));
    }

    private void onInstanceLost(InstanceId instance, long nowNanos, List<Effect> out) {
        leader.ifPresent(l -> l.instanceLost(instance, context(l, nowNanos), out));
    }

    private void onTick(long nowNanos, List<Effect> out) {
        for (TimerKey key : timers.expire(nowNanos)) {
            if (key instanceof TimerKey.SessionLeaseTimer timer) {
                checkSessionLease(timer.instance(), nowNanos, out);
            } else if (key instanceof TimerKey.TransactionTimer timer && leader.isPresent()) {
                leader.get().timerFired(timer.xid(), context(leader.get(), nowNanos), out);
            } else if (key instanceof TimerKey.DrainTimer) {
                leader.ifPresent(l -> l.drain().timerFired(l, context(l, nowNanos), out));
            } else if (key instanceof TimerKey.IdRangeLeaseTimer) {
                leader.ifPresent(l -> l.expireLeases(nowNanos));
            } else if (key instanceof TimerKey.OutcomeRetentionTimer timer) {
                leader.filter(l -> l.term() == timer.term()).ifPresent(l -> l.forgetExpiredOutcomes(nowNanos, out));
            } else if (key instanceof TimerKey.InstanceEventTimer timer) {
                leader.filter(l -> l.term() == timer.term())
                        .ifPresent(l -> l.resumeInstanceEvents(context(l, nowNanos), out));
            }
        }
    }

    /** Keeps one lease timer for each instance that is considered alive. */
    private void watch(InstanceId instance) {
        long leaseEndNanos = instances.leaseEndNanos(instance);
        if (leaseEndNanos != Long.MAX_VALUE && watched.add(instance)) {
            timers.add(leaseEndNanos, new TimerKey.SessionLeaseTimer(instance));
        }
    }

    private void checkSessionLease(InstanceId instance, long nowNanos, List<Effect> out) {
        watched.remove(instance);
        if (instances.expire(instance, nowNanos)) {
            onInstanceLost(instance, nowNanos, out);
        }
        watch(instance);
    }

    private TransactionStepContext context(LeaderState of, long nowNanos) {
        return new TransactionStepContext(settings, state, instances, history, of.term(), of.hasRoom(), nowNanos);
    }

    private static Answer notLeader(long term) {
        return new Answer.Refused(Answer.Reason.NOT_LEADER, term, "this node does not lead the shard");
    }
}
