package dev.assent.sdk.internal.transaction;

import dev.assent.protocol.deadlock.TransactionKey;
import dev.assent.protocol.deadlock.WaitReport;
import dev.assent.sdk.internal.branch.WaitReporter;
import dev.assent.sdk.internal.concurrent.CoordinatorLink;
import dev.assent.sdk.internal.context.TransactionContext;
import java.util.List;
import java.util.Optional;

/** Reports the transactions that wait for a transaction that began inside them. No database sees that wait. Thread-safe. */
public final class NestedWaits {

    private final WaitReporter<Nested> reporter;

    private record Nested(TransactionContext outer, TransactionContext inner) {}

    NestedWaits(CoordinatorLink link) {
        this.reporter = new WaitReporter<>(link, this::observe);
    }

    /** Watches a transaction that the outer one cannot commit without, until either stops working. */
    void watch(TransactionContext outer, TransactionContext inner) {
        reporter.watch(new Nested(outer, inner));
    }

    /** Answers a request of the deadlock detector. */
    public void onReportWanted(long round) {
        reporter.onReportWanted(round);
    }

    void close() {
        reporter.close();
    }

    private Optional<WaitReport> observe(long round, List<WaitReporter.Aged<Nested>> slow) {
        List<Nested> all = slow.stream().map(WaitReporter.Aged::work).toList();
        all.stream().filter(NestedWaits::isOver).forEach(reporter::forget);
        return Optional.of(WaitReport.ofNested(
                round,
                all.stream()
                        .filter(it -> !isOver(it))
                        .map(it -> new WaitReport.Nested(key(it.outer), key(it.inner)))
                        .toList()));
    }

    private static boolean isOver(Nested it) {
        return it.inner.closeReason().isPresent()
                || it.outer.closeReason().isPresent()
                || it.inner.remaining().isNegative();
    }

    private static TransactionKey key(TransactionContext context) {
        return new TransactionKey(context.xid(), context.joinToken());
    }
}
