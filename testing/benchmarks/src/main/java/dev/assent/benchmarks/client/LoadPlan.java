package dev.assent.benchmarks.client;

import dev.assent.sdk.ReturnAfter;
import dev.assent.sdk.TransactionOptions;
import java.time.Duration;
import java.util.List;

/**
 * The parameters of a load run, convertible to and from the arguments of the client process.
 *
 * @param callers whether callers block or are asynchronous
 * @param threads the number of concurrent transactions, 1 to 100,000; blocking callers use one thread each
 * @param branches the branches per transaction, 0 to 16, each on a separate resource
 * @param isVoteEarly whether branches vote with the last call instead of waiting for a prepare request
 * @param answerWhen the point at which a commit returns
 * @param warmUpSeconds the duration of the load before measuring
 * @param seconds the duration of the measurement, at least 1
 */
public record LoadPlan(
        Callers callers,
        int threads,
        int branches,
        boolean isVoteEarly,
        ReturnAfter answerWhen,
        int warmUpSeconds,
        int seconds) {
    /** The ways in which a caller waits for its transaction. */
    public enum Callers {
        /** Each caller blocks its own thread. */
        BLOCKING,
        /** The completion of one transaction begins the next. */
        ASYNC
    }

    public LoadPlan {
        requireInRange("threads", threads, 1, 100_000);
        requireInRange("branches", branches, 0, 16);
        requireInRange("warm-up seconds", warmUpSeconds, 0, 86_400);
        requireInRange("seconds", seconds, 1, 86_400);
    }

    /** Returns this plan as command-line arguments. */
    public List<String> arguments() {
        return List.of(
                callers.name(),
                Integer.toString(threads),
                Integer.toString(branches),
                Boolean.toString(isVoteEarly),
                answerWhen.name(),
                Integer.toString(warmUpSeconds),
                Integer.toString(seconds));
    }

    /** Parses the result of {@link #arguments}. */
    static LoadPlan parse(List<String> arguments) {
        return new LoadPlan(
                Callers.valueOf(arguments.get(0)),
                Integer.parseInt(arguments.get(1)),
                Integer.parseInt(arguments.get(2)),
                Boolean.parseBoolean(arguments.get(3)),
                ReturnAfter.valueOf(arguments.get(4)),
                Integer.parseInt(arguments.get(5)),
                Integer.parseInt(arguments.get(6)));
    }

    /** Returns the value of the {@code --answer} option that corresponds to this plan. */
    public String answer() {
        return answerWhen == ReturnAfter.DECISION ? "after-decision" : "after-apply";
    }

    /** Returns the options for every transaction. */
    TransactionOptions options() {
        return TransactionOptions.timeout(Duration.ofSeconds(30)).withReturnAfter(answerWhen);
    }

    /** Throws an {@link IllegalArgumentException} that names the value unless it is in the range. */
    public static void requireInRange(String what, int value, int min, int max) {
        if (value < min || value > max) {
            throw new IllegalArgumentException(what + " must be " + min + " to " + max + ", not " + value);
        }
    }
}
