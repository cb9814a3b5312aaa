package dev.assent.sdk;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Runs a method in a global transaction when the method is called through {@link Assent#proxy}. The transaction commits
 * if the method returns. It rolls back on any exception that {@link #noRollbackFor} does not list. The exception is
 * rethrown unchanged.
 *
 * <pre>{@code
 * interface Checkout {
 *     @GlobalTransactional(timeout = "10s")
 *     Charge place(Order order) throws SoldOutException;
 * }
 *
 * Checkout checkout = assent.proxy(Checkout.class, new ShopCheckout(orders, payments));
 * }</pre>
 *
 * <p>Annotate the interface method or its implementation. If the method returns a
 * {@link java.util.concurrent.CompletionStage}, the transaction commits when the stage completes and rolls back when
 * the stage fails. Calls from the object to itself bypass the proxy.
 *
 * <p>On a class or interface, the annotation applies to every public instance method that the type declares or inherits,
 * and on a class also to those of its subclasses. It does not apply to the methods of {@link Object}, or to a Try, Confirm or Cancel. An
 * annotation on a method replaces the one on a type, and one on a class replaces one on an interface.
 */
@Documented
@Retention(RetentionPolicy.RUNTIME)
@Target({ElementType.METHOD, ElementType.TYPE})
public @interface GlobalTransactional {
    /**
     * Sets the maximum time from the start of the transaction to its commit decision. The format is an integer and a
     * unit (ms, s or min), from 10ms to 10min. Ignored if the method joins a transaction. Default: 30s, or
     * {@code assent.transaction.timeout} in Spring Boot.
     */
    String timeout() default "";

    /** Sets whether the method joins, suspends or rejects the current transaction. */
    Propagation propagation() default Propagation.REQUIRED;

    /**
     * Sets the exceptions, including their subclasses, that do not roll back the transaction. The transaction commits, or
     * stays active if the method joined it, and the exception is then rethrown. If the commit fails, its exception is thrown
     * instead, with the method's exception suppressed.
     *
     * <p>An {@link AssentException} always rolls back, even inside a {@code CompletionException} or an
     * {@code ExecutionException}, and cannot be listed. The caller would take it for the outcome of this transaction.
     *
     * <p>A remote call that fails with such an exception still prevents the commit. A Try cannot use this element.
     */
    Class<? extends Exception>[] noRollbackFor() default {};

    /**
     * Sets the commit protocol; at most one value. Default: two-phase commit, or {@code assent.transaction.protocol} in
     * Spring Boot.
     */
    CommitProtocol[] protocol() default {};

    /** Sets the point in the commit at which the method returns. */
    ReturnAfter returnAfter() default ReturnAfter.ALL_BRANCHES;

    /**
     * Declares that each successful call is the transaction's last use of the resources that the call uses in this
     * process. Their branches then vote immediately, so the commit only has to log its decision. A later call that uses
     * these resources fails and marks the transaction rollback-only. Ignored outside a transaction.
     *
     * @see GlobalTransaction#voteEarly()
     */
    boolean voteEarly() default false;
}
