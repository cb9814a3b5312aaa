package dev.assent.coordinator.config;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.MappingIterator;
import tools.jackson.dataformat.yaml.YAMLMapper;

/** Checks that the manifests in docs/how-to/kubernetes.md give each pod a valid node configuration. */
class KubernetesPageTest {
    private static final Path PAGE = Path.of("..", "docs", "how-to/kubernetes.md");

    @Test
    void everyPodIsAMemberOfTheDocumentedConfiguration(@TempDir Path directory) throws Exception {
        String page = Files.readString(PAGE);
        int begin = page.indexOf("```yaml\n") + "```yaml\n".length();
        List<JsonNode> manifests;
        try (MappingIterator<JsonNode> read = new YAMLMapper()
                .readerFor(JsonNode.class)
                .readValues(page.substring(begin, page.indexOf("```", begin)))) {
            manifests = read.readAll();
        }
        JsonNode settings = of(manifests, "ConfigMap").get("data");
        int pods = of(manifests, "StatefulSet").at("/spec/replicas").asInt();
        Path file = Files.writeString(
                directory.resolve("node.yaml"), settings.get("node.yaml").asString());

        assertThat(pods).isEqualTo(3);
        Path access = Files.writeString(
                directory.resolve("access.yaml"), settings.get("access.yaml").asString());
        assertThat(AccessPolicy.read(access).callerOf("spiffe://shop/node/assent"))
                .isPresent();
        assertThat(of(manifests, "StatefulSet")
                        .at("/spec/template/spec/containers/0/env")
                        .findValuesAsString("name"))
                .containsAll(ConfigKeys.TLS.stream().map(ConfigKey::variable).toList());
        for (int pod = 0; pod < pods; pod++) {
            int number = pod;
            String id = settings.get("assent-" + pod).asString();
            NodeConfig config = NodeConfigLoader.load(file, Map.of("ASSENT_NODE_ID", id, "ASSENT_INSECURE", "true"));
            assertThat(config.node().httpPort())
                    .contains(of(manifests, "StatefulSet")
                            .at("/spec/template/spec/containers/0/readinessProbe/httpGet/port")
                            .asInt());
            assertThat(config.cluster().members())
                    .filteredOn(member -> member.id().equals(config.node().id()))
                    .singleElement()
                    .satisfies(self -> assertThat(self.host()).startsWith("assent-" + number + "."));
        }
    }

    private static JsonNode of(List<JsonNode> manifests, String kind) {
        return manifests.stream()
                .filter(manifest -> manifest.get("kind").asString().equals(kind))
                .findFirst()
                .orElseThrow();
    }
}
