package dev.eventreceipts.outbound.outbox;

import dev.eventreceipts.core.ledger.EventOutcome;
import java.lang.reflect.UndeclaredThrowableException;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ThreadLocalRandom;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * What is known after one attempt to send a message, and what follows from it: the message's next state, and how long
 * it waits.
 *
 * @param outcome what the attempt says about the message
 * @param availability what the attempt says about the target
 * @param result how the attempt ended, in words for operators
 * @param status of the target's HTTP response; null if there is none
 * @param answer the body of the response, or the exception
 * @param retryAfter how long the target wants no further attempt; zero if it does not say
 * @param isAbandoned whether a listener without a transaction has timed out, so that nothing stops its effects
 */
public record Attempt(
        Outcome outcome,
        Availability availability,
        String result,
        @Nullable Integer status,
        String answer,
        Duration retryAfter,
        boolean isAbandoned) {

    /** The most characters of a target's response body or of an exception that are stored. */
    public static final int MAX_ANSWER = 4_096;

    /** The most characters of a response body or exception that are logged, or kept for an older attempt. */
    public static final int MAX_SHORT_ANSWER = 200;

    /** Replaces the part of a text that is not stored. */
    public static final String CUT_MARK = " […]";

    /** The result of an attempt that has ended in a {@link dev.eventreceipts.RetryLaterException}. */
    static final String POSTPONED = "postponed: another system is busy";

    /**
     * After this many attempts, a message with an unknown outcome becomes uncertain even if the target is idempotent. A
     * message that is answered with one of the {@link #POSSIBLY_FINAL_STATUSES} fails.
     */
    private static final int MAX_ATTEMPTS = 75;

    /**
     * HTTP statuses that may be temporary, during a deployment or the rotation of a secret, but may also be permanent.
     * Their retries are therefore limited to {@link #MAX_ATTEMPTS}.
     */
    private static final Set<Integer> POSSIBLY_FINAL_STATUSES = Set.of(400, 401, 403, 404);

    /** The backoff: seconds until the next attempt, by the number of attempts so far. The last value repeats. */
    private static final List<Integer> DELAY_SECONDS = List.of(1, 5, 30, 120, 600, 1800, 3600);

    /** Limits how many causes of an exception are followed, because they may form a cycle. */
    private static final int MAX_CAUSES = 100;

    private static final Pattern CONTROL_CHARACTER = Pattern.compile("\\p{Cntrl}");

    public enum Outcome {
        /** The target has processed the message. */
        CONFIRMED,
        /** The target has not seen the message, or wants it later. */
        NOT_PROCESSED,
        /** The target does not accept this message, and a retry would not help. */
        PERMANENT_FAILURE,
        /** The target may have processed the message or not. */
        UNKNOWN
    }

    public enum Availability {
        /** Nothing suggests that other messages would fail too. */
        AVAILABLE,
        /** The target gave no answer, or said that it accepts no messages now. */
        UNAVAILABLE
    }

    /** Creates an attempt that has no HTTP status, response body or exception text. */
    public static Attempt of(String result, Outcome outcome, Availability availability) {
        return new Attempt(outcome, availability, result, null, "", Duration.ZERO, false);
    }

    public static Attempt postponed(Duration delay) {
        return new Attempt(Outcome.NOT_PROCESSED, Availability.UNAVAILABLE, POSTPONED, null, "", delay, false);
    }

    /** The result of an attempt that has got this HTTP status. */
    public static String resultOf(int status) {
        return "status " + status;
    }

    /** Whether a stored result says that the target works, but wants fewer messages. */
    static boolean meansBusy(String result) {
        return POSTPONED.equals(result) || resultOf(429).equals(result);
    }

    boolean isPostponed() {
        return POSTPONED.equals(result);
    }

    boolean isConfirmed() {
        return outcome == Outcome.CONFIRMED;
    }

    /** Whether the target may still be working on the message. */
    boolean mayStillRun() {
        return isAbandoned || (outcome == Outcome.UNKNOWN && !isReportedError(status));
    }

    /**
     * Whether the target itself reports that its processing has ended in an error. Other statuses, such as 504, may
     * come from a proxy while the target is still working.
     */
    private static boolean isReportedError(@Nullable Integer status) {
        return status != null && (status == 500 || status == 503);
    }

    /** Shortens a text for the log, and replaces control characters so that the text cannot forge a log line. */
    public static String toOneLine(String text) {
        return CONTROL_CHARACTER.matcher(cut(text, MAX_SHORT_ANSWER)).replaceAll(" ");
    }

    /** Limits a text to a number of characters, and marks where it is cut. */
    public static String cut(String text, int maxLength) {
        if (text.length() <= maxLength) {
            return text;
        }
        int end = maxLength - CUT_MARK.length();
        return text.substring(0, Character.isLowSurrogate(text.charAt(end)) ? end - 1 : end) + CUT_MARK;
    }

    /**
     * Returns a copy with this answer. A long answer is cut in the middle, because an error often names its cause only
     * at the end.
     */
    public Attempt withAnswer(String fullAnswer) {
        String stored = fullAnswer;
        if (fullAnswer.length() > MAX_ANSWER) {
            int start = fullAnswer.length() - MAX_ANSWER / 3;
            String end =
                    " " + fullAnswer.substring(Character.isLowSurrogate(fullAnswer.charAt(start)) ? start + 1 : start);
            stored = cut(fullAnswer, MAX_ANSWER - end.length()) + end;
        }
        return new Attempt(outcome, availability, result, status, stored, retryAfter, isAbandoned);
    }

    public Attempt asAbandoned() {
        return new Attempt(outcome, availability, result, status, answer, retryAfter, true);
    }

    public Attempt withOutcome(Outcome other) {
        return new Attempt(other, availability, result, status, answer, retryAfter, isAbandoned);
    }

    /** Returns a copy that reports the target as available, for a failure that says nothing about other messages. */
    public Attempt withTargetAvailable() {
        return new Attempt(outcome, Availability.AVAILABLE, result, status, answer, retryAfter, isAbandoned);
    }

    /** Takes the root cause's message as the answer. The messages of outer exceptions mostly repeat class names. */
    public Attempt causedBy(Throwable failure) {
        return withAnswer(Objects.toString(findRootCause(failure).getMessage(), ""));
    }

    public static Throwable findRootCause(Throwable failure) {
        return withCauses(failure).reduce(failure, (outer, inner) -> inner);
    }

    /**
     * Returns what a handler has thrown. Its exception is wrapped once for its thread, and once more if it is checked.
     */
    public static Throwable unwrap(Throwable failure) {
        boolean isWrapper = failure instanceof ExecutionException || failure instanceof UndeclaredThrowableException;
        Throwable cause = failure.getCause();
        return isWrapper && cause != null ? unwrap(cause) : failure;
    }

    /** The exception and its causes, from the outermost to the root. */
    public static Stream<Throwable> withCauses(Throwable failure) {
        return Stream.iterate(failure, Objects::nonNull, Throwable::getCause).limit(MAX_CAUSES);
    }

    /**
     * The state of the message after this attempt.
     *
     * @param attempts how many attempts the message has had, including this one
     * @param isIdempotent whether the target may get the message again after an unknown outcome
     */
    public MessageState nextState(int attempts, boolean isIdempotent) {
        boolean mayBeFinal = status != null && POSSIBLY_FINAL_STATUSES.contains(status);
        return switch (outcome) {
            case CONFIRMED -> MessageState.CONFIRMED;
            case NOT_PROCESSED -> mayBeFinal && attempts >= MAX_ATTEMPTS ? MessageState.FAILED : MessageState.PENDING;
            case PERMANENT_FAILURE -> MessageState.FAILED;
            case UNKNOWN -> isIdempotent && attempts < MAX_ATTEMPTS ? MessageState.PENDING : MessageState.UNCERTAIN;
        };
    }

    /** The {@linkplain #nextState next state}, as users see it. */
    EventOutcome outcomeAt(Target target, int attempts) {
        return nextState(attempts, target.isIdempotent()).toOutcome(true);
    }

    /**
     * How long the message waits if it is pending. Jitter spreads the retries of messages that failed together.
     * {@code Retry-After} can only make the delay longer, so that a short downtime does not use up all attempts. A
     * listener that postpones a message chooses the exact delay.
     */
    public Duration delay(int attempts) {
        if (isPostponed()) {
            return retryAfter;
        }
        int seconds = DELAY_SECONDS.get(Math.min(attempts, DELAY_SECONDS.size()) - 1);
        long millis = (long) (1000 * seconds * ThreadLocalRandom.current().nextDouble(0.8, 1.2));
        return Duration.ofMillis(Math.max(millis, retryAfter.toMillis()));
    }
}
