package dev.assent.protocol.coordinator;

import dev.assent.api.BranchId;
import dev.assent.api.ResourceName;
import dev.assent.api.TransactionId;
import dev.assent.protocol.AbortCause;
import dev.assent.protocol.CallCounts;
import dev.assent.protocol.Vote;
import dev.assent.protocol.coordinator.PhaseTwoBranch.Progress;
import dev.assent.protocol.coordinator.TransactionView.BranchView;
import dev.assent.protocol.coordinator.TransactionView.Event;
import dev.assent.protocol.coordinator.TransactionView.Step;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The times at which the leader saw each step of one transaction. No decision depends on them. Each time is set once,
 * so repeated messages cannot make a timeline grow.
 *
 * <p>Times are the core's monotonic nanoseconds, or {@link #NEVER}. Only the shard's thread may use a timeline.
 */
public final class Timeline {
    /** The time of a step that has not happened, or that this leader did not see. */
    public static final long NEVER = Long.MIN_VALUE;

    /** The time for which a transaction may wait for a branch or for the log before it counts as stuck. */
    static final long STUCK_NANOS = 5_000_000_000L;

    /** The times of one branch. */
    private static final class Lane {
        final BranchId branch;
        long enlistedNanos = NEVER;
        long votedNanos = NEVER;
        Step vote = Step.VOTED_YES;
        long failedNanos = NEVER;
        long abandonedNanos = NEVER;
        long contradictedNanos = NEVER;
        long acknowledgedNanos = NEVER;

        Lane(BranchId branch) {
            this.branch = branch;
        }
    }

    private final TransactionId xid;
    private final String owner;
    private final long startNanos;
    private final List<Lane> lanes = new ArrayList<>(2);
    private String state = "";
    private long resumedNanos = NEVER;
    private long commitRequestedNanos = NEVER;
    private long votedNanos = NEVER;
    private long decidedNanos = NEVER;
    private long acknowledgedNanos = NEVER;
    private long endedNanos = NEVER;
    private boolean isThreePhase;
    private boolean isHeuristic;
    private @Nullable AbortCause cause;

    Timeline(TransactionId xid, String owner, long startNanos) {
        this.xid = xid;
        this.owner = owner;
        this.startNanos = startNanos;
    }

    /** Returns the transaction's ID. */
    public TransactionId xid() {
        return xid;
    }

    /** Returns the service that began the transaction, or an empty string if this leader does not know it. */
    public String owner() {
        return owner;
    }

    /** Returns the time of the first message about the transaction. */
    public long startNanos() {
        return startNanos;
    }

    /** Returns the time of the first commit request. */
    public long commitRequestedNanos() {
        return commitRequestedNanos;
    }

    /** Returns the time at which all votes had arrived and none was NO. */
    public long votedNanos() {
        return votedNanos;
    }

    /** Returns the time at which the outcome became final. */
    public long decidedNanos() {
        return decidedNanos;
    }

    /** Returns the time at which the last branch acknowledged the outcome. */
    public long acknowledgedNanos() {
        return acknowledgedNanos;
    }

    /** Returns whether the transaction reached a state of three-phase commit. */
    public boolean isThreePhase() {
        return isThreePhase;
    }

    /** Returns the first cause, or empty if the transaction has not aborted. */
    public Optional<AbortCause> cause() {
        return Optional.ofNullable(cause);
    }

    String state() {
        return state;
    }

    int branchCount() {
        return lanes.size();
    }

    boolean isDecided() {
        return decidedNanos != NEVER;
    }

    /** Returns the time from the start until now, or until the transaction was complete. */
    long durationNanos(long nowNanos) {
        long endNanos = acknowledgedNanos != NEVER ? acknowledgedNanos : endedNanos;
        return (endNanos == NEVER ? nowNanos : endNanos) - startNanos;
    }

    /** Returns whether the transaction has waited unusually long for anything but the application. */
    boolean isStuck(long nowNanos) {
        long sinceNanos = Math.max(Math.max(commitRequestedNanos, decidedNanos), isDecided() ? NEVER : resumedNanos);
        return sinceNanos != NEVER
                && acknowledgedNanos == NEVER
                && endedNanos == NEVER
                && nowNanos - sinceNanos >= STUCK_NANOS;
    }

    boolean isHeuristic() {
        return isHeuristic;
    }

    boolean uses(ResourceName resource) {
        for (int i = 0; i < lanes.size(); i++) {
            if (lanes.get(i).branch.resource().equals(resource)) {
                return true;
            }
        }
        return false;
    }

    // ---- recording ----

    /** Marks a transaction that this leader took over from the log, or restored for a failing Cancel. */
    void resumed(long nowNanos) {
        if (endedNanos == NEVER) {
            resumedNanos = nowNanos;
        }
        acknowledgedNanos = NEVER;
        endedNanos = NEVER;
    }

    /** Records what only the input shows, because the next state may drop the branch or skip a phase. */
    void received(TransactionInput input, Transaction before, long nowNanos) {
        if (input instanceof TransactionInput.Voted voted) {
            Lane lane = find(voted.branch());
            boolean isReadOnly = voted.vote() instanceof Vote.ReadOnly;
            boolean isIgnored = isReadOnly && before instanceof Transaction.Active;
            if (lane != null && lane.votedNanos == NEVER && !isIgnored) {
                lane.votedNanos = nowNanos;
                lane.vote = isReadOnly
                        ? Step.VOTED_READ_ONLY
                        : voted.vote() instanceof Vote.Yes ? Step.VOTED_YES : Step.VOTED_NO;
            }
        } else if (input instanceof TransactionInput.CommitRequested && before instanceof Transaction.Active) {
            commitRequestedNanos = nowNanos;
        }
    }

    /** Records the differences between this timeline and the transaction's new state. */
    void entered(Transaction tx, long nowNanos) {
        state = tx.state();
        isThreePhase |= tx instanceof ThreePhaseTransaction;
        if (tx instanceof Transaction.Active) {
            for (int i = lanes.size(); i < tx.branchCount(); i++) {
                lane(tx.branch(i)).enlistedNanos = nowNanos;
            }
        } else if (tx instanceof Transaction.Committing committing) {
            decided(null, nowNanos);
            progressed(committing.branches(), nowNanos);
        } else if (tx instanceof Transaction.Ending ending) {
            if (!isDecided() && resumedNanos == NEVER) {
                votedNanos = first(votedNanos, nowNanos);
            }
            decided(null, nowNanos);
            for (BranchId branch : ending.branches()) {
                Lane lane = lane(branch);
                lane.acknowledgedNanos = first(lane.acknowledgedNanos, nowNanos);
            }
            acknowledgedNanos = first(acknowledgedNanos, nowNanos);
        } else if (tx instanceof Transaction.Aborting aborting) {
            decided(aborting.cause(), nowNanos);
            progressed(aborting.branches(), nowNanos);
        } else if (tx instanceof ThreePhaseTransaction.LoggedAborting logged) {
            entered(logged.aborting(), nowNanos);
        } else if (tx instanceof Transaction.Deciding || tx instanceof ThreePhaseTransaction.PreCommitting) {
            if (resumedNanos == NEVER) {
                votedNanos = first(votedNanos, nowNanos);
            } else {
                for (int i = 0; i < tx.branchCount(); i++) {
                    lane(tx.branch(i));
                }
            }
        }
    }

    /** Records the outcome, unless one is recorded. A null cause means that the transaction committed. */
    void decided(@Nullable AbortCause firstCause, long nowNanos) {
        if (!isDecided()) {
            decidedNanos = nowNanos;
            cause = firstCause;
        }
    }

    /** Records that the transaction left the leader's memory. */
    void ended(long nowNanos) {
        decided(null, nowNanos);
        endedNanos = nowNanos;
        state = cause == null ? "COMMITTED" : "ABORTED";
    }

    private void progressed(List<PhaseTwoBranch> branches, long nowNanos) {
        boolean isDone = true;
        for (int i = 0; i < branches.size(); i++) {
            PhaseTwoBranch branch = branches.get(i);
            Lane lane = lane(branch.id());
            isDone &= branch.isAcknowledged();
            if (branch.isAcknowledged()) {
                lane.acknowledgedNanos = first(lane.acknowledgedNanos, nowNanos);
            } else if (branch.progress() == Progress.ABANDONED) {
                lane.abandonedNanos = first(lane.abandonedNanos, nowNanos);
            } else if (branch.progress() == Progress.CONTRADICTS) {
                lane.contradictedNanos = first(lane.contradictedNanos, nowNanos);
                isHeuristic = true;
            } else if (branch.failures().count() > 0) {
                lane.failedNanos = first(lane.failedNanos, nowNanos);
            }
        }
        acknowledgedNanos = isDone ? first(acknowledgedNanos, nowNanos) : NEVER;
    }

    private static long first(long earlierNanos, long nowNanos) {
        return earlierNanos == NEVER ? nowNanos : earlierNanos;
    }

    private Lane lane(BranchId branch) {
        Lane lane = find(branch);
        if (lane == null) {
            lane = new Lane(branch);
            // An aborted transaction can return to memory any number of times, each time for other branches.
            if (lanes.size() < CallCounts.MAX_BRANCHES) {
                lanes.add(lane);
            }
        }
        return lane;
    }

    private @Nullable Lane find(BranchId branch) {
        for (int i = 0; i < lanes.size(); i++) {
            if (lanes.get(i).branch.equals(branch)) {
                return lanes.get(i);
            }
        }
        return null;
    }

    // ---- display ----

    /** Returns every branch that ever enlisted, in its last known state. */
    List<BranchView> branches() {
        return lanes.stream()
                .map(lane -> new BranchView(lane.branch, stateOf(lane)))
                .toList();
    }

    private static String stateOf(Lane lane) {
        if (lane.vote != Step.VOTED_YES) {
            return lane.vote == Step.VOTED_NO ? "NO" : "READ_ONLY";
        } else if (lane.acknowledgedNanos != NEVER) {
            return "ACKNOWLEDGED";
        }
        return lane.votedNanos == NEVER ? "ENLISTED" : "YES";
    }

    /** Returns the steps in the order in which they happened. */
    List<Event> events() {
        List<Event> events = new ArrayList<>();
        for (Lane lane : lanes) {
            add(events, lane.enlistedNanos, Step.ENLISTED, lane.branch);
            add(events, lane.votedNanos, lane.vote, lane.branch);
            add(events, lane.failedNanos, Step.FAILED, lane.branch);
            add(events, lane.abandonedNanos, Step.ABANDONED, lane.branch);
            add(events, lane.contradictedNanos, Step.HEURISTIC, lane.branch);
            add(events, lane.acknowledgedNanos, Step.ACKNOWLEDGED, lane.branch);
        }
        add(events, resumedNanos, Step.TAKEN_OVER, null);
        add(events, commitRequestedNanos, Step.COMMIT_REQUESTED, null);
        add(events, votedNanos, Step.ALL_VOTED, null);
        add(events, decidedNanos, cause == null ? Step.COMMITTED : Step.ABORTED, null);
        add(events, acknowledgedNanos != NEVER ? acknowledgedNanos : endedNanos, Step.ENDED, null);
        events.sort(Comparator.comparingLong(Event::offsetNanos).thenComparing(Event::step));
        return events;
    }

    private void add(List<Event> events, long atNanos, Step step, @Nullable BranchId branch) {
        if (atNanos != NEVER) {
            events.add(new Event(atNanos - startNanos, step, Optional.ofNullable(branch)));
        }
    }
}
