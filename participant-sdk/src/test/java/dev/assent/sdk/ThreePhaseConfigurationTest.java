package dev.assent.sdk;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.assent.sdk.internal.threephase.PeerAddress;
import java.net.InetAddress;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ThreePhaseConfigurationTest {
    /** A peer would resolve a wildcard address to itself. */
    @ParameterizedTest
    @CsvSource({"stock,''", "stock:70000,''", "0.0.0.0:7300,''", "[::]:7300,''", "0.0.0.0:0,a:7300", ":7300,a"})
    void unreachablePeerAddressIsRejected(String address, String advertised) {
        assertThatThrownBy(() -> PeerAddress.parse(address, advertised, List.of("127.0.0.1:7101")))
                .isInstanceOf(IllegalArgumentException.class);
    }

    /** A crash would lose promises made to peers that may already have committed. */
    @Test
    void inMemoryDatabaseIsRejectedEvenInDevelopmentMode() {
        AssentBuilder builder = Assent.builder("orders")
                .coordinators("fake:1")
                .connector((coordinators, identity, listener) -> {
                    throw new AssertionError("The SDK must not connect.");
                })
                .development(true)
                .resource("orders-db", TestService.h2("forgetful"))
                .threePhaseCommit("127.0.0.1:0");
        assertThatThrownBy(builder::start)
                .isInstanceOf(ConfigurationException.class)
                .hasMessageContaining("'orders-db' is in memory")
                .hasMessageContaining("threePhaseCommit(…)");
    }

    @ParameterizedTest
    @CsvSource({"127.0.0.1:0,'',127.0.0.1", "[::1]:7300,'',::1", ":0,'',127.0.0.1", "0.0.0.0:7300,a:7300,0.0.0.0"})
    void peerAddressIsGivenOrFoundFromTheRouteToTheCoordinators(String address, String advertised, String host)
            throws Exception {
        assertThat(PeerAddress.parse(address, advertised, List.of("127.0.0.1:7101"))
                        .listen()
                        .getAddress())
                .isEqualTo(InetAddress.getByName(host));
    }
}
