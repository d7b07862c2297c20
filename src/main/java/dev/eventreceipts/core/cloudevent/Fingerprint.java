package dev.eventreceipts.core.cloudevent;

import java.math.BigDecimal;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HexFormat;
import java.util.List;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/**
 * Computes a SHA-256 hash over a list of parts. Each part is prefixed with its type and length, so different lists
 * never produce the same bytes.
 *
 * <p>JSON is hashed by value: {@code 10}, {@code 10.0} and {@code 1e1} are equal, and so are objects whose members
 * differ only in their order.
 */
public final class Fingerprint {

    private final MessageDigest digest = sha256();

    /** Collects small parts: MessageDigest is slow with single bytes. */
    private final byte[] buffer = new byte[256];

    private int buffered;

    private static MessageDigest sha256() {
        try {
            return MessageDigest.getInstance("SHA-256");
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException(e);
        }
    }

    /** The plain SHA-256 of bytes, in hexadecimal digits. */
    public static String sha256(byte[] bytes) {
        return HexFormat.of().formatHex(sha256().digest(bytes));
    }

    /** Clones a digest, so that an intermediate hash can be computed without resetting the original. */
    private static MessageDigest copy(MessageDigest digest) {
        try {
            return (MessageDigest) digest.clone();
        } catch (CloneNotSupportedException e) {
            throw new IllegalStateException(e);
        }
    }

    /**
     * Adds a string; null differs from an empty string. The encoding is not UTF-8, because that would lose lone
     * surrogates.
     */
    public Fingerprint text(@Nullable String text) {
        if (text == null) {
            return tag('-', 0);
        }
        tag('t', text.length());
        for (int i = 0; i < text.length(); i++) {
            char unit = text.charAt(i);
            if (unit >= 0x80) {
                add(0xFF);
                add(unit >> 8);
            }
            add(unit);
        }
        return this;
    }

    /** Adds bytes; null differs from an empty array. */
    public Fingerprint bytes(byte @Nullable [] bytes) {
        if (bytes == null) {
            return tag('-', 0);
        }
        tag('b', bytes.length);
        flush();
        digest.update(bytes);
        return this;
    }

    public Fingerprint json(JsonNode node) {
        return switch (node.getNodeType()) {
            case OBJECT -> {
                List<String> names = new ArrayList<>(node.propertyNames());
                Collections.sort(names);
                tag('o', names.size());
                for (String name : names) {
                    text(name).json(node.get(name));
                }
                yield this;
            }
            case ARRAY -> {
                tag('a', node.size());
                node.forEach(this::json);
                yield this;
            }
            case STRING -> text(node.stringValue());
            case NUMBER -> tag('n', 0).text(canonical(node.decimalValue()));
            case BOOLEAN -> tag(node.booleanValue() ? '1' : '0', 0);
            case NULL -> tag('0', 1);
            default -> throw new IllegalArgumentException("Not a JSON value: " + node.getNodeType());
        };
    }

    /** The 32 bytes of the digest of all parts so far. More parts may follow. */
    public byte[] digest() {
        flush();
        return copy(digest).digest();
    }

    private Fingerprint tag(char kind, int length) {
        add(kind);
        add(length >> 24);
        add(length >> 16);
        add(length >> 8);
        add(length);
        return this;
    }

    private void add(int lowestByte) {
        if (buffered == buffer.length) {
            flush();
        }
        buffer[buffered++] = (byte) lowestByte;
    }

    private void flush() {
        digest.update(buffer, 0, buffered);
        buffered = 0;
    }

    /**
     * Formats a number as its digits without trailing zeros and an exponent, so that equal numbers have the same text.
     * The exponent is never expanded, so {@code 1e999999999} stays short.
     */
    private static String canonical(BigDecimal number) {
        if (number.signum() == 0) {
            return "0";
        }
        String digits =
                number.scale() == 0 ? number.toString() : number.unscaledValue().toString();
        int end = digits.length();
        while (digits.charAt(end - 1) == '0') {
            end--;
        }
        return digits.substring(0, end) + "e" + ((long) digits.length() - end - number.scale());
    }
}
