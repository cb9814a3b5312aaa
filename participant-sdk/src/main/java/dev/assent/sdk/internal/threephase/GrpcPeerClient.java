package dev.assent.sdk.internal.threephase;

import dev.assent.proto.peer.v1.AskRequest;
import dev.assent.proto.peer.v1.AskResponse;
import dev.assent.proto.peer.v1.PeerServiceGrpc;
import dev.assent.protocol.threephase.AcceptorAnswer;
import io.grpc.ConnectivityState;
import io.grpc.ManagedChannel;
import io.grpc.stub.StreamObserver;
import java.time.Duration;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/** Sends peer requests over gRPC, and caches the most recently used channels. Thread-safe. */
public final class GrpcPeerClient implements PeerClient, AutoCloseable {
    private static final int MAX_CHANNELS = 64;
    /**
     * The maximum number of concurrent calls. Calls to dead machines stay open until their deadline, and must leave
     * room for others.
     */
    private static final int MAX_CALLS = 2_048;

    private final Semaphore permits = new Semaphore(MAX_CALLS);
    private final PeerTransport transport;
    private final Map<Route, ManagedChannel> channels = new LinkedHashMap<>(16, 0.75f, true);
    private boolean isClosed;

    /** A channel's key. A server that was verified for one resource must not answer for another. */
    private record Route(String address, List<String> identities) {}

    public GrpcPeerClient(PeerTransport transport) {
        this.transport = transport;
    }

    @Override
    public CompletableFuture<List<AcceptorAnswer>> ask(PeerRequest question, Target target, Duration timeout) {
        List<String> addresses = target.addresses();
        CompletableFuture<List<AcceptorAnswer>> answered = new CompletableFuture<>();
        if (!permits.tryAcquire()) {
            answered.completeExceptionally(new IllegalStateException("too many peer requests are in flight"));
            return answered;
        }
        // Split the timeout, so that an unresponsive address leaves time for the others.
        long millis = Math.max(1, timeout.toMillis() / Math.max(1, addresses.size()));
        askNext(
                new PendingRequest(
                        PeerMessageCodec.write(question), addresses.iterator(), target.identities(), millis, answered),
                new IllegalStateException("no peer address is known"));
        return answered.whenComplete((answers, failure) -> permits.release());
    }

    /**
     * A request in flight.
     *
     * @param addresses the addresses that have not been tried yet
     * @param millis the timeout per address
     */
    private record PendingRequest(
            AskRequest request,
            Iterator<String> addresses,
            List<String> identities,
            long millis,
            CompletableFuture<List<AcceptorAnswer>> answered) {}

    /**
     * Tries the next address. Another process of the same resource may be alive, and it shares the same row.
     *
     * @param failure the failure of the previous address
     */
    private void askNext(PendingRequest pending, Throwable failure) {
        if (!pending.addresses().hasNext()) {
            pending.answered().completeExceptionally(failure);
            return;
        }
        try {
            PeerServiceGrpc.newStub(channel(new Route(pending.addresses().next(), pending.identities())))
                    .withDeadlineAfter(pending.millis(), TimeUnit.MILLISECONDS)
                    .ask(pending.request(), new StreamObserver<>() {
                        @Override
                        public void onNext(AskResponse response) {
                            pending.answered().complete(PeerMessageCodec.read(response));
                        }

                        @Override
                        public void onError(Throwable reason) {
                            askNext(pending, reason);
                        }

                        @Override
                        public void onCompleted() {
                            pending.answered()
                                    .completeExceptionally(new IllegalStateException("the peer sent no response"));
                        }
                    });
        } catch (RuntimeException e) {
            askNext(pending, e);
        }
    }

    private synchronized ManagedChannel channel(Route route) {
        if (isClosed) {
            throw new IllegalStateException("the process is shutting down");
        }
        ManagedChannel channel = channels.computeIfAbsent(route, it -> transport.dial(it.address(), it.identities()));
        // Otherwise gRPC fails every call until it reconnects, with a backoff of up to two minutes. A branch would stay
        // in doubt for that long after the network has recovered.
        if (channel.getState(false) == ConnectivityState.TRANSIENT_FAILURE) {
            channel.resetConnectBackoff();
        }
        if (channels.size() > MAX_CHANNELS) {
            Iterator<ManagedChannel> oldest = channels.values().iterator();
            oldest.next().shutdown();
            oldest.remove();
        }
        return channel;
    }

    @Override
    public synchronized void close() {
        isClosed = true;
        channels.values().forEach(ManagedChannel::shutdownNow);
        channels.clear();
    }
}
