package dev.eventreceipts.core.contract;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.eventreceipts.core.cloudevent.ValidEvent;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.MissingNode;

/** The data that a target gets. */
class AdaptedDataTests {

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

    @Test
    void activeContractIsUsedAndOtherwiseTheReceipt() {
        String keys =
                "accepts: [{ version: %d, adapt: [{ field: f, pointer: /g }] }], reads: [{ field: f, type: any }]";

        assertThat(send(keys.formatted(1), "{\"g\":1}")).isEqualTo("{\"g\":1,\"f\":1}");
        assertThat(send(keys.formatted(2), "{\"g\":1}")).isEqualTo("{\"g\":1,\"f\":\"recorded\"}");
    }

    @Test
    void avroStaysAsItIs() {
        ValidEvent event = event("avro/binary", new byte[] {0, 0, 0, 0, 7}, MissingNode.getInstance());

        assertThat(adapt("reads: [{ field: f, type: any, default: 1 }]", event)).isSameAs(event);
    }

    private static String send(String keys, String data) {
        ValidEvent event = event("application/json", data.getBytes(UTF_8), JsonValues.parse(data));
        return new String(adapt(keys, event).data(), UTF_8);
    }

    private static ValidEvent adapt(String keys, ValidEvent event) {
        ConsumerContract contract = ContractYamlTests.read("{ id: a, types: [paid], %s }".formatted(keys));
        return AdaptedData.adapt(event, contract, "{\"f\":\"recorded\"}", null);
    }

    private static ValidEvent event(String mediaType, byte[] data, JsonNode json) {
        return new ValidEvent(
                "1", "urn:a", "paid", null, null, null, mediaType, Map.of(), data, json, JsonValues.parse("1"), null);
    }
}
