package dev.assent.protocol.initiator;

import dev.assent.api.AbortReason;
import dev.assent.api.ClusterId;
import dev.assent.api.InstanceId;
import dev.assent.api.TransactionId;
import dev.assent.protocol.AbortCause;
import dev.assent.protocol.initiator.InitiatorEffect.Begun;
import dev.assent.protocol.initiator.InitiatorEffect.Settled;
import dev.assent.protocol.initiator.OpenTransaction.PendingRequest;
import dev.assent.protocol.rpc.Answer;
import dev.assent.protocol.rpc.Request;
import dev.assent.protocol.time.Backoff;
import dev.assent.protocol.time.DeadlineQueue;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The state machine for the transactions that one instance begins. It assigns IDs from leased ranges without a round
 * trip, and repeats each commit or rollback request until the answer is final. A leader change decides nothing: the
 * next leader receives the same request. The first final answer is cached, within a size limit, and returned to every
 * caller.
 *
 * <p>In addition to the contract in {@code dev.assent.protocol}, the driver must deliver {@code XidExposed} before any
 * other code learns a transaction's xid, using the xid from the latest {@code XidReplaced}. Not thread-safe.
 */
public final class InitiatorCore {
    /**
     * The cause of a rollback that probes an unused xid. The leader echoes this cause only if the xid's range is still
     * leased.
     */
    private static final AbortCause LEASE_PROBE =
            AbortCause.of(AbortReason.ROLLED_BACK, "the initiator is checking whether its ID range is still leased");

    private final InitiatorSettings settings;
    private final long salt;
    private final ClusterId cluster;
    private final XidAllocator leases;
    private final OpenTransactionTable open;
    private final Map<Long, Waiting> waiting = new LinkedHashMap<>();
    private final Map<TransactionId, Answer> settled = new LinkedHashMap<>();
    private final OutcomeQueries outcomes;
    private final DrainingShards drains;
    private long nowNanos = Long.MIN_VALUE;

    /**
     * A caller that waits for an xid.
     *
     * @param blockedNanos the time from which it makes paused shards resume
     */
    private record Waiting(long timeoutNanos, long deadlineNanos, long blockedNanos, boolean isNested) {
        static Waiting of(InitiatorInput.BeginRequested begin, long nowNanos) {
            return new Waiting(
                    begin.timeoutNanos(),
                    DeadlineQueue.after(nowNanos, begin.maxWaitNanos()),
                    DeadlineQueue.after(nowNanos, Math.min(DrainingShards.MAX_WAIT_NANOS, begin.maxWaitNanos() / 2)),
                    begin.isNested());
        }
    }

    /**
     * Creates a core without leases.
     *
     * @param cluster the cluster whose IDs it uses
     * @param self this participant instance, which seeds the retry jitter
     * @param settings the timing settings
     */
    public InitiatorCore(ClusterId cluster, InstanceId self, InitiatorSettings settings) {
        this.settings = settings;
        this.salt = Backoff.salt(self);
        this.cluster = cluster;
        this.leases = new XidAllocator(cluster, settings, salt);
        this.open = new OpenTransactionTable(settings, salt);
        this.outcomes = new OutcomeQueries(settings, salt);
        this.drains = new DrainingShards();
    }

    private InitiatorCore(InitiatorCore other) {
        this.settings = other.settings;
        this.salt = other.salt;
        this.cluster = other.cluster;
        this.leases = other.leases.copy();
        this.open = other.open.copy();
        this.waiting.putAll(other.waiting);
        this.settled.putAll(other.settled);
        this.outcomes = other.outcomes.copy();
        this.drains = other.drains.copy();
        this.nowNanos = other.nowNanos;
    }

    /**
     * Processes one input.
     *
     * @return the effects to execute, in order
     */
    public List<InitiatorEffect> on(InitiatorInput input, long now) {
        nowNanos = now;
        List<InitiatorEffect> effects = new ArrayList<>();
        if (input instanceof InitiatorInput.BeginRequested requested) {
            leases.activate();
            waiting.put(requested.token(), Waiting.of(requested, now));
        } else if (input instanceof InitiatorInput.XidExposed exposed) {
            open.exposed(exposed.xid());
        } else if (input instanceof InitiatorInput.CommitRequested requested) {
            Request commit =
                    new Request.Commit(requested.xid(), requested.mode(), requested.callCounts(), requested.protocol());
            end(requested.xid(), commit, effects);
        } else if (input instanceof InitiatorInput.RollbackRequested requested) {
            end(requested.xid(), new Request.Rollback(requested.xid(), requested.cause()), effects);
        } else if (input instanceof InitiatorInput.OutcomeRequested requested) {
            outcomeRequested(requested.xid(), effects);
        } else if (input instanceof InitiatorInput.Leased leased) {
            leases.leased(leased.shard(), leased.lease(), now);
        } else if (input instanceof InitiatorInput.Answered answered) {
            answered(answered.number(), answered.answer(), effects);
        } else if (input instanceof InitiatorInput.DrainAnnounced drain) {
            if (drain.message().term() >= leases.term(drain.shard())) {
                drains.received(drain.shard(), drain.message());
            }
        } else if (input instanceof InitiatorInput.LeaderReady ready) {
            leaderReady(ready.shard(), ready.term(), effects);
        } else {
            tick(effects);
        }
        assignXids(effects);
        drains.reportDrained(open, now, effects);
        effects.addAll(leases.refill(now));
        return effects;
    }

    /** Returns the time of the next tick, or {@link Long#MAX_VALUE}. */
    public long nextDeadlineNanos() {
        long next = Math.min(
                open.nextDeadlineNanos(), Math.min(outcomes.nextDeadlineNanos(), leases.nextDeadlineNanos(nowNanos)));
        for (Waiting caller : waiting.values()) {
            next = Math.min(next, Math.min(caller.deadlineNanos(), drains.blockedReportNanos(caller.blockedNanos())));
        }
        return next;
    }

    /** Returns the number of this instance's transactions that have no final answer yet. */
    public int openCount() {
        return open.size();
    }

    /** Returns an independent copy of this core. */
    public InitiatorCore copy() {
        return new InitiatorCore(this);
    }

    /** Returns the state as text that is equal for equal states in every process. */
    public String canonical() {
        StringBuilder text = new StringBuilder(leases.toString());
        text.append('\n').append(open);
        waiting.forEach((token, caller) ->
                text.append("\nwaiting ").append(token).append(' ').append(caller));
        settled.forEach((xid, answer) ->
                text.append("\nsettled ").append(xid).append(' ').append(answer));
        return text.append('\n').append(outcomes).append(drains).toString();
    }

    // ---- beginning ----

    /** Assigns the available xids, first to stale transactions and then to waiting callers in order. */
    private void assignXids(List<InitiatorEffect> effects) {
        while (open.hasStale()) {
            // A stale xid cannot commit at all, so even a paused shard is better.
            Optional<TransactionId> fresh =
                    leases.take(drains::isOpen, nowNanos).or(() -> leases.take(any -> true, nowNanos));
            if (fresh.isEmpty()) {
                return;
            }
            effects.add(open.replaceXid(fresh.get()));
        }
        if (waiting.isEmpty()) {
            return;
        }
        // With every shard paused, the drain waits for the transaction around a nested one, and so for that one too.
        boolean isNestedOnly = drains.isAnyPaused() && !leases.hasShard(drains::isOpen);
        for (var callers = waiting.entrySet().iterator(); callers.hasNext(); ) {
            Map.Entry<Long, Waiting> caller = callers.next();
            if (isNestedOnly && !caller.getValue().isNested()) {
                continue;
            }
            Optional<TransactionId> fresh = leases.take(shard -> isNestedOnly || drains.isOpen(shard), nowNanos);
            if (fresh.isEmpty()) {
                return;
            }
            open.begun(fresh.get(), caller.getValue().timeoutNanos(), nowNanos);
            effects.add(new Begun(caller.getKey(), fresh.get()));
            callers.remove();
        }
    }

    // ---- ending ----

    private void end(TransactionId xid, Request request, List<InitiatorEffect> effects) {
        Answer known = settled.get(xid);
        if (known != null) {
            effects.add(new Settled(xid, known));
            return;
        }
        open.end(xid, request, nowNanos).ifPresent(effects::add);
    }

    private void answered(long number, Answer answer, List<InitiatorEffect> effects) {
        OpenTransaction transaction = open.findByRequest(number);
        if (transaction == null) {
            outcomeAnswered(number, answer, effects);
            return;
        }
        PendingRequest pending = transaction.pendingRequest().orElseThrow();
        if (pending.isBegin()) {
            open.beginAnswered(transaction, answer);
        } else if (isFinal(answer)) {
            endAnswered(transaction.xid(), pending.request(), answer, effects);
        }
        // After any other answer, the timer or a new leader repeats the request.
    }

    /**
     * Handles the final answer to a commit or rollback. A leader may end a lease earlier than this instance expects, if
     * the machine and its clock were suspended or another instance has the same name. Every transaction from that range
     * would then abort. So when the leader no longer knows a transaction, the core probes the lease. Dropping the range
     * without a probe would exhaust ranges in workloads with many aborts.
     */
    private void endAnswered(TransactionId xid, Request request, Answer answer, List<InitiatorEffect> effects) {
        boolean isUnknownToLeader =
                answer instanceof Answer.Aborted aborted && aborted.cause().kind() == AbortReason.NOT_KNOWN;
        boolean isLeaseProbe =
                request instanceof Request.Rollback rollback && rollback.cause().equals(LEASE_PROBE);
        if (!isLeaseProbe) {
            settle(xid, answer, effects);
            if (isUnknownToLeader) {
                leases.allocateProbe(xid, nowNanos)
                        .ifPresent(unused -> end(unused, new Request.Rollback(unused, LEASE_PROBE), effects));
            }
            return;
        }
        open.drop(xid);
        if (isUnknownToLeader) {
            leases.ended(xid).ifPresent(lease -> effects.addAll(open.openAll(lease, nowNanos)));
        }
    }

    /** Returns whether every node would give the same answer at any later time. */
    static boolean isFinal(Answer answer) {
        if (answer instanceof Answer.Refused refused) {
            return switch (refused.reason()) {
                case FOREIGN, INVALID, WRONG_SHARD, DENIED -> true;
                case NOT_LEADER, STALE_BEGIN, TOO_MANY_TRANSACTIONS, DRAINING, NOT_APPLICABLE -> false;
            };
        }
        return !(answer instanceof Answer.Pending || answer instanceof Answer.Begun || answer instanceof Answer.Done);
    }

    private void settle(TransactionId xid, Answer answer, List<InitiatorEffect> effects) {
        open.drop(xid);
        settled.putIfAbsent(xid, answer);
        if (settled.size() > settings.rememberedCount()) {
            settled.remove(settled.keySet().iterator().next());
        }
        effects.add(new Settled(xid, settled.getOrDefault(xid, answer)));
    }

    private void outcomeRequested(TransactionId xid, List<InitiatorEffect> effects) {
        Answer known = settled.get(xid);
        if (known != null) {
            effects.add(new Settled(xid, known));
        } else if (!xid.cluster().equals(cluster)) {
            // On the wire the stream implies the cluster, so the leader would answer for its own transaction with this
            // number.
            String reason = "transaction " + xid + " belongs to a cluster or incarnation other than " + cluster;
            effects.add(new Settled(xid, new Answer.Refused(Answer.Reason.FOREIGN, 0, reason)));
        } else if (open.contains(xid)) {
            // Querying an xid that the coordinator has not seen would abort it.
            undecided(xid, effects);
        } else if (!outcomes.isPending(xid)) {
            effects.add(outcomes.send(xid, open.nextNumber(), nowNanos));
        }
    }

    private void outcomeAnswered(long number, Answer answer, List<InitiatorEffect> effects) {
        TransactionId xid = outcomes.xidOf(number);
        if (xid == null || (!isFinal(answer) && !(answer instanceof Answer.Pending))) {
            return;
        }
        outcomes.remove(xid);
        if (isFinal(answer) && !open.contains(xid)) {
            settle(xid, answer, effects);
        } else {
            undecided(xid, effects);
        }
    }

    /**
     * Reports that the transaction is pending, unless its commit or rollback is in progress. Then others may already
     * know the outcome, and the answer to that request serves all callers.
     */
    private void undecided(TransactionId xid, List<InitiatorEffect> effects) {
        if (!open.isEnding(xid)) {
            effects.add(new InitiatorEffect.StillPending(xid));
        }
    }

    // ---- leaders and time ----

    private void leaderReady(int shard, long term, List<InitiatorEffect> effects) {
        if (term < leases.term(shard)) {
            return;
        }
        leases.leaderReady(shard, term, nowNanos);
        drains.leaderReady(shard, term);
        effects.addAll(open.leaderReady(shard, term, nowNanos));
        effects.addAll(outcomes.leaderReady(shard, nowNanos));
    }

    private void tick(List<InitiatorEffect> effects) {
        effects.addAll(open.tick(nowNanos));
        for (XidAllocator.Lease stopped : leases.stop(!waiting.isEmpty() || open.hasStale(), nowNanos)) {
            effects.addAll(open.openAll(stopped, nowNanos));
        }
        effects.addAll(leases.returnRanges(nowNanos));
        outcomes.tick(nowNanos, effects);
        assignXids(effects);
        for (Map.Entry<Long, Waiting> caller : List.copyOf(waiting.entrySet())) {
            if (nowNanos >= caller.getValue().deadlineNanos()) {
                waiting.remove(caller.getKey());
                effects.add(new InitiatorEffect.BeginFailed(caller.getKey()));
            } else if (nowNanos >= drains.blockedReportNanos(caller.getValue().blockedNanos())) {
                drains.reportBlocked(nowNanos, effects);
            }
        }
    }
}
