package dev.assent.spring.test;

import dev.assent.testkit.LocalCluster;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.support.BeanDefinitionRegistry;
import org.springframework.beans.factory.support.RootBeanDefinition;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.test.context.ContextConfigurationAttributes;
import org.springframework.test.context.ContextCustomizer;
import org.springframework.test.context.ContextCustomizerFactory;
import org.springframework.test.context.MergedContextConfiguration;
import org.springframework.test.context.TestContextAnnotationUtils;

/** Implements {@link AutoConfigureAssent} for the Spring context. */
final class AssentContextCustomizerFactory implements ContextCustomizerFactory {
    @Override
    public @Nullable ContextCustomizer createContextCustomizer(
            Class<?> test, List<ContextConfigurationAttributes> attributes) {
        AutoConfigureAssent annotation =
                TestContextAnnotationUtils.findMergedAnnotation(test, AutoConfigureAssent.class);
        return annotation == null ? null : new Customizer(annotation.nodes());
    }

    /** A record, because customizers are part of the key of Spring's context cache. */
    private record Customizer(int nodes) implements ContextCustomizer {
        @Override
        public void customizeContext(ConfigurableApplicationContext context, MergedContextConfiguration configuration) {
            LocalCluster cluster = SharedClusterExtension.cluster(nodes);
            TestServices.connect(context, cluster);
            // Spring does not close a registered singleton, so the cluster outlives the context.
            context.getBeanFactory().registerSingleton("assentTestCluster", cluster);
            ((BeanDefinitionRegistry) context.getBeanFactory())
                    .registerBeanDefinition(
                            "assentTestServices",
                            new RootBeanDefinition(TestServices.class, () -> new TestServices(cluster)));
        }
    }
}
