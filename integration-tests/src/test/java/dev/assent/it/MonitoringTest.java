package dev.assent.it;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assumptions.assumeThat;

import com.zaxxer.hikari.HikariDataSource;
import dev.assent.fixtures.Ports;
import dev.assent.sdk.Assent;
import dev.assent.sdk.metrics.AssentMetrics;
import dev.assent.testkit.Await;
import dev.assent.testkit.ChildJvm;
import dev.assent.testkit.ProcessCluster;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import java.io.File;
import java.io.IOException;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Tests the metrics and logs of node processes against the shipped alert rules, dashboard and reference. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class MonitoringTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(90);
    private static final Path RULES = Path.of("../monitoring/alerts.yaml");
    private static final Path DASHBOARD = Path.of("../monitoring/dashboard.json");

    private final HttpClient http = HttpClient.newHttpClient();
    private Path directory = Path.of("");
    private ProcessCluster cluster;

    @BeforeAll
    void start(@TempDir Path temporary) {
        directory = temporary;
        cluster = ProcessCluster.start(directory, 3, 1, List.of("log: {format: json}"), logOptions());
    }

    private static List<String> logOptions() {
        return List.of("-Dlogback.configurationFile=dev/assent/cli/logback.xml");
    }

    @AfterAll
    void stop() {
        cluster.close();
    }

    /** Returns the response's body, or an empty string if the server is not up. */
    private String get(String address, String path) {
        return http.sendAsync(
                        HttpRequest.newBuilder(URI.create("http://" + address + path))
                                .timeout(TIMEOUT)
                                .build(),
                        HttpResponse.BodyHandlers.ofString())
                .thenApply(HttpResponse::body)
                .exceptionally(down -> "")
                .join();
    }

    private List<String> scrapeAll() {
        return IntStream.range(0, 3)
                .mapToObj(node -> get(cluster.httpAddress(node), "/metrics"))
                .flatMap(String::lines)
                .toList();
    }

    /** Returns the sum, over all nodes, of the samples of a metric that have the label. */
    private double sum(String metric, String label) {
        return scrapeAll().stream()
                .filter(line -> line.startsWith(metric + "{") && line.contains(label))
                .mapToDouble(line -> Double.parseDouble(line.substring(line.lastIndexOf(' ') + 1)))
                .sum();
    }

    private static Set<String> find(String regex, String text) {
        return Pattern.compile(regex)
                .matcher(text)
                .results()
                .map(MatchResult::group)
                .collect(Collectors.toCollection(TreeSet::new));
    }

    @Test
    @Order(1)
    void everyMetricOfTheRulesTheDashboardAndTheReferenceIsScraped() throws Exception {
        PrometheusMeterRegistry service = new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
        String scraped;
        try (Ledger ledger = new Ledger(directory, "ledger");
                Assent assent = Assent.builder("orders")
                        .coordinators(cluster.addresses())
                        .beginTimeout(TIMEOUT)
                        .development(true)
                        .resource("ledger-db", ledger.pool())
                        .observer(new AssentMetrics(service))
                        .start()) {
            assent.run(tx -> Ledger.write(assent.dataSource("ledger-db"), "one"));

            for (String phase : List.of("vote", "log", "apply")) {
                Await.that(phase + " is timed", TIMEOUT, () -> sum("assent_node_phase_seconds_count", phase) == 1);
            }
            assertThat(sum("assent_node_transactions_total", "committed")).isEqualTo(1);
            Await.that("all nodes see the instance", TIMEOUT, () -> sum("assent_node_instances", "ledger-db") == 3);
            Await.that("syncs are timed", TIMEOUT, () -> sum("assent_node_log_sync_p99_seconds", "") > 0);
            scraped = String.join("\n", scrapeAll()) + "\n" + service.scrape();
        }

        Set<String> used = find("\\b(assent|jvm|process)_\\w+", Files.readString(RULES) + Files.readString(DASHBOARD));
        assertThat(used).hasSizeGreaterThan(20);
        assertThat(find("(?m)^\\w+", scraped)).containsAll(used);
        // Micrometer adds a maximum to each histogram.
        assertThat(find("(?<=# TYPE )assent_node_\\w+\\b(?<!_max)", scraped))
                .isEqualTo(find(
                        "(?m)(?<=^\\| `)assent_node_\\w+",
                        Files.readString(Path.of("../docs/reference/node-metrics.md"))));
        assertThat(find("(?<=runbook: docs/how-to/alerts.md#)\\w+", Files.readString(RULES)))
                .isEqualTo(find(
                        "(?<=## )\\w+",
                        Files.readString(Path.of("../docs/how-to/alerts.md")).toLowerCase(Locale.ROOT)));
    }

    private static List<JsonNode> log(ChildJvm node) {
        String output = node.output();
        return output.substring(0, output.lastIndexOf('\n') + 1)
                .lines()
                .filter(line -> line.startsWith("{"))
                .map(JsonMapper.shared()::readTree)
                .toList();
    }

    private List<JsonNode> lines(String phrase) {
        return IntStream.range(0, 3)
                .filter(cluster::isRunning)
                .boxed()
                .flatMap(node -> log(cluster.process(node)).stream())
                .filter(line -> line.path("message").asString().startsWith(phrase))
                .toList();
    }

    private boolean isLogged(String phrase, String peer) {
        return lines(phrase).stream()
                .anyMatch(line -> line.path("peer").asString().equals(peer));
    }

    @Test
    @Order(2)
    void leaderCrashLogsTheElectionAndTheOutageInsteadOfRetries() {
        int leader = cluster.awaitLeader(0);
        String id = cluster.id(leader).value();
        int elections = lines("Leader elected").size();

        cluster.kill(leader);
        Await.that("the outage is logged", TIMEOUT, () -> isLogged("Peer is unavailable", id));
        cluster.startNode(leader, logOptions());
        Await.that("the return is logged", TIMEOUT, () -> isLogged("Peer is available again", id));

        Await.that(
                "the election is logged", TIMEOUT, () -> lines("Leader elected").size() > elections);
        assertThat(lines("Leader elected"))
                .extracting(line -> line.get("node") + " " + line.get("term"))
                .doesNotHaveDuplicates();
        // A busy machine makes Ratis warn of pauses and of lost leaderships, which are not retries.
        assertThat(lines(""))
                .filteredOn(line -> line.path("logger").asString().startsWith("org.apache.ratis"))
                .filteredOn(line ->
                        line.path("message").asString().matches("(?s).*(UNAVAILABLE|[Rr]etry|Failed|onError).*"))
                .isEmpty();
    }

    @Test
    @Order(3)
    void promtoolAcceptsTheRulesAndTheirTests() throws Exception {
        require("promtool");
        Path output = directory.resolve("promtool.log");

        int exitCode = run(output, "promtool", "test", "rules", "../monitoring/alerts-test.yaml")
                .waitFor();

        assertThat(exitCode).as(Files.readString(output)).isZero();
        assertThat(find("(?<=alertname: )\\w+", Files.readString(Path.of("../monitoring/alerts-test.yaml"))))
                .isEqualTo(find("(?<=- alert: )\\w+", Files.readString(RULES)));
    }

    /** Prepares a branch and crashes before it commits. */
    static final class DyingService {
        public static void main(String[] arguments) throws Exception {
            HikariDataSource pool = new Ledger(Path.of(arguments[0]), "dying").pool();
            Assent assent = Assent.builder("payments")
                    .coordinators(arguments[1])
                    .beginTimeout(TIMEOUT)
                    .development(true)
                    .resource("payments-db", pool)
                    .start();
            assent.run(tx -> Ledger.write(assent.dataSource("payments-db"), "one"));
        }

        private DyingService() {}
    }

    @Test
    @Order(4)
    @Tag("full")
    void stuckBranchAndLeaderOutageFireTheirAlertsInPrometheus() throws Exception {
        require("prometheus");
        String address = "127.0.0.1:" + Ports.free(1).get(0);
        Process prometheus = startPrometheus(address);
        try {
            Await.that("Prometheus sees a leader", TIMEOUT, () -> hasResult(address, "assent_node_is_leader == 1"));
            assertThat(isFiring(address, "alertname='AssentBranchUnacknowledged'"))
                    .isFalse();
            for (JsonNode query : JsonMapper.shared().readTree(DASHBOARD).findValues("expr")) {
                String expression = query.asString().replace("$job", "assent").replace("$__rate_interval", "1m");
                assertThat(query(address, expression).path("status").asString())
                        .as(expression)
                        .isEqualTo("success");
            }

            try (ChildJvm service = ChildJvm.start(
                    "payments",
                    directory.resolve("payments.log"),
                    List.of("-Dassent.fault=commit.before-database:halt"),
                    DyingService.class.getName(),
                    List.of(directory.toString(), cluster.addresses()))) {
                service.awaitExit(TIMEOUT);
            }
            Await.that(
                    "the branch's alert fires",
                    TIMEOUT,
                    () -> isFiring(address, "alertname='AssentBranchUnacknowledged',resource='payments-db'"));

            Await.that("the shard has a leader", TIMEOUT, () -> !isFiring(address, "alertname='AssentNoLeader'"));
            cluster.kill(0);
            cluster.kill(1);
            Await.that("the leader's alert fires", TIMEOUT, () -> isFiring(address, "alertname='AssentNoLeader'"));
        } finally {
            prometheus.destroyForcibly().waitFor();
        }
    }

    /** Starts Prometheus with the shipped rules, but with shorter waits. The tests for promtool check the real ones. */
    private Process startPrometheus(String address) throws IOException {
        Files.writeString(
                directory.resolve("alerts.yaml"),
                Files.readString(RULES).replace("for: 30s", "for: 2s").replace("seconds) > 60", "seconds) > 3"));
        Path config = Files.writeString(directory.resolve("prometheus.yaml"), """
            global: {scrape_interval: 1s, evaluation_interval: 1s}
            rule_files: [alerts.yaml]
            scrape_configs: [{job_name: assent, static_configs: [{targets: ["%s", "%s", "%s"]}]}]
            """.formatted(
                        cluster.httpAddress(0), cluster.httpAddress(1), cluster.httpAddress(2)));
        return run(
                directory.resolve("prometheus.log"),
                "prometheus",
                "--config.file=" + config,
                "--storage.tsdb.path=" + directory.resolve("prometheus"),
                "--web.listen-address=" + address);
    }

    private JsonNode query(String address, String expression) {
        String body = get(address, "/api/v1/query?query=" + URLEncoder.encode(expression, StandardCharsets.UTF_8));
        return JsonMapper.shared().readTree(body.startsWith("{") ? body : "{}");
    }

    private boolean hasResult(String address, String expression) {
        return !query(address, expression).at("/data/result").isEmpty();
    }

    private boolean isFiring(String address, String labels) {
        return hasResult(address, "ALERTS{alertstate='firing'," + labels + "}");
    }

    private static Process run(Path output, String... command) throws IOException {
        return new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(output.toFile())
                .start();
    }

    /** Skips the test if the program is missing, unless the environment requires it. */
    private static void require(String program) {
        boolean isInstalled = Stream.of(System.getenv("PATH").split(File.pathSeparator, -1))
                .anyMatch(entry -> Files.isExecutable(Path.of(entry, program)));
        assumeThat(isInstalled || System.getenv("ASSENT_REQUIRE_PROMETHEUS") != null)
                .as(program + " is on the PATH (Debian's package prometheus has it)")
                .isTrue();
    }
}
