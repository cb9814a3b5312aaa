package dev.assent.spring.web;

import dev.assent.sdk.Assent;
import dev.assent.sdk.GlobalTransactional;
import dev.assent.sdk.Propagation;
import dev.assent.sdk.TransactionSnapshot;
import dev.assent.sdk.spi.FrameworkSupport;
import dev.assent.sdk.spi.FrameworkSupport.InterceptedCall;
import java.lang.reflect.Method;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import org.aopalliance.intercept.MethodInterceptor;
import org.aopalliance.intercept.MethodInvocation;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.aop.Advisor;
import org.springframework.aop.Pointcut;
import org.springframework.aop.ProxyMethodInvocation;
import org.springframework.aop.framework.Advised;
import org.springframework.aop.support.AopUtils;
import org.springframework.aop.support.DefaultPointcutAdvisor;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.core.MethodClassKey;
import org.springframework.scheduling.annotation.AsyncAnnotationAdvisor;

/**
 * Decides whether an {@code @Async} method that is called in a global transaction takes part in it.
 *
 * <p>A method that returns a future joins, because its caller can wait for it and would assume that its work is part of the
 * transaction. A {@code void} method runs independently, with a warning. A {@link GlobalTransactional} annotation overrides
 * both defaults. A joined method counts as a task of the transaction from the call until its future has completed.
 *
 * <p>One interceptor runs on the caller's thread and one on the executor's. They share the invocation object.
 */
final class AsyncPostProcessor implements BeanPostProcessor {
    private static final Logger LOG = LoggerFactory.getLogger(AsyncPostProcessor.class);
    private static final String TASK_ATTRIBUTE = AsyncPostProcessor.class.getName();

    private final Supplier<Assent> assent;
    private final Map<MethodClassKey, Boolean> joins = new ConcurrentHashMap<>();

    AsyncPostProcessor(Supplier<Assent> assent) {
        this.assent = assent;
    }

    /** Runs after Spring's post-processor for {@code @Async}, because that one is ordered and this one is not. */
    @Override
    public Object postProcessAfterInitialization(Object bean, String name) {
        if (bean instanceof Advised proxy) {
            Advisor[] advisors = proxy.getAdvisors();
            for (int i = advisors.length - 1; i >= 0; i--) {
                if (advisors[i] instanceof AsyncAnnotationAdvisor async) {
                    Pointcut methods = async.getPointcut();
                    proxy.addAdvisor(i + 1, new DefaultPointcutAdvisor(methods, (MethodInterceptor) this::run));
                    proxy.addAdvisor(i, new DefaultPointcutAdvisor(methods, (MethodInterceptor) this::submit));
                }
            }
        }
        return bean;
    }

    private @Nullable Object submit(MethodInvocation call) throws Throwable {
        if (TransactionSnapshot.capture().transaction().isEmpty()) {
            return call.proceed();
        }
        Class<?> type = AopUtils.getTargetClass(Objects.requireNonNull(call.getThis()));
        if (!joins.computeIfAbsent(new MethodClassKey(call.getMethod(), type), key -> joins(type, call.getMethod()))) {
            return call.proceed();
        }
        JoinedTask task = new JoinedTask(assent.get());
        ((ProxyMethodInvocation) call).setUserAttribute(TASK_ATTRIBUTE, task);
        try {
            return call.proceed();
        } catch (RuntimeException rejected) {
            // Fails the task, and so the transaction.
            return task.run(() -> {
                throw rejected;
            });
        }
    }

    private static boolean joins(Class<?> type, Method method) {
        Propagation level = FrameworkSupport.annotationOf(type, AopUtils.getMostSpecificMethod(method, type))
                .map(GlobalTransactional::propagation)
                .orElse(Propagation.REQUIRED);
        if (level != Propagation.REQUIRED) {
            return level == Propagation.MANDATORY || level == Propagation.SUPPORTS;
        }
        if (method.getReturnType() != void.class) {
            return true;
        }
        LOG.warn(
                "An @Async method was called in a global transaction and runs outside it, so its work is not undone if"
                        + " the transaction aborts: method={}.{}. To join, return a future and wait for it. If this is"
                        + " intended, annotate the method with @GlobalTransactional(propagation = NOT_SUPPORTED) or"
                        + " REQUIRES_NEW. Logged once per method",
                type.getName(),
                method.getName());
        return false;
    }

    private @Nullable Object run(MethodInvocation call) throws Throwable {
        if (((ProxyMethodInvocation) call).getUserAttribute(TASK_ATTRIBUTE) instanceof JoinedTask task) {
            return task.run(() -> {
                Object result = call.proceed();
                if (result instanceof Future<?> future) {
                    await(future);
                }
                return result;
            });
        }
        if (TransactionSnapshot.capture().transaction().isEmpty()) {
            return call.proceed();
        }
        // A task decorator has carried the transaction here, but would not report a failure to it.
        TransactionSnapshot carried = TransactionSnapshot.suspend();
        try {
            return call.proceed();
        } finally {
            carried.resume();
        }
    }

    /** Throws the failure inside a future. Spring also waits for the future on this thread. */
    private static void await(Future<?> future) throws Throwable {
        try {
            Object unused = future.get();
        } catch (ExecutionException e) {
            throw Objects.requireNonNullElse(e.getCause(), e);
        }
    }

    /** A task that the transaction tracks from its creation, and whose work is supplied later on another thread. */
    private static final class JoinedTask {
        private final AtomicReference<Runnable> tracked = new AtomicReference<>();
        private InterceptedCall work = () -> null;
        private @Nullable Object result;
        private @Nullable Throwable failure;

        JoinedTask(Assent assent) {
            assent.wrap((Executor) tracked::set).execute(this::runWork);
        }

        @Nullable
        Object run(InterceptedCall supplied) throws Throwable {
            work = supplied;
            try {
                Objects.requireNonNull(tracked.get()).run();
            } catch (CompletionException e) {
                throw Objects.requireNonNullElse(failure, e);
            }
            return result;
        }

        private void runWork() {
            try {
                result = work.proceed();
            } catch (Throwable e) {
                failure = e;
                throw new CompletionException(e);
            }
        }
    }
}
