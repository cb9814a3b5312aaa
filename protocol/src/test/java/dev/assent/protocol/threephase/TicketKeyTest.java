package dev.assent.protocol.threephase;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import dev.assent.api.BranchId;
import dev.assent.api.ClusterId;
import dev.assent.api.TransactionId;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.Test;

class TicketKeyTest {
    private static final ClusterId CLUSTER = ClusterId.parse("bank-k3v9x2ma");
    private static final TransactionId XID = new TransactionId(CLUSTER, 1, 4, 2049);
    private static final BranchId LEDGER = BranchId.parse("ledger.a1b2c3d4e5f6.7");
    private static final BranchId STOCK = BranchId.parse("stock.z9y8x7w6v5u4.1");
    private static final List<BranchId> BOTH = List.of(LEDGER, STOCK);

    private final TicketKey key =
            new TicketKey(HexFormat.of().parseHex("38ca24bc955edc923f891c2f9c994e33febe9bb7c77ca0f9e26a1fd838c4f0fb"));

    @Test
    void ticketIsValidForItsTransactionAndAcceptorsOnly() {
        Ticket ticket = key.ticket(XID, BOTH);
        assertThat(key.isValid(ticket, XID, BOTH)).isTrue();
        assertThat(key.isValid(ticket, new TransactionId(CLUSTER, 1, 4, 2050), BOTH))
                .isFalse();
        assertThat(key.isValid(ticket, XID, List.of(LEDGER, BranchId.parse("stock.z9y8x7w6v5u4.2"))))
                .isFalse();
    }

    /** Otherwise a caller that is authorized for one resource could call all others. */
    @Test
    void ticketIsInvalidUnderAnotherKey() {
        assertThat(new TicketKey(new byte[TicketKey.SIZE]).isValid(key.ticket(XID, BOTH), XID, BOTH))
                .isFalse();
        assertThatIllegalArgumentException().isThrownBy(() -> new TicketKey(new byte[1]));
    }

    /**
     * Instances and nodes of different releases must compute the same ticket. The expected value was computed
     * independently.
     */
    @Test
    void ticketIsHmacSha256() {
        assertThat(key.ticket(XID, BOTH).hex())
                .isEqualTo("2dd6b907667b6116d5c1bda117b20fc1d1e449e91213b0385c1a09f436c45e77");
    }

    @Test
    void ticketsAreReadFromTheirBytesAndNotLogged() {
        Ticket ticket = key.ticket(XID, BOTH);
        assertThat(Ticket.of(ticket.bytes())).isEqualTo(ticket);
        assertThat(ticket.toString()).doesNotContain(ticket.hex());
        assertThatIllegalArgumentException().isThrownBy(() -> Ticket.of(new byte[31]));
    }
}
