package dev.eventreceipts.core.contract;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import dev.eventreceipts.core.cloudevent.ValidEvent;
import dev.eventreceipts.core.cloudevent.Violation;
import dev.eventreceipts.core.cloudevent.ViolationView;
import dev.eventreceipts.core.schema.JsonValues;
import dev.eventreceipts.fixtures.EventBuilder;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What a contract says about an event. */
class VerdictTests {

    private static final ConsumerContract ORDERS = ContractYamlTests.read("""
            id: orders@1
            types: [paid]
            result-version: 7
            accepts:
              - { version: 1, dataschema: "urn:orders:1" }
              - { version: 2, dataschema: "urn:orders:2", name: "2026-05-01" }
              - version: 3
                adapt:
                  - field: status
                    pointer: /state
                    values: [ { from: PAID, to: paid }, { from: 7, to: void }, { from: , to: paid } ]
                  - { field: currency, pointer: /money/currency }
            reads:
              - { field: status, type: string, values: [paid, void] }
              - { field: currency, type: string, default: EUR, since: 3 }
              - { field: coupon, type: string, default: , since: 2 }
            """);

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            1            | {"status":"paid","x":"\\u0000"}                  | 1 {"status":"paid","currency":"EUR","coupon":null} {"adapters":[],"defaults":["currency","coupon"],"writtenTo":{"currency":"/currency"}}
            1.0          | {"status":"paid","currency":"USD","coupon":null} | 1 {"status":"paid","currency":"USD","coupon":null} null
            1e0          | {"status":"paid","state":"VOID"}                 | 1 {"status":"paid","currency":"EUR","coupon":null} {"adapters":[],"defaults":["currency","coupon"],"writtenTo":{"currency":"/currency"}}
            "2026-05-01" | {"status":"void","coupon":"c"}                   | 2 {"status":"void","currency":"EUR","coupon":"c"} {"adapters":[],"defaults":["currency"],"writtenTo":{"currency":"/currency"}}
            3            | {"state":"PAID","money":{"currency":"USD"},"coupon":"c"} | 3 {"status":"paid","currency":"USD","coupon":"c"} {"adapters":[{"field":"status","pointer":"/state","from":"PAID"},{"field":"currency","pointer":"/money/currency"}],"defaults":[],"writtenTo":{"status":"/status","currency":"/currency"}}
            3            | {"state":7.0,"money":{"currency":"USD"},"coupon":"c"}    | 3 {"status":"void","currency":"USD","coupon":"c"} {"adapters":[{"field":"status","pointer":"/state","from":7.0},{"field":"currency","pointer":"/money/currency"}],"defaults":[],"writtenTo":{"status":"/status","currency":"/currency"}}
            3            | {"state":null,"money":{"currency":"USD"},"coupon":"c"}   | 3 {"status":"paid","currency":"USD","coupon":"c"} {"adapters":[{"field":"status","pointer":"/state","from":null},{"field":"currency","pointer":"/money/currency"}],"defaults":[],"writtenTo":{"status":"/status","currency":"/currency"}}
            """)
    void acceptedEventHasTheValuesThatTheConsumerReads(String version, String data, String expected) {
        Verdict.Accepted accepted = (Verdict.Accepted) ORDERS.verdict(event(version, null, data));

        assertThat(accepted.schemaVersion() + " " + accepted.projection() + " " + accepted.adaptations())
                .isEqualTo(expected);
        assertThat(accepted.resultVersion()).isEqualTo(7);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            4            | {}                            | schema-version-not-accepted | orders@1 accepts only schema versions 1, 2 (2026-05-01), 3. To accept 4, add that version to its contract file, or a method for that version to its listener.
            4294967297   | {}                            | schema-version-not-accepted | orders@1 accepts only schema versions 1, 2 (2026-05-01), 3. To accept 4294967297, add that version to its contract file, or a method for that version to its listener.
            1e999999999  | {}                            | schema-version-not-accepted | orders@1 accepts only schema versions 1, 2 (2026-05-01), 3. To accept 1E+999999999, add that version to its contract file, or a method for that version to its listener.
            "7"          | {}                            | schema-version-not-accepted | orders@1 accepts only schema versions 1, 2 (2026-05-01), 3. To accept "7", add that version to its contract file, or a method for that version to its listener.
            2            | []                            | missing-data-status         | orders@1 reads /status, which needs an object, but the data is an array.
            2            | {"Status":"paid","coupon":""} | missing-data-status         | orders@1 reads /status, which is absent and has no default.
            2            | {"status":"paid"}             | missing-data-coupon         | orders@1 reads /coupon, which is absent and has no default.
            2            | {"status":"paid","coupon":null} | invalid-data-coupon       | orders@1 reads /coupon, which must be a string.
            1            | {"status":"PAID"}             | invalid-data-status         | orders@1 reads /status, which must be a string, one of ["paid", "void"].
            1            | {"status":"paid","coupon":5}  | invalid-data-coupon         | orders@1 reads /coupon, which must be a string or null.
            1            | {"status":"paid","coupon":"\\u0000"} | invalid-data-coupon  | orders@1 reads /coupon, which must be a string or null, without NUL and lone surrogates.
            3            | {"state":"paid","money":{"currency":"E"},"coupon":"c"} | invalid-data-status | orders@1 reads /state, which must be one of ["PAID", 7, null].
            3            | {"status":"paid","money":{"currency":"E"},"coupon":"c"} | missing-data-status | orders@1 reads /state, which is absent and has no default.
            3            | {"state":"PAID","currency":"E","coupon":"c"} | missing-data-currency | orders@1 reads /money/currency, which is absent and has no default.
            """)
    void nothingIsGuessed(String version, String data, String reason, String detail) {
        assertThat(violations(ORDERS, event(version, null, data)))
                .first()
                .extracting(Violation::toView)
                .isEqualTo(new ViolationView(reason, detail, null));
    }

    @ParameterizedTest
    @CsvSource(nullValues = "-", textBlock = """
            1, urn:orders:1,  -
            3, urn:any,       -
            -, urn:orders:2,  -
            1, urn:orders:2,  dataschema-mismatch
            1, URN:orders:1,  dataschema-mismatch
            -, urn:orders:3,  dataschema-mismatch
            -, -,             -
            """)
    void dataschemaMustBelongToTheVersion(
            @Nullable String version, @Nullable String dataschema, @Nullable String reason) {
        String data = """
                {"status":"paid","state":"PAID","money":{"currency":"EUR"},"coupon":"c"}""";

        assertThat(violations(ORDERS, event(version, dataschema, data)))
                .extracting(Violation::code)
                .isEqualTo(reason == null ? List.of() : List.of(reason));
    }

    @Test
    void allViolationsAreListedInTheOrderOfTheContract() {
        assertThat(violations(ORDERS, event("1", "urn:other", "{\"coupon\":1,\"currency\":2}")))
                .extracting(Violation::code)
                .containsExactly(
                        "dataschema-mismatch", "missing-data-status", "invalid-data-currency", "invalid-data-coupon");
    }

    @ParameterizedTest
    @Timeout(10)
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            string  | ""             | 1
            integer | 1.0            | 1.5
            integer | 1e999999999    | 1e-999999999
            number  | 12345678901234567890.0100 | "1"
            number  | 1e400          | null
            boolean | false          | 0
            object  | {"b":[],"a":1} | []
            array   | [null]         | {}
            """)
    void valueHasTheJsonTypeOfTheField(String type, String valid, String invalid) {
        ConsumerContract contract = reading("{ field: f, type: %s }".formatted(type));

        assertThat(contract.verdict(event("1", null, "{\"f\":%s}".formatted(valid))))
                .isInstanceOfSatisfying(
                        Verdict.Accepted.class,
                        accepted -> assertThat(accepted.projection())
                                .isEqualToIgnoringCase("{\"f\":%s}".formatted(valid.replace("1e", "1e+"))));
        assertThat(violations(contract, event("1", null, "{\"f\":%s}".formatted(invalid))))
                .extracting(Violation::code)
                .containsExactly("invalid-data-f");
    }

    @Test
    void allowedValuesAreComparedByContent() {
        ConsumerContract contract = reading("{ field: f, type: number, values: [10, 0.5] }");

        for (String value : List.of("10", "1e1", "10.0", "0.50")) {
            assertThat(violations(contract, event("1", null, "{\"f\":%s}".formatted(value))))
                    .isEmpty();
        }
        assertThat(violations(contract, event("1", null, "{\"f\":5}"))).hasSize(1);
    }

    @Test
    void undeclaredDataschemaIsRejected() {
        ConsumerContract archive = reading("{ field: f, type: string }");

        ValidEvent event = event(null, "urn:orders:1", "{\"f\":\"x\"}");

        assertThat(violations(archive, event)).extracting(Violation::code).containsExactly("dataschema-mismatch");
    }

    @Test
    void eventWithoutAVersionIsVersion1WhateverTheContractLists() {
        ValidEvent event = event(null, null, "{}");

        for (String versions : List.of("[1, 2]", "['*']")) {
            assertThat(ContractYamlTests.read("{ id: a, types: [paid], versions: %s }".formatted(versions))
                            .verdict(event))
                    .isInstanceOfSatisfying(
                            Verdict.Accepted.class,
                            accepted -> assertThat(accepted.schemaVersion()).isEqualTo(1));
        }
        assertThat(violations(ContractYamlTests.read("{ id: a, types: [paid], versions: [2] }"), event))
                .extracting(Violation::detail)
                .containsExactly("a accepts only schema version 2. An event that names no version is version 1.");
    }

    @ParameterizedTest
    @CsvSource(
            value = {"1", "-"},
            nullValues = "-")
    void conditionDoesNotFilterAnEventWithAnUnknownDataschema(@Nullable String version) {
        ConsumerContract contract = ContractYamlTests.read(
                "{ id: a, types: [paid], when: [/status=paid], accepts: [{ version: 1, dataschema: 'urn:orders:1' }] }");

        assertThat(violations(contract, event(version, "urn:orders:3", "{\"status\":\"PAID\"}")))
                .extracting(Violation::code)
                .containsExactly("dataschema-mismatch");
    }

    @Test
    void eachConsumerOfTheTypeHasItsOwnVerdict() {
        ConsumerContract all = reading("{ field: f, type: string }");
        Contracts contracts = new Contracts(List.of(ORDERS, all));

        assertThat(contracts.verdicts(event("1", null, "{\"status\":\"paid\"}"), null))
                .extracting(Verdict::consumer, Object::getClass)
                .containsExactly(tuple("orders@1", Verdict.Accepted.class), tuple("all@1", Verdict.Rejected.class));
        assertThat(ORDERS.subscribesTo("Paid")).isFalse();
    }

    @Test
    void consumerSubscribesOnlyToItsProducers() {
        var contracts = new Contracts(List.of(ContractYamlTests.read("{ id: a, from: [stripe], types: [paid] }")));
        ValidEvent event = event("1", null, "{}");

        assertThat(contracts.verdicts(event, "stripe")).hasSize(1);
        assertThat(contracts.verdicts(event, "shop")).isEmpty();
        assertThat(contracts.verdicts(event, null)).isEmpty();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            ["*.clover"]         | "2025-09-30.clover" | 0
            ["*.clover"]         | "2025-03-31.basil"  |
            ["*.clover"]         | 1                   |
            ["*"]                | "2025-03-31.basil"  | 0
            ["*"]                | 7                   | 7
            ["*", "2025-10"]     | "2025-10"           | 0
            ["2025-10", "v2"]    | 1                   |
            ["2025-10", "v2"]    | 0                   |
            ["*.basil", 1, 3]    | "2025-03-31.basil"  | 0
            ["*.basil", 1, 3]    | 3                   | 3
            ["*.basil", 1, 3]    | 2                   |
            """)
    void versionIsAcceptedByItsNameOrAPattern(String versions, String version, @Nullable Long expected) {
        ConsumerContract contract =
                ContractYamlTests.read("{ id: a, types: [paid], versions: %s }".formatted(versions));

        Verdict verdict = contract.verdict(event(version, null, "{}"));

        assertThat(verdict instanceof Verdict.Accepted accepted ? accepted.schemaVersion() : null)
                .isEqualTo(expected);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            /live=true             | 1 | {"live":true,"a":"x"}  | delivered
            /live=true             | 1 | {"live":false}         | filtered
            /live=true             | 1 | {}                     | rejected
            /live=true             | 1 | {"live":true}          | rejected
            /live=true             | 2 | {"live":false}         | rejected
            subject=*              | 2 | {"a":"x"}              | rejected
            /live=true             | 2 | {"a":"x"}              | rejected
            /test ?!= true         | 1 | {"a":"x"}              | delivered
            /test!=true            | 1 | {"test":true}          | filtered
            /a=refs/tags/*         | 1 | {"a":"refs/tags/v1"}   | delivered
            source=urn:checkout:*  | 1 | {"a":"x"}              | delivered
            subject=*              | 1 | {"a":"x"}              | filtered
            """)
    void eventThatDoesNotMeetAConditionIsFiltered(String condition, String version, String data, String expected) {
        ConsumerContract contract = ContractYamlTests.read("""
                { id: a, types: [paid], when: ["%s"], reads: [{ field: a, type: string }], deliver-to: b }
                """.formatted(condition));

        Verdict verdict = contract.verdict(event(version, null, data));

        if (verdict instanceof Verdict.Accepted accepted) {
            assertThat(accepted.filteredBy() == null ? "delivered" : "filtered").isEqualTo(expected);
            assertThat(accepted.deliverTo()).isEqualTo(accepted.filteredBy() == null ? "b" : null);
        } else {
            assertThat(expected).isEqualTo("rejected");
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            when: [/status=paid]                             | "{}"  | needs an object, but the data is a string. The producer may have serialized its JSON twice.
            when: [/test!=true]                              | [{}]  | needs an object, but the data is an array.
            when: [/status=paid]                             | 7     | needs an object, but the data is a number.
            when: [/0/status=paid]                           | true  | needs an array, but the data is a boolean.
            reads: [{ field: a, type: string, default: x }]  | "{}"  | serialized its JSON twice.
            reads: [{ field: a, type: object, pointer: '' }] | "{}"  | serialized its JSON twice.
            when: [/a/status=paid]                           | {"a":"{}"} | serialized its JSON twice.
            when: [/a/status=paid]                           | {"a":"id"} | will then be filtered.
            when: [/status=paid]                             | null  | filtered
            when: [/status=paid]                             | ``    | will then be filtered.
            when: [/0/status=paid]                           | []    | filtered
            when: [/status=paid, subject?=a]                 | "{}"  | filtered
            when: [/0=a]                                     | ["a"] | accepted
            when: [type=paid]                                | "{}"  | accepted
            reads: [{ field: a, type: string, pointer: '' }] | "{}"  | accepted
            reads: [{ field: a, type: string, default: x }]  | null  | accepted
            """)
    void contractThatLooksForMembersRejectsDataThatCannotHaveAny(String rule, String data, String expected) {
        Verdict verdict = ContractYamlTests.read("{ id: a, types: [paid], %s }".formatted(rule))
                .verdict(event(null, null, data));

        if (verdict instanceof Verdict.Accepted accepted) {
            assertThat(accepted.isFiltered() ? "filtered" : "accepted").isEqualTo(expected);
        } else {
            assertThat(((Verdict.Rejected) verdict).violations().get(0).detail())
                    .endsWith(expected);
        }
    }

    private static final String RENAMED_IN_VERSION_2 = """
            id: a
            types: [paid]
            when: [%s]
            accepts:
              - version: 1
              - version: 2
                adapt:
                  - { field: status, pointer: /state, values: [{ from: PAID, to: paid }] }
                  - { field: customer, pointer: /buyer }
            reads:
              - { field: status, type: string, values: [paid, void] }
              - { field: customer, type: object, default: { country: DE } }
              - { field: mode, type: string, other-pointers: [/meta/mode], default: live }
            """;

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            /status=paid                | 2 | {"state":"PAID"}                           | accepted
            /state=paid                 | 1 | {"status":"paid"}                          | accepted
            /status=paid                | 1 | {"status":"void","mode":7}                 | filtered
            /mode!=test                 | 1 | {"status":"paid","meta":{"mode":"test"}}   | filtered
            /meta/mode=live             | 1 | {"status":"paid"}                          | accepted
            /status=paid                | 1 | {"status":null}                            | invalid-data-status
            /status=paid                | 2 | {"state":null}                             | invalid-data-status
            /mode=live                  | 1 | {"status":"paid","mode":null}              | filtered
            /status=paid                | 1 | {"state":"paid"}                           | missing-data-status
            /status=paid                | 1 | {"status":7}                               | invalid-data-status
            /status=paid                | 1 | {"status":"open"}                          | invalid-data-status
            /status=paid                | 2 | {"state":"VOID"}                           | invalid-data-status
            /status=paid, /mode=test    | 1 | {}                                         | filtered
            /customer/country=FR        | 2 | {"state":"PAID","buyer":{"country":"FR"}}  | accepted
            /customer/country=DE        | 2 | {"state":"PAID"}                           | accepted
            /customer/country=DE        | 2 | {"state":"PAID","buyer":{"land":"DE"}}     | missing-data-customer/country
            /customer/country=DE        | 2 | {"state":"PAID","buyer":"DE"}              | invalid-data-customer
            /state/code=CA              | 1 | {"status":"paid","state":{"code":"CA"}}    | accepted
            /status=*                   | 2 | {"state":"PAID"}                           | accepted
            /status=*                   | 2 | {"status":"paid"}                          | filtered
            /mode=*                     | 1 | {"status":"paid"}                          | filtered
            /mode!=*                    | 1 | {"status":"paid"}                          | accepted
            /customer=*                 | 2 | {"state":"PAID","buyer":{}}                | accepted
            /lines!=*                   | 1 | {"status":"paid","lines":[]}               | filtered
            /metadata/app?=shop         | 1 | {}                                         | filtered
            /sum=1.5                    | 1 | {"status":"paid","sum":1.50}               | accepted
            /sum=1.5                    | 1 | {"status":"paid","sum":"1.50"}             | filtered
            /sum=1*                     | 1 | {"status":"paid","sum":1e999999999}        | accepted
            """)
    void conditionSeesWhatTheConsumerSees(String conditions, String version, String data, String expected) {
        Verdict verdict = ContractYamlTests.read(RENAMED_IN_VERSION_2.formatted(conditions))
                .verdict(event(version, null, data));

        if (verdict instanceof Verdict.Accepted accepted) {
            assertThat(accepted.isFiltered() ? "filtered" : "accepted").isEqualTo(expected);
        } else {
            assertThat(((Verdict.Rejected) verdict).violations())
                    .extracting(Violation::code)
                    .containsExactly(expected);
        }
    }

    @Test
    void adapterThatPointsToAFieldsParentDoesNotCaptureTheConditionsOnItsSiblings() {
        ConsumerContract contract = ContractYamlTests.read("""
                id: a
                types: [paid]
                when: [/body/mode!=test]
                accepts: [{ version: 1 }, { version: 2, adapt: [{ field: order, pointer: /body }] }]
                reads: [{ field: order, type: object, pointer: /body/order }]
                """);

        String testOrder = """
                {"body":{"mode":"test","order":{}}}""";
        assertThat(contract.verdict(event("1", null, testOrder)))
                .isInstanceOfSatisfying(
                        Verdict.Accepted.class,
                        accepted -> assertThat(accepted.isFiltered()).isTrue());
    }

    @Test
    void absentFieldOfAConditionAdvisesItsNewPlaceFirst() {
        ConsumerContract contract = ContractYamlTests.read(RENAMED_IN_VERSION_2.formatted("/status=paid"));

        assertThat(violations(contract, event("1", null, "{}")))
                .singleElement()
                .extracting(Violation::detail)
                .asString()
                .containsSubsequence("/status=paid", "both places", "/status?=paid only if", "on purpose");
    }

    private static ConsumerContract reading(String field) {
        return ContractYamlTests.read("""
                id: all@1
                types: ["*"]
                result-version: 1
                accepts: [{ version: 1 }]
                reads: [%s]
                """.formatted(field));
    }

    private static List<Violation> violations(ConsumerContract contract, ValidEvent event) {
        return contract.verdict(event) instanceof Verdict.Rejected rejected ? rejected.violations() : List.of();
    }

    private static ValidEvent event(@Nullable String version, @Nullable String dataschema, String data) {

        return new EventBuilder()
                .id("evt-1")
                .source("urn:checkout:orders")
                .type("paid")
                .dataschema(dataschema)
                .json(JsonValues.parse(data))
                .schemaVersion(version == null ? null : JsonValues.parse(version))
                .build();
    }
}
