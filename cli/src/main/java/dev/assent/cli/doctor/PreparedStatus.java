package dev.assent.cli.doctor;

/** The status of a prepared transaction according to its cluster. */
enum PreparedStatus {
    IN_PROGRESS(
            "in progress",
            "The cluster is processing the transaction and completes it once a service for the resource is running. Do"
                    + " not complete it manually."),
    COMMITTED(
            "committed",
            "The cluster committed the transaction. A running service for the resource completes the branch, or you"
                    + " can run:"),
    ABORTED(
            "aborted",
            "The cluster aborted the transaction, or never decided it, which means the same. A running service for the"
                    + " resource rolls the branch back within seconds, or you can run:"),
    FORGOTTEN("unknown", "The cluster no longer knows the transaction, so no service will complete it."),
    OTHER_LIFE(
            "other incarnation",
            "The transaction belongs to another incarnation of this cluster, or to another cluster with the same name,"
                    + " which may still be running. Query that cluster (--nodes) first. Only if it is permanently gone:"),
    FOREIGN(
            "other cluster",
            "The transaction belongs to another cluster, which may still be running. Query that cluster (--nodes)"
                    + " first. Only if it is permanently gone:"),
    NOT_OURS(
            "not Assent's",
            "Another program prepared the transaction and may still be processing it. Check that program first. Only"
                    + " if it is permanently gone:"),
    NOT_ASKED(
            "not queried",
            "Do not complete the branch yet. Its cluster, which may still be running, may have committed the"
                    + " transaction. Query that cluster (--nodes) first. Only if it is permanently gone:"),
    NO_ANSWER(
            "no answer",
            "The leader of the transaction's shard did not respond. Specify all nodes with --nodes and try again.");

    private final String label;
    private final String explanation;

    PreparedStatus(String label, String explanation) {
        this.label = label;
        this.explanation = explanation;
    }

    /** Maps the transaction state that the cluster reports to the status of a branch that is still prepared. */
    static PreparedStatus ofState(String state) {
        return switch (state) {
            case "COMMITTED" -> COMMITTED;
            case "ABORTED" -> ABORTED;
            case "EXPIRED", "UNKNOWN" -> FORGOTTEN;
            // Includes states from newer releases. Reporting those as finished could make an operator complete the
            // branch manually.
            default -> IN_PROGRESS;
        };
    }

    /** Returns a short label for tables. */
    String label() {
        return label;
    }

    /** Returns an explanation for the operator. */
    String explanation() {
        return explanation;
    }
}
