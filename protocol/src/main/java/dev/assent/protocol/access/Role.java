package dev.assent.protocol.access;

import java.util.Locale;

/** The role that the access file grants to an identity. */
public enum Role {
    /** Replicates the logs. */
    NODE,
    /** Begins transactions and takes part in them. */
    SERVICE,
    /** Reads transactions, status and the audit log. */
    VIEWER,
    /** A viewer who also resolves transactions and moves leadership. */
    OPERATOR,
    /** An operator who also initializes the cluster and changes its members. */
    ADMIN;

    /** Returns whether this role has all permissions of the other role. */
    public boolean includes(Role other) {
        return this == other || (this == ADMIN && other == OPERATOR) || (other == VIEWER && isPerson());
    }

    private boolean isPerson() {
        return this == OPERATOR || this == ADMIN;
    }

    /** Returns the name as the access file spells it. */
    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT);
    }
}
