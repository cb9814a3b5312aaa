package dev.assent.spring;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import java.io.IOException;
import java.lang.reflect.RecordComponent;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/**
 * Compares the reference page with the metadata that Spring Boot's annotation processor generates for IDEs. Run with
 * {@code -Dreference.write=true} to regenerate the table.
 */
class PropertiesReferenceTest {
    private static final Path PAGE = Path.of("../../docs/reference/spring-properties.md");
    private static final Path METADATA = Path.of("target/classes/META-INF/spring-configuration-metadata.json");
    private static final Pattern ROWS = Pattern.compile("(?m)(?:^\\| `assent\\..*\\n)+");

    @Test
    void pageListsEveryProperty() throws IOException {
        String rows = JsonParser.parseString(Files.readString(METADATA))
                .getAsJsonObject()
                .getAsJsonArray("properties")
                .asList()
                .stream()
                .map(JsonElement::getAsJsonObject)
                .filter(property -> property.get("name").getAsString().startsWith("assent."))
                .map(PropertiesReferenceTest::row)
                .collect(Collectors.joining());
        String expected = ROWS.matcher(Files.readString(PAGE)).replaceFirst(Matcher.quoteReplacement(rows));
        if (Boolean.getBoolean("reference.write")) {
            Files.writeString(PAGE, expected);
        }
        assertThat(Files.readString(PAGE)).contains(rows).isEqualTo(expected);
    }

    /** The metadata does not describe the values of a map. */
    @Test
    void pageListsEverySettingOfAPool() throws IOException {
        for (RecordComponent setting : AssentProperties.Resource.class.getRecordComponents()) {
            String name = setting.getName().replaceAll("([A-Z])", "-$1").toLowerCase(Locale.ROOT);
            assertThat(Files.readString(PAGE)).contains("| `" + name + "` |");
        }
    }

    private static String row(JsonObject property) {
        String name = property.get("name").getAsString();
        assertThat(property.has("description")).as("%s has a description", name).isTrue();
        JsonElement value = property.get("defaultValue");
        String text = value == null || !value.isJsonPrimitive() ? "" : "`" + value.getAsString() + "`";
        return "| `" + name + "` | " + text + " | "
                + property.get("description").getAsString() + " |\n";
    }
}
