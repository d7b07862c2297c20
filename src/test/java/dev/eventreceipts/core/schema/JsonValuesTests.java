package dev.eventreceipts.core.schema;

import static org.assertj.core.api.Assertions.assertThat;

import dev.eventreceipts.core.cloudevent.StrictJson;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.json.JsonMapper;

class JsonValuesTests {

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            {"a":1,"b":"x"}            | {"a":1,"b":"x"}                | true
            {"a":1,"b":"x"}            | {"b":"x","a":1}                | true
            {"a":10}                   | {"a":1E+1}                     | true
            {"a":0}                    | {"a":0.00}                     | true
            {"a":{"b":1,"c":[2]}}      | {"a":{"c":[2.0],"b":1}}        | true
            {"a":1}                    | {"a":1,"added":null}           | true
            {"a":1,"removed":"x"}      | {"a":1}                        | true
            {"a":1}                    | {"b":2}                        | true
            {}                         | {"a":1}                        | true
            {"a":1}                    | {"a":2}                        | false
            {"a":1}                    | {"a":"1"}                      | false
            {"a":null}                 | {"a":0}                        | false
            {"a":0.1}                  | {"a":0.10000000000000000000001} | false
            {"a":{"b":1}}              | {"a":{"b":1,"c":null}}         | false
            {"a":[1,2]}                | {"a":[2,1]}                    | false
            {"a":1E+999999999}         | {"a":1E-999999999}             | false
            """)
    void sameContentComparesTheFieldsOfBothByValue(String one, String other, boolean same) {
        assertThat(JsonValues.sameContent(one, other)).isEqualTo(same);
        assertThat(JsonValues.sameContent(other, one)).isEqualTo(same);
    }

    @ParameterizedTest
    @CsvSource({"998, e5", "1000, ''", "994, e-1000", "2, e2147483647", "600, e2147483647"})
    void everyNumberThatIsAcceptedCanBeComparedOnceItIsStored(int digits, String exponent) {
        String received = "{\"amount\":" + "7".repeat(digits) + exponent + "}";
        String stored = Objects.requireNonNull(StrictJson.parse(received.getBytes(StandardCharsets.UTF_8)))
                .toString();

        assertThat(JsonValues.sameContent(stored, "{\"amount\":1}")).isFalse();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "\"a\\u0000b\"",
                "\"\\ud800\"",
                "\"\\ud800x\"",
                "\"\\udc00\"",
                "\"\\ud83d\\ud83d\\ude00\"",
                "\"\\ud83d\\ude00\\ude00\"",
                "{\"a\":\"\\u0000\"}",
                "{\"a\\u0000\":1}",
                "{\"a\":{\"\\u0000\":[]}}",
                "[1,[\"\\ud800\"]]"
            })
    void textWithNulOrLoneSurrogateIsNotStorable(String json) {
        assertThat(JsonValues.isStorable(JsonMapper.shared().readTree(json))).isFalse();
    }

    @Test
    void otherTextIsStorable() {
        String json = "[\"\\ud83d\\ude00\\u0001\\uffff\\ud7ff\\ue000\",{\"\\u2028\":null},1,true]";

        assertThat(JsonValues.isStorable(JsonMapper.shared().readTree(json))).isTrue();
    }

    @Test
    void previewShowsEachValueWholeOrMarkedWhereverTheTextIsCut() {
        Map<String, String> whole =
                Map.of("a", "\"ä\\\"€\"", "b", "123456789", "c", "1.25e-7", "d", "{\"e\":[1,true]}", "f", "null");
        String json = Stream.of("a", "b", "c", "d", "f")
                .map(name -> "\"" + name + "\":" + whole.get(name))
                .collect(Collectors.joining(",", "{", "}"));
        assertThat(JsonValues.previewMembers(json, 40)).isEqualTo(whole);

        for (int length = 1; length < json.length(); length++) {
            Map<String, String> members = JsonValues.previewMembers(json.substring(0, length), 40);

            assertThat(members.remove("…")).as("cut at %d", length).isNotNull();
            members.values().removeIf(value -> value.endsWith("…"));
            assertThat(members.entrySet()).isSubsetOf(whole.entrySet());
        }
    }
}
