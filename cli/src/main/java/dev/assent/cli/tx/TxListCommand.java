package dev.assent.cli.tx;

import dev.assent.cli.Command;
import dev.assent.cli.ExitCode;
import dev.assent.cli.Json;
import dev.assent.cli.Table;
import dev.assent.cli.admin.NodeOptions;
import dev.assent.coordinator.admin.client.AdminChannels;
import dev.assent.proto.v1.ListTransactionsRequest;
import dev.assent.proto.v1.TransactionView;
import java.util.List;
import java.util.stream.Stream;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/** The {@code tx list} command, which lists the transactions of all shards that have a leader. */
@picocli.CommandLine.Command(
        name = "list",
        description = {
            "Lists the transactions that are not complete, oldest first, each with what it waits for. Transactions with"
                    + " a branch that you must settle come first."
        },
        footerHeading = "%nExamples:%n",
        footer = {
            "  ./assent tx list --state STUCK",
            "  ./assent tx list --resource payments-db --older-than 1min",
            "  ./assent tx list --cause TIMEOUT --limit 20"
        })
final class TxListCommand extends Command {
    /** The width that remains for an explanation. {@code tx show} prints the full text. */
    private static final int MAX_EXPLANATION_LENGTH = 240;

    @Mixin
    private NodeOptions nodes = new NodeOptions();

    @Mixin
    private FilterOptions filter = new FilterOptions();

    @Option(
            names = "--recent",
            description = "Also list completed transactions, newest first. --cause and a final --state imply it.")
    private boolean recent;

    @Option(
            names = "--limit",
            defaultValue = "100",
            description = "Maximum number of transactions per node, 1 to 1000. Default: 100.")
    private int limit;

    @Override
    protected ExitCode run() {
        if (limit < 1 || limit > 1_000) {
            throw usageError("--limit is " + limit + ".", "Use a number from 1 to 1000.");
        }
        ListTransactionsRequest request = filter.request()
                .setLimit(limit)
                .setRecent(recent || filter.impliesRecent())
                .build();
        try (AdminChannels channels = nodes.connect(TransactionClient.DEADLINE)) {
            TransactionList list =
                    new TransactionClient(channels, nodes.addresses(), nodes.certificate()).list(request);
            print(json(list), text(list));
        }
        return ExitCode.OK;
    }

    private static ObjectNode json(TransactionList list) {
        ObjectNode object = Json.object();
        put(list.open(), object.putArray("transactions"));
        put(list.unsettled(), object.putArray("unsettled"));
        put(list.recent(), object.putArray("recent"));
        object.put("leftOff", list.leftOff() + list.recentLeftOff());
        list.shards().forEach(object.putArray("shards")::add);
        list.unanswered().forEach(object.putArray("unanswered")::add);
        return object;
    }

    private static void put(List<TransactionView> views, ArrayNode array) {
        views.forEach(view -> array.add(TransactionFormatter.json(view)));
    }

    private String text(TransactionList list) {
        Table table = new Table("XID", "STATE", "OWNER", ">AGE", "RESOURCES", "EXPLANATION");
        Stream.concat(list.incomplete().stream(), list.recent().stream()).forEach(view -> {
            String why = view.getExplanation();
            table.row(
                    view.getXid(),
                    view.getState(),
                    TransactionFormatter.owner(view),
                    TransactionFormatter.age(view),
                    TransactionFormatter.resources(view),
                    why.length() > MAX_EXPLANATION_LENGTH ? why.substring(0, MAX_EXPLANATION_LENGTH) + "…" : why);
        });
        StringBuilder text = new StringBuilder(table.isEmpty() ? "No transactions." : table.text(terminal()));
        long leftOff = list.leftOff() + list.recentLeftOff();
        if (leftOff > 0) {
            text.append("\n").append(leftOff).append(" more; add a filter or raise --limit to see them.");
        }
        text.append("\nShards that responded: ").append(list.shards());
        list.unanswered().forEach(address -> text.append("\nNo answer: ").append(address));
        return text.toString();
    }
}
