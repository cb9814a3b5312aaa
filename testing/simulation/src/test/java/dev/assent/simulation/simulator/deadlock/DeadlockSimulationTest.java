package dev.assent.simulation.simulator.deadlock;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/** Runs {@link DeadlockSimulation}. {@code -Ddeadlock.seeds=N} sets the number of runs. */
class DeadlockSimulationTest {

    @Test
    void everyCycleEndsAndEveryVictimWasOnOne() {
        int seeds = Integer.getInteger("deadlock.seeds", 100);
        int victims = 0;
        for (int seed = 1; seed <= seeds; seed++) {
            DeadlockSimulation.Result result = DeadlockSimulation.run(seed);
            assertThat(result.violation()).as("seed %d", seed).isEmpty();
            victims += result.victims();
        }
        assertThat(victims).as("victims in all runs").isGreaterThan(seeds);
    }
}
