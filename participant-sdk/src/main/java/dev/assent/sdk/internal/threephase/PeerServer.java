package dev.assent.sdk.internal.threephase;

import io.grpc.Context;
import io.grpc.BindableService;
import io.grpc.Server;
import java.io.IOException;
import java.net.InetSocketAddress;

/** The gRPC server that receives requests from 3PC peers. */
public final class PeerServer implements AutoCloseable {
    /** The identity of the current caller's certificate; empty without TLS. */
    static final Context.Key<String> CALLER = Context.keyWithDefault("assent-peer", "");

    private final Server server;
    private final String host;

    private PeerServer(Server server, String host) {
        this.server = server;
        this.host = host;
    }

    /**
     * Starts listening.
     *
     * @param at the address to bind; port 0 selects a free port
     * @throws IOException if the address cannot be bound
     */
    public static PeerServer open(InetSocketAddress at, BindableService service) throws IOException {
        return new PeerServer(PeerTransport.serve(at, service), at.getHostString());
    }

    /** Returns the {@code host:port} that is advertised to peers. */
    public String address() {
        return (host.indexOf(':') >= 0 ? "[" + host + "]" : host) + ":" + server.getPort();
    }

    @Override
    public void close() {
        server.shutdownNow();
    }
}
