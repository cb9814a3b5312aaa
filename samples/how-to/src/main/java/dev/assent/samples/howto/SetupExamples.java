package dev.assent.samples.howto;

import dev.assent.samples.shop.v1.ChargeRequest;
import dev.assent.samples.shop.v1.ChargeResponse;
import dev.assent.samples.shop.v1.OrdersGrpc;
import dev.assent.samples.shop.v1.OrdersGrpc.OrdersBlockingStub;
import dev.assent.samples.shop.v1.PaymentsGrpc;
import dev.assent.samples.shop.v1.PaymentsGrpc.PaymentsBlockingStub;
import dev.assent.samples.shop.v1.PlaceRequest;
import dev.assent.sdk.Assent;
import dev.assent.sdk.Receipt;
import dev.assent.sdk.metrics.AssentMetrics;
import io.grpc.Channel;
import io.grpc.ChannelCredentials;
import io.grpc.Grpc;
import io.grpc.ManagedChannel;
import io.grpc.ServerBuilder;
import io.micrometer.core.instrument.MeterRegistry;
import java.time.Duration;
import javax.sql.DataSource;

/** Examples of configuring and starting the SDK. */
final class SetupExamples {
    private SetupExamples() {}

    static DataSource service(DataSource pool, ServerBuilder<?> server) {
        // begin service
        Assent assent = Assent.builder("orders")
                .coordinators("localhost:7101,localhost:7102,localhost:7103")
                .resource("orders-db", pool) // any pool
                .start(); // connects, checks the database, starts recovery
        DataSource db = assent.dataSource("orders-db"); // its connections join global transactions
        server.intercept(assent.serverInterceptor()); // reads the transaction from each call
        // end
        return db;
    }

    static Receipt<ChargeResponse> initiator(
            Channel toOrders, Channel toPayments, PlaceRequest order, ChargeRequest charge) {
        // begin initiator
        Assent assent = Assent.connect("localhost:7101,localhost:7102,localhost:7103");
        OrdersBlockingStub orders = OrdersGrpc.newBlockingStub(toOrders).withInterceptors(assent.clientInterceptor());
        PaymentsBlockingStub payments =
                PaymentsGrpc.newBlockingStub(toPayments).withInterceptors(assent.clientInterceptor());

        // Commits when the lambda returns, rolls back on any exception.
        Receipt<ChargeResponse> receipt = assent.transact(tx -> {
            orders.place(order);
            return payments.charge(charge);
        });
        // end
        return receipt;
    }

    static Assent participant(DataSource pool) {
        // begin participant
        Assent assent = Assent.builder("stock")
                .coordinators("coordinator-1:7101,coordinator-2:7101,coordinator-3:7101")
                .resource("stock-db", pool) // any pool; the service uses assent.dataSource("stock-db")
                .instanceName("stock-1")
                .outcomeTimeout(Duration.ofSeconds(10))
                .start();
        // end
        return assent;
    }

    static ManagedChannel withAffinity(Assent assent, ChannelCredentials credentials) {
        // begin affinity
        ManagedChannel toStock = Grpc.newChannelBuilder("dns:///stock:9090", credentials)
                .defaultLoadBalancingPolicy("assent_affinity")
                .intercept(assent.clientInterceptor())
                .build();
        // end
        return toStock;
    }

    static Assent withSecondInstance(DataSource pool) {
        // begin second-instance
        Assent assent = Assent.builder("stock")
                .coordinators("coordinator-1:7101,coordinator-2:7101,coordinator-3:7101")
                .resource("stock-db", pool)
                .allowSecondInstance("stock-db")
                .start();
        // end
        return assent;
    }

    static Assent withMetrics(DataSource pool, MeterRegistry registry) {
        // begin metrics
        Assent assent = Assent.builder("stock")
                .coordinators("coordinator-1:7101,coordinator-2:7101,coordinator-3:7101")
                .resource("stock-db", pool)
                .observer(new AssentMetrics(registry))
                .start();
        // end
        return assent;
    }
}
