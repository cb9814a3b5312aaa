package dev.assent.samples.shop;

import dev.assent.samples.shop.v1.CountHoldsRequest;
import dev.assent.samples.shop.v1.CountHoldsResponse;
import dev.assent.samples.shop.v1.InventoryGrpc;
import dev.assent.samples.shop.v1.TakeRequest;
import dev.assent.samples.shop.v1.TakeResponse;
import dev.assent.sdk.Assent;
import io.grpc.stub.StreamObserver;
import javax.sql.DataSource;

/** Takes or holds goods in stock. */
final class InventoryService extends InventoryGrpc.InventoryImplBase {
    private final DataSource db;
    private final Stock stock;

    InventoryService(Assent assent, DataSource db) {
        this.db = db;
        this.stock = assent.proxy(Stock.class, new SqlStock(db));
    }

    @Override
    public void take(TakeRequest request, StreamObserver<TakeResponse> caller) {
        Responses.respond(
                caller, () -> left(stock.take(request.getPurchase(), request.getItem(), request.getQuantity())));
    }

    @Override
    public void hold(TakeRequest request, StreamObserver<TakeResponse> caller) {
        Responses.respond(
                caller, () -> left(stock.hold(request.getPurchase(), request.getItem(), request.getQuantity())));
    }

    private static TakeResponse left(int goods) {
        return TakeResponse.newBuilder().setLeft(goods).build();
    }

    @Override
    public void countHolds(CountHoldsRequest request, StreamObserver<CountHoldsResponse> caller) {
        Responses.respond(
                caller,
                () -> CountHoldsResponse.newBuilder()
                        .setPurchases(ShopDatabase.countHolds(db))
                        .build());
    }
}
