package dev.eventreceipts.core.contract;

import dev.eventreceipts.Corpus;
import dev.eventreceipts.core.cloudevent.CloudEventReader;
import dev.eventreceipts.core.cloudevent.CloudEventWriter;
import dev.eventreceipts.core.cloudevent.Delivery;
import dev.eventreceipts.core.cloudevent.EventRules;
import dev.eventreceipts.core.cloudevent.ReadResult;
import dev.eventreceipts.core.cloudevent.ValidEvent;
import dev.eventreceipts.core.ledger.Candidate;
import dev.eventreceipts.core.schema.JsonValues;
import dev.eventreceipts.core.traffic.ReceiptKind;
import dev.eventreceipts.outbound.listener.BasketListener;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Set;
import tools.jackson.core.JsonPointer;

/**
 * No delivery makes the reader, the contracts, the ids or the writers of events throw. An exception would be a 5xx. No
 * projection is out of proportion to its event's data.
 */
public final class EventFuzzer {

    /** The data itself, and the copies that {@code @At} may make, with their punctuation. */
    private static final int MAX_PROJECTION_FACTOR = 16;

    /** For the names and defaults of a contract's own fields. */
    private static final int MAX_PROJECTION_OVERHEAD = 200;

    static final Map<String, String> SCHEMAS = Map.of("order.json", """
            {"properties": {
              "amount": {"multipleOf": 0.01, "minimum": 0, "exclusiveMaximum": 1e30},
              "count": {"type": "integer", "multipleOf": 1, "maximum": 100},
              "status": {"enum": ["paid", 1, {"a": 1}]},
              "id": {"pattern": "^o", "maxLength": 20},
              "tags": {"uniqueItems": true, "items": {"anyOf": [{"type": "string"}, {"$ref": "#"}]}}}}""", "order.avsc", """
            {"type": "record", "name": "Order", "fields": [
              {"name": "id", "type": "string"},
              {"name": "amount", "type": {"type": "bytes", "logicalType": "decimal", "precision": 9, "scale": 2}},
              {"name": "tags", "type": {"type": "array", "items": ["string", "double", "float", "Order",
                {"type": "bytes", "logicalType": "big-decimal"},
                {"type": "long", "logicalType": "timestamp-micros"},
                {"type": "int", "logicalType": "date"},
                {"type": "enum", "name": "Size", "symbols": ["S", "L"]},
                {"type": "fixed", "name": "Period", "size": 12, "logicalType": "duration"},
                {"type": "map", "values": "null"}]}}]}""");

    static final String CONTRACT = """
            id: orders@1
            types: [paid, "order.*"]
            result-version: 1
            accepts:
              - { version: 1 }
              - { version: 2, name: next, schema: order.json }
              - { version: 3, avro: order.avsc, avro-id: 3, schema: order.json }
              - version: 4
                dataschema: "urn:v4"
                adapt: [{ field: amount, pointer: /total/0, values: [{ from: 1, to: 2.5 }] }]
            reads:
              - { field: id, type: string }
              - { field: amount, type: number }
              - { field: count, type: integer, default: 1, since: 4, values: [1, 2] }
              - { field: tags, type: array, default: null }
            """;

    private static final Contracts CONTRACTS = new Contracts(List.of(
            BasketListener.createContract(),
            new ContractYaml("", CONTRACT).read(SCHEMAS::get),
            new ContractYaml("", "{ id: all, types: ['*'], result-version: 1, accepts: [{ version: 1 }] }")
                    .read(SCHEMAS::get)));

    static final CloudEventReader READER = new CloudEventReader(
            new EventRules(
                    new EventRules.Boundary("all", List.of("*")),
                    false,
                    false,
                    new EventRules.SchemaVersion(JsonPointer.compile("/v"), "schemaversion")),
            Map.of(),
            Set.of());

    private static final String DATA = """
            {"v":2,"id":"o1","amount":1.5e1,"count":2,"status":"paid","tags":["a",{"amount":1}]}""";

    private static final String EVENT = """
            {"specversion":"1.0","id":"1","source":"urn:a","type":"paid","subject":"\\u00e4","n":1,"b":true,\
            "time":"2016-12-31T23:59:60.5Z","dataschema":"urn:v4","datacontenttype":"application/json",%s}""";

    private static final String BINARY = """
            ce-specversion: 1.0
            ce-id: "%C3%A4"
            ce-source: //[::1]/a?b#c
            ce-type: paid
            ce-time: 2026-01-15t10:00:00.123456789012+18:00
            """;

    static final String STRUCTURED =
            "Content-Type: application/cloudevents+json\n\n" + EVENT.formatted("\"data\":" + DATA);

    private EventFuzzer() {}

    public static void fuzzerInitialize() throws IOException {
        String base64 = EVENT.formatted("\"data_base64\":\"e30=\"");
        String large = EVENT.formatted("\"data\":" + DATA.replace("1.5e1", "12e2147483646"));
        String basket = BINARY.replace("paid", "basket") + "Content-Type: application/json\n\n";
        String items = "\"items\":[" + "{},".repeat(200) + "{\"bundles\":[[{}]],\"variants\":{\"a\":{}}}]}";
        Corpus.seed(
                "events",
                List.of(
                        STRUCTURED,
                        basket + "{" + items,
                        basket + "{\"note\":\"" + "x".repeat(200) + "\"," + items,
                        "Content-Type: application/cloudevents-batch+json\n\n[" + base64 + "," + large + "]",
                        BINARY + "Content-Type: application/json; charset=\"utf-8\"\n\n" + DATA,
                        BINARY + "Content-Type: application/avro\n\n\0\0\0\0\3\4o1\2\1\4\0\2a\12\2\0",
                        BINARY.replace("paid", "other") + "Content-Type: text/plain\n\ntext"));
    }

    public static void fuzzerTestOneInput(byte[] input) {
        Delivery delivery = Corpus.toRequest(input);
        process(delivery, READER.read(delivery));
    }

    /** Does what the receiver does with a delivery before and after it is stored. */
    public static void process(Delivery delivery, ReadResult read) {
        if (read instanceof ReadResult.Invalid invalid) {
            new Candidate.Invalid(delivery, invalid);
        }
        for (ReadResult.Item item : read.events()) {
            ValidEvent event = item.event();
            for (Verdict verdict :
                    new Candidate.Valid(event, delivery, CONTRACTS.verdicts(event, null), CONTRACTS, null).verdicts()) {
                if (verdict instanceof Verdict.Accepted accepted) {
                    JsonValues.sameContent(accepted.projection(), "{\"amount\":1,\"tags\":[1]}");
                    checkSize(accepted.projection(), event);
                }
            }
            ReceiptKind.shapeOf(event);
            CloudEventWriter.toJson(event);
            CloudEventWriter.toBinaryDelivery(event);
            CloudEventWriter.toSdkEvent(event);
        }
    }

    /** Avro data is left out: it has no names, and {@link AvroSchema} limits the number of its values. */
    private static void checkSize(String projection, ValidEvent event) {
        int dataLength = event.json().toString().length();
        if (!event.json().isMissingNode()
                && projection.length() > MAX_PROJECTION_FACTOR * dataLength + MAX_PROJECTION_OVERHEAD) {
            throw new AssertionError(
                    "Data of %s characters has a projection of %s.".formatted(dataLength, projection.length()));
        }
    }
}
