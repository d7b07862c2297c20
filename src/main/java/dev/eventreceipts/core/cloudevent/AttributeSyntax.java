package dev.eventreceipts.core.cloudevent;

import java.net.URI;
import java.net.URISyntaxException;
import java.nio.charset.StandardCharsets;
import java.time.LocalDateTime;
import java.time.YearMonth;
import java.util.Locale;
import java.util.function.IntPredicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.springframework.util.StringUtils;

/**
 * The syntax of context attributes (CloudEvents 1.0.2 section 3.1). All quantifiers in the patterns are possessive:
 * they take linear time and no stack on any input.
 */
public final class AttributeSyntax {

    /** Matches an HTTP token, such as the name of a media type's parameter (RFC 9110 section 5.6.2). */
    private static final String TOKEN = "[\\w!#$%&'*+.^`|~-]++";

    /** A token without {@code *}, which would make the media type a range. */
    private static final String TYPE_NAME = "[\\w!#$%&'+.^`|~-]++";

    /** Matches an HTTP string in double quotes (RFC 9110 section 5.6.4). */
    private static final String QUOTED_STRING = "\"(?:[\\t !#-\\[\\]-~]++|\\\\[\\t -~])*+\"";

    private static final String SPACE = "[ \\t]*+";
    private static final String PARAMETER = TOKEN + "=(?:" + TOKEN + "|" + QUOTED_STRING + ")?+";

    /** Group 1 is the type with its subtype. A parameter, or its value, may be empty. */
    private static final Pattern MEDIA_TYPE = Pattern.compile("(" + TYPE_NAME + "/" + TYPE_NAME + ")" + "(?:" + SPACE
            + ";" + SPACE + "(?:" + PARAMETER + ")?+)*+" + SPACE);

    /**
     * Checks the rules for a URI that {@link URI} does not enforce: all characters are ASCII, and brackets enclose only
     * an IPv6 address.
     */
    private static final Pattern URI_REFERENCE =
            Pattern.compile("(?:(?:[\\w+.-]++:)?+//\\[[\\p{XDigit}:.]++])?+[!-~&&[^\\[\\]]]*+");

    private static final String DATE = "(?<year>\\d{4})-(?<month>0[1-9]|1[0-2])-(?<day>\\d\\d)";
    private static final String TIME = "(?:[01]\\d|2[0-3]):[0-5]\\d:(?:[0-5]\\d|(?<leapSecond>60))(?:\\.\\d++)?+";
    private static final String OFFSET = "(?:[Zz]|(?<sign>[+-])(?<hours>[01]\\d|2[0-3]):(?<minutes>[0-5]\\d))";
    private static final Pattern TIMESTAMP = Pattern.compile(DATE + "[Tt]" + TIME + OFFSET);

    private static final Pattern QUOTED = Pattern.compile("\"((?:[^\"\\\\]|\\\\.)*+)\"");
    private static final Pattern ESCAPED = Pattern.compile("\\\\(.)");

    private AttributeSyntax() {}

    /** Whether an attribute may have this name: lower-case ASCII letters and digits, and not {@code data}. */
    static boolean isName(String name) {
        return !name.isEmpty()
                && !name.equals("data")
                && all(name, c -> (c >= 'a' && c <= 'z') || (c >= '0' && c <= '9'));
    }

    /** Whether the name is legal and not defined by the CloudEvents specification. */
    public static boolean isExtension(String name) {
        return !EventValidator.CORE.contains(name) && isName(name);
    }

    /** Whether a string has no control characters, noncharacters and lone surrogates. */
    public static boolean isText(String text) {
        return all(text, c -> !Character.isISOControl(c) && !isSurrogate(c) && !isNoncharacter(c));
    }

    private static boolean isSurrogate(int codePoint) {
        return codePoint >= Character.MIN_SURROGATE && codePoint <= Character.MAX_SURROGATE;
    }

    /** U+FDD0 to U+FDEF, and the last two code points of each plane (Unicode section 23.7). */
    private static boolean isNoncharacter(int codePoint) {
        return (codePoint >= 0xFDD0 && codePoint <= 0xFDEF) || (codePoint & 0xFFFE) == 0xFFFE;
    }

    public static boolean isNonEmptyText(String text) {
        return !text.isEmpty() && isText(text);
    }

    /** Whether all code points of the text are allowed. This uses a loop, because a stream is several times slower. */
    private static boolean all(String text, IntPredicate isAllowed) {
        for (int i = 0; i < text.length(); i++) {
            int codePoint = text.codePointAt(i);
            if (!isAllowed.test(codePoint)) {
                return false;
            }
            i += Character.charCount(codePoint) - 1;
        }
        return true;
    }

    /**
     * Whether a string is a URI-reference (RFC 3986 section 4.1) that {@link URI} can hold. The CloudEvents SDK needs
     * it as a {@link URI}.
     */
    public static boolean isUriReference(String text) {
        return parseUri(text) != null;
    }

    /** Whether a string is a URI-reference with a scheme. */
    public static boolean isAbsoluteUri(String text) {
        URI uri = parseUri(text);
        return uri != null && uri.isAbsolute();
    }

    private static @Nullable URI parseUri(String text) {
        try {
            return URI_REFERENCE.matcher(text).matches() ? new URI(text) : null;
        } catch (URISyntaxException _) {
            return null;
        }
    }

    /** Whether a string is a time with seconds and offset (RFC 3339 section 5.6). */
    public static boolean isTimestamp(String text) {
        Matcher matcher = TIMESTAMP.matcher(text);
        if (!matcher.matches()) {
            return false;
        }
        YearMonth month =
                YearMonth.of(Integer.parseInt(matcher.group("year")), Integer.parseInt(matcher.group("month")));
        if (!month.isValidDay(Integer.parseInt(matcher.group("day")))) {
            return false;
        }
        return matcher.group("leapSecond") == null
                || isLeapSecond(text, matcher.group("sign"), matcher.group("hours"), matcher.group("minutes"));
    }

    /**
     * Whether a timestamp with second 60 is at the end of a month in UTC, which is the only time at which a leap second
     * occurs (RFC 3339 section 5.7).
     */
    private static boolean isLeapSecond(
            String text, @Nullable String sign, @Nullable String hours, @Nullable String minutes) {
        LocalDateTime next = LocalDateTime.parse(text.substring(0, 16).toUpperCase(Locale.ROOT))
                .plusMinutes(1);
        if (sign != null) {
            next = next.minusHours(Integer.parseInt(sign + hours)).minusMinutes(Integer.parseInt(sign + minutes));
        }
        return next.equals(next.toLocalDate().withDayOfMonth(1).atStartOfDay());
    }

    /**
     * The type and subtype of a media type (RFC 9110 section 8.3.1) in lower case, without its parameters. They are
     * irrelevant here, because JSON is always UTF-8. Null if the text is not one media type.
     */
    public static @Nullable String parseMediaType(String text) {
        Matcher matcher = MEDIA_TYPE.matcher(text);
        return matcher.matches() ? matcher.group(1).toLowerCase(Locale.ROOT) : null;
    }

    /**
     * The value of a {@code ce-} header (CloudEvents HTTP binding 1.0.2 section 3.1.3.2): unquoted, then
     * percent-decoded once. Null if that is not UTF-8. A value with a {@code %} that begins no escape is not decoded,
     * because the official SDKs for Java and JavaScript do not encode.
     */
    static @Nullable String decodeHeader(String value) {
        if (all(value, c -> c <= '~' && c != '%' && c != '"')) {
            return value; // nothing to decode
        }
        Matcher quoted = QUOTED.matcher(value);
        String content = quoted.matches() ? ESCAPED.matcher(quoted.group(1)).replaceAll("$1") : value;
        boolean isEncoded = !PercentEncoding.hasLonePercentSign(content);
        String bytes = isEncoded ? StringUtils.uriDecode(content, StandardCharsets.ISO_8859_1) : content;
        // Tomcat reads each byte of a header as one character
        return StrictJson.decodeUtf8(bytes.getBytes(StandardCharsets.ISO_8859_1));
    }

    /**
     * Like {@link #decodeHeader}, but keeps a valid URI whose decoded form is not one, such as
     * {@code urn:shop:Grand%20Hotel}. The official SDKs do not encode the escapes of a URI again.
     */
    static @Nullable String decodeUriHeader(String value) {
        String decoded = decodeHeader(value);
        boolean isUsable = decoded != null && (decoded.equals(value) || isUriReference(decoded));
        return isUsable || !isUriReference(value) ? decoded : value;
    }
}
