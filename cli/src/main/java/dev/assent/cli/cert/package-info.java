/** The {@code cert} commands and the certificate authority that they manage. */
@NullMarked
package dev.assent.cli.cert;

import org.jspecify.annotations.NullMarked;
