package dev.assent.testkit.junit;

import dev.assent.cli.TemporaryDirectory;
import dev.assent.testkit.Cluster;
import dev.assent.testkit.LocalCluster;
import dev.assent.testkit.PlannedFault;
import dev.assent.testkit.ProcessCluster;
import java.io.IOException;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtensionConfigurationException;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ExtensionContext.Namespace;
import org.junit.jupiter.api.extension.ParameterContext;
import org.junit.jupiter.api.extension.ParameterResolutionException;
import org.junit.jupiter.api.extension.ParameterResolver;
import org.junit.platform.commons.support.AnnotationSupport;
import org.junit.platform.commons.support.HierarchyTraversalMode;
import org.junit.platform.commons.support.ReflectionSupport;

/**
 * Implements {@link AssentCluster}. Tests use that annotation. An integration with a test framework can extend this class to
 * supply a cluster that outlives the test class.
 */
public class ClusterExtension
        implements BeforeAllCallback, BeforeEachCallback, AfterEachCallback, AfterAllCallback, ParameterResolver {
    private static final Namespace NAMESPACE = Namespace.create(ClusterExtension.class);

    /** The clusters of all test classes that are running. */
    private static final Set<Cluster> ACTIVE_CLUSTERS = ConcurrentHashMap.newKeySet();

    /** @param directory empty if the cluster is shared, and this extension must not stop it */
    private record Running(Cluster cluster, Optional<Path> directory) {}

    /** The faults that were planned before the test began. They stay active for the whole class. */
    private record ClassLevelFaults(List<PlannedFault> faults) {}

    @Override
    public void beforeAll(ExtensionContext context) throws IOException {
        // A nested class uses the cluster of its enclosing class.
        if (context.getStore(NAMESPACE).get(Running.class) == null) {
            Class<?> test = context.getRequiredTestClass();
            Optional<Cluster> shared = sharedCluster(test);
            Running running = shared.isPresent()
                    ? new Running(shared.get(), Optional.empty())
                    : start(AnnotationSupport.findAnnotation(test, AssentCluster.class)
                            .orElseThrow());
            ACTIVE_CLUSTERS.add(running.cluster());
            context.getStore(NAMESPACE).put(Running.class, running);
        }
        fillFields(context.getRequiredTestClass(), clusterOf(context, Cluster.class));
    }

    /** Returns a running cluster for the test class, or empty to start one as {@link AssentCluster} specifies. */
    protected Optional<Cluster> sharedCluster(Class<?> test) {
        return Optional.empty();
    }

    private static Running start(AssentCluster requested) throws IOException {
        Path directory = TemporaryDirectory.create("assent-cluster-");
        try {
            return new Running(cluster(requested, directory), Optional.of(directory));
        } catch (RuntimeException e) {
            TemporaryDirectory.delete(directory);
            throw e;
        }
    }

    private static Cluster cluster(AssentCluster requested, Path directory) {
        return requested.isolated()
                ? ProcessCluster.start(directory, requested.nodes(), requested.shards())
                : LocalCluster.start(directory, requested.nodes(), requested.shards(), UnaryOperator.identity());
    }

    /**
     * Injects the cluster into static fields, for code that JUnit passes no parameters to, such as a Spring property
     * source.
     */
    static synchronized void fillFields(Class<?> test, Cluster cluster) {
        List<Field> fields = ReflectionSupport.findFields(
                test,
                field -> Modifier.isStatic(field.getModifiers())
                        && !Modifier.isFinal(field.getModifiers())
                        && Cluster.class.isAssignableFrom(field.getType()),
                HierarchyTraversalMode.TOP_DOWN);
        for (Field field : fields) {
            checkKind(cluster, field.getType());
            try {
                field.setAccessible(true);
                requireNotShared(field, field.get(null), cluster);
                field.set(null, cluster);
            } catch (IllegalAccessException e) {
                throw new ExtensionConfigurationException("Cannot set field " + field + ".", e);
            }
        }
    }

    /** Rejects a shared field: two classes would use the same nodes and lose them when the first class ends. */
    private static void requireNotShared(Field field, @Nullable Object present, Cluster cluster) {
        if (present != null && present != cluster && ACTIVE_CLUSTERS.contains(present)) {
            throw new ExtensionConfigurationException("Field " + field
                    + " holds the cluster of another class that is running in parallel. Declare the field in"
                    + " each class, or run the classes sequentially.");
        }
    }

    @Override
    public void beforeEach(ExtensionContext context) {
        context.getStore(NAMESPACE).put(ClassLevelFaults.class, new ClassLevelFaults(planned(context)));
    }

    /**
     * Closes the faults that the test left open, for example because it failed. They would trigger in the next test.
     */
    @Override
    public void afterEach(ExtensionContext context) {
        ClassLevelFaults classLevel = context.getStore(NAMESPACE)
                .getOrDefault(ClassLevelFaults.class, ClassLevelFaults.class, new ClassLevelFaults(List.of()));
        planned(context).stream()
                .filter(fault -> !classLevel.faults().contains(fault))
                .forEach(PlannedFault::close);
    }

    private static List<PlannedFault> planned(ExtensionContext context) {
        return clusterOf(context, Cluster.class) instanceof LocalCluster local
                ? local.faults().planned()
                : List.of();
    }

    @Override
    public void afterAll(ExtensionContext context) throws IOException {
        Running running = context.getStore(NAMESPACE).remove(Running.class, Running.class);
        if (running != null) {
            ACTIVE_CLUSTERS.remove(running.cluster());
            if (running.directory().isPresent()) {
                running.cluster().close();
                TemporaryDirectory.delete(running.directory().get());
            }
        }
    }

    @Override
    public boolean supportsParameter(ParameterContext parameter, ExtensionContext context) {
        return Cluster.class.isAssignableFrom(parameter.getParameter().getType());
    }

    @Override
    public Object resolveParameter(ParameterContext parameter, ExtensionContext context) {
        return clusterOf(context, parameter.getParameter().getType());
    }

    /**
     * Returns the cluster of the test class.
     *
     * @throws ParameterResolutionException if the class has no cluster of the given type
     */
    static <T> T clusterOf(ExtensionContext context, Class<T> kind) {
        Running running = context.getStore(NAMESPACE).get(Running.class, Running.class);
        if (running == null) {
            throw new ParameterResolutionException("No cluster is running. Add @AssentCluster to the class "
                    + context.getRequiredTestClass().getSimpleName() + ".");
        }
        checkKind(running.cluster(), kind);
        return kind.cast(running.cluster());
    }

    private static void checkKind(Cluster cluster, Class<?> requested) {
        if (!requested.isInstance(cluster)) {
            throw new ParameterResolutionException("@AssentCluster provides a "
                    + cluster.getClass().getSimpleName() + " for this class. To get a " + requested.getSimpleName()
                    + ", set isolated = " + (requested == ProcessCluster.class) + ".");
        }
    }
}
