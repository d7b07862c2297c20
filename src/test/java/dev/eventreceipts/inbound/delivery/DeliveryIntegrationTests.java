package dev.eventreceipts.inbound.delivery;

import static org.assertj.core.api.Assertions.assertThat;

import dev.eventreceipts.fixtures.OnH2;
import dev.eventreceipts.fixtures.OnPostgres;
import dev.eventreceipts.fixtures.ReceiverClient;
import dev.eventreceipts.fixtures.ReceiverClient.Response;
import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.test.web.server.LocalServerPort;

/** What producers get for a delivery, on both databases. */
class DeliveryIntegrationTests {

    @Nested
    @OnH2
    class OnH2Tests extends Deliveries {}

    @Nested
    @OnPostgres
    class OnPostgresTests extends Deliveries {}

    abstract static class Deliveries {

        @LocalServerPort
        private int port;

        private ReceiverClient receiver;

        @BeforeEach
        void connect() {
            receiver = new ReceiverClient(port);
        }

        @ParameterizedTest
        @EnumSource
        void newEventReturns201(Mode mode) {
            String id = ReceiverClient.newId();

            Response response = send(mode, id, ReceiverClient.data(1, "paid"));

            assertThat(response.line()).isEqualTo("201 effect-recorded");
            assertThat(receiver.items("/receipts", id)).hasSize(1);
        }

        @ParameterizedTest
        @EnumSource
        void duplicateReturns200WithTheOriginalReceipt(Mode mode) {
            String id = ReceiverClient.newId();
            Response first = send(mode, id, ReceiverClient.data(1, "paid"));

            Response duplicate = send(mode, id, ReceiverClient.data(1, "paid"));

            assertThat(duplicate.line()).isEqualTo("200 duplicate-or-replay-suppressed");
            assertThat(duplicate.at("/receipts/0/id")).isEqualTo(first.at("/receipts/0/id"));
            assertThat(receiver.items("/receipts", id)).hasSize(1);
        }

        @ParameterizedTest
        @EnumSource
        void missingIdReturns400(Mode mode) {
            Response response = sendWithoutId(mode, ReceiverClient.data(1, "paid"));

            assertThat(response.line()).isEqualTo("400 rejected missing-id");
        }

        @ParameterizedTest
        @EnumSource
        void unknownSchemaVersionReturns422(Mode mode) {
            String id = ReceiverClient.newId();

            Response response = send(mode, id, ReceiverClient.data(3, "paid"));

            assertThat(response.line()).isEqualTo("422 contract-update-required schema-version-not-accepted");
            assertThat(receiver.items("/receipts", id)).isEmpty();
        }

        @Test
        void eventKeepsItsReceiptWhenItIsSentInAnotherModeOrVersion() {
            String id = ReceiverClient.newId();
            Response first = receiver.structured(id, ReceiverClient.data(1, "paid"));
            assertThat(first.line()).isEqualTo("201 effect-recorded");
            assertThat(first.headers()).containsEntry("Location", first.at("/receipts/0/href"));
            assertThat(first.at("/receipts/0/key")).isEqualTo("orders-projection@1:urn:checkout:orders:" + id);
            assertThat(first.body().at("/receipts/0/projection").toString()).isEqualTo("""
                    {"orderId":"order-104","status":"paid"}""");

            Response duplicate = receiver.binary(id, ReceiverClient.data(1, "paid"));
            assertThat(duplicate.line()).isEqualTo("200 duplicate-or-replay-suppressed");
            assertThat(duplicate.at("/receipts/0/id")).isEqualTo(first.at("/receipts/0/id"));
            assertThat(duplicate.at("/receipts/0/recordedAt")).isEqualTo(first.at("/receipts/0/recordedAt"));
            assertThat(duplicate.at("/receipts/0/duplicates")).isEqualTo("1");

            Response unknown = receiver.binary(id, ReceiverClient.data(3, "paid"));
            assertThat(unknown.line()).isEqualTo("422 contract-update-required schema-version-not-accepted");
            assertThat(unknown.at("/effect")).isEqualTo("false");

            assertThat(receiver.items("/receipts", id)).hasSize(1);
            assertThat(receiver.get(unknown.at("/rejection")).at("/reason")).isEqualTo("schema-version-not-accepted");
        }

        @Test
        void sampleIndentsResponsesButNotExports() {
            String id = ReceiverClient.newId();

            assertThat(receiver.binary(id, ReceiverClient.data(1, "paid")).text())
                    .contains("\n  \"state\": ");
            assertThat(receiver.get("/receipts?id=" + id).text()).contains("\n  \"items\": ");
            assertThat(receiver.get("/events.jsonl").text()).contains("\"id\":\"" + id);
        }

        @Test
        void byteOrderMarkIsNamed() {
            Response response = receiver.binary(ReceiverClient.newId(), "\uFEFF" + ReceiverClient.data(1, "paid"));

            assertThat(response.at("/detail")).contains("byte order mark");
        }

        @Test
        void otherContentUnderTheSameIdIsAConflict() {
            String id = ReceiverClient.newId();
            receiver.binary(id, ReceiverClient.data(1, "paid"));
            Response conflict = receiver.binary(id, ReceiverClient.data(1, "cancelled"));
            assertThat(conflict.line()).isEqualTo("409 rejected identity-conflict");
            assertThat(receiver.items("/receipts", id)
                            .at("/0/projection/status")
                            .asString())
                    .isEqualTo("paid");
        }

        @Test
        void receiptHasTheSameOutcomeInEveryResponse() {
            String id = ReceiverClient.newId();
            String first = receiver.binary(id, ReceiverClient.data(1, "paid")).at("/receipts/0/outcome");
            String duplicate =
                    receiver.binary(id, ReceiverClient.data(1, "paid")).at("/receipts/0/outcome");
            String listed = receiver.items("/receipts", id).at("/0/outcome").asString();
            assertThat(first).isEqualTo("recorded");
            assertThat(duplicate).isEqualTo(first);
            assertThat(listed).isEqualTo(first);
        }

        @Test
        void eachEventOfABatchHasItsOwnResult() {
            String good = ReceiverClient.newId();
            String rejected = ReceiverClient.newId();
            Response mixed = batch(event(good, 1), event(rejected, 3));
            assertThat(mixed.status()).isEqualTo(207);
            assertThat(mixed.at("/items/0/status")).isEqualTo("201");
            assertThat(mixed.at("/items/1/status")).isEqualTo("422");
            assertThat(mixed.at("/items/1/reason")).isEqualTo("schema-version-not-accepted");

            assertThat(batch(event(good, 1), event(ReceiverClient.newId(), 2)).status())
                    .isEqualTo(200);

            Response allRejected = batch(event(rejected, 3), event(ReceiverClient.newId(), 3));
            assertThat(allRejected.line()).isEqualTo("422 contract-update-required schema-version-not-accepted");
            assertThat(allRejected.body().required("items")).hasSize(2);
        }

        @Test
        void invalidEventRejectsTheWholeBatch() {
            String good = ReceiverClient.newId();
            Response response = batch(event(good, 1), event("", 1));
            assertThat(response.line()).isEqualTo("400 rejected missing-id");
            assertThat(response.at("/violations/0/location")).isEqualTo("/1");
            assertThat(receiver.items("/receipts", good)).isEmpty();
        }

        /** A Knative broker treats a success whose body is not an event as a failure, and delivers again. */
        @Test
        void senderThatPrefersNoBodyGetsNone() {
            Map<String, String> headers = new HashMap<>(ReceiverClient.headers(ReceiverClient.newId()));
            headers.put("Prefer", "reply");
            Response first = receiver.post("/events", headers, ReceiverClient.data(1, "paid"));
            assertThat(first.status()).isEqualTo(201);
            assertThat(first.text()).isEmpty();
            assertThat(first.headers()).containsKey("Location").doesNotContainKey("Content-Type");

            headers.put("Prefer", "return=minimal, wait=5");
            Response duplicate = receiver.post("/events", headers, ReceiverClient.data(1, "paid"));
            assertThat(duplicate.status()).isEqualTo(204);
            assertThat(duplicate.headers()).containsEntry("Preference-Applied", "return=minimal");

            Response rejected = receiver.post("/events", headers, ReceiverClient.data(3, "paid"));
            assertThat(rejected.line()).isEqualTo("422 contract-update-required schema-version-not-accepted");

            Response partlyRejected = receiver.post(
                    "/events",
                    Map.of("Content-Type", "application/cloudevents-batch+json", "Prefer", "return=minimal"),
                    "[" + event(ReceiverClient.newId(), 1) + "," + event(ReceiverClient.newId(), 3) + "]");
            assertThat(partlyRejected.status()).isEqualTo(207);
            assertThat(partlyRejected.at("/items/1/reason")).isEqualTo("schema-version-not-accepted");
        }

        @ParameterizedTest
        @ValueSource(strings = {"text/html", "application/xml", "application/cloudevents+json", "not a media type"})
        void responseIsTheSameForAnyAccept(String accept) {
            Map<String, String> headers = ReceiverClient.headers(ReceiverClient.newId());
            headers.put("Accept", accept);

            Response rejected = receiver.post("/events", headers, ReceiverClient.data(3, "paid"));
            Response first = receiver.post("/events", headers, ReceiverClient.data(1, "paid"));
            headers.put("Prefer", "return=minimal");
            Response duplicate = receiver.post("/events", headers, ReceiverClient.data(1, "paid"));

            assertThat(rejected.status()).isEqualTo(422);
            assertThat(rejected.headers()).containsEntry("Content-Type", "application/problem+json");
            assertThat(first.line()).isEqualTo("201 effect-recorded");
            assertThat(first.headers()).containsEntry("Content-Type", "application/json");
            assertThat(duplicate.status()).isEqualTo(204);
            assertThat(duplicate.headers()).doesNotContainKey("Content-Type");
        }

        @Test
        void contentEncodingMayBeAListOfIdentities() {
            Map<String, String> headers = ReceiverClient.headers(ReceiverClient.newId());
            headers.put("Content-Encoding", "identity, , Identity");
            assertThat(receiver.post("/events", headers, ReceiverClient.data(1, "paid"))
                            .status())
                    .isEqualTo(201);
            headers.put("Content-Encoding", "identity, gzip");
            assertThat(receiver.post("/events", headers, ReceiverClient.data(1, "paid"))
                            .status())
                    .isEqualTo(415);
        }

        @Test
        void mediaTypeWithQualityZeroIsNotChosen() {
            String id = ReceiverClient.newId();
            receiver.binary(id, ReceiverClient.data(1, "paid"));
            Response history =
                    receiver.send(receiver.request("/event-history?source=" + ReceiverClient.SOURCE + "&id=" + id)
                            .header("Accept", "application/cloudevents+json;q=0")
                            .build());
            assertThat(history.at("/event/id")).isEqualTo(id);
        }

        /** Whether an event's attributes are sent as headers, or in the body. */
        enum Mode {
            BINARY,
            STRUCTURED
        }

        private Response send(Mode mode, String id, String data) {
            return mode == Mode.BINARY ? receiver.binary(id, data) : receiver.structured(id, data);
        }

        private Response sendWithoutId(Mode mode, String data) {
            if (mode == Mode.BINARY) {
                Map<String, String> headers = ReceiverClient.headers("unused");
                headers.remove("ce-id");
                return receiver.post("/events", headers, data);
            }
            String event = """
                    {"specversion":"1.0","source":"%s","type":"%s","subject":"order-104","data":%s}""";
            return receiver.post(
                    "/events",
                    Map.of("Content-Type", "application/cloudevents+json"),
                    event.formatted(ReceiverClient.SOURCE, ReceiverClient.TYPE, data));
        }

        private Response batch(String... events) {
            return receiver.post(
                    "/events",
                    Map.of("Content-Type", "application/cloudevents-batch+json"),
                    "[" + String.join(",", events) + "]");
        }

        private static String event(String id, int schemaVersion) {
            return """
                    {"specversion":"1.0","id":"%s","source":"%s","type":"%s","subject":"order-104","data":%s}""".formatted(
                            id, ReceiverClient.SOURCE, ReceiverClient.TYPE, ReceiverClient.data(schemaVersion, "paid"));
        }
    }
}
