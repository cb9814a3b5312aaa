package dev.assent.cli.admin;

import dev.assent.cli.Command;
import dev.assent.cli.ExitCode;
import dev.assent.cli.Json;
import dev.assent.cli.Table;
import dev.assent.coordinator.admin.AdminErrors;
import dev.assent.coordinator.admin.client.AdminChannels;
import dev.assent.proto.v1.AuditEntry;
import dev.assent.proto.v1.CoordinatorServiceGrpc;
import dev.assent.proto.v1.ListAuditRequest;
import io.grpc.StatusRuntimeException;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/** The {@code audit} command, which lists the actions of operators and admins. */
@picocli.CommandLine.Command(
        name = "audit",
        description = {
            "Lists who rolled back, retried, abandoned or settled transactions, and who changed members or leaders.",
            "Shows the newest actions first. Each shard keeps its last 10,000."
        },
        exitCodeListHeading = "%nExit codes:%n",
        exitCodeList = {"0:the actions were listed", "3:no node is reachable, or access is denied"},
        footerHeading = "%nExample:%n",
        footer = "  ./assent audit --limit 20 --certs certs/user/ann")
public final class AuditCommand extends Command {
    private static final Duration DEADLINE = Duration.ofSeconds(10);
    private static final int MAX_LIMIT = 1_000;

    @Mixin
    private NodeOptions targets = new NodeOptions();

    @Option(names = "--limit", paramLabel = "N", description = "The number of actions, 1 to 1000. Default: 100.")
    private int limit = 100;

    @Option(
            names = "--until",
            paramLabel = "TIME",
            description = "Omit actions after this time, such as 2030-01-31T12:00:00Z.")
    private @Nullable Instant until;

    @Override
    protected ExitCode run() {
        int count = Math.max(1, Math.min(limit, MAX_LIMIT));
        List<AuditEntry> entries = fetch(ListAuditRequest.newBuilder()
                        .setLimit(count)
                        .setUntilMillis(until == null ? 0 : Math.max(1, until.toEpochMilli()))
                        .build())
                .stream()
                .sorted(Comparator.comparingLong(AuditEntry::getAtMillis).reversed())
                .limit(count)
                .toList();
        ObjectNode json = Json.object();
        ArrayNode actions = json.putArray("actions");
        Table table = new Table("TIME", "IDENTITY", "ACTION", "TARGET", "REASON");
        for (AuditEntry entry : entries) {
            String time = Instant.ofEpochMilli(entry.getAtMillis()).toString();
            table.row(time, entry.getIdentity(), entry.getAction(), entry.getTarget(), entry.getReason());
            actions.addObject()
                    .put("time", time)
                    .put("identity", entry.getIdentity())
                    .put("action", entry.getAction())
                    .put("target", entry.getTarget())
                    .put("reason", entry.getReason());
        }
        print(json, entries.isEmpty() ? "The audit log is empty." : table.text(terminal()));
        return ExitCode.OK;
    }

    /** Merges the entries of all nodes, because a follower may lag. */
    private Set<AuditEntry> fetch(ListAuditRequest request) {
        Set<AuditEntry> entries = new LinkedHashSet<>();
        Set<String> addresses = targets.addresses();
        Map<String, String> failures = new LinkedHashMap<>();
        try (AdminChannels channels = targets.connect(DEADLINE)) {
            for (String address : addresses) {
                try {
                    entries.addAll(CoordinatorServiceGrpc.newBlockingStub(channels.channel(address))
                            .withDeadlineAfter(DEADLINE.toMillis(), TimeUnit.MILLISECONDS)
                            .listAudit(request)
                            .getEntriesList());
                } catch (StatusRuntimeException e) {
                    failures.put(address, AdminErrors.text(e));
                }
            }
        }
        if (failures.size() == addresses.size()) {
            throw UnreachableError.explained(failures, targets.certificate());
        }
        return entries;
    }
}
