package dev.assent.sdk.spi;

/**
 * Creates the spans of transactions, calls and branches. {@code dev.assent.sdk.tracing.AssentTracing} implements it for
 * OpenTelemetry. The default methods record nothing.
 *
 * <p>The SDK calls tracers and spans on threads that process transactions. Implementations must return quickly, be
 * thread-safe and not throw.
 */
public interface TransactionTracer {

    /** A tracer that records nothing. */
    TransactionTracer NONE = new TransactionTracer() {};

    /** Starts a span as a child of the current thread's span, or as a new trace. */
    default Span start(String name) {
        return Span.NONE;
    }

    /**
     * Returns the parent for the spans of an inbound call. The SDK never ends it.
     *
     * @param traceContext the caller's {@link Span#traceContext}, which is untrusted; empty if the caller sent none
     */
    default Span resume(String traceContext) {
        return Span.NONE;
    }

    /** A timed operation in a trace. */
    interface Span {

        /** A span that records nothing. */
        Span NONE = new Span() {};

        /** Starts a child of this span, even if this span has ended. */
        default Span child(String name) {
            return NONE;
        }

        /** Returns whether this span will be exported, so that its attributes are worth computing. */
        default boolean isRecording() {
            return false;
        }

        /** Sets an attribute to a {@link Long}, or to the text of any other value. Returns this span. */
        default Span set(String attribute, Object value) {
            return this;
        }

        /** Returns the ASCII text that identifies this span to a called service, or an empty string. */
        default String traceContext() {
            return "";
        }

        /** Makes this span the current thread's span, until that thread closes the returned scope. */
        default Scope activate() {
            return () -> {};
        }

        /**
         * Ends this span. Later calls do nothing.
         *
         * @param errorType a short code if the operation failed, otherwise an empty string
         */
        default void end(String errorType) {}
    }

    /** The time during which a span is current on a thread. */
    @FunctionalInterface
    interface Scope extends AutoCloseable {

        /** Restores the thread's previous span. */
        @Override
        void close();
    }
}
