package dev.eventreceipts;

import java.time.Duration;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Thrown by a {@linkplain WebhookListener listener} or an {@link EventHandler} to signal that another system is busy,
 * for example because it has answered 429.
 *
 * <p>The transaction is rolled back, and the event waits for the given time instead of its usual backoff. A restart may
 * shorten the wait. If the method takes lists, all events of the call wait. After five such calls in a row, an instance
 * holds the other events back, and only probes from time to time whether the system accepts calls again.
 *
 * <p>The exception has the same effect if it is the cause of another exception. It never makes an event failed,
 * whatever {@link WebhookListener#noRetryFor} and {@link WebhookListener#maxAttempts} say, and its stack trace is not
 * logged.
 */
public class RetryLaterException extends RuntimeException {

    private static final Duration MIN_DELAY = Duration.ofSeconds(1);
    private static final Duration MAX_DELAY = Duration.ofHours(1);

    /** How long the event waits. */
    private final Duration delay;

    /**
     * Creates an exception without a cause.
     *
     * @param delay how long the event waits. Less than a second counts as a second, and more than an hour as an hour
     */
    public RetryLaterException(Duration delay) {
        this(delay, null);
    }

    /**
     * Creates an exception with a cause.
     *
     * @param delay how long the event waits. Less than a second counts as a second, and more than an hour as an hour
     * @param cause the other system's error, which operators see in the console
     */
    public RetryLaterException(Duration delay, @Nullable Throwable cause) {
        super("Retry in " + limit(delay).toSeconds() + " s", cause);
        this.delay = limit(delay);
    }

    private static Duration limit(Duration delay) {
        return delay.compareTo(MIN_DELAY) < 0 ? MIN_DELAY : Collections.min(List.of(delay, MAX_DELAY));
    }

    /** {@return how long the event waits, from a second to an hour} */
    public Duration delay() {
        return delay;
    }
}
