package dev.assent.samples.demo;

import dev.assent.samples.demo.PurchaseOutcome.Verdict;
import dev.assent.samples.shop.Shop;
import dev.assent.samples.shop.Shop.Purchase;
import dev.assent.samples.shop.ShopDatabase;
import dev.assent.sdk.CoordinatorUnavailableException;
import dev.assent.sdk.OutcomeUnknownException;
import dev.assent.sdk.Receipt;
import dev.assent.sdk.TransactionAbortedException;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;

/** Runs buyer threads that make purchases sequentially and record their outcomes. */
final class Buyers {
    /** The time that a buyer waits after finding a service unavailable. */
    private static final long RETRY_DELAY_NANOS = TimeUnit.SECONDS.toNanos(2);

    private final Shop shop;
    private final ProtocolMix protocols;
    private final int purchases;
    private final Random random;
    private final AtomicInteger begun = new AtomicInteger();
    private final ConcurrentLinkedQueue<PurchaseOutcome> outcomes = new ConcurrentLinkedQueue<>();
    private final List<Thread> threads = new ArrayList<>();

    Buyers(Shop shop, ProtocolMix protocols, int purchases, long seed) {
        this.shop = shop;
        this.protocols = protocols;
        this.purchases = purchases;
        this.random = new Random(seed);
    }

    void start(int buyers) {
        for (int i = 0; i < buyers; i++) {
            Thread thread = new Thread(this::buyUntilDone, "buyer-" + i);
            threads.add(thread);
            thread.start();
        }
    }

    boolean areDone() {
        return threads.stream().noneMatch(Thread::isAlive);
    }

    List<PurchaseOutcome> outcomes() {
        return List.copyOf(outcomes);
    }

    private void buyUntilDone() {
        for (int number = begun.getAndIncrement(); number < purchases; number = begun.getAndIncrement()) {
            Purchase purchase = randomPurchase(number);
            long startNanos = System.nanoTime();
            PurchaseOutcome outcome = buy(purchase, startNanos);
            outcomes.add(outcome);
            if (outcome.reason().startsWith("UNAVAILABLE")) {
                LockSupport.parkNanos(RETRY_DELAY_NANOS);
            }
        }
    }

    private Purchase randomPurchase(int number) {
        synchronized (random) {
            return new Purchase(
                    "purchase-" + number,
                    random.nextInt(ShopDatabase.CUSTOMERS),
                    random.nextInt(ShopDatabase.ITEMS),
                    1 + random.nextInt(5),
                    100 + random.nextInt(15_000),
                    protocols.of(number));
        }
    }

    private PurchaseOutcome buy(Purchase purchase, long startNanos) {
        try {
            Receipt<Long> receipt = shop.buy(purchase);
            return outcomes(purchase, Verdict.COMMITTED, Optional.of(receipt.xid()), "", startNanos);
        } catch (OutcomeUnknownException e) {
            return outcomes(purchase, Verdict.UNKNOWN, Optional.of(e.xid()), text(e), startNanos);
        } catch (TransactionAbortedException e) {
            return outcomes(purchase, Verdict.ABORTED, Optional.of(e.xid()), text(e), startNanos);
        } catch (CoordinatorUnavailableException e) {
            return outcomes(purchase, Verdict.ABORTED, Optional.empty(), "UNAVAILABLE coordinator", startNanos);
        } catch (StatusRuntimeException e) {
            Status status = e.getStatus();
            return outcomes(
                    purchase,
                    Verdict.ABORTED,
                    Optional.empty(),
                    status.getCode() + " " + status.getDescription(),
                    startNanos);
        }
    }

    private static String text(Exception e) {
        return String.valueOf(e.getMessage());
    }

    private static PurchaseOutcome outcomes(
            Purchase purchase,
            Verdict verdict,
            Optional<dev.assent.api.TransactionId> xid,
            String reason,
            long startNanos) {
        return new PurchaseOutcome(purchase, verdict, xid, reason, System.nanoTime() - startNanos);
    }
}
