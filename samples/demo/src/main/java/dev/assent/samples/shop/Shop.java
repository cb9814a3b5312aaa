package dev.assent.samples.shop;

import static dev.assent.sdk.CommitProtocol.THREE_PHASE;

import dev.assent.samples.shop.v1.ChargeRequest;
import dev.assent.samples.shop.v1.CountHoldsRequest;
import dev.assent.samples.shop.v1.InventoryGrpc;
import dev.assent.samples.shop.v1.InventoryGrpc.InventoryBlockingStub;
import dev.assent.samples.shop.v1.OrdersGrpc;
import dev.assent.samples.shop.v1.OrdersGrpc.OrdersBlockingStub;
import dev.assent.samples.shop.v1.PaymentsGrpc;
import dev.assent.samples.shop.v1.PaymentsGrpc.PaymentsBlockingStub;
import dev.assent.samples.shop.v1.PlaceRequest;
import dev.assent.samples.shop.v1.TakeRequest;
import dev.assent.sdk.Assent;
import dev.assent.sdk.Receipt;
import dev.assent.sdk.TransactionOptions;
import io.grpc.Channel;

/** The initiator: runs each purchase as one global transaction across three services. Thread-safe. */
public final class Shop {
    private static final TransactionOptions THREE_PHASE_OPTIONS = TransactionOptions.DEFAULT.withProtocol(THREE_PHASE);

    private final Assent assent;
    private final OrdersBlockingStub orders;
    private final InventoryBlockingStub inventory;
    private final PaymentsBlockingStub payments;

    /** Creates a shop on channels to the three services. Each call carries the transaction of the calling thread. */
    public Shop(Assent assent, Channel orders, Channel inventory, Channel payments) {
        this.assent = assent;
        this.orders = OrdersGrpc.newBlockingStub(orders).withInterceptors(assent.clientInterceptor());
        this.inventory = InventoryGrpc.newBlockingStub(inventory).withInterceptors(assent.clientInterceptor());
        this.payments = PaymentsGrpc.newBlockingStub(payments).withInterceptors(assent.clientInterceptor());
    }

    /**
     * A purchase request.
     *
     * @param id identifies the purchase in all three databases
     * @param amountCents the price
     * @param protocol the protocol with which goods and money are taken
     */
    public record Purchase(
            String id, int customer, int item, int quantity, long amountCents, PurchaseProtocol protocol) {}

    /** Makes the purchase atomically and returns the remaining account balance. */
    public Receipt<Long> buy(Purchase purchase) {
        boolean isThreePhase = purchase.protocol() == PurchaseProtocol.THREE_PHASE_COMMIT;
        return assent.transact(isThreePhase ? THREE_PHASE_OPTIONS : TransactionOptions.DEFAULT, tx -> {
            orders.place(PlaceRequest.newBuilder()
                    .setPurchase(purchase.id())
                    .setCustomer(purchase.customer())
                    .setItem(purchase.item())
                    .setQuantity(purchase.quantity())
                    .build());
            TakeRequest goods = TakeRequest.newBuilder()
                    .setPurchase(purchase.id())
                    .setItem(purchase.item())
                    .setQuantity(purchase.quantity())
                    .build();
            ChargeRequest money = ChargeRequest.newBuilder()
                    .setPurchase(purchase.id())
                    .setCustomer(purchase.customer())
                    .setAmountCents(purchase.amountCents())
                    .build();
            if (purchase.protocol() == PurchaseProtocol.TCC) {
                inventory.hold(goods);
                return payments.hold(money).getLeftCents();
            }
            inventory.take(goods);
            return payments.charge(money).getLeftCents();
        });
    }

    /** Returns the current number of holds on goods and money. */
    public int countHolds() {
        CountHoldsRequest request = CountHoldsRequest.getDefaultInstance();
        return inventory.countHolds(request).getPurchases()
                + payments.countHolds(request).getPurchases();
    }
}
