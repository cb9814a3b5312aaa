package dev.assent.it;

import dev.assent.api.TransactionId;
import dev.assent.coordinator.admin.AdminErrors;
import dev.assent.proto.tls.CertificateIdentity;
import dev.assent.proto.v1.CoordinatorServiceGrpc;
import dev.assent.proto.v1.CoordinatorServiceGrpc.CoordinatorServiceBlockingStub;
import dev.assent.proto.v1.Frame;
import dev.assent.proto.v1.Hello;
import dev.assent.proto.v1.InstanceMessage;
import dev.assent.proto.v1.NodeMessage;
import dev.assent.proto.v1.ParticipantServiceGrpc;
import io.grpc.ChannelCredentials;
import io.grpc.Grpc;
import io.grpc.ManagedChannel;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.StreamObserver;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/** A client with a valid certificate that uses only the published protocol, and sends whatever a test wants. */
final class HostileClient implements AutoCloseable {
    private static final AtomicLong NONCES = new AtomicLong();
    private static final long LAST_REQUEST = 999;

    private final String identity;
    private final ManagedChannel channel;

    /** Connects to the leader as {@code spiffe://shop/PATH}. */
    HostileClient(TlsCluster cluster, String path) {
        this(cluster.leader(), path, cluster.credentials(path));
    }

    HostileClient(String address, String path, ChannelCredentials credentials) {
        this.identity = "spiffe://shop/" + path;
        this.channel = Grpc.newChannelBuilder(address, credentials).build();
    }

    ManagedChannel channel() {
        return channel;
    }

    CoordinatorServiceBlockingStub calls() {
        return CoordinatorServiceGrpc.newBlockingStub(channel).withDeadlineAfter(TlsCluster.TIMEOUT);
    }

    /** Returns a valid hello with a new instance ID. */
    Hello.Builder hello(String... resources) {
        String nonce = "%016d".formatted(NONCES.incrementAndGet());
        return Hello.newBuilder()
                .setOldestVersion(1)
                .setNewestVersion(1)
                .setNonce(nonce)
                .setInstance(CertificateIdentity.instanceId(identity, nonce))
                .addAllResources(List.of(resources));
    }

    Session open(Hello.Builder hello) {
        return new Session(hello.build());
    }

    static Frame.Builder frame(Frame.Kind kind, TransactionId xid, String branch) {
        return Frame.newBuilder()
                .setKind(kind)
                .setShard(xid.shard())
                .setTerm(xid.term())
                .setSeq(xid.seq())
                .setBranch(branch);
    }

    @Override
    public void close() {
        channel.shutdownNow();
    }

    /** One participant stream. */
    final class Session implements StreamObserver<NodeMessage> {
        private final String instance;
        private final StreamObserver<InstanceMessage> requests;
        private final BlockingQueue<Frame> received = new LinkedBlockingQueue<>();
        private final CompletableFuture<String> opened = new CompletableFuture<>();
        private final CompletableFuture<String> ended = new CompletableFuture<>();

        private Session(Hello hello) {
            this.instance = hello.getInstance();
            this.requests = ParticipantServiceGrpc.newStub(channel).connect(this);
            requests.onNext(InstanceMessage.newBuilder().setHello(hello).build());
        }

        /** Returns a branch ID that names this instance. */
        String branch(String resource) {
            return resource + "." + instance + ".1";
        }

        /** Waits for the handshake, and returns WELCOME or the reason of the refusal. */
        String handshake() {
            return opened.orTimeout(TlsCluster.TIMEOUT.toSeconds(), TimeUnit.SECONDS)
                    .join();
        }

        /** Completes with the reason for which the stream ended, which is empty if the connection was closed. */
        CompletableFuture<String> ended() {
            return ended;
        }

        void send(List<Frame> frames) {
            requests.onNext(InstanceMessage.newBuilder().addAllFrames(frames).build());
        }

        /** Sends the frames to shard 0 and returns all responses, once the shard has processed the frames. */
        List<Frame> exchange(List<Frame> frames) throws InterruptedException {
            send(frames);
            send(List.of(Frame.newBuilder()
                    .setKind(Frame.Kind.OUTCOME)
                    .setTerm(TransactionId.MAX_NUMBER)
                    .setRequest(LAST_REQUEST)
                    .build()));
            List<Frame> responses = new ArrayList<>();
            while (true) {
                Frame next = Objects.requireNonNull(
                        received.poll(TlsCluster.TIMEOUT.toSeconds(), TimeUnit.SECONDS),
                        () -> "no response; the stream: " + ended.getNow("open"));
                if (next.getRequest() == LAST_REQUEST) {
                    return responses;
                } else if (next.getKind() != Frame.Kind.MEMBERS) {
                    responses.add(next);
                }
            }
        }

        List<Frame> exchange(Frame.Builder frame) throws InterruptedException {
            return exchange(List.of(frame.build()));
        }

        @Override
        public void onNext(NodeMessage message) {
            opened.complete("WELCOME");
            received.addAll(message.getFramesList());
        }

        @Override
        public void onError(Throwable failure) {
            ended.complete(AdminErrors.reason((StatusRuntimeException) failure));
            opened.complete(ended.join());
        }

        @Override
        public void onCompleted() {
            ended.complete("COMPLETED");
        }
    }
}
