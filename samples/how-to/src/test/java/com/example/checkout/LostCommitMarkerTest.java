package com.example.checkout;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.assent.sdk.TransactionOptions;
import dev.assent.testkit.ConsistencyChecker;
import dev.assent.testkit.DatabaseProbe;
import dev.assent.testkit.Fault;
import dev.assent.testkit.FaultTrials;
import dev.assent.testkit.LocalCluster;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.Set;
import java.util.function.UnaryOperator;
import javax.sql.DataSource;
import org.h2.api.Trigger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Verifies that a fault matrix can fail, by making the database delete the commit markers that Assent relies on. */
class LostCommitMarkerTest {
    @TempDir
    private Path directory = Path.of("");

    @Test
    void lostCommitMarkerFailsTheRunAndNamesTheStep() throws SQLException {
        try (LocalCluster cluster = cluster();
                Checkout checkout = new Checkout(cluster.addresses(), directory)) {
            ConsistencyChecker checker = cluster.checker(
                    DatabaseProbe.of("orders", checkout.orders, "SELECT id FROM orders"),
                    DatabaseProbe.of("payments", checkout.payments, "SELECT order_id FROM payment"));
            FaultTrials trials = new FaultTrials(cluster, false);
            assertRunFails(
                    trials,
                    "commit.durable of payments-db",
                    checkout.payments,
                    checker,
                    order -> checkout.buy(order, 250));
        }
    }

    /** The fence row prevents a repeated Confirm from booking twice. */
    @Test
    void lostFenceRowFailsTheRunAndNamesTheStep() throws SQLException {
        try (LocalCluster cluster = cluster();
                Trips trips = new Trips(cluster.addresses(), directory)) {
            ConsistencyChecker checker = cluster.checker(trips.probes());
            FaultTrials trials = new FaultTrials(cluster, false);
            assertRunFails(
                    trials,
                    "commit.durable of flights-db",
                    trips.flights,
                    checker,
                    trip -> trips.book(trip, TransactionOptions.DEFAULT));
        }
    }

    /** Starts a dedicated cluster, because these tests leave transactions that never complete. */
    private LocalCluster cluster() {
        return LocalCluster.start(directory.resolve("cluster"), 1, 1, UnaryOperator.identity());
    }

    private static void assertRunFails(
            FaultTrials trials, String step, DataSource database, ConsistencyChecker checker, Fault.Scenario scenario)
            throws SQLException {
        trials.baseline().run(checker, scenario);
        Fault faultRun = trials.faults().stream()
                .filter(fault -> fault.toString().startsWith(step))
                .findFirst()
                .orElseThrow();
        installMarkerDeleter(database);

        assertThatThrownBy(() -> faultRun.run(checker, scenario))
                .isInstanceOf(AssertionError.class)
                .hasMessageContaining(step)
                .hasMessageContaining("against the coordinator's decision");
        assertThat(trials.report().html()).contains("class=\"bad\"", step);
    }

    private static void installMarkerDeleter(DataSource database) throws SQLException {
        try (Connection connection = database.getConnection();
                Statement statement = connection.createStatement()) {
            statement.execute("CREATE TRIGGER thief AFTER INSERT, UPDATE ON assent_branch FOR EACH ROW CALL '"
                    + MarkerDeleter.class.getName() + "'");
        }
    }

    /** Deletes each row as soon as it marks its branch as committed. */
    public static final class MarkerDeleter implements Trigger {
        private static final Set<Object> COMMITTED_STATES = Set.of("COMMITTED", "CONFIRMED");

        @Override
        public void fire(Connection connection, Object[] before, Object[] written) throws SQLException {
            if (!COMMITTED_STATES.contains(written[3])) {
                return;
            }
            try (PreparedStatement delete =
                    connection.prepareStatement("DELETE FROM assent_branch WHERE xid = ? AND branch_id = ?")) {
                delete.setObject(1, written[0]);
                delete.setObject(2, written[1]);
                delete.executeUpdate();
            }
        }
    }
}
