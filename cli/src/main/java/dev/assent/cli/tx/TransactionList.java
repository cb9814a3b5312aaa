package dev.assent.cli.tx;

import dev.assent.coordinator.admin.AdminErrors;
import dev.assent.proto.v1.ListTransactionsResponse;
import dev.assent.proto.v1.TransactionView;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * The merged transaction lists of all nodes.
 *
 * @param open oldest first
 * @param unsettled completed transactions with a branch that an operator must settle, oldest first
 * @param recent completed transactions, newest first
 * @param leftOff the number of open and unsettled transactions omitted because of the limit
 * @param shards the shards whose leader answered
 * @param unanswered the nodes that did not answer, each with the reason
 */
public record TransactionList(
        List<TransactionView> open,
        List<TransactionView> unsettled,
        List<TransactionView> recent,
        long leftOff,
        long recentLeftOff,
        Set<Integer> shards,
        List<String> unanswered) {
    private static final Comparator<TransactionView> NEWEST_FIRST =
            Comparator.comparingLong(view -> view.hasTimes() ? view.getTimes().getAgeMicros() : Long.MAX_VALUE);

    static TransactionList merge(TransactionClient.Responses<ListTransactionsResponse> responses) {
        Collection<ListTransactionsResponse> answers = responses.answers().values();
        Set<Integer> shards = new TreeSet<>();
        answers.forEach(answer -> shards.addAll(answer.getShardsList()));
        List<String> unanswered = new ArrayList<>();
        responses.failures().forEach((address, e) -> unanswered.add(address + " (" + AdminErrors.text(e) + ")"));
        return new TransactionList(
                distinct(answers, ListTransactionsResponse::getTransactionsList, NEWEST_FIRST.reversed()),
                distinct(answers, ListTransactionsResponse::getUnsettledList, NEWEST_FIRST.reversed()),
                distinct(answers, ListTransactionsResponse::getRecentList, NEWEST_FIRST),
                answers.stream()
                        .mapToLong(it -> it.getLeftOff() + it.getUnsettledLeftOff())
                        .sum(),
                answers.stream()
                        .mapToLong(ListTransactionsResponse::getRecentLeftOff)
                        .sum(),
                shards,
                unanswered);
    }

    /** Returns the unsettled transactions, followed by the open ones. */
    public List<TransactionView> incomplete() {
        return Stream.concat(unsettled.stream(), open.stream()).toList();
    }

    private static List<TransactionView> distinct(
            Collection<ListTransactionsResponse> answers,
            Function<ListTransactionsResponse, List<TransactionView>> list,
            Comparator<TransactionView> order) {
        Map<String, TransactionView> byXid = new LinkedHashMap<>();
        answers.forEach(answer -> list.apply(answer).forEach(view -> byXid.putIfAbsent(view.getXid(), view)));
        return byXid.values().stream().sorted(order).toList();
    }
}
