package dev.assent.protocol.deadlock;

import dev.assent.protocol.deadlock.Edge.Vertex;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Deque;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;

/** Searches a graph for cycles in linear time. Uses no recursion, because remote parties choose the graph. */
final class Cycles {

    private Cycles() {}

    /** Returns the edges that lie on a cycle, grouped by strongly connected component (Kosaraju and Sharir). */
    static List<List<Edge>> components(Collection<Edge> edges) {
        Map<Vertex, List<Edge>> incoming = index(edges, Edge::to);
        Map<Vertex, Vertex> roots = new TreeMap<>();
        for (Vertex root : lastFinishedFirst(index(edges, Edge::from))) {
            Deque<Vertex> pending = new ArrayDeque<>(List.of(root));
            while (!pending.isEmpty()) {
                Vertex vertex = pending.pop();
                if (roots.putIfAbsent(vertex, root) == null) {
                    incoming.getOrDefault(vertex, List.of()).forEach(edge -> pending.push(edge.from()));
                }
            }
        }
        List<Edge> onCycle = edges.stream()
                .filter(edge -> Objects.equals(roots.get(edge.from()), roots.get(edge.to())))
                .toList();
        return List.copyOf(index(onCycle, edge -> Objects.requireNonNull(roots.get(edge.from())))
                .values());
    }

    private static Deque<Vertex> lastFinishedFirst(Map<Vertex, List<Edge>> outgoing) {
        record Visit(Vertex vertex, Iterator<Edge> edges) {}
        Function<Vertex, Visit> visit = vertex ->
                new Visit(vertex, outgoing.getOrDefault(vertex, List.of()).iterator());
        Deque<Vertex> finished = new ArrayDeque<>();
        Set<Vertex> seen = new TreeSet<>();
        Deque<Visit> path = new ArrayDeque<>();
        for (Vertex start : outgoing.keySet()) {
            if (seen.add(start)) {
                path.push(visit.apply(start));
            }
            while (!path.isEmpty()) {
                Iterator<Edge> edges = path.element().edges();
                if (!edges.hasNext()) {
                    finished.push(path.pop().vertex());
                    continue;
                }
                Vertex next = edges.next().to();
                if (seen.add(next)) {
                    path.push(visit.apply(next));
                }
            }
        }
        return finished;
    }

    /** Returns a shortest cycle that starts with the given edge of a strongly connected component. */
    static List<Edge> shortest(Edge first, List<Edge> component) {
        Map<Vertex, List<Edge>> outgoing = index(component, Edge::from);
        Map<Vertex, Edge> reachedBy = new TreeMap<>();
        Deque<Edge> pending = new ArrayDeque<>(List.of(first));
        while (!reachedBy.containsKey(first.from())) {
            Edge edge = pending.remove();
            if (reachedBy.putIfAbsent(edge.to(), edge) == null) {
                pending.addAll(outgoing.getOrDefault(edge.to(), List.of()));
            }
        }
        Deque<Edge> cycle = new ArrayDeque<>();
        Vertex at = first.from();
        do {
            cycle.push(Objects.requireNonNull(reachedBy.get(at)));
            at = cycle.element().from();
        } while (!at.equals(first.from()));
        return List.copyOf(cycle);
    }

    private static Map<Vertex, List<Edge>> index(Collection<Edge> edges, Function<Edge, Vertex> key) {
        Map<Vertex, List<Edge>> index = new TreeMap<>();
        edges.forEach(edge -> index.computeIfAbsent(key.apply(edge), none -> new ArrayList<>())
                .add(edge));
        return index;
    }
}
