package dev.eventreceipts.core.provider;

import java.util.Base64;
import java.util.HexFormat;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** How a signature or a secret is written: fixed text around one encoding, as in {@code sha256={hex}}. */
public final class ValueFormat {

    private static final Pattern SYNTAX = Pattern.compile("(?<prefix>[^{}]*)\\{(?<encoding>[^{}]*)}(?<suffix>[^{}]*)");

    private final String text;
    private final String prefix;
    private final String encoding;
    private final String suffix;

    /** Matches one value in a list that is separated by commas, semicolons or spaces. */
    private final Pattern inList;

    private ValueFormat(String text) {
        Matcher parts = SYNTAX.matcher(text);
        boolean isValid = parts.matches();
        this.text = text;
        this.prefix = isValid ? parts.group("prefix") : "";
        this.encoding = isValid ? parts.group("encoding") : "";
        this.suffix = isValid ? parts.group("suffix") : "";
        this.inList = Pattern.compile(
                "(?<![^,; ])" + Pattern.quote(prefix) + "([\\w+/=-]++)" + Pattern.quote(suffix) + "(?![^,; ])");
    }

    /**
     * Parses a format; Spring's {@code Binder} calls this method. An invalid text yields a format without an encoding,
     * which {@link SignatureScheme} reports.
     */
    public static ValueFormat valueOf(String text) {
        return new ValueFormat(text);
    }

    String prefix() {
        return prefix;
    }

    String suffix() {
        return suffix;
    }

    /** Whether the word in braces is one of these. */
    boolean hasEncoding(String... encodings) {
        return Stream.of(encodings).anyMatch(encoding::equals);
    }

    /** Puts the fixed text around a value that is already encoded. */
    String wrap(String encoded) {
        return prefix + encoded + suffix;
    }

    /** Writes bytes in this format, which must have the encoding {@code hex}, {@code base64} or {@code base64url}. */
    String format(byte[] bytes) {
        return wrap(
                switch (encoding) {
                    case "hex" -> HexFormat.of().formatHex(bytes);
                    case "base64url" -> Base64.getUrlEncoder().withoutPadding().encodeToString(bytes);
                    default -> Base64.getEncoder().encodeToString(bytes);
                });
    }

    /** The encoded values that a header has in this format, without the fixed text. */
    Stream<String> findAll(String header) {
        return inList.matcher(header).results().map(match -> match.group(1));
    }

    /**
     * Decodes a value without the fixed text. Both alphabets of Base64 are accepted.
     *
     * @throws IllegalArgumentException if the value is not in this encoding
     */
    byte[] decode(String encoded) {
        return hasEncoding("hex")
                ? HexFormat.of().parseHex(encoded)
                : Base64.getDecoder().decode(encoded.replace('-', '+').replace('_', '/'));
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof ValueFormat format && text.equals(format.text);
    }

    @Override
    public int hashCode() {
        return text.hashCode();
    }

    /** The format as it was written. */
    @Override
    public String toString() {
        return text;
    }
}
