package dev.assent.spring.test;

import dev.assent.testkit.LocalCluster;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.logging.LogLevel;
import org.springframework.boot.logging.LoggerConfiguration;
import org.springframework.boot.logging.LoggingSystem;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.env.MapPropertySource;

/**
 * Starts further Spring Boot applications in the test's JVM, connected to the same cluster. They stop with the test's
 * context. Available as a bean in a test with {@link AutoConfigureAssent}. Thread-safe.
 *
 * <p>All applications read the same class path, including its {@code application.properties}. Pass each one its own name and
 * database, or its own {@code spring.config.name}.
 */
public final class TestServices implements AutoCloseable {
    private final LocalCluster cluster;
    private final List<ConfigurableApplicationContext> started = new CopyOnWriteArrayList<>();

    TestServices(LocalCluster cluster) {
        this.cluster = cluster;
    }

    /**
     * Starts an application. A web server listens on a free port, which {@link #url} returns.
     *
     * @param application the application's main configuration class
     * @param properties {@code name=value} pairs, which override the application's configuration files
     * @return the running context, which the test may close early
     */
    public ConfigurableApplicationContext start(Class<?> application, String... properties) {
        Map<String, String> arguments = new LinkedHashMap<>();
        Stream.concat(Stream.of("server.port=0"), Stream.of(properties))
                .forEach(pair -> arguments.put(pair.split("=", 2)[0], "--" + pair));
        SpringApplication service = new SpringApplication(application);
        service.addInitializers(context -> connect(context, cluster));
        ConfigurableApplicationContext context = service.run(arguments.values().toArray(String[]::new));
        started.add(context);
        return context;
    }

    /**
     * Returns the base URL of a running web application, such as {@code http://127.0.0.1:41234}.
     *
     * @throws IllegalStateException if the application has no web server
     */
    public static String url(ApplicationContext application) {
        return "http://127.0.0.1:" + application.getEnvironment().getRequiredProperty("local.server.port");
    }

    /**
     * Hides the hundreds of lines that Apache Ratis logs when nodes start and stop, unless the user has set a level. Each
     * application that starts resets the levels.
     */
    static void silenceRaft() {
        String logger = "org.apache.ratis";
        LoggingSystem logging = LoggingSystem.get(TestServices.class.getClassLoader());
        try {
            LoggerConfiguration configured = logging.getLoggerConfiguration(logger);
            if (configured == null || configured.getConfiguredLevel() == null) {
                logging.setLogLevel(logger, LogLevel.WARN);
            }
        } catch (UnsupportedOperationException expected) {
            // The application manages its logging without Spring Boot.
        }
    }

    static void connect(ConfigurableApplicationContext context, LocalCluster cluster) {
        silenceRaft();
        Map<String, Object> properties = Map.of("assent.coordinators", cluster.addresses(), "assent.development", true);
        context.getEnvironment().getPropertySources().addFirst(new MapPropertySource("assentTest", properties));
    }

    /** Stops the applications. Spring calls this method when it closes the test's context. */
    @Override
    public void close() {
        started.forEach(ConfigurableApplicationContext::close);
    }
}
