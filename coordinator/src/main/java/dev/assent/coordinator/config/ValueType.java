package dev.assent.coordinator.config;

import dev.assent.coordinator.util.Durations;
import dev.assent.coordinator.util.Sizes;
import dev.assent.protocol.coordinator.NodeId;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.function.Function;
import java.util.regex.Pattern;

/**
 * The type of a setting's value.
 *
 * @param allowed describes the allowed values in error messages and in the configuration reference
 * @param parser throws {@link IllegalArgumentException} with the reason if the text is invalid
 */
record ValueType<T>(String allowed, Function<String, T> parser) {
    private static final Pattern HOST_TEXT = Pattern.compile("[A-Za-z0-9._:-]{1,253}");

    static final ValueType<String> HOST = new ValueType<>("a host name or an IP address", text -> {
        if (!HOST_TEXT.matcher(text).matches()) {
            throw new IllegalArgumentException("not a valid host: '" + text + "'");
        }
        return text;
    });
    static final ValueType<String> MEMBER_HOST = new ValueType<>(
            "an IP address, or a name of letters, digits, dashes and dots with a letter after its last dot", text -> {
                if (!Member.isDiallable(Member.address(HOST.parse(text), 1))) {
                    throw new IllegalArgumentException(
                            "other nodes cannot connect to this host name; use another name or an alias");
                }
                return text;
            });
    static final ValueType<NodeId> NODE_ID =
            new ValueType<>("1 to 32 characters of a-z, 0-9 and inner dashes", NodeId::new);
    static final ValueType<String> CLUSTER_NAME =
            new ValueType<>("1 to 16 characters of a-z, 0-9 and inner dashes", ClusterSettings::checkName);
    static final ValueType<Integer> PORT = number(1, 65_535);
    static final ValueType<Boolean> FLAG = new ValueType<>("true or false", text -> {
        if (!text.equals("true") && !text.equals("false")) {
            throw new IllegalArgumentException("neither true nor false");
        }
        return text.equals("true");
    });
    static final ValueType<LogFormat> LOG_FORMAT = new ValueType<>("text or json", text -> switch (text) {
        case "text" -> LogFormat.TEXT;
        case "json" -> LogFormat.JSON;
        default -> throw new IllegalArgumentException("neither text nor json");
    });
    static final ValueType<Path> PATH = path("a directory; relative to the configuration file");
    static final ValueType<Path> YAML_FILE = path("a YAML file; relative to the configuration file");
    static final ValueType<Path> FILE = path("a PEM file; relative to the configuration file");

    private static ValueType<Path> path(String allowed) {
        return new ValueType<>(allowed, text -> {
            try {
                if (text.isBlank()) {
                    throw new IllegalArgumentException("empty");
                }
                return Path.of(text);
            } catch (InvalidPathException e) {
                throw new IllegalArgumentException("not a valid path: " + e.getReason(), e);
            }
        });
    }

    static ValueType<Integer> number(int min, int max) {
        return new ValueType<>("a whole number from " + min + " to " + max, text -> {
            try {
                return within(Integer.valueOf(text), min, max);
            } catch (NumberFormatException e) {
                throw new IllegalArgumentException("not a whole number, or out of range", e);
            }
        });
    }

    static ValueType<Duration> duration(String min, String max) {
        return new ValueType<>(
                "a duration from " + min + " to " + max + " (units: " + Durations.UNITS + ")",
                text -> within(Durations.parse(text), Durations.parse(min), Durations.parse(max)));
    }

    static ValueType<Long> size(String min, String max) {
        return new ValueType<>(
                "a size from " + min + " to " + max + " (units: " + Sizes.UNITS + ")",
                text -> within(Sizes.parse(text), Sizes.parse(min), Sizes.parse(max)));
    }

    T parse(String text) {
        try {
            return parser.apply(text);
        } catch (ArithmeticException e) {
            throw new IllegalArgumentException("out of range", e);
        }
    }

    private static <C extends Comparable<C>> C within(C value, C min, C max) {
        if (value.compareTo(min) < 0 || value.compareTo(max) > 0) {
            throw new IllegalArgumentException(value.compareTo(min) < 0 ? "too small" : "too large");
        }
        return value;
    }
}
