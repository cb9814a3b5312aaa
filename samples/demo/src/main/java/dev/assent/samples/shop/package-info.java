/** A sample application: a shop of three services, each with its own database. */
@NullMarked
package dev.assent.samples.shop;

import org.jspecify.annotations.NullMarked;
