package dev.eventreceipts.outbound.sender;

import dev.eventreceipts.outbound.outbox.Attempt;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.springframework.util.Assert;

/** The rules for the setting {@code headers} of a target. Every value counts as a secret. */
final class TargetHeaders {

    private static final String HIDDEN = "***";

    /** Shorter parts of a value reveal nothing, and hiding them would make answers unreadable. */
    private static final int MIN_HIDDEN_LENGTH = 4;

    /** A shorter word of a token may be an ordinary word, as in {@code my-webhook-secret}. */
    private static final int MIN_RANDOM_LENGTH = 12;

    /** These describe the connection or one message, so no fixed value can be right. */
    private static final Pattern RESERVED = Pattern.compile(
            "content-length|transfer-encoding|connection|idempotency-key|receipt-overtaken|ce-.*|webhook-(id|timestamp|signature)",
            Pattern.CASE_INSENSITIVE);

    private static final Pattern HEADER_NAME = Pattern.compile("[A-Za-z][\\w-]*");
    private static final Pattern PRINTABLE_ASCII = Pattern.compile("\\p{Print}+");
    private static final Pattern TOKEN_SEPARATOR = Pattern.compile("[^\\w.-]+");
    private static final Pattern WORD_SEPARATOR = Pattern.compile("\\P{Alnum}+");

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
                    !value.isEmpty() && !value.contains("${"), key + " has a placeholder that is not set, or is empty");
            Assert.isTrue(PRINTABLE_ASCII.matcher(value).matches(), key + " must be one line of ASCII characters");
            valid.put(name, value);
        });
        return valid;
    }

    /**
     * Hides secret values in a target's answer, which may quote them and which every operator can read. The parts of a
     * value are hidden too, because the target may quote only the token, omit a prefix, or escape the punctuation.
     */
    static Attempt hideIn(Attempt attempt, List<String> values) {
        List<String> secrets = values.stream()
                .flatMap(TargetHeaders::withParts)
                .filter(secret -> secret.length() >= MIN_HIDDEN_LENGTH)
                .sorted(Comparator.comparing(String::length).reversed())
                .toList();
        String answer = attempt.answer();
        for (String secret : secrets) {
            answer = answer.replace(secret, HIDDEN);
            // Only the beginning of an answer is read, so it may end within a secret.
            for (int length = Math.min(secret.length(), answer.length()); length >= MIN_HIDDEN_LENGTH; length--) {
                if (answer.regionMatches(answer.length() - length, secret, 0, length)) {
                    answer = answer.substring(0, answer.length() - length) + HIDDEN;
                }
            }
        }
        return attempt.withAnswer(answer);
    }

    private static Stream<String> withParts(String value) {
        Stream<String> randomWords =
                WORD_SEPARATOR.splitAsStream(value).filter(word -> word.length() >= MIN_RANDOM_LENGTH);
        return Stream.of(Stream.of(value), TOKEN_SEPARATOR.splitAsStream(value), randomWords)
                .flatMap(parts -> parts);
    }
}
