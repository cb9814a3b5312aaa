package dev.assent.spring;

import dev.assent.sdk.Assent;
import dev.assent.sdk.GlobalTransaction;
import dev.assent.sdk.spi.FrameworkSupport;
import dev.assent.sdk.spi.TransactionObserver;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.sql.SQLException;
import java.sql.SQLNonTransientException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BooleanSupplier;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.aopalliance.intercept.MethodInterceptor;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.aop.framework.ProxyFactory;
import org.springframework.beans.factory.BeanFactoryUtils;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.core.PriorityOrdered;
import org.springframework.core.ResolvableType;
import org.springframework.jdbc.datasource.DataSourceTransactionManager;
import org.springframework.jdbc.datasource.DelegatingDataSource;
import org.springframework.jdbc.datasource.lookup.AbstractRoutingDataSource;
import org.springframework.jdbc.support.JdbcAccessor;
import org.springframework.orm.jpa.AbstractEntityManagerFactoryBean;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;

/**
 * Turns each connection pool into a resource, and starts Assent on them.
 *
 * <p>The order of the startup matters. Flyway refuses a new database that already has the SDK's table, so Assent must
 * start after the migrations. But a migration waits for the locks of in-doubt branches, which only a running instance
 * can complete. Each pool is therefore recovered by a temporary instance before any bean can use it. That step does
 * nothing if no branch is in doubt.
 *
 * <p><b>Invariant.</b> Once Assent has started, every data source bean enlists its connections, or is disabled in the
 * properties.
 */
final class DataSourcePostProcessor implements BeanPostProcessor, PriorityOrdered {
    private static final Logger LOG = LoggerFactory.getLogger(DataSourcePostProcessor.class);
    private static final boolean HAS_SPRING_JDBC = ClassUtils.isPresent(
            "org.springframework.jdbc.datasource.DelegatingDataSource", DataSourcePostProcessor.class.getClassLoader());

    private static final boolean HAS_SPRING_ORM = ClassUtils.isPresent(
            "org.springframework.orm.jpa.AbstractEntityManagerFactoryBean",
            DataSourcePostProcessor.class.getClassLoader());
    private static final Pattern ROUTER = Pattern.compile("Routing|Sharding|Dynamic");

    private final ConfigurableListableBeanFactory beans;
    private final List<ResourceDataSource> pools = new CopyOnWriteArrayList<>();
    private final Set<String> seenKeys = ConcurrentHashMap.newKeySet();
    private final Set<String> unrecovered = ConcurrentHashMap.newKeySet();
    private final Set<DataSource> disabled = ConcurrentHashMap.newKeySet();

    /** The data sources that {@link #enlist} has returned. */
    private final Set<DataSource> handled =
            Collections.synchronizedSet(Collections.newSetFromMap(new IdentityHashMap<>()));

    private volatile boolean isStarted;

    DataSourcePostProcessor(ConfigurableListableBeanFactory beans) {
        this.beans = beans;
    }

    /** Runs before the post-processors that decorate data sources, so that their wrappers stay outside. */
    @Override
    public int getOrder() {
        return LOWEST_PRECEDENCE;
    }

    @Override
    public Object postProcessAfterInitialization(Object bean, String name) {
        if (bean instanceof DataSource source) {
            return enlist(name, source);
        }
        DataSource used = HAS_SPRING_JDBC ? SpringProxies.dataSourceOf(bean) : null;
        if (used != null && !factory().properties().resource(name).enabled()) {
            seenKeys.add(name);
        } else if (used != null && !isKnown(used)) {
            throw refused(
                    name,
                    "is not a bean, but was created for the bean of that name, whose writes would commit"
                            + " alone. Declare the pool with @Bean, and inject it");
        }
        return bean;
    }

    /** Returns whether the data source is a bean or wraps one, so that it is either enlisted or disabled. */
    private boolean isKnown(DataSource source) {
        return handled.contains(source)
                || isEnlisted(source)
                || SpringProxies.targetOf(source).filter(this::isKnown).isPresent()
                || Arrays.stream(BeanFactoryUtils.beanNamesForTypeIncludingAncestors(
                                beans, DataSource.class, false, false))
                        .anyMatch(name -> !beans.isCurrentlyInCreation(name) && beans.getBean(name) == source);
    }

    /** Returns a data source in which every pool behind {@code source} is a resource. */
    private DataSource enlist(String key, DataSource source) {
        DataSource replacement = replace(key, source);
        handled.add(replacement);
        return replacement;
    }

    private DataSource replace(String key, DataSource source) {
        seenKeys.add(key);
        if (!factory().properties().resource(key).enabled()) {
            // Remembered, so that a proxy around the disabled pool does not enlist it under another key.
            disabled.add(source);
            return source;
        }
        if (disabled.contains(source) || handled.contains(source)) {
            return source;
        }
        DataSource proxy = HAS_SPRING_JDBC ? SpringProxies.enlistTargets(this, key, source) : null;
        if (proxy != null) {
            return proxy;
        }
        // Test this first, because a router may answer isWrapperFor for its current target only.
        if (isRouter(source)) {
            throw unknownRouter(key, source);
        }
        if (isEnlisted(source)) {
            return source;
        }
        // A router may list one pool under several keys.
        return pools.stream()
                .filter(known -> known.pool() == source)
                .findFirst()
                .orElseGet(() -> register(key, source));
    }

    /** Returns whether the data source is named like a router, or has a field that can hold several data sources. */
    private static boolean isRouter(DataSource source) {
        List<Field> holders = new ArrayList<>();
        ReflectionUtils.doWithFields(source.getClass(), holders::add, field -> {
            ResolvableType type = ResolvableType.forField(field);
            return !Modifier.isStatic(field.getModifiers())
                    && Stream.of(type.asMap().getGeneric(1), type.asCollection().getGeneric(0), type.getComponentType())
                            .anyMatch(element -> DataSource.class.isAssignableFrom(element.toClass()));
        });
        return !holders.isEmpty()
                || ROUTER.matcher(source.getClass().getSimpleName()).find();
    }

    private static boolean isEnlisted(DataSource source) {
        try {
            return source.isWrapperFor(ResourceDataSource.class);
        } catch (SQLException | IllegalStateException e) {
            // A router throws if it has no current target.
            return false;
        }
    }

    private ResourceDataSource register(String key, DataSource pool) {
        if (isStarted) {
            throw refused(
                    key, "was created after Assent had started, so its writes would commit alone. Make it a singleton");
        }
        AssentFactory factory = factory();
        String name = Optional.ofNullable(factory.properties().resource(key).name())
                .orElseGet(() -> AssentFactory.normalize(factory.service(), AssentFactory.MAX_RESOURCE_NAME));
        for (ResourceDataSource other : pools) {
            if (other.resource().equals(name)) {
                throw refused(
                        key,
                        "and data source '" + other.key() + "' both have the resource name '" + name
                                + "'. Set assent.resources." + key + ".name");
            }
        }
        ResourceDataSource resource = new ResourceDataSource(key, name, pool);
        pools.add(resource);
        recover(factory, resource);
        return resource;
    }

    private void recover(AssentFactory factory, ResourceDataSource pool) {
        Duration timeout = factory.properties().recovery().timeout();
        if (factory.builder(List.of(pool), TransactionObserver.NONE).recover(pool.resource(), timeout)) {
            return;
        }
        if (pool.isH2()) {
            throw new RecoveryTimeoutException(
                    List.of(pool.resource()), timeout, "H2 would discard their work in a schema change");
        }
        LOG.warn(
                "Starting with in-doubt branches, which keep their locks until they complete: resource={}",
                pool.resource());
        unrecovered.add(pool.resource());
    }

    /**
     * Recovers every pool, also if the migration has its own URL. Refuses a pending migration that would wait
     * indefinitely for the locks of in-doubt branches.
     */
    void beforeMigration(BooleanSupplier isPending) {
        for (String name : dataSourceNames()) {
            if (!beans.isCurrentlyInCreation(name)) {
                beans.getBean(name);
            }
        }
        if (!unrecovered.isEmpty() && isPending.getAsBoolean()) {
            throw new RecoveryTimeoutException(
                    new TreeSet<>(unrecovered),
                    factory().properties().recovery().timeout(),
                    "a pending migration would wait for their locks");
        }
    }

    /** Creates the remaining pools, starts Assent on all of them, and makes them enlist their connections. */
    Assent start(String beanName, TransactionObserver observer, StartupSummary summary) {
        AssentFactory factory = factory();
        for (String name : dataSourceNames()) {
            Object source = beans.getBean(name);
            if (!seenKeys.contains(name)
                    && factory.properties().resource(name).enabled()
                    && !isEnlisted((DataSource) source)) {
                throw refused(
                        name,
                        "was created before Assent could wrap it, so its writes would commit alone. Declare it with"
                                + " @Bean in this application context, and inject it lazily into bean post-processors");
            }
            // Assent must close before the pools.
            beans.registerDependentBean(name, beanName);
        }
        // Assent must also close before its connection details, which may own an embedded coordinator.
        beans.registerDependentBean("assentFactory", beanName);
        Set<String> unknown = new TreeSet<>(factory.properties().resources().keySet());
        unknown.removeAll(seenKeys);
        unknown.removeIf(key -> !factory.properties().resource(key).enabled());
        if (!unknown.isEmpty()) {
            throw AssentFactory.invalid(List.of("assent.resources has settings for the unknown data sources " + unknown
                    + ". Use one of " + new TreeSet<>(seenKeys) + "."));
        }
        isStarted = true;
        Assent assent = factory.builder(pools, observer).start();
        for (ResourceDataSource pool : pools) {
            pool.activate(assent.dataSource(pool.resource()));
            summary.add("resources", pool.resource() + " (" + pool.key() + ")");
        }
        summary.add("service", factory.service() + (factory.isDevelopment(pools) ? " (development mode)" : ""));
        summary.add("coordinators", factory.coordinators());
        return assent;
    }

    private String[] dataSourceNames() {
        return BeanFactoryUtils.beanNamesForTypeIncludingAncestors(beans, DataSource.class, false, true);
    }

    private AssentFactory factory() {
        return beans.getBean(AssentFactory.class);
    }

    private static RuntimeException unknownRouter(String key, DataSource source) {
        return refused(
                key,
                "(" + source.getClass().getName() + ") selects among pools that Assent cannot find, and one resource"
                        + " must be one database. Declare the pools as beans and disable the router");
    }

    private static RuntimeException refused(String key, String problem) {
        return AssentFactory.invalid(List.of("Data source '" + key + "' " + problem + ". To keep it out of global"
                + " transactions, set assent.resources." + key + ".enabled=false."));
    }

    /** Isolates the classes of spring-jdbc, which is optional. */
    private static final class SpringProxies {
        static Optional<DataSource> targetOf(DataSource source) {
            return Optional.ofNullable(
                    source instanceof DelegatingDataSource proxy ? proxy.getTargetDataSource() : null);
        }

        /** Returns the data source of a template, transaction manager or JPA factory, or null. */
        static @Nullable DataSource dataSourceOf(Object bean) {
            if (bean instanceof JdbcAccessor template) {
                return template.getDataSource();
            } else if (bean instanceof DataSourceTransactionManager manager) {
                return manager.getDataSource();
            }
            return HAS_SPRING_ORM && bean instanceof AbstractEntityManagerFactoryBean jpa ? jpa.getDataSource() : null;
        }

        /** Replaces the targets of a routing or delegating data source. Returns null for any other data source. */
        static @Nullable DataSource enlistTargets(DataSourcePostProcessor processor, String key, DataSource source) {
            if (source instanceof DelegatingDataSource proxy) {
                Method selector = ReflectionUtils.findMethod(proxy.getClass(), "getTargetDataSource");
                DataSource target = selector != null && selector.getDeclaringClass() == DelegatingDataSource.class
                        ? proxy.getTargetDataSource()
                        : null;
                if (target == null) {
                    throw unknownRouter(key, source);
                }
                proxy.setTargetDataSource(processor.enlist(key, target));
                return proxy;
            }
            if (!(source instanceof AbstractRoutingDataSource router)) {
                return null;
            }
            var selector = ReflectionUtils.findMethod(router.getClass(), "determineTargetDataSource");
            if (selector == null || selector.getDeclaringClass() != AbstractRoutingDataSource.class) {
                throw unknownRouter(key, source);
            }
            Map<Object, Object> targets = new HashMap<>();
            router.getResolvedDataSources()
                    .forEach((lookup, target) -> targets.put(lookup, processor.enlist(key + "-" + lookup, target)));
            router.setTargetDataSources(targets);
            DataSource fallback = router.getResolvedDefaultDataSource();
            if (fallback != null) {
                router.setDefaultTargetDataSource(processor.enlist(key + "-default", fallback));
            }
            router.initialize();
            return guard(processor, key, router, selector);
        }

        /** Returns a proxy that refuses, in a transaction, the targets that the application sets after the startup. */
        private static DataSource guard(
                DataSourcePostProcessor processor, String key, AbstractRoutingDataSource router, Method selector) {
            ReflectionUtils.makeAccessible(selector);
            ProxyFactory proxy = new ProxyFactory(router);
            proxy.setProxyTargetClass(!Modifier.isFinal(router.getClass().getModifiers()));
            proxy.addAdvice((MethodInterceptor) call -> {
                if (call.getMethod().getName().equals("getConnection")
                        && (SpringTransactions.global().isPresent() || FrameworkSupport.isInTccMethod())
                        && ReflectionUtils.invokeMethod(selector, router) instanceof DataSource target
                        && !processor.isKnown(target)) {
                    String problem = "router '" + key + "' selected a pool that was set after the startup";
                    GlobalTransaction.current().ifPresent(transaction -> transaction.setRollbackOnly(problem));
                    throw new SQLNonTransientException("Cannot get a connection in a global transaction: " + problem
                            + ", so its writes would commit alone. Give the router all its pools at startup.");
                }
                return call.proceed();
            });
            return (DataSource) proxy.getProxy(router.getClass().getClassLoader());
        }
    }
}
