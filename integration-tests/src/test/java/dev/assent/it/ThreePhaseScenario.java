package dev.assent.it;

import static dev.assent.it.ThreePhaseFixture.ORDERS;
import static dev.assent.it.ThreePhaseFixture.PAYMENTS;
import static dev.assent.it.ThreePhaseFixture.STOCK;
import static org.assertj.core.api.Assertions.assertThat;

import dev.assent.api.Outcome;
import dev.assent.proto.v1.TransactionView;
import dev.assent.protocol.fault.FaultPoint;
import dev.assent.testkit.Await;
import dev.assent.testkit.ClientOutcome;
import dev.assent.testkit.PlannedFault;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/**
 * A fault scenario for a three-phase commit of three services. The fault is healed by the end of the scenario.
 *
 * @param description the human-readable name
 * @param allowedOutcomes the outcomes that the transaction may have
 */
record ThreePhaseScenario(String description, Set<Outcome> allowedOutcomes, Script script) {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    /** A delay long enough for branches without coordinator contact to have started the termination protocol. */
    private static final Duration LEADER_STALL = Duration.ofSeconds(8);

    private static final Set<Outcome> COMMITTED = Set.of(Outcome.COMMITTED);
    private static final Set<Outcome> ABORTED = Set.of(Outcome.ABORTED);
    private static final Set<Outcome> EITHER = EnumSet.of(Outcome.COMMITTED, Outcome.ABORTED);

    /** The steps of a scenario. */
    interface Script {
        /**
         * Runs the steps.
         *
         * @param id the ID of the entry that the transaction writes
         * @return the outcome that the initiator receives
         */
        CompletableFuture<ClientOutcome> run(ThreePhaseFixture fixture, String id) throws Exception;
    }

    /** Returns one scenario of each kind. */
    static List<ThreePhaseScenario> few() {
        return List.of(
                coordinatorsDie(FaultPoint.PRECOMMIT_BEFORE_APPEND, ABORTED),
                minorityWaits(FaultPoint.DECISION_BEFORE_APPEND, COMMITTED),
                serviceDies(FaultPoint.TERMINATION_PROMISED),
                rejectedCommitIsResolved(),
                forgedRequests());
    }

    /** Returns every scenario at every step. */
    static List<ThreePhaseScenario> all() {
        List<ThreePhaseScenario> all = new ArrayList<>();
        for (FaultPoint point : List.of(
                FaultPoint.PREPARE_SENT,
                FaultPoint.VOTE_RECEIVED,
                FaultPoint.PRECOMMIT_BEFORE_APPEND,
                FaultPoint.CANCOMMIT_DURABLE,
                FaultPoint.PREPARE_BEFORE_EVIDENCE,
                FaultPoint.PREPARE_BEFORE_DURABLE,
                FaultPoint.PREPARE_DURABLE)) {
            all.add(coordinatorsDie(point, ABORTED));
        }
        // Another node may become leader and propose the commit before it is killed too.
        for (FaultPoint point : List.of(
                FaultPoint.PRECOMMIT_APPENDED,
                FaultPoint.PRECOMMIT_APPLIED,
                FaultPoint.PRECOMMIT_DURABLE,
                FaultPoint.PRECOMMIT_ANSWERED)) {
            all.add(coordinatorsDie(point, EITHER));
        }
        for (FaultPoint point : List.of(
                FaultPoint.DECISION_BEFORE_APPEND,
                FaultPoint.DECISION_APPENDED,
                FaultPoint.DECISION_APPLIED,
                FaultPoint.REPLY_BEFORE_SEND,
                FaultPoint.COMMAND_BEFORE_SEND,
                FaultPoint.ACK_RECEIVED,
                FaultPoint.ENDED_BEFORE_APPEND,
                FaultPoint.DECISION_LEARNT,
                FaultPoint.COMMIT_BEFORE_DATABASE,
                FaultPoint.COMMIT_DURABLE)) {
            all.add(coordinatorsDie(point, COMMITTED));
        }
        all.add(coordinatorsOutOfReach(FaultPoint.PREPARE_DURABLE, ABORTED));
        all.add(coordinatorsOutOfReach(FaultPoint.PRECOMMIT_DURABLE, COMMITTED));
        all.add(minorityWaits(FaultPoint.PRECOMMIT_BEFORE_APPEND, ABORTED));
        all.add(minorityWaits(FaultPoint.DECISION_BEFORE_APPEND, COMMITTED));
        for (FaultPoint point : List.of(
                FaultPoint.TERMINATION_BEGUN,
                FaultPoint.TERMINATION_PROMISED,
                FaultPoint.TERMINATION_ACCEPTED,
                FaultPoint.DECISION_LEARNT)) {
            all.add(serviceDies(point));
            all.add(coordinatorsComeBack(point));
        }
        all.add(allBeginAtOnce());
        all.add(rejectedCommitIsResolved());
        all.add(forgedRequests());
        return all;
    }

    /** The branches complete the transaction alone, and the restarted coordinators agree with them. */
    private static ThreePhaseScenario coordinatorsDie(FaultPoint point, Set<Outcome> allowedOutcomes) {
        return new ThreePhaseScenario("all coordinators die at " + point, allowedOutcomes, (fixture, id) -> {
            CompletableFuture<ClientOutcome> reported = fixture.killCoordinatorsAt(point, id);
            fixture.awaitEnded();
            fixture.cluster().startDeadNodes();
            return reported;
        });
    }

    /** Branches and coordinators continue separately and must reach the same outcome. Their messages arrive late. */
    private static ThreePhaseScenario coordinatorsOutOfReach(FaultPoint point, Set<Outcome> allowedOutcomes) {
        return new ThreePhaseScenario(
                "the coordinators are unreachable from " + point + " on", allowedOutcomes, (fixture, id) -> {
                    // Hold two services, because the coordinator can proceed without one.
                    fixture.service(ORDERS).hold(point);
                    fixture.service(PAYMENTS).hold(point);
                    CompletableFuture<ClientOutcome> reported = fixture.begin(id);
                    fixture.awaitHeld(ORDERS, PAYMENTS);
                    for (String service : List.of(ORDERS, PAYMENTS, STOCK)) {
                        fixture.network().partition(service, PartitionProxy.OTHERS);
                    }
                    // Release them until the termination protocol begins, which happens only without coordinator
                    // contact.
                    fixture.holdAll(FaultPoint.TERMINATION_BEGUN);
                    ControlledProcess unused = fixture.awaitAnyHeld();
                    fixture.releaseAll();
                    fixture.awaitEnded();
                    fixture.network().heal();
                    return reported;
                });
    }

    /**
     * Two of three branches complete the transaction. The third stays in doubt until it can reach them, and then adopts
     * their outcome.
     */
    private static ThreePhaseScenario minorityWaits(FaultPoint point, Set<Outcome> allowedOutcomes) {
        return new ThreePhaseScenario(
                "one service is cut off, and all coordinators die at " + point, allowedOutcomes, (fixture, id) -> {
                    fixture.network().partition(STOCK, ORDERS);
                    fixture.network().partition(STOCK, PAYMENTS);
                    CompletableFuture<ClientOutcome> reported = fixture.killCoordinatorsAt(point, id);
                    fixture.awaitEnded(List.of(ORDERS, PAYMENTS));
                    for (int attempt = 0; attempt < 2; attempt++) {
                        // A second start of the termination protocol shows that the first one failed.
                        fixture.service(STOCK).hold(FaultPoint.TERMINATION_BEGUN);
                        fixture.awaitHeld(STOCK);
                    }
                    assertThat(fixture.isInDoubt(STOCK)).as("a minority waits").isTrue();
                    fixture.service(STOCK).release();
                    fixture.network().heal();
                    fixture.awaitEnded();
                    fixture.cluster().startDeadNodes();
                    return reported;
                });
    }

    /**
     * A majority has accepted the commit. The first service to reach the point is killed, and the others complete
     * without it.
     */
    private static ThreePhaseScenario serviceDies(FaultPoint point) {
        return new ThreePhaseScenario(
                "a service dies at " + point + ", without coordinators", COMMITTED, (fixture, id) -> {
                    CompletableFuture<ClientOutcome> reported = heldWithoutCoordinators(fixture, point, id);
                    ControlledProcess victim = fixture.awaitAnyHeld();
                    victim.kill();
                    fixture.releaseAll();
                    fixture.awaitEnded(fixture.others(victim));
                    victim.restart();
                    fixture.awaitEnded();
                    fixture.cluster().startDeadNodes();
                    return reported;
                });
    }

    private static ThreePhaseScenario coordinatorsComeBack(FaultPoint point) {
        return new ThreePhaseScenario("the coordinators return at " + point, COMMITTED, (fixture, id) -> {
            CompletableFuture<ClientOutcome> reported = heldWithoutCoordinators(fixture, point, id);
            ControlledProcess unused = fixture.awaitAnyHeld();
            fixture.cluster().startDeadNodes();
            fixture.releaseAll();
            return reported;
        });
    }

    private static ThreePhaseScenario allBeginAtOnce() {
        return new ThreePhaseScenario("all services begin termination together", COMMITTED, (fixture, id) -> {
            CompletableFuture<ClientOutcome> reported =
                    heldWithoutCoordinators(fixture, FaultPoint.TERMINATION_BEGUN, id);
            fixture.awaitHeld(ORDERS, PAYMENTS, STOCK);
            fixture.releaseAll();
            fixture.awaitEnded();
            fixture.cluster().startDeadNodes();
            return reported;
        });
    }

    /** Kills the coordinators after a majority has accepted the commit, and holds each service at the point. */
    private static CompletableFuture<ClientOutcome> heldWithoutCoordinators(
            ThreePhaseFixture fixture, FaultPoint point, String id) {
        fixture.holdAll(point);
        return fixture.killCoordinatorsAt(FaultPoint.DECISION_BEFORE_APPEND, id);
    }

    /**
     * The services are partitioned from each other, and each has promised its own ballot before the coordinator
     * proposes the commit. The transaction completes after the partition heals.
     */
    private static ThreePhaseScenario rejectedCommitIsResolved() {
        return new ThreePhaseScenario("all branches reject the proposed commit", ABORTED, (fixture, id) -> {
            fixture.network().partition(ORDERS, PAYMENTS);
            fixture.network().partition(PAYMENTS, STOCK);
            fixture.network().partition(STOCK, ORDERS);
            long firstStep = fixture.cluster().faults().journal().count();
            CompletableFuture<ClientOutcome> reported;
            try (PlannedFault stall =
                    fixture.cluster().faults().at(FaultPoint.PRECOMMIT_APPLIED).delay(LEADER_STALL)) {
                fixture.holdAll(FaultPoint.TERMINATION_BEGUN);
                reported = fixture.begin(id);
                String unused = stall.awaitTriggered(TIMEOUT);
                fixture.awaitHeld(ORDERS, PAYMENTS, STOCK);
                fixture.releaseAll();
            }
            Await.that("all branches have rejected the commit", TIMEOUT, () -> answers(fixture, firstStep) >= 3);
            assertThat(fixture.isInDoubt(ORDERS)).as("no branch decides alone").isTrue();
            fixture.network().heal();
            return reported;
        });
    }

    private static long answers(ThreePhaseFixture fixture, long firstStep) {
        return fixture.cluster().faults().journal().since(firstStep).stream()
                .filter(step -> step.point() == FaultPoint.PRECOMMIT_ANSWERED)
                .count();
    }

    /** Sends forged peer requests. If one were accepted, the branch would refuse to take part in the commit. */
    private static ThreePhaseScenario forgedRequests() {
        return new ThreePhaseScenario(
                "a branch receives forged requests",
                COMMITTED,
                (fixture, id) -> fixture.begin(id, tx -> {
                    TransactionView open = Await.value(
                            "the transaction's branches",
                            TIMEOUT,
                            () -> Optional.of(fixture.cluster().transaction(tx.xid()))
                                    .filter(known -> known.getBranchesCount() == 3));
                    try (ForgedPeerRequests forged = new ForgedPeerRequests(open)) {
                        forged.assertAllRejected(fixture.peerAddress(ORDERS), fixture.ticketKey(ORDERS));
                        assertThat(fixture.probe(ORDERS).commitMarkers())
                                .as("rows written for forged requests")
                                .doesNotContainAnyElementsOf(forged.xids());
                    }
                }));
    }

    @Override
    public String toString() {
        return description;
    }
}
