package dev.eventreceipts.outbox;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ThreadLocalRandom;
import org.apache.hc.client5.http.utils.DateUtils;
import org.jspecify.annotations.Nullable;

/**
 * What is known after one attempt to deliver a message.
 *
 * @param unavailable whether the target gave no answer, or said that it takes nothing now
 * @param retryAfter for how many seconds the target wants no further attempt; 0 if it does not say
 * @param text what happened, in one of few texts: operators see messages grouped by it
 * @param answer the beginning of the response, or what an exception says
 */
record Attempt(Outcome outcome, boolean unavailable, int retryAfter, String text, String answer) {

    static final int MAX_ANSWER = 200;

    static final Attempt HANDLED = new Attempt(Outcome.CONFIRMED, "handled");

    /** The receiver that had claimed the message was killed, or was cut off from the database. */
    static final Attempt LOST = new Attempt(Outcome.UNKNOWN, "sent, no result: the receiver was stopped");

    /** Like {@link #LOST}. The outcome is known, because the handler's transaction has not confirmed the message. */
    static final Attempt HANDLER_LOST =
            new Attempt(Outcome.NOT_PROCESSED, "handler called, no result: the receiver was stopped");

    /** After how many attempts an idempotent target gets no more if the outcome is still unknown. */
    static final int MAX_ATTEMPTS = 75;

    /** Seconds until the next attempt, by the number of attempts so far; the last one repeats. */
    private static final List<Integer> DELAYS = List.of(1, 5, 30, 120, 600, 1800, 3600);

    private static final int MAX_RETRY_AFTER = 3600;

    /** Causes may form a circle. */
    private static final int MAX_CAUSES = 100;

    /** Statuses that are about the target or the way to it, not about one event. */
    private static final Set<Integer> UNAVAILABLE = Set.of(407, 429, 502, 503, 504);

    enum Outcome {
        /** The target has processed the message. */
        CONFIRMED("confirmed"),
        /** The target has not seen the message, or wants it later. */
        NOT_PROCESSED("pending"),
        /** The target does not take this message. */
        REFUSED("refused"),
        /** The target may have processed the message or not. */
        UNKNOWN("uncertain");

        private final String state;

        Outcome(String state) {
            this.state = state;
        }
    }

    Attempt(Outcome outcome, String text) {
        this(outcome, false, 0, text, "");
    }

    static Attempt unanswered(Outcome outcome, String text) {
        return new Attempt(outcome, true, 0, text, "");
    }

    Attempt withAnswer(String whole) {
        return new Attempt(
                outcome, unavailable, retryAfter, text, whole.substring(0, Math.min(MAX_ANSWER, whole.length())));
    }

    /** The messages of outer exceptions contain the class names of inner ones. */
    Attempt causedBy(Throwable failure) {
        return withAnswer(Objects.toString(findRootCause(failure).getMessage(), ""));
    }

    static Throwable findRootCause(Throwable failure) {
        Throwable root = failure;
        for (int i = 0; i < MAX_CAUSES && root.getCause() != null; i++) {
            root = root.getCause();
        }
        return root;
    }

    /** The handler's transaction is rolled back, so the outcome is known. */
    static Attempt handlerTimedOut(Duration timeout) {
        return unanswered(Outcome.NOT_PROCESSED, timedOut(true, timeout).text);
    }

    static Attempt timedOut(boolean isSent, Duration timeout) {
        String time = timeout.toMillisPart() == 0 ? timeout.toSeconds() + " s" : timeout.toMillis() + " ms";
        return isSent
                ? unanswered(Outcome.UNKNOWN, "No answer within " + time)
                : unanswered(Outcome.NOT_PROCESSED, "No connection within " + time);
    }

    /**
     * What a response says. 408 and 409 are no refusals: servers answer 408 when a handler was slow, and 409 to a retry
     * that meets its first request.
     *
     * @param retryAfter the header's value
     */
    static Attempt ofResponse(int status, @Nullable String retryAfter, Instant now) {
        Outcome outcome = Outcome.REFUSED;
        if (status >= 200 && status < 300) {
            outcome = Outcome.CONFIRMED;
        } else if (status == 407 || status == 425 || status == 429) {
            outcome = Outcome.NOT_PROCESSED;
        } else if (status == 408 || status == 409 || status >= 500) {
            outcome = Outcome.UNKNOWN;
        }
        int seconds = retryAfter == null ? 0 : parseRetryAfter(retryAfter, now);
        return new Attempt(outcome, UNAVAILABLE.contains(status), seconds, "status " + status, "");
    }

    /** Seconds or a date (RFC 9110 section 10.2.3). */
    private static int parseRetryAfter(String value, Instant now) {
        if (value.matches("\\d+")) {
            return (int) Math.min(Double.parseDouble(value), MAX_RETRY_AFTER); // may be too large for a long
        }
        Instant date = DateUtils.parseStandardDate(value);
        return date == null || date.isBefore(now)
                ? 0
                : (int) Math.min(date.getEpochSecond() - now.getEpochSecond(), MAX_RETRY_AFTER);
    }

    /**
     * The state of the message from now on.
     *
     * @param attempts how many there are, this one included
     * @param idempotent whether the target may get the message again after an unknown outcome
     */
    String state(int attempts, boolean idempotent) {
        boolean again = outcome == Outcome.UNKNOWN && idempotent && attempts < MAX_ATTEMPTS;
        return again ? Outcome.NOT_PROCESSED.state : outcome.state;
    }

    /** How long a pending message waits. A target can only make it longer: 75 attempts must outlast its failure. */
    Duration delay(int attempts) {
        double seconds = DELAYS.get(Math.min(attempts, DELAYS.size()) - 1)
                * ThreadLocalRandom.current().nextDouble(0.8, 1.2);
        return Duration.ofMillis((long) (1000 * Math.max(seconds, retryAfter)));
    }
}
