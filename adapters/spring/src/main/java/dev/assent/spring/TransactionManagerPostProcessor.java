package dev.assent.spring;

import dev.assent.sdk.Assent;
import dev.assent.sdk.GlobalTransaction;
import dev.assent.sdk.Propagation;
import dev.assent.sdk.TransactionOptions;
import dev.assent.sdk.spi.FrameworkSupport;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.cglib.core.SpringNamingPolicy;
import org.springframework.cglib.proxy.Callback;
import org.springframework.cglib.proxy.CallbackFilter;
import org.springframework.cglib.proxy.Enhancer;
import org.springframework.cglib.proxy.Factory;
import org.springframework.cglib.proxy.MethodInterceptor;
import org.springframework.cglib.proxy.MethodProxy;
import org.springframework.cglib.proxy.NoOp;
import org.springframework.core.NestedRuntimeException;
import org.springframework.core.PriorityOrdered;
import org.springframework.objenesis.SpringObjenesis;
import org.springframework.transaction.IllegalTransactionStateException;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.support.AbstractPlatformTransactionManager;
import org.springframework.transaction.support.DefaultTransactionStatus;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.util.ReflectionUtils;
import org.springframework.util.function.SingletonSupplier;

/**
 * Makes the JDBC and JPA transaction managers treat a global transaction as they would treat a JTA transaction.
 *
 * <p>A {@code TransactionExecutionListener} sees neither the propagation level nor NOT_SUPPORTED sections. An interface
 * proxy would break injection by class, and a class proxy cannot intercept the final public methods. Each manager is
 * therefore replaced by a copy whose class overrides four protected template methods. Outside a global transaction, the
 * copy behaves like the original.
 */
final class TransactionManagerPostProcessor implements BeanPostProcessor, PriorityOrdered {
    private static final Logger LOG = LoggerFactory.getLogger(TransactionManagerPostProcessor.class);
    private static final TransactionOptions NO_TRANSACTION = TransactionOptions.propagation(Propagation.NOT_SUPPORTED);
    private static final Set<String> HOOKS = Set.of("doBegin", "prepareSynchronization", "doCommit", "doRollback");
    private static final CallbackFilter ONLY_HOOKS = method -> HOOKS.contains(method.getName()) ? 1 : 0;
    private static final Set<String> DATABASE_TYPES = Set.of(
            "org.springframework.jdbc.datasource.DataSourceTransactionManager",
            "org.springframework.orm.jpa.JpaTransactionManager",
            "org.springframework.orm.hibernate5.HibernateTransactionManager",
            "org.springframework.orm.jpa.hibernate.HibernateTransactionManager");
    /** Names can be computed, so the set of logged names needs a limit. */
    private static final int MAX_LOGGED_NAMES = 1000;

    private final BeanFactory beans;
    private final Supplier<Assent> assent;
    private final Set<String> loggedNames = ConcurrentHashMap.newKeySet();

    TransactionManagerPostProcessor(BeanFactory beans) {
        this.beans = beans;
        this.assent = SingletonSupplier.of(() -> beans.getBean(Assent.class));
    }

    @Override
    public int getOrder() {
        return LOWEST_PRECEDENCE;
    }

    @Override
    public Object postProcessAfterInitialization(Object bean, String name) {
        if (!(bean instanceof AbstractPlatformTransactionManager manager)
                || bean instanceof Factory
                || !isForDatabase(bean.getClass())) {
            return bean;
        }
        if (Modifier.isFinal(bean.getClass().getModifiers())
                || manager.getTransactionSynchronization()
                        != AbstractPlatformTransactionManager.SYNCHRONIZATION_ALWAYS) {
            throw AssentFactory.invalid(List.of("Cannot observe transaction manager '" + name
                    + "'. Make its class non-final, and leave its synchronization at SYNCHRONIZATION_ALWAYS."));
        }
        beans.getBean(StartupSummary.class).add("transaction managers", name);
        return copyWithHooks(manager);
    }

    static boolean isForDatabase(@Nullable Class<?> type) {
        return type != null && (DATABASE_TYPES.contains(type.getName()) || isForDatabase(type.getSuperclass()));
    }

    private Object copyWithHooks(AbstractPlatformTransactionManager original) {
        Enhancer enhancer = new Enhancer();
        enhancer.setSuperclass(original.getClass());
        enhancer.setNamingPolicy(SpringNamingPolicy.INSTANCE);
        enhancer.setCallbackFilter(ONLY_HOOKS);
        enhancer.setCallbackTypes(new Class<?>[] {NoOp.class, MethodInterceptor.class});
        Class<?> subclass = enhancer.createClass();
        Object copy = new SpringObjenesis().newInstance(subclass, false);
        ReflectionUtils.doWithFields(
                original.getClass(),
                field -> {
                    ReflectionUtils.makeAccessible(field);
                    field.set(copy, field.get(original));
                },
                field -> !Modifier.isStatic(field.getModifiers()));
        ((Factory) copy).setCallbacks(new Callback[] {NoOp.INSTANCE, (MethodInterceptor) this::intercept});
        return copy;
    }

    /** Implements the hooks, which all return void. */
    private @Nullable Object intercept(Object manager, Method method, Object[] arguments, MethodProxy proxy)
            throws Throwable {
        FrameworkSupport.InterceptedCall original = () -> proxy.invokeSuper(manager, arguments);
        GlobalTransaction global = SpringTransactions.global().orElse(null);
        if (global == null) {
            original.proceed();
            if (FrameworkSupport.isInTccMethod()) {
                linkToConfirmOrCancel(method.getName(), arguments[0]);
            }
            return null;
        }
        try {
            switch (method.getName()) {
                case "doBegin" -> begin((TransactionDefinition) arguments[1], original);
                case "prepareSynchronization" -> {
                    original.proceed();
                    link(
                            (AbstractPlatformTransactionManager) manager,
                            (DefaultTransactionStatus) arguments[0],
                            (TransactionDefinition) arguments[1],
                            global);
                }
                case "doCommit" -> {
                    original.proceed();
                    // Only now, because the flush in a JPA commit can publish events.
                    BranchSynchronization.detachCallbacks().forEach(global::afterCompletion);
                }
                default -> rollBack(original);
            }
        } catch (NestedRuntimeException e) {
            throw SpringTransactions.explain(e);
        }
        return null;
    }

    private static void linkToConfirmOrCancel(String hook, Object argument) {
        if (hook.equals("doCommit")) {
            BranchSynchronization.detachCallbacks().forEach(FrameworkSupport::afterConfirmOrCancel);
        } else if (hook.equals("prepareSynchronization")
                && ((DefaultTransactionStatus) argument).isNewSynchronization()) {
            BranchSynchronization.markStart();
        }
    }

    private void begin(TransactionDefinition definition, FrameworkSupport.InterceptedCall original) throws Throwable {
        if (definition.getPropagationBehavior() != TransactionDefinition.PROPAGATION_REQUIRES_NEW) {
            original.proceed();
            return;
        }
        // The manager takes its connection here. link() then suspends the global transaction for the rest of the scope.
        try (GlobalTransaction unused = assent.get().begin(NO_TRANSACTION)) {
            original.proceed();
        }
    }

    private void link(
            AbstractPlatformTransactionManager manager,
            DefaultTransactionStatus status,
            TransactionDefinition definition,
            GlobalTransaction global) {
        int level = definition.getPropagationBehavior();
        boolean suspends = level == TransactionDefinition.PROPAGATION_REQUIRES_NEW
                || level == TransactionDefinition.PROPAGATION_NOT_SUPPORTED;
        try {
            if (level == TransactionDefinition.PROPAGATION_NEVER) {
                throw new IllegalTransactionStateException(
                        "Cannot run " + nameOf(definition) + " with propagation NEVER in" + " global transaction "
                                + global.xid() + ". Use NOT_SUPPORTED to suspend the transaction.");
            }
            if (suspends && !status.isNewSynchronization()) {
                throw new IllegalTransactionStateException("Cannot suspend global transaction " + global.xid() + " for "
                        + nameOf(definition) + ": a SUPPORTS scope or another transaction manager keeps its connection"
                        + " bound. Use @GlobalTransactional(propagation = NOT_SUPPORTED) instead.");
            }
            if (suspends) {
                logSuspension(nameOf(definition));
                TransactionSynchronizationManager.registerSynchronization(
                        new BranchSynchronization.Suspension(assent.get().begin(NO_TRANSACTION)));
            } else if (status.isNewSynchronization()) {
                BranchSynchronization.markStart();
                if (!status.hasTransaction()) {
                    TransactionSynchronizationManager.registerSynchronization(
                            new BranchSynchronization.Supports(global));
                }
            }
        } catch (RuntimeException e) {
            // The caller never receives the status, so resume whatever the manager has suspended for it.
            manager.rollback(status);
            throw e;
        }
    }

    private static void rollBack(FrameworkSupport.InterceptedCall original) throws Throwable {
        boolean isRollbackOnly = FrameworkSupport.reportLocalRollback(BranchSynchronization.ROLLBACK_REASON);
        try {
            original.proceed();
        } catch (NestedRuntimeException e) {
            if (!isRollbackOnly) {
                throw e;
            }
            // The global rollback undoes the work. Spring would replace the application's exception with this one.
            LOG.debug("Could not roll back a Spring transaction in a rollback-only global transaction", e);
        }
    }

    private void logSuspension(String name) {
        if (loggedNames.size() < MAX_LOGGED_NAMES && loggedNames.add(name)) {
            LOG.warn(
                    "Spring's REQUIRES_NEW or NOT_SUPPORTED suspends the global transaction, so this work is kept after"
                            + " an abort: transaction={}",
                    name);
        }
    }

    private static String nameOf(TransactionDefinition definition) {
        String name = definition.getName();
        return name == null ? "an unnamed Spring transaction" : name;
    }
}
