package dev.assent.spring;

import dev.assent.sdk.Assent;
import dev.assent.sdk.AssentBuilder;
import dev.assent.sdk.CommitProtocol;
import dev.assent.sdk.ConfigurationException;
import dev.assent.sdk.spi.TransactionObserver;
import java.nio.charset.StandardCharsets;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.boot.SpringBootConfiguration;
import org.springframework.boot.ssl.SslBundles;
import org.springframework.core.env.Environment;
import org.springframework.util.ClassUtils;
import org.springframework.util.DigestUtils;

/** Creates builders from the properties, the connection details and the customizers. Thread-safe. */
final class AssentFactory {
    static final int MAX_RESOURCE_NAME = 20;
    private static final int MAX_SERVICE_NAME = 40;
    private static final int HASH_LENGTH = 6;
    private static final Logger LOG = LoggerFactory.getLogger(AssentFactory.class);

    private final ListableBeanFactory beans;
    private final AssentProperties properties;
    private final AssentConnectionDetails cluster;
    private final String service;

    AssentFactory(
            ListableBeanFactory beans,
            Environment environment,
            AssentProperties properties,
            AssentConnectionDetails cluster) {
        this.beans = beans;
        this.properties = properties;
        this.cluster = cluster;
        this.service = Optional.ofNullable(properties.service())
                .orElseGet(() -> normalize(applicationName(beans, environment), MAX_SERVICE_NAME));
    }

    private static String applicationName(ListableBeanFactory beans, Environment environment) {
        String name = environment.getProperty("spring.application.name");
        if (name != null) {
            return name;
        }
        // A constant default would give the databases of different services the same resource name.
        for (String bean : beans.getBeanNamesForAnnotation(SpringBootConfiguration.class)) {
            Class<?> type = beans.getType(bean, false);
            if (type != null) {
                Class<?> main = ClassUtils.getUserClass(type);
                LOG.warn(
                        "Naming the service after its main class. Set spring.application.name: class={}",
                        main.getName());
                return main.getSimpleName().replace("Application", "") + "-" + hash(main.getName());
            }
        }
        throw invalid(List.of("The service has no name. Set spring.application.name or assent.service."));
    }

    /** Returns a valid name. Resource names are stored with prepared branches, so this mapping must never change. */
    static String normalize(String text, int maxLength) {
        String name =
                text.toLowerCase(Locale.ROOT).replaceAll("[^a-z0-9]+", "-").replaceAll("^-|-$", "");
        return name.length() <= maxLength
                ? name
                : name.substring(0, maxLength - HASH_LENGTH - 1).replaceAll("-$", "") + "-" + hash(name);
    }

    private static String hash(String text) {
        return DigestUtils.md5DigestAsHex(text.getBytes(StandardCharsets.UTF_8)).substring(0, HASH_LENGTH);
    }

    static ConfigurationException invalid(List<String> problems) {
        return new ConfigurationException("Assent cannot start:", problems);
    }

    String service() {
        return service;
    }

    String coordinators() {
        return cluster.coordinators();
    }

    AssentProperties properties() {
        return properties;
    }

    boolean isDevelopment(Collection<ResourceDataSource> pools) {
        return Optional.ofNullable(properties.development())
                .orElseGet(() -> cluster.development()
                        || (!pools.isEmpty() && pools.stream().allMatch(ResourceDataSource::isInMemoryH2)));
    }

    AssentBuilder builder(Collection<ResourceDataSource> pools, TransactionObserver observer) {
        AssentBuilder builder = Assent.builder(service)
                .coordinators(cluster.coordinators())
                .development(isDevelopment(pools))
                .beginTimeout(properties.beginTimeout())
                .outcomeTimeout(properties.outcomeTimeout())
                .admissionTimeout(properties.admissionTimeout())
                .closeTimeout(properties.closeTimeout())
                .observer(observer);
        Optional.ofNullable(properties.instanceName()).ifPresent(builder::instanceName);
        AssentProperties.ThreePhase peer = properties.threePhase();
        if (peer.address() != null
                || peer.advertisedAddress() != null
                || properties.transaction().protocol() == CommitProtocol.THREE_PHASE) {
            builder.threePhaseCommit(
                    Objects.requireNonNullElse(peer.address(), ":0"),
                    Objects.requireNonNullElse(peer.advertisedAddress(), ""));
        }
        Optional.ofNullable(properties.ssl().bundle())
                .map(name -> new SslBundleKeys(beans.getBean(SslBundles.class), name))
                .ifPresent(keys -> builder.tls(keys::own, keys::authorities));
        pools.forEach(pool -> add(builder, pool));
        beans.getBeanProvider(AssentBuilderCustomizer.class)
                .orderedStream()
                .forEach(customizer -> customizer.customize(builder));
        return builder;
    }

    private void add(AssentBuilder builder, ResourceDataSource pool) {
        AssentProperties.Resource settings = properties.resource(pool.key());
        builder.resource(pool.resource(), pool.pool());
        settings.allowStatements().forEach(sql -> builder.allowStatements(pool.resource(), sql));
        if (settings.requireTransaction()) {
            builder.requireTransaction(pool.resource());
        }
        if (properties.secondInstance() == AssentProperties.SecondInstance.ALLOW) {
            builder.allowSecondInstance(pool.resource());
        }
    }
}
