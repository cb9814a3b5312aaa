package dev.assent.coordinator.admin.client;

import dev.assent.coordinator.admin.ClusterRefusedException;
import dev.assent.coordinator.admin.InitState;
import dev.assent.coordinator.admin.NodeView;
import dev.assent.coordinator.admin.ShardMember;
import dev.assent.coordinator.config.Member;
import dev.assent.protocol.coordinator.NodeId;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Changes a cluster's members and leaders, one shard at a time. An interrupted operation can be run again and skips the
 * completed steps.
 *
 * <p>Not thread-safe. Methods retry and may block for a minute per shard.
 */
public final class ClusterReconfigurer {
    private final List<String> addresses;
    private final Function<String, AdminClient> clients;
    private final Consumer<String> progress;
    private final ShardChangeRetrier steps;

    /**
     * @param addresses addresses of the cluster's nodes; one reachable node is enough
     * @param clients returns the client for an address, with a call timeout of at least 40 s
     * @param progress receives a message after each step
     */
    public ClusterReconfigurer(
            Collection<String> addresses, Function<String, AdminClient> clients, Consumer<String> progress) {
        this.addresses = List.copyOf(addresses);
        this.clients = clients;
        this.progress = progress;
        this.steps = new ShardChangeRetrier(this::survey, clients, progress);
    }

    /**
     * The result of an operation.
     *
     * @param changes the result for each shard, in order
     * @param after the cluster's state after the operation
     */
    public record Outcome(List<ShardChange> changes, ClusterSurvey after) {
        public Outcome {
            changes = List.copyOf(changes);
        }

        /** Returns whether any shard changed. */
        public boolean isChanged() {
            return changes.stream().anyMatch(ShardChange::isChanged);
        }
    }

    /**
     * The result for one shard.
     *
     * @param isChanged false if the shard was already in the requested state
     */
    public record ShardChange(int shard, boolean isChanged) {}

    /**
     * Adds the running, empty node at the address to every shard.
     *
     * @throws ClusterRefusedException if the node may not join, or a shard cannot add it
     */
    public Outcome add(String address) throws ClusterRefusedException {
        ClusterSurvey before = surveyWithLeaders();
        NodeView joining = joining(address);
        NodeJoin checks = new NodeJoin(before, joining, address);
        Member member = checks.member();
        checks.warning().ifPresent(progress);
        if (joining.state() == InitState.EMPTY) {
            checks.join(clients.apply(address));
            progress.accept("Node " + member.id() + " has joined cluster "
                    + checks.identity().id());
        }
        return each(before.shards(), shard -> {
            boolean isChanged = steps.add(shard, member);
            report(shard, member.id(), isChanged ? "is now a member" : "was already a member");
            return isChanged;
        });
    }

    /**
     * Removes a node, running or not, from every shard. Transfers its leaderships first.
     *
     * @throws ClusterRefusedException if the node is unknown, or the remaining members would lack a majority
     */
    public Outcome remove(NodeId id) throws ClusterRefusedException {
        ClusterSurvey before = surveyWithLeaders();
        NodeRemovalCheck checks = new NodeRemovalCheck(before, id);
        if (checks.isAlreadyRemoved()) {
            List<ShardChange> nothing = new ArrayList<>();
            for (int shard = 0; shard < before.shards(); shard++) {
                nothing.add(new ShardChange(shard, false));
            }
            return new Outcome(nothing, before);
        }
        checks.requireMajority();
        for (int shard = 0; shard < before.shards(); shard++) {
            transferAwayFrom(shard, id);
        }
        return each(before.shards(), shard -> {
            transferAwayFrom(shard, id);
            boolean isChanged = steps.remove(shard, id);
            report(shard, id, isChanged ? "is no longer a member" : "was already removed");
            return isChanged;
        });
    }

    /**
     * Makes a node the leader of one shard or of all shards.
     *
     * @param only the shard, or empty for all shards
     * @throws ClusterRefusedException if the node cannot lead
     */
    public Outcome transfer(NodeId to, Optional<Integer> only) throws ClusterRefusedException {
        ClusterSurvey before = initialized(survey());
        if (only.isPresent() && (only.get() < 0 || only.get() >= before.shards())) {
            throw ClusterRefusedException.refused(
                    "There is no shard " + only.get() + ".",
                    "The cluster has " + before.shards() + " shards, numbered from 0.",
                    "Run ./assent cluster status to list the shards.");
        }
        if (before.status(to).isEmpty() || !before.members().contains(to)) {
            throw ClusterRefusedException.refused(
                    "Node '" + to + "' cannot lead: "
                            + (before.members().contains(to) ? "it does not answer." : "it is not a member."),
                    "",
                    "The members are " + before.members() + ". Run ./assent cluster status to check them.");
        }
        List<ShardChange> changes = new ArrayList<>();
        for (int shard = 0; shard < before.shards(); shard++) {
            if (only.isEmpty() || only.get() == shard) {
                boolean isChanged = steps.transfer(shard, to);
                report(shard, to, isChanged ? "is now the leader" : "was already the leader");
                changes.add(new ShardChange(shard, isChanged));
            }
        }
        return new Outcome(changes, survey());
    }

    /**
     * Balances the leaderships across the reachable members with the fewest transfers.
     *
     * @throws ClusterRefusedException if a shard has no leader, or a transfer fails
     */
    public Outcome balanceLeaders() throws ClusterRefusedException {
        ClusterSurvey before = surveyWithLeaders();
        Map<Integer, NodeId> successors = new TreeMap<>();
        LeaderBalancer.moves(before).forEach(move -> successors.put(move.shard(), move.to()));
        return each(before.shards(), shard -> {
            Optional<NodeId> successor = Optional.ofNullable(successors.get(shard));
            if (successor.isEmpty() || !steps.transfer(shard, successor.get())) {
                return false;
            }
            report(shard, successor.get(), "is now the leader");
            return true;
        });
    }

    private void transferAwayFrom(int shard, NodeId from) throws ClusterRefusedException {
        ClusterSurvey now = survey();
        if (now.leader(shard).filter(from::equals).isEmpty()) {
            return;
        }
        NodeId successor = now.members(shard).stream()
                .map(ShardMember::id)
                .filter(id -> !id.equals(from) && now.status(id).isPresent())
                .min(Comparator.comparingLong((NodeId id) -> led(now, id)).thenComparing(Comparator.naturalOrder()))
                .orElseThrow(() -> ClusterRefusedException.refused(
                        "Could not transfer shard " + shard + " from '" + from + "'.",
                        "No other member of the shard answers.",
                        "Start another member, or add a node first."));
        steps.transfer(shard, successor);
        report(shard, successor, "is now the leader instead of " + from);
    }

    private static long led(ClusterSurvey now, NodeId id) {
        return now.status(id).stream()
                .flatMap(status -> status.shards().stream())
                .filter(shard -> shard.leadership().isReady())
                .count();
    }

    private interface ShardStep {
        boolean run(int shard) throws ClusterRefusedException;
    }

    private Outcome each(int shards, ShardStep step) throws ClusterRefusedException {
        List<ShardChange> changes = new ArrayList<>();
        for (int shard = 0; shard < shards; shard++) {
            changes.add(new ShardChange(shard, step.run(shard)));
        }
        return new Outcome(changes, survey());
    }

    private void report(int shard, NodeId node, String action) {
        progress.accept("Shard " + shard + ": " + node + " " + action);
    }

    private NodeView joining(String address) throws ClusterRefusedException {
        ClusterSurvey.NodeResponse asked =
                ClusterSurvey.of(List.of(address), clients).nodes().get(0);
        return asked.view()
                .orElseThrow(() -> ClusterRefusedException.unreachable(
                        "The node at " + address + " does not answer (" + asked.trouble() + ").",
                        "A node must be running to join.",
                        "Start it with an empty data directory (./assent server --config FILE), and run the command"
                                + " again."));
    }

    private ClusterSurvey survey() {
        return ClusterSurvey.of(addresses, clients);
    }

    /**
     * Surveys the cluster once every shard has a leader. Membership checks rely on leaders, because a restarted
     * follower may have missed changes.
     */
    private ClusterSurvey surveyWithLeaders() throws ClusterRefusedException {
        return initialized(steps.requireLeaders(initialized(survey()).shards()));
    }

    private ClusterSurvey initialized(ClusterSurvey survey) throws ClusterRefusedException {
        if (survey.nodes().stream().allMatch(node -> node.view().isEmpty())) {
            throw ClusterRefusedException.unreachable(
                    "No node of the cluster answers at " + String.join(", ", addresses) + ".",
                    "The nodes are down, listen on other addresses, or are not reachable from here.",
                    "Start the nodes, or pass other client addresses with --nodes.");
        }
        if (survey.initialized().isEmpty()) {
            throw ClusterRefusedException.refused(
                    "The cluster is not initialized yet.",
                    "Only an initialized cluster has members.",
                    "Create it with ./assent cluster init.");
        }
        if (survey.clusters().size() > 1) {
            throw ClusterRefusedException.refused(
                    "The nodes belong to different clusters: " + survey.clusters() + ".",
                    "",
                    "Pass the nodes of only one cluster with --nodes.");
        }
        return survey;
    }
}
