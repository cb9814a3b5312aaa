package dev.assent.proto.net;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;
import org.jspecify.annotations.Nullable;

/**
 * Decides which connections a listening port keeps. It is independent of the network library.
 *
 * <p>A connection is <em>pending</em> until the server accepts its first call, and <em>established</em> afterwards. The
 * two kinds have separate slots, so a client without a certificate cannot displace an established connection.
 *
 * <ul>
 *   <li>A new connection displaces the oldest pending one of the address that has the most. Refusing it instead would
 *       let idle connections lock out every client.
 *   <li>If the established slots are full, the certificate that has the most loses its newest connection. Without TLS,
 *       the address counts instead. A client with few connections, such as a member, therefore always gets a slot.
 *   <li>An address may open {@value #RATE_PER_ADDRESS} connections per second, and all addresses together
 *       {@value #TOTAL_RATE}. Beyond the total, each address still gets one per second.
 * </ul>
 *
 * <p>A flood therefore harms only clients that share its addresses. Thread-safe.
 */
public final class ConnectionAdmission {
    /** The maximum number of pending connections. A small port allows a quarter of its connections. */
    public static final int MAX_PENDING = 256;

    /** The maximum number of pending connections from one address. */
    public static final int MAX_PENDING_PER_ADDRESS = 32;

    /** The sustained number of new connections per second from one address. */
    public static final int RATE_PER_ADDRESS = 50;

    /** The sustained number of new connections per second from all addresses. */
    public static final int TOTAL_RATE = 200;

    /** The unused allowance of this many seconds can be spent in one burst. */
    public static final int BURST_SECONDS = 4;

    private static final long SECOND = 1_000_000_000L;
    private static final long WARNING_INTERVAL_NANOS = 60 * SECOND;
    private static final int MAX_REMEMBERED_ADDRESSES = 4_096;

    private final int maxPending;
    private final int maxEstablished;
    private final LongSupplier clock;
    private final Consumer<String> warning;

    // Guarded by this.
    private final Slots pending = new Slots();
    private final Slots established = new Slots();
    private final Map<InetAddress, Rate> rates = new LinkedHashMap<>(16, 0.75f, true);
    private final Rate totalRate;
    private long dropped;
    private long admitted;
    private long warnedNanos;

    /**
     * Creates the limits of one port.
     *
     * @param maxConnections the maximum number of open connections, pending and established; at least 2
     * @param clock monotonic time in nanoseconds
     * @param warning receives the reason for dropping a connection, at most once a minute
     */
    public ConnectionAdmission(int maxConnections, LongSupplier clock, Consumer<String> warning) {
        if (maxConnections < 2) {
            throw new IllegalArgumentException("A port needs at least 2 connections, not " + maxConnections + ".");
        }
        this.maxPending = Math.max(1, Math.min(MAX_PENDING, maxConnections / 4));
        this.maxEstablished = maxConnections - maxPending;
        this.clock = clock;
        this.warning = warning;
        this.totalRate = new Rate(TOTAL_RATE, clock.getAsLong());
        this.warnedNanos = clock.getAsLong() - WARNING_INTERVAL_NANOS;
    }

    /**
     * Registers a connection that was just accepted, before any of its bytes are read.
     *
     * @param remote the client's address and port, which identify the connection
     * @param close closes the connection without blocking; runs on any thread if the connection is displaced
     * @return false if the caller must close the connection, and must not report it to {@link #closed}
     */
    public boolean admit(@Nullable SocketAddress remote, Runnable close) {
        Runnable displaced = () -> {};
        synchronized (this) {
            if (!(remote instanceof InetSocketAddress from) || pending.has(from) || established.has(from)) {
                return false;
            }
            if (!isWithinRate(from.getAddress())) {
                countDrop("too many new connections per second", from);
                return false;
            }
            admitted++;
            pending.add(from, from.getAddress(), null, close);
            if (pending.countOf(from.getAddress()) > MAX_PENDING_PER_ADDRESS || pending.size() > maxPending) {
                InetSocketAddress oldest = pending.largest().getFirst();
                countDrop("too many connections without an accepted call", oldest);
                displaced = pending.remove(oldest);
            }
        }
        displaced.run();
        return true;
    }

    /**
     * Records that the server accepted a call on the connection. Later calls have no effect.
     *
     * @param tls the connection's session, or null without TLS
     */
    public void established(@Nullable SocketAddress remote, @Nullable SSLSession tls) {
        Runnable displaced = () -> {};
        synchronized (this) {
            if (remote instanceof InetSocketAddress from && pending.has(from)) {
                Object owner = ownerOf(from, tls);
                established.add(from, owner, tls, pending.remove(from));
                if (established.size() > maxEstablished) {
                    ArrayDeque<InetSocketAddress> most = established.largest();
                    InetSocketAddress newest = most.size() > established.countOf(owner) ? most.getLast() : from;
                    countDrop("the limit of " + maxEstablished + " connections is reached", newest);
                    displaced = established.remove(newest);
                }
            }
        }
        displaced.run();
    }

    private static Object ownerOf(InetSocketAddress from, @Nullable SSLSession tls) {
        try {
            return tls == null ? from.getAddress() : tls.getPeerCertificates()[0];
        } catch (SSLPeerUnverifiedException anonymous) {
            return from.getAddress();
        }
    }

    /** Closes the established connections whose TLS session matches. Evaluates the condition without holding a lock. */
    public void closeIf(Predicate<SSLSession> condition) {
        List<Slots.Slot> open;
        synchronized (this) {
            open = List.copyOf(established.slots.values());
        }
        for (Slots.Slot slot : open) {
            SSLSession tls = slot.tls();
            if (tls != null && condition.test(tls)) {
                slot.close().run();
            }
        }
    }

    /** Frees the slot of an admitted connection. */
    public synchronized void closed(@Nullable SocketAddress remote) {
        if (remote instanceof InetSocketAddress from) {
            Runnable unused = (pending.has(from) ? pending : established).remove(from);
        }
    }

    /** Returns the number of open connections. */
    public synchronized int openCount() {
        return pending.size() + established.size();
    }

    /** Returns the number of connections that were admitted. */
    public synchronized long admittedCount() {
        return admitted;
    }

    /** Returns the number of connections that were refused or displaced. */
    public synchronized long droppedCount() {
        return dropped;
    }

    private boolean isWithinRate(InetAddress address) {
        long nowNanos = clock.getAsLong();
        Rate own = rates.computeIfAbsent(address, unused -> new Rate(RATE_PER_ADDRESS, nowNanos));
        if (rates.size() > MAX_REMEMBERED_ADDRESSES) {
            rates.remove(rates.keySet().iterator().next());
        }
        if (!own.allows(nowNanos)) {
            return false;
        } else if (totalRate.allows(nowNanos)) {
            totalRate.use(nowNanos);
        } else if (nowNanos - own.usedNanos < SECOND) {
            return false;
        }
        own.use(nowNanos);
        return true;
    }

    private void countDrop(String reason, InetSocketAddress from) {
        dropped++;
        long nowNanos = clock.getAsLong();
        if (nowNanos - warnedNanos >= WARNING_INTERVAL_NANOS) {
            warnedNanos = nowNanos;
            warning.accept(reason + ", address=" + from.getAddress().getHostAddress() + ", droppedTotal=" + dropped);
        }
    }

    /** A rate limit, by the generic cell rate algorithm (ITU-T I.371). */
    private static final class Rate {
        private final long intervalNanos;
        private long repaidNanos;
        private long usedNanos;

        Rate(int perSecond, long nowNanos) {
            this.intervalNanos = SECOND / perSecond;
            this.repaidNanos = nowNanos;
            this.usedNanos = nowNanos - SECOND;
        }

        boolean allows(long nowNanos) {
            return repaidNanos - nowNanos < BURST_SECONDS * SECOND;
        }

        void use(long nowNanos) {
            repaidNanos = nowNanos + Math.max(0, repaidNanos - nowNanos) + intervalNanos;
            usedNanos = nowNanos;
        }
    }

    /** Connections by owner, oldest first. */
    private static final class Slots {
        private record Slot(Object owner, @Nullable SSLSession tls, Runnable close) {}

        private final Map<InetSocketAddress, Slot> slots = new HashMap<>();
        private final Map<Object, ArrayDeque<InetSocketAddress>> byOwner = new LinkedHashMap<>();

        int size() {
            return slots.size();
        }

        boolean has(InetSocketAddress connection) {
            return slots.containsKey(connection);
        }

        int countOf(Object owner) {
            return of(owner).size();
        }

        private ArrayDeque<InetSocketAddress> of(Object owner) {
            return byOwner.computeIfAbsent(owner, unused -> new ArrayDeque<>());
        }

        void add(InetSocketAddress connection, Object owner, @Nullable SSLSession tls, Runnable close) {
            slots.put(connection, new Slot(owner, tls, close));
            of(owner).add(connection);
        }

        /** Removes the connection if it is present, and returns the action that closes it. */
        Runnable remove(InetSocketAddress connection) {
            Slot slot = slots.remove(connection);
            if (slot == null) {
                return () -> {};
            }
            ArrayDeque<InetSocketAddress> others = of(slot.owner());
            others.remove(connection);
            if (others.isEmpty()) {
                byOwner.remove(slot.owner());
            }
            return slot.close();
        }

        /** Returns the connections of the owner that has the most. In a tie, returns those of the earliest owner. */
        ArrayDeque<InetSocketAddress> largest() {
            return Collections.max(byOwner.values(), Comparator.comparingInt(ArrayDeque::size));
        }
    }
}
