package dev.assent.coordinator.monitor;

import dev.assent.api.ResourceName;
import dev.assent.protocol.coordinator.ShardActivity;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.MultiGauge;
import io.micrometer.core.instrument.Tags;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.function.ToDoubleFunction;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Turns samples of a shard's activity into gauges, and logs what changed between two samples. Ten thousand branches
 * that wait for one dead service cause one line. Thread-safe.
 */
final class ActivityWatcher {
    /** Participants choose the resource names, so the number of series needs a bound. */
    static final int MAX_RESOURCES = 1_000;

    /** The time after which a branch that has not acknowledged its decision is logged. */
    static final Duration OVERDUE = Duration.ofSeconds(30);

    private static final Logger LOG = LoggerFactory.getLogger(ActivityWatcher.class);
    private static final List<String> STATES =
            List.of("ACTIVE", "PREPARING", "DECIDING", "PRECOMMITTING", "COMMITTING", "ENDING", "ABORTING");

    private final int shard;
    private final MeterRegistry registry;
    private final Map<MultiGauge, ToDoubleFunction<ShardActivity.Resource>> resourceGauges;

    private volatile @Nullable ShardActivity latest;
    private volatile Map<ResourceName, ShardActivity.Resource> resources = Map.of();
    private Set<ResourceName> overdue = Set.of();
    private Set<ShardActivity.Instance> instances = Set.of();

    ActivityWatcher(int shard, MeterRegistry registry) {
        this.shard = shard;
        this.registry = registry;
        for (String state : STATES) {
            gauge(
                    "open.transactions",
                    Tags.of("state", state.toLowerCase(Locale.ROOT)),
                    activity -> activity.openByState().getOrDefault(state, 0));
        }
        gauge("capacity.ratio", Tags.empty(), ShardActivity::capacityRatio);
        gauge("unsettled.branches", Tags.empty(), ShardActivity::unsettled);
        resourceGauges = Map.of(
                resourceGauge("instances"), ShardActivity.Resource::instances,
                resourceGauge("unacknowledged.branches"), ShardActivity.Resource::unacknowledged,
                resourceGauge("unacknowledged.oldest.seconds"), resource -> resource.oldestNanos() / 1e9);
    }

    private void gauge(String name, Tags tags, ToDoubleFunction<ShardActivity> value) {
        Gauge.builder(NodeMonitor.PREFIX + name, () -> {
                    ShardActivity activity = latest;
                    return activity == null ? 0 : value.applyAsDouble(activity);
                })
                .tags(ShardMeters.tags(shard).and(tags))
                .register(registry);
    }

    private MultiGauge resourceGauge(String name) {
        return MultiGauge.builder(NodeMonitor.PREFIX + name)
                .tags(ShardMeters.tags(shard))
                .register(registry);
    }

    /** @param isLeader whether this node led the shard when the sample was taken */
    synchronized void update(ShardActivity activity, boolean isLeader) {
        latest = activity;
        resources = activity.resources().stream()
                .sorted(Comparator.comparingLong(ShardActivity.Resource::oldestNanos)
                        .reversed())
                .limit(MAX_RESOURCES)
                .collect(Collectors.toMap(ShardActivity.Resource::name, resource -> resource));
        // Rows that exist are kept and read the current sample. Replacing them would hide them from a scrape.
        resourceGauges.forEach((gauge, value) -> gauge.register(resources.keySet().stream()
                .<MultiGauge.Row<?>>map(name -> MultiGauge.Row.of(Tags.of("resource", name.value()), () -> {
                    ShardActivity.Resource resource = resources.get(name);
                    return resource == null ? 0 : value.applyAsDouble(resource);
                }))
                .toList()));
        logOverdue(isLeader);
        if (shard == 0) {
            // An instance has one stream per node, which all shards see.
            logInstances(new HashSet<>(activity.instances()));
        }
    }

    private void logOverdue(boolean isLeader) {
        Set<ResourceName> now = new HashSet<>();
        for (ShardActivity.Resource resource : resources.values()) {
            if (resource.oldestNanos() >= OVERDUE.toNanos()
                    && now.add(resource.name())
                    && !overdue.contains(resource.name())) {
                ShardActivity.Waiting oldest = resource.oldest().orElseThrow();
                LOG.error(
                        "Branches have not acknowledged their decision, {}: shard={}, resource={}, branches={},"
                                + " instances={}, xid={}, branch={}",
                        resource.instances() == 0
                                ? "start an instance of their service"
                                : "check the log and the database of their service",
                        shard,
                        resource.name(),
                        resource.unacknowledged(),
                        resource.instances(),
                        oldest.xid(),
                        oldest.branch());
            }
        }
        for (ResourceName name : overdue) {
            // A former leader does not know how the wait ends.
            if (isLeader && !now.contains(name)) {
                LOG.info("No branch is overdue anymore: shard={}, resource={}", shard, name);
            }
        }
        overdue = now;
    }

    private void logInstances(Set<ShardActivity.Instance> now) {
        for (ShardActivity.Instance instance : instances) {
            if (!now.contains(instance)) {
                LOG.info("Instance disconnected: instance={}, name={}", instance.id(), instance.name());
            }
        }
        for (ShardActivity.Instance instance : now) {
            if (!instances.contains(instance)) {
                LOG.info(
                        "Instance connected: instance={}, name={}, resources={}",
                        instance.id(),
                        instance.name(),
                        instance.resources().size() > 10 ? instance.resources().size() : instance.resources());
            }
        }
        instances = now;
    }
}
