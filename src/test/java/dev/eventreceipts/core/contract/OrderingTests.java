package dev.eventreceipts.core.contract;

import static org.assertj.core.api.Assertions.assertThat;

import dev.eventreceipts.core.cloudevent.ValidEvent;
import dev.eventreceipts.core.schema.JsonValues;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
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
    @CsvSource({"partitionkey, true, unordered", "partitionkey, false, MISSING_KEY", "subject, true, MISSING_KEY"})
    void onlyThePartitionKeyOfAKafkaRecordMayBeMissing(String key, boolean isRecord, String expected) {
        assertThat(evaluate("order: { key: %s }".formatted(key), "{}", isRecord ? new byte[0] : null))
                .isEqualTo(expected);
    }

    private static String evaluate(String keys, String data, byte @Nullable [] recordKey) {
        JsonNode json = JsonValues.parse(data);
        var event =
                new ValidEvent("1", "urn:a", "a", null, null, null, null, Map.of(), null, json, null, false, recordKey);
        ConsumerContract contract = ContractYamlTests.read("{ id: a, types: [a], %s }".formatted(keys));
        Verdict verdict = contract.verdict(event);
        if (verdict instanceof Verdict.Rejected rejected) {
            return rejected.violations().get(0).reason().name();
        }
        Ordering.Key key = ((Verdict.Accepted) verdict).key();
        return key == null ? "unordered" : key.value() + " at " + key.count();
    }
}
