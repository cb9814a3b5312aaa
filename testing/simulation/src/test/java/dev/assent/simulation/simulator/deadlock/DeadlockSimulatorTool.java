package dev.assent.simulation.simulator.deadlock;

import java.util.function.UnaryOperator;

/** Runs the deadlock simulation with the cores of its class loader. Takes {@code seeds A to B}. */
public final class DeadlockSimulatorTool implements UnaryOperator<String> {

    @Override
    public String apply(String with) {
        String[] words = with.split(" ", -1);
        for (long seed = Long.parseLong(words[1]); seed <= Long.parseLong(words[3]); seed++) {
            String found = DeadlockSimulation.run(seed).violation();
            if (!found.isEmpty()) {
                return "seed " + seed + " " + found;
            }
        }
        return "";
    }
}
