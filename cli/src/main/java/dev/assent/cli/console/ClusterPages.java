package dev.assent.cli.console;

import static dev.assent.cli.console.Model.count;
import static dev.assent.cli.console.Model.number;

import dev.assent.cli.CommandFailedException;
import dev.assent.cli.console.ClusterWatcher.Interval;
import dev.assent.cli.console.ClusterWatcher.Sample;
import dev.assent.cli.tx.TransactionFormatter;
import dev.assent.cli.tx.TransactionList;
import dev.assent.cli.tx.TxAction;
import dev.assent.coordinator.admin.NodeStatus;
import dev.assent.coordinator.admin.ShardMember;
import dev.assent.coordinator.admin.client.ClusterSurvey;
import dev.assent.coordinator.admin.client.ClusterSurvey.NodeResponse;
import dev.assent.proto.v1.AuditEntry;
import dev.assent.proto.v1.GetActivityRequest;
import dev.assent.proto.v1.GetActivityResponse;
import dev.assent.proto.v1.InstanceActivity;
import dev.assent.proto.v1.ListAuditRequest;
import dev.assent.proto.v1.ListTransactionsRequest;
import dev.assent.proto.v1.ResourceActivity;
import dev.assent.protocol.coordinator.NodeId;
import dev.assent.protocol.coordinator.TransactionFilter;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Builds the pages about the whole cluster: Overview, Services and Audit. */
final class ClusterPages {
    private static final int MAX_ATTENTION = 5;
    private static final int AUDIT_ROWS = 200;
    private static final DateTimeFormatter TIME =
            DateTimeFormatter.ofPattern("uuuu-MM-dd HH:mm:ss", Locale.ROOT).withZone(ZoneOffset.UTC);

    /** The number of intervals over which the current rates are averaged. */
    private static final int CURRENT_INTERVALS = 3;

    private static final long LATE_MILLIS = 5_000;

    private final ClusterWatcher cluster;

    ClusterPages(ClusterWatcher cluster) {
        this.cluster = cluster;
    }

    Model overview() {
        Sample sample = cluster.latest();
        List<Model> problems = clusterProblems(sample.survey());
        Model page = Model.page("overview", "Overview").with("live", true);
        long stuck = 0;
        try {
            TransactionList list = sample.client()
                    .list(ListTransactionsRequest.newBuilder()
                            .setState(TransactionFilter.STUCK)
                            .setLimit(MAX_ATTENTION)
                            .build());
            stuck = list.incomplete().size() + list.leftOff();
            page.with(
                    "rows",
                    list.incomplete().stream()
                            .limit(MAX_ATTENTION)
                            .map(TransactionPages::row)
                            .toList());
        } catch (CommandFailedException e) {
            if (sample.survey().initialized().isEmpty()) {
                throw e;
            } else if (problems.isEmpty()) {
                problems.add(problem(e.problem().what(), e.problem().remedy()));
            }
        }
        return tiles(page, sample)
                .with("problems", problems)
                .with(
                        "stuck",
                        stuck == 0
                                ? ""
                                : count(stuck, "transaction") + (stuck == 1 ? " needs" : " need") + " attention")
                .with("isHealthy", problems.isEmpty() && stuck == 0)
                .with(
                        "tolerance",
                        "The cluster tolerates the failure of "
                                + count(Math.max(0, sample.survey().spareNodes()), "node") + ".")
                .with("charts", charts(sample))
                .with("causes", causes(sample))
                .with(
                        "nodes",
                        sample.survey().nodes().stream()
                                .map(node -> node(node, sample.survey()))
                                .toList());
    }

    private static List<Model> clusterProblems(ClusterSurvey survey) {
        List<Model> problems = new ArrayList<>();
        String leaderless = IntStream.range(0, survey.shards())
                .filter(shard -> survey.leader(shard).isEmpty())
                .mapToObj(Integer::toString)
                .collect(Collectors.joining(", "));
        if (!leaderless.isEmpty()) {
            problems.add(problem(
                    "Shard " + leaderless + " has no leader, so its transactions cannot commit.",
                    "An election takes a few seconds. If this lasts, start nodes until a majority is running."));
        }
        for (NodeResponse node : survey.nodes()) {
            if (node.view().isEmpty()) {
                problems.add(problem(
                        "Node " + name(node, survey) + " does not answer.",
                        "Start it, or check the network to " + node.address() + ". Last error: " + node.trouble()));
            }
            node.status()
                    .flatMap(status -> stall(status, survey))
                    .ifPresent(stall -> problems.add(problem(
                            "Node " + name(node, survey) + " is stalled: " + stall + ".",
                            "Check its disk and network, then restart or replace it. Do not stop"
                                    + " another node until it has recovered.")));
        }
        return problems;
    }

    private static Model problem(String what, String remedy) {
        return Model.of("what", what).with("remedy", remedy);
    }

    private static Optional<String> stall(NodeStatus node, ClusterSurvey survey) {
        return node.shards().stream()
                .map(shard -> shard.health().stalledWrite())
                .filter(write -> !write.isEmpty())
                .findFirst()
                .map(write -> write + " has not finished")
                .or(() -> node.shards().stream()
                        .filter(shard -> survey.stalledMembers(shard.shard()).contains(node.id()))
                        .findFirst()
                        .map(shard -> "the leader of shard " + shard.shard() + " cannot replicate to it"));
    }

    private static String name(NodeResponse node, ClusterSurvey survey) {
        return node.id()
                .or(() -> survey.replicas().stream()
                        .filter(member -> member.clientAddress().equals(node.address()))
                        .map(ShardMember::id)
                        .findFirst())
                .map(NodeId::value)
                .orElse(node.address());
    }

    private static Model node(NodeResponse node, ClusterSurvey survey) {
        Model row = Model.of("name", name(node, survey)).with("address", node.address());
        if (node.status().isEmpty()) {
            return row.with("state", node.view().isEmpty() ? "no answer" : "not initialized")
                    .with("tone", "bad");
        }
        NodeStatus status = node.status().get();
        long led = status.shards().stream()
                .filter(shard -> shard.leadership().isReady())
                .count();
        long lag = status.shards().stream()
                .mapToLong(own -> survey.initialized().stream()
                                .flatMap(other -> other.shards().stream())
                                .filter(other -> other.shard() == own.shard())
                                .mapToLong(other -> other.progress().appliedIndex())
                                .max()
                                .orElse(0)
                        - own.progress().appliedIndex())
                .sum();
        boolean isStalled = stall(status, survey).isPresent();
        String role = led == 0 ? "follower" : survey.shards() == 1 ? "leader" : "leads " + count(led, "shard");
        return row.with("state", isStalled ? "stalled" : role)
                .with("tone", isStalled ? "bad" : led > 0 ? "good" : "plain")
                .with("lag", number(lag))
                .with("version", status.software());
    }

    private static Model tiles(Model page, Sample sample) {
        List<Interval> all = sample.intervals();
        List<Interval> current = all.subList(Math.max(0, all.size() - CURRENT_INTERVALS), all.size());
        double seconds = current.stream().mapToDouble(Interval::seconds).sum();
        long committed = sum(current, Interval::committed);
        long open = sample.activity().values().stream()
                .flatMap(node -> node.getOpenMap().values().stream())
                .mapToLong(Long::longValue)
                .sum();
        return page.with("commitRate", rate(committed, seconds))
                .with("abortRate", rate(sum(current, Interval::abortedTotal), seconds))
                .with(
                        "latency",
                        committed == 0
                                ? "–"
                                : TransactionFormatter.duration(sum(current, Interval::commitMicros) / committed))
                .with("open", number(open));
    }

    private static long sum(List<Interval> intervals, ToLongFunction<Interval> value) {
        return intervals.stream().mapToLong(value).sum();
    }

    private static String rate(long events, double seconds) {
        if (seconds == 0) {
            return "–";
        }
        double rate = events / seconds;
        return String.format(Locale.ROOT, events > 0 && rate < 10 ? "%.1f" : "%,.0f", rate);
    }

    private static List<Model> charts(Sample sample) {
        return List.of(
                Chart.of(
                        "Throughput",
                        "transactions per second",
                        sample,
                        List.of(
                                new Chart.Series("good", "committed", it -> it.committed() / it.seconds()),
                                new Chart.Series("bad", "aborted", it -> it.abortedTotal() / it.seconds()))),
                Chart.of(
                        "Commit latency",
                        "ms from request to decision",
                        sample,
                        List.of(new Chart.Series("busy", "mean", it -> it.commitMicros() / 1e3 / it.committed()))));
    }

    private static List<Model> causes(Sample sample) {
        Map<String, Long> counts = new TreeMap<>();
        sample.intervals().forEach(it -> it.aborted().forEach((cause, count) -> counts.merge(cause, count, Long::sum)));
        long most = counts.values().stream().max(Long::compare).orElse(1L);
        return counts.entrySet().stream()
                .filter(it -> it.getValue() > 0)
                .sorted(Map.Entry.<String, Long>comparingByValue().reversed())
                .map(it -> Model.of("cause", it.getKey())
                        .with("count", number(it.getValue()))
                        .with("width", Model.percent((double) it.getValue() / most))
                        .with("href", Model.link("/transactions", Map.of("cause", it.getKey()))))
                .toList();
    }

    Model services() {
        Sample sample = cluster.latest();
        Map<String, GetActivityResponse> activity = sample.activity().isEmpty()
                ? sample.client()
                        .askAll(stub -> stub.getActivity(GetActivityRequest.getDefaultInstance()))
                        .answers()
                : sample.activity();
        Map<String, List<InstanceActivity>> streams = activity.values().stream()
                .flatMap(node -> node.getInstancesList().stream())
                .collect(Collectors.groupingBy(InstanceActivity::getInstance));
        List<InstanceActivity> instances = streams.values().stream()
                .map(same -> same.get(0))
                .sorted(Comparator.comparing(InstanceActivity::getName).thenComparing(InstanceActivity::getInstance))
                .toList();
        List<ResourceActivity> waiting = activity.values().stream()
                .flatMap(node -> node.getResourcesList().stream())
                .toList();
        return Model.page("services", "Services")
                .with("live", true)
                .with(
                        "resources",
                        sample.resources().stream()
                                .map(name -> resource(name, instances, waiting))
                                .sorted(Comparator.comparing(row -> "good".equals(row.get("tone"))))
                                .toList())
                .with(
                        "instances",
                        instances.stream()
                                .map(it -> Model.of("name", it.getName())
                                        .with("id", it.getInstance())
                                        .with("identity", it.getIdentity())
                                        .with("version", it.getSoftware())
                                        .with("serves", String.join(", ", it.getResourcesList()))
                                        .with(
                                                "streams",
                                                streams.getOrDefault(it.getInstance(), List.of())
                                                                .size() + " of " + activity.size()))
                                .toList());
    }

    private static Model resource(String name, List<InstanceActivity> instances, List<ResourceActivity> waiting) {
        long servers = instances.stream()
                .filter(it -> it.getResourcesList().contains(name))
                .count();
        List<ResourceActivity> own =
                waiting.stream().filter(it -> it.getResource().equals(name)).toList();
        long oldestMillis =
                own.stream().mapToLong(ResourceActivity::getOldestMillis).max().orElse(0);
        boolean isLate = oldestMillis >= LATE_MILLIS;
        return Model.of("name", name)
                .with("href", Model.link("/transactions", Map.of("resource", name)))
                .with("state", servers == 0 ? "no instance" : isLate ? "not acknowledging" : "connected")
                .with("tone", own.isEmpty() && servers == 0 ? "warn" : servers == 0 || isLate ? "bad" : "good")
                .with("servers", number(servers))
                .with(
                        "waiting",
                        number(own.stream()
                                .mapToLong(ResourceActivity::getUnacknowledged)
                                .sum()))
                .with("oldest", own.isEmpty() ? "–" : TransactionFormatter.duration(oldestMillis * 1_000));
    }

    Model audit() {
        ListAuditRequest request =
                ListAuditRequest.newBuilder().setLimit(AUDIT_ROWS).build();
        // A follower may lag, so merge the entries of all nodes.
        List<Model> entries = cluster.client().askAll(stub -> stub.listAudit(request)).answers().values().stream()
                .flatMap(answer -> answer.getEntriesList().stream())
                .distinct()
                .sorted(Comparator.comparingLong(AuditEntry::getAtMillis).reversed())
                .limit(AUDIT_ROWS)
                .map(ClusterPages::auditRow)
                .toList();
        return Model.page("audit", "Audit")
                .with("live", true)
                .with("entries", entries)
                .with(
                        "shown",
                        entries.size() < AUDIT_ROWS
                                ? "newest first"
                                : "the newest " + AUDIT_ROWS + "; ./assent audit shows more");
    }

    private static Model auditRow(AuditEntry entry) {
        boolean isOnTransaction = Arrays.stream(TxAction.values())
                .anyMatch(action -> action.command().equals(entry.getAction()));
        String[] target = entry.getTarget().split(" ", isOnTransaction ? 2 : 1);
        return Model.of("time", TIME.format(Instant.ofEpochMilli(entry.getAtMillis())))
                .with("action", entry.getAction())
                .with("target", target[0])
                .with("branch", target.length > 1 ? target[1] : "")
                .with("href", isOnTransaction ? Model.link("/transaction", Map.of("xid", target[0])) : "")
                .with("reason", entry.getReason())
                .with("identity", entry.getIdentity());
    }
}
