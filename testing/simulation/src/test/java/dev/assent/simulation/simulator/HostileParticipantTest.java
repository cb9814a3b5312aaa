package dev.assent.simulation.simulator;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class HostileParticipantTest {
    private static final int SEEDS = Integer.getInteger("seeds", 100);

    @Test
    void rulesStopTheStrangerAndBlockNoHonestService() {
        for (long seed = HostileParticipant.FIRST_SEED; seed < HostileParticipant.FIRST_SEED + SEEDS; seed++) {
            assertThat(Simulation.run(SimulationPlan.of(seed, 20)).violation())
                    .as("seed %d", seed)
                    .isEmpty();
        }
    }
}
