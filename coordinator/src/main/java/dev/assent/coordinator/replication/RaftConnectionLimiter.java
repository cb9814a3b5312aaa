package dev.assent.coordinator.replication;

import dev.assent.coordinator.util.FileDescriptors;
import dev.assent.proto.net.ConnectionAdmission;
import java.net.SocketAddress;
import java.util.Comparator;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.ratis.thirdparty.io.grpc.netty.NettyServerBuilder;
import org.apache.ratis.thirdparty.io.netty.channel.Channel;
import org.apache.ratis.thirdparty.io.netty.channel.ChannelHandler.Sharable;
import org.apache.ratis.thirdparty.io.netty.channel.ChannelHandlerContext;
import org.apache.ratis.thirdparty.io.netty.channel.ChannelInboundHandlerAdapter;
import org.apache.ratis.thirdparty.io.netty.channel.EventLoopGroup;
import org.apache.ratis.thirdparty.io.netty.channel.ServerChannel;
import org.apache.ratis.thirdparty.io.netty.channel.epoll.Epoll;
import org.apache.ratis.thirdparty.io.netty.channel.epoll.EpollEventLoopGroup;
import org.apache.ratis.thirdparty.io.netty.channel.epoll.EpollServerSocketChannel;
import org.apache.ratis.thirdparty.io.netty.channel.nio.NioEventLoopGroup;
import org.apache.ratis.thirdparty.io.netty.channel.socket.nio.NioServerSocketChannel;
import org.apache.ratis.thirdparty.io.netty.handler.codec.http2.Http2ConnectionHandler;
import org.apache.ratis.thirdparty.io.netty.util.concurrent.DefaultThreadFactory;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Applies {@link ConnectionAdmission} to the Raft port, whose server uses Ratis's own copy of Netty. Also closes
 * connections that hold too much memory in unread replies or open calls. Thread-safe.
 */
@Sharable
final class RaftConnectionLimiter extends ChannelInboundHandlerAdapter implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(RaftConnectionLimiter.class);
    private static final int MAX_CONNECTIONS = 1_024;
    private static final int SHARE_OF_DESCRIPTORS = 16;

    /** Replies take a few dozen bytes each, so a peer that reads them stays far below this. */
    private static final long MAX_UNREAD_BYTES = 256 << 10;

    /** The calls of all connections may hold an eighth of the heap within their free allowances. */
    private static final long HEAP_BYTES_PER_CALL = 8 * RaftBufferLimiter.FREE_BYTES;

    /** A leader keeps two calls open per shard. The rest is for elections, snapshots and former leaders. */
    private static final int MIN_CALLS_PER_SHARD = 32;

    private final ConnectionAdmission admission = new ConnectionAdmission(
            (int) Math.max(2, Math.min(MAX_CONNECTIONS, FileDescriptors.limit() / SHARE_OF_DESCRIPTORS)),
            System::nanoTime,
            reason -> LOG.warn("Dropping connections on the Raft port: reason={}", reason));

    private final Set<MemoryGuard> guards = ConcurrentHashMap.newKeySet();
    private final AtomicInteger openCalls = new AtomicInteger();
    private final long maxCalls;
    private volatile @Nullable EventLoopGroup boss;
    private volatile @Nullable EventLoopGroup workers;

    RaftConnectionLimiter(int shards) {
        this.maxCalls = Math.max(
                (long) MIN_CALLS_PER_SHARD * shards, Runtime.getRuntime().maxMemory() / HEAP_BYTES_PER_CALL);
    }

    ConnectionAdmission admission() {
        return admission;
    }

    /** Installs this handler on the server's listening socket. gRPC allows that only with explicit event loops. */
    NettyServerBuilder install(NettyServerBuilder builder) {
        boss = eventLoops(1);
        workers = eventLoops(0);
        return builder.bossEventLoopGroup(boss).workerEventLoopGroup(workers).channelFactory(() -> {
            ServerChannel listening =
                    Epoll.isAvailable() ? new EpollServerSocketChannel() : new NioServerSocketChannel();
            listening.pipeline().addLast(this);
            return listening;
        });
    }

    private static EventLoopGroup eventLoops(int count) {
        DefaultThreadFactory threads = new DefaultThreadFactory("assent-raft-io", true);
        return Epoll.isAvailable() ? new EpollEventLoopGroup(count, threads) : new NioEventLoopGroup(count, threads);
    }

    @Override
    public void channelRead(ChannelHandlerContext ctx, Object accepted) {
        Channel connection = (Channel) accepted;
        SocketAddress remote = connection.remoteAddress();
        // Bypass the pipeline, whose handlers would wait for the client in order to close gracefully.
        Runnable close =
                () -> connection.eventLoop().execute(() -> connection.unsafe().close(connection.voidPromise()));
        if (!admission.admit(remote, close)) {
            connection.unsafe().closeForcibly();
            return;
        }
        var unused = connection.closeFuture().addListener(closed -> admission.closed(remote));
        connection.pipeline().addLast(new MemoryGuard(close));
        ctx.fireChannelRead(connection);
    }

    /** Stops the event loops. Waits for the accepting thread, which releases the port. */
    @Override
    public void close() {
        EventLoopGroup accepting = boss;
        EventLoopGroup working = workers;
        if (accepting != null && working != null) {
            var unused = working.shutdownGracefully(0, 1, TimeUnit.SECONDS);
            accepting.shutdownGracefully(0, 1, TimeUnit.SECONDS).awaitUninterruptibly(1, TimeUnit.SECONDS);
        }
    }

    /** Checks one connection after each read. Beyond the limit of calls, the connection with the most is closed. */
    private final class MemoryGuard extends ChannelInboundHandlerAdapter {
        private final Runnable close;
        private final AtomicInteger calls = new AtomicInteger();

        MemoryGuard(Runnable close) {
            this.close = close;
        }

        @Override
        public void channelRead(ChannelHandlerContext ctx, Object bytes) {
            ctx.fireChannelRead(bytes);
            Http2ConnectionHandler http = ctx.pipeline().get(Http2ConnectionHandler.class);
            if (http == null) {
                return;
            } else if (ctx.channel().bytesBeforeWritable() > MAX_UNREAD_BYTES) {
                close.run();
            }
            int active = http.connection().numActiveStreams();
            if (active != calls.get() && count(active) > maxCalls) {
                guards.stream()
                        .max(Comparator.comparingInt(guard -> guard.calls.get()))
                        .ifPresent(largest -> {
                            // Uncount it now, so that no further connection is closed for the same calls.
                            largest.count(0);
                            largest.close.run();
                        });
            }
        }

        private int count(int active) {
            return openCalls.addAndGet(active - calls.getAndSet(active));
        }

        @Override
        public void handlerAdded(ChannelHandlerContext ctx) {
            guards.add(this);
        }

        @Override
        public void handlerRemoved(ChannelHandlerContext ctx) {
            guards.remove(this);
            count(0);
        }
    }
}
