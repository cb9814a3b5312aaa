/** Traces for OpenTelemetry. Requires {@code io.opentelemetry:opentelemetry-api}, which is an optional dependency. */
@NullMarked
package dev.assent.sdk.tracing;

import org.jspecify.annotations.NullMarked;
