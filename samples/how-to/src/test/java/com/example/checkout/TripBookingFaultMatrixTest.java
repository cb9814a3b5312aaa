package com.example.checkout;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.assent.sdk.CommitProtocol;
import dev.assent.sdk.TransactionOptions;
import dev.assent.testkit.ConsistencyChecker;
import dev.assent.testkit.Fault;
import dev.assent.testkit.LocalCluster;
import dev.assent.testkit.junit.AssentCluster;
import dev.assent.testkit.junit.FaultMatrix;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.io.TempDir;

/**
 * Injects a fault at every step of a three-phase commit that has a TCC branch (the seat) and a JDBC branch (the room).
 */
@AssentCluster(nodes = 1)
class TripBookingFaultMatrixTest {
    private static final TransactionOptions THREE_PHASE_OPTIONS =
            TransactionOptions.DEFAULT.withProtocol(CommitProtocol.THREE_PHASE);
    /** Unless this property is set, only the steps that are specific to three-phase commit are tested. */
    private static final boolean EVERY_STEP = Boolean.getBoolean("every-step");

    private static final Pattern THREE_PHASE_STEPS = Pattern.compile("baseline|cancommit|pre-?commit|decision.learnt");

    private static Trips trips;
    private static ConsistencyChecker checker;

    @BeforeAll
    static void start(LocalCluster cluster, @TempDir Path directory) throws SQLException {
        trips = new Trips(cluster.addresses(), directory);
        checker = cluster.checker(trips.probes());
    }

    @AfterAll
    static void stop() {
        trips.close();
    }

    @FaultMatrix
    void seatAndRoomAreBookedAtomically(Fault fault) {
        assumeTrue(EVERY_STEP || THREE_PHASE_STEPS.matcher(fault.toString()).find(), "other tests cover this step");
        fault.run(checker, trip -> trips.book(trip, THREE_PHASE_OPTIONS));
    }
}
