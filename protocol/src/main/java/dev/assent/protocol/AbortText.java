package dev.assent.protocol;

import dev.assent.api.AbortReason;
import dev.assent.api.BranchId;
import java.util.Optional;

/** Explains an abort in the same words in exceptions, commands and the console. */
public final class AbortText {
    private AbortText() {}

    /** Returns the cause as a clause that can follow "aborted: ". */
    public static String cause(AbortReason reason, Optional<BranchId> branch, String detail) {
        String summary = switch (reason) {
            case ROLLED_BACK -> "a rollback was requested";
            case OPERATOR -> "an operator rolled it back";
            case ROLLBACK_ONLY -> "the application marked it rollback-only";
            case OVERLOADED -> "the coordinator or a participant was overloaded";
            case TIMEOUT -> "it timed out before the commit was decided";
            case PREPARE_TIMEOUT -> "a branch did not vote in time";
            case VOTED_NO -> "a branch voted NO";
            case INSTANCE_LOST -> "a participant that held a branch was lost";
            case BRANCH_MISSING -> "a participating branch is unknown to the coordinator";
            case CALL_UNACCOUNTED -> "a branch handled a different number of calls than the initiator counted";
            case CALL_FAILED -> "a call failed or was still open";
            case LEADER_CHANGED -> "the coordinator's leader changed before the commit was decided";
            case NOT_KNOWN -> "the coordinator did not commit it and no longer has the reason";
            case SECOND_INSTANCE -> "two instances used the same resource";
            case DEADLOCK -> "it was the victim of a deadlock";
            case SELF_DEADLOCK -> "it waited for its own lock";
        };
        return summary + branch.map(id -> " (branch " + id + ")").orElse("") + (detail.isEmpty() ? "" : ": " + detail);
    }

    /** Returns the next step as a sentence, or an empty string if the cause's detail is the only useful advice. */
    public static String advice(AbortReason reason, Optional<BranchId> branch) {
        String service = branch.map(id -> "the service of " + id.resource()).orElse("the called service");
        return switch (reason) {
            case ROLLED_BACK, OPERATOR, ROLLBACK_ONLY, CALL_FAILED, SECOND_INSTANCE, SELF_DEADLOCK -> "";
            case DEADLOCK -> "Retry it, and lock rows in the same order everywhere if this repeats.";
            case OVERLOADED -> "Retry after a pause, or reduce the load.";
            case TIMEOUT -> "Retry it, and shorten its work or raise its timeout if this repeats.";
            case PREPARE_TIMEOUT -> "Retry it, and check " + service + " and its database if this repeats.";
            case VOTED_NO -> "Retry it only if that error is temporary.";
            case INSTANCE_LOST -> "Retry it when " + service + " is running.";
            case BRANCH_MISSING -> "Retry it, and check that " + service + " reaches the coordinator if this repeats.";
            case CALL_UNACCOUNTED -> "Retry it, and turn off automatic retries of calls to " + service + ".";
            case LEADER_CHANGED, NOT_KNOWN -> "Retry it.";
        };
    }

    /** Returns the text with a final period. */
    public static String sentence(String text) {
        return text.endsWith(".") ? text : text + ".";
    }
}
