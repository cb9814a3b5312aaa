/** Metrics, the readiness probe, and log lines about transactions that wait too long. */
@NullMarked
package dev.assent.coordinator.monitor;

import org.jspecify.annotations.NullMarked;
