package dev.eventreceipts.core.cloudevent;

import static dev.eventreceipts.core.cloudevent.Deliveries.event;
import static dev.eventreceipts.core.cloudevent.Deliveries.read;
import static dev.eventreceipts.core.cloudevent.Deliveries.structured;
import static dev.eventreceipts.core.cloudevent.Deliveries.valid;
import static org.assertj.core.api.Assertions.assertThat;

import io.cloudevents.core.builder.CloudEventBuilder;
import io.cloudevents.http.HttpMessageFactory;
import io.cloudevents.jackson.JsonFormat;
import java.net.URI;
import java.time.OffsetDateTime;
import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class CloudEventWriterTests {

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            time            | "2016-12-31T23:59:60.1234567891Z"
            dataschema      | "https://example.test/a?b#c"
            datacontenttype | "application/json; charset=utf-8"
            subject         | "\\"ü\\\\ 😀"
            flag            | true
            sequenceno      | -2147483648
            note            | "1"
            data            | { "schemaVersion": 1.0, "a": [1e400, 0.10, "\\ud800"], "b": {} }
            """)
    void writtenEventIsReadAsTheSameEvent(String member, String json) {
        ValidEvent event = valid(read(structured(event(member, json))));

        Delivery written = CloudEventWriter.toDelivery(event, "shop");

        assertThat(valid(read(written))).usingRecursiveComparison().isEqualTo(event);
        assertThat(Ids.contentId(valid(read(written)))).isEqualTo(Ids.contentId(event));
        assertThat(written.producer()).isEqualTo("shop");
        assertThat(valid(read(CloudEventWriter.toBinaryDelivery(event))))
                .usingRecursiveComparison()
                .ignoringFields("extensions", "datacontenttype") // all are text there
                .isEqualTo(event);
    }

    @ParameterizedTest
    @CsvSource(textBlock = """
            2016-12-31T23:59:60Z,               2016-12-31T23:59:59Z
            2026-01-02T03:04:05.1234567899999Z, 2026-01-02T03:04:05.123456789Z
            2026-01-02t03:04:05z,               2026-01-02T03:04:05Z
            2026-01-02T03:04:05-00:00,          2026-01-02T03:04:05Z
            2026-01-02T03:04:05+18:00,          2026-01-02T03:04:05+18:00
            2026-01-02T03:04:05+18:01,
            2026-01-02T03:04:05-23:59,
            """)
    void handlerGetsTheTimeAsFarAsJavaHasIt(String received, OffsetDateTime expected) {
        var event = CloudEventWriter.toSdkEvent(valid(read(structured(event("time", '"' + received + '"')))));

        assertThat(event.getTime()).isEqualTo(expected);
        assertThat(event.getData().toBytes()).asString().isEqualTo(Deliveries.DATA);
    }

    @ParameterizedTest
    @CsvSource({"application/json, true", "application/octet-stream, false"})
    void eventOfTheSdkIsWrittenAsTheSdkWritesIt(String mediaType, boolean isJson) {
        var event = CloudEventBuilder.v1()
                .withId("1")
                .withSource(URI.create("urn:shop"))
                .withType("order.placed")
                .withTime(OffsetDateTime.parse("2026-01-02T03:04:00+02:00"))
                .withExtension("flag", true)
                .withExtension("count", 1)
                .withExtension("link", URI.create("urn:link"))
                .withExtension("bytes", new byte[] {1, 2})
                .withData(mediaType, new byte[] {'{', '}'})
                .build();

        assertThat(StrictJson.parse(new JsonEventFormat(isJson).serialize(event)))
                .isEqualTo(StrictJson.parse(new JsonFormat().serialize(event)));
    }

    @Test
    void headersArePercentEncodedWhichTheSdkOmits() {
        ValidEvent event = valid(read(structured(event("subject", "\"5% €\""))));
        Map<String, String> sdk = new HashMap<>();
        HttpMessageFactory.createWriter(sdk::put, body -> {}).writeBinary(CloudEventWriter.toSdkEvent(event));

        assertThat(sdk).containsEntry("ce-subject", "5% €");
        assertThat(CloudEventWriter.toBinaryDelivery(event).headers())
                .contains(new Header("ce-subject", "5%25%20%E2%82%AC"));
    }

    @Test
    void dataOfAnotherMediaTypeIsWrittenInBase64() {
        String event = event("type", "\"unread\"", "datacontenttype", "\"text/plain\"", "data", "\"a\"");
        ValidEvent text = valid(read(structured(event), false, false));
        Delivery written = CloudEventWriter.toDelivery(text, null);

        assertThat(written.body()).asString().contains("\"data_base64\":\"YQ==\"");
        assertThat(valid(read(written, false, false)))
                .usingRecursiveComparison()
                .isEqualTo(text);
    }
}
