package dev.assent.protocol.coordinator;

import dev.assent.api.ResourceName;
import dev.assent.api.TransactionId;
import dev.assent.protocol.coordinator.TransactionListing.Page;
import dev.assent.protocol.coordinator.TransactionListing.Window;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/**
 * Answers the queries that read all transactions of a shard. They run on the shard's thread, so each makes one pass and
 * builds views only for the rows that it returns.
 */
final class ShardInspector {
    private ShardInspector() {}

    static Page open(TransactionFilter filter, Window window, LeaderState leader, TransactionStepContext context) {
        List<TransactionTable.Entry> matches = new ArrayList<>();
        for (TransactionTable.Entry entry : leader.transactions().entries()) {
            Timeline timeline = entry.timeline();
            if (timeline == null || filter.matches(timeline, context.nowNanos())) {
                matches.add(entry);
            }
        }
        return page(matches, window, entry -> TransactionViewFactory.of(entry, false, context));
    }

    static Page unsettled(TransactionFilter filter, Window window, LeaderState leader, TransactionStepContext context) {
        List<TransactionId> matches = context.state().withHeuristics().stream()
                .filter(xid -> leader.transactions().find(xid) == null)
                .filter(xid -> filter.matchesUnsettled(xid, context.history().findNotable(xid), context, leader))
                .toList();
        return page(
                matches,
                window,
                xid -> TransactionViewFactory.ofLoggedStatus(
                        xid, context.history().findNotable(xid), false, leader, context));
    }

    static Page recent(TransactionFilter filter, Window window, TransactionHistory history, long nowNanos) {
        if (!window.includesRecent()) {
            return Page.EMPTY;
        }
        List<Timeline> matches = history.all();
        matches.removeIf(timeline -> !filter.matches(timeline, nowNanos));
        matches.sort(Comparator.comparingLong(Timeline::startNanos).reversed());
        return page(
                matches,
                window,
                timeline -> TransactionViewFactory.of(timeline, filter.xid().isPresent(), nowNanos));
    }

    private static <T> Page page(List<T> matches, Window window, Function<T, TransactionView> toView) {
        int from = Math.min(window.skip(), matches.size());
        int to = Math.min(from + window.limit(), matches.size());
        return new Page(matches.subList(from, to).stream().map(toView).toList(), matches.size() - to);
    }

    /** The unacknowledged branches of one resource. */
    private static final class Waiting {
        int count;
        long oldestNanos;
        Optional<ShardActivity.Waiting> oldest = Optional.empty();
    }

    static ShardActivity activity(Optional<LeaderState> leader, TransactionStepContext context) {
        List<ShardActivity.Instance> instances = context.instances().connected();
        Map<ResourceName, Waiting> waiting = new LinkedHashMap<>();
        instances.forEach(it -> it.resources().forEach(resource -> waiting.put(resource, new Waiting())));
        Map<String, int[]> counts = new LinkedHashMap<>();
        int unsettled = leader.isPresent() ? context.state().heuristicsCount() : 0;
        for (TransactionTable.Entry entry :
                leader.map(it -> it.transactions().entries()).orElse(List.of())) {
            counts.computeIfAbsent(entry.transaction().state(), state -> new int[1])[0]++;
            for (PhaseTwoBranch branch : phaseTwoBranches(entry.transaction())) {
                if (branch.isAwaited()) {
                    Waiting resource = waiting.computeIfAbsent(branch.id().resource(), name -> new Waiting());
                    Timeline timeline = entry.timeline();
                    long waitedNanos = timeline == null ? 0 : context.nowNanos() - timeline.decidedNanos();
                    if (resource.count++ == 0 || waitedNanos > resource.oldestNanos) {
                        resource.oldestNanos = waitedNanos;
                        resource.oldest = Optional.of(
                                new ShardActivity.Waiting(entry.transaction().xid(), branch.id()));
                    }
                } else if (!branch.isAcknowledged()) {
                    unsettled++;
                }
            }
        }
        Map<String, Integer> byState = new LinkedHashMap<>();
        counts.forEach((state, count) -> byState.put(state, count[0]));
        List<ShardActivity.Resource> resources = new ArrayList<>();
        waiting.forEach((name, it) -> resources.add(new ShardActivity.Resource(
                name, context.instances().serversOf(name).size(), it.count, it.oldestNanos, it.oldest)));
        return new ShardActivity(
                byState,
                unsettled,
                leader.map(LeaderState::capacityRatio).orElse(0.0),
                resources,
                instances,
                context.history().outcomes());
    }

    static List<PhaseTwoBranch> phaseTwoBranches(Transaction tx) {
        if (tx instanceof Transaction.Committing committing) {
            return committing.branches();
        } else if (tx instanceof Transaction.Aborting aborting) {
            return aborting.branches();
        }
        return tx instanceof ThreePhaseTransaction.LoggedAborting logged
                ? logged.aborting().branches()
                : List.of();
    }
}
