package dev.assent.testkit;

import dev.assent.fixtures.TcpProxy;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.IntFunction;
import java.util.function.IntToLongFunction;

/**
 * Simulates partitions, latency and limited bandwidth between named endpoints on this machine.
 *
 * <p>Each listening port is reached through a {@linkplain #proxy proxy}, so faults work even if all endpoints share a
 * process. As with TCP, a partition does not lose data: the data arrives when the partition ends, unless either side
 * has closed the connection. Thread-safe.
 */
public final class TestNetwork implements AutoCloseable {
    /** The wildcard that matches every endpoint name. */
    public static final String ANY = "*";

    private static final Duration TIMEOUT = Duration.ofSeconds(30);
    private static final IntToLongFunction BLOCKED = byteCount -> Long.MAX_VALUE;

    private final IntFunction<String> callers;
    private final List<TcpProxy> proxies = new CopyOnWriteArrayList<>();
    private final List<LinkFault> faults = new CopyOnWriteArrayList<>();

    /**
     * Creates a network of nodes and their clients. Callers are identified from their first bytes: nodes by their IDs,
     * and services by the name passed to {@code Assent.builder}.
     */
    public TestNetwork() {
        this(callerPort -> "");
    }

    /**
     * Creates a network of arbitrary endpoints.
     *
     * @param callers maps a local source port to the caller's name; returns an empty string for callers that identify
     *     themselves or are anonymous
     */
    public TestNetwork(IntFunction<String> callers) {
        this.callers = callers;
    }

    /**
     * Opens a proxy to a port on which the named endpoint listens, now or later.
     *
     * @return the proxy's port
     */
    public int proxy(String owner, int port) {
        TcpProxy listener =
                new TcpProxy(caller -> new TcpProxy.Route(port, link(callers.apply(caller.getPort()), owner)));
        proxies.add(listener);
        return listener.port();
    }

    /** Returns a link that applies this network's faults to a connection through an external proxy. */
    public TcpProxy.Link link(String caller, String owner) {
        return new ProxiedConnection(caller, owner);
    }

    /** Blocks all traffic in one direction. */
    public Outage cut(String from, String to) {
        return begin(from, to, false, BLOCKED);
    }

    /** Blocks all traffic between two endpoints, in both directions. */
    public Outage partition(String one, String other) {
        return begin(one, other, true, BLOCKED);
    }

    /** Blocks all traffic to and from an endpoint. */
    public Outage cutOff(String endpoint) {
        return partition(endpoint, ANY);
    }

    /**
     * Waits until a service has connected, then blocks all its traffic. The wait detects a misspelled name, which would
     * otherwise block nothing.
     *
     * @throws IllegalStateException if no service with that name connects in time
     */
    Outage cutOffCaller(String service) {
        Await.that(
                "a service named '" + service + "' connects to this cluster",
                TIMEOUT,
                () -> proxies.stream()
                        .flatMap(TcpProxy::links)
                        .anyMatch(link -> link instanceof ProxiedConnection line && line.isCalledBy(service)));
        return cutOff(service);
    }

    boolean isCutOff(String endpoint) {
        return faults.stream()
                .anyMatch(each -> each.isCut()
                        && each.isMutual()
                        && each.from().equals(endpoint)
                        && each.to().equals(ANY));
    }

    /**
     * Delays all traffic to and from an endpoint by at least the given time, and by up to twice that time under load.
     */
    public Outage slow(String endpoint, long delayMillis) {
        return begin(endpoint, ANY, true, byteCount -> TimeUnit.MILLISECONDS.toNanos(delayMillis));
    }

    /** Delays the traffic from one endpoint to another by at least the given time. */
    public Outage slow(String from, String to, long delayMillis) {
        return begin(from, to, false, byteCount -> TimeUnit.MILLISECONDS.toNanos(delayMillis));
    }

    /** Limits the bandwidth of each of the endpoint's connections, in each direction. */
    public Outage throttle(String endpoint, long bytesPerSecond) {
        return begin(endpoint, ANY, true, byteCount -> TimeUnit.SECONDS.toNanos(byteCount) / bytesPerSecond);
    }

    private Outage begin(String from, String to, boolean isMutual, IntToLongFunction nanosFor) {
        LinkFault fault = new LinkFault(from, to, isMutual, nanosFor, new CompletableFuture<>());
        faults.add(fault);
        return () -> end(fault);
    }

    private void end(LinkFault fault) {
        faults.remove(fault);
        fault.over().complete(null);
    }

    /** Ends all outages. */
    public void restore() {
        faults.forEach(this::end);
    }

    @Override
    public void close() {
        restore();
        proxies.forEach(TcpProxy::close);
    }

    /**
     * A fault on the path between two endpoints.
     *
     * @param isMutual whether the fault also applies in the opposite direction
     * @param nanosFor maps a byte count to its transfer time
     */
    private record LinkFault(
            String from, String to, boolean isMutual, IntToLongFunction nanosFor, CompletableFuture<Void> over) {
        boolean isCut() {
            return nanosFor == BLOCKED;
        }

        boolean concerns(ProxiedConnection line, boolean isToOwner) {
            return isMutual ? isOn(line, true) || isOn(line, false) : isOn(line, isToOwner);
        }

        private boolean isOn(ProxiedConnection line, boolean isToOwner) {
            return line.isCalledBy(isToOwner ? from : to) && line.isOwnedBy(isToOwner ? to : from);
        }
    }

    /** One connection. */
    private final class ProxiedConnection implements TcpProxy.Link {
        /** The caller's name appears within this many characters of the start of a connection. */
        private static final int IDENTIFYING_CHARS = 8 << 10;

        private final String caller;
        private final String owner;
        private volatile String firstBytes = "";

        ProxiedConnection(String caller, String owner) {
            this.caller = caller;
            this.owner = owner;
        }

        @Override
        public void forward(boolean isToOwner, byte[] bytes, int count) {
            if (isToOwner && caller.isEmpty() && firstBytes.length() < IDENTIFYING_CHARS) {
                firstBytes = firstBytes.concat(new String(bytes, 0, count, StandardCharsets.ISO_8859_1));
            }
            // This runs for every write, so skip the work in the common case of no faults.
            while (!faults.isEmpty()) {
                List<LinkFault> here = faults.stream()
                        .filter(each -> each.concerns(this, isToOwner))
                        .toList();
                Optional<LinkFault> cut = here.stream().filter(LinkFault::isCut).findFirst();
                if (cut.isEmpty()) {
                    LockSupport.parkNanos(here.stream()
                            .mapToLong(each -> each.nanosFor().applyAsLong(count))
                            .sum());
                    return;
                }
                cut.get().over().join();
            }
        }

        boolean isOwnedBy(String name) {
            return name.equals(ANY) || name.equals(owner);
        }

        /**
         * Returns whether the named endpoint opened this connection. A caller that is not identified by its port is
         * recognized from its first bytes: every Raft request names its sender and receiver in fields 1 and 2, and a
         * service's hello has the library and service name in field 7.
         */
        boolean isCalledBy(String name) {
            return name.equals(ANY)
                    || name.equals(caller)
                    || firstBytes.contains(field(1, name) + field(2, owner))
                    || firstBytes.contains(field(7, "assent-java " + name));
        }

        /**
         * Encodes a protobuf string field. The text must be shorter than 128 characters, so that its length fits in one
         * byte.
         */
        private static String field(int number, String text) {
            return "" + (char) (number << 3 | 2) + (char) text.length() + text;
        }
    }
}
