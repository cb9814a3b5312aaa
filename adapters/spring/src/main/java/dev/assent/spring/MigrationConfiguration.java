package dev.assent.spring;

import liquibase.Contexts;
import liquibase.LabelExpression;
import liquibase.Liquibase;
import liquibase.exception.LiquibaseException;
import liquibase.integration.spring.Customizer;
import liquibase.integration.spring.SpringLiquibase;
import org.flywaydb.core.Flyway;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

/** Makes Flyway and Liquibase wait for recovery. See {@link DataSourcePostProcessor#beforeMigration}. */
final class MigrationConfiguration {
    private MigrationConfiguration() {}

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(Flyway.class)
    static class ForFlyway {
        @Bean
        static BeanPostProcessor assentFlywayPostProcessor(ObjectProvider<DataSourcePostProcessor> pools) {
            return new BeanPostProcessor() {
                @Override
                public Object postProcessBeforeInitialization(Object bean, String name) {
                    if (bean instanceof Flyway flyway) {
                        pools.ifAvailable(
                                it -> it.beforeMigration(() -> flyway.info().pending().length > 0));
                    }
                    return bean;
                }
            };
        }
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(SpringLiquibase.class)
    static class ForLiquibase {
        @Bean
        static BeanPostProcessor assentLiquibasePostProcessor(ObjectProvider<DataSourcePostProcessor> pools) {
            return new BeanPostProcessor() {
                @Override
                public Object postProcessBeforeInitialization(Object bean, String name) {
                    if (bean instanceof SpringLiquibase settings) {
                        Customizer<Liquibase> own = settings.getCustomizer();
                        settings.setCustomizer(liquibase -> {
                            if (own != null) {
                                own.customize(liquibase);
                            }
                            pools.ifAvailable(it -> it.beforeMigration(() -> isPending(settings, liquibase)));
                        });
                    }
                    return bean;
                }

                private boolean isPending(SpringLiquibase settings, Liquibase liquibase) {
                    try {
                        return !liquibase
                                .listUnrunChangeSets(
                                        new Contexts(settings.getContexts()),
                                        new LabelExpression(settings.getLabelFilter()))
                                .isEmpty();
                    } catch (LiquibaseException e) {
                        throw new IllegalStateException("Could not list the pending Liquibase change sets.", e);
                    }
                }
            };
        }
    }
}
