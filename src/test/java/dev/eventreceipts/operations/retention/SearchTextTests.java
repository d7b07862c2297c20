package dev.eventreceipts.operations.retention;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.util.Arrays;
import java.util.Base64;
import java.util.zip.DeflaterOutputStream;
import java.util.zip.GZIPOutputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SearchTextTests {

    private static final String ADDRESS = "zoë+shop@example.com";
    private final SearchText search = SearchText.from(ADDRESS);

    @ParameterizedTest
    @ValueSource(
            strings = {
                ADDRESS,
                "to: ZOË+Shop@Example.com.",
                "{\"email\":\"zo\\u00eb+shop\\u0040example.com\"}",
                "{\"json\":\"{\\\"email\\\":\\\"zoë+shop\\\\u0040example.com\\\"}\"}",
                "100% sure: email=zo%C3%AB%2Bshop%40example.com",
                "zo%C3%AB+shop%40example.com"
            })
    void findsTheTextHoweverItIsWritten(String text) {
        assertThat(search.isIn(text.getBytes(UTF_8))).isTrue();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"", "zoë+shop@example.co", "zoe+shop@example.com", "% %- %+1 \\u12 \\ aaaaaaaaaaaaaaaaaaaaaaaaa"
            })
    void findsNoOtherText(String text) {
        assertThat(search.isIn(text)).isFalse();
    }

    /**
     * The row of an unfinished erasure has these values. If a release changed them, that erasure would find nothing.
     */
    @Test
    void storedFormatIsUnchanged() {
        var stored = new SearchText(
                11, (short) 7891, "salt", "02f51743fb068b578d5dafe92dd7c99bf5acdf3a55edde42b138b1faf6f9e645");

        assertThat(stored.isIn("from ZOË@MAIL.IO")).isTrue();
    }

    @Test
    void looksIntoEncodedAndCompressedBytes() throws IOException {
        byte[] plain = ("{\"a\":\"" + ADDRESS + "\"}").getBytes(UTF_8);
        byte[] compressed = gzip(plain);
        ByteArrayOutputStream deflated = new ByteArrayOutputStream();
        try (OutputStream out = new DeflaterOutputStream(deflated)) {
            out.write(plain);
        }

        assertThat(search.isIn(ADDRESS.getBytes(ISO_8859_1))).isTrue();
        assertThat(search.isIn(deflated.toByteArray())).isTrue();
        assertThat(search.isIn(Arrays.copyOf(compressed, compressed.length - 4)))
                .isTrue();
        assertThat(search.isIn(Base64.getUrlEncoder().withoutPadding().encode(plain)))
                .isTrue();
        assertThat(search.isIn("{\"data_base64\":\"" + Base64.getEncoder().encodeToString(compressed) + "\"}"))
                .isTrue();
    }

    @Test
    void redactsEachOccurrenceWithoutKeepingTheText() {
        assertThat(search.redact(ADDRESS + " is " + ADDRESS + "!")).isEqualTo("[erased] is [erased]!");
        assertThat(search.redact("see zo%C3%AB%2Bshop%40example.com")).isEqualTo("[erased]");
        assertThat(search.toString()).doesNotContain("shop");
    }

    static byte[] gzip(byte[] plain) throws IOException {
        ByteArrayOutputStream compressed = new ByteArrayOutputStream();
        try (OutputStream out = new GZIPOutputStream(compressed)) {
            out.write(plain);
        }
        return compressed.toByteArray();
    }
}
