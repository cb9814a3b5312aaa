package dev.assent.sdk.internal.threephase;

import dev.assent.proto.net.ConnectionAdmission;
import dev.assent.proto.tls.CertificateIdentity;
import io.grpc.Context;
import io.grpc.Contexts;
import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.Grpc;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.Status;
import io.grpc.netty.shaded.io.netty.channel.Channel;
import io.grpc.netty.shaded.io.netty.channel.ChannelHandlerContext;
import io.grpc.netty.shaded.io.netty.channel.ChannelInboundHandlerAdapter;
import java.net.SocketAddress;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;

/**
 * Admits connections to the 3PC port, and identifies the caller of each request. A connection stays pending, and can be
 * displaced, until one of its requests is answered. A certificate without a ticket therefore holds no lasting slot.
 */
final class PeerGate extends ChannelInboundHandlerAdapter implements ServerInterceptor {
    /** The identity of the current caller's certificate; empty without TLS. */
    static final Context.Key<String> CALLER = Context.keyWithDefault("assent-peer", "");

    private final ConnectionAdmission admission;

    PeerGate(ConnectionAdmission admission) {
        this.admission = admission;
    }

    /** Runs in the pipeline of the listening socket, before gRPC sees the connection. */
    @Override
    public void channelRead(ChannelHandlerContext context, Object accepted) {
        Channel connection = (Channel) accepted;
        SocketAddress remote = connection.remoteAddress();
        if (admission.admit(remote, () -> close(connection))) {
            var unused = connection.closeFuture().addListener(closed -> admission.closed(remote));
            context.fireChannelRead(connection);
        } else {
            connection.unsafe().closeForcibly();
        }
    }

    /** Bypasses gRPC's handlers, which would wait for the connection's calls. */
    private static void close(Channel connection) {
        if (connection.isRegistered()) {
            connection.eventLoop().execute(() -> connection.unsafe().close(connection.newPromise()));
        }
    }

    @Override
    public <Q, R> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
        SSLSession session = call.getAttributes().get(Grpc.TRANSPORT_ATTR_SSL_SESSION);
        String identity = "";
        try {
            if (session != null) {
                X509Certificate certificate = (X509Certificate) session.getPeerCertificates()[0];
                certificate.checkValidity();
                identity = CertificateIdentity.of(certificate);
            }
        } catch (SSLPeerUnverifiedException | CertificateException e) {
            call.close(Status.UNAUTHENTICATED.withDescription(e.getMessage()), new Metadata());
            return new ServerCall.Listener<>() {};
        }
        ServerCall<Q, R> establishing = new SimpleForwardingServerCall<>(call) {
            @Override
            public void sendMessage(R answer) {
                admission.established(call.getAttributes().get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR), session);
                super.sendMessage(answer);
            }
        };
        return Contexts.interceptCall(Context.current().withValue(CALLER, identity), establishing, headers, next);
    }
}
