package dev.assent.spring.web;

import java.nio.charset.StandardCharsets;
import org.springframework.core.Ordered;
import org.springframework.http.HttpStatus;
import org.springframework.http.MediaType;
import org.springframework.http.server.reactive.ServerHttpResponse;
import org.springframework.web.server.ServerWebExchange;
import org.springframework.web.server.WebFilter;
import org.springframework.web.server.WebFilterChain;
import reactor.core.publisher.Mono;

/**
 * Refuses the requests to a WebFlux server that carry a global transaction. Their work would run on threads and connections
 * that are not part of the transaction, and would commit alone.
 */
final class ReactiveServerRefusal implements WebFilter, Ordered {
    static final String MESSAGE = "Cannot run the request in its global transaction: Assent does not support WebFlux"
            + " servers. Serve this endpoint with Spring MVC, or add this host to assent.http.exclude-hosts in the"
            + " caller.";

    @Override
    public int getOrder() {
        return HIGHEST_PRECEDENCE;
    }

    @Override
    public Mono<Void> filter(ServerWebExchange exchange, WebFilterChain chain) {
        if (exchange.getRequest().getHeaders().getFirst(HttpCalls.XID_HEADER) == null) {
            return chain.filter(exchange);
        }
        ServerHttpResponse response = exchange.getResponse();
        response.setStatusCode(HttpStatus.NOT_IMPLEMENTED);
        response.getHeaders().setContentType(MediaType.TEXT_PLAIN);
        return response.writeWith(Mono.just(response.bufferFactory().wrap(MESSAGE.getBytes(StandardCharsets.UTF_8))));
    }
}
