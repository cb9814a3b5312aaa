package dev.assent.coordinator.replication;

import dev.assent.coordinator.util.FileDescriptors;
import dev.assent.proto.net.ConnectionAdmission;
import java.net.SocketAddress;
import java.util.concurrent.TimeUnit;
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
import org.apache.ratis.thirdparty.io.netty.util.concurrent.DefaultThreadFactory;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Applies {@link ConnectionAdmission} to the Raft port, whose server uses Ratis's own copy of Netty. Also closes a
 * connection that does not read its replies, because they would queue without a limit. Thread-safe.
 */
@Sharable
final class RaftConnectionLimiter extends ChannelInboundHandlerAdapter implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(RaftConnectionLimiter.class);
    private static final int MAX_CONNECTIONS = 1_024;
    private static final int SHARE_OF_DESCRIPTORS = 16;

    /** Replies take a few dozen bytes each, so a peer that reads them stays far below this. */
    private static final long MAX_UNREAD_BYTES = 256 << 10;

    private final ConnectionAdmission admission = new ConnectionAdmission(
            (int) Math.max(2, Math.min(MAX_CONNECTIONS, FileDescriptors.limit() / SHARE_OF_DESCRIPTORS)),
            System::nanoTime,
            reason -> LOG.warn("Dropping connections on the Raft port: reason={}", reason));

    private volatile @Nullable EventLoopGroup boss;
    private volatile @Nullable EventLoopGroup workers;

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
        connection.pipeline().addLast(new ChannelInboundHandlerAdapter() {
            @Override
            public void channelRead(ChannelHandlerContext reading, Object bytes) {
                if (connection.bytesBeforeWritable() > MAX_UNREAD_BYTES) {
                    close.run();
                }
                reading.fireChannelRead(bytes);
            }
        });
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
}
