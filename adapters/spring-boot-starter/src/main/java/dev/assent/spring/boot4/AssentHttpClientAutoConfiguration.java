package dev.assent.spring.boot4;

import dev.assent.spring.ConditionalOnAssent;
import dev.assent.spring.web.TransactionExchangeFilter;
import dev.assent.spring.web.TransactionRequestInterceptor;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.restclient.RestTemplateCustomizer;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.web.client.RestTemplate;
import org.springframework.web.client.support.RestClientHttpServiceGroupConfigurer;
import org.springframework.web.reactive.function.client.support.WebClientHttpServiceGroupConfigurer;

/** Carries global transactions in the HTTP clients that Spring Boot 4 builds without making them beans. */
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

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(RestClientHttpServiceGroupConfigurer.class)
    static class RestClientGroups {
        @Bean
        RestClientHttpServiceGroupConfigurer assentRestClientGroupConfigurer(
                TransactionRequestInterceptor interceptor) {
            return groups -> groups.forEachClient((group, builder) -> interceptor.addTo(builder));
        }
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(WebClientHttpServiceGroupConfigurer.class)
    static class WebClientGroups {
        @Bean
        WebClientHttpServiceGroupConfigurer assentWebClientGroupConfigurer(TransactionExchangeFilter filter) {
            return groups -> groups.forEachClient((group, builder) -> filter.addTo(builder));
        }
    }
}
