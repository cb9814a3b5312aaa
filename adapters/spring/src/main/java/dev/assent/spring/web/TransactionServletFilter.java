package dev.assent.spring.web;

import dev.assent.sdk.Assent;
import dev.assent.sdk.servlet.GlobalTransactionFilter;
import jakarta.servlet.Filter;
import jakarta.servlet.FilterChain;
import jakarta.servlet.ServletException;
import jakarta.servlet.ServletRequest;
import jakarta.servlet.ServletResponse;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import java.util.List;
import java.util.function.Supplier;
import org.springframework.http.HttpStatus;
import org.springframework.http.server.RequestPath;
import org.springframework.util.function.SingletonSupplier;
import org.springframework.web.util.pattern.PathPattern;
import org.springframework.web.util.pattern.PathPatternParser;

/**
 * Runs each request in the global transaction that it carries, and enforces {@code assent.http.require-transaction}. Looks
 * up {@link Assent} on the first request, because the servlet container creates filters before the data sources are ready.
 * Thread-safe.
 */
final class TransactionServletFilter implements Filter {
    private final Supplier<Filter> delegate;
    private final List<Rule> rules;

    /** @param method an HTTP method, or empty for all methods */
    private record Rule(String method, PathPattern path) {
        static Rule parse(String text) {
            String[] parts = text.trim().split("\\s+", 2);
            String path = parts[parts.length - 1];
            if (!path.startsWith("/")) {
                throw new IllegalArgumentException("Invalid entry in assent.http.require-transaction: '" + text
                        + "'. Use a path pattern with an optional method, such as 'POST /stock/**'.");
            }
            return new Rule(parts.length == 2 ? parts[0] : "", PathPatternParser.defaultInstance.parse(path));
        }

        boolean matches(HttpServletRequest request) {
            return (method.isEmpty() || method.equalsIgnoreCase(request.getMethod()))
                    && path.matches(RequestPath.parse(request.getRequestURI(), request.getContextPath())
                            .pathWithinApplication());
        }
    }

    TransactionServletFilter(Supplier<Assent> assent, AssentHttpProperties properties) {
        this.delegate = SingletonSupplier.of(() -> new GlobalTransactionFilter(assent.get()));
        this.rules = properties.requireTransaction().stream().map(Rule::parse).toList();
    }

    @Override
    public void doFilter(ServletRequest request, ServletResponse response, FilterChain chain)
            throws IOException, ServletException {
        if (request instanceof HttpServletRequest http
                && response instanceof HttpServletResponse refused
                && http.getHeader(HttpCalls.XID_HEADER) == null
                && rules.stream().anyMatch(rule -> rule.matches(http))) {
            refused.setStatus(HttpStatus.PRECONDITION_REQUIRED.value());
            refused.setContentType("text/plain;charset=UTF-8");
            refused.getWriter()
                    .write("Cannot run the request: assent.http.require-transaction covers its path, and it carries no"
                            + " global transaction. Call it from a @GlobalTransactional method, through an HTTP client"
                            + " that is a bean or was built from Spring Boot's builder.");
            return;
        }
        delegate.get().doFilter(request, response, chain);
    }
}
