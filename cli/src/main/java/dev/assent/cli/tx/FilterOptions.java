package dev.assent.cli.tx;

import dev.assent.api.AbortReason;
import dev.assent.api.ResourceName;
import dev.assent.cli.CommandFailedException;
import dev.assent.cli.ExitCode;
import dev.assent.coordinator.util.Durations;
import dev.assent.coordinator.util.Problem;
import dev.assent.proto.v1.AbortCause;
import dev.assent.proto.v1.ListTransactionsRequest;
import dev.assent.protocol.coordinator.TransactionFilter;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import picocli.CommandLine.Option;

/** The conditions that select transactions, on the command line and in the console. */
public final class FilterOptions {
    /** The names of the abort causes. */
    public static final List<String> CAUSES =
            Arrays.stream(AbortReason.values()).map(Enum::name).toList();

    @Option(
            names = "--state",
            paramLabel = "STATE",
            description =
                    "Only this state, such as ACTIVE or COMMITTING. STUCK selects what has waited 5 s for a branch"
                            + " or for the log, and what you must settle.")
    private String state = "";

    @Option(
            names = "--owner",
            paramLabel = "TEXT",
            description = "Only if the name of the service that began it contains this text.")
    private String owner = "";

    @Option(names = "--resource", paramLabel = "NAME", description = "Only with a branch in this resource.")
    private String resource = "";

    @Option(
            names = "--older-than",
            paramLabel = "DURATION",
            description = "Only if open for at least this long, such as 30s or 5min.")
    private String olderThan = "";

    @Option(names = "--cause", paramLabel = "CAUSE", description = "Only if aborted for this reason, such as TIMEOUT.")
    private String cause = "";

    /** Reads the conditions from values that are named like the options, without the dashes. */
    public static FilterOptions of(Map<String, String> values) {
        FilterOptions filter = new FilterOptions();
        filter.state = values.getOrDefault("state", "").strip();
        filter.owner = values.getOrDefault("owner", "").strip();
        filter.resource = values.getOrDefault("resource", "").strip();
        filter.olderThan = values.getOrDefault("older-than", "").strip();
        filter.cause = values.getOrDefault("cause", "").strip();
        return filter;
    }

    /** Returns the conditions that are set, in the form that {@link #of} reads. */
    public Map<String, String> values() {
        Map<String, String> values = new LinkedHashMap<>();
        values.put("state", state);
        values.put("owner", owner);
        values.put("resource", resource);
        values.put("older-than", olderThan);
        values.put("cause", cause);
        values.values().removeIf(String::isEmpty);
        return values;
    }

    String resource() {
        return resource;
    }

    /** Returns whether only completed transactions can match, or mostly those. */
    public boolean impliesRecent() {
        return !cause.isEmpty() || state.equalsIgnoreCase("COMMITTED") || state.equalsIgnoreCase("ABORTED");
    }

    /**
     * Returns a request with these conditions.
     *
     * @throws CommandFailedException if a condition is invalid
     */
    public ListTransactionsRequest.Builder request() {
        ListTransactionsRequest.Builder request = ListTransactionsRequest.newBuilder()
                .setState(oneOf("state", state, TransactionFilter.STATES))
                .setOwner(owner);
        if (!cause.isEmpty()) {
            request.setCause(AbortCause.Kind.valueOf(oneOf("cause", cause, CAUSES)));
        }
        try {
            if (!resource.isEmpty()) {
                request.setResource(new ResourceName(resource).toString());
            }
            if (!olderThan.isEmpty()) {
                request.setMinAgeMillis(
                        (int) Math.min(0xFFFF_FFFFL, Durations.parse(olderThan).toMillis()));
            }
        } catch (IllegalArgumentException | ArithmeticException e) {
            throw new CommandFailedException(
                    ExitCode.USAGE,
                    new Problem("The filter is invalid: " + e.getMessage() + ".", "", "Correct the filter."),
                    e);
        }
        return request;
    }

    private static String oneOf(String what, String value, List<String> valid) {
        String name = value.toUpperCase(Locale.ROOT);
        if (!name.isEmpty() && !valid.contains(name)) {
            throw new CommandFailedException(
                    ExitCode.USAGE,
                    new Problem(
                            "There is no " + what + " '" + value + "'.",
                            "",
                            "Use one of " + String.join(", ", valid) + "."));
        }
        return name;
    }
}
