package dev.assent.coordinator.server;

import dev.assent.coordinator.security.NodeCertificates;
import dev.assent.coordinator.session.MemoryBudget;
import dev.assent.proto.net.ConnectionAdmission;
import dev.assent.proto.v1.AdminServiceGrpc;
import io.grpc.BindableService;
import io.grpc.Codec;
import io.grpc.DecompressorRegistry;
import io.grpc.InsecureServerCredentials;
import io.grpc.Metadata;
import io.grpc.Server;
import io.grpc.ServerCall;
import io.grpc.ServerCallExecutorSupplier;
import io.grpc.ServerCredentials;
import io.grpc.ServerInterceptors;
import io.grpc.ServerServiceDefinition;
import io.grpc.health.v1.HealthCheckResponse.ServingStatus;
import io.grpc.netty.shaded.io.grpc.netty.NettyServerBuilder;
import io.grpc.netty.shaded.io.netty.channel.EventLoopGroup;
import io.grpc.netty.shaded.io.netty.channel.nio.NioEventLoopGroup;
import io.grpc.netty.shaded.io.netty.channel.socket.nio.NioServerSocketChannel;
import io.grpc.netty.shaded.io.netty.util.concurrent.DefaultThreadFactory;
import io.grpc.protobuf.services.HealthStatusManager;
import io.grpc.protobuf.services.ProtoReflectionServiceV1;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The node's gRPC server. Calls run on its single I/O thread, because they only enqueue work for a shard. Admin calls
 * block on disk I/O and get a separate thread. Only this class and its connection handlers depend on Netty.
 */
@SuppressWarnings("deprecation") // an embedded node may run on a gRPC version without Netty 4.2
public final class ClientServer {
    private static final long KILL_TIMEOUT_MILLIS = 1_000;
    private static final long HEALTH_MILLIS = 500;
    private static final Logger LOG = LoggerFactory.getLogger(ClientServer.class);
    private static final int MAX_MESSAGE_BYTES = 4 << 20;
    private static final int MAX_CALLS_PER_CONNECTION = 10_000;
    private static final int MAX_CALLS_PER_IDENTITY = 4_096;

    /** Limits concurrent reflection calls. Tools send one at a time, and each response can take tens of kilobytes. */
    static final int MAX_REFLECTION_CALLS = 16;

    /** Limits the unrequested data per connection, so that many connections cannot exhaust the heap. */
    private static final int FLOW_CONTROL_WINDOW_BYTES =
            (int) Math.max(64 << 10, Math.min(1 << 20, Runtime.getRuntime().maxMemory() / 1024));

    private static final long PERMITTED_KEEP_ALIVE_SECONDS = 5;

    /** Idle time after which the server sends a keep-alive ping. */
    private static final long KEEP_ALIVE_SECONDS = 60;

    /**
     * All calls of a well-behaved connection can time out together once. Repeated bursts of resets indicate an attack.
     */
    private static final int RESETS_WINDOW_SECONDS = 10;

    /** Disables compression: no client needs it, and a few bytes could expand to megabytes. */
    private static final DecompressorRegistry UNCOMPRESSED =
            DecompressorRegistry.emptyInstance().with(Codec.Identity.NONE, false);

    private final EventLoopGroup boss = eventLoop("assent-accept");
    private final EventLoopGroup worker = eventLoop("assent-io");
    private final ExecutorService admin = Executors.newSingleThreadExecutor(work -> {
        Thread thread = new Thread(work, "assent-admin");
        thread.setDaemon(true);
        return thread;
    });
    private final HealthStatusManager health = new HealthStatusManager();
    private final Server server;
    private final ConnectionAdmission connections;

    /**
     * Builds the server without starting it. Its initial health status is NOT_SERVING.
     *
     * @param certificates empty disables TLS and authorization
     */
    public ClientServer(
            InetSocketAddress address,
            List<BindableService> services,
            MemoryBudget budget,
            ConnectionLimits limits,
            Optional<NodeCertificates> certificates) {
        setHealthy(false);
        ServerServiceDefinition healthChecks =
                ServerInterceptors.intercept(health.getHealthService(), new RequestSizeLimiter(Integer.MAX_VALUE));
        NettyServerBuilder builder = builder(
                address, certificates.map(NodeCertificates::server).orElseGet(InsecureServerCredentials::create));
        this.connections = applyLimits(builder, limits);
        InboundBufferLimiter.install(builder, budget);
        builder.callExecutor(new AdminExecutorSupplier(admin));
        certificates
                .map(own -> new AuthorizationInterceptor(
                        own, Math.max(1, Math.min(MAX_CALLS_PER_IDENTITY, budget.maxAccounts() / 2))))
                .ifPresent(builder::intercept);
        services.forEach(builder::addService);
        builder.addService(healthChecks);
        builder.addService(ServerInterceptors.intercept(
                ProtoReflectionServiceV1.newInstance(), new RequestSizeLimiter(MAX_REFLECTION_CALLS)));
        this.server = builder.build();
    }

    private NettyServerBuilder builder(InetSocketAddress address, ServerCredentials credentials) {
        return NettyServerBuilder.forAddress(address, credentials)
                .bossEventLoopGroup(boss)
                .workerEventLoopGroup(worker)
                .directExecutor()
                .maxInboundMessageSize(MAX_MESSAGE_BYTES)
                .decompressorRegistry(UNCOMPRESSED)
                .flowControlWindow(FLOW_CONTROL_WINDOW_BYTES);
    }

    /** Applies the connection-level limits. */
    private static ConnectionAdmission applyLimits(NettyServerBuilder builder, ConnectionLimits limits) {
        ConnectionLimiter connections = new ConnectionLimiter(limits);
        builder.channelFactory(() -> {
                    NioServerSocketChannel listening = new NioServerSocketChannel();
                    listening.pipeline().addLast(connections);
                    return listening;
                })
                .maxConcurrentCallsPerConnection(MAX_CALLS_PER_CONNECTION)
                .maxRstFramesPerWindow(MAX_CALLS_PER_CONNECTION, RESETS_WINDOW_SECONDS)
                .handshakeTimeout(limits.handshake().toMillis(), TimeUnit.MILLISECONDS)
                .maxConnectionIdle(limits.idle().toMillis(), TimeUnit.MILLISECONDS)
                .keepAliveTime(KEEP_ALIVE_SECONDS, TimeUnit.SECONDS)
                .permitKeepAliveTime(PERMITTED_KEEP_ALIVE_SECONDS, TimeUnit.SECONDS)
                .permitKeepAliveWithoutCalls(true)
                .intercept(connections);
        return connections.admission();
    }

    /** Returns the port's connection limits and their counters. */
    public ConnectionAdmission connections() {
        return connections;
    }

    private record AdminExecutorSupplier(Executor admin) implements ServerCallExecutorSupplier {
        @Override
        public <ReqT, RespT> @Nullable Executor getExecutor(ServerCall<ReqT, RespT> call, Metadata headers) {
            boolean isAdmin = AdminServiceGrpc.SERVICE_NAME.equals(
                    call.getMethodDescriptor().getServiceName());
            return isAdmin ? admin : null;
        }
    }

    /**
     * Starts listening.
     *
     * @throws IOException if the address is in use
     */
    public void start() throws IOException {
        server.start();
    }

    public int port() {
        return server.getPort();
    }

    /** Polls the condition on the I/O thread every half second and publishes it as the health status. */
    public void watchHealth(BooleanSupplier isHealthy) {
        // The task ends with the event loop.
        var unused = worker.scheduleWithFixedDelay(
                () -> setHealthy(checkHealth(isHealthy)), 0, HEALTH_MILLIS, TimeUnit.MILLISECONDS);
    }

    /** Treats an exception as unhealthy. Otherwise it would cancel the polling and freeze the last status. */
    private static boolean checkHealth(BooleanSupplier isHealthy) {
        try {
            return isHealthy.getAsBoolean();
        } catch (RuntimeException e) {
            LOG.warn("Could not determine the node's health", e);
            return false;
        }
    }

    public void setHealthy(boolean isHealthy) {
        health.setStatus(
                HealthStatusManager.SERVICE_NAME_ALL_SERVICES,
                isHealthy ? ServingStatus.SERVING : ServingStatus.NOT_SERVING);
    }

    /** Rejects new calls and reports NOT_SERVING permanently. Running calls continue. */
    public void stopAccepting() {
        health.enterTerminalState();
        server.shutdown();
    }

    /** Waits up to the timeout for running calls, then cancels the remaining calls. */
    public void close(long timeoutMillis) {
        server.shutdown();
        try {
            if (!server.awaitTermination(timeoutMillis, TimeUnit.MILLISECONDS)) {
                forceShutdown(server, timeoutMillis + 1_000);
            }
        } catch (InterruptedException e) {
            server.shutdownNow();
            Thread.currentThread().interrupt();
        }
        freeThreads();
    }

    /** Cancels all calls immediately and releases the ports. */
    public void kill() {
        forceShutdown(server, KILL_TIMEOUT_MILLIS);
        freeThreads();
    }

    private static void forceShutdown(Server listening, long timeoutMillis) {
        listening.shutdownNow();
        try {
            boolean unused = listening.awaitTermination(timeoutMillis, TimeUnit.MILLISECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private void freeThreads() {
        admin.shutdown();
        var unused = worker.shutdownGracefully(0, 1, TimeUnit.SECONDS);
        // NIO releases a listening port only when the accepting thread next polls its selector. Wait for that
        // thread, so that a restart can bind the port.
        boss.shutdownGracefully(0, 1, TimeUnit.SECONDS).awaitUninterruptibly(KILL_TIMEOUT_MILLIS);
    }

    /** The thread is a daemon if the starting thread is, so that an embedded node does not keep its application alive. */
    private static EventLoopGroup eventLoop(String name) {
        return new NioEventLoopGroup(
                1, new DefaultThreadFactory(name, Thread.currentThread().isDaemon(), Thread.MAX_PRIORITY));
    }
}
