package dev.assent.samples.demo;

import dev.assent.cli.Json;
import dev.assent.cli.Table;
import dev.assent.cli.Terminal;
import java.util.stream.Collectors;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/** Formats the result of a demo run as text or JSON. */
public final class DemoReport {
    private DemoReport() {}

    public static String text(Demo.Run run, Terminal terminal) {
        DemoResult result = run.result();
        Table table = new Table("metric", ">value")
                .row("databases", titles(run.plan().databases()))
                .row("mode", run.isDevelopment() ? "development" : "production, TLS")
                .row("purchases committed", result.committed());
        result.committedBy().forEach((protocol, times) -> table.row("  by " + protocol, times));
        table.row("purchases aborted", result.aborted())
                .row("outcome unknown", result.unknown())
                .row("  resolved by a later query", result.queriedAgain())
                .row("commit p50, ms", result.latencyMillis().p50())
                .row("commit p99, ms", result.latencyMillis().p99())
                .row("faults survived", result.faults().size());
        run.termination()
                .ifPresent(alone -> table.row("branches completed without a coordinator", alone.branches())
                        .row("  within seconds", alone.seconds()));
        table.row("seconds", result.seconds());
        Table reasons = new Table(">times", "reason a purchase did not commit");
        DemoResult.reasons(run.outcomes()).forEach((why, times) -> reasons.row(times, why));
        String faults = result.faults().stream().map(fault -> "  ✗ " + fault).collect(Collectors.joining("\n"));
        return table.text(terminal) + "\n\n" + faults + "\n\n"
                + (reasons.isEmpty() ? "" : reasons.text(terminal) + "\n\n") + verdict(run, terminal);
    }

    private static String titles(Databases databases) {
        return ShopProcesses.SERVICES.stream()
                .map(service -> databases.of(service).title)
                .distinct()
                .collect(Collectors.joining(", "));
    }

    private static String verdict(Demo.Run run, Terminal terminal) {
        DemoResult result = run.result();
        if (result.passed()) {
            return terminal.styled(
                    Terminal.Style.GOOD,
                    "Audit: all three databases match the outcomes that the buyers received; nothing is in doubt or"
                            + " held.");
        }
        String differences = run.audit().differences().stream()
                .limit(20)
                .map(difference -> "\n  " + difference)
                .collect(Collectors.joining());
        return terminal.styled(
                Terminal.Style.BAD,
                "Audit: " + result.auditDifferences() + " differences, " + result.inDoubtLeft()
                        + " branches in doubt or held." + differences);
    }

    public static ObjectNode json(Demo.Run run) {
        DemoResult result = run.result();
        ObjectNode json = Json.object();
        json.put("databases", run.plan().databases().toString());
        json.put("protocol", run.plan().protocols().toString());
        json.put("tls", run.plan().usesTls());
        json.put("development", run.isDevelopment());
        json.put("committed", result.committed());
        ObjectNode committedBy = json.putObject("committedBy");
        result.committedBy().forEach((protocol, times) -> committedBy.put(protocol.toString(), times));
        json.put("aborted", result.aborted());
        json.put("unknown", result.unknown());
        json.put("askedAgain", result.queriedAgain());
        ArrayNode faults = json.putArray("faults");
        result.faults().forEach(faults::add);
        run.termination()
                .ifPresent(alone -> json.putObject("endedWithoutCoordinator")
                        .put("branches", alone.branches())
                        .put("seconds", alone.seconds()));
        json.put("auditDifferences", result.auditDifferences());
        json.put("inDoubtLeft", result.inDoubtLeft());
        json.putObject("latencyMillis")
                .put("p50", result.latencyMillis().p50())
                .put("p99", result.latencyMillis().p99());
        json.put("seconds", result.seconds());
        return json;
    }
}
