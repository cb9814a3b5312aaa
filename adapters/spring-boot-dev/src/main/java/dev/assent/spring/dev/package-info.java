/** Runs a coordinator inside a Spring Boot application during development. */
@NullMarked
package dev.assent.spring.dev;

import org.jspecify.annotations.NullMarked;
