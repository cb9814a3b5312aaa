package com.example.checkout;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.assent.testkit.ChildJvm;
import dev.assent.testkit.ClientOutcome;
import dev.assent.testkit.ConsistencyChecker;
import dev.assent.testkit.DatabaseProbe;
import dev.assent.testkit.LocalCluster;
import dev.assent.testkit.Outage;
import dev.assent.testkit.junit.AssentCluster;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests faults that last longer than one step: a partitioned leader and a crashed service. */
@AssentCluster
class CheckoutOutagesTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    @Test
    void ordersSucceedWhileTheLeaderIsCutOff(LocalCluster cluster, @TempDir Path directory) throws SQLException {
        try (Checkout checkout = new Checkout(cluster.addresses(), directory)) {
            ConsistencyChecker checker = checker(cluster, checkout);
            try (Outage unused = cluster.cutOff(cluster.awaitLeader(0))) {
                // Until a new leader is elected, an order may abort and must be retried.
                ClientOutcome reported = ClientOutcome.withRetries("order", TIMEOUT, () -> checkout.buy("order", 250));
                assertTrue(reported.isCommitted(), reported.detail());
            }
            checker.assertAtomic();
        }
    }

    @Test
    void restartedServiceRecoversItsInDoubtBranch(LocalCluster cluster, @TempDir Path directory) throws SQLException {
        // The process makes only one attempt, and an earlier test may have caused an election.
        cluster.awaitLeader(0);
        List<String> crashOptions = List.of("-Dassent.fault=commit.before-database:halt:resource=payments-db");
        List<String> arguments = List.of(cluster.addresses(), directory.toString(), "order");
        try (ChildJvm process = ChildJvm.start(
                "checkout", directory.resolve("checkout.log"), crashOptions, Checkout.class.getName(), arguments)) {
            process.awaitExit(TIMEOUT);
        }
        try (Checkout next = new Checkout(cluster.addresses(), directory)) {
            checker(cluster, next).assertAtomic();
            assertEquals(Set.of("order"), payments(next).committedIds());
        }
    }

    private static ConsistencyChecker checker(LocalCluster cluster, Checkout checkout) {
        return cluster.checker(
                DatabaseProbe.of("orders", checkout.orders, "SELECT id FROM orders"), payments(checkout));
    }

    private static DatabaseProbe payments(Checkout checkout) {
        return DatabaseProbe.of("payments", checkout.payments, "SELECT order_id FROM payment");
    }
}
