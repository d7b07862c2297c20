package dev.eventreceipts.core.schema;

import static org.assertj.core.api.Assertions.assertThat;

import dev.eventreceipts.core.cloudevent.Violation;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;

/**
 * Validates GitHub's examples against the npm package {@code @octokit/webhooks-schemas}: against the whole schema, and
 * against the part for their event. {@code .ci/run} gets the packages, asks Ajv for its verdicts, and runs this test.
 */
class SchemaGitHubTests {

    @Test
    void examplesGetTheSameVerdictsAsFromAjv() throws IOException {
        SchemaFiles files = SchemaFiles.of(Map.of("github.json", read("github.schema")));
        JsonNode verdicts = JsonValues.parse(read("github.verdicts"));
        Map<String, JsonSchema> schemas = new HashMap<>();
        List<String> differences = new ArrayList<>();

        for (JsonNode ajv : verdicts) {
            String location = "github.json" + ajv.path("fragment").asString();
            List<Violation> violations = schemas.computeIfAbsent(location, key -> JsonSchema.load(key, files))
                    .violations(ajv.path("data"), "github", "1");
            if (violations.isEmpty() != ajv.path("valid").asBoolean()) {
                differences.add("%s in %s: %s".formatted(ajv.path("name").asString(), location, violations));
            }
        }

        assertThat(differences).isEmpty();
        assertThat(verdicts.values())
                .extracting(ajv -> ajv.path("valid").asBoolean())
                .hasSizeGreaterThan(600)
                .contains(true, false);
    }

    private static String read(String property) throws IOException {
        return Files.readString(Path.of(System.getProperty(property)));
    }
}
