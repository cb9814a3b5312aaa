package dev.assent.benchmarks.overload;

import dev.assent.api.AbortReason;
import dev.assent.benchmarks.database.Accounts;
import dev.assent.sdk.Assent;
import dev.assent.sdk.TransactionAbortedException;
import io.grpc.Channel;
import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.Server;
import java.net.InetAddress;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.Stream;
import org.HdrHistogram.Histogram;
import org.HdrHistogram.SynchronizedHistogram;

/**
 * Runs the service and its callers as a separate process. Arguments: {@code <coordinators> <url> <server directory>
 * <warm-up seconds> <seconds> <callers>...}.
 *
 * <p>Prints {@code STARTED} at the beginning, and {@code STEP-<index>} with each {@link OverloadStep}.
 */
public final class OverloadClient {
    private final Assent assent;
    private final Channel channel;

    private OverloadClient(String coordinators, int port) {
        assent = Assent.connect(coordinators);
        channel = Grpc.newChannelBuilderForAddress(
                        InetAddress.getLoopbackAddress().getHostAddress(), port, InsecureChannelCredentials.create())
                .intercept(assent.clientInterceptor())
                .build();
    }

    public static void main(String[] arguments) {
        try {
            run(arguments);
            System.exit(0);
        } catch (Exception e) {
            // The server's threads would keep the process alive.
            System.out.println("FAILED " + e);
            System.exit(1);
        }
    }

    private static void run(String[] arguments) throws Exception {
        OverloadPlan plan = new OverloadPlan(
                Stream.of(arguments).skip(5).map(Integer::valueOf).toList(),
                Integer.parseInt(arguments[3]),
                Integer.parseInt(arguments[4]));
        Server server = AccountService.start(arguments[0], Accounts.at(arguments[1], Path.of(arguments[2])));
        OverloadClient client = new OverloadClient(arguments[0], server.getPort());
        client.transfer();
        System.out.println("STARTED");
        OverloadStep unused = client.measure(plan.callers().get(0), plan.warmUpSeconds());
        for (int i = 0; i < plan.passes().size(); i++) {
            System.out.println("STEP-" + i + " "
                    + client.measure(plan.passes().get(i), plan.seconds()).line());
        }
    }

    private void transfer() {
        assent.run(transaction -> {
            AccountService.change(channel, -1);
            AccountService.change(channel, 1);
        });
    }

    /** Runs callers that retry without any pause, which is the worst case for the service. */
    private OverloadStep measure(int callers, int seconds) throws InterruptedException {
        Histogram commits = new SynchronizedHistogram(2);
        Histogram refusals = new SynchronizedHistogram(2);
        LongAdder failures = new LongAdder();
        long endNanos = System.nanoTime() + TimeUnit.SECONDS.toNanos(seconds);
        Runnable caller = () -> {
            for (long startNanos = System.nanoTime(); startNanos - endNanos < 0; startNanos = System.nanoTime()) {
                try {
                    transfer();
                    record(commits, startNanos, endNanos);
                } catch (RuntimeException e) {
                    if (isRefusal(e)) {
                        record(refusals, startNanos, endNanos);
                    } else {
                        failures.increment();
                    }
                }
            }
        };
        List<Thread> threads = Stream.generate(() -> new Thread(caller, "caller"))
                .limit(callers)
                .toList();
        threads.forEach(Thread::start);
        for (Thread thread : threads) {
            thread.join();
        }
        return new OverloadStep(
                callers,
                TimeUnit.SECONDS.toMillis(seconds),
                commits.getTotalCount(),
                refusals.getTotalCount(),
                failures.sum(),
                commits.getValueAtPercentile(99),
                refusals.getValueAtPercentile(99));
    }

    private static void record(Histogram millis, long startNanos, long endNanos) {
        long nowNanos = System.nanoTime();
        if (nowNanos - endNanos < 0) {
            millis.recordValue(TimeUnit.NANOSECONDS.toMillis(nowNanos - startNanos));
        }
    }

    private static boolean isRefusal(RuntimeException failure) {
        return Stream.concat(Stream.of(failure), Stream.of(failure.getSuppressed()))
                .anyMatch(each -> each instanceof TransactionAbortedException aborted
                        && aborted.reason() == AbortReason.OVERLOADED
                        && aborted.isRetryable());
    }
}
