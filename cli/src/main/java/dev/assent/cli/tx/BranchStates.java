package dev.assent.cli.tx;

import dev.assent.api.BranchId;
import dev.assent.proto.v1.BranchView;
import java.util.Set;

/** Classifies the branch states that the {@code tx} commands act on. */
final class BranchStates {
    private static final Set<String> UNSETTLED = Set.of("ABANDONED", "HEURISTIC_COMMITTED", "HEURISTIC_ROLLED_BACK");

    private BranchStates() {}

    /** Returns whether the branch has not yet acknowledged the decision. */
    static boolean isUnacknowledged(BranchView branch) {
        return branch.getState().equals("UNACKNOWLEDGED");
    }

    /**
     * Returns whether the branch is a TCC branch, whose Confirm or Cancel runs when its service receives the decision.
     */
    static boolean isTcc(BranchView branch) {
        return BranchId.parse(branch.getBranch()).isTcc();
    }

    static boolean isAbandoned(BranchView branch) {
        return branch.getState().equals("ABANDONED");
    }

    /** Returns whether an operator must check the branch's data and then settle the branch. */
    static boolean isUnsettled(BranchView branch) {
        return UNSETTLED.contains(branch.getState());
    }
}
