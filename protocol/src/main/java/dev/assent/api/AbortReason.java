package dev.assent.api;

/** The reason a transaction aborted. The names are stable, and later releases may add constants. */
public enum AbortReason {
    /** The initiator requested the rollback. */
    ROLLED_BACK,
    /** The transaction timed out before its commit was decided. */
    TIMEOUT,
    /** A branch did not vote within the prepare timeout. */
    PREPARE_TIMEOUT,
    /** A branch voted NO. */
    VOTED_NO,
    /** The participant instance that held a branch was lost before the branch voted. */
    INSTANCE_LOST,
    /** The initiator reported a branch that is not enlisted with the coordinator. */
    BRANCH_MISSING,
    /** The number of calls that ran in a branch differs from the number that the initiator reported. */
    CALL_UNACCOUNTED,
    /** A call of the transaction failed, or was still in progress when the commit was requested. */
    CALL_FAILED,
    /** The shard's leader changed before the transaction was decided. */
    LEADER_CHANGED,
    /** The coordinator knows only that the transaction did not commit. */
    NOT_KNOWN,
    /** The application marked the transaction rollback-only, in the initiator or in a called service. */
    ROLLBACK_ONLY,
    /** The coordinator or a participant refused work of the transaction because it had reached its capacity. */
    OVERLOADED,
    /** Two participant instances used the same resource, so neither could see the other's uncommitted work. */
    SECOND_INSTANCE,
    /** The transaction was chosen as the victim of a deadlock that spans databases or services. */
    DEADLOCK,
    /** The transaction waited for a lock that another of its branches, or a transaction around it, held. */
    SELF_DEADLOCK,
    /** An operator rolled the transaction back. The detail has the operator's identity and reason. */
    OPERATOR
}
