package dev.assent.sdk.internal.threephase;

import dev.assent.protocol.threephase.AcceptorAddresses;
import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The address at which this process listens for 3PC peers, and the address at which they reach it.
 *
 * @param listen the address to bind; port 0 selects a free port
 * @param advertised the {@code host:port} that peers dial; empty if it is the bound address
 */
public record PeerAddress(InetSocketAddress listen, String advertised) {
    private static final Pattern ADDRESS = Pattern.compile("(?:\\[([^\\]\\s]+)]|([^:\\[\\]\\s/]*)):([0-9]{1,5})");
    private static final int MAX_PORT = 65_535;

    /**
     * Parses the addresses that the application has set.
     *
     * @param listen {@code host:port}, or {@code :port} for the address from which this machine reaches the coordinators
     * @throws IllegalArgumentException if peers could not reach the result
     */
    public static PeerAddress parse(String listen, String advertised, List<String> coordinators) {
        InetSocketAddress at = socketAddress(listen)
                .orElseThrow(() -> new IllegalArgumentException(
                        "the address must be host:port or :port with a port from 0 to 65535, not '" + listen + "'"));
        InetSocketAddress bound = at.getHostString().isEmpty()
                ? new InetSocketAddress(localAddress(coordinators), at.getPort())
                : new InetSocketAddress(at.getHostString(), at.getPort());
        if (bound.isUnresolved()) {
            throw new IllegalArgumentException("the host of '" + listen + "' is unknown");
        } else if (!advertised.isEmpty()) {
            AcceptorAddresses.checkedAddress(advertised);
            if (bound.getPort() == 0) {
                throw new IllegalArgumentException("an advertised address requires a fixed port, not '" + listen + "'");
            }
        } else if (bound.getAddress().isAnyLocalAddress()) {
            throw new IllegalArgumentException("other machines cannot connect to the wildcard address '" + listen
                    + "'. Omit the host, or also give an advertised address");
        }
        return new PeerAddress(bound, advertised);
    }

    /** Returns the {@code host:port} that peers dial, given the port that was bound. */
    String advertised(int boundPort) {
        String host = listen.getHostString();
        return advertised.isEmpty() ? (host.contains(":") ? "[" + host + "]" : host) + ":" + boundPort : advertised;
    }

    private static Optional<InetSocketAddress> socketAddress(String text) {
        Matcher form = ADDRESS.matcher(text);
        if (!form.matches() || Integer.parseInt(form.group(3)) > MAX_PORT) {
            return Optional.empty();
        }
        String host = form.group(1) != null ? form.group(1) : form.group(2);
        return Optional.of(InetSocketAddress.createUnresolved(host, Integer.parseInt(form.group(3))));
    }

    /** Returns a loopback address only if no coordinator is on another machine. */
    private static String localAddress(List<String> coordinators) {
        return coordinators.stream()
                .flatMap(coordinator -> socketAddress(coordinator).flatMap(PeerAddress::routeTo).stream())
                .min(Comparator.comparing(InetAddress::isLoopbackAddress))
                .or(PeerAddress::addressOfHostName)
                .orElseThrow(() -> new IllegalArgumentException("cannot determine this machine's address, because no"
                        + " coordinator's host is known. Give the address as host:port"))
                .getHostAddress();
    }

    /** Asks the operating system for the source address of a route. Connecting a UDP socket sends nothing. */
    private static Optional<InetAddress> routeTo(InetSocketAddress coordinator) {
        try (DatagramSocket socket = new DatagramSocket()) {
            socket.connect(new InetSocketAddress(coordinator.getHostString(), coordinator.getPort()));
            return Optional.of(socket.getLocalAddress()).filter(address -> !address.isAnyLocalAddress());
        } catch (IOException noRoute) {
            return Optional.empty();
        }
    }

    /** Covers a service that starts before the coordinators' names exist, as in Kubernetes. */
    private static Optional<InetAddress> addressOfHostName() {
        try {
            return Optional.of(InetAddress.getLocalHost()).filter(address -> !address.isLoopbackAddress());
        } catch (UnknownHostException e) {
            return Optional.empty();
        }
    }
}
