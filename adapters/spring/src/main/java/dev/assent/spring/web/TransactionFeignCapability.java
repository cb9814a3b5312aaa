package dev.assent.spring.web;

import dev.assent.sdk.TransactionSnapshot;
import dev.assent.sdk.http.HeaderValues;
import dev.assent.sdk.http.OutgoingCall;
import feign.Capability;
import feign.Client;
import feign.Request;
import feign.Response;
import feign.Target;
import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.springframework.cloud.openfeign.FeignClient;
import org.springframework.core.annotation.AnnotationUtils;
import org.springframework.core.env.Environment;

/**
 * Sends the current global transaction with the requests of OpenFeign clients. It wraps the client, because a request
 * interceptor never sees the response. To use it in a client that you build yourself, inject it and pass it to
 * {@code Feign.Builder.addCapability}. Thread-safe.
 */
public final class TransactionFeignCapability implements Capability {
    private final HttpCalls calls;
    private final Environment environment;
    private final Map<Target<?>, Boolean> dismissesNotFound = new ConcurrentHashMap<>();

    TransactionFeignCapability(HttpCalls calls, Environment environment) {
        this.calls = calls;
        this.environment = environment;
    }

    @Override
    public Client enrich(Client client) {
        return (request, options) -> TransactionSnapshot.capture().transaction().isPresent()
                ? execute(client, request, options)
                : client.execute(request, options);
    }

    private Response execute(Client client, Request request, Request.Options options) throws IOException {
        // The query may contain characters that URI rejects.
        URI uri = URI.create(request.url().split("\\?", 2)[0]);
        Optional<OutgoingCall> started = calls.start(request.httpMethod().name(), uri, dismissesNotFound(request));
        Map<String, Collection<String>> headers = new LinkedHashMap<>(request.headers());
        headers.keySet().removeIf(HttpCalls::isTransactionHeader);
        started.ifPresent(call -> call.headers().forEach((name, value) -> headers.put(name, List.of(value))));
        Request sent = Request.create(
                request.httpMethod(),
                request.url(),
                headers,
                request.body(),
                request.charset(),
                request.requestTemplate());
        if (started.isEmpty()) {
            return client.execute(sent, options);
        }
        OutgoingCall call = started.get();
        try {
            Response response =
                    buffer(client.execute(sent, limit(options, call.remaining().orElseThrow())));
            call.completed(response.status(), headersOf(response));
            return response;
        } catch (IOException | RuntimeException e) {
            call.failed(e);
            throw e;
        }
    }

    private Response buffer(Response response) throws IOException {
        if (response.body() == null || !HttpCalls.needsBody(response.status())) {
            return response;
        }
        try (response) {
            byte[] body = calls.read(
                    response.request().httpMethod().name(),
                    response.status(),
                    headersOf(response),
                    response.body().asInputStream());
            return response.toBuilder().body(body).build();
        }
    }

    private static HeaderValues headersOf(Response response) {
        return name -> List.copyOf(response.headers().getOrDefault(name, List.of()));
    }

    /** Limits the read timeout to the rest of the transaction. A timeout of zero is unlimited. */
    private static Request.Options limit(Request.Options options, Duration remaining) {
        if (options.readTimeoutMillis() != 0 && options.readTimeoutMillis() <= remaining.toMillis()) {
            return options;
        }
        // Round up to seconds, because some Feign clients keep one HTTP client for each distinct timeout.
        return new Request.Options(
                Duration.ofMillis(options.connectTimeoutMillis()),
                Duration.ofSeconds(remaining.toSeconds() + 1),
                options.isFollowRedirects());
    }

    private boolean dismissesNotFound(Request request) {
        Target<?> target = request.requestTemplate() == null
                ? null
                : request.requestTemplate().feignTarget();
        return target != null && dismissesNotFound.computeIfAbsent(target, this::readDismiss404);
    }

    private boolean readDismiss404(Target<?> target) {
        FeignClient client = AnnotationUtils.findAnnotation(target.type(), FeignClient.class);
        if (client == null) {
            return false;
        }
        String id = client.contextId().isEmpty() ? target.name() : environment.resolvePlaceholders(client.contextId());
        return client.dismiss404()
                || Stream.of(id, "default")
                        .anyMatch(name -> environment.getProperty(
                                "spring.cloud.openfeign.client.config." + name + ".dismiss404", Boolean.class, false));
    }
}
