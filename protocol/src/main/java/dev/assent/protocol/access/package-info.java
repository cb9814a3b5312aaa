/** Identities and roles: the values on which authorization decisions are based. */
@NullMarked
package dev.assent.protocol.access;

import org.jspecify.annotations.NullMarked;
