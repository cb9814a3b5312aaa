package dev.assent.benchmarks.client;

import dev.assent.sdk.Assent;
import dev.assent.sdk.AssentBuilder;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;

/** Starts the callers of a load run in this process, using the SDK as an application does. Stateless. */
public final class Load {
    /** The system property that names the client's certificate directory. Without it, the client uses no TLS. */
    public static final String CERTIFICATES = "assent.bench.certificates";

    private Load() {}

    /** Returns the names of the resources that the client serves. */
    public static List<String> resources(LoadPlan plan) {
        return IntStream.rangeClosed(1, plan.branches())
                .mapToObj(number -> "empty-" + number)
                .toList();
    }

    /**
     * Connects to the cluster and starts the callers.
     *
     * @param coordinators the node addresses, as {@code host:port,...}
     * @return the SDK instance, to be closed after the callers have stopped
     */
    public static Assent start(String coordinators, LoadPlan plan, CallerLoop callers) {
        AssentBuilder builder = Assent.builder("bench").coordinators(coordinators);
        Optional.ofNullable(System.getProperty(CERTIFICATES)).map(Path::of).ifPresent(builder::tls);
        List<String> names = resources(plan);
        names.forEach(name -> builder.resource(name, new EmptyResource(name)));
        Assent assent = builder.start();
        TransactionRunner runner = new TransactionRunner(
                assent, plan, names.stream().map(assent::dataSource).toList());
        if (plan.callers() == LoadPlan.Callers.ASYNC) {
            callers.startAsync(plan.threads(), runner::transactAsync);
        } else {
            callers.startBlocking(plan.threads(), runner::transact);
        }
        return assent;
    }
}
