package dev.assent.coordinator.replication;

import dev.assent.protocol.coordinator.NodeId;
import java.io.IOException;
import java.util.EnumSet;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Predicate;
import org.apache.ratis.grpc.server.GrpcServices;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.ReadIndexRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionRequestProto;
import org.apache.ratis.proto.grpc.RaftServerProtocolServiceGrpc;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.thirdparty.io.grpc.Codec;
import org.apache.ratis.thirdparty.io.grpc.DecompressorRegistry;
import org.apache.ratis.thirdparty.io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import org.apache.ratis.thirdparty.io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import org.apache.ratis.thirdparty.io.grpc.Grpc;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.ServerCall;
import org.apache.ratis.thirdparty.io.grpc.ServerCallHandler;
import org.apache.ratis.thirdparty.io.grpc.ServerInterceptor;
import org.apache.ratis.thirdparty.io.grpc.Status;
import org.apache.ratis.thirdparty.io.grpc.netty.NettyServerBuilder;
import org.apache.ratis.util.ProtoUtils;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Guards the Raft port. It refuses:
 * <ul>
 *   <li>All calls until every log is open. A leader offers its snapshot repeatedly, and in Ratis an offer that arrives
 *       while the follower reads its log makes the follower fail to start.
 *   <li>Admin and client calls. Ratis would serve them on this port to any caller. This node uses those APIs only
 *       in-process.
 *   <li>Calls addressed to another node. Ratis checks only the group, so a node that took over another node's address
 *       would vote and acknowledge in its name, without its log.
 *   <li>Stale snapshot chunks; see {@link StaleSnapshotFilter}.
 *   <li>Calls that could start a new term while the disk is full; see {@link DiskSpaceCheck}.
 * </ul>
 *
 * <p>It also withholds replies that are not durable yet:
 * <ul>
 *   <li>A vote is sent only after it is synced. Ratis syncs the metadata file but not its directory, so after a power
 *       failure the node could vote twice in one term.
 *   <li>An acknowledgment is sent only for entries that are on disk. While a follower is writing entries 1 and 2, the
 *       leader may time out and send 1 to 5. Ratis treats this as a duplicate and acknowledges all five once the first
 *       two are written. The leader would then commit entries that only it has.
 * </ul>
 *
 * <p>To protect the heap from callers that are not peers, it limits connections and buffered messages. To a
 * refused peer, the node appears to be down. Thread-safe.
 */
final class RaftPortGuard implements GrpcServices.Customizer, ServerInterceptor {
    private static final Logger LOG = LoggerFactory.getLogger(RaftPortGuard.class);

    /** Disables compression: peers do not use it, and a few bytes could expand to megabytes. */
    private static final DecompressorRegistry UNCOMPRESSED =
            DecompressorRegistry.emptyInstance().with(Codec.Identity.NONE, false);

    /** The limit for both concurrent calls and resets per window on one connection. Peers stay far below it. */
    private static final int MAX_CALLS_PER_CONNECTION = 10_000;

    private static final int RESETS_WINDOW_SECONDS = 10;
    private static final long HANDSHAKE_SECONDS = 10;
    private static final long IDLE_MINUTES = 5;
    private static final int SHARE_OF_HEAP = 8;

    /** The durable state of the replicas. */
    interface Disk {
        /** Returns whether the disk has space for a new term: the metadata file and a new log segment. */
        boolean hasSpace();

        /** Returns whether the replica has stored this term or a later term. */
        boolean hasTerm(RaftGroupId group, long term);

        /**
         * Syncs the replica's vote.
         *
         * @throws IOException if the sync fails; the vote must not be sent
         */
        void forceVote(RaftGroupId group) throws IOException;

        /** Returns whether the replica's log is on disk up to this index. */
        boolean hasEntry(RaftGroupId group, long index);
    }

    private final String self;
    private final Disk disk;
    private final AtomicLong refused = new AtomicLong();
    private final RaftConnectionLimiter connections;
    private volatile Predicate<InstallSnapshotRequestProto> isStale = chunk -> false;
    private volatile boolean isOpen;

    RaftPortGuard(NodeId self, int shards, Disk disk) {
        this.connections = new RaftConnectionLimiter(shards);
        this.self = self.value();
        this.disk = disk;
    }

    /** Sets the filter for stale snapshot chunks. Call before {@link #open}. */
    void setStaleSnapshotFilter(Predicate<InstallSnapshotRequestProto> parts) {
        isStale = parts;
    }

    void open() {
        isOpen = true;
    }

    boolean isOpen() {
        return isOpen;
    }

    RaftConnectionLimiter connections() {
        return connections;
    }

    /** Returns the number of refused calls. */
    long refused() {
        return refused.get();
    }

    @Override
    public NettyServerBuilder customize(NettyServerBuilder builder, EnumSet<GrpcServices.Type> types) {
        return connections
                .install(builder)
                .intercept(this)
                .addStreamTracerFactory(
                        new RaftBufferLimiter(Runtime.getRuntime().maxMemory() / SHARE_OF_HEAP))
                .decompressorRegistry(UNCOMPRESSED)
                .maxConcurrentCallsPerConnection(MAX_CALLS_PER_CONNECTION)
                .maxRstFramesPerWindow(MAX_CALLS_PER_CONNECTION, RESETS_WINDOW_SECONDS)
                .handshakeTimeout(HANDSHAKE_SECONDS, TimeUnit.SECONDS)
                .maxConnectionIdle(IDLE_MINUTES, TimeUnit.MINUTES);
    }

    @Override
    public <Q, A> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
        String service = call.getMethodDescriptor().getServiceName();
        if (!RaftServerProtocolServiceGrpc.SERVICE_NAME.equals(service)) {
            LOG.warn("Refused a non-peer call on the Raft port: service={}", service);
            refuse(call, Status.PERMISSION_DENIED.withDescription("this port serves only Raft peers"));
            return new ServerCall.Listener<>() {};
        }
        if (!isOpen) {
            refuse(call, Status.UNAVAILABLE.withDescription("this node is opening its logs"));
            return new ServerCall.Listener<>() {};
        }
        connections
                .admission()
                .established(
                        call.getAttributes().get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR),
                        call.getAttributes().get(Grpc.TRANSPORT_ATTR_SSL_SESSION));
        ServerCall<Q, A> answered = new DurableReplyCall<>(call);
        return new RequestFilter<>(answered, next.startCall(answered, headers));
    }

    private void refuse(ServerCall<?, ?> call, Status status) {
        refused.incrementAndGet();
        call.close(status, new Metadata());
    }

    /** Closes the call instead of sending a vote or acknowledgment that is not durable. */
    private final class DurableReplyCall<Q, A> extends SimpleForwardingServerCall<Q, A> {
        private final AtomicBoolean isEnded = new AtomicBoolean();

        DurableReplyCall(ServerCall<Q, A> call) {
            super(call);
        }

        @Override
        public void sendMessage(A message) {
            String whyNotDurable = whyNotDurable(message);
            if (!whyNotDurable.isEmpty()) {
                close(Status.UNAVAILABLE.withDescription(whyNotDurable), new Metadata());
            } else if (!isEnded.get()) {
                super.sendMessage(message);
            }
        }

        /** Ignores a second close: Ratis does not know that the call was already closed. */
        @Override
        public void close(Status status, Metadata trailers) {
            if (isEnded.compareAndSet(false, true)) {
                super.close(status, trailers);
            }
        }
    }

    /** Syncs a vote or checks an acknowledgment. Returns the reason to withhold the reply, or an empty string. */
    private String whyNotDurable(Object reply) {
        if (reply instanceof RequestVoteReplyProto vote) {
            try {
                disk.forceVote(ProtoUtils.toRaftGroupId(vote.getServerReply().getRaftGroupId()));
            } catch (IOException e) {
                LOG.error("Withheld a Raft vote: could not sync it to disk", e);
                return "could not sync the vote to disk";
            }
        } else if (reply instanceof AppendEntriesReplyProto written && !isDurable(written)) {
            LOG.warn(
                    "Withheld a Raft acknowledgment: the entries are not written yet: matchIndex={}",
                    written.getMatchIndex());
            return "entries up to " + written.getMatchIndex() + " are not written yet";
        }
        return "";
    }

    private boolean isDurable(AppendEntriesReplyProto reply) {
        // A heartbeat reply acknowledges no entries.
        return reply.getResult() != AppendEntriesReplyProto.AppendResult.SUCCESS
                || reply.getIsHearbeat()
                || disk.hasEntry(
                        ProtoUtils.toRaftGroupId(reply.getServerReply().getRaftGroupId()), reply.getMatchIndex());
    }

    /**
     * Closes the call at the first message that is addressed to another node, is stale, or needs space on a full disk.
     */
    private final class RequestFilter<Q> extends SimpleForwardingServerCallListener<Q> {
        private final ServerCall<Q, ?> call;
        private boolean isRefused;

        RequestFilter(ServerCall<Q, ?> call, ServerCall.Listener<Q> served) {
            super(served);
            this.call = call;
        }

        @Override
        public void onMessage(Q message) {
            if (isRefused) {
                return;
            }
            String addressee = addressee(message);
            if (self.equals(addressee)) {
                serve(message);
                return;
            }
            isRefused = true;
            LOG.warn(
                    "Refused a Raft call for another node with the same address: addressee={}, node={}",
                    addressee,
                    self);
            refuse(call, Status.UNAVAILABLE.withDescription("this is node '" + self + "', not '" + addressee + "'"));
        }

        private void serve(Q message) {
            if (message instanceof InstallSnapshotRequestProto chunk && isStale.test(chunk)) {
                isRefused = true;
                LOG.info(
                        "Refused a stale snapshot: term={}, sender={}",
                        chunk.getLeaderTerm(),
                        chunk.getServerRequest().getRequestorId().toStringUtf8());
                refuse(call, Status.UNAVAILABLE.withDescription("the snapshot is stale"));
                return;
            }
            if (!isAppendInStoredTerm(message) && !disk.hasSpace()) {
                isRefused = true;
                refuse(call, Status.UNAVAILABLE.withDescription("the disk is full"));
                return;
            }
            super.onMessage(message);
        }

        @Override
        public void onHalfClose() {
            if (!isRefused) {
                super.onHalfClose();
            }
        }
    }

    /**
     * Returns whether the message is an append in a term that is already stored. Any other message may start a new
     * term.
     */
    private boolean isAppendInStoredTerm(Object message) {
        return message instanceof AppendEntriesRequestProto append
                && disk.hasTerm(
                        ProtoUtils.toRaftGroupId(append.getServerRequest().getRaftGroupId()), append.getLeaderTerm());
    }

    /** Returns the ID of the message's recipient, or an empty string if it names none. */
    private static String addressee(Object message) {
        RaftRpcRequestProto request = request(message);
        return request == null ? "" : request.getReplyId().toStringUtf8();
    }

    private static @Nullable RaftRpcRequestProto request(Object message) {
        if (message instanceof AppendEntriesRequestProto append) {
            return append.getServerRequest();
        } else if (message instanceof RequestVoteRequestProto vote) {
            return vote.getServerRequest();
        } else if (message instanceof InstallSnapshotRequestProto snapshot) {
            return snapshot.getServerRequest();
        } else if (message instanceof StartLeaderElectionRequestProto election) {
            return election.getServerRequest();
        } else if (message instanceof ReadIndexRequestProto read) {
            return read.getServerRequest();
        }
        return null;
    }
}
