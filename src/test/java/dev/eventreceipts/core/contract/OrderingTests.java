package dev.eventreceipts.core.contract;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import dev.eventreceipts.EventOrder;
import dev.eventreceipts.core.cloudevent.UnlabelledJson;
import dev.eventreceipts.core.cloudevent.ValidEvent;
import dev.eventreceipts.core.schema.InvalidContractException;
import dev.eventreceipts.core.schema.JsonValues;
import dev.eventreceipts.fixtures.EventBuilder;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;

/** The ordering key and the counter that a verdict takes from an event. */
class OrderingTests {

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            {"k":"a","n":7}  | a at 7
            {"k":42,"n":8}   | 42 at 8
            {"k":1e30,"n":7} | INVALID_DATA_FIELD
            {"k":"","n":7}   | INVALID_DATA_FIELD
            {"k":"a"}        | MISSING_DATA_FIELD
            """)
    void keyAndCounterAreReadFromTheData(String data, String expected) {
        String keys = "order: { key: k, by: n },"
                + " reads: [{ field: k, type: any }, { field: n, type: integer, default: null }]";

        assertThat(evaluate(keys, data, null)).isEqualTo(expected);
    }

    @ParameterizedTest
    @CsvSource({
        "10, a at 10",
        "0, a at 0",
        "0000000000000000000000009, a at 9",
        "9223372036854775808, INVALID_DATA_FIELD",
        "99999999999999999999, INVALID_DATA_FIELD",
        "-1, INVALID_DATA_FIELD",
        "1a, INVALID_DATA_FIELD",
        "'', MISSING_KEY"
    })
    void extensionSequenceSortsAsANumber(String sequence, String expected) {
        ValidEvent event = EventBuilder.order()
                .type("a")
                .subject("a")
                .extensions(sequence.isEmpty() ? Map.of() : Map.of("sequence", sequence))
                .build();

        assertThat(evaluate("order: { key: subject, mode: latest, by: sequence }", event))
                .isEqualTo(expected);
    }

    @Test
    void nullInAFieldWithAnotherDefaultGetsAdviceThatWorks() {
        String contract = "{ id: a, types: [a], reads: [{ field: tax, type: integer, default: %s }] }";
        ValidEvent event =
                EventBuilder.order().type("a").json(JsonValues.parse("""
                {"tax": null}""")).build();

        assertThat(ContractYamlTests.read(contract.formatted("0")).verdict(event))
                .isInstanceOfSatisfying(
                        Verdict.Rejected.class,
                        rejected -> assertThat(rejected.violations().getFirst().detail())
                                .contains("default: null"));
        assertThat(ContractYamlTests.read(contract.formatted("null")).verdict(event))
                .isInstanceOf(Verdict.Accepted.class);
    }

    @ParameterizedTest
    @CsvSource({"partitionkey, true, unordered", "partitionkey, false, MISSING_KEY", "subject, true, MISSING_KEY"})
    void onlyThePartitionKeyOfAKafkaRecordMayBeMissing(String key, boolean isRecord, String expected) {
        assertThat(evaluate("order: { key: %s }".formatted(key), "{}", isRecord ? new byte[0] : null))
                .isEqualTo(expected);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            {"k":"a","l":"bc"}  | ["a","bc"] at null
            {"k":"ab","l":"c"}  | ["ab","c"] at null
            {"k":"a\\",","l":7} | ["a\\",","7"] at null
            {"k":"a","l":7.5}   | INVALID_DATA_FIELD
            {"k":"a","l":""}    | INVALID_DATA_FIELD
            {"k":"a","l":null}  | MISSING_DATA_FIELD
            {"k":"a"}           | MISSING_DATA_FIELD
            """)
    void keyNeedsEachOfItsParts(String data, String expected) {
        String keys =
                "order: { key: [k, l] }, reads: [{ field: k, type: any }, { field: l, type: any, default: null }]";

        assertThat(evaluate(keys, data, null)).isEqualTo(expected);
    }

    @ParameterizedTest
    @ValueSource(strings = {"key: partitionkey, mode: once", "key: [partitionkey, type]"})
    void kafkaRecordNeedsItsKeyInTheModeOnceAndInAList(String order) {
        assertThat(evaluate("deliver-to: b, order: { %s }".formatted(order), "{}", new byte[0]))
                .isEqualTo("MISSING_KEY");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            [k, subject] | [k, n]           | key must not name a field with a default in the mode once
            [k, subject] | [k, id]          | key must not name the event's id in the mode once
            [k, subject] | [type, source]   | key names only attributes that different events share
            [k, subject] | [k, k]           | key k is used twice
            [k, subject] | []               | key is missing
            [k, subject] | [k, orderId]     | key must be subject, the name of an extension, or one of the fields
            [a]          | [a, 'b.*']       | types must not have a pattern in the mode once
            mode: once   | mode: once, by: n | by cannot be combined with once
            deliver-to: b | result-version: 1 | mode once needs a target
            """)
    void contractThatCouldSkipAnEventByAccidentIsRejected(String text, String instead, String message) {
        String valid = """
                id: a
                types: [a]
                reads: [{ field: k, type: string, default: null }, { field: n, type: integer, default: 0 }]
                order: { key: [k, subject], mode: once }
                deliver-to: b
                """;
        ConsumerContract contract = ContractYamlTests.read(valid);

        assertThat(ContractYamlTests.read(contract.toYaml())).isEqualTo(contract);
        assertThatExceptionOfType(InvalidContractException.class)
                .isThrownBy(() -> ContractYamlTests.read(valid.replace(text, instead)))
                .withMessageContaining(message);
    }

    @ParameterizedTest
    @EnumSource
    void keySubjectIsRefusedUntilTheFieldOfThatNameIsRenamed(EventOrder mode) {
        String yaml =
                "{ id: a, types: [a], deliver-to: b, reads: [{ %s, type: string }], order: { key: %s, mode: %s } }";
        String advice = "field: title, pointer: /subject";
        ValidEvent event = EventBuilder.order()
                .type("a")
                .subject("ticket-7")
                .json(JsonValues.parse("{\"subject\": \"Help\"}"))
                .build();

        assertThatExceptionOfType(InvalidContractException.class)
                .isThrownBy(() -> ContractYamlTests.read(yaml.formatted("field: subject", "[type, subject]", mode)))
                .withMessageContainingAll("key is ambiguous", advice);

        assertThat(ContractYamlTests.read(yaml.formatted(advice, "subject", mode))
                        .findKey(event))
                .hasValue("ticket-7");
        assertThat(ContractYamlTests.read(yaml.formatted(advice, "title", mode)).findKey(event))
                .hasValue("Help");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            1 | {"k":"a"}   | a
            9 | {"k":"a"}   | a
            9 | {"k":7.0}   | 7
            2 | {"new":"A"} | a
            2 | {"new":"B"} |
            9 | {"new":"A"} |
            9 | {"k":{}}    |
            """)
    void keyOfARejectedEventIsReadWhereTheContractExpectsIt(int version, String data, @Nullable String key) {
        ConsumerContract contract = ContractYamlTests.read("""
                id: a
                types: [a]
                accepts: [{ version: 1 }, { version: 2, adapt: [{ field: k, pointer: /new, values: [{ from: A, to: a }] }] }]
                reads: [{ field: k, type: string }, { field: absent, type: string }]
                order: { key: k, mode: strict }
                """);
        ValidEvent event = new EventBuilder()
                .json(JsonValues.parse(data))
                .schemaVersion(JsonValues.parse("" + version))
                .build();

        assertThat(contract.findKeyIdOfRejected(event))
                .isEqualTo(
                        Optional.ofNullable(key).map(value -> contract.order().idOf("a", event, value)));
    }

    @ParameterizedTest
    @EnumSource
    void scopeAllIsOnlyForModesThatSkipNothingAndTheDefaultIsNotStored(EventOrder mode) {
        String yaml = "{ id: a, types: [a], deliver-to: b, order: { key: subject, mode: %s, scope: %s } }";
        assertThat(ContractYamlTests.read(yaml.formatted(mode, "source")).toYaml())
                .doesNotContain("scope");

        if (mode == EventOrder.LATEST || mode == EventOrder.ONCE) {
            assertThatExceptionOfType(InvalidContractException.class)
                    .isThrownBy(() -> ContractYamlTests.read(yaml.formatted(mode, "all")))
                    .withMessageContaining("scope cannot be all");
        } else {
            assertThat(ContractYamlTests.read(yaml.formatted(mode, "all")).toYaml())
                    .contains("scope: all");
        }
    }

    private static String evaluate(String keys, String data, byte @Nullable [] recordKey) {
        JsonNode json = JsonValues.parse(data);
        var event = new ValidEvent(
                "1",
                "urn:a",
                "a",
                null,
                null,
                null,
                null,
                Map.of(),
                null,
                json,
                null,
                false,
                recordKey,
                null,
                false,
                new UnlabelledJson());
        return evaluate(keys, event);
    }

    private static String evaluate(String keys, ValidEvent event) {
        ConsumerContract contract = ContractYamlTests.read("{ id: a, types: [a], %s }".formatted(keys));
        Verdict verdict = contract.verdict(event);
        if (verdict instanceof Verdict.Rejected rejected) {
            return rejected.violations().get(0).reason().name();
        }
        Ordering.Key key = ((Verdict.Accepted) verdict).key();
        return key == null ? "unordered" : key.value() + " at " + key.count();
    }
}
