package dev.assent.sdk.internal.threephase;

import dev.assent.api.BranchId;
import dev.assent.api.ClusterId;
import dev.assent.api.InstanceId;
import dev.assent.api.ResourceName;
import dev.assent.api.TransactionId;
import dev.assent.protocol.branch.BranchRef;
import dev.assent.protocol.threephase.AcceptorAddresses;
import dev.assent.protocol.threephase.AcceptorInput;
import dev.assent.protocol.threephase.Ticket;
import dev.assent.protocol.threephase.TicketKey;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Test data for two branches of one 3PC transaction, and for requests between them. */
public final class PeerRequestFixtures {
    static final ClusterId CLUSTER = new ClusterId("shop", "k3j9x0ab");
    static final BranchId ORDERS = new BranchId(new ResourceName("orders-db"), new InstanceId("7c2p4m9q1z5t"), 1);
    static final BranchId STOCK = new BranchId(new ResourceName("stock-db"), new InstanceId("7c2p4m9q1z5u"), 1);
    static final TicketKey KEY = new TicketKey(new byte[TicketKey.SIZE]);
    static final List<BranchId> ACCEPTORS = List.of(ORDERS, STOCK);

    private PeerRequestFixtures() {}

    static BranchRef orders(long number) {
        return new BranchRef(new TransactionId(CLUSTER, 0, 3, number), ORDERS);
    }

    /** Returns peers that place the stock resource at the given addresses. */
    static AcceptorAddresses stockAt(String... addresses) {
        Ticket ticket = Ticket.of(new byte[Ticket.SIZE]);
        return new AcceptorAddresses(new TreeMap<>(
                Map.of(STOCK.resource(), new AcceptorAddresses.Servers(Arrays.asList(addresses), ticket))));
    }

    /** Returns a request from stock to orders. Stock uses the odd ballots from 3 on. */
    public static PeerRequest fromStock(AcceptorInput input) {
        return fromStock(input, "");
    }

    static PeerRequest fromStock(AcceptorInput input, String address) {
        BranchRef asked = orders(1);
        Ticket ticket = KEY.ticket(asked.xid(), ACCEPTORS);
        return new PeerRequest(asked, STOCK, ACCEPTORS, ticket, address, input);
    }
}
