package dev.assent.spring.test;

import dev.assent.testkit.LocalCluster;
import dev.assent.testkit.junit.FaultMatrix;
import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Inherited;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.api.extension.ExtendWith;

/**
 * Connects a {@code @SpringBootTest} to a cluster of real coordinator nodes in the test's JVM, in development mode. Test
 * methods can then use {@link FaultMatrix}.
 *
 * <pre>{@code
 * @SpringBootTest
 * @AutoConfigureAssent
 * class CheckoutTest {
 *     @Autowired Checkout checkout;
 *     @Autowired DataSource db;
 *
 *     @FaultMatrix
 *     void orderIsAtomic(Fault fault, LocalCluster cluster) {
 *         DatabaseProbe orders = DatabaseProbe.of("orders", db, "SELECT id FROM orders");
 *         fault.run(cluster.checker(orders), checkout::buy);
 *     }
 * }
 * }</pre>
 *
 * <p>The context gets two beans: the {@link LocalCluster}, and {@link TestServices} to start the applications that this one
 * calls. All test classes with the same number of nodes share one cluster until the JVM exits, so Spring can cache their
 * contexts. They also share its faults, and must not run in parallel.
 */
@Documented
@Inherited
@Target(ElementType.TYPE)
@Retention(RetentionPolicy.RUNTIME)
@ExtendWith(SharedClusterExtension.class)
public @interface AutoConfigureAssent {
    /** Sets the number of nodes. One node starts faster, but a fault matrix crashes nodes only if there are three. */
    int nodes() default 3;
}
