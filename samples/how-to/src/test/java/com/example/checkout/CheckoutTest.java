package com.example.checkout;

import dev.assent.protocol.fault.CommandKind;
import dev.assent.protocol.fault.FaultPoint;
import dev.assent.testkit.ConsistencyChecker;
import dev.assent.testkit.DatabaseProbe;
import dev.assent.testkit.Fault;
import dev.assent.testkit.FaultBuilder;
import dev.assent.testkit.LocalCluster;
import dev.assent.testkit.PlannedFault;
import dev.assent.testkit.junit.AssentCluster;
import dev.assent.testkit.junit.FaultMatrix;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Injects a fault at every step of a checkout. */
@AssentCluster
class CheckoutTest {
    private static Checkout checkout;
    private static ConsistencyChecker checker;

    @BeforeAll
    static void start(LocalCluster cluster, @TempDir Path directory) throws SQLException {
        checkout = new Checkout(cluster.addresses(), directory);
        checker = cluster.checker(
                DatabaseProbe.of("orders", checkout.orders, "SELECT id FROM orders"),
                DatabaseProbe.of("payments", checkout.payments, "SELECT order_id FROM payment")
                        .conserving("SELECT SUM(cents) FROM account"));
    }

    @AfterAll
    static void stop() {
        checkout.close();
    }

    // begin matrix
    @FaultMatrix
    void orderAndPaymentAreAtomic(Fault fault) {
        fault.run(checker, order -> checkout.buy(order, 250));
    }
    // end

    @Test
    void droppedCommitCommandIsResent(LocalCluster cluster) throws SQLException {
        FaultBuilder commit = cluster.faults()
                .at(FaultPoint.COMMAND_RECEIVED)
                .of("payments-db")
                .onCommand(CommandKind.COMMIT);
        try (PlannedFault lost = commit.drop()) {
            checkout.buy("manual", 250);
            lost.awaitTriggered(Duration.ofSeconds(10));
        }
        checker.awaitNothingInDoubt();
        checker.assertConserved();
        checker.assertNoLeakedConnections();
    }
}
