package dev.eventreceipts.inbound.delivery;

import static org.assertj.core.api.Assertions.assertThat;

import dev.eventreceipts.core.revision.ContractDirectory;
import dev.eventreceipts.fixtures.OnH2;
import dev.eventreceipts.fixtures.PostgresServer;
import dev.eventreceipts.fixtures.Project;
import dev.eventreceipts.fixtures.ReceiverClient;
import dev.eventreceipts.fixtures.ReceiverClient.Response;
import dev.eventreceipts.fixtures.RunningReceiver;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.util.FileSystemUtils;
import tools.jackson.databind.JsonNode;

/** A contract with an id and types accepts any valid CloudEvent without settings, beside a contract with versions. */
@Tag("slow")
class DefaultRulesIntegrationTests {

    private static final ContractDirectory CONTRACTS = new ContractDirectory();
    private static RunningReceiver running;

    private final String id = ReceiverClient.newId();

    @BeforeAll
    static void start() {
        CONTRACTS.write("plain", "{ id: plain, types: [plain, versioned, second] }");
        CONTRACTS.write("second", "{ id: second, types: [second], versions: [2] }");
        CONTRACTS.write("versioned", "{ id: versioned, types: [versioned], versions: [1] }");
        CONTRACTS.write("any", "{ id: any, types: [any], versions: ['*'] }");
        CONTRACTS.write("read", "{ id: read, types: [read], reads: [{ field: note, type: string, default: none }] }");
        CONTRACTS.write("star", "{ id: star, types: [star], versions: ['*'], reads: [{ field: note, type: string }] }");
        CONTRACTS.write("live", "{ id: live, types: [live], when: [/live=true] }");
        running = RunningReceiver.start(PostgresServer.newDatabase(), "--event-receipts.contracts=" + CONTRACTS.path());
    }

    @AfterAll
    static void stop() {
        running.close();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            plain | application/json     | {"job":"nightly"}
            plain | application/json     | [1]
            plain | application/json     | ''
            plain | text/plain           | tick
            plain | application/protobuf | bytes
            plain |                      | tick
            plain |                      | ''
            any   | text/plain           | tick
            read  | application/json     | {"note":"a"}
            """)
    void eventWithoutSubjectAndVersionCountsAsVersion1(String type, String mediaType, String data) {
        Response first = send(type, mediaType, data);

        assertThat(first.line()).isEqualTo("201 effect-recorded");
        assertThat(first.at("/receipts/0/inputSchemaVersion")).isEqualTo("1");
        assertThat(send(type, mediaType, data).line()).isEqualTo("200 duplicate-or-replay-suppressed");
    }

    @Test
    void consumerThatListsVersionsChangesNothingForTheOthers() {
        Response response = send("versioned", "application/json", "{}");

        assertThat(response.line()).isEqualTo("201 effect-recorded");
        assertThat(response.body().path("receipts").findValuesAsString("inputSchemaVersion"))
                .containsExactly("1", "1");
    }

    @Test
    void eventWithoutAVersionIsFoundAsVersion1() {
        Response response = send("second", "application/json", "{}");

        assertThat(response.line()).isEqualTo("422 contract-update-required schema-version-not-accepted");
        assertThat(response.body().path("receipts").findValuesAsString("consumer"))
                .containsExactly("plain");
        for (String list : List.of("/rejections", "/receipts")) {
            assertThat(running.client().get(list + "?schemaVersion=1&id=" + id).items())
                    .hasSize(1);
        }
        assertThat(running.client()
                        .get(
                                "/console/incident?reason=schema-version-not-accepted&consumer=second&type=second&schemaVersion=1")
                        .text())
                .contains("second does not accept schema version 1", "Change the consumer");
    }

    @ParameterizedTest
    @ValueSource(strings = {"2", "\"2.0\"", "\"10\"", "1.5", "true", "{\"major\":2}"})
    void unknownVersionIsRejectedWithoutTheAdviceToAcceptAll(String version) {
        String data = "{\"schemaVersion\":%s}".formatted(version);

        Response response = send("plain", "application/json", data);

        assertThat(response.line()).isEqualTo("422 contract-update-required schema-version-not-accepted");
        assertThat(response.at("/detail"))
                .contains("accepts only schema version 1")
                .doesNotContain("\"*\"");
        assertThat(send("any", "application/json", data).status()).isEqualTo(201);
    }

    @Test
    void defaultDoesNotHideAValueThatHasTheWrongMediaType() {
        Response response = send("read", "application/x-www-form-urlencoded", "{\"note\":\"a\"}");

        assertThat(response.line()).isEqualTo("422 contract-update-required missing-data-note");
        assertThat(response.at("/detail")).contains("application/json");
    }

    @Test
    void conditionDoesNotFilterDataThatHaveTheWrongMediaType() {
        assertThat(send("live", "application/x-www-form-urlencoded", "{\"live\":true}")
                        .line())
                .isEqualTo("422 contract-update-required missing-data-live");
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "a\\u0000b", "\\ud800", "*"})
    void incidentOfAVersionThatNoContractCanListHasAPage(String version) {
        assertThat(send("plain", "application/json", "{\"schemaVersion\":\"%s\"}".formatted(version))
                        .status())
                .isEqualTo(422);

        send("star", "application/json", """
                {"schemaVersion":"%s","theNote":"a"}""".formatted(version));

        for (JsonNode incident : running.client().get("/incidents").items()) {
            Response page = running.client()
                    .get("/console/incidents/" + incident.path("id").asString());
            assertThat(page.status()).isEqualTo(200);
        }
    }

    @Test
    @ExtendWith(OutputCaptureExtension.class)
    void sampleIsStrictAndNamesItsSettings(CapturedOutput log) {
        try (RunningReceiver sample = RunningReceiver.start(OnH2.Database.newDatabase())) {
            Response response = sample.client().post("/events", headers(ReceiverClient.TYPE, "application/json"), "{}");

            assertThat(response.body().path("violations").findValuesAsString("reason"))
                    .containsExactly("missing-subject", "source-outside-orders-boundary", "missing-schema-version");
            assertThat(response.text())
                    .contains(
                            "event-receipts.require-subject",
                            "event-receipts.require-schema-version",
                            "event-receipts.boundary.sources");
            assertThat(log).contains("The sample's strict rules apply");
        }
    }

    @Test
    @ExtendWith(OutputCaptureExtension.class)
    void filesThatTheQuickStartCopiesKeepTheRulesOfTheSample(CapturedOutput log, @TempDir Path checkout)
            throws IOException {
        // Each command has one source, because PowerShell's cp takes no more.
        Matcher copy =
                Pattern.compile("(?m)^cp (?:-r )?(\\S+) \\.$").matcher(Files.readString(Project.file("README.md")));
        while (copy.find()) {
            Path source = Project.file(copy.group(1));
            FileSystemUtils.copyRecursively(source, checkout.resolve(source.getFileName()));
        }

        try (RunningReceiver restarted = RunningReceiver.start(
                OnH2.Database.newDatabase(),
                "--event-receipts.contracts=" + checkout.resolve("contracts"),
                "--spring.config.additional-location=optional:file:" + checkout.resolve("application.yaml"))) {
            Response response =
                    restarted.client().post("/events", headers(ReceiverClient.TYPE, "application/json"), "{}");

            assertThat(response.body().path("violations").findValuesAsString("reason"))
                    .containsExactly("missing-subject", "source-outside-orders-boundary", "missing-schema-version");
            assertThat(log).contains("urn:checkout: (event-receipts.boundary.sources)", "a proxy or a tunnel");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"/events", "/replays"})
    void malformedJsonIsAnsweredWithItsLineAndColumn(String path) {
        Response response = running.client().post(path, headers("plain", "application/json"), "{\n\"events\": {,}}");

        assertThat(response.at("/detail")).contains("line 2, column 12");
    }

    private Response send(String type, String mediaType, String data) {
        return running.client().post("/events", headers(type, mediaType), data);
    }

    private Map<String, String> headers(String type, String mediaType) {
        var headers =
                new HashMap<>(Map.of("ce-specversion", "1.0", "ce-id", id, "ce-source", "/jobs", "ce-type", type));
        if (mediaType != null) {
            headers.put("Content-Type", mediaType);
        }
        return headers;
    }
}
