package dev.eventreceipts.outbound.listener;

import dev.eventreceipts.WebhookListener;
import dev.eventreceipts.outbound.sender.Handler.Limits;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.convert.DurationStyle;
import org.springframework.util.Assert;

/** Reads the attributes of a listener's annotation that say how it is called, as opposed to what it accepts. */
final class ListenerLimitsReader {

    private static final Duration MIN_TIMEOUT = Duration.ofMillis(100);
    private static final Duration MAX_TIMEOUT = Duration.ofDays(1);
    private static final int MAX_CONCURRENCY = 1_000;
    private static final int MAX_BATCH_SIZE = 200;
    private static final int MAX_ATTEMPTS = 1_000_000;

    private ListenerLimitsReader() {}

    /**
     * @param annotation with its placeholders resolved
     * @throws IllegalArgumentException if a value is invalid; the message explains the fix
     */
    static Limits read(WebhookListener annotation) {
        Integer batchSize = parseCount("batchSize", annotation.batchSize(), MAX_BATCH_SIZE);
        Integer concurrency = parseCount("concurrency", annotation.concurrency(), MAX_CONCURRENCY);
        if (concurrency == null && batchSize != null) {
            concurrency = 1; // Concurrent batches can deadlock.
        }
        return new Limits(
                parseTimeout(annotation.timeout()),
                concurrency,
                batchSize,
                Objects.requireNonNullElse(
                        parseCount("maxAttempts", annotation.maxAttempts(), MAX_ATTEMPTS), Integer.MAX_VALUE),
                Set.copyOf(List.of(annotation.noRetryFor())));
    }

    private static Duration parseTimeout(String text) {
        String rule = "timeout = \"%s\" must be a duration from 100ms to 1d, such as 30s or 2m".formatted(text);
        try {
            Duration timeout = DurationStyle.detectAndParse(text.strip());
            Assert.isTrue(timeout.compareTo(MIN_TIMEOUT) >= 0 && timeout.compareTo(MAX_TIMEOUT) <= 0, rule);
            return timeout;
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException(rule, e);
        }
    }

    /** Null if the attribute is empty. */
    private static @Nullable Integer parseCount(String attribute, String text, int max) {
        if (text.isEmpty()) {
            return null;
        }
        int count = text.strip().matches("\\d{1,9}") ? Integer.parseInt(text.strip()) : 0;
        Assert.isTrue(
                count >= 1 && count <= max,
                () -> "%s = \"%s\" must be a number from 1 to %s".formatted(attribute, text, max));
        return count;
    }
}
