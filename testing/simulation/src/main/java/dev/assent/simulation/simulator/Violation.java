package dev.assent.simulation.simulator;

/** Signals a violated invariant and ends the run. */
final class Violation extends RuntimeException {
    private static final long serialVersionUID = 1L;

    /** The invariants that the simulator checks. */
    enum Invariant {
        /** All branches of a transaction reach the same outcome. */
        AC1,
        /** A decision is never reversed. */
        AC2,
        /** A transaction commits only if every branch can commit, and the commit includes all its work. */
        AC3,
        /** The initiator receives the true outcome, and never two different outcomes. */
        AC4,
        /** Without faults, a transaction whose branches all vote YES commits. */
        AC5,
        /** After faults end, every branch completes and every caller gets an answer. */
        AC6,
        /** Nothing is leaked. */
        AC7,
        /** Replicas agree, and a new leader gives the same answers as its predecessor. */
        AC8,
        /** Every heuristic completion that contradicts the decision is reported, and nothing else is. */
        HEURISTICS,
        /**
         * A reachable participant completes its own prepared branches. Branches of another incarnation of the cluster
         * are never touched.
         */
        OWNER,
        /** A transaction commits branches of one resource from two participants only if both allow that. */
        ONE_INSTANCE,
        /** A service cannot affect a transaction in which it has no part. */
        STRANGER,
        /** No assertion in a core fails. */
        CORE;

        /** Returns whether this is a liveness invariant. */
        boolean isLiveness() {
            return this == AC6 || this == AC7;
        }
    }

    private final Invariant invariant;

    Violation(Invariant invariant, String what) {
        super(invariant + ": " + what);
        this.invariant = invariant;
    }

    Violation(Invariant invariant, String what, Throwable cause) {
        super(invariant + ": " + what, cause);
        this.invariant = invariant;
    }

    Invariant invariant() {
        return invariant;
    }
}
