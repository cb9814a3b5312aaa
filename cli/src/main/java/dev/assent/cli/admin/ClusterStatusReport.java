package dev.assent.cli.admin;

import dev.assent.cli.Json;
import dev.assent.cli.Table;
import dev.assent.cli.Terminal;
import dev.assent.coordinator.admin.NodeStatus;
import dev.assent.coordinator.admin.ShardMember;
import dev.assent.coordinator.admin.ShardStatus;
import dev.assent.coordinator.admin.client.ClusterSurvey;
import dev.assent.coordinator.admin.client.ClusterSurvey.NodeResponse;
import dev.assent.coordinator.util.Sizes;
import dev.assent.protocol.coordinator.NodeId;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/** Formats the status of a cluster as text and as JSON. */
final class ClusterStatusReport {
    private final ClusterSurvey survey;
    private final int shards;
    private final boolean isInsecure;

    /** @param isInsecure whether the nodes responded without TLS */
    ClusterStatusReport(ClusterSurvey survey, boolean isInsecure) {
        this.isInsecure = isInsecure;
        this.survey = survey;
        this.shards = survey.shards();
    }

    /** A replica of a shard. The status is empty if the node did not respond. */
    private record Replica(String node, Optional<ShardStatus> status, boolean isMember) {}

    /** Returns whether every shard has a ready leader. */
    boolean isServing() {
        for (int shard = 0; shard < shards; shard++) {
            if (survey.leader(shard).isEmpty()) {
                return false;
            }
        }
        return shards > 0;
    }

    String text(Terminal terminal) {
        StringBuilder text = new StringBuilder();
        initialized()
                .ifPresent(status -> text.append("Cluster ")
                        .append(status.identity().id())
                        .append(status.development() ? " (development)" : "")
                        .append(isInsecure && !status.development() ? " (insecure: no TLS)" : "")
                        .append("\n\n"));
        text.append(nodeTable().text(terminal));
        List<NodeId> mixed = survey.developmentBesideProduction();
        if (!mixed.isEmpty()) {
            text.append("\n")
                    .append(terminal.styled(
                            Terminal.Style.BAD,
                            "Only " + mixed
                                    + " have `development: true`, so the cluster's behavior depends on which"
                                    + " node is the leader. Use the same value on all nodes."));
        }
        for (NodeStatus status : survey.initialized()) {
            status.faults()
                    .forEach(fault -> text.append("\n")
                            .append(terminal.styled(
                                    Terminal.Style.BAD,
                                    "Node " + status.id() + " has an injected fault: " + fault.rule() + " (fault "
                                            + fault.id() + ", times triggered: " + fault.strikes() + ").")));
        }
        if (shards == 0) {
            return text.append("\n\nNot initialized yet: run ./assent cluster init.")
                    .toString();
        }
        text.append("\n\n").append(shardTable().text(terminal));
        for (int shard = 0; shard < shards; shard++) {
            if (survey.leader(shard).isEmpty()) {
                text.append("\n").append(terminal.styled(Terminal.Style.BAD, "Shard " + shard + " has no leader."));
            }
            for (Replica replica : replicas(shard)) {
                stall(shard, replica)
                        .ifPresent(stall -> text.append("\n")
                                .append(terminal.styled(
                                        Terminal.Style.BAD,
                                        "Node " + replica.node() + " is stalled: " + stall
                                                + ". Do not stop another node.")));
            }
        }
        return text.toString();
    }

    /** Describes why a replica that answers makes no progress. */
    private Optional<String> stall(int shard, Replica replica) {
        return replica.status()
                .flatMap(status -> status.health().stalledWrite().isEmpty()
                        ? survey.stalledMembers(shard).stream()
                                .filter(id -> id.value().equals(replica.node()))
                                .findAny()
                                .map(id -> "the leader of shard " + shard + " cannot replicate to it")
                        : Optional.of(status.health().stalledWrite() + " has not finished"));
    }

    private Table nodeTable() {
        Table table = new Table("NODE", "ADDRESS", "STATE", "MEMBER", "VERSION", ">FORCED WRITES");
        for (NodeResponse node : survey.nodes()) {
            table.row(
                    id(node),
                    node.address(),
                    state(node),
                    id(node).equals("-") ? "-" : isMember(id(node)) ? "yes" : "no",
                    node.status().map(NodeStatus::software).orElse("-"),
                    node.status()
                            .map(status -> Long.toString(status.counts().forcedWrites()))
                            .orElse("-"));
        }
        return table;
    }

    private Table shardTable() {
        Table table =
                new Table("SHARD", "NODE", "ROLE", ">TERM", ">COMMITTED", ">APPLIED", ">BEHIND", ">LOG", ">SNAPSHOT");
        for (int shard = 0; shard < shards; shard++) {
            for (Replica replica : replicas(shard)) {
                Optional<ShardStatus> status = replica.status();
                table.row(
                        shard,
                        replica.node(),
                        role(replica),
                        orDash(status.map(seen -> seen.leadership().term())),
                        orDash(status.map(seen -> seen.progress().commitIndex())),
                        orDash(status.map(seen -> seen.progress().appliedIndex())),
                        orDash(lag(shard, status)),
                        status.map(seen -> Sizes.rounded(seen.disk().logBytes()))
                                .orElse("-"),
                        status.map(seen -> Sizes.rounded(seen.disk().snapshotBytes()))
                                .orElse("-"));
            }
        }
        return table;
    }

    private static String orDash(Optional<Long> number) {
        return number.map(String::valueOf).orElse("-");
    }

    ObjectNode json() {
        ObjectNode object = Json.object();
        initialized()
                .ifPresent(
                        status -> object.put("cluster", status.identity().plan().name())
                                .put("incarnation", status.identity().incarnation())
                                .put("development", status.development()));
        object.put("insecure", isInsecure).put("serving", isServing());
        if (shards > 0) {
            object.put("spareNodes", survey.spareNodes());
        }
        ArrayNode list = object.putArray("nodes");
        survey.nodes().forEach(node -> putNode(list.addObject(), node));
        ArrayNode all = object.putArray("shards");
        for (int shard = 0; shard < shards; shard++) {
            ObjectNode entry = all.addObject().put("shard", shard);
            entry.put("leader", survey.leader(shard).map(NodeId::value).orElse(""));
            ArrayNode entries = entry.putArray("replicas");
            for (Replica replica : replicas(shard)) {
                putReplica(entries.addObject(), shard, replica);
            }
        }
        return object;
    }

    private void putNode(ObjectNode entry, NodeResponse node) {
        entry.put("address", node.address());
        if (!id(node).equals("-")) {
            entry.put("id", id(node)).put("member", isMember(id(node)));
        }
        entry.put("state", node.view().map(view -> view.state().name()).orElse("UNREACHABLE"));
        node.status().ifPresent(status -> {
            entry.put("software", status.software())
                    .put("forcedWrites", status.counts().forcedWrites());
            ArrayNode faults = entry.putArray("faults");
            status.faults().forEach(fault -> FaultReport.put(fault, faults.addObject()));
        });
        if (!node.trouble().isEmpty()) {
            entry.put("trouble", node.trouble());
        }
    }

    private void putReplica(ObjectNode entry, int shard, Replica replica) {
        entry.put("node", replica.node())
                .put("member", replica.isMember())
                .put("answers", replica.status().isPresent());
        stall(shard, replica).ifPresent(stall -> entry.put("stalled", stall));
        replica.status()
                .ifPresent(status -> entry.put("term", status.leadership().term())
                        .put("commitIndex", status.progress().commitIndex())
                        .put("appliedIndex", status.progress().appliedIndex())
                        .put("behind", lag(shard, replica.status()).orElse(0L))
                        .put("logBytes", status.disk().logBytes())
                        .put("snapshotBytes", status.disk().snapshotBytes())
                        .put("forcedWrites", status.disk().forcedWrites()));
    }

    private Optional<NodeStatus> initialized() {
        return survey.initialized().stream().findFirst();
    }

    /** Returns the node's ID. For an unreachable node, looks up its address in the members that other nodes report. */
    private String id(NodeResponse node) {
        return node.id()
                .map(NodeId::value)
                .or(() -> survey.replicas().stream()
                        .filter(member -> member.clientAddress().equals(node.address()))
                        .map(member -> member.id().value())
                        .findFirst())
                .orElse("-");
    }

    private boolean isMember(String id) {
        return survey.members().stream().anyMatch(member -> member.value().equals(id));
    }

    private static String state(NodeResponse node) {
        return node.view().map(view -> view.state().name()).orElse("NO ANSWER");
    }

    /** Returns the shard's members, followed by the responding nodes that are not members. */
    private List<Replica> replicas(int shard) {
        List<Replica> replicas = new ArrayList<>();
        List<NodeId> ids = survey.members(shard).stream().map(ShardMember::id).toList();
        ids.forEach(id -> replicas.add(new Replica(id.value(), status(id, shard), true)));
        survey.initialized().stream()
                .map(NodeStatus::id)
                .filter(id -> !ids.contains(id))
                .forEach(id -> replicas.add(new Replica(id.value(), status(id, shard), false)));
        return replicas;
    }

    private Optional<ShardStatus> status(NodeId id, int shard) {
        return survey.status(id).stream()
                .flatMap(node -> node.shards().stream())
                .filter(status -> status.shard() == shard)
                .findFirst();
    }

    private static String role(Replica replica) {
        if (replica.status().isEmpty()) {
            return "no answer";
        }
        ShardStatus.Leadership leadership = replica.status().get().leadership();
        if (leadership.isReady()) {
            return "leader";
        }
        boolean isSelf = leadership
                .leader()
                .map(NodeId::value)
                .filter(replica.node()::equals)
                .isPresent();
        return isSelf ? "leader, not ready" : replica.isMember() ? "follower" : "not a member";
    }

    /** Returns the number of entries by which the replica lags behind the most advanced replica. */
    private Optional<Long> lag(int shard, Optional<ShardStatus> status) {
        long newest = survey.initialized().stream()
                .flatMap(node -> status(node.id(), shard).stream())
                .mapToLong(seen -> seen.progress().appliedIndex())
                .max()
                .orElse(0);
        return status.map(seen -> newest - seen.progress().appliedIndex());
    }
}
