package dev.assent.simulation.planted;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Verifies that each bug's tool finds it with the recorded seed or bounds.
 *
 * <p>{@code -Dplanted-bugs=update} rewrites the table in the documentation. {@code -Dplanted-bugs=search} also records
 * new seeds and paths: the simulator searches from seed 1 for at most a minute per bug, and the explorer ignores
 * recorded paths.
 */
@Tag("full")
class PlantedBugsTest {
    private static final Path TABLE = Path.of(System.getProperty("basedir", ""))
            .toAbsolutePath()
            .resolve("../../docs/reference/planted-bugs.md")
            .normalize();
    private static final String HEAD = """
        # Planted bugs

            Each bug below is patched into a copy of the sources, and the named tool must find it. `PlantedBugsTest` checks
            that, and writes this page when it runs with `-Dplanted-bugs=update`.

            The column *in* names the patched code:

            - **core**: the protocol classes that run in production.
            - **model**: the simulator's or explorer's model of the SDK, such as the order of SQL statements, the syncs, and
              the filtering of recovery scans. These bugs show that the checkers detect such mistakes. The SDK's own tests
              show that the SDK does not make them.

            The column *tool* names the search:

            - **simulator**: `./assent simulate`.
            - **simulator, tcc**: `./assent simulate --reservations`.
            - **simulator, deadlock**: `DeadlockSimulationTest`.
            - **simulator, twice**: runs each seed twice and compares the runs.
            - **explorer**: `./assent explore` for two-phase commit.
            - **explorer, 3pc** and **explorer, tcc**: `./assent explore` with that `--protocol`.
            - **explorer, unreachable**: proves that the mistake cannot occur in two-phase commit. The patch puts an assertion
              where the mistake would happen, and no interleaving reaches it.

        | chapter | bug | in | tool | with | seconds | found |
        |---|---|---|---|---|---|---|
        """;
    private static final String MODE = System.getProperty("planted-bugs", "");
    private static final long TIMEOUT_MILLIS = 60_000;
    private static final Map<String, PlantedBugs.Search> DONE = new ConcurrentHashMap<>();

    /** Returns all bugs, or one chapter with {@code -Dplanted-bugs.chapter=TCC}. */
    static Stream<PlantedBug> bugs() {
        String chapter = System.getProperty("planted-bugs.chapter", "");
        return PlantedBugs.all().stream()
                .filter(bug -> chapter.isEmpty() || bug.chapter().equals(chapter));
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("bugs")
    void isFound(PlantedBug bug) {
        boolean maySearch = "search".equals(MODE)
                && (bug.tool().equals("simulator") || !bug.by().isEmpty());
        PlantedBugs.Search search = PlantedBugs.search(bug);
        if (maySearch && search.found().isEmpty()) {
            search = PlantedBugs.record(bug);
        }
        assertThat(search.found())
                .as("%s, which the %s must find with '%s'", bug, bug.tool(), bug.with())
                .isNotEmpty();
        assertThat(search.millis()).as("milliseconds to find %s", bug).isLessThan(TIMEOUT_MILLIS);
        DONE.put(search.bug().name(), search);
    }

    @Test
    void tableListsEveryBug() throws IOException {
        if (isUpdate()) {
            return;
        }
        List<String> rows = Files.readAllLines(TABLE).stream()
                .filter(line -> line.startsWith("| "))
                .skip(1)
                .map(line -> String.join("|", List.of(line.split("\\|")).subList(1, 6)))
                .map(line -> line.replace(" ", ""))
                .toList();
        assertThat(rows)
                .as("rows of %s; run with -Dplanted-bugs=update to rewrite them", TABLE)
                .containsExactlyInAnyOrderElementsOf(PlantedBugs.all().stream()
                        .map(PlantedBugsTest::key)
                        .map(key -> key.replace(" ", ""))
                        .toList());
    }

    private static String key(PlantedBug bug) {
        return String.join(" | ", bug.chapter(), bug.name(), bug.isInCore() ? "core" : "model", bug.tool(), bug.with());
    }

    @AfterAll
    static void writeTable() throws IOException {
        if (!isUpdate()) {
            return;
        }
        Map<String, String> rows = new TreeMap<>();
        // Keep the rows of the bugs that this run did not search for.
        for (String line : Files.readAllLines(TABLE)) {
            PlantedBugs.all().stream()
                    .filter(bug -> line.startsWith("| " + bug.chapter() + " | " + bug.name() + " |"))
                    .forEach(bug -> rows.put(bug.chapter() + bug.name(), line + "\n"));
        }
        for (PlantedBugs.Search search : DONE.values()) {
            PlantedBug bug = search.bug();
            rows.put(
                    bug.chapter() + bug.name(),
                    "| " + key(bug) + " | " + Math.max(1, (search.millis() + 500) / 1000) + " | "
                            + search.found().replace("|", "/") + " |\n");
        }
        Files.writeString(TABLE, HEAD + String.join("", rows.values()));
    }

    private static boolean isUpdate() {
        return "update".equals(MODE) || "search".equals(MODE);
    }
}
