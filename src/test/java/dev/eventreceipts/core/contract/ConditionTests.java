package dev.eventreceipts.core.contract;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import dev.eventreceipts.core.cloudevent.Violation;
import dev.eventreceipts.core.schema.InvalidContractException;
import dev.eventreceipts.core.schema.JsonValues;
import dev.eventreceipts.fixtures.EventBuilder;
import java.util.List;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.core.JsonPointer;

/** A comparison needs its value, and a condition that cannot work does not load. */
class ConditionTests {

    private static final String STATUS =
            "{ field: status, type: string, other-pointers: [/state], values: [paid, void] }";

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            /status=paid                     | {"state":"paid"}           | missing-data-status
            /status!=void                    | {"state":"void"}           | missing-data-status
            /status=p*                       | ``                         | missing-data-status
            /status=paid                     | {"status":{"code":"paid"}} | invalid-data-status
            /status!=void                    | {"status":[]}              | invalid-data-status
            /a=1, /b=1, /b!=2                | {}                         | missing-data-a missing-data-b
            status=paid                      | {"status":"paid"}          | missing-data-status
            subject!=test-*                  | {}                         | missing-data-subject
            subject?!=test-*                 | {}                         | passes
            subject?=a                       | {}                         | filtered
            specversion=1.0                  | {}                         | passes
            /action=labeled, /label/name=bug | {"action":"opened"}        | filtered
            /label/name=bug, /action=labeled | {"action":"opened"}        | filtered
            /label/name=bug                  | {"label":null}             | filtered
            /label/name!=bug                 | {"label":null}             | passes
            /label/name=bug                  | {"label":[]}               | missing-data-label/name
            /labels/0/name=bug               | {"labels":[]}              | filtered
            /labels/0/name=bug               | {"labels":{}}              | missing-data-labels/0/name
            /labels/0/name=bug               | {"labels":[{}]}            | missing-data-labels/0/name
            /metadata/app?=shop              | {}                         | filtered
            /metadata/app?=shop              | ``                         | filtered
            /metadata/app?=shop              | "{}"                       | missing-data-metadata/app
            /metadata/app?=shop              | {"metadata":"{}"}          | missing-data-metadata/app
            /coupon?!=FREE                   | {}                         | passes
            /coupon?!=FREE                   | {"coupon":["FREE"]}        | invalid-data-coupon
            /coupon?!=FREE                   | {"coupon":"FREE"}          | filtered
            /coupon=*                        | {}                         | filtered
            /coupon?=*                       | {"coupon":{}}              | passes
            /sum=2                           | {"sum":3}                  | filtered
            /sum!=2                          | {"sum":2.0}                | filtered
            /sum=2*                          | {"sum":30}                 | filtered
            /sum=2*0                         | {"sum":2e2}                | passes
            """)
    void comparisonNeedsItsValue(String when, String data, String expected) {
        assertThat(describe(verdict(when, "", data))).isEqualTo(expected);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            /a/b=x   | {}                | rejected
            /a/b!=x  | {"a":{}}          | rejected
            /a/b=x   | {"a":"id"}        | rejected
            /a/b=x   | {"a":{"b":{}}}    | rejected
            /a/b?=x  | {"a":null}        | filtered
            /a/b?=x  | {"a":{"b":null}}  | filtered
            /a/b?=x  | {}                | filtered
            /a/b?=x  | {"a":"id"}        | filtered
            /a/b?=x  | {"a":"{}"}        | rejected
            /a/b?=x  | {"a":{"b":["x"]}} | rejected
            /a/b?!=x | {"a":{"b":["x"]}} | rejected
            /a/b?=x  | {"a":[{"b":"x"}]} | rejected
            /a/b?=x  | {"a":{"b":[]}}    | filtered
            /a/b?=x  | {"a":[]}          | filtered
            /a/b?=x  | {"a":{"b":"x"}}   | passes
            """)
    void resultIsTheSameWhetherOrNotTheConsumerReadsTheValue(String when, String data, String expected) {
        List<String> fields = List.of(
                "",
                "{ field: a, type: object }",
                "{ field: a, type: any, default: null }",
                "{ field: b, type: string, pointer: /a/b }",
                "{ field: b, type: string, pointer: /a/b, default: null }",
                "{ field: b, type: string, other-pointers: [/a/b] }",
                "{ field: all, type: object, pointer: '' }");

        assertThat(fields).allSatisfy(field -> {
            Verdict verdict = verdict(when, field, data);
            assertThat(verdict instanceof Verdict.Rejected ? "rejected" : describe(verdict))
                    .isEqualTo(expected);
            if (verdict instanceof Verdict.Rejected rejected) {
                assertThat(rejected.violations().get(0).detail()).contains(when);
            }
        });
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            /a=x        | { field: a, type: string }                       | {"a":null,"b":"x"} | invalid-data-a
            /a/b=x      | { field: a, type: object }                       | {"a":null}         | invalid-data-a
            /a!=x       | { field: a, type: string }                       | {"a":null}         | invalid-data-a
            /a?=x       | { field: a, type: string }                       | {"a":null}         | filtered
            /a=*        | { field: a, type: string }                       | {"a":null}         | filtered
            /a=x, /b=y  | { field: a, type: string }                       | {"a":null,"b":"x"} | filtered
            /a=x        | { field: a, type: string, default: null }        | {"a":null}         | filtered
            /a=x        | { field: a, type: string, default: x }           | {"a":null}         | filtered
            /a=x        | { field: a, type: string, other-pointers: [/b] } | {"a":null,"b":"x"} | passes
            /a=x        | ``                                               | {"a":null}         | filtered
            /a/b=x      | { field: a, type: object }                       | {"a":{"b":null}}   | filtered
            /a/b=x      | { field: b, type: string, pointer: /a/b }        | {"a":null}         | filtered
            """)
    void nullFiltersUnlessItIsARequiredField(String when, String field, String data, String expected) {
        assertThat(describe(verdict(when, field, data))).isEqualTo(expected);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            /a=x      | ``                                      | {"a":["x"]}       | /a
            /a?=x     | ``                                      | {"a":["x","y"]}   | /a
            /a?!=y    | ``                                      | {"a":["x","y"]}   | /a
            /a/b?!=x  | ``                                      | {"a":[{"b":"x"}]} | /a
            /a/0/b?=x | ``                                      | {"a":[[{"b":1}]]} | /a/0
            /a?=x     | { field: a, type: array }               | {"a":["x"]}       | /a
            /a?=x     | { field: a, type: string }              | {"a":["x"]}       | /a
            /a?=x     | { field: a, type: array, default: [x] } | {}                | /a
            """)
    void conditionCannotSearchAList(String when, String field, String data, String list) {
        assertThat(verdict(when, field, data))
                .isInstanceOfSatisfying(
                        Verdict.Rejected.class,
                        rejected -> assertThat(rejected.violations().get(0).detail())
                                .contains(when, "cannot search the list at " + list + ".", "with an if")
                                .doesNotContain("on purpose"));
    }

    @Test
    void conditionCannotSearchAnAdaptedList() {
        ConsumerContract contract = read("""
                id: a
                types: [paid]
                when: [/labels?=urgent]
                accepts: [{ version: 1, adapt: [{ field: labels, pointer: /tags }] }]
                reads: [{ field: labels, type: array }]
                """);
        var event = new EventBuilder().type("paid").json(JsonValues.parse("{\"tags\":[\"urgent\"]}"));

        assertThat(describe(contract.verdict(event.build()))).isEqualTo("invalid-data-labels");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            /a?=x       | {"a":[]}          | filtered
            /a?!=x      | {"a":[]}          | passes
            /a=*        | {"a":["x"]}       | passes
            /a?!=*      | {"a":["x"]}       | filtered
            /a/b=*      | {"a":[{"b":"x"}]} | filtered
            /a/0/b?=x   | {"a":[{"b":"x"}]} | passes
            /a?=x, /b=1 | {"a":["x"],"b":2} | filtered
            """)
    void listIsAcceptedIfItNeedsNoSearch(String when, String data, String expected) {
        assertThat(describe(verdict(when, "", data))).isEqualTo(expected);
    }

    @Test
    void rejectionOfANullNamesTheQuestionMark() {
        var rejected = (Verdict.Rejected) verdict("/status=paid", STATUS, "{\"status\":null}");

        assertThat(rejected.violations().get(0).detail())
                .contains("this required field is null", "Write /status?=paid");
    }

    @Test
    void questionMarkDoesNotMakeAFieldOptional() {
        assertThat(describe(verdict("/status?!=void", STATUS, "{}"))).isEqualTo("missing-data-status");
        assertThat(describe(verdict("/status?=paid", STATUS, "{\"status\":\"PAID\"}")))
                .isEqualTo("invalid-data-status");
    }

    @ParameterizedTest
    @CsvSource({"/label/name, true", "/label, true", "/lab, false", "/label/id, false"})
    void conditionLooksAtItsValueAndItsParents(String pointer, boolean expected) {
        ContractPart part = contract("/label/name=bug", "").parts().get(0);

        assertThat(part.when().get(0).looksAt(JsonPointer.compile(pointer))).isEqualTo(expected);
    }

    @ParameterizedTest
    @CsvSource({"/a/b=x, /a/b?=x, filtered", "/a/b!=x, /a/b?!=x, delivered"})
    void rejectionAdvisesBothPlacesBeforeTheQuestionMark(String when, String optional, String consequence) {
        Violation violation =
                ((Verdict.Rejected) verdict(when, "", "{}")).violations().get(0);

        assertThat(violation.location()).isEqualTo("/a/b");
        assertThat(violation.detail())
                .containsSubsequence(when, "@At", "other-pointers", optional, "on purpose", consequence);
    }

    @ParameterizedTest
    @CsvSource(delimiter = ';', quoteCharacter = '`', textBlock = """
            /amount>=100              ; Test a range with an if
            sequence <= 100           ; Test a range with an if
            /amount > = 100           ; Test a range with an if
            /labels/*?=urgent         ; cannot search lists
            /labels/*/name=bug        ; cannot search lists
            /*=*                      ; cannot search lists
            /coupon! =FREE            ; The operators are
            subject=1, subject=1.0    ; no event can meet
            /mode='live'              ; without quotes
            /mode ?!= "live"          ; without quotes
            /a=1 && /b=2              ; List each condition separately
            /a=1 || /a=2              ; test them with an if
            /coupon=null              ; Write /coupon!=*
            /coupon!=null             ; and /coupon=*
            /coupon!?=FREE            ; The operators are
            /a=1, /a?=2               ; has both /a=1 and /a?=2
            subject=a, subject=b      ; test them with an if
            /status=paid, /state=void ; no event can meet
            /status=PAID              ; matches none of the values ["paid", "void"]
            /state?=open*             ; add the value to the field
            """)
    void conditionThatCannotWorkDoesNotLoad(String when, String fix) {
        assertThatExceptionOfType(InvalidContractException.class)
                .isThrownBy(() -> contract(when, STATUS))
                .withMessageContainingAll("line 1", ": when ", fix);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "/rule=a>=b",
                "/rule=a&&b||c",
                "/city='s-Hertogenbosch",
                "/a=nullable",
                "/path=/a/*/b",
                "/a=1.5, /a=1.50",
                "/a=x, /a=x",
                "/a=x*, /a=*y",
                "/a!=x, /a!=y",
                "/a=x, a=y",
                "/status!=open",
                "/status?=p*",
                "/paid??=true"
            })
    void similarConditionLoadsAndIsStoredUnchanged(String when) {
        ConsumerContract stored = read(contract(when, STATUS).toYaml());

        assertThat(stored.parts().get(0).when()).hasToString("[" + when + "]");
    }

    @Test
    void eachVersionOfATypeNeedsConditionsIfOneHasThem() {
        String first = "{ id: a, types: [order.*], when: [/status=paid] }\n---\n";
        String second = "{ id: a, types: [order.placed], versions: [2], when: [] }\n---\n";

        for (String yaml : List.of(first + second, second + first)) {
            assertThatExceptionOfType(InvalidContractException.class)
                    .isThrownBy(() -> read(yaml))
                    .withMessageContainingAll(
                            "when is missing for [order.placed] in versions [2]", "/status=paid", "id=*");
            assertThat(read(yaml.replace("[]", "[id=*]")).parts()).hasSize(2);
            assertThat(read(yaml.replace("order.placed", "other")).parts()).hasSize(2);
        }
    }

    private static ConsumerContract read(String yaml) {
        return new ContractYaml("", yaml).read(schema -> "{}");
    }

    private static ConsumerContract contract(String when, String field) {
        return read("{ id: a, types: [paid], when: [%s], reads: [%s] }".formatted(when, field));
    }

    private static Verdict verdict(String when, String field, String data) {
        return contract(when, field)
                .verdict(new EventBuilder()
                        .type("paid")
                        .json(JsonValues.parse(data))
                        .build());
    }

    private static String describe(Verdict verdict) {
        if (verdict instanceof Verdict.Rejected rejected) {
            return rejected.violations().stream().map(Violation::code).collect(Collectors.joining(" "));
        }
        return ((Verdict.Accepted) verdict).isFiltered() ? "filtered" : "passes";
    }
}
