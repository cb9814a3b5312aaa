package dev.assent.spring.web;

import dev.assent.sdk.Assent;
import dev.assent.sdk.servlet.GlobalTransactionFilter;
import dev.assent.spring.ConditionalOnAssent;
import dev.assent.spring.StartupSummary;
import io.github.resilience4j.spring6.fallback.FallbackExecutor;
import io.grpc.ClientInterceptor;
import io.grpc.ServerInterceptor;
import io.micrometer.context.ContextRegistry;
import jakarta.servlet.Filter;
import java.util.Map;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.beans.factory.config.BeanDefinition;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnWebApplication;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.source.InvalidConfigurationPropertyValueException;
import org.springframework.boot.web.servlet.FilterRegistrationBean;
import org.springframework.cloud.client.circuitbreaker.CircuitBreakerFactory;
import org.springframework.cloud.loadbalancer.annotation.LoadBalancerClientSpecification;
import org.springframework.cloud.openfeign.FeignClientSpecification;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import org.springframework.context.annotation.Role;
import org.springframework.core.Ordered;
import org.springframework.core.annotation.Order;
import org.springframework.core.env.Environment;
import org.springframework.grpc.client.GlobalClientInterceptor;
import org.springframework.grpc.server.GlobalServerInterceptor;
import org.springframework.util.function.SingletonSupplier;
import org.springframework.web.client.RestClient;
import org.springframework.web.reactive.function.client.WebClient;
import org.springframework.web.server.WebFilter;
import org.springframework.web.servlet.HandlerExceptionResolver;
import reactor.core.publisher.Hooks;

/**
 * Carries global transactions across the servers and clients that are on the class path. No bean here depends on
 * {@link Assent} when it is created, except for the gRPC interceptors.
 */
@AutoConfiguration
@ConditionalOnAssent
@EnableConfigurationProperties(AssentHttpProperties.class)
public class AssentWebAutoConfiguration {
    /** The line of the startup summary that each bean stands for. */
    private static final Map<String, Map.Entry<String, String>> SUMMARY = Map.of(
            "assentServletFilter", Map.entry("servers", "servlet"),
            "assentServerInterceptor", Map.entry("servers", "Spring gRPC"),
            "assentClientInterceptor", Map.entry("clients", "Spring gRPC"),
            "assentRequestInterceptor", Map.entry("clients", "RestClient, RestTemplate"),
            "assentExchangeFilter", Map.entry("clients", "WebClient"),
            "assentFeignSpecification", Map.entry("clients", "OpenFeign"),
            "assentLoadBalancerSpecification", Map.entry("affinity", "Spring Cloud LoadBalancer"));

    @Bean
    SmartInitializingSingleton assentWebSummary(
            StartupSummary summary, BeanFactory beans, AssentHttpProperties properties) {
        return () -> {
            SUMMARY.forEach((bean, line) -> {
                if (beans.containsBean(bean)) {
                    summary.add(line.getKey(), line.getValue());
                }
            });
            properties.excludeHosts().forEach(host -> summary.add("excluded hosts", host));
        };
    }

    @Bean
    static BeanPostProcessor assentAsyncPostProcessor(BeanFactory beans) {
        return new AsyncPostProcessor(SingletonSupplier.of(() -> beans.getBean(Assent.class)));
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnWebApplication(type = ConditionalOnWebApplication.Type.SERVLET)
    static class ServletServer {
        /** The default order of Spring Security's filter. */
        private static final int SECURITY_ORDER = -100;

        /** Follows Spring Security, and precedes the application's filters, whose work is part of the request. */
        @Bean
        FilterRegistrationBean<Filter> assentServletFilter(
                ObjectProvider<Assent> assent, AssentHttpProperties properties, Environment environment) {
            int security = environment.getProperty("spring.security.filter.order", Integer.class, SECURITY_ORDER);
            return register(
                    new TransactionServletFilter(assent::getObject, properties),
                    Math.min(security, Ordered.LOWEST_PRECEDENCE - 1) + 1);
        }

        @Bean
        FilterRegistrationBean<Filter> assentServletGuard() {
            return register(GlobalTransactionFilter.guard(), Ordered.HIGHEST_PRECEDENCE + 1);
        }

        private static FilterRegistrationBean<Filter> register(Filter filter, int order) {
            FilterRegistrationBean<Filter> registration = new FilterRegistrationBean<>(filter);
            registration.setOrder(order);
            return registration;
        }

        @Configuration(proxyBeanMethods = false)
        @ConditionalOnClass(HandlerExceptionResolver.class)
        static class Mvc {
            @Bean
            HandlerExceptionResolver assentExceptionResolver() {
                return new FailedCallExceptionResolver();
            }
        }
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnWebApplication(type = ConditionalOnWebApplication.Type.REACTIVE)
    static class ReactiveServer {
        @Bean
        WebFilter assentReactiveServerRefusal() {
            LoggerFactory.getLogger(ReactiveServerRefusal.class)
                    .warn("This WebFlux server refuses requests that carry a global transaction. Use Spring MVC for"
                            + " endpoints that must take part in one");
            return new ReactiveServerRefusal();
        }
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(RestClient.class)
    static class RestClients {
        @Bean
        @Role(BeanDefinition.ROLE_INFRASTRUCTURE)
        static TransactionRequestInterceptor assentRequestInterceptor(BeanFactory beans) {
            return new TransactionRequestInterceptor(new HttpCalls(beans));
        }

        @Bean
        static RestClientPostProcessor assentRestClientPostProcessor(TransactionRequestInterceptor interceptor) {
            return new RestClientPostProcessor(interceptor);
        }
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(WebClient.class)
    static class WebClients {
        @Bean
        @Role(BeanDefinition.ROLE_INFRASTRUCTURE)
        static TransactionExchangeFilter assentExchangeFilter(BeanFactory beans, Environment environment) {
            String property = "spring.reactor.context-propagation";
            String mode = Binder.get(environment).bind(property, String.class).orElse("auto");
            if (!"auto".equalsIgnoreCase(mode)) {
                throw new InvalidConfigurationPropertyValueException(
                        property,
                        mode,
                        "Assent needs 'auto'. Otherwise a WebClient call or a statement in a Reactor operator would"
                                + " commit outside its global transaction.");
            }
            ContextRegistry.getInstance().registerThreadLocalAccessor(new TransactionAccessor());
            Hooks.enableAutomaticContextPropagation();
            return new TransactionExchangeFilter(new HttpCalls(beans));
        }

        @Bean
        static BeanPostProcessor assentWebClientPostProcessor(TransactionExchangeFilter filter) {
            return filter.postProcessor();
        }
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(FeignClientSpecification.class)
    @Import(Feign.EachClient.class)
    static class Feign {
        /** Also reaches the clients that do not inherit beans from the application context. */
        @Bean
        FeignClientSpecification assentFeignSpecification() {
            return new FeignClientSpecification(
                    "default.assent", EachClient.class.getName(), new Class<?>[] {EachClient.class});
        }

        /** The bean in a client's context hides the application's bean of the same name, so only one applies. */
        static class EachClient {
            @Bean
            TransactionFeignCapability assentFeignCapability(BeanFactory beans, Environment environment) {
                return new TransactionFeignCapability(new HttpCalls(beans), environment);
            }
        }
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(LoadBalancerClientSpecification.class)
    static class LoadBalancer {
        @Bean
        LoadBalancerClientSpecification assentLoadBalancerSpecification() {
            return new LoadBalancerClientSpecification("default.assent", new Class<?>[] {EachService.class});
        }
    }

    /** Configures the context that Spring Cloud LoadBalancer creates for each called service. */
    @ConditionalOnClass(LoadBalancerClientSpecification.class)
    static class EachService {
        @Bean
        static BeanPostProcessor assentAffinityPostProcessor() {
            return AffinityInstanceListSupplier.postProcessor();
        }
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(CircuitBreakerFactory.class)
    static class CircuitBreakers {
        @Bean
        static BeanPostProcessor assentCircuitBreakerPostProcessor() {
            return FallbackGuard.Blocking.postProcessor();
        }

        @Bean
        @ConditionalOnClass(name = "reactor.core.publisher.Mono")
        static BeanPostProcessor assentReactiveCircuitBreakerPostProcessor() {
            return FallbackGuard.Reactive.postProcessor();
        }
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(FallbackExecutor.class)
    static class Resilience4j {
        @Bean
        static BeanPostProcessor assentFallbackMethodPostProcessor() {
            return FallbackGuard.Annotations.postProcessor();
        }
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(GlobalServerInterceptor.class)
    static class Grpc {
        @Bean
        @GlobalServerInterceptor
        @Order(Ordered.HIGHEST_PRECEDENCE)
        ServerInterceptor assentServerInterceptor(Assent assent) {
            return assent.serverInterceptor();
        }

        @Bean
        @GlobalClientInterceptor
        @Order(Ordered.HIGHEST_PRECEDENCE)
        ClientInterceptor assentClientInterceptor(Assent assent) {
            return assent.clientInterceptor();
        }
    }
}
