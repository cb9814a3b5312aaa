/** The {@code tx} commands, and the queries and actions that they share with the console. */
@NullMarked
package dev.assent.cli.tx;

import org.jspecify.annotations.NullMarked;
