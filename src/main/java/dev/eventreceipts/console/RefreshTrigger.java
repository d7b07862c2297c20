package dev.eventreceipts.console;

import java.time.Duration;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/** When a page reloads the events that are on their way, as a value of htmx's {@code hx-trigger}. */
final class RefreshTrigger {

    private static final long MIN_SECONDS = 3;
    private static final long MAX_SECONDS = 30;

    static final String SOON = every(MIN_SECONDS);

    private RefreshTrigger() {}

    /**
     * Waits for the next attempt, because each refresh clears the text that the reader has selected, such as an error.
     *
     * @param nextAttemptAt null if no attempt is scheduled, for example during a pause
     */
    static String after(@Nullable Instant nextAttemptAt, Instant now) {
        long seconds = nextAttemptAt == null
                ? MAX_SECONDS
                : Duration.between(now, nextAttemptAt).toSeconds() + 1;
        return every(Math.clamp(seconds, MIN_SECONDS, MAX_SECONDS));
    }

    private static String every(long seconds) {
        return "every " + seconds + "s";
    }
}
