/** The code examples of the documentation. A test checks that the marked regions match the pages. */
@NullMarked
package dev.assent.samples.howto;

import org.jspecify.annotations.NullMarked;
