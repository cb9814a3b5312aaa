package dev.assent.sdk.internal.session;

import dev.assent.proto.tls.TlsSource;
import dev.assent.sdk.internal.concurrent.DaemonThreadFactory;
import io.grpc.ChannelCredentials;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.grpc.netty.shaded.io.netty.channel.ChannelOption;
import io.grpc.netty.shaded.io.netty.channel.EventLoopGroup;
import io.grpc.netty.shaded.io.netty.channel.epoll.Epoll;
import io.grpc.netty.shaded.io.netty.channel.epoll.EpollEventLoopGroup;
import io.grpc.netty.shaded.io.netty.channel.epoll.EpollSocketChannel;
import io.grpc.netty.shaded.io.netty.channel.nio.NioEventLoopGroup;
import io.grpc.netty.shaded.io.netty.channel.socket.nio.NioSocketChannel;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * Creates the gRPC channels to the nodes. One thread serves all channels and is also the session's event thread, so
 * messages are processed where they are read, without a hand-off. This is the only class in the package that knows the
 * transport.
 */
final class NodeChannelFactory implements AutoCloseable {
    private static final int WINDOW_BYTES = 4 << 20;
    private static final int MAX_MESSAGE_BYTES = 4 << 20;
    private static final long KEEP_ALIVE_SECONDS = 10;
    private static final long KEEP_ALIVE_TIMEOUT_SECONDS = 5;

    /** Linux's epoll costs less than the JDK's selector, especially when other threads send. */
    private static final boolean IS_NATIVE = Epoll.isAvailable();

    private final AtomicReference<@Nullable Thread> thread = new AtomicReference<>();
    private final EventLoopGroup loop;
    private final Duration connectTimeout;
    private final Optional<TlsSource> tls;

    @SuppressWarnings("deprecation") // the replacement of these groups needs Netty 4.2, which older gRPC versions lack
    NodeChannelFactory(Duration connectTimeout, Optional<TlsSource> tls) {
        this.connectTimeout = connectTimeout;
        this.tls = tls;
        this.loop = IS_NATIVE ? new EpollEventLoopGroup(1, this::newThread) : new NioEventLoopGroup(1, this::newThread);
    }

    /** Returns the event thread as an executor, which rejects tasks after the close. */
    ScheduledExecutorService events() {
        return loop.next();
    }

    boolean isEventThread() {
        return Thread.currentThread() == thread.get();
    }

    /**
     * Returns a new channel for one connection attempt. A reused channel would apply its own backoff, and meanwhile
     * fail attempts with an earlier error.
     */
    ManagedChannel dial(NodeAddress address) {
        return NettyChannelBuilder.forAddress(address.host(), address.port(), credentials())
                .eventLoopGroup(loop)
                .channelType(IS_NATIVE ? EpollSocketChannel.class : NioSocketChannel.class)
                .withOption(ChannelOption.CONNECT_TIMEOUT_MILLIS, (int) connectTimeout.toMillis())
                .directExecutor()
                .flowControlWindow(WINDOW_BYTES)
                .maxInboundMessageSize(MAX_MESSAGE_BYTES)
                .keepAliveTime(KEEP_ALIVE_SECONDS, TimeUnit.SECONDS)
                .keepAliveTimeout(KEEP_ALIVE_TIMEOUT_SECONDS, TimeUnit.SECONDS)
                .disableRetry()
                .build();
    }

    private ChannelCredentials credentials() {
        try {
            return tls.isPresent() ? tls.get().read().credentials() : InsecureChannelCredentials.create();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public void close() {
        Future<?> unused = loop.shutdownGracefully(0, 1, TimeUnit.SECONDS);
    }

    private Thread newThread(Runnable task) {
        Thread created = DaemonThreadFactory.single(task, "assent-sessions");
        thread.set(created);
        return created;
    }
}
