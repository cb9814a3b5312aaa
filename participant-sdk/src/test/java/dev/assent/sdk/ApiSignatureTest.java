package dev.assent.sdk;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.lang.reflect.Constructor;
import java.lang.reflect.Executable;
import java.lang.reflect.Field;
import java.lang.reflect.Member;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.Type;
import java.lang.reflect.TypeVariable;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * Compares the stable API with the signatures recorded in {@code api-signatures.txt}, so that every API change is
 * visible in review. After an intended change, run this test with {@code -Dassent.api.update=true} to rewrite the file.
 */
class ApiSignatureTest {
    private static final String UPDATE_PROPERTY = "assent.api.update";
    private static final Path MODULE =
            Path.of(System.getProperty("basedir", "")).toAbsolutePath();
    private static final Path RECORDED = MODULE.resolve("api-signatures.txt");
    private static final List<String> SDK_PACKAGES = List.of(
            "dev.assent.sdk",
            "dev.assent.sdk.http",
            "dev.assent.sdk.metrics",
            "dev.assent.sdk.servlet",
            "dev.assent.sdk.spi",
            "dev.assent.sdk.tracing",
            "dev.assent.sdk.tcc");
    private static final Set<String> OBJECT_METHODS = Set.of("equals", "hashCode", "toString");
    private static final Set<String> ENUM_METHODS = Set.of("values", "valueOf");
    private static final Set<Type> IMPLICIT_SUPERTYPES =
            Set.of(Object.class, Record.class, java.lang.annotation.Annotation.class);

    @Test
    void stableApiMatchesTheRecordedSignatures() throws Exception {
        List<String> actual = new ArrayList<>();
        describePackage(MODULE.resolveSibling("protocol"), "dev.assent.api", actual);
        for (String name : SDK_PACKAGES) {
            describePackage(MODULE, name, actual);
        }
        if (Boolean.getBoolean(UPDATE_PROPERTY)) {
            Files.writeString(RECORDED, String.join("\n", actual) + "\n");
        }

        assertThat(actual)
                .as("The stable API changed. If that is intended, run this test with -D%s=true", UPDATE_PROPERTY)
                .containsExactlyElementsOf(Files.readAllLines(RECORDED));
    }

    private static void describePackage(Path module, String name, List<String> lines)
            throws IOException, ClassNotFoundException {
        List<String> types;
        try (Stream<Path> files = Files.list(module.resolve("src/main/java").resolve(name.replace('.', '/')))) {
            types = files.map(file -> file.getFileName().toString())
                    .filter(file -> file.endsWith(".java") && !file.equals("package-info.java"))
                    .map(file -> name + "." + file.replace(".java", ""))
                    .sorted()
                    .toList();
        }
        for (String type : types) {
            describe(Class.forName(type, false, ApiSignatureTest.class.getClassLoader()), lines);
        }
    }

    private static void describe(Class<?> type, List<String> lines) {
        if (!isVisible(type.getModifiers())) {
            return;
        }
        lines.add(header(type));
        Stream.of(
                        visible(type.getDeclaredFields()).map(ApiSignatureTest::field),
                        visible(type.getDeclaredConstructors()).map(ApiSignatureTest::constructor),
                        visible(type.getDeclaredMethods())
                                .filter(method -> !isImplicit(method))
                                .map(ApiSignatureTest::method))
                .forEach(members -> members.sorted().forEach(member -> lines.add("    " + member)));
        Arrays.stream(type.getDeclaredClasses())
                .sorted(Comparator.comparing(Class::getName))
                .forEach(nested -> describe(nested, lines));
    }

    private static <M extends Member> Stream<M> visible(M[] members) {
        return Arrays.stream(members).filter(member -> isVisible(member.getModifiers()) && !member.isSynthetic());
    }

    private static boolean isVisible(int modifiers) {
        return Modifier.isPublic(modifiers) || Modifier.isProtected(modifiers);
    }

    private static boolean isImplicit(Method method) {
        return OBJECT_METHODS.contains(method.getName())
                || (method.getDeclaringClass().isEnum() && ENUM_METHODS.contains(method.getName()));
    }

    // The signatures are formatted here because the output of toGenericString() differs between JDK releases.
    private static String header(Class<?> type) {
        Type[] supertypes = Stream.concat(
                        Stream.ofNullable(type.isEnum() ? null : type.getGenericSuperclass()),
                        Arrays.stream(type.getGenericInterfaces()))
                .filter(supertype -> !IMPLICIT_SUPERTYPES.contains(supertype))
                .toArray(Type[]::new);
        return kind(type) + " " + type.getName() + typeParameters(type.getTypeParameters()) + names(" : ", supertypes);
    }

    private static String kind(Class<?> type) {
        if (type.isInterface()) {
            return type.isAnnotation() ? "@interface" : "interface";
        } else if (type.isEnum()) {
            return "enum";
        } else if (type.isRecord()) {
            return "record";
        }
        return (type.isSealed() ? "sealed " : "") + modifiers(type.getModifiers()) + "class";
    }

    private static String field(Field field) {
        return field.isEnumConstant()
                ? field.getName()
                : modifiers(field.getModifiers()) + name(field.getGenericType()) + " " + field.getName();
    }

    private static String constructor(Constructor<?> constructor) {
        return modifiers(constructor.getModifiers()) + "new" + parameters(constructor);
    }

    private static String method(Method method) {
        Object defaultValue =
                method.getDefaultValue() instanceof Object[] array ? Arrays.toString(array) : method.getDefaultValue();
        return modifiers(method.getModifiers()) + method.getName() + typeParameters(method.getTypeParameters())
                + parameters(method) + " -> " + name(method.getGenericReturnType())
                + (defaultValue == null ? "" : " default '" + defaultValue + "'");
    }

    private static String parameters(Executable executable) {
        return "(" + names("", executable.getGenericParameterTypes()) + ")"
                + names(" throws ", executable.getGenericExceptionTypes());
    }

    private static String modifiers(int modifiers) {
        String text = Modifier.toString(
                modifiers & (Modifier.PROTECTED | Modifier.ABSTRACT | Modifier.STATIC | Modifier.FINAL));
        return text.isEmpty() ? "" : text + " ";
    }

    private static String typeParameters(TypeVariable<?>[] variables) {
        if (variables.length == 0) {
            return "";
        }
        return Arrays.stream(variables)
                .map(variable -> variable.getName()
                        + (variable.getBounds()[0].equals(Object.class)
                                ? ""
                                : names(" extends ", variable.getBounds())))
                .collect(Collectors.joining(", ", "<", ">"));
    }

    private static String names(String prefix, Type[] types) {
        return types.length == 0
                ? ""
                : Arrays.stream(types).map(ApiSignatureTest::name).collect(Collectors.joining(", ", prefix, ""));
    }

    private static String name(Type type) {
        return type.getTypeName().replaceAll("java\\.(lang|util|time)\\.(?=[A-Z])", "");
    }
}
