package dev.assent.protocol.coordinator;

import dev.assent.api.BranchId;
import dev.assent.api.ResourceName;
import dev.assent.api.TransactionId;
import dev.assent.protocol.Decision;
import dev.assent.protocol.coordinator.LogRecord.Abandoned;
import dev.assent.protocol.coordinator.LogRecord.AbortDecided;
import dev.assent.protocol.coordinator.LogRecord.ClusterCreated;
import dev.assent.protocol.coordinator.LogRecord.CommitDecided;
import dev.assent.protocol.coordinator.LogRecord.Ended;
import dev.assent.protocol.coordinator.LogRecord.Forgotten;
import dev.assent.protocol.coordinator.LogRecord.HeuristicFound;
import dev.assent.protocol.coordinator.LogRecord.LeaderStarted;
import dev.assent.protocol.coordinator.LogRecord.PreCommitStarted;
import dev.assent.protocol.coordinator.LogRecord.Settled;
import dev.assent.protocol.rpc.IdRange;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/**
 * The state that a shard's log defines: the cluster's identity, the decision table, retained outcomes, heuristics and
 * operator actions. The same records produce the same state on every replica, after a restart and from a snapshot. The
 * state does not depend on clocks, message order or a leader's memory.
 *
 * <p>{@link #apply} returns whether a record is valid. Every replica reaches the same result, and a record that is not
 * valid has no effect. A leader therefore learns from its own stale record that it was deposed.
 *
 * <p>Thread-safe: the replica's applier writes while the shard's core reads. Each method sees only whole records.
 */
public final class ReplicatedState {
    /** The number of audit records that a shard keeps. */
    public static final int MAX_AUDIT_RECORDS = 10_000;

    private Optional<ClusterCreated> cluster = Optional.empty();
    private Optional<LeaderStarted> leader = Optional.empty();
    private long leaderTerm;
    private final NavigableMap<TransactionId, CommitDecided> decisions = new TreeMap<>();
    private final OutcomeBitmap outcomes = new OutcomeBitmap();
    private final BranchMap<HeuristicFound> heuristics = new BranchMap<>();
    private final BranchMap<Abandoned> abandoned = new BranchMap<>();
    private final BranchMap<Settled> settled = new BranchMap<>();
    private final PreCommitTable preCommits = new PreCommitTable();

    private final Map<ResourceName, Integer> heuristicsByResource = new TreeMap<>();

    /** Oldest first. A set, because the driver may submit a record twice. */
    private final Set<LogRecord.Audited> audit = new LinkedHashSet<>();

    /** Creates the state of an empty log. */
    public ReplicatedState() {}

    public static ReplicatedState of(StateSnapshot snapshot) {
        ReplicatedState state = new ReplicatedState();
        state.restore(snapshot);
        return state;
    }

    /**
     * Applies the next record of the log.
     *
     * @param entryTerm the Raft term of the record's entry, never lower than in an earlier call
     * @return whether the record is valid
     */
    public synchronized boolean apply(long entryTerm, LogRecord record) {
        if (record instanceof CommitDecided decided) {
            return applyDecision(entryTerm, decided);
        } else if (record instanceof Ended ended) {
            return applyEnded(entryTerm, ended.xid());
        } else if (record instanceof LeaderStarted started) {
            return applyLeader(entryTerm, started);
        } else if (record instanceof Forgotten forgotten) {
            return !holdsDecision(forgotten.idRange()) && outcomes.forget(forgotten.idRange());
        } else if (record instanceof HeuristicFound found) {
            return applyHeuristic(found);
        } else if (record instanceof Abandoned abandonment) {
            return applyAbandoned(abandonment);
        } else if (record instanceof Settled settlement) {
            return applySettled(settlement);
        } else if (record instanceof PreCommitStarted started) {
            return applyPreCommit(entryTerm, started);
        } else if (record instanceof AbortDecided aborted) {
            return preCommits.decide(aborted.xid(), Decision.ABORT);
        } else if (record instanceof LogRecord.Audited audited) {
            if (audit.add(audited) && audit.size() > MAX_AUDIT_RECORDS) {
                audit.remove(audit.iterator().next());
            }
            return true;
        } else if (record instanceof ClusterCreated created) {
            if (cluster.isPresent()) {
                return false;
            }
            cluster = Optional.of(created);
            return true;
        }
        throw new AssertionError("Unknown log record: " + record);
    }

    /**
     * Enforces the term rule: a transaction commits only through an entry of the term in which it began. Log terms
     * never decrease, so one applied entry of a later term permanently fixes the set of committed xids of all earlier
     * terms.
     */
    private boolean applyDecision(long entryTerm, CommitDecided decided) {
        TransactionId xid = decided.xid();
        if (preCommits.contains(xid)) {
            boolean isValid = preCommits.decide(xid, Decision.COMMIT);
            if (isValid) {
                decisions.putIfAbsent(xid, decided);
            }
            return isValid;
        }
        if (xid.term() != entryTerm || !isOfThisShard(xid)) {
            return false;
        }
        // A late duplicate must not put an ended transaction back into the decision table.
        if (outcomes.isSet(xid) || outcomes.isForgotten(IdRange.of(xid))) {
            return true;
        }
        decisions.putIfAbsent(xid, decided);
        return true;
    }

    /**
     * Enforces the term rule for three-phase commit. After this record the branches decide, and any term may log their
     * decision.
     */
    private boolean applyPreCommit(long entryTerm, PreCommitStarted started) {
        TransactionId xid = started.xid();
        if (xid.term() != entryTerm || !isOfThisShard(xid)) {
            return false;
        }
        if (!outcomes.isSet(xid) && !outcomes.isForgotten(IdRange.of(xid))) {
            preCommits.begin(started);
        }
        return true;
    }

    /**
     * Ends a transaction in the decision table. In the xid's own term, also ends a transaction that had no YES vote.
     */
    private boolean applyEnded(long entryTerm, TransactionId xid) {
        if (preCommits.contains(xid)) {
            Optional<Decision> decision = preCommits.end(xid, entryTerm);
            if (!decision.equals(Optional.of(Decision.COMMIT))) {
                // An aborted transaction sets no outcome bit, and an undecided one cannot end.
                if (decision.isPresent()) {
                    settled.removeAll(xid);
                }
                return decision.isPresent();
            }
        }
        boolean wasListed = decisions.remove(xid) != null;
        if (!wasListed && (xid.term() != entryTerm || !isOfThisShard(xid))) {
            return false;
        }
        abandoned.removeAll(xid);
        settled.removeAll(xid);
        outcomes.set(xid);
        return true;
    }

    private boolean applyLeader(long entryTerm, LeaderStarted started) {
        if (entryTerm <= leaderTerm) {
            return false;
        }
        leader = Optional.of(started);
        leaderTerm = entryTerm;
        preCommits.termBegun();
        return true;
    }

    private boolean applyHeuristic(HeuristicFound found) {
        boolean isListed = decisions.containsKey(found.xid());
        boolean fits = switch (found.kind()) {
            // A duplicated record must not reopen a heuristic that an operator has settled.
            case ROLLED_BACK -> isListed && !settled.contains(found.xid(), found.branch());
            case COMMITTED -> !isListed && !outcomes.isSet(found.xid()) && isOfThisShard(found.xid());
        };
        // A branch cannot contradict a decision that the branches have not made yet.
        return fits && !preCommits.isUndecided(found.xid()) && addHeuristic(found);
    }

    private boolean addHeuristic(HeuristicFound found) {
        boolean isNew = heuristics.putIfAbsent(found.xid(), found.branch(), found);
        heuristicsByResource.merge(found.branch().resource(), isNew ? 1 : 0, Integer::sum);
        return isNew;
    }

    /**
     * Applies an abandonment. It is valid for a branch in the decision table. It is also valid for a TCC branch of an
     * uncommitted transaction: only a leader that aborted the transaction writes that record, so no commit can follow.
     * For any other branch of a logged 3PC abort it counts as the acknowledgement, because that branch learns of the
     * abort if it ever returns.
     */
    private boolean applyAbandoned(Abandoned abandonment) {
        TransactionId xid = abandonment.xid();
        if (!abandonment.branch().isTcc() && preCommits.isAborting(xid, abandonment.branch())) {
            Settled settlement = new Settled(xid, abandonment.branch(), abandonment.operator(), abandonment.reason());
            return settled.putIfAbsent(xid, abandonment.branch(), settlement);
        }
        CommitDecided decision = decisions.get(xid);
        boolean isWaitedFor = decision != null
                ? decision.branches().contains(abandonment.branch())
                : abandonment.branch().isTcc()
                        && isOfThisShard(xid)
                        && !preCommits.isUndecided(xid)
                        && !outcomes.isSet(xid)
                        && !outcomes.isForgotten(IdRange.of(xid));
        return isWaitedFor && abandoned.putIfAbsent(xid, abandonment.branch(), abandonment);
    }

    private boolean applySettled(Settled settlement) {
        boolean closesHeuristic = heuristics.remove(settlement.xid(), settlement.branch());
        if (closesHeuristic) {
            heuristicsByResource.computeIfPresent(
                    settlement.branch().resource(), (same, count) -> count == 1 ? null : count - 1);
        }
        boolean closesAbandoned = abandoned.remove(settlement.xid(), settlement.branch());
        if ((closesHeuristic || closesAbandoned) && decisions.containsKey(settlement.xid())) {
            settled.putIfAbsent(settlement.xid(), settlement.branch(), settlement);
        }
        return closesHeuristic || closesAbandoned;
    }

    private boolean isOfThisShard(TransactionId xid) {
        return cluster.isPresent()
                && cluster.get().shard() == xid.shard()
                && cluster.get().cluster().equals(xid.cluster());
    }

    private boolean holdsDecision(IdRange idRange) {
        return decisions.keySet().stream().anyMatch(xid -> IdRange.of(xid).equals(idRange))
                || preCommits.holdsAnyOf(idRange);
    }

    // ---- queries ----

    /** Returns the shard's identity, once its first record is applied. */
    public synchronized Optional<ClusterCreated> cluster() {
        return cluster;
    }

    /** Returns the decision if the transaction is in the decision table, that is, decided and not ended. */
    public synchronized Optional<CommitDecided> decision(TransactionId xid) {
        return Optional.ofNullable(decisions.get(xid));
    }

    /** Returns the decision table, oldest xid first. */
    public synchronized List<CommitDecided> decisions() {
        return List.copyOf(decisions.values());
    }

    /** Returns the three-phase commits that have not ended, oldest xid first. */
    public synchronized List<StateSnapshot.PreCommit> preCommits() {
        return preCommits.open();
    }

    /**
     * Returns the decisions and pre-commits atomically. Between two separate calls, a transaction could move from one
     * to the other.
     */
    public synchronized Unended unended() {
        return new Unended(decisions(), preCommits());
    }

    /**
     * The transactions that a new leader must resume.
     *
     * @param preCommits the open three-phase commits, including decided ones
     */
    public record Unended(List<CommitDecided> decisions, List<StateSnapshot.PreCommit> preCommits) {}

    /** Returns whether the log tracks the transaction as a three-phase commit. */
    public synchronized boolean isPreCommitted(TransactionId xid) {
        return preCommits.contains(xid);
    }

    /** Returns the status that the log defines: COMMITTING, ENDED, FORGOTTEN, or empty. */
    synchronized Optional<LoggedStatus> loggedStatus(TransactionId xid) {
        if (decisions.containsKey(xid)) {
            return Optional.of(LoggedStatus.COMMITTING);
        } else if (outcomes.isSet(xid)) {
            return Optional.of(LoggedStatus.ENDED);
        }
        return isForgotten(xid) ? Optional.of(LoggedStatus.FORGOTTEN) : Optional.empty();
    }

    /** Returns whether the transaction committed and has ended. */
    public synchronized boolean isEnded(TransactionId xid) {
        return outcomes.isSet(xid);
    }

    /** Returns whether the transaction's outcome is no longer retained. */
    public synchronized boolean isForgotten(TransactionId xid) {
        return outcomes.isForgotten(IdRange.of(xid));
    }

    /** Returns the unsettled heuristics of the transaction, sorted by branch. */
    public synchronized List<HeuristicFound> heuristics(TransactionId xid) {
        return heuristics.of(xid);
    }

    /** Returns the number of unsettled heuristics in all transactions. */
    public synchronized int heuristicsCount() {
        return heuristics.size();
    }

    /** Returns the number of unsettled heuristics of one resource. */
    synchronized int heuristicsCount(ResourceName resource) {
        return heuristicsByResource.getOrDefault(resource, 0);
    }

    /** Returns the audit log, oldest first. */
    public synchronized List<LogRecord.Audited> audit() {
        return List.copyOf(audit);
    }

    /** Returns the transactions with an unsettled heuristic, ended or not, oldest first. */
    public synchronized List<TransactionId> withHeuristics() {
        return heuristics.xids();
    }

    /** Returns the abandoned branches that are not settled, sorted. */
    public List<BranchId> abandoned(TransactionId xid) {
        return abandonments(xid).stream().map(Abandoned::branch).toList();
    }

    /** Returns the records of the abandoned branches, with operator and reason. */
    public synchronized List<Abandoned> abandonments(TransactionId xid) {
        return abandoned.of(xid);
    }

    /** Returns the abandoned Cancels of aborted transactions, oldest xid first. */
    public synchronized List<Abandoned> abandonedCancels() {
        return abandoned.all().stream()
                .filter(abandonment -> !decisions.containsKey(abandonment.xid()))
                .toList();
    }

    /** Returns the branches of an unended transaction that an operator acknowledged, sorted. */
    public List<BranchId> settled(TransactionId xid) {
        return settlements(xid).stream().map(Settled::branch).toList();
    }

    /** Returns the records of the settled branches, with operator and reason. */
    public synchronized List<Settled> settlements(TransactionId xid) {
        return settled.of(xid);
    }

    /** Returns the approximate size of the retained outcomes, in bytes. */
    public synchronized long outcomeMemoryBytes() {
        return outcomes.memoryBytes();
    }

    /** Returns the ID ranges with a retained outcome, oldest first. */
    public synchronized List<IdRange> outcomeRanges() {
        return outcomes.stored();
    }

    // ---- snapshots ----

    /** Returns an immutable snapshot of the whole state. */
    public synchronized StateSnapshot snapshot() {
        return new StateSnapshot(
                cluster,
                leader,
                leaderTerm,
                new ArrayList<>(decisions.values()),
                outcomes.committedRows(),
                outcomes.forgotten(),
                heuristics.all(),
                abandoned.all(),
                settled.all(),
                preCommits.open(),
                preCommits.aborted(),
                audit());
    }

    /** Replaces the whole state with the snapshot. */
    public synchronized void restore(StateSnapshot snapshot) {
        cluster = snapshot.cluster();
        leader = snapshot.leader();
        leaderTerm = snapshot.leaderTerm();
        decisions.clear();
        snapshot.decisions().forEach(decided -> decisions.put(decided.xid(), decided));
        outcomes.restore(snapshot.outcomes(), snapshot.forgotten());
        heuristics.clear();
        heuristicsByResource.clear();
        snapshot.heuristics().forEach(this::addHeuristic);
        audit.clear();
        audit.addAll(snapshot.audit());
        abandoned.clear();
        snapshot.abandoned()
                .forEach(abandonment -> abandoned.putIfAbsent(abandonment.xid(), abandonment.branch(), abandonment));
        settled.clear();
        snapshot.settled().forEach(done -> settled.putIfAbsent(done.xid(), done.branch(), done));
        preCommits.restore(snapshot.preCommits(), snapshot.abortedPreCommits());
    }

    /** A map keyed by xid and branch. */
    private static final class BranchMap<V> {
        private final NavigableMap<TransactionId, NavigableMap<BranchId, V>> facts = new TreeMap<>();

        private int size;

        boolean putIfAbsent(TransactionId xid, BranchId branch, V fact) {
            boolean isNew = facts.computeIfAbsent(xid, x -> new TreeMap<>()).putIfAbsent(branch, fact) == null;
            size += isNew ? 1 : 0;
            return isNew;
        }

        boolean contains(TransactionId xid, BranchId branch) {
            NavigableMap<BranchId, V> ofXid = facts.get(xid);
            return ofXid != null && ofXid.containsKey(branch);
        }

        boolean remove(TransactionId xid, BranchId branch) {
            NavigableMap<BranchId, V> ofXid = facts.getOrDefault(xid, new TreeMap<>());
            boolean wasThere = ofXid.remove(branch) != null;
            size -= wasThere ? 1 : 0;
            if (ofXid.isEmpty()) {
                facts.remove(xid);
            }
            return wasThere;
        }

        void removeAll(TransactionId xid) {
            NavigableMap<BranchId, V> ofXid = facts.remove(xid);
            size -= ofXid == null ? 0 : ofXid.size();
        }

        int size() {
            return size;
        }

        List<TransactionId> xids() {
            return List.copyOf(facts.keySet());
        }

        List<V> of(TransactionId xid) {
            NavigableMap<BranchId, V> ofXid = facts.get(xid);
            return ofXid == null ? List.of() : List.copyOf(ofXid.values());
        }

        List<V> all() {
            List<V> all = new ArrayList<>();
            facts.values().forEach(ofXid -> all.addAll(ofXid.values()));
            return all;
        }

        void clear() {
            facts.clear();
            size = 0;
        }
    }
}
