package dev.assent.cli.doctor;

import dev.assent.api.ResourceName;
import dev.assent.cli.CommandFailedException;
import dev.assent.cli.ExitCode;
import dev.assent.coordinator.config.InvalidConfigException;
import dev.assent.coordinator.config.YamlWalker;
import dev.assent.coordinator.util.Problem;
import dev.assent.coordinator.util.SpellingSuggestions;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.snakeyaml.engine.v2.nodes.Node;

/** Reads the doctor's YAML file and reports all its errors together. */
final class DoctorFile {
    private static final List<String> SETTINGS = List.of("coordinators", "development", "resources");
    private static final List<String> RESOURCE_SETTINGS =
            List.of("url", "xa-data-source", "properties", "user", "password", "pool-size");
    private static final Pattern VARIABLE = Pattern.compile("\\$\\{([A-Za-z_][A-Za-z0-9_]*)}");
    private static final int MAX_POOL_SIZE = 100_000;

    private final YamlWalker yaml;
    private final Map<String, String> environment;
    private final List<DatabaseTarget> targets = new ArrayList<>();
    private String nodes = "";
    private boolean development;

    private DoctorFile(Path file, Map<String, String> environment) {
        this.yaml = new YamlWalker(file);
        this.environment = environment;
    }

    /**
     * Reads and validates the file.
     *
     * @param environment the values of <code>${NAME}</code> references, which keep passwords out of the file
     * @throws CommandFailedException with all errors, if there are any
     */
    static DoctorConfig read(Path file, Map<String, String> environment) {
        DoctorFile reader = new DoctorFile(file, environment);
        try {
            reader.yaml.parse(YamlWalker.readFile(file), reader::readRoot);
            reader.yaml.throwIfInvalid();
        } catch (InvalidConfigException e) {
            throw invalid(file, e.errors());
        }
        if (reader.targets.isEmpty()) {
            throw invalid(file, List.of("The file has no settings."));
        }
        return new DoctorConfig(
                reader.nodes.isBlank()
                        ? List.of()
                        : List.of(reader.nodes.strip().split("\\s*,\\s*")),
                reader.development,
                reader.targets);
    }

    private void readRoot(Node node) {
        Section root = new Section("", node).allowing(SETTINGS);
        nodes = root.text("coordinators");
        String flag = root.text("development");
        if (!List.of("", "true", "false").contains(flag)) {
            root.addError("development", "'" + flag + "' is neither true nor false");
        }
        development = flag.equals("true");
        Map<String, Node> resources =
                root.section("resources").map(section -> section.entries).orElse(Map.of());
        if (resources.isEmpty()) {
            root.addError("resources", "add at least one resource, as 'name:' with its 'url:' below");
        }
        resources.forEach(this::readResource);
    }

    private void readResource(String name, Node node) {
        Section resource = new Section("resources." + name, node).allowing(RESOURCE_SETTINGS);
        DatabaseAddress address = address(resource);
        String user = resource.text("user");
        String password = resource.text("password");
        OptionalInt poolSize = poolSize(resource);
        try {
            targets.add(new DatabaseTarget(new ResourceName(name), address, user, password, poolSize));
        } catch (IllegalArgumentException e) {
            yaml.addError(node, resource.path, String.valueOf(e.getMessage()));
        }
    }

    private static DatabaseAddress address(Section resource) {
        String url = resource.text("url");
        String type = resource.text("xa-data-source");
        Map<String, String> properties = new TreeMap<>();
        resource.section("properties")
                .ifPresent(section -> section.entries.keySet().forEach(key -> properties.put(key, section.text(key))));
        if (!type.isEmpty()) {
            if (!url.isEmpty()) {
                resource.addError("url", "not allowed with 'xa-data-source'; use 'properties' instead");
            }
            return new DatabaseAddress.XaDataSource(type, properties);
        }
        if (!url.startsWith("jdbc:")) {
            resource.addError("url", (url.isEmpty() ? "missing" : "not a JDBC URL") + "; it must start with 'jdbc:'");
        }
        if (!properties.isEmpty()) {
            resource.addError("properties", "allowed only with 'xa-data-source'");
        }
        return new DatabaseAddress.Url(url);
    }

    private static OptionalInt poolSize(Section resource) {
        String text = resource.text("pool-size");
        if (text.isEmpty()) {
            return OptionalInt.empty();
        }
        if (text.matches("[1-9][0-9]{0,5}") && Integer.parseInt(text) <= MAX_POOL_SIZE) {
            return OptionalInt.of(Integer.parseInt(text));
        }
        resource.addError("pool-size", "'" + text + "' is not a number from 1 to " + MAX_POOL_SIZE);
        return OptionalInt.empty();
    }

    private static CommandFailedException invalid(Path file, List<String> errors) {
        return new CommandFailedException(
                ExitCode.USAGE,
                new Problem(
                        "Cannot use the file " + file + ".",
                        "  " + String.join("\n  ", errors),
                        "Fix the file and try again. docs/reference/commands.md shows an example."));
    }

    /** A YAML mapping and its path in the file. */
    private final class Section {
        private final String path;
        private final Node node;
        private final Map<String, Node> entries = new LinkedHashMap<>();

        Section(String path, Node node) {
            this.path = path;
            this.node = node;
            yaml.eachKey(node, path, (key, value) -> entries.put(key.getValue(), value));
        }

        /** Records an error for each key that is not in the list, and returns this section. */
        Section allowing(List<String> keys) {
            for (String key : entries.keySet()) {
                if (!keys.contains(key)) {
                    String hint = SpellingSuggestions.closest(key, keys)
                            .map(closest -> "did you mean '" + closest + "'?")
                            .orElse("the settings are " + String.join(", ", keys));
                    addError(key, "unknown setting; " + hint);
                }
            }
            return this;
        }

        Optional<Section> section(String key) {
            return Optional.ofNullable(entries.get(key)).map(value -> new Section(pathOf(key), value));
        }

        /** Returns a value with its variables substituted, or an empty string if the value is absent. */
        String text(String key) {
            String text = Optional.ofNullable(entries.get(key))
                    .flatMap(value -> yaml.optionalText(pathOf(key), value))
                    .orElse("");
            return VARIABLE.matcher(text).replaceAll(found -> Matcher.quoteReplacement(variable(key, found.group(1))));
        }

        private String variable(String key, String name) {
            String value = environment.get(name);
            if (value == null) {
                addError(key, "the environment variable " + name + " is not set");
                return "";
            }
            return value;
        }

        void addError(String key, String problem) {
            yaml.addError(entries.getOrDefault(key, node), pathOf(key), problem);
        }

        private String pathOf(String key) {
            return path.isEmpty() ? key : path + "." + key;
        }
    }
}
