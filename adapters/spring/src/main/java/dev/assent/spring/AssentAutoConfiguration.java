package dev.assent.spring;

import dev.assent.sdk.Assent;
import dev.assent.sdk.AssentBuilder;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.config.BeanDefinition;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Role;
import org.springframework.core.env.Environment;

/** Creates the {@link Assent} bean. */
@AutoConfiguration
@ConditionalOnAssent
public class AssentAutoConfiguration {
    @Bean
    @Role(BeanDefinition.ROLE_INFRASTRUCTURE)
    static StartupSummary assentStartupSummary() {
        return new StartupSummary();
    }

    @Bean
    @ConditionalOnMissingBean
    AssentConnectionDetails assentConnectionDetails(Environment environment) {
        return () -> environment.getProperty("assent.coordinators", "");
    }

    @Bean
    @ConditionalOnMissingBean
    Assent assent(
            Environment environment,
            AssentConnectionDetails cluster,
            ObjectProvider<AssentBuilderCustomizer> customizers) {
        AssentBuilder builder = Assent.builder(environment.getProperty("spring.application.name", "application"))
                .coordinators(cluster.coordinators())
                .development(environment.getProperty("assent.development", Boolean.class, cluster.development()));
        customizers.orderedStream().forEach(customizer -> customizer.customize(builder));
        return builder.start();
    }
}
