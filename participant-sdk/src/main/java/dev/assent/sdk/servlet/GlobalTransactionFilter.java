package dev.assent.sdk.servlet;

import dev.assent.sdk.Assent;
import dev.assent.sdk.http.IncomingCall;
import dev.assent.sdk.http.IncomingCall.Result;
import dev.assent.sdk.internal.context.TransactionHeaders;
import jakarta.servlet.Filter;
import jakarta.servlet.FilterChain;
import jakarta.servlet.ServletException;
import jakarta.servlet.ServletRequest;
import jakarta.servlet.ServletResponse;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.BiConsumer;

/**
 * A servlet filter that runs each request in the global transaction that the request carries. Other requests pass
 * through unchanged. Map the filter to all requests. Place it after authorization filters and before filters that
 * convert exceptions to responses.
 *
 * <p>In a transaction, the filter buffers the response in memory until the coordinator has enlisted all branches of the
 * request. The response therefore cannot be streamed, and starting asynchronous processing throws
 * {@link IllegalStateException}. Requests without a transaction can be asynchronous if the filter is registered with
 * {@code setAsyncSupported(true)}, as Spring Boot does.
 *
 * <p>A request counts as failed, whatever its status, if Spring MVC converted its exception to a response. With other
 * frameworks, call {@link dev.assent.sdk.GlobalTransaction#markCallFailed} in the exception handler. A request that did
 * work and whose last statement failed outside an attempt is rejected with status 409.
 *
 * <p>Thread-safe.
 */
public final class GlobalTransactionFilter implements Filter {
    private static final String FILTERED_ATTRIBUTE = GlobalTransactionFilter.class.getName();

    private final Assent assent;

    /**
     * Creates a filter.
     *
     * @param assent the instance whose resources the requests use
     */
    public GlobalTransactionFilter(Assent assent) {
        this.assent = assent;
    }

    /**
     * Returns a second filter, to be placed before all others. It responds with status 403 if a request in a transaction
     * gets a successful response or a redirect without reaching a {@code GlobalTransactionFilter}. Otherwise a caller that
     * is redirected to a login page would receive status 200 and commit without the work.
     */
    public static Filter guard() {
        return (request, response, chain) -> {
            if (!(request instanceof HttpServletRequest http)
                    || !(response instanceof HttpServletResponse httpResponse)
                    || http.getHeader(TransactionHeaders.XID) == null) {
                chain.doFilter(request, response);
                return;
            }
            BufferedResponse buffered = new BufferedResponse(httpResponse);
            chain.doFilter(request, buffered);
            int status = buffered.getStatus();
            if (request.getAttribute(FILTERED_ATTRIBUTE) != null || status >= HttpServletResponse.SC_BAD_REQUEST) {
                buffered.send();
                return;
            }
            response.reset();
            reject(
                    httpResponse,
                    HttpServletResponse.SC_FORBIDDEN,
                    "Cannot run the request in its global transaction: an earlier filter responded with status "
                            + status
                            + ", for example to redirect to a login page. Check the request's credentials and path.");
        };
    }

    @Override
    public void doFilter(ServletRequest request, ServletResponse response, FilterChain chain)
            throws IOException, ServletException {
        // The container filters a request again when it forwards the request or renders an error page.
        if (request instanceof HttpServletRequest http
                && response instanceof HttpServletResponse httpResponse
                && request.getAttribute(FILTERED_ATTRIBUTE) == null) {
            request.setAttribute(FILTERED_ATTRIBUTE, true);
            filter(http, httpResponse, chain);
        } else {
            chain.doFilter(request, response);
        }
    }

    private void filter(HttpServletRequest request, HttpServletResponse response, FilterChain chain)
            throws IOException, ServletException {
        IncomingCall call = assent.frameworkSupport()
                .incomingCall(
                        request.getMethod() + " " + request.getRequestURI(),
                        name -> Collections.list(request.getHeaders(name)));
        if (!call.carriesTransaction()) {
            Result unused = run(call, (name, value) -> {}, request, response, chain);
            return;
        }
        BufferedResponse buffered = new BufferedResponse(response);
        Map<String, String> headers = new LinkedHashMap<>();
        Result result;
        try {
            result = run(call, headers::put, new SynchronousRequest(request), buffered, chain);
        } catch (IOException | ServletException | RuntimeException e) {
            headers.forEach(response::setHeader);
            throw e;
        }
        if (result.rejection().isPresent()) {
            response.reset();
        }
        headers.forEach(response::setHeader);
        if (result.rejection().isPresent()) {
            reject(response, result.status(), result.rejection().get());
        } else {
            buffered.send();
        }
    }

    private static Result run(
            IncomingCall call,
            BiConsumer<String, String> headers,
            HttpServletRequest request,
            HttpServletResponse response,
            FilterChain chain)
            throws IOException, ServletException {
        try {
            return call.run(headers, () -> {
                chain.doFilter(request, response);
                return response.getStatus();
            });
        } catch (IOException | ServletException | RuntimeException e) {
            throw e;
        } catch (Exception e) {
            throw new ServletException(e);
        }
    }

    private static void reject(HttpServletResponse response, int status, String message) throws IOException {
        response.setStatus(status);
        response.setContentType("text/plain;charset=UTF-8");
        response.getOutputStream().write(message.getBytes(StandardCharsets.UTF_8));
    }
}
