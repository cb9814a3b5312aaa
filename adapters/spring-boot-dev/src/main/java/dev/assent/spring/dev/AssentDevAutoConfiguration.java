package dev.assent.spring.dev;

import dev.assent.spring.AssentAutoConfiguration;
import dev.assent.spring.AssentConnectionDetails;
import dev.assent.spring.ConditionalOnAssent;
import java.net.URL;
import java.nio.file.Path;
import java.util.Objects;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.SpringBootConfiguration;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.boot.context.properties.source.InvalidConfigurationPropertyValueException;
import org.springframework.boot.logging.LogLevel;
import org.springframework.boot.logging.LoggerConfiguration;
import org.springframework.boot.logging.LoggingSystem;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Condition;
import org.springframework.context.annotation.ConditionContext;
import org.springframework.context.annotation.Conditional;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.core.env.Environment;
import org.springframework.core.type.AnnotatedTypeMetadata;
import org.springframework.util.ClassUtils;

/** Connects an application without {@code assent.coordinators} to the embedded coordinator. */
@AutoConfiguration(before = AssentAutoConfiguration.class)
@ConditionalOnAssent
@ConditionalOnMissingBean(AssentConnectionDetails.class)
@Conditional(AssentDevAutoConfiguration.NoCoordinators.class)
@EnableConfigurationProperties(AssentDevProperties.class)
public final class AssentDevAutoConfiguration {
    private static final int RAFT_PORT_OFFSET = 100;
    private static final String RAFT_LOGGER = "org.apache.ratis";

    /** Matches if the property is absent, in every notation for a list. An empty value is a mistake and does not match. */
    static final class NoCoordinators implements Condition {
        @Override
        public boolean matches(ConditionContext context, AnnotatedTypeMetadata metadata) {
            Environment environment = context.getEnvironment();
            return !environment.containsProperty("assent.coordinators")
                    && !environment.containsProperty("assent.coordinators[0]");
        }
    }

    /** The {@code Assent} bean depends on this one, so it disconnects before the coordinator stops. */
    @Bean
    EmbeddedCoordinator assentDevCoordinator(
            AssentDevProperties properties, ListableBeanFactory beans, ObjectProvider<LoggingSystem> logging)
            throws InterruptedException {
        for (String name : beans.getBeanDefinitionNames()) {
            // Do not initialize factory beans: they may need the data source, which needs this bean.
            Class<?> type = beans.getType(name, false);
            if (type != null && AnnotatedElementUtils.hasAnnotation(type, SpringBootConfiguration.class)) {
                refuseIfPackaged(ClassUtils.getUserClass(type));
            }
        }
        logging.ifAvailable(AssentDevAutoConfiguration::silenceRaft);
        int port = properties.port();
        EmbeddedCoordinator coordinator = new EmbeddedCoordinator(
                port,
                Objects.requireNonNullElse(properties.raftPort(), port + RAFT_PORT_OFFSET),
                Objects.requireNonNullElse(
                                properties.directory(),
                                Path.of(System.getProperty("user.home"), ".assent", "dev", Integer.toString(port)))
                        .toAbsolutePath());
        coordinator.start();
        return coordinator;
    }

    /** A deployment that forgot its coordinators must not keep decisions on one node that no operator knows about. */
    private static void refuseIfPackaged(Class<?> application) {
        URL location = application.getResource("/" + application.getName().replace('.', '/') + ".class");
        if (location == null
                || !location.getProtocol().equals("file")
                || location.getPath().matches(".*/(BOOT|WEB)-INF/.*")) {
            throw new InvalidConfigurationPropertyValueException(
                    "assent.coordinators",
                    null,
                    "A packaged application cannot use the development coordinator. Set assent.coordinators to the"
                            + " addresses of a cluster, or start the application from its IDE or build tool.");
        }
    }

    /** Apache Ratis logs about a hundred lines at startup. A level that the user has set is kept. */
    private static void silenceRaft(LoggingSystem logging) {
        try {
            LoggerConfiguration configured = logging.getLoggerConfiguration(RAFT_LOGGER);
            if (configured == null || configured.getConfiguredLevel() == null) {
                logging.setLogLevel(RAFT_LOGGER, LogLevel.WARN);
            }
        } catch (UnsupportedOperationException expected) {
            // The application manages its logging without Spring Boot.
        }
    }
}
