package dev.eventreceipts.core.revision;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.eventreceipts.fixtures.OnH2;
import dev.eventreceipts.fixtures.ReceiverClient;
import dev.eventreceipts.fixtures.ReceiverClient.Response;
import dev.eventreceipts.fixtures.RunningReceiver;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;

/** Contract files change while the receiver runs; producers and operators see it over HTTP. */
@ExtendWith(OutputCaptureExtension.class)
@Tag("slow")
class ContractChangeIntegrationTests {

    private static final Duration TIMEOUT = Duration.ofSeconds(5);

    private static final String CONTRACT = """
            id: orders@1
            types: [com.example.order.status.changed]
            result-version: 1
            accepts:
              - { version: 1, dataschema: "https://example.test/order/1" }
              - { version: 2, dataschema: "https://example.test/order/2", name: "2026-05-01" }
            reads: [{ field: status, type: string }]
            """;

    @TempDir
    private static Path directory;

    private static Path file;
    private static RunningReceiver running;
    private static ReceiverClient receiver;

    @BeforeAll
    static void start() throws IOException {
        file = Files.writeString(directory.resolve("orders.yaml"), CONTRACT);
        running = RunningReceiver.start(OnH2.Database.newDatabase(), "--event-receipts.contracts=" + directory);
        receiver = running.client();
    }

    @AfterAll
    static void stop() {
        running.close();
    }

    @Test
    void startupIsLoggedInOneLine(CapturedOutput output) {
        assertThat(output)
                .containsPattern("listens on http://127.0.0.1:%d for this machine only.* Database: jdbc:h2:.*"
                                .formatted(running.port())
                        + " Contracts: orders@1 from " + directory)
                .doesNotContain("SpringDoc", "strict rules");
    }

    @Test
    void changeTakesEffectWithin5Seconds(CapturedOutput output) throws IOException {
        String id = ReceiverClient.newId();
        String event = ReceiverClient.data(3, "paid");
        assertThat(receiver.binary(id, event).reason()).isEqualTo("schema-version-not-accepted");

        Files.writeString(file, CONTRACT.replace("reads:", "  - { version: 3 }\nreads:"));

        await().atMost(TIMEOUT).until(() -> receiver.binary(id, event).line().equals("201 effect-recorded"));
        assertThat(output).containsOnlyOnce("Contracts reloaded from " + directory + ": orders@1 changed");
    }

    @ParameterizedTest
    @ValueSource(strings = {"id: orders@1\ntypes: all", ""})
    void invalidOrMissingFileLeavesThePreviousContractActive(String text, CapturedOutput output) throws IOException {
        if (text.isEmpty()) {
            Files.delete(file);
        } else {
            Files.writeString(file, text);
        }
        String message = text.isEmpty()
                ? "there is no .yaml file with a contract"
                : file + ", line 2, column 8: types must be a list";

        ContractDirectory.reload(running.bean(ContractRegistry.class));
        assertThat(problem()).contains(message);
        assertThat(invalid()).isEqualTo("1.0");
        assertThat(output).containsOnlyOnce(message);
        assertThat(receiver.binary(ReceiverClient.newId(), ReceiverClient.data(1, "paid"))
                        .status())
                .isEqualTo(201);
        assertThat(receiver.get("/actuator/health/readiness").status()).isEqualTo(200);

        Files.writeString(file, CONTRACT);
        ContractDirectory.reload(running.bean(ContractRegistry.class));
        assertThat(problem()).isEmpty();
        assertThat(invalid()).isEqualTo("0.0");
    }

    private static String problem() {
        var consumers = receiver.get("/consumers");
        assertThat(consumers.status()).isEqualTo(200);
        return consumers.find("/problem").orElse("");
    }

    private static String invalid() {
        return receiver.get("/actuator/metrics/event_receipts.contracts.invalid")
                .at("/measurements/0/value");
    }

    @Test
    void schemaVersionIsAnIntegerANameOrADataschema() {
        assertThat(deliver("1", null).at("/receipts/0/inputSchemaVersion")).isEqualTo("1");
        assertThat(deliver("2", null).at("/receipts/0/inputSchemaVersion")).isEqualTo("2");
        assertThat(deliver("\"2026-05-01\"", null).at("/receipts/0/inputSchemaVersion"))
                .isEqualTo("2");
        assertThat(deliver(null, "https://example.test/order/2").at("/receipts/0/inputSchemaVersion"))
                .isEqualTo("2");
        assertThat(deliver("\"2026-05-02\"", null).line())
                .isEqualTo("422 contract-update-required schema-version-not-accepted");
        assertThat(deliver("\"2\"", null).at("/receipts/0/inputSchemaVersion")).isEqualTo("2");
        assertThat(deliver(null, "https://example.test/order/3").line())
                .isEqualTo("422 contract-update-required dataschema-mismatch");
        assertThat(deliver("\"2026-05-01\"", "https://example.test/order/1").line())
                .isEqualTo("422 contract-update-required dataschema-mismatch");
    }

    @Test
    void eventKeepsTheNameThatWasSent() {
        Response response = deliver("\"2026-05-01\"", null);

        assertThat(receiver.get("/event-history?source=" + ReceiverClient.SOURCE + "&id=" + response.at("/event/id"))
                        .at("/events/0/data/schemaVersion"))
                .isEqualTo("2026-05-01");
    }

    private static Response deliver(@Nullable String schemaVersion, @Nullable String dataschema) {
        Map<String, String> headers = ReceiverClient.headers(ReceiverClient.newId());
        if (dataschema != null) {
            headers.put("ce-dataschema", dataschema);
        }
        return receiver.post("/events", headers, "{\"schemaVersion\":%s,\"status\":\"paid\"}".formatted(schemaVersion));
    }
}
