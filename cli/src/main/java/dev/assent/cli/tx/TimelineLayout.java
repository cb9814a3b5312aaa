package dev.assent.cli.tx;

import dev.assent.api.BranchId;
import dev.assent.proto.v1.TransactionEvent;
import dev.assent.proto.v1.TransactionView;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Places the events of a transaction on an axis from 0 to 1, for the text of {@code tx show} and the picture in the
 * console. Waits of more than a second are compressed, so that the milliseconds around them stay visible.
 *
 * @param lanes the coordinator, then each branch
 * @param decision the position of the decision, if there is one
 * @param gaps the compressed waits
 */
public record TimelineLayout(List<Lane> lanes, Optional<Double> decision, List<Gap> gaps) {
    private static final long GAP_MICROS = 1_000_000;
    private static final double GAP_WEIGHT = 0.6;
    private static final double MIN_WEIGHT = 0.04;

    /** The activity of a lane between two events. */
    public enum Phase {
        WORKING('#'),
        VOTING('v'),
        PREPARED('='),
        LOGGING('L'),
        FINISHING('>'),
        FAILING('!'),
        ABANDONED('?');

        final char symbol;

        Phase(char symbol) {
            this.symbol = symbol;
        }

        /** Returns the name for legends and style sheets. */
        public String label() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /** One phase of a lane, with its positions and its real duration. */
    public record Bar(Phase phase, double from, double to, long micros) {}

    /**
     * The phases of the coordinator or of one branch.
     *
     * @param cause the position at which this lane caused the abort, if it did
     * @param summary the last event and its time, or the current phase and its duration
     */
    public record Lane(String name, List<Bar> bars, Optional<Double> cause, String summary, boolean isOpen) {}

    /** A compressed wait. */
    public record Gap(double from, double to, long micros) {}

    /** Lays out a transaction. The layout has no lanes if no events are known. */
    public static TimelineLayout of(TransactionView view) {
        if (view.getTimes().getEventsCount() == 0) {
            return new TimelineLayout(List.of(), Optional.empty(), List.of());
        }
        List<TransactionEvent> events = view.getTimes().getEventsList();
        TreeSet<Long> times = new TreeSet<>(List.of(0L, view.getTimes().getDurationMicros()));
        Set<String> branches = new LinkedHashSet<>(List.of(""));
        for (TransactionEvent event : events) {
            times.add(event.getOffsetMicros());
            branches.add(event.getBranch());
        }
        List<Gap> gaps = new ArrayList<>();
        NavigableMap<Long, Double> axis = axis(List.copyOf(times), gaps);
        Optional<Double> decision = events.stream()
                .filter(TimelineLayout::isDecision)
                .findFirst()
                .map(event -> position(axis, event.getOffsetMicros()));
        List<Lane> lanes = new ArrayList<>();
        for (String branch : branches) {
            boolean isCause = view.hasCause() && view.getCause().getBranch().equals(branch);
            lanes.add(lane(branch, events, axis, isCause ? decision : Optional.empty()));
        }
        return new TimelineLayout(lanes, decision, gaps);
    }

    private static NavigableMap<Long, Double> axis(List<Long> times, List<Gap> gaps) {
        double shortMicros = 1;
        for (int i = 1; i < times.size(); i++) {
            long micros = times.get(i) - times.get(i - 1);
            shortMicros += micros > GAP_MICROS ? 0 : micros;
        }
        double[] sums = new double[times.size()];
        for (int i = 1; i < times.size(); i++) {
            long micros = times.get(i) - times.get(i - 1);
            sums[i] = sums[i - 1] + (micros > GAP_MICROS ? GAP_WEIGHT : Math.max(MIN_WEIGHT, micros / shortMicros));
        }
        double total = Math.max(MIN_WEIGHT, sums[sums.length - 1]);
        NavigableMap<Long, Double> axis = new TreeMap<>(Map.of(0L, 0.0));
        for (int i = 1; i < times.size(); i++) {
            axis.put(times.get(i), sums[i] / total);
            long micros = times.get(i) - times.get(i - 1);
            if (micros > GAP_MICROS) {
                gaps.add(new Gap(sums[i - 1] / total, sums[i] / total, micros));
            }
        }
        return axis;
    }

    private static double position(NavigableMap<Long, Double> axis, long micros) {
        return axis.getOrDefault(micros, 1.0);
    }

    private static Lane lane(
            String branch, List<TransactionEvent> events, NavigableMap<Long, Double> axis, Optional<Double> cause) {
        List<Bar> bars = new ArrayList<>();
        Phase phase = Phase.WORKING;
        long since = branch.isEmpty() ? 0 : firstTime(branch, events);
        String summary = "";
        for (TransactionEvent event : events) {
            boolean isRelevant = event.getBranch().equals(branch)
                    || isDecision(event)
                    || (event.getStep().equals("ENDED") && event.getBranch().isEmpty());
            Phase next = phase == null || !isRelevant ? phase : next(phase, event.getStep());
            if (phase != null && next != phase) {
                addBar(bars, phase, since, event.getOffsetMicros(), axis);
                since = Math.max(since, event.getOffsetMicros());
                summary = describe(event.getStep()) + " at " + TransactionFormatter.duration(event.getOffsetMicros());
                phase = next;
            }
        }
        if (phase != null) {
            addBar(bars, phase, since, axis.lastKey(), axis);
            summary = phase.label() + " for " + TransactionFormatter.duration(axis.lastKey() - since);
        }
        String name = branch.isEmpty()
                ? "coordinator"
                : BranchId.parse(branch).resource().toString();
        return new Lane(name, bars, cause, summary, phase != null);
    }

    /** Returns the time of the enlistment, or 0 if an earlier leader saw it. */
    private static long firstTime(String branch, List<TransactionEvent> events) {
        return events.stream()
                .filter(event ->
                        event.getBranch().equals(branch) && event.getStep().equals("ENLISTED"))
                .mapToLong(TransactionEvent::getOffsetMicros)
                .findFirst()
                .orElse(0);
    }

    private static void addBar(List<Bar> bars, Phase phase, long from, long to, NavigableMap<Long, Double> axis) {
        if (to > from) {
            bars.add(new Bar(phase, position(axis, from), position(axis, to), to - from));
        }
    }

    /** Returns the phase after a step, or null if the step completes the lane. */
    private static @Nullable Phase next(Phase phase, String step) {
        return switch (step) {
            case "COMMIT_REQUESTED" -> Phase.VOTING;
            case "ALL_VOTED" -> Phase.LOGGING;
            case "VOTED_YES" -> phase == Phase.WORKING ? Phase.PREPARED : phase;
            case "COMMITTED", "ABORTED" -> Phase.FINISHING;
            case "FAILED" -> Phase.FAILING;
            case "ABANDONED" -> Phase.ABANDONED;
            case "VOTED_NO", "VOTED_READ_ONLY", "HEURISTIC", "ACKNOWLEDGED", "ENDED" -> null;
            default -> phase;
        };
    }

    private static boolean isDecision(TransactionEvent event) {
        return event.getStep().equals("COMMITTED") || event.getStep().equals("ABORTED");
    }

    /** Returns the human-readable name of an event's step. */
    public static String describe(String step) {
        return switch (step) {
            case "TAKEN_OVER" -> "taken over by this leader";
            case "VOTED_YES" -> "voted YES";
            case "VOTED_NO" -> "voted NO";
            case "VOTED_READ_ONLY" -> "voted READ_ONLY";
            case "COMMITTED" -> "decided to commit";
            case "ABORTED" -> "decided to abort";
            case "FAILED" -> "failed for the first time";
            case "HEURISTIC" -> "found completed manually";
            default -> step.toLowerCase(Locale.ROOT).replace('_', ' ');
        };
    }
}
