package dev.assent.spring.web;

import dev.assent.sdk.TransactionSnapshot;
import dev.assent.sdk.http.HeaderValues;
import dev.assent.sdk.http.OutgoingCall;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.springframework.core.PriorityOrdered;
import org.springframework.http.HttpHeaders;
import org.springframework.http.HttpRequest;
import org.springframework.http.HttpStatusCode;
import org.springframework.http.client.ClientHttpRequestExecution;
import org.springframework.http.client.ClientHttpRequestInterceptor;
import org.springframework.http.client.ClientHttpResponse;
import org.springframework.web.client.RestClient;
import org.springframework.web.client.RestTemplate;

/**
 * Sends the current global transaction with the requests of a {@link RestClient} or {@link RestTemplate}. It comes first in
 * the chain, so that a load balancer sees the transaction's headers, and its retries count as one call. Thread-safe.
 */
public final class TransactionRequestInterceptor implements ClientHttpRequestInterceptor, PriorityOrdered {
    private final HttpCalls calls;

    TransactionRequestInterceptor(HttpCalls calls) {
        this.calls = calls;
    }

    /** Adds this interceptor to a template that lacks it. */
    public void addTo(RestTemplate template) {
        List<ClientHttpRequestInterceptor> interceptors = new ArrayList<>(template.getInterceptors());
        addTo(interceptors);
        template.setInterceptors(interceptors);
    }

    /** Adds this interceptor to a builder that lacks it, and returns the builder. */
    public RestClient.Builder addTo(RestClient.Builder builder) {
        return builder.requestInterceptors(this::addTo);
    }

    private void addTo(List<ClientHttpRequestInterceptor> interceptors) {
        interceptors.removeIf(TransactionRequestInterceptor.class::isInstance);
        interceptors.add(0, this);
    }

    @Override
    public int getOrder() {
        return HIGHEST_PRECEDENCE;
    }

    @Override
    public ClientHttpResponse intercept(HttpRequest request, byte[] body, ClientHttpRequestExecution execution)
            throws IOException {
        if (TransactionSnapshot.capture().transaction().isEmpty()) {
            return execution.execute(request, body);
        }
        Optional<OutgoingCall> started = calls.start(request.getMethod().name(), request.getURI(), false);
        HttpCalls.setHeaders(request.getHeaders(), started);
        if (started.isEmpty()) {
            return execution.execute(request, body);
        }
        OutgoingCall call = started.get();
        ClientHttpResponse response = null;
        try {
            response = execution.execute(request, body);
            int status = response.getStatusCode().value();
            HeaderValues headers = HttpCalls.valuesOf(response.getHeaders());
            if (HttpCalls.needsBody(status)) {
                byte[] bytes = calls.read(request.getMethod().name(), status, headers, response.getBody());
                response = new BufferedResponse(response, new ByteArrayInputStream(bytes));
            }
            call.completed(status, headers);
            return response;
        } catch (IOException | RuntimeException e) {
            call.failed(e);
            if (response != null) {
                response.close();
            }
            throw e;
        }
    }

    private record BufferedResponse(ClientHttpResponse response, InputStream body) implements ClientHttpResponse {
        @Override
        public HttpStatusCode getStatusCode() throws IOException {
            return response.getStatusCode();
        }

        @Override
        public String getStatusText() throws IOException {
            return response.getStatusText();
        }

        @Override
        public HttpHeaders getHeaders() {
            return response.getHeaders();
        }

        @Override
        public InputStream getBody() {
            return body;
        }

        @Override
        public void close() {
            response.close();
        }
    }
}
