package dev.assent.cli.console;

import dev.assent.cli.console.ClusterWatcher.Interval;
import dev.assent.cli.console.ClusterWatcher.Sample;
import java.math.BigDecimal;
import java.math.MathContext;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.ToDoubleFunction;
import java.util.stream.Collectors;

/** Draws time series as SVG paths in a box of 100 by 100, which the browser stretches. */
final class Chart {
    private Chart() {}

    /** @param value returns NaN for an interval without a value */
    record Series(String style, String label, ToDoubleFunction<Interval> value) {}

    static Model of(String heading, String unit, Sample sample, List<Series> all) {
        double top = roundUp(all.stream()
                .flatMapToDouble(series -> sample.intervals().stream().mapToDouble(series.value()))
                .filter(Double::isFinite)
                .max()
                .orElse(0));
        return Model.of("heading", heading)
                .with("unit", unit)
                .with("top", plain(top))
                .with("middle", plain(top / 2))
                .with(
                        "series",
                        all.stream().map(series -> draw(series, sample, top)).toList());
    }

    private static Model draw(Series series, Sample sample, double top) {
        StringBuilder line = new StringBuilder();
        StringBuilder area = new StringBuilder();
        List<double[]> run = new ArrayList<>();
        for (Interval interval : sample.intervals()) {
            double value = series.value().applyAsDouble(interval);
            if (Double.isFinite(value)) {
                double x = 100 - 100.0 * (sample.atNanos() - interval.endNanos()) / ClusterWatcher.WINDOW.toNanos();
                run.add(new double[] {x, 100 - 100 * value / top});
            } else {
                endRun(run, line, area);
            }
        }
        endRun(run, line, area);
        return Model.of("style", series.style())
                .with("label", series.label())
                .with("line", line.toString())
                .with("area", area.toString());
    }

    private static void endRun(List<double[]> run, StringBuilder line, StringBuilder area) {
        if (run.isEmpty()) {
            return;
        }
        String points = run.stream().map(it -> point(it[0], it[1])).collect(Collectors.joining("L"));
        // The empty segment makes a single point visible.
        line.append('M').append(points).append("h0");
        area.append('M')
                .append(point(run.get(0)[0], 100))
                .append('L')
                .append(points)
                .append("V100Z");
        run.clear();
    }

    private static String point(double x, double y) {
        return String.format(Locale.ROOT, "%.2f %.2f", x, y);
    }

    /** Returns the next number whose half is also short, and at least 1. */
    private static double roundUp(double value) {
        double power = Math.pow(10, Math.floor(Math.log10(Math.max(1, value))));
        for (int factor : new int[] {1, 2, 3, 4, 6, 8}) {
            if (value <= factor * power) {
                return factor * power;
            }
        }
        return 10 * power;
    }

    private static String plain(double value) {
        return new BigDecimal(value, new MathContext(3)).stripTrailingZeros().toPlainString();
    }
}
