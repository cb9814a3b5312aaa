/** The web console: a gRPC client of the cluster that renders HTML for a browser. */
@NullMarked
package dev.assent.cli.console;

import org.jspecify.annotations.NullMarked;
