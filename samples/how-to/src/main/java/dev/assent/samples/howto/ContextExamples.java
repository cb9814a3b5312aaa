package dev.assent.samples.howto;

import dev.assent.samples.howto.Services.Coupons;
import dev.assent.samples.howto.Services.Discount;
import dev.assent.samples.howto.Services.Order;
import dev.assent.samples.howto.Services.Stock;
import dev.assent.sdk.Assent;
import dev.assent.sdk.GlobalTransaction;
import io.grpc.StatusRuntimeException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Future;

/** Examples of using a transaction on other threads and of tolerating a failed call. */
final class ContextExamples {
    private final Assent assent;
    private final Stock stock;
    private final Coupons coupons;

    ContextExamples(Assent assent, Stock stock, Coupons coupons) {
        this.assent = assent;
        this.stock = stock;
        this.coupons = coupons;
    }

    int onAnotherThread(GlobalTransaction tx, ExecutorService pool, Order order) throws Exception {
        // begin wrap
        Future<?> reserved = pool.submit(tx.wrap(() -> stock.reserve(order))); // for a Supplier, use tx.wrapSupplier
        reserved.get();
        // end
        return 0;
    }

    int onWrappedExecutor(ExecutorService pool, Order order) throws Exception {
        // begin carrying
        ExecutorService wrapped = assent.wrap(pool); // wrap once; tasks get the submitter's transaction
        Future<Integer> left = wrapped.submit(() -> stock.reserve(order));
        // end
        return left.get();
    }

    int asAStage(GlobalTransaction tx, ExecutorService pool, Order order) {
        // begin stage
        int left = CompletableFuture.supplyAsync(tx.wrapSupplier(() -> stock.reserve(order)), pool)
                .join();
        // end
        return left;
    }

    Discount mayFail(GlobalTransaction tx, Order order) {
        // begin attempt
        Discount discount;
        try {
            discount = tx.attempt(() -> coupons.redeem(order.coupon()));
        } catch (StatusRuntimeException e) {
            discount = Discount.NONE; // the transaction continues
        }
        // end
        return discount;
    }
}
