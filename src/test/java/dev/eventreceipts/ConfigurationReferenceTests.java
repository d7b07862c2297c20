package dev.eventreceipts;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Compares {@code src/docs/configuration.md} with the settings that the code declares. */
class ConfigurationReferenceTests {

    private static final Pattern KEY_AND_DEFAULT =
            Pattern.compile("^\\| `event-receipts\\.[a-z.-]+` \\| .*? \\|", Pattern.MULTILINE);

    @Test
    void listsEverySettingWithItsDefault() throws IOException {
        JsonNode metadata = JsonMapper.shared()
                .readTree(Project.file("target/classes/META-INF/spring-configuration-metadata.json"));
        String reference = Files.readString(Project.file("src/docs/configuration.md"));

        assertThat(KEY_AND_DEFAULT.matcher(reference).results().map(MatchResult::group))
                .containsExactlyInAnyOrderElementsOf(metadata.path("properties")
                        .valueStream()
                        .map(ConfigurationReferenceTests::row)
                        .toList());
    }

    private static String row(JsonNode property) {
        JsonNode value = property.path("defaultValue");
        return "| `%s` | %s |"
                .formatted(
                        property.path("name").stringValue(),
                        value.isMissingNode() ? "none" : "`" + value.asString() + "`");
    }
}
