package dev.assent.spring;

import dev.assent.sdk.spi.TransactionTracer;
import dev.assent.sdk.tracing.AssentTracing;
import io.opentelemetry.api.OpenTelemetry;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.core.Ordered;
import org.springframework.core.annotation.Order;

/** Records traces with the application's {@link TransactionTracer} bean, or else with its {@code OpenTelemetry} bean. */
@AutoConfiguration
@ConditionalOnAssent
public class AssentTracingAutoConfiguration {

    @Bean
    @Order(Ordered.HIGHEST_PRECEDENCE)
    AssentBuilderCustomizer assentTracerCustomizer(ObjectProvider<TransactionTracer> tracer) {
        return builder -> tracer.ifAvailable(builder::tracer);
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(OpenTelemetry.class)
    static class OpenTelemetryConfiguration {

        @Bean
        @ConditionalOnMissingBean
        TransactionTracer assentTracer(ObjectProvider<OpenTelemetry> beans) {
            OpenTelemetry openTelemetry = beans.getIfUnique();
            return openTelemetry == null ? TransactionTracer.NONE : new AssentTracing(openTelemetry);
        }
    }
}
