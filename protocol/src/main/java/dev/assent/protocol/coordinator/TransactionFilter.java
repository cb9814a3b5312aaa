package dev.assent.protocol.coordinator;

import dev.assent.api.AbortReason;
import dev.assent.api.ResourceName;
import dev.assent.api.TransactionId;
import dev.assent.protocol.AbortCause;
import java.util.List;
import java.util.Optional;

/**
 * Selects transactions. A transaction must meet every condition that is not empty.
 *
 * @param state one of {@link #STATES}
 * @param owner a part of the owner's name
 * @param resource a resource in which the transaction has a branch
 * @param minAgeNanos the minimum age of an open transaction, or the minimum duration of a completed one
 */
public record TransactionFilter(
        String state,
        String owner,
        Optional<ResourceName> resource,
        long minAgeNanos,
        Optional<AbortReason> cause,
        Optional<TransactionId> xid) {
    /** Selects what has waited 5 s for a branch or for the log, and what an operator must settle. */
    public static final String STUCK = "STUCK";

    /** The valid values of {@link #state}. */
    public static final List<String> STATES = List.of(
            STUCK,
            "ACTIVE",
            "PREPARING",
            "DECIDING",
            "PRECOMMITTING",
            "COMMITTING",
            "ENDING",
            "ABORTING",
            "COMMITTED",
            "ABORTED");

    /** Selects every transaction. */
    public static final TransactionFilter ALL =
            new TransactionFilter("", "", Optional.empty(), 0, Optional.empty(), Optional.empty());

    public TransactionFilter {
        if (!state.isEmpty() && !STATES.contains(state)) {
            throw new IllegalArgumentException("the state must be one of " + STATES);
        }
    }

    /** Returns whether the timeline matches. Runs for every open transaction, so the cheap conditions come first. */
    boolean matches(Timeline timeline, long nowNanos) {
        return (state.isEmpty() || (state.equals(STUCK) ? timeline.isStuck(nowNanos) : state.equals(timeline.state())))
                && matchesExceptState(timeline, nowNanos)
                && (resource.isEmpty() || timeline.uses(resource.get()));
    }

    /**
     * Returns whether a completed transaction with unsettled branches matches.
     *
     * @param timeline empty if this node did not see the transaction; its age then counts as unlimited
     */
    boolean matchesUnsettled(
            TransactionId id, Optional<Timeline> timeline, TransactionStepContext context, LeaderState leader) {
        boolean isState = state.isEmpty()
                || state.equals(STUCK)
                || state.equals(leader.loggedStatus(id).isAborted() ? "ABORTED" : "COMMITTED");
        return isState
                && (xid.isEmpty() || xid.get().equals(id))
                && (owner.isEmpty() || timeline.filter(this::hasOwner).isPresent())
                && (cause.isEmpty() || timeline.filter(this::hasCause).isPresent())
                && timeline.filter(it -> context.nowNanos() - it.startNanos() < minAgeNanos)
                        .isEmpty()
                && (resource.isEmpty()
                        || context.state().heuristics(id).stream()
                                .anyMatch(found -> found.branch().resource().equals(resource.get())));
    }

    private boolean matchesExceptState(Timeline timeline, long nowNanos) {
        return timeline.durationNanos(nowNanos) >= minAgeNanos
                && (xid.isEmpty() || xid.get().equals(timeline.xid()))
                && (cause.isEmpty() || hasCause(timeline))
                && (owner.isEmpty() || hasOwner(timeline));
    }

    private boolean hasOwner(Timeline timeline) {
        return timeline.owner().contains(owner);
    }

    private boolean hasCause(Timeline timeline) {
        return timeline.cause().map(AbortCause::kind).equals(cause);
    }
}
