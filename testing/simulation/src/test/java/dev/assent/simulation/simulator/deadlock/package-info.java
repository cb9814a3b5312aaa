@NullMarked
package dev.assent.simulation.simulator.deadlock;

import org.jspecify.annotations.NullMarked;
