package dev.eventreceipts.outbound.sender;

import dev.eventreceipts.outbound.attempt.Failures;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.springframework.util.Assert;

/**
 * Validates the setting {@code headers} of a target, and hides the target's secrets in texts that operators see. The
 * value of every configured header is treated as a secret.
 */
final class TargetHeaders {

    private static final String HIDDEN = "***";

    /**
     * The minimum length at which a part of a secret is hidden. Shorter parts reveal nothing, and hiding them would
     * make responses unreadable.
     */
    private static final int MIN_HIDDEN_LENGTH = 4;

    /**
     * The minimum length at which one word of a secret is hidden separately. A shorter one may be an ordinary word, as
     * in {@code my-webhook-secret}.
     */
    private static final int MIN_RANDOM_LENGTH = 12;

    /**
     * The minimum length at which a part of a URL is treated as a token. A shorter part may be an ordinary value, such
     * as a date or a language.
     */
    private static final int MIN_TOKEN_LENGTH = 8;

    /**
     * The headers that cannot be configured. They describe the connection or one message, so no fixed value can be
     * right.
     */
    private static final Pattern RESERVED = Pattern.compile(
            "content-length|transfer-encoding|connection|idempotency-key|receipt-overtaken|ce-.*|webhook-(id|timestamp|signature)",
            Pattern.CASE_INSENSITIVE);

    private static final Pattern HEADER_NAME = Pattern.compile("[A-Za-z][\\w-]*");
    private static final Pattern PRINTABLE_ASCII = Pattern.compile("\\p{Print}+");
    private static final Pattern TOKEN_SEPARATOR = Pattern.compile("[^\\w.-]+");
    private static final Pattern WORD_SEPARATOR = Pattern.compile("\\P{Alnum}+");

    /** A segment of a path that is too ordinary to be a token: one or two short words, a version or a placeholder. */
    private static final Pattern PLAIN_SEGMENT =
            Pattern.compile("(?!.*(secret|token))[a-z]{1,13}([._-][a-z]{1,13})?|v\\d{1,2}|\\{tenant}|");

    private static final Pattern PLAIN_ORIGIN = Pattern.compile("(\\w+:)?//([\\w.{}-]+|\\[[\\w:.%]+])(:\\d+)?|");

    /** Matches any text, because a {@code Location} may be relative or invalid. */
    private static final Pattern URL =
            Pattern.compile("(?s)(?<origin>(?:[^/?#]*//[^/?#]*)?)(?<path>[^?#]*)(?<query>.*)");

    private TargetHeaders() {}

    /** Returns the headers without surrounding whitespace, because a secret from a file often ends in a newline. */
    static Map<String, String> validate(Map<String, String> headers) {
        Map<String, String> valid = new LinkedHashMap<>();
        headers.forEach((name, written) -> {
            Assert.isTrue(
                    HEADER_NAME.matcher(name).matches(),
                    "headers must map names to values, as in { X-Forwarded-Proto: https }");
            String key = "headers." + name;
            String value = written.strip();
            Assert.isTrue(!RESERVED.matcher(name).matches(), key + " cannot be set, because the receiver writes it");
            Assert.isTrue(
                    !value.isEmpty() && !value.contains("${"),
                    key + " has a placeholder that is not set, or is empty: set the variable");
            Assert.isTrue(PRINTABLE_ASCII.matcher(value).matches(), key + " must be one line of ASCII characters");
            valid.put(name, value);
        });
        return valid;
    }

    /**
     * Hides secret values in a target's answer, which may quote them and which every operator can read. The parts of a
     * value are hidden too, because the target may quote only the token, omit a prefix, or escape the punctuation.
     */
    static String hideIn(String text, List<String> values) {
        List<String> secrets = values.stream()
                .flatMap(TargetHeaders::withParts)
                .filter(secret -> secret.length() >= MIN_HIDDEN_LENGTH)
                .sorted(Comparator.comparingInt(String::length).reversed())
                .toList();
        String mark = text.endsWith(Failures.CUT_MARK) ? Failures.CUT_MARK : "";
        String answer = text.substring(0, text.length() - mark.length());
        for (String secret : secrets) {
            answer = answer.replace(secret, HIDDEN);
            // Also hide the start of a secret at the end of the text, because a long response is cut off.
            for (int length = Math.min(secret.length(), answer.length()); length >= MIN_HIDDEN_LENGTH; length--) {
                if (answer.regionMatches(answer.length() - length, secret, 0, length)) {
                    answer = answer.substring(0, answer.length() - length) + HIDDEN;
                }
            }
        }
        return answer + mark;
    }

    private static Stream<String> withParts(String value) {
        Stream<String> randomWords =
                WORD_SEPARATOR.splitAsStream(value).filter(word -> word.length() >= MIN_RANDOM_LENGTH);
        return Stream.of(Stream.of(value), TOKEN_SEPARATOR.splitAsStream(value), randomWords)
                .flatMap(parts -> parts);
    }

    /**
     * Hides the parts of a URL that may be secret: the query, and each segment of the path that does not consist of
     * ordinary words. For example, a webhook URL of Slack ends after {@code /services} in three hidden segments.
     */
    static String hideInUrl(String url) {
        Matcher parts = parse(url);
        String path = Stream.of(parts.group("path").split("/", -1))
                .map(segment -> PLAIN_SEGMENT.matcher(segment).matches() ? segment : HIDDEN)
                .collect(Collectors.joining("/"));
        String origin = parts.group("origin").replaceFirst("//.*@", "//");
        return (PLAIN_ORIGIN.matcher(origin).matches() ? origin : HIDDEN)
                + path
                + (parts.group("query").isEmpty() ? "" : "?" + HIDDEN);
    }

    /**
     * Returns the path segments and query values that {@link #hideInUrl} hides and that are long enough to be a token.
     * They must be hidden in responses too, because error pages often quote the URL.
     */
    static List<String> findSecretsInUrl(String url) {
        Matcher parts = parse(url);
        Stream<String> segments = Stream.of(parts.group("path").split("/"))
                .filter(segment -> !PLAIN_SEGMENT.matcher(segment).matches());
        Stream<String> values =
                Stream.of(parts.group("query").split("&")).map(pair -> pair.substring(pair.indexOf('=') + 1));
        return Stream.concat(segments, values)
                .filter(part -> part.length() >= MIN_TOKEN_LENGTH)
                .toList();
    }

    private static Matcher parse(String url) {
        Matcher parts = URL.matcher(url);
        Assert.isTrue(parts.matches(), "The pattern matches any text");
        return parts;
    }
}
