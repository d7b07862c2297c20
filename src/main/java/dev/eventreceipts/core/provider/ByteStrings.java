package dev.eventreceipts.core.provider;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import dev.eventreceipts.core.cloudevent.StrictJson;
import java.util.Objects;
import java.util.regex.Pattern;

/**
 * Converts between strings and byte strings, which have one character for each byte. Templates are filled with byte
 * strings, because a signature covers bytes that need not be UTF-8. The server provides header values in this form.
 */
final class ByteStrings {

    static final Pattern LONE_SURROGATE = Pattern.compile("\\p{Cs}");

    /**
     * The result of decoding bytes that are not UTF-8. No attribute may contain this lone surrogate, so two different
     * invalid ids are rejected instead of being recorded as the same id.
     */
    private static final String INVALID_TEXT = "\uD800";

    /** The result of encoding a string with a lone surrogate. Valid UTF-8 never contains this byte. */
    private static final String INVALID_BYTES = "\u00FF";

    private ByteStrings() {}

    static String of(byte[] bytes) {
        return new String(bytes, ISO_8859_1);
    }

    static byte[] toBytes(String byteString) {
        return byteString.getBytes(ISO_8859_1);
    }

    /** Encodes text in UTF-8, and returns the result as a string with one character for each byte. */
    static String encode(String text) {
        for (int i = 0; i < text.length(); i++) {
            if (text.charAt(i) >= 0x80) {
                return LONE_SURROGATE.matcher(text).find() ? INVALID_BYTES : of(text.getBytes(UTF_8));
            }
        }
        return text;
    }

    /** Decodes a string that has one character for each UTF-8 byte. This is the reverse of {@link #encode}. */
    static String decode(String byteString) {
        return Objects.requireNonNullElse(StrictJson.decodeUtf8(toBytes(byteString)), INVALID_TEXT);
    }
}
