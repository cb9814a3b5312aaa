package dev.assent.it;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * Checks that the documentation shows code that compiles and links only to things that exist.
 *
 * <p>The line above a code block names its source: {@code <!-- code: FILE -->} or {@code <!-- code: FILE#REGION -->}. A
 * region lies between {@code // begin REGION} and {@code // end}; a whole file is shown without these markers. Run with
 * {@code -Ddocs.write=true} to regenerate the blocks.
 */
class DocsTest {
    private static final Path ROOT = Path.of("..");

    /** An SQL block is checked only if it names a source. */
    private static final Pattern BLOCK = Pattern.compile(
            "(?:<!-- code: (\\S+) -->\\n)?```(java|proto|xml|properties|(?<=-->\\n```)sql)\\n(.*?)```\\n",
            Pattern.DOTALL);

    private static final Pattern MARK = Pattern.compile("^ *// (?:begin \\S+|end)\n", Pattern.MULTILINE);
    private static final Pattern LINK = Pattern.compile("\\]\\(([^)\\s]*)\\)");
    private static final Pattern HEADING = Pattern.compile("^#{1,6} (.+)$", Pattern.MULTILINE);
    private static final Pattern ANY_BLOCK = Pattern.compile("^```.*?^```$", Pattern.DOTALL | Pattern.MULTILINE);
    private static final Pattern COMMAND = Pattern.compile("^  ([a-z]+)  +[a-z0-9]", Pattern.MULTILINE);
    private static final Pattern TEST = Pattern.compile("`([A-Z]\\w+(?:Test|Suite|Matrix)\\.\\w+)`");
    private static final Pattern METHOD = Pattern.compile("\\bvoid (\\w+)\\(");
    private static final Pattern CASE = Pattern.compile("^\\| (F\\d+) \\|.*$", Pattern.MULTILINE);
    private static final Pattern CASE_OF_TEST = Pattern.compile("_(F\\d+)");
    private static final Pattern OPTION = Pattern.compile("names = \\{?(?:\"-\\w\", )?\"(--[a-z-]+)\"");
    private static final Pattern VERSION = Pattern.compile("<([a-z0-9.-]+\\.version)>([^<]+)</");

    @Test
    void everyCodeBlockMatchesItsSource() throws IOException {
        List<String> wrong = new ArrayList<>();
        for (Path page : pages()) {
            if (Boolean.getBoolean("docs.write")) {
                write(page);
            }
            for (MatchResult block : blocks(page)) {
                String source = block.group(1);
                if (source == null) {
                    wrong.add(page + " has a block of " + block.group(2) + " without a source:\n" + block.group(3));
                } else if (!block.group(3).equals(code(source))) {
                    wrong.add(page + " differs from " + source + "; it shows:\n" + block.group(3));
                }
            }
        }
        assertThat(wrong)
                .as("code blocks; -Ddocs.write=true regenerates those that name a source")
                .isEmpty();
    }

    @Test
    void everyExampleRegionIsShown() throws IOException {
        Set<String> shown = new TreeSet<>();
        for (Path page : pages()) {
            blocks(page).stream().map(block -> String.valueOf(block.group(1))).forEach(shown::add);
        }
        Set<String> regions = new TreeSet<>();
        try (Stream<Path> files = Files.walk(ROOT.resolve("samples"))) {
            for (Path file :
                    files.filter(each -> each.toString().endsWith(".java")).toList()) {
                Matcher begin = Pattern.compile("// begin (\\S+)").matcher(Files.readString(file));
                while (begin.find()) {
                    regions.add(ROOT.relativize(file) + "#" + begin.group(1));
                }
            }
        }
        assertThat(regions).isNotEmpty().isSubsetOf(shown);
    }

    @Test
    void everyLinkResolves() throws IOException {
        List<String> dead = new ArrayList<>();
        List<Path> all = new ArrayList<>(pages());
        all.add(ROOT.resolve("CONTRIBUTING.md"));
        all.addAll(pages(ROOT.resolve("samples")));
        for (Path page : all) {
            Matcher link = LINK.matcher(withoutBlocks(page));
            while (link.find()) {
                if (!link.group(1).contains("://") && !resolves(page, link.group(1))) {
                    dead.add(page + " -> " + link.group(1));
                }
            }
        }
        assertThat(dead).isEmpty();
    }

    @Test
    void everyReferencedTestExists() throws IOException {
        Set<String> named = new TreeSet<>();
        for (Path page : pages()) {
            TEST.matcher(read(page)).results().forEach(test -> named.add(test.group(1)));
        }
        assertThat(named).hasSizeGreaterThan(50).isSubsetOf(tests());
    }

    /** Test names end with the field cases that they cover, so that every build report shows which cases passed. */
    @Test
    void everyFieldCaseHasATestOrAnExplanation() throws IOException {
        List<MatchResult> cases = CASE.matcher(read(ROOT.resolve("docs/reference/field-cases.md")))
                .results()
                .toList();
        assertThat(cases).hasSizeGreaterThan(60);

        Set<String> named = new TreeSet<>();
        for (MatchResult each : cases) {
            List<MatchResult> tests = TEST.matcher(each.group()).results().toList();
            assertThat(each.group())
                    .as("names a test, or explains why there is none")
                    .matches(row -> !tests.isEmpty() || row.contains("| impossible: "));
            tests.forEach(test -> named.add(each.group(1) + " " + test.group(1)));
        }
        Set<String> tried = new TreeSet<>();
        for (String test : tests()) {
            CASE_OF_TEST.matcher(test).results().forEach(found -> tried.add(found.group(1) + " " + test));
        }
        assertThat(tried).isEqualTo(named);
    }

    @Test
    void indexListsEveryPage() throws IOException {
        Path docs = ROOT.resolve("docs");
        String index = Files.readString(docs.resolve("README.md"));
        Set<String> missing = pages(docs).stream()
                .map(page -> docs.relativize(page).toString())
                .filter(page -> !page.equals("README.md") && !page.startsWith("adr"))
                .filter(page -> !index.contains("(" + page))
                .collect(Collectors.toCollection(TreeSet::new));
        assertThat(missing).isEmpty();
    }

    @Test
    void contributingGuideListsEveryModule() throws IOException {
        String page = read(ROOT.resolve("CONTRIBUTING.md"));
        List<String> modules = Pattern.compile("<module>([a-z/-]+)</module>")
                .matcher(read(ROOT.resolve("pom.xml")))
                .results()
                .map(found -> found.group(1))
                .toList();
        assertThat(modules)
                .hasSizeGreaterThan(5)
                .allSatisfy(module -> assertThat(page).contains("\n| `" + module + "` | "));
    }

    @Test
    void everyCommandAndOptionIsDocumented() throws IOException {
        String page = read(ROOT.resolve("docs/reference/commands.md"));
        List<String> commands = COMMAND.matcher(read(ROOT.resolve("assent")))
                .results()
                .map(found -> found.group(1))
                .toList();
        assertThat(commands).contains("server", "dev", "demo");
        assertThat(commands).allSatisfy(command -> assertThat(page).containsPattern("(?m)^## " + command + "\\b"));

        String both = page + read(ROOT.resolve("docs/explanation/benchmarks.md"));
        Set<String> missing = new TreeSet<>();
        try (Stream<Path> files = Files.walk(ROOT)) {
            for (Path file : files.filter(DocsTest::declaresACommand).toList()) {
                OPTION.matcher(read(file))
                        .results()
                        .map(found -> found.group(1))
                        .filter(option -> !Pattern.compile("`[^`\n]*" + option + "\\b")
                                .matcher(both)
                                .find())
                        .forEach(option -> missing.add(file.getFileName() + " " + option));
            }
        }
        assertThat(missing).isEmpty();
    }

    private static boolean declaresACommand(Path file) {
        String path = file.toString();
        return path.contains("/src/main/") && path.endsWith("Command.java");
    }

    @Test
    void starterProjectVersionsMatchThisBuild() throws IOException {
        Set<String> ours = versions(ROOT.resolve("pom.xml"));
        Set<String> shown = versions(ROOT.resolve("samples/first-transaction/pom.xml"));
        assertThat(shown).hasSizeGreaterThan(3).isSubsetOf(ours);
        Matcher own = Pattern.compile("<artifactId>assent</artifactId>\\s+<version>([^<]+)<")
                .matcher(read(ROOT.resolve("pom.xml")));
        assertThat(own.find()).isTrue();
        assertThat(read(ROOT.resolve("samples/first-transaction/pom.xml")))
                .contains("<version>" + own.group(1) + "</version>");
    }

    // ---- blocks ----

    private static List<MatchResult> blocks(Path page) throws IOException {
        return BLOCK.matcher(Files.readString(page)).results().toList();
    }

    private static void write(Path page) throws IOException {
        String text = Files.readString(page);
        String written = BLOCK.matcher(text)
                .replaceAll(block -> Matcher.quoteReplacement(
                        block.group(1) == null
                                ? block.group()
                                : "<!-- code: " + block.group(1) + " -->\n```" + block.group(2) + "\n"
                                        + code(block.group(1)) + "```\n"));
        if (!written.equals(text)) {
            Files.writeString(page, written);
        }
    }

    private static String code(String source) {
        int mark = source.indexOf('#');
        String text = read(ROOT.resolve(mark < 0 ? source : source.substring(0, mark)));
        return mark < 0 ? MARK.matcher(text).replaceAll("") : region(text, source.substring(mark + 1));
    }

    private static String region(String text, String name) {
        List<String> lines = text.lines()
                .dropWhile(line -> !line.strip().equals("// begin " + name))
                .skip(1)
                .takeWhile(line -> !line.strip().equals("// end"))
                .toList();
        return String.join("\n", lines).stripIndent() + "\n";
    }

    // ---- links ----

    private static boolean resolves(Path page, String link) {
        int mark = link.indexOf('#');
        String file = mark < 0 ? link : link.substring(0, mark);
        Path target = file.isEmpty() ? page : page.resolveSibling(file).normalize();
        if (!Files.exists(target)) {
            return false;
        }
        return mark < 0 || anchors(target).contains(link.substring(mark + 1));
    }

    private static Set<String> anchors(Path page) {
        return HEADING.matcher(withoutBlocks(page))
                .results()
                .map(heading -> heading.group(1)
                        .toLowerCase(Locale.ROOT)
                        .replaceAll("[^\\p{L}\\p{N} _-]", "")
                        .replace(' ', '-'))
                .collect(Collectors.toSet());
    }

    private static String withoutBlocks(Path page) {
        return ANY_BLOCK.matcher(read(page)).replaceAll("");
    }

    // ---- files ----

    /**
     * Returns the tests of all modules as {@code Class.method}, named after the declaring class, which may be a
     * superclass.
     */
    private static Set<String> tests() throws IOException {
        Set<String> tests = new TreeSet<>();
        try (Stream<Path> files = Files.walk(ROOT)) {
            for (Path file : files.filter(DocsTest::holdsTests).toList()) {
                String type = file.getFileName().toString().replace(".java", "");
                METHOD.matcher(read(file)).results().forEach(method -> tests.add(type + "." + method.group(1)));
            }
        }
        return tests;
    }

    private static boolean holdsTests(Path file) {
        return file.toString().contains("/src/test/java/") && file.toString().endsWith(".java");
    }

    private static Set<String> versions(Path pom) {
        return VERSION.matcher(read(pom))
                .results()
                .map(found -> found.group(1) + " " + found.group(2))
                .collect(Collectors.toCollection(TreeSet::new));
    }

    /** Returns the pages of the user documentation. */
    private static List<Path> pages() throws IOException {
        List<Path> pages = new ArrayList<>(pages(ROOT.resolve("docs")));
        pages.add(ROOT.resolve("README.md"));
        return pages;
    }

    private static List<Path> pages(Path directory) throws IOException {
        try (Stream<Path> files = Files.walk(directory)) {
            return files.filter(file -> file.toString().endsWith(".md"))
                    .sorted()
                    .toList();
        }
    }

    private static String read(Path file) {
        try {
            return Files.readString(file);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
