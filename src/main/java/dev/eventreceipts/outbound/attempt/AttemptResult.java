package dev.eventreceipts.outbound.attempt;

import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * What is known after one attempt to send a message, and what follows from it: the message's next state, and how long
 * it waits.
 *
 * @param outcome what the attempt says about the message
 * @param availability what the attempt says about the target
 * @param summary how the attempt ended, in words. Operators see it as the message's {@code result}, and failed messages
 *     are grouped by it, so it has no details of one event
 * @param status of the target's HTTP response; null if there is none
 * @param answer the body of the response, or the exception
 * @param retryAfter how long the target wants no further attempt; zero if it does not say
 * @param isAbandoned whether a listener without a transaction has timed out, so that nothing stops its effects
 * @param code null unless a later decision depends on this kind of result
 */
public record AttemptResult(
        Outcome outcome,
        Availability availability,
        String summary,
        @Nullable Integer status,
        String answer,
        Duration retryAfter,
        Backoff backoff,
        boolean isAbandoned,
        @Nullable ResultCode code) {

    /**
     * After this many failed attempts, a message with an unknown outcome becomes uncertain even if the target is
     * idempotent. A message that is answered with one of the {@link #POSSIBLY_FINAL_STATUSES} fails.
     */
    private static final int MAX_ATTEMPTS = 75;

    /**
     * HTTP statuses that may be temporary, during a deployment or the rotation of a secret, but may also be permanent.
     * Their retries are therefore limited to {@link #MAX_ATTEMPTS}.
     */
    private static final Set<Integer> POSSIBLY_FINAL_STATUSES = Set.of(400, 401, 403, 404);

    /** The result of an attempt whose instance was killed or cut off, and that may therefore have had its effect. */
    public static final AttemptResult LOST =
            of("sent, no result: the receiver was stopped", Outcome.UNKNOWN, Availability.AVAILABLE);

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

    /** Creates a result that has no HTTP status, response body or exception text. */
    public static AttemptResult of(String summary, Outcome outcome, Availability availability) {
        return new AttemptResult(outcome, availability, summary, null, "", Duration.ZERO, Backoff.DEFAULT, false, null);
    }

    public static AttemptResult confirmed(String summary) {
        return of(summary, Outcome.CONFIRMED, Availability.AVAILABLE);
    }

    /** The message fails without a retry. */
    public static AttemptResult permanentFailure(String summary) {
        return of(summary, Outcome.PERMANENT_FAILURE, Availability.AVAILABLE);
    }

    /** The message is retried, and nothing suggests that others would fail too. */
    public static AttemptResult notProcessed(String summary) {
        return of(summary, Outcome.NOT_PROCESSED, Availability.AVAILABLE);
    }

    /** The message is retried, and the failure counts towards opening the circuit breaker. */
    public static AttemptResult unavailable(String summary) {
        return of(summary, Outcome.NOT_PROCESSED, Availability.UNAVAILABLE);
    }

    /** The message was sent, but the target has not said what became of it. */
    public static AttemptResult unanswered(String summary) {
        return of(summary, Outcome.UNKNOWN, Availability.UNAVAILABLE);
    }

    /** @param delay zero to leave the delay to the backoff */
    public static AttemptResult postponed(String summary, Duration delay, Availability availability) {
        return new AttemptResult(
                Outcome.NOT_PROCESSED,
                availability,
                summary,
                null,
                "",
                delay,
                Backoff.DEFAULT,
                false,
                ResultCode.POSTPONED);
    }

    public boolean isPostponed() {
        return code == ResultCode.POSTPONED;
    }

    /** Whether the target has postponed the message, and wants no others either. */
    public boolean isRateLimited() {
        return isPostponed() && availability == Availability.UNAVAILABLE;
    }

    /**
     * Whether a URL has answered 429 with {@code Retry-After}. It must get no further request until then (CloudEvents
     * webhook specification 1.0, section 2.2).
     */
    public boolean forbidsRequests() {
        return isRateLimited() && status != null && !retryAfter.isZero();
    }

    public boolean isFailure() {
        return !isConfirmed() && !isPostponed();
    }

    public boolean isConfirmed() {
        return outcome == Outcome.CONFIRMED;
    }

    /** Whether the target may still be working on the message. */
    public boolean mayStillRun() {
        return isAbandoned || (outcome == Outcome.UNKNOWN && !isReportedError(status));
    }

    /**
     * Whether the target itself reports that its processing has ended in an error. Other statuses, such as 504, may
     * come from a proxy while the target is still working.
     */
    private static boolean isReportedError(@Nullable Integer status) {
        return status != null && (status == 500 || status == 503);
    }

    /** Returns a copy with this answer, which is shortened if it is long. */
    public AttemptResult withAnswer(String fullAnswer) {
        return new AttemptResult(
                outcome,
                availability,
                summary,
                status,
                Failures.limitAnswer(fullAnswer),
                retryAfter,
                backoff,
                isAbandoned,
                code);
    }

    public AttemptResult asAbandoned() {
        return new AttemptResult(outcome, availability, summary, status, answer, retryAfter, backoff, true, code);
    }

    public AttemptResult withCode(ResultCode other) {
        return new AttemptResult(
                outcome, availability, summary, status, answer, retryAfter, backoff, isAbandoned, other);
    }

    /** Returns a copy which says that the target got the values of a former result version. */
    public AttemptResult withValuesOf(int resultVersion) {
        String text = summary + ", with the values of result version " + resultVersion;
        return new AttemptResult(
                outcome,
                availability,
                text,
                status,
                answer,
                retryAfter,
                backoff,
                isAbandoned,
                ResultCode.FORMER_VALUES);
    }

    public AttemptResult withOutcome(Outcome other) {
        return new AttemptResult(other, availability, summary, status, answer, retryAfter, backoff, isAbandoned, code);
    }

    public AttemptResult withBackoff(Backoff other) {
        return new AttemptResult(outcome, availability, summary, status, answer, retryAfter, other, isAbandoned, code);
    }

    /** Returns a copy that reports the target as available, for a failure that says nothing about other messages. */
    public AttemptResult withTargetAvailable() {
        return new AttemptResult(
                outcome, Availability.AVAILABLE, summary, status, answer, retryAfter, backoff, isAbandoned, code);
    }

    /** Takes the root cause's message as the answer. The messages of outer exceptions mostly repeat class names. */
    public AttemptResult causedBy(Throwable failure) {
        return withAnswer(Objects.toString(Failures.findRootCause(failure).getMessage(), ""));
    }

    /**
     * The state of the message after this attempt.
     *
     * @param failures how many attempts of the message have failed, including this one
     * @param isIdempotent whether the target may get the message again after an unknown outcome
     */
    public MessageState nextState(int failures, boolean isIdempotent) {
        boolean mayBeFinal = status != null && POSSIBLY_FINAL_STATUSES.contains(status);
        boolean mayRepeat = isIdempotent || code == ResultCode.RETRY_REQUESTED;
        return switch (outcome) {
            case CONFIRMED -> MessageState.CONFIRMED;
            case NOT_PROCESSED -> mayBeFinal && failures >= MAX_ATTEMPTS ? MessageState.FAILED : MessageState.PENDING;
            case PERMANENT_FAILURE -> MessageState.FAILED;
            case UNKNOWN -> mayRepeat && failures < MAX_ATTEMPTS ? MessageState.PENDING : MessageState.UNCERTAIN;
        };
    }

    /**
     * How long the message waits if it is pending. {@code Retry-After} can only make the delay longer, so that a short
     * downtime does not use up all attempts. A target that postpones a message uses up no attempts, so it may choose
     * the exact delay.
     */
    public Duration delay(int step) {
        if (isPostponed() && !retryAfter.isZero()) {
            return retryAfter;
        }
        return Collections.max(List.of(backoff.delay(step), retryAfter));
    }
}
