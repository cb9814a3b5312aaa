package dev.assent.it;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import dev.assent.api.ClusterId;
import dev.assent.api.TransactionId;
import dev.assent.proto.tls.CertificateIdentity;
import dev.assent.proto.v1.Frame;
import dev.assent.proto.v1.Hello;
import dev.assent.proto.v1.InstanceMessage;
import dev.assent.proto.v1.NodeMessage;
import dev.assent.proto.v1.ParticipantServiceGrpc;
import dev.assent.protocol.rpc.IdRange;
import dev.assent.protocol.rpc.JoinKey;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.MethodDescriptor.MethodType;
import io.grpc.MethodDescriptor.PrototypeMarshaller;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.ClientCalls;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;

/**
 * Sends mutated requests and frames as the service {@code stranger}. It starts from valid messages about its own
 * transactions and changes fields by their descriptors, so it covers new RPCs, kinds and fields by itself. It waits
 * until the node has processed each message. Not thread-safe.
 */
final class Fuzzer {
    private static final long PROBE = 123_456_789;
    private static final long MAX_REAL_NUMBER = Integer.MAX_VALUE;
    private static final long[] NUMBERS = {
        0, 1, 2, 3, -1, 1_023, 1_024, 1L << 48, Integer.MAX_VALUE, Integer.MIN_VALUE, Long.MAX_VALUE, Long.MIN_VALUE
    };
    private static final String[] TEXTS = {
        "", "stranger-db", "orders-db", "a\nERROR forged", "\u0000\u2603", "%s{}", "x".repeat(5_000), "127.0.0.1:1"
    };
    private static final List<Frame.Kind> KINDS = Arrays.stream(Frame.Kind.values())
            .filter(kind -> kind != Frame.Kind.UNRECOGNIZED && kind.getNumber() <= Frame.Kind.LEADING_VALUE)
            .toList();
    private static final List<MethodDescriptor<?, ?>> METHODS = RpcCatalog.SERVICES.stream()
            .flatMap(service -> service.getMethods().stream())
            .filter(method -> method.getType() == MethodType.UNARY)
            .toList();

    /** The well-formed requests that the node answered with an internal error. */
    final Set<String> internalErrors = new TreeSet<>();

    /** The kinds of frames that the node sent. */
    final Set<Frame.Kind> received = new TreeSet<>();

    private final Channel clientPort;
    private final Channel raftPort;
    private final boolean isAuthenticated;
    private final Random random;
    private final String name;
    private Session session;

    Fuzzer(Channel clientPort, Channel raftPort, boolean isAuthenticated, long seed) throws InterruptedException {
        this.isAuthenticated = isAuthenticated;
        this.clientPort = clientPort;
        this.raftPort = raftPort;
        this.random = new Random(seed);
        this.name = "fuzzer-" + seed;
        this.session = new Session();
    }

    void send(int messages) throws InterruptedException {
        for (int i = 0; i < messages; i++) {
            int target = random.nextInt(20);
            if (target == 0) {
                String method = "ratis.grpc.RaftServerProtocolService/"
                        + pick(List.of("requestVote", "startLeaderElection", "x"));
                Status unused = call(raftPort, method, damaged(frame().toByteArray()));
            } else if (target < 6) {
                request(pick(METHODS));
            } else if (!session.sendAndAwait(frame())) {
                session = new Session();
            }
        }
        session.call.cancel("done", null);
    }

    private void request(MethodDescriptor<?, ?> method) {
        Message.Builder request = ((Message)
                        ((PrototypeMarshaller<?>) method.getRequestMarshaller()).getMessagePrototype())
                .newBuilderForType();
        for (FieldDescriptor field : request.getDescriptorForType().getFields()) {
            if (field.getName().equals("xid") && !field.isRepeated()) {
                request.setField(field, xid());
            } else if (random.nextBoolean()) {
                mutate(request, field, 0);
            }
        }
        boolean isDamaged = random.nextInt(8) == 0;
        byte[] bytes = request.build().toByteArray();
        Status status = call(clientPort, method.getFullMethodName(), isDamaged ? damaged(bytes) : bytes);
        if (!isDamaged && Set.of(Status.Code.UNKNOWN, Status.Code.INTERNAL).contains(status.getCode())) {
            internalErrors.add(method.getFullMethodName() + ": " + status);
        }
    }

    private static Status call(Channel channel, String method, byte[] request) {
        try {
            // A commit may wait for votes that never come.
            CallOptions options = CallOptions.DEFAULT.withDeadlineAfter(100, TimeUnit.MILLISECONDS);
            byte[] unused = ClientCalls.blockingUnaryCall(channel, raw(method, MethodType.UNARY), options, request);
            return Status.OK;
        } catch (StatusRuntimeException e) {
            return e.getStatus();
        }
    }

    private Frame frame() {
        Frame.Builder frame = Frame.newBuilder()
                .setKind(pick(KINDS))
                .setTerm(session.lease.getTerm())
                .setSeq(seq())
                .setBranch(branch())
                .setRequest(random.nextInt(1_000))
                .setMillis(1_000)
                .setCode(1 + random.nextInt(3));
        JoinKey key = new JoinKey(session.lease.getKeyLow(), session.lease.getKeyHigh());
        frame.setToken(
                key.tokenOf(new TransactionId(ClusterId.parse(session.cluster), 0, frame.getTerm(), frame.getSeq())));
        for (int i = random.nextInt(3); i > 0; i--) {
            mutate(frame, pick(Frame.getDescriptor().getFields()), 0);
        }
        if (!isAuthenticated && Math.max(frame.getTerm(), frame.getSeq()) < MAX_REAL_NUMBER) {
            // Without TLS, a node trusts reports about any ID, including those that other services will use.
            frame.setTerm(session.lease.getTerm()).setSeq(seq());
        }
        return frame.build();
    }

    private long seq() {
        return session.lease.getSeq() * IdRange.SIZE + random.nextInt(3);
    }

    private String xid() {
        return session.cluster + ".0." + session.lease.getTerm() + "." + seq();
    }

    private String branch() {
        return "stranger-db." + session.instance + "." + pick(List.of(0L, 1L, 5_000_000_000_000L));
    }

    private void mutate(Message.Builder message, FieldDescriptor field, int depth) {
        if (field.isRepeated()) {
            for (int i = random.nextInt(4); i > 0; i--) {
                message.addRepeatedField(field, value(message, field, depth));
            }
        } else {
            message.setField(field, value(message, field, depth));
        }
    }

    private Object value(Message.Builder message, FieldDescriptor field, int depth) {
        long number = NUMBERS[random.nextInt(NUMBERS.length)];
        return switch (field.getJavaType()) {
            case INT -> (Object) (int) number;
            case LONG -> (Object) number;
            case FLOAT -> (Object) Float.NaN;
            case DOUBLE -> (Object) Double.NaN;
            case BOOLEAN -> random.nextBoolean();
            case STRING -> random.nextBoolean() ? pick(List.of(branch(), xid())) : pick(List.of(TEXTS));
            case BYTE_STRING -> ByteString.copyFrom(new byte[pick(List.of(0, 1, 32, 5_000))]);
            case ENUM ->
                field.getEnumType()
                        .findValueByNumberCreatingIfUnknown(random.nextInt(8) == 0 ? (int) number : random.nextInt(5));
            case MESSAGE -> {
                Message.Builder part = message.newBuilderForField(field);
                field.getMessageType().getFields().stream()
                        .filter(each -> depth < 3 && random.nextInt(4) > 0)
                        .forEach(each -> mutate(part, each, depth + 1));
                yield part.build();
            }
        };
    }

    private byte[] damaged(byte[] bytes) {
        byte[] changed = Arrays.copyOf(bytes, Math.max(1, bytes.length + random.nextInt(5) - 2));
        changed[random.nextInt(changed.length)] = (byte) random.nextInt();
        return changed;
    }

    private <T> T pick(List<T> values) {
        return values.get(random.nextInt(values.size()));
    }

    private static MethodDescriptor<byte[], byte[]> raw(String method, MethodType type) {
        MethodDescriptor.Marshaller<byte[]> bytes = new MethodDescriptor.Marshaller<>() {
            @Override
            public InputStream stream(byte[] value) {
                return new ByteArrayInputStream(value);
            }

            @Override
            public byte[] parse(InputStream stream) {
                try {
                    return stream.readAllBytes();
                } catch (IOException e) {
                    throw new UncheckedIOException(e);
                }
            }
        };
        return MethodDescriptor.newBuilder(bytes, bytes)
                .setFullMethodName(method)
                .setType(type)
                .build();
    }

    /** A stream of a new instance with an ID range. The node ends it at the first malformed frame. */
    private final class Session extends ClientCall.Listener<byte[]> {
        private final BlockingQueue<Optional<byte[]>> messages = new LinkedBlockingQueue<>();
        private final ClientCall<byte[], byte[]> call = clientPort.newCall(
                raw(ParticipantServiceGrpc.getConnectMethod().getFullMethodName(), MethodType.BIDI_STREAMING),
                CallOptions.DEFAULT.withWaitForReady());
        private final String instance;
        private final Frame lease;
        private String cluster = "";
        private volatile Status end = Status.OK;

        Session() throws InterruptedException {
            String nonce = "nonce-of-the-fuzzer-" + random.nextLong();
            instance = CertificateIdentity.instanceId("spiffe://shop/service/stranger", nonce);
            call.start(this, new Metadata());
            call.request(Integer.MAX_VALUE);
            call.sendMessage(InstanceMessage.newBuilder()
                    .setHello(Hello.newBuilder()
                            .setOldestVersion(1)
                            .setNewestVersion(1)
                            .setName(name)
                            .setInstance(instance)
                            .setNonce(nonce)
                            .addResources("stranger-db"))
                    .addFrames(Frame.newBuilder().setKind(Frame.Kind.BLOCK_WANTED))
                    .build()
                    .toByteArray());
            lease = await(frame -> frame.getKind() == Frame.Kind.LEASE)
                    .orElseThrow(() -> new AssertionError("The node refused a valid session: " + end));
        }

        /** Returns whether the stream is still open after the frame. */
        boolean sendAndAwait(Frame frame) throws InterruptedException {
            byte[] message =
                    InstanceMessage.newBuilder().addFrames(frame).build().toByteArray();
            call.sendMessage(random.nextInt(20) == 0 ? damaged(message) : message);
            Frame.Builder probe = Frame.newBuilder()
                    .setKind(Frame.Kind.OUTCOME)
                    .setTerm(1L << 40)
                    .setRequest(PROBE);
            call.sendMessage(
                    InstanceMessage.newBuilder().addFrames(probe).build().toByteArray());
            return await(answer -> answer.getRequest() == PROBE).isPresent();
        }

        private Optional<Frame> await(Predicate<Frame> isAwaited) throws InterruptedException {
            while (true) {
                Optional<byte[]> next = messages.poll(AttackedNode.TIMEOUT.toSeconds(), TimeUnit.SECONDS);
                if (next == null) {
                    throw new AssertionError("The node does not respond.");
                } else if (next.isEmpty()) {
                    return Optional.empty();
                }
                NodeMessage message = parse(next.get());
                cluster = message.hasWelcome() ? message.getWelcome().getCluster() : cluster;
                message.getFramesList().forEach(frame -> received.add(frame.getKind()));
                Optional<Frame> found =
                        message.getFramesList().stream().filter(isAwaited).findFirst();
                if (found.isPresent()) {
                    return found;
                }
            }
        }

        private NodeMessage parse(byte[] bytes) {
            try {
                return NodeMessage.parseFrom(bytes);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }

        @Override
        public void onMessage(byte[] message) {
            messages.add(Optional.of(message));
        }

        @Override
        public void onClose(Status status, Metadata trailers) {
            end = status;
            messages.add(Optional.empty());
        }
    }
}
