package com.example.shop;

import com.zaxxer.hikari.HikariDataSource;
import dev.assent.sdk.Assent;
import io.grpc.Server;
import io.grpc.Status;
import io.grpc.netty.shaded.io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.StreamObserver;
import java.net.InetSocketAddress;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import javax.sql.DataSource;

/** A participant: a gRPC service with its own database. */
public final class StockServer {
    private StockServer() {}

    public static void main(String[] arguments) throws Exception {
        HikariDataSource pool = Shop.pool("stock");
        Assent assent = Assent.builder("stock")
                .coordinators(Shop.COORDINATORS)
                .instanceName("stock-1")
                .development(true)
                .resource("stock-db", pool)
                .start();
        assent.awaitRecovered(Duration.ofMinutes(1));
        Shop.create(
                pool,
                "CREATE TABLE IF NOT EXISTS shelf (item VARCHAR(40) PRIMARY KEY, quantity INT)",
                "INSERT INTO shelf SELECT 'apple', 10 WHERE NOT EXISTS (SELECT * FROM shelf)");
        Server server = NettyServerBuilder.forAddress(new InetSocketAddress("127.0.0.1", Shop.STOCK_PORT))
                .addService(new Shelf(assent.dataSource("stock-db")))
                .intercept(assent.serverInterceptor())
                .build()
                .start();
        Runtime.getRuntime().addShutdownHook(new Thread(() -> stop(server, assent, pool)));
        System.out.println("Serving on port " + server.getPort());
        server.awaitTermination();
    }

    /** Shuts down in dependency order: the server, then Assent, then the pool. */
    private static void stop(Server server, Assent assent, HikariDataSource pool) {
        try {
            server.shutdown().awaitTermination(5, TimeUnit.SECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        assent.close();
        pool.close();
    }

    /** Plain JDBC code that is unaware of global transactions. */
    private static final class Shelf extends StockGrpc.StockImplBase {
        private final DataSource db;

        Shelf(DataSource db) {
            this.db = db;
        }

        @Override
        public void take(TakeRequest request, StreamObserver<TakeResponse> caller) {
            try {
                int left = take(request.getItem(), request.getQuantity());
                caller.onNext(TakeResponse.newBuilder().setLeft(left).build());
                caller.onCompleted();
            } catch (IllegalArgumentException e) {
                caller.onError(Status.FAILED_PRECONDITION
                        .withDescription(e.getMessage())
                        .asRuntimeException());
            } catch (SQLException e) {
                caller.onError(Status.ABORTED
                        .withDescription(e.getMessage())
                        .withCause(e)
                        .asRuntimeException());
            }
        }

        private int take(String item, int quantity) throws SQLException {
            try (Connection connection = db.getConnection();
                    PreparedStatement select =
                            connection.prepareStatement("SELECT quantity FROM shelf WHERE item = ? FOR UPDATE");
                    PreparedStatement update =
                            connection.prepareStatement("UPDATE shelf SET quantity = ? WHERE item = ?")) {
                select.setString(1, item);
                int left = quantity(select) - quantity;
                if (left < 0) {
                    throw new IllegalArgumentException("not enough stock of " + item);
                }
                update.setInt(1, left);
                update.setString(2, item);
                update.executeUpdate();
                return left;
            }
        }

        private static int quantity(PreparedStatement select) throws SQLException {
            try (ResultSet found = select.executeQuery()) {
                return found.next() ? found.getInt(1) : 0;
            }
        }
    }
}
