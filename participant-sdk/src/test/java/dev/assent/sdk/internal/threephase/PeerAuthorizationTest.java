package dev.assent.sdk.internal.threephase;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import dev.assent.protocol.threephase.AcceptorAddresses;
import dev.assent.protocol.threephase.AcceptorInput;
import dev.assent.protocol.threephase.AcceptorState;
import dev.assent.protocol.threephase.LocalBranchStatus;
import dev.assent.protocol.threephase.Proposal;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import org.junit.jupiter.api.Test;

class PeerAuthorizationTest {
    private static AcceptorRow row(long promised) {
        return AcceptorRow.of(
                        PeerRequestFixtures.ACCEPTORS, PeerRequestFixtures.stockAt("10.0.0.7:7300", "10.0.0.8:7300"))
                .withState(new AcceptorState.Undecided(PeerRequestFixtures.ACCEPTORS, promised, Optional.empty()));
    }

    private static AcceptorRow admit(long ballot, AcceptorRow row, String address) {
        PeerRequest request = PeerRequestFixtures.fromStock(new AcceptorInput.Inquire(ballot), address);
        return PeerAuthorization.checkAgainstRow(request, row, LocalBranchStatus.PREPARED);
    }

    // Otherwise a participant could speak for another's branch, and so could any holder of a leaked ticket.
    @Test
    void callerMustHaveAnIdentityThatIsListedForItsBranch() {
        PeerRequest sent = PeerRequestFixtures.fromStock(new AcceptorInput.Inquire(3));
        AcceptorRow row = row(Proposal.FIRST)
                .withPeers(new AcceptorAddresses(new TreeMap<>(Map.of(
                        PeerRequestFixtures.ORDERS.resource(),
                                new AcceptorAddresses.Servers(List.of("a:1"), sent.ticket(), List.of("id:orders")),
                        PeerRequestFixtures.STOCK.resource(),
                                new AcceptorAddresses.Servers(List.of("b:1"), sent.ticket(), List.of("id:stock"))))));
        Function<String, AcceptorRow> askAs = identity -> PeerAuthorization.checkAgainstRow(
                PeerMessageCodec.read(PeerMessageCodec.write(sent), identity), row, LocalBranchStatus.PREPARED);

        assertThat(askAs.apply("id:stock")).isEqualTo(row);
        for (String other : List.of("id:orders", "id:stranger", "")) {
            assertThatExceptionOfType(PeerNotAuthorizedException.class).isThrownBy(() -> askAs.apply(other));
        }
    }

    // Otherwise one request can exhaust the ballot numbers, and the transaction never terminates.
    @Test
    void ballotTooFarAheadIsRejected() {
        long far = Proposal.FARTHEST_AHEAD + 1;
        assertThatExceptionOfType(PeerNotAuthorizedException.class)
                .isThrownBy(() -> admit(far, row(Proposal.FIRST), ""));
        assertThat(admit(far, row(far / 2), "")).isEqualTo(row(far / 2));
    }

    // Otherwise a process that restarted at a new address is contacted last, after the timeout. Or a frequent caller
    // displaces the known peer addresses.
    @Test
    void callerAddressComesFirstWithoutDisplacingKnownAddresses() {
        AcceptorRow row = row(Proposal.FIRST);
        for (int i = 0; i < 20; i++) {
            row = admit(3, row, "10.0.1." + i + ":7300");
        }
        assertThat(row.addressesOf(PeerRequestFixtures.STOCK.resource()))
                .containsExactly("10.0.1.19:7300", "10.0.0.7:7300", "10.0.0.8:7300");
        assertThat(admit(3, row, "10.0.0.8:7300").addressesOf(PeerRequestFixtures.STOCK.resource()))
                .containsExactly("10.0.0.8:7300", "10.0.0.7:7300");
    }
}
