package dev.assent.it;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.assent.api.BranchId;
import dev.assent.api.ClusterId;
import dev.assent.api.TransactionId;
import dev.assent.proto.v1.TransactionView;
import dev.assent.protocol.branch.BranchRef;
import dev.assent.protocol.threephase.AcceptorInput;
import dev.assent.protocol.threephase.Ticket;
import dev.assent.protocol.threephase.TicketKey;
import dev.assent.sdk.internal.threephase.GrpcPeerClient;
import dev.assent.sdk.internal.threephase.PeerClient;
import dev.assent.sdk.internal.threephase.PeerRequest;
import dev.assent.sdk.internal.threephase.PeerTransport;
import io.grpc.Status;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/**
 * Sends forged 3PC peer requests, without a valid ticket from the coordinator, to the first branch of an open
 * transaction.
 */
final class ForgedPeerRequests implements AutoCloseable {
    private final PeerTransport transport = new PeerTransport(Optional.empty());
    private final GrpcPeerClient channels = new GrpcPeerClient(transport);
    private final TransactionId xid;
    private final TransactionId next;
    private final TransactionId otherCluster;
    private final List<BranchId> branches;

    ForgedPeerRequests(TransactionView transaction) throws IOException {
        xid = TransactionId.parse(transaction.getXid());
        next = new TransactionId(xid.cluster(), xid.shard(), xid.term(), xid.seq() + 1);
        otherCluster =
                new TransactionId(new ClusterId(xid.cluster().name(), "00000000"), xid.shard(), xid.term(), xid.seq());
        branches = transaction.getBranchesList().stream()
                .map(branch -> BranchId.parse(branch.getBranch()))
                .sorted()
                .toList();
    }

    /** Asserts that the peer at the address rejects each forged request. */
    void assertAllRejected(String address, TicketKey key) {
        assertRejected(address, xid, branches, new TicketKey(new byte[TicketKey.SIZE]).ticket(xid, branches));
        assertRejected(address, xid, branches, Ticket.of(new byte[Ticket.SIZE]));
        // A ticket must not be valid for another transaction, or for a smaller acceptor set, which would have a smaller
        // majority.
        assertRejected(address, next, branches, key.ticket(xid, branches));
        assertRejected(address, xid, branches.subList(0, 2), key.ticket(xid, branches));
        assertRejected(address, otherCluster, branches, key.ticket(otherCluster, branches));
    }

    private void assertRejected(String address, TransactionId target, List<BranchId> acceptors, Ticket ticket) {
        // The first ballot of the second branch.
        AcceptorInput inquire = new AcceptorInput.Inquire(acceptors.size() + 1L);
        PeerRequest question = new PeerRequest(
                new BranchRef(target, acceptors.get(0)), acceptors.get(1), acceptors, ticket, "", inquire);
        assertThatThrownBy(() -> channels.ask(
                                question, new PeerClient.Target(List.of(address), List.of()), Duration.ofSeconds(10))
                        .get(10, TimeUnit.SECONDS))
                .cause()
                .satisfies(refusal ->
                        assertThat(Status.fromThrowable(refusal).getCode()).isEqualTo(Status.Code.PERMISSION_DENIED));
    }

    /** Returns the transaction IDs that the requests name. */
    List<String> xids() {
        return List.of(xid.toString(), next.toString(), otherCluster.toString());
    }

    @Override
    public void close() {
        channels.close();
        transport.close();
    }
}
