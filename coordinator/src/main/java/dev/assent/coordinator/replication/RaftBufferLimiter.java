package dev.assent.coordinator.replication;

import java.util.concurrent.atomic.AtomicLong;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.ServerStreamTracer;
import org.apache.ratis.thirdparty.io.grpc.Status;

/**
 * Limits the memory that gRPC uses to buffer inbound messages on the Raft port. gRPC assembles each message before its
 * sender can be checked, and keeps a unary request until the client half-closes, on any number of concurrent calls.
 * Thread-safe.
 */
final class RaftBufferLimiter extends ServerStreamTracer.Factory {
    /** The bytes that every call may hold, so that votes and heartbeats always get through. */
    static final long FREE_BYTES = 64 << 10;

    private final long limitBytes;
    private final AtomicLong usedBytes = new AtomicLong();

    /** @param limitBytes the total for all calls; above it, calls that exceed their free allowance are closed */
    RaftBufferLimiter(long limitBytes) {
        this.limitBytes = limitBytes;
    }

    @Override
    public ServerStreamTracer newServerStreamTracer(String method, Metadata headers) {
        return new CallTracer();
    }

    /** Tracks the buffered bytes of one call, on the connection's I/O thread. */
    private final class CallTracer extends ServerStreamTracer {
        private boolean isHeldToTheEnd;
        private long bytes;

        @Override
        public void serverCallStarted(ServerCallInfo<?, ?> call) {
            isHeldToTheEnd = call.getMethodDescriptor().getType().clientSendsOneMessage();
        }

        @Override
        public void inboundWireSize(long more) {
            bytes += more;
            if (usedBytes.addAndGet(more) > limitBytes && bytes > FREE_BYTES) {
                // gRPC treats this exception as an unreadable message and closes the call.
                throw Status.RESOURCE_EXHAUSTED
                        .withDescription("too many incomplete messages")
                        .asRuntimeException();
            }
        }

        @Override
        public void inboundMessageRead(int number, long wireBytes, long plainBytes) {
            if (!isHeldToTheEnd) {
                release();
            }
        }

        @Override
        public void streamClosed(Status status) {
            release();
        }

        private void release() {
            usedBytes.addAndGet(-bytes);
            bytes = 0;
        }
    }
}
