package dev.assent.samples.shop;

import dev.assent.samples.shop.v1.ChargeRequest;
import dev.assent.samples.shop.v1.ChargeResponse;
import dev.assent.samples.shop.v1.CountHoldsRequest;
import dev.assent.samples.shop.v1.CountHoldsResponse;
import dev.assent.samples.shop.v1.PaymentsGrpc;
import dev.assent.sdk.Assent;
import io.grpc.stub.StreamObserver;
import javax.sql.DataSource;

/** Charges customers' accounts, or holds their money. */
final class PaymentsService extends PaymentsGrpc.PaymentsImplBase {
    private final DataSource db;
    private final Credit credit;

    PaymentsService(Assent assent, DataSource db) {
        this.db = db;
        this.credit = assent.proxy(Credit.class, new SqlCredit(db));
    }

    @Override
    public void charge(ChargeRequest request, StreamObserver<ChargeResponse> caller) {
        Responses.respond(
                caller,
                () -> left(credit.charge(request.getPurchase(), request.getCustomer(), request.getAmountCents())));
    }

    @Override
    public void hold(ChargeRequest request, StreamObserver<ChargeResponse> caller) {
        Responses.respond(
                caller,
                () -> left(credit.hold(request.getPurchase(), request.getCustomer(), request.getAmountCents())));
    }

    private static ChargeResponse left(long cents) {
        return ChargeResponse.newBuilder().setLeftCents(cents).build();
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
