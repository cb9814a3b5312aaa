package dev.assent.cli.console;

import dev.assent.cli.CommandFailedException;
import dev.assent.cli.tx.TransactionClient;
import dev.assent.coordinator.admin.client.AdminChannels;
import dev.assent.coordinator.admin.client.ClusterSurvey;
import dev.assent.coordinator.admin.client.ClusterSurvey.NodeResponse;
import dev.assent.proto.tls.TlsMaterial;
import dev.assent.proto.v1.GetActivityRequest;
import dev.assent.proto.v1.GetActivityResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Samples the cluster every two seconds. All browsers share the samples, and a node that hangs delays only this thread,
 * because pages query only the nodes that answered last. Thread-safe.
 */
final class ClusterWatcher implements AutoCloseable {
    static final Duration DEADLINE = Duration.ofSeconds(3);

    /** The time that the charts cover. */
    static final Duration WINDOW = Duration.ofMinutes(2);

    private static final Logger LOG = LoggerFactory.getLogger(ClusterWatcher.class);
    private static final long PERIOD_MILLIS = 2_000;
    private static final int MAX_RESOURCES = 10_000;

    /** The transactions that all nodes decided between two samples. */
    record Interval(long endNanos, double seconds, long committed, long commitMicros, Map<String, Long> aborted) {
        long abortedTotal() {
            return aborted.values().stream().mapToLong(Long::longValue).sum();
        }
    }

    /**
     * The state of the cluster.
     *
     * @param name the cluster's ID, or empty if no node has answered yet
     * @param activity the responses by node address
     * @param intervals oldest first
     * @param resources all resources seen since the console started, so that one without instances stays visible
     */
    record Sample(
            long atNanos,
            String name,
            ClusterSurvey survey,
            Map<String, GetActivityResponse> activity,
            List<Interval> intervals,
            SortedSet<String> resources,
            TransactionClient client) {}

    private final AdminChannels channels;
    private final List<String> nodes;
    private final Optional<TlsMaterial> certificate;
    private final ScheduledExecutorService thread = Executors.newSingleThreadScheduledExecutor();
    private final CompletableFuture<Void> firstSample = new CompletableFuture<>();
    private volatile Sample latest;

    ClusterWatcher(AdminChannels channels, Collection<String> nodes, Optional<TlsMaterial> certificate) {
        this.certificate = certificate;
        this.channels = channels;
        this.nodes = List.copyOf(nodes);
        this.latest = new Sample(
                0,
                "",
                new ClusterSurvey(List.of()),
                Map.of(),
                List.of(),
                new TreeSet<>(),
                new TransactionClient(channels, nodes, certificate));
    }

    void start() {
        var unused = thread.scheduleWithFixedDelay(this::update, 0, PERIOD_MILLIS, TimeUnit.MILLISECONDS);
    }

    /** Returns the latest sample. Waits for the first. */
    Sample latest() {
        firstSample.join();
        return latest;
    }

    TransactionClient client() {
        return latest().client();
    }

    private void update() {
        try {
            latest = sample(latest);
        } catch (RuntimeException e) {
            // An exception would cancel all further samples.
            LOG.warn("Could not sample the cluster, retrying", e);
        } finally {
            firstSample.complete(null);
        }
    }

    private Sample sample(Sample before) {
        ClusterSurvey survey = ClusterSurvey.of(nodes, channels::admin);
        List<String> answered = survey.nodes().stream()
                .filter(node -> node.status().isPresent())
                .map(NodeResponse::address)
                .toList();
        TransactionClient client = new TransactionClient(channels, answered.isEmpty() ? nodes : answered, certificate);
        Map<String, GetActivityResponse> activity = answered.isEmpty() ? Map.of() : activity(client);
        long nowNanos = System.nanoTime();
        List<Interval> intervals = new ArrayList<>(before.intervals());
        intervals.removeIf(old -> nowNanos - old.endNanos() > WINDOW.toNanos());
        if (!before.activity().isEmpty()) {
            intervals.add(interval(before, activity, nowNanos));
        }
        SortedSet<String> resources =
                new TreeSet<>(before.resources().size() < MAX_RESOURCES ? before.resources() : List.of());
        for (GetActivityResponse node : activity.values()) {
            node.getInstancesList().forEach(instance -> resources.addAll(instance.getResourcesList()));
            node.getResourcesList().forEach(resource -> resources.add(resource.getResource()));
        }
        String name =
                survey.clusters().stream().findFirst().map(Object::toString).orElse(before.name());
        return new Sample(nowNanos, name, survey, activity, intervals, resources, client);
    }

    private static Map<String, GetActivityResponse> activity(TransactionClient client) {
        try {
            return client.askAll(stub -> stub.getActivity(GetActivityRequest.getDefaultInstance()))
                    .answers();
        } catch (CommandFailedException e) {
            // The page's own queries report the problem.
            return Map.of();
        }
    }

    /** Subtracts the counters node by node. A node that is new or has restarted adds nothing to its first interval. */
    private static Interval interval(Sample before, Map<String, GetActivityResponse> activity, long nowNanos) {
        long committed = 0;
        long commitMicros = 0;
        Map<String, Long> aborted = new TreeMap<>();
        for (Map.Entry<String, GetActivityResponse> node : activity.entrySet()) {
            GetActivityResponse now = node.getValue();
            GetActivityResponse then = before.activity().getOrDefault(node.getKey(), now);
            committed += Math.max(0, now.getCommitted() - then.getCommitted());
            commitMicros += Math.max(0, now.getCommitMicros() - then.getCommitMicros());
            now.getAbortedMap()
                    .forEach((cause, count) ->
                            aborted.merge(cause, Math.max(0, count - then.getAbortedOrDefault(cause, 0)), Long::sum));
        }
        return new Interval(nowNanos, (nowNanos - before.atNanos()) / 1e9, committed, commitMicros, aborted);
    }

    @Override
    public void close() {
        thread.shutdownNow();
        firstSample.complete(null);
        channels.close();
    }
}
