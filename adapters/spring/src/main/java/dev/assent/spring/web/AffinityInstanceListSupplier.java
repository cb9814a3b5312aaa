package dev.assent.spring.web;

import java.nio.charset.StandardCharsets;
import java.util.Comparator;
import java.util.List;
import java.util.UUID;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.cloud.client.ServiceInstance;
import org.springframework.cloud.client.loadbalancer.Request;
import org.springframework.cloud.client.loadbalancer.RequestData;
import org.springframework.cloud.client.loadbalancer.RequestDataContext;
import org.springframework.cloud.client.loadbalancer.RetryableRequestContext;
import org.springframework.cloud.loadbalancer.core.DelegatingServiceInstanceListSupplier;
import org.springframework.cloud.loadbalancer.core.ServiceInstanceListSupplier;
import org.springframework.http.HttpHeaders;
import reactor.core.publisher.Flux;

/**
 * Offers Spring Cloud LoadBalancer one instance for each global transaction, so that all calls of the transaction use the
 * same database connection. Other requests see all instances.
 *
 * <p>The instance is chosen by rendezvous hashing (Thaler and Ravishankar, 1998) of the xid and the instance's address, so
 * callers with the same list agree without sharing state. If a transaction reaches a second instance nevertheless, the
 * coordinator aborts it. Thread-safe.
 */
final class AffinityInstanceListSupplier extends DelegatingServiceInstanceListSupplier {
    private AffinityInstanceListSupplier(ServiceInstanceListSupplier delegate) {
        super(delegate);
    }

    /** Returns a post-processor that decorates every supplier bean. Decorating a supplier twice changes nothing. */
    static BeanPostProcessor postProcessor() {
        return new BeanPostProcessor() {
            @Override
            public Object postProcessAfterInitialization(Object bean, String name) {
                return bean instanceof ServiceInstanceListSupplier all ? new AffinityInstanceListSupplier(all) : bean;
            }
        };
    }

    @Override
    public Flux<List<ServiceInstance>> get() {
        return delegate.get();
    }

    @Override
    @SuppressWarnings("rawtypes") // the interface declares a raw type
    public Flux<List<ServiceInstance>> get(Request request) {
        Flux<List<ServiceInstance>> all = delegate.get(request);
        if (request == null || !(request.getContext() instanceof RequestDataContext context)) {
            return all;
        }
        RequestData data = context.getClientRequest();
        HttpHeaders headers = data == null ? null : data.getHeaders();
        String xid = headers == null ? null : headers.getFirst(HttpCalls.XID_HEADER);
        if (xid == null) {
            return all;
        }
        // A retry must be able to leave an instance that is down.
        ServiceInstance failed =
                context instanceof RetryableRequestContext retry ? retry.getPreviousServiceInstance() : null;
        Comparator<ServiceInstance> preference = Comparator.<ServiceInstance, Boolean>comparing(
                        instance -> failed == null || !address(instance).equals(address(failed)))
                .thenComparing(instance ->
                        UUID.nameUUIDFromBytes((xid + " " + address(instance)).getBytes(StandardCharsets.UTF_8)));
        return all.map(instances -> instances.stream().max(preference).stream().toList());
    }

    private static String address(ServiceInstance instance) {
        return instance.getHost() + ":" + instance.getPort();
    }
}
