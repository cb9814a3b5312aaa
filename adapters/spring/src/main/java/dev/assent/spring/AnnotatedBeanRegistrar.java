package dev.assent.spring;

import dev.assent.sdk.Assent;
import dev.assent.sdk.ConfigurationException;
import dev.assent.sdk.GlobalTransactional;
import dev.assent.sdk.Propagation;
import dev.assent.sdk.spi.FrameworkSupport;
import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.aop.framework.Advised;
import org.springframework.aop.framework.AopProxyUtils;
import org.springframework.aop.framework.autoproxy.AutoProxyUtils;
import org.springframework.aop.scope.ScopedProxyUtils;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.TransactionManager;
import org.springframework.transaction.annotation.AnnotationTransactionAttributeSource;
import org.springframework.transaction.interceptor.NoRollbackRuleAttribute;
import org.springframework.transaction.interceptor.RollbackRuleAttribute;
import org.springframework.transaction.interceptor.RuleBasedTransactionAttribute;
import org.springframework.transaction.interceptor.TransactionAttribute;
import org.springframework.transaction.interceptor.TransactionAttributeSource;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;

/**
 * Checks the annotations of all beans at startup, and registers the TCC operations. Creates annotated lazy singletons,
 * because recovery needs their Confirm and Cancel before any request does. Warns about work that
 * would bypass a transaction.
 */
final class AnnotatedBeanRegistrar implements SmartInitializingSingleton {
    private static final Logger LOG = LoggerFactory.getLogger(AnnotatedBeanRegistrar.class);
    private static final String NOT_COVERED = "not covered";
    private static final List<String> OTHER_STORES = List.of(
            TransactionManager.class.getName(),
            "io.r2dbc.spi.ConnectionFactory",
            "com.mongodb.client.MongoClient",
            "com.mongodb.reactivestreams.client.MongoClient",
            "jakarta.jms.ConnectionFactory",
            "org.springframework.amqp.core.AmqpTemplate",
            "org.springframework.kafka.core.KafkaOperations");
    private static final Set<Integer> LEAVING_LEVELS = Set.of(
            TransactionDefinition.PROPAGATION_REQUIRES_NEW,
            TransactionDefinition.PROPAGATION_NOT_SUPPORTED,
            TransactionDefinition.PROPAGATION_NEVER);

    private final ConfigurableListableBeanFactory beans;
    private final GlobalTransactionAdvisor advisor;
    private final StartupSummary summary;
    private final TransactionAttributeSource localAttributes = new AnnotationTransactionAttributeSource(false);
    private final List<String> problems = new ArrayList<>();

    AnnotatedBeanRegistrar(
            ConfigurableListableBeanFactory beans, GlobalTransactionAdvisor advisor, StartupSummary summary) {
        this.beans = beans;
        this.advisor = advisor;
        this.summary = summary;
    }

    @Override
    public void afterSingletonsInstantiated() {
        // Also starts Assent under spring.main.lazy-initialization.
        FrameworkSupport support = beans.getBean(Assent.class).frameworkSupport();
        for (String name : beans.getBeanNamesForType(Object.class)) {
            // A scoped proxy only forwards to its target, which is a bean of its own.
            Class<?> type = beans.containsBean(ScopedProxyUtils.getTargetBeanName(name))
                    ? null
                    : AutoProxyUtils.determineTargetClass(beans, name);
            try {
                if (type != null && GlobalTransactionAdvisor.isAnnotated(ClassUtils.getUserClass(type))) {
                    register(name, type, support);
                }
            } catch (ConfigurationException e) {
                problems.addAll(e.problems());
            }
        }
        if (!problems.isEmpty()) {
            throw AssentFactory.invalid(problems);
        }
        reportOtherStores();
    }

    private void reportOtherStores() {
        for (String store : OTHER_STORES) {
            if (!ClassUtils.isPresent(store, beans.getBeanClassLoader())) {
                continue;
            }
            Class<?> type = ClassUtils.resolveClassName(store, beans.getBeanClassLoader());
            for (String name : beans.getBeanNamesForType(type, true, false)) {
                if (!isForDatabase(name)) {
                    summary.add(NOT_COVERED, name);
                    LOG.warn(
                            "This bean takes no part in global transactions, so its work is kept after an abort. Use it"
                                    + " in a TCC operation or after the commit: bean={}",
                            name);
                }
            }
        }
    }

    private boolean isForDatabase(String name) {
        // A bean method may declare only an interface.
        return beans.isTypeMatch(name, TransactionManager.class)
                && TransactionManagerPostProcessor.isForDatabase(
                        beans.isSingleton(name)
                                ? AopProxyUtils.ultimateTargetClass(beans.getBean(name))
                                : beans.getType(name));
    }

    /** Only warns, because the receiver of such a call may be the bean's own proxy. */
    private void reportSelfCalls(Class<?> type, List<Method> methods) {
        List<Method> joining = new ArrayList<>();
        List<Method> others = new ArrayList<>();
        for (Method method : methods) {
            Optional<Propagation> level = advisor.annotationOf(type, method).map(GlobalTransactional::propagation);
            if (GlobalTransactionAdvisor.isTry(method)) {
                others.add(method);
            } else {
                level.ifPresent(it ->
                        (it == Propagation.REQUIRED || it == Propagation.MANDATORY ? joining : others).add(method));
            }
        }
        Set<String> calls = new TreeSet<>(FrameworkSupport.findSelfCalls(type, joining));
        // A caller that has a transaction loses nothing if its callee would only have joined it.
        calls.removeIf(call -> joining.stream().anyMatch(caller -> call.startsWith(caller.getName() + "(")));
        calls.addAll(FrameworkSupport.findSelfCalls(type, others));
        for (String call : calls) {
            summary.add(NOT_COVERED, type.getSimpleName() + "." + call);
            LOG.warn(
                    "A call on the same object ignores Assent's annotations. Move the called method to another bean:"
                            + " class={} call={}",
                    type.getName(),
                    call);
        }
    }

    private void register(String name, Class<?> declared, FrameworkSupport support) {
        Object bean = beans.isSingleton(name) ? beans.getBean(name) : null;
        Class<?> type = ClassUtils.getUserClass(bean == null ? declared : AopProxyUtils.ultimateTargetClass(bean));
        // The declared type may hide a proxy from Assent.proxy, which applies the annotations itself, or a test's mock.
        if (bean != null
                && !isAdvised(bean)
                && (isMock(bean) || !(beans.isFactoryBean(name) || GlobalTransactionAdvisor.isAnnotated(type)))) {
            return;
        }
        List<Method> methods =
                List.of(ReflectionUtils.getUniqueDeclaredMethods(type, ReflectionUtils.USER_DECLARED_METHODS));
        methods.forEach(method -> check(type, method));
        reportSelfCalls(type, methods);
        if (bean != null && !isAdvised(bean)) {
            problems.add(
                    "Bean '" + name + "' has no Spring proxy that applies its Assent annotations. Put them on a class"
                            + " that Spring instantiates, keep spring.aop.auto enabled, and do not inject the"
                            + " bean into a bean post-processor.");
        } else if (!FrameworkSupport.declaresTcc(type)) {
            summary.add("transactional beans", name);
        } else if (bean == null) {
            problems.add("Bean '" + name
                    + "' declares TCC operations, which recovery calls outside any request. Make it a" + " singleton.");
        } else {
            support.registerTcc(type, bean);
            summary.add("TCC beans", name);
        }
    }

    private void check(Class<?> type, Method method) {
        Optional<GlobalTransactional> global = advisor.annotationOf(type, method);
        global.map(annotation -> FrameworkSupport.findProblems(annotation, method))
                .ifPresent(problems::addAll);
        boolean isInTransaction = GlobalTransactionAdvisor.isTry(method)
                || global.map(GlobalTransactional::propagation)
                        .filter(level -> level != Propagation.NOT_SUPPORTED && level != Propagation.NEVER)
                        .isPresent();
        TransactionAttribute local = isInTransaction ? localAttributes.getTransactionAttribute(method, type) : null;
        if (local != null && LEAVING_LEVELS.contains(local.getPropagationBehavior())) {
            problems.add(ClassUtils.getQualifiedMethodName(method, type)
                    + " has @Transactional with REQUIRES_NEW, NOT_SUPPORTED or NEVER, so its work would leave the"
                    + " global transaction. Remove that propagation, or move it to @GlobalTransactional.");
        }
        if (local instanceof RuleBasedTransactionAttribute rules
                && global.isPresent()
                && !GlobalTransactionAdvisor.isTry(method)) {
            for (RollbackRuleAttribute rule : rules.getRollbackRules()) {
                Class<?> kept = rule instanceof NoRollbackRuleAttribute
                                && ClassUtils.isPresent(rule.getExceptionName(), type.getClassLoader())
                        ? ClassUtils.resolveClassName(rule.getExceptionName(), type.getClassLoader())
                        : null;
                if (kept != null
                        && Exception.class.isAssignableFrom(kept)
                        && Arrays.stream(global.get().noRollbackFor())
                                .noneMatch(listed -> listed.isAssignableFrom(kept))) {
                    problems.add(ClassUtils.getQualifiedMethodName(method, type)
                            + " has @Transactional(noRollbackFor = "
                            + kept.getSimpleName() + ".class), but its global transaction would roll back. List the"
                            + " exception in both annotations, or in neither.");
                }
            }
        }
    }

    private static boolean isMock(Object bean) {
        try {
            Class<?> mockito =
                    ClassUtils.forName("org.mockito.Mockito", bean.getClass().getClassLoader());
            Method details = mockito.getMethod("mockingDetails", Object.class);
            return (Boolean) details.getReturnType().getMethod("isMock").invoke(details.invoke(null, bean));
        } catch (ReflectiveOperationException withoutMockito) {
            return false;
        }
    }

    private boolean isAdvised(@Nullable Object bean) {
        return bean instanceof Advised proxy
                && (proxy.indexOf(advisor) >= 0 || isAdvised(AopProxyUtils.getSingletonTarget(bean)));
    }
}
