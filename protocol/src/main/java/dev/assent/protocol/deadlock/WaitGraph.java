package dev.assent.protocol.deadlock;

import dev.assent.api.InstanceId;
import dev.assent.api.ResourceName;
import dev.assent.protocol.deadlock.Edge.Session;
import dev.assent.protocol.deadlock.Edge.Transaction;
import dev.assent.protocol.deadlock.Edge.Vertex;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.StringJoiner;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Detects deadlocks that no single database can see, from the reports of participant instances. Nothing here is
 * logged or replicated, and atomicity does not depend on it. Pure and not thread-safe.
 *
 * <ol>
 *   <li>The latest reports form a graph of transactions and database sessions.
 *   <li>Reports are taken at different times, so a cycle may never have existed. The detector therefore requests new
 *       reports, and keeps only the edges that appear again (Ho and Ramamoorthy, "Protocols for Deadlock Detection in
 *       Distributed Database Systems", 1982).
 *   <li>It does so twice. A pool reuses sessions, and one instance may report the wait for a session that another
 *       instance owns. The first and third reports show who owned each session during all of the second.
 *   <li>The victim is the youngest transaction with a blocked statement on a remaining cycle.
 * </ol>
 */
public final class WaitGraph {

    /** The lifetime of a report, of a request for one, and of the memory of a victim. */
    public static final long EXPIRY_NANOS = Duration.ofSeconds(2).toNanos();

    /** The maximum number of entries in the reports of one identity. Further reports are dropped. */
    static final int MAX_ENTRIES_PER_IDENTITY = 20_000;

    /** Bounds the work that invented cycles cause. The identity's other cycles are found once these are resolved. */
    static final int MAX_SUSPECTS_PER_IDENTITY = 64;

    private static final int CONFIRMATIONS = 2;

    /** Bounds the work for one component. Its remaining cycles are found again. */
    private static final int MAX_VICTIMS = 16;

    private final Map<Source, Received> reports = new LinkedHashMap<>();
    private final Map<String, Integer> entriesByIdentity = new LinkedHashMap<>();
    private final List<Suspect> suspects = new ArrayList<>();

    /** The time at which each recent victim was chosen. Its cycles need no second victim while it rolls back. */
    private final Map<Vertex, Long> victims = new TreeMap<>();

    private long lastRound;
    private boolean isChanged;

    /** A message to send. */
    public record Send(InstanceId to, DeadlockMessage message) {}

    /** The sender and subject of a series of reports. */
    record Source(InstanceId instance, Optional<ResourceName> resource) {}

    private record Received(String identity, WaitReport report, Set<Edge> edges, long atNanos, boolean hasOwnRound) {

        int weight() {
            return 1 + report.size();
        }
    }

    /** A strongly connected component that waits for the reports of a round. */
    private record Suspect(String identity, List<Edge> edges, int confirmations, long round, long requestedNanos) {}

    /**
     * Creates an empty graph.
     *
     * @param firstRound far from the rounds of every earlier detector, whose requests may still be answered
     */
    public WaitGraph(long firstRound) {
        this.lastRound = firstRound;
    }

    /**
     * Stores a report. The caller has checked that the instance serves the report's resource.
     *
     * @param identity the authenticated sender, whose instances share one quota
     */
    public void report(String identity, InstanceId from, WaitReport report, long nowNanos) {
        Source source = new Source(from, report.resource());
        remove(source);
        Received received =
                new Received(identity, report, Edge.of(source, report), nowNanos, report.round() <= lastRound);
        if (entriesByIdentity.getOrDefault(identity, 0) + received.weight() <= MAX_ENTRIES_PER_IDENTITY) {
            entriesByIdentity.merge(identity, received.weight(), Integer::sum);
            reports.put(source, received);
        }
        isChanged = true;
    }

    private void remove(Source source) {
        Received old = reports.remove(source);
        if (old != null) {
            entriesByIdentity.merge(old.identity(), -old.weight(), Integer::sum);
            entriesByIdentity.remove(old.identity(), 0);
        }
    }

    /** Evaluates the reports that arrived since the last call. Call it at short intervals. */
    public List<Send> detect(long nowNanos) {
        reports.entrySet().stream()
                .filter(entry -> nowNanos - entry.getValue().atNanos() > EXPIRY_NANOS)
                .map(Map.Entry::getKey)
                .toList()
                .forEach(this::remove);
        victims.values().removeIf(chosenNanos -> nowNanos - chosenNanos > EXPIRY_NANOS);
        suspects.removeIf(suspect -> nowNanos - suspect.requestedNanos() > EXPIRY_NANOS);
        if (!isChanged) {
            return List.of();
        }
        isChanged = false;
        List<Send> sends = new ArrayList<>();
        List<Suspect> answered = suspects.stream().filter(this::isAnswered).toList();
        suspects.removeIf(this::isAnswered);
        for (Suspect suspect : answered) {
            List<Edge> repeated =
                    suspect.edges().stream().filter(this::isReported).toList();
            if (suspect.confirmations() + 1 < CONFIRMATIONS) {
                deadlocks(repeated).forEach(edges -> suspect(edges, suspect.confirmations() + 1, nowNanos, sends));
            } else {
                resolve(repeated, nowNanos, sends);
            }
        }
        Set<Vertex> suspected = new TreeSet<>();
        suspects.forEach(suspect -> suspect.edges().forEach(edge -> suspected.add(edge.from())));
        List<Edge> unsuspected = reports.values().stream()
                .flatMap(received -> received.edges().stream())
                .filter(edge -> !suspected.contains(edge.from()))
                .toList();
        deadlocks(unsuspected).forEach(edges -> suspect(edges, 0, nowNanos, sends));
        return sends;
    }

    /** Returns the components that contain a blocked statement, without the recent victims. */
    private List<List<Edge>> deadlocks(Collection<Edge> edges) {
        return Cycles.components(edges.stream()
                        .filter(edge -> !victims.containsKey(edge.from()))
                        .toList())
                .stream()
                .filter(component -> component.stream().anyMatch(edge -> edge.statement() != 0))
                .toList();
    }

    private void suspect(List<Edge> edges, int confirmations, long nowNanos, List<Send> sends) {
        // Each reporter of a cycle has a part in it, so the cycle may count against any of them.
        String identity =
                Objects.requireNonNull(reports.get(edges.get(0).source())).identity();
        if (suspects.stream().filter(it -> it.identity().equals(identity)).count() >= MAX_SUSPECTS_PER_IDENTITY) {
            return;
        }
        long round = ++lastRound;
        suspects.add(new Suspect(identity, edges, confirmations, round, nowNanos));
        edges.stream()
                .map(Edge::source)
                .distinct()
                .forEach(it ->
                        sends.add(new Send(it.instance(), new DeadlockMessage.ReportWanted(it.resource(), round))));
    }

    private boolean isAnswered(Suspect suspect) {
        return suspect.edges().stream().allMatch(edge -> {
            Received latest = reports.get(edge.source());
            return latest != null && latest.hasOwnRound() && latest.report().round() >= suspect.round();
        });
    }

    private boolean isReported(Edge edge) {
        Received latest = reports.get(edge.source());
        return latest != null && latest.edges().contains(edge);
    }

    private void resolve(List<Edge> confirmed, long nowNanos, List<Send> sends) {
        for (int i = 0; i < MAX_VICTIMS; i++) {
            List<List<Edge>> remaining = deadlocks(confirmed);
            if (remaining.isEmpty()) {
                return;
            }
            List<Edge> component = remaining.get(0);
            List<WaitReport.Branch> branches = branchesBehind(component);
            Edge victim = youngest(component, branches);
            victims.put(victim.from(), nowNanos);
            sends.add(new Send(victim.source().instance(), message(Cycles.shortest(victim, component), branches)));
        }
    }

    private List<WaitReport.Branch> branchesBehind(List<Edge> edges) {
        return edges.stream()
                .map(Edge::source)
                .distinct()
                .flatMap(source -> Optional.ofNullable(reports.get(source)).stream())
                .flatMap(received -> received.report().branches().stream())
                .toList();
    }

    /** Returns the blocked statement whose transaction has worked for the shortest time. */
    private static Edge youngest(List<Edge> component, List<WaitReport.Branch> branches) {
        Map<Vertex, Long> ages = new TreeMap<>();
        branches.forEach(branch -> ages.merge(new Transaction(branch.transaction()), branch.ageMillis(), Math::max));
        return component.stream()
                .filter(edge -> edge.statement() != 0)
                .min(Comparator.<Edge>comparingLong(edge -> ages.getOrDefault(edge.from(), 0L))
                        .thenComparing(edge -> waiter(edge).xid(), Comparator.reverseOrder()))
                .orElseThrow();
    }

    private static TransactionKey waiter(Edge edge) {
        return ((Transaction) edge.from()).key();
    }

    /** Describes a cycle that starts with the victim's statement, as in "A waits in db for B, which waits in …". */
    private static DeadlockMessage.Victim message(List<Edge> cycle, List<WaitReport.Branch> branches) {
        Map<Vertex, TransactionKey> owners = new TreeMap<>();
        branches.forEach(it -> owners.put(new Session(it.id().resource(), it.session()), it.transaction()));
        Edge first = cycle.get(0);
        StringJoiner text = new StringJoiner(", which waits ", waiter(first) + " waits ", "");
        int lockWaits = 0;
        for (Edge edge : cycle) {
            if (edge.branch().isPresent()) {
                continue;
            }
            if (edge.to() instanceof Session blocker) {
                lockWaits++;
                TransactionKey owner = owners.get(blocker);
                text.add("in " + blocker.resource() + " for " + (owner == null ? "session " + blocker.id() : owner));
            } else {
                text.add("for its nested transaction " + ((Transaction) edge.to()).key());
            }
        }
        return new DeadlockMessage.Victim(
                waiter(first).xid(), first.branch().orElseThrow(), first.statement(), lockWaits == 1, text.toString());
    }
}
