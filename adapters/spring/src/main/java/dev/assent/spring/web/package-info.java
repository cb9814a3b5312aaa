/**
 * Carries global transactions across Spring's HTTP servers, HTTP and gRPC clients, circuit breakers and {@code @Async}
 * methods. Applications configure this package through properties and do not use its classes.
 */
@NullMarked
package dev.assent.spring.web;

import org.jspecify.annotations.NullMarked;
