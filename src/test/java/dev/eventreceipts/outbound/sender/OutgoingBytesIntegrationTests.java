package dev.eventreceipts.outbound.sender;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.eventreceipts.core.cloudevent.CloudEventWriter;
import dev.eventreceipts.core.cloudevent.Delivery;
import dev.eventreceipts.core.cloudevent.Header;
import dev.eventreceipts.core.cloudevent.ValidEvent;
import dev.eventreceipts.core.ledger.ReceiptRepository;
import dev.eventreceipts.core.revision.ContractDirectory;
import dev.eventreceipts.fixtures.OnH2;
import dev.eventreceipts.fixtures.ReceiverClient;
import dev.eventreceipts.fixtures.RunningReceiver;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.URLConnection;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Fixes the bytes of outgoing events, including the order of headers and members, because signatures and receivers
 * depend on them. An upgrade of the CloudEvents SDK must not change them.
 */
@Tag("slow")
class OutgoingBytesIntegrationTests {

    private static final String STRUCTURED = "application/cloudevents+json";

    private static RunningReceiver running;

    @BeforeAll
    static void start() {
        ContractDirectory contracts = new ContractDirectory();
        contracts.write("all", "{ id: all, types: ['*'] }");
        running = RunningReceiver.start(OnH2.Database.newDatabase(), "--event-receipts.contracts=" + contracts.path());
    }

    @AfterAll
    static void stop() {
        running.close();
    }

    @Test
    void attributesAndJsonStayAsTheProducerWroteThem() throws IOException {
        Outgoing out = receive("""
                {"data":{ "b": 1.50,
                "a": [1e3, "\\u00fc"] },"time":"2016-12-31t23:59:60.1000000000z","zone":"a \\"ü\\"","flag":true,\
                "count":-7,"digits":"1","note":"","subject":"5% €😀","dataschema":"HTTP://A.test/%7e/./s#",\
                "type":"a/ü","source":"HTTP://Shop.test:80/a/../b%2fc//?","id":"1 +%41",\
                "schemaversion":1,"specversion":"1.0"}""");

        String json = """
                {"specversion":"1.0","id":"1 +%41","source":"HTTP://Shop.test:80/a/../b%2fc//?","type":"a/ü",\
                "dataschema":"HTTP://A.test/%7e/./s#","subject":"5% €😀","note":"","flag":true,"zone":"a \\"ü\\"",\
                "count":-7,"digits":"1","time":"2016-12-31t23:59:60.1000000000z","schemaversion":1,\
                "data":{ "b": 1.50, "a": [1e3, "\\u00fc"] }}""";
        String binary = """
                ce-specversion=1.0
                ce-id=1%20+%2541
                ce-source=HTTP://Shop.test:80/a/../b%252fc//?
                ce-type=a/%C3%BC
                Content-Type=application/json
                ce-dataschema=HTTP://A.test/%257e/./s#
                ce-subject=5%25%20%E2%82%AC%F0%9F%98%80
                ce-note=
                ce-flag=true
                ce-zone=a%20%22%C3%BC%22
                ce-count=-7
                ce-digits=1
                ce-time=2016-12-31t23:59:60.1000000000z
                ce-schemaversion=1
                { "b": 1.50,
                "a": [1e3, "\\u00fc"] }""";
        assertThat(out.structuredRequest()).isEqualTo("Content-Type=" + STRUCTURED + "\n" + json);
        assertThat(out.export()).isEqualTo(json + "\n");
        assertThat(out.binaryRequest()).isEqualTo(binary);
        assertThat(out.download()).isEqualTo(withContentTypeLast(binary, "application/json", "{ \"b\""));
        assertThat(out.topicRecord()).isEqualTo("""
                ce_specversion=1.0
                ce_id=1 +%41
                ce_source=HTTP://Shop.test:80/a/../b%2fc//?
                ce_type=a/ü
                content-type=application/json
                ce_dataschema=HTTP://A.test/%7e/./s#
                ce_subject=5% €😀
                ce_note=
                ce_flag=true
                ce_zone=a "ü"
                ce_count=-7
                ce_digits=1
                ce_time=2016-12-31t23:59:60.1000000000z
                ce_schemaversion=1
                { "b": 1.50,
                "a": [1e3, "\\u00fc"] }""");
    }

    @Test
    void otherDataIsBase64OnlyInJsonAndItsMediaTypeIsNotEncoded() throws IOException {
        Outgoing out = receive("""
                {"specversion":"1.0","id":"2","source":"../text","type":"a","time":"2026-01-02T03:04:00-23:59",\
                "datacontenttype":"text/plain; a=\\"5% b\\"","data":"Käse"}""");

        String json = """
                {"specversion":"1.0","id":"2","source":"../text","type":"a",\
                "datacontenttype":"text/plain; a=\\"5% b\\"","time":"2026-01-02T03:04:00-23:59",\
                "data_base64":"S8Okc2U="}""";
        String binary = """
                ce-specversion=1.0
                ce-id=2
                ce-source=../text
                ce-type=a
                Content-Type=text/plain; a="5% b"
                ce-time=2026-01-02T03:04:00-23:59
                Käse""";
        assertThat(out.structuredRequest()).isEqualTo("Content-Type=" + STRUCTURED + "\n" + json);
        assertThat(out.export()).isEqualTo(json + "\n");
        assertThat(out.binaryRequest()).isEqualTo(binary);
        assertThat(out.topicRecord()).isEqualTo(binary.replace("ce-", "ce_").replace("Content-Type", "content-type"));
        assertThat(out.download()).isEqualTo(withContentTypeLast(binary, "text/plain; a=\"5% b\"", "Käse"));
    }

    @Test
    void eventWithoutDataHasAnEmptyBodyAndARecordWithoutValue() throws IOException {
        String json = """
                {"specversion":"1.0","id":"3","source":"urn:empty","type":"a"}""";
        Outgoing out = receive(json);

        String headers = "ce-specversion=1.0\nce-id=3\nce-source=urn:empty\nce-type=a\n";
        assertThat(out.structuredRequest()).isEqualTo("Content-Type=" + STRUCTURED + "\n" + json);
        assertThat(out.export()).isEqualTo(json + "\n");
        assertThat(out.binaryRequest()).isEqualTo(headers);
        assertThat(out.topicRecord()).isEqualTo(headers.replace("ce-", "ce_") + "(no value)");
        assertThat(out.download()).isEqualTo(headers + "Content-Type=application/octet-stream\n");
    }

    @Test
    void envelopeInTheDataLeavesInStructuredMode() throws IOException {
        String json = """
                {"specversion":"1.0","id":"4","source":"urn:envelope","type":"a",\
                "datacontenttype":"application/cloudevents+json","data":{"id": "5"}}""";
        Outgoing out = receive(json);

        assertThat(out.structuredRequest()).isEqualTo("Content-Type=" + STRUCTURED + "\n" + json);
        assertThat(out.export()).isEqualTo(json + "\n");
        assertThat(out.topicRecord()).isEqualTo("content-type=" + STRUCTURED + "\n" + json);
        assertThat(out.download()).isEqualTo("Content-Type=" + STRUCTURED + "\n" + json);
    }

    /** Tomcat sends {@code Content-Type} after the other headers. */
    private static String withContentTypeLast(String message, String mediaType, String startOfBody) {
        String line = "Content-Type=" + mediaType + "\n";
        return message.replace(line, "").replace(startOfBody, line + startOfBody);
    }

    private static Outgoing receive(String json) {
        var response = running.client().post("/events", Map.of("Content-Type", STRUCTURED), json);
        assertThat(response.line()).as(response.text()).isEqualTo("201 effect-recorded");
        String href = response.at("/receipts/0/href");
        UUID id = UUID.fromString(href.substring(href.lastIndexOf('/') + 1));
        var receipt = running.bean(ReceiptRepository.class).findById(id).orElseThrow();
        return new Outgoing(href, receipt.event().toValidEvent());
    }

    /** The forms in which a recorded event leaves, each as its header lines followed by its body. */
    private record Outgoing(String href, ValidEvent event) {

        String structuredRequest() {
            Delivery request = CloudEventWriter.toDelivery(event, null);
            return toText(request.headers(), request.body());
        }

        String binaryRequest() {
            Delivery request = CloudEventWriter.toBinaryDelivery(event);
            return toText(request.headers(), request.body());
        }

        String topicRecord() {
            var record = TopicSender.toRecord("orders", null, event);
            List<Header> headers = Stream.of(record.headers().toArray())
                    .map(header -> new Header(header.key(), new String(header.value(), UTF_8)))
                    .toList();
            return toText(headers, record.value());
        }

        String export() {
            return running.client()
                    .get("/events.jsonl?source=" + ReceiverClient.encode(event.source()))
                    .text();
        }

        /** Uses {@link URLConnection}, because it keeps the order and the case of the headers' names. */
        String download() throws IOException {
            URLConnection connection = URI.create("http://localhost:" + running.port() + href + "/event")
                    .toURL()
                    .openConnection();
            try (InputStream body = connection.getInputStream()) {
                List<Header> headers = new ArrayList<>();
                for (int i = 1; connection.getHeaderFieldKey(i) != null; i++) {
                    headers.add(new Header(connection.getHeaderFieldKey(i), connection.getHeaderField(i)));
                }
                headers.removeIf(header -> !Delivery.isEventHeader(header.name()));
                return toText(headers, body.readAllBytes());
            }
        }

        private static String toText(List<Header> headers, byte @Nullable [] body) {
            return headers.stream()
                            .map(header -> header.name() + "=" + header.value() + "\n")
                            .collect(Collectors.joining())
                    + (body == null ? "(no value)" : new String(body, UTF_8));
        }
    }
}
