package dev.assent.spring;

import dev.assent.sdk.Assent;
import dev.assent.sdk.spi.TransactionObserver;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BooleanSupplier;
import java.util.regex.Pattern;
import javax.sql.DataSource;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.core.PriorityOrdered;
import org.springframework.jdbc.datasource.DelegatingDataSource;
import org.springframework.jdbc.datasource.lookup.AbstractRoutingDataSource;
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
    private static final Pattern ROUTER = Pattern.compile("Routing|Sharding|Dynamic");

    private final ConfigurableListableBeanFactory beans;
    private final List<ResourceDataSource> pools = new CopyOnWriteArrayList<>();
    private final Set<String> seenKeys = ConcurrentHashMap.newKeySet();
    private final Set<String> unrecovered = ConcurrentHashMap.newKeySet();
    private final Set<DataSource> disabled = ConcurrentHashMap.newKeySet();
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
        return bean instanceof DataSource source ? enlist(name, source) : bean;
    }

    /** Returns a data source in which every pool behind {@code source} is a resource. */
    private DataSource enlist(String key, DataSource source) {
        seenKeys.add(key);
        if (!factory().properties().resource(key).enabled()) {
            // Remembered, so that a proxy around the disabled pool does not enlist it under another key.
            disabled.add(source);
            return source;
        }
        if (disabled.contains(source) || (HAS_SPRING_JDBC && SpringProxies.enlistTargets(this, key, source)) || isEnlisted(source)) {
            return source;
        }
        if (ROUTER.matcher(source.getClass().getSimpleName()).find()) {
            throw unknownRouter(key, source);
        }
        // A router may list one pool under several keys.
        return pools.stream()
                .filter(known -> known.pool() == source)
                .findFirst()
                .orElseGet(() -> register(key, source));
    }

    private static boolean isEnlisted(DataSource source) {
        try {
            return source.isWrapperFor(ResourceDataSource.class);
        } catch (SQLException e) {
            return false;
        }
    }

    private ResourceDataSource register(String key, DataSource pool) {
        if (isStarted) {
            throw refused(key, "was created after Assent had started, so its writes would commit alone. Make it a singleton");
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
        LOG.warn("Starting with in-doubt branches, which keep their locks until they complete: resource={}", pool.resource());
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
                                + " @Bean, and inject it lazily into bean post-processors");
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
        return beans.getBeanNamesForType(DataSource.class, false, true);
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
        /** Replaces the targets of a routing or delegating data source. Returns false for any other data source. */
        static boolean enlistTargets(DataSourcePostProcessor processor, String key, DataSource source) {
            if (source instanceof DelegatingDataSource proxy && proxy.getTargetDataSource() != null) {
                proxy.setTargetDataSource(processor.enlist(key, proxy.getTargetDataSource()));
                return true;
            }
            if (!(source instanceof AbstractRoutingDataSource router)) {
                return false;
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
            return true;
        }
    }
}
