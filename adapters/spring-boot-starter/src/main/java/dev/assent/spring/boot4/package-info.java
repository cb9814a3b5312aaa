/** The auto-configuration for the APIs that are specific to Spring Boot 4. */
@NullMarked
package dev.assent.spring.boot4;

import org.jspecify.annotations.NullMarked;
