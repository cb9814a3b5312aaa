package dev.assent.it;

import dev.assent.proto.v1.Frame;
import dev.assent.proto.v1.Hello;
import dev.assent.proto.v1.InstanceMessage;
import dev.assent.proto.v1.NodeMessage;
import dev.assent.proto.v1.ParticipantServiceGrpc;
import dev.assent.proto.v1.RefusalCode;
import dev.assent.protocol.CallCounts;
import io.grpc.Channel;
import io.grpc.stub.ClientCallStreamObserver;
import io.grpc.stub.ClientResponseObserver;
import java.time.Duration;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/** A participant that opens transactions, enlists branches in each, and never ends any. */
final class TransactionHoarder implements ClientResponseObserver<InstanceMessage, NodeMessage> {
    private static final String INSTANCE = "hoarder00001";
    private static final int BLOCK = 1_024;
    private static final int TIMEOUT_MILLIS = 600_000;

    private final BlockingQueue<Frame> leases = new LinkedBlockingQueue<>();
    private final AtomicInteger held = new AtomicInteger();
    private final AtomicInteger refused = new AtomicInteger();
    private final AtomicBoolean sawOverload = new AtomicBoolean();
    private int branch;
    private volatile @Nullable ClientCallStreamObserver<InstanceMessage> call;

    TransactionHoarder(Channel node) {
        var unused = ParticipantServiceGrpc.newStub(node).connect(this);
        send(InstanceMessage.newBuilder()
                .setHello(Hello.newBuilder()
                        .setOldestVersion(1)
                        .setNewestVersion(1)
                        .setInstance(INSTANCE)
                        .addResources("hoard")
                        .addResources("other")));
    }

    /** Tries to open the given number of transactions, each with the maximum number of branches. */
    void hoard(int transactions) throws InterruptedException {
        hoard(transactions, CallCounts.MAX_BRANCHES, "hoard");
    }

    /** @param resource "hoard" or "other" */
    void hoard(int transactions, int branches, String resource) throws InterruptedException {
        for (int first = 0; first < transactions; first += BLOCK) {
            send(InstanceMessage.newBuilder().addFrames(Frame.newBuilder().setKind(Frame.Kind.BLOCK_WANTED)));
            Frame lease = leases.poll(30, TimeUnit.SECONDS);
            if (lease == null) {
                throw new IllegalStateException("No ID range was leased.");
            }
            InstanceMessage.Builder message = InstanceMessage.newBuilder();
            int count = Math.min(BLOCK, transactions - first);
            for (int i = 0; i < count; i++) {
                for (int n = 0; n < branches; n++) {
                    message.addFrames(Frame.newBuilder()
                            .setKind(Frame.Kind.ENLIST)
                            .setShard(lease.getShard())
                            .setTerm(lease.getTerm())
                            .setSeq(lease.getSeq() * BLOCK + i)
                            .setBranch(resource + "." + INSTANCE + "." + branch++)
                            .setMillis(TIMEOUT_MILLIS));
                }
                if (message.getFramesCount() >= CallCounts.MAX_BRANCHES || i == count - 1) {
                    send(message);
                    message.clear();
                }
            }
        }
    }

    /** Returns the number of branches that the node accepted. */
    int held() {
        return held.get();
    }

    /** Returns the number of branches that the node rejected. */
    int refused() {
        return refused.get();
    }

    /** Returns whether the node reported an overload. */
    boolean hasSeenOverload() {
        return sawOverload.get();
    }

    private void send(InstanceMessage.Builder message) {
        ClientCallStreamObserver<InstanceMessage> open = call;
        if (open == null) {
            throw new IllegalStateException("The stream is not open.");
        }
        while (!open.isReady() && message.getFramesCount() > 1) {
            LockSupport.parkNanos(Duration.ofMillis(1).toNanos());
        }
        open.onNext(message.build());
    }

    @Override
    public void beforeStart(ClientCallStreamObserver<InstanceMessage> requests) {
        call = requests;
    }

    @Override
    public void onNext(NodeMessage message) {
        for (Frame frame : message.getFramesList()) {
            switch (frame.getKind()) {
                case LEASE -> leases.add(frame);
                case ENLIST_ACKNOWLEDGED -> held.incrementAndGet();
                case ENLIST_REFUSED -> {
                    refused.incrementAndGet();
                    sawOverload.compareAndSet(false, frame.getCode() == RefusalCode.REFUSAL_OVERLOADED_VALUE);
                }
                default -> {}
            }
        }
    }

    @Override
    public void onError(Throwable ended) {}

    @Override
    public void onCompleted() {}
}
