package dev.assent.samples.howto;

import dev.assent.api.Outcome;
import dev.assent.api.TransactionId;
import dev.assent.samples.howto.Services.Charge;
import dev.assent.samples.howto.Services.Checkout;
import dev.assent.samples.howto.Services.Journal;
import dev.assent.samples.howto.Services.Order;
import dev.assent.samples.howto.Services.Orders;
import dev.assent.samples.howto.Services.Payments;
import dev.assent.sdk.Assent;
import dev.assent.sdk.CommitProtocol;
import dev.assent.sdk.CoordinatorUnavailableException;
import dev.assent.sdk.GlobalTransaction;
import dev.assent.sdk.HeuristicOutcomeException;
import dev.assent.sdk.OutcomeUnknownException;
import dev.assent.sdk.Propagation;
import dev.assent.sdk.Receipt;
import dev.assent.sdk.ReturnAfter;
import dev.assent.sdk.TransactionAbortedException;
import dev.assent.sdk.TransactionOptions;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/** Examples of the ways to begin a transaction and to handle its outcome. */
final class TransactionExamples {
    private final Assent assent;
    private final Orders orders;
    private final Payments payments;
    private final Journal journal;

    TransactionExamples(Assent assent, Orders orders, Payments payments, Journal journal) {
        this.assent = assent;
        this.orders = orders;
        this.payments = payments;
        this.journal = journal;
    }

    Charge lambda(Order order) {
        // begin lambda
        Receipt<Charge> receipt = assent.transact(tx -> {
            orders.place(order);
            return payments.charge(order);
        });
        // end
        return receipt.value();
    }

    void options(Order order) {
        // begin options
        TransactionOptions tenSeconds = TransactionOptions.timeout(Duration.ofSeconds(10));
        assent.run(tenSeconds, tx -> orders.place(order));
        // end
    }

    Charge annotation(Order order, Checkout target) {
        // begin proxy
        Checkout checkout = assent.proxy(Checkout.class, target);
        Charge charge = checkout.place(order);
        // end
        return charge;
    }

    void manually(Order order) {
        // begin by-hand
        GlobalTransaction tx = assent.begin(); // bound to this thread
        try {
            orders.place(order);
            tx.commit();
        } finally {
            tx.close();
        }
        // end
    }

    CompletionStage<Receipt<Charge>> asynchronously(Order order) {
        // begin async
        CompletionStage<Receipt<Charge>> receipt = assent.transactAsync(tx -> payments.chargeLater(order));
        // end
        return receipt;
    }

    void requiresNew(Order order) {
        // begin requires-new
        TransactionOptions requiresNew = TransactionOptions.propagation(Propagation.REQUIRES_NEW);
        assent.run(tx -> {
            assent.run(requiresNew, own -> journal.note("order requested: " + order)); // commits independently
            orders.place(order);
        });
        // end
    }

    Receipt<Charge> returnAfterDecision(Order order) {
        // begin answer
        TransactionOptions decided = TransactionOptions.DEFAULT.withReturnAfter(ReturnAfter.DECISION);
        Receipt<Charge> receipt = assent.transact(decided, tx -> payments.charge(order));
        // end
        return receipt;
    }

    Receipt<Charge> threePhaseCommit(Order order) {
        // begin by-branches
        TransactionOptions threePhase = TransactionOptions.DEFAULT.withProtocol(CommitProtocol.THREE_PHASE);
        Receipt<Charge> receipt = assent.transact(threePhase, tx -> payments.charge(order));
        // end
        return receipt;
    }

    void handleFailures(Order order) {
        // begin failures
        try {
            assent.run(tx -> orders.place(order));
        } catch (TransactionAbortedException e) {
            journal.note(e.isRetryable() ? "retry in a new transaction" : "refused: " + e.detail());
        } catch (OutcomeUnknownException e) {
            journal.note("query the outcome later: " + e.xid()); // do not retry before that
        } catch (HeuristicOutcomeException e) {
            journal.note("completed manually, reconcile " + e.branches());
        } catch (CoordinatorUnavailableException e) {
            journal.note("no transaction was begun");
        }
        // end
    }

    String queryOutcome(String savedXid) {
        // begin outcome
        Optional<Outcome> outcome = assent.outcome(TransactionId.parse(savedXid)); // works in any process
        String status = outcome.map(Outcome::name).orElse("not decided yet");
        // end
        return status;
    }
}
