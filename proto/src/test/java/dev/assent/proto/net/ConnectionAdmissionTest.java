package dev.assent.proto.net;

import static dev.assent.proto.net.ConnectionAdmission.BURST_SECONDS;
import static dev.assent.proto.net.ConnectionAdmission.MAX_PENDING;
import static dev.assent.proto.net.ConnectionAdmission.MAX_PENDING_PER_ADDRESS;
import static dev.assent.proto.net.ConnectionAdmission.RATE_PER_ADDRESS;
import static dev.assent.proto.net.ConnectionAdmission.TOTAL_RATE;
import static org.assertj.core.api.Assertions.assertThat;

import java.lang.reflect.Proxy;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.security.PublicKey;
import java.security.cert.Certificate;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import javax.net.ssl.SSLSession;
import org.junit.jupiter.api.Test;

class ConnectionAdmissionTest {
    private static final long SECOND = 1_000_000_000L;

    private final Set<InetSocketAddress> open = new LinkedHashSet<>();
    private final List<String> warnings = new ArrayList<>();
    private long nowNanos;
    private int nextPort = 1;
    private ConnectionAdmission admission = new ConnectionAdmission(2_000, () -> nowNanos, warnings::add);

    private InetSocketAddress connect(int host) {
        InetSocketAddress from = new InetSocketAddress("10.0.0." + host, nextPort++);
        if (admission.admit(from, () -> open.remove(from))) {
            open.add(from);
        }
        return from;
    }

    private InetSocketAddress call(int host) {
        InetSocketAddress from = connect(host);
        admission.established(from, null);
        return from;
    }

    private long admitted(int attempts, int hosts) {
        return IntStream.range(0, attempts)
                .filter(i -> open.contains(connect(1 + i % hosts)))
                .count();
    }

    @Test
    void idleConnectionsDisplaceOnlyOlderIdleConnectionsOfTheirAddress() {
        InetSocketAddress service = call(1);
        InetSocketAddress slow = connect(2);

        assertThat(admitted(100, 1)).isEqualTo(100);

        assertThat(open).contains(service, slow).hasSize(2 + MAX_PENDING_PER_ADDRESS);
        assertThat(warnings).hasSize(1);
    }

    @Test
    void floodFromManyAddressesKeepsTheHandshakeOfAnotherAddress() {
        InetSocketAddress member = connect(200);

        admitted(700, 50);

        assertThat(open).contains(member).hasSize(MAX_PENDING);
    }

    @Test
    void addressIsLimitedToItsRate() {
        assertThat(admitted(1_000, 1)).isEqualTo(BURST_SECONDS * RATE_PER_ADDRESS);
        nowNanos += SECOND;
        assertThat(admitted(1_000, 1)).isEqualTo(RATE_PER_ADDRESS);
        assertThat(open.contains(connect(2))).isTrue();
    }

    @Test
    void beyondTheTotalRateEachAddressGetsOneConnectionPerSecond() {
        assertThat(admitted(5_000, 50)).isEqualTo(BURST_SECONDS * TOTAL_RATE);

        assertThat(open.contains(connect(200))).isTrue();
        assertThat(open.contains(connect(200))).isFalse();
    }

    @Test
    void fullPortTakesSlotsFromTheAddressThatHasTheMost() {
        admission = new ConnectionAdmission(8, () -> nowNanos, warnings::add);
        List<InetSocketAddress> hoard =
                IntStream.range(0, 20).mapToObj(i -> call(1)).toList();
        assertThat(open).containsExactlyElementsOf(hoard.subList(0, 6));

        InetSocketAddress member = call(2);
        call(1);

        assertThat(open).contains(member).containsAll(hoard.subList(0, 5)).hasSize(6);
        open.forEach(admission::closed);
        assertThat(admission.openCount()).isZero();
    }

    @Test
    void fullPortCountsByCertificateAcrossAddresses() {
        admission = new ConnectionAdmission(8, () -> nowNanos, warnings::add);
        IntStream.rangeClosed(1, 6).forEach(host -> admission.established(connect(host), session("stranger")));

        InetSocketAddress member = connect(1);
        admission.established(member, session("member"));

        assertThat(open).contains(member).hasSize(6);
    }

    private static SSLSession session(String holder) {
        Certificate certificate = new Certificate("test") {
            @Override
            public byte[] getEncoded() {
                return holder.getBytes(StandardCharsets.UTF_8);
            }

            @Override
            public void verify(PublicKey key) {}

            @Override
            public void verify(PublicKey key, String provider) {}

            @Override
            public PublicKey getPublicKey() {
                throw new UnsupportedOperationException();
            }

            @Override
            public String toString() {
                return holder;
            }
        };
        return (SSLSession) Proxy.newProxyInstance(
                ConnectionAdmissionTest.class.getClassLoader(),
                new Class<?>[] {SSLSession.class},
                (proxy, method, arguments) -> new Certificate[] {certificate});
    }
}
