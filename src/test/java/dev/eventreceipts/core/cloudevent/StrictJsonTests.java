package dev.eventreceipts.core.cloudevent;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;

class StrictJsonTests {

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                " ",
                "{",
                "nul",
                "NaN",
                "01",
                "1.",
                ".5",
                "+1",
                "0x1",
                "'a'",
                "{a:1}",
                "{\"a\":1,}",
                "[1,,2]",
                "{\"a\":1}x",
                "{\"a\":1}{}",
                "1 2",
                "/*c*/1",
                "#c\n1",
                "\"\\x\"",
                "\"a\nb\"",
                "{\"a\":1,\"a\":2}",
                "{\"a\":{\"b\":1,\"\\u0062\":1}}",
                "\uFEFF{}",
                "1e99999999999",
                "{\"a\":1e-2147483648}"
            })
    void textThatIsNotExactlyOneValueIsRejected(String text) {
        assertThat(parse(text)).isNull();
    }

    @ParameterizedTest
    @CsvSource({"ü, ISO-8859-1", "a, UTF-16BE", "a, UTF-16LE"})
    void otherEncodingThanUtf8IsRejected(String text, Charset encoding) {
        assertThat(StrictJson.parse(('"' + text + '"').getBytes(encoding))).isNull();
    }

    @ParameterizedTest
    @ValueSource(strings = {"UTF-8", "UTF-16LE", "UTF-16BE"})
    void byteOrderMarkIsNamed(Charset charset) {
        assertThat(StrictJson.explain("\uFEFF{}".getBytes(charset))).contains("byte order mark");
    }

    @Test
    void valueIsParsedExactly() {
        String json = "{\"b\":12345678901234567890.0100,\"a\":[1E+400,\"\uFFFD\",null]}";

        assertThat(parse(json)).hasToString(json);
        assertThat(String.valueOf(parse("\"\\ud800\\u0000\"")).length()).isPositive();
    }

    @Test
    void sizeIsLimited() {
        assertThat(parse("9".repeat(1000))).isNotNull();
        assertThat(parse("9".repeat(1001))).isNull();
        assertThat(parse("[".repeat(64) + "]".repeat(64))).isNotNull();
        assertThat(parse("[".repeat(65) + "]".repeat(65))).isNull();
        assertThat(parse("{\"a\":".repeat(5000) + "1" + "}".repeat(5000))).isNull();
    }

    @Test
    void onlyCloudEventsHaveALimitOfTokens() {
        byte[] allowed = ("[0" + ",0".repeat(1_048_000) + "]").getBytes(StandardCharsets.UTF_8);
        byte[] tooMany = ("[0" + ",0".repeat(1_049_000) + "]").getBytes(StandardCharsets.UTF_8);

        assertThat(StrictJson.parseCloudEvent(allowed)).hasSize(1_048_001);
        assertThat(StrictJson.parseCloudEvent(tooMany)).isNull();
        assertThat(StrictJson.parse(tooMany)).hasSize(1_049_001);
    }

    /** Aa and BB have the same hash code. */
    @Test
    void collidingNamesDoNotSpoilLaterDocuments() {
        String colliding = IntStream.range(0, 1 << 12)
                .mapToObj(i -> IntStream.range(0, 12)
                        .mapToObj(bit -> (i >> bit & 1) == 0 ? "Aa" : "BB")
                        .collect(Collectors.joining("", "\"", "\":0")))
                .collect(Collectors.joining(",", "{", "}"));

        assertThat(parse(colliding)).hasSize(1 << 12);
        assertThat(parse(Deliveries.DATA)).isNotNull();
    }

    private static @Nullable JsonNode parse(String text) {
        return StrictJson.parse(text.getBytes(StandardCharsets.UTF_8));
    }
}
