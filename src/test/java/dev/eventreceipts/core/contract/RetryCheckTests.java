package dev.eventreceipts.core.contract;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.eventreceipts.core.cloudevent.ValidEvent;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;

/** The event was recorded by a contract that read {@code amount} and {@code items}. */
class RetryCheckTests {

    private static final String RECORDED = """
            {"schemaVersion":1, "pending":1, "live":false, "amount":12, "items":1}""";

    @ParameterizedTest
    @ValueSource(
            strings = {
                "reads: [{ field: total, type: number, pointer: /amount }]",
                "reads: [{ field: amount, type: number, pointer: /moved/amount }]",
                "reads: [{ field: amount, type: string }]",
                "reads: [{ field: amount, type: number }, { field: currency, type: string }]",
                "reads: [{ field: amount, type: number }], versions: [2]",
                "reads: [{ field: amount, type: number }], when: [/live=true]",
                "reads: [{ field: amount, type: string }], when: [/live=true]"
            })
    void retryIsDistinguishedFromAnotherEventAfterTheContractHasChanged(String change) {
        RetryCheck check = new RetryCheck(contract(change), event(RECORDED), "{\"amount\":12,\"items\":1}");

        assertThat(check.isRetry(event(RECORDED.replace("\"pending\":1", "\"pending\":0"))))
                .isTrue();
        assertThat(check.isRetry(event(RECORDED.replace("12", "13")))).isFalse();
        assertThat(check.isRetry(event(RECORDED.replace("Version\":1", "Version\":3"))))
                .isFalse();
    }

    @ParameterizedTest
    @ValueSource(strings = {"number", "string"})
    void retryOfAFilteredEventHasTheSameValuesInFieldsAndConditions(String type) {
        ConsumerContract contract =
                contract("reads: [{ field: amount, type: %s }], when: [/live=true]".formatted(type));
        RetryCheck check = new RetryCheck(contract, event(RECORDED), "{}");

        assertThat(check.isRetry(event(RECORDED.replace("\"pending\":1", "\"pending\":0"))))
                .isTrue();
        assertThat(check.isRetry(event(RECORDED.replace("12", "13")))).isFalse();
        assertThat(check.isRetry(event(RECORDED.replace("false", "true")))).isFalse();
    }

    @Test
    void projectionWithoutFieldsProvesNothingAfterTheContractHasGainedOne() {
        assertThat(JsonValues.areComparable("{}", "{\"amount\":13}")).isFalse();
    }

    @Test
    void wholeDataAreComparedByValue() {
        RetryCheck check = new RetryCheck(contract("reads: []"), event(RECORDED), "{}");

        assertThat(check.hasSameData(event(RECORDED.replace("12", "12.0")))).isTrue();
        assertThat(check.hasSameData(event(RECORDED.replace("12", "13")))).isFalse();
    }

    private static ConsumerContract contract(String keys) {
        return ContractYamlTests.read("{ id: a, types: [paid], %s }".formatted(keys));
    }

    private static ValidEvent event(String data) {
        JsonNode json = JsonValues.parse(data);
        return new ValidEvent(
                "1",
                "urn:a",
                "paid",
                null,
                null,
                null,
                null,
                Map.of(),
                data.getBytes(UTF_8),
                json,
                json.get("schemaVersion"),
                null);
    }
}
