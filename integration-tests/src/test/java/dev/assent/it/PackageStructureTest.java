package dev.assent.it;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.domain.JavaModifier;
import com.tngtech.archunit.core.domain.properties.HasModifiers;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import dev.assent.sdk.AssentBuilder;
import java.io.IOException;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Enforces the order of the SDK's packages, the boundary of its stable API, and the size of all packages. */
class PackageStructureTest {
    private static final String INTERNAL = "dev.assent.sdk.internal.";

    /** The internal packages from top to bottom. A package may depend only on packages in later rows. */
    private static final List<List<String>> LAYERS = List.of(
            List.of("runtime"),
            List.of("proxy"),
            List.of("tcc"),
            List.of("tcc.codec"),
            List.of("threephase"),
            List.of("transaction"),
            List.of("propagation"),
            List.of("context"),
            List.of("dialect.postgres", "dialect.mysql", "dialect.h2", "dialect.xa"),
            List.of("jdbc"),
            List.of("jdbc.connection"),
            List.of("jdbc.pool", "jdbc.sql"),
            List.of("branch"),
            List.of("session"),
            List.of("fault"),
            List.of("concurrent"));

    static final Set<String> STABLE_PACKAGES = Set.of(
            "dev.assent.api",
            "dev.assent.sdk",
            "dev.assent.sdk.http",
            "dev.assent.sdk.metrics",
            "dev.assent.sdk.servlet",
            "dev.assent.sdk.spi",
            "dev.assent.sdk.tracing",
            "dev.assent.sdk.tcc");
    private static final Set<String> UNSTABLE_SPI_PACKAGES =
            Set.of("dev.assent.sdk.spi.dialect", "dev.assent.sdk.spi.resource");

    private static final int MAX_FILES_PER_PACKAGE = 35;
    /** Each of these packages is a single state machine or model whose classes share package-private state. */
    private static final List<String> LARGE_PACKAGES =
            List.of("dev/assent/protocol/coordinator", "dev/assent/simulation/simulator");

    private static final JavaClasses SDK = new ClassFileImporter()
            .withImportOption(ImportOption.Predefined.DO_NOT_INCLUDE_TESTS)
            .withImportOption(location -> !location.contains("/benchmarks/"))
            .importPackages("dev.assent.api", "dev.assent.sdk");

    @Test
    void everySdkPackageIsClassified() {
        String[] known = Stream.of(STABLE_PACKAGES.stream(), UNSTABLE_SPI_PACKAGES.stream(), packages(LAYERS))
                .flatMap(names -> names)
                .toArray(String[]::new);
        classes().should().resideInAnyPackage(known).check(SDK);
    }

    @Test
    void internalPackagesDependOnlyOnLowerLayers() {
        for (int layer = 0; layer < LAYERS.size(); layer++) {
            for (String name : packages(LAYERS.subList(layer, layer + 1)).toList()) {
                String[] forbidden = packages(LAYERS.subList(0, layer + 1))
                        .filter(other -> !other.equals(name))
                        .toArray(String[]::new);
                noClasses()
                        .that()
                        .resideInAPackage(name)
                        .should()
                        .dependOnClassesThat()
                        .resideInAnyPackage(forbidden)
                        .check(SDK);
            }
        }
    }

    private static Stream<String> packages(List<List<String>> layers) {
        return layers.stream().flatMap(List::stream).map(name -> INTERNAL + name);
    }

    @Test
    void onlyTheBuilderAndStaticFactoriesOfTheApiUseInternalPackages() {
        List<String> violations = new ArrayList<>();
        for (JavaClass type : SDK) {
            if (isInternal(type) || type.isEquivalentTo(AssentBuilder.class)) {
                continue;
            }
            boolean isStableInterface = type.isInterface() && STABLE_PACKAGES.contains(type.getPackageName());
            if (isStableInterface) {
                type.getAccessesFromSelf().stream()
                        .filter(access -> isInternal(access.getTargetOwner()))
                        .filter(access -> !access.getOrigin().getModifiers().contains(JavaModifier.STATIC))
                        .forEach(access -> violations.add(access.getDescription()));
            } else {
                type.getDirectDependenciesFromSelf().stream()
                        .filter(dependency -> isInternal(dependency.getTargetClass()))
                        .forEach(dependency -> violations.add(dependency.getDescription()));
            }
        }
        assertThat(violations).isEmpty();
    }

    private static boolean isInternal(JavaClass type) {
        return type.getPackageName().startsWith(INTERNAL);
    }

    @Test
    void stableSignaturesMentionOnlyStableTypes() {
        List<JavaClass> api = SDK.stream()
                .filter(type -> STABLE_PACKAGES.contains(type.getPackageName()) && isVisible(type))
                .toList();
        List<String> violations = new ArrayList<>();
        for (JavaClass type : api) {
            Stream.concat(type.getSuperclass().stream(), type.getInterfaces().stream())
                    .flatMap(supertype -> supertype.getAllInvolvedRawTypes().stream())
                    .filter(PackageStructureTest::isUnstable)
                    .forEach(used -> violations.add(type.getName() + " inherits " + used.getName()));
            type.getMembers().stream()
                    .filter(PackageStructureTest::isVisible)
                    .forEach(member -> member.getAllInvolvedRawTypes().stream()
                            .filter(PackageStructureTest::isUnstable)
                            .forEach(used -> violations.add(member.getFullName() + " mentions " + used.getName())));
        }
        assertThat(api).isNotEmpty();
        assertThat(violations).isEmpty();
    }

    private static boolean isVisible(HasModifiers element) {
        return element.getModifiers().contains(JavaModifier.PUBLIC)
                || element.getModifiers().contains(JavaModifier.PROTECTED);
    }

    private static boolean isUnstable(JavaClass type) {
        return type.getPackageName().startsWith("dev.assent.") && !STABLE_PACKAGES.contains(type.getPackageName());
    }

    @Test
    void noPackageHasMoreThan35Files() throws IOException {
        Map<String, Integer> fileCounts = mainSourceCounts();
        assertThat(fileCounts).isNotEmpty();

        fileCounts.values().removeIf(count -> count <= MAX_FILES_PER_PACKAGE);
        fileCounts.keySet().removeIf(directory -> LARGE_PACKAGES.stream().anyMatch(directory::endsWith));
        assertThat(fileCounts).isEmpty();
    }

    /** Counts the main source files of each package directory in all modules, without {@code package-info.java}. */
    private static Map<String, Integer> mainSourceCounts() throws IOException {
        Path root = Path.of("..").toRealPath();
        Map<String, Integer> counts = new TreeMap<>();
        Files.walkFileTree(root, new SimpleFileVisitor<>() {
            @Override
            public FileVisitResult preVisitDirectory(Path directory, BasicFileAttributes attributes) {
                String name = root.relativize(directory).toString();
                boolean isSkipped = directory.endsWith("target") || name.startsWith(".");
                return isSkipped ? FileVisitResult.SKIP_SUBTREE : FileVisitResult.CONTINUE;
            }

            @Override
            public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) {
                String name = root.relativize(file).toString().replace('\\', '/');
                if (name.contains("src/main/java/") && name.endsWith(".java") && !file.endsWith("package-info.java")) {
                    counts.merge(name.substring(0, name.lastIndexOf('/')), 1, Integer::sum);
                }
                return FileVisitResult.CONTINUE;
            }
        });
        return counts;
    }
}
