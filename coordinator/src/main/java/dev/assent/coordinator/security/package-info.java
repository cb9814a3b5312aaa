/** Authenticates the peers of a node, and defines the rule for each call and frame. */
@NullMarked
package dev.assent.coordinator.security;

import org.jspecify.annotations.NullMarked;
