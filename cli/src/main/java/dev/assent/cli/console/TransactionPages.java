package dev.assent.cli.console;

import static dev.assent.cli.console.Model.percent;

import dev.assent.cli.CommandFailedException;
import dev.assent.cli.ExitCode;
import dev.assent.cli.tx.FilterOptions;
import dev.assent.cli.tx.TimelineLayout;
import dev.assent.cli.tx.TransactionFormatter;
import dev.assent.cli.tx.TransactionList;
import dev.assent.cli.tx.TxAction;
import dev.assent.proto.v1.BranchView;
import dev.assent.proto.v1.TransactionView;
import dev.assent.protocol.coordinator.TransactionFilter;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/** Builds the list of transactions and the page of one transaction. */
final class TransactionPages {
    private static final int ROWS = 50;

    private final ClusterWatcher cluster;

    TransactionPages(ClusterWatcher cluster) {
        this.cluster = cluster;
    }

    Model list(Map<String, String> query) {
        FilterOptions filter = FilterOptions.of(query);
        Map<String, String> values = filter.values();
        boolean isRecent = query.containsKey("recent") || filter.impliesRecent();
        boolean isStuck = !isRecent && TransactionFilter.STUCK.equals(values.get("state"));
        Model page = Model.page("transactions", "Transactions")
                .with("live", true)
                .with("isRecent", isRecent)
                .with(
                        "tabs",
                        List.of(
                                tab("Open", "", !isRecent && !isStuck),
                                tab("Needs attention", "?state=STUCK", isStuck),
                                tab("Completed", "?recent=1", isRecent)))
                .with("states", options(TransactionFilter.STATES, values.getOrDefault("state", "")))
                .with("causes", options(FilterOptions.CAUSES, values.getOrDefault("cause", "")))
                .with("knownResources", cluster.latest().resources())
                .with("filter", values)
                .with("isFiltered", values.size() > (isStuck ? 1 : 0))
                .with("isStuck", isStuck);
        TransactionList list;
        try {
            list = cluster.client()
                    .list(filter.request().setLimit(ROWS).setRecent(isRecent).build());
        } catch (CommandFailedException e) {
            if (e.exitCode() != ExitCode.USAGE) {
                throw e;
            }
            return page.with("invalid", e.problem().oneLine());
        }
        List<TransactionView> views = isRecent ? list.recent() : list.incomplete();
        long total = views.size() + (isRecent ? list.recentLeftOff() : list.leftOff());
        int shards = cluster.latest().survey().shards();
        return page.with(
                        "rows",
                        views.stream().limit(ROWS).map(TransactionPages::row).toList())
                .with("total", total == 0 ? "" : Model.count(total, "transaction"))
                .with("shown", total > ROWS ? "showing the " + (isRecent ? "newest " : "oldest ") + ROWS : "")
                .with("partial", list.shards().size() < shards && !isRecent)
                .with(
                        "actions",
                        isRecent || values.isEmpty()
                                ? List.of()
                                : Arrays.stream(TxAction.values())
                                        .filter(action -> views.stream()
                                                .anyMatch(view ->
                                                        !action.targets(view).isEmpty()))
                                        .map(action -> button(action, action.label() + " all…", values))
                                        .toList());
    }

    private static Model tab(String label, String query, boolean isCurrent) {
        return Model.of("label", label).with("href", "./transactions" + query).with("current", isCurrent);
    }

    private static List<Model> options(List<String> names, String chosen) {
        return names.stream()
                .map(name -> Model.of("name", name).with("selected", name.equalsIgnoreCase(chosen)))
                .toList();
    }

    private static Model button(TxAction action, String label, Map<String, String> target) {
        Map<String, String> query = new LinkedHashMap<>(Map.of("do", action.command()));
        query.putAll(target);
        return Model.of("label", label).with("name", action.command()).with("href", Model.link("/action", query));
    }

    static Model row(TransactionView view) {
        return Model.of("xid", view.getXid())
                .with("href", Model.link("/transaction", Map.of("xid", view.getXid())))
                .with("state", view.getState().toLowerCase(Locale.ROOT))
                .with("tone", tone(view))
                .with("owner", TransactionFormatter.owner(view))
                .with("age", TransactionFormatter.age(view))
                .with("resources", TransactionFormatter.resources(view))
                .with("explanation", view.getExplanation())
                .with("advice", view.getAdvice());
    }

    private static String tone(TransactionView view) {
        if (view.getStuck()) {
            return "warn";
        }
        return switch (view.getState()) {
            case "COMMITTED", "ENDING" -> "good";
            case "ABORTING", "ABORTED" -> "bad";
            case "EXPIRED", "UNKNOWN" -> "plain";
            default -> "busy";
        };
    }

    Model one(String xid) {
        TransactionView view = cluster.client().view(xid);
        List<Model> actions = new ArrayList<>();
        for (TxAction action : TxAction.values()) {
            for (TxAction.Target target : action.targets(view)) {
                String branch = target.branch().getBranch();
                String label = action.label() + (branch.isEmpty() ? "" : " " + resource(branch)) + "…";
                actions.add(button(action, label, Map.of("xid", xid, "branch", branch, "version", view.getVersion())));
            }
        }
        boolean isComplete =
                view.getTimes().getDurationMicros() < view.getTimes().getAgeMicros();
        Model page = row(view);
        page.putAll(Model.page("transaction", xid));
        return page.with("live", true)
                .with("hasTimes", view.hasTimes())
                .with(
                        "duration",
                        isComplete
                                ? TransactionFormatter.duration(view.getTimes().getDurationMicros())
                                : "")
                .with(
                        "remaining",
                        view.getRemainingMillis() <= 0
                                ? ""
                                : TransactionFormatter.duration(view.getRemainingMillis() * 1_000L))
                .with("cause", view.hasCause() ? view.getCause().getKind().name() : "")
                .with("actions", actions)
                .with(
                        "branches",
                        view.getBranchesList().stream()
                                .map(TransactionPages::branch)
                                .toList())
                .with("timeline", view.getTimes().getEventsCount() == 0 ? false : timeline(view));
    }

    private static String resource(String branch) {
        return branch.substring(0, Math.max(0, branch.indexOf('.')));
    }

    private static Model branch(BranchView branch) {
        String tone = switch (branch.getState()) {
            case "ACKNOWLEDGED" -> "good";
            case "NO", "HEURISTIC_COMMITTED", "HEURISTIC_ROLLED_BACK" -> "bad";
            case "UNACKNOWLEDGED", "ABANDONED" -> "warn";
            default -> "plain";
        };
        String state = switch (branch.getState()) {
            case "YES", "NO", "READ_ONLY" -> "voted " + branch.getState();
            default -> branch.getState().toLowerCase(Locale.ROOT).replace('_', ' ');
        };
        return Model.of("id", branch.getBranch())
                .with("state", state)
                .with("tone", tone)
                .with("note", branch.getNote());
    }

    private static Model timeline(TransactionView view) {
        TimelineLayout layout = TimelineLayout.of(view);
        return Model.of(
                        "lanes",
                        layout.lanes().stream()
                                .map(lane -> lane(lane).with("isLate", view.getStuck() && lane.isOpen()))
                                .toList())
                .with("decision", layout.decision().map(Model::percent).orElse(""))
                .with(
                        "hasCross",
                        layout.lanes().stream().anyMatch(lane -> lane.cause().isPresent()))
                .with(
                        "gaps",
                        layout.gaps().stream()
                                .map(gap -> span(gap.from(), gap.to(), gap.micros())
                                        .with("middle", percent((gap.from() + gap.to()) / 2)))
                                .toList())
                .with(
                        "phases",
                        layout.lanes().stream()
                                .flatMap(lane -> lane.bars().stream())
                                .map(TimelineLayout.Bar::phase)
                                .distinct()
                                .sorted()
                                .map(TimelineLayout.Phase::label)
                                .toList())
                .with(
                        "events",
                        view.getTimes().getEventsList().stream()
                                .map(event -> Model.of("time", TransactionFormatter.duration(event.getOffsetMicros()))
                                        .with(
                                                "who",
                                                event.getBranch().isEmpty()
                                                        ? "coordinator"
                                                        : resource(event.getBranch()))
                                        .with("what", TimelineLayout.describe(event.getStep())))
                                .toList());
    }

    private static Model lane(TimelineLayout.Lane lane) {
        return Model.of("name", lane.name())
                .with("summary", lane.summary())
                .with("cross", lane.cause().map(Model::percent).orElse(""))
                .with(
                        "bars",
                        lane.bars().stream()
                                .map(bar -> span(bar.from(), bar.to(), bar.micros())
                                        .with("phase", bar.phase().label()))
                                .toList());
    }

    private static Model span(double from, double to, long micros) {
        return Model.of("x", percent(from))
                .with("width", percent(to - from))
                .with("length", TransactionFormatter.duration(micros));
    }
}
