package dev.assent.spring;

import java.util.Map;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.context.ApplicationContextInitializer;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.MapPropertySource;
import org.springframework.util.ClassUtils;

/** Turns off open-in-view by default, and warns about Hibernate's second-level cache. */
final class JpaDefaults implements ApplicationContextInitializer<ConfigurableApplicationContext> {
    private static final Logger LOG = LoggerFactory.getLogger(JpaDefaults.class);
    private static final String OPEN_IN_VIEW = "spring.jpa.open-in-view";
    private static final String CACHE = "spring.jpa.properties.hibernate.cache.";

    @Override
    public void initialize(ConfigurableApplicationContext context) {
        ConfigurableEnvironment environment = context.getEnvironment();
        if (!environment.getProperty("assent.enabled", Boolean.class, true)
                || !ClassUtils.isPresent("jakarta.persistence.EntityManager", context.getClassLoader())) {
            return;
        }
        if (!environment.containsProperty(OPEN_IN_VIEW)) {
            environment
                    .getPropertySources()
                    .addLast(new MapPropertySource("assentJpaDefaults", Map.of(OPEN_IN_VIEW, false)));
            LOG.info(
                    "Set {}=false, because no global transaction can begin while a request holds a JPA session",
                    OPEN_IN_VIEW);
        }
        if (environment.getProperty(
                CACHE + "use_second_level_cache",
                Boolean.class,
                environment.containsProperty(CACHE + "region.factory_class"))) {
            LOG.warn("Hibernate's second-level cache keeps the changes of aborted global transactions. Do not cache"
                    + " entities that they change");
        }
    }
}
