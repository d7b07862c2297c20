package dev.eventreceipts.core.contract;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.eventreceipts.core.schema.InvalidContractException;
import dev.eventreceipts.core.schema.JsonSchema;
import dev.eventreceipts.core.schema.JsonValues;
import dev.eventreceipts.core.schema.SchemaFiles;
import dev.eventreceipts.fixtures.EventBuilder;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.apache.avro.Conversions;
import org.apache.avro.Schema;
import org.apache.avro.generic.GenericData;
import org.apache.avro.generic.GenericDatumWriter;
import org.apache.avro.io.BinaryEncoder;
import org.apache.avro.io.EncoderFactory;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.StringNode;

/** Avro's own encoder writes what is read here. */
class AvroSchemaTests {

    private static AvroSchema schema(String json) {
        return AvroSchema.load(StringNode.valueOf("order.avsc"), location -> json);
    }

    private static byte[] write(AvroSchema schema, Object value) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        BinaryEncoder encoder = EncoderFactory.get().binaryEncoder(bytes, null);
        new GenericDatumWriter<>((Schema) schema.schema()).write(value, encoder);
        encoder.flush();
        return bytes.toByteArray();
    }

    /** Values are those that Avro stores: unscaled numbers, days or units since 1970. */
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            value = {
                "{type: int}                                      | -7               | -7",
                "{type: int, logicalType: date}                   | 20468            | '2026-01-15'",
                "{type: int, logicalType: time-millis}            | 36000000         | '10:00:00'",
                "{type: long, logicalType: time-micros}           | 36000500000      | '10:00:00.5'",
                "{type: long, logicalType: timestamp-millis}      | 1768471200000    | '2026-01-15T10:00:00Z'",
                "{type: long, logicalType: timestamp-micros}      | 1768471200000001 | '2026-01-15T10:00:00.000001Z'",
                "{type: long, logicalType: local-timestamp-millis}| 1768471200000    | '2026-01-15T10:00:00'",
                "{type: long}                                     | 9007199254740993 | 9007199254740993"
            })
    void integersAreReadAsPeopleWriteThem(String type, String stored, String expected) throws IOException {
        AvroSchema schema = schema(type.replaceAll("([a-zA-Z][\\w-]*)", "\"$1\""));
        Object value = type.contains("type: int") ? (Object) Integer.valueOf(stored) : Long.valueOf(stored);
        assertThat(schema.read(write(schema, value), 0)).hasToString(expected.replace('\'', '"'));
    }

    /** A duration has months, days and milliseconds, each in four bytes with the lowest first. */
    @ParameterizedTest
    @CsvSource({
        "uuid, 0e2f3c4d000040008000000000000001, 0e2f3c4d-0000-4000-8000-000000000001",
        "duration, 0100000002000000ac0d0000, P1M2DT3.500S"
    })
    void fixedBytesAreReadAsTheirLogicalType(String logicalType, String hex, String expected) {
        byte[] bytes = HexFormat.of().parseHex(hex);
        String type = """
                {"type": "fixed", "name": "Value", "size": %d, "logicalType": "%s"}""";
        AvroSchema schema = schema(type.formatted(bytes.length, logicalType));

        assertThat(schema.read(bytes, 0)).isEqualTo(StringNode.valueOf(expected));
    }

    @Test
    void recordsAreReadWithTheirOwnNamesAndExactDecimals() throws IOException {
        AvroSchema schema = schema("""
                {"type": "record", "name": "Order", "fields": [
                  {"name": "id", "type": {"type": "string", "logicalType": "uuid"}},
                  {"name": "amount", "type": {"type": "bytes", "logicalType": "decimal", "precision": 20, "scale": 2}},
                  {"name": "rate", "type": ["null", "double"]},
                  {"name": "note", "type": ["null", "string"]},
                  {"name": "tags", "type": {"type": "array", "items": "string"}},
                  {"name": "sizes", "type": {"type": "map", "values": "float"}},
                  {"name": "raw", "type": {"type": "fixed", "name": "Raw", "size": 2}}]}""");
        GenericData.Record order = new GenericData.Record((Schema) schema.schema());
        order.put("id", "0e2f3c4d-0000-4000-8000-000000000001");
        order.put("amount", ByteBuffer.wrap(new BigInteger("123456789012345678").toByteArray()));
        order.put("rate", 0.1);
        order.put("tags", List.of("neu", "für dich"));
        order.put("sizes", Map.of("a", 1.1f));
        order.put(
                "raw",
                new GenericData.Fixed(((Schema) schema.schema()).getField("raw").schema(), new byte[] {0, 1}));

        assertThat(schema.read(write(schema, order), 0))
                .isEqualTo(JsonMapper.builder()
                        .enable(tools.jackson.databind.DeserializationFeature.USE_BIG_DECIMAL_FOR_FLOATS)
                        .build()
                        .readTree("""
                {"id": "0e2f3c4d-0000-4000-8000-000000000001", "amount": 1234567890123456.78, "rate": 0.1,
                 "tags": ["neu", "für dich"], "sizes": {"a": 1.1}, "raw": "AAE="}"""));
    }

    @ParameterizedTest
    @CsvSource({"double, 2e23", "double, 2.82879384806159e17", "double, 0.1", "float, 1.1e10", "float, 19.99"})
    void floatingPointNumberEqualsTheSameNumberInJson(String type, String number) throws IOException {
        AvroSchema schema = schema('"' + type + '"');
        Object value = type.equals("float") ? (Object) Float.valueOf(number) : (Object) Double.valueOf(number);

        assertThat(schema.read(write(schema, value), 0).decimalValue()).isEqualByComparingTo(number);
    }

    @ParameterizedTest
    @ValueSource(strings = {"{\"const\": [7]}", "{\"enum\": [[7.0]]}", "{\"items\": {\"enum\": [7]}}"})
    void jsonSchemaAcceptsEqualNumbersFromAvroAndJson(String text) throws IOException {
        JsonSchema rules = JsonSchema.load("order.json", location -> text);
        AvroSchema schema = schema("""
                {"type": "array", "items": "int"}""");

        assertThat(rules.violations(schema.read(write(schema, List.of(7)), 0), "orders@1", "1"))
                .isEmpty();
        assertThat(rules.violations(JsonValues.parse("[7.00]"), "orders@1", "1"))
                .isEmpty();
        assertThat(rules.violations(schema.read(write(schema, List.of(8)), 0), "orders@1", "1"))
                .hasSize(1);
    }

    @Test
    void optionalFieldsMayBeNestedAsDeeplyAsInJson() {
        AvroSchema list = schema("""
                {"type": "record", "name": "List", "fields": [{"name": "next", "type": ["null", "List"]}]}""");
        byte[] sixtyLevels = new byte[60];
        Arrays.fill(sixtyLevels, 0, 59, (byte) 2);

        assertThat(list.read(sixtyLevels, 0)).hasToString("{\"next\":".repeat(59) + "{}" + "}".repeat(59));
    }

    @Test
    void bytesThatDoNotMatchTheSchemaAreNotRead() throws IOException {
        AvroSchema schema = schema("""
                {"type": "array", "items": "string"}""");
        byte[] data = write(schema, List.of("paid"));
        byte[] notUtf8 = data.clone();
        notUtf8[3] = (byte) 0xff;

        assertThat(schema.read(data, 0)).hasToString("[\"paid\"]");
        assertThat(schema.read(Arrays.copyOf(data, data.length - 1), 0)).isNull();
        assertThat(schema.read(Arrays.copyOf(data, data.length + 1), 0)).isNull();
        assertThat(schema.read(notUtf8, 0)).isNull();
    }

    /** A few bytes can stand for any number of empty values, or for a text of two gigabytes. */
    @Test
    void decodedSizeIsLimited() {
        byte[] billionNulls = {(byte) 0x80, (byte) 0xa8, (byte) 0xd6, (byte) 0xb9, 0x07, 0};
        byte[] longText = {(byte) 0xfe, (byte) 0xff, (byte) 0xff, (byte) 0xff, 0x0f, 'a'};
        byte[] deep = new byte[100_000];
        Arrays.fill(deep, (byte) 2);

        assertThat(schema("{\"type\": \"array\", \"items\": \"null\"}").read(billionNulls, 0))
                .isNull();
        assertThat(schema("\"string\"").read(longText, 0)).isNull();
        assertThat(schema("{\"type\": \"record\", \"name\": \"List\", \"fields\":"
                                + " [{\"name\": \"next\", \"type\": [\"null\", \"List\"]}]}")
                        .read(deep, 0))
                .isNull();
    }

    @Test
    void otherScaleOrUnitOfTimeIsAChangeOfMeaning() {
        String order = """
                {"type": "record", "name": "Order", "fields": [
                  {"name": "at", "type": ["null", {"type": "long", "logicalType": "%s"}]},
                  {"name": "amount", "type": {"type": "bytes", "logicalType": "decimal", "precision": 9, "scale": %d}}]}""";
        AvroSchema before = schema(order.formatted("timestamp-millis", 2));

        assertThat(before.changesOfMeaning(before)).isEmpty();
        assertThat(schema(order.formatted("timestamp-micros", 4)).changesOfMeaning(before))
                .containsExactly(
                        "/amount is a decimal with scale 4, not a decimal with scale 2 as before",
                        "/at is timestamp-micros, not timestamp-millis as before");
    }

    /** Each type twice would take a billion steps. */
    @Test
    void typeThatContainsItselfIsComparedOnce() {
        AvroSchema tree = schema("""
                {"type": "record", "name": "Tree", "fields": [
                  {"name": "left", "type": ["null", "Tree"]}, {"name": "right", "type": ["null", "Tree"]},
                  {"name": "size", "type": "int"}]}""");

        assertThat(tree.changesOfMeaning(tree)).isEmpty();
    }

    @Test
    void schemaThatAvroDoesNotUnderstandIsRejected() {
        assertThat(new Schema.Parser().parse("\"int\"")).isNotNull();
        assertThatThrownBy(() -> schema("{\"type\": \"text\"}"))
                .isInstanceOf(InvalidContractException.class)
                .hasMessageContaining("is not an Avro schema");
    }

    @ParameterizedTest
    @CsvSource({"3, 5, 0.00123", "3, -2, 1.23E+4", "2, 1, 12.3", "0, 2, 1.23"})
    void decimalIsReadWhateverItsPrecision(int precision, int scale, String expected) throws IOException {
        String type = """
                {"type": "bytes", "logicalType": "decimal", "precision": %d, "scale": %d}""";
        AvroSchema schema = schema(type.formatted(precision, scale));

        assertThat(schema.read(write(schema, ByteBuffer.wrap(new byte[] {123})), 0))
                .hasToString(expected);
        assertThat(schema.changesOfMeaning(schema(type.formatted(precision, 9))))
                .hasSize(1);
    }

    @ParameterizedTest
    @CsvSource({"-12345678901234567890.120, -12345678901234567890.120", "1e999999999, null"})
    void bigDecimalIsAnExactNumberOfLimitedSize(BigDecimal number, String expected) throws IOException {
        AvroSchema schema = schema("""
                {"type": "bytes", "logicalType": "big-decimal"}""");
        ByteBuffer bytes = new Conversions.BigDecimalConversion()
                .toBytes(number, (Schema) schema.schema(), ((Schema) schema.schema()).getLogicalType());

        assertThat(String.valueOf(schema.read(write(schema, bytes), 0))).isEqualTo(expected);
    }

    @Test
    void schemaMayHaveInvalidDefaultsAndNamesAndTypesFromOtherFiles() {
        Map<String, String> files = Map.of("money.avsc", """
                {"type": "record", "name": "Money", "namespace": "my-shop", "fields": [
                  {"name": "euro-cents", "type": "int", "default": null}]}""", "order.avsc", """
                {"type": "record", "name": "Order", "namespace": "my-shop.1", "fields": [
                  {"name": "total", "type": "my-shop.Money", "default": "none"}]}""");
        SchemaFiles texts = name -> files.getOrDefault(name, "");
        ConsumerContract contract = new ContractYaml("", """
                id: orders@1
                types: [paid]
                result-version: 1
                accepts: [{ version: 1, avro: [money.avsc, order.avsc], avro-id: 1 }]
                """).read(texts);

        assertThat(Objects.requireNonNull(contract.acceptedVersions().get(0).avro())
                        .read(new byte[] {14}, 0))
                .hasToString("{\"total\":{\"euro-cents\":7}}");
        assertThat(new ContractYaml("", contract.toYaml()).read(texts)).isEqualTo(contract);
        assertThatThrownBy(() -> schema(texts.text("order.avsc"))).hasMessageContaining("my-shop.Money");
        assertThatThrownBy(() -> schema("\"Money\"")).isInstanceOf(InvalidContractException.class);
    }

    /** The byte 0e is 7. The prefix is a zero byte and a schema id of four bytes. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            version: 2, avro-id: 5          | avro/binary      | 00000000050e | {"n":7}
            version: 2, avro-id: 5          | avro/binary      | 00000000060e | SCHEMA_VERSION_NOT_ACCEPTED
            version: 2, avro-id: 5          | avro/binary      | 0000000005   | DATA_VIOLATES_SCHEMA
            version: 1, avro-id: 5          | avro/binary      | 01000000050e | DATA_VIOLATES_SCHEMA
            version: 1, dataschema: "urn:a" | avro/binary      | 0e           | {"n":7}
            version: 1, avro-id: 5          | application/json | 38           | {"n":8}
            """)
    void dataIsDecodedWithTheSchemaOfItsVersion(String version, String mediaType, String hex, String expected) {
        String keys = "accepts: [{ %s, avro: a.avsc }], reads: [{ field: n, type: integer, pointer: '' }]";

        assertThat(evaluate(keys.formatted(version), mediaType, hex)).isEqualTo(expected);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            accepts: [{ version: 1 }]                    | {}
            when: [id=*]                                 | {}
            when: [/n=7]                                 | SCHEMA_VERSION_NOT_ACCEPTED
            reads: [{ field: n, type: any, default: 1 }] | SCHEMA_VERSION_NOT_ACCEPTED
            accepts: [{ version: 1, schema: a.json }]    | SCHEMA_VERSION_NOT_ACCEPTED
            """)
    void consumerNeedsAnAvroSchemaOnlyIfItReadsTheData(String keys, String expected) {
        assertThat(evaluate(keys, "avro/binary", "00000000050e")).isEqualTo(expected);
    }

    @Test
    void versionListsBothOfItsSchemaFiles() {
        ConsumerContract contract = contract("accepts: [{ version: 1, schema: a.json, avro: a.avsc, avro-id: 5 }]");

        assertThat(contract.acceptedVersions().get(0).schemaLocations()).containsExactly("a.json", "a.avsc");
    }

    private static ConsumerContract contract(String keys) {
        return new ContractYaml("", "{ id: a, types: [a], %s }".formatted(keys))
                .read(file -> file.endsWith(".avsc") ? "\"int\"" : "{}");
    }

    /** Returns the projection, or the reason for the rejection. */
    private static String evaluate(String keys, String mediaType, String hex) {
        byte[] data = HexFormat.of().parseHex(hex);
        EventBuilder event = new EventBuilder().datacontenttype(mediaType).data(data);
        if (mediaType.endsWith("json")) {
            event = event.json(JsonMapper.shared().readTree(data));
        }
        Verdict verdict = contract(keys).verdict(event.build());
        return verdict instanceof Verdict.Rejected rejected
                ? rejected.violations().get(0).reason().name()
                : ((Verdict.Accepted) verdict).projection();
    }
}
