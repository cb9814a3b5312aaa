package com.example.shop;

import com.zaxxer.hikari.HikariDataSource;
import dev.assent.sdk.Assent;
import dev.assent.sdk.AssentException;
import dev.assent.sdk.Receipt;
import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.grpc.StatusRuntimeException;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Duration;
import javax.sql.DataSource;

/** An initiator with its own database. {@code Orders ITEM QUANTITY} places an order and prints the number of orders. */
public final class Orders {
    private final Assent assent;
    private final StockGrpc.StockBlockingStub stock;
    private final DataSource db;

    private Orders(Assent assent, ManagedChannel channel) {
        this.assent = assent;
        this.stock = StockGrpc.newBlockingStub(channel).withInterceptors(assent.clientInterceptor());
        this.db = assent.dataSource("orders-db");
    }

    public static void main(String[] arguments) throws SQLException {
        try (HikariDataSource pool = Shop.pool("orders");
                Assent assent = Assent.builder("orders")
                        .coordinators(Shop.COORDINATORS)
                        .development(true)
                        .resource("orders-db", pool)
                        .start()) {
            assent.awaitRecovered(Duration.ofMinutes(1));
            Shop.create(pool, "CREATE TABLE IF NOT EXISTS orders (item VARCHAR(40), quantity INT)");
            // Build channels after starting Assent, so that it can warn about a missing interceptor.
            ManagedChannel channel = Grpc.newChannelBuilder(
                            "localhost:" + Shop.STOCK_PORT, InsecureChannelCredentials.create())
                    .build();
            try {
                Orders orders = new Orders(assent, channel);
                orders.order(arguments[0], Integer.parseInt(arguments[1]));
                System.out.println("Orders: " + orders.count());
            } finally {
                channel.shutdownNow();
            }
        }
    }

    private void order(String item, int quantity) throws SQLException {
        try {
            Receipt<Integer> receipt = assent.transact(tx -> {
                insertOrder(item, quantity);
                return stock.take(TakeRequest.newBuilder()
                                .setItem(item)
                                .setQuantity(quantity)
                                .build())
                        .getLeft();
            });
            System.out.println("Committed: " + receipt.xid() + ", left: " + receipt.value());
            if (!receipt.pending().isEmpty()) {
                System.out.println("Still to confirm: " + receipt.pending());
            }
        } catch (StatusRuntimeException e) {
            System.out.println("The call failed: " + e.getMessage());
            System.out.println("Outcome: " + e.getSuppressed()[0].getMessage());
        } catch (AssentException e) {
            System.out.println(e.getClass().getSimpleName() + ": " + e.getMessage());
        }
    }

    private void insertOrder(String item, int quantity) throws SQLException {
        try (Connection connection = db.getConnection();
                PreparedStatement insert = connection.prepareStatement("INSERT INTO orders VALUES (?, ?)")) {
            insert.setString(1, item);
            insert.setInt(2, quantity);
            insert.executeUpdate();
        }
    }

    private int count() throws SQLException {
        try (Connection connection = db.getConnection();
                PreparedStatement select = connection.prepareStatement("SELECT COUNT(*) FROM orders");
                ResultSet found = select.executeQuery()) {
            found.next();
            return found.getInt(1);
        }
    }
}
