package dev.assent.spring.test;

import dev.assent.testkit.Cluster;
import dev.assent.testkit.LocalCluster;
import dev.assent.testkit.junit.ClusterExtension;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.UnaryOperator;
import org.springframework.boot.SpringApplication;
import org.springframework.test.context.TestContextAnnotationUtils;
import org.springframework.util.FileSystemUtils;

/** Provides the clusters of this JVM to the test kit's JUnit support. Thread-safe. */
final class SharedClusterExtension extends ClusterExtension {
    private static final Map<Integer, LocalCluster> CLUSTERS = new HashMap<>();

    @Override
    protected Optional<Cluster> sharedCluster(Class<?> test) {
        return Optional.ofNullable(TestContextAnnotationUtils.findMergedAnnotation(test, AutoConfigureAssent.class))
                .map(annotation -> cluster(annotation.nodes()));
    }

    /** Returns the cluster with this number of nodes, and starts it on first use. */
    static synchronized LocalCluster cluster(int nodes) {
        return CLUSTERS.computeIfAbsent(nodes, SharedClusterExtension::start);
    }

    private static LocalCluster start(int nodes) {
        TestServices.silenceRaft();
        try {
            Path directory = Files.createTempDirectory("assent-cluster-");
            LocalCluster cluster = LocalCluster.start(directory, nodes, 1, UnaryOperator.identity());
            // Spring Boot runs these handlers after it has closed the contexts, which still need their coordinator.
            SpringApplication.getShutdownHandlers().add(() -> {
                cluster.close();
                FileSystemUtils.deleteRecursively(directory.toFile());
            });
            return cluster;
        } catch (IOException e) {
            throw new UncheckedIOException("Could not create a directory for the test cluster.", e);
        }
    }
}
