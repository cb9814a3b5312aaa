package dev.assent.coordinator.monitor;

import dev.assent.coordinator.util.FileDescriptors;
import io.grpc.netty.shaded.io.netty.bootstrap.ServerBootstrap;
import io.grpc.netty.shaded.io.netty.buffer.Unpooled;
import io.grpc.netty.shaded.io.netty.channel.Channel;
import io.grpc.netty.shaded.io.netty.channel.ChannelFuture;
import io.grpc.netty.shaded.io.netty.channel.ChannelFutureListener;
import io.grpc.netty.shaded.io.netty.channel.ChannelHandlerContext;
import io.grpc.netty.shaded.io.netty.channel.ChannelInitializer;
import io.grpc.netty.shaded.io.netty.channel.EventLoopGroup;
import io.grpc.netty.shaded.io.netty.channel.SimpleChannelInboundHandler;
import io.grpc.netty.shaded.io.netty.channel.nio.NioEventLoopGroup;
import io.grpc.netty.shaded.io.netty.channel.socket.SocketChannel;
import io.grpc.netty.shaded.io.netty.channel.socket.nio.NioServerSocketChannel;
import io.grpc.netty.shaded.io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.grpc.netty.shaded.io.netty.handler.codec.http.FullHttpResponse;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpHeaderNames;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpHeaderValues;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpMethod;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpRequest;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpResponseStatus;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpServerCodec;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpVersion;
import io.grpc.netty.shaded.io.netty.util.concurrent.DefaultThreadFactory;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.Comparator;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Serves {@code /ready} and {@code /metrics} without authentication, on one thread of its own.
 *
 * <p>Any client can reach this port, so its cost is bounded. A connection serves one request and lives for at most ten
 * seconds. At the connection limit, the address with the most connections loses its oldest. Refusing the new connection
 * instead would let idle connections block the probe. Scrapes within half a second share one result.
 */
@SuppressWarnings("deprecation") // an embedded node may run on a gRPC version without Netty 4.2
public final class HttpEndpoint implements AutoCloseable {
    /** The maximum number of open connections. */
    static final int MAX_CONNECTIONS = (int) Math.min(128, FileDescriptors.limit() / 16);

    private static final Logger LOG = LoggerFactory.getLogger(HttpEndpoint.class);
    private static final long CONNECTION_SECONDS = 10;
    private static final long SCRAPE_REUSE_MILLIS = 500;

    /** The content type of Prometheus's text format, which also suits the other responses. */
    private static final String TEXT = "text/plain; version=0.0.4; charset=utf-8";

    private final EventLoopGroup thread = new NioEventLoopGroup(1, new DefaultThreadFactory("assent-http", true));
    private final BooleanSupplier isReady;
    private final Supplier<String> metrics;

    // Confined to the endpoint's thread.
    private final Map<InetAddress, Deque<Channel>> connections = new LinkedHashMap<>();
    private int connectionCount;
    private byte[] lastScrape = new byte[0];

    private HttpEndpoint(BooleanSupplier isReady, Supplier<String> metrics) {
        this.isReady = isReady;
        this.metrics = metrics;
    }

    /**
     * Starts listening. Neither supplier may block.
     *
     * @param metrics returns the metrics in Prometheus's text format
     * @throws IOException if the address is in use
     */
    public static HttpEndpoint start(InetSocketAddress address, BooleanSupplier isReady, Supplier<String> metrics)
            throws IOException {
        HttpEndpoint endpoint = new HttpEndpoint(isReady, metrics);
        ChannelFuture bound = new ServerBootstrap()
                .group(endpoint.thread)
                .channel(NioServerSocketChannel.class)
                .childHandler(new ChannelInitializer<SocketChannel>() {
                    @Override
                    protected void initChannel(SocketChannel connection) {
                        endpoint.admit(connection);
                    }
                })
                .bind(address)
                .awaitUninterruptibly();
        if (!bound.isSuccess()) {
            endpoint.close();
            throw new IOException("Could not listen on " + address + " (node.http-port).", bound.cause());
        }
        return endpoint;
    }

    private void admit(SocketChannel connection) {
        if (connectionCount >= MAX_CONNECTIONS) {
            var unused = Collections.max(connections.values(), Comparator.comparingInt(Deque::size))
                    .getFirst()
                    .close();
        }
        InetAddress source = connection.remoteAddress().getAddress();
        Deque<Channel> ofSource = connections.computeIfAbsent(source, unknown -> new ArrayDeque<>());
        ofSource.add(connection);
        connectionCount++;
        Future<?> expiry = thread.schedule(() -> connection.close(), CONNECTION_SECONDS, TimeUnit.SECONDS);
        var unused = connection.closeFuture().addListener(closed -> {
            expiry.cancel(false);
            connectionCount--;
            ofSource.remove(connection);
            if (ofSource.isEmpty()) {
                connections.remove(source);
            }
        });
        connection.pipeline().addLast(new HttpServerCodec(), new RequestHandler());
    }

    private FullHttpResponse respond(HttpRequest request) {
        if (request.decoderResult().isFailure()) {
            return response(HttpResponseStatus.BAD_REQUEST, "This port serves HTTP/1.1.\n");
        }
        if (!request.method().equals(HttpMethod.GET) && !request.method().equals(HttpMethod.HEAD)) {
            return response(HttpResponseStatus.METHOD_NOT_ALLOWED, "Use GET.\n");
        }
        return switch (request.uri().split("\\?", 2)[0]) {
            case "/ready" ->
                isReady.getAsBoolean()
                        ? response(HttpResponseStatus.OK, "ready\n")
                        : response(HttpResponseStatus.SERVICE_UNAVAILABLE, "not ready\n");
            case "/metrics" -> response(HttpResponseStatus.OK, scrape());
            default -> response(HttpResponseStatus.NOT_FOUND, "This port serves /metrics and /ready.\n");
        };
    }

    private byte[] scrape() {
        if (lastScrape.length == 0) {
            lastScrape = metrics.get().getBytes(StandardCharsets.UTF_8);
            var unused = thread.schedule(() -> lastScrape = new byte[0], SCRAPE_REUSE_MILLIS, TimeUnit.MILLISECONDS);
        }
        return lastScrape;
    }

    private static FullHttpResponse response(HttpResponseStatus status, String body) {
        return response(status, body.getBytes(StandardCharsets.UTF_8));
    }

    private static FullHttpResponse response(HttpResponseStatus status, byte[] body) {
        FullHttpResponse response =
                new DefaultFullHttpResponse(HttpVersion.HTTP_1_1, status, Unpooled.wrappedBuffer(body));
        response.headers()
                .set(HttpHeaderNames.CONTENT_TYPE, TEXT)
                .setInt(HttpHeaderNames.CONTENT_LENGTH, body.length)
                .set(HttpHeaderNames.CONNECTION, HttpHeaderValues.CLOSE);
        return response;
    }

    /** Closes all connections and releases the port. */
    @Override
    public void close() {
        thread.shutdownGracefully(0, 1, TimeUnit.SECONDS).awaitUninterruptibly(2, TimeUnit.SECONDS);
    }

    /** Answers the first request of a connection and discards everything else. */
    private final class RequestHandler extends SimpleChannelInboundHandler<Object> {
        private boolean isAnswered;

        @Override
        protected void channelRead0(ChannelHandlerContext ctx, Object message) {
            if (message instanceof HttpRequest request && !isAnswered) {
                isAnswered = true;
                ctx.channel().config().setAutoRead(false);
                var unused = ctx.writeAndFlush(respond(request)).addListener(ChannelFutureListener.CLOSE);
            }
        }

        @Override
        public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
            // Any client can cause this, so a higher level would let it fill the log.
            LOG.debug("Closed an HTTP connection: cause={}", cause.toString());
            var unused = ctx.close();
        }
    }
}
