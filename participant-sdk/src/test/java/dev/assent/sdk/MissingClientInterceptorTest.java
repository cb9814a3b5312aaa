package dev.assent.sdk;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.assent.sdk.internal.propagation.MissingInterceptorDetector;
import dev.assent.sdk.internal.transaction.TransactionCompleter;
import io.grpc.CallOptions;
import io.grpc.stub.ClientCalls;
import java.sql.SQLException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests calls made inside a transaction on a channel that lacks the SDK's client interceptor. */
class MissingClientInterceptorTest {
    private final LogCapture warnings = new LogCapture(MissingInterceptorDetector.class);
    private final FakeCluster cluster = new FakeCluster();
    private TestService shop;
    private TestService stock;

    @BeforeEach
    void start() throws Exception {
        // Channel checks begin when the first instance starts in development mode.
        shop = new TestService("shop", cluster, (self, text) -> text);
        stock = new TestService("stock", cluster, (self, text) -> text);
    }

    @AfterEach
    void stop() {
        warnings.close();
        shop.close();
        stock.close();
        cluster.close();
    }

    // Otherwise a missing interceptor goes unnoticed until a transaction aborts and half of its work remains.
    @Test
    void missingInterceptorIsLoggedOncePerCallSite_F47() throws Exception {
        for (int i = 0; i < 3; i++) {
            shop.assent.run(tx -> ClientCalls.blockingUnaryCall(
                    stock.plainChannel(), EchoService.METHOD, CallOptions.DEFAULT, "lost"));
        }
        assertThat(warnings.messages())
                .singleElement()
                .asString()
                .contains("test.Echo/Say")
                .contains("MissingClientInterceptorTest")
                .contains("assent.clientInterceptor()");

        shop.assent.run(tx -> ClientCalls.blockingUnaryCall(
                stock.plainChannel(), EchoService.METHOD, CallOptions.DEFAULT, "lost at another place"));
        assertThat(warnings.messages()).hasSize(2);
    }

    // Otherwise a database outage sends the operator looking for a missing interceptor.
    @Test
    void emptyTransactionLogsNoWarningIfItCouldNotConnect() {
        try (LogCapture empty = new LogCapture(TransactionCompleter.class)) {
            assertThatThrownBy(() -> shop.assent.run(tx -> {
                        throw new SQLException("Connection refused", "08001");
                    }))
                    .isInstanceOf(SQLException.class);
            assertThat(empty.messages()).isEmpty();

            assertThatThrownBy(() -> shop.assent.run(tx -> {
                        throw new SQLException("duplicate key", "23505");
                    }))
                    .isInstanceOf(SQLException.class);
            assertThat(empty.messages()).hasSize(1);
        }
    }

    @Test
    void interceptedAndNonTransactionalCallsLogNoWarning() throws Exception {
        EchoService.echo(stock.plainChannel(), "outside");
        shop.assent.run(tx -> {
            EchoService.echo(stock.channel(shop.assent), "carried");
            shop.assent.run(
                    TransactionOptions.propagation(Propagation.NOT_SUPPORTED),
                    none -> EchoService.echo(stock.plainChannel(), "suspended"));
        });
        assertThat(warnings.messages()).isEmpty();
    }
}
