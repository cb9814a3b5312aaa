package dev.assent.spring.boot3;

import dev.assent.sdk.Assent;
import dev.assent.spring.AssentHealth;
import dev.assent.spring.ConditionalOnAssent;
import org.springframework.boot.actuate.autoconfigure.health.ConditionalOnEnabledHealthIndicator;
import org.springframework.boot.actuate.health.Health;
import org.springframework.boot.actuate.health.HealthIndicator;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.context.annotation.Bean;

/** Adds the health indicator {@code assent}. It belongs to neither the liveness nor the readiness group by default. */
@AutoConfiguration
@ConditionalOnAssent
@ConditionalOnClass({HealthIndicator.class, ConditionalOnEnabledHealthIndicator.class})
public class AssentHealthAutoConfiguration {
    @Bean
    @ConditionalOnEnabledHealthIndicator("assent")
    @ConditionalOnMissingBean(name = "assentHealthIndicator")
    HealthIndicator assentHealthIndicator(Assent assent) {
        return () -> {
            AssentHealth health = AssentHealth.of(assent);
            return (health.isUp() ? Health.up() : Health.down())
                    .withDetails(health.details())
                    .build();
        };
    }
}
