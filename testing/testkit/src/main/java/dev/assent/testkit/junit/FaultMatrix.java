package dev.assent.testkit.junit;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.api.TestTemplate;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/**
 * Runs a test once without faults, then once for every step that the first run reached, with a fault injected at that
 * step. Each run is named after its fault.
 *
 * <p>The test method takes a {@link dev.assent.testkit.Fault} parameter and passes its scenario to it. The class must
 * have {@link AssentCluster}, or {@code @AutoConfigureAssent} in a Spring Boot test. The services must run in this JVM, started with the cluster's addresses and
 * {@code development(true)}.
 *
 * <p>The results are written to the {@link #report} directory as {@code <package>.<class>.<method>.txt} and
 * {@code .html}.
 */
@Documented
@Target(ElementType.METHOD)
@Retention(RetentionPolicy.RUNTIME)
@TestTemplate
@ExtendWith(FaultMatrixExtension.class)
@Execution(ExecutionMode.SAME_THREAD)
public @interface FaultMatrix {
    /** Injects every possible fault at each step, one per run. By default, only the most severe fault is injected. */
    boolean thorough() default false;

    /** Sets the directory for the report. */
    String report() default "target/fault-matrix";
}
