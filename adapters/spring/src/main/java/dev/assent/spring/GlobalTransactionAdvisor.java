package dev.assent.spring;

import dev.assent.sdk.Assent;
import dev.assent.sdk.CommitProtocol;
import dev.assent.sdk.GlobalTransactional;
import dev.assent.sdk.Propagation;
import dev.assent.sdk.spi.FrameworkSupport;
import dev.assent.sdk.spi.FrameworkSupport.InterceptedCall;
import dev.assent.sdk.tcc.Compensable;
import dev.assent.sdk.tcc.Tcc;
import java.lang.reflect.Method;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import org.aopalliance.intercept.MethodInterceptor;
import org.aopalliance.intercept.MethodInvocation;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.ProxyMethodInvocation;
import org.springframework.aop.support.AopUtils;
import org.springframework.aop.support.StaticMethodMatcherPointcutAdvisor;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.core.MethodClassKey;
import org.springframework.core.NestedRuntimeException;
import org.springframework.core.Ordered;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.core.annotation.AnnotationUtils;
import org.springframework.transaction.config.TransactionManagementConfigUtils;
import org.springframework.util.ClassUtils;
import org.springframework.util.function.SingletonSupplier;

/**
 * Applies {@link GlobalTransactional}, {@link Tcc} and {@link Compensable} to beans. The advice runs just outside that of
 * {@code @Transactional}. Thread-safe.
 */
final class GlobalTransactionAdvisor extends StaticMethodMatcherPointcutAdvisor {
    private static final long serialVersionUID = 1L;

    private final transient BeanFactory beans;
    private final transient Supplier<FrameworkSupport> support;
    private final transient Map<MethodClassKey, Declaration> declarations = new ConcurrentHashMap<>();

    /** The annotations of a method, with the properties applied. */
    private record Declaration(Method method, Optional<GlobalTransactional> global, boolean isTry) {}

    GlobalTransactionAdvisor(BeanFactory beans) {
        this.beans = beans;
        this.support = SingletonSupplier.of(() -> beans.getBean(Assent.class).frameworkSupport());
        setClassFilter(type -> isAnnotated(ClassUtils.getUserClass(type)));
        setAdvice((MethodInterceptor) this::invoke);
    }

    static boolean isAnnotated(Class<?> type) {
        return !type.getName().startsWith("org.springframework.")
                && (FrameworkSupport.declaresTcc(type) || FrameworkSupport.isIntercepted(type));
    }

    static boolean isTry(Method method) {
        return AnnotatedElementUtils.hasAnnotation(method, Tcc.class)
                || AnnotatedElementUtils.hasAnnotation(method, Compensable.class);
    }

    @Override
    public int getOrder() {
        String local = TransactionManagementConfigUtils.TRANSACTION_ADVISOR_BEAN_NAME;
        int inner =
                beans.containsBean(local) ? beans.getBean(local, Ordered.class).getOrder() : LOWEST_PRECEDENCE;
        return Math.max(inner, HIGHEST_PRECEDENCE + 1) - 1;
    }

    @Override
    public boolean matches(Method method, Class<?> target) {
        Class<?> type = ClassUtils.getUserClass(target);
        Method specific = AopUtils.getMostSpecificMethod(method, type);
        return isTry(specific) || FrameworkSupport.annotationOf(type, specific).isPresent();
    }

    private @Nullable Object invoke(MethodInvocation invocation) throws Throwable {
        Class<?> type = ClassUtils.getUserClass(AopUtils.getTargetClass(Objects.requireNonNull(invocation.getThis())));
        Declaration declared = declarations.computeIfAbsent(new MethodClassKey(invocation.getMethod(), type), key -> {
            Method specific = AopUtils.getMostSpecificMethod(invocation.getMethod(), type);
            return new Declaration(specific, annotationOf(type, specific), isTry(specific));
        });
        InterceptedCall work = declared.isTry ? () -> runTry(type, declared.method, invocation) : invocation::proceed;
        if (declared.global.isEmpty()) {
            return work.proceed();
        }
        GlobalTransactional annotation = declared.global.get();
        InterceptedCall global = () -> support.get().intercept(annotation, declared.method, () -> {
            try {
                return work.proceed();
            } catch (NestedRuntimeException e) {
                throw SpringTransactions.explain(e);
            }
        });
        boolean isIndependent = annotation.propagation() == Propagation.REQUIRES_NEW
                || annotation.propagation() == Propagation.NOT_SUPPORTED;
        return isIndependent ? SpringTransactions.suspendDuring(global) : global.proceed();
    }

    /** Runs a Try, which has its own local transaction and passes the inner advice again after a deadlock. */
    private @Nullable Object runTry(Class<?> type, Method method, MethodInvocation invocation) throws Throwable {
        InterceptedCall attempt =
                () -> ((ProxyMethodInvocation) invocation).invocableClone().proceed();
        return SpringTransactions.suspendDuring(
                () -> support.get().intercept(type, method, invocation.getArguments(), attempt));
    }

    /** Returns the method's annotation, in which the properties replace the elements that are not set. */
    Optional<GlobalTransactional> annotationOf(Class<?> type, Method method) {
        return FrameworkSupport.annotationOf(type, method).map(annotation -> {
            AssentProperties.Transaction defaults =
                    beans.getBean(AssentProperties.class).transaction();
            Map<String, Object> elements = AnnotationUtils.getAnnotationAttributes(annotation);
            if (annotation.timeout().isEmpty()) {
                elements.put("timeout", defaults.timeout().toMillis() + "ms");
            }
            if (annotation.protocol().length == 0) {
                elements.put("protocol", new CommitProtocol[] {defaults.protocol()});
            }
            return AnnotationUtils.synthesizeAnnotation(elements, GlobalTransactional.class, null);
        });
    }
}
