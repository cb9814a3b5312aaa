package dev.assent.spring.web;

import dev.assent.sdk.TransactionSnapshot;
import dev.assent.sdk.http.OutgoingCall;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.core.io.buffer.DataBuffer;
import org.springframework.core.io.buffer.DataBufferUtils;
import org.springframework.core.io.buffer.DefaultDataBufferFactory;
import org.springframework.web.reactive.function.BodyExtractors;
import org.springframework.web.reactive.function.client.ClientRequest;
import org.springframework.web.reactive.function.client.ClientResponse;
import org.springframework.web.reactive.function.client.ExchangeFilterFunction;
import org.springframework.web.reactive.function.client.ExchangeFunction;
import org.springframework.web.reactive.function.client.WebClient;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * Sends a global transaction with the requests of a {@link WebClient}. The transaction is that of the thread that blocks for
 * the result. After a plain {@code subscribe()}, which captures nothing, it is that of the thread that built the request.
 * Thread-safe.
 */
public final class TransactionExchangeFilter implements ExchangeFilterFunction {
    private final HttpCalls calls;

    TransactionExchangeFilter(HttpCalls calls) {
        this.calls = calls;
    }

    /** Adds this filter to a builder that lacks it, and returns the builder. It comes first, before a load balancer. */
    public WebClient.Builder addTo(WebClient.Builder builder) {
        return builder.filters(filters -> {
            if (!filters.removeIf(TransactionExchangeFilter.class::isInstance)) {
                builder.defaultRequest(
                        request -> request.attribute(TransactionAccessor.KEY, TransactionSnapshot.capture()));
            }
            filters.add(0, this);
        });
    }

    /** Returns a post-processor that adds this filter to client and builder beans. */
    BeanPostProcessor postProcessor() {
        return new BeanPostProcessor() {
            @Override
            public Object postProcessAfterInitialization(Object bean, String name) {
                if (bean instanceof WebClient.Builder builder) {
                    WebClient.Builder unused = addTo(builder);
                } else if (bean instanceof WebClient client
                        && bean.getClass().getSimpleName().equals("DefaultWebClient")) {
                    return addTo(client.mutate()).build();
                }
                return bean;
            }
        };
    }

    @Override
    public Mono<ClientResponse> filter(ClientRequest request, ExchangeFunction next) {
        return Mono.deferContextual(context -> context.getOrEmpty(TransactionAccessor.KEY)
                .or(() -> request.attribute(TransactionAccessor.KEY))
                .map(TransactionSnapshot.class::cast)
                .filter(snapshot -> snapshot.transaction().isPresent())
                .map(snapshot -> exchange(snapshot, request, next))
                .orElseGet(() -> next.exchange(request)));
    }

    private Mono<ClientResponse> exchange(TransactionSnapshot snapshot, ClientRequest request, ExchangeFunction next) {
        Optional<OutgoingCall> started;
        TransactionSnapshot previous = snapshot.resume();
        try {
            started = calls.start(request.method().name(), request.url(), false);
        } finally {
            previous.resume();
        }
        ClientRequest sent = ClientRequest.from(request)
                .headers(headers -> HttpCalls.setHeaders(headers, started))
                .build();
        if (started.isEmpty()) {
            return next.exchange(sent);
        }
        OutgoingCall call = started.get();
        return Mono.defer(() -> next.exchange(sent))
                .flatMap(this::buffer)
                .timeout(call.remaining().orElseThrow())
                .doOnNext(response -> call.completed(response.statusCode().value(), response.headers()::header))
                .doOnError(call::failed)
                .doOnCancel(() -> call.failed(new CancellationException("the subscriber canceled the request")));
    }

    private Mono<ClientResponse> buffer(ClientResponse response) {
        if (!HttpCalls.needsBody(response.statusCode().value())) {
            return Mono.just(response);
        }
        return DataBufferUtils.join(response.body(BodyExtractors.toDataBuffers()), calls.maxResponseBytes())
                .map(TransactionExchangeFilter::drain)
                .map(bytes ->
                        Flux.<DataBuffer>defer(() -> Flux.just(DefaultDataBufferFactory.sharedInstance.wrap(bytes))))
                .defaultIfEmpty(Flux.empty())
                .map(body -> response.mutate().body(consumed -> body).build());
    }

    private static byte[] drain(DataBuffer buffer) {
        byte[] bytes = new byte[buffer.readableByteCount()];
        buffer.read(bytes);
        DataBufferUtils.release(buffer);
        return bytes;
    }
}
