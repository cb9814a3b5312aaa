package dev.assent.sdk.spi;

import dev.assent.api.Outcome;
import dev.assent.sdk.Assent;
import dev.assent.sdk.ConfigurationException;
import dev.assent.sdk.GlobalTransactional;
import dev.assent.sdk.http.HeaderValues;
import dev.assent.sdk.http.IncomingCall;
import dev.assent.sdk.http.OutgoingCall;
import dev.assent.sdk.internal.context.LocalRollbacks;
import dev.assent.sdk.internal.context.TccInvocation;
import dev.assent.sdk.internal.context.TransactionContext;
import dev.assent.sdk.internal.proxy.AnnotationParser;
import dev.assent.sdk.internal.proxy.ProxyFactory;
import dev.assent.sdk.tcc.Compensable;
import dev.assent.sdk.tcc.Tcc;
import java.lang.reflect.Method;
import java.net.URI;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Entry points for integrations with HTTP libraries and with frameworks that intercept method calls. Get an instance
 * from {@link Assent#frameworkSupport()}. Thread-safe.
 */
public interface FrameworkSupport {
    /** A method call that a framework has intercepted. */
    @FunctionalInterface
    interface InterceptedCall {
        /** Continues the call and returns the method's result. */
        @Nullable
        Object proceed() throws Throwable;
    }

    /**
     * Returns whether the class or one of its supertypes has a {@link GlobalTransactional} method, whose calls a
     * framework must pass to {@link #intercept(GlobalTransactional, Method, InterceptedCall)}.
     *
     * @throws ConfigurationException if an annotation would have no effect: it is on a private, static or final method,
     *     or it declares a TCC operation. A framework that supports TCC tests {@link #declaresTcc} first
     */
    static boolean isIntercepted(Class<?> type) {
        return AnnotationParser.isAnnotated(type);
    }

    /**
     * Returns the annotation that applies to calls of a method, which may be on the method, on a method that it overrides, or
     * on a type. Returns empty if the method is not transactional. Cache the result.
     *
     * @param type the application's class
     * @param method a method of the class or of one of its supertypes
     */
    static Optional<GlobalTransactional> annotationOf(Class<?> type, Method method) {
        return AnnotationParser.annotationOf(type, method);
    }

    /** Returns the problems for which {@code intercept} would reject the annotation, so that a framework can fail early. */
    static List<String> findProblems(GlobalTransactional annotation, Method method) {
        return AnnotationParser.findProblems(annotation, method);
    }

    /**
     * Reports that a framework rolls back one of its local transactions. This marks the current transaction rollback-only,
     * even if the local one wrote nothing. It has no effect in a TCC method or an attempt, which undo their own work.
     *
     * @param reason a human-readable reason, which appears in the exception that the commit throws
     * @return whether this method marked a transaction
     */
    static boolean reportLocalRollback(String reason) {
        return LocalRollbacks.report(reason);
    }

    /** Returns whether the current thread runs in a Try, Confirm or Cancel. */
    static boolean isInTccMethod() {
        return TccInvocation.current().isPresent();
    }

    /**
     * Registers a callback for the outcome of the current Confirm's or Cancel's local transaction. It runs at most once, on
     * an SDK callback thread. {@link Outcome#HAZARD} means that the outcome is unknown.
     *
     * @throws IllegalStateException if the current thread runs in no Confirm or Cancel
     */
    static void afterConfirmOrCancel(Consumer<Outcome> callback) {
        TccInvocation.current()
                .filter(it -> TransactionContext.current().isEmpty())
                .orElseThrow(() -> new IllegalStateException("This thread runs in no Confirm or Cancel."))
                .afterCompletion(callback);
    }

    /**
     * Finds the calls from a class to the given methods of its own type, which bypass a proxy if the receiver is
     * {@code this}.
     *
     * @return texts of the form {@code caller(…) calls callee(…)}; empty if Byte Buddy is absent
     */
    static Set<String> findSelfCalls(Class<?> type, Collection<Method> methods) {
        return ProxyFactory.selfCalls(type, methods);
    }

    /** Returns the current status of this instance. Does not block. */
    InstanceStatus status();

    /**
     * Runs an intercepted call as its annotation specifies. Intended for frameworks that create their own proxies, such
     * as Spring. A Confirm or Cancel that the SDK calls through such a proxy runs in no global transaction.
     *
     * @param annotation the method's annotation, or an equivalent synthesized annotation
     * @param method the called method. If it returns a stage, the transaction ends when the stage completes
     * @param call continues the call; invoked at most once
     * @return the method's result, or a new stage if the method returns a stage
     * @throws Throwable any exception from the call, unchanged, or an exception of {@link Assent#transact}
     * @throws ConfigurationException if the annotation is invalid for the method
     */
    @Nullable
    Object intercept(GlobalTransactional annotation, Method method, InterceptedCall call) throws Throwable;

    /**
     * Runs an intercepted call of a {@link Tcc} or {@link Compensable} method as a Try of the current transaction.
     * Place this advice inside the advice for {@link GlobalTransactional} and outside any advice for local
     * transactions.
     *
     * @param type the class that was passed to {@link #registerTcc}
     * @param method the called method, as the class or one of its supertypes declares it
     * @param arguments the arguments of the call; empty if there are none
     * @param call continues the call. It is not invoked if the Try has already run, and is invoked again after a
     *     deadlock. Each invocation must pass all inner advice; in Spring, use {@code invocableClone().proceed()}
     * @return the method's result, or the stored result if the Try has already run
     * @throws Throwable any exception from the call, unchanged
     * @throws IllegalStateException if the method is not a registered Try, or there is no current transaction
     */
    @Nullable
    Object intercept(Class<?> type, Method method, @Nullable Object[] arguments, InterceptedCall call) throws Throwable;

    /**
     * Returns whether the class or one of its supertypes has a {@link Tcc} or {@link Compensable} method. A framework
     * must pass such an object to {@link #registerTcc}, and the calls of those methods to
     * {@link #intercept(Class, Method, Object[], InterceptedCall)}.
     */
    static boolean declaresTcc(Class<?> type) {
        return AnnotationParser.declaresTcc(type);
    }

    /**
     * Validates and registers the TCC operations of an object that a framework has proxied. Call this once per class at
     * startup, also for lazily created objects: until then, this instance cannot confirm or cancel their branches.
     *
     * @param type the application's class. Its simple name is part of the default {@link Tcc#name() operation name}
     * @param proxy the framework's proxy, on which the SDK calls Confirm and Cancel so that they pass its advice
     * @throws ConfigurationException if an annotation is invalid, an operation is already registered, or a Confirm or
     *     Cancel cannot be called through the proxy
     */
    void registerTcc(Class<?> type, Object proxy);

    /**
     * Starts an outgoing HTTP request that carries the current transaction, if there is one.
     *
     * @param method the HTTP method
     * @param uri the target; its host and path appear in error messages
     * @return the call, to which the caller must report the result
     * @throws IllegalStateException if the transaction accepts no more calls
     */
    default OutgoingCall outgoingCall(String method, URI uri) {
        return outgoingCall(method, uri, Set.of());
    }

    /**
     * Starts an outgoing HTTP request for which some error statuses are ordinary answers, such as 404 for a lookup. Such
     * a response does not prevent the commit if the callee confirms that it has undone all its work for the request.
     *
     * @param acceptedStatuses statuses of 400 or higher. If there are any, the callee sets a savepoint for the request
     * @see #outgoingCall(String, URI)
     */
    OutgoingCall outgoingCall(String method, URI uri, Set<Integer> acceptedStatuses);

    /**
     * Accepts an incoming HTTP request that may carry a transaction. In a servlet container, use
     * {@link dev.assent.sdk.servlet.GlobalTransactionFilter} instead.
     *
     * @param name a human-readable name of the endpoint, such as {@code POST /charge}
     * @param request the request headers
     * @return the call, which runs the request handler
     */
    IncomingCall incomingCall(String name, HeaderValues request);
}
