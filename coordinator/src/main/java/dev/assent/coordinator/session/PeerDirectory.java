package dev.assent.coordinator.session;

import dev.assent.api.BranchId;
import dev.assent.api.InstanceId;
import dev.assent.api.ResourceName;
import dev.assent.api.TransactionId;
import dev.assent.protocol.threephase.AcceptorAddresses;
import dev.assent.protocol.threephase.TicketKey;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Tracks the connected instances that take part in three-phase commit. Branches receive their addresses, identities and
 * tickets in advance, so that they can run the termination protocol without a node. Thread-safe.
 */
final class PeerDirectory {
    private final Map<InstanceId, Peer> peers = new ConcurrentHashMap<>();

    /**
     * An instance as a 3PC peer.
     *
     * @param address {@code host:port}; empty if the instance has no peer address
     * @param identity the identity of its certificate; empty without TLS
     * @param keys the ticket key of each resource for which it answers
     */
    record Peer(String address, String identity, Map<ResourceName, TicketKey> keys) {}

    void add(InstanceId instance, Peer peer) {
        if (peer.address().isEmpty()) {
            peers.remove(instance);
        } else {
            peers.put(instance, peer);
        }
    }

    void remove(InstanceId instance) {
        peers.remove(instance);
    }

    /** Returns the peers of a transaction's branches. A resource without a connected instance is omitted. */
    AcceptorAddresses peersOf(TransactionId xid, List<BranchId> acceptors) {
        SortedMap<ResourceName, AcceptorAddresses.Servers> byResource = new TreeMap<>();
        acceptors.stream().map(BranchId::resource).distinct().forEach(resource -> {
            List<Peer> serving = serving(resource, acceptors);
            if (!serving.isEmpty()) {
                // An instance with another key uses another database. It rejects this ticket, and so cannot mistake a
                // row that it lacks for a branch that never joined.
                TicketKey key = Objects.requireNonNull(serving.get(0).keys().get(resource));
                byResource.put(
                        resource,
                        new AcceptorAddresses.Servers(
                                distinct(serving, Peer::address),
                                key.ticket(xid, acceptors),
                                distinct(serving, Peer::identity)));
            }
        });
        return new AcceptorAddresses(byResource);
    }

    /** Returns a resource's instances. Those that own the branches come first, because they need no database lookup. */
    private List<Peer> serving(ResourceName resource, List<BranchId> acceptors) {
        Stream<Peer> owners = acceptors.stream()
                .filter(branch -> branch.resource().equals(resource))
                .flatMap(branch -> Stream.ofNullable(peers.get(branch.instance())));
        return Stream.concat(owners, peers.values().stream())
                .filter(peer -> peer.keys().containsKey(resource))
                .toList();
    }

    private static List<String> distinct(List<Peer> serving, Function<Peer, String> property) {
        return serving.stream()
                .map(property)
                .filter(value -> !value.isEmpty())
                .distinct()
                .limit(AcceptorAddresses.MAX_ADDRESSES)
                .toList();
    }
}
