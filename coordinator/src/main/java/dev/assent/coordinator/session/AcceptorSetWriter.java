package dev.assent.coordinator.session;

import com.google.protobuf.ByteString;
import dev.assent.api.BranchId;
import dev.assent.proto.v1.Electorate;
import dev.assent.proto.v1.Peers;
import java.util.List;

/** Converts a 3PC acceptor set to its protobuf form. */
final class AcceptorSetWriter {
    private AcceptorSetWriter() {}

    static Electorate toProto(List<BranchId> acceptors, dev.assent.protocol.threephase.AcceptorAddresses peers) {
        Electorate.Builder written = Electorate.newBuilder();
        acceptors.forEach(branch -> written.addBranches(branch.toString()));
        peers.byResource()
                .forEach((resource, servers) -> written.addPeers(Peers.newBuilder()
                        .setResource(resource.value())
                        .addAllAddresses(servers.addresses())
                        .addAllIdentities(servers.identities())
                        .setTicket(ByteString.copyFrom(servers.ticket().bytes()))));
        return written.build();
    }
}
