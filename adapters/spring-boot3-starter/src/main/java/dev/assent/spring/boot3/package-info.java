/** The auto-configuration for the APIs that are specific to Spring Boot 3. */
@NullMarked
package dev.assent.spring.boot3;

import org.jspecify.annotations.NullMarked;
