package dev.assent.spring.boot3;

import dev.assent.spring.ConditionalOnAssent;
import dev.assent.spring.web.TransactionRequestInterceptor;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.web.client.RestTemplateCustomizer;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.web.client.RestTemplate;

/** Carries global transactions in the HTTP clients that Spring Boot 3 builds without making them beans. */
@AutoConfiguration
@ConditionalOnAssent
public class AssentHttpClientAutoConfiguration {
    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass({RestTemplateCustomizer.class, RestTemplate.class})
    static class RestTemplates {
        @Bean
        RestTemplateCustomizer assentRestTemplateCustomizer(TransactionRequestInterceptor interceptor) {
            return interceptor::addTo;
        }
    }
}
