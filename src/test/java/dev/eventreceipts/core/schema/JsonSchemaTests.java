package dev.eventreceipts.core.schema;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import dev.eventreceipts.core.cloudevent.Violation;
import java.math.BigInteger;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.node.MissingNode;
import tools.jackson.databind.node.StringNode;

/** The timeout detects work that takes minutes. On a busy machine, a correct validation has taken over 20 seconds. */
@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class JsonSchemaTests {

    private static final String LINES = """
            {
              "$schema": "https://json-schema.org/draft/2020-12/schema",
              "properties": { "lines": { "items": { "$ref": "#/$defs/line" } } },
              "$defs": { "line": { "required": ["price"], "properties": { "price": { "type": "integer", "minimum": 0 } } } }
            }
            """;

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            {"lines":[{"price":1},{"price":1.0}]} |            |
            {"lines":[{"price":1},{}]}            | /lines/1   | The data violates required in the schema file order.json of orders@1 for version 1 (#/$defs/line/required: price).
            {"lines":[{"price":-1}]}              | /lines/0/price | The data violates minimum in the schema file order.json of orders@1 for version 1 (#/$defs/line/properties/price/minimum).
            {"lines":[{"price":"secret"}]}        | /lines/0/price | The data violates type in the schema file order.json of orders@1 for version 1 (#/$defs/line/properties/price/type).
            """)
    void violationNamesThePlaceInDataAndSchemaButNoValue(String data, String location, String detail) {
        List<Violation> violations = violations(LINES, data);

        assertThat(violations).hasSize(detail == null ? 0 : 1).allSatisfy(violation -> {
            assertThat(violation.code()).isEqualTo("data-violates-schema");
            assertThat(violation.location()).isEqualTo(location);
            assertThat(violation.detail()).isEqualTo(detail + " The violating value is at \"" + location + "\".");
            assertThat(violation.detailForLog()).isEqualTo(detail);
        });
    }

    @Test
    void nameOfAMemberIsEscapedAndNeverLogged() {
        String name = "a\\u000a\\u202e\\u0022 violates @X: b";
        Violation violation = violations("{\"additionalProperties\":false}", "{\"" + name + "\":1}")
                .get(0);

        assertThat(violation.detail()).endsWith(" The violating value is at \"/" + name + "\".");
        assertThat(violation.toView().toViolation().detailForLog()).endsWith("(#/additionalProperties).");
    }

    @Test
    void atMost20ViolationsAreListed() {
        String numbers =
                IntStream.range(0, 1_000).mapToObj(Integer::toString).collect(Collectors.joining(",", "[", "]"));

        assertThat(violations("{\"items\":{\"type\":\"string\"}}", numbers)).hasSize(20);
    }

    @Test
    void locationThatIsLongOrCannotBeStoredIsLeftOut() {
        String schema = "{\"additionalProperties\":{\"type\":\"string\"}}";

        for (String name : List.of("b".repeat(300), "\\u0000")) {
            assertThat(violations(schema, "{\"%s\":1}".formatted(name)))
                    .extracting(Violation::location)
                    .containsExactly("");
        }
    }

    @Test
    void dataMustBeJson() {
        assertThat(schema("{}").violations(MissingNode.getInstance(), "orders@1", "1"))
                .hasSize(1);
    }

    /** Each takes {@code java.util.regex} longer than anybody waits, or its stack. */
    @ParameterizedTest
    @ValueSource(strings = {"^(a+)+$", "^(a|aa)+$", "(.*a){20}b", "^(a?){50}a{50}b$"})
    void patternIsMatchedInLinearTime(String pattern) {
        assertThat(violations("{\"pattern\":\"%s\"}".formatted(pattern), "\"%s!\"".formatted("a".repeat(30_000))))
                .hasSize(1);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            ^\\d{4}-\\d\\d$      | 2026-12  | true
            ^\\d{4}-\\d\\d$      | 2026-1   | false
            b                    | abc      | true
            ^\\p{L}+$            | é        | true
            """)
    void patternMayMatchAnyPartOfTheText(String pattern, String text, boolean matches) {
        String schema = "{\"pattern\":%s}".formatted(StringNode.valueOf(pattern));

        assertThat(violations(schema, StringNode.valueOf(text).toString()).isEmpty())
                .isEqualTo(matches);
    }

    @ParameterizedTest
    @ValueSource(strings = {"1e999999999", "1e-999999999", "[[{\"a\":1e999999}]]"})
    void noArithmeticIsDoneWithHugeNumbers(String number) {
        assertThat(violations("{\"multipleOf\":0.01,\"minimum\":0,\"uniqueItems\":true}", number))
                .extracting(Violation::detail)
                .containsExactly(
                        "JSON with numbers of at most 1000 digits is required by the schema file order.json of orders@1 for version 1.");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            {"$ref":"https://example.test/other"}         | #/$ref: no file has the relative path or the $id https://example.test/other. Nothing is fetched
            {"properties":{"a":{"$ref":"other.json#/a"}}} | #/properties/a/$ref: no file has
            {"$ref":"file:///etc/passwd"}                 | #/$ref: no file has
            {"$dynamicRef":"file:///etc/passwd"}          | #/$dynamicRef: no file has
            {"$ref":"classpath:draft-07/schema"}          | #/$ref: no file has
            {"$id":"http://127.0.0.1:1/a","$ref":"b"}     | #/$ref: no file has
            {"$ref":"#/$defs/none"}                       | #/$ref: order.json has nothing at #/$defs/none
            {"$schema":"http://example.test/mine"}        | : $schema is http://example.test/mine. Name draft 4
            {"type":"text"}                               | #/type: this is not valid in draft 2020-12
            []                                            | : this is not valid in draft 2020-12
            ``                                            | : the file is empty
            {"not":{"pattern":"("}}                       | #/not/pattern: the regular expression cannot be compiled
            {"patternProperties":{"(":{}}}                | #/patternProperties/(: the regular expression
            {"a":                                         | , line 1, column 6: Unexpected end-of-input
            {"a":1,"a":2}                                 | , line 1, column 11: Duplicate
            {} {}                                         | , line 1, column 4: Trailing token. Correct the JSON
            """)
    void unusableSchemaIsRejected(String schema, String problem) {
        assertThatExceptionOfType(InvalidContractException.class)
                .isThrownBy(() -> schema(schema))
                .satisfies(e -> assertThat(e.problem())
                        .startsWith("cannot be used: order.json" + problem)
                        .doesNotContain("\n", "Exception"));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            {"orderId":{"type":"string"}}                          | orderId is not a keyword
            {"orderId":{"type":"string"},"items":{"type":"array"}} | orderId is not a keyword
            {"title":{"type":"string"}}                            | title is not a keyword
            {"id":"order-1","description":"Tea"}                   | id is not a keyword
            {"title":"Invoice","format":"pdf","readOnly":true,"n":1} | n is not a keyword
            {"subject":"orders","version":1,"id":7,"schema":"{}"}  | registry
            {"$schema":"http://json-schema.org/schema#","a":{}}    | a is not a keyword
            {"type":"order.paid","id":"evt-1"}                     | #/type: this is not valid
            {"title":"Shop","$defs":{"Order":{"type":"object"}}}   | as in order.json#/$defs/Order
            {"definitions":{"a/b":{"type":"object"}},"version":1}  | as in order.json#/definitions/a~1b
            """)
    void fileThatWouldValidateNothingIsRefused(String schema, String problem) {
        assertThatExceptionOfType(InvalidContractException.class)
                .isThrownBy(() -> schema(schema))
                .withMessageContaining(problem);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            {}
            true
            {"title":"Any","description":"Any data","$comment":"","default":{},"deprecated":true,"x-owner":{}}
            {"$schema":"http://json-schema.org/draft-04/schema#","id":"urn:any"}
            {"contentMediaType":"application/json","contentSchema":{"type":"object"}}
            {"then":false}
            {"else":false}
            {"additionalItems":false}
            {"type":"object","javaType":"Order"}
            {"$schema":"http://json-schema.org/schema#","items":false,"javaType":"Orders"}
            """)
    void schemaMayAcceptAnyObjectOnPurpose(String schema) {
        assertThat(violations(schema, "{\"a\":1}")).isEmpty();
    }

    /** Jackson's generator names no draft, and refers to a class that occurs twice by its {@code id}. */
    @Test
    void schemaOfJacksonsGeneratorValidates() {
        String schema = """
                {"type": "object", "id": "urn:jsonschema:shop:Order", "properties": {
                  "id": {"type": "string"},
                  "from": {"type": "object", "id": "urn:jsonschema:shop:Address", "properties": {"zip": {"type": "string"}}},
                  "to": {"type": "object", "$ref": "urn:jsonschema:shop:Address"}}}""";

        assertThat(violations(schema, "{\"id\":\"a\",\"to\":{\"zip\":\"1\"}}")).isEmpty();
        assertThat(violations(schema, "{\"id\":1,\"from\":{\"zip\":1},\"to\":{\"zip\":1}}"))
                .extracting(Violation::location)
                .containsExactly("/id", "/from/zip", "/to/zip");
    }

    @ParameterizedTest
    @ValueSource(strings = {"{\"$ref\":\"#\"}", "{\"if\":{\"required\":[\"a\"]},\"then\":{\"$ref\":\"#\"}}"})
    void referenceThatCannotBeFollowedIsAViolation(String schema) {
        assertThat(violations(schema, "{\"a\":1}"))
                .extracting(Violation::detail)
                .containsExactly(
                        "References cannot be followed in the schema file order.json of orders@1 for version 1.");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            [1, "1", true, "true", false, 0, null, "", [], {}] | true
            [[1,2], [2,1], [1], ["a",1], {"a":1}, {"b":1}]     | true
            [9007199254740992, 9007199254740993]               | true
            {"a":1, "b":1}                                     | true
            [10, 2, 1.0e1]                                     | false
            [null, null]                                       | false
            [{"a":[1],"b":2}, {"b":2,"a":[1.0]}]               | false
            """)
    void itemsAreUniqueByContent(String data, boolean unique) {
        assertThat(violations("{\"uniqueItems\":true}", data)).hasSize(unique ? 0 : 1);
        assertThat(violations("{\"uniqueItems\":false}", data)).isEmpty();
    }

    /** Comparing each item with each would take minutes. {@code Aa} and {@code BB} have one hash. */
    @ParameterizedTest
    @ValueSource(strings = {"%1$s", "\"%2$s\"", "[\"%2$s\"]", "{\"%2$s\":1}"})
    void itemsWithOneHashAreNotComparedPairwise(String item) {
        String schema = """
                {"$schema": "https://json-schema.org/draft/2020-12/schema", "uniqueItems": true,
                 "not": {"anyOf": [{"const": [1]}, {"enum": [[1], 2]}]}, "items": {"not": {"enum": [1, "a"]}}}""";
        List<String> items = IntStream.range(1 << 16, 1 << 17)
                .mapToObj(i -> item.formatted(
                        BigInteger.TEN.pow(30).add(BigInteger.valueOf(1 + 10L * i * ((1L << 32) - 31))),
                        Integer.toBinaryString(i).replace("0", "Aa").replace("1", "BB")))
                .toList();

        assertThat(violations(schema, "[%s,%s]".formatted(String.join(",", items), items.get(7))))
                .extracting(Violation::detail)
                .containsExactly(
                        "The data violates uniqueItems in the schema file order.json of orders@1 for version 1 (#/uniqueItems).");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "http://json-schema.org/draft-04/schema#",
                "https://json-schema.org/draft-06/schema",
                "http://json-schema.org/draft-07/schema",
                "https://json-schema.org/draft/2019-09/schema",
                "http://json-schema.org/draft/2020-12/schema#",
                "http://json-schema.org/schema#"
            })
    void eachDraftComparesByValueAndChecksFormats(String draft) {
        String schema = """
                {"$schema": "%s", "id": "urn:order", "x-unknown": 1, "examples": {}, "required": [], "properties": {
                  "a": {"uniqueItems": true}, "b": {"enum": [[1]]}, "c": {"format": "date-time"}}}""".formatted(draft);

        String data = """
                {"a":[[1],[1.0]],"b":[1.0],"c":"yesterday"}""";
        assertThat(violations(schema, data)).extracting(Violation::location).containsExactly("/a", "/c");
    }

    @ParameterizedTest
    @CsvSource({
        "made-up, a",
        "phone, a",
        "email, ada@corp.internal",
        "idn-email, ada@shop.test",
        "duration, PT1.5S",
        "regex, ((a{1000}){1000}){1000}"
    })
    void validValuesAndUnknownFormatsPass(String format, String value) {
        assertThat(violations("{\"format\":\"%s\"}".formatted(format), '"' + value + '"'))
                .isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"email, @", "idn-email, a.", "hostname, a.", "regex, a", "json-pointer, /a", "uri-template, a"})
    void hostileValueOfAFormatIsRejected(String format, String piece) {
        assertThat(violations("{\"format\":\"%s\"}".formatted(format), '"' + piece.repeat(500_000) + "\\n~\""))
                .singleElement()
                .satisfies(violation -> assertThat(violation.detail()).contains("format"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"additionalProperties", "unevaluatedProperties", "propertyNames"})
    void forbiddenMemberIsNamed(String keyword) {
        assertThat(violations("{\"items\":{\"%s\":false}}".formatted(keyword), "[{\"a/b\":1}]"))
                .extracting(Violation::location)
                .containsExactly("/0/a~1b");
    }

    /** The texts are the content of JSON strings. An empty look-ahead sends a pattern to Java's engine. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            ^(?!0)\\d+$                  | 10        | 01
            ^a$                          | a         | a\\n
            ^[\\u0061-\\u{63}]$          | b         | d
            ^\\ud83d\\ude00$             | 😀        | a
            ^\\s[\\s]$                   | \\u00a0\\t | ab
            ^[^]$                        | \\n       | ab
            ^[[a&&b]+$                   | [&        | c
            ^[\\w-.]+$                   | a-.       | +
            ^{a}\\/$                     | {a}/      | a
            ^(?<the_a>.)\\k<the_a>$      | aa        | ab
            ^\\p{Script=Greek}\\p{Number} | α1        | a1
            """)
    void bothEnginesReadPatternsAsJavaScriptDoes(String pattern, String matching, String other) {
        for (String prefix : List.of("", "(?=)")) {
            String schema = "{\"items\":{\"pattern\":%s}}".formatted(StringNode.valueOf(prefix + pattern));

            assertThat(violations(schema, "[\"%s\",\"%s\"]".formatted(matching, other)))
                    .extracting(Violation::location)
                    .containsExactly("/1");
        }
    }

    /** The first pattern backtracks endlessly, and the second overflows the stack. */
    @ParameterizedTest
    @ValueSource(strings = {"(?=a)(.*a){20}b", "^(?=a)(a|bc)*d"})
    void patternThatCannotFinishRejectsTheEventEvenUnderNot(String pattern) {
        for (String schema :
                List.of("%s", "{\"not\":%s}", "{\"if\":%s}", "{\"anyOf\":[%s,true]}", "{\"oneOf\":[%s,true]}")) {
            assertTooMuchWork(schema.formatted("{\"pattern\":\"" + pattern + "\"}"), '"' + "a".repeat(200_000) + '"');
        }
    }

    @Test
    void limitOfPatternsAppliesToTheWholeEvent() {
        String schema = """
                {"items":{"not":{"pattern":"(?=a)a*b"}}}""";
        String item = '"' + "a".repeat(1_000) + '"';

        assertTooMuchWork(schema, "[" + (item + ",").repeat(50) + item + "]");
        assertThat(violations(schema, "[" + item + "]")).isEmpty();
    }

    @Test
    void recursiveAlternativesCannotTakeExponentialTime() {
        String schema = """
                {"type": "array", "oneOf": [{"items": {"$ref": "#"}}, {"items": {"$ref": "#"}, "minItems": 2}]}""";

        assertTooMuchWork(schema, "[".repeat(60) + "1" + "]".repeat(60));
    }

    @Test
    void longValueIsNotMatchedAgainAndAgain() {
        String schema = """
                {"pattern": "^a", "allOf": [{"items": {"$ref": "#"}}, {"items": {"$ref": "#"}}]}""";

        assertTooMuchWork(schema, "[".repeat(12) + '"' + "a".repeat(50_000) + '"' + "]".repeat(12));
    }

    /** Each alternative would read the whole value again, in what the library counts as one step. */
    @ParameterizedTest
    @ValueSource(strings = {"additionalProperties", "minLength", "maxLength", "uniqueItems"})
    void largeValueIsNotScannedAgainAndAgain(String keyword) {
        String members =
                IntStream.range(0, 20_000).mapToObj("\"m%s\":1"::formatted).collect(Collectors.joining(",", "{", "}"));
        String schema = """
                {"%s": %s, "allOf": [{"items": {"$ref": "#"}}, {"items": {"$ref": "#"}}]}""";
        String nested = "[".repeat(12) + "%s" + "]".repeat(12);

        switch (keyword) {
            case "additionalProperties", "uniqueItems" ->
                assertTooMuchWork(schema.formatted(keyword, true), nested.formatted(members));
            default ->
                assertTooMuchWork(
                        schema.formatted(keyword, keyword.equals("minLength") ? 1 : 1_000_000),
                        nested.formatted('"' + "€".repeat(200_000) + '"'));
        }
    }

    private static void assertTooMuchWork(String schema, String data) {
        assertThat(violations(schema, data))
                .singleElement()
                .satisfies(violation -> assertThat(violation.detail()).startsWith("The data needs too much work"));
    }

    private static List<Violation> violations(String schema, String data) {
        return schema(schema).violations(JsonValues.parse(data), "orders@1", "1");
    }

    private static JsonSchema schema(String text) {
        return JsonSchema.load("order.json", location -> text);
    }
}
