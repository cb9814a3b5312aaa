package dev.assent.spring.web;

import dev.assent.sdk.GlobalTransaction;
import dev.assent.sdk.TransactionSnapshot;
import io.github.resilience4j.bulkhead.annotation.Bulkhead;
import io.github.resilience4j.core.functions.CheckedSupplier;
import io.github.resilience4j.spring6.fallback.FallbackExecutor;
import java.lang.reflect.Method;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Supplier;
import org.aopalliance.intercept.MethodInterceptor;
import org.aopalliance.intercept.MethodInvocation;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.framework.ProxyFactory;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.cloud.client.circuitbreaker.CircuitBreaker;
import org.springframework.cloud.client.circuitbreaker.CircuitBreakerFactory;
import org.springframework.cloud.client.circuitbreaker.ReactiveCircuitBreaker;
import org.springframework.cloud.client.circuitbreaker.ReactiveCircuitBreakerFactory;
import org.springframework.core.annotation.AnnotationUtils;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * Keeps the fallback of a circuit breaker from hiding missing work. An open circuit or a full bulkhead makes no call at all,
 * so the transaction would see no failure and commit without the callee's part. Also carries the transaction to the
 * breaker's thread pool.
 *
 * <p>Each nested class needs another optional library.
 */
final class FallbackGuard {
    private FallbackGuard() {}

    /** Marks the current thread's transaction rollback-only, unless the enclosing attempt is later undone. */
    private static void markFailed(Throwable failure) {
        IllegalStateException reason = new IllegalStateException(
                "A circuit breaker's work failed or did not run, and a fallback cannot replace it: " + failure,
                failure);
        try {
            // Unlike setRollbackOnly, a failed task belongs to the enclosing attempt or Try.
            GlobalTransaction.current()
                    .ifPresent(transaction -> transaction
                            .wrap((Runnable) () -> {
                                throw reason;
                            })
                            .run());
        } catch (IllegalStateException expected) {
            // The transaction has recorded the failure, or no longer accepts work.
        }
    }

    private static <T> Function<Throwable, T> guard(Function<Throwable, T> fallback) {
        return failure -> {
            markFailed(failure);
            return fallback.apply(failure);
        };
    }

    /** Returns a post-processor that intercepts the beans of a type. The proxy keeps their class, which users inject. */
    private static BeanPostProcessor intercepting(Class<?> type, MethodInterceptor interceptor) {
        return new BeanPostProcessor() {
            @Override
            public Object postProcessAfterInitialization(Object bean, String name) {
                if (!type.isInstance(bean)) {
                    return bean;
                }
                ProxyFactory proxy = new ProxyFactory(bean);
                proxy.setProxyTargetClass(true);
                proxy.addAdvice(interceptor);
                return proxy.getProxy(bean.getClass().getClassLoader());
            }
        };
    }

    /** Guards a Spring Cloud circuit breaker, as OpenFeign uses for its fallbacks. */
    record Blocking(CircuitBreaker breaker) implements CircuitBreaker {
        static BeanPostProcessor postProcessor() {
            return intercepting(CircuitBreakerFactory.class, call -> {
                Object result = call.proceed();
                return result instanceof CircuitBreaker breaker ? new Blocking(breaker) : result;
            });
        }

        @Override
        public <T> T run(Supplier<T> work, Function<Throwable, T> fallback) {
            Optional<GlobalTransaction> transaction =
                    TransactionSnapshot.capture().transaction();
            return transaction.isEmpty()
                    ? breaker.run(work, fallback)
                    : breaker.run(transaction.get().wrapSupplier(work), guard(fallback));
        }
    }

    /** Guards a reactive Spring Cloud circuit breaker. Reactor restores the transaction for the fallback. */
    record Reactive(ReactiveCircuitBreaker breaker) implements ReactiveCircuitBreaker {
        static BeanPostProcessor postProcessor() {
            return intercepting(ReactiveCircuitBreakerFactory.class, call -> {
                Object result = call.proceed();
                return result instanceof ReactiveCircuitBreaker breaker ? new Reactive(breaker) : result;
            });
        }

        @Override
        public <T> Mono<T> run(Mono<T> work, Function<Throwable, Mono<T>> fallback) {
            return breaker.run(work, guard(fallback));
        }

        @Override
        public <T> Flux<T> run(Flux<T> work, Function<Throwable, Flux<T>> fallback) {
            return breaker.run(work, guard(fallback));
        }
    }

    /** Guards Resilience4j's annotations, all of which pass their work to the {@link FallbackExecutor}. */
    static final class Annotations implements MethodInterceptor {
        private static final int WORK_ARGUMENT = 3;

        static BeanPostProcessor postProcessor() {
            return intercepting(FallbackExecutor.class, new Annotations());
        }

        @Override
        public @Nullable Object invoke(MethodInvocation call) throws Throwable {
            Object[] arguments = call.getArguments();
            if (arguments.length > WORK_ARGUMENT
                    && arguments[1] instanceof Method method
                    && arguments[WORK_ARGUMENT] instanceof CheckedSupplier<?> work
                    && TransactionSnapshot.capture().transaction().isPresent()) {
                refuseThreadPool(method);
                if (arguments[2] instanceof String fallbackMethod && !fallbackMethod.isEmpty()) {
                    arguments[WORK_ARGUMENT] = (CheckedSupplier<?>) () -> run(work);
                }
            }
            return call.proceed();
        }

        private static void refuseThreadPool(Method method) {
            Bulkhead bulkhead = Optional.ofNullable(AnnotationUtils.findAnnotation(method, Bulkhead.class))
                    .orElseGet(() -> AnnotationUtils.findAnnotation(method.getDeclaringClass(), Bulkhead.class));
            if (bulkhead != null && bulkhead.type() == Bulkhead.Type.THREADPOOL) {
                IllegalStateException refusal = new IllegalStateException("Cannot call " + method.getName()
                        + " in a global transaction: its thread-pool bulkhead would run it outside the transaction."
                        + " Use a semaphore bulkhead, or call the method with propagation NOT_SUPPORTED.");
                markFailed(refusal);
                throw refusal;
            }
        }

        private static Object run(CheckedSupplier<?> work) throws Throwable {
            try {
                Object result = work.get();
                if (result instanceof CompletionStage<?> stage) {
                    TransactionSnapshot caller = TransactionSnapshot.capture();
                    return stage.whenComplete((value, failure) -> {
                        if (failure != null) {
                            TransactionSnapshot previous = caller.resume();
                            markFailed(failure);
                            previous.resume();
                        }
                    });
                }
                return result;
            } catch (Throwable e) {
                markFailed(e);
                throw e;
            }
        }
    }
}
