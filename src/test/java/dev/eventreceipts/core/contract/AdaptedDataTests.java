package dev.eventreceipts.core.contract;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.eventreceipts.core.cloudevent.ValidEvent;
import dev.eventreceipts.core.schema.JsonValues;
import dev.eventreceipts.fixtures.EventBuilder;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.MissingNode;

/** The data that a target gets. */
class AdaptedDataTests {

    private static final String MULTIPLYING =
            "accepts: [{ version: 1, adapt: [{ field: f, multiply: %s }] }], reads: [{ field: f, type: %s }]";

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            /id          | pointer: /no                    | {"no":"A","sum":1.50}           | {"no":"A","sum":1.50,"id":"A"}
            /id          | pointer: /no                    | {"id":null,"no":"ä"}            | {"id":"ä","no":"ä"}
            /id          | pointer: /no                    | {"no":1,"x":"\\uD800"}          | {"no":1,"x":"\\uD800","id":1}
            /a/b/id      | pointer: /no                    | {"a":{"c":1},"no":1}            | {"a":{"c":1,"b":{"id":1}},"no":1}
            /payer/id    | pointer: /payer                 | {"payer":"c"}                   | {"payer":{"id":"c"}}
            /a~1b        | pointer: /lines/1/no            | {"lines":[{},{"no":1}]}         | {"lines":[{},{"no":1}],"a/b":1}
            /lines/1/id  | pointer: /no                    | {"lines":[{},{"x":0}],"no":1}   | {"lines":[{},{"x":0,"id":1}],"no":1}
            /lines/0/id  | pointer: /no                    | {"no":1}                        | {"no":1,"lines":[{"id":1}]}
            /users/70001 | pointer: /no                    | {"no":1}                        | {"no":1,"users":{"70001":1}}
            /users/1000  | pointer: /no                    | {"no":1}                        | {"no":1,"users":{"1000":1}}
            /lines       | pointer: /items                 | {"items":[1,2]}                 | {"items":[1,2],"lines":[1,2]}
            /state       | values: [{from: OK, to: paid}]  | {"state":"OK"}                  | {"state":"paid"}
            """)
    void adaptedValueIsAlsoWhereTheContractReadsIt(String place, String adapter, String data, String expected) {
        String keys =
                "accepts: [{ version: 1, adapt: [{ field: f, %s }] }], reads: [{ field: f, type: any, pointer: %s }]";

        assertThat(send(keys.formatted(adapter, place), data)).isEqualTo(expected);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            default: EUR                       | { }                | {"f":"EUR"}
            default: EUR, pointer: /sum/unit   | { "sum": {"n":1} } | {"sum":{"n":1,"unit":"EUR"}}
            default: EUR, pointer: /sum/unit   | { "sum": null }    | {"sum":{"unit":"EUR"}}
            default: EUR, pointer: /all/0/unit | { "all": [{}] }    | {"all":[{"unit":"EUR"}]}
            other-pointers: [/g]               | { "g": 1 }         | {"g":1,"f":1}
            default: EUR                       | { "f": 1e2 }       | { "f": 1e2 }
            default: EUR, pointer: /sum/unit   | { "sum": 5 }       | { "sum": 5 }
            default: EUR, pointer: /all/0/unit | { "all": [] }      | { "all": [] }
            default: null, pointer: /sum/unit  | { "sum": null }    | { "sum": null }
            """)
    void defaultReplacesNoValueAndOtherDataStayByteForByte(String field, String data, String expected) {
        assertThat(send("reads: [{ field: f, type: any, %s }]".formatted(field), data))
                .isEqualTo(expected);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            100  | integer                | {"f":1.50}                  | {"f":150}
            100  | integer                | {"f":19.99}                 | {"f":1999}
            100  | integer                | {"f":-1e2}                  | {"f":-10000}
            100  | integer                | {"f":0.00}                  | {"f":0}
            100  | integer                | {"f":92233720368547758.09}  | {"f":9223372036854775809}
            100  | number                 | {"f":1.005}                 | {"f":100.5}
            0.01 | number                 | {"f":150}                   | {"f":1.5}
            100  | integer, default: 7    | {}                          | {"f":7}
            100  | integer, default: null | {"f":null}                  | {"f":null}
            """)
    void givenNumberIsMultipliedExactly(String factor, String type, String data, String expected) {
        assertThat(send(MULTIPLYING.formatted(factor, type), data)).isEqualTo(expected);
    }

    @ParameterizedTest
    @ValueSource(strings = {"1.005", "2", "\"1.50\"", "null", "1e999999999", "1e-2147483647"})
    void valueWhoseProductDoesNotFitTheFieldIsRejected(String value) {
        ConsumerContract contract = contract(MULTIPLYING.formatted("100", "integer, values: [100, 101, 150]"));

        assertThat(contract.verdict(event("{\"f\":" + value + "}")))
                .isInstanceOfSatisfying(
                        Verdict.Rejected.class,
                        rejected ->
                                assertThat(rejected.violations().get(0).code()).isEqualTo("invalid-data-f"));
    }

    /** A rollback can remove the version, the type or the whole consumer while an event waits for its target. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            types: [paid], reads: [{ field: f, type: any, pointer: /sum }]                | {"sum":1.5}
            types: [paid]                                                                 | {"sum":1.5}
            types: [paid], versions: [2], reads: [{ field: f, type: any, pointer: /tax }] | {"sum":150}
            types: [refunded], reads: [{ field: f, type: any, pointer: /sum }]            | {"sum":150}
                                                                                          | {"sum":150}
            """)
    void activeContractIsUsedAndOtherwiseTheReceipt(@Nullable String activeKeys, String expected) {
        ValidEvent event = event("{\"sum\":1.5}");
        var receipt = (Verdict.Accepted)
                contract(MULTIPLYING.formatted("100", "integer, pointer: /sum")).verdict(event);
        ConsumerContract active =
                activeKeys == null ? null : ContractYamlTests.read("{ id: a, %s }".formatted(activeKeys));

        assertThat(AdaptedData.adapt(event, active, receipt.projection(), receipt.adaptations())
                        .data())
                .asString(UTF_8)
                .isEqualTo(expected);
    }

    @Test
    void defaultOfAMovedFieldReplacesWhatIsAtItsFormerPlace() {
        assertThat(send(MULTIPLYING.formatted("100, pointer: /euros", "integer, default: 0"), "{\"f\":12}"))
                .isEqualTo("{\"f\":0}");
    }

    @Test
    void defaultIsWrittenIntoAParentThatAnotherFieldCreates() {
        String keys = "reads: [{ field: a, type: any, pointer: /sum/value, other-pointers: [/sum] },"
                + " { field: b, type: any, pointer: /sum/unit, default: EUR }]";

        assertThat(send(keys, "{\"sum\":5}")).isEqualTo("""
                {"sum":{"value":5,"unit":"EUR"}}""");
    }

    @Test
    void movedParentDoesNotOverwriteTheDefaultOfItsMember() {
        String keys = "reads: [{ field: a, type: any, pointer: /sum/unit, default: EUR },"
                + " { field: b, type: any, pointer: /sum, other-pointers: [/total] }]";

        assertThat(send(keys, "{\"total\":{}}")).isEqualTo("""
                {"total":{},"sum":{"unit":"EUR"}}""");
    }

    @Test
    void nullOfAnOptionalFieldNeedsNoMapping() {
        String keys = "accepts: [{ version: 1, adapt: [{ field: f, values: [{ from: OK, to: paid }] }] }],"
                + " reads: [{ field: f, type: string, default: null }]";

        assertThat(send(keys, "{\"f\":null}")).isEqualTo("{\"f\":null}");
    }

    @Test
    void avroStaysAsItIs() {
        ValidEvent event = event("avro/binary", new byte[] {0, 0, 0, 0, 7}, MissingNode.getInstance());

        assertThat(adapt("reads: [{ field: f, type: any, default: 1 }]", event)).isSameAs(event);
    }

    private static String send(String keys, String data) {
        assertThat(contract(keys).verdict(event(data))).isInstanceOf(Verdict.Accepted.class);
        return new String(adapt(keys, event(data)).data(), UTF_8);
    }

    private static ValidEvent adapt(String keys, ValidEvent event) {
        return AdaptedData.adapt(event, contract(keys), "{}", null);
    }

    private static ConsumerContract contract(String keys) {
        return ContractYamlTests.read("{ id: a, types: [paid], %s }".formatted(keys));
    }

    private static ValidEvent event(String data) {
        return event("application/json", data.getBytes(UTF_8), JsonValues.parse(data));
    }

    private static ValidEvent event(String mediaType, byte[] data, JsonNode json) {
        return new EventBuilder()
                .type("paid")
                .datacontenttype(mediaType)
                .data(data)
                .json(json)
                .schemaVersion(JsonValues.parse("1"))
                .build();
    }
}
