package dev.assent.coordinator.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * Checks that the sample node.yaml and the configuration reference match the code. Run with
 * {@code -Dreference.write=true} to regenerate the reference table.
 */
class ConfigReferenceTest {
    private static final Path FILE = Path.of("../cli/src/main/conf/node.yaml");
    private static final Path PAGE = Path.of("../docs/reference/configuration.md");

    @Test
    void sampleFileLoadsAndUsesTheDefaults() throws Exception {
        NodeConfig config =
                NodeConfigLoader.load(FILE, Map.of("ASSENT_CLUSTER_NAME", "shop", "ASSENT_INSECURE", "true"));
        ConfigValues defaults = ConfigValues.defaults();
        assertThat(config.transactions()).isEqualTo(TransactionSettings.of(defaults));
        assertThat(config.sessions()).isEqualTo(SessionSettings.of(defaults));
        assertThat(config.outcomes()).isEqualTo(OutcomeSettings.of(defaults));
        assertThat(config.raft()).isEqualTo(RaftSettings.of(defaults));
        assertThat(config.cluster().shards()).isEqualTo(defaults.get(ConfigKeys.SHARDS));
        assertThat(config.cluster().development()).isEqualTo(defaults.get(ConfigKeys.DEVELOPMENT));
        assertThat(config.node().listenHost()).isEqualTo(defaults.get(ConfigKeys.LISTEN_HOST));
    }

    // Otherwise all clusters would share a name and mistake each other's branches for those of an earlier incarnation.
    @Test
    void sampleFileRequiresAClusterName() {
        assertThat(catchThrowableOfType(
                                InvalidConfigException.class,
                                () -> NodeConfigLoader.load(FILE, Map.of("ASSENT_INSECURE", "true")))
                        .errors())
                .singleElement()
                .asString()
                .contains("cluster.name: missing");
    }

    @Test
    void sampleFileListsEverySetting() throws Exception {
        String all = Files.readString(FILE)
                .replaceAll("(?m)^  # (name|[a-z]+-port|certificate|key|authorities|access): ", "  $1: ");
        RawConfig raw = new RawConfig();
        new YamlSource("node.yaml", raw).read(all);
        assertThat(ConfigKeys.SCALARS).allMatch(key -> raw.find(key.path()).isPresent());
        assertThat(raw.errors()).isEmpty();
    }

    @Test
    void referencePageListsExactlyTheSettings() throws Exception {
        if (Boolean.getBoolean("reference.write")) {
            write(expectedRows());
        }
        List<String> rows = Files.readAllLines(PAGE).stream()
                .filter(line -> line.startsWith("| `"))
                .toList();
        assertThat(rows).containsExactlyElementsOf(expectedRows());
    }

    private static List<String> expectedRows() {
        return Stream.concat(
                        ConfigKeys.SCALARS.stream().map(key -> row(key.path(), key)),
                        ConfigKeys.MEMBER.stream().map(key -> row("members[]." + key.path(), key)))
                .toList();
    }

    private static void write(List<String> rows) throws IOException {
        List<String> lines = new ArrayList<>(Files.readAllLines(PAGE));
        lines.removeIf(line -> line.startsWith("| `"));
        lines.addAll(lines.indexOf("|---|---|---|---|") + 1, rows);
        Files.write(PAGE, lines);
    }

    private static String row(String path, ConfigKey<?> key) {
        String standard =
                key.presence() == ConfigKey.Presence.DEFAULT ? "`" + key.defaultText() + "`" : key.defaultText();
        return "| `" + path + "` | " + standard + " | " + key.type().allowed() + " | " + key.description() + " |";
    }
}
