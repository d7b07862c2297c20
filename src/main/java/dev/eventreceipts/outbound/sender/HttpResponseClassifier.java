package dev.eventreceipts.outbound.sender;

import dev.eventreceipts.outbound.attempt.AttemptResult;
import dev.eventreceipts.outbound.attempt.AttemptResult.Availability;
import dev.eventreceipts.outbound.attempt.AttemptResult.Outcome;
import dev.eventreceipts.outbound.attempt.Backoff;
import dev.eventreceipts.outbound.attempt.ResultCode;
import java.time.Duration;
import java.time.Instant;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Pattern;
import org.apache.hc.client5.http.utils.DateUtils;
import org.jspecify.annotations.Nullable;

/** Decides what a target's HTTP response means for the message and for the target. */
final class HttpResponseClassifier {

    private static final int MAX_RETRY_AFTER_SECONDS = 3600;

    private static final Pattern DELAY_SECONDS = Pattern.compile("\\d+");

    /**
     * These statuses mean that the target has not processed the message, so it is retried. A proxy answers 404 while a
     * deployment changes its routes, and a target answers 401 or 403 while its key is being changed.
     */
    private static final Set<Integer> NOT_PROCESSED_STATUSES = Set.of(401, 403, 404, 407, 425, 429);

    /**
     * Like a 5xx, these leave the outcome unknown: servers answer 408 when their own code was slow, and 409 to a retry
     * that overlaps with the first request.
     */
    private static final Set<Integer> INCONCLUSIVE_STATUSES = Set.of(408, 409);

    /** These statuses are about the target or the way to it, not about one event. */
    private static final Set<Integer> UNAVAILABLE_STATUSES = Set.of(407, 429, 502, 503, 504);

    private HttpResponseClassifier() {}

    /** @param retryAfter the value of the header {@code Retry-After} */
    static AttemptResult toResult(int status, @Nullable String retryAfter, Instant now) {
        var availability = UNAVAILABLE_STATUSES.contains(status) ? Availability.UNAVAILABLE : Availability.AVAILABLE;
        long seconds = retryAfter == null ? 0 : parseRetryAfter(retryAfter, now);
        return new AttemptResult(
                outcomeOf(status),
                availability,
                "status " + status,
                status,
                "",
                Duration.ofSeconds(seconds),
                Backoff.DEFAULT,
                false,
                status == 429 ? ResultCode.POSTPONED : null);
    }

    private static Outcome outcomeOf(int status) {
        if (status >= 200 && status < 300) {
            return Outcome.CONFIRMED;
        }
        if (NOT_PROCESSED_STATUSES.contains(status)) {
            return Outcome.NOT_PROCESSED;
        }
        if (status >= 500 || INCONCLUSIVE_STATUSES.contains(status)) {
            return Outcome.UNKNOWN;
        }
        return Outcome.PERMANENT_FAILURE;
    }

    /**
     * Makes a possible signature error retryable, for {@code forward-to}. A webhook handler rejects signatures while
     * its secret is being rotated, and relies on a retry.
     */
    static AttemptResult retryRejectedSignature(AttemptResult result) {
        return Objects.equals(result.status(), 400) ? result.withOutcome(Outcome.NOT_PROCESSED) : result;
    }

    /** The header has seconds or a date (RFC 9110 section 10.2.3). Returns seconds, and 0 if the value is invalid. */
    private static long parseRetryAfter(String value, Instant now) {
        if (DELAY_SECONDS.matcher(value).matches()) {
            return (long) Math.min(Double.parseDouble(value), MAX_RETRY_AFTER_SECONDS); // may be too large for a long
        }
        Instant date = DateUtils.parseStandardDate(value);
        if (date == null || date.isBefore(now)) {
            return 0;
        }
        return Math.min(date.getEpochSecond() - now.getEpochSecond(), MAX_RETRY_AFTER_SECONDS);
    }
}
