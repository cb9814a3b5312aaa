package dev.assent.coordinator.admin.client;

import dev.assent.api.ClusterId;
import dev.assent.coordinator.admin.AdminErrors;
import dev.assent.coordinator.admin.InitState;
import dev.assent.coordinator.admin.NodeStatus;
import dev.assent.coordinator.admin.NodeView;
import dev.assent.coordinator.admin.ShardMember;
import dev.assent.coordinator.admin.ShardStatus;
import dev.assent.protocol.coordinator.NodeId;
import io.grpc.StatusRuntimeException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.Deque;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * An immutable snapshot of the responses from a cluster's nodes. It covers the given nodes and the members that they
 * list. Unreachable nodes are included with the reason.
 *
 * @param nodes the nodes in the order they were queried
 */
public record ClusterSurvey(List<NodeResponse> nodes) {
    /** More nodes than any cluster has. Limits the survey if a node reports a bogus member list. */
    private static final int MAX_NODES = 64;

    public ClusterSurvey {
        nodes = List.copyOf(nodes);
    }

    /**
     * One node's response.
     *
     * @param address the queried address
     * @param view the node's identity; empty if it did not answer
     * @param status the node's status; empty if it did not answer or is not initialized
     * @param trouble the reason the node did not answer, or an empty string
     */
    public record NodeResponse(String address, Optional<NodeView> view, Optional<NodeStatus> status, String trouble) {
        /** Returns the node's ID, or empty if it did not answer. */
        public Optional<NodeId> id() {
            return view.map(NodeView::id);
        }
    }

    /** Queries the given nodes in order, and then the members that they list. */
    public static ClusterSurvey of(Collection<String> addresses, Function<String, AdminClient> clients) {
        List<NodeResponse> asked = new ArrayList<>();
        Set<String> known = new LinkedHashSet<>(addresses);
        Set<NodeId> answered = new TreeSet<>();
        Deque<String> waiting = new ArrayDeque<>(known);
        while (!waiting.isEmpty() && asked.size() < MAX_NODES) {
            NodeResponse one = ask(clients.apply(waiting.remove()));
            if (one.id().isPresent() && !answered.add(one.id().get())) {
                // Two addresses may lead to one node.
                continue;
            }
            asked.add(one);
            members(one)
                    .filter(member -> !answered.contains(member.id()))
                    .map(ShardMember::clientAddress)
                    .filter(address -> !address.isEmpty() && known.add(address))
                    .forEach(waiting::add);
        }
        return new ClusterSurvey(asked);
    }

    private static Stream<ShardMember> members(NodeResponse asked) {
        return asked.status().stream()
                .flatMap(status -> status.shards().stream())
                .flatMap(shard -> shard.members().stream());
    }

    private static NodeResponse ask(AdminClient node) {
        try {
            NodeView view = node.node();
            Optional<NodeStatus> status =
                    view.state() == InitState.INITIALIZED ? Optional.of(node.status()) : Optional.empty();
            return new NodeResponse(node.address(), Optional.of(view), status, "");
        } catch (StatusRuntimeException e) {
            return new NodeResponse(node.address(), Optional.empty(), Optional.empty(), AdminErrors.text(e));
        } catch (IllegalArgumentException e) {
            return new NodeResponse(
                    node.address(), Optional.empty(), Optional.empty(), "invalid response: " + e.getMessage());
        }
    }

    /** Returns the status of each initialized node that answered. */
    public List<NodeStatus> initialized() {
        return nodes.stream().flatMap(node -> node.status().stream()).toList();
    }

    /** Returns the cluster IDs of the nodes that answered. More than one indicates a misconfiguration. */
    public Set<ClusterId> clusters() {
        return initialized().stream()
                .map(status -> status.identity().id())
                .collect(Collectors.toCollection(LinkedHashSet::new));
    }

    /** Returns the number of shards, or 0 if no initialized node answered. */
    public int shards() {
        return initialized().stream()
                .mapToInt(status -> status.identity().plan().shards())
                .max()
                .orElse(0);
    }

    /** Returns the shard's ready leader with the highest term. */
    public Optional<NodeId> leader(int shard) {
        return initialized().stream()
                .filter(node -> shard(node, shard)
                        .filter(status -> status.leadership().isReady())
                        .isPresent())
                .max(Comparator.comparingLong(
                        node -> shard(node, shard).orElseThrow().leadership().term()))
                .map(NodeStatus::id);
    }

    /** Returns the shard's members according to its leader, or else to the most advanced replica. */
    public List<ShardMember> members(int shard) {
        Optional<NodeId> leader = leader(shard);
        return initialized().stream()
                .filter(node -> leader.isEmpty() || node.id().equals(leader.get()))
                .flatMap(node -> shard(node, shard).stream())
                .max(Comparator.comparingLong(
                                (ShardStatus status) -> status.leadership().term())
                        .thenComparingLong(status -> status.progress().commitIndex()))
                .map(ShardStatus::members)
                .orElse(List.of());
    }

    /** Returns the members of all shards. A node appears once per shard. */
    public List<ShardMember> replicas() {
        return IntStream.range(0, shards())
                .boxed()
                .flatMap(shard -> members(shard).stream())
                .toList();
    }

    /** Returns the IDs of all nodes that are members of any shard. */
    public Set<NodeId> members() {
        return replicas().stream().map(ShardMember::id).collect(Collectors.toCollection(TreeSet::new));
    }

    /** Returns the shard's members that did not answer, do not run the shard, or report a stalled disk write. */
    public List<NodeId> unreachableMembers(int shard) {
        return members(shard).stream()
                .map(ShardMember::id)
                .filter(id -> status(id)
                        .flatMap(node -> shard(node, shard))
                        .filter(seen -> seen.health().stalledWrite().isEmpty())
                        .isEmpty())
                .toList();
    }

    /** Returns the members that, according to the shard's leader, do not respond to it or do not store new entries. */
    public List<NodeId> stalledMembers(int shard) {
        return leader(shard)
                .flatMap(this::status)
                .flatMap(node -> shard(node, shard))
                .map(seen -> seen.health().stalledMembers())
                .orElse(List.of());
    }

    /**
     * Returns the development nodes if the cluster also has production nodes. In such a cluster, the enabled features
     * depend on the leader.
     */
    public List<NodeId> developmentBesideProduction() {
        List<NodeId> development = initialized().stream()
                .filter(NodeStatus::development)
                .map(NodeStatus::id)
                .toList();
        return development.size() < initialized().size() ? development : List.of();
    }

    /** Returns whether another node knows this ID as a current or former member. */
    public boolean isKnown(NodeId id) {
        return nodes.stream()
                .flatMap(node -> node.view().stream())
                .anyMatch(view -> !view.id().equals(id) && view.knownMembers().contains(id));
    }

    /** Returns the node's status, if it answered. */
    public Optional<NodeStatus> status(NodeId id) {
        return initialized().stream().filter(status -> status.id().equals(id)).findFirst();
    }

    /** Returns the address at which the node answered. */
    public Optional<String> address(NodeId id) {
        return nodes.stream()
                .filter(node -> node.id().filter(id::equals).isPresent())
                .map(NodeResponse::address)
                .findFirst();
    }

    /**
     * Returns how many more node failures every shard tolerates, counting the nodes that make progress. Negative if a shard
     * has already lost its majority.
     */
    public int spareNodes() {
        int spare = Integer.MAX_VALUE;
        for (int shard = 0; shard < shards(); shard++) {
            int members = members(shard).size();
            Set<NodeId> failed = new TreeSet<>(unreachableMembers(shard));
            members(shard).stream()
                    .map(ShardMember::id)
                    .filter(stalledMembers(shard)::contains)
                    .forEach(failed::add);
            int alive = members - failed.size();
            spare = Math.min(spare, alive - (members / 2 + 1));
        }
        return spare;
    }

    private static Optional<ShardStatus> shard(NodeStatus node, int shard) {
        return node.shards().stream().filter(status -> status.shard() == shard).findFirst();
    }
}
