package dev.assent.spring;

import dev.assent.sdk.AssentBuilder;

/**
 * A bean that changes settings of the auto-configured {@link AssentBuilder}. Customizers run in their {@code @Order},
 * after the properties have been applied.
 *
 * <p>A customizer also runs for the recovery of each database, before migrations. It must therefore be repeatable, and
 * must not depend on beans that use a database.
 */
@FunctionalInterface
public interface AssentBuilderCustomizer {
    /** Changes the builder. Must not start it. */
    void customize(AssentBuilder builder);
}
