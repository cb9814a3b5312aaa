/** The demo: runs purchases on a real cluster and three services under faults, then audits the databases. */
@NullMarked
package dev.assent.samples.demo;

import org.jspecify.annotations.NullMarked;
