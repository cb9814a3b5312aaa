package dev.assent.sdk.internal.threephase;

import dev.assent.proto.net.ConnectionAdmission;
import dev.assent.proto.tls.TlsSource;
import dev.assent.sdk.internal.concurrent.DaemonThreadFactory;
import dev.assent.sdk.internal.concurrent.MonotonicClock;
import io.grpc.BindableService;
import io.grpc.ManagedChannel;
import io.grpc.Server;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.grpc.netty.shaded.io.grpc.netty.NettyServerBuilder;
import io.grpc.netty.shaded.io.netty.channel.EventLoopGroup;
import io.grpc.netty.shaded.io.netty.channel.nio.NioEventLoopGroup;
import io.grpc.netty.shaded.io.netty.channel.socket.nio.NioServerSocketChannel;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Builds the gRPC server and channels for 3PC peers, with mutual TLS if the process has a certificate. The server has
 * one thread of its own, so a flood cannot occupy the application's gRPC threads. Thread-safe.
 */
public final class PeerTransport implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(PeerTransport.class);

    /** A request with 256 branch IDs takes 13 KiB. */
    private static final int MAX_MESSAGE_BYTES = 16 << 10;

    private static final int MAX_METADATA_BYTES = 4 << 10;
    private static final int WINDOW_BYTES = 64 << 10;

    /** With the limits above, unfinished requests hold at most 160 MiB, and 40 MiB for callers without a ticket. */
    private static final int MAX_CONNECTIONS = 256;

    private static final int CALLS_PER_CONNECTION = 32;
    private static final long HANDSHAKE_SECONDS = 10;
    private static final long IDLE_SECONDS = 30;
    private static final long RELOAD_SECONDS = 5;

    /** Each new connection checks both certificates against the current authorities. */
    private static final long MAX_AGE_SECONDS = 300;

    private final Optional<PeerCredentials> credentials;
    private final EventLoopGroup loop;
    private final List<Server> servers = new CopyOnWriteArrayList<>();

    /** @throws IOException if the certificate is unusable */
    @SuppressWarnings("deprecation") // The replacement is missing from the oldest supported gRPC.
    public PeerTransport(Optional<TlsSource> tls) throws IOException {
        credentials = tls.isPresent() ? Optional.of(new PeerCredentials(tls.get())) : Optional.empty();
        ThreadFactory threads = task -> DaemonThreadFactory.single(task, PeerLogFilter.THREAD);
        loop = new NioEventLoopGroup(1, threads);
        credentials.ifPresent(own -> {
            var unused = loop.scheduleWithFixedDelay(own::reload, RELOAD_SECONDS, RELOAD_SECONDS, TimeUnit.SECONDS);
        });
    }

    /**
     * Listens until this transport is closed, and returns the bound port.
     *
     * @throws IOException if the address is in use or does not belong to this machine
     */
    public int serve(InetSocketAddress at, BindableService service) throws IOException {
        PeerLogFilter.install();
        PeerGate gate = new PeerGate(new ConnectionAdmission(
                MAX_CONNECTIONS,
                new MonotonicClock()::nowNanos,
                reason -> LOG.warn("Dropped a connection to the 3PC port: reason={}", reason)));
        NettyServerBuilder builder = NettyServerBuilder.forAddress(at)
                .bossEventLoopGroup(loop)
                .workerEventLoopGroup(loop)
                .channelFactory(() -> {
                    NioServerSocketChannel listening = new NioServerSocketChannel();
                    listening.pipeline().addLast(gate);
                    return listening;
                })
                .addService(service)
                .intercept(gate)
                .directExecutor()
                .flowControlWindow(WINDOW_BYTES)
                .maxInboundMessageSize(MAX_MESSAGE_BYTES)
                .maxInboundMetadataSize(MAX_METADATA_BYTES)
                .maxConcurrentCallsPerConnection(CALLS_PER_CONNECTION)
                .maxRstFramesPerWindow(100 * CALLS_PER_CONNECTION, (int) IDLE_SECONDS)
                .handshakeTimeout(HANDSHAKE_SECONDS, TimeUnit.SECONDS)
                .maxConnectionIdle(2 * IDLE_SECONDS, TimeUnit.SECONDS)
                .maxConnectionAge(MAX_AGE_SECONDS, TimeUnit.SECONDS)
                .maxConnectionAgeGrace(IDLE_SECONDS, TimeUnit.SECONDS);
        credentials.ifPresent(own -> builder.sslContext(own.server()));
        Server server = builder.build().start();
        servers.add(server);
        return server.getPort();
    }

    /**
     * Returns a channel that connects on first use and disconnects when idle.
     *
     * @param address {@code host:port}, with an IPv6 address in brackets
     * @param identities the identities of which the server must prove one
     * @throws IllegalArgumentException if the host name is invalid, or if this process cannot verify identities
     */
    ManagedChannel dial(String address, List<String> identities) {
        int colon = address.lastIndexOf(':');
        NettyChannelBuilder builder = NettyChannelBuilder.forAddress(
                        address.substring(0, colon), Integer.parseInt(address.substring(colon + 1)))
                .directExecutor()
                .maxInboundMessageSize(MAX_MESSAGE_BYTES)
                .maxInboundMetadataSize(MAX_METADATA_BYTES)
                .idleTimeout(IDLE_SECONDS, TimeUnit.SECONDS)
                .disableRetry();
        if (credentials.isPresent()) {
            return builder.sslContext(credentials.get().client(identities)).build();
        } else if (!identities.isEmpty()) {
            throw new IllegalArgumentException("cannot verify the peer " + address + " without tls(…)");
        }
        return builder.usePlaintext().build();
    }

    @Override
    public void close() {
        servers.forEach(Server::shutdownNow);
        var unused = loop.shutdownGracefully(0, 1, TimeUnit.SECONDS);
    }
}
