package dev.assent.coordinator.replication;

import static org.assertj.core.api.Assertions.assertThat;

import dev.assent.protocol.coordinator.NodeId;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.stream.Stream;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcReplyProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.ReadIndexRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionRequestProto;
import org.apache.ratis.proto.grpc.AdminProtocolServiceGrpc;
import org.apache.ratis.proto.grpc.RaftClientProtocolServiceGrpc;
import org.apache.ratis.proto.grpc.RaftServerProtocolServiceGrpc;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.MethodDescriptor;
import org.apache.ratis.thirdparty.io.grpc.ServerCall;
import org.apache.ratis.thirdparty.io.grpc.Status;
import org.apache.ratis.util.ProtoUtils;
import org.junit.jupiter.api.Test;

class RaftPortGuardTest {
    private static final RaftGroupId GROUP = RaftGroupId.valueOf(UUID.nameUUIDFromBytes(new byte[] {1}));

    private final List<Object> events = new ArrayList<>();
    private boolean diskRefuses;
    private boolean isDiskFull;
    private long storedTerm;
    private long lastWritten;
    private final RaftPortGuard gate = new RaftPortGuard(new NodeId("n1"), 1, new Disk());
    private final List<Status> closed = new ArrayList<>();
    private final List<Object> served = new ArrayList<>();

    @Test
    void peersAreServedOnlyAfterLogsAreOpen() {
        call(RaftServerProtocolServiceGrpc.getRequestVoteMethod(), vote("n1"));
        assertThat(closed).extracting(Status::getCode).containsExactly(Status.Code.UNAVAILABLE);
        assertThat(served).isEmpty();

        gate.open();
        call(RaftServerProtocolServiceGrpc.getRequestVoteMethod(), vote("n1"));

        assertThat(served).containsExactly(vote("n1"), "half-closed");
        assertThat(closed).hasSize(1);
        assertThat(gate.refused()).isEqualTo(1);
    }

    @Test
    void ratisAdminAndClientServicesAreRefused_F101() {
        gate.open();
        Stream.concat(
                        AdminProtocolServiceGrpc.getServiceDescriptor().getMethods().stream(),
                        RaftClientProtocolServiceGrpc.getServiceDescriptor().getMethods().stream())
                .forEach(method -> call(method, vote("n1")));

        assertThat(served).isEmpty();
        assertThat(closed).hasSize(9).extracting(Status::getCode).containsOnly(Status.Code.PERMISSION_DENIED);
    }

    @Test
    void callsAddressedToAnotherNodeAreRefused() {
        gate.open();
        RaftRpcRequestProto other = request("n2");
        List<Object> messages = List.of(
                vote("n2"),
                AppendEntriesRequestProto.newBuilder().setServerRequest(other).build(),
                InstallSnapshotRequestProto.newBuilder().setServerRequest(other).build(),
                StartLeaderElectionRequestProto.newBuilder()
                        .setServerRequest(other)
                        .build(),
                ReadIndexRequestProto.newBuilder().setServerRequest(other).build(),
                "an unknown message type");
        messages.forEach(message -> call(RaftServerProtocolServiceGrpc.getAppendEntriesMethod(), message));

        assertThat(served).isEmpty();
        assertThat(closed).hasSameSizeAs(messages);
        assertThat(closed.get(0).getDescription()).isEqualTo("this is node 'n1', not 'n2'");
    }

    @Test
    void streamClosesAtFirstMessageForAnotherNode() {
        gate.open();
        call(RaftServerProtocolServiceGrpc.getAppendEntriesMethod(), vote("n1"), vote("n2"), vote("n1"));
        assertThat(served).containsExactly(vote("n1"));
        assertThat(closed).hasSize(1);
    }

    @Test
    void staleSnapshotChunkIsRefused() {
        gate.setStaleSnapshotFilter(part -> part.getLeaderTerm() < 3);
        gate.open();
        InstallSnapshotRequestProto inTime = InstallSnapshotRequestProto.newBuilder()
                .setServerRequest(request("n1"))
                .setLeaderTerm(3)
                .build();
        InstallSnapshotRequestProto late = inTime.toBuilder().setLeaderTerm(2).build();

        call(RaftServerProtocolServiceGrpc.getInstallSnapshotMethod(), inTime, late, inTime);

        assertThat(served).containsExactly(inTime);
        assertThat(closed).extracting(Status::getCode).containsExactly(Status.Code.UNAVAILABLE);
    }

    /** The replica would first store the new term, and on a full disk would lose its stored term and vote. */
    @Test
    void newTermIsRefusedWhenDiskIsFull() {
        storedTerm = 3;
        isDiskFull = true;
        gate.open();

        call(RaftServerProtocolServiceGrpc.getAppendEntriesMethod(), entriesOf(3), entriesOf(4), entriesOf(3));
        call(RaftServerProtocolServiceGrpc.getRequestVoteMethod(), vote("n1"));

        assertThat(served).containsExactly(entriesOf(3));
        assertThat(closed).extracting(Status::getDescription).containsExactly("the disk is full", "the disk is full");
    }

    private static AppendEntriesRequestProto entriesOf(long term) {
        return AppendEntriesRequestProto.newBuilder()
                .setServerRequest(request("n1").toBuilder().setRaftGroupId(ProtoUtils.toRaftGroupIdProtoBuilder(GROUP)))
                .setLeaderTerm(term)
                .build();
    }

    @Test
    void voteIsSyncedBeforeItIsSent() {
        answer(granted());
        assertThat(events).containsExactly(GROUP, granted());
        assertThat(closed).extracting(Status::getCode).containsExactly(Status.Code.OK);
    }

    @Test
    void voteIsWithheldIfSyncFails() {
        diskRefuses = true;
        answer(granted());
        assertThat(events).isEmpty();
        assertThat(closed).extracting(Status::getCode).containsExactly(Status.Code.UNAVAILABLE);
    }

    @Test
    void writtenEntriesAreAcknowledged() {
        lastWritten = 2;
        answer(written(2, false));
        assertThat(events).containsExactly(written(2, false));
    }

    @Test
    void unwrittenEntriesAreNotAcknowledged() {
        lastWritten = 2;
        answer(written(5, false));
        assertThat(events).isEmpty();
        assertThat(closed).extracting(Status::getCode).containsExactly(Status.Code.UNAVAILABLE);
    }

    @Test
    void heartbeatIsAnsweredRegardlessOfDiskState() {
        answer(written(5, true));
        assertThat(events).hasSize(1);
    }

    private final class Disk implements RaftPortGuard.Disk {
        @Override
        public boolean hasSpace() {
            return !isDiskFull;
        }

        @Override
        public boolean hasTerm(RaftGroupId group, long term) {
            return group.equals(GROUP) && term <= storedTerm;
        }

        @Override
        public void forceVote(RaftGroupId group) throws IOException {
            if (diskRefuses) {
                throw new IOException("no");
            }
            events.add(group);
        }

        @Override
        public boolean hasEntry(RaftGroupId group, long index) {
            return group.equals(GROUP) && index <= lastWritten;
        }
    }

    private static AppendEntriesReplyProto written(long upTo, boolean isHeartbeat) {
        return AppendEntriesReplyProto.newBuilder()
                .setServerReply(
                        RaftRpcReplyProto.newBuilder().setRaftGroupId(ProtoUtils.toRaftGroupIdProtoBuilder(GROUP)))
                .setResult(AppendEntriesReplyProto.AppendResult.SUCCESS)
                .setMatchIndex(upTo)
                .setIsHearbeat(isHeartbeat)
                .build();
    }

    private static RequestVoteReplyProto granted() {
        return RequestVoteReplyProto.newBuilder()
                .setServerReply(RaftRpcReplyProto.newBuilder()
                        .setRaftGroupId(ProtoUtils.toRaftGroupIdProtoBuilder(GROUP))
                        .setSuccess(true))
                .build();
    }

    /** Sends the reply and then closes the call, as Ratis does even if the reply was withheld. */
    @SuppressWarnings("unchecked")
    private void answer(Object reply) {
        gate.open();
        MethodDescriptor<?, ?> method = RaftServerProtocolServiceGrpc.getRequestVoteMethod();
        gate.interceptCall(new Call((MethodDescriptor<Object, Object>) method), new Metadata(), (call, headers) -> {
            call.sendMessage(reply);
            call.close(Status.OK, new Metadata());
            return new ServerCall.Listener<>() {};
        });
    }

    private static RequestVoteRequestProto vote(String to) {
        return RequestVoteRequestProto.newBuilder()
                .setServerRequest(request(to))
                .build();
    }

    private static RaftRpcRequestProto request(String to) {
        return RaftRpcRequestProto.newBuilder()
                .setReplyId(ByteString.copyFromUtf8(to))
                .build();
    }

    /** Delivers the messages. Their types need not match the method, because nothing checks them earlier. */
    @SuppressWarnings("unchecked")
    private void call(MethodDescriptor<?, ?> method, Object... messages) {
        ServerCall.Listener<Object> listener = gate.interceptCall(
                new Call((MethodDescriptor<Object, Object>) method),
                new Metadata(),
                (call, headers) -> new ServerCall.Listener<>() {
                    @Override
                    public void onMessage(Object message) {
                        served.add(message);
                    }

                    @Override
                    public void onHalfClose() {
                        served.add("half-closed");
                    }
                });
        for (Object message : messages) {
            listener.onMessage(message);
        }
        listener.onHalfClose();
    }

    private final class Call extends ServerCall<Object, Object> {
        private final MethodDescriptor<Object, Object> method;

        Call(MethodDescriptor<Object, Object> method) {
            this.method = method;
        }

        @Override
        public void request(int numMessages) {
            throw new AssertionError("unexpected request for messages");
        }

        @Override
        public void sendHeaders(Metadata headers) {
            throw new AssertionError("unexpected response headers");
        }

        @Override
        public void sendMessage(Object message) {
            events.add(message);
        }

        @Override
        public void close(Status status, Metadata trailers) {
            closed.add(status);
        }

        @Override
        public boolean isCancelled() {
            return false;
        }

        @Override
        public MethodDescriptor<Object, Object> getMethodDescriptor() {
            return method;
        }
    }
}
