package dev.assent.samples.demo;

import dev.assent.samples.demo.PurchaseOutcome.Verdict;
import dev.assent.samples.shop.PurchaseProtocol;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * The summary of a demo run.
 *
 * @param committed the number of purchases reported as COMMITTED
 * @param committedBy the number of committed purchases by protocol
 * @param aborted the number of purchases reported as ABORTED or never begun
 * @param unknown the number of purchases whose outcome is unknown even after a later query
 * @param queriedAgain the number of purchases whose outcome was unknown at first
 * @param faults the injected faults, in order
 * @param auditDifferences the number of mismatches between the databases and the reported outcomes
 * @param inDoubtLeft the number of prepared branches and holds that remain in the databases
 * @param latencyMillis the latency of committed purchases
 * @param seconds the duration of the run
 */
public record DemoResult(
        int committed,
        Map<PurchaseProtocol, Integer> committedBy,
        int aborted,
        int unknown,
        int queriedAgain,
        List<String> faults,
        int auditDifferences,
        int inDoubtLeft,
        Latency latencyMillis,
        double seconds) {

    /** Percentiles in milliseconds. */
    public record Latency(double p50, double p99) {}

    static DemoResult of(
            ProtocolMix protocols,
            List<PurchaseOutcome> outcomes,
            int queriedAgain,
            List<String> faults,
            Audit audit,
            double seconds) {
        return new DemoResult(
                count(outcomes, Verdict.COMMITTED),
                committedBy(protocols, outcomes),
                count(outcomes, Verdict.ABORTED),
                count(outcomes, Verdict.UNKNOWN),
                queriedAgain,
                List.copyOf(faults),
                audit.differences().size(),
                audit.inDoubt(),
                latency(outcomes),
                Math.round(seconds * 10) / 10.0);
    }

    public boolean passed() {
        return auditDifferences == 0 && inDoubtLeft == 0;
    }

    private static Map<PurchaseProtocol, Integer> committedBy(ProtocolMix protocols, List<PurchaseOutcome> outcomes) {
        Map<PurchaseProtocol, Integer> committed = new EnumMap<>(PurchaseProtocol.class);
        protocols.used().forEach(protocol -> committed.put(protocol, 0));
        outcomes.stream()
                .filter(one -> one.verdict() == Verdict.COMMITTED)
                .forEach(one -> committed.merge(one.purchase().protocol(), 1, Integer::sum));
        return committed;
    }

    static int count(List<PurchaseOutcome> outcomes, Verdict verdict) {
        return (int) outcomes.stream().filter(t -> t.verdict() == verdict).count();
    }

    /** Counts the purchases that did not commit, by reason. */
    static Map<String, Integer> reasons(List<PurchaseOutcome> outcomes) {
        Map<String, Integer> reasons = new TreeMap<>();
        for (PurchaseOutcome one : outcomes) {
            if (one.verdict() != Verdict.COMMITTED) {
                reasons.merge(withoutNumbers(one.reason()), 1, Integer::sum);
            }
        }
        return reasons;
    }

    private static String withoutNumbers(String why) {
        String text = why.replaceAll("[a-z0-9-]+\\.\\d+\\.\\d+\\.\\d+", "…").replaceAll("\\d+", "#");
        return text.length() > 90 ? text.substring(0, 89) + "…" : text;
    }

    private static Latency latency(List<PurchaseOutcome> outcomes) {
        long[] nanos = outcomes.stream()
                .filter(t -> t.verdict() == Verdict.COMMITTED)
                .mapToLong(PurchaseOutcome::nanos)
                .sorted()
                .toArray();
        return new Latency(percentile(nanos, 0.50), percentile(nanos, 0.99));
    }

    private static double percentile(long[] sorted, double share) {
        if (sorted.length == 0) {
            return 0;
        }
        int index = (int) Math.min(sorted.length - 1, Math.floor(share * sorted.length));
        return Math.round(sorted[index] / 100_000.0) / 10.0;
    }
}
