package dev.assent.protocol.deadlock;

import dev.assent.api.BranchId;
import dev.assent.api.ResourceName;
import java.util.Comparator;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * One reported fact: {@code from} cannot proceed before {@code to} does. Edges of two reports are equal only if they
 * describe the same branch and statement.
 *
 * @param branch the branch that connects a transaction and a session, in either direction
 * @param statement the blocked statement of an edge from a transaction to a session; otherwise 0
 */
record Edge(WaitGraph.Source source, Vertex from, Vertex to, Optional<BranchId> branch, long statement) {

    /** Orders the edges of one report. */
    static final Comparator<Edge> ORDER = Comparator.<Edge, Vertex>comparing(Edge::from)
            .thenComparing(Edge::to)
            .thenComparing(
                    edge -> edge.branch().orElse(null), Comparator.nullsFirst(Comparator.<BranchId>naturalOrder()))
            .thenComparingLong(Edge::statement);

    /** A transaction or a database session. Kept in sorted collections, because a sender could choose colliding hashes. */
    sealed interface Vertex extends Comparable<Vertex> {}

    record Transaction(TransactionKey key) implements Vertex {
        @Override
        public int compareTo(Vertex other) {
            if (!(other instanceof Transaction that)) {
                return -1;
            }
            int order = key.xid().compareTo(that.key.xid());
            return order != 0 ? order : Long.compare(key.token(), that.key.token());
        }
    }

    record Session(ResourceName resource, String id) implements Vertex {
        @Override
        public int compareTo(Vertex other) {
            if (!(other instanceof Session that)) {
                return 1;
            }
            int order = resource.value().compareTo(that.resource.value());
            return order != 0 ? order : id.compareTo(that.id);
        }
    }

    /**
     * Returns the edges of a report. A blocked session leads only to its blockers, never to its transaction. A
     * transaction that merely stands in a queue is therefore on no cycle, and cannot become the victim.
     */
    static Set<Edge> of(WaitGraph.Source source, WaitReport report) {
        Set<Edge> edges = new TreeSet<>(ORDER);
        for (WaitReport.Branch it : report.branches()) {
            Vertex transaction = new Transaction(it.transaction());
            Vertex session = new Session(it.id().resource(), it.session());
            edges.add(
                    it.statement() == 0
                            ? new Edge(source, session, transaction, Optional.of(it.id()), 0)
                            : new Edge(source, transaction, session, Optional.of(it.id()), it.statement()));
        }
        for (LockWait it : report.waits()) {
            ResourceName resource = report.resource().orElseThrow();
            edges.add(new Edge(
                    source,
                    new Session(resource, it.waiter()),
                    new Session(resource, it.blocker()),
                    Optional.empty(),
                    0));
        }
        for (WaitReport.Nested it : report.nested()) {
            edges.add(new Edge(source, new Transaction(it.outer()), new Transaction(it.inner()), Optional.empty(), 0));
        }
        return edges;
    }
}
