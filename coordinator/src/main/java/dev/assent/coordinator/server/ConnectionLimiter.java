package dev.assent.coordinator.server;

import dev.assent.coordinator.session.MemoryBudget;
import dev.assent.proto.net.ConnectionAdmission;
import io.grpc.Grpc;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.netty.shaded.io.netty.channel.Channel;
import io.grpc.netty.shaded.io.netty.channel.ChannelHandler.Sharable;
import io.grpc.netty.shaded.io.netty.channel.ChannelHandlerContext;
import io.grpc.netty.shaded.io.netty.channel.ChannelInboundHandlerAdapter;
import java.net.SocketAddress;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Applies {@link ConnectionAdmission} to the client port, and installs a {@link ConnectionGuard} on each connection.
 * Runs before gRPC in the pipeline of the listening socket, and after authorization as an interceptor.
 */
@Sharable
final class ConnectionLimiter extends ChannelInboundHandlerAdapter implements ServerInterceptor {
    private static final Logger LOG = LoggerFactory.getLogger(ConnectionLimiter.class);

    private final ConnectionAdmission admission;
    private final MemoryBudget budget;

    ConnectionLimiter(ConnectionLimits limits) {
        this.admission = new ConnectionAdmission(
                limits.maxConnections(),
                System::nanoTime,
                reason -> LOG.warn("Dropping connections on the client port: reason={}", reason));
        this.budget = new MemoryBudget(limits.heldBytes());
    }

    ConnectionAdmission admission() {
        return admission;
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
        connection.pipeline().addLast(new ConnectionGuard(budget.open()));
        ctx.fireChannelRead(connection);
    }

    @Override
    public <Q, A> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
        admission.established(
                call.getAttributes().get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR),
                call.getAttributes().get(Grpc.TRANSPORT_ATTR_SSL_SESSION));
        return next.startCall(call, headers);
    }
}
