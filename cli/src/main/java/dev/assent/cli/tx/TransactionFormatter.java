package dev.assent.cli.tx;

import dev.assent.cli.Json;
import dev.assent.cli.Table;
import dev.assent.cli.Terminal;
import dev.assent.proto.v1.BranchView;
import dev.assent.proto.v1.TransactionEvent;
import dev.assent.proto.v1.TransactionTimes;
import dev.assent.proto.v1.TransactionView;
import java.time.Instant;
import java.util.Arrays;
import java.util.Locale;
import java.util.stream.Collectors;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/** Formats transactions as text and as JSON. */
public final class TransactionFormatter {
    private static final int TIMELINE_WIDTH = 50;

    private TransactionFormatter() {}

    static ObjectNode json(TransactionView view) {
        ObjectNode object = Json.object()
                .put("xid", view.getXid())
                .put("state", view.getState())
                .put("explanation", view.getExplanation())
                .put("advice", view.getAdvice())
                .put("stuck", view.getStuck())
                .put("version", view.getVersion());
        ArrayNode branches = object.putArray("branches");
        for (BranchView branch : view.getBranchesList()) {
            ObjectNode shown =
                    branches.addObject().put("branch", branch.getBranch()).put("state", branch.getState());
            if (!branch.getNote().isEmpty()) {
                shown.put("note", branch.getNote());
            }
        }
        if (view.getDecidedAtMillis() > 0) {
            object.put(
                    "decidedAt", Instant.ofEpochMilli(view.getDecidedAtMillis()).toString());
        } else {
            object.put("remainingMillis", Integer.toUnsignedLong(view.getRemainingMillis()));
        }
        if (view.hasCause()) {
            object.putObject("cause")
                    .put("kind", view.getCause().getKind().name())
                    .put("branch", view.getCause().getBranch())
                    .put("detail", view.getCause().getDetail());
        }
        if (view.hasTimes()) {
            putTimes(view.getTimes(), object);
        }
        return object;
    }

    private static void putTimes(TransactionTimes times, ObjectNode object) {
        object.put("owner", times.getOwner())
                .put("ageMillis", times.getAgeMicros() / 1_000)
                .put("durationMillis", times.getDurationMicros() / 1_000);
        if (times.getEventsCount() > 0) {
            ArrayNode timeline = object.putArray("timeline");
            for (TransactionEvent event : times.getEventsList()) {
                timeline.addObject()
                        .put("offsetMicros", event.getOffsetMicros())
                        .put("step", event.getStep())
                        .put("branch", event.getBranch());
            }
        }
    }

    /** Formats a duration in a unit that suits its size. */
    public static String duration(long micros) {
        long seconds = micros / 1_000_000;
        if (micros < 10_000) {
            return String.format(Locale.ROOT, "%.1f ms", micros / 1e3);
        } else if (seconds == 0) {
            return micros / 1_000 + " ms";
        } else if (seconds < 10) {
            return String.format(Locale.ROOT, "%.1f s", micros / 1e6);
        } else if (seconds < 120) {
            return seconds + " s";
        }
        return seconds < 7_200 ? seconds / 60 + " min" : seconds / 3_600 + " h";
    }

    /** Returns the time since the transaction's start, or a dash if it is unknown. */
    public static String age(TransactionView view) {
        return view.hasTimes() ? duration(view.getTimes().getAgeMicros()) : "-";
    }

    /** Returns the name of the transaction's owner, without an identity's scheme and domain, or a dash. */
    public static String owner(TransactionView view) {
        String owner = view.getTimes().getOwner();
        return owner.isEmpty() ? "-" : owner.replaceFirst("^[^/]+://[^/]+/", "");
    }

    /** Returns the distinct resources of the transaction's branches. */
    public static String resources(TransactionView view) {
        return view.getBranchesList().stream()
                .map(branch -> branch.getBranch()
                        .substring(0, Math.max(0, branch.getBranch().indexOf('.'))))
                .distinct()
                .collect(Collectors.joining(", "));
    }

    /** Returns a one-line summary. */
    static String summary(TransactionView view) {
        StringBuilder text = new StringBuilder(view.getXid() + "  " + view.getState());
        if (view.hasTimes()) {
            text.append("  started ").append(age(view)).append(" ago");
            text.append(view.getTimes().getOwner().isEmpty() ? "" : " by " + owner(view));
        }
        if (view.getDecidedAtMillis() > 0) {
            text.append("  decided ").append(Instant.ofEpochMilli(view.getDecidedAtMillis()));
        } else if (view.getRemainingMillis() != 0) {
            text.append("  ")
                    .append(duration(Integer.toUnsignedLong(view.getRemainingMillis()) * 1_000))
                    .append(" left");
        }
        return text.toString();
    }

    /** Returns all details of the transaction and the actions that an operator must take. */
    static String details(TransactionView view, Terminal terminal) {
        StringBuilder text = new StringBuilder(Terminal.printable(summary(view)))
                .append("\n")
                .append(terminal.styled(
                        view.getStuck() ? Terminal.Style.BAD : Terminal.Style.STRONG,
                        Terminal.printable(view.getExplanation())));
        if (!view.getAdvice().isEmpty()) {
            text.append("\n").append(view.getAdvice());
        }
        TimelineLayout timeline = TimelineLayout.of(view);
        if (!timeline.lanes().isEmpty()) {
            text.append("\n\n").append(timeline(timeline, terminal));
        }
        if (view.getBranchesCount() > 0) {
            boolean hasNotes = view.getBranchesList().stream()
                    .anyMatch(branch -> !branch.getNote().isEmpty());
            Table table = new Table("BRANCH", "STATE", hasNotes ? "NOTE" : "");
            view.getBranchesList()
                    .forEach(branch -> table.row(branch.getBranch(), branch.getState(), branch.getNote()));
            text.append("\n\n").append(table.text(terminal));
        }
        return text + commands(view);
    }

    /** Returns the commands that settle the transaction's branches, after a blank line, or an empty string. */
    static String commands(TransactionView view) {
        String lines = TxAction.SETTLE.targets(view).stream()
                .map(it -> "\n  ./assent tx settle " + view.getXid() + " "
                        + it.branch().getBranch() + " --reason \"…\"")
                .collect(Collectors.joining());
        return lines.isEmpty() ? "" : "\n\nAfter you have repaired the data, run:" + lines;
    }

    private static String timeline(TimelineLayout timeline, Terminal terminal) {
        Table table = new Table("TIMELINE", "", "");
        for (TimelineLayout.Lane lane : timeline.lanes()) {
            char[] row = new char[TIMELINE_WIDTH + 1];
            Arrays.fill(row, ' ');
            for (TimelineLayout.Bar bar : lane.bars()) {
                Arrays.fill(row, column(bar.from()), column(bar.to()), bar.phase().symbol);
            }
            for (TimelineLayout.Gap gap : timeline.gaps()) {
                int middle = column((gap.from() + gap.to()) / 2);
                row[middle] = row[middle] == ' ' ? ' ' : '~';
            }
            timeline.decision().ifPresent(at -> row[column(at)] = '|');
            lane.cause().ifPresent(at -> row[column(at)] = 'x');
            table.row(lane.name(), new String(row), lane.summary());
        }
        String legend = timeline.lanes().stream()
                        .flatMap(lane -> lane.bars().stream())
                        .map(TimelineLayout.Bar::phase)
                        .distinct()
                        .sorted()
                        .map(phase -> phase.symbol + " " + phase.label() + "  ")
                        .collect(Collectors.joining())
                + (timeline.decision().isPresent() ? "| decision  " : "")
                + (timeline.lanes().stream().anyMatch(lane -> lane.cause().isPresent()) ? "x first cause  " : "")
                + timeline.gaps().stream()
                        .map(gap -> "~ " + duration(gap.micros()) + " compressed  ")
                        .collect(Collectors.joining());
        return table.text(terminal) + "\n" + terminal.styled(Terminal.Style.FAINT, legend.strip());
    }

    private static int column(double position) {
        return (int) Math.round(position * TIMELINE_WIDTH);
    }
}
