package dev.assent.sdk.internal.session;

import dev.assent.api.BranchId;
import dev.assent.api.ResourceName;
import dev.assent.proto.v1.Electorate;
import dev.assent.protocol.CallCounts;
import dev.assent.protocol.threephase.AcceptorAddresses;
import dev.assent.protocol.threephase.AcceptorInput;
import dev.assent.protocol.threephase.Ticket;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Parses and validates the acceptor set of a three-phase commit. Validation matters because this process dials the
 * addresses and computes quorums from the branches.
 */
final class AcceptorSetReader {
    private AcceptorSetReader() {}

    /**
     * @param own the branch that receives the request
     * @throws IllegalArgumentException if that branch is not in the set, or the message violates the protocol
     */
    static AcceptorInput.Join read(Electorate acceptorSet, BranchId own) {
        // Check the size before allocating an object per branch.
        check(
                acceptorSet.getBranchesCount() > 1 && acceptorSet.getBranchesCount() <= CallCounts.MAX_BRANCHES,
                "branches must be 2 to " + CallCounts.MAX_BRANCHES + ", not " + acceptorSet.getBranchesCount());
        List<BranchId> branches =
                acceptorSet.getBranchesList().stream().map(BranchId::parse).toList();
        for (int i = 1; i < branches.size(); i++) {
            check(branches.get(i - 1).compareTo(branches.get(i)) < 0, "branches must be sorted, each named once");
        }
        check(branches.contains(own), "branch " + own + " is not among the acceptors");
        return new AcceptorInput.Join(branches, peers(acceptorSet, branches));
    }

    private static AcceptorAddresses peers(Electorate acceptorSet, List<BranchId> branches) {
        check(acceptorSet.getPeersCount() <= branches.size(), "there are more peers than branches");
        SortedMap<ResourceName, AcceptorAddresses.Servers> byResource = new TreeMap<>();
        for (dev.assent.proto.v1.Peers peers : acceptorSet.getPeersList()) {
            ResourceName resource = new ResourceName(peers.getResource());
            check(
                    branches.stream().anyMatch(b -> b.resource().equals(resource)),
                    "no branch belongs to resource " + resource);
            AcceptorAddresses.Servers servers = new AcceptorAddresses.Servers(
                    peers.getAddressesList(), Ticket.of(peers.getTicket().toByteArray()), peers.getIdentitiesList());
            check(byResource.put(resource, servers) == null, "the peers of resource " + resource + " are listed twice");
        }
        return new AcceptorAddresses(byResource);
    }

    private static void check(boolean condition, String message) {
        if (!condition) {
            throw new IllegalArgumentException("electorate: " + message);
        }
    }
}
