/** The Spring Boot auto-configuration of Assent, and the types that applications use to customize it. */
@NullMarked
package dev.assent.spring;

import org.jspecify.annotations.NullMarked;
