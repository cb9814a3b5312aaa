package dev.assent.samples.demo;

import dev.assent.fixtures.Ports;
import dev.assent.samples.shop.ShopProcess;
import dev.assent.samples.shop.v1.BranchesGrpc;
import dev.assent.samples.shop.v1.CountPreparedRequest;
import dev.assent.testkit.ChildJvm;
import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/** Runs the three services as processes. Each has its own database and keeps its port across restarts. */
public final class ShopProcesses implements AutoCloseable {
    public static final List<String> SERVICES = List.of("orders", "inventory", "payments");

    private static final Duration START_TIMEOUT = Duration.ofSeconds(40);

    private final Class<?> mainClass;
    private final Path directory;
    private final ShopDatabases databases;
    private final String coordinators;
    private final ShopSecurity security;
    private final Function<String, List<String>> extraArguments;
    private final Map<String, Integer> ports = new LinkedHashMap<>();
    private final Map<String, ChildJvm> running = new LinkedHashMap<>();
    private final Map<String, ManagedChannel> channels = new LinkedHashMap<>();

    /**
     * Allocates the ports without starting a service.
     *
     * @param mainClass a class that takes the arguments of {@link ShopProcess}
     * @param extraArguments returns the arguments to append for a service
     */
    public ShopProcesses(
            Class<?> mainClass,
            Path directory,
            ShopDatabases databases,
            String coordinators,
            Function<String, List<String>> extraArguments,
            ShopSecurity security) {
        this.security = security;
        this.mainClass = mainClass;
        this.directory = directory;
        this.databases = databases;
        this.coordinators = coordinators;
        this.extraArguments = extraArguments;
        List<Integer> free = Ports.free(SERVICES.size());
        for (int i = 0; i < SERVICES.size(); i++) {
            ports.put(SERVICES.get(i), free.get(i));
            channels.put(
                    SERVICES.get(i),
                    Grpc.newChannelBuilder("127.0.0.1:" + free.get(i), InsecureChannelCredentials.create())
                            .build());
        }
    }

    /** Starts the service without waiting until it is ready. */
    public void start(String service, List<String> jvmOptions) {
        List<String> options = new ArrayList<>(List.of("-Xmx256m"));
        options.addAll(jvmOptions);
        options.addAll(security.jvmOptions(service));
        List<String> arguments = new ArrayList<>(List.of(
                service,
                Integer.toString(port(service)),
                coordinators,
                databases.addressFile(service).toString()));
        arguments.addAll(extraArguments.apply(service));
        running.put(
                service,
                ChildJvm.start(service, directory.resolve(service + ".log"), options, mainClass.getName(), arguments));
    }

    public int port(String service) {
        return ports.getOrDefault(service, 0);
    }

    public void awaitReady(String service) {
        process(service).awaitLine("READY", START_TIMEOUT);
    }

    public ChildJvm process(String service) {
        ChildJvm process = running.get(service);
        if (process == null) {
            throw new IllegalStateException("Service " + service + " was never started.");
        }
        return process;
    }

    public ManagedChannel channel(String service) {
        ManagedChannel channel = channels.get(service);
        if (channel == null) {
            throw new IllegalArgumentException("Unknown service: " + service);
        }
        return channel;
    }

    /** Returns the number of branches that are currently prepared in the services' databases. */
    int countPrepared() {
        return channels.values().stream()
                .mapToInt(channel -> BranchesGrpc.newBlockingStub(channel)
                        .countPrepared(CountPreparedRequest.getDefaultInstance())
                        .getBranches())
                .sum();
    }

    /** Stops all services gracefully, so that their databases can be opened. */
    public void stop() {
        running.values().forEach(process -> process.terminate(Duration.ofSeconds(20)));
    }

    @Override
    public void close() {
        channels.values().forEach(ManagedChannel::shutdownNow);
        running.values().forEach(ChildJvm::close);
    }
}
