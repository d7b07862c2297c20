package dev.eventreceipts;

import java.time.Duration;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Thrown by a {@linkplain WebhookListener listener} or an {@link EventHandler} to postpone one event, for example
 * because its tenant has reached a rate limit, or because it needs a row that another event has yet to create. The
 * listener's other events go on. To hold them back too, throw {@link RateLimitedException}.
 *
 * <p>The transaction is rolled back, and the event waits for the given time instead of its usual backoff. A restart may
 * shorten the wait. If the method takes lists, the events of the call are at once passed to it one by one, so that only
 * those wait for which it throws again.
 *
 * <p>The exception has the same effect if it is the cause of another exception. It never makes an event failed,
 * whatever {@link WebhookListener#noRetryFor} says, and does not count towards {@link WebhookListener#maxAttempts}. Its
 * stack trace is not logged.
 *
 * <p>However, if a chain of causes also has a {@link NonRetryableEventException}, the outermost of the two decides.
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
