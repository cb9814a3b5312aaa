package dev.assent.it;

import static org.assertj.core.api.Assumptions.assumeThat;

import dev.assent.cli.Json;
import dev.assent.fixtures.Ports;
import dev.assent.testkit.Await;
import java.io.File;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Drives headless Chromium through the W3C WebDriver protocol. */
final class Browser implements AutoCloseable {
    static final String ENTER = "\uE007";

    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    private final HttpClient http = HttpClient.newHttpClient();
    private final Process driver;
    private String base;

    /** Starts the browser. Skips the test if there is none, unless the environment requires it. */
    Browser(Path directory) throws IOException {
        boolean isInstalled = Stream.of(System.getenv("PATH").split(File.pathSeparator, -1))
                .anyMatch(entry -> Files.isExecutable(Path.of(entry, "chromedriver")));
        assumeThat(isInstalled || System.getenv("ASSENT_REQUIRE_CHROMIUM") != null)
                .as("chromedriver is on the PATH (Debian's package chromium-driver has it)")
                .isTrue();
        int port = Ports.free(1).get(0);
        base = "http://127.0.0.1:" + port;
        driver = new ProcessBuilder("chromedriver", "--port=" + port)
                .redirectErrorStream(true)
                .redirectOutput(directory.resolve("chromedriver.log").toFile())
                .start();
        List<String> flags = new ArrayList<>(List.of(
                "--headless",
                "--disable-gpu",
                "--disable-quic",
                "--disable-background-networking",
                "--disable-component-update",
                "--host-resolver-rules=MAP evil.test 127.0.0.1",
                "--window-size=1280,900",
                "--user-data-dir=" + directory.resolve("profile")));
        if (System.getProperty("user.name").equals("root")) {
            flags.add("--no-sandbox");
        }
        Map<String, Object> capabilities =
                Map.of("capabilities", Map.of("alwaysMatch", Map.of("goog:chromeOptions", Map.of("args", flags))));
        try {
            base += "/session/"
                    + until("Chromium starts", "/session", capabilities)
                            .get("sessionId")
                            .asString();
        } catch (RuntimeException | Error e) {
            close();
            throw e;
        }
    }

    void open(String url) {
        until("the browser opens " + url, "/url", Map.of("url", url));
    }

    /** Clicks the link with this text. Repeats the attempt if a live update replaces the link. */
    void click(String linkText) {
        Await.that(
                "a click on " + linkText,
                TIMEOUT,
                () -> post("/element", Map.of("using", "link text", "value", linkText))
                        .flatMap(found -> post(
                                "/element/" + found.values().iterator().next().asString() + "/click", Map.of()))
                        .isPresent());
    }

    /** Presses keys, wherever the focus is. */
    void type(String keys) {
        List<Map<String, String>> presses = keys.chars()
                .mapToObj(Character::toString)
                .flatMap(key ->
                        Stream.of(Map.of("type", "keyDown", "value", key), Map.of("type", "keyUp", "value", key)))
                .toList();
        until(
                "the keys are pressed",
                "/actions",
                Map.of("actions", List.of(Map.of("type", "key", "id", "keys", "actions", presses))));
    }

    /** Returns the value of a JavaScript expression as text. */
    String evaluate(String expression) {
        return until(
                        "the browser evaluates " + expression,
                        "/execute/sync",
                        Map.of("script", "return String(" + expression + ")", "args", List.of()))
                .asString();
    }

    /** Waits, without reloading, until the visible text of the page contains this text. */
    void awaitText(String text) {
        try {
            Await.that(
                    "the page shows: " + text,
                    TIMEOUT,
                    () -> evaluate("document.body.innerText").contains(text));
        } catch (RuntimeException | AssertionError e) {
            throw new AssertionError(evaluate("document.body.innerText"), e);
        }
    }

    private JsonNode until(String description, String path, Map<String, ?> body) {
        return Await.value(description, TIMEOUT, () -> post(path, body));
    }

    private Optional<JsonNode> post(String path, Map<String, ?> body) {
        HttpRequest request = HttpRequest.newBuilder(URI.create(base + path))
                .version(HttpClient.Version.HTTP_1_1)
                .POST(HttpRequest.BodyPublishers.ofString(Json.text(body)))
                .build();
        return http.sendAsync(request, HttpResponse.BodyHandlers.ofString())
                .handle((response, failure) -> Optional.ofNullable(response))
                .join()
                .filter(response -> response.statusCode() == 200)
                .map(response -> JsonMapper.shared().readTree(response.body()).get("value"));
    }

    @Override
    public void close() {
        List<ProcessHandle> processes = Stream.concat(driver.descendants(), Stream.of(driver.toHandle()))
                .toList();
        processes.forEach(ProcessHandle::destroyForcibly);
        driver.onExit().join();
    }
}
