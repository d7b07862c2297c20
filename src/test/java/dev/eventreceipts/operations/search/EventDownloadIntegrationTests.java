package dev.eventreceipts.operations.search;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.eventreceipts.core.cloudevent.Delivery;
import dev.eventreceipts.core.revision.ContractDirectory;
import dev.eventreceipts.fixtures.EventBuilder;
import dev.eventreceipts.fixtures.PostgresServer;
import dev.eventreceipts.fixtures.ReceiverClient;
import dev.eventreceipts.fixtures.ReceiverClient.Response;
import dev.eventreceipts.fixtures.RunningReceiver;
import java.net.http.HttpClient;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** {@code GET /receipts/{id}/event} returns what the producer has sent, in a form that it can send again. */
@Tag("slow")
class EventDownloadIntegrationTests {

    private static final String STRUCTURED = "application/cloudevents+json";

    private static RunningReceiver running;
    private static ReceiverClient client;

    @BeforeAll
    static void start() {
        ContractDirectory contracts = new ContractDirectory();
        contracts.write("all", "{ id: all, types: ['*'] }");
        running = RunningReceiver.start(PostgresServer.newDatabase(), "--event-receipts.contracts=" + contracts.path());
        client = running.client();
    }

    @AfterAll
    static void stop() {
        running.close();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            application/json            | { "price": 1.50 } | application/json
            text/xml;charset=ISO-8859-1 | <a>ü</a>          | text/xml;charset=ISO-8859-1
            application/avro            | \377\376\200      | application/avro
            text/html                   | <script></script> | text/html
            application/json            | ''                | application/json
                                        | [1]               | application/json
                                        | <script></script> | application/octet-stream
                                        | ''                | application/octet-stream
            """)
    void eventComesBackWithItsAttributesAndBytesAndIsADuplicate(String mediaType, String text, String answered)
            throws Exception {
        byte[] data = text.getBytes(StandardCharsets.ISO_8859_1);
        Map<String, String> headers = EventBuilder.order()
                .source("/shops/a%2520b")
                .subject("%E6%B3%A8%20%2250%25%22")
                .time("2016-12-31T23:59:60.10Z")
                .dataschema("urn:schema:1")
                .extensions(Map.of("note", "", "schemaversion", 1))
                .datacontenttype(mediaType)
                .headers();

        var response = download(client.post("/events", headers, data));

        headers.put("Content-Type", answered);
        assertThat(eventHeaders(response)).containsAllEntriesOf(headers).hasSameSizeAs(headers);
        assertThat(response.body()).isEqualTo(data);
        assertIsDuplicate(response);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            text/plain                         | 600  | text/plain
            text/plain                         | 700  | application/cloudevents+json
            text/plain                         | 9000 | application/cloudevents+json
            text/plain;charset=unknown         | 1    | application/cloudevents+json
            text/plain;empty=                  | 1    | application/cloudevents+json
            application/cloudevents+json       | 1    | application/cloudevents+json
            Application/CloudEvents-batch+json | 1    | application/cloudevents+json
            """)
    void structuredModeCarriesWhatHeadersCannot(String mediaType, int subjectLength, String answered) throws Exception {
        String event = """
                {"specversion":"1.0","id":"%s","source":"urn:a","type":"a","subject":"%s","datacontenttype":"%s","data":"x"}""".formatted(ReceiverClient.newId(), "ü".repeat(subjectLength), mediaType);

        var response = download(client.post("/events", Map.of("Content-Type", STRUCTURED), event));

        assertThat(response.headers().allValues("Content-Type")).containsExactly(answered);
        assertIsDuplicate(response);
    }

    @Test
    void erasedEventIsGoneAndItsPageOffersNoDownload() {
        String id = ReceiverClient.newId();
        String receipt = client.binary(id, "{}").at("/receipts/0/href");
        assertThat(client.get(receipt + "/event").text()).isEqualTo("{}");
        assertThat(client.get("/console" + receipt).text()).contains(receipt + "/event");

        client.postJson("/erasures", """
                {"source":"%s","id":"%s","reason":"a request"}""".formatted(ReceiverClient.SOURCE, id));

        await().untilAsserted(
                        () -> assertThat(client.get(receipt + "/event").line()).isEqualTo("410  data-removed"));
        assertThat(client.get("/console" + receipt).text()).contains(id).doesNotContain(receipt + "/event");
        assertThat(client.get("/receipts/" + UUID.randomUUID() + "/event").line())
                .isEqualTo("404  not-found");
    }

    /** Downloads as a browser would, and checks the headers that protect it. */
    private static HttpResponse<byte[]> download(Response recorded) throws Exception {
        var request = client.request(recorded.at("/receipts/0/href") + "/event").header("Accept", "text/html");
        var response = HttpClient.newHttpClient().send(request.build(), HttpResponse.BodyHandlers.ofByteArray());
        assertThat(response.statusCode()).isEqualTo(200);
        assertThat(response.headers().firstValue("Content-Disposition").orElseThrow())
                .matches("attachment; filename=.*[.](bin|json)");
        assertThat(response.headers().allValues("X-Content-Type-Options")).containsOnly("nosniff");
        assertThat(response.headers().allValues("Content-Security-Policy")).containsOnly("sandbox; default-src 'none'");
        return response;
    }

    private static Map<String, String> eventHeaders(HttpResponse<?> response) {
        Map<String, String> headers = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
        response.headers().map().forEach((name, values) -> headers.put(name, String.join(",", values)));
        headers.keySet().removeIf(name -> !Delivery.isEventHeader(name));
        return headers;
    }

    private static void assertIsDuplicate(HttpResponse<byte[]> response) {
        assertThat(client.post("/events", eventHeaders(response), response.body())
                        .line())
                .isEqualTo("200 duplicate-or-replay-suppressed");
    }
}
