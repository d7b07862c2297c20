package dev.eventreceipts.inbound.delivery;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.eventreceipts.WebhookListener;
import dev.eventreceipts.core.cloudevent.Fingerprint;
import dev.eventreceipts.core.revision.ContractDirectory;
import dev.eventreceipts.fixtures.PostgresServer;
import dev.eventreceipts.fixtures.ReceiverClient;
import dev.eventreceipts.fixtures.ReceiverClient.Response;
import dev.eventreceipts.fixtures.RunningReceiver;
import dev.eventreceipts.fixtures.WebServer;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.security.crypto.bcrypt.BCrypt;
import tools.jackson.databind.JsonNode;

/** Senders that deviate from the specification get through if they are set up as {@code providers.md} says. */
class RealSendersIntegrationTests {

    private static final ContractDirectory CONTRACTS = new ContractDirectory();

    /**
     * The media type and the body that the target has got, or what the listener has read, by the event's type and id.
     */
    private static final Map<String, String> EFFECTS = new ConcurrentHashMap<>();

    private static WebServer target;
    private static RunningReceiver receiver;

    private final String id = ReceiverClient.newId();

    record Order(String orderId) {}

    static class Listeners {

        @WebhookListener(id = "tree", from = "dapr", type = "tree")
        void read(Order order, JsonNode data) {
            EFFECTS.put("tree " + order.orderId(), data.toString());
        }
    }

    @BeforeAll
    static void start() throws IOException {
        target = new WebServer(exchange -> {
            var headers = exchange.getRequestHeaders();
            EFFECTS.put(
                    headers.getFirst("ce-type") + " " + headers.getFirst("ce-id"),
                    headers.getFirst("Content-Type") + " "
                            + new String(exchange.getRequestBody().readAllBytes(), UTF_8));
            WebServer.answer(200).handle(exchange);
        });
        CONTRACTS.write("order", """
                id: order
                from: [dapr]
                types: [order]
                versions: [1, 2]
                reads: [{ field: orderId, type: string }, { field: unit, type: string, default: kg }]
                order: { key: orderId, mode: once }
                deliver-to: erp
                """);
        CONTRACTS.write("declared", """
                id: declared
                from: [dapr]
                types: [declared]
                accepts: [{ version: 1, dataschema: "urn:schema:1" }, { version: 2, dataschema: "urn:schema:2" }]
                reads: [{ field: a, type: string }]
                """);
        CONTRACTS.write("bytes", "{ id: bytes, from: [dapr], types: [bytes], deliver-to: erp }");
        CONTRACTS.write("log", "{ id: log, from: [eventarc, aws, legacy], types: [log] }");
        CONTRACTS.write(
                "titles",
                "{ id: titles, from: [aws], types: [title], versions: [1, 2], reads: [{ field: a, type: string }] }");
        List<String> settings = new ArrayList<>(List.of(
                "--event-receipts.contracts=" + CONTRACTS.path(),
                "--event-receipts.targets.erp.url=" + target.url(),
                "--event-receipts.targets.erp.idempotent=true",
                "--event-receipts.operators.ada.password=" + BCrypt.hashpw("secret", BCrypt.gensalt(4)),
                "--event-receipts.operators.ada.role=admin",
                "--event-receipts.producers.eventarc.decode-headers=false",
                "--event-receipts.producers.legacy.webhook.events=/",
                "--event-receipts.producers.legacy.webhook.id={/source} {/id}"));
        for (String producer : List.of("dapr", "eventarc", "aws", "legacy")) {
            String prefix = "--event-receipts.producers." + producer;
            settings.add(
                    prefix + ".tokens=" + Fingerprint.sha256(tokenOf(producer).getBytes(UTF_8)));
            settings.add(prefix + ".sources=urn:" + producer);
        }
        receiver = RunningReceiver.start(
                PostgresServer.newDatabase(),
                beans -> beans.registerBean(Listeners.class, Listeners::new),
                settings.toArray(String[]::new));
    }

    @AfterAll
    static void stop() {
        receiver.close();
        target.close();
    }

    @ParameterizedTest
    @ValueSource(strings = {"application/octet-stream", "text/plain; charset=utf-8"})
    void fieldsOfUnlabelledJsonAreReadAndAdapted(String mediaType) {
        String data = "{\"orderId\": \"%s\"}".formatted(id);

        assertThat(sendBinary("dapr", "order", id, data, "Content-Type", mediaType)
                        .status())
                .isEqualTo(201);
        await().until(() -> EFFECTS.containsKey("order " + id));
        sendBinary("dapr", "order", id + "-again", data, "Content-Type", mediaType);

        assertThat(EFFECTS.get("order " + id)).isEqualTo("%s {\"orderId\":\"%s\",\"unit\":\"kg\"}", mediaType, id);
        await().until(() -> !operator()
                .get("/messages?outcome=superseded&id=" + id + "-again")
                .items()
                .isEmpty());
        assertThat(EFFECTS).doesNotContainKey("order " + id + "-again");
    }

    @Test
    void listenerGetsTheTreeOfUnlabelledJson() {
        sendBinary("dapr", "tree", id, "{\"orderId\": \"%s\"}".formatted(id), "Content-Type", "text/plain");

        await().until(() -> EFFECTS.containsKey("tree " + id));
        assertThat(EFFECTS.get("tree " + id)).isEqualTo("{\"orderId\":\"%s\"}", id);
    }

    @Test
    void consumerWithoutFieldsGetsTheBytesAsTheyCame() {
        sendBinary("dapr", "bytes", id, "{ \"a\" : 1.0 }", "Content-Type", "text/plain");

        await().until(() -> EFFECTS.containsKey("bytes " + id));
        assertThat(EFFECTS.get("bytes " + id)).isEqualTo("text/plain { \"a\" : 1.0 }");
    }

    @ParameterizedTest
    @CsvSource({", 2, 422", "2, 3, 422", "2, 1, 422", "2, 2, 201"})
    void unlabelledJsonIsNeverReadAsAnotherVersion(@Nullable String inExtension, int inData, int status) {
        String data = "{\"schemaVersion\": %d, \"orderId\": \"%s\"}".formatted(inData, id);
        String extension = inExtension == null ? "ce-other" : "ce-schemaversion";

        Response response = sendBinary(
                "dapr", "order", id, data, "Content-Type", "text/plain", extension, String.valueOf(inExtension));

        assertThat(response.status()).as(response.text()).isEqualTo(status);
    }

    @ParameterizedTest
    @CsvSource({"1, urn:schema:2, 422", "2, urn:schema:2, 201", "1, urn:schema:1, 201"})
    void versionInUnlabelledJsonMustAgreeWithItsDataschema(int inData, String dataschema, int status) {
        String data = "{\"schemaVersion\": %d, \"a\": \"x\"}".formatted(inData);

        Response response =
                sendBinary("dapr", "declared", id, data, "Content-Type", "text/plain", "ce-dataschema", dataschema);

        assertThat(response.status()).as(response.text()).isEqualTo(status);
    }

    @Test
    void textInAnotherCharsetIsNotReadAsUtf8() {
        Response response = sendBinary(
                "dapr", "order", id, "{\"orderId\": \"Ü\"}", "Content-Type", "text/plain; charset=ISO-8859-1");

        assertThat(response.status()).isEqualTo(422);
    }

    @Test
    void headersOfASenderThatDoesNotEncodeAreTakenAsTheyAre() {
        String rawId = "logs/x%2Factivity/" + id;

        assertThat(sendBinary("eventarc", "log", rawId, "{}", "Content-Type", "application/json")
                        .status())
                .isEqualTo(201);

        assertThat(operator()
                        .get("/receipts?id=" + ReceiverClient.encode(rawId))
                        .items())
                .hasSize(1);
        assertThat(sendWhole("/events", "eventarc", "application/cloudevents+json", "1.0", rawId)
                        .state())
                .isEqualTo("duplicate-or-replay-suppressed");
    }

    @Test
    void rejectionOfSuchASenderIsReplayedWithItsId() {
        String rawId = "50%25/" + id;
        Response rejected = sendBinary("eventarc", "later", rawId, "{}", "Content-Type", "application/json");
        CONTRACTS.write("later", "{ id: later, from: [eventarc], types: [later] }");

        assertThat(operator()
                        .postJson(rejected.at("/rejection") + "/replay", "{}")
                        .status())
                .isEqualTo(201);

        assertThat(operator()
                        .get("/receipts?id=" + ReceiverClient.encode(rawId))
                        .items())
                .hasSize(1);
    }

    @Test
    void eventWithTheWrongContentTypeHasATitleThatSaysSo() {
        assertThat(sendWhole("/events", "aws", "application/json", "1.0", id).reason())
                .isEqualTo("missing-id");

        assertThat(findTitles()).contains("log from aws must be sent with the Content-Type of a CloudEvent");
        assertThat(sendWhole("/events", "aws", "application/cloudevents+json", "1.0", id)
                        .status())
                .isEqualTo(201);
    }

    @Test
    void oldSpecVersionIsPointedToTheDefinitionThatReceivesIt() {
        assertThat(sendWhole("/events", "aws", "application/cloudevents+json", "0.3", id)
                        .at("/detail"))
                .contains("the definition legacy");

        assertThat(sendWhole("/webhooks/legacy", "legacy", "application/cloudevents+json", "0.3", id)
                        .state())
                .isEqualTo("effect-recorded");
    }

    @Test
    void incidentsOfTwoVersionsHaveDifferentTitles() {
        for (int version : List.of(1, 2)) {
            sendBinary(
                    "aws",
                    "title",
                    id + version,
                    "{\"schemaVersion\": " + version + "}",
                    "Content-Type",
                    "application/json");
        }

        assertThat(findTitles())
                .contains(
                        "titles cannot find the field a in events from aws (schema version 1)",
                        "titles cannot find the field a in events from aws (schema version 2)");
    }

    private static List<String> findTitles() {
        receiver.runTasksOf("IncidentWatcher");
        return operator()
                .get("/incidents")
                .items()
                .valueStream()
                .map(item -> item.path("title").asString())
                .toList();
    }

    private static ReceiverClient operator() {
        return receiver.client().asOperator("ada", "secret");
    }

    private static String tokenOf(String producer) {
        return "a-token-of-the-tests-for-" + producer;
    }

    /** @param more the name and the value of each further header */
    private static Response sendBinary(String producer, String type, String id, String data, String... more) {
        Map<String, String> headers = new HashMap<>(Map.of(
                "Authorization",
                "Bearer " + tokenOf(producer),
                "ce-specversion",
                "1.0",
                "ce-id",
                id,
                "ce-source",
                "urn:" + producer,
                "ce-type",
                type));
        for (int i = 0; i < more.length; i += 2) {
            headers.put(more[i], more[i + 1]);
        }
        return receiver.client().post("/events", headers, data);
    }

    private static Response sendWhole(String path, String producer, String mediaType, String specVersion, String id) {
        String event = """
                {"specversion": "%s", "id": "%s", "source": "urn:%s", "type": "log", "data": {}}""".formatted(specVersion, id, producer);
        return receiver.client()
                .post(path, Map.of("Authorization", "Bearer " + tokenOf(producer), "Content-Type", mediaType), event);
    }
}
