package dev.eventreceipts.core.cloudevent;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The timeout detects quadratic work. On a busy machine, the linear work has taken 10 seconds. */
@Timeout(60)
class AttributeSyntaxTests {

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', nullValues = "-", textBlock = """
            order%20104         | order 104
            order+104           | order+104
            100%2525            | 100%25
            %65vt%2dX%2DY       | evt-X-Y
            "order%20104"       | order 104
            "a\\"b\\\\"         | a"b\\
            ""                  | ``
            "a                  | "a
            "a"b"               | "a"b"
            "a\\"               | "a\\"
            {"othervalue": 5}   | {"othervalue": 5}
            %F0%9F%98%80        | 😀
            bestellung-Ã¼       | bestellung-ü
            bestellung-%C3%BC   | bestellung-ü
            %EF%BF%BD           | \uFFFD
            100%                | 100%
            a%20b 50%.pdf       | a%20b 50%.pdf
            %4g                 | %4g
            %-1                 | %-1
            a%FFb               | -
            a%C0%A0b            | -
            %ED%A0%80           | -
            ü                   | -
            """)
    void headerIsUnquotedThenDecodedOnce(String header, @Nullable String value) {
        assertThat(AttributeSyntax.decodeHeader(header)).isEqualTo(value);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', nullValues = "-", textBlock = """
            Application/JSON                            | application/json
            application/json ; charset=utf-8            | application/json
            application/json;;a="b;\\"c\\\\";\td="";     | application/json
            application/vnd.checkout.order.v1+json      | application/vnd.checkout.order.v1+json
            ``                                          | -
            json                                        | -
            application/                                | -
            application/*                               | -
            application/json, text/plain                | -
            application /json                           | -
            application/json x                          | -
            application/json; charset                   | -
            application/json; charset=                  | application/json
            application/json; a="b                      | -
            application/json; a="ü"                     | -
            """)
    void mediaTypeIsReadWithoutItsParameters(String text, @Nullable String type) {
        assertThat(AttributeSyntax.parseMediaType(text)).isEqualTo(type);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "2026-01-15T10:00:00Z",
                "2026-01-15t10:00:00.1234567891z",
                "2026-01-15T10:00:00-00:00",
                "2018-04-05T18:31:00+23:59",
                "2016-02-29T00:00:00Z",
                "0000-01-01T00:00:00+23:00",
                "9999-12-31T23:59:59-23:59",
                "2016-12-31T23:59:60.5Z",
                "2017-01-01T00:59:60+01:00",
                "2016-12-31T15:29:60-08:30"
            })
    void timestampHasSecondsAndOffset(String text) {
        assertThat(AttributeSyntax.isTimestamp(text)).isTrue();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "yesterday",
                "1768471200",
                "2026-01-15",
                "2026-01-15T10:00Z",
                "2026-01-15T10:00:00",
                "2026-01-15 10:00:00Z",
                "2026-01-15T10:00:00GMT",
                "2026-01-15T10:00:00+0530",
                "2026-01-15T10:00:00+05",
                "2026-01-15T10:00:00+24:00",
                "2026-01-15T10:00:00+01:60",
                "2026-01-15T10:00:00+01:00[Europe/Berlin]",
                "2026-01-15T10:00:00.Z",
                "2026-01-15T10:00:00,5Z",
                "2026-13-15T10:00:00Z",
                "2026-02-29T10:00:00Z",
                "2026-01-15T24:00:00Z",
                "2026-01-15T10:60:00Z",
                "2026-01-15T10:00:61Z",
                "2026-01-15T10:00:60Z",
                "2026-01-30T23:59:60Z",
                "2016-12-31T23:59:60+01:00",
                "+300000-01-01T00:00:00Z",
                "２０２６-01-15T10:00:00Z",
                " 2026-01-15T10:00:00Z"
            })
    void otherTextIsNoTimestamp(String text) {
        assertThat(AttributeSyntax.isTimestamp(text)).isFalse();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "urn:checkout:orders",
                "https://user:p%40w@example.test:8080/a;b=c/d@e:f?q=/?&r#s/?t",
                "http://[2001:db8::1]:80/x",
                "file:///etc/hosts",
                "mailto:a@example.test"
            })
    void uriWithASchemeIsAbsolute(String text) {
        assertThat(AttributeSyntax.isUriReference(text)).isTrue();
        assertThat(AttributeSyntax.isAbsoluteUri(text)).isTrue();
    }

    @ParameterizedTest
    @ValueSource(strings = {"//authority/path", "/a//b", "sensors/tn-1234567/alerts", "./a:b", "a/b:c", "#f", "?q"})
    void uriReferenceMayBeRelative(String text) {
        assertThat(AttributeSyntax.isUriReference(text)).isTrue();
        assertThat(AttributeSyntax.isAbsoluteUri(text)).isFalse();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "urn:a b",
                "urn:a\"b",
                "urn:<a>",
                "urn:{a}",
                "urn:a^b",
                "urn:a`b",
                "urn:a|b",
                "urn:a\\b",
                "urn:ü",
                "urn:a\u0000",
                "urn:%zz",
                "urn:%2",
                "urn:[a]",
                "http://[bad",
                "http://[::1]x",
                "http://[g::1]/",
                "http://a/[b]",
                "a?[",
                "a?b#c#d",
                "1a:b",
                ":a",
                "urn:",
                "http://"
            })
    void otherTextIsNoUriReference(String text) {
        assertThat(AttributeSyntax.isUriReference(text)).isFalse();
    }

    @ParameterizedTest
    @ValueSource(ints = {0x20, 0x7E, 0xA0, 0xD7FF, 0xE000, 0xFDCF, 0xFFFD, 0x10000, 0x1F600, 0x10FFFD})
    void textMayHaveCharacters(int codePoint) {
        assertThat(AttributeSyntax.isText("a" + Character.toString(codePoint))).isTrue();
    }

    @ParameterizedTest
    @ValueSource(
            ints = {0, 9, 0x1F, 0x7F, 0x85, 0x9F, 0xD800, 0xDFFF, 0xFDD0, 0xFDEF, 0xFFFE, 0xFFFF, 0x1FFFE, 0x10FFFF})
    void textHasNoControlCharactersSurrogatesAndNoncharacters(int codePoint) {
        assertThat(AttributeSyntax.isText("a" + Character.toString(codePoint))).isFalse();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            urn:checkout:    | urn:checkout:orders       | true
            urn:checkout:    | urn:checkout              | false
            urn:checkout:    | URN:checkout:orders       | false
            urn:checkout     | urn:checkout              | true
            urn:checkout     | urn:checkout:orders       | false
            https://a.test/x | https://a.test/x/y        | false
            https://a.test/  | https://a.test/x          | true
            https://a.test/# | https://a.test/#x         | true
            *                | anything                  | true
            urn:*            | urn:x                     | false
            """)
    void sourceRuleIsAPrefixOrExact(String rule, String source, boolean contained) {
        assertThat(EventRules.contains(List.of("urn:other", rule), source)).isEqualTo(contained);
    }

    /** A header may have 64 KB. */
    @Test
    void longInputNeedsLinearTimeAndNoStack() {
        for (String piece :
                new String[] {"a", ":", "/", "%41", "?", "a.", "@", "//", ";", ";a=b", "\\a", "9", "[", "\""}) {
            String text = piece.repeat(200_000);
            AttributeSyntax.isUriReference("urn:x" + text);
            AttributeSyntax.isUriReference("http://" + text);
            AttributeSyntax.parseMediaType("a/b" + text);
            AttributeSyntax.parseMediaType("a/b;a=\"" + text);
            AttributeSyntax.isTimestamp("2026-01-15T10:00:00." + text);
            AttributeSyntax.decodeHeader('"' + text + '"');
        }
    }
}
