package dev.assent.samples.howto;

import dev.assent.sdk.GlobalTransactional;
import java.util.concurrent.CompletableFuture;

/** The shop services that the examples call. In an application, each would wrap a gRPC stub. */
final class Services {
    private Services() {}

    record Order(String item, int quantity, String coupon) {}

    record Charge(long cents) {}

    record Discount(int percent) {
        static final Discount NONE = new Discount(0);
    }

    interface Orders {
        void place(Order order);
    }

    interface Payments {
        Charge charge(Order order);

        CompletableFuture<Charge> chargeLater(Order order);
    }

    interface Stock {
        int reserve(Order order);
    }

    interface Coupons {
        Discount redeem(String code);
    }

    interface Journal {
        void note(String what);
    }

    // begin annotated
    interface Checkout {
        @GlobalTransactional(timeout = "10s")
        Charge place(Order order);
    }
    // end
}
