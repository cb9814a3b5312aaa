package dev.assent.simulation.explorer.twophase;

import dev.assent.protocol.rpc.Answer;

/** The final answers that the initiator received, as bits. */
final class InitiatorAnswers {
    static final int COMMITTED = 1;
    static final int ABORTED = 2;
    static final int DIFFERING = 4;
    /** The number of bits. */
    static final int BITS = 3;

    private InitiatorAnswers() {}

    /** Returns the answer's bit, or 0 if the answer is not final. */
    static int of(Answer answer) {
        if (answer instanceof Answer.Committed) {
            return COMMITTED;
        } else if (answer instanceof Answer.Aborted) {
            return ABORTED;
        }
        return answer instanceof Answer.Mixed || answer instanceof Answer.Hazard ? DIFFERING : 0;
    }

    /** Returns a violation if the answer denies knowing an issued ID, or "". This model never forgets an outcome. */
    static String alarm(Answer answer) {
        boolean isDenied = answer instanceof Answer.OutcomeExpired
                || (answer instanceof Answer.Refused refused
                        && switch (refused.reason()) {
                            case FOREIGN, DENIED, WRONG_SHARD, INVALID -> true;
                            case NOT_LEADER, STALE_BEGIN, TOO_MANY_TRANSACTIONS, DRAINING, NOT_APPLICABLE -> false;
                        });
        return isDenied ? "AC8 the coordinator does not know an ID that it issued: " + answer : "";
    }
}
