package dev.assent.spring.startup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.zaxxer.hikari.HikariDataSource;
import dev.assent.sdk.Assent;
import dev.assent.sdk.ConfigurationException;
import dev.assent.sdk.GlobalTransaction;
import dev.assent.sdk.GlobalTransactional;
import dev.assent.spring.StartupSummary;
import dev.assent.spring.TestServers;
import dev.assent.spring.TestServers.Database;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import javax.sql.DataSource;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.diagnostics.FailureAnalysis;
import org.springframework.context.ApplicationContext;
import org.springframework.context.support.GenericApplicationContext;
import org.springframework.dao.DataAccessException;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DelegatingDataSource;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.jdbc.datasource.LazyConnectionDataSourceProxy;
import org.springframework.jdbc.datasource.lookup.AbstractRoutingDataSource;

class DataSourcesTest {
    private final List<HikariDataSource> pools = new ArrayList<>();
    private final AtomicReference<String> route = new AtomicReference<>("east");

    class Router extends AbstractRoutingDataSource {
        @Override
        protected Object determineCurrentLookupKey() {
            return String.valueOf(route.get());
        }
    }

    static class PoolUser {
        PoolUser(HikariDataSource unused) {}
    }

    @AfterEach
    void closePools() {
        pools.forEach(HikariDataSource::close);
    }

    private DataSource pool(Database database) {
        HikariDataSource pool = new HikariDataSource();
        pool.setJdbcUrl(database.url());
        pool.setUsername(database.user());
        pool.setPassword(database.password());
        pool.setMaximumPoolSize(3);
        pools.add(pool);
        return pool;
    }

    private static SpringApplicationBuilder with(Map<String, Supplier<DataSource>> sources) {
        return Applications.named("pools")
                .initializers((GenericApplicationContext context) ->
                        sources.forEach((name, source) -> context.registerBean(name, DataSource.class, source)));
    }

    @Test
    void everyPoolBehindRoutersAndLazyProxiesTakesPartUnlessItIsDisabled() {
        Database plain = TestServers.newDatabase(Applications.ITEMS);
        Database east = TestServers.newDatabase(Applications.ITEMS);
        Database west = TestServers.newDatabase(Applications.ITEMS);
        Database audit = TestServers.newDatabase(Applications.ITEMS);
        Router router = new Router();
        router.setTargetDataSources(Map.of("east", pool(east), "west", pool(west)));
        router.afterPropertiesSet();
        try (var context = with(Map.of(
                        "plain", () -> pool(plain),
                        "auditLog", () -> pool(audit),
                        "shards", () -> new LazyConnectionDataSourceProxy(router)))
                .properties(
                        "assent.resources.shards-east.name=east",
                        "assent.resources.shards-west.name=west",
                        "assent.resources.auditLog.enabled=false")
                .run()) {
            for (String id : List.of("aborted", "committed")) {
                try (GlobalTransaction tx = context.getBean(Assent.class).begin()) {
                    for (String target : List.of("plain", "auditLog", "east", "west")) {
                        route.set(target);
                        new JdbcTemplate(context.getBean(
                                        context.containsBean(target) ? target : "shards", DataSource.class))
                                .update("INSERT INTO item VALUES (?)", id);
                    }
                    if (id.equals("committed")) {
                        tx.commit();
                    }
                }
            }
            assertLateTargetIsRefused(context, router, audit);
            assertThat(context.getBean(StartupSummary.class).items().get("resources"))
                    .containsExactly("east (shards-east)", "pools (plain)", "west (shards-west)");
        }
        assertThat(List.of(plain, east, west))
                .allSatisfy(each -> assertThat(ids(each)).containsExactly("committed"));
        assertThat(ids(audit)).containsExactly("aborted", "committed");
    }

    @Test
    void onePropertyCommitsTwoDatabasesInThreePhases() {
        Database east = TestServers.newDatabase(Applications.ITEMS);
        Database west = TestServers.newDatabase(Applications.ITEMS);
        try (var context = with(Map.of("east", () -> pool(east), "west", () -> pool(west)))
                .sources(Writer.class)
                .properties("assent.resources.east.name=east-3pc", "assent.resources.west.name=west-3pc")
                .properties("assent.transaction.protocol=three-phase")
                .run()) {
            // Acceptor rows are deleted when their transaction ends, so record that they existed.
            east.jdbc().execute("""
                CREATE FUNCTION note() RETURNS trigger LANGUAGE plpgsql AS
                    'BEGIN INSERT INTO item VALUES (''joined''); RETURN NEW; END';
                CREATE TRIGGER noted AFTER INSERT ON assent_acceptor FOR EACH ROW EXECUTE FUNCTION note()\
                """);
            context.getBean(Writer.class)
                    .insertInto(context.getBean("east", DataSource.class), context.getBean("west", DataSource.class));
        }
        assertThat(ids(east)).containsExactly("joined", "row");
        assertThat(ids(west)).containsExactly("row");
    }

    static class Writer {
        @GlobalTransactional
        public void insertInto(DataSource... databases) {
            for (DataSource database : databases) {
                new JdbcTemplate(database).update("INSERT INTO item VALUES ('row')");
            }
        }
    }

    private void assertLateTargetIsRefused(ApplicationContext context, Router router, Database late) {
        router.setTargetDataSources(Map.of("late", pool(late)));
        router.initialize();
        route.set("late");
        JdbcTemplate jdbc = new JdbcTemplate(context.getBean("shards", DataSource.class));
        try (GlobalTransaction tx = context.getBean(Assent.class).begin()) {
            assertThatThrownBy(() -> jdbc.update("INSERT INTO item VALUES ('late')"))
                    .isInstanceOf(DataAccessException.class);
            assertThat(tx.rollbackOnlyReason()).isPresent();
        }
        assertThat(jdbc.queryForList("SELECT id FROM item")).isNotEmpty();
    }

    /** A router of another library, whose name does not say what it is. */
    static class Tenants extends DriverManagerDataSource {
        private final Map<String, DataSource> byTenant = new HashMap<>();

        @Override
        public Connection getConnection() throws SQLException {
            return Objects.requireNonNull(byTenant.get("first")).getConnection();
        }
    }

    @Test
    void routerIsRecognizedByThePoolsThatItHolds() {
        Tenants tenants = new Tenants();
        tenants.byTenant.put("first", pool(TestServers.newDatabase()));
        assertRefused(with(Map.of("tenants", () -> tenants)), "assent.resources.tenants.enabled");
    }

    @Test
    void proxyThatSelectsItsOwnTargetIsRefused() {
        DataSource hidden = pool(TestServers.newDatabase());
        DataSource proxy = new DelegatingDataSource() {
            @Override
            public DataSource getTargetDataSource() {
                return hidden;
            }
        };
        assertRefused(with(Map.of("tenants", () -> proxy)), "assent.resources.tenants.enabled");
    }

    @Test
    void templateOnAPoolThatIsNoBeanIsRefused() {
        JdbcTemplate jdbc = new JdbcTemplate(pool(TestServers.newDatabase()));
        assertRefused(
                Applications.named("inline")
                        .initializers((GenericApplicationContext context) -> context.registerBean(
                                "reports", JdbcTemplate.class, () -> jdbc, bean -> bean.setLazyInit(false))),
                "assent.resources.reports.enabled");
    }

    @Test
    void poolOfAParentContextIsRefused() {
        try (var parent = new GenericApplicationContext()) {
            parent.registerBean("inherited", DataSource.class, () -> pool(TestServers.newDatabase()));
            parent.refresh();
            assertRefused(Applications.named("child").parent(parent), "assent.resources.inherited.enabled");
        }
    }

    private static List<String> ids(Database database) {
        return database.jdbc().queryForList("SELECT id FROM item ORDER BY id", String.class);
    }

    @Test
    void twoPoolsWithoutNamesAreRefused() {
        Database database = TestServers.newDatabase();
        assertRefused(with(Map.of("one", () -> pool(database), "two", () -> pool(database))), "assent.resources.");
    }

    @Test
    void settingsOfAnUnknownPoolAreRefused() {
        assertRefused(Applications.named("typo").properties("assent.resources.typo.name=orders"), "[typo]");
    }

    @Test
    void routerWithHiddenTargetsIsRefused() {
        DataSource hidden = pool(TestServers.newDatabase());
        Router router = new Router() {
            @Override
            protected DataSource determineTargetDataSource() {
                return hidden;
            }
        };
        router.setTargetDataSources(Map.of());
        assertRefused(with(Map.of("tenants", () -> router)), "assent.resources.tenants.enabled");
    }

    @Test
    void poolThatSkippedPostProcessingIsRefused() {
        DataSource early = pool(TestServers.newDatabase());
        assertRefused(
                Applications.named("early")
                        .initializers(context -> context.getBeanFactory().registerSingleton("early", early)),
                "assent.resources.early.enabled");
    }

    @Test
    void injectionOfThePoolItselfIsExplained() {
        FailureAnalysis report = Applications.failureOf(
                Applications.named("hikari", PoolUser.class).properties("spring.main.lazy-initialization=false"));
        assertThat(report.getAction()).contains("javax.sql.DataSource");
    }

    private static void assertRefused(SpringApplicationBuilder application, String setting) {
        FailureAnalysis report = Applications.failureOf(application);
        assertThat(report.getCause()).isInstanceOf(ConfigurationException.class);
        assertThat(report.getDescription()).contains(setting);
    }
}
