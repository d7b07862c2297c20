package dev.eventreceipts.outbound.listener;

import dev.eventreceipts.WebhookListener;
import dev.eventreceipts.outbound.attempt.Backoff;
import dev.eventreceipts.outbound.sender.Handler.Limits;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.convert.DurationStyle;
import org.springframework.util.Assert;

/** Reads the attributes of a listener's annotation that say how it is called, as opposed to what it accepts. */
final class ListenerLimitsReader {

    private static final String MIN_TIMEOUT = "100ms";
    private static final String MIN_BACKOFF = "1s";
    private static final Duration MAX_DURATION = Duration.ofDays(1);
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
                parseDuration("timeout", annotation.timeout(), MIN_TIMEOUT),
                concurrency,
                batchSize,
                Objects.requireNonNullElse(
                        parseCount("maxAttempts", annotation.maxAttempts(), MAX_ATTEMPTS), Integer.MAX_VALUE),
                parseBackoff(annotation.backoff()),
                Set.copyOf(List.of(annotation.noRetryFor())));
    }

    private static Backoff parseBackoff(String[] texts) {
        List<Duration> delays = Stream.of(texts)
                .map(text -> parseDuration("backoff", text, MIN_BACKOFF))
                .toList();
        return delays.isEmpty() ? Backoff.DEFAULT : new Backoff(delays);
    }

    private static Duration parseDuration(String attribute, String text, String min) {
        String rule = "%s = \"%s\" must be a duration from %s to 1d, such as 30s or 2m".formatted(attribute, text, min);
        try {
            Duration duration = DurationStyle.detectAndParse(text.strip());
            boolean isTooShort = duration.compareTo(DurationStyle.detectAndParse(min)) < 0;
            Assert.isTrue(!isTooShort && duration.compareTo(MAX_DURATION) <= 0, rule);
            return duration;
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException(rule, e);
        }
    }

    /** Parses a number from 1 to {@code max}; null if the attribute is empty. */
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
