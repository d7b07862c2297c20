package dev.eventreceipts.operations.retention;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.zip.DeflaterOutputStream;
import java.util.zip.GZIPOutputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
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
    void valueInflatesToAThousandTimesItsSize() throws IOException {
        byte[] near = gzip(gzip((" ".repeat(50_000) + ADDRESS).getBytes(UTF_8)));
        byte[] far = gzip(gzip((" ".repeat(500_000) + ADDRESS).getBytes(UTF_8)));

        assertThat(List.of(near.length, far.length)).allMatch(size -> size > 51 && size < 500);
        assertThat(search.isIn(near)).isTrue();
        assertThat(search.isIn(far)).isFalse();
    }

    @Test
    void allPartsOfAValueInflateToEightMegabytesTogether() throws IOException {
        String megabyte = compress(" ".repeat(1 << 20)) + " ";
        String padding = " ".repeat(10_000);

        assertThat(search.isIn(padding + megabyte.repeat(7) + compress(ADDRESS)))
                .isTrue();
        assertThat(search.isIn(padding + megabyte.repeat(8) + compress(ADDRESS)))
                .isFalse();
    }

    @Test
    void limitStopsOnlyInflatingAndIsNoMatch() throws IOException {
        String bomb = compress((compress(" ".repeat(8 << 20)) + " ").repeat(40)) + " ";

        assertThat(search.isIn(bomb)).isFalse();
        assertThat(search.redact(bomb)).isEqualTo(bomb);
        assertThat(search.isIn(bomb + Base64.getEncoder().encodeToString(ADDRESS.getBytes(UTF_8))))
                .isTrue();
        assertThat(search.isIn(bomb + "zo%C3%AB%2Bshop%40example.com")).isTrue();
        assertThat(search.isIn(compress(compress(ADDRESS + " ".repeat(9 << 20)))))
                .isTrue();
    }

    @Test
    void damagedDataCountsTowardsTheLimit() throws IOException {
        String truncated = compress("").substring(0, 12) + "_".repeat(12) + " ";

        assertThat(search.isIn(truncated.repeat(1_000) + compress(ADDRESS))).isTrue();
        assertThat(search.isIn(truncated.repeat(10_000) + compress(ADDRESS))).isFalse();
    }

    @Test
    void findsTheTextBehindManyEmptyGzipMembers() throws IOException {
        byte[] empty = gzip(new byte[0]);
        ByteArrayOutputStream members = new ByteArrayOutputStream();
        for (int i = 0; i < 50_000; i++) {
            members.write(empty);
        }
        members.write(gzip(ADDRESS.repeat(3).getBytes(UTF_8)));

        assertThat(search.isIn(members.toByteArray())).isTrue();
    }

    @Test
    void redactsEachOccurrenceWithoutKeepingTheText() {
        assertThat(search.redact(ADDRESS + " is " + ADDRESS + "!")).isEqualTo("[erased] is [erased]!");
        assertThat(search.redact("see zo%C3%AB%2Bshop%40example.com")).isEqualTo("[erased]");
        assertThat(search.toString()).doesNotContain("shop");
    }

    /** Returns the Base64 of the gzip of a text. */
    static String compress(String text) throws IOException {
        return Base64.getEncoder().encodeToString(gzip(text.getBytes(UTF_8)));
    }

    static byte[] gzip(byte[] plain) throws IOException {
        ByteArrayOutputStream compressed = new ByteArrayOutputStream();
        try (OutputStream out = new GZIPOutputStream(compressed)) {
            out.write(plain);
        }
        return compressed.toByteArray();
    }

    @ParameterizedTest
    @CsvSource({
        "cus_1, cus_1 and cus_12 and CUS_1., [erased] and cus_12 and [erased].",
        "cus_1, 客户cus_1要求删除, 客户[erased]要求删除",
        "Jose, Jose\u0301 and Jose, Jose\u0301 and [erased]",
        "राम, रामा, रामा"
    })
    void textInQuotesIsRedactedWhereItIsAWholeWord(String word, String reason, String redacted) {
        assertThat(SearchText.from('"' + word + '"').redactUnquoted(reason)).isEqualTo(redacted);
    }
}
