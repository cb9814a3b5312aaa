package dev.assent.cli.console;

import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;

/** The values of a template, or of one of its sections. Templates escape every value. */
final class Model extends HashMap<String, Object> {
    private static final long serialVersionUID = 1L;

    /** Returns the model of a whole page. */
    static Model page(String template, String title) {
        return of("template", template).with("title", title);
    }

    static Model of(String key, Object value) {
        return new Model().with(key, value);
    }

    Model with(String key, Object value) {
        put(key, value);
        return this;
    }

    static String number(long value) {
        return String.format(Locale.ROOT, "%,d", value);
    }

    /** Returns a number with a noun that has a regular plural. */
    static String count(long value, String noun) {
        return number(value) + " " + noun + (value == 1 ? "" : noun.endsWith("ch") ? "es" : "s");
    }

    /** Formats a position from 0 to 1 as an SVG length. */
    static String percent(double position) {
        return String.format(Locale.ROOT, "%.2f%%", position * 100);
    }

    static String link(String path, Map<String, String> query) {
        return query.entrySet().stream()
                .map(it -> it.getKey() + "=" + URLEncoder.encode(it.getValue(), StandardCharsets.UTF_8))
                .collect(Collectors.joining("&", "." + path + (query.isEmpty() ? "" : "?"), ""));
    }
}
