package dev.assent.spring.web;

import dev.assent.sdk.GlobalTransaction;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import org.jspecify.annotations.Nullable;
import org.springframework.core.PriorityOrdered;
import org.springframework.web.servlet.HandlerExceptionResolver;
import org.springframework.web.servlet.ModelAndView;

/**
 * Marks an incoming call as failed when its controller throws, before any exception handler or filter can convert the
 * exception to a successful response. Resolves nothing itself.
 */
final class FailedCallExceptionResolver implements HandlerExceptionResolver, PriorityOrdered {
    @Override
    public int getOrder() {
        return HIGHEST_PRECEDENCE;
    }

    @Override
    public @Nullable ModelAndView resolveException(
            HttpServletRequest request, HttpServletResponse response, @Nullable Object handler, Exception failure) {
        GlobalTransaction.current().ifPresent(transaction -> transaction.markCallFailed(failure));
        return null;
    }
}
