package dev.assent.simulation.planted;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/** Loads the planted bugs and runs the tools that search for them. */
final class PlantedBugs {
    /**
     * The class of each tool. A tool is a {@code UnaryOperator<String>} with a no-argument constructor. It receives the
     * bug's {@code with} line, and returns its finding on one line, or "". It is loaded again for each bug together
     * with the patched cores, so only JDK types can cross the boundary.
     */
    static final Map<String, String> TOOLS = Map.of(
            "simulator",
            "dev.assent.simulation.planted.SimulatorTool",
            "simulator, twice",
            "dev.assent.simulation.planted.DeterminismTool",
            "explorer",
            "dev.assent.simulation.explorer.twophase.TwoPhaseExplorerTool",
            "explorer, unreachable",
            "dev.assent.simulation.explorer.twophase.UnreachableCodeTool",
            "simulator, tcc",
            "dev.assent.simulation.simulator.tcc.TccSimulatorTool",
            "simulator, deadlock",
            "dev.assent.simulation.simulator.deadlock.DeadlockSimulatorTool",
            "explorer, 3pc",
            "dev.assent.simulation.explorer.threephase.ThreePhaseExplorerTool",
            "explorer, tcc",
            "dev.assent.simulation.explorer.tcc.TccExplorerTool");

    private PlantedBugs() {}

    /** Returns all bugs, sorted by name. */
    static List<PlantedBug> all() {
        try (Stream<Path> files = Files.list(directory())) {
            return files.filter(path -> path.toString().endsWith(".bug"))
                    .sorted()
                    .map(PlantedBug::read)
                    .toList();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static Path directory() {
        return Path.of(System.getProperty("basedir", "")).resolve("src/test/resources/planted-bugs");
    }

    /**
     * The result of searching for a bug.
     *
     * @param found the tool's finding on one line, or empty
     * @param millis the search's CPU time without compilation; wall-clock time would depend on other load
     */
    record Search(PlantedBug bug, String found, long millis) {}

    /** Plants the bug and searches with the recorded seed or bounds. */
    static Search search(PlantedBug bug) {
        return search(bug, bug.by().isEmpty() ? bug.with() : bug.with() + " by " + bug.by());
    }

    /** Plants the bug and searches with another argument than the recorded one. */
    static Search search(PlantedBug bug, String with) {
        String tool = TOOLS.get(bug.tool());
        if (tool == null) {
            throw new IllegalStateException(
                    bug + ": there is no tool '" + bug.tool() + "', only " + new TreeMap<>(TOOLS).keySet());
        }
        try {
            // The tool comes from another class loader, so only the JDK interface is shared.
            Object search = Class.forName(tool, true, PatchedCores.of(bug))
                    .getDeclaredConstructor()
                    .newInstance();
            ThreadMXBean clock = ManagementFactory.getThreadMXBean();
            long begun = clock.getCurrentThreadCpuTime();
            String found = apply(search, with);
            return new Search(bug, found, (clock.getCurrentThreadCpuTime() - begun) / 1_000_000);
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException(bug + ": cannot start the tool " + tool, e);
        }
    }

    /** Searches for the bug from scratch, and records the seed or path in its file. */
    static Search record(PlantedBug bug) {
        return bug.by().isEmpty() ? recordSeed(bug) : recordPath(bug);
    }

    private static Search recordPath(PlantedBug bug) {
        Search search = search(bug, bug.with() + " by what");
        if (search.found().isEmpty()) {
            return search;
        }
        rewrite(bug, "by: " + bug.by(), "by: " + search.found());
        return new Search(bug, search(bug, bug.with() + " by " + search.found()).found(), search.millis());
    }

    private static Search recordSeed(PlantedBug bug) {
        Search search = search(bug, "from 1 for 600 s");
        if (search.found().isEmpty()) {
            return search;
        }
        String seed = search.found().substring(0, search.found().indexOf(' ', "seed ".length()));
        rewrite(bug, "with: " + bug.with(), "with: " + seed);
        return search(new PlantedBug(bug.name(), bug.chapter(), bug.tool(), seed, "", bug.patches()));
    }

    private static void rewrite(PlantedBug bug, String line, String by) {
        Path file = directory().resolve(bug.name() + ".bug");
        try {
            Files.writeString(file, Files.readString(file).replace(line + "\n", by + "\n"));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @SuppressWarnings("unchecked")
    private static String apply(Object search, String with) {
        return ((UnaryOperator<String>) search).apply(with);
    }
}
