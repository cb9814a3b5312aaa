/** The detection of deadlocks that span databases. Start with {@link dev.assent.protocol.deadlock.WaitGraph}. */
@NullMarked
package dev.assent.protocol.deadlock;

import org.jspecify.annotations.NullMarked;
