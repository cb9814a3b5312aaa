/** Connects Spring Boot tests to a cluster of the test kit. Start with {@link dev.assent.spring.test.AutoConfigureAssent}. */
@NullMarked
package dev.assent.spring.test;

import org.jspecify.annotations.NullMarked;
