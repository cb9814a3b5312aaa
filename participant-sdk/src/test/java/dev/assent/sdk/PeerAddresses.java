package dev.assent.sdk;

import dev.assent.api.BranchId;
import dev.assent.api.ResourceName;
import dev.assent.api.TransactionId;
import dev.assent.protocol.rpc.Command;
import dev.assent.protocol.threephase.AcceptorAddresses;
import dev.assent.protocol.threephase.AcceptorInput;
import dev.assent.protocol.threephase.TicketKey;
import dev.assent.sdk.internal.session.SessionIdentity;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Tracks the most recent peer address of each resource and adds the addresses to 3PC commands, as a coordinator node
 * does.
 */
final class PeerAddresses {
    private final Map<ResourceName, String> byResource = new ConcurrentHashMap<>();

    private final Map<ResourceName, TicketKey> keys = new ConcurrentHashMap<>();

    TicketKey keyOf(ResourceName resource) {
        return keys.getOrDefault(resource, new TicketKey(new byte[TicketKey.SIZE]));
    }

    void add(SessionIdentity identity) {
        identity.resources().forEach(resource -> byResource.put(resource, identity.peerAddress()));
        keys.putAll(identity.ticketKeys());
    }

    /** Returns the peer address of the resource, or an empty string if there is none. */
    String of(ResourceName resource) {
        return byResource.getOrDefault(resource, "");
    }

    /** Adds peer addresses to a command from the core, which knows the acceptors but not their addresses. */
    Command withPeers(Command command) {
        if (command instanceof Command.AskAcceptor ask && ask.input() instanceof AcceptorInput.Join join) {
            AcceptorInput introduced = new AcceptorInput.Join(join.acceptors(), peers(ask.xid(), join.acceptors()));
            return new Command.AskAcceptor(ask.xid(), ask.branch(), introduced);
        } else if (command instanceof Command.Terminate it) {
            return new Command.Terminate(it.xid(), it.branch(), it.acceptors(), peers(it.xid(), it.acceptors()));
        }
        return command;
    }

    private AcceptorAddresses peers(TransactionId xid, List<BranchId> acceptors) {
        TreeMap<ResourceName, AcceptorAddresses.Servers> peers = new TreeMap<>();
        for (BranchId branch : acceptors) {
            ResourceName resource = branch.resource();
            String address = of(resource);
            peers.put(
                    resource,
                    new AcceptorAddresses.Servers(
                            address.isEmpty() ? List.of() : List.of(address),
                            keyOf(resource).ticket(xid, acceptors)));
        }
        return new AcceptorAddresses(peers);
    }
}
