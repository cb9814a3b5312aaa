package dev.assent.sdk.tracing;

import dev.assent.sdk.spi.TransactionTracer;
import io.opentelemetry.api.OpenTelemetry;
import io.opentelemetry.api.trace.StatusCode;
import io.opentelemetry.api.trace.Tracer;
import io.opentelemetry.api.trace.propagation.W3CTraceContextPropagator;
import io.opentelemetry.context.Context;
import io.opentelemetry.context.propagation.TextMapGetter;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Records transactions, calls and branches as OpenTelemetry spans:
 *
 * <pre>{@code
 * Assent.builder("stock").tracer(new AssentTracing(openTelemetry))
 * }</pre>
 *
 * <p>Thread-safe. An exception of a sampler or a span processor is logged, and does not affect the transaction.
 */
public final class AssentTracing implements TransactionTracer {

    private static final Logger LOG = LoggerFactory.getLogger(AssentTracing.class);
    private static final String TRACEPARENT = "traceparent";

    private static final TextMapGetter<String> ONLY_TRACEPARENT = new TextMapGetter<>() {
        @Override
        public Iterable<String> keys(String value) {
            return List.of(TRACEPARENT);
        }

        @Override
        public @Nullable String get(@Nullable String value, String key) {
            return key.equals(TRACEPARENT) ? value : null;
        }
    };

    private final Tracer tracer;

    /** Creates a tracer whose spans have the instrumentation scope {@code dev.assent}. */
    public AssentTracing(OpenTelemetry openTelemetry) {
        this.tracer = openTelemetry.getTracer("dev.assent");
    }

    @Override
    public Span start(String name) {
        return start(name, Context.current());
    }

    @Override
    public Span resume(String traceContext) {
        // A missing or malformed value leaves the thread's span, such as that of the application's HTTP server.
        return wrap(io.opentelemetry.api.trace.Span.fromContext(
                W3CTraceContextPropagator.getInstance().extract(Context.current(), traceContext, ONLY_TRACEPARENT)));
    }

    private Span start(String name, Context parent) {
        try {
            return wrap(tracer.spanBuilder(name).setParent(parent).startSpan());
        } catch (RuntimeException e) {
            LOG.warn("Could not start a span: name={}, cause={}", name, e.toString());
            return Span.NONE;
        }
    }

    private Span wrap(io.opentelemetry.api.trace.Span span) {
        return span.getSpanContext().isValid() ? new Wrapper(span) : Span.NONE;
    }

    private final class Wrapper implements Span {
        private final io.opentelemetry.api.trace.Span span;

        Wrapper(io.opentelemetry.api.trace.Span span) {
            this.span = span;
        }

        @Override
        public Span child(String name) {
            return start(name, Context.root().with(span));
        }

        @Override
        public boolean isRecording() {
            return span.isRecording();
        }

        @Override
        public Span set(String attribute, Object value) {
            if (value instanceof Long number) {
                span.setAttribute(attribute, number);
            } else if (span.isRecording()) {
                span.setAttribute(attribute, value.toString());
            }
            return this;
        }

        @Override
        public String traceContext() {
            Map<String, String> headers = new HashMap<>();
            W3CTraceContextPropagator.getInstance()
                    .inject(Context.root().with(span), null, (none, name, value) -> headers.put(name, value));
            return headers.getOrDefault(TRACEPARENT, "");
        }

        @Override
        @SuppressWarnings("MustBeClosedChecker") // The caller closes the returned scope.
        public Scope activate() {
            return span.makeCurrent()::close;
        }

        @Override
        public void end(String errorType) {
            try {
                if (!errorType.isEmpty()) {
                    span.setAttribute("error.type", errorType).setStatus(StatusCode.ERROR);
                }
                span.end();
            } catch (RuntimeException e) {
                LOG.warn("Could not end a span: cause={}", e.toString());
            }
        }
    }
}
