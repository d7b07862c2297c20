package dev.eventreceipts;

import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * A {@link RetryLaterException} that also holds back the listener's other events. Throw it for a rate limit that all
 * events share. If the limit applies to only one tenant, throw {@code RetryLaterException} instead.
 *
 * <p>After five such calls in a row, an instance only probes from time to time whether the other system accepts calls
 * again. If the method takes lists, all events of the call wait, and are then passed to the method one by one.
 *
 * <p>Single calls are expensive at a bulk API that limits whole calls. For such an API, pace the calls in your own
 * code, so that all instances together stay below the limit.
 */
public class RateLimitedException extends RetryLaterException {

    /**
     * Creates an exception without a cause.
     *
     * @param delay how long the event waits. Less than a second counts as a second, and more than an hour as an hour
     */
    public RateLimitedException(Duration delay) {
        super(delay);
    }

    /**
     * Creates an exception with a cause.
     *
     * @param delay how long the event waits. Less than a second counts as a second, and more than an hour as an hour
     * @param cause the other system's error, which operators see in the console
     */
    public RateLimitedException(Duration delay, @Nullable Throwable cause) {
        super(delay, cause);
    }
}
