package dev.assent.cli.doctor;

import dev.assent.api.ResourceName;
import dev.assent.cli.Json;
import dev.assent.cli.Table;
import dev.assent.cli.Terminal;
import dev.assent.coordinator.util.Durations;
import dev.assent.sdk.spi.dialect.PreparedTransaction;
import dev.assent.sdk.spi.dialect.PreparedTransaction.ManualResolution;
import dev.assent.sdk.spi.dialect.StartupProblem;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/** Formats the doctor's results as text and as JSON. */
final class DoctorReport {
    private final InspectionResult examined;

    DoctorReport(InspectionResult examined) {
        this.examined = examined;
    }

    // ---- text ----

    String text(Terminal terminal) {
        List<String> parts = new ArrayList<>();
        parts.add(resources(terminal));
        examined.problems().values().stream()
                .flatMap(List::stream)
                .map(problem ->
                        styled(terminal, problem) + problem.text() + "\n  " + problem.danger() + "\n  " + problem.fix())
                .forEach(parts::add);
        examined.unreachable()
                .forEach((resource, why) ->
                        parts.add(terminal.styled(Terminal.Style.BAD, "Unreachable: ") + "the database of resource '"
                                + resource + "': " + why
                                + "\n"
                                + "  Check that the database is running, and check its URL, user and password."
                                + " Only one process can open an H2 file: stop that process, or connect"
                                + " through its server (AUTO_SERVER or tcp:)."));
        if (!examined.unreachableNodes().isEmpty()) {
            parts.add(terminal.styled(Terminal.Style.BAD, "Unreachable: ") + "no initialized node responded at "
                    + String.join(", ", examined.unreachableNodes())
                    + "\n  The outcomes of the prepared transactions are unknown. See ./assent cluster status.");
        }
        parts.add(prepared(terminal));
        examined.findings().stream()
                .filter(Finding::isOrphan)
                .map(finding -> terminal.styled(
                                Terminal.Style.STRONG, finding.transaction().name()) + "\n  " + advice(finding))
                .forEach(parts::add);
        return String.join("\n\n", parts);
    }

    private static String styled(Terminal terminal, StartupProblem problem) {
        return problem.isFatal() ? terminal.styled(Terminal.Style.BAD, "Problem: ") : "Warning: ";
    }

    private String resources(Terminal terminal) {
        Table table = new Table("RESOURCE", ">PROBLEMS", ">WARNINGS", ">PREPARED", ">ORPHANED");
        examined.problems().forEach((resource, problems) -> {
            List<Finding> here = examined.findings().stream()
                    .filter(finding -> finding.resource().equals(resource))
                    .toList();
            long refusals = problems.stream().filter(StartupProblem::isFatal).count();
            table.row(
                    resource,
                    refusals,
                    problems.size() - refusals,
                    here.size(),
                    here.stream().filter(Finding::isOrphan).count());
        });
        examined.unreachable().keySet().forEach(resource -> table.row(resource, "-", "-", "-", "-"));
        return table.text(terminal);
    }

    private String prepared(Terminal terminal) {
        String clusterNote = examined.cluster()
                .map(cluster -> "Queried cluster " + cluster + ". ")
                .orElse("");
        if (examined.findings().isEmpty()) {
            return clusterNote + (examined.problems().isEmpty() ? "No database was checked." : "Nothing is prepared.");
        }
        Table table = new Table("PREPARED IN", ">AGE", "STATUS", "NAME");
        examined.findings()
                .forEach(finding -> table.row(
                        finding.resource(),
                        finding.transaction().minAge().map(DoctorReport::age).orElse("-"),
                        finding.status().label(),
                        finding.transaction().name()));
        return clusterNote + "Prepared:\n" + table.text(terminal);
    }

    /** Formats an age, rounded down to its largest unit. */
    private static String age(Duration age) {
        if (age.toHours() > 0) {
            return Durations.format(Duration.ofHours(age.toHours()));
        }
        return Durations.format(
                age.toMinutes() > 0 ? Duration.ofMinutes(age.toMinutes()) : Duration.ofSeconds(age.toSeconds()));
    }

    private static String advice(Finding finding) {
        ManualResolution manual = finding.transaction().manualResolution();
        List<String> lines = new ArrayList<>();
        lines.add(finding.status().explanation());
        if (finding.resolution() == Finding.Resolution.DECIDE
                && finding.transaction().branch().isPresent()) {
            lines.add(howToDecide(finding.evidence().acceptedIn()));
        } else if (!finding.evidence().committedIn().isEmpty()) {
            lines.add("The transaction is committed, as recorded in the database of "
                    + names(finding.evidence().committedIn()) + ".");
        }
        switch (finding.resolution()) {
            case COMMIT -> lines.addAll(statements("", manual.commit()));
            case ROLL_BACK -> lines.addAll(statements("", manual.rollBack()));
            case DECIDE -> {
                lines.addAll(statements("to roll it back:", manual.rollBack()));
                lines.addAll(statements("to commit it:", manual.commit()));
            }
            case NONE -> {}
        }
        if (finding.resolution() != Finding.Resolution.NONE
                && finding.cleanupSql().isPresent()) {
            lines.addAll(statements(
                    "then delete its three-phase commit row:",
                    List.of(finding.cleanupSql().get())));
        }
        if (finding.resolution() != Finding.Resolution.NONE && !manual.caution().isEmpty()) {
            lines.add(manual.caution());
        }
        return String.join("\n  ", lines);
    }

    private static String howToDecide(Set<ResourceName> accepted) {
        if (accepted.isEmpty()) {
            return "Commit it if any other participant has committed, which a COMMITTED or CONFIRMED row for the"
                    + " transaction in that participant's assent_branch table shows. The checked databases have no such"
                    + " row. Otherwise roll it back, but only after you have checked the databases of all its resources.";
        }
        return "The transaction may be committed: its branch in " + names(accepted)
                + " has accepted a commit. To find out, check the databases of all its resources in one run. If its"
                + " cluster no longer exists, start the services at their previous addresses, and they complete the"
                + " transaction. Only if both fail, complete it manually, with the same outcome for all branches.";
    }

    private static String names(Set<ResourceName> resources) {
        return resources.stream().map(ResourceName::value).collect(Collectors.joining(", "));
    }

    private static List<String> statements(String heading, List<String> statements) {
        List<String> lines = new ArrayList<>();
        if (!heading.isEmpty() && !statements.isEmpty()) {
            lines.add(heading);
        }
        statements.forEach(statement -> lines.add("  " + statement + ";"));
        return lines;
    }

    // ---- JSON ----

    ObjectNode json() {
        ObjectNode object = Json.object();
        examined.cluster().ifPresent(cluster -> object.put("cluster", cluster.toString()));
        object.put("sound", examined.isHealthy()).put("complete", !examined.isIncomplete());
        ArrayNode resources = object.putArray("resources");
        examined.problems().forEach((resource, problems) -> {
            ObjectNode each =
                    resources.addObject().put("resource", resource.value()).put("reached", true);
            ArrayNode list = each.putArray("problems");
            problems.forEach(problem -> list.addObject()
                    .put("refused", problem.isFatal())
                    .put("text", problem.text())
                    .put("danger", problem.danger())
                    .put("fix", problem.fix()));
        });
        examined.unreachable()
                .forEach((resource, why) -> resources
                        .addObject()
                        .put("resource", resource.value())
                        .put("reached", false)
                        .put("why", why));
        ArrayNode prepared = object.putArray("prepared");
        examined.findings().forEach(finding -> put(prepared.addObject(), finding));
        return object;
    }

    private static void put(ObjectNode object, Finding finding) {
        PreparedTransaction transaction = finding.transaction();
        object.put("resource", finding.resource().value()).put("name", transaction.name());
        transaction
                .branch()
                .ifPresent(branch -> object.put("xid", branch.xid().toString())
                        .put("branch", branch.branch().toString()));
        transaction.minAge().ifPresent(age -> object.put("leastAgeSeconds", age.toSeconds()));
        object.put("standing", finding.status().name())
                .put("orphaned", finding.isOrphan())
                .put("ending", finding.resolution().name());
        ArrayNode committedIn = object.putArray("committedIn");
        finding.evidence().committedIn().forEach(resource -> committedIn.add(resource.value()));
        ArrayNode acceptedIn = object.putArray("acceptedIn");
        finding.evidence().acceptedIn().forEach(resource -> acceptedIn.add(resource.value()));
        ArrayNode commit = object.putArray("commit");
        transaction.manualResolution().commit().forEach(commit::add);
        ArrayNode rollBack = object.putArray("rollBack");
        transaction.manualResolution().rollBack().forEach(rollBack::add);
        finding.cleanupSql().ifPresent(statement -> object.put("remains", statement));
        object.put("caution", transaction.manualResolution().caution());
    }
}
