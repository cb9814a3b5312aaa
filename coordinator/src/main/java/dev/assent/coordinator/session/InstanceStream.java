package dev.assent.coordinator.session;

import dev.assent.api.InstanceId;
import dev.assent.api.ResourceName;
import dev.assent.coordinator.security.Callers;
import dev.assent.proto.v1.Hello;
import dev.assent.proto.v1.InstanceActivity;
import dev.assent.proto.v1.Welcome;
import dev.assent.proto.wire.MessageBytes;
import dev.assent.proto.wire.MessageReader;
import dev.assent.protocol.access.Caller;
import dev.assent.protocol.coordinator.Input;
import io.grpc.Status.Code;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The server side of one participant instance's stream. gRPC delivers messages sequentially. A shard, the timer or a
 * replacing stream may close the stream at any time from another thread.
 */
final class InstanceStream implements StreamObserver<MessageBytes> {
    private static final Logger LOG = LoggerFactory.getLogger(InstanceStream.class);

    private static final int MAX_SOFTWARE_LENGTH = 100;

    private final SessionContext context;
    private final Caller caller = Callers.current();
    private final OutboundFlowControl outbox;
    private final InboundFlowControl intake;
    private final AtomicBoolean isEnded = new AtomicBoolean();
    private volatile @Nullable InstanceId instance;
    private volatile InstanceActivity description = InstanceActivity.getDefaultInstance();

    InstanceStream(SessionContext context, ServerCallStreamObserver<MessageBytes> observer) {
        this.context = context;
        this.outbox = new OutboundFlowControl(
                observer, context.limits(), context.budget().open(), context.nanoClock());
        this.intake = new InboundFlowControl(context, observer);
    }

    /** Describes the instance for display, once the stream is open. */
    InstanceActivity description() {
        return description;
    }

    /** Requests the first message. */
    void start() {
        intake.requestNext();
    }

    /** Sends a message, or closes the stream if the participant is not reading. */
    void send(MessageBytes message) {
        outbox.send(message);
        endOnOverflow();
    }

    void transportReady() {
        outbox.drain();
    }

    /** Closes the stream if the participant was silent for the session lease or is not reading. */
    void check() {
        endOnOverflow();
        if (intake.isSilent()) {
            end(new StreamRefusal(
                    Code.DEADLINE_EXCEEDED,
                    instance == null ? "NO_HELLO" : "SILENT",
                    "nothing was received for " + context.membership().sessionLease()));
        }
    }

    @Override
    public void onNext(MessageBytes bytes) {
        if (isEnded.get()) {
            return;
        }
        StreamRefusal refusal = read(bytes);
        if (refusal != null) {
            end(refusal);
        }
    }

    @Override
    public void onError(Throwable broken) {
        LOG.debug("Participant stream broke: instance={}, cause={}", instance, broken.getMessage());
        broken();
    }

    @Override
    public void onCompleted() {
        close(false);
        outbox.close(null);
    }

    /** Cleans up after the connection is lost. */
    void broken() {
        close(false);
        outbox.abandon();
    }

    /** Closes the stream from the node's side. */
    void end(StreamRefusal refusal) {
        if (refusal.reason().equals("DENIED")) {
            context.deniedStreams().increment();
            LOG.warn("Denied a call: call={}, identity={}, cause={}", "Connect", caller.identity(), refusal.text());
        }
        if (close(false)) {
            LOG.info(
                    "Closed a participant stream: instance={}, detail={}, reason={}",
                    instance,
                    refusal.text(),
                    refusal.reason());
        }
        outbox.close(refusal.exception());
    }

    private @Nullable StreamRefusal read(MessageBytes bytes) {
        MessageReader message;
        try {
            message = new MessageReader(bytes);
        } catch (IllegalArgumentException malformed) {
            return StreamRefusal.invalid("malformed message: " + malformed.getMessage());
        }
        StreamRefusal refusal = InboundFlowControl.outOfBounds(message);
        if (refusal == null && instance == null) {
            refusal = handshake(message);
        }
        return refusal == null && !isEnded.get() ? take(message) : refusal;
    }

    private @Nullable StreamRefusal handshake(MessageReader message) {
        if (!message.hasHandshake()) {
            return StreamRefusal.invalid("the first message must contain hello");
        }
        Hello hello;
        try {
            hello = message.hello();
        } catch (IllegalArgumentException malformed) {
            return StreamRefusal.invalid("hello: " + malformed.getMessage());
        }
        Handshake result = Handshake.of(hello, context.membership().cluster(), caller);
        if (result instanceof Handshake.Refused refused) {
            return refused.refusal();
        }
        Handshake.Accepted accepted = (Handshake.Accepted) result;
        instance = accepted.instance();
        description = InstanceActivity.newBuilder()
                .setInstance(accepted.instance().toString())
                .setName(accepted.name())
                .addAllResources(accepted.resources().stream()
                        .map(ResourceName::toString)
                        .toList())
                .setIdentity(
                        caller.identity().isAnonymous() ? "" : caller.identity().name())
                .setSoftware(hello.getSoftware()
                        .substring(
                                0,
                                Math.min(
                                        MAX_SOFTWARE_LENGTH, hello.getSoftware().length())))
                .build();
        InstanceStream replaced = context.table()
                .open(
                        this,
                        new Input.SessionOpened(
                                accepted.instance(),
                                accepted.name(),
                                accepted.resources(),
                                accepted.secondInstanceResources(),
                                caller),
                        accepted.peer());
        if (replaced != null) {
            // Close the old stream first. It receives nothing more, even if this stream fails.
            replaced.end(
                    new StreamRefusal(Code.ABORTED, "REPLACED", "the instance opened another stream to this node"));
        }
        if (isEnded.get()) {
            // The timer closed the stream during the handshake, before there was a session to close.
            context.table().close(this, new Input.SessionClosed(accepted.instance(), false));
            return null;
        }
        outbox.welcome(welcome(accepted.version()));
        return null;
    }

    private Welcome welcome(int version) {
        WelcomeInfo membership = context.membership();
        return Welcome.newBuilder()
                .setVersion(version)
                .setCluster(membership.cluster().toString())
                .setShards(membership.shards())
                .setNode(membership.node().value())
                .setSessionLeaseMillis((int) membership.sessionLease().toMillis())
                .addAllLeads(context.table().leads())
                .build();
    }

    private @Nullable StreamRefusal take(MessageReader message) {
        InstanceId from = instance;
        if (from == null || (message.hasHandshake() && intake.hasTaken())) {
            return StreamRefusal.invalid("hello is allowed only in the first message");
        }
        StreamRefusal refusal = intake.take(caller, from, message);
        if (refusal != null) {
            return refusal;
        }
        for (MessageBytes reply = intake.nextReply(); reply != null; reply = intake.nextReply()) {
            send(reply);
        }
        if (message.isGracefulDisconnect()) {
            close(true);
            outbox.close(null);
        }
        return null;
    }

    private void endOnOverflow() {
        StreamRefusal overflow = outbox.overflow();
        if (overflow != null) {
            end(overflow);
        }
    }

    /** Closes the session and notifies the shards, once. */
    private boolean close(boolean isPermanent) {
        if (!isEnded.compareAndSet(false, true)) {
            return false;
        }
        context.openStreams().remove(this);
        InstanceId closedInstance = instance;
        if (closedInstance != null) {
            context.table().close(this, new Input.SessionClosed(closedInstance, isPermanent));
        }
        return true;
    }
}
