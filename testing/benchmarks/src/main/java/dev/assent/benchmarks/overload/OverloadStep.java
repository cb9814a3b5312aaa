package dev.assent.benchmarks.overload;

import java.util.DoubleSummaryStatistics;
import java.util.List;
import java.util.Scanner;

/**
 * The transactions that ended during one step.
 *
 * @param refused the transactions that aborted as retryable {@code OVERLOADED}
 * @param failed the transactions that neither committed nor were refused
 * @param commitP99Millis the 99th percentile of the time to a commit, or 0 without commits
 * @param refusalP99Millis the 99th percentile of the time to a refusal, or 0 without refusals
 */
public record OverloadStep(
        int callers,
        long millis,
        long committed,
        long refused,
        long failed,
        long commitP99Millis,
        long refusalP99Millis) {
    /** Returns the commits per second. */
    public double goodput() {
        return committed * 1e3 / millis;
    }

    public double refusedPerSecond() {
        return refused * 1e3 / millis;
    }

    /** Returns the lowest goodput divided by the highest, or 0 if nothing committed. */
    public static double worstOverBest(List<OverloadStep> steps) {
        DoubleSummaryStatistics all =
                steps.stream().mapToDouble(OverloadStep::goodput).summaryStatistics();
        return all.getMax() > 0 ? all.getMin() / all.getMax() : 0;
    }

    /** Combines two measurements of this step, and keeps the higher percentiles. */
    OverloadStep plus(OverloadStep other) {
        return new OverloadStep(
                callers,
                millis + other.millis,
                committed + other.committed,
                refused + other.refused,
                failed + other.failed,
                Math.max(commitP99Millis, other.commitP99Millis),
                Math.max(refusalP99Millis, other.refusalP99Millis));
    }

    String line() {
        return callers + " " + millis + " " + committed + " " + refused + " " + failed + " " + commitP99Millis + " "
                + refusalP99Millis;
    }

    static OverloadStep parse(String line) {
        Scanner in = new Scanner(line);
        return new OverloadStep(
                in.nextInt(), in.nextLong(), in.nextLong(), in.nextLong(), in.nextLong(), in.nextLong(), in.nextLong());
    }
}
