package dev.assent.benchmarks.overload;

import java.util.ArrayList;
import java.util.List;

/**
 * The steps of an overload benchmark.
 *
 * @param callers the number of concurrent callers in each step, 1 to 5,000
 * @param warmUpSeconds the time at the first number of callers before measuring, 0 to 3,600
 * @param seconds the duration of each step in each of the two passes, 1 to 3,600
 */
public record OverloadPlan(List<Integer> callers, int warmUpSeconds, int seconds) {
    public static final int POOL_SIZE = 20;
    public static final int SERVER_THREADS = 4;
    public static final int CALLS_PER_TRANSACTION = 2;

    public OverloadPlan {
        callers = List.copyOf(callers);
        if (callers.isEmpty()) {
            throw new IllegalArgumentException("callers must not be empty");
        }
        callers.forEach(count -> checkRange("callers", count, 1, 5_000));
        checkRange("warm-up", warmUpSeconds, 0, 3_600);
        checkRange("seconds", seconds, 1, 3_600);
    }

    /** Returns the steps forward and then backward, which cancels a steady change in speed, such as compiler warm-up. */
    List<Integer> passes() {
        List<Integer> passes = new ArrayList<>(callers);
        callers.forEach(count -> passes.add(callers.size(), count));
        return passes;
    }

    private static void checkRange(String name, int value, int min, int max) {
        if (value < min || value > max) {
            throw new IllegalArgumentException(name + " must be " + min + " to " + max + ", not " + value);
        }
    }
}
