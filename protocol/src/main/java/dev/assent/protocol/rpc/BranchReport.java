package dev.assent.protocol.rpc;

/**
 * A branch's response to a phase-two command. It reports only facts; the leader decides whether they amount to a
 * heuristic.
 */
public enum BranchReport {
    /**
     * The branch executed the command, now or earlier. After an abort command, this also covers a branch with nothing
     * to roll back.
     */
    DONE,
    /** Response to a commit command: the branch is not prepared and has no commit marker. */
    NOTHING_FOUND,
    /** Response to an abort command: the commit marker shows that the branch committed. */
    FOUND_COMMITTED,
    /**
     * The commit, rollback, Confirm or Cancel failed, and will be tried again. Not an acknowledgement.
     */
    BUSY,
    /**
     * The instance did nothing, because it does not hold the branch or has not declared the TCC operation. Not an
     * acknowledgement.
     */
    NOT_MINE
}
