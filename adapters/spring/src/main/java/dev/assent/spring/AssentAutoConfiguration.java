package dev.assent.spring;

import dev.assent.sdk.Assent;
import dev.assent.sdk.metrics.AssentMetrics;
import dev.assent.sdk.spi.TransactionObserver;
import io.micrometer.core.instrument.MeterRegistry;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.config.BeanDefinition;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.boot.actuate.autoconfigure.endpoint.condition.ConditionalOnAvailableEndpoint;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.boot.sql.init.dependency.DependsOnDatabaseInitialization;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import org.springframework.context.annotation.Role;
import org.springframework.core.env.Environment;

/**
 * Creates the {@link Assent} bean, turns the pools into resources, and applies the annotations. An application that
 * declares its own {@code Assent} bean also registers its own resources.
 */
@AutoConfiguration
@ConditionalOnAssent
@EnableConfigurationProperties(AssentProperties.class)
@Import({MigrationConfiguration.ForFlyway.class, MigrationConfiguration.ForLiquibase.class})
public class AssentAutoConfiguration {
    @Bean
    @Role(BeanDefinition.ROLE_INFRASTRUCTURE)
    static StartupSummary assentStartupSummary() {
        return new StartupSummary();
    }

    @Bean
    @ConditionalOnMissingBean
    AssentConnectionDetails assentConnectionDetails(AssentProperties properties) {
        return () -> String.join(",", properties.coordinators());
    }

    @Bean
    static TransactionManagerPostProcessor assentTransactionManagerPostProcessor(BeanFactory beans) {
        return new TransactionManagerPostProcessor(beans);
    }

    @Bean
    @Role(BeanDefinition.ROLE_INFRASTRUCTURE)
    static GlobalTransactionAdvisor assentAdvisor(BeanFactory beans) {
        return new GlobalTransactionAdvisor(beans);
    }

    @Bean
    AnnotatedBeanRegistrar assentAnnotatedBeanRegistrar(
            ConfigurableListableBeanFactory beans, GlobalTransactionAdvisor advisor, StartupSummary summary) {
        return new AnnotatedBeanRegistrar(beans, advisor, summary);
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnMissingBean(Assent.class)
    static class InstanceConfiguration {
        @Bean
        static DataSourcePostProcessor assentDataSourcePostProcessor(ConfigurableListableBeanFactory beans) {
            return new DataSourcePostProcessor(beans);
        }

        @Bean
        AssentFactory assentFactory(
                ConfigurableListableBeanFactory beans,
                Environment environment,
                AssentProperties properties,
                AssentConnectionDetails cluster) {
            return new AssentFactory(beans, environment, properties, cluster);
        }

        @Bean
        @DependsOnDatabaseInitialization
        Assent assent(
                DataSourcePostProcessor pools, ObjectProvider<TransactionObserver> observer, StartupSummary summary) {
            return pools.start("assent", observer.getIfAvailable(() -> TransactionObserver.NONE), summary);
        }
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(MeterRegistry.class)
    static class MetricsConfiguration {
        @Bean
        @ConditionalOnMissingBean
        TransactionObserver assentMetrics(ObjectProvider<MeterRegistry> registries) {
            MeterRegistry registry = registries.getIfUnique();
            return registry == null ? TransactionObserver.NONE : new AssentMetrics(registry);
        }
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(ConditionalOnAvailableEndpoint.class)
    static class EndpointConfiguration {
        @Bean
        @ConditionalOnMissingBean
        @ConditionalOnAvailableEndpoint
        AssentEndpoint assentEndpoint(Assent assent, StartupSummary summary) {
            return new AssentEndpoint(assent, summary);
        }
    }
}
