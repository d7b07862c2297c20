package dev.eventreceipts.core.contract;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.eventreceipts.core.schema.InvalidContractException;
import dev.eventreceipts.core.schema.JsonSchema;
import dev.eventreceipts.core.schema.JsonValues;
import dev.eventreceipts.fixtures.Project;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.dataformat.yaml.YAMLMapper;

class ContractYamlTests {

    private static final String ORDERS = """
            id: orders-projection@1
            types: [com.example.order.status.changed]
            result-version: 1
            accepts:
              - { version: 1 }
              - version: 2
                adapt:
                  - field: status
                    pointer: /state
                    values: [ { from: PAID, to: paid }, { from: 7, to: void } ]
            reads:
              - { field: status, type: string, values: [paid, void] }
              - { field: count, type: integer, default: 1, since: 2 }
            """;

    private static final JsonSchema EDITOR_SCHEMA =
            JsonSchema.load("", location -> resource("/dev/eventreceipts/core/contract/contract.schema.json"));

    private static final YAMLMapper YAML = YAMLMapper.builder()
            .enable(DeserializationFeature.USE_BIG_DECIMAL_FOR_FLOATS)
            .build();

    private static String resource(String name) {
        try (InputStream file = ContractYamlTests.class.getResourceAsStream(name)) {
            return new String(file.readAllBytes(), StandardCharsets.UTF_8);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Replaces a text in the contract above. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            result-version: 1 | order: { key: customerId } | line 3, column 15: key must be subject, the name of an extension, or one of the fields that the consumer reads: [status, count]
            result-version: 1 | order: { mode: latest } | line 3, column 8: key is missing
            result-version: 1 | order: { key: orderId, mode: fifo } | line 3, column 30: mode must be one of [one-at-a-time, strict, latest, once], not fifo
            result-version: 1 | order: { key: subject, by: status } | line 3, column 28: by must name an integer
            result-version: 1 | order: { key: orderId, mode: strict, by: status } | line 3, column 42: by cannot be combined with strict, which keeps the order of arrival
            id: orders-projection@1 | id:                     | line 1, column 4: id is missing
            id: orders-projection@1 | # none                  | line 2, column 1: id is missing
            id: orders-projection@1 | id: [a]                 | line 1, column 5: id must be text
            id: orders-projection@1 | id: "a\\u0007"          | line 1, column 5: id must have no control characters, noncharacters and lone surrogates
            id: orders-projection@1 | id: "\\ud800"           | line 1, column 5: id must have no control characters, noncharacters and lone surrogates
            types: [com.example.order.status.changed] | types: order | line 2, column 8: types must be a list
            types: [com.example.order.status.changed] | types: []    | line 2, column 8: types must list at least one event type; "*" is any
            types: [com.example.order.status.changed] | types: [a, b, a] | line 2, column 15: types a is used twice
            types: [com.example.order.status.changed] | types: [a, null] | line 2, column 12: types must not be empty
            types: [com.example.order.status.changed] | type: [a]    | line 2, column 1: unknown key type; allowed are id, from, types, when, result-version, accepts, versions, reads, order, deliver-to
            types:                  | id:                     | line 2, column 1: the key id appears twice
            result-version: 1       | result-version: 0       | line 3, column 17: result-version must be a whole number from 1
            result-version: 1       | result-version: 2147483648 | line 3, column 17: result-version is a number out of range
            { version: 1 }          | { version: v1 }         | line 5, column 16: version must be a whole number, not v1. For a version with a name, write { version: 1, name: "v1" }
            { version: 1 }          | { version: 1.5 }        | line 5, column 16: version must be a whole number, not 1.5. For a version with a name, write { version: 1, name: "1.5" }
            { version: 1 }          | { name: a }             | line 5, column 5: version is missing
            { version: 1 }          | { version: 2 }          | line 6, column 14: version 2 is used twice
            { version: 1 }          | { versoin: 1 }          | line 5, column 7: unknown key versoin; allowed are version, name, dataschema, schema, avro, avro-id, adapt
            { version: 1 }          | v1                      | line 5, column 5: accepts must have the keys version, name, dataschema, schema, avro, avro-id, adapt
            { version: 1 }          | { version: 1, dataschema: /a } | line 5, column 31: dataschema must be an absolute URI, such as https://example.com/a
            { version: 1 }          | { version: 1, dataschema: "urn:\u00fc" } | line 5, column 31: dataschema must be an absolute URI, such as https://example.com/a
            field: status, type: string | field: status, type: decimal | line 12, column 28: type must be one of [string, integer, number, boolean, object, array, any], not decimal
            field: status, type: string | field: status               | line 12, column 5: type must be one of [string, integer, number, boolean, object, array, any]
            field: status, type: string | type: string                | line 12, column 5: field is missing
            field: status, type: string | field: count, type: string  | line 13, column 14: field count is used twice
            field: status, type: string | field: status, type: string, pointer: status | line 12, column 45: pointer must be a JSON Pointer, such as /order/id
            values: [paid, void]    | values: [paid, 5]       | line 12, column 51: values must be a string, not 5; put it in quotes
            values: [paid, void]    | values: [paid, ~]       | line 12, column 51: ~ is not null here; write null
            values: [paid, void]    | values: [paid, void], default: open | line 12, column 67: default must be one of the values ["paid", "void"], not "open"
            default: 1              | default: "1"            | line 13, column 45: default must be an integer, not "1"; write it without quotes
            default: 1, since: 2    | since: 2                | line 13, column 43: since needs a default, which is used for schema versions before 2
            - field: status         | - field: state          | line 8, column 16: field must be one of the fields that the consumer reads: status, count
            from: 7                 | from: PAID              | line 10, column 53: from "PAID" is used twice
            from: 7,                |                         | line 10, column 45: from is missing
            to: void                | to: open                | line 10, column 60: to must be a string, one of ["paid", "void"], not "open"
            """)
    void mistakeIsReportedWithItsPlaceAndWhatIsAllowed(String text, @Nullable String instead, String message) {
        assertThat(ORDERS).contains(text);

        assertInvalid(ORDERS.replace(text, instead == null ? "" : instead), message);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            `  - { version: 1 }`    | `\t- { version: 1 }`    | line 5, column 1: not valid YAML: found character '\\t(TAB)'
            `  - { version: 1 }`    | `- { version: 1 }`      | line 6, column 3: not valid YAML: expected <block end>
            `    adapt:`            | `   adapt:`             | line 7, column 4: not valid YAML: expected <block end>
            `result-version: 1`     | `result-version 1`      | line 4, column 1: not valid YAML: could not find expected ':'
            `{ version: 1 }`        | `{ version: 1`          | line 6, column 12: not valid YAML: expected ',' or '}'
            `{ version: 1 }`        | `&v { version: 1 }\n  - *v` | line 6, column 5: aliases (*name) are not supported
            `id: `                  | `id: @`                 | line 1, column 5: not valid YAML: found character '@'
            """)
    void brokenYamlIsReportedWithItsPlace(String text, String instead, String message) {
        assertInvalid(ORDERS.replace(text, instead.replace("\\n", "\n").replace("\\t", "\t")), message);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "- a", "text", "{}", "# nothing", "42", "null", "&a [*a]", "id: !!java.net.URL []"})
    void anythingElseIsNoContract(String yaml) {
        assertInvalid(yaml, "line 1, column ");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            multiply: 100, values: [{ from: 1, to: 2 }] | integer | cannot be combined with values
            multiply: 0                                 | integer | must be a number other than 0
            multiply: "100"                             | integer | must be a number other than 0, without quotes
            multiply: null, pointer: /euros             | integer | must be a number other than 0
            multiply: 1e999999999                       | integer | must be a number other than 0
            multiply: 100                               | string  | needs a field of the type integer or number
            """)
    void factorThatCannotWorkIsReported(String adapter, String type, String problem) {
        String yaml =
                "id: a\ntypes: [a]\naccepts: [{ version: 1, adapt: [{ field: f, %s }] }]\nreads: [{ field: f, type: %s }]";

        assertInvalid(yaml.formatted(adapter, type), "line 3, column 55: multiply " + problem);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            a   | avro-id: 7                                   | needs the key avro
            a   | avro: a.avsc                                 | needs avro-id or dataschema
            a   | name: ""                                     | : name
            a   | name: x }, { version: 2, name: x             | name x is used twice
            a   | adapt: [{ field: f }]                        | needs pointer, values or multiply
            a   | adapt: [{ field: f, values: [{ from: 1 }] }] | to is missing
            a   | adapt: [{ field: f, multiply: 2 }, { field: f, multiply: 3 }] | field f is used twice
            a*b | name: x                                      | may have a * only at the end
            ""  | name: x                                      | : types
            """)
    void incompleteOrAmbiguousTypeOrVersionIsReported(String type, String keys, String problem) {
        String yaml = "{ id: a, types: [%s], accepts: [{ version: 1, %s }], reads: [{ field: f, type: any }] }";

        assertThatExceptionOfType(InvalidContractException.class)
                .isThrownBy(() -> new ContractYaml("", yaml.formatted(type, keys)).read(file -> "\"int\""))
                .withMessageContaining(problem);
    }

    private static void assertInvalid(String yaml, String message) {
        assertThatExceptionOfType(InvalidContractException.class)
                .isThrownBy(() -> read(yaml))
                .withMessageStartingWith(message)
                .satisfies(e -> assertThat(e.getMessage()).doesNotContain("\n"));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            string  |                            | null
            string  | null                       | null
            string  | ""                         | ""
            string  | EUR                        | "EUR"
            string  | "1"                        | "1"
            string  | NO                         | "NO"
            string  | 2026-05-01                 | "2026-05-01"
            integer | 1.0                        | 1.0
            integer | 12345678901234567890123    | 12345678901234567890123
            number  | 12345678901234567890.0100  | 12345678901234567890.0100
            number  | 1e400                      | 1E+400
            boolean | false                      | false
            object  | {"a":[1,x]}                | {"a":[1,"x"]}
            array   | []                         | []
            """)
    void defaultIsTheYamlValue(String type, @Nullable String yaml, String json) {
        String field = "{ field: count, type: %s, default: %s }".formatted(type, yaml == null ? "" : yaml);

        ConsumerContract contract =
                read(ORDERS.replace("{ field: count, type: integer, default: 1, since: 2 }", field));

        assertThat(contract.parts().get(0).reads().get(1).defaultValue()).hasToString(json);
    }

    @Test
    void pointerIsTheMemberOfTheFieldsNameUnlessDeclared() {
        ConsumerContract contract = read("""
                id: a
                types: ["*"]
                result-version: 1
                accepts: [ { version: 1, name: 1.10 } ]
                reads: [ { field: a/b~c, type: string }, { field: all, type: object, pointer: "" } ]
                """);

        assertThat(contract.parts().get(0).reads())
                .extracting(field -> field.pointer().toString())
                .containsExactly("/a~1b~0c", "");
        assertThat(contract.acceptedVersions().get(0).name()).isEqualTo("1.10");
        assertThat(contract.parts().get(0).reads().get(0).defaultValue()).isNull();
    }

    @ParameterizedTest
    @ValueSource(strings = {"a/b", "a\\b", "a;b", "a b", "a?b", "a#b", "100%", ".", ".."})
    void idThatCannotBeAPathSegmentIsRejected(String id) {
        assertThatThrownBy(() -> read("{ id: '%s', types: [a] }".formatted(id)))
                .hasMessageContaining("id must consist of up to 200");
    }

    @Test
    void writtenContractReadsAsTheSameContract() {
        ConsumerContract contract = read("""
                id: "@1"
                types: ["a/b; c: #1 'ö' \\\\ مرحبا", "*", "true", "- x", "1"]
                result-version: 7
                accepts:
                  - { version: 1, dataschema: "https://example.test/1#a", name: "2026-05-01" }
                  - version: 3
                    schema: order.json
                    adapt:
                      - { field: status, pointer: /state, values: [{ from: PAID, to: paid }, { from: , to: "1" }] }
                      - { field: whole, pointer: "" }
                      - { field: amount, multiply: 0.01 }
                reads:
                  - { field: status, type: string, values: [paid, "1", "", " x ", "[]", "null"], pointer: "/a~1b/~0" }
                  - { field: amount, type: number, values: [1.50, 1E+400, 3], default: 3, since: 2 }
                  - { field: coupon, type: string, default: , description: "first line\\nsecond: line" }
                  - { field: whole, type: object, pointer: "", default: { b: [1, null], a: {} } }
                """);

        assertThat(read(contract.toYaml())).isEqualTo(contract);
    }

    @Test
    void contractIsWrittenAsPeopleWriteIt() {
        assertThat(read(ORDERS).toYaml()).isEqualTo("""
                id: orders-projection@1
                types:
                  - com.example.order.status.changed
                result-version: 1
                accepts:
                  - version: 1
                  - version: 2
                    adapt:
                      - field: status
                        pointer: /state
                        values:
                          - from: PAID
                            to: paid
                          - from: 7
                            to: void
                reads:
                  - field: status
                    type: string
                    values:
                      - paid
                      - void
                  - field: count
                    type: integer
                    default: 1
                    since: 2
                """);
    }

    /** As queries show it. */
    @Test
    void jsonHasTheNamesOfTheKeysInCamelCase() {
        assertThat(JsonMapper.shared().writeValueAsString(read(ORDERS).parts().get(0)))
                .isEqualTo("""
                {"types":["com.example.order.status.changed"],\
                "accepts":[{"version":1},{"version":2,"adapt":[{"field":"status","pointer":"/state",\
                "values":[{"from":"PAID","to":"paid"},{"from":7,"to":"void"}]}]}],\
                "reads":[{"field":"status","type":"string","pointer":"/status","values":["paid","void"]},\
                {"field":"count","type":"integer","pointer":"/count","default":1,"since":2}]}""");
    }

    @Test
    void versionsAreOneUnlessWritten() {
        String shortest = "{ id: mail, types: [order.paid] }";

        ConsumerContract contract = read(shortest);

        assertThat(read(contract.toYaml()).parts().get(0).accepts()).isEmpty();
        assertThat(contract.resultVersion()).isEqualTo(1);
        assertThat(contract.acceptedVersions())
                .isEqualTo(read("{ id: mail, types: [order.paid], accepts: [{ version: 1 }] }")
                        .acceptedVersions());
    }

    /** The JSON Schema beside the sample contract, which editors use, accepts what the receiver accepts. */
    @ParameterizedTest
    @ValueSource(strings = {"boolean", "object", "array"})
    void fieldThatCanNeverBeAKeyIsNotAcceptedAsOne(String type) {
        assertThatThrownBy(() -> read(
                        "{ id: a, types: [a], reads: [{ field: f, type: %s }], order: { key: f } }".formatted(type)))
                .hasMessageContaining("key must name a string or an integer");
    }

    static ConsumerContract read(String yaml) {
        ConsumerContract contract = new ContractYaml("", yaml).read(location -> "{}");
        assertThat(EDITOR_SCHEMA.violations(YAML.readTree(yaml), "", "")).isEmpty();
        return contract;
    }

    @Test
    void editorSchemaHasTheKeysOfTheFormat() {
        List<String> keys = JsonValues.parse(resource("/dev/eventreceipts/core/contract/contract.schema.json"))
                .findValues("properties")
                .stream()
                .flatMap(properties -> properties.propertyNames().stream())
                .toList();

        assertThat(keys)
                .containsExactlyInAnyOrderElementsOf(ContractYaml.KEYS.values().stream()
                        .flatMap(List::stream)
                        .toList());
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "src/main/resources/dev/eventreceipts/core/revision/orders-projection.yaml",
                "http-samples/two-consumers/contracts/orders-projection-1.yaml",
                "http-samples/two-consumers/contracts/orders-projection-2.yaml"
            })
    void exampleIsValidAndNamesTheSchemaForEditors(String file) throws IOException {
        String text = Files.readString(Project.file(file));

        assertThat(read(text).parts().get(0).reads()).isNotEmpty();
        assertThat(text).startsWith("# yaml-language-server: $schema=").containsPattern("[=/]contract.schema.json\n");
    }

    @Test
    void numberOfValuesAndTheirDepthAreLimited() {
        assertThatThrownBy(() -> new ContractYaml("", "types: [" + "a,".repeat(20_001) + "]"))
                .hasMessageContaining("20,000 values at most");
        assertThatThrownBy(() -> new ContractYaml("", "reads: [{ default: " + "{ name: ".repeat(101)))
                .hasMessageContaining("nested too deeply");
    }
}
