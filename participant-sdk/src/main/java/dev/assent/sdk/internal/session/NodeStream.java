package dev.assent.sdk.internal.session;

import dev.assent.proto.v1.Hello;
import dev.assent.proto.v1.InstanceMessage;
import dev.assent.proto.v1.Welcome;
import dev.assent.proto.wire.ConnectMethod;
import dev.assent.proto.wire.MessageBytes;
import dev.assent.proto.wire.MessageReader;
import dev.assent.proto.wire.MessageWriter;
import dev.assent.protocol.rpc.Notice;
import dev.assent.protocol.rpc.Request;
import dev.assent.sdk.internal.concurrent.Burst;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ManagedChannel;
import io.grpc.stub.ClientCallStreamObserver;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.ClientResponseObserver;
import java.util.Optional;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * One gRPC stream to one node, from dialing to its end. Runs on the event thread; only {@link #enqueue} and {@link #enqueueRequest}
 * are called from other threads.
 */
final class NodeStream implements ClientResponseObserver<MessageBytes, MessageBytes> {
    /**
     * The flow-control window, in messages that are received but not yet processed. With two, the next message arrives
     * while the previous one is processed.
     */
    private static final int MAX_UNPROCESSED_MESSAGES = 2;

    private final NodeLink link;
    private final NodeChannelFactory channels;
    private final ManagedChannel channel;
    private final StreamSettings settings;
    private final Outbox outbox = new Outbox();
    private @Nullable ClientCallStreamObserver<MessageBytes> call;
    private @Nullable Future<?> timer;
    private boolean isWelcomed;
    private boolean isDisconnecting;
    private boolean hasDisconnected;
    private volatile boolean isEnded;
    private long sentNanos;

    NodeStream(NodeLink link, NodeChannelFactory channels, ManagedChannel channel, StreamSettings settings) {
        this.link = link;
        this.channels = channels;
        this.channel = channel;
        this.settings = settings;
    }

    /** Dials and sends the hello. The link is notified of the result. */
    void start(Hello hello) {
        long boundNanos = settings.welcomeTimeout().toNanos();
        timer = channels.events()
                .schedule(
                        () -> end(new StreamEnd("TIMEOUT", "no answer within " + settings.welcomeTimeout())),
                        boundNanos,
                        TimeUnit.NANOSECONDS);
        ClientCalls.asyncBidiStreamingCall(channel.newCall(ConnectMethod.DESCRIPTOR, CallOptions.DEFAULT), this);
        send(MessageBytes.of(InstanceMessage.newBuilder().setHello(hello).build()));
    }

    /** Returns the channel, which belongs only to this stream and closes with it. */
    Channel connection() {
        return channel;
    }

    /** Adds a one-way message for the shard to the next batch. Callable from any thread. */
    void enqueue(int shard, Notice notice) {
        added(outbox.add(shard, notice));
    }

    /** Adds a diagnostic frame to the next batch. Callable from any thread. */
    void enqueue(Consumer<MessageWriter> frame) {
        added(outbox.add(frame));
    }

    /**
     * Adds a request to the next batch. Callable from any thread.
     *
     * @throws IllegalArgumentException if a participant may not send this request over a stream
     */
    void enqueueRequest(long number, Request request) {
        added(outbox.add(number, request));
    }

    /** Disconnects gracefully: sends the queued frames and the disconnect message, and lets the node end the stream. */
    void disconnect() {
        isDisconnecting = true;
        if (isWelcomed) {
            flush();
        } else {
            end(new StreamEnd("CLOSED", "closed"));
        }
    }

    /**
     * Starts the heartbeat after the welcome. A message is sent at least every third of the lease; otherwise the node
     * considers this process dead.
     */
    void startHeartbeat(long leaseNanos) {
        isWelcomed = true;
        cancelTimer();
        long everyNanos = Math.max(1, leaseNanos / 6);
        timer = channels.events()
                .scheduleWithFixedDelay(
                        () -> {
                            if (!hasDisconnected && System.nanoTime() - sentNanos >= everyNanos) {
                                send(MessageBytes.EMPTY);
                            }
                        },
                        everyNanos,
                        everyNanos,
                        TimeUnit.NANOSECONDS);
    }

    /** Ends the stream from this side. */
    void end(StreamEnd end) {
        if (isEnded) {
            return;
        }
        isEnded = true;
        cancelTimer();
        ClientCallStreamObserver<MessageBytes> open = call;
        if (open != null) {
            open.cancel(end.text(), null);
        }
        channel.shutdownNow();
        link.ended(this, end);
    }

    @Override
    public void beforeStart(ClientCallStreamObserver<MessageBytes> requests) {
        call = requests;
        requests.disableAutoRequestWithInitial(MAX_UNPROCESSED_MESSAGES);
        requests.setOnReadyHandler(() -> onEventThread(this::flush));
    }

    @Override
    public void onNext(MessageBytes message) {
        onEventThread(() -> Burst.run(() -> receive(message)));
    }

    @Override
    public void onError(Throwable broken) {
        onEventThread(() -> end(StreamEnd.of(broken)));
    }

    @Override
    public void onCompleted() {
        onEventThread(() -> end(new StreamEnd("CLOSED", "the node closed the stream")));
    }

    private void added(boolean mustFlush) {
        if (outbox.waitingBytes() > settings.outboxBytes()) {
            later(() -> end(new StreamEnd("OVERFULL", "the node does not read the messages sent to it")));
        } else if (mustFlush) {
            later(this::flush);
        }
    }

    private void receive(MessageBytes bytes) {
        if (isEnded) {
            return;
        }
        MessageReader message;
        Welcome welcome;
        try {
            message = new MessageReader(bytes);
            welcome = message.hasHandshake() ? message.welcome() : null;
        } catch (IllegalArgumentException malformed) {
            end(StreamEnd.malformed("malformed message: " + malformed.getMessage()));
            return;
        }
        dispatch(message, welcome).ifPresentOrElse(this::end, this::requestNext);
    }

    private void requestNext() {
        ClientCallStreamObserver<MessageBytes> open = call;
        if (open != null) {
            // Use a separate task. On the event thread, gRPC would deliver the next message in the middle of another
            // stream's message.
            link.whenProcessed(() -> later(() -> open.request(1)));
        }
    }

    private Optional<StreamEnd> dispatch(MessageReader message, @Nullable Welcome welcome) {
        if (message.frameCount() > MessageBytes.MAX_FRAMES) {
            return Optional.of(StreamEnd.malformed("more than " + MessageBytes.MAX_FRAMES + " frames in a message"));
        }
        if ((welcome != null) == isWelcomed) {
            return Optional.of(StreamEnd.malformed("welcome must be in the first message, and only there"));
        }
        Optional<StreamEnd> problem = welcome == null ? Optional.empty() : link.welcomed(this, welcome);
        return problem.isEmpty() ? link.dispatch(this, message) : problem;
    }

    private void flush() {
        outbox.flushing();
        ClientCallStreamObserver<MessageBytes> open = call;
        if (isEnded || hasDisconnected || !isWelcomed || open == null) {
            return;
        }
        while (open.isReady()) {
            MessageBytes next = outbox.next();
            if (next == null) {
                break;
            }
            send(next);
        }
        if (isDisconnecting && open.isReady()) {
            hasDisconnected = true;
            send(MessageBytes.of(InstanceMessage.newBuilder().setGoodbye(true).build()));
            open.onCompleted();
        }
    }

    private void send(MessageBytes message) {
        ClientCallStreamObserver<MessageBytes> open = call;
        if (open != null && !isEnded) {
            sentNanos = System.nanoTime();
            open.onNext(message);
        }
    }

    private void cancelTimer() {
        Future<?> pending = timer;
        if (pending != null) {
            pending.cancel(false);
        }
    }

    /**
     * Runs the task on the event thread. gRPC calls from that thread except for some failures, which must not run
     * concurrently with it.
     */
    private void onEventThread(Runnable task) {
        if (channels.isEventThread()) {
            task.run();
        } else {
            later(task);
        }
    }

    private void later(Runnable task) {
        try {
            channels.events().execute(task);
        } catch (RejectedExecutionException closed) {
            // The session is closed. Drop the frame, like any frame without a stream.
            isEnded = true;
        }
    }
}
