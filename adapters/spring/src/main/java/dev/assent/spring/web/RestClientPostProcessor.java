package dev.assent.spring.web;

import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.WeakHashMap;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.web.client.RestClient;
import org.springframework.web.client.RestTemplate;

/**
 * Adds the {@link TransactionRequestInterceptor} to client and builder beans. Spring Boot's customizers would miss the beans
 * that were made without its builders, as {@code @LoadBalanced} beans usually are.
 */
final class RestClientPostProcessor implements BeanPostProcessor, SmartInitializingSingleton {
    private final TransactionRequestInterceptor interceptor;
    private final Set<RestTemplate> templates =
            Collections.synchronizedSet(Collections.newSetFromMap(new WeakHashMap<>()));

    RestClientPostProcessor(TransactionRequestInterceptor interceptor) {
        this.interceptor = interceptor;
    }

    @Override
    public Object postProcessAfterInitialization(Object bean, String name) {
        if (bean instanceof RestTemplate template) {
            interceptor.addTo(template);
            templates.add(template);
        } else if (bean instanceof RestClient.Builder builder) {
            RestClient.Builder unused = interceptor.addTo(builder);
        } else if (bean instanceof RestClient client
                && bean.getClass().getSimpleName().equals("DefaultRestClient")) {
            // A client is immutable. Other implementations, such as mocks, cannot be copied.
            return interceptor.addTo(client.mutate()).build();
        }
        return bean;
    }

    /** Restores the interceptor where another bean has replaced a template's interceptors with its own. */
    @Override
    public void afterSingletonsInstantiated() {
        List.copyOf(templates).forEach(interceptor::addTo);
    }
}
