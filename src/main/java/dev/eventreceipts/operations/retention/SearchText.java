package dev.eventreceipts.operations.retention;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import dev.eventreceipts.core.cloudevent.Fingerprint;
import dev.eventreceipts.core.cloudevent.PercentEncoding;
import dev.eventreceipts.core.cloudevent.StrictJson;
import java.net.URLDecoder;
import java.util.Base64;
import java.util.UUID;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Finds a string by its hash, so that a job's row and its backups never contain the string. A rolling checksum picks
 * the few positions where the string may occur (Rabin-Karp), and a salted SHA-256 decides. Case is ignored.
 *
 * <p>The search also decodes JSON escapes, percent-encoding, Base64, gzip and deflate. Beyond the limit of
 * {@link LimitedInflater}, it only stops decompressing.
 *
 * @param checksum the string's rolling checksum; it has only 16 bits, so that it reveals little about the string
 */
record SearchText(int length, short checksum, String salt, String hash) {

    static final String ERASED = "[erased]";

    private static final int BASE = 31;

    /** How many encodings may be nested, such as JSON in gzip in Base64 in JSON. */
    private static final int MAX_LAYERS = 4;

    private static final Pattern JSON_ESCAPE = Pattern.compile("\\\\(u\\p{XDigit}{4}|[\"\\\\/nrt])");
    private static final Pattern BASE64 = Pattern.compile("[\\w+/-]{6,}+");

    /** Leaves out the scripts in which no space separates an id from the next word. */
    private static final Pattern WORD_CHARACTER =
            Pattern.compile("(?U)[\\w&&[^\\p{IsHan}\\p{IsHiragana}\\p{IsKatakana}\\p{IsHangul}\\p{IsThai}]]");

    static SearchText from(String text) {
        String lower = toLowerCase(text);
        String salt = UUID.randomUUID().toString();
        short checksum = (short) lower.chars().reduce(0, (sum, next) -> sum * BASE + next);
        return new SearchText(lower.length(), checksum, salt, hash(salt, lower));
    }

    boolean isIn(@Nullable String text) {
        return text != null && isInText(text, MAX_LAYERS, new LimitedInflater(text.length()));
    }

    boolean isIn(byte @Nullable [] bytes) {
        return bytes != null && isIn(bytes, new LimitedInflater(bytes.length));
    }

    /** Searches one part of a stored value, with the inflater that all its parts share. */
    boolean isIn(byte[] part, LimitedInflater inflater) {
        return isInBytes(part, MAX_LAYERS, inflater);
    }

    /**
     * Searches a header both as text and as raw bytes, because the server decodes a header as one character per byte,
     * even if the header is UTF-8.
     */
    boolean isInHeader(String value, LimitedInflater inflater) {
        return isInText(value, MAX_LAYERS, inflater) || isIn(value.getBytes(ISO_8859_1), inflater);
    }

    /**
     * Replaces each occurrence of the search string with {@code [erased]}. If the string occurs in an encoded form,
     * such as Base64, the whole text is replaced.
     */
    String redact(String text) {
        StringBuilder rest = new StringBuilder();
        int done = 0;
        for (int found = indexIn(text, 0); found >= 0; found = indexIn(text, done)) {
            rest.append(text, done, found).append(ERASED);
            done = found + length;
        }
        String redacted = rest.append(text, done, text.length()).toString();
        return isIn(redacted) ? ERASED : redacted;
    }

    /**
     * If the search string is in quotes, replaces each whole word that equals it without them. People write no quotes
     * around an id in a reason.
     */
    String redactUnquoted(String text) {
        StringBuilder rest = new StringBuilder();
        int done = 0;
        for (int start = 0, end = length - 2; end <= text.length(); start++, end++) {
            boolean isWord = start >= done && !isWordCharacter(text, start - 1) && !isWordCharacter(text, end);
            if (isWord && indexIn('"' + text.substring(start, end) + '"', 0) == 0) {
                rest.append(text, done, start).append(ERASED);
                done = end;
            }
        }
        return rest.append(text, done, text.length()).toString();
    }

    private static boolean isWordCharacter(String text, int index) {
        return index >= 0
                && index < text.length()
                && WORD_CHARACTER.matcher(text.substring(index, index + 1)).matches();
    }

    private boolean isInBytes(byte[] bytes, int layers, LimitedInflater inflater) {
        byte[] inflated = layers > 0 ? inflater.inflate(bytes) : null;
        return (inflated != null && isInBytes(inflated, layers - 1, inflater))
                || isInText(new String(bytes, UTF_8), layers, inflater)
                || (StrictJson.decodeUtf8(bytes) == null && indexIn(new String(bytes, ISO_8859_1), 0) >= 0);
    }

    private boolean isInText(String text, int layers, LimitedInflater inflater) {
        if (indexIn(text, 0) >= 0) {
            return true;
        }
        if (layers == 0 || text.length() <= length) {
            return false;
        }
        String unescaped =
                text.indexOf('\\') < 0 ? text : JSON_ESCAPE.matcher(text).replaceAll(SearchText::unescape);
        if (!unescaped.equals(text)) {
            return isInText(unescaped, layers - 1, inflater);
        }
        return isPercentEncodedIn(text)
                || BASE64.matcher(text)
                        .results()
                        .filter(run -> run.end() - run.start() > length)
                        .anyMatch(run -> isInBytes(decodeBase64(run.group()), layers - 1, inflater));
    }

    /** Searches the percent-decoded text, with both meanings of {@code +}: a space in a form, and a plus elsewhere. */
    private boolean isPercentEncodedIn(String text) {
        if (text.indexOf('%') < 0 && text.indexOf('+') < 0) {
            return false;
        }
        String encoded = PercentEncoding.escapeLonePercentSigns(text);
        return indexIn(URLDecoder.decode(encoded, UTF_8), 0) >= 0
                || indexIn(URLDecoder.decode(encoded.replace("+", "%2B"), UTF_8), 0) >= 0;
    }

    private int indexIn(String text, int from) {
        int sum = 0;
        int weightOfFirst = 1;
        for (int end = from; end < text.length(); end++) {
            int start = end + 1 - length;
            sum = sum * BASE + Character.toLowerCase(text.charAt(end));
            if (start < from) {
                weightOfFirst *= BASE;
                continue;
            }
            if ((short) sum == checksum && hash.equals(hash(salt, toLowerCase(text.substring(start, end + 1))))) {
                return start;
            }
            sum -= weightOfFirst * Character.toLowerCase(text.charAt(start));
        }
        return -1;
    }

    /**
     * Converts the text to lower case character by character. Unlike {@link String#toLowerCase}, this never changes the
     * length, on which the search relies.
     */
    private static String toLowerCase(String text) {
        StringBuilder lower = new StringBuilder();
        text.chars().forEach(each -> lower.append(Character.toLowerCase((char) each)));
        return lower.toString();
    }

    private static String hash(String salt, String text) {
        return Fingerprint.sha256((salt + text).getBytes(UTF_8));
    }

    private static String unescape(MatchResult escape) {
        String code = escape.group(1);
        char character = switch (code.charAt(0)) {
            case 'u' -> (char) Integer.parseInt(code.substring(1), 16);
            case 'n' -> '\n';
            case 'r' -> '\r';
            case 't' -> '\t';
            default -> code.charAt(0);
        };
        return Matcher.quoteReplacement(String.valueOf(character));
    }

    /** Decodes standard or URL-safe Base64 (RFC 4648). A single leftover character encodes no byte, and is dropped. */
    private static byte[] decodeBase64(String run) {
        String whole = run.length() % 4 == 1 ? run.substring(0, run.length() - 1) : run;
        return Base64.getDecoder().decode(whole.replace('-', '+').replace('_', '/'));
    }
}
