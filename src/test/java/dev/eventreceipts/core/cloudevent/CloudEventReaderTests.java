package dev.eventreceipts.core.cloudevent;

import static dev.eventreceipts.core.cloudevent.Deliveries.batch;
import static dev.eventreceipts.core.cloudevent.Deliveries.binary;
import static dev.eventreceipts.core.cloudevent.Deliveries.event;
import static dev.eventreceipts.core.cloudevent.Deliveries.headers;
import static dev.eventreceipts.core.cloudevent.Deliveries.read;
import static dev.eventreceipts.core.cloudevent.Deliveries.reasons;
import static dev.eventreceipts.core.cloudevent.Deliveries.structured;
import static dev.eventreceipts.core.cloudevent.Deliveries.valid;
import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.core.JsonPointer;

class CloudEventReaderTests {

    @Test
    void binaryModeHasTheAttributesInHeaders() {
        Map<String, String> headers = headers();
        headers.remove("ce-id");
        headers.put("CE-Id", " \"evt 104\" ");
        headers.put("ce-subject", "100%2525");
        headers.put("ce-time", "2026-01-15t10:00:00.1234567891z");
        headers.put("ce-dataschema", "https://example.test/schemas/order-status/1");
        headers.put("Content-Type", " Application/JSON;\tcharset=no-such-charset ");
        headers.put("ce-correlationId", "c+1");
        headers.put("ce-empty", "");

        ValidEvent event = valid(read(binary(headers, Deliveries.DATA)));

        assertThat(event)
                .usingRecursiveComparison()
                .ignoringFields("data", "json", "schemaVersion")
                .isEqualTo(new ValidEvent(
                        "evt 104",
                        "urn:checkout:orders",
                        "paid",
                        "100%25",
                        "2026-01-15t10:00:00.1234567891z",
                        "https://example.test/schemas/order-status/1",
                        "Application/JSON; charset=no-such-charset",
                        Map.of("correlationid", "c+1", "empty", ""),
                        null,
                        event.json(),
                        null,
                        false,
                        null,
                        null,
                        false,
                        new UnlabelledJson()));
        assertThat(event.data()).asString().isEqualTo(Deliveries.DATA);
        assertThat(event.schemaVersion()).hasToString("1");
    }

    @Test
    void missingSchemaVersionNamesTheSettingThatRequiresIt() {
        assertThat(((ReadResult.Invalid) read(binary(Deliveries.headers(), "{}")))
                        .violations()
                        .get(0)
                        .detail())
                .endsWith("set event-receipts.require-schema-version=false.");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            2     | {}                     | 2
            "2"   | {}                     | 2
            "02"  | {}                     | 2
            "2.0" | {}                     | "2.0"
            true  | {}                     | "true"
            "2"   | {"schemaVersion":null} | 2
            "2"   | {"schemaVersion":3}    | 3
            """)
    void extensionNamesTheVersionInBothModesUnlessTheDataDoes(String extension, String data, String version) {
        Map<String, String> headers = headers();
        headers.put("ce-schemaversion", extension.replace("\"", ""));

        for (Delivery delivery :
                List.of(binary(headers, data), structured(event("schemaversion", extension, "data", data)))) {
            assertThat(valid(read(delivery, false, false)).schemaVersion()).hasToString(version);
        }
    }

    @Test
    void settingNamesAnotherExtensionForTheVersion() {
        Delivery delivery = structured(event("schemaversion", "2", "dataversion", "3", "data", null));

        assertThat(valid(read(delivery, false, false, "dataversion")).schemaVersion())
                .hasToString("3");
    }

    @Test
    void requiredVersionMustBeInTheData() {
        assertThat(reasons(read(structured(event("schemaversion", "2", "data", "{}")))))
                .containsExactly("missing-schema-version");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            "b" 2}            | 5
            "b":2,}           | 7
            "b":2             | 6
            "a":2}            | 4
            "b":2} {}         | 8
            "b":1e9999999999, | 17
            """)
    void malformedJsonIsAnsweredWithItsLineAndColumn(String secondLine, int column) {
        String json = "{\"a\":1,\n" + secondLine;

        for (Delivery delivery : List.of(binary(headers(), json), structured(json), batch(json))) {
            assertThat(((ReadResult.Invalid) read(delivery)).violations().get(0).detail())
                    .endsWith("The first error is at line 2, column " + column + ".");
        }
    }

    @Test
    void structuredModeHasTheAttributesInTheBody() {
        ValidEvent event = valid(read(structured(event(
                "subject", "\" 100%25 \\\"\"",
                "time", "null",
                "sequenceno", "2147483647",
                "flag", "false",
                "note", "\"\"",
                "datacontenttype", "\"application/vnd.order+json ; charset=utf-8\"",
                "data", "{ \"schemaVersion\" : 1.0 }",
                "data_base64", "null"))));

        assertThat(event.id()).isEqualTo("evt-104");
        assertThat(event.subject()).isEqualTo(" 100%25 \"");
        assertThat(event.time()).isNull();
        assertThat(event.datacontenttype()).isEqualTo("application/vnd.order+json ; charset=utf-8");
        assertThat(event.extensions())
                .isEqualTo(Map.of("sequenceno", 2147483647, "flag", false, "note", ""))
                .containsOnlyKeys("sequenceno", "flag", "note");
        assertThat(event.data()).asString().isEqualTo("{ \"schemaVersion\" : 1.0 }");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', nullValues = "-", textBlock = """
            ce-id              | -                       | missing-id
            ce-id              | ''                      | missing-id
            ce-id              | '""'                    | missing-id
            ce-id              | evt%00                  | invalid-id
            ce-id              | evt%FF                  | invalid-id
            ce-id              | evt%C2%85               | invalid-id
            ce-source          | -                       | missing-source
            ce-source          | urn:checkout:a b%20c    | invalid-source
            ce-source          | urn:billing:orders      | source-outside-orders-boundary
            ce-source          | urn:checkout            | source-outside-orders-boundary
            ce-type            | -                       | missing-type
            ce-type            | t%0A                    | invalid-type
            ce-subject         | -                       | missing-subject
            ce-subject         | 100%FF                  | invalid-subject
            ce-subject         | a%EF%BF%BFb             | invalid-subject
            ce-specversion     | -                       | missing-specversion
            ce-specversion     | 0.3                     | unsupported-context-version
            ce-specversion     | 1.0%20                  | unsupported-context-version
            ce-specversion     | %FF                     | invalid-specversion
            ce-time            | ''                      | invalid-time
            ce-time            | 2026-01-15T10:00:00Z%00 | invalid-time
            ce-dataschema      | schemas/order-status/1  | invalid-dataschema
            ce-note            | %1B[31m                 | invalid-note
            ce-trace-id        | abc                     | invalid-attribute-name
            ce-                | abc                     | invalid-attribute-name
            ce-data            | {}                      | invalid-attribute-name
            ce-data_base64     | e30=                    | invalid-attribute-name
            ce-datacontenttype | application/json        | invalid-datacontenttype
            CE-ID              | evt-104                 | invalid-id
            Content-Type       | -                       | -
            Content-Type       | text/json               | -
            Content-Type       | json                    | unsupported-content-type
            Content-Type       | */*                     | unsupported-content-type
            Content-Type       | application/json, a/b   | unsupported-content-type
            Content-Type       | text/plain              | unsupported-content-type
            content-type       | application/json        | unsupported-content-type
            Content-Type       | application/cloudevents+avro | unsupported-content-type
            Content-Type       | application/cloudeventsfoo | unsupported-content-type
            Content-Type       | application/cloudevents+json; x | unsupported-content-type
            Content-Encoding   | gzip                    | unsupported-content-encoding
            Content-Encoding   | identity, gzip          | unsupported-content-encoding
            Content-Encoding   | Identity                | -
            """)
    void wrongHeaderHasItsReason(String header, @Nullable String value, @Nullable String reason) {
        assertThat(reasons(read(binary(header, value)))).isEqualTo(reason == null ? List.of() : List.of(reason));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', nullValues = "-", textBlock = """
            id              | null                   | missing-id
            id              | 17                     | missing-id
            id              | {"a":1}                | missing-id
            id              | "a\\u0000"             | invalid-id
            id              | "a\\ud800"             | invalid-id
            source          | 1                      | missing-source
            source          | "urn:checkout:\\u00fc" | invalid-source
            type            | []                     | missing-type
            subject         | "a\\nb"                | invalid-subject
            specversion     | 1.0                    | missing-specversion
            time            | 1768471200             | invalid-time
            dataschema      | "a/b"                  | invalid-dataschema
            datacontenttype | ""                     | invalid-datacontenttype
            datacontenttype | 1                      | invalid-datacontenttype
            datacontenttype | "text/plain"           | unsupported-content-type
            sequenceno      | -2147483649            | invalid-sequenceno
            sequenceno      | 1.0                    | invalid-sequenceno
            meta            | {"a":1}                | invalid-meta
            correlationId   | "c-1"                  | invalid-attribute-name
            my.extension    | null                   | invalid-attribute-name
            data_base64     | "e30="                 | malformed-event
            data            | -                      | missing-schema-version
            """)
    void wrongMemberHasItsReason(String member, @Nullable String json, String reason) {
        assertThat(reasons(read(structured(event(member, json))))).containsExactly(reason);
    }

    @Test
    void allViolationsAreListedInTheValidationOrder() {
        assertThat(reasons(read(structured("""
                        {"b":1.5,"A":1,"B":2,"a":1.5,"datacontenttype":"x","dataschema":"x","time":"x","data":1,
                         "specversion":"2","subject":"x","source":"a b","data_base64":"e30="}"""))))
                .containsExactly(
                        "missing-id",
                        "missing-type",
                        "unsupported-context-version",
                        "invalid-source",
                        "invalid-time",
                        "invalid-dataschema",
                        "invalid-datacontenttype",
                        "invalid-b",
                        "invalid-a",
                        "invalid-attribute-name",
                        "malformed-event");
        assertThat(reasons(read(binary(Map.of(), ""))))
                .containsExactly(
                        "missing-id",
                        "missing-source",
                        "missing-type",
                        "missing-subject",
                        "missing-specversion",
                        "missing-schema-version");
    }

    @Test
    void violationNamesAttributesButQuotesNoValues() {
        Map<String, String> headers = headers();
        headers.put("ce-bad-name", "secret");
        headers.put("ce-time", "secret");
        headers.put("ce-source", "urn:secret");
        headers.put("ce-" + "x".repeat(65), "%FF");

        assertThat(read(binary(headers, "{}")))
                .isInstanceOfSatisfying(
                        ReadResult.Invalid.class,
                        invalid -> assertThat(invalid.violations())
                                .hasSize(5)
                                .anyMatch(violation -> violation.detail().contains("bad-name"))
                                .allSatisfy(violation -> assertThat(violation.code() + violation.detail())
                                        .endsWith(".")
                                        .doesNotContain("secret", "xxx")));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', nullValues = "-", textBlock = """
            {"schemaVersion":1e0}          | 1            | -
            {"schemaVersion":4294967297}   | 4294967297   | -
            {"schemaVersion":1e999999999}  | 1E+999999999 | -
            {"schemaVersion":9223372036854775808.0} | 9223372036854775808.0 | -
            {"schemaVersion":1.9}          | -            | missing-schema-version
            {"schemaVersion":1e-999999999} | -            | missing-schema-version
            {"schemaVersion":true}         | -            | missing-schema-version
            {"schemaVersion":"1"}          | -            | missing-schema-version
            {"schemaVersion":null}         | -            | missing-schema-version
            {"SchemaVersion":1}            | -            | missing-schema-version
            {"data":{"schemaVersion":1}}   | -            | missing-schema-version
            "{\\"schemaVersion\\":1}"      | -            | missing-schema-version
            null                           | -            | missing-schema-version
            ``                             | -            | missing-schema-version
            {"schemaVersion":1             | -            | malformed-event
            {"schemaVersion":1}{}          | -            | malformed-event
            """)
    void dataNamesItsSchemaVersionAsAnInteger(String data, @Nullable String version, @Nullable String reason) {
        String encoded = '"' + Base64.getEncoder().encodeToString(data.getBytes(StandardCharsets.UTF_8)) + '"';
        for (Delivery delivery :
                List.of(binary(headers(), data), structured(event("data", null, "data_base64", encoded)))) {
            ReadResult result = read(delivery);

            assertThat(reasons(result)).isEqualTo(reason == null ? List.of() : List.of(reason));
            if (version != null) {
                assertThat(valid(result).schemaVersion()).hasToString(version);
            }
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', nullValues = "-", textBlock = """
            {}                             | -
            {"schemaVersion":null}         | -
            {"schemaVersion":2.0}          | 2
            {"schemaVersion":2.1}          | "2.1"
            {"schemaVersion":true}         | "true"
            {"schemaVersion":"2026-05-01"} | "2026-05-01"
            {"schemaVersion":{"major":2}}  | "(not a single value)"
            """)
    void anyValueButNullIsAVersionUnlessAnIntegerIsRequired(String data, @Nullable String version) {
        ValidEvent event = valid(read(binary(headers(), data), true, false));

        assertThat(Objects.toString(event.schemaVersion(), null)).isEqualTo(version);
    }

    /** The official conformance cases need both settings. */
    @Test
    void subjectAndSchemaVersionAreOptionalIfConfigured() {
        String bare = event("subject", null, "data", null);
        assertThat(valid(read(structured(bare), false, false)))
                .satisfies(event -> assertThat(event.schemaVersion()).isNull())
                .satisfies(event -> assertThat(event.data()).isNull());
        assertThat(reasons(read(structured(event("subject", "\"\"")), false, false)))
                .containsExactly("invalid-subject");

        Map<String, String> text = headers();
        text.put("Content-Type", "text/plain");
        assertThat(reasons(read(binary(text, "{"), false, true))).containsExactly("unsupported-content-type");
        assertThat(valid(read(binary(text, "{"), false, false)).data())
                .asString()
                .isEqualTo("{");
    }

    @Test
    void batchHasEventsThatCanBeDeliveredAlone() {
        String other = event("id", "\"evt-105\"");
        ReadResult.Valid batch = (ReadResult.Valid) read(batch(" [ " + event() + " ,\n" + other + "]\r\n"));

        assertThat(batch.batch()).isTrue();
        assertThat(batch.events()).extracting(item -> item.event().id()).containsExactly("evt-104", "evt-105");
        assertThat(batch.events().get(1).delivery().body()).asString().isEqualTo(other);
        assertThat(valid(read(batch.events().get(1).delivery())).id()).isEqualTo("evt-105");
        assertThat(((ReadResult.Valid) read(batch("[]"))).events()).isEmpty();
    }

    @Test
    void invalidEventRejectsItsBatchAndIsLocated() {
        String events = String.join(",", event(), event("id", null), event("source", "\"urn:x\""));

        assertThat(read(batch("[" + events + "]"))).isInstanceOfSatisfying(ReadResult.Invalid.class, invalid -> {
            assertThat(invalid.violations())
                    .extracting(violation -> violation.code() + violation.location())
                    .containsExactly("missing-id/1", "source-outside-orders-boundary/2");
            assertThat(invalid.event()).isEqualTo(new EventSummary("urn:checkout:orders", null, "paid", "order-104"));
        });
        assertThat(reasons(read(batch("[" + "{},".repeat(40_000) + "{}]")))).hasSize(100);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "null", "42", "[null]", "[[]]", "[{}", "[{},]", "[{}] []", "{}x", "{\"a\":1,\"a\":1}"})
    void bodyMustBeOneObjectOrAnArrayOfObjects(String body) {
        assertThat(reasons(read(structured(body)))).containsExactly("malformed-event");
        assertThat(reasons(read(batch(body)))).containsExactly("malformed-event");
    }

    @Test
    void headersOfTheOtherModeAreIgnored() {
        List<Header> headers = new ArrayList<>(List.of(new Header("ce-id", "other"), new Header("ce-x-y", "")));
        headers.addAll(structured("").headers());

        assertThat(valid(read(new Delivery(null, headers, event().getBytes(StandardCharsets.UTF_8))))
                        .id())
                .isEqualTo("evt-104");
    }

    @ParameterizedTest
    @CsvSource({"%s, , cloudevents", "%s, application/json, cloudevents", "[%s], text/plain, cloudevents-batch"})
    void eventInTheBodyNeedsItsContentType(String body, @Nullable String contentType, String format) {
        Map<String, String> headers = contentType == null ? Map.of() : Map.of("Content-Type", contentType);
        String detail =
                "The attributes are in the body, so the header content-type must be application/" + format + "+json.";

        assertThat(read(binary(headers, body.formatted(event()))))
                .isEqualTo(new ReadResult.Invalid(
                        List.of(
                                contentType == null
                                        ? new Violation(Reason.UNSUPPORTED_CONTENT_TYPE, detail)
                                        : new Violation(Reason.MISSING_ATTRIBUTE, "id", detail)),
                        valid(read(structured(event()))).summary()));
        assertThat(reasons(read(binary(headers, body.formatted(Deliveries.DATA)))))
                .startsWith("missing-id");
    }

    @ParameterizedTest
    @CsvSource({"application/json, false, malformed-event", ", true, malformed-event", ", false, "})
    void dataMustBeJsonIfDeclaredOrIfAVersionIsRequired(
            @Nullable String contentType, boolean requireVersion, @Nullable String reason) {
        Map<String, String> headers = headers();
        headers.compute("Content-Type", (name, value) -> contentType);

        assertThat(reasons(read(binary(headers, "{"), true, requireVersion)))
                .isEqualTo(reason == null ? List.of() : List.of(reason));
    }

    @ParameterizedTest
    @ValueSource(strings = {"{}", "\"\\ud800\""})
    void dataMemberOfAnotherMediaTypeMustBeAValidString(String data) {
        Delivery delivery = structured(event("datacontenttype", "\"text/plain\"", "data", data));

        assertThat(reasons(read(delivery, true, false))).containsExactly("malformed-event");
    }

    @Test
    void tokenLimitOfCloudEventsDoesNotApplyToWebhooks() {
        String data = "[" + "1,".repeat(StrictJson.MAX_TOKENS) + "1]";

        assertThat(reasons(read(binary(headers(), data), true, false))).containsExactly("malformed-event");
        assertThat(reasons(readWebhook(Map.of(), data))).isEmpty();
    }

    @Test
    void batchOfOneMebibyteMayHaveAnyNumberOfEvents() {
        String event =
                "{\"specversion\":\"1.0\",\"id\":\"1\",\"source\":\"urn:a\",\"type\":\"paid\",\"data\":{\"n\":1}}";
        Delivery batch = batch("[" + (event + ",").repeat(10_499) + event + "]");

        assertThat(reader(Map.of()).read(batch).events()).hasSize(10_500);
    }

    @Test
    void batchHasALimitOfTokens() {
        String data = "[" + "1,".repeat(StrictJson.MAX_TOKENS) + "1]";

        var rejected = (ReadResult.Invalid) read(batch("[{\"data\":" + data + "}]"));

        assertThat(rejected.violations().get(0).detail()).contains(StrictJson.MAX_TOKENS + " names, values");
    }

    /** It has been recorded as bytes, and its retry must have the same hash. */
    @Test
    void dataOfManyTokensWithoutAMediaTypeIsNotJson() {
        byte[] data = ("[" + "1,".repeat(100_000) + "1]").getBytes(StandardCharsets.UTF_8);
        Delivery delivery = new Delivery(null, withUris("urn:a").headers(), data);

        assertThat(valid(reader(Map.of()).read(delivery)).json().isMissingNode())
                .isTrue();
    }

    @Test
    void longListOfObjectsThatAreTooSmallForEventsIsNotABatch() {
        Delivery list = batch("[" + "{},".repeat(50_000) + "{}]");

        assertThat(reasons(read(list))).containsExactly("malformed-event");
        assertThat(reader(Map.of()).splitBatch(list)).isEmpty();
    }

    /** The SDK for JavaScript does not encode a URI again, as cloudevents.test.mjs shows. */
    @ParameterizedTest
    @CsvSource({
        "urn:shop:Grand%20Hotel, urn:shop:Grand%20Hotel",
        "urn:shop:Grand%2520Hotel, urn:shop:Grand%20Hotel",
        "urn:shop:K%C3%A4se, urn:shop:K%C3%A4se",
        "urn:shop:K%E4se, urn:shop:K%E4se",
        "urn:shop:50%25, urn:shop:50%25",
        "urn:shop:a%2Fb, urn:shop:a/b"
    })
    void uriInAHeaderIsDecodedUnlessThatMakesItInvalid(String sent, String expected) {
        ValidEvent event = valid(reader(Map.of()).read(withUris(sent)));

        assertThat(event.source()).isEqualTo(expected);
        assertThat(event.dataschema()).isEqualTo(expected);
    }

    @Test
    void invalidUriInAKafkaRecordStaysInvalid() {
        String encoded = Header.encode("ce-source", "urn:a b".getBytes(StandardCharsets.UTF_8))
                .value();

        assertThat(reasons(reader(Map.of()).read(withUris(encoded).withRecord(null, new byte[0]))))
                .containsExactly("invalid-source", "invalid-dataschema");
    }

    private static Delivery withUris(String uri) {
        List<Header> headers = List.of(
                new Header("ce-specversion", "1.0"),
                new Header("ce-id", "1"),
                new Header("ce-type", "paid"),
                new Header("ce-source", uri),
                new Header("ce-dataschema", uri));
        return new Delivery(null, headers, new byte[0]);
    }

    @ParameterizedTest
    @CsvSource({",", "2, 2", "02, \"02\"", "2026-05-01, \"2026-05-01\""})
    void webhookHasTheVersionThatItsProviderNames(@Nullable String given, @Nullable String expected) {
        ValidEvent event = valid(readWebhook(given == null ? Map.of() : Map.of("schemaversion", given), "{}"));

        assertThat(Objects.toString(event.schemaVersion(), null)).isEqualTo(expected);
    }

    @Test
    void unreadableBodyIsTheFirstReasonOfAWebhook() {
        assertThat(reasons(readWebhook(Map.of("id", ""), "{"))).containsExactly("malformed-event", "missing-id");
    }

    @ParameterizedTest
    @CsvSource({
        "ce-specversion, application/json, [{}], 0",
        "ce-specversion, application/cloudevents-batch+json, [{}], 1",
        "other, application/json, [{}], 1",
        "other, application/json, {}, 0"
    })
    void arrayIsSplitUnlessItIsTheDataOfABinaryEvent(String header, String contentType, String body, int events) {
        Delivery delivery = binary(Map.of(header, "1.0", "Content-Type", contentType), body);

        assertThat(reader(Map.of()).splitBatch(delivery)).hasSize(events).doesNotContainNull();
    }

    private static ReadResult readWebhook(Map<String, Object> changes, String body) {
        Map<String, Object> attributes =
                new HashMap<>(Map.of("specversion", "1.0", "id", "1", "source", "urn:a", "type", "paid"));
        attributes.putAll(changes);
        List<Header> headers = List.of(new Header("Content-Type", "application/json"));
        return reader(attributes).read(new Delivery("provider", headers, body.getBytes(StandardCharsets.UTF_8)));
    }

    private static CloudEventReader reader(Map<String, Object> webhookAttributes) {
        var version = new EventRules.SchemaVersion(JsonPointer.compile("/schemaVersion"), "schemaversion");
        var rules = new EventRules(new EventRules.Boundary("all", List.of("urn:")), false, false, version);
        return new CloudEventReader(rules, Map.of("provider", delivery -> webhookAttributes), Set.of());
    }
}
